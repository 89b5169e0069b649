//! Collects the staff's answers in public threads, so that the tutor can search them.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{ThreadMessageRecord, ThreadRecord};
use lectern_proto::v1;

use super::exam_guard::ExamGuard;
use crate::access::prelude::*;

/// The maximum number of threads to search for answers, starting with the course's newest.
const MAX_THREADS: usize = 2_000;
/// The number of messages that are read from the start of a thread.
const MAX_MESSAGES: usize = 20;
const MAX_ANSWERS: usize = 300;
const MAX_TOTAL_BYTES: usize = 512 * 1024;
const MAX_QUESTION_BYTES: usize = 240;

/// Returns the staff's answers in the threads that the whole course can read, newest first. Skips a thread about an
/// assignment unless the assignment is among `assignments` and has opened.
pub(crate) fn for_tutor(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[v1::Assignment],
) -> Result<Vec<v1::StaffAnswer>> {
    let open: BTreeSet<&str> =
        assignments.iter().filter(|it| !it.content_hidden).map(|it| it.assignment_id.as_str()).collect();
    let guard = ExamGuard::for_course(view, access)?;
    let is_searchable = |thread: &ThreadRecord| {
        guard.is_public(thread)
            && thread.message_count > 1
            && (thread.assignment_id.is_empty() || open.contains(thread.assignment_id.as_str()))
    };
    let threads = super::newest_threads(view.store, access.course.id(), MAX_THREADS)?;
    let (mut answers, mut remaining_bytes) = (Vec::new(), MAX_TOTAL_BYTES);
    for thread in threads.into_iter().filter(is_searchable) {
        let Some(answer) = read(view.store, &thread)? else { continue };
        let Some(rest) = remaining_bytes.checked_sub(answer.answer.len()) else { continue };
        remaining_bytes = rest;
        answers.push(answer);
        if answers.len() == MAX_ANSWERS {
            break;
        }
    }
    Ok(answers)
}

/// Returns a thread's question with the answers that staff wrote or endorsed. Returns `None` if there is no such
/// answer, or if the question is hidden.
fn read(store: &dyn Store, thread: &ThreadRecord) -> StoreResult<Option<v1::StaffAnswer>> {
    let rows = store.scan(tables::ThreadMessages, &*thread.thread_id, MAX_MESSAGES)?;
    let mut messages = rows.into_iter();
    let is_shown = |message: &ThreadMessageRecord| message.hidden_by_user_id.is_empty() && !message.held;
    let Some(first) = messages.next().filter(is_shown) else { return Ok(None) };
    // If staff published this thread as a question and answer, only endorsed messages count. This lets staff withdraw
    // the answer by removing its endorsement.
    let is_answer = |message: &ThreadMessageRecord| {
        !message.endorsed_by_user_id.is_empty() || (message.from_staff && !thread.published)
    };
    let answers: Vec<String> = messages.filter(is_shown).filter(is_answer).map(|message| message.body).collect();
    if answers.is_empty() {
        return Ok(None);
    }
    let question =
        if first.body.contains(&thread.title) { first.body } else { format!("{} – {}", thread.title, first.body) };
    let mut question = question.split_whitespace().collect::<Vec<_>>().join(" ");
    if question.len() > MAX_QUESTION_BYTES {
        question.truncate(question.floor_char_boundary(MAX_QUESTION_BYTES));
        question.push('…');
    }
    Ok(Some(v1::StaffAnswer { number: thread.number, question, answer: answers.join("\n\n") }))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::ThreadVisibility;

    use super::*;
    use crate::fixture::{Class, cs101};

    fn ask(class: &mut Class, who: &str, request: v1::CreateThreadRequest) -> u64 {
        let (title, body) = ("Is 0 even?".into(), "I am\nnot sure.".into());
        let request = v1::CreateThreadRequest { course: "cs101".into(), title, body, ..request };
        class.send(who, request).unwrap().thread.unwrap().number
    }

    fn public(assignment: &str) -> v1::CreateThreadRequest {
        let visibility = ThreadVisibility::Course.into();
        v1::CreateThreadRequest { assignment: assignment.into(), visibility, ..Default::default() }
    }

    /// Returns a class in which thread 1 is Ada's question to the tutor.
    fn class() -> Class {
        let mut class = Class::new();
        ask(&mut class, "ada", v1::CreateThreadRequest { asked_of: v1::AskedOf::Tutor.into(), ..Default::default() });
        class
    }

    fn answers(class: &Class) -> Vec<v1::StaffAnswer> {
        class.ask("ada", &v1::PrepareAnswerRequest { number: 1, ..cs101() }).unwrap().staff_answers
    }

    #[test]
    fn tutor_gets_only_public_staff_messages() {
        let mut class = class();
        let visibility = ThreadVisibility::Private.into();
        let private = ask(&mut class, "bob", v1::CreateThreadRequest { visibility, ..Default::default() });
        class.by("ines").reply(private, "Between us: yes.").unwrap();
        let number = ask(&mut class, "bob", public(""));
        class.by("ada").reply(number, "No.").unwrap();
        assert_eq!(answers(&class), []);
        class.by("ines").reply(number, "Yes.").unwrap();
        let question = "Is 0 even? – I am not sure.".into();
        assert_eq!(answers(&class), [v1::StaffAnswer { number, question, answer: "Yes.".into() }]);
    }

    #[test]
    fn tutor_does_not_get_hidden_messages() {
        for message in [1, 2] {
            let mut class = class();
            let number = ask(&mut class, "bob", public(""));
            class.by("ines").reply(number, "Yes.").unwrap();
            let hide = v1::HideMessageRequest { number, message, withdraw: false, reason: "wrong".into(), ..cs101() };
            class.send("ines", hide).unwrap();
            assert_eq!(answers(&class), [], "message {message}");
        }
    }

    #[test]
    fn tutor_gets_no_answers_about_unpublished_assignment() {
        let mut class = class();
        class.assignment("hw1", 10, |_| {});
        let number = ask(&mut class, "bob", public("hw1"));
        class.by("ines").reply(number, "Yes.").unwrap();
        assert_eq!(answers(&class).len(), 1);
        class.change_settings("hw1", |settings| settings.published = false);
        assert_eq!(answers(&class), []);
    }
}
