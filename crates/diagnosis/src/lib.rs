//! Explains why a test failed, from the test's output and the student's files. It uses rules and no language model.
//!
//! Start with [`diagnose`]. [`explain_error`] explains an error message without any files, and [`TestQuestion`] is the
//! message that asks the tutor about a failed test.
//!
//! A diagnosis points to suspicious lines and asks the student a guiding question. It only shows code and values that
//! are in the files or the output, so it can't give a solution away. The student's code is read, and never run.
//! A [`trace`] comes from a runner, which has run it.

mod assertion;
mod comparison;
mod crash;
mod errors;
mod missing_file;
mod parse;
mod prints;
mod program;
mod question;
mod suspects;
mod syntax;
#[cfg(test)]
mod tests;
pub mod trace;
mod wrong_output;

use std::fmt;

pub use comparison::Comparison;
pub use errors::{ErrorHelp, explain_error};
pub use missing_file::{is_archive, missing_file, with_local_paths};
pub use question::TestQuestion;

use crate::program::Program;
use crate::trace::Trace;

/// The prefix of the instructor's hint. If a failed test has a hint, it is the first line of the test's output.
pub const HINT_PREFIX: &str = "Hint from your instructor: ";

/// The value of the `style` field when the tutor answers with only a rule-based diagnosis.
pub const RULES_STYLE: &str = "rules";

/// The maximum number of lines that a diagnosis points at.
const MAX_LINES: usize = 3;
/// The maximum length of quoted code or output, in characters.
const MAX_QUOTE_CHARS: usize = 160;

/// One of the student's files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceFile {
    /// The path inside the submission.
    pub name: String,
    /// The content. Empty if the file is binary or too large to read.
    pub text: String,
}

/// A line of the student's code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CodeLine {
    /// The file's name.
    pub file: String,
    /// The line number, starting at 1.
    pub number: usize,
    /// The line, without its indentation.
    pub text: String,
}

/// The kind of failure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Cause {
    /// The test needs a file that wasn't submitted.
    MissingFile,
    /// The program didn't compile, or stopped with an error.
    Error,
    /// The program used too much time or memory.
    Limit,
    /// An assertion of a unit test failed.
    Assertion,
    /// The program printed nothing.
    NoOutput,
    /// The program doesn't read the test's input.
    IgnoresInput,
    /// The output has text that the test doesn't expect.
    ExtraLine,
    /// The output lacks a line.
    MissingLine,
    /// The output is in the wrong order.
    Order,
    /// The output differs only in spaces or line breaks.
    Spacing,
    /// The output differs only in capital letters.
    Case,
    /// The output has a float in place of an integer.
    Float,
    /// The output differs in wording, punctuation or number format.
    Wording,
    /// The output has a wrong value.
    Value,
    /// The output has a wrong value because a loop never updates a variable that the value depends on.
    NeverChanges,
    /// No rule applies.
    #[default]
    Unknown,
}

impl Cause {
    /// Returns the name used in JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Self::MissingFile => "missing_file",
            Self::Error => "error",
            Self::Limit => "limit",
            Self::Assertion => "assertion",
            Self::NoOutput => "no_output",
            Self::IgnoresInput => "ignores_input",
            Self::ExtraLine => "extra_line",
            Self::MissingLine => "missing_line",
            Self::Order => "order",
            Self::Spacing => "spacing",
            Self::Case => "case",
            Self::Float => "float",
            Self::Wording => "wording",
            Self::Value => "value",
            Self::NeverChanges => "never_changes",
            Self::Unknown => "unknown",
        }
    }
}

/// Why a test failed. `Display` writes Markdown that also reads well as plain text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diagnosis {
    /// The kind of failure.
    pub cause: Cause,
    /// What happened.
    pub summary: String,
    /// The lines of the test's output that show the failure: the error message, or the first difference.
    pub evidence: Vec<String>,
    /// What the failure means. May be empty.
    pub explanation: String,
    /// The lines to look at, the most likely first.
    pub lines: Vec<CodeLine>,
    /// Whether a rule has recognised a typical mistake in the first of those lines, or the trace confirms that line.
    pub has_suspect: bool,
    /// The lines and values that led to the result, from [`trace::summary()`]. Empty without a trace.
    pub trace: String,
    /// What the student should check.
    pub question: String,
    /// The instructor's hint for the test.
    pub hint: Option<String>,
}

impl Diagnosis {
    /// Returns true if the failure is a wrong result, whose origin the rules can only guess.
    pub fn is_guess(&self) -> bool {
        matches!(self.cause, Cause::Assertion | Cause::Value | Cause::MissingLine | Cause::Unknown)
    }

    /// Returns the lines to point at. A trace takes the place of those that are only guessed.
    fn shown_lines(&self) -> &[CodeLine] {
        if self.trace.is_empty() || !self.is_guess() {
            return &self.lines;
        }
        self.lines.get(..usize::from(self.has_suspect)).unwrap_or_default()
    }
}

/// Explains why a test failed, with the values of its trace if it has one.
pub fn diagnose_run(output: &str, files: &[SourceFile], trace: Option<&Trace>) -> Diagnosis {
    let mut diagnosis = diagnose(output, files);
    if let Some(trace) = trace {
        diagnosis.trace = trace::summary(trace, files, output);
        diagnosis.has_suspect |=
            diagnosis.cause == Cause::Value && diagnosis.lines.first().is_some_and(|it| calculates_output(it, trace));
    }
    diagnosis
}

