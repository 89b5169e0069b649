//! Explains a failed assertion of plain Python, pytest, unittest, gradescope-utils, JUnit or Unity.

use std::collections::BTreeSet;

use crate::errors::locations;
use crate::program::{Program, Statement, to_lines};
use crate::syntax::{is_name_char, names, number, tokens};
use crate::{Cause, Diagnosis, clip, quote, suspects};

/// The maximum number of statements to consider as the cause of a failed assertion.
const MAX_STEPS: usize = 100;

pub(crate) fn diagnose(output: &str, program: &Program<'_>) -> Option<Diagnosis> {
    let message = output.lines().find_map(assertion_message).or_else(|| plain_assertion(output))?;
    // unittest starts some messages with a label like `Lists differ: `.
    let compared = message.split_once(" differ: ").map_or(message, |(_, rest)| rest);
    let is_source = plain_assertion(output) == Some(message);
    let sides = compared.split_once(" == ").or_else(|| compared.split_once(" != ").filter(|_| !is_source));
    // Find the student's function that the test calls. Search the lines most likely to name it first: the assertion
    // itself, and pytest's `where 3 = f(1)` line.
    let is_specific = |line: &&str| line.contains("where ") || line.contains("assert");
    let mentioned = output.lines().filter(is_specific).chain(output.lines()).flat_map(names);
    let function = mentioned.take(2_000).find_map(|name| program.function(name));
    let mut lines: Vec<_> = locations(output).iter().rev().filter_map(|it| program.line_at(it)).take(1).collect();
    let (mut explanation, mut suspect) = (String::new(), None);
    let is_none = sides.is_some_and(|(left, right)| left.trim() == "None" || right.trim() == "None");
    if let Some(head) = function {
        let name = head.defined_function().unwrap_or_default();
        let (returns, steps) = (program.definitions(name, head), ranked_steps(program, head, sides));
        let last_return = returns.last().copied().filter(|it| it.is_exit());
        // A function without `return` may be tested for what it changes.
        if is_none || last_return.is_some() {
            explanation = format!("The test checks the result of {}. ", quote(name));
        }
        suspect = last_return.and_then(|it| suspects::find(program, it, &steps));
        lines.splice(0..0, to_lines(if is_none || last_return.is_none() { returns } else { steps }));
    }
    let question = if is_none {
        explanation += "`None` is the result of a function that ends without `return`. Printing isn't returning.";
        "Does the function return its result in every case?"
    } else {
        if let Some((left, right)) = sides {
            explanation = format!("{explanation}{} and {} should be equal.", quote(left), quote(right));
        }
        "Work the result out by hand for the test's arguments. At which step does your code get something else?"
    };
    let calls = output.lines().filter_map(|line| line.split_once("+  where ")).map(|(_, call)| clip(call));
    // For unittest, quote the `self.assert…` line from the traceback, because it shows the test's arguments.
    let calls = calls.chain(output.lines().map(str::trim).filter(|line| line.starts_with("self.assert")).map(clip));
    let found = Diagnosis {
        cause: Cause::Assertion,
        summary: "An assertion failed:".into(),
        evidence: [clip(message)].into_iter().chain(calls.take(1)).collect(),
        explanation: explanation.trim().into(),
        lines,
        question: question.into(),
        ..Diagnosis::default()
    };
    Some(found.with_suspect(suspect))
}

/// Explains a failed assertion in Java or C. Its output doesn't name the function that was tested, so the diagnosis has
/// no lines.
pub(crate) fn diagnose_compiled(output: &str) -> Option<Diagnosis> {
    let line = output.lines().find(|line| junit_message(line).is_some() || unity_message(line).is_some())?;
    let message = junit_message(line).or_else(|| unity_message(line))?;

    let mut explanation = String::from("Your code's result differs from what the test expects.");
    if line.contains("ComparisonFailure: ") && message.contains('[') {
        explanation += " Square brackets mark the part that differs.";
    }

    Some(Diagnosis {
        cause: Cause::Assertion,
        summary: "An assertion failed:".into(),
        evidence: vec![clip(message)],
        explanation,
        question: "Work out a small case by hand. At which step does your code get something else?".into(),
        ..Diagnosis::default()
    })
}

