//! The `grade list`, `explain`, `what-if`, `show` and `fetch` subcommands.

use lectern_client::{Code, Reason};
use lectern_frontend::features::coursework::assignment::unsubmitted_status;
use lectern_frontend::features::coursework::{source, submission, transfer};
use lectern_frontend::features::deadlines::late_rule;
use lectern_frontend::features::grading::course_grade::{current_grade, final_grade};
use lectern_frontend::features::grading::{course_grade, explanation, rubric, what_if};
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_frontend::text::{self as text, format};
use lectern_proto::v1;
use serde_json::json;

use super::args::{GradeCommand, WhatIfScoreArg};
use super::{WorkStates, fetch_all, fetch_unsubmitted};
use crate::grades::CourseGrade;

pub async fn run(command: GradeCommand, session: &Session) -> Result<()> {
    match command {
        GradeCommand::List { course } => list(&course, session).await,
        GradeCommand::Explain { course } => {
            let explanation = CourseGrade { course: course.to_string(), ..Default::default() }.run(session).await?;
            session.show(course_grade::explanation_json(&explanation), || course_grade::explain_as_text(&explanation))
        }
        GradeCommand::WhatIf { course, scores } => what_if(&course, &scores, session).await,
        GradeCommand::Show { assignment } => show(&assignment, session).await,
        GradeCommand::Fetch { assignment, into } => {
            let files = fetch_one(&assignment, session).await?.grade.map_or_default(|grade| grade.feedback_files);
            transfer::save_files(&files, &into, session).await
        }
    }
}

async fn list(course: &CourseArg, session: &Session) -> Result<()> {
    let (grades, last_page) = fetch_all(course, session).await?;
    let work = work_states(course, &grades, session).await?;
    let policy = last_page.policy.clone().unwrap_or_default();
    let value = json!({
        "grades": grades.iter().map(json::my_grade).collect::<Vec<_>>(),
        "current_score": text::points(last_page.current_score), "current_possible": text::points(last_page.current_possible),
        "groups": last_page.groups.iter().map(json::group).collect::<Vec<_>>(),
        "group_totals": last_page.group_totals.iter().map(json::group_total).collect::<Vec<_>>(),
        "total": json::total(last_page.total.as_ref()),
        "policy": json::policy(&policy), "late_days_left": last_page.late_days_left,
        "allowances": late_rule::balances_json(&last_page.allowances),
    });
    session.show(value, || {
        let rows = grades
            .iter()
            .map(|row| vec![row.assignment_slug.clone(), row.title.clone(), score(row), status(row, &work)]);
        let mut lines =
            vec![text::table(&["assignment", "title", "score", "state"], rows, "This course has no assignments yet.")];
        lines.extend(group_lines(&last_page.groups, &last_page.group_totals));
        let late_cost = late_rule::describe_for_course(&policy, last_page.late_days_left);
        lines.extend(late_cost.map(|cost| format!("Late: {cost}.")));
        lines.extend(late_rule::other_balances(&last_page.allowances).map(|left| format!("{left}.")));
        lines.push(total_line(&last_page.total.clone().unwrap_or_default()));
        lines.extend(last_page.total.iter().flat_map(course_grade::caveats));
        lines.join("\n")
    })
}

/// Fetches what [`status`] needs to know about unsubmitted work. JSON output doesn't use it.
async fn work_states(course: &str, rows: &[v1::MyGrade], session: &Session) -> Result<WorkStates> {
    if session.is_json() { Ok(WorkStates::new()) } else { fetch_unsubmitted(course, rows, session).await }
}

