//! The gradebook: a table with a row per student and a column per assignment. Staff can read it in pages, or export it
//! as CSV in Canvas's format.
//!
//! The rows are the current and completed students that the caller can see (see `sections.rs`), including students who
//! have never signed in. They are sorted by user id, so the order is stable across pages.
//!
//! Totals include both posted and unposted grades, and are calculated by `lectern-grading`. The *current* grade only
//! counts graded work. The *final* grade counts ungraded work as 0. If the student sees another current grade, the
//! total has that one too.
//!
//! Building a page reads each student's account and stored gradebook row (`records/gradebook_rows/`). Values that
//! depend on dates are calculated from the assignment's extensions. There are usually few extensions.
//!
//! # CSV format
//!
//! The columns match Canvas's export:
//!
//! * `Student`, with the family name first. If the account has no sortable name, the family name is guessed.
//! * `ID`, `SIS User ID`, `SIS Login ID` and `Section`.
//! * One column per published assignment, headed `Title (slug)`.
//! * The totals listed in `TOTAL_COLUMNS`.
//! * The calculated columns, headed `name (calculated)`.
//!
//! The second row holds the points possible. Scores are exact decimals, and `EX` marks excused work. Totals are
//! percentages with two decimals, rounded half up. A total is empty if no points are possible.
//!
//! Spreadsheets treat text that starts with `=`, `+`, `-`, `@`, a tab or a carriage return as a formula. Such cells are
//! prefixed with an apostrophe, so that a student's name can't run as a formula in the instructor's spreadsheet.

mod open_work;
mod student;
mod unfinished;

use std::collections::{BTreeMap, BTreeSet};

use lectern_grading::{Percent, contract, points};
use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};
use lectern_proto::v1::{self, CourseTotal, GradebookCell, GradebookColumn, GradebookRow, OverrideSettings, PersonRef};

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::course_totals::{self, Ledger};
use crate::records::dates::{self, EffectiveDates};
use crate::records::{
    absence, anonymous, assignment_counts, audience, extension, final_grade, missed_work, posted_grade, recalculation,
    submission, timed,
};
use crate::store::hex::from_hex;

pub use student::get_student;

/// The maximum number of cells per page. In a course with many assignments, a page holds fewer students.
const MAX_CELLS: usize = 10_000;
/// The number of students per chunk of the CSV export.
const CSV_ROWS: usize = 100;
/// The headers of Canvas's total columns, in order:
///
/// 1. The current percentage, from posted grades only.
/// 2. The final percentage, as reported to the registrar (see `registrar/`).
/// 3. The grade (e.g. a letter) that the grading scheme gives for the final percentage.
/// 4. The final-grade override, or empty if there is none.
/// 5. The current percentage, including unposted grades.
const TOTAL_COLUMNS: [&str; 5] =
    ["Current Score", "Final Score", "Final Grade", "Override Score", "Unposted Current Score"];

/// Returns one page of the gradebook, with a row per student and a column per published assignment.
pub fn get_gradebook(view: &View<'_>, request: &v1::GetGradebookRequest) -> Result<v1::GetGradebookResponse> {
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let mut gradebook = Gradebook::open(view, &request.course)?;
    let (mut rows, next_page_token) = gradebook.page(&page)?;
    if request.with_unfinished {
        gradebook.add_unfinished(&mut rows)?;
    }
    Ok(v1::GetGradebookResponse {
        columns: gradebook.columns(),
        rows,
        next_page_token,
        recalculating: recalculation::is_pending(view.store, gradebook.access.course.id(), view.now_ms)?,
        calculated_columns: gradebook.ledger.rules.column_names(),
        rule_warnings: gradebook.ledger.rules.warnings(),
        groups: gradebook.ledger.groups,
    })
}

/// Returns the first two rows of the CSV: the header, and the points possible.
pub fn csv_header(view: &View<'_>, course: &str) -> Result<Vec<u8>> {
    Ok(Gradebook::open(view, course)?.csv_header())
}

