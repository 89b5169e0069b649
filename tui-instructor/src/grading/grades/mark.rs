//! The `grade mark` subcommand, which scores the criteria of a rubric.

use futures_util::future::try_join;
use lectern_frontend::features::grading::rubric;
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::MarkChange;
use serde_json::json;

use super::args::{MarkArg, MarkArgs};
use crate::grading::grades::{excused_warning, graded_attempt, parts_note};
use crate::grading::{rubrics, score_notes};

/// Runs `grade mark`, which scores the rubric criteria of an attempt. By default, it uses the attempt that counts. Each
/// change is based on the criterion's current revision.
pub async fn run(args: MarkArgs, session: &Session) -> Result<()> {
    let MarkArgs { assignment, user, marks, comments, clear, adjustment, attempt, reason } = args;
    let marking = rubrics::marking(&assignment, &user, attempt.unwrap_or(0), session);
    let (found, rubric) = try_join(marking, rubric::get(&assignment, session)).await?;
    let current = found.marking.clone().ok_or_else(|| {
        Error::usage(format!(
            "{assignment} has no rubric, and no written answer by {user} to grade; `grade set` sets a score"
        ))
    })?;
    let key = |name: &str| criterion_key(&current, name);
    let marks = with_keys(&current, marks);
    let comments: Vec<(String, String)> = comments.into_iter().map(|(name, comment)| (key(&name), comment)).collect();
    let clear: Vec<String> = clear.iter().map(|name| key(name)).collect();
    let request = v1::SetMarksRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        user: user.clone(),
        attempt: graded_attempt(attempt, current.attempt, &user)?,
        marks: build_changes(&current, marks, &comments, &clear)?,
        overall: adjustment.map(|adjustment| v1::OverallChange {
            base_revision: current.overall_revision,
            adjustment,
            feedback: current.feedback.clone(),
            waive_late: current.waive_late,
        }),
        reason: reason.reason,
    };
    let response = session.call(request).await?;
    let marking = response.marking.clone().unwrap_or_default();
    let value = json!({
        "marks": json::marks(&marking.marks), "complete": marking.complete, "grade": json::grade(response.grade.as_ref()),
    });
    session.show(value, || {
        let mut lines = rubric::describe_marks(&marking.marks, marking.adjustment);
        let is_marked = |key: &str| marking.marks.iter().any(|mark| mark.criterion == key && !mark.cleared);
        let criteria = rubric.criteria.iter().filter(|it| !is_marked(&it.key)).map(|it| it.key.as_str());
        let answers = marking.marks.iter().filter(|it| marking.of_answers && it.cleared).map(|it| it.title.as_str());
        let unscored = criteria.chain(answers).collect::<Vec<_>>().join(", ");
        if !unscored.is_empty() {
            lines.push(format!("No score yet: {unscored}."));
        }
        lines.push(match &response.grade {
            Some(grade) => {
                let score = text::points(grade.score);
                let possible = text::points(grade.points_possible);
                format!("{user}: {score} of {possible}{}.{}", parts_note(grade), excused_warning(grade))
            }
            None if marking.of_answers => format!("{user} gets a grade when every written answer has a score."),
            None => format!("{user} gets a grade when every criterion has a score."),
        });
        lines.join("\n")
    })?;

    score_notes::warn_after_grading(&assignment, &user, session).await;
    Ok(())
}

/// Returns the changes that give these scores to the attempt that the student's grade is for.
pub async fn of_graded_attempt(
    assignment: &AssignmentRef,
    user: &str,
    marks: Vec<MarkArg>,
    session: &Session,
) -> Result<Vec<MarkChange>> {
    let graded = rubrics::marking(assignment, user, 0, session).await?.grade.map_or(0, |grade| grade.attempt);
    let Some(current) = rubrics::marking(assignment, user, graded, session).await?.marking else {
        return Err(Error::usage(format!(
            "{assignment} has no rubric, and no written answer by {user} to grade; use --given"
        )));
    };
    build_changes(&current, with_keys(&current, marks), &[], &[])
}

