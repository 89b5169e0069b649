//! The message that asks the tutor about a failed test.
//!
//! It is an ordinary Markdown message in a private thread. So the student and the staff can read exactly what the tutor
//! gets, and the tutor needs no access to submissions or tests.

use std::fmt;

use crate::trace::{Trace, summary};
use crate::{Diagnosis, SourceFile, diagnose, longest_backtick_run};

const TEST_HEADING: &str = "### Test: ";
const FILE_HEADING: &str = "### File: ";
const TRACE_HEADING: &str = "### Trace: ";
const TRACE_TITLE: &str = "what the code did";
/// The maximum size of the trace's summary in a message, in bytes.
const MAX_TRACE_BYTES: usize = 1_000;
/// The maximum size of the test's output in a message, in bytes.
const MAX_OUTPUT_BYTES: usize = 4 * 1024;
/// The maximum size of all code in a message, in bytes.
const MAX_CODE_BYTES: usize = 24 * 1024;
/// The maximum number of files in a message.
const MAX_FILES: usize = 8;

/// A question about a failed test. `Display` writes the message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TestQuestion {
    /// The question that the student typed.
    pub words: String,
    /// The test's name.
    pub test: String,
    /// The test's output, as the student sees it.
    pub output: String,
    /// The files that matter for the test, the most important first.
    pub files: Vec<SourceFile>,
    /// The lines and values that matter in the test's trace. Empty if the test has no trace.
    pub trace: String,
}

impl TestQuestion {
    /// The question to send if the student doesn't type one.
    pub const DEFAULT_WORDS: &'static str = "Why did this test fail?";

    /// Builds a question that fits in a message. If the diagnosis points at specific files, only those files are
    /// included. If the test failed because of a missing file, the submitted files are listed without their contents.
    pub fn new(words: &str, test: &str, output: &str, files: &[SourceFile]) -> Self {
        Self::with_files(words, test, output, files, &[])
    }

    /// Builds a question with the summary of the test's trace, and with the files that ran.
    pub fn traced(words: &str, test: &str, output: &str, files: &[SourceFile], trace: &Trace) -> Self {
        let question = Self::with_files(words, test, output, files, &trace.files);
        // The summary may only tell about code that is sent.
        let is_sent = |name: &String| question.files.iter().any(|file| file.name == *name && !file.text.is_empty());
        let summary =
            if trace.files.iter().all(is_sent) { summary(trace, &question.files, output) } else { String::new() };
        question.with_trace(&summary)
    }

    fn with_files(words: &str, test: &str, output: &str, files: &[SourceFile], traced: &[String]) -> Self {
        let diagnosis = diagnose(output, files);
        let is_named = |file: &&SourceFile| {
            traced.contains(&file.name) || diagnosis.lines.iter().any(|line| line.file == file.name)
        };
        let chosen = files.iter().filter(|file| (diagnosis.lines.is_empty() && traced.is_empty()) || is_named(file));
        let mut room = if diagnosis.cause == crate::Cause::MissingFile { 0 } else { MAX_CODE_BYTES };
        let shorten = |file: &SourceFile| {
            let code = &file.text[..file.text.floor_char_boundary(room)];
            room -= code.len();
            SourceFile { name: one_line(&file.name), text: code.trim_end().replace('\r', "") }
        };
        let files = chosen.take(MAX_FILES).map(shorten).collect();
        let words = if words.trim().is_empty() { Self::DEFAULT_WORDS } else { words.trim() };
        let output = shorten_output(output.trim_end());
        Self { words: words.into(), test: one_line(test), output, files, trace: String::new() }
    }

    /// Adds the summary of the test's trace.
    #[must_use]
    pub fn with_trace(self, summary: &str) -> Self {
        Self { trace: summary[..summary.floor_char_boundary(MAX_TRACE_BYTES)].trim_end().into(), ..self }
    }

