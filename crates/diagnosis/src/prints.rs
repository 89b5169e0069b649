//! Finds the statement that printed a line of output, and the expression behind each value in the line.
//!
//! Each statement that prints or builds a string becomes a template. For example, `print(n, "days")` becomes the value
//! `n`, which matches any one token, and the fixed token `days`. The template that matches the most fixed tokens of the
//! line wins.

use crate::program::{Program, Statement};
use crate::syntax::{Code, tokens};

/// Functions whose first argument is treated as a `printf`-style format string.
const PRINTF: [&str; 2] = ["printf", "puts"];

/// One part of a template, which describes the output of a print statement.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Part {
    /// A token of fixed text.
    Text(String),
    /// A printed value. Holds the source code of its expression.
    Value(String),
    /// A line break.
    Break,
}

/// The statement that printed a line.
#[derive(Debug)]
pub(crate) struct Printer<'s, 'a> {
    pub statement: &'s Statement<'a>,
    /// For each token of the line, the expression that produced it. `None` for fixed text and unmatched tokens.
    expressions: Vec<Option<String>>,
}

impl Printer<'_, '_> {
    /// Returns the expression that produced the token at `position`.
    pub fn expression(&self, position: usize) -> Option<&str> {
        self.expressions.get(position)?.as_deref()
    }
}

pub(crate) fn is_print(statement: &Statement<'_>) -> bool {
    ["print", "println", "write", "cout", "putchar"].iter().chain(&PRINTF).any(|name| statement.mentions(name))
}

/// Returns the prompts that the program passes to Python's `input`.
pub(crate) fn prompts<'s>(program: &'s Program<'_>) -> Vec<&'s str> {
    let prompt = |statement: &'s Statement<'_>| Some(statement.code().arguments("input")?.first()?.leading_string()?.1);
    let prompts = program.statements.iter().filter_map(prompt).map(|it| it.trim_end_matches("\\n").trim());
    prompts.filter(|prompt| !prompt.is_empty()).collect()
}

/// Finds the statement that most likely printed the token at `position` of `line`.
pub(crate) fn find_printer<'s, 'a>(
    program: &'s Program<'a>,
    line: &[&str],
    position: usize,
) -> Option<Printer<'s, 'a>> {
    let mut best: Option<(usize, Printer<'s, 'a>)> = None;
    for statement in &program.statements {
        for template in template(statement).split(|part| *part == Part::Break) {
            let Some((score, expressions)) = match_template(template, line, position) else { continue };
            if best.as_ref().is_none_or(|(best, _)| score > *best) {
                best = Some((score, Printer { statement, expressions }));
            }
        }
    }
    let only_print = || {
        let prints: Vec<_> = program.statements.iter().filter(|it| is_print(it)).collect();
        (prints.len() == 1).then(|| Printer { statement: prints[0], expressions: Vec::new() })
    };
    let repeated_print = || {
        program.statements.iter().filter(|it| continues_line(it) && it.depth > 0).find_map(|statement| {
            let [Part::Value(value)] = &template(statement)[..] else { return None };
            Some(Printer { statement, expressions: vec![Some(value.clone()); line.len()] })
        })
    };
    best.map(|(_, printer)| printer).or_else(repeated_print).or_else(only_print)
}

/// Returns true for a Python `print` with an `end=` argument, which loops use to print many values on one line.
pub(crate) fn continues_line(statement: &Statement<'_>) -> bool {
    let is_end = |it: &Code<'_>| it.mask.split_once('=').is_some_and(|(name, _)| name.trim() == "end");
    statement.code().arguments("print").is_some_and(|arguments| arguments.iter().any(is_end))
}

/// Returns true if the statement prints nothing but line breaks.
pub(crate) fn is_line_break(statement: &Statement<'_>) -> bool {
    let is_blank = || template(statement).iter().all(|part| *part == Part::Break);
    statement.keyword() == "print" && !continues_line(statement) && is_blank()
}

/// Matches a print statement's `template` against the tokens of an output `line`, around the token at `position`.
/// Returns a score (higher is better), and the expression that produced each token.
fn match_template(template: &[Part], line: &[&str], position: usize) -> Option<(usize, Vec<Option<String>>)> {
    let is_text = |part: &&Part| matches!(part, Part::Text(_));
    let fixed = template.iter().filter(is_text).count();
    let matches = |part: &Part, token: &str| !matches!(part, Part::Text(text) if text != token);
    let fits = |start: &usize| {
        let window = line.get(*start..*start + template.len());
        window.is_some_and(|window| template.iter().zip(window).all(|(part, token)| matches(part, token)))
    };
    let is_whole = template.len() == line.len();
    if let Some(start) = ((position + 1).saturating_sub(template.len())..=position).find(fits)
        && (fixed > 0 || is_whole)
    {
        let values = template.iter().map(|part| if let Part::Value(value) = part { Some(value.clone()) } else { None });
        return Some((4 * fixed + 1 + usize::from(is_whole), std::iter::repeat_n(None, start).chain(values).collect()));
    }
    // A value that spans several tokens prevents an exact match, so fall back to matching only the fixed text. This
    // identifies the statement, but not which expression produced each token.
    let mut rest = line.iter();
    let has_all_text = template.iter().filter(is_text).all(|part| rest.any(|token| matches(part, token)));
    (fixed > 0 && has_all_text).then(|| (2 * fixed, Vec::new()))
}

