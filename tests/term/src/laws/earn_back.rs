//! Checks of earning back points. Each belongs to one of the laws.

use lectern_proto::v1::{EarnBackObstacle, EarnBackOffer};

use super::{Check, Event, Judge, Law};
use crate::book::{Cell, Grade};
use crate::class::Name;
use crate::term::Term;

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::Forecast, Check::effect(30, "an offer to earn back points", offer_comes_true)),
    (Law::Bounds, Check::effect(30, "a resubmission earns its share and costs nothing", earns_its_share)),
    (Law::Secrecy, Check::effect(30, "work is not over while somebody can earn back points", is_not_over)),
];

/// Picks work whose student can submit again without asking.
fn open_offer(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<(Cell, EarnBackOffer)> {
    let cell = event.graded(judge)?;
    let offer = event.after.offer(cell)?;
    (offer.obstacle() == EarnBackObstacle::Unspecified).then_some((cell, offer))
}

/// Submits again. Returns `None` if the work is refused, or becomes a late-work request.
fn resubmitted(term: &Term, cell: Cell) -> Option<Term> {
    let after = term.after(cell.user, command!(Submit { assignment: cell.assignment, text: "better" }))?;
    (after.attempts(cell).len() > term.attempts(cell).len()).then_some(after)
}

/// Gives the attempt that counts a raw score, as the apps do.
fn graded(term: &Term, cell: Cell, score: i64) -> Option<Grade> {
    let Cell { assignment, user } = cell;
    term.with(command!(SetGrade { assignment, user, score, keep_curve: true }))?.grade(cell)
}

fn offer_comes_true(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let (cell, offer) = open_offer(event, judge)?;
    let full_marks = graded(&resubmitted(term, cell)?, cell, term.grade(cell)?.possible)?;
    judge.equal("highest score", (cell, full_marks), &offer.highest_score, &full_marks.score);

    let left_ms = offer.until_ms - term.now_ms;
    judge.expect(resubmitted(&term.later(left_ms), cell).is_some(), "at the end", cell);
    judge.expect(resubmitted(&term.later(left_ms + 1), cell).is_none(), "after the end", cell);
    Some(())
}

fn earns_its_share(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let (cell, _) = open_offer(event, judge)?;
    let old = term.grade(cell)?;
    let score = old.possible * judge.dice.pick(&[0, 40, 85, 100]) / 100;
    let new = graded(&resubmitted(term, cell)?, cell, score)?;
    judge.expect(new.score >= old.score, "no loss", (cell, old, new));

    let is_plain = term.attempts(cell).iter().all(|it| !it.late && it.resubmission.is_none());
    (is_plain && !old.frozen && !term.has_curves(cell.assignment)).then_some(())?;

    let percent = i64::from(term.seen(cell)?.late_terms?.rule?.earn_back?.percent);
    let expected = old.score + (score - old.score).max(0) * percent / 10_000;
    // The server rounds the last digit, and this division cuts it off.
    judge.expect((0..=1).contains(&(new.score - expected)), "share", (cell, old, new));
    Some(())
}

fn is_not_over(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let (cell, _) = open_offer(event, judge)?;
    resubmitted(term, cell)?;

    let is_over = |&user: &Name| term.seen(Cell { user, ..cell }).and_then(|it| it.mine).is_some_and(|mine| mine.over);
    let reader = term.students().into_iter().find(is_over);
    judge.expect(reader.is_none(), "over", (cell, reader));
    Some(())
}
