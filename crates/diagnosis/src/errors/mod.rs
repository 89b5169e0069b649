//! Finds an error message of Python, C or Java in a text, and explains it.

mod c;
mod java;
mod python;

use std::fmt;

use crate::clip;
use crate::syntax::{is_name_char, names};

/// The maximum number of locations taken from one text.
const MAX_LOCATIONS: usize = 200;

/// A file name and line number taken from an error message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Location {
    /// The path, as printed.
    pub file: String,
    /// The line number, starting at 1.
    pub line: usize,
}

/// The explanation of an error message. `Display` writes the explanation and the question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ErrorHelp {
    /// The error message, as printed.
    pub error: String,
    /// What the error means, in Markdown. It never includes a correction.
    pub explanation: String,
    /// What the student should check.
    pub question: String,
}

impl fmt::Display for ErrorHelp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.explanation, self.question)
    }
}

/// A rule that explains any error message containing all the substrings in `signs`. In each table, the first matching
/// rule applies.
#[derive(Debug)]
pub(crate) struct Rule {
    signs: &'static [&'static str],
    pub explanation: &'static str,
    pub question: &'static str,
}

static TABLES: [&[Rule]; 5] = [python::RULES, c::COMPILER, c::RUNTIME, java::COMPILER, java::RUNTIME];

const fn rule(signs: &'static [&'static str], explanation: &'static str, question: &'static str) -> Rule {
    Rule { signs, explanation, question }
}

fn find_rule(rules: &'static [Rule], message: &str) -> Option<&'static Rule> {
    // gcc's quotation marks depend on the locale.
    let message = message.replace(['‘', '’', '`'], "'");
    rules.iter().find(|rule| rule.signs.iter().all(|sign| message.contains(sign)))
}

/// Finds the rule for a message that has no file name to tell its language. The rule that matches the most text wins.
fn find_rule_of_any_language(message: &str) -> Option<&'static Rule> {
    let matches = TABLES.into_iter().filter_map(|rules| find_rule(rules, message));
    matches.max_by_key(|rule| rule.signs.iter().map(|sign| sign.len()).sum::<usize>())
}

/// An error message, and the rule that explains it.
#[derive(Debug)]
pub(crate) struct FoundError<'a> {
    pub message: &'a str,
    pub rule: &'static Rule,
    /// The source locations in the message, starting with the one nearest to the error.
    pub locations: Vec<Location>,
}

/// Explains the last Python exception, or the first error of C or Java, in `text`. The text may be a
/// question that only mentions the error.
pub fn explain_error(text: &str) -> Option<ErrorHelp> {
    let FoundError { message, rule, .. } = find_error(text).or_else(|| find_mention(text))?;
    Some(ErrorHelp { error: clip(message), explanation: rule.explanation.into(), question: rule.question.into() })
}

/// Finds an error message in the exact format that a compiler or a program prints.
pub(crate) fn find_error(text: &str) -> Option<FoundError<'_>> {
    find_java_exception(text).or_else(|| find_exception(text)).or_else(|| find_compiler_error(text)).or_else(|| {
        let (message, rule) = text.lines().find_map(|line| Some((line, find_rule(c::RUNTIME, line)?)))?;
        let from = text.find(message)?;
        Some(FoundError { message: message.trim(), rule, locations: locations(&text[from..]) })
    })
}

/// Finds an uncaught exception, or its cause if it has one. Java lists the innermost call first.
fn find_java_exception(text: &str) -> Option<FoundError<'_>> {
    fn thrown(line: &str) -> Option<&str> {
        let uncaught = || Some(line.split_once("Exception in thread \"")?.1.split_once("\" ")?.1);
        let is_bare = || line.starts_with("java.") && find_rule(java::RUNTIME, line).is_some();
        let cause = line.strip_prefix("Caused by: ").filter(|rest| rest.starts_with("java."));
        cause.or_else(uncaught).or_else(|| is_bare().then_some(line))
    }
    let of_launcher = text.lines().find(|line| line.starts_with("Error: ") && find_rule(java::RUNTIME, line).is_some());
    // If the class is missing because it didn't compile, the compiler's error says more.
    let message =
        of_launcher.or_else(|| text.lines().rev().find_map(thrown)).filter(|_| find_compiler_error(text).is_none())?;
    let rule = find_rule(java::RUNTIME, message).unwrap_or(&java::OTHER);
    let own_frames: Vec<&str> = text[text.rfind(message)?..].lines().filter(|it| !it.contains("at java.")).collect();
    Some(FoundError { message, rule, locations: locations(&own_frames.join("\n")) })
}

