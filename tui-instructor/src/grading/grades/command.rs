//! The subcommands that set, explain, post and hide grades.

use std::path::PathBuf;

use lectern_frontend::features::grading::score_parts::ScoreParts;
use lectern_frontend::features::grading::{course_grade, explanation};
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, ScopeArg};
use lectern_frontend::session::{Change as _, Error, Query as _, Result, Session, input};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::score_write::Request;
use serde_json::json;

use super::args::SetGradeArgs;
use super::running_exams::StillWorking;
use super::{CourseGrade, Scores, excused_warning, graded_attempt, parts_note};
use crate::grading::score_notes;
use crate::people::teams::latecomers;
use crate::rule_change::{self, ScoreReview};

/// Runs `grade set`.
pub async fn set(args: SetGradeArgs, session: &Session) -> Result<()> {
    let assignment = &args.assignment;
    let user = &args.user;
    let edit = v1::PrepareGradeRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        user: user.clone(),
        score: args.score,
        feedback: feedback_text(args.feedback, args.feedback_file)?,
        attempt: args.attempt,
        base_revision: args.base,
        reason: args.reason.reason,
        waive_late: args.waive_late,
        only_this_student: args.only,
        keep_curve: args.keep_curve,
        is_final: args.is_final,
    };
    let prepared = session.call(edit).await?;
    let Some(request) = prepared.write else {
        return Err(Error::usage(format!("this work of {user} has no score yet; give one with the waiver")));
    };
    if args.score.is_some() {
        graded_attempt(args.attempt, prepared.counted_attempt, user)?;
    }

    let review = ScoreReview::new(Request::SetGrade(request.clone()), prepared.preview.unwrap_or_default());
    let saved = rule_change::send_as_is(request, session).await?;
    review.warn("", session);
    show_saved(user, saved, prepared.grade.as_ref(), session)?;

    if let Some(note) = score_notes::describe_for_grader(&prepared.notes) {
        session.note(&note);
    }
    if prepared.is_team_work {
        latecomers::warn_after_grading(assignment, user, session).await;
    }
    Ok(())
}

/// Returns the new feedback, if any was given.
fn feedback_text(feedback: Option<String>, file: Option<PathBuf>) -> Result<Option<String>> {
    match feedback {
        Some(feedback) => input::text_or_stdin(&feedback).map(Some),
        None => file.map(|file| input::read_text(&file)).transpose(),
    }
}

fn show_saved(user: &str, set: v1::SetGradeResponse, before: Option<&v1::Grade>, session: &Session) -> Result<()> {
    let grade = set.grade.unwrap_or_default();
    let mut value = json::grade(Some(&grade));
    value["above_maximum"] = is_above_maximum(&grade).into();
    let also: Vec<&str> = set.also.iter().map(|person| &*person.username).collect();
    let also_scores: Vec<String> = set.also_scores.iter().map(|score| text::points(*score)).collect();
    let value = json!({ "grade": value, "before": json::grade(before), "also": also, "also_scores": also_scores });
    session.show(value, || {
        let replaced = describe_replaced(before, &grade);
        describe_grade(user, &grade) + &replaced + &describe_teammates(&grade, &also, &set.also_scores)
    })
}

/// Names the curved score that a new one has replaced, if any.
fn describe_replaced(before: Option<&v1::Grade>, after: &v1::Grade) -> String {
    match before.map(ScoreParts::of_grade) {
        Some(before) if before.curve != 0 && before != ScoreParts::of_grade(after) => {
            format!(" It replaces {}.", before.with_score())
        }
        _ => String::new(),
    }
}

/// Names the teammates who were graded too. If a teammate has a different late deduction, also gives that teammate's
/// score.
fn describe_teammates(grade: &v1::Grade, usernames: &[&str], scores: &[i64]) -> String {
    let (mut same, mut others) = (Vec::new(), Vec::new());
    for (index, username) in usernames.iter().enumerate() {
        match scores.get(index).filter(|score| **score != grade.score) {
            None => same.push(*username),
            // The response doesn't say how much of the difference is a curve, or the rule for resubmissions.
            Some(&score) if grade.curve_points != 0 || grade.is_resubmission => {
                others.push(format!(" {username}: {}.", text::points(score)));
            }
            Some(&score) if score > grade.entered_score => {
                others.push(format!(" {username} keeps {}.", text::points(score)));
            }
            Some(&score) => {
                let deducted = text::points(grade.entered_score - score);
                others.push(format!(" {username}: {}, after a late penalty of {deducted}.", text::points(score)));
            }
        }
    }
    let same = if same.is_empty() { String::new() } else { format!(" Same grade for {}.", same.join(", ")) };
    same + &others.concat()
}

