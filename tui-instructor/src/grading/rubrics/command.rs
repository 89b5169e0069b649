//! The `rubric` subcommands manage an assignment's rubric, and `grade mark` scores the rubric's criteria.

use std::path::Path;

use lectern_cli::grading::rubric;
use lectern_cli::json;
use lectern_proto::v1::{self, Criterion, MarkChange};
use lectern_session::args::AssignmentRef;
use lectern_session::{Error, Result, Session, input, output};
use lectern_text as text;
use serde_json::json;

use crate::grading::grades::args::{MarkArg, MarkArgs};
use crate::grading::grades::command::graded_attempt;
use crate::grading::rubrics::args::RubricCommand;
use crate::rule_change;
use crate::rule_change::args::ConsentArgs;
use crate::ui::editor;

pub async fn run(command: RubricCommand, session: &Session) -> Result<()> {
    match command {
        RubricCommand::Show { assignment } => rubric::show(&assignment, session).await,
        RubricCommand::File { assignment } => {
            let found = rubric::get(&assignment, session).await?;
            if session.is_json() {
                return session.show(json!({ "rubric": json::rubric(&found) }), String::new);
            }
            output::verbatim(&to_toml(found.criteria));
            Ok(())
        }
        RubricCommand::Set { assignment, file, reason, consent } => {
            let criteria = parse_criteria(&file, &input::read_text(&file)?)?;
            let before = rubric::get(&assignment, session).await?;
            set(&assignment, criteria, before.revision, reason.reason, consent, session).await
        }
        RubricCommand::Edit { assignment, reason, consent } => {
            let before = rubric::get(&assignment, session).await?;
            let name = Path::new("the edited text");
            let text =
                editor::edit(&to_toml(before.criteria), session, |text| parse_criteria(name, text).map(drop)).await?;
            set(&assignment, parse_criteria(name, &text)?, before.revision, reason.reason, consent, session).await
        }
        RubricCommand::Remove { assignment, reason, consent } => {
            let before = rubric::get(&assignment, session).await?;
            set(&assignment, Vec::new(), before.revision, reason.reason, consent, session).await
        }
    }
}

fn to_toml(criteria: Vec<Criterion>) -> String {
    let criteria = if criteria.is_empty() { lectern_items::example_rubric() } else { criteria };
    lectern_items::write_rubric(&criteria)
}

fn parse_criteria(file: &Path, text: &str) -> Result<Vec<Criterion>> {
    let problem = |problem: String| Error::local_file(format!("{}, {problem}", file.display()));
    let criteria = lectern_items::read_rubric(text).map_err(|error| problem(error.to_string()))?;
    if criteria.is_empty() {
        return Err(problem("it has no [[criterion]]; to delete a rubric, use `rubric delete`".into()));
    }
    Ok(criteria)
}

/// Builds the request that replaces a rubric's criteria.
pub fn set_request(
    target: &AssignmentRef,
    criteria: Vec<Criterion>,
    base_revision: u64,
    reason: String,
) -> v1::SetRubricRequest {
    let AssignmentRef { course, assignment } = target.clone();
    v1::SetRubricRequest { course, assignment, criteria, base_revision, reason, lower: false }
}

async fn set(
    assignment: &AssignmentRef,
    criteria: Vec<Criterion>,
    base_revision: u64,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let request = set_request(assignment, criteria, base_revision, reason);
    let before = lectern_cli::coursework::assignment::get(assignment, session)
        .await?
        .settings
        .unwrap_or_default()
        .points_possible;
    let Some(set) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
    let found = set.rubric.clone().unwrap_or_default();
    if !found.criteria.is_empty() && before != 0 && before != found.points_possible {
        let (before, now) = (text::points(before), text::points(found.points_possible));
        lectern_session::output::note(&format!("The points of {assignment} changed from {before} to {now}."));
    }
    let value = json!({ "rubric": json::rubric(&found), "changed": set.changed, "more": set.more });
    session.show(value, || describe_rubric_change(&set))
}

/// Describes the result of saving a rubric: its total points and the number of grades that changed.
pub fn describe_rubric_change(set: &v1::SetRubricResponse) -> String {
    let rubric = set.rubric.clone().unwrap_or_default();
    let slug = &rubric.assignment_slug;
    if rubric.criteria.is_empty() {
        return format!("{slug} no longer has a rubric. Grades are kept.");
    }
    let changed = match (set.changed, set.more) {
        (0, false) => String::new(),
        (changed, more) => {
            let changed = text::count(changed, "grade has", "grades have");
            let more = if more { "; the others follow, and the audit trail will list them" } else { "" };
            format!(" {changed} a new score{more}.")
        }
    };
    format!("{slug} has {} by its rubric.{changed}", text::with_points(rubric.points_possible))
}

/// Runs `grade mark`, which scores the rubric criteria of an attempt. By default, it uses the attempt that counts. Each
/// change is based on the criterion's current revision.
pub async fn mark(args: MarkArgs, session: &Session) -> Result<()> {
    let MarkArgs { assignment, user, marks, comments, clear, adjustment, attempt, reason } = args;
    let found = marking(&assignment, &user, attempt.unwrap_or(0), session).await?;
    let current = found.marking.clone().ok_or_else(|| {
        Error::usage(format!(
            "{assignment} has no rubric, and no written answer of {user} to mark; `grade set` sets a score"
        ))
    })?;
    let key = |name: &str| criterion_key(&current, name);
    let marks = marks.into_iter().map(|mark| MarkArg { criterion: key(&mark.criterion), ..mark }).collect();
    let comments: Vec<(String, String)> = comments.into_iter().map(|(name, comment)| (key(&name), comment)).collect();
    let clear: Vec<String> = clear.iter().map(|name| key(name)).collect();
    let rubric = rubric::get(&assignment, session).await?;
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
                format!("{user}: {} of {}.", text::points(grade.score), text::points(grade.points_possible))
                    + crate::grading::grades::command::excused_warning(grade)
            }
            None if marking.of_answers => format!("{user} gets a grade when every written answer has a score."),
            None => format!("{user} gets a grade when every criterion has a score."),
        });
        lines.join("\n")
    })
}

/// Fetches the rubric scores of a student's attempt, and the current grade. An `attempt` of 0 means the attempt that
/// counts.
pub async fn marking(
    assignment: &AssignmentRef,
    user: &str,
    attempt: u32,
    session: &Session,
) -> Result<v1::GetMarkingResponse> {
    let request = v1::GetMarkingRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        user: user.into(),
        attempt,
    };
    session.call(request).await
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
        comment: find_mark(criterion).map(|mark| mark.comment.clone()).unwrap_or_default(),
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
