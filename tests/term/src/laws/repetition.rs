//! A retry with the same key changes nothing. Refusals and batch sizes change nothing. Undo restores.

use lectern_lms::Table;
use lectern_proto::internal::v1::{
    CountedRecord, GradeRecord, OverrideRecord, PledgeRecord, QuizAttemptRecord, command::Body,
};
use lectern_proto::v1::{self, RerunAction, change_grades_request::What};

use super::{Check, Event, Judge};
use crate::book::{Difference, Origin};
use crate::class::{DAY_MS, HOUR_MS, INSTRUCTOR, Name, STUDENTS};
use crate::client;
use crate::term::{Term, response};

pub(super) const CHECKS: &[Check] = &[
    Check::always(30, "a retry changes nothing", retry),
    Check::always(100, "a refusal changes nothing", refusal),
    Check::effect(50, "the size of batches changes nothing", batches),
    Check::always(100, "a score that overtakes a job equals one that waits", overtaking),
    Check::effect(100, "undo restores", undo),
    Check::effect(100, "undo restores after other changes", later_undo),
    Check::effect(100, "undoing a rerun keeps a later late rule", undo_under_new_rule),
    Check::effect(50, "restoring a rule restores the scores", restore),
    Check::always(10, "changing the points and back restores typed scores", points_and_back),
];

fn retry(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    // The cluster's own commands name no course, and take no key.
    event.step.fields["course"].as_str().or(event.step.fields["report"].as_object().map(|_| ""))?;
    let mut again = event.after.clone();
    let answer = again.apply(event.step.who, &event.key, event.sent.clone());
    judge.equal(event.step.name(), "tables", &event.after.tables.changed_tables(&again.tables), &Vec::new());
    judge.equal(event.step.name(), "refusal", &answer.as_ref().err(), &event.answer.as_ref().err());
    Some(())
}

fn refusal(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let refused = event.answer.as_ref().err()?;
    judge.equal(event.step.name(), refused, &event.unsettled.tables.changed_tables(&event.applied.tables), &Vec::new());
    Some(())
}

/// Plays the step in batches of one or two students, and lets time pass between them.
fn batches(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let step = event.step;
    event.before.differences(&event.after).first()?;
    let mut slow = event.before.clone();
    slow.tables.batch_limit = judge.dice.pick(&[1, 2]);
    slow.now_ms += i64::from(step.wait_hours) * HOUR_MS;
    slow.apply(step.who, "", event.sent.clone()).ok().filter(|_| slow.has_jobs())?;
    slow.run_batch();
    let pause_ms = judge.dice.pick(&[0, 2 * DAY_MS]);
    (pause_ms == 0 || !ends_bulk_score(event, judge)).then_some(())?;
    let kind = format!("{}{}", step.name(), if pause_ms > 0 { " with a pause" } else { "" });
    judge.same_scores(&kind, &event.before.after_step(step)?.later(pause_ms), &slow.later(pause_ms));
    Some(())
}

fn overtaking(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let step = event.step;
    let is_score = matches!(step.body, Body::SetGrade(_) | Body::SetMarks(_));
    let cell = event.cell().filter(|_| is_score && event.was_busy && event.answer.is_ok())?;
    let switches = client::counted(&event.unsettled, cell) != client::counted(&event.before, cell);
    if judge.except(switches, "a grader scores the attempt that counted at the time") {
        return None;
    }

    let terms = [&event.before.after_step(step)?, &event.after];
    let [waited, hurried] = terms.map(|it| it.grade(cell).map(|it| it.entered));
    judge.about(cell, terms).equal(step.name(), cell, &waited, &hurried);
    Some(())
}

fn undone(term: &Term) -> Option<Term> {
    term.with(command!(ChangeGrades { what: What::Undo("0".into()) }))
}

fn undo_lacks_units(term: &Term) -> bool {
    let answer = term.clone().send(INSTRUCTOR, command!(ChangeGrades { what: What::Undo("0".into()) }));
    answer.is_err_and(|refused| refused.0.contains("of the allowance"))
}

