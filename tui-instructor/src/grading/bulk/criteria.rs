//! Imports and exports one assignment's scores by rubric criterion or quiz question.
//!
//! An import sets the scores one student at a time, as a grader would. It isn't a bulk change, so `grade undo` can't
//! revert it.

use std::collections::BTreeMap;

use lectern_client::{BadRow, Code, Reason};
use lectern_frontend::features::courses::course;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::grading::score_parts::ScoreParts;
use lectern_frontend::features::quizzes::quiz::is_quiz;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_frontend::text::{self as text, format};
use lectern_proto::v1;
use lectern_proto::v1::score_write::Request;
use lectern_tables::sis::{
    CellName, Criterion, CriterionScores, CurrentCells, DEDUCTION_COLUMN, EXPORTED_COLUMN, File, Note,
    RAW_SCORE_COLUMN, exported_cell,
};
use lectern_tables::spreadsheet::{Table, to_csv};

use crate::grading::rubrics::{self, Rubric};
use crate::rule_change::{self, ScoreReview};
use crate::ui::records::summaries;
use crate::ui::table_file::escape_cell;

/// The header suffix that marks a column as read-only. An import ignores such columns.
const READ_ONLY: &str = " (read only)";
/// A quiz question with a written answer is scored like a rubric criterion. Its key is this prefix followed by its
/// number in the question bank, such as `item-7`.
const QUESTION_KEY: &str = "item-";
/// The maximum number of characters of a quiz question to show in its column header.
const TITLE_CHARS: usize = 40;

/// The changes that importing a file would make to the scores for individual criteria.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CriteriaImport {
    /// One request for each student whose scores change.
    pub requests: Vec<v1::SetMarksRequest>,
    /// One row for each score that changes.
    pub changes: Vec<v1::GradeChange>,
    /// The number of scores in the imported file that equal the current ones.
    pub unchanged: u32,
}

impl CriteriaImport {
    /// Adds these criterion changes to the server's response to a bulk grade change, so that the user sees one list.
    pub fn add_to(&self, response: &mut v1::ChangeGradesResponse) {
        response.changes.extend(self.changes.iter().cloned());
        response.changed += u32::try_from(self.changes.len()).unwrap_or(u32::MAX);
        response.unchanged += self.unchanged;
    }

    /// Adds a row for each teammate who shares a changed score. If members' lines give different scores, the first
    /// counts. Returns the changes that are left out, each with the username of the teammate who came first.
    fn share_with_teams(&mut self, summaries: &[v1::SubmissionSummary]) -> Vec<(v1::GradeChange, String)> {
        let shared = summaries.iter().filter(|it| it.grade.as_ref().is_none_or(|grade| !grade.own));
        let teams: BTreeMap<String, (&v1::Team, u32)> = shared
            .filter_map(|it| Some((username(it), (it.team.as_ref()?, it.counted.map_or(0, |it| it.attempt)))))
            .collect();
        let mut first: BTreeMap<(&str, u32, String), (Option<i64>, String)> = BTreeMap::new();
        let mut left_out = Vec::new();
        for change in std::mem::take(&mut self.changes) {
            let student = change.student.clone().unwrap_or_default();
            let Some(&(team, attempt)) = teams.get(&student.username) else {
                self.changes.push(change);
                continue;
            };
            let key = (team.team_id.as_str(), attempt, change.assignment_slug.clone());
            if let Some((after, teammate)) = first.get(&key) {
                for request in self.requests.iter_mut().filter(|request| request.user == student.user_id) {
                    request.marks.retain(|mark| !change.assignment_slug.ends_with(&format!(" {}", mark.criterion)));
                }
                left_out.extend((*after != change.after).then(|| (change, teammate.clone())));
                continue;
            }
            first.insert(key, (change.after, student.username));
            let members = team.members.iter().filter(|it| teams.get(&it.username) == Some(&(team, attempt)));
            self.changes.extend(members.map(|it| v1::GradeChange { student: Some(it.clone()), ..change.clone() }));
        }
        self.requests.retain(|request| !request.marks.is_empty());
        left_out
    }
}

