//! Finds out whether the staff are warned about a score, by running the product's own warnings.
//!
//! Only a warning about that very student and assignment counts. It comes from `gradebook final`, or from the preview
//! of the command that gave the score. A reminder to grade or post work is no warning.

use std::cmp::Ordering;
use std::fmt;
use std::rc::Rc;

use lectern_grading::contract;
use lectern_grading::curve::CENT;
use lectern_grading::doubts::{self, Doubt};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use prost::Message;
use serde_json::json;

use crate::book::Cell;
use crate::class::{INSTRUCTOR, Name};
use crate::term::{Term, Write, username};
use crate::{client, json};

/// Says which of two terms that disagree may be wrong.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Suspect {
    /// The first term has the right score, as it does before a change and its undo.
    Second,
    /// The terms took two routes, and no law says which is right.
    Either,
}

/// A warning about one score.
struct Warning {
    name: &'static str,
    /// Whether it says that the score is too low or too high. `None` if it says neither.
    direction: Option<Ordering>,
}

impl Warning {
    fn of(doubt: Doubt) -> Self {
        let direction = match doubt {
            Doubt::Away | Doubt::LeftOutOfTeam => Some(Ordering::Less),
            Doubt::Frozen => Some(Ordering::Greater),
            _ => None,
        };
        Self { name: doubt.name(), direction }
    }

    /// Returns true if the warning fits a score that compares like this with the other term's.
    fn fits(&self, actual: Ordering) -> bool {
        actual.is_eq() || self.direction.is_none_or(|direction| direction == actual)
    }
}

/// What a violation does to scores and course grades. The worst comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Harm {
    /// Only a balance, a forecast or a view is wrong.
    NoScore,
    /// A score or course grade may be wrong, and this warning names it.
    Warned(&'static str),
    /// A score or course grade may be wrong, and no warning was found.
    Silent,
}

impl Harm {
    /// Judges a score on which two terms disagree. A suspect must have a warning that points towards the other score.
    pub(crate) fn of_score(cell: Cell, [first, second]: [&Term; 2], suspect: Suspect) -> Self {
        let order = match (second.grade(cell), first.grade(cell)) {
            (Some(ours), Some(theirs)) => {
                if ours.possible == theirs.possible && (1..CENT).contains(&(ours.score - theirs.score).abs()) {
                    return Self::NoScore;
                }
                ours.compare_share(theirs)
            }
            (ours, theirs) => ours.is_some().cmp(&theirs.is_some()),
        };

        let mut warning = second.warnings_about(cell, first).into_iter().find(|it| it.fits(order));
        if warning.is_none() && suspect == Suspect::Either {
            warning = first.warnings_about(cell, second).into_iter().find(|it| it.fits(order.reverse()));
        }
        warning.map_or(Self::Silent, |warning| Self::Warned(warning.name))
    }

    /// Judges a course grade on which two terms disagree. These warnings have no direction, so each suspect needs one.
    pub(crate) fn of_total(user: &str, [first, second]: [&Term; 2], suspect: Suspect) -> Self {
        let harm = |term: &Term| term.total_warning(user).map_or(Self::Silent, Self::Warned);
        match suspect {
            Suspect::Second => harm(second),
            Suspect::Either => harm(first).max(harm(second)),
        }
    }
}

impl fmt::Display for Harm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoScore => f.write_str("no score"),
            Self::Warned(kind) => write!(f, "warned: {kind}"),
            Self::Silent => f.write_str("silent"),
        }
    }
}

impl Term {
    /// Returns the warnings that a completed command would get, or `None` if it is refused or gives no scores.
    pub fn warnings_for(&self, who: Name, body: &Body) -> Option<Vec<v1::ScoreWarning>> {
        let write: v1::ScoreWrite = wrap("v1.ScoreWrite", body)?;
        Some(read!(self, who, preview_score_write { write })?.warnings)
    }

    /// Returns the warning about `cell` that a completed command would get.
    pub fn warning_for(&self, who: Name, body: &Body, cell: Cell) -> Option<v1::ScoreWarning> {
        let mut warnings = self.warnings_for(who, body)?.into_iter();
        warnings.find(|it| self.is_named(cell, &it.assignment_slug, it.student.as_ref()))
    }

    fn is_named(&self, cell: Cell, assignment: &str, student: Option<&v1::PersonRef>) -> bool {
        assignment == cell.assignment && username(student) == client::alias(self, cell)
    }

    /// Returns a warning of `gradebook final` that questions a student's course grade.
    fn total_warning(&self, user: &str) -> Option<&'static str> {
        let book = self.gradebook();
        let row = book.rows.iter().find(|row| username(row.student.as_ref()) == user)?;
        let total = row.total.as_ref()?;

