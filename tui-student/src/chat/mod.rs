//! The chat with the tutor, which docks beside any screen.
//!
//! A chat is a private thread. A thread belongs to one course and assignment, so a message that is typed beside another
//! one starts a new chat.

mod dialogue;
pub mod keys;
mod quiz;
#[cfg(test)]
mod tests;
mod view;

use std::ffi::OsString;

use dialogue::Dialogue;
use lectern_diagnosis::TestQuestion;
use lectern_frontend::features::messages::tutor::wishes;
use lectern_proto::v1;
use lectern_proto::v1::AskedOf;
use lectern_tui_kit::action::{Action, PAGE_DOWN, PAGE_UP};
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, KitWork, Screen, Tone, Unsaved, UserInput};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion;
use lectern_tui_kit::shared::discussion::ChangeResult;
use lectern_tui_kit::subject::{FailedTest, Subject};
use lectern_tui_kit::widgets::Part as _;
use lectern_tui_kit::widgets::editor::Editor;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;

use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model};
use crate::app::open;
use crate::app::program::Student;
use crate::chat::keys::{
    CHAT_CODE, CHAT_COURSE, CHAT_DEEPER, CHAT_DOWN, CHAT_HINT, CHAT_NEW, CHAT_PERSON, CHAT_QUEUE, CHAT_QUIZ,
    CHAT_SCOPE, CHAT_SEND, CHAT_SETUP, CHAT_SIMPLER, CHAT_SOURCE, CHAT_UP,
};
use crate::checks::TestResults;
use crate::checks::failed_test::{describe_sending, to_request, visible_output};
use crate::checks::trace::{Traced, TracedTest};
use crate::practice::{PracticeSettings, Topics};

const MAX_MESSAGE_BYTES: usize = 32 * 1024;

/// The docked chat.
pub struct Chat {
    /// What the next message is about.
    subject: Subject,
    /// Whether the subject comes from the screen beside the chat. Otherwise the student can choose the course.
    is_subject_shown: bool,
    dialogue: Option<Dialogue>,
    levels: Vec<v1::TopicMastery>,
    levels_request: Ticket<Vec<v1::TopicMastery>>,
    /// Whether "quiz me" would find a question, once the server has said so.
    has_practice: Option<bool>,
    practice_request: Ticket<v1::ListMasteryResponse>,
    input: Editor,
    sending: Mutation<discussion::Change>,
    /// The test results that are being read, to find the failed test whose code the student wants to share.
    finding_test: Option<(Ticket<Option<v1::Check>>, AssignmentRef)>,
    /// The failed test whose files are being read for the typed message.
    attaching: Option<(Ticket<Traced>, FailedTest)>,
    /// What waits for the student's confirmation: a question with their code, or sending the chat to the staff.
    unconfirmed: Option<(RequestId, discussion::Change)>,
    scroll: Scroll,
    /// The configuration file of the demo's tutor. `None` outside the demo.
    demo_tutor: Option<OsString>,
}

fn discuss(effect: discussion::Effect) -> Effect {
    Effect::Shared(shared::Effect::Discussion(effect))
}

impl Chat {
    pub fn new(demo_tutor: Option<OsString>) -> Self {
        Self {
            subject: Subject::default(),
            is_subject_shown: false,
            dialogue: None,
            has_practice: None,
            practice_request: Ticket::default(),
            levels: Vec::new(),
            levels_request: Ticket::default(),
            input: Editor::new("").max_bytes(MAX_MESSAGE_BYTES),
            sending: Mutation::default(),
            attaching: None,
            finding_test: None,
            demo_tutor,
            unconfirmed: None,
            scroll: Scroll::default(),
        }
    }

    /// Returns the dialogue, if the next message continues it.
    fn continued(&self) -> Option<&Dialogue> {
        self.dialogue.as_ref().filter(|dialogue| {
            dialogue.thread.course_slug == self.subject.course
                && (!self.is_subject_shown || dialogue.thread.assignment_slug == self.subject.assignment)
                && self.subject.failed_test.as_ref().is_none_or(|failed| dialogue.is_about(failed))
        })
    }

    /// Returns the write that posts the typed text.
    fn post(&self) -> discussion::Change {
        let course = self.subject.course.clone();
        let body = self.input.text();
        match self.continued() {
            Some(dialogue) => {
                discussion::Change::Reply(v1::ReplyThreadRequest { course, number: dialogue.thread.number, body })
            }
            None => discussion::Change::Ask(v1::CreateThreadRequest {
                course,
                assignment: self.subject.assignment.clone(),
                title: lectern_frontend::features::messages::tutor::title(&body),
                body,
                visibility: v1::ThreadVisibility::Private.into(),
                asked_of: AskedOf::Tutor.into(),
                ..Default::default()
            }),
        }
    }

