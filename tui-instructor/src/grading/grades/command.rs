//! Runs the `grade` subcommands.

use std::path::PathBuf;

use lectern_cli::courses::section::SectionArg;
use lectern_cli::grading::{course_grade, explanation};
use lectern_cli::json;
use lectern_proto::v1;
use lectern_session::args::{AssignmentRef, CourseArg, ScopeArg};
use lectern_session::{Error, Result, Session, input};
use lectern_text as text;
use serde_json::json;

use crate::grading::grades::args::GradeCommand;
use crate::grading::submissions::args::SubmissionCommand;
use crate::grading::{bulk, submissions};
use crate::people::teams::latecomers;
use crate::results::gradebook::args::GradebookCommand;
use crate::results::{final_grades, gradebook};
use crate::rule_change;

/// The note beside a new score of an excused student.
pub const EXCUSED_NOTE: &str = "excused, so it doesn't count";

pub async fn run(command: GradeCommand, session: &Session) -> Result<()> {
    match command {
        GradeCommand::List { scope, section } => list(&scope, section, session).await,
        GradeCommand::Bulk(command) => bulk::command::run(command, session).await,
        GradeCommand::Set {
            assignment,
            user,
            score,
            feedback,
            feedback_file,
            attempt,
            waive_late,
            only,
            base,
            reason,
        } => {
            let (latest, current) =
                submissions::command::current_attempt_and_grade(&assignment, &user, session).await?;
            let graded_attempt = graded_attempt(attempt, latest, &user)?;
            let waived = current.as_ref().is_some_and(|grade| grade.late_waived && grade.attempt == graded_attempt);
            let request = v1::SetGradeRequest {
                course: assignment.course.clone(),
                assignment: assignment.assignment.clone(),
                attempt: graded_attempt,
                user,
                score,
                feedback: feedback_text(feedback, feedback_file, current.as_ref())?,
                base_revision: base.unwrap_or_else(|| current.as_ref().map_or(0, |grade| grade.revision)),
                reason: reason.reason,
                waive_late: waive_late.unwrap_or(waived),
                only_this_student: only.unwrap_or_else(|| current.as_ref().is_some_and(|grade| grade.own)),
            };
            let user = request.user.clone();
            set(request, session).await?;
            latecomers::warn_after_grading(&assignment, &user, session).await;
            Ok(())
        }
        GradeCommand::Explain { scope, user, posted } => explain(&scope, &user, posted, session).await,
        GradeCommand::Recalculate { scope, users, consent, reason } => {
            rule_change::command::recalculate(scope, users, consent, reason.reason, session).await
        }
        GradeCommand::Mark(args) => super::mark::run(args, session).await,
        GradeCommand::Final { course, user, percent, label, reason } => {
            let grade = final_grades::command::parse_grade(&percent, label).map_err(Error::usage)?;
            final_grades::command::set(
                &course,
                v1::SetFinalGradeRequest { user, reason: reason.reason, ..grade },
                session,
            )
            .await
        }
        GradeCommand::Post { assignment: ScopeArg { course, assignment }, users, all } => {
            match (assignment.is_empty(), all) {
                (true, true) => final_grades::command::post_all(&course, session).await,
                (true, false) => Err(Error::usage(format!(
                    "name an assignment, such as {course}/hw1, or add --all to post all grades of the course"
                ))),
                (false, _) => post(&AssignmentRef { course, assignment }, users, false, session).await,
            }
        }
        GradeCommand::Hide { assignment, users } => post(&assignment, users, true, session).await,
    }
}

async fn list(scope: &ScopeArg, section: SectionArg, session: &Session) -> Result<()> {
    if scope.assignment.is_empty() {
        return gradebook::command::run(
            GradebookCommand::Show { course: CourseArg::new(&scope.course), section },
            session,
        )
        .await;
    }
    let assignment = AssignmentRef::new(&scope.course, &scope.assignment);
    submissions::command::run(
        SubmissionCommand::List { assignment, user: None, needs_grading: false, section },
        session,
    )
    .await
}

/// Returns the attempt that a grade is for. If there are several attempts, the grader must name one, because a new
/// attempt may have arrived while the grader was reading the work.
pub fn graded_attempt(named: Option<u32>, latest: u32, user: &str) -> Result<u32> {
    match (named, latest) {
        (Some(named), _) => Ok(named),
        (None, 0 | 1) => Ok(latest),
        (None, _) => Err(Error::usage(format!(
            "{user} submitted {latest} attempts; name the one that you graded, such as --attempt {latest}"
        ))),
    }
}

/// Returns the new feedback. If none was given, returns the current feedback, so that changing a score doesn't erase
/// the feedback.
fn feedback_text(feedback: Option<String>, file: Option<PathBuf>, current: Option<&v1::Grade>) -> Result<String> {
    match (feedback, file) {
        (Some(feedback), _) => input::text_or_stdin(&feedback),
        (None, Some(file)) => input::read_text(&file),
        (None, None) => Ok(current.map(|grade| grade.feedback.clone()).unwrap_or_default()),
    }
}

async fn set(request: v1::SetGradeRequest, session: &Session) -> Result<()> {
    let user = request.user.clone();
    let set = session.call(request).await?;
    let grade = set.grade.unwrap_or_default();
    let mut value = json::grade(Some(&grade));
    value["above_maximum"] = is_above_maximum(&grade).into();
    let also: Vec<&str> = set.also.iter().map(|person| &*person.username).collect();
    let also_scores: Vec<String> = set.also_scores.iter().map(|score| text::points(*score)).collect();
    session.show(json!({ "grade": value, "also": also, "also_scores": also_scores }), || {
        describe_grade(&user, &grade) + &describe_teammates(&grade, &also, &set.also_scores)
    })
}

