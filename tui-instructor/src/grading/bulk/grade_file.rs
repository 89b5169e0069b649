//! Reads a grade file for `grade import`. Matches the file's contents to the course's students and assignments, and
//! builds a bulk grade change.

use std::collections::BTreeSet;

use futures_util::future::try_join;
use lectern_client::BadRow;
use lectern_frontend::features::courses::course;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_grading::points;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, EnrollmentState, EnrollmentType};
use lectern_tables::sis::{
    Assignment, CellName, Course, CurrentCells, Eligibility, Excuse, File, Grades, Note, Student, is_export,
    read_edited_grades,
};

use super::choices::{Choices, Layout};
use super::criteria;
use super::criteria::CriteriaImport;
use crate::people::roster::Roster;
use crate::ui::{import_rows, records};

/// The changes that a grade file asks for.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GradeImport {
    /// The score changes to send to the server, or `None` if the file has no scores.
    pub what: Option<What>,
    /// What the user has said about the scores.
    pub choices: Choices,
    /// What the file's columns say about the scores.
    pub layout: Layout,
    /// The changes to scores by criterion.
    pub criteria: CriteriaImport,
    /// Students who are marked as excused in the file, but aren't excused in the course yet.
    pub excuses: Vec<Excuse>,
    /// How many cells aren't sent, because they are unedited or their excuses are already in effect.
    pub unchanged: u32,
    /// Warnings about the file, including skipped cells.
    pub notes: Vec<Note>,
}

impl From<What> for GradeImport {
    /// Wraps a curve or an undo, which excuses nobody and has no notes.
    fn from(what: What) -> Self {
        Self { what: Some(what), ..Self::default() }
    }
}

/// Reads a grade file. `scope` holds the short names of the course and the assignment; an empty assignment means the
/// whole course.
pub async fn read(file: &File, scope: (&str, &str), all_or_nothing: bool, session: &Session) -> Result<GradeImport> {
    let (slug, assignment) = scope;
    let mut info = CourseInfo::fetch(slug, assignment, session).await?;
    if let Some(named) = &mut info.named {
        let name = AssignmentRef { course: slug.to_owned(), assignment: assignment.to_owned() };
        named.criteria = criteria::importable(&name, info.is_quiz, file, session).await?;
    }
    let current = if is_export(file) { info.current_cells(session).await? } else { CurrentCells::default() };
    let Grades { mut csv, before_deductions, may_include_curves, unedited, by_criterion, excuses, mut notes } =
        read_edited_grades(file, &info.course, info.named.as_ref(), current).map_err(import_rows::bad_file)?;
    if !all_or_nothing && !csv.is_empty() {
        notes.extend(drop_refused_rows(&mut csv, scope, &file.name, session).await?);
    }
    let rubric = info.named.take().unwrap_or_default().criteria;
    let criteria = criteria::plan(scope, by_criterion, &rubric, (&file.name, &mut notes), session).await?;
    let (in_effect, mut excuses): (Vec<Excuse>, Vec<Excuse>) =
        excuses.into_iter().partition(|it| info.excused.contains(&(it.slug.clone(), it.user_id.clone())));
    if !info.may_excuse {
        notes.extend(excuses.drain(..).map(|it| Note {
            file: file.name.clone(),
            line: it.line,
            subject: it.slug,
            message: "is excused in the file; ask an instructor to excuse the student".into(),
            left_out: true,
        }));
    }
    let bad: Vec<BadRow> = notes.iter().filter(|note| note.left_out).map(import_rows::bad_row).collect();
    let unchanged = u32::try_from(in_effect.len()).unwrap_or(u32::MAX).saturating_add(unedited);
    let is_empty = csv.is_empty() && excuses.is_empty() && unchanged == 0 && criteria == CriteriaImport::default();
    if !bad.is_empty() && (all_or_nothing || is_empty) {
        return Err(import_rows::bad_rows(bad));
    }
    Ok(GradeImport {
        what: (!csv.is_empty()).then_some(What::Csv(csv)),
        choices: Choices::default(),
        layout: Layout { before_deductions, may_include_curves },
        criteria,
        excuses,
        unchanged,
        notes,
    })
}

/// Removes the rows that the server would refuse, such as an unknown anonymous number, and returns a note for each.
/// The server refuses a whole file because of one such row.
async fn drop_refused_rows(csv: &mut Vec<u8>, scope: (&str, &str), file: &str, session: &Session) -> Result<Vec<Note>> {
    let (course, assignment, what) = (scope.0.into(), scope.1.into(), Some(What::Csv(csv.clone())));
    match session.call(v1::ChangeGradesRequest { course, assignment, what, preview: true, ..Default::default() }).await
    {
        Err(Error::Refused { rows, .. }) => Ok(drop_rows(csv, &rows, file)),
        result => result.map(|_| Vec::new()),
    }
}

/// Replaces each line of `csv` that `rows` reports as bad with an empty line, and returns a note for each. Never blanks
/// the header. Empties `csv` if only the header remains.
fn drop_rows(csv: &mut Vec<u8>, rows: &[BadRow], file: &str) -> Vec<Note> {
    let mut lines: Vec<&[u8]> = csv.split(|byte| *byte == b'\n').collect();
    let mut notes = Vec::new();
    for row in rows {
        let number =
            row.location.strip_prefix("line ").and_then(|rest| rest.split(|c: char| !c.is_ascii_digit()).next());
        let Some(line) = number.and_then(|number| number.parse::<usize>().ok()).filter(|line| *line > 1) else {
            continue;
        };
        if let Some(text) = lines.get_mut(line - 1) {
            *text = b"";
            let (file, message) = (file.to_owned(), row.message.clone());
            notes.push(Note { file, line: line as u64, message, left_out: true, ..Note::default() });
        }
    }
    *csv = if lines.iter().skip(1).all(|line| line.is_empty()) { Vec::new() } else { lines.join(&b'\n') };
    notes
}

