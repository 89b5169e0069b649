//! Explains a program that didn't compile, stopped with an error, or was stopped at a limit.

use crate::errors::{find_error, locations};
use crate::program::{Program, Statement, to_lines};
use crate::syntax::names;
use crate::{Cause, CodeLine, Diagnosis, MAX_LINES, clip, quote, suspects};

/// The maximum number of `while` loops to examine when looking for an infinite loop.
const MAX_LOOPS: usize = 100;

pub(crate) fn diagnose_error(output: &str, program: &Program<'_>) -> Option<Diagnosis> {
    let error = find_error(output)?;
    let line = error.locations.iter().find_map(|location| program.line_at(location));
    let mut explanation = error.rule.explanation.to_owned();
    let mut lines: Vec<CodeLine> = line.iter().cloned().collect();
    let mut suspect = None;
    if let Some(statement) = line.as_ref().and_then(|line| program.statement_at(line)) {
        let origins = program.origins(statement.code().text, statement);
        if let Some((source, reason)) = source_of_wrong_type(error.message, statement, &origins) {
            explanation = format!("{explanation} Line {} {reason}.", source.line);
            lines.insert(0, source.to_line());
        } else if let Some((condition, assignment)) = skipped_assignment(error.message, program, statement) {
            explanation = format!("The name only gets a value in line {}, which hasn't run.", assignment.line);
            lines.splice(0..0, to_lines([condition, assignment]));
        } else if error.message.contains("expected") && error.message.contains(" before ") {
            // The parser may have joined the unfinished statement with this line.
            let is_joined = line.as_ref().is_some_and(|line| statement.line < line.number);
            lines.extend(to_lines(if is_joined { Some(statement) } else { program.previous(statement) }));
        } else if error.message.starts_with("IndexError") && statement.mentions("argv") {
            explanation += " `argv` holds the command's arguments, which are not the same as typed input.";
        } else if error.message.starts_with("IndexError") || error.message.contains("IndexOutOfBounds") {
            let head = program.innermost_loop(statement);
            // If the index is just the loop variable, as in `items[i]`, the loop's range is probably too long. In that
            // case, point at the loop first.
            let mut indexes = statement.code().text.split('[').skip(1).filter_map(|rest| rest.split(']').next());
            let is_loop_first = head.is_some_and(|head| indexes.all(|index| head.mentions(index)));
            let at = if is_loop_first { 0 } else { lines.len() };
            lines.splice(at..at, to_lines(head));
        } else if error.message.contains("cannot find symbol") {
            if let Some(symbol) = output.lines().find_map(|line| line.trim().strip_prefix("symbol:")) {
                explanation = format!("{explanation} It looks for {}.", quote(symbol));
            }
        } else if ["ZeroDivisionError", "NoneType", "/ by zero", "NullPointer"]
            .iter()
            .any(|it| error.message.contains(it))
        {
            lines.extend(to_lines(origins));
        } else if ["TypeError", "AttributeError", "ValueError"].iter().any(|kind| error.message.starts_with(kind)) {
            suspect = suspects::find_for_error(program, statement);
        }
    } else if let Some((_, rest)) = error.message.split_once("undefined reference to ") {
        let name = names(rest).next().unwrap_or_default();
        lines.extend(to_lines(program.statements.iter().filter(|it| it.mentions(name))));
    } else {
        // A crash such as a segfault has no line number, so point at the lines that the compiler warned about.
        let warnings = output.lines().filter(|line| line.contains(": warning: ")).flat_map(locations);
        lines.extend(warnings.filter_map(|location| program.line_at(&location)));
        suspect = suspects::find_input_mistake(program).filter(|_| !error.message.starts_with("Error: "));
    }
    let summary = match &line {
        Some(line) => format!("There is an error in line {} of {}:", line.number, quote(&line.file)),
        None => "There is an error:".into(),
    };
    let found = Diagnosis {
        cause: Cause::Error,
        summary,
        evidence: vec![clip(error.message)],
        explanation,
        lines,
        question: error.rule.question.into(),
        ..Diagnosis::default()
    };
    Some(found.with_suspect(suspect))
}

/// Checks whether Python reports a variable as undefined because its only assignment is in a conditional block that
/// didn't run. If so, returns the condition and the assignment.
fn skipped_assignment<'s, 'a>(
    message: &str,
    program: &'s Program<'a>,
    user: &Statement<'a>,
) -> Option<(&'s Statement<'a>, &'s Statement<'a>)> {
    let rest = message.strip_prefix("NameError").or_else(|| message.strip_prefix("UnboundLocalError"))?;
    let [assignment] = program.definitions(rest.split('\'').nth(1)?, user)[..] else { return None };
    let condition = program.enclosing(assignment).into_iter().find(|it| it.is_condition())?;
    let function = |it| program.enclosing(it).into_iter().find_map(Statement::defined_function);
    (assignment.line < user.line && function(assignment) == function(user)).then_some((condition, assignment))
}

