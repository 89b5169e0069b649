//! Builds the end-of-term report. It lists each student's final grade for the registrar, and warns about anything
//! unfinished, such as ungraded work.
//!
//! The report is built from the same gradebook rows as the file exported for the registrar, so the two can't disagree.
//! The final grades screen and subcommand, the exports and `course complete` all take their warnings from this report.

use lectern_frontend::features::courses::section::{InSection, Section};
use lectern_frontend::session::Result;
use lectern_frontend::text;
use lectern_grading::{contract, timed};
use lectern_proto::v1;

use super::unfinished;
use super::warnings::{self, Warning};
use crate::grading::grades::waiting_tests;

/// A course's final grades and unfinished work.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// The students, sorted by username.
    pub students: Vec<Student>,
    /// What blocks the registrar's file and the completion of the course, such as ungraded work.
    pub unfinished: Vec<Warning>,
    /// What the staff should check, although it blocks nothing.
    pub warnings: Vec<Warning>,
    /// The number of grades that students can't see yet.
    pub hidden: u32,
    /// The slugs of the timed assignments that posting all grades would include.
    pub exams_to_post: Vec<String>,
    /// The warning about hidden grades that the autograder scored above the maximum.
    pub above_total: Option<String>,
    /// The warning about hidden grades that students can still improve.
    pub open_work: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Student {
    pub person: v1::PersonRef,
    /// The registrar's id for the student. Empty if the account has none.
    pub sis_user_id: String,
    /// The current and final grade.
    pub total: v1::CourseTotal,
    /// Why the final grade may still change or differ from the current one, such as `hw3 to grade`.
    pub notes: Vec<String>,
    /// What must be finished before the final grade can be reported.
    pub unfinished: Vec<v1::Unfinished>,
}

impl InSection for Student {
    fn is_in(&self, section: &Section) -> bool {
        section.contains(Some(&self.person))
    }
}

/// The state of one student's work on one assignment, if it needs attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unfinished {
    ToGrade,
    /// The work has no submission and no grade, but the gradebook doesn't flag it as missing. An example is a paper
    /// exam that the student didn't take.
    NoGrade,
    Hidden,
    NotDue,
    Missing,
}

pub struct Sources<'a> {
    /// The whole gradebook.
    pub book: &'a v1::GetGradebookResponse,
    /// All of the course's assignments. The report uses their grade counts for anonymously graded and unpublished
    /// assignments, whose grades the gradebook leaves out.
    pub assignments: &'a [v1::Assignment],
    /// The course's entry on the home screen. It provides the numbers of pending regrade and late-work requests.
    pub home: Option<&'a v1::HomeCourse>,
    /// The number of undecided requests for an extension.
    pub time_requests: usize,
    /// The notes on the scores in each of the gradebook's columns.
    pub notes: &'a [Vec<v1::ScoreNote>],
    /// The students' work on all team assignments.
    pub team_work: &'a [v1::SubmissionSummary],
}