/// Makes a file's excuses part of its bulk change, so that they are undone with it.
pub fn add_excuses(request: &mut v1::ChangeGradesRequest, excuses: &[Excuse]) {
    if !excuses.is_empty() {
        let work = |it: &Excuse| v1::ExcusedWork { assignment: it.slug.clone(), user: it.user_id.clone() };
        request.excuses = excuses.iter().map(work).collect();
        request.what.get_or_insert(What::Csv(Vec::new()));
    }
}

/// The course data needed to read or fill in a grade file.
pub struct CourseInfo {
    pub course: Course,
    /// The assignment that the file is for, if it is for only one.
    pub named: Option<Assignment>,
    pub book: v1::GetGradebookResponse,
    course_id: String,
    is_quiz: bool,
    /// Who is already excused, as pairs of assignment short name and user id.
    excused: BTreeSet<(String, String)>,
    may_excuse: bool,
}

impl CourseInfo {
    pub async fn fetch(slug: &str, assignment: &str, session: &Session) -> Result<Self> {
        let course = CourseArg::new(slug);
        let details = course::get(&course, session).await?;
        let named = if assignment.is_empty() {
            None
        } else {
            let named = AssignmentRef { course: slug.to_owned(), assignment: assignment.to_owned() };
            Some(assignment::get(&named, session).await?)
        };
        let (book, members) = try_join(records::gradebook(&course, session), Roster::of(slug).run(session)).await?;
        Ok(Self::new(&details, named, book, members))
    }

    fn new(
        details: &v1::Course,
        named: Option<v1::Assignment>,
        book: v1::GetGradebookResponse,
        members: Vec<v1::Enrollment>,
    ) -> Self {
        let mut excused = BTreeSet::new();
        let mut hidden = BTreeSet::new();
        let mut graded = BTreeSet::new();
        for row in &book.rows {
            let user_id = row.student.as_ref().map_or_default(|student| student.user_id.clone());
            for (column, cell) in book.columns.iter().zip(&row.cells) {
                if cell.excused {
                    excused.insert((column.slug.clone(), user_id.clone()));
                }
                if cell.hidden {
                    hidden.insert(&*column.slug);
                }
            }
            graded.insert(user_id);
        }
        let assignment = |column: &v1::GradebookColumn| Assignment {
            slug: column.slug.clone(),
            title: column.title.clone(),
            possible: column.points_possible,
            anonymous: hidden.contains(&*column.slug),
            criteria: Vec::new(),
        };
        let is_quiz = named.as_ref().is_some_and(lectern_frontend::features::quizzes::quiz::is_quiz);
        let named = named.map(|named| {
            let settings = named.settings.unwrap_or_default();
            let anonymous = hidden.contains(&*named.slug);
            Assignment {
                slug: named.slug,
                title: settings.title,
                possible: settings.points_possible,
                anonymous,
                criteria: Vec::new(),
            }
        });
        let students = members.into_iter().map(|member| {
            let eligibility = match (member.state(), member.r#type()) {
                _ if member.person.as_ref().is_some_and(|person| graded.contains(&person.user_id)) => {
                    Eligibility::Graded
                }
                (EnrollmentState::Inactive, _) => Eligibility::Ineligible("is inactive".into()),
                (_, EnrollmentType::Student) => Eligibility::Ineligible("gets no grades".into()),
                _ => Eligibility::Ineligible("is not a student".into()),
            };
            Student { eligibility, ..import_rows::to_student(member) }
        });
        let assignments = book.columns.iter().map(assignment).collect();
        let course = Course { slug: details.slug.clone(), assignments, students: students.collect() };
        let may_excuse = details.my_type() != EnrollmentType::Ta;
        Self { course, named, book, course_id: details.course_id.clone(), is_quiz, excused, may_excuse }
    }

    /// Returns the cells that `gradebook export` and the named assignment's `grade export` would write now.
    async fn current_cells(&self, session: &Session) -> Result<CurrentCells> {
        let mut current = CurrentCells::new(&self.course_id);
        for row in &self.book.rows {
            let Some(student) = &row.student else { continue };
            for (column, cell) in self.book.columns.iter().zip(&row.cells) {
                let text = if cell.excused { Some("EX".into()) } else { cell.score.map(points::format) };
                current.set(&student.user_id, CellName::Shown(&column.slug), text.unwrap_or_default());
            }
        }

        if let Some(named) = &self.named {
            let name = AssignmentRef::new(&self.course.slug, &named.slug);
            criteria::add_current_cells(&name, &mut current, session).await?;
        }
        Ok(current)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drops_refused_rows_and_keeps_line_numbers() {
        let row = |location: &str| BadRow { location: location.into(), message: "is unknown".into() };
        let mut csv = b"student,hw1\nanon~1,5\nanon~2,6\n".to_vec();
        assert_eq!(drop_rows(&mut csv, &[row("line 1"), row("line 2 (anon~1)")], "a.csv").len(), 1);
        assert_eq!(csv, b"student,hw1\n\nanon~2,6\n");
        drop_rows(&mut csv, &[row("line 3")], "a.csv");
        assert!(csv.is_empty());
    }
}