/// Returns true if the open rerun may have raised scores by itself.
fn is_rerun_automatic(term: &Term, assignment: Name) -> bool {
    read!(term, INSTRUCTOR, get_checker { assignment }).and_then(|it| it.rerun).is_some_and(|it| it.is_automatic)
}

/// Undoing takes back the rises too, so only the students whom consent has lowered must be as before.
fn undo_of_falls(event: &Event<'_>, judge: &mut Judge<'_>, restored: &Term) -> Option<()> {
    let lowered: Vec<Name> = event.before.differences(&event.after).iter().map(|it| it.cell.user).collect();
    let changes = event.before.differences(restored);
    let is_excepted = |it: &&Difference| !lowered.contains(&it.cell.user) || is_beyond_undo(event, judge, it);
    let excepted: Vec<Name> = changes.iter().filter(is_excepted).map(|it| it.cell.user).collect();

    judge.same_scores_of_others(event.step.name(), [&event.before, restored], &excepted);
    None
}

fn undo(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let restored = match &event.step.body {
        Body::ChangeGrades(it) if !matches!(it.what, Some(What::Undo(_))) => {
            response::<v1::ChangeGradesResponse>(&event.answer).filter(|it| it.changed > 0)?;
            let reason = "an undo is refused, and says why, if the student can't pay for the retake that would return";
            let retakes = event.before.assignments(|it| it.retake.is_some());
            let is_retake = retakes.iter().any(|retake| event.step.assignment().is_none_or(|it| it == *retake));
            if undo_lacks_units(&event.after) && judge.except(is_retake, reason) {
                return None;
            }
            undone(&event.after)
        }
        Body::RerunChecks(it) if it.action() == RerunAction::Apply => {
            let undo = event.step.with_field("action", RerunAction::Undo as i32)?;
            if is_rerun_automatic(&event.before, event.step.assignment()?) {
                return undo_of_falls(event, judge, &event.after.with(undo)?);
            }
            event.after.with(undo)
        }
        _ => return None,
    };
    judge.expect(restored.is_some(), "refused", event.step.name());
    let restored = restored?;
    let changes = event.before.differences(&restored);
    let excepted: Vec<Name> =
        changes.iter().filter(|it| is_beyond_undo(event, judge, it)).map(|it| it.cell.user).collect();
    if !excepted.is_empty() {
        judge.same_scores_of_others(event.step.name(), [&event.before, &restored], &excepted);
        return None;
    }
    judge.same_scores(event.step.name(), &event.before, &restored);
    for change in changes.iter().filter(|it| !it.changes_score()) {
        let [old, new] = [change.old?, change.new?].map(|it| (it.origin, it.entered, it.waived, it.own));
        let was_imported = event.before.is_team_work(change.cell.assignment)
            && event.before.records_of::<GradeRecord>(Table::Grades, change.cell).iter().any(|it| it.from_file);
        let holds = old == new
            || (new == (old.0, old.1, old.2, new.3)
                && judge.except(
                    was_imported,
                    "after an undo, an imported score is the team's if the members' scores are equal",
                ));
        judge.expect_of([&event.before, &restored], holds, &format!("{}, facts", event.step.name()), change);
    }
    Some(())
}

fn is_beyond_undo(event: &Event<'_>, judge: &mut Judge<'_>, change: &Difference) -> bool {
    let cell = change.cell;
    let was_thawed = Some(cell.assignment) != event.step.assignment()
        && change.old.zip(event.after.grade(cell)).is_some_and(|(old, new)| old.frozen && !new.frozen);
    judge.except(was_thawed, "work that freed late days have thawed follows the rules after an undo too")
}

