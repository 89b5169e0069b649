//! Recognises mistakes in C and Java that follow from the declared types of variables.

use super::{MAX_CHECKED, Suspect, operands};
use crate::parse::Language;
use crate::program::{Program, Statement};
use crate::quote;

const INTEGERS: [&str; 4] = ["int", "long", "long long", "short"];
const FLOATS: [&str; 2] = ["double", "float"];

/// Looks for a mistake in reading or comparing input. Such a mistake can cause any wrong output, or a crash.
pub(crate) fn find_input_mistake<'s, 'a>(program: &'s Program<'a>) -> Option<Suspect<'s, 'a>> {
    let is_candidate =
        |it: &&Statement<'a>| ["scanf", "nextLine", "==", "!="].iter().any(|sign| it.code().mask.contains(sign));
    program.statements.iter().filter(is_candidate).take(MAX_CHECKED).find_map(|statement| {
        let problem = match statement.language {
            Language::Python => None,
            Language::C => scanned_value(program, statement),
            Language::Java => rest_of_line(program, statement).or_else(|| compared_strings(program, statement)),
        }?;
        Some(Suspect { statement, reason: format!("Line {} {problem}.", statement.line) })
    })
}

/// Recognises `double mean = sum / count` with two integers.
pub(super) fn integer_division<'s, 'a>(program: &Program<'a>, statement: &'s Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let (target, source) = statement.assignment()?;
    let is_integer = |operand: &str| operand.parse::<u64>().is_ok() || program.has_type(operand, &INTEGERS);
    let is_whole = !source.mask.contains('.') && crate::syntax::names(source.mask).all(is_integer);
    let is_float = program.has_type(target.mask.rsplit(' ').next()?, &FLOATS);
    let reason = format!("Line {} divides two integers, which drops the fraction.", statement.line);
    (is_float && is_whole && source.mask.contains('/')).then_some(Suspect { statement, reason })
}

/// Recognises `scanf("%d", n)`.
fn scanned_value(program: &Program<'_>, statement: &Statement<'_>) -> Option<String> {
    let is_number = |name: &&str| program.has_type(name, &INTEGERS) || program.has_type(name, &FLOATS);
    let name = statement.code().arguments("scanf")?.into_iter().skip(1).map(|it| it.mask).find(is_number)?;
    Some(format!("gives `scanf` the value of {}, but it needs an address", quote(name)))
}

/// Recognises `answer == "yes"`.
fn compared_strings(program: &Program<'_>, statement: &Statement<'_>) -> Option<String> {
    let code = statement.code().mask;
    let is_string = |name| program.has_type(name, &["String"]);
    let operator = ["==", "!="].into_iter().find(|operator| {
        let is_literal = |(at, _): (usize, &str)| {
            code[..at].trim_end().ends_with('"') || code[at + 2..].trim_start().starts_with('"')
        };
        code.match_indices(operator).any(is_literal)
            || operands(code, operator).any(|(left, right)| is_string(left) && is_string(right))
    })?;
    Some(format!("compares strings with `{operator}`, which only asks whether they are the same object"))
}

/// Recognises a `nextLine` that is used directly after a `nextInt`.
fn rest_of_line<'a>(program: &Program<'a>, statement: &Statement<'a>) -> Option<String> {
    let (target, _) = statement.assignment().filter(|_| statement.mentions("nextLine"))?;
    let mut earlier = std::iter::successors(program.previous(statement), |it| program.previous(it)).take(MAX_CHECKED);
    let read = earlier.find(|it| it.code().mask.contains(".next")).filter(|it| !it.mentions("nextLine"))?;
    let is_used = program.count_mentions(target.mask.rsplit(' ').next()?) > 1;
    is_used.then(|| format!("gets only what line {} left of its input line, which may be nothing", read.line))
}
