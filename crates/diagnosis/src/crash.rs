//! Explains a program that didn't compile, stopped with an error, or was stopped at a limit.

use crate::errors::{find_error, locations};
use crate::program::{Program, Statement, to_lines};
use crate::syntax::names;
use crate::{Cause, CodeLine, Diagnosis, clip, quote};

/// The maximum number of loops that are checked for being endless.
const MAX_LOOPS: usize = 100;

pub(crate) fn diagnose_error(output: &str, program: &Program<'_>) -> Option<Diagnosis> {
    let error = find_error(output)?;
    let line = error.locations.iter().find_map(|location| program.line_at(location));
    let mut explanation = error.rule.explanation.to_owned();
    let mut lines: Vec<CodeLine> = line.iter().cloned().collect();
    if let Some(statement) = line.as_ref().and_then(|line| program.statement_at(line)) {
        let origins = program.origins(statement.code().text, statement);
        let is_raw_input = |it: &&Statement<'_>| it.assignment().is_some_and(|(_, it)| it.mask.starts_with("input("));
        if error.message.starts_with("TypeError")
            && error.message.contains("str")
            && let Some(read) = origins.iter().copied().find(is_raw_input)
        {
            explanation = format!("{explanation} Line {} keeps the result of `input` as a string.", read.line);
            lines.push(read.to_line());
        } else if error.message.contains("expected") && error.message.contains(" before ") {
            lines.extend(to_lines(program.previous(statement)));
        } else if error.message.starts_with("IndexError") && statement.mentions("argv") {
            explanation += " `argv` holds the command's arguments, which are not the same as typed input.";
        } else if error.message.starts_with("IndexError") {
            lines.extend(to_lines(program.enclosing(statement).into_iter().find(|it| it.is_loop())));
        } else if error.message.starts_with("ZeroDivisionError") || error.message.contains("NoneType") {
            lines.extend(to_lines(origins));
        }
    } else if let Some((_, rest)) = error.message.split_once("undefined reference to ") {
        let name = names(rest).next().unwrap_or_default();
        lines.extend(to_lines(program.statements.iter().filter(|it| it.mentions(name))));
    } else {
        // A crash has no location, but the compiler may have warned about its cause.
        let warnings = output.lines().filter(|line| line.contains(": warning: ")).flat_map(locations);
        lines.extend(warnings.filter_map(|location| program.line_at(&location)));
    }
    let summary = match &line {
        Some(line) => format!("There is an error in line {} of {}:", line.number, quote(&line.file)),
        None => "There is an error:".into(),
    };
    Some(Diagnosis {
        cause: Cause::Error,
        summary,
        evidence: vec![clip(error.message)],
        explanation,
        lines,
        question: error.rule.question.into(),
        ..Diagnosis::default()
    })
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
    let (explanation, lines) = match loops.iter().copied().find(is_endless) {
        Some(head) => {
            (format!("Nothing inside the loop in line {} changes its condition.", head.line), vec![head.to_line()])
        }
        None => {
            ("The usual cause is a loop that never ends, or one with far too many rounds.".to_owned(), to_lines(loops))
        }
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
    // If anything else was printed, that says more than the exit code.
    let (before, _) = output.split_once("Input:\n").or_else(|| output.split_once(message))?;
    if !before.trim().is_empty() {
        return None;
    }
    let is_exit = |it: &&Statement<'_>| {
        let is_in_main = || program.enclosing(it).last().is_some_and(|head| head.mentions("main"));
        let ends = it.mentions("exit") || (!it.is_python && it.keyword() == "return" && is_in_main());
        ends && !it.code().mask.contains('0')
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
