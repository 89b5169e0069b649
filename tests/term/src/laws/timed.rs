//! Checks of the timed exam. Each belongs to one of the laws.

use lectern_proto::v1;

use super::{Check, Event, Judge, Law, secrecy};
use crate::book::Cell;
use crate::class::Name;
use crate::client;
use crate::draw::timed::EXAM;
use crate::term::Term;

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::Secrecy, Check::effect(30, "an exam that I have not started", unstarted)),
    (Law::Forecast, Check::effect(100, "an exam takes work until the end that it shows", shown_end)),
];

fn mine(term: &Term, user: Name) -> Option<v1::MySubmissionState> {
    term.seen(Cell { assignment: EXAM, user })?.mine
}

fn unstarted(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let assignment = event.step.assignment().filter(|it| *it == EXAM)?;
    let awaits_start =
        |user: &Name| mine(term, user).and_then(|it| it.clock).is_some_and(|it| it.started_at_ms.is_none());
    let who = judge.dice.name(term.students().into_iter().filter(awaits_start))?;

    let [one, other] = ["sort", "find"].map(|secret| {
        term.with(client::edit(term, assignment, false, |it| {
            it.description = secret.into();
            it.access_code = secret.into();
        })?)
    });
    secrecy::compare(event, judge, who, [&one?, &other?], |_| true);
    Some(())
}

fn shown_end(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let assignment = event.step.assignment().filter(|it| *it == EXAM)?;
    let cell = Cell { assignment, user: event.student(judge)? };
    let left_ms = mine(term, cell.user).filter(|it| it.under_way)?.clock?.ends_at_ms - term.now_ms;
    let count = term.attempts(cell).len();

    let at_end = term.later(left_ms).with_file(cell)?.attempts(cell);
    judge.expect(at_end.get(count).is_some_and(|it| !it.late), "at the end", cell);

    let too_late = term.later(left_ms + 1).with_file(cell)?;
    judge.equal("after the end", cell, &too_late.attempts(cell).len(), &count);
    Some(())
}