/// The scores of all students, by criterion or question.
#[derive(Default)]
struct ScoreTable {
    /// Each criterion, and whether a grader can score it.
    columns: Vec<(Criterion, bool)>,
    /// Each student, with their scores by criterion key.
    rows: Vec<(v1::SubmissionSummary, BTreeMap<String, i64>)>,
}

/// Returns the criteria that `file` can score: those of the rubric, or a quiz's questions with written answers.
pub async fn importable(name: &AssignmentRef, is_quiz: bool, file: &File, session: &Session) -> Result<Vec<Criterion>> {
    if !is_quiz {
        return rubric(name, session).await;
    }
    // Listing a quiz's questions takes one call per student, so only do it if the file mentions a question.
    let lines = Table::open_all(&file.bytes).unwrap_or_default().into_iter().flat_map(|table| table.lines());
    if !lines.flat_map(|line| line.cells).any(|cell| cell.contains(QUESTION_KEY)) {
        return Ok(Vec::new());
    }
    let columns = quiz_scores(name, session).await?.columns;
    Ok(columns.into_iter().filter_map(|(criterion, is_written)| is_written.then_some(criterion)).collect())
}

async fn rubric(name: &AssignmentRef, session: &Session) -> Result<Vec<Criterion>> {
    let criteria = Rubric::of(name).run(session).await?.criteria;
    Ok(criteria.into_iter().map(|it| Criterion { key: it.key, title: it.title, possible: it.points }).collect())
}

/// Fetches a student's rubric scores, for the attempt that counts towards their grade.
async fn marking(course: &str, assignment: &str, user: &str, session: &Session) -> Result<v1::Marking> {
    let response = rubrics::marking(&AssignmentRef::new(course, assignment), user, 0, session).await?;
    // The server returns no `marking` for a quiz attempt that has no written answers to grade.
    let no_answers = v1::Marking { of_answers: true, ..v1::Marking::default() };
    Ok(response.marking.unwrap_or(no_answers))
}

fn points_of(marking: &v1::Marking, key: &str) -> Option<i64> {
    marking.marks.iter().find(|mark| mark.criterion == key && !mark.cleared).map(|mark| mark.points)
}

/// Plans an import by comparing the scores read from a file with those on the server. Appends warnings to `notes`,
/// labelled with `file_name`.
pub async fn plan(
    (course, assignment): (&str, &str),
    students: Vec<CriterionScores>,
    criteria: &[Criterion],
    (file_name, notes): (&str, &mut Vec<Note>),
    session: &Session,
) -> Result<CriteriaImport> {
    let mut import = CriteriaImport::default();
    let note = |line, subject: &str, message: String, left_out| Note {
        file: file_name.into(),
        line,
        subject: subject.into(),
        message,
        left_out,
    };
    for student in students {
        let current = match marking(course, assignment, &student.student_id, session).await {
            Err(error) if error.is_permanent_refusal() => {
                notes.push(note(student.line, &student.username, error.to_string(), true));
                continue;
            }
            current => current?,
        };
        let remarks = plan_student((course, assignment), &student, &current, criteria, &mut import);
        notes.extend(
            remarks.into_iter().map(|(message, left_out)| note(student.line, &student.username, message, left_out)),
        );
    }
    if !import.requests.is_empty() {
        let name = AssignmentRef { course: course.into(), assignment: assignment.into() };
        for (change, teammate) in import.share_with_teams(&summaries(&name, false, session).await?) {
            let message = format!("shares {} with {teammate}, whose line comes first", change.assignment_slug);
            notes.push(note(change.line, &change.student.unwrap_or_default().username, message, true));
        }
        let message = "`grade undo` doesn't undo scores by criterion; `grade export` saves the current ones";
        notes.push(note(0, "", message.into(), false));
    }
    Ok(import)
}