/// Formats a line for each assignment group, with the points that count and the group's weight.
fn group_lines(groups: &[v1::AssignmentGroup], totals: &[v1::GroupTotal]) -> Vec<String> {
    let line = |(group, total): (&v1::AssignmentGroup, &v1::GroupTotal)| {
        let settings = group.settings.clone().unwrap_or_default();
        let weight = match settings.weight {
            _ if !course_grade::applies_weight(total.usage()) => String::new(),
            0 => String::new(),
            weight if settings.bonus => format!(", a bonus of up to {}", format::percent(Some(weight.into()))),
            weight => format!(", weight {}", format::percent(Some(weight.into()))),
        };
        let (score, possible) = (text::points(total.current_score), text::points(total.current_possible));
        format!("{}: {score} of {possible}{weight}", text::clean(&settings.name))
    };
    groups.iter().zip(totals).filter(|(_, total)| total.usage() != v1::GroupUse::Scores).map(line).collect()
}

fn total_line(total: &v1::CourseTotal) -> String {
    if !total.problem.is_empty() {
        return format!("Your course grade cannot be calculated: {}.", text::clean(&total.problem));
    }
    if lectern_grading::contract::is_set_by_hand(total) {
        return format!("Final grade: {}.", final_grade(total));
    }
    format!("Current grade: {}. Final grade: {} if everything else gets 0.", current_grade(total), final_grade(total))
}

async fn what_if(course: &CourseArg, scores: &[WhatIfScoreArg], session: &Session) -> Result<()> {
    let (grades, last_page) = fetch_all(course, session).await?;
    if let Some(unknown) = scores.iter().find(|it| !grades.iter().any(|row| row.assignment_slug == it.assignment)) {
        let message = format!("{course} has no assignment {}", unknown.assignment);
        return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
    }
    let scores: what_if::Scores = scores.iter().map(|it| (it.assignment.clone(), it.score)).collect();
    let request = v1::ListMyGradesRequest {
        course: course.to_string(),
        page_size: 1,
        what_if: what_if::to_request(&scores),
        ..Default::default()
    };
    let projected = session.call(request).await?.projection.unwrap_or_default();
    let then = projected.total.clone().unwrap_or_default();
    let now = last_page.total.clone().unwrap_or_default();
    let value = json!({
        "now": json::total(Some(&now)), "then": json::total(Some(&then)),
        "group_totals": projected.group_totals.iter().map(json::group_total).collect::<Vec<_>>(),
        "dropped": projected.dropped,
    });
    session.show(value, || {
        let mut lines = group_lines(&last_page.groups, &projected.group_totals);
        lines.extend(what_if::deductions(&grades, &scores, &projected));
        lines.extend(super::replaced_curves(&grades, &scores));
        if then.current.or(now.current).is_some() {
            lines.push(format!(
                "Your current grade would be {} instead of {}.",
                current_grade(&then),
                current_grade(&now)
            ));
        }
        lines.push(format!(
            "Your final grade would be {} instead of {} if everything else gets 0.",
            final_grade(&then),
            final_grade(&now)
        ));
        lines.extend(course_grade::caveats(&then));
        lines.join("\n")
    })
}

async fn show(assignment: &AssignmentRef, session: &Session) -> Result<()> {
    let row = fetch_one(assignment, session).await?;
    let comments = match &row.grade {
        Some(grade) if grade.attempt > 0 => submission::get(assignment, "", grade.attempt, session).await?,
        _ => v1::Submission::default(),
    };
    let mut value = json::my_grade(&row);
    value["line_comments"] = json::submission(&comments)["line_comments"].clone();
    let explanation = if row.grade.is_some() { explanation::try_fetch(assignment, "", session).await? } else { None };
    value["explanation"] = explanation.as_ref().map(explanation::to_json).into();
    let comments = if session.is_json() { Vec::new() } else { source::quoted_comments(&comments, session).await };
    let work = work_states(&assignment.course, std::slice::from_ref(&row), session).await?;
    session
        .show(value, || [vec![describe(&row, &work, explanation.as_ref(), assignment)], comments].concat().join("\n"))
}

