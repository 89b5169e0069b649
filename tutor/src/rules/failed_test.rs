//! Questions about a failed test: the rules' diagnosis, what the model reads, and what it may repeat.
//!
//! The test's output, the student's code and its trace are read from the thread, where `lectern-student` posted them.
//! The tutor never reads submitted files itself.

use std::fmt::Write as _;

use lectern_diagnosis::{SourceFile, TestQuestion};
use lectern_proto::fingerprint::Fingerprint;

use super::context::QuestionContext;
use super::intent;
use crate::answer::leaks::{Guard, Subject};
use crate::answer::policy::Level;
use crate::model::budget::truncate;
use crate::model::request::Turn;

/// The most that the model reads of an output in which the rules found nothing.
const MAX_OUTPUT_BYTES: usize = 600;

/// Returns the student's latest question about a failed test, if the thread has one.
pub(crate) fn latest(asked: &QuestionContext) -> Option<TestQuestion> {
    asked.student_messages().find_map(TestQuestion::parse)
}

/// Returns true for a general question. A student can ask about anything while a failed test is selected.
pub(crate) fn is_aside(words: &str) -> bool {
    intent::is_general_question(words) && !intent::has_phrase(words, "test,fail,wrong,here,line,get,expected")
}

/// Returns the rules' diagnosis, if the latest message brings a failed test and asks about it.
pub(crate) fn diagnosis(asked: &QuestionContext) -> Option<String> {
    TestQuestion::parse(&asked.text).filter(|test| !is_aside(&test.words)).map(|test| test.diagnose().to_string())
}

/// Describes the failure for the model: what went wrong, and what the code did.
pub(crate) fn evidence(test: &TestQuestion) -> String {
    let diagnosis = test.diagnose();
    let mut lines = vec![diagnosis.summary.clone()];
    if diagnosis.evidence.is_empty() {
        lines.push(truncate(&test.output, MAX_OUTPUT_BYTES).0.into());
    }
    // A model can't tell what a caret points at.
    lines.extend(diagnosis.evidence.iter().filter(|line| !line.trim_matches([' ', '^', '~']).is_empty()).cloned());

    // A model repeats a guess as if it were a fact.
    if test.trace.is_empty() || !diagnosis.is_guess() {
        lines.push(diagnosis.explanation.clone());
    }
    if !test.trace.is_empty() {
        lines.push(format!("When it ran:\n{}", test.trace));
    }
    lines.retain(|line| !line.is_empty());
    lines.join("\n")
}

/// Returns the student's files with line numbers, in at most `max_bytes`. Long files are cut down to the lines around
/// the one that the rules suspect.
pub(crate) fn numbered_code(test: &TestQuestion, max_bytes: usize) -> String {
    let diagnosis = test.diagnose();
    let suspect = diagnosis.lines.first();
    let mut files: Vec<&SourceFile> = test.files.iter().collect();
    files.sort_by_key(|file| suspect.is_none_or(|line| line.file != file.name));

    let mut code = String::new();
    for file in files {
        let centre = suspect.filter(|line| line.file == file.name).map_or(1, |line| line.number);
        code += &numbered(file, centre, max_bytes.saturating_sub(code.len()));
    }
    code
}

/// Returns a file's name and its lines that aren't blank, in at most `max_bytes`. Keeps those nearest to `centre`.
fn numbered(file: &SourceFile, centre: usize, max_bytes: usize) -> String {
    let Some(mut room) = max_bytes.checked_sub(file.name.len() + 1) else { return String::new() };
    let mut lines: Vec<(usize, &str)> = (1..).zip(file.text.lines()).filter(|(_, it)| !it.trim().is_empty()).collect();
    lines.sort_by_key(|(number, _)| number.abs_diff(centre));
    lines.retain(|(number, line)| {
        let rest = room.checked_sub(format!("{number}: {line}\n").len());
        rest.inspect(|rest| room = *rest).is_some()
    });
    lines.sort_unstable();

    let mut text = format!("{}\n", file.name);
    for (number, line) in lines {
        // Writing to a string can't fail.
        let _ = writeln!(text, "{number}: {line}");
    }
    text
}

/// Builds the check that stops the model from giving away the solution. The model may still repeat the student's own
/// code, its line numbers, the test's output and the trace.
pub(crate) fn guard(asked: &QuestionContext, test: &TestQuestion, level: Level, fingerprint: Fingerprint) -> Guard {
    let since_test = asked.history.iter().rev().take_while(|turn| TestQuestion::parse(turn.text()).is_none());
    let mut known = vec![Turn::Student(test.to_string()), Turn::Student(numbered_code(test, usize::MAX))];
    let mut message = test.words.as_str();
    if TestQuestion::parse(&asked.text).is_none() {
        known.extend_from_slice(&asked.history[asked.history.len() - since_test.count()..]);
        message = &asked.text;
    }

    let task = &asked.assignment_text().unwrap_or_default();
    Subject { task, history: &known, message, is_program: true, ..Subject::default() }.guard(fingerprint, level)
}

#[cfg(test)]
mod tests {
    use super::super::context::tests::empty_question;
    use super::*;
    use crate::answer::leaks::Verdict;

    fn question() -> TestQuestion {
        let text = "m = int(input())\nh = m // 60\nprint(h, 'h')".into();
        TestQuestion::new("", "a day", "Expected:\n0 h\nActual:\n24 h", &[SourceFile { name: "a.py".into(), text }])
    }

    #[test]
    fn follow_up_question_reuses_original_code_and_test() {
        let history = vec![Turn::Student(question().to_string()), Turn::Tutor("Look at line 2.".into())];
        let asked = QuestionContext { history, text: "How?".into(), ..empty_question() };
        assert_eq!((latest(&asked), diagnosis(&asked)), (Some(question()), None));
        assert_eq!(latest(&QuestionContext { text: "Why?".into(), ..empty_question() }), None);
    }

    #[test]
    fn long_file_keeps_lines_around_error() {
        let code = format!("{}print(oops)\n{}", "a = 1\n".repeat(150), "b = 2\n".repeat(150));
        let files = [SourceFile { name: "a.py".into(), text: code }];
        let test = TestQuestion::new("", "t", "  File \"a.py\", line 151\nNameError: name 'oops'", &files);
        assert_eq!(numbered_code(&test, 45), "a.py\n150: a = 1\n151: print(oops)\n152: b = 2\n");
    }

    #[test]
    fn new_code_is_allowed_only_in_full_explanations() {
        let test = question().with_trace("line 2: h = 24");
        let asked = QuestionContext { text: test.to_string(), ..empty_question() };
        for level in Level::ALL {
            let guard = guard(&asked, &test, level, Fingerprint::default());
            assert_eq!(guard.check("In line 2, `h = 24`."), Verdict::Fine);
            assert_eq!(guard.check("What does `h = m // 60` in line 2 count?"), Verdict::Fine);
            for leak in ["```python\nh = m // 60 % 24\n```", "Use `m // 60 % 24`.", "Write h = h % 24 below."] {
                assert_eq!(guard.check(leak) == Verdict::Fine, level == Level::FullExplanation, "{level:?}: {leak}");
            }
        }
    }
}