/// Adds one student's changed scores to `import`. Returns `(message, left_out)` warnings, where `left_out` means that a
/// score won't be imported.
fn plan_student(
    (course, assignment): (&str, &str),
    student: &CriterionScores,
    current: &v1::Marking,
    criteria: &[Criterion],
    import: &mut CriteriaImport,
) -> Vec<(String, bool)> {
    let (mut marks, mut remarks) = (Vec::new(), Vec::new());
    // Attempts at the same quiz can have different questions. `current.marks` has an entry for each question to grade
    // in this attempt.
    let is_asked = |key: &str| !current.of_answers || current.marks.iter().any(|mark| mark.criterion == key);
    for (key, points) in &student.scores {
        let before = points_of(current, key);
        if !is_asked(key) {
            remarks.push((format!("was not asked {key}"), true));
        } else if before == Some(*points) {
            import.unchanged += 1;
        } else {
            let mark = current.marks.iter().find(|mark| mark.criterion == *key);
            marks.push(v1::MarkChange {
                criterion: key.clone(),
                base_revision: mark.map_or(0, |mark| mark.revision),
                points: Some(*points),
                comment: mark.map_or_default(|mark| mark.comment.clone()),
                ..v1::MarkChange::default()
            });
            let (username, name) = (student.username.clone(), student.username.clone());
            import.changes.push(v1::GradeChange {
                line: student.line,
                student: Some(v1::PersonRef { user_id: student.student_id.clone(), username, name }),
                assignment_slug: format!("{assignment} {key}"),
                before,
                after: Some(*points),
                ..v1::GradeChange::default()
            });
        }
    }
    if marks.is_empty() {
        return remarks;
    }
    let is_open = |key: &&str| is_asked(key) && points_of(current, key).is_none();
    let keys = criteria.iter().map(|criterion| &*criterion.key);
    let open: Vec<&str> = keys.filter(is_open).filter(|key| marks.iter().all(|mark| mark.criterion != *key)).collect();
    if !open.is_empty() {
        remarks.push((format!("has no score for {} yet", open.join(", ")), false));
    }
    if current.adjustment != 0 {
        remarks.push((format!("keeps an adjustment of {} points", text::points(current.adjustment)), false));
    }
    import.requests.push(v1::SetMarksRequest {
        course: course.into(),
        assignment: assignment.into(),
        user: student.student_id.clone(),
        attempt: current.attempt,
        marks,
        ..v1::SetMarksRequest::default()
    });
    remarks
}

/// Sends the scores in `import` to the server. Students whose scores have changed since `plan` ran are skipped, and
/// listed in the error that is returned at the end.
pub async fn apply(import: &CriteriaImport, reason: &str, session: &Session) -> Result<()> {
    let mut saved = Vec::new();
    let result = send_rows(import, reason, &mut saved, session).await;
    ScoreReview::warn_about_import(saved, session);
    result
}

/// Saves one student's scores. A screen has asked about all rows at once, so only a subcommand gets a review.
async fn send_row(write: v1::SetMarksRequest, session: &Session) -> Result<Option<ScoreReview>> {
    let mut review = None;
    if session.screen().is_none() {
        review = Some(ScoreReview::of(Request::SetMarks(write.clone()), session).await?);
    }

    rule_change::send_as_is(write, session).await?;
    Ok(review)
}

/// Sends each student's scores, and adds the reviews of those that were saved to `saved`.
async fn send_rows(
    import: &CriteriaImport,
    reason: &str,
    saved: &mut Vec<ScoreReview>,
    session: &Session,
) -> Result<()> {
    let mut rows = Vec::new();
    for request in &import.requests {
        let write = v1::SetMarksRequest { reason: reason.into(), ..request.clone() };
        let error = match send_row(write, session).await {
            Ok(review) => {
                saved.extend(review);
                continue;
            }
            Err(error) if error.is_permanent_refusal() => error,
            Err(error) => return Err(error.with_advice("import again to continue: what was imported is kept")),
        };
        // The refusal may be harmless: team members share their scores, so a teammate's row may have set them already.
        let current = marking(&request.course, &request.assignment, &request.user, session).await?;
        if request.marks.iter().any(|mark| points_of(&current, &mark.criterion) != mark.points) {
            let is_own =
                |change: &&v1::GradeChange| change.student.as_ref().is_some_and(|it| it.user_id == request.user);
            let line = import.changes.iter().find(is_own).map_or(0, |change| change.line);
            rows.push(BadRow { location: format!("line {line}"), message: error.to_string() });
        }
    }
    if rows.is_empty() {
        return Ok(());
    }
    let message =
        format!("{} of {} rows with scores by criterion were not imported", rows.len(), import.requests.len());
    let (code, reason, metadata) = (Code::InvalidArgument, Reason::BadRows.as_str().to_owned(), BTreeMap::new());
    Err(Error::Refused { code, reason, message, metadata, rows })
}