/// Finds the statement in `origins` that produced the wrongly typed value used by the statement `user`. Also returns a
/// phrase that describes the found statement, such as "is a likely source of `None`".
fn source_of_wrong_type<'s, 'a>(
    message: &str,
    user: &Statement<'a>,
    origins: &[&'s Statement<'a>],
) -> Option<(&'s Statement<'a>, &'static str)> {
    let find = |is_source: &dyn Fn(&Statement<'a>) -> bool| origins.iter().copied().find(|it| is_source(it));
    let source_has = |it: &Statement<'a>, text: &str| it.assignment().is_some_and(|(_, it)| it.mask.contains(text));
    if message.contains("NoneType") {
        let gives_none = |it: &Statement<'a>| {
            it.defined_function().is_some()
                || [".sort(", ".reverse(", ".append(", "print("].iter().any(|call| source_has(it, call))
        };
        return Some((find(&gives_none)?, "is a likely source of `None`"));
    }
    if !message.starts_with("TypeError") {
        return None;
    }
    if message.contains("not callable") {
        let is_called = |it: &Statement<'a>| it.assignment().is_some() && user.code().arguments(it.keyword()).is_some();
        return Some((find(&is_called)?, "gives a value to the name that is called"));
    }
    if message.contains("float") && message.contains("integer") {
        return Some((find(&Statement::makes_float)?, "makes a float"));
    }
    let is_raw_input = |it: &Statement<'a>| {
        let is_converted = || origins.iter().any(|other| source_has(other, &format!("int({}", it.keyword())));
        it.assignment().is_some_and(|(_, source)| source.mask.starts_with("input(")) && !is_converted()
    };
    // If the line concatenates a string literal and a number, the error comes from that literal and not from
    // unconverted input.
    let joins_literal =
        (message.contains('+') || message.contains("concatenate")) && user.code().mask.contains(['"', '\'']);
    let is_about_string = message.contains("str") || message.contains("sequence");
    Some((
        find(&is_raw_input).filter(|_| is_about_string && !joins_literal)?,
        "keeps the result of `input` as a string",
    ))
}

pub(crate) fn diagnose_limit(output: &str, program: &Program<'_>) -> Option<Diagnosis> {
    let message =
        output.lines().rfind(|line| line.starts_with("Stopped after ") || line.starts_with("Stopped because "))?;
    let loops: Vec<_> = program.statements.iter().filter(|it| it.keyword() == "while").take(MAX_LOOPS).collect();
    let is_endless = |head: &&Statement<'_>| {
        let can_end = |it: &&Statement<'_>| {
            ["break", "return", "exit"].iter().any(|word| it.mentions(word))
                || names(head.code().mask).any(|name| it.may_change(name))
        };
        !head.reads_input() && !program.body(head).iter().any(can_end)
    };
    let with_updates = |head| {
        let is_update = |it: &&Statement<'_>| names(Statement::code(head).mask).any(|name| it.may_change(name));
        // List plain copies like `low = middle` first. They may leave the variable unchanged, so the loop never ends.
        let (copies, others): (Vec<_>, Vec<_>) =
            program.body(head).into_iter().filter(is_update).partition(|it| it.is_copy());
        to_lines(copies.into_iter().chain([head]).chain(others))
    };
    let (explanation, lines) = if let Some(head) = loops.iter().copied().find(is_endless) {
        (format!("Nothing inside the loop in line {} changes its condition.", head.line), vec![head.to_line()])
    } else {
        let lines = loops.into_iter().take(MAX_LINES).flat_map(with_updates).collect();
        ("The usual cause is a loop that never ends, or one with far too many rounds.".to_owned(), lines)
    };
    Some(Diagnosis {
        cause: Cause::Limit,
        summary: "Your program didn't finish:".into(),
        evidence: vec![clip(message)],
        explanation,
        lines,
        question: "What brings the loop closer to its end in every round?".into(),
        ..Diagnosis::default()
    })
}

pub(crate) fn diagnose_exit_code(output: &str, program: &Program<'_>) -> Option<Diagnosis> {
    let message = output.lines().rfind(|line| line.starts_with("The program ended with exit code "))?;
    // Only explain the exit code if nothing else was printed. Any other output is more informative.
    let (before, _) = output.split_once("Input:\n").or_else(|| output.split_once(message))?;
    if !before.trim().is_empty() {
        return None;
    }
    let is_exit = |it: &&Statement<'_>| {
        let is_in_main = || program.enclosing(it).last().is_some_and(|head| head.mentions("main"));
        let ends = it.mentions("exit") || (!it.is_python() && it.keyword() == "return" && is_in_main());
        ends && !exits_with_zero(it.code().mask)
    };
    Some(Diagnosis {
        cause: Cause::Error,
        summary: "Your program reports a failure:".into(),
        evidence: vec![clip(message)],
        explanation: "Any exit code other than 0 fails the test, even if the output is right.".into(),
        lines: to_lines(program.statements.iter().filter(is_exit).take(3)),
        question: "Where does your program end for this input, and with which code?".into(),
        ..Diagnosis::default()
    })
}

/// Returns true if a statement exits with, or returns, the literal 0.
fn exits_with_zero(code: &str) -> bool {
    let code: String = code.split_whitespace().collect();
    ["exit(0)", "return0;", "return(0);"].into_iter().any(|exit| code.contains(exit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_exit_code_zero_is_success() {
        for code in ["sys.exit(0)", "exit( 0 );", "return 0;", "return (0);"] {
            assert!(exits_with_zero(code), "{code}");
        }
        for code in ["exit(10)", "return 10;", "if (n < 0) exit(1);", "sys.exit(0 if ok else 1)"] {
            assert!(!exits_with_zero(code), "{code}");
        }
    }
}
