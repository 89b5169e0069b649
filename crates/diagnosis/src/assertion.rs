//! Explains a failed assertion of pytest, unittest or gradescope-utils.

use crate::errors::locations;
use crate::program::{Program, to_lines};
use crate::syntax::names;
use crate::{Cause, Diagnosis, clip, quote};

pub(crate) fn diagnose(output: &str, program: &Program<'_>) -> Option<Diagnosis> {
    let message = output.lines().find_map(assertion_message)?;
    let sides = message.split_once(" == ").or_else(|| message.split_once(" != "));
    // Search the most specific lines first: pytest's `where` line, and the assertion itself.
    let is_specific = |line: &&str| line.contains("where ") || line.contains("assert");
    let mentioned = output.lines().filter(is_specific).chain(output.lines()).flat_map(names);
    let function = mentioned.take(2_000).find_map(|name| program.function(name));
    let mut lines: Vec<_> = locations(output).iter().rev().filter_map(|it| program.line_at(it)).take(1).collect();
    let mut explanation = String::new();
    if let Some(head) = function {
        let name = head.defined_function().unwrap_or_default();
        explanation = format!("The test checks the result of {}. ", quote(name));
        lines.extend(to_lines(program.definitions(name, head)));
    }
    let is_none = sides.is_some_and(|(left, right)| left.trim() == "None" || right.trim() == "None");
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
    Some(Diagnosis {
        cause: Cause::Assertion,
        summary: "An assertion failed:".into(),
        evidence: [clip(message)].into_iter().chain(calls.take(1)).collect(),
        explanation: explanation.trim().into(),
        lines,
        question: question.into(),
        ..Diagnosis::default()
    })
}

fn assertion_message(line: &str) -> Option<&str> {
    let from_pytest = line.strip_prefix("E ").map(str::trim_start);
    let message = from_pytest.unwrap_or(line).strip_prefix("AssertionError: ");
    let message = message
        .or(from_pytest.filter(|rest| rest.starts_with("assert ")))
        .or_else(|| line.strip_prefix("Test Failed: ").filter(|rest| rest.contains(" != ")))?;
    Some(message.trim_start_matches("assert "))
}