/// Returns an assignment's scores as CSV, with a column for each criterion or question. `grade import` reads it.
pub async fn export(name: &AssignmentRef, session: &Session) -> Result<Vec<u8>> {
    let course_id = course::get(&CourseArg::new(&name.course), session).await?.course_id;
    let (slug, table) = score_table(name, session).await?;
    Ok(table.to_csv(&course_id, &slug))
}

/// Adds the cells that [`export`] would write now, and that a grader may edit.
pub async fn add_current_cells(name: &AssignmentRef, current: &mut CurrentCells, session: &Session) -> Result<()> {
    let (slug, table) = score_table(name, session).await?;
    for (summary, scores) in &table.rows {
        let Some(student) = &summary.submitter else { continue };
        for (name, cell) in table.editable_cells(&slug, summary, scores) {
            current.set(&student.user_id, name, cell);
        }
    }
    Ok(())
}

/// Returns an assignment's slug and scores.
async fn score_table(name: &AssignmentRef, session: &Session) -> Result<(String, ScoreTable)> {
    let assignment = assignment::get(name, session).await?;
    let table =
        if is_quiz(&assignment) { quiz_scores(name, session).await? } else { rubric_scores(name, session).await? };
    Ok((assignment.slug, table))
}

async fn rubric_scores(name: &AssignmentRef, session: &Session) -> Result<ScoreTable> {
    let columns = rubric(name, session).await?.into_iter().map(|criterion| (criterion, true)).collect();
    let mut table = ScoreTable { columns, rows: Vec::new() };
    for summary in summaries(name, false, session).await? {
        let grade = summary.grade.as_ref().filter(|grade| grade.grade_matches_current_submission);
        let mut marks = grade.map_or_default(|grade| grade.marks.clone());
        if marks.is_empty() && !summary.marked.is_empty() {
            marks = marking(&name.course, &name.assignment, &username(&summary), session).await?.marks;
        }
        let scores = marks.into_iter().filter(|mark| !mark.cleared).map(|mark| (mark.criterion, mark.points));
        table.rows.push((summary, scores.collect()));
    }
    Ok(table)
}

async fn quiz_scores(name: &AssignmentRef, session: &Session) -> Result<ScoreTable> {
    let (mut columns, mut rows) = (BTreeMap::new(), Vec::new());
    for summary in summaries(name, false, session).await? {
        let mut scores = BTreeMap::new();
        if summary.attempts > 0 {
            let request = v1::GetQuizAttemptRequest {
                attempt: summary.counted.as_ref().map_or(0, |counted| counted.attempt),
                user: username(&summary),
                ..name.request()
            };
            for question in session.call(request).await?.attempt.unwrap_or_default().questions {
                let key = format!("{QUESTION_KEY}{}", question.item);
                let result = question.result.as_ref().filter(|result| !result.waits && !result.dropped);
                scores.extend(result.map(|result| (key.clone(), result.score)));
                let title = question.prompt.lines().next().unwrap_or_default().chars().take(TITLE_CHARS).collect();
                let is_written = question.kind() == v1::ItemKind::Essay;
                columns.insert(question.item, (Criterion { key, title, possible: question.points }, is_written));
            }
        }
        rows.push((summary, scores));
    }
    Ok(ScoreTable { columns: columns.into_values().collect(), rows })
}

fn username(summary: &v1::SubmissionSummary) -> String {
    summary.submitter.as_ref().map_or_default(|person| person.username.clone())
}