/// A bulk change, some changes of rules and an undo equal the changes of rules alone.
fn later_undo(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let is_rule = |body: &Body| {
        matches!(
            body,
            Body::UpdateGradingPolicy(_)
                | Body::UpdateAssignment(_)
                | Body::SetOverride(_)
                | Body::PostponeDates(_)
                | Body::GiveUnits(_)
                | Body::RegradeItem(_)
                | Body::Advance(_)
                | Body::ReportCheck(_)
                | Body::LeaseChecks(_)
        )
    };
    is_rule(&event.step.body).then_some(())?;
    let at = event.recent.iter().rposition(|it| !is_rule(&it.1.body))?;
    let (start, bulk) = &*event.recent[at];
    (matches!(bulk.body, Body::ChangeGrades(_)) && bulk.fields["undo"].is_null()).then_some(())?;
    start.differences(&start.after_step(bulk)?).first()?;

    let points = |term: &Term| Some(term.settings(bulk.assignment()?)?.points_possible);
    let is_for_other_points = !bulk.fields["clear"].is_null() && points(start) != points(&event.after);
    if judge.except(is_for_other_points, "an undo skips a cleared score that was typed for other points, and says so") {
        return None;
    }

    let without = event.recent[at + 1..]
        .iter()
        .try_fold(start.clone(), |term, it| term.after_step(&it.1))?
        .after_step(event.step)?;
    judge.same_scores(event.step.name(), &without.thawed()?, &undone(&event.after)?.thawed()?);
    Some(())
}

/// A stricter rule with consent gives the same scores, whether it comes before a rerun is undone or afterwards.
fn undo_under_new_rule(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    matches!(&event.step.body, Body::RerunChecks(it) if it.action() == RerunAction::Apply).then_some(())?;
    let assignment = event.step.assignment()?;
    let undo = event.step.with_field("action", RerunAction::Undo as i32)?;
    let steps = [message!(LateStep { deduct: 3000_u32 })];
    let stricter = |term: &Term| {
        term.with(client::edit(term, assignment, true, |it| {
            it.late_rule = Some(message!(LateRule { steps }));
        })?)
    };
    let [first, last] = [stricter(&event.after)?.with(undo.clone())?, stricter(&event.after.with(undo)?)?];
    for (&cell, old) in event.before.book().grades.iter().filter(|(cell, _)| cell.assignment == assignment) {
        if old.origin == Origin::Tests && !old.frozen && event.before.attempts(cell).len() == 1 {
            let [one, other] = [&first, &last].map(|term| term.grade(cell).map(|it| it.score));
            judge.about(cell, [&last, &first]).equal("score", cell, &one, &other);
        }
    }
    Some(())
}

/// Changing a rule back is how an instructor undoes it.
fn restore(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    before.differences(after).first()?;
    let back = match &step.body {
        Body::UpdateGradingPolicy(_) => command!(UpdateGradingPolicy { policy: before.policy(), lower: true }),
        // Scaling changes the scores themselves, and has an undo of its own.
        Body::UpdateAssignment(it) if !it.scale_scores => client::edit(before, step.assignment()?, true, |_| {})?,
        Body::GiveUnits(it) => step.with_field("units", -it.units)?,
        Body::SetOverride(it) => {
            let has_moved = |user| before.enrollment(user).is_some_and(|it| !it.former_sections.is_empty());
            if judge.except(
                !it.section.is_empty() && STUDENTS.into_iter().any(has_moved),
                "dates that are set for a section apply to those who moved into it earlier",
            ) {
                return None;
            }
            let settings =
                client::extension(before, &it.assignment, &it.user, &it.section).and_then(|old| old.settings);
            let settings = settings.and_then(|old| in_effect(before, it, old));
            Body::SetOverride(v1::SetOverrideRequest {
                settings: settings.or(Some(v1::OverrideSettings::default())),
                lower: true,
                ..it.clone()
            })
        }
        _ => return None,
    };
    let restored = after.with(back)?.thawed()?;
    let is_away = before.differences(after).iter().any(|it| {
        let has_begun =
            after.records_of::<QuizAttemptRecord>(Table::QuizAttempts, it.cell).len() > after.attempts(it.cell).len();
        let is_uploading = !after.records_of::<PledgeRecord>(Table::Pledges, it.cell).is_empty();
        it.old.is_some_and(|old| old.origin == Origin::Missing)
            && it.new.is_none()
            && (has_begun || is_uploading || !after.is_enrolled(it.cell.user))
    });
    let ends_attempt =
        before.differences(after).iter().any(|it| after.attempts(it.cell).len() > before.attempts(it.cell).len());
    let awaits_tests = before.differences(&restored).iter().any(|it| {
        let counted = client::counted(before, it.cell);
        let was_untested = before.attempts(it.cell).len() > 1 && it.old.is_none();
        was_untested && it.new.is_some_and(|new| new.origin == Origin::Tests && new.attempt != counted)
    });
    let is_pinned = |term: &Term, cell| {
        term.records_of::<CountedRecord>(Table::Counted, cell).iter().any(|it| it.chosen_by() == v1::ChosenBy::Posting)
    };
    let released = before.book().grades.keys().filter(|&&cell| is_pinned(before, cell) && !is_pinned(after, cell));
    let released: Vec<Name> = released.flat_map(|it| before.teammates(it.user)).collect();
    if ends_bulk_score(event, judge)
        || judge.except(awaits_tests, "another attempt's result is shown until the tests of the counted one have run")
        || judge.except(ends_attempt, "closing a quiz ends its running attempts, and opening it doesn't resume them")
        || judge.except(
            is_away,
            "no score for missing work is given to a student who has left, is uploading, or is taking the quiz",
        )
    {
        return None;
    }
    if judge
        .except(!released.is_empty(), "an attempt that an extension let replace a posted one keeps counting without it")
    {
        judge.same_scores_of_others(step.name(), [&before.thawed()?, &restored], &released);
        return None;
    }
    judge.same_scores(step.name(), &before.thawed()?, &restored);
    Some(())
}