fn with_keys(current: &v1::Marking, marks: Vec<MarkArg>) -> Vec<MarkArg> {
    marks.into_iter().map(|mark| MarkArg { criterion: criterion_key(current, &mark.criterion), ..mark }).collect()
}

/// Converts a criterion name that the user typed to the criterion's key. In a quiz, the user can name a written answer
/// by its question number.
fn criterion_key(current: &v1::Marking, name: &str) -> String {
    let question = name.parse::<u32>().ok().filter(|_| current.of_answers);
    let found = question.and_then(|number| current.marks.iter().find(|mark| mark.question == number));
    found.map_or_else(|| name.to_owned(), |mark| mark.criterion.clone())
}

/// Builds the changes that the arguments ask for. If a criterion gets a comment but no new score, it keeps its current
/// score.
fn build_changes(
    current: &v1::Marking,
    marks: Vec<MarkArg>,
    comments: &[(String, String)],
    clear: &[String],
) -> Result<Vec<MarkChange>> {
    let find_mark = |criterion: &str| current.marks.iter().find(|mark| mark.criterion == criterion);
    let base_change = |criterion: &str| MarkChange {
        criterion: criterion.into(),
        base_revision: find_mark(criterion).map_or(0, |mark| mark.revision),
        comment: find_mark(criterion).map_or_default(|mark| mark.comment.clone()),
        ..MarkChange::default()
    };
    let mut changes: Vec<MarkChange> = Vec::new();
    for mark in marks {
        changes.push(MarkChange { levels: mark.levels, points: mark.points, ..base_change(&mark.criterion) });
    }
    for criterion in clear {
        changes.push(MarkChange { clear: true, ..base_change(criterion) });
    }
    for (criterion, comment) in comments {
        if let Some(change) = changes.iter_mut().find(|change| change.criterion == *criterion) {
            change.comment.clone_from(comment);
            continue;
        }
        let Some(mark) = find_mark(criterion).filter(|mark| !mark.cleared) else {
            return Err(Error::usage(format!("`{criterion}` has no score yet; give one with the comment")));
        };
        changes.push(MarkChange {
            levels: mark.levels.clone(),
            points: mark.by_hand.then_some(mark.points),
            comment: comment.clone(),
            ..base_change(criterion)
        });
    }
    Ok(changes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn question_number_resolves_to_criterion_key() {
        let mark = v1::CriterionMark { criterion: "item-7".into(), question: 3, ..v1::CriterionMark::default() };
        let mut current = v1::Marking { marks: vec![mark], of_answers: true, ..v1::Marking::default() };
        assert_eq!(
            (criterion_key(&current, "3"), criterion_key(&current, "item-7"), criterion_key(&current, "4")),
            ("item-7".into(), "item-7".into(), "4".into())
        );
        current.of_answers = false;
        assert_eq!(criterion_key(&current, "3"), "3", "a numeric rubric criterion key is used as is");
    }

    #[test]
    fn comment_without_score_keeps_current_score() {
        let mark = v1::CriterionMark {
            criterion: "right".into(),
            levels: vec!["mostly".into()],
            revision: 4,
            ..v1::CriterionMark::default()
        };
        let current = v1::Marking { marks: vec![mark], ..v1::Marking::default() };
        let comment = |criterion: &str| [(criterion.to_owned(), "Try 0.".to_owned())];
        let changed = build_changes(&current, Vec::new(), &comment("right"), &[]).unwrap();
        assert_eq!((&*changed[0].levels[0], changed[0].base_revision, &*changed[0].comment), ("mostly", 4, "Try 0."));
        assert!(build_changes(&current, Vec::new(), &comment("style"), &[]).is_err());
        let given = MarkArg { criterion: "style".into(), levels: Vec::new(), points: Some(7) };
        let changed = build_changes(&current, vec![given], &comment("style"), &["right".into()]).unwrap();
        assert_eq!((changed[0].points, &*changed[0].comment, changed[1].clear), (Some(7), "Try 0.", true));
    }
}
