//! Checks that a rule about one score has no side effect on what other scores are worth. Each belongs to one of the
//! laws.

use lectern_grading::points;
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{self, CheckScores};

use super::{Check, Event, Judge, Law};
use crate::book::{Cell, Grade, Origin};
use crate::class::{DAY_MS, INSTRUCTOR, Name, RUNNER};
use crate::client;
use crate::term::{Term, username};

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::EqualRoutes, Check::effect(100, "adding points before or after an extension", curve_and_extension)),
    (Law::EqualRoutes, Check::effect(50, "adding points before or after a correction", curve_and_correction)),
    (Law::Repetition, Check::effect(100, "repeating a raw score keeps its curve", repeated_raw_score)),
    (Law::EqualRoutes, Check::effect(100, "a new score before or after a curve", curve_and_new_score)),
    (Law::EqualRoutes, Check::effect(100, "a first score before or after a curve", curve_and_first_score)),
    (Law::Repetition, Check::effect(100, "repeating a curve changes nothing", repeated_curve)),
    (Law::Origin, Check::effect(100, "marks leave a typed score alone", marks_beneath_typed)),
    (Law::Repetition, Check::effect(100, "clearing takes a typed score back", typed_and_cleared)),
    (Law::Bounds, Check::effect(100, "a typed score keeps its share of a rubric", typed_share)),
    (Law::Bounds, Check::effect(100, "an attempt that is no better spends no units", equal_attempt)),
    (Law::Bounds, Check::always(5, "bonus work that nobody does earns nothing", missing_bonus)),
    (Law::EqualRoutes, Check::effect(100, "excused work holds no units", excused_extension)),
    (Law::EqualRoutes, Check::effect(100, "deleted work holds no units", deleted_extension)),
];

/// Returns what a student has left of each allowance.
fn units_left(term: &Term, user: Name) -> Option<Vec<u32>> {
    let students = read!(term, INSTRUCTOR, list_allowances {})?.students;
    let own = students.into_iter().find(|it| username(it.student.as_ref()) == user)?;
    Some(own.allowances.iter().map(|it| it.left).collect())
}

fn curve_and_extension(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let is_adding = event.step.fields["rule"]["add"].is_number();
    (is_adding || judge.dice.chance(10)).then_some(())?;
    let term = if is_adding { &event.before } else { &event.after };
    let cell = event.graded(judge)?;
    let old = term.grade(cell).filter(|it| it.score < it.entered)?;
    let curve = if is_adding {
        event.step.body.clone()
    } else {
        client::curve(cell.assignment, How::Add(judge.dice.pick(&[5, -3]) * POINT))
    };
    let extension = client::postpone(cell, 60);
    let extended = term.with(extension.clone())?;
    let is_same_work = extended.grade(cell).is_some_and(|it| (it.attempt, it.raw()) == (old.attempt, old.raw()));
    if !is_same_work
        && judge.except(
            old.frozen || term.attempts(cell).len() > 1,
            "an extension can make another attempt count, or end a freeze",
        )
    {
        return None;
    }

    let [first, last] = [term.with(curve.clone())?.with(extension)?, extended.with(curve)?];
    judge.about(cell, [&first, &last]);
    judge.equal("entered", (cell, old), &first.grade(cell)?.entered, &last.grade(cell)?.entered);
    Some(())
}

fn curve_and_correction(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    matches!(event.step.body, Body::RegradeItem(_) | Body::RerunChecks(_) | Body::SetMarks(_)).then_some(())?;
    let assignment = event.step.assignment()?;
    let curve = command!(ChangeGrades {
        assignment,
        what: What::Rule(message!(GradeRule { how: How::Add(POINT), again: true }))
    });
    let corrected = event.before.after_step(event.step)?;
    let curved_first = event.before.with(curve.clone())?.after_step(event.step)?;
    let curved_last = corrected.with(curve)?;

    for change in event.before.differences(&corrected) {
        let Some((old, new)) = change.old.zip(change.new) else { continue };
        if judge.except(old.possible != new.possible, "a curve's points are out of the points of their time") {
            continue;
        }

        let score = |term: &Term| term.grade(change.cell).map(|it| it.score);
        judge.about(change.cell, [&curved_first, &curved_last]);
        judge.equal(event.step.name(), change, &score(&curved_first), &score(&curved_last));
    }
    Some(())
}

