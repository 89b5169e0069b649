//! A posted score falls only with consent, by a lower score meant for that student, or by their own or their team's
//! new attempt.

use lectern_lms::Table;
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{GradeRecord, QuizAttemptRecord, RecalculationRecord};
use lectern_proto::v1::RerunAction;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;

use super::{Check, Event, Judge};
use crate::book::{Difference, Grade, Origin};
use crate::client;
use crate::term::Term;

pub(super) const CHECKS: &[Check] = &[
    Check::always(100, "a posted score falls only on purpose", falls_on_purpose),
    Check::always(25, "a higher score lowers nobody", raising_lowers_nobody),
];

fn falls(old: Option<Grade>, new: Option<Grade>) -> bool {
    let Some(old) = old.filter(|it| it.posted) else { return false };
    new.map_or(old.origin != Origin::Missing, |new| new.compare_share(old).is_lt())
}

fn falls_on_purpose(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    for change in event.before.differences(&event.after) {
        // If jobs were running, the step is only to blame for a score below both the old one and the jobs' result.
        if !falls(change.old, change.new) || !falls(event.unsettled.grade(change.cell), change.new) {
            continue;
        }
        let old = change.old?;
        // If the points return to their earlier value, so does the deduction.
        let kept = event.before.records_of::<GradeRecord>(Table::Grades, change.cell).pop()?.kept;
        let keeps_points = change.new.is_some_and(|new| {
            let earlier = kept.filter(|it| it.out_of == new.possible && old.possible != new.possible);
            // Nothing scales a score after a change of the rubric, so it must keep its share at once.
            let awaits_scaling = earlier.is_some() || !matches!(event.step.body, Body::SetRubric(_));
            // What a curve adds follows that deduction. The law of repetition checks the amount.
            let is_curved_anew = new.curved != old.curved
                && new.raw() == old.raw()
                && earlier.is_some_and(|it| new.entered - new.score <= it.points_deducted);
            is_curved_anew
                || (awaits_scaling && new.score >= earlier.map_or(old.score, |it| old.entered - it.points_deducted))
                || new.possible == 0
        });
        let is_allowed = has_consent(event, judge, change)
            || is_new_attempt(event, change)
            || is_meant(event, change) == Some(true)
            || judge.except(
                joins_consent(event, change),
                "consent to a recalculation covers the late work that arrives while it runs",
            )
            || judge.except(
                ends_missing(event, change),
                "a score for missing work ends when the student checks in, even if the code gives less",
            )
            || (change.new.is_some_and(|new| new.entered == 2 * new.possible)
                && judge.except(
                    matches!(event.step.body, Body::SetRubric(_)) && old.entered > 2 * old.possible,
                    "saving a rubric limits its totals to twice the points",
                ))
            || (keeps_points
                && judge.except(
                    event.after.settings(change.cell.assignment).is_some_and(|it| it.points_possible != old.possible),
                    "a score keeps its points when the assignment's points change, until it is scaled",
                ));
        judge.about(change.cell, [&event.before, &event.after]);
        judge.expect(is_allowed, &format!("{}, {}", event.step.name(), change.kind()), change);
    }
    Some(())
}

fn has_consent(event: &Event<'_>, judge: &mut Judge<'_>, change: Difference) -> bool {
    let step = event.step;
    let is_named = step.assignment().is_none_or(|it| it == change.cell.assignment);
    match &step.body {
        Body::RerunChecks(it) => judge.except(
            is_named && matches!(it.action(), RerunAction::Apply | RerunAction::Undo),
            "applying or undoing a rerun of the tests is consent, because the rerun shows who falls",
        ),
        Body::ChangeGrades(it) if matches!(it.what, Some(What::Undo(_))) => {
            judge.except(true, "undoing a bulk change is consent to the earlier scores")
        }
        Body::ChooseAttempt(_) => judge.except(
            is_named && step.students().iter().any(|user| event.before.teammates(user).contains(change.cell.user)),
            "choosing an attempt is consent to its score",
        ),
        // Consent to a change of other work doesn't cover a fall that was declined earlier.
        _ => step.consents() && (is_named || !event.unsettled.grade(change.cell).is_some_and(|it| it.frozen)),
    }
}

fn joins_consent(event: &Event<'_>, change: Difference) -> bool {
    let running = event.unsettled.records::<RecalculationRecord>(Table::Recalculations, &[&event.before.ids.course]);
    let id = event.before.book().assignments.get(change.cell.assignment).map(|it| &it.assignment_id);
    let covers = |ids: &[String]| ids.is_empty() || id.is_some_and(|id| ids.contains(id));
    matches!(event.step.body, Body::Submit(_) | Body::Pledge(_))
        && running.iter().any(|it| it.lower && covers(&it.assignment_ids))
        && !falls(event.unsettled.grade(change.cell), event.applied.grade(change.cell))
        && event.applied.grade(change.cell).is_some_and(|it| it.frozen)
}

fn ends_missing(event: &Event<'_>, change: Difference) -> bool {
    matches!(event.step.body, Body::CheckIn(_))
        && event.step.who == change.cell.user
        && change
            .old
            .zip(change.new)
            .is_some_and(|(old, new)| old.origin == Origin::Missing && new.origin == Origin::Attendance)
}

