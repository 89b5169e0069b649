//! Answers questions about a failed test: first with a rule-based diagnosis, then with the language model.
//!
//! The test's output and the student's code are read from the thread, where `lectern-student` posted them. The tutor
//! never reads submissions or tests, so it can't see a hidden test.

use lectern_client::v1;
use lectern_diagnosis::TestQuestion;
use lectern_fingerprint::Fingerprint;

use super::asker::QuestionContext;
use super::compose::Composer;
use super::question::{EventSender, Shared, forward_event, report_cut_prompt};
use crate::answer::Outcome;
use crate::citations::Sources;
use crate::leaks::{Guard, Subject};
use crate::policy::Level;
use crate::queue::Ticket;
use crate::release::Release;
use crate::request::Turn;
use crate::test_prompt::TestPrompt;

/// The note appended to a rule-based diagnosis if the language model added nothing.
const RULES_NOTE: &str = "*This comes from fixed rules, not from the AI tutor.*";
/// The first sentence of the reply when the language model didn't answer a follow-up question, and the tutor searched
/// the course instead.
pub(super) const FOLLOW_UP_NOTE: &str =
    "The tutor can't say more about your code without its language model, so it searched the course for your words.";

/// The part of a discussion thread that starts at the student's latest question about a failed test.
#[derive(Debug, PartialEq)]
pub(super) struct TestThread {
    test: TestQuestion,
    /// The turns before `message`, starting with the original question about the test. Empty if `message` is that
    /// question.
    history: Vec<Turn>,
    /// The student's latest message.
    message: String,
}

impl TestThread {
    /// Finds the student's latest question about a failed test. Returns `None` if the thread has none.
    pub fn find(asked: &QuestionContext) -> Option<Self> {
        if let Some(test) = TestQuestion::parse(&asked.text) {
            return Some(Self { message: test.words.clone(), test, history: Vec::new() });
        }
        let (at, test) = asked.history.iter().enumerate().rev().find_map(|(at, turn)| match turn {
            Turn::Student(text) => Some((at, TestQuestion::parse(text)?)),
            Turn::Tutor(_) => None,
        })?;
        let history = [Turn::Student(test.words.clone())].into_iter().chain(asked.history[at + 1..].iter().cloned());
        Some(Self { history: history.collect(), test, message: asked.text.clone() })
    }

    /// Returns the answer's text and metadata.
    ///
    /// Returns `None` if this is a follow-up question and the model didn't answer, since repeating the rule-based
    /// diagnosis wouldn't help. The caller can then search the course instead.
    pub async fn answer(
        &self,
        shared: &Shared,
        asked: &QuestionContext,
        (level, fingerprint): (Level, Fingerprint),
        ticket: &mut Ticket,
        out: &EventSender,
    ) -> Option<(String, v1::TutorAnswer)> {
        let by_rules = if self.history.is_empty() { format!("{}\n\n", self.test.diagnose()) } else { String::new() };
        if !by_rules.is_empty() {
            let piece = v1::ask_event::Event::Piece(v1::AnswerPiece { text: by_rules.clone(), unverified: false });
            // Ignore a send error. It means that the student has disconnected, and the caller then drops this future.
            let _ = out.send(Ok(v1::AskEvent { event: Some(piece) }));
        }
        let assignment = asked.assignment_text().unwrap_or_default();
        let (history, message) = (&self.history, &self.message);
        let prompt = TestPrompt { level, assignment: &assignment, test: &self.test, history, message };
        let mut composer = Composer::default();
        // Don't stream an answer that the staff must approve first.
        let show_text = asked.mode != v1::TutorMode::Review;
        let outcome = match prompt.build(&shared.config.model(), &shared.tutor.estimate()) {
            Some(request) => {
                let release = Release::new(guard(&prompt, fingerprint), Sources::default());
                let mut show = |event| forward_event(&mut composer, event, show_text, out);
                shared.tutor.ask_model(ticket, &request, release, &mut show, report_cut_prompt).await
            }
            None => Outcome::FellBack(None),
        };
        let by_model = if matches!(outcome, Outcome::Answered(_)) { composer.compose(&outcome) } else { None };
        let (text, answer) = match by_model {
            Some((text, answer)) => {
                let (model, template_digest) = (shared.config.ollama.model.clone(), prompt.template_digest());
                (text, v1::TutorAnswer { model, template_digest, ..answer })
            }
            None if by_rules.is_empty() => return None,
            None => {
                let (end, style) = (v1::TutorEnd::Quoted.into(), lectern_diagnosis::RULES_STYLE.into());
                (RULES_NOTE.into(), v1::TutorAnswer { end, style, ..v1::TutorAnswer::default() })
            }
        };
        let answer = v1::TutorAnswer { level: level.name().into(), attempts: asked.attempts(), ..answer };
        Some((by_rules + &text, answer))
    }
}

/// Builds the check that stops the model from giving away the solution. The model may still repeat the student's own
/// code, its line numbers and the test's output.
fn guard(prompt: &TestPrompt<'_>, fingerprint: Fingerprint) -> Guard {
    let known = [Turn::Student(prompt.test.to_string()), Turn::Student(prompt.numbered_code())];
    let (task, message) = (prompt.assignment, prompt.message);
    let subject = Subject { task, history: &known, message, is_program: true, ..Subject::default() };
    subject.guard(fingerprint, prompt.level)
}

#[cfg(test)]
mod tests {
    use lectern_diagnosis::SourceFile;

    use super::super::asker::tests::empty_question;
    use super::*;
    use crate::leaks::Verdict;

    fn question() -> TestQuestion {
        let text = "m = int(input())\nh = m // 60\nprint(h, 'h')".into();
        TestQuestion::new("", "a day", "Expected:\n0 h\nActual:\n24 h", &[SourceFile { name: "a.py".into(), text }])
    }

    #[test]
    fn follow_up_question_reuses_original_code_and_test() {
        let history = vec![Turn::Student(question().to_string()), Turn::Tutor("Look at line 2.".into())];
        let thread = TestThread::find(&QuestionContext { history, text: "How?".into(), ..empty_question() }).unwrap();
        assert_eq!((thread.test, thread.history.len(), &*thread.message), (question(), 2, "How?"));
        assert_eq!(TestThread::find(&QuestionContext { text: "Why?".into(), ..empty_question() }), None);
    }

    #[test]
    fn new_code_is_allowed_only_in_full_explanations() {
        let test = question();
        for level in Level::ALL {
            let prompt = TestPrompt { level, assignment: "", test: &test, history: &[], message: "Fix it." };
            let guard = guard(&prompt, Fingerprint::default());
            assert_eq!(guard.check("What does `h = m // 60` in line 2 count?"), Verdict::Fine);
            for leak in ["```python\nh = m // 60 % 24\n```", "Use `m // 60 % 24`.", "Write h = h % 24 below."] {
                assert_eq!(guard.check(leak) == Verdict::Fine, level == Level::FullExplanation, "{level:?}: {leak}");
            }
        }
    }
}