/// Runs `grade explain`.
pub async fn explain(scope: &ScopeArg, user: &str, posted_only: bool, session: &Session) -> Result<()> {
    if posted_only && !scope.assignment.is_empty() {
        return Err(Error::usage("--posted explains the course grade; name a course, not an assignment"));
    }
    let (mut value, mut parts) = (json!({}), Vec::new());
    if scope.assignment.is_empty() {
        let course_grade =
            CourseGrade { course: scope.course.clone(), user: user.into(), posted_only }.run(session).await?;
        value = course_grade::explanation_json(&course_grade);
        parts.push(course_grade::explain_as_text(&course_grade));
    }
    if !posted_only {
        let scores = Scores { course: scope.course.clone(), assignment: scope.assignment.clone(), user: user.into() }
            .run(session)
            .await?;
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
    let parts = parts_note(grade);
    let (score, possible) = (text::points(grade.score), text::points(grade.points_possible));
    let frozen = if grade.frozen { " The grade is frozen, although the current rules give another score." } else { "" };
    let automatic = if grade.automatic || grade.by_checker { " The score stays automatic." } else { "" };
    let keeps_earlier = grade.is_resubmission && grade.points_deducted < 0;
    let earlier = if keeps_earlier { " The earlier score stays. To replace it, add --final." } else { "" };
    format!(
        "{user}: {score} of {possible}{parts} ({shown}){above}.{frozen}{automatic}{earlier}{}",
        excused_warning(grade)
    )
}

/// Runs `grade post` for one assignment.
pub async fn post(assignment: &AssignmentRef, users: Vec<String>, yes: bool, session: &Session) -> Result<()> {
    let slugs = vec![assignment.assignment.clone()];
    if !yes && !may_post(&assignment.course, slugs.clone(), session).await? {
        return session.show(json!({ "changed": 0 }), || "Nothing was changed.".into());
    }

    super::posting_warnings::warn(assignment, &slugs, &users, session).await?;
    post_or_hide(assignment, users, false, session).await
}

/// Runs `grade hide`.
pub async fn hide(assignment: &AssignmentRef, users: Vec<String>, session: &Session) -> Result<()> {
    post_or_hide(assignment, users, true, session).await
}

/// Asks for confirmation if students are still working on a timed assignment. Returns false if the user declines.
pub async fn may_post(course: &str, assignments: Vec<String>, session: &Session) -> Result<bool> {
    let warning = StillWorking { course: course.into(), assignments }.run(session).await?;
    match warning {
        Some(warning) => input::confirm(&format!("Post grades during the exam?\n{warning}")),
        None => Ok(true),
    }
}

async fn post_or_hide(assignment: &AssignmentRef, users: Vec<String>, hide: bool, session: &Session) -> Result<()> {
    let v1::PostGradesResponse { changed, awaiting_tests } =
        super::post(assignment, users, hide).apply(session).await?;
    session.show(json!({ "changed": changed, "awaiting_tests": awaiting_tests }), || {
        let verb = if hide { "hidden" } else { "posted" };
        format!("Grades of {assignment} {verb}: {changed}.{}", super::waiting_tests::not_posted(awaiting_tests))
    })?;

    if hide && changed > 0 {
        session.note("note: students no longer see these grades. `grade post` shows them again.");
    }
    Ok(())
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
    fn explains_score_lowered_by_lateness() {
        let grade = v1::Grade { entered_score: 80_000, points_deducted: 20_000, ..v1::Grade::default() };
        assert_eq!(parts_note(&grade), ": raw score 8, late penalty 2");
        assert_eq!(parts_note(&v1::Grade::default()), "");
    }

    #[test]
    fn names_replaced_curved_score() {
        let curved = v1::Grade { entered_score: 780_000, curve_points: 80_000, ..v1::Grade::default() };
        let typed = v1::Grade { entered_score: 730_000, ..v1::Grade::default() };

        assert_eq!(describe_replaced(Some(&curved), &typed), " It replaces 78 (raw score 70, curve +8).");
        assert_eq!(describe_replaced(Some(&curved), &curved), "");
        assert_eq!(describe_replaced(Some(&typed), &curved), "");
    }

    #[test]
    fn says_that_excused_score_does_not_count() {
        let grade = v1::Grade { excused: true, ..v1::Grade::default() };
        assert!(describe_grade("ada", &grade).contains("is excused, so it doesn't count"));
    }

    #[test]
    fn names_each_teammates_deduction() {
        let grade = v1::Grade { score: 800_000, entered_score: 800_000, ..v1::Grade::default() };
        let expected = " Same grade for bob. olga: 60, after a late penalty of 20.";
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