fn is_new_attempt(event: &Event<'_>, change: Difference) -> bool {
    // The tests of a new attempt finish later, or when a stopped checker resumes.
    let delivers = matches!(event.step.body, Body::ReportCheck(_)) || event.step.fields["stopped"] == false;
    let is_first_result = change.old.is_some_and(|it| it.origin == Origin::Automatic);
    let [old, new] = [change.old, change.new].map(|grade| grade.map(|it| it.attempt));
    // An earlier attempt may have been chosen while its tests were still running.
    let was_awaited = new != old && new == Some(client::counted(&event.before, change.cell));
    let is_result = delivers && (is_first_result || new > old || was_awaited);
    is_result || event.after.attempts(change.cell).len() > event.unsettled.attempts(change.cell).len()
}

/// Returns true if a person gave this student, or their team, a lower score.
fn is_meant(event: &Event<'_>, change: Difference) -> Option<bool> {
    let step = event.step;
    let old = change.old?;
    let is_named = step.students().contains(&change.cell.user);
    let is_this_work = step.assignment() == Some(change.cell.assignment);
    Some(match &step.body {
        Body::MarkAttendance(_) => is_this_work && is_named,
        Body::ChangeGrades(it) => match it.what.as_ref().filter(|_| is_this_work)? {
            What::Rule(rule) => match rule.how? {
                How::ScaleFrom(possible) => {
                    change.new?.compare_share(Grade { possible, ..old }).is_ge()
                        || change.new?.entered - change.new?.score <= old.entered - old.score
                }
                How::Add(..0) | How::Highest(_) | How::Mean(_) | How::LikeClass(_) => is_named || rule.users.is_empty(),
                _ => false,
            },
            What::Clear(scores) => {
                let named = client::cell(change.cell.assignment, scores.users.first()?)?;
                named == change.cell
                    || (!old.own && event.before.coauthors(named, old.attempt).contains(&change.cell.user))
            }
            // One member's row gives a team its first score.
            What::Csv(_) if old.origin == Origin::Missing => {
                step.students().iter().any(|user| event.before.teammates(user).contains(change.cell.user))
            }
            _ => is_named,
        },
        // Clearing the last criterion removes the rubric's total.
        Body::SetMarks(it) if it.marks.iter().any(|mark| mark.clear) && change.new.is_none() => {
            is_this_work && (is_named || event.before.coauthors(event.cell()?, old.attempt).contains(&change.cell.user))
        }
        Body::SetGrade(_) | Body::GiveFeedback(_) | Body::SetMarks(_) | Body::DecideRegrade(_) => {
            let target = event.cell().filter(|it| it.assignment == change.cell.assignment)?;
            let new = change.new?;
            let is_shared = !old.own
                && step.fields["only_this_student"] != true
                && event.after.coauthors(target, new.attempt).contains(&change.cell.user);
            let ends_waiver = old.waived
                && !new.waived
                && (matches!(step.body, Body::SetGrade(_)) || step.fields["overall"].is_object());
            // A raw score that replaces a final one gets the class's curves, which may take points.
            let gets_downward_curve = step.fields["keep_curve"] == true && old.curved == 0 && new.curved < 0;
            let is_other =
                new.entered < old.entered || new.attempt != old.attempt || ends_waiver || gets_downward_curve;
            let is_lower = match &step.body {
                Body::DecideRegrade(_) => event.after.grade(target)?.entered < event.before.grade(target)?.entered,
                Body::GiveFeedback(it) if it.students[0].score.is_none() => false,
                // Scoring an essay replaces a typed score, so compare the quiz's own scores.
                Body::SetMarks(_) if old.origin == Origin::Typed && new.origin == Origin::Automatic => {
                    let scores = |term: &Term| -> i64 {
                        term.records_of::<QuizAttemptRecord>(Table::QuizAttempts, target)
                            .iter()
                            .map(|it| it.score)
                            .sum()
                    };
                    scores(&event.after) < scores(&event.before) || is_other
                }
                _ => is_other,
            };
            (target == change.cell || is_shared) && is_lower
        }
        _ => false,
    })
}

/// Raises one posted score by each route. Frozen grades and teammates are the likely victims.
fn raising_lowers_nobody(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let cell = event.graded(judge)?;
    let grade = term.grade(cell).filter(|it| it.posted)?;
    let score = grade.entered + POINT;
    let (route, raised) = match judge.dice.below(4) {
        0 => ("typed", term.with(client::rescore(cell, Grade { own: true, ..grade }, score, false))?),
        1 => ("curve", term.with(client::curve(cell.assignment, How::Add(POINT)))?),
        route => {
            let (asked, number) = term.with_regrade_request(cell)?;
            let entered_score = (route == 2).then_some(score);
            let score = (route == 3).then_some(grade.score + POINT);
            let grant = command!(DecideRegrade { number, grant: true, body: "Yes.", score, entered_score });
            ("regrade", asked.with(grant)?)
        }
    };
    for change in term.differences(&raised) {
        let whose = if change.cell == cell { "own" } else { "other" };
        judge.about(change.cell, [term, &raised]).expect(
            !falls(change.old, change.new),
            &format!("{route}, {whose} {}", change.kind()),
            (cell, grade, change),
        );
    }
    Some(())
}
