//! Runs the subcommands for the end of term: `gradebook final`, `grade final` and `grade post --all`.

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::grading::course_grade::{current_grade, final_grade, with_unposted};
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Change as _, Query as _, Result, Session, output};
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_frontend::text::{self as text, format};
use lectern_grading::contract;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::report::{exams_to_post, tested_to_post};
use super::{FinalGrades, PostAll, Report, Student, Total};
use crate::grading::grades::command::may_post;
use crate::grading::grades::posting_warnings;
use crate::results::policy;

/// Shows each student's final grade, what is unfinished, and the warnings.
pub async fn show(course: &CourseArg, section: &SectionArg, session: &Session) -> Result<()> {
    let mut report = FinalGrades { course: course.to_string() }.run(session).await?;
    report.students = section.filter(&course.to_string(), std::mem::take(&mut report.students), session).await?;
    let warnings = report.unfinished.iter().chain(&report.warnings);
    let warnings = warnings.map(|it| json!({"kind": it.kind, "message": it.message}));
    let value = json!({
        "students": report.students.iter().map(student_json).collect::<Vec<_>>(),
        "warnings": warnings.collect::<Vec<_>>(),
        "hidden_grades": report.hidden,
        "is_finished": report.unfinished.is_empty(),
    });
    session.show(value, || {
        let has_unposted = report.students.iter().any(|student| student.total.posted.is_some());
        let mut head = vec![keep("username"), spare("student"), spare("current")];
        head.extend(has_unposted.then(|| spare("with unposted")));
        head.extend([keep("final"), cut("notes")]);
        let rows = report.students.iter().map(|student| {
            let Student { person, total, notes, .. } = student;
            let mut row = vec![person.username.clone(), person.name.clone(), current_grade(total)];
            row.extend(has_unposted.then(|| with_unposted(total).unwrap_or_default()));
            row.extend([final_grade(total), notes.join("; ")]);
            row
        });
        let table = text::table(&head, rows, "This course has no students yet.");
        let warnings = describe_warnings(&report, course).unwrap_or_else(|| "The final grades are ready.".into());
        format!("{}\n\n{warnings}", table.trim_end())
    })
}

fn student_json(student: &Student) -> Value {
    let grade = &student.total.final_level;
    json!({
        "student": json::person(Some(&student.person)),
        "sis_user_id": (!student.sis_user_id.is_empty()).then_some(&student.sis_user_id),
        "final_score": json::percent(contract::final_percent(&student.total)),
        "final_grade": (!grade.is_empty()).then_some(grade),
        "total": json::total(Some(&student.total)),
        "notes": student.notes,
    })
}

/// Formats the end-of-term warnings, one per line. If some grades are unposted, adds the command that posts them.
fn describe_warnings(report: &Report, course: &CourseArg) -> Option<String> {
    let summary = report.summary("\n")?;
    Some(match report.hidden {
        0 => summary,
        _ => format!("{summary}\nTo post all hidden grades: grade post {course} --all"),
    })
}

/// Prints the report's warnings on standard error.
pub fn warn(report: &Report, course: &CourseArg) {
    if let Some(warnings) = describe_warnings(report, course) {
        output::note(&format!("{warnings}\nTo see each student's grade: gradebook final {course}"));
    }
}

/// Posts the hidden grades of all of a course's assignments.
pub async fn post_all(course: &str, yes: bool, session: &Session) -> Result<()> {
    let assignments = assignment::all(course, session).await?;
    if !yes && !may_post(course, exams_to_post(&assignments), session).await? {
        return session.show(json!({"changed": 0, "skipped": []}), || "Nothing was changed.".into());
    }

    let tested = tested_to_post(&assignments);
    posting_warnings::warn(&AssignmentRef::new(course, ""), &tested, &[], session).await?;
    let posted = PostAll { course: course.into() }.apply(session).await?;
    session.show(json!({"changed": posted.changed, "skipped": posted.skipped}), || posted.describe())
}

/// Parses a final grade, such as `87.5` or `I`, into a request. The caller must fill in the student. See
/// `grade final --help` for the syntax.
pub fn parse_grade(typed: &str, is_label: bool) -> std::result::Result<v1::SetFinalGradeRequest, String> {
    let (typed, request) = (typed.trim(), v1::SetFinalGradeRequest::default());
    Ok(match typed {
        "" => return Err("the grade is empty; write a percentage, a label such as I, or `calculated`".into()),
        _ if is_label => v1::SetFinalGradeRequest { label: typed.into(), ..request },
        _ if ["computed", "calculated"].iter().any(|word| typed.eq_ignore_ascii_case(word)) => request,
        _ if typed.contains('=') => v1::SetFinalGradeRequest { levels: policy::parse_levels(typed)?, ..request },
        _ if typed.starts_with(char::is_alphabetic) => v1::SetFinalGradeRequest { label: typed.into(), ..request },
        _ => v1::SetFinalGradeRequest { percent: Some(format::parse_percent(typed)?), ..request },
    })
}

/// Sets or removes a student's final grade. Reads the gradebook first, because the request must include the grade's
/// current revision.
pub async fn set(course: &CourseArg, request: v1::SetFinalGradeRequest, session: &Session) -> Result<()> {
    let user = request.user.clone();
    let before = Total { course: course.to_string(), user: user.clone(), page_token: None }.run(session).await?;
    let base_revision = before.unwrap_or_default().override_revision;
    let request = v1::SetFinalGradeRequest { course: course.to_string(), base_revision, ..request };
    let total = session.call(request).await?.total.unwrap_or_default();
    session.show(json!({ "total": json::total(Some(&total)) }), || {
        let grade = final_grade(&total);
        if contract::is_set_by_hand(&total) {
            format!("{user}: {grade} (calculated: {}).", format::percent(total.r#final))
        } else if total.override_levels.is_empty() {
            format!("{user}: {grade}, as calculated.")
        } else {
            format!("{user}: {grade}, by the scheme {}.", policy::format_levels(&total.override_levels))
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn final_grade_parses_as_percentage_label_or_scheme() {
        let parse = |typed, is_label| parse_grade(typed, is_label).map(|it| (it.percent, it.label, it.levels.len()));
        assert_eq!(parse("87.5%", false), Ok((Some(8_750), String::new(), 0)));
        assert_eq!(parse("I", false), Ok((None, "I".into(), 0)));
        assert_eq!(parse("1.3", true), Ok((None, "1.3".into(), 0)));
        assert_eq!(parse("P=70 NP=0", false), Ok((None, String::new(), 2)));
        assert_eq!(parse("computed", false), Ok((None, String::new(), 0)));
        for typo in ["", "9O", "-1", "P=70"] {
            assert!(parse(typo, false).is_err(), "{typo}");
        }
    }
}