impl ScoreTable {
    /// Returns the cells of a row that an import reads.
    fn editable_cells<'a>(
        &'a self,
        slug: &'a str,
        summary: &v1::SubmissionSummary,
        scores: &BTreeMap<String, i64>,
    ) -> Vec<(CellName<'a>, String)> {
        let cell = |points: Option<i64>| points.map_or_default(format::points);
        if self.columns.is_empty() {
            return vec![(CellName::Entered(slug), cell(summary.grade.as_ref().map(|grade| grade.entered_score)))];
        }

        let editable = self.columns.iter().filter(|(_, is_editable)| *is_editable);
        editable.map(|(it, _)| (CellName::Criterion(slug, &it.key), cell(scores.get(&it.key).copied()))).collect()
    }

    /// Formats the table as CSV. The column `score` holds the total score before any late deduction. If there are columns
    /// for criteria or questions, the total is their sum, and is marked as read-only. Otherwise, if any work is
    /// late, a column shows the deductions, which tells an import that they still apply. `score` includes curves, so if
    /// there are any, a further column has the raw scores.
    fn to_csv(&self, course_id: &str, slug: &str) -> Vec<u8> {
        let read_only = |is_editable: bool| if is_editable { "" } else { READ_ONLY };
        let mut header = vec!["student".to_owned(), "name".to_owned()];
        header.extend(self.columns.iter().map(|(criterion, is_editable)| {
            escape_cell(&format!("{} ({}){}", criterion.title, criterion.key, read_only(*is_editable)))
        }));
        header.push(format!("score{}", read_only(self.columns.is_empty())));
        let deduction = |summary: &v1::SubmissionSummary| summary.grade.as_ref().map(|grade| grade.points_deducted);
        let shows_deductions =
            self.columns.is_empty() && self.rows.iter().any(|(it, _)| it.late || deduction(it) > Some(0));
        header.extend(shows_deductions.then(|| DEDUCTION_COLUMN.to_owned()));

        let parts = |summary: &v1::SubmissionSummary| summary.grade.as_ref().map(ScoreParts::of_grade);
        let is_curved = self.rows.iter().any(|(summary, _)| parts(summary).is_some_and(|parts| parts.curve != 0));
        header.extend(is_curved.then(|| RAW_SCORE_COLUMN.to_owned()));
        header.push(EXPORTED_COLUMN.to_owned());

        let mut rows: Vec<Vec<String>> = Vec::new();
        for (summary, scores) in &self.rows {
            let person = summary.submitter.clone().unwrap_or_default();
            let points = self.columns.iter().map(|(criterion, _)| scores.get(&criterion.key).copied());
            let points = points.chain([summary.grade.as_ref().map(|grade| grade.entered_score)]);
            let points = points.chain(shows_deductions.then(|| deduction(summary)));
            let points = points.chain(is_curved.then(|| parts(summary).map(|parts| parts.raw_score)));
            let points = points.map(|points| points.map_or_default(format::points));
            let mut row = vec![escape_cell(&person.username), escape_cell(&person.name)];
            row.extend(points);

            let editable = self.editable_cells(slug, summary, scores);
            row.push(exported_cell(course_id, editable.iter().map(|(name, cell)| (*name, cell.as_str()))));
            rows.push(row);
        }
        rows.sort();
        rows.insert(0, header);
        to_csv(b',', &rows)
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;
    use lectern_tables::sis::{Assignment, Course, Student, read_grades};

    use super::*;

    fn criteria() -> Vec<Criterion> {
        ["q1", "q2", "q3"].map(|key| Criterion { key: key.into(), title: "=Part".into(), possible: 10 * POINT }).into()
    }

    #[test]
    fn exported_scores_can_be_imported_again() {
        let submitter = Some(v1::PersonRef { username: "ada".into(), ..v1::PersonRef::default() });
        let grade = Some(v1::Grade { entered_score: 9 * POINT, ..v1::Grade::default() });
        let summary = v1::SubmissionSummary { submitter, grade, ..v1::SubmissionSummary::default() };
        let scores = [("q1".to_owned(), 7 * POINT), ("q3".to_owned(), 0)];
        let columns = criteria().into_iter().map(|criterion| (criterion, true)).collect();
        let bytes = ScoreTable { columns, rows: vec![(summary, scores.clone().into())] }.to_csv("C1", "exam");
        let ada = Student { user_id: "u1".into(), username: "ada".into(), ..Student::default() };
        let course = Course { students: vec![ada], ..Course::default() };
        let exam = Assignment { slug: "exam".into(), criteria: criteria(), ..Assignment::default() };
        let grades = read_grades(&File { name: "exam.csv".into(), bytes }, &course, Some(&exam)).unwrap();
        assert_eq!(grades.by_criterion[0].scores, scores);
        assert!(grades.csv.is_empty() && grades.notes.is_empty(), "{grades:?}");
    }

    #[test]
    fn export_of_late_work_says_that_scores_are_before_deductions() {
        let grade = Some(v1::Grade { entered_score: 9 * POINT, points_deducted: 2 * POINT, ..v1::Grade::default() });
        let rows = vec![(v1::SubmissionSummary { grade, ..Default::default() }, BTreeMap::new())];
        let csv = String::from_utf8(ScoreTable { columns: Vec::new(), rows }.to_csv("C1", "exam")).unwrap();
        assert_eq!(
            csv.lines().collect::<Vec<_>>(),
            ["student,name,score,late deduction (read only),as exported (read only)", ",,9,2,C1 exam:score=9"]
        );
    }

    #[test]
    fn export_of_curved_work_adds_raw_score_that_import_ignores() {
        let submitter = Some(v1::PersonRef { username: "ada".into(), ..v1::PersonRef::default() });
        let grade = Some(v1::Grade { entered_score: 9 * POINT, curve_points: 2 * POINT, ..v1::Grade::default() });
        let rows = vec![(v1::SubmissionSummary { submitter, grade, ..Default::default() }, BTreeMap::new())];
        let bytes = ScoreTable { columns: Vec::new(), rows }.to_csv("C1", "exam");

        let csv = String::from_utf8(bytes.clone()).unwrap();
        assert_eq!(
            csv.lines().collect::<Vec<_>>(),
            ["student,name,score,raw score (read only),as exported (read only)", "ada,,9,7,C1 exam:score=9"]
        );

        let ada = Student { user_id: "u1".into(), username: "ada".into(), ..Student::default() };
        let course = Course { students: vec![ada], ..Course::default() };
        let exam = Assignment { slug: "exam".into(), possible: 10 * POINT, ..Assignment::default() };
        let grades = read_grades(&File { name: "exam.csv".into(), bytes }, &course, Some(&exam)).unwrap();
        assert!(String::from_utf8(grades.csv).unwrap().trim_end().ends_with(",9"));
        assert!(grades.notes.is_empty(), "{:?}", grades.notes);
    }

    #[test]
    fn preview_lists_teammates_and_first_line_counts() {
        let members = ["ada", "bob", "cy"].map(|name| v1::PersonRef { username: name.into(), ..Default::default() });
        let team = Some(v1::Team { members: members.to_vec(), ..Default::default() });
        let summaries =
            members.map(|it| v1::SubmissionSummary { submitter: Some(it), team: team.clone(), ..Default::default() });
        let mut import = CriteriaImport::default();
        for (name, points) in [("ada", 5), ("bob", 7)] {
            let scores = vec![("q1".into(), points)];
            let student = CriterionScores { line: 2, student_id: name.into(), username: name.into(), scores };
            plan_student(("cs101", "exam"), &student, &v1::Marking::default(), &criteria(), &mut import);
        }
        let left_out = import.share_with_teams(&summaries);
        assert_eq!(import.changes.iter().map(|it| it.after).collect::<Vec<_>>(), [Some(5); 3]);
        assert_eq!((import.requests.len(), left_out.len(), &*left_out[0].1), (1, 1, "ada"));
    }

    #[test]
    fn importing_keeps_comments_and_skips_unchanged_scores() {
        let mark = |key: &str| v1::CriterionMark {
            criterion: key.into(),
            points: POINT,
            comment: "Why?".into(),
            revision: 3,
            ..v1::CriterionMark::default()
        };
        let current = v1::Marking { attempt: 2, marks: vec![mark("q1"), mark("q2")], ..v1::Marking::default() };
        let scores = vec![("q1".into(), POINT), ("q2".into(), 5 * POINT)];
        let student = CriterionScores { line: 2, student_id: "u1".into(), username: "ada".into(), scores };
        let mut import = CriteriaImport::default();
        let remarks = plan_student(("cs101", "exam"), &student, &current, &criteria(), &mut import);
        assert_eq!(remarks, [("has no score for q3 yet".to_owned(), false)]);
        let [request] = &import.requests[..] else { panic!("{import:?}") };
        let [change] = &request.marks[..] else { panic!("{request:?}") };
        assert_eq!((import.unchanged, request.attempt, change.base_revision, &*change.comment), (1, 2, 3, "Why?"));
    }
}