/// Returns the next chunk of CSV rows after the cursor `after`, and the cursor for the following chunk (`None` at the
/// end).
///
/// Each chunk is read at a different time, so the columns can change during an export. To detect such a change, the
/// call is refused if the current header rows differ from `header`.
pub fn csv_page(
    view: &View<'_>,
    course: &str,
    header: &[u8],
    after: Option<Vec<u8>>,
) -> Result<(Vec<u8>, Option<Vec<u8>>)> {
    let mut gradebook = Gradebook::open(view, course)?;
    if gradebook.csv_header() != header {
        return refuse(because::gradebook_changed());
    }
    let (rows, next) = gradebook.page(&PageRequest { after, rows: CSV_ROWS })?;
    let rows: Vec<Vec<String>> = rows.into_iter().map(|row| gradebook.csv_row(row)).collect::<Result<_>>()?;
    Ok((to_csv(&rows), from_hex(&next).filter(|key| !key.is_empty())))
}

/// Returns a student's course totals as staff see them, including unposted grades.
pub(crate) fn student_total(view: &View<'_>, access: &CourseAccess, user_id: &UserId) -> Result<CourseTotal> {
    let course_id = access.course.id();
    let mut ledger = Ledger::open(view.store, course_id)?;
    let row = ledger.row(view.store, course_id, user_id)?;
    let marks = ledger.marks(&row, false);
    let final_override = final_grade::read(view.store, course_id, user_id)?;
    let total = ledger.total(view.store, course_id, user_id, &marks, final_override)?;
    Ok(posted_grade::add(view.store, &mut ledger, course_id, user_id, &row, total)?)
}

/// A course's gradebook, opened for a staff member. Holds the data that all rows share, so that it is only read once.
pub(crate) struct Gradebook<'a> {
    pub(crate) view: &'a View<'a>,
    pub(crate) access: CourseAccess,
    pub(crate) ledger: Ledger,
    /// One column per published assignment, in the order of `ledger.assignments`.
    pub(crate) columns: Vec<Column>,
    /// Section names by section id.
    pub(crate) sections: BTreeMap<String, String>,
}

/// The data needed to decide whether a student's work on an assignment is missing.
#[derive(Default)]
pub(crate) struct Column {
    dates: EffectiveDates,
    /// Extensions by student id or section id.
    overrides: BTreeMap<String, OverrideSettings>,
    /// Students who have declared an upload that has not arrived yet.
    uploading: BTreeSet<UserIdBuf>,
}

impl<'a> Gradebook<'a> {
    pub(crate) fn open(view: &'a View<'a>, course: &str) -> Result<Self> {
        let access = view.course(course, Role::Staff)?;
        let ledger = Ledger::open(view.store, access.course.id())?;
        let columns = ledger.assignments.iter().map(|it| load_column(view, &access, it)).collect::<Result<_>>()?;
        let sections = sections::all(view.store, access.course.id())?;
        let sections = sections.into_iter().map(|section| (section.section_id, section.name)).collect();
        Ok(Self { view, access, ledger, columns, sections })
    }

    /// Returns the index of an assignment's column, or `None` if the assignment is not published.
    pub(crate) fn column_index(&self, assignment_id: &AssignmentId) -> Option<usize> {
        self.ledger.assignments.iter().position(|assignment| assignment.assignment_id == assignment_id)
    }

    /// Returns a student's score in a column, or `None` if the work is ungraded or excused.
    ///
    /// For anonymously graded work, the scores of excused students are returned too. Otherwise, excusing a student
    /// would change the mean and reveal that student's score.
    pub(crate) fn score(&self, enrollment: &EnrollmentRecord, column: usize) -> Result<Option<i64>> {
        let row = self.ledger.row(self.view.store, enrollment.course_id(), enrollment.user_id())?;
        let assignment = &self.ledger.assignments[column];
        let cell = row.cell(assignment.number);
        Ok(cell.score.filter(|_| !cell.excused || anonymous::is_active(assignment)))
    }

    /// Returns a student's current percentage.
    pub(crate) fn current_percent(&mut self, enrollment: &EnrollmentRecord) -> Result<Option<Percent>> {
        let row = self.ledger.row(self.view.store, enrollment.course_id(), enrollment.user_id())?;
        let marks = self.ledger.marks(&row, false);
        let total = self.ledger.total(self.view.store, enrollment.course_id(), enrollment.user_id(), &marks, None)?;
        Ok(total.current.map(Percent))
    }