fn find_exception(text: &str) -> Option<FoundError<'_>> {
    let is_exception = |line: &&str| {
        let name = line.split(':').next().unwrap_or_default();
        name.chars().all(|c| is_name_char(c) || c == '.')
            && (name.ends_with("Error") || name.ends_with("Exception"))
            && (name != "Error" && name != "Exception" || text.contains("Traceback"))
    };
    // pytest starts the lines of an error with `E`.
    let message = text.lines().map(|line| line.strip_prefix("E ").unwrap_or(line).trim()).rfind(is_exception)?;
    let rule = find_rule(python::RULES, message).unwrap_or(&python::OTHER);
    let mut locations = locations(text);
    locations.reverse();
    Some(FoundError { message, rule, locations })
}

fn find_compiler_error(text: &str) -> Option<FoundError<'_>> {
    let is_error = |line: &&str| {
        let is_located = line.contains(" error: ") && !line.contains("runtime error: ") && !locations(line).is_empty();
        is_located || line.contains("undefined reference to ") || line.contains("multiple definition of ")
    };
    let line = text.lines().find(is_error)?;
    let message = line.find("error: ").map_or(line, |at| &line[at..]).trim();
    let rules = if line.contains(".java:") { java::COMPILER } else { c::COMPILER };
    Some(FoundError { message, rule: find_rule(rules, message).unwrap_or(&c::OTHER), locations: locations(line) })
}

/// Finds a known error inside a sentence, as in "why do I get a `KeyError`?".
fn find_mention(text: &str) -> Option<FoundError<'_>> {
    let name = names(text).find(|name| name.ends_with("Error") && find_rule(python::RULES, name).is_some());
    let (message, rule) = if let Some(name) = name {
        let message = text[text.find(name)?..].lines().next()?;
        (message, find_rule(python::RULES, message)?)
    } else if let Some(found) = names(text).find_map(|name| Some((name, find_rule(java::RUNTIME, name)?))) {
        found
    } else if let Some(at) = text.find("error: ") {
        let message = text[at..].lines().next()?;
        (message, find_rule_of_any_language(message)?)
    } else {
        let lower = text.to_lowercase();
        let is_crash = lower.contains("segfault") || lower.contains("segmentation fault");
        ("Segmentation fault", find_rule(c::RUNTIME, "Segmentation fault").filter(|_| is_crash)?)
    };
    Some(FoundError { message, rule, locations: locations(text) })
}

/// Returns the source locations mentioned in `text`, in the form `File "a.py", line 3` or `a.c:3`.
pub(crate) fn locations(text: &str) -> Vec<Location> {
    let location = |file: &str, rest: &str| {
        let line = rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()?;
        Some(Location { file: file.into(), line })
    };
    let in_line = |line: &str| {
        if let Some((file, rest)) = line.split_once("File \"").and_then(|(_, rest)| rest.split_once("\", line ")) {
            return location(file, rest);
        }
        line.split([' ', '(']).find_map(|word| {
            let (file, rest) = word.split_once(':')?;
            let (_, extension) = file.rsplit_once('.')?;
            location(file, rest).filter(|_| extension.starts_with(char::is_alphabetic))
        })
    };
    text.lines().filter_map(in_line).take(MAX_LOCATIONS).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use super::*;

    #[test]
    fn type_errors_get_different_explanations() {
        let explanations: HashSet<String> = [
            "TypeError: unsupported operand type(s) for //: 'str' and 'int'",
            "TypeError: can only concatenate str (not \"int\") to str",
            "TypeError: 'int' object is not callable",
            "TypeError: 'NoneType' object is not subscriptable",
            "TypeError: mean() missing 1 required positional argument: 'values'",
        ]
        .iter()
        .map(|message| explain_error(message).unwrap().explanation)
        .collect();
        assert_eq!(explanations.len(), 5);
    }

    #[test]
    fn finds_error_inside_question() {
        assert!(explain_error("why do I get RecursionError?").unwrap().error.contains("RecursionError"));
        assert!(explain_error("my program has a segfault").unwrap().explanation.contains("memory"));
        for text in ["What is a fence-post error?", "Error", "When is hw1 due? 12:30?", "error: I don't get it"] {
            assert_eq!(explain_error(text), None, "{text}");
        }
    }

    #[test]
    fn compiler_error_needs_no_file_name() {
        for (file, message) in [
            ("Main.java", "error: cannot find symbol"),
            ("Main.java", "error: incompatible types: possible lossy conversion from double to int"),
            ("Main.java", "error: variable sum might not have been initialized"),
            ("main.c", "error: 'sum' undeclared"),
        ] {
            let located = explain_error(&format!("{file}:3: {message}")).unwrap();
            assert_eq!(explain_error(&format!("I get {message}")).unwrap().explanation, located.explanation);
        }
    }

    /// The first matching rule wins, so a general rule must not come before a more specific one.
    #[test]
    fn every_rule_is_reachable() {
        for rules in TABLES {
            for rule in rules {
                assert_eq!(find_rule(rules, &rule.signs.join(" … ")).unwrap().signs, rule.signs);
            }
        }
    }
}