    /// Parses a message. Returns `None` if it isn't about a failed test.
    pub fn parse(message: &str) -> Option<Self> {
        let (words, rest) = message.split_once(&format!("\n{TEST_HEADING}"))?;
        let (test, output, mut rest) = parse_section(rest)?;
        let mut files = Vec::new();
        while let Some((name, text, after)) = rest.trim_start().strip_prefix(FILE_HEADING).and_then(parse_section) {
            files.push(SourceFile { name: name.into(), text: text.into() });
            rest = after;
        }

        let section = rest.trim_start().strip_prefix(TRACE_HEADING).and_then(parse_section);
        let (_, trace, rest) = section.unwrap_or(("", "", rest));
        let words = format!("{}\n{}", words.trim(), rest.trim()).trim().to_owned();
        Some(Self { words, test: test.into(), output: output.into(), files, trace: String::new() }.with_trace(trace))
    }

    /// Explains the test's failure with this crate's rules, without a language model.
    pub fn diagnose(&self) -> Diagnosis {
        Diagnosis { trace: self.trace.clone(), ..diagnose(&self.output, &self.files) }
    }
}

impl fmt::Display for TestQuestion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words)?;
        let files = self.files.iter().map(|file| (FILE_HEADING, &*file.name, &file.text));
        let trace = (!self.trace.is_empty()).then_some((TRACE_HEADING, TRACE_TITLE, &self.trace));
        for (heading, name, text) in [(TEST_HEADING, &*self.test, &self.output)].into_iter().chain(files).chain(trace) {
            let fence = "`".repeat(longest_backtick_run(text).max(2) + 1);
            write!(f, "\n\n{heading}{name}\n\n{fence}\n{text}\n{fence}")?;
        }
        Ok(())
    }
}

/// Parses one section of a message, starting just after `### Test: ` or `### File: `. Returns the name in the heading,
/// the content of the code block below it, and the remaining text.
fn parse_section(text: &str) -> Option<(&str, &str, &str)> {
    let (name, rest) = text.split_once("\n\n")?;
    let (fence, rest) = rest.split_once('\n').filter(|(fence, _)| fence.starts_with("```"))?;
    let (content, rest) = rest.split_once(&format!("\n{fence}"))?;
    Some((name, content, rest))
}

fn one_line(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Keeps the start and the end of a long output. A difference is usually near the start, and an error at the end.
fn shorten_output(output: &str) -> String {
    if output.len() <= MAX_OUTPUT_BYTES {
        return output.into();
    }
    let half = MAX_OUTPUT_BYTES / 2;
    let (start, end) = (output.floor_char_boundary(half), output.floor_char_boundary(output.len() - half));
    format!("{}\n…\n{}", &output[..start], &output[end..])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(name: &str, text: &str) -> SourceFile {
        SourceFile { name: name.into(), text: text.into() }
    }

    #[test]
    fn question_round_trips_through_markdown() {
        let files = [file("a.py", "\ns = '''\n```\n### File: b\n'''\n"), file("empty.py", "")];
        let question = TestQuestion::new("", "one\ntwo", "", &files);
        assert_eq!(question.files.len(), 2);
        let traced = question.clone().with_trace("line 2: s = '```'");
        assert_eq!(TestQuestion::parse(&traced.to_string()), Some(traced));
        assert_eq!(TestQuestion::parse(&question.to_string()), Some(question));
        assert_eq!(TestQuestion::parse("Why?\n```\nprint(1)\n```"), None);
    }

    #[test]
    fn only_relevant_files_are_sent() {
        let files = [file("notes.txt", "private"), file("a.py", "print(x)")];
        let output = "  File \"a.py\", line 1\nNameError: name 'x' is not defined";
        assert_eq!(TestQuestion::new("", "t", output, &files).files, files[1..]);
        let missing = TestQuestion::new("", "t", "python3: can't open file 'b.py': [Errno 2]", &files);
        assert_eq!(missing.files, [file("notes.txt", ""), file("a.py", "")]);
    }

    #[test]
    #[ignore = "slow"]
    fn large_submission_fits_in_message() {
        let files = vec![file("a.py", &"é\n".repeat(MAX_CODE_BYTES / 2)); MAX_FILES + 2];
        assert!(TestQuestion::new("", "t", &"é".repeat(50_000), &files).to_string().len() < 32 * 1024);
    }
}