/// Returns the message of a comparison that failed in JUnit, without the name of its exception.
fn junit_message(line: &str) -> Option<&str> {
    let is_comparison = line.contains("expected:") && line.contains(" but was:") && line.trim_end().ends_with('>');
    // If the wrong exception was thrown, that exception explains more than the assertion does.
    if !is_comparison || line.contains("Unexpected exception") {
        return None;
    }

    match line.trim().split_once(": ") {
        Some((class, message)) if class.ends_with("Error") || class.ends_with("Failure") => Some(message),
        _ => Some(line.trim()),
    }
}

/// Returns the message in a line such as `test.c:9:test_sum:FAIL: Expected 3 Was 4`.
fn unity_message(line: &str) -> Option<&str> {
    line.split_once(":FAIL: ").map(|(_, message)| message)
}

/// Returns the statements of the function defined at `head` and of the functions that it calls, most suspicious first.
/// `sides` holds the two values that the failed assertion compared.
fn ranked_steps<'s, 'a>(
    program: &'s Program<'a>,
    head: &Statement<'a>,
    sides: Option<(&str, &str)>,
) -> Vec<&'s Statement<'a>> {
    let signs = sides.map_or(&[][..], |(left, right)| related_code(left, right));
    let is_trivial = |it: &Statement<'_>| {
        it.emptied_variable().is_some() || it.code().mask.chars().all(|c| is_name_char(c) || " =".contains(c))
    };
    let mut steps = program.body_with_callees(head);
    // Drop `else` lines and docstrings. A docstring contains no identifiers, so its `keyword()` is empty.
    steps.retain(|it| !matches!(it.keyword(), "" | "else"));
    steps.truncate(MAX_STEPS);
    steps.sort_by_cached_key(|it| {
        let code = it.code().mask.replace(' ', "");
        (signs.iter().position(|sign| code.contains(sign)).unwrap_or(usize::MAX), is_trivial(it), it.is_loop())
    });
    steps
}

/// Returns code fragments that often explain why the compared values `left` and `right` differ, likeliest first. For
/// example, a list in the wrong order suggests `sort`. The fragments contain no spaces.
fn related_code(left: &str, right: &str) -> &'static [&'static str] {
    let strings = |side: &str| side.split('\'').skip(1).step_by(2).map(str::to_owned).collect::<BTreeSet<_>>();
    let has_only_letters = |side: &str| strings(side).iter().all(|it| it.chars().count() == 1);
    let (mut left_tokens, mut right_tokens) = (tokens(left), tokens(right));
    left_tokens.sort_unstable();
    right_tokens.sort_unstable();
    if number(left).is_some() && number(right).is_some() {
        &[")-1", "range(1,", "return-1", "if"]
    } else if left_tokens == right_tokens || (left.starts_with('[') && left_tokens.len() == right_tokens.len()) {
        &["sort", "reverse"]
    } else if left.starts_with('[') {
        &["[:", "[0:", "[1:", "range(", "append(", "return"]
    } else if left.contains('(') {
        // `left` is source code like `f(3)` and not a value, so just look for common off-by-one mistakes.
        &[")-1", "range(1,", "[1:]", "[:-1]"]
    } else if strings(left) == strings(right) {
        &["]=0", "]=", "]+="]
    } else if has_only_letters(left) == has_only_letters(right) {
        &["strip(", "replace(", "split("]
    } else {
        &["for"]
    }
}

/// Returns the condition of a failed `assert` that has no message.
fn plain_assertion(output: &str) -> Option<&str> {
    let (traceback, rest) = output.rsplit_once("\nAssertionError")?;
    traceback.lines().rev().find_map(|line| line.trim().strip_prefix("assert ")).filter(|_| !rest.starts_with(':'))
}

fn assertion_message(line: &str) -> Option<&str> {
    let from_pytest = line.strip_prefix("E ").map(str::trim_start);
    let message = from_pytest.unwrap_or(line).strip_prefix("AssertionError: ");
    let message = message
        .or(from_pytest.filter(|rest| rest.starts_with("assert ")))
        .or_else(|| line.strip_prefix("Test Failed: ").filter(|rest| rest.contains(" != ")))?;
    Some(message.trim_start_matches("assert "))
}