    fn enter(&mut self, cx: &mut Cx<'_, Student>) {
        let typed = self.input.text();
        let help_request = self.continued().and_then(|dialogue| dialogue.quiz.help_request(&typed));
        self.scroll.to_end();
        if typed.trim().is_empty() {
            if let Some(dialogue) = &mut self.dialogue {
                dialogue.ask_tutor(true, &self.subject, cx);
            }
        } else if let Some(why) = self.input.too_long() {
            cx.toast(Tone::Bad, why);
        } else if self.dialogue.as_mut().is_some_and(|dialogue| dialogue.quiz.answer(typed.trim(), cx)) {
            self.input.set_text("");
        } else if let Some(failed) = self.subject.failed_test.clone().filter(|_| self.continued().is_none()) {
            self.attaching = Some((cx.fetch(TracedTest::for_question(&failed)), failed));
        } else {
            if let Some(text) = help_request {
                self.input.set_text(&text);
            }
            self.send(self.post(), cx);
        }
    }

    /// Sends one of the [`wishes`] as the next message.
    fn steer(&mut self, wish: &str, cx: &mut Cx<'_, Student>) {
        let Some(dialogue) = &mut self.dialogue else { return };
        // The tutor can only read the thread, so it needs the practice question that the wish is about.
        let body = match dialogue.quiz.open.take().and_then(|open| open.question) {
            Some(question) if wish != wishes::QUIZ => format!("{wish}\n\n{}", question.prompt),
            _ => wish.to_owned(),
        };
        let request = v1::ReplyThreadRequest {
            course: dialogue.thread.course_slug.clone(),
            number: dialogue.thread.number,
            body,
        };

        self.scroll.to_end();
        self.send(discussion::Change::Reply(request), cx);
    }

    /// Starts reading the files of the first failed test, once the results have arrived.
    fn find_failed_test(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(results) = self.finding_test.as_mut().and_then(|(ticket, _)| ticket.take()) else { return };
        let Some((_, assignment_ref)) = self.finding_test.take() else { return };
        let check = match results {
            Ok(check) => check.unwrap_or_default(),
            Err(failure) => return cx.toast(Tone::Bad, failure.sentence()),
        };

        let report = check.report.unwrap_or_default();
        let Some(test) = report.tests.iter().find(|test| !test.passed).cloned() else {
            return cx.toast(Tone::Plain, "Your latest attempt has no failed test.");
        };
        let failed = FailedTest { assignment_ref, attempt: check.attempt, folder: None, test, report };
        self.attaching = Some((cx.fetch(TracedTest::for_question(&failed)), failed));
    }

    /// Asks before the student's code is sent with their question.
    fn attach(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(traced) = self.attaching.as_mut().and_then(|(ticket, _)| ticket.take()) else { return };
        let Some((_, failed)) = self.attaching.take() else { return };
        let traced = match traced {
            Ok(traced) => traced,
            Err(failure) => return cx.toast(Tone::Bad, failure.sentence()),
        };
        let output = visible_output(&failed.test, &failed.report);
        let question = traced.question(&self.input.text(), &failed.test.name, &output);
        let confirmation = cx.confirm(Confirm {
            question: "Ask the tutor about this test?".into(),
            consequence: describe_sending(&question, AskedOf::Tutor),
            yes: "send".into(),
        });
        let request = to_request(&failed.assignment_ref, &question, AskedOf::Tutor);
        self.unconfirmed = Some((confirmation, discussion::Change::Ask(request)));
    }

    fn send(&mut self, change: discussion::Change, cx: &mut Cx<'_, Student>) {
        let key = self.sending.key(&change);
        let username = cx.model.account.username.clone();
        self.sending.start(cx.request(discuss(discussion::Effect::Change { username, key, change })));
        self.input.set_read_only(true);
    }