/// Formats a grade with its deductions, rubric scores and feedback.
fn describe(
    row: &v1::MyGrade,
    work: &WorkStates,
    explanation: Option<&v1::ScoreExplanation>,
    assignment: &AssignmentRef,
) -> String {
    let grade = row.grade.clone().unwrap_or_default();
    let mut lines = vec![format!("{}: {} ({})", row.title, score(row), status(row, work))];
    lines.extend(explanation::of_grade(&grade, explanation));
    lines.extend(rubric::describe_marks(&grade.marks, grade.adjustment));
    if !grade.feedback.is_empty() {
        lines.push(text::clean_body(&rubric::feedback(&grade)));
    }
    if !grade.feedback_files.is_empty() {
        let names: Vec<String> = grade.feedback_files.iter().map(|file| text::clean(&file.name)).collect();
        lines.push(format!("Feedback files: {}. To save them: grade download {assignment}", names.join(", ")));
    }
    lines.join("\n")
}

async fn fetch_one(assignment: &AssignmentRef, session: &Session) -> Result<v1::MyGrade> {
    let (grades, _) = fetch_all(&CourseArg::new(&assignment.course), session).await?;
    grades.into_iter().find(|row| row.assignment_slug == assignment.assignment).ok_or_else(|| {
        let message = format!("{} has no assignment {}", assignment.course, assignment.assignment);
        Error::refused(Code::NotFound, Reason::NotFound, message)
    })
}

fn score(row: &v1::MyGrade) -> String {
    let got = row.grade.as_ref().map_or_else(|| "–".into(), |grade| text::points(grade.score));
    format!("{got} / {}", text::points(row.points_possible))
}

fn status(row: &v1::MyGrade, work: &WorkStates) -> String {
    match (&row.grade, row.missing, row.late, row.state()) {
        _ if row.excused => "excused".into(),
        (Some(_), ..) if row.dropped => "graded, dropped".into(),
        (Some(grade), ..) if !grade.grade_matches_current_submission => "graded (an earlier attempt)".into(),
        (Some(_), ..) => "graded".into(),
        (None, ..) if row.late_work_waits => "late-work request pending".into(),
        (None, true, ..) => "missing".into(),
        (None, _, true, _) => "submitted late".into(),
        (None, _, _, v1::WorkflowState::Submitted | v1::WorkflowState::Graded) => "submitted".into(),
        (None, ..) => {
            let mine = work.get(&row.assignment_slug).copied().unwrap_or_default();
            unsubmitted_status(&mine, text::now_ms()).into()
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn status_says_if_work_is_not_open_yet() {
        let row = v1::MyGrade { assignment_slug: "hw3".into(), ..Default::default() };
        for (opens_at_ms, expected) in [(i64::MAX, "not open yet"), (0, "not submitted")] {
            let mine = v1::MySubmissionState { unlock_at_ms: Some(opens_at_ms), ..Default::default() };
            assert_eq!(status(&row, &WorkStates::from([("hw3".into(), mine)])), expected);
        }
    }

    #[test]
    fn total_line_shows_letter_grades() {
        let total = v1::CourseTotal {
            current: Some(9_500),
            current_level: "A".into(),
            r#final: Some(4_750),
            final_level: "F".into(),
            ..Default::default()
        };
        let expected = "Current grade: 95% (A). Final grade: 47.5% (F) if everything else gets 0.";
        assert_eq!(total_line(&total), expected);
    }

    #[test]
    fn grade_shows_late_deduction() {
        let grade = v1::Grade {
            score: 7 * POINT,
            entered_score: 9 * POINT,
            points_deducted: 2 * POINT,
            feedback: "Well argued.".into(),
            grade_matches_current_submission: true,
            ..Default::default()
        };
        let row = v1::MyGrade {
            title: "Sorting".into(),
            points_possible: 10 * POINT,
            grade: Some(grade),
            ..Default::default()
        };
        let assignment = AssignmentRef { course: "cs101".into(), assignment: "hw2".into() };
        assert_eq!(
            describe(&row, &WorkStates::new(), None, &assignment),
            "Sorting: 7 / 10 (graded)\nRaw score 9, late penalty 2\nWell argued."
        );
    }
}