        // A list with more or fewer items than its weights affects everybody's grade.
        let is_misfit =
            |it: &String| it.contains("is paired with a list of") || it.contains("has no place in the list");
        let all = [
            ("not_calculable", contract::is_not_calculable(total)),
            ("unmet_excuses", !total.unmet_excuses.is_empty()),
            ("skipped_by_move", !row.skipped_by_move.is_empty()),
            ("formula_lacks_work", !doubts::groups_without_work(&book, row).is_empty()),
            ("rules", book.rule_warnings.iter().any(is_misfit)),
        ];
        all.into_iter().find_map(|(name, applies)| applies.then_some(name))
    }

    /// Returns the warnings about `cell`: those of `gradebook final`, and of the commands that `other` didn't get.
    fn warnings_about(&self, cell: Cell, other: &Self) -> Vec<Warning> {
        let mut warnings = self.once_counted(cell).final_warnings(cell).unwrap_or_default();
        warnings.extend(self.announcement(cell, other));
        warnings
    }

    /// Returns the term as it is once the score counts. Anonymous work must be posted first, and a student who has left
    /// must return. Until then, the score is in no course grade, and the gradebook doesn't show it.
    fn once_counted(&self, cell: Cell) -> Self {
        let Cell { assignment, user } = cell;
        let mut term = self.clone();
        if !term.is_enrolled(user) {
            let active = command!(UpdateEnrollment { user, state: v1::EnrollmentState::Active as i32 });
            let enroll = command!(Enroll { user, r#type: v1::EnrollmentType::Student });
            term = term.with(active).or_else(|| term.with(enroll)).unwrap_or(term);
        }
        if term.is_anonymous(assignment) {
            term = term.with(command!(PostGrades { assignment })).unwrap_or(term);
        }
        term
    }

    fn final_warnings(&self, cell: Cell) -> Option<Vec<Warning>> {
        let Cell { assignment, user } = cell;
        let book = self.gradebook();
        let column = book.columns.iter().position(|it| it.slug == assignment)?;
        let row = book.rows.iter().find(|row| username(row.student.as_ref()) == user)?;
        let mut found = Doubt::of_cell(&book.columns[column], &row.cells[column]);

        let work = read!(self, INSTRUCTOR, list_submissions { assignment })?.submissions;
        if doubts::left_out(&work).iter().any(|(row, _)| username(row.submitter.as_ref()) == user) {
            found.push(Doubt::LeftOutOfTeam);
        }
        if doubts::unequal_teams(&work).iter().flat_map(|team| &team.members).any(|(member, _)| *member == user) {
            found.push(Doubt::UnequalTeam);
        }

        let mut warnings: Vec<Warning> = found.into_iter().map(Warning::of).collect();
        let notes = read!(self, INSTRUCTOR, list_score_notes { assignment })?.notes;
        for note in notes.iter().filter(|note| self.is_named(cell, assignment, note.student.as_ref())) {
            if let Some(doubt) = Doubt::of_note(note) {
                let direction = (doubt != Doubt::NotCurved).then_some(note.score.cmp(&note.calculated));
                warnings.push(Warning { name: doubt.name(), direction });
            }
        }
        Some(warnings)
    }

    fn writes(&self) -> impl Iterator<Item = &Rc<Write>> {
        std::iter::successors(self.last_write.as_ref(), |write| write.before.last_write.as_ref())
    }

    /// Returns the warning of a command that `other` didn't get, if it said that `cell` would have today's score.
    fn announcement(&self, cell: Cell, other: &Self) -> Option<Warning> {
        let score = self.grade(cell).map(|grade| grade.score);
        let mut own = self.writes().take_while(|write| !other.writes().any(|shared| Rc::ptr_eq(write, shared)));
        own.find_map(|write| write.announcement(cell, score))
    }
}

impl Write {
    fn announcement(&self, cell: Cell, score: Option<i64>) -> Option<Warning> {
        let Self { before, who, body } = self;
        let falls = Warning { name: "command", direction: Some(Ordering::Less) };
        if let Some(warning) = before.warning_for(who, body, cell) {
            // This kind names the typed and the calculated score, whichever is higher.
            let names_both = warning.kind() == v1::ScoreWarningKind::HidesCalculated;
            let name = if warning.is_expected { "note" } else { falls.name };
            let found = Warning { name, direction: if names_both { None } else { falls.direction } };
            return (warning.after.map(|grade| grade.score) == score).then_some(found);
        }

        // A subcommand prints the preview of a change of rules if a score falls or is frozen.
        let change = wrap::<v1::RuleChange>("v1.RuleChange", body)?;
        let preview = read!(before, who, preview_rule_changes { changes: [change] }).unwrap_or_default();
        let is_listed =
            |it: &v1::ScoreChange| before.is_named(cell, &it.assignment_slug, it.student.as_ref()) && it.after == score;
        (preview.down + preview.frozen > 0 && preview.scores.iter().any(is_listed)).then_some(falls)
    }
}

/// Puts a command into the field of `message` that has its name, if there is one.
fn wrap<M: Message + Default>(message: &str, body: &Body) -> Option<M> {
    let descriptor = json::descriptor(message);
    let name = json::name(body);
    descriptor.get_field_by_name(name)?;
    M::decode(&*json::encode(&descriptor, &json!({ name: json::fields(body) }))?).ok()
}