/// Returns true if the trace shows that this line both calculated and printed the wrong output.
fn calculates_output(line: &CodeLine, trace: &Trace) -> bool {
    let Some(step) = trace.steps.get(trace.focus) else { return false };
    !step.parts.is_empty() && step.line == line.number && trace.files.get(step.file) == Some(&line.file)
}

/// Explains why a test with this output failed.
pub fn diagnose(output: &str, files: &[SourceFile]) -> Diagnosis {
    let (hint, output) = split_hint(output);
    let program = Program::new(files);
    let comparison = Comparison::parse(output);
    // Don't search the expected and actual outputs for error messages. They may mention errors that never happened.
    let messages = comparison.as_ref().map_or(output, |comparison| comparison.preamble);
    let found = missing_file::diagnose(messages, files)
        .or_else(|| crash::diagnose_limit(messages, &program))
        .or_else(|| assertion::diagnose(messages, &program))
        .or_else(|| assertion::diagnose_compiled(messages))
        .or_else(|| crash::diagnose_error(messages, &program))
        .or_else(|| comparison.as_ref().and_then(|comparison| wrong_output::diagnose(comparison, &program)))
        .or_else(|| crash::diagnose_exit_code(output, &program));
    let mut diagnosis = found.unwrap_or_else(|| unknown(output));
    let mut seen = Vec::new();
    for line in std::mem::take(&mut diagnosis.lines) {
        if seen.len() < MAX_LINES && !seen.contains(&line) {
            seen.push(line);
        }
    }
    Diagnosis { lines: seen, hint: hint.map(str::to_owned), ..diagnosis }
}

/// Explains a failure from the test's output alone, for a reader who may not see the student's files.
pub fn diagnose_without_code(output: &str) -> Diagnosis {
    let mut diagnosis = diagnose(output, &[]);
    if diagnosis.cause == Cause::MissingFile {
        diagnosis.explanation =
            "Each attempt must include all files, with exactly the names that the tests expect.".into();
    }
    diagnosis
}

/// Splits a test's output into the instructor's hint and the rest.
pub fn split_hint(output: &str) -> (Option<&str>, &str) {
    let Some(rest) = output.strip_prefix(HINT_PREFIX) else { return (None, output) };
    let (hint, rest) = rest.split_once('\n').unwrap_or((rest, ""));
    (Some(hint.trim()), rest)
}

/// Formats a hint. The server appends an answer from office hours to its line, and that gets its own paragraph.
pub fn describe_hint(hint: &str) -> String {
    format!("{HINT_PREFIX}{}", hint.replacen(" From office hours: ", "\n\nFrom office hours: ", 1))
}

fn unknown(output: &str) -> Diagnosis {
    let evidence: Vec<String> = output.lines().filter(|line| !line.trim().is_empty()).take(5).map(clip).collect();
    let summary = if evidence.is_empty() {
        "The test doesn't say why it failed."
    } else {
        "Lectern doesn't recognise this kind of failure. The test says:"
    };
    Diagnosis {
        summary: summary.into(),
        evidence,
        question: "Which part of the assignment does the test's name describe? Try that case by hand.".into(),
        ..Diagnosis::default()
    }
}

impl fmt::Display for Diagnosis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let block = |lines: Vec<String>| lines.iter().map(|line| format!("    {line}")).collect::<Vec<_>>().join("\n");
        let lines = self.shown_lines();
        let places: Vec<String> = lines.iter().map(|line| format!("{}:{}", line.file, line.number)).collect();
        let width = places.iter().map(|place| place.chars().count()).max().unwrap_or_default();
        let code = places.iter().zip(lines).map(|(place, line)| format!("{place:width$}  {}", line.text));
        let lead = if lines.is_empty() { "" } else { "Look at:" };
        let paragraphs = [
            self.summary.clone(),
            block(self.evidence.clone()),
            format!("{} {lead}", self.explanation).trim().to_owned(),
            block(code.collect()),
            if self.trace.is_empty() { String::new() } else { "When it ran:".into() },
            block(self.trace.lines().map(Into::into).collect()),
            self.question.clone(),
            self.hint.as_deref().map_or_default(describe_hint),
        ];
        let paragraphs: Vec<String> = paragraphs.into_iter().filter(|paragraph| !paragraph.is_empty()).collect();
        f.write_str(&paragraphs.join("\n\n"))
    }
}

/// Shortens text to one line of limited length.
fn clip(text: &str) -> String {
    let mut chars = text.trim_end().chars().map(|c| if c.is_control() { ' ' } else { c });
    let mut clipped: String = chars.by_ref().take(MAX_QUOTE_CHARS).collect();
    if chars.next().is_some() {
        clipped.push('…');
    }
    clipped
}

/// Formats text as inline Markdown code.
fn quote(text: &str) -> String {
    let text = clip(text.trim());
    let fence = "`".repeat(longest_backtick_run(&text) + 1);
    if fence.len() == 1 { format!("`{text}`") } else { format!("{fence} {text} {fence}") }
}

fn longest_backtick_run(text: &str) -> usize {
    text.split(|c: char| c != '`').map(str::len).max().unwrap_or_default()
}