impl Sources<'_> {
    pub fn report(&self) -> Report {
        let mut students: Vec<Student> = self.book.rows.iter().map(|row| self.student(row)).collect();
        students.sort_by(|a, b| a.person.username.cmp(&b.person.username));
        Report {
            unfinished: unfinished::describe(&students.iter().collect::<Vec<_>>()),
            students,
            warnings: warnings::all(self),
            hidden: self.assignments.iter().map(hidden_grades).sum(),
            exams_to_post: exams_to_post(self.assignments),
            above_total: None,
            open_work: None,
        }
    }

    fn student(&self, row: &v1::GradebookRow) -> Student {
        let total = row.total.clone().unwrap_or_default();
        let mut notes = Vec::new();
        if contract::is_set_by_hand(&total) {
            notes.push("set by hand".to_owned());
        }
        if !total.unmet_excuses.is_empty() {
            notes.push(format!("excused from {} at a cost", total.unmet_excuses.join(" and ")));
        }
        if !row.correction.is_empty() {
            notes.push(format!("corrected from {}", text::clean(&row.correction)));
        }
        for extension in &row.open_extensions {
            notes.push(format!("extension for {}", self.describe_extension(extension)));
        }
        for (kind, label) in [
            (Unfinished::ToGrade, "to grade"),
            (Unfinished::NoGrade, "without a grade"),
            (Unfinished::Hidden, "hidden"),
            (Unfinished::Missing, "missing"),
            (Unfinished::NotDue, "not due yet"),
        ] {
            let columns = self.book.columns.iter().enumerate();
            let columns = columns.filter(|(index, _)| self.unfinished(row, *index) == Some(kind));
            let slugs: Vec<&str> = columns.map(|(_, column)| &*column.slug).collect();
            match slugs.len() {
                0 => {}
                1 | 2 => notes.push(format!("{} {label}", slugs.join(" and "))),
                count => notes.push(format!("{count} {label}")),
            }
        }
        if row.sis_user_id.is_empty() {
            notes.push("no SIS id".into());
        }
        Student {
            person: row.student.clone().unwrap_or_default(),
            sis_user_id: row.sis_user_id.clone(),
            total,
            notes,
            unfinished: row.unfinished.clone(),
        }
    }

    /// Returns why the student's work in gradebook column `index` needs attention, if it does. Returns `None` for
    /// excused or anonymously graded work, and for unsubmitted work with an open extension.
    pub(super) fn unfinished(&self, row: &v1::GradebookRow, index: usize) -> Option<Unfinished> {
        let (cell, column) = (row.cells.get(index)?, self.book.columns.get(index)?);
        let is_here = |column: u32| column as usize == index;
        let is_bonus = |group: &v1::AssignmentGroup| {
            group.group_id == column.group_id && group.settings.as_ref().is_some_and(|settings| settings.bonus)
        };
        match cell.score {
            _ if cell.excused || cell.hidden => None,
            _ if cell.needs_grading => Some(Unfinished::ToGrade),
            Some(_) => (!cell.posted).then_some(Unfinished::Hidden),
            // Work without a score counts as 0. That is harmless if the final grade was set by hand, or if the
            // assignment is worth no points or only bonus points.
            None if row.total.as_ref().is_some_and(contract::is_set_by_hand) => None,
            None if column.points_possible == 0 || self.book.groups.iter().any(is_bonus) => None,
            None if row.open_extensions.iter().any(|extension| is_here(extension.column)) => None,
            None if row.not_due.iter().copied().any(is_here) => Some(Unfinished::NotDue),
            None if cell.missing => Some(Unfinished::Missing),
            None => Some(Unfinished::NoGrade),
        }
    }

    /// Describes an extension, such as `hw3 until 2026-12-01 23:59 CET`.
    fn describe_extension(&self, extension: &v1::OpenExtension) -> String {
        let slug = self.book.columns.get(extension.column as usize).map_or("", |column| &*column.slug);
        match extension.until_ms {
            Some(until_ms) => format!("{slug} until {}", text::time(until_ms)),
            None => format!("{slug} without a date"),
        }
    }
}

impl Report {
    /// Returns the warning about grades whose tests haven't finished.
    pub fn waiting_tests(&self) -> Option<String> {
        let warning = self.warnings.iter().find(|warning| warning.kind == waiting_tests::KIND)?;
        Some(warning.message.clone())
    }

    /// Fails if the final grade of a student for whom `is_reported` holds rests on something unfinished.
    pub fn require_finished(&self, is_reported: impl Fn(&Student) -> bool) -> Result<()> {
        let students: Vec<&Student> = self.students.iter().filter(|student| is_reported(student)).collect();
        unfinished::require_none(&students)
    }

    /// Joins what is unfinished and the warnings with `separator`. Returns `None` if there is neither.
    pub fn summary(&self, separator: &str) -> Option<String> {
        let sentences: Vec<&str> = self.unfinished.iter().chain(&self.warnings).map(|it| &*it.message).collect();
        (!sentences.is_empty()).then(|| sentences.join(separator))
    }
}

/// Returns how many of an assignment's grades aren't posted yet, or 0 if the assignment is unpublished.
pub(super) fn hidden_grades(assignment: &v1::Assignment) -> u32 {
    let is_published = assignment.settings.as_ref().is_some_and(|settings| settings.published);
    assignment.counts.filter(|_| is_published).map_or(0, |counts| counts.graded.saturating_sub(counts.posted))
}

/// Returns the slugs of the assignments with tests that posting all grades would include.
pub(super) fn tested_to_post(assignments: &[v1::Assignment]) -> Vec<String> {
    let to_post = assignments.iter().filter(|it| hidden_grades(it) > 0 && !is_being_graded_anonymously(it));
    to_post.filter(|it| it.has_checker).map(|it| it.slug.clone()).collect()
}

/// Returns true if anonymous grading is unfinished, and the names are still hidden.
pub(super) fn is_being_graded_anonymously(assignment: &v1::Assignment) -> bool {
    let is_anonymous = assignment.settings.as_ref().is_some_and(|settings| settings.anonymous_grading);
    is_anonymous && assignment.counts.is_some_and(|counts| counts.needs_grading > 0 && counts.posted == 0)
}

/// Returns the slugs of the timed assignments that posting all grades would include.
pub(super) fn exams_to_post(assignments: &[v1::Assignment]) -> Vec<String> {
    assignments
        .iter()
        .filter(|it| it.settings.as_ref().is_some_and(timed::is_timed))
        .filter(|it| hidden_grades(it) > 0 && !is_being_graded_anonymously(it))
        .map(|it| it.slug.clone())
        .collect()
}
