//! Works out what Moodle's columns should hold, and how they differ from that.

use std::collections::{BTreeSet, HashMap, HashSet};

use lectern_frontend::lti::{Cells, Column, ColumnSettings, Points};
use lectern_frontend::text;
use lectern_proto::v1;

use super::snapshot::Snapshot;
use crate::moodle::list_names;
use crate::moodle::matching::{self, Matching, is_student};
use crate::people::roster::{has_page, username_of};

/// The length of a column's name in Moodle's database.
const MAX_LABEL_CHARS: usize = 255;

/// Everything that a sync would change.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// The course's name in Moodle.
    pub title: String,
    /// The columns in which something differs.
    pub columns: Vec<ColumnPlan>,
    /// How many scores Moodle has already.
    pub up_to_date: usize,
    /// How many scores stay here because they aren't posted.
    pub unposted: usize,
    /// Who and what is left out, and why.
    pub notes: Vec<String>,
    /// The Moodle ids of the matched students, by their usernames here.
    moodle_ids: HashMap<String, String>,
    /// What to call Moodle's members, by their ids.
    names: HashMap<String, String>,
}

/// One assignment's column.
#[derive(Clone, Debug, PartialEq)]
pub struct ColumnPlan {
    pub slug: String,
    /// What the column should be.
    pub settings: ColumnSettings,
    /// The column in Moodle, unless it is new.
    pub existing: Option<Column>,
    /// The cells in Moodle before the sync.
    pub snapshot: Snapshot,
    /// The cells that differ.
    pub changes: Vec<ScoreChange>,
    /// The Moodle ids of all matched students.
    pub students: BTreeSet<String>,
}

/// A cell that differs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ScoreChange {
    pub moodle_id: String,
    pub username: String,
    /// The score in Moodle.
    pub before: Option<Points>,
    /// The score to send. `None` clears the cell.
    pub after: Option<Points>,
    /// Why the cell is cleared, or why Moodle will show another score than Lectern.
    pub remark: &'static str,
}

impl ColumnPlan {
    /// Returns true if the column itself is created or edited.
    pub fn changes_settings(&self) -> bool {
        self.existing.as_ref().is_none_or(|column| column.settings != self.settings)
    }

    /// Returns true if Moodle will rescale the column.
    pub fn changes_maximum(&self) -> bool {
        self.existing.as_ref().is_some_and(|column| column.settings.maximum != self.settings.maximum)
    }

    fn covers(&self, other: &Self) -> bool {
        let changes: HashSet<&ScoreChange> = self.changes.iter().collect();
        self.settings == other.settings
            && (self.existing == other.existing || !other.changes_settings())
            && other.changes.iter().all(|change| changes.contains(change))
    }
}

impl Plan {
    pub(super) fn new(title: String, matching: &Matching<'_>) -> Self {
        let ids = matching.students().map(|(member, person)| (username_of(person).to_owned(), member.user_id.clone()));
        let known =
            matching.pairs.iter().map(|(member, person)| (member.user_id.clone(), username_of(person).to_owned()));
        let others = matching.only_in_moodle.iter().map(|member| (member.user_id.clone(), matching::describe(member)));
        Self {
            title,
            notes: notes_about_people(matching),
            moodle_ids: ids.collect(),
            names: known.chain(others).collect(),
            ..Self::default()
        }
    }

    /// Returns a person's username here, or else what Moodle has shared.
    pub(super) fn name(&self, moodle_id: &str) -> String {
        self.names.get(moodle_id).map_or_else(|| format!("Moodle's user {moodle_id}"), |name| text::clean(name))
    }

    pub fn is_empty(&self) -> bool {
        self.columns.is_empty()
    }

    /// Counts the cells that differ.
    pub fn scores(&self) -> usize {
        self.columns.iter().map(|column| column.changes.len()).sum()
    }

    /// Returns true if `other` changes nothing that this plan doesn't. It may change less, as it does after an
    /// interrupted run.
    pub(super) fn covers(&self, other: &Self) -> bool {
        other.columns.iter().all(|theirs| self.columns.iter().any(|ours| ours.covers(theirs)))
    }

