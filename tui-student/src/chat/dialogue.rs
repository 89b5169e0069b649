//! One chat's thread: its messages, the answer that is arriving, and its practice questions.

use std::cell::Cell;

use lectern_client::merge_citations;
use lectern_diagnosis::TestQuestion;
use lectern_frontend::features::messages::threads::ThreadMessages;
use lectern_proto::v1;
use lectern_proto::v1::ask_event::Event;
use lectern_tui_kit::operation::Live;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::discussion::{Conversation, PendingAnswer, TutorUpdate};
use lectern_tui_kit::shared::{discussion, material};
use lectern_tui_kit::subject::{FailedTest, Subject};

use super::discuss;
use super::quiz::Quiz;
use crate::app::program::Student;
use crate::checks::failed_test::visible_output;

#[derive(Default)]
pub(super) struct Dialogue {
    pub thread: v1::Thread,
    pub conversation: Live<ThreadMessages>,
    pub answer: PendingAnswer,
    pub quiz: Quiz,
    /// The topic of the last answer or practice question.
    pub topic: Option<v1::TopicMastery>,
    /// Set when a quotation arrives. It comes all at once with its best part first, so the next frame shows its start.
    pub shows_start: Cell<bool>,
    /// The slug of the assignment whose code the tutor could use, or empty.
    pub wants_code_of: String,
    /// The failed test that the chat began with.
    test: Option<TestQuestion>,
    sources_opened: usize,
}

impl Dialogue {
    pub fn new(thread: v1::Thread, test: Option<TestQuestion>) -> Self {
        Self { conversation: Live::new(ThreadMessages::of(&thread)), thread, test, ..Self::default() }
    }

    /// Returns true if the tutor has seen this result. Another result means that the code has changed.
    pub fn is_about(&self, failed: &FailedTest) -> bool {
        self.test.as_ref().is_some_and(|sent| {
            let current = TestQuestion::new("", &failed.test.name, &visible_output(&failed.test, &failed.report), &[]);
            (&sent.test, &sent.output) == (&current.test, &current.output)
        })
    }

    pub fn is_busy(&self) -> bool {
        self.answer.is_active() || self.quiz.is_busy()
    }

    pub fn is_with_staff(&self) -> bool {
        self.conversation.value().is_some_and(|it| it.thread.asked_of() != v1::AskedOf::Tutor)
    }

    pub fn messages(&self) -> &[v1::ThreadMessage] {
        self.conversation.value().map_or(&[], |it| it.messages.as_slice())
    }

    /// Returns the tutor's answer, if it is the last message and the student can respond to it.
    pub fn last_answer(&self) -> Option<&v1::TutorAnswer> {
        if self.is_busy() || self.is_with_staff() {
            return None;
        }
        self.messages().last().filter(|message| !message.held)?.tutor.as_ref()
    }

    /// Returns true if the chat is about an assignment, so that there can be a next hint.
    pub fn has_hints(&self) -> bool {
        let is_limited = self.last_answer().is_some_and(|it| !matches!(it.level.as_str(), "" | "full_explanation"));
        is_limited || !self.thread.assignment_slug.is_empty()
    }

    /// Returns the latest sources that have a page.
    pub fn sources(&self) -> Vec<v1::Citation> {
        let mut answers = self.messages().iter().rev().filter_map(|message| message.tutor.as_ref());
        let mut sources =
            answers.find(|it| !it.citations.is_empty()).map_or_default(|it| merge_citations(&it.citations));
        sources.retain(|citation| !citation.pages.is_empty());
        sources
    }

    pub fn open_source(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(source) = self.sources().into_iter().cycle().nth(self.sources_opened) else { return };
        self.sources_opened += 1;
        material::open_citation(&self.thread.course_slug, &source, cx);
    }

    /// Asks the tutor to answer the last message, if it needs an answer.
    pub fn ask_tutor(&mut self, retry: bool, beside: &Subject, cx: &mut Cx<'_, Student>) {
        if retry {
            self.conversation.reload();
        }
        if let Some(request) = self.conversation.value().and_then(|it| self.answer.ask(it, retry)) {
            let reading = beside.reading.as_ref().map(|(_, page)| page.clone());
            self.answer.start(cx.request(discuss(discussion::Effect::AskTutor(v1::AskRequest { reading, ..request }))));
        }
    }

    /// Takes the answers that have arrived. Returns true if the student's levels have changed.
    pub fn answered(&mut self, beside: &Subject, cx: &mut Cx<'_, Student>) -> bool {
        if self.conversation.arrived().is_some() {
            self.ask_tutor(false, beside, cx);
        }
        self.quiz.take_question(cx);
        let Some(topics) = self.quiz.take_result(cx) else { return false };
        self.topic = topics.into_iter().next().or(self.topic.take());
        true
    }

    pub fn on_tutor_update(&mut self, request: RequestId, update: TutorUpdate, cx: &mut Cx<'_, Student>) {
        if self.answer.apply(request, update.clone())
            && let TutorUpdate::Event(Event::Done(done)) = update
        {
            self.on_answer(done, cx);
        }
    }

    fn on_answer(&mut self, done: v1::AnswerDone, cx: &mut Cx<'_, Student>) {
        self.sources_opened = 0;
        self.topic = done.topic;
        self.wants_code_of = done.wants_code_of;
        self.shows_start.set(
            done.answer
                .as_ref()
                .is_some_and(|it| matches!(it.end(), v1::TutorEnd::Quoted | v1::TutorEnd::NothingFound)),
        );
        if let Some(practice) = done.practice {
            self.quiz.start(practice, done.message, cx);
        }
        // Show the answer at once, so that it doesn't vanish until the thread is reloaded.
        if let Some(Conversation { messages, .. }) = self.conversation.value_mut()
            && messages.iter().all(|message| message.number != done.message)
        {
            let tutor = Some(done.answer.unwrap_or_default());
            messages.push(v1::ThreadMessage {
                number: done.message,
                body: done.body,
                held: done.held,
                tutor,
                ..Default::default()
            });
        }
        cx.mark_seen(v1::MarkReadRequest {
            course: self.thread.course_slug.clone(),
            thread_number: self.thread.number,
            through_message: done.message,
            ..Default::default()
        });
    }
}
