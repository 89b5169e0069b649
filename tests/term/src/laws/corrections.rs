//! Checks that a corrected score does what its grader expects, or that a warning says otherwise. These checks have no
//! exceptions.

use lectern_grading::curve::CENT;
use lectern_lms::Table;
use lectern_proto::POINT;
use lectern_proto::internal::v1::QuizAttemptRecord;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{KeepScore, ScoreWarningKind as Kind};

use super::{Check, Event, Judge, Law};
use crate::book::{Cell, Grade, Origin};
use crate::class::{INSTRUCTOR, LIMITED_TA, TA};
use crate::client;
use crate::term::Term;

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::Bounds, Check::effect(50, "a higher raw score never gives less", higher_raw_score)),
    (Law::Bounds, Check::effect(50, "a point on a mark is a point on the raw score", one_point)),
    (Law::Preview, Check::effect(100, "a score write warns of what it replaces or lowers", warns)),
];

/// Picks a grade that the step has changed.
fn changed(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<(Cell, Grade)> {
    event.before.differences(&event.after).first()?;
    let cell = event.graded(judge)?;
    Some((cell, event.after.grade(cell)?))
}

/// Gives two raw scores from one state, by one route. A plain `grade set` and imports replace curves, and are left out.
fn higher_raw_score(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let (cell, grade) = changed(event, judge)?;
    let Cell { assignment, user } = cell;
    let route = judge.dice.pick(&["typed", "regrade", "regrade with its curve"]);
    let keep_curve = route != "regrade";

    let mut term = event.after.clone();
    let mut regrade = None;
    if route != "typed" {
        term = term.after(user, command!(RequestRegrade { assignment, body: "Please." }))?;
        regrade = Some(read!(term, user, list_regrades {})?.regrades.first()?.number);
    }

    let Grade { attempt, waived, own, .. } = grade;
    let give = |score: i64| {
        if let Some(number) = regrade {
            return command!(DecideRegrade { number, grant: true, body: "Yes.", entered_score: score, keep_curve });
        }
        command!(SetGrade { assignment, user, attempt, score, waive_late: waived, only_this_student: own, keep_curve })
    };

    // The rules for curves change at the raw score and at the curved one.
    let low = judge.dice.pick(&[grade.raw() - POINT, grade.raw(), grade.entered]);
    let lower = term.with(give(low))?.grade(cell)?;
    let higher = term.with(give(low + POINT))?.grade(cell)?;

    let with_lost_curve = |score: i64| {
        let warning = term.warning_for(INSTRUCTOR, &client::complete(&term, INSTRUCTOR, give(score)), cell)?;
        if warning.kind() == Kind::CurveRemoved { warning.unused_score } else { None }
    };
    // The higher score may lose a curve that adds points, or the lower score one that takes them away.
    let is_warned = || {
        !keep_curve
            && (with_lost_curve(low + POINT) >= Some(lower.score)
                || with_lost_curve(low).is_some_and(|curved| curved <= higher.score))
    };
    judge.expect(higher.score >= lower.score || is_warned(), route, (cell, grade, lower, higher));
    Some(())
}

/// Changes one criterion or essay of the graded attempt by a point.
fn one_point(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let (cell, old) = changed(event, judge)?;
    let Cell { assignment, user } = cell;
    let attempt = old.attempt;
    let marking =
        read!(term, INSTRUCTOR, get_marking { assignment, user: client::alias(term, cell), attempt })?.marking?;
    let mark = marking.marks.first().filter(|_| marking.complete)?;

    let step = judge.dice.pick(&[POINT, -POINT]);
    let marks =
        [message!(MarkChange { criterion: &mark.criterion, points: mark.points + step, comment: &mark.comment })];
    let body: Body = command!(SetMarks { assignment, user, attempt, marks });
    let marked = term.with(body.clone())?;
    let new = marked.grade(cell)?;

    // A quiz shares the points of a dropped question among the others.
    let answers = term.records_of::<QuizAttemptRecord>(Table::QuizAttempts, cell);
    let questions = answers.iter().filter(|it| it.attempt == attempt).flat_map(|it| &it.questions);
    let dropped: i64 = questions.filter(|it| it.dropped).map(|it| it.points).sum();
    let expected = step + step * dropped / marking.points_possible.max(1);

    let moved = new.raw() - old.raw();
    let is_share = moved.signum() == step.signum() && moved.abs() < expected.abs();
    let is_warned = || {
        let warning = term.warning_for(INSTRUCTOR, &client::complete(term, INSTRUCTOR, body), cell);
        warning.is_some_and(|it| it.before.is_some_and(|before| before.score == old.score))
    };
    // A typed score hides nothing if the new marks add up to it.
    let total = marking.marks.iter().map(|it| it.points).sum::<i64>() + marking.other_points + marking.adjustment;
    let rescored = marked.records_of::<QuizAttemptRecord>(Table::QuizAttempts, cell);
    let new_total = rescored.iter().find(|it| it.attempt == attempt).map_or(total + step, |it| it.score);
    let is_total = moved == 0 && new.raw() == new_total;
    let holds = is_total || (moved - expected).abs() < CENT || (is_share && is_averaged(term, cell)) || is_warned();
    judge.expect(holds, &format!("{:?}", old.origin), (cell, step, old, new));
    Some(())
}

/// Returns true if the raw score is the mean of several attempts, to which each adds its share.
fn is_averaged(term: &Term, cell: Cell) -> bool {
    let quiz = read!(term, INSTRUCTOR, get_quiz { assignment: cell.assignment }).and_then(|it| it.quiz?.settings);
    quiz.is_some_and(|it| it.keep() == KeepScore::Average) && term.attempts(cell).len() > 1
}

/// Compares the warnings with the effect, on the scores whose owners the sender may know.
fn warns(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, sent, .. } = event;
    let changes = before.differences(after);
    let is_anonymous = changes.iter().any(|it| before.is_anonymous(it.cell.assignment));
    ([INSTRUCTOR, TA, LIMITED_TA].contains(&step.who) && !is_anonymous).then_some(())?;
    crate::json::descriptor("v1.ScoreWrite").get_field_by_name(step.name())?;
    let is_undo = !step.fields["undo"].is_null();

    for change in changes.iter().filter(|it| step.who != LIMITED_TA || before.is_in_section_a(it.cell.user)) {
        let Some(old) = change.old else { continue };
        let needs_warning = change.new.map_or(old.origin != Origin::Missing, |new| {
            let replaces_typed = old.origin == Origin::Typed && new.origin != old.origin && new.raw() != old.raw();
            new.score < old.score || (replaces_typed && !is_undo)
        });

        if needs_warning {
            let announced = before.warning_for(step.who, sent, change.cell).map(|it| it.after.map(|grade| grade.score));
            judge.equal(step.name(), change, &announced, &Some(change.new.map(|new| new.score)));
        }
    }
    Some(())
}
