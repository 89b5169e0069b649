//! Recognises common mistakes in the structure of Python loops.

use super::{MAX_CHECKED, Suspect, is_increment, operands};
use crate::program::{Program, Statement};
use crate::quote;

/// Checks `statement` for common mistakes inside loops, and returns the first one found.
pub(super) fn check<'s, 'a>(program: &'s Program<'a>, statement: &'s Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let head = program.innermost_loop(statement)?;
    let reason = exit_in_first_round(program, head, statement)
        .or_else(|| reset_in_every_round(program, head, statement))
        .or_else(|| overwritten_loop_variable(program, head, statement))
        .or_else(|| unchanged_maximum(program, head, statement))
        .or_else(|| retested_value(program, statement));
    reason.map(|reason| Suspect { statement, reason }).or_else(|| missing_reset(program, head, statement))
}

/// Recognises a `for` loop's variable being printed after the loop, when it only holds its last value. `head` is the
/// `for` line.
pub(super) fn variable_after_loop<'s, 'a>(
    program: &Program<'a>,
    head: &Statement<'a>,
    print: &'s Statement<'a>,
) -> Option<Suspect<'s, 'a>> {
    let (name, body) = (head.assignment().filter(|_| head.is_loop())?.0.mask, program.body(head));
    let is_after = body.last()?.line < print.line && !body.iter().any(|it| it.is_exit());
    let reason = format!("After the loop, {} has the value of the last round.", quote(name));
    (is_after && super::prints(print, name)).then_some(Suspect { statement: print, reason })
}

/// Recognises a loop that always ends in its first iteration, because it has an unconditional `return` or `break`, or
/// one in both branches of an `if`.
fn exit_in_first_round<'a>(program: &Program<'a>, head: &Statement<'a>, exit: &Statement<'a>) -> Option<String> {
    let body = program.body(head);
    let is_unconditional = match program.enclosing(exit)[..] {
        [parent, ..] if parent.is_loop() => true,
        [parent, outer, ..] if parent.keyword() == "else" && outer.is_loop() => {
            program.previous(parent).is_some_and(|it| it.is_exit() && it.depth == exit.depth)
                && body.iter().all(|it| it.keyword() != "elif")
        }
        _ => false,
    };
    (exit.is_exit() && is_unconditional && body.iter().all(|it| !it.mentions("continue")))
        .then(|| format!("Line {} ends the loop in its first round.", exit.line))
}

/// Recognises a sum or collection that is reset in every iteration, although it is used after the loop. An example is
/// `total = 0` inside the loop.
fn reset_in_every_round<'a>(program: &Program<'a>, head: &Statement<'a>, reset: &Statement<'a>) -> Option<String> {
    let name = reset.emptied_variable().filter(|_| program.enclosing(reset).first().is_some_and(|it| it.is_loop()))?;
    let body = program.body(head);
    let is_in_same_loop = |it: &&Statement<'a>| program.innermost_loop(it).is_some_and(|it| it.line == head.line);
    let changes: Vec<_> = body.iter().copied().filter(|it| it.may_change(name)).take(MAX_CHECKED).collect();
    let end = body.last()?.line;
    let next_use = program.same_file(head).into_iter().find(|it| it.line > end && super::prints(it, name))?;
    (changes.len() > 1 && changes.iter().all(is_in_same_loop) && !next_use.assigns(name))
        .then(|| format!("Line {} resets {} in every round.", reset.line, quote(name)))
}

/// Recognises a `for` loop's variable being saved too late, as in `best = n` after an inner loop has changed `n`.
fn overwritten_loop_variable<'a>(program: &Program<'a>, head: &Statement<'a>, copy: &Statement<'a>) -> Option<String> {
    let name = copy.assignment().map(|(_, source)| source.mask).filter(|name| head.assigns(name))?;
    let change = program.body(head).into_iter().find(|it| it.line < copy.line && it.assigns(name))?;
    let inner = program.innermost_loop(change).filter(|inner| inner.line != head.line)?;
    Some(format!("Line {} reads {} after the loop in line {} has changed it.", copy.line, quote(name), inner.line))
}

/// Recognises a search for a maximum that tests `if x > best`, but never updates `best`.
fn unchanged_maximum<'a>(program: &Program<'a>, head: &Statement<'a>, condition: &Statement<'a>) -> Option<String> {
    let code = condition.code().mask.strip_prefix("if ")?;
    let (_, name) = operands(code, ">").chain(operands(code, ">=")).next()?;
    let [only] = program.definitions(name, condition)[..] else { return None };
    (only.line < head.line && only.emptied_variable().is_some() && name.starts_with(char::is_lowercase))
        .then(|| format!("Line {} compares with {}, which never changes.", condition.line, quote(name)))
}

/// Recognises an `if` that should probably be `elif`: the previous `if` tests the same expression and then changes its
/// value, so both blocks can run.
fn retested_value<'a>(program: &Program<'a>, second: &Statement<'a>) -> Option<String> {
    fn tested<'s>(statement: &'s Statement<'_>) -> Option<&'s str> {
        let condition = statement.code().mask.strip_prefix("if ")?;
        Some(condition.split_once("==").or_else(|| condition.split_once("!="))?.0.trim())
    }
    let expression = tested(second)?;
    let first = program.enclosing(program.previous(second)?).into_iter().find(|it| it.depth == second.depth)?;
    let change = program.body(first).into_iter().find(|it| it.assigns(it.keyword()) && first.mentions(it.keyword()))?;
    (tested(first)? == expression).then(|| {
        format!(
            "Line {} tests a value that line {} has just changed, so both blocks can run.",
            second.line, change.line
        )
    })
}

/// Recognises an inner loop's counter that the outer loop reads in each round, but never resets.
fn missing_reset<'s, 'a>(
    program: &'s Program<'a>,
    inner: &Statement<'a>,
    increment: &Statement<'a>,
) -> Option<Suspect<'s, 'a>> {
    let name = increment.keyword();
    let outer = program.innermost_loop(inner).filter(|_| is_increment(increment) && !inner.mentions(name))?;
    let statement = *program.definitions(name, outer).first().filter(|it| it.emptied_variable().is_some())?;
    let (body, end) = (program.body(outer), program.body(inner).last()?.line);
    let is_read = body.iter().any(|it| it.line > end && it.mentions(name));
    let only_grows = body.iter().filter(|it| it.assigns(name)).all(|it| is_increment(it));
    (is_read && only_grows && !outer.mentions(name)).then(|| Suspect::never_reset(statement, name))
}
