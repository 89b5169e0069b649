//! Recognises Python expressions that are valid, but rarely do what a beginner means.

use super::Suspect;
use crate::program::{Program, Statement};
use crate::quote;
use crate::syntax::{is_name_char, number};

/// String methods and built-in functions that return a new value and change nothing.
const PURE_METHODS: [&str; 8] = ["lower", "upper", "strip", "lstrip", "rstrip", "replace", "split", "capitalize"];
const PURE_FUNCTIONS: [&str; 8] = ["len", "int", "float", "str", "abs", "round", "sorted", "reversed"];

/// Checks `statement` for common mistakes in expressions, and returns the first one found.
pub(super) fn check<'s, 'a>(program: &Program<'a>, statement: &'s Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let problem = discarded_result(statement)
        .or_else(|| reversed_operator(statement))
        .or_else(|| quoted_variable(program, statement))
        .or_else(|| uncalled_method(statement))
        .or_else(|| used_none(statement))
        .or_else(|| constant_alternative(statement))?;
    Some(Suspect { statement, reason: format!("Line {} {problem}.", statement.line) })
}

/// Recognises a calculation or comparison that stands alone, as in `a % b` or `text.lower()`.
fn discarded_result(statement: &Statement<'_>) -> Option<String> {
    let after_name = statement.code().mask.strip_prefix(statement.keyword())?.trim_start();
    let is_calculation = ["%", "/", "-", "+", "*", "=="].iter().any(|sign| after_name.starts_with(sign))
        || PURE_METHODS.iter().any(|method| after_name.starts_with(&format!(".{method}(")))
        || (PURE_FUNCTIONS.contains(&statement.keyword()) && after_name.starts_with('('));
    let is_kept = statement.assignment().is_some()
        || matches!(statement.keyword(), "" | "return" | "yield" | "if" | "elif" | "while");
    (is_calculation && !is_kept).then(|| "calculates a result, but doesn't keep it".into())
}

/// Recognises `a =+ b` and `a =- b`, which are typos for `a += b` and `a -= b`.
fn reversed_operator(statement: &Statement<'_>) -> Option<String> {
    let is_reversed = [" =+", " =- "].iter().any(|signs| statement.code().mask.contains(signs));
    is_reversed.then(|| "replaces the old value, because the sign comes after the `=`".into())
}

/// Recognises a variable's name in quotation marks, as in `len("name")`.
fn quoted_variable<'a>(program: &Program<'a>, statement: &Statement<'a>) -> Option<String> {
    let (_, name, _) =
        PURE_FUNCTIONS.iter().find_map(|it| statement.code().arguments(it)?.first()?.leading_string())?;
    let is_variable = !program.definitions(name, statement).is_empty();
    is_variable.then(|| format!("has {} in quotation marks, which makes it text", quote(name)))
}

/// Recognises a method without brackets, as in `word = word.lower`.
fn uncalled_method(statement: &Statement<'_>) -> Option<String> {
    let code = statement.code().mask;
    let method = code.split('.').zip(code.split('.').skip(1)).find_map(|(before, after)| {
        let method = after.split(|c| !is_name_char(c)).next().filter(|it| PURE_METHODS.contains(it))?;
        // Allow `str.lower`, which is normally passed as a function, and `self.lower`, which is just an attribute.
        let is_meant = before.ends_with("str") || before.ends_with("self");
        (!is_meant && !after[method.len()..].trim_start().starts_with('(')).then_some(method)
    })?;
    Some(format!("names {}, but doesn't call it", quote(method)))
}

/// Recognises code that uses the result of a list method that returns `None`, as in `xs = xs.sort()`.
fn used_none(statement: &Statement<'_>) -> Option<String> {
    let method =
        ["sort", "reverse", "append"].into_iter().find(|it| statement.code().mask.contains(&format!(".{it}(")))?;
    let is_used = statement.keyword() == "return" || (statement.assignment().is_some() && !statement.is_loop());
    is_used.then(|| format!("uses the result of {}, which is `None` for a list", quote(method)))
}

/// Recognises a condition like `a == 1 or 2`.
fn constant_alternative(statement: &Statement<'_>) -> Option<String> {
    let (_, last) = statement.code().mask.strip_suffix(':')?.rsplit_once(" or ")?;
    let is_string = last.len() > 2 && last.chars().all(|c| "\"' ".contains(c));
    let is_true = is_string || number(last).is_some_and(|value| value > 0.0);
    (statement.is_condition() && is_true).then(|| "is always true, because nothing is compared after `or`".into())
}
