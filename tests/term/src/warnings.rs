//! Finds out whether the staff are warned about a score, by running the product's own warnings.
//!
//! Only a warning about that very student and assignment counts. It comes from `gradebook final`, or from the preview
//! of the command that gave the score.

use std::fmt;
use std::rc::Rc;

use lectern_instructor::FinalReportSources;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use prost::Message;
use serde_json::json;

use crate::book::Cell;
use crate::class::{INSTRUCTOR, Name};
use crate::term::{Term, Write, username};
use crate::{client, json};

/// The warnings of `gradebook final` that question one score.
const ABOUT_A_SCORE: &[&str] = &[
    "away",
    "below_calculated",
    "curved_differently",
    "excused_scores",
    "frozen",
    "left_out_of_team",
    "not_curved",
    "not_graded_or_posted",
    "not_scaled",
    "outdated",
    "unequal_teams",
];
/// The warnings of `gradebook final` that question a student's course grade.
const ABOUT_A_TOTAL: &[&str] = &["formula_lacks_work", "not_calculable", "skipped_by_move", "unmet_excuses"];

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
    /// Judges a score on which two terms disagree. The laws can't tell which is right, so either may have the warning.
    pub(crate) fn of_score(cell: Cell, [one, other]: [&Term; 2]) -> Self {
        if let Some(kind) = one.score_warning(cell).or_else(|| other.score_warning(cell)) {
            return Self::Warned(kind);
        }
        if one.has_announced(cell, other) || other.has_announced(cell, one) {
            Self::Warned("command")
        } else {
            Self::Silent
        }
    }

    /// Judges a course grade on which two terms disagree.
    pub(crate) fn of_total(user: &str, terms: [&Term; 2]) -> Self {
        let warning = |term: &Term| first_warning(&term.gradebook_of(user), &[], &[], ABOUT_A_TOTAL);
        terms.into_iter().find_map(warning).map_or(Self::Silent, Self::Warned)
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

    fn gradebook_of(&self, user: &str) -> v1::GetGradebookResponse {
        let mut book = (*self.gradebook()).clone();
        book.rows.retain(|row| username(row.student.as_ref()) == user);
        book
    }

    /// Runs the warnings of `gradebook final` on a gradebook that has only `cell`.
    fn score_warning(&self, cell: Cell) -> Option<&'static str> {
        let Cell { assignment, user } = cell;
        let mut book = self.gradebook_of(user);
        let column = book.columns.iter().position(|it| it.slug == assignment)?;
        book.columns = vec![book.columns.swap_remove(column)];

        let row = book.rows.first_mut()?;
        // A reminder to post a score doesn't question it.
        row.cells = vec![v1::GradebookCell { posted: true, ..row.cells[column] }];
        row.not_due = row.not_due.iter().filter(|it| **it as usize == column).map(|_| 0).collect();
        row.open_extensions.clear();

        let mut notes = read!(self, INSTRUCTOR, list_score_notes { assignment })?.notes;
        notes.retain(|note| self.is_named(cell, assignment, note.student.as_ref()));

        let team = self.current_team(user);
        let mut team_work = read!(self, INSTRUCTOR, list_submissions { assignment })?.submissions;
        team_work.retain(|row| team.iter().any(|member| *member == username(row.submitter.as_ref())));

        // Missing work is listed only if nobody has done it, which always seems so in a gradebook with one row.
        let is_done = |row: &v1::GradebookRow| row.cells[column].score.is_some() || row.cells[column].needs_grading;
        if self.gradebook().rows.iter().any(is_done) {
            let cells = vec![v1::GradebookCell { score: Some(0), posted: true, ..Default::default() }];
            book.rows.push(v1::GradebookRow { cells, ..Default::default() });
        }
        first_warning(&book, &[notes], &team_work, ABOUT_A_SCORE)
    }

    fn writes(&self) -> impl Iterator<Item = &Rc<Write>> {
        std::iter::successors(self.last_write.as_ref(), |write| write.before.last_write.as_ref())
    }

    /// Returns true if a command that `other` didn't get warned that `cell` would have today's score.
    fn has_announced(&self, cell: Cell, other: &Self) -> bool {
        let score = self.grade(cell).map(|grade| grade.score);
        let mut own = self.writes().take_while(|write| !other.writes().any(|shared| Rc::ptr_eq(write, shared)));
        own.any(|write| write.announces(cell, score))
    }
}

impl Write {
    fn announces(&self, cell: Cell, score: Option<i64>) -> bool {
        let Self { before, who, body } = self;
        if let Some(warning) = before.warning_for(who, body, cell) {
            return warning.after.map(|grade| grade.score) == score;
        }

        // A subcommand prints the preview of a change of rules if a score falls or is frozen.
        let Some(change) = wrap::<v1::RuleChange>("v1.RuleChange", body) else { return false };
        let preview = read!(before, who, preview_rule_changes { changes: [change] }).unwrap_or_default();
        let is_listed =
            |it: &v1::ScoreChange| before.is_named(cell, &it.assignment_slug, it.student.as_ref()) && it.after == score;
        preview.down + preview.frozen > 0 && preview.scores.iter().any(is_listed)
    }
}

fn first_warning(
    book: &v1::GetGradebookResponse,
    notes: &[Vec<v1::ScoreNote>],
    team_work: &[v1::SubmissionSummary],
    kinds: &[&str],
) -> Option<&'static str> {
    let sources =
        FinalReportSources { book, assignments: &[], policy: None, home: None, time_requests: 0, notes, team_work };
    sources.report().warnings.iter().map(|warning| warning.kind).find(|kind| kinds.contains(kind))
}

/// Puts a command into the field of `message` that has its name, if there is one.
fn wrap<M: Message + Default>(message: &str, body: &Body) -> Option<M> {
    let descriptor = json::descriptor(message);
    let name = json::name(body);
    descriptor.get_field_by_name(name)?;
    M::decode(&*json::encode(&descriptor, &json!({ name: json::fields(body) }))?).ok()
}