    /// Calls `visit` for each student in the gradebook. Reads at most `limit` enrolments.
    pub(crate) fn each_student(
        &mut self,
        limit: usize,
        mut visit: impl FnMut(&mut Self, &EnrollmentRecord) -> Result<()>,
    ) -> Result<()> {
        let (store, course_id) = (self.view.store, self.access.course.id().to_owned());
        paging::each(store, tables::Enrollments, &*course_id, limit, |enrollment| {
            if self.has_row(&enrollment) { visit(self, &enrollment) } else { Ok(()) }
        })
    }

    pub(crate) fn csv_header(&self) -> Vec<u8> {
        let mut header: Vec<String> =
            ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"].map(String::from).into();
        // Canvas's importer identifies this row by its label. The label is indented as in Canvas's own export.
        let mut possible: Vec<String> = ["    Points Possible", "", "", "", ""].map(String::from).into();
        for assignment in &self.ledger.assignments {
            header.push(text_cell(&format!("{} ({})", assignment::title(assignment), assignment.slug)));
            possible.push(points::format(points_possible(assignment)));
        }
        header.extend(TOTAL_COLUMNS.map(String::from));
        possible.extend(TOTAL_COLUMNS.map(|_| String::from("(read only)")));
        for name in self.ledger.rules.column_names() {
            header.push(format!("{name} (calculated)"));
            possible.push("(read only)".into());
        }
        to_csv(&[header, possible])
    }

    pub(crate) fn columns(&self) -> Vec<GradebookColumn> {
        let column = |(index, assignment): (usize, &AssignmentRecord)| GradebookColumn {
            in_formula: self.ledger.rules.uses(index),
            assignment_id: assignment.assignment_id.clone(),
            slug: assignment.slug.clone(),
            title: assignment::title(assignment).into(),
            points_possible: points_possible(assignment),
            group_id: assignment::group_id(assignment).into(),
        };
        self.ledger.assignments.iter().enumerate().map(column).collect()
    }

    /// Returns the slugs of the anonymously graded assignments that have grades. The gradebook hides their scores.
    pub(crate) fn anonymous_slugs(&self) -> StoreResult<Vec<&str>> {
        let mut slugs = Vec::new();
        for assignment in self.ledger.assignments.iter().filter(|it| anonymous::is_active(it)) {
            if assignment_counts::of(self.view.store, assignment.id())?.graded > 0 {
                slugs.push(&*assignment.slug);
            }
        }
        Ok(slugs)
    }

    pub(crate) fn page(&mut self, page: &PageRequest) -> Result<(Vec<GradebookRow>, String)> {
        let max_rows = (MAX_CELLS / self.columns.len().max(1)).max(1);
        let page = PageRequest { rows: page.rows.min(max_rows), ..page.clone() };
        let course_id = self.access.course.id().to_owned();
        let rows = (tables::Enrollments, &*course_id, Order::Ascending);
        paging::scan(self.view.store, rows, &page, |enrollment: EnrollmentRecord| {
            if self.has_row(&enrollment) { self.row(&enrollment).map(Some) } else { Ok(None) }
        })
    }

    /// Returns true if the enrolled user has a gradebook row. The user must be a student who receives grades in the
    /// course, and must be visible to the caller.
    pub(crate) fn has_row(&self, enrollment: &EnrollmentRecord) -> bool {
        enrollment::is_graded_student(enrollment) && self.access.sees(enrollment)
    }