fn template(statement: &Statement<'_>) -> Vec<Part> {
    let code = statement.code();
    if let Some(arguments) = ["print", "println", "append"].iter().find_map(|name| code.arguments(name)) {
        let is_option = |it: &Code<'_>| {
            ["sep", "end", "file", "flush"].contains(&it.mask.split('=').next().unwrap_or("").trim())
                && it.mask.contains('=')
        };
        return arguments.into_iter().filter(|it| !is_option(it)).flat_map(expression_parts).collect();
    }
    if let Some(arguments) = PRINTF.iter().find_map(|name| code.arguments(name)) {
        return match arguments.first().and_then(|first| first.leading_string()) {
            Some((_, format, _)) => percent_parts(format, &arguments[1..]),
            None => Vec::new(),
        };
    }
    let built = match statement.assignment() {
        Some((_, source)) => source,
        None if statement.keyword() == "return" => code.after("return".len()),
        None => return Vec::new(),
    };
    let parts = expression_parts(built);
    if parts.iter().any(|part| matches!(part, Part::Text(_))) { parts } else { Vec::new() }
}

/// Splits a printed expression into fixed text and values. Understands string literals, formatted strings and
/// concatenation. Anything else becomes a single value.
fn expression_parts(expression: Code<'_>) -> Vec<Part> {
    let terms = expression.split('+');
    if terms.iter().all(|term| term.leading_string().is_none()) {
        return vec![value(expression)];
    }
    let term_parts = |term: Code<'_>| {
        let Some((prefix, text, rest)) = term.leading_string() else { return vec![value(term)] };
        if prefix.contains(['f', 'F']) {
            brace_parts(text, &[])
        } else if let Some(arguments) = rest.arguments("format") {
            brace_parts(text, &arguments)
        } else if rest.mask.starts_with('%') {
            let values = rest.after(1);
            let tuple = values.mask.starts_with('(').then(|| values.inside(0)).flatten();
            percent_parts(text, &tuple.unwrap_or(values).split(','))
        } else {
            text_parts(text)
        }
    };
    terms.into_iter().flat_map(term_parts).collect()
}

fn value(expression: Code<'_>) -> Part {
    let converted = expression.text.strip_prefix("str(").and_then(|rest| rest.strip_suffix(')'));
    Part::Value(converted.unwrap_or(expression.text).trim().into())
}

fn text_parts(literal: &str) -> Vec<Part> {
    let mut parts = Vec::new();
    for line in literal.replace("\\t", " ").replace("\\n", "\n").replace('\\', "").split('\n') {
        parts.extend(tokens(line).into_iter().map(|token| Part::Text(token.into())));
        parts.push(Part::Break);
    }
    parts.pop();
    parts
}

/// Splits a Python f-string or `str.format` string into fixed text and values.
fn brace_parts(mut text: &str, arguments: &[Code<'_>]) -> Vec<Part> {
    let (mut parts, mut unnamed) = (Vec::new(), arguments.iter());
    while let Some((before, rest)) = text.split_once('{')
        && let Some((field, rest)) = rest.split_once('}')
    {
        parts.extend(text_parts(before));
        let name = field.split(':').next().unwrap_or_default().trim();
        let argument = match name.parse::<usize>() {
            Ok(position) => arguments.get(position),
            Err(_) if name.is_empty() => unnamed.next(),
            Err(_) => None,
        };
        parts.push(argument.map_or_else(|| Part::Value(name.into()), |argument| value(*argument)));
        text = rest;
    }
    parts.extend(text_parts(text));
    parts
}

/// Splits a `printf`-style format string into fixed text and values.
fn percent_parts(mut text: &str, arguments: &[Code<'_>]) -> Vec<Part> {
    let (mut parts, mut arguments) = (Vec::new(), arguments.iter());
    while let Some((before, rest)) = text.split_once('%')
        && let Some(end) = rest.find(|c: char| c == '%' || (c.is_ascii_alphabetic() && !"lhz".contains(c)))
    {
        parts.extend(text_parts(before));
        if rest[end..].starts_with('%') {
            parts.push(Part::Text("%".into()));
        } else {
            parts.extend(arguments.next().map(|argument| value(*argument)));
        }
        text = &rest[end + 1..];
    }
    parts.extend(text_parts(text));
    parts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SourceFile;

    #[test]
    fn finds_expression_in_each_style_of_printing() {
        for (name, code) in [
            ("a.py", "print(days, 'd', total // 60, 'h')"),
            ("a.py", "print(f'{days} d {total // 60:2} h')"),
            ("a.py", "print('{} d {} h'.format(days, total // 60))"),
            ("a.py", "print('%d d %2d h' % (days, total // 60))"),
            ("a.py", "print(str(days) + ' d ' + str(total // 60) + ' h')"),
            ("a.py", "print(days, 'd', end=' ')\nprint(total // 60,\n      'h')"),
            ("a.py", "line = f'{days} d {total // 60} h'\nprint(line)"),
        ] {
            let files = [SourceFile { name: name.into(), text: code.into() }];
            let program = Program::new(&files);
            let printer = find_printer(&program, &tokens("2 d 50 h"), 2).expect(code);
            assert_eq!(printer.expression(2), Some("total // 60"), "{code}");
        }
    }
}