/// Returns one of the grades to which the step has added a curve.
fn newly_curved(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<(Cell, Grade)> {
    event.step.fields["rule"].is_object().then_some(())?;
    let mut curved = Vec::new();
    for change in event.before.differences(&event.after) {
        if let Some((old, new)) = change.old.zip(change.new)
            && old.curved != new.curved
            && !old.frozen
            && old.attempt == client::counted(&event.after, change.cell)
        {
            curved.push((change.cell, new));
        }
    }
    (!curved.is_empty()).then(|| judge.dice.pick(&curved))
}

/// Gives one student a raw score for the graded attempt, by the route with that number.
fn give_raw_score(term: &Term, route: u32, cell: Cell, score: i64, keep_curve: bool) -> Option<Term> {
    let Cell { assignment, user } = cell;
    let grade = term.grade(cell)?;
    let body = match route {
        0 => client::rescore(cell, grade, score, keep_curve),
        1 => {
            let students = [message!(StudentFeedback { user, attempt: grade.attempt, score })];
            command!(GiveFeedback { assignment, students, keep_curve })
        }
        _ => {
            let row = format!("{},{},", client::alias(term, cell), points::format(score));
            let what = What::Csv(format!("student,score,late deduction (read only)\n{row}\n").into());
            command!(ChangeGrades { assignment, what, keep_curve })
        }
    };
    term.with(body)
}

fn repeated_raw_score(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let (cell, curved) = newly_curved(event, judge)?;
    let route = judge.dice.below(3);
    let repeated = give_raw_score(&event.after, route, cell, curved.raw(), false)?;
    judge.about(cell, [&event.after, &repeated]);
    judge.equal(&format!("route {route}"), (cell, curved), &curved.score, &repeated.grade(cell)?.score);
    Some(())
}

/// A curve to a mean or a top score depends on the scores that it finds, so only added points are compared.
fn curve_and_new_score(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    event.step.fields["rule"]["add"].is_number().then_some(())?;
    let (cell, curved) = newly_curved(event, judge)?;

    // A fraction, so that it isn't the curved score.
    let score = curved.raw() + POINT / 8;

    // Only a typed score states whether a final score's waiver stays, so a waived grade takes one route both times.
    let route = judge.dice.below(3);
    let first_route = if curved.waived { route } else { 0 };
    let typed_first = give_raw_score(&event.before, first_route, cell, score, true)?.after_step(event.step)?;
    let curved_first = give_raw_score(&event.after, route, cell, score, true)?;
    judge.about(cell, [&typed_first, &curved_first]);
    judge.equal(
        &format!("route {route}"),
        (cell, curved),
        &typed_first.grade(cell)?.score,
        &curved_first.grade(cell)?.score,
    );
    Some(())
}

/// A make-up gets the curve that it would have got if it had been graded with the class.
fn curve_and_first_score(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    event.step.fields["rule"]["add"].is_number().then_some(())?;
    let assignment = event.step.assignment()?;
    let user = event.student(judge)?;
    let cell = Cell { assignment, user };
    event.before.grade(cell).is_none().then_some(())?;

    let typed = command!(SetGrade { assignment, user, score: 7 * POINT, only_this_student: true, keep_curve: true });
    let typed_first = event.before.with(typed.clone())?.after_step(event.step)?;
    let curved_first = event.after.with(typed)?;
    judge.about(cell, [&typed_first, &curved_first]);
    judge.equal("score", cell, &typed_first.grade(cell)?.score, &curved_first.grade(cell)?.score);
    Some(())
}

fn repeated_curve(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Body::ChangeGrades(request) = &event.step.body else { return None };
    let Some(What::Rule(rule)) = &request.what else { return None };
    matches!(rule.how?, How::Add(_) | How::Highest(_) | How::Mean(_) | How::AtLeast(_)).then_some(())?;

    let what = What::Rule(v1::GradeRule { again: false, ..rule.clone() });
    let repeated = event.after.with(command!(ChangeGrades { assignment: event.step.assignment()?, what }))?;
    judge.same_scores("curve", &event.after, &repeated);
    Some(())
}

fn marks_beneath_typed(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Body::SetMarks(request) = &event.sent else { return None };
    let cell = event.cell()?;
    let old = event.before.grade(cell).filter(|it| it.origin == Origin::Typed && it.attempt == request.attempt)?;
    let new = event.after.grade(cell).map(Grade::raw);
    judge.about(cell, [&event.before, &event.after]).equal("raw score", (cell, old), &Some(old.raw()), &new);
    Some(())
}

/// Typing over an up-to-date calculated score, and clearing that, leaves the score as it was.
fn typed_and_cleared(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    matches!(event.step.body, Body::FinishQuizAttempt(_) | Body::ReportCheck(_) | Body::SetMarks(_)).then_some(())?;
    let term = &event.after;
    let change = event.before.differences(term).into_iter().find(|it| it.old.is_none())?;
    let Cell { assignment, user } = change.cell;
    let calculated = change.new.filter(|it| it.attempt == client::counted(term, change.cell))?;
    (!term.is_team_work(assignment)).then_some(())?;

    let typed = term.scored(change.cell, 35, calculated.waived)?;
    let what = What::Clear(message!(ClearScores { users: [user.to_owned()] }));
    let cleared = typed.with(command!(ChangeGrades { assignment, what }))?;
    judge.about(change.cell, [term, &cleared]).equal(
        "score",
        change,
        &Some((calculated.score, calculated.origin)),
        &cleared.grade(change.cell).map(|it| (it.score, it.origin)),
    );
    Some(())
}

fn typed_share(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    matches!(event.step.body, Body::SetRubric(_)).then_some(())?;
    for change in event.before.differences(&event.after) {
        let Some((old, new)) = change.old.zip(change.new) else { continue };
        // A regrade follows the edited criteria instead. Doubling a rubric checks that it keeps its share of them.
        let is_typed = old.origin == Origin::Typed && old.attempt == new.attempt;
        if is_typed && old.possible > 0 && new.possible > 0 {
            let holds = super::origin::keeps_share(old, new)
                || judge.except(
                    event.before.was_typed_for(change.cell, new.possible) && old.entered == new.entered,
                    "a score that was never scaled keeps its points when the points that it was typed for return",
                );
            judge.about(change.cell, [&event.before, &event.after]).expect(holds, &change.kind(), change);
        }
    }
    Some(())
}

/// The student submits again, perhaps late, and the tests give the result that they have just given.
fn equal_attempt(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    matches!(event.step.body, Body::ReportCheck(_)).then_some(())?;
    let cell = event.before.differences(&event.after).first()?.cell;
    let Cell { assignment, user } = cell;
    let settings = message!(CheckerSettings { scores: CheckScores::Grade, best_counts: true });
    let term = event.after.with(command!(SetChecker { assignment, settings, total: 20 * POINT }))?.later(2 * DAY_MS);
    let old = term.grade(cell).filter(|it| it.origin == Origin::Tests && it.possible > 0 && !it.frozen)?;
    (client::counted(&term, cell) == old.attempt).then_some(())?;
    if judge.except(term.charges_for_resubmitting(cell), "a resubmission costs its unit, whatever it earns") {
        return None;
    }

    let lease = Body::LeaseChecks(message!(LeaseChecksRequest { process: "runner", most: 8_u32 }));
    let leased = term.after(user, command!(Submit { assignment, text: "the same again" }))?.after(RUNNER, lease)?;
    (leased.leases.len() == term.leases.len() + 1).then_some(())?;
    let tested = leased.after(RUNNER, event.step.body.clone())?;
    let new = tested.grade(cell).filter(|it| it.score <= old.score)?;
    let [before, after] = [units_left(&term, user)?, units_left(&tested, user)?];
    let keeps_units = before.iter().zip(&after).all(|(before, after)| after >= before);
    judge.expect_of([&term, &tested], keeps_units, "balance", (cell, old, new, &before, &after));
    Some(())
}

fn missing_bonus(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.before;
    let cell = Cell { assignment: "challenge", user: event.student(judge)? };
    term.group_of(cell.assignment)?.settings.filter(|it| it.bonus)?;
    (term.grade(cell).is_none_or(|it| it.score == 0) && term.attempts(cell).is_empty()).then_some(())?;
    let policy = v1::GradingPolicy { missing_percent: Some(5000), ..term.policy() };
    let overdue = term.with(command!(UpdateGradingPolicy { policy }))?.later(30 * DAY_MS);
    judge.equal("score", cell, &overdue.grade(cell)?.score, &0);
    Some(())
}

/// After an excuse, it makes no difference whether the student had paid for an extension.
fn excused_extension(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let cell = event.cell().filter(|_| matches!(event.step.body, Body::RequestTime(_)))?;
    (!event.after.is_team_work(cell.assignment)).then_some(())?;
    same_units(judge, cell, [&event.before.excused(cell)?, &event.after.excused(cell)?])
}

/// After an assignment is deleted, it makes no difference whether the student had paid for an extension.
fn deleted_extension(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    matches!(event.step.body, Body::RequestTime(_)).then_some(())?;
    let assignment = event.step.assignment()?;
    let [unpaid, paid] = [&event.before, &event.after].map(|term| term.with(command!(DeleteAssignment { assignment })));
    same_units(judge, Cell { assignment, user: event.step.who }, [&unpaid?, &paid?])
}

fn same_units(judge: &mut Judge<'_>, cell: Cell, terms: [&Term; 2]) -> Option<()> {
    let unpaid = units_left(terms[0], cell.user)?;
    let paid = units_left(terms[1], cell.user)?;
    judge.expect_of(terms, unpaid == paid, "balance", (cell, &unpaid, &paid));
    Some(())
}