    /// Finds an assignment's column by its id, which survives a new title or slug.
    pub(super) fn find_column<'a>(&mut self, work: &v1::GradebookColumn, columns: &'a [Column]) -> Option<&'a Column> {
        let mut found = columns.iter().filter(|column| column.settings.resource_id == work.assignment_id);
        let first = found.next();
        if found.next().is_some() {
            let slug = &work.slug;
            self.notes.push(format!(
                "{slug} has several columns in Moodle. Only the oldest is updated, so delete the others."
            ));
        }
        first
    }

    /// Points out the columns whose assignments are gone.
    pub(super) fn note_leftovers(&mut self, columns: &[Column], book: &v1::GetGradebookResponse) {
        let ids: HashSet<&str> = book.columns.iter().map(|work| &*work.assignment_id).collect();
        for Column { settings, .. } in columns.iter().filter(|column| !ids.contains(&*column.settings.resource_id)) {
            let label = &settings.label;
            self.notes
                .push(format!("\"{label}\" is no published assignment here. Its column stays in Moodle as it is."));
        }
    }

    /// Compares the gradebook's column at `position` with its `cells` in Moodle. Returns true if it was compared, and
    /// nothing differs. `earlier` is the snapshot of an interrupted run.
    pub(super) fn add_column(
        &mut self,
        book: &v1::GetGradebookResponse,
        position: usize,
        existing: Option<&Column>,
        cells: &Cells,
        earlier: Option<&Snapshot>,
    ) -> bool {
        let work = &book.columns[position];
        let grades =
            book.rows.iter().filter_map(|row| Some((&row.student.as_ref()?.username, row.cells.get(position)?)));
        if let Some(reason) = obstacle(work, grades.clone().map(|(_, grade)| grade)) {
            if existing.is_some() || grades.clone().any(|(_, grade)| grade.posted || grade.hidden) {
                self.notes.push(format!("{} is left out, because {reason}.", work.slug));
            }
            return false;
        }

        let old_maximum = existing.map_or_default(|column| column.settings.maximum);
        let mut column = ColumnPlan {
            slug: work.slug.clone(),
            settings: settings(work),
            existing: existing.cloned(),
            snapshot: Snapshot::new(cells, old_maximum, earlier),
            changes: Vec::new(),
            students: BTreeSet::new(),
        };
        for (username, grade) in grades {
            self.compare_cell(&mut column, cells, username, grade);
        }
        self.restore_other_cells(&mut column);
        column.changes.sort_by(|a, b| a.username.cmp(&b.username));

        // Students would see a new column at once, so it waits for its first score.
        let differs = !column.changes.is_empty() || (existing.is_some() && column.changes_settings());
        if differs {
            self.columns.push(column);
        }
        !differs
    }

    /// Adds the cells that an interrupted run has left rescaled, if they belong to no current student.
    fn restore_other_cells(&self, column: &mut ColumnPlan) {
        for (id, shown) in column.snapshot.rescaled() {
            if !column.students.contains(id) {
                column.changes.push(ScoreChange {
                    moodle_id: id.to_owned(),
                    username: self.name(id),
                    before: Some(shown),
                    after: column.snapshot.original(id),
                    remark: "as before the new maximum",
                });
            }
        }
    }

    fn compare_cell(&mut self, column: &mut ColumnPlan, cells: &Cells, username: &str, grade: &v1::GradebookCell) {
        let Some(moodle_id) = self.moodle_ids.get(username) else { return };
        column.students.insert(moodle_id.clone());
        self.unposted += usize::from(grade.score.is_some() && !grade.posted && !grade.excused);

        let maximum = column.settings.maximum;
        let (after, remark) = score_to_send(grade, maximum);
        let cell = cells.get(moodle_id).cloned().unwrap_or_default();
        let will_be_rescaled = column.changes_maximum() && cell.score.is_some();
        if cell.holds(after, maximum) && !will_be_rescaled {
            self.up_to_date += usize::from(after.is_some());
            return;
        }

        let remark = if remark.is_empty() && cell.score == after { "out of the new maximum" } else { remark };
        let username = username.to_owned();
        column.changes.push(ScoreChange { moodle_id: moodle_id.clone(), username, before: cell.score, after, remark });
    }
}

/// Returns the score that the student sees, after late penalties and curves, and a remark for the preview. No score
/// leaves Lectern except through this function.
fn score_to_send(grade: &v1::GradebookCell, maximum: Points) -> (Option<Points>, &'static str) {
    match grade.score.map(Points) {
        _ if grade.not_assigned => (None, "not assigned"),
        _ if grade.excused => (None, "excused"),
        None => (None, "not graded"),
        Some(_) if !grade.posted => (None, "not posted"),
        // LTI has no negative scores.
        Some(score) if score < Points(0) => (Some(Points(0)), "below 0 here"),
        Some(score) if score > maximum => (Some(score), "Moodle stores the maximum"),
        Some(score) => (Some(score), ""),
    }
}

/// Returns why an assignment's scores can't be sent, if there is a reason.
fn obstacle<'a>(
    work: &v1::GradebookColumn,
    mut grades: impl Iterator<Item = &'a v1::GradebookCell>,
) -> Option<&'static str> {
    if work.points_possible <= 0 {
        Some("a column in Moodle needs points possible")
    } else if grades.any(|grade| grade.hidden) {
        Some("it is graded anonymously until all of its grades are posted")
    } else {
        None
    }
}

fn settings(work: &v1::GradebookColumn) -> ColumnSettings {
    ColumnSettings {
        label: work.title.chars().take(MAX_LABEL_CHARS).collect(),
        maximum: Points(work.points_possible),
        resource_id: work.assignment_id.clone(),
    }
}

fn notes_about_people(matching: &Matching<'_>) -> Vec<String> {
    let mut notes: Vec<String> = matching.privacy_warning.map(str::to_owned).into_iter().collect();
    for (member, reason) in &matching.conflicts {
        notes.push(format!("{} gets no scores, because {reason}.", matching::describe(member)));
    }

    let teachers_there = matching.pairs.iter().filter(|(member, _)| !member.is_learner()).map(|(_, person)| *person);
    let absent = matching.only_here.iter().copied().chain(teachers_there).filter(|person| has_page(person));
    let absent: Vec<&str> = absent.map(username_of).collect();
    if !absent.is_empty() {
        let students = text::count(absent.len(), "student isn't enrolled", "students aren't enrolled");
        notes.push(format!("{students} in Moodle, so their scores stay here: {}.", list_names(&absent)));
    }

    let withdrawn = matching.pairs.iter().filter(|(_, person)| is_student(person) && !has_page(person));
    let others = matching.only_in_moodle.iter().copied().chain(withdrawn.map(|(member, _)| *member));
    let others: Vec<String> = others.map(matching::describe).collect();
    if !others.is_empty() {
        let learners = text::count(others.len(), "learner isn't a current student", "learners aren't current students");
        let names: Vec<&str> = others.iter().map(String::as_str).collect();
        notes.push(format!("{learners} here, so their cells are left alone: {}.", list_names(&names)));
    }
    notes
}