    pub(crate) fn row(&mut self, enrollment: &EnrollmentRecord) -> Result<GradebookRow> {
        let (store, user_id) = (self.view.store, enrollment.user_id());
        let user = store.get(tables::Users, user_id)?;
        let user = user.and_then(|record| record.user).unwrap_or_default();
        let row = self.ledger.row(store, enrollment.course_id(), user_id)?;
        let marks = self.ledger.marks(&row, false);
        let record = final_grade::read(store, enrollment.course_id(), user_id)?;
        let correction = record.as_ref().map_or_default(|record| record.correction.clone());
        let grade = self.ledger.grade(store, enrollment.course_id(), user_id, &marks, record)?;
        let mut cells = Vec::with_capacity(self.columns.len());
        let open = self.open_work(enrollment, &row)?;
        for (index, column) in self.columns.iter().enumerate() {
            let assignment = &self.ledger.assignments[index];
            let cell = row.cell(assignment.number);
            let not_assigned = cell.context.not_assigned;
            if anonymous::is_active(assignment) {
                cells.push(GradebookCell {
                    hidden: true,
                    away: self.was_away_when_due(column, assignment, enrollment)?,
                    excused: cell.excused,
                    not_assigned,
                    ..GradebookCell::default()
                });
                continue;
            }
            cells.push(GradebookCell {
                score: cell.score,
                posted: cell.posted,
                late: cell.late,
                missing: cell.attempts == 0 && !cell.excused && self.is_missing(column, assignment, enrollment)?,
                needs_grading: cell.needs_grading,
                attempts: cell.attempts,
                grade_revision: cell.grade_revision,
                graded_attempt: cell.graded_attempt,
                excused: cell.excused,
                dropped: grade.dropped.contains(&assignment.number),
                dropped_in_final: grade.dropped_in_final.contains(&assignment.number),
                hidden: false,
                frozen: cell.frozen,
                away: cell.attempts == 0
                    && (self.was_away_when_due(column, assignment, enrollment)?
                        || missed_work::team_submitted_without(store, assignment, enrollment)?),
                not_assigned,
            });
        }
        let (current_score, current_possible, final_score, final_possible) = course_totals::sums(&grade);
        let total = grade.total.clone().unwrap_or_default();
        let total = posted_grade::add(store, &mut self.ledger, enrollment.course_id(), user_id, &row, total)?;
        Ok(GradebookRow {
            student: Some(PersonRef { user_id: user_id.into(), username: user.username, name: user.name }),
            sis_user_id: user.sis_user_id,
            sortable_name: user.sortable_name,
            section: self.sections.get(&enrollment.section_id).cloned().unwrap_or_default(),
            more_sections: enrollment.more_section_ids.iter().filter_map(|id| self.sections.get(id).cloned()).collect(),
            cells,
            current_score,
            current_possible,
            final_score,
            final_possible,
            calculated: self.ledger.column_values(&grade),
            groups: grade.groups,
            total: Some(total),
            correction,
            is_final: open.not_due.is_empty() || self.access.course.state() == v1::CourseState::Completed,
            not_due: open.not_due,
            skipped_by_move: missed_work::skipped_by_move(store, &self.ledger.assignments, enrollment, &row)?,
            open_extensions: open.extensions,
            unfinished: Vec::new(),
            has_left: !enrollment::is_current_student(enrollment),
        })
    }

