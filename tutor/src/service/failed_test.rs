//! Answers questions about a failed test: first with a rule-based diagnosis, then with the language model.
//!
//! The test's output and the student's code are read from the thread, where `lectern-student` posted them. The tutor
//! never reads submissions or tests, so it can't see a hidden test.

use lectern_client::v1;
use lectern_diagnosis::TestQuestion;
use lectern_fingerprint::Fingerprint;

use super::asker::QuestionContext;
use super::reply::Replier;
use crate::answer::Outcome;
use crate::instructions;
use crate::leaks::{Guard, Subject};
use crate::policy::Level;
use crate::queue::Ticket;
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
    /// Fails if this is a follow-up question and the model didn't answer, since repeating the rule-based diagnosis
    /// wouldn't help. The caller can then quote the course instead.
    pub async fn answer(
        &self,
        replier: &Replier<'_>,
        ticket: &mut Ticket,
    ) -> Result<(String, v1::TutorAnswer), Outcome> {
        let by_rules = if self.history.is_empty() { format!("{}\n\n", self.test.diagnose()) } else { String::new() };
        if !by_rules.is_empty() {
            replier.send_piece(by_rules.clone());
        }
        let prompt = TestPrompt {
            instructions: &instructions::for_failed_test(replier.level, replier.adaptation.style),
            assignment: &replier.asked.assignment_text().unwrap_or_default(),
            test: &self.test,
            history: &self.history,
            message: &self.message,
        };
        let guard = guard(&prompt, replier.level, replier.fingerprint.clone());
        match replier
            .ask_model(ticket, prompt.instructions, |model, estimate| prompt.build(model, estimate), guard)
            .await
        {
            Ok((text, answer)) => Ok((by_rules + &text, answer)),
            Err(Outcome::FellBack(_)) if !by_rules.is_empty() => {
                let style = lectern_diagnosis::RULES_STYLE.into();
                Ok((
                    by_rules + RULES_NOTE,
                    v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), style, ..Default::default() },
                ))
            }
            Err(outcome) => Err(outcome),
        }
    }
}

/// Builds the check that stops the model from giving away the solution. The model may still repeat the student's own
/// code, its line numbers and the test's output.
fn guard(prompt: &TestPrompt<'_>, level: Level, fingerprint: Fingerprint) -> Guard {
    let known =
        [prompt.history, &[Turn::Student(prompt.test.to_string()), Turn::Student(prompt.numbered_code())]].concat();
    let (task, message) = (prompt.assignment, prompt.message);
    let subject = Subject { task, history: &known, message, is_program: true, ..Subject::default() };
    subject.guard(fingerprint, level)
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
            let prompt = TestPrompt { instructions: "", assignment: "", test: &test, history: &[], message: "Fix it." };
            let guard = guard(&prompt, level, Fingerprint::default());
            assert_eq!(guard.check("What does `h = m // 60` in line 2 count?"), Verdict::Fine);
            for leak in ["```python\nh = m // 60 % 24\n```", "Use `m // 60 % 24`.", "Write h = h % 24 below."] {
                assert_eq!(guard.check(leak) == Verdict::Fine, level == Level::FullExplanation, "{level:?}: {leak}");
            }
        }
    }
}