    fn on_sent(&mut self, request: RequestId, result: Result<ChangeResult, Failure>, cx: &mut Cx<'_, Student>) {
        let sent = self.sending.sent().map(|(_, change)| change.clone());
        self.input.set_read_only(false);
        match (sent, self.sending.finish(request, result)) {
            (_, None) => return cx.toast(Tone::Bad, self.sending.failure().map_or_default(Failure::sentence)),
            (Some(discussion::Change::Ask(asked)), Some(ChangeResult::Thread(thread))) => {
                cx.model.chat_course = asked.course;
                self.dialogue = Some(Dialogue::new(thread, TestQuestion::parse(&asked.body)));
                self.input.set_text("");
            }
            (Some(discussion::Change::HandOver(_)), _) => cx.toast(Tone::Good, "Sent to the staff."),
            // A key sent this message, so the typed text is still unsent.
            (Some(discussion::Change::Reply(reply)), _) if reply.body != self.input.text() => {}
            _ => self.input.set_text(""),
        }
        if let Some(dialogue) = &mut self.dialogue {
            dialogue.conversation.reload();
        }
    }

    /// Follows the answer as it grows, unless the student is reading further up.
    fn follow_end(&mut self) {
        if self.scroll.is_at_end() {
            self.scroll.to_end();
        }
    }

    fn load_levels(&mut self, cx: &mut Cx<'_, Student>) {
        if !self.subject.course.is_empty() {
            self.levels_request = cx.fetch(Topics(self.subject.course.clone()));
            self.practice_request = cx.fetch(PracticeSettings(self.subject.course.clone()));
        }
    }

    fn follow_subject(&mut self, subject: Option<Subject>, cx: &mut Cx<'_, Student>) {
        self.is_subject_shown = subject.is_some();
        let subject = subject.unwrap_or_else(|| {
            let chosen = cx.model.current_courses().min_by_key(|course| *course != cx.model.chat_course);
            Subject::course(chosen.unwrap_or_default())
        });
        let before = std::mem::replace(&mut self.subject, subject);
        if before.course != self.subject.course {
            self.has_practice = None;
            self.practice_request = Ticket::default();
            self.levels.clear();
            self.levels_request = Ticket::default();
            self.load_levels(cx);
        }
    }

    /// Adds a screen's message to what the student has typed.
    fn take_prepared_message(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(message) = cx.model.chat_message.take() else { return };
        let typed = self.input.text();
        if !typed.contains(&message) {
            self.input.set_text(format!("{typed}\n\n{message}").trim_start());
        }
    }

    fn on_answers(&mut self, cx: &mut Cx<'_, Student>) {
        self.follow_end();
        if let Some(Ok(settings)) = self.practice_request.take() {
            self.has_practice = Some(!settings.no_practice);
        }
        if let Some(Ok(levels)) = self.levels_request.take() {
            self.levels = levels;
        }
        self.find_failed_test(cx);
        self.attach(cx);
        if self.dialogue.as_mut().is_some_and(|dialogue| dialogue.answered(&self.subject, cx)) {
            self.load_levels(cx);
        }
    }
}