    fn csv_row(&mut self, row: GradebookRow) -> Result<Vec<String>> {
        let student = row.student.clone().unwrap_or_default();
        let stored_name = Some(row.sortable_name.clone()).filter(|name| !name.is_empty());
        let name = stored_name.unwrap_or_else(|| sortable_name(&student.name));
        let mut cells = vec![
            text_cell(&name),
            text_cell(&student.user_id),
            text_cell(&row.sis_user_id),
            text_cell(&student.username),
            text_cell(&section_names(&row)),
        ];
        cells.extend(row.cells.iter().map(score_cell));
        let stored = self.ledger.row(self.view.store, self.access.course.id(), student.user_id())?;
        let marks = self.ledger.marks(&stored, true);
        let posted =
            self.ledger.total(self.view.store, self.access.course.id(), student.user_id(), &marks, None)?.current;
        let total = row.total.unwrap_or_default();
        let [score, grade] = final_cells(&total);
        cells.extend([percent_cell(posted), score, grade, percent_cell(total.r#override), percent_cell(total.current)]);
        cells.extend(row.calculated.iter().map(|it| it.value.map_or_default(points::format)));
        Ok(cells)
    }

    /// Returns true if a student's work counts as missing. Only call this for a student who hasn't submitted.
    pub(crate) fn is_missing(
        &self,
        column: &Column,
        assignment: &AssignmentRecord,
        enrollment: &EnrollmentRecord,
    ) -> Result<bool> {
        let Some(settings) = &assignment.settings else { return Ok(false) };
        if column.uploading.contains(enrollment.user_id()) {
            return Ok(false);
        }
        Ok(self.dates(column, assignment, enrollment)?.is_missing(settings, self.view.now_ms))
    }

    fn was_away_when_due(
        &self,
        column: &Column,
        assignment: &AssignmentRecord,
        student: &EnrollmentRecord,
    ) -> Result<bool> {
        let due_ms = if column.overrides.is_empty() && !timed::is_timed(assignment) {
            column.dates.due_at_ms
        } else {
            self.dates(column, assignment, student)?.due_at_ms
        };
        Ok(due_ms.is_some_and(|due_ms| absence::was_surely_away(student, due_ms)))
    }

    /// Returns a student's dates for an assignment. Reads from the store only if an extension may apply.
    fn dates(
        &self,
        column: &Column,
        assignment: &AssignmentRecord,
        enrollment: &EnrollmentRecord,
    ) -> Result<EffectiveDates> {
        if audience::depends_on_sections(assignment) || timed::is_timed(assignment) {
            return Ok(dates::effective(self.view.store, &self.access.course, assignment, enrollment.user_id())?);
        }
        if column.overrides.is_empty() {
            return Ok(column.dates);
        }
        let is_team_work = assignment.settings.as_ref().is_some_and(|settings| !settings.team_set.is_empty());
        if is_team_work || !enrollment.former_sections.is_empty() {
            return Ok(dates::effective(self.view.store, &self.access.course, assignment, enrollment.user_id())?);
        }
        let extension_for = |id: &str| column.overrides.get(id).copied();
        let sections: Vec<OverrideSettings> = sections::ids(enrollment).filter_map(|id| extension_for(id)).collect();
        let own = extension_for(&enrollment.user_id);
        if own.is_none() && sections.is_empty() {
            return Ok(column.dates);
        }
        if own.is_some() && !sections.is_empty() {
            return Ok(dates::effective(self.view.store, &self.access.course, assignment, enrollment.user_id())?);
        }
        let merged = extension::merged(own.unwrap_or_default(), extension::merge_sections(sections));
        Ok(dates::with_override(self.view.store, &self.access.course, assignment, &merged)?)
    }
}

fn load_column(view: &View<'_>, access: &CourseAccess, assignment: &AssignmentRecord) -> Result<Column> {
    let no_extension = OverrideSettings::default();
    let dates = dates::with_override(view.store, &access.course, assignment, &no_extension)?;
    let overrides = extension::of_assignment(view.store, assignment)?;
    Ok(Column { dates, overrides, uploading: submission::users_in_progress(view, assignment.id())? })
}

/// Formats a score as Canvas does. Excused work is written as `EX`, even if it has a score.
fn score_cell(cell: &GradebookCell) -> String {
    if cell.excused { "EX".into() } else { cell.score.map_or_default(points::format) }
}

/// Returns the names of a student's sections, separated by commas.
pub(crate) fn section_names(row: &GradebookRow) -> String {
    [&row.section].into_iter().chain(&row.more_sections).map(String::as_str).collect::<Vec<_>>().join(", ")
}

/// Returns two cells: the final percentage, and the matching grade in the grading scheme (e.g. a letter). An override
/// takes precedence over the calculated percentage. A grade that was set by name, such as Incomplete, has no
/// percentage.
pub(crate) fn final_cells(total: &CourseTotal) -> [String; 2] {
    [percent_cell(contract::final_percent(total)), text_cell(&total.final_level)]
}

fn percent_cell(percent: Option<i64>) -> String {
    percent.map_or_default(|percent| Percent(percent).to_string())
}

/// Guesses a sortable name as Canvas does, by moving the last word to the front: `Lovelace, Ada`.
fn sortable_name(name: &str) -> String {
    match name.trim().rsplit_once(char::is_whitespace) {
        Some((given, family)) => format!("{family}, {}", given.trim_end()),
        None => name.trim().into(),
    }
}

/// Escapes text so that a spreadsheet won't treat it as a formula. A negative number, such as the grade -3, is none.
pub(crate) fn text_cell(text: &str) -> String {
    let is_number =
        |digits: &str| digits.splitn(2, '.').all(|part| !part.is_empty() && part.bytes().all(|it| it.is_ascii_digit()));
    if !text.strip_prefix('-').is_some_and(is_number) && text.starts_with(['=', '+', '-', '@', '\t', '\r']) {
        format!("'{text}")
    } else {
        text.into()
    }
}

pub(crate) fn to_csv(rows: &[Vec<String>]) -> Vec<u8> {
    lectern_tables::spreadsheet::to_csv(b',', rows)
}

#[cfg(test)]
mod tests;