/// Returns an extension with the due date of the class or the section if that has overtaken it. Setting the old date
/// again would shorten the time.
fn in_effect(
    term: &Term,
    request: &v1::SetOverrideRequest,
    mut settings: v1::OverrideSettings,
) -> Option<v1::OverrideSettings> {
    let assignment = request.assignment.as_str();
    let id = &term.book().assignments.get(assignment)?.assignment_id;
    let records = term.records::<OverrideRecord>(Table::Overrides, &[id]);
    let gave_time = records.iter().any(|it| it.due_is_later && it.settings == Some(settings));
    if let Some(due) = settings.due.as_mut().filter(|_| gave_time) {
        due.at_ms = due.at_ms.zip(term.settings(assignment)?.due_at_ms).map(|(own, class)| own.max(class));
        let seen = client::cell(assignment, &request.user).filter(|_| !term.is_team_work(assignment));
        let seen = seen.and_then(|it| term.seen(it)?.mine);
        due.at_ms = seen.map_or(due.at_ms, |it| it.due_at_ms);
    }
    Some(settings)
}

pub(super) fn ends_bulk_score(event: &Event<'_>, judge: &mut Judge<'_>) -> bool {
    let Event { before, after, .. } = event;
    let ends = before.differences(after).iter().any(|it| {
        it.old.is_some_and(|old| old.origin == Origin::Missing)
            && (it.new.is_none_or(|new| new.possible == 0) || it.old.is_some_and(|old| old.possible == 0))
            && before
                .records_of::<GradeRecord>(Table::Grades, it.cell)
                .iter()
                .any(|old| !old.adjusted_by_user_id.is_empty() || old.is_frozen)
    });
    judge.except(
        ends,
        "a score that a rule gave for missing work ends when the work is no longer missing, or is worth nothing",
    )
}

/// Neither change has consent, so a deduction that shrank with the points must grow again.
fn points_and_back(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let cell = event.graded(judge)?;
    let old = term.grade(cell).filter(|it| it.origin == Origin::Typed && it.posted && !it.frozen)?;
    term.records_of::<GradeRecord>(Table::Grades, cell).pop().filter(|it| it.kept.is_none())?;
    let smaller = term.with(client::edit(term, cell.assignment, false, |it| it.points_possible /= 10)?)?;
    let back = smaller.with(client::edit(term, cell.assignment, false, |_| {})?)?;
    let moves_late_days = term.differences(&smaller).iter().any(|it| it.cell.assignment != cell.assignment);
    if judge.except(moves_late_days, "with fewer points, work may need fewer late days, and other work keeps them") {
        return None;
    }

    judge.about(cell, [term, &back]).equal("score", (cell, old), &old.score, &back.grade(cell)?.score);
    Some(())
}