/// Names the teammates who were graded too. If a teammate has a different late deduction, also gives that teammate's
/// score.
fn describe_teammates(grade: &v1::Grade, usernames: &[&str], scores: &[i64]) -> String {
    let (mut same, mut others) = (Vec::new(), Vec::new());
    for (index, username) in usernames.iter().enumerate() {
        match scores.get(index).filter(|score| **score != grade.score) {
            None => same.push(*username),
            Some(&score) if score > grade.entered_score => {
                others.push(format!(" {username} keeps {}.", text::points(score)));
            }
            Some(&score) => {
                let deducted = text::points(grade.entered_score - score);
                others.push(format!(" {username}: {}, with {deducted} deducted for lateness.", text::points(score)));
            }
        }
    }
    let same = if same.is_empty() { String::new() } else { format!(" Same grade for {}.", same.join(", ")) };
    same + &others.concat()
}

async fn explain(scope: &ScopeArg, user: &str, posted_only: bool, session: &Session) -> Result<()> {
    if posted_only && !scope.assignment.is_empty() {
        return Err(Error::usage("--posted explains the course grade; name a course, not an assignment"));
    }
    crate::rule_change::require_new_server("explaining a grade", session).await?;
    let (mut value, mut parts) = (json!({}), Vec::new());
    if scope.assignment.is_empty() {
        let request = v1::ExplainCourseGradeRequest { course: scope.course.clone(), user: user.into(), posted_only };
        let course_grade = session.call(request).await?;
        value = course_grade::explanation_json(&course_grade);
        parts.push(course_grade::explain_as_text(&course_grade));
    }
    if !posted_only {
        let scores = explanation::fetch(&scope.course, &scope.assignment, user, session).await?;
        value["scores"] = serde_json::Value::Array(scores.iter().map(explanation::to_json).collect());
        let described =
            if scores.is_empty() { format!("{user} has no score yet.") } else { explanation::describe_all(&scores) };
        parts.insert(0, described);
    }
    session.show(value, || parts.join("\n\n"))
}

/// Returns true if the score exceeds the points possible. Such a score may be extra credit or a typo, so the command
/// points it out.
fn is_above_maximum(grade: &v1::Grade) -> bool {
    grade.score > grade.points_possible
}

fn describe_grade(user: &str, grade: &v1::Grade) -> String {
    let shown = if grade.posted { "the student sees it" } else { "hidden until you post it" };
    let above = if is_above_maximum(grade) { ". This is above the maximum" } else { "" };
    let late = match grade.points_deducted {
        0 => String::new(),
        points => {
            format!(": {} given, {} deducted for lateness", text::points(grade.entered_score), text::points(points))
        }
    };
    let (score, possible) = (text::points(grade.score), text::points(grade.points_possible));
    let frozen = if grade.frozen { " The grade is frozen above what the current rules give." } else { "" };
    let automatic = if grade.automatic || grade.by_checker { " The score stays automatic." } else { "" };
    format!("{user}: {score} of {possible}{late} ({shown}){above}.{frozen}{automatic}{}", excused_warning(grade))
}

/// Returns the sentences to add if a new score doesn't count.
pub fn excused_warning(grade: &v1::Grade) -> &'static str {
    if grade.excused {
        " The student is excused, so it doesn't count. To count it, use `extend set --excused false`."
    } else {
        ""
    }
}

async fn post(assignment: &AssignmentRef, users: Vec<String>, hide: bool, session: &Session) -> Result<()> {
    let request = v1::PostGradesRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        users,
        hide,
    };
    let changed = session.call(request).await?.changed;
    session.show(json!({ "changed": changed }), || {
        format!("Grades of {assignment} {}: {changed}.", if hide { "hidden" } else { "posted" })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_out_score_above_maximum() {
        let grade = |score| v1::Grade { score, points_possible: 200_000, ..v1::Grade::default() };
        assert_eq!(
            describe_grade("ada", &grade(250_000)),
            "ada: 25 of 20 (hidden until you post it). This is above the maximum."
        );
        assert_eq!(describe_grade("ada", &grade(200_000)), "ada: 20 of 20 (hidden until you post it).");
    }

    #[test]
    fn says_that_excused_score_does_not_count() {
        let grade = v1::Grade { excused: true, ..v1::Grade::default() };
        assert!(describe_grade("ada", &grade).contains("is excused, so it doesn't count"));
    }

    #[test]
    fn names_each_teammates_deduction() {
        let grade = v1::Grade { score: 800_000, entered_score: 800_000, ..v1::Grade::default() };
        let expected = " Same grade for bob. olga: 60, with 20 deducted for lateness.";
        assert_eq!(describe_teammates(&grade, &["olga", "bob"], &[600_000, 800_000]), expected);
        assert_eq!(describe_teammates(&grade, &["olga"], &[]), " Same grade for olga.");
    }

    #[test]
    fn grader_must_name_attempt_if_there_are_several() {
        assert_eq!(graded_attempt(None, 0, "ada").ok(), Some(0));
        assert_eq!(graded_attempt(None, 1, "ada").ok(), Some(1));
        assert_eq!(graded_attempt(Some(1), 2, "ada").ok(), Some(1));
        assert!(graded_attempt(None, 2, "ada").is_err());
    }
}
