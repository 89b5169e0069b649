//! Decides whether the model may answer a question.
//!
//! The student's records need no model. And on open work, a model that explains a diagnosis gives the method away in
//! words. So the diagnosis comes first and alone, and the model waits until the student asks for more.

use lectern_client::v1::{TutorAnswer, TutorEnd};
use lectern_diagnosis::{TestQuestion, explain_error};

use super::fallback::{Fallback, by_rules};
use crate::answer::policy::Level;
use crate::rules::context::QuestionContext;
use crate::rules::{failed_test, intent, own_work, situation};

const ONLY_HINTS: &str = "On graded work, the tutor only gives hints. Try the last one, or ask for the next hint. \
    For another subject, start a new chat.";

/// Returns the answer if the model must not give it.
pub(super) fn instead_of_model(fallback: &Fallback<'_>, level: Level) -> Option<(String, TutorAnswer)> {
    let asked = fallback.asked;
    if asked.says(intent::is_small_talk) || asked.pick.is_some() {
        return None;
    }

    let is_open_work = level != Level::FullExplanation;
    if asks_for_more(asked) {
        return if is_open_work { first_diagnosis(asked).map(by_rules) } else { None };
    }
    if let Some(text) = situation::from_records(asked).filter(|text| asked.is_new(text)) {
        return Some(by_rules(text));
    }
    if is_open_work { diagnosis_of_open_work(fallback) } else { None }
}

/// Returns true for a request like "next hint" or "simpler". New code is diagnosed first, whatever words it comes with.
fn asks_for_more(asked: &QuestionContext) -> bool {
    let is_request = asked.says(intent::wants_hint) || asked.says(intent::only_steers);
    is_request && TestQuestion::parse(&asked.text).is_none()
}

/// Returns the diagnosis of the student's failed tests, unless the chat has already dealt with one of them.
fn first_diagnosis(asked: &QuestionContext) -> Option<String> {
    let assignment = asked.assignment.as_ref()?;
    let failures = own_work::failures(asked, assignment);
    let is_diagnosed =
        failed_test::latest(asked).is_some() || failures.iter().any(|it| !asked.is_new(&it.to_markdown()));
    if failures.is_empty() || is_diagnosed {
        return None;
    }
    Some(own_work::explain_tests(asked, assignment))
}

/// Returns the diagnosis if there is one, or what takes its place once the student has had it.
fn diagnosis_of_open_work(fallback: &Fallback<'_>) -> Option<(String, TutorAnswer)> {
    let asked = fallback.asked;
    let has_own_answer = failed_test::diagnosis(asked).is_some()
        || own_work::tests_asked_about(asked, asked.in_english(&asked.text)).is_some()
        || explain_error(&asked.text).is_some()
        || situation::wants_solution(asked);
    if has_own_answer {
        return Some(fallback.answer());
    }

    let failing = asked.assignment.as_ref().filter(|it| own_work::has_failed_tests(asked, it));
    let diagnosis = match failed_test::latest(asked) {
        Some(test) => test.diagnose().to_string(),
        None => own_work::explain_tests(asked, failing?),
    };

    // Words can't tell "what is a pointer?" from "what do I change?". So such a question only gets what the course or
    // the task says.
    let question = asked.latest_question();
    let asks_for_rules = intent::asks_for_rules(&question);
    let may_be_general = asks_for_rules || failed_test::is_aside(&question);
    if may_be_general {
        let (body, answer) = fallback.answer();
        if answer.end() == TutorEnd::Quoted && (asks_for_rules || !answer.citations.is_empty()) {
            return Some((body, answer));
        }
    }

    Some(by_rules(if !asked.is_new(&diagnosis) {
        ONLY_HINTS.into()
    } else if may_be_general {
        format!("{diagnosis}\n\n{ONLY_HINTS}")
    } else {
        diagnosis
    }))
}