impl Screen<Student> for Chat {
    fn about(&self, _model: &Model) -> About {
        About::new(&CHAT_SCOPE, "tutor")
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Beside(subject) => {
                self.follow_subject(subject.cloned(), cx);
                self.take_prepared_message(cx);
            }
            Event::Answered => self.on_answers(cx),
            Event::Confirmed(confirmation) => {
                if let Some((_, change)) = self.unconfirmed.take_if(|(waiting, _)| *waiting == confirmation) {
                    self.send(change, cx);
                }
            }
            Event::Received(request, message) => {
                self.follow_end();
                let Message::Shared(shared::Message::Discussion(message)) = message else { return };
                match (message, &mut self.dialogue) {
                    (discussion::Message::Changed(result), _) => self.on_sent(request, result, cx),
                    (discussion::Message::Tutor(update), Some(dialogue)) => {
                        dialogue.on_tutor_update(request, update, cx);
                    }
                    _ => {}
                }
            }
            Event::Kit(_, answer) => {
                if let KitAnswer::Edited(Err(failure)) = answer {
                    cx.toast(Tone::Bad, failure.sentence());
                }
            }
            Event::Terminating => {
                if !self.input.is_empty() && !self.sending.is_under_way() {
                    let change = self.post();
                    let username = cx.model.account.username.clone();
                    cx.request(discuss(discussion::Effect::SaveDraft {
                        username,
                        key: self.sending.key(&change),
                        change,
                    }));
                }
            }
            _ => {}
        }
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let dialogue = self.dialogue.as_ref();
        let reason = match *action {
            CHAT_SEND if self.subject.course.is_empty() => "Join a course first.",
            CHAT_SEND | CHAT_PERSON | CHAT_NEW | CHAT_SIMPLER | CHAT_DEEPER | CHAT_HINT | CHAT_QUIZ | CHAT_CODE
                if self.sending.is_under_way() =>
            {
                "Still sending."
            }
            CHAT_SEND | CHAT_NEW if dialogue.is_some_and(Dialogue::is_busy) => "Wait for the tutor's answer.",
            CHAT_PERSON | CHAT_NEW if dialogue.is_none() => "Ask something first.",
            CHAT_PERSON if dialogue.is_some_and(Dialogue::is_with_staff) => "This chat was already sent to the staff.",
            CHAT_SOURCE if dialogue.is_none_or(|it| it.sources().is_empty()) => "The answer has no page to open.",
            CHAT_SIMPLER | CHAT_DEEPER | CHAT_HINT | CHAT_QUIZ | CHAT_CODE
                if dialogue.and_then(Dialogue::last_answer).is_none() =>
            {
                "Ask the tutor something first."
            }
            CHAT_QUIZ if self.has_practice == Some(false) => "This course has no practice questions yet.",
            CHAT_HINT if !dialogue.is_some_and(Dialogue::has_hints) => "Hints are for questions about an assignment.",
            CHAT_CODE if dialogue.is_none_or(|it| it.wants_code_of.is_empty()) => "Ask about your failed tests first.",
            CHAT_QUEUE => return model.no_help_queue(&self.subject.course),
            CHAT_SETUP if self.demo_tutor.is_none() => "This only works in the demo.",
            CHAT_COURSE if self.is_subject_shown => "The chat is about the course beside it.",
            CHAT_COURSE if model.current_courses().count() < 2 => "You have no other course.",
            _ => return None,
        };
        Some(reason.into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        self.dialogue.iter_mut().map(|dialogue| &mut dialogue.conversation as _).collect()
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, &mut self.dialogue) {
            (CHAT_SEND, _) => self.enter(cx),
            (CHAT_NEW, _) => self.dialogue = None,
            (CHAT_SOURCE, Some(dialogue)) => dialogue.open_source(cx),
            (CHAT_PERSON, Some(Dialogue { thread, .. })) => {
                let request = v1::AskInstructorRequest { course: thread.course_slug.clone(), number: thread.number };
                let confirmation = cx.confirm(Confirm {
                    question: "Send this chat to the staff?".into(),
                    consequence: "They are notified, and the tutor stops answering in this chat.".into(),
                    yes: "send".into(),
                });
                self.unconfirmed = Some((confirmation, discussion::Change::HandOver(request)));
            }
            (CHAT_SIMPLER, _) => self.steer(wishes::SIMPLER, cx),
            (CHAT_DEEPER, _) => self.steer(wishes::DEEPER, cx),
            (CHAT_HINT, _) => self.steer(wishes::NEXT_HINT, cx),
            (CHAT_QUIZ, _) => self.steer(wishes::QUIZ, cx),
            (CHAT_CODE, Some(dialogue)) => {
                let assignment = AssignmentRef::new(&dialogue.thread.course_slug, &dialogue.wants_code_of);
                self.finding_test = Some((cx.fetch(TestResults(assignment.clone())), assignment));
            }
            (CHAT_QUEUE, _) => {
                let mut subject = self.subject.clone();
                if let Some(dialogue) = self.continued() {
                    subject.assignment.clone_from(&dialogue.thread.assignment_slug);
                }
                open::help_queue(subject, cx);
            }
            (CHAT_SETUP, _) => {
                let arguments =
                    ["setup", "--pause", "--config"].map(OsString::from).into_iter().chain(self.demo_tutor.clone());
                cx.kit(KitWork::Run("lectern-tutor", arguments.collect()));
            }
            (CHAT_COURSE, _) => {
                let next = cx
                    .model
                    .current_courses()
                    .skip_while(|course| *course != self.subject.course)
                    .nth(1)
                    .map(str::to_owned);
                cx.model.chat_course = next.unwrap_or_default();
            }
            (CHAT_UP, _) => return self.scroll.act(&PAGE_UP),
            (CHAT_DOWN, _) => return self.scroll.act(&PAGE_DOWN),
            _ => return false,
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        true
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        match input {
            UserInput::Key(key) => {
                self.input.key(key);
                if let Some(copied) = self.input.take_copied() {
                    cx.kit(KitWork::Copy(copied));
                }
            }
            UserInput::Paste(text) => {
                self.input.paste(text);
            }
            UserInput::Mouse(event) => {
                if !self.scroll.mouse(event).was_used() {
                    self.input.mouse(event);
                }
            }
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        (!self.input.is_empty()).then(|| self.sending.unsaved("your message to the tutor"))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        view::draw(self, model, area, canvas);
    }
}
