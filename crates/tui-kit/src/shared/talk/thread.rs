//! One thread: its messages, and an answer being written below them.

use std::marker::PhantomData;

use crossterm::event::{KeyEvent, MouseEvent};
use lectern_cli::published;
use lectern_client::cited_places;
use lectern_proto::v1;
use ratatui::layout::Rect;

use super::compose_drafts::ComposeDraft;
use super::moderation::{MODERATE, Moderation};
use super::tutor::{self, CITED, CORRECT, ENDORSE, HAND_OVER, PUBLISH, Watched, opens};
use super::{Conversation, Effect, Made, Message, Role, THREAD_SCOPE, Unsent, WriteScreen, messages};
use crate::action::{Action, BACK, Group, REFRESH, SEND, Scope};
use crate::listing::ListingScreen;
use crate::live_query::LiveQuery;
use crate::mutation::Mutation;
use crate::program::{Change, KitAnswer, Program, concerns};
use crate::remote::{Failure, RequestId};
use crate::render_context::Canvas;
use crate::screen::{Cx, KitWork, Screen, Tone, Unsaved};
use crate::shared::material::ReaderScreen;
use crate::shared::{self, Shares};
use crate::widgets::Outcome;
use crate::widgets::editor::Editor;
use crate::widgets::scroll::Scroll;
use crate::{placeholders, text};

/// Write an answer.
pub const REPLY: Action = Action::new("reply", &["r", "enter"], "answer", "Write an answer, or continue one.").in_bar();
/// Write it in the person's own editor.
pub const EDIT: Action =
    Action::new("edit", &["e", "alt-e"], "editor", "Write the answer in your own editor ($VISUAL, $EDITOR).")
        .in_bar()
        .in_text();
/// Resolve, or open again.
pub const RESOLVE: Action = Action::new(
    "resolve",
    &["x"],
    "resolve",
    "Close the thread as resolved, or reopen it. A regrade request is withdrawn.",
)
.in_bar();

/// The actions of a thread.
pub const THREAD: Group = Group {
    name: "thread",
    title: "A thread",
    actions: &[SEND, REPLY, EDIT, RESOLVE, CITED, HAND_OVER, ENDORSE, CORRECT, PUBLISH, MODERATE],
};

/// The largest message that is taken.
const MESSAGE_BYTES: usize = 64 * 1024;
/// Rows of the answer at most.
const ANSWER_ROWS: u16 = 9;

/// The thread.
pub struct ThreadScreen<P> {
    course: String,
    course_id: Option<String>,
    number: u64,
    role: Role,
    title: String,
    conversation: LiveQuery<Conversation>,
    scroll: Scroll,
    answer: Editor,
    writing: bool,
    sending: ComposeDraft,
    state: Mutation<i32>,
    /// The staff's correction of the tutor's question or answer.
    verdict: ComposeDraft,
    tutor: Watched,
    /// The answer of the tutor that is being corrected, as it was then, and the editor that was opened for it.
    correcting: Option<(RequestId, v1::ThreadMessage)>,
    /// A correction that the cluster has not taken, and of which answer: the editor opens with it again.
    unsent: Option<(u32, String)>,
    /// This machine is asked for a correction of that answer.
    recalling: Option<(RequestId, u32)>,
    /// The number of opened pages that were cited.
    cited: usize,
    /// The last message that was noted as read.
    marked: u32,
    program: PhantomData<fn() -> P>,
}

impl<P: Shares> ThreadScreen<P> {
    /// A thread that the list knows.
    pub fn new(thread: v1::Thread, course_id: Option<String>, role: Role) -> Self {
        let mut scroll = Scroll::default();
        scroll.to_end();
        Self {
            course: thread.course_slug,
            course_id,
            number: thread.number,
            role,
            title: thread.title,
            conversation: LiveQuery::default(),
            scroll,
            answer: Editor::new("").max_bytes(MESSAGE_BYTES).placeholder("Your answer (Markdown)"),
            writing: false,
            sending: ComposeDraft::default(),
            state: Mutation::default(),
            verdict: ComposeDraft::default(),
            tutor: Watched::default(),
            correcting: None,
            unsent: None,
            recalling: None,
            cited: 0,
            marked: 0,
            program: PhantomData,
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, P>) {
        let effect = Effect::Thread { course: self.course.clone(), number: self.number };
        self.conversation.ask(cx, P::effect(shared::Effect::Talk(effect)));
    }

    fn send(&mut self, cx: &mut Cx<'_, P>) {
        if self.sending.is_under_way() {
            return;
        }
        if self.answer.text().trim().is_empty() {
            return cx.toast(Tone::Bad, "Write something first.");
        }
        if let Some(why) = self.answer.too_long() {
            return cx.toast(Tone::Bad, why);
        }
        self.sending.send(self.written(), cx);
        self.writing = false;
        self.answer.set_read_only(true);
    }

    /// The answer as it is written.
    fn written(&self) -> super::Change {
        let (course, body) = (self.course.clone(), self.answer.text());
        super::Change::Reply(v1::ReplyThreadRequest { course, number: self.number, body })
    }

    fn resolve(&mut self, cx: &mut Cx<'_, P>) {
        let Some(conversation) = self.conversation.value() else { return };
        if self.state.is_under_way() {
            return;
        }
        let to = match conversation.thread.state() {
            v1::ThreadState::Resolved => v1::ThreadState::Open,
            _ => v1::ThreadState::Resolved,
        };
        let key = self.state.key(&to.into());
        let request = v1::SetThreadStateRequest { course: self.course.clone(), number: self.number, state: to.into() };
        let request = cx.change(key, super::Change::SetState(request));
        self.state.start(request);
    }

    fn changed_by_me(&mut self, request: RequestId, result: Result<Made, Failure>, cx: &mut Cx<'_, P>) {
        if let Some(made) = self.state.finish(request, result.clone()) {
            self.take(made, cx);
        } else if let Some(made) = self.verdict.finish(request, result.clone()) {
            self.unsent = None;
            let done = match &made {
                Made::Endorsed(message) if message.corrected_by.is_some() => "The answer is corrected.",
                Made::Endorsed(message) if message.endorsed_by.is_some() => "You endorsed the answer.",
                Made::Endorsed(_) => "The answer is no longer endorsed.",
                _ => "Your instructor gets the question now.",
            };
            cx.toast(Tone::Good, done);
            self.take(made, cx);
        } else if let Some(made) = self.sending.finish(request, result.clone()) {
            self.answer.set_text("");
            self.answer.set_read_only(false);
            self.take(made, cx);
            cx.toast(Tone::Good, "Your answer is posted.");
        } else if let Err(failure) = result {
            // The typed text stays, and can be sent again with the same key.
            self.answer.set_read_only(false);
            cx.toast(Tone::Bad, failure.sentence());
        }
    }

    /// Shows at once what a change made.
    fn take(&mut self, made: Made, cx: &mut Cx<'_, P>) {
        if let Some(conversation) = self.conversation.value_mut() {
            match made {
                Made::Thread(thread) => conversation.thread = thread,
                Made::Message { thread, message } => {
                    conversation.thread = *thread;
                    conversation.messages.push(*message);
                    self.scroll.to_end();
                }
                Made::Endorsed(_) | Made::Announcement(_) | Made::Deleted => {}
            }
        }
        self.load(cx);
    }

    /// Asks the tutor, where a question to it waits.
    fn ask_tutor(&mut self, again: bool, cx: &mut Cx<'_, P>) {
        if self.role == Role::Staff {
            return;
        }
        let effect = self.conversation.value().and_then(|conversation| self.tutor.ask(conversation, again));
        if let Some(effect) = effect {
            let request = cx.talk(effect);
            self.tutor.start(request);
            self.scroll.to_end();
        }
    }

    fn judge(&mut self, change: super::Change, cx: &mut Cx<'_, P>) {
        if !self.verdict.is_under_way() {
            self.verdict.send(change, cx);
        }
    }

    fn hand_over(&mut self, cx: &mut Cx<'_, P>) {
        let request = v1::AskInstructorRequest { course: self.course.clone(), number: self.number };
        self.judge(super::Change::HandOver(request), cx);
    }

    fn endorse(&mut self, cx: &mut Cx<'_, P>) {
        let Some(answer) = self.last_to_endorse() else { return };
        let request = v1::EndorseAnswerRequest {
            course: self.course.clone(),
            number: self.number,
            message: answer.number,
            withdraw: answer.endorsed_by.is_some(),
            base_revision: Some(answer.revision),
            ..Default::default()
        };
        self.judge(super::Change::Endorse(request), cx);
    }

    /// Opens the tutor's last answer in the person's own editor.
    fn correct(&mut self, cx: &mut Cx<'_, P>) {
        let Some(answer) = self.last_answer().cloned() else { return };
        let unsent = self.unsent.take_if(|(message, _)| *message == answer.number);
        let text = unsent.map_or_else(|| answer.body.clone(), |(_, text)| text);
        self.correcting = Some((
            cx.kit(KitWork::Edit { text, about: format!("{}/{}", self.course, self.number), extension: "md".into() }),
            answer,
        ));
    }

    /// Replaces the tutor's words with the correction.
    fn corrected(&mut self, answer: &v1::ThreadMessage, text: &str, cx: &mut Cx<'_, P>) {
        let body = text.trim_end().to_owned();
        if body.is_empty() || answer.body.trim_end() == body {
            self.unsent = None;
            self.verdict.let_go(cx);
            return cx.toast(Tone::Plain, "The answer stays as it is.");
        }
        self.unsent = Some((answer.number, body.clone()));
        self.judge(self.correction(answer.number, body, Some(answer.revision)), cx);
    }

    /// Other words for an answer, as it was read.
    fn correction(&self, message: u32, body: String, base_revision: Option<u32>) -> super::Change {
        let (course, number) = (self.course.clone(), self.number);
        super::Change::Endorse(v1::EndorseAnswerRequest {
            course,
            number,
            message,
            withdraw: false,
            body,
            base_revision,
        })
    }

    /// Asks for a correction of the tutor's last answer that was written before.
    fn recall_correction(&mut self, cx: &mut Cx<'_, P>) {
        if self.role == Role::Staff
            && self.unsent.is_none()
            && self.correcting.is_none()
            && let Some(answer) = self.last_answer()
        {
            let (number, about) = (answer.number, self.correction(answer.number, answer.body.clone(), None));
            self.recalling = Some((ComposeDraft::recall(about, cx), number));
        }
    }

    /// Restores a text that was written before and not sent.
    fn take_up(&mut self, request: RequestId, unsent: Unsent, cx: &mut Cx<'_, P>) {
        match self.recalling.filter(|(asked, _)| *asked == request) {
            Some((_, message)) if self.unsent.is_none() && !self.verdict.is_under_way() => {
                self.verdict.resume(unsent.key, self.correction(message, unsent.body.clone(), None));
                self.unsent = Some((message, unsent.body));
                cx.toast(
                    Tone::Plain,
                    "You corrected the tutor's answer before, and that was NOT sent. Correct it to go on.",
                );
            }
            None if self.answer.is_empty() => {
                self.answer.set_text(&unsent.body);
                self.sending.resume(unsent.key, self.written());
            }
            _ => {}
        }
    }

    /// Opens the next page that the tutor's last answer names.
    fn open_cited(&mut self, cx: &mut Cx<'_, P>) {
        let answer = self.last_answer().and_then(|answer| answer.tutor.as_ref());
        let mut places = answer.map(|tutor| cited_places(&tutor.citations).0).unwrap_or_default();
        places.retain(opens);
        let Some(citation) = places.get(self.cited % places.len().max(1)) else { return };
        self.cited += 1;
        let page = citation.pages.first().copied().unwrap_or(1);
        cx.talk(Effect::Cited { course: self.course.clone(), material: citation.material_id.clone(), page });
    }

    fn cites_nothing(&self) -> bool {
        self.last_answer()
            .and_then(|answer| answer.tutor.as_ref())
            .is_none_or(|tutor| !tutor.citations.iter().any(opens))
    }

    /// Returns the tutor's last answer, or the published one.
    fn last_answer(&self) -> Option<&v1::ThreadMessage> {
        let Conversation { thread, messages } = self.conversation.value()?;
        messages.iter().rev().find(|message| message.tutor.is_some() || published::is_answer(thread, message))
    }

    /// Returns the thread with the answer that the staff can publish.
    fn to_publish(&self) -> Option<(&v1::Thread, &v1::ThreadMessage)> {
        let Conversation { thread, messages } = self.conversation.value()?;
        Some((thread, published::last_approved(thread, messages)?))
    }

    fn is_regrade(&self) -> bool {
        self.conversation.value().is_some_and(|it| it.thread.regrade.is_some())
    }

    /// The last answer that the staff can vouch for: not their own.
    fn last_to_endorse(&self) -> Option<&v1::ThreadMessage> {
        let conversation = self.conversation.value()?;
        if conversation.thread.published {
            return self.last_answer();
        }
        let asker = conversation.thread.author.as_ref().map(|author| &author.user_id);
        let by_student = |message: &v1::ThreadMessage| {
            !message.from_staff && message.author.as_ref().map(|author| &author.user_id) != asker
        };
        conversation.messages.iter().rev().find(|message| message.tutor.is_some() || by_student(message))
    }

    fn is_with_the_tutor(&self) -> bool {
        self.conversation.value().is_some_and(|it| it.thread.asked_of() == v1::AskedOf::Tutor)
    }

    /// Notes that what is shown was read.
    fn mark(&mut self, cx: &mut Cx<'_, P>) {
        let Some(last) = self.conversation.value().and_then(|it| it.messages.last()) else { return };
        let unread = self.conversation.value().is_some_and(|it| it.messages.iter().any(|message| message.unread));
        if unread && last.number > self.marked {
            self.marked = last.number;
            let request = v1::MarkReadRequest {
                course: self.course.clone(),
                thread_number: self.number,
                through_message: last.number,
                ..Default::default()
            };
            cx.run(P::effect(shared::Effect::Talk(Effect::MarkRead(request))));
        }
    }

    fn answer_rows(&self, area: Rect) -> u16 {
        if !self.writing && self.answer.is_empty() && !self.sending.is_under_way() {
            return 0;
        }
        ANSWER_ROWS.min(area.height / 2)
    }

    fn view_answer(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let title = if self.sending.is_under_way() {
            "Your answer: being sent"
        } else if self.sending.failure().is_some() {
            "Your answer: NOT sent. Press ctrl-s to send it again"
        } else if self.writing {
            "Your answer"
        } else {
            "Your answer, not sent yet"
        };
        let inner = canvas.pane(area, title, self.writing);
        self.answer.view(inner, canvas, self.writing);
    }
}

impl<P: Shares> Screen<P> for ThreadScreen<P> {
    fn scope(&self) -> &'static Scope {
        &THREAD_SCOPE
    }

    fn title(&self, _model: &P::Model) -> String {
        format!("thread {}", self.number)
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        let busy = self.sending.is_under_way();
        match *action {
            REPLY | EDIT if busy => Some("Your answer is being sent.".into()),
            SEND if self.answer.is_empty() => Some("Write something first.".into()),
            MODERATE if self.role == Role::Student => Some("Only the staff can hide messages.".into()),
            RESOLVE | MODERATE if self.conversation.value().is_none() => Some("The thread is not loaded yet.".into()),
            RESOLVE if self.is_regrade() && self.role == Role::Staff => {
                Some("Grant or deny it in the list of regrade requests.".into())
            }
            HAND_OVER if !self.is_with_the_tutor() => Some("This question is not with the tutor.".into()),
            CITED if self.cites_nothing() => Some("The tutor's answers cite no page.".into()),
            ENDORSE | CORRECT if self.role == Role::Student => Some("Only the staff can endorse answers.".into()),
            ENDORSE if self.last_to_endorse().is_none() => Some("There is no answer to endorse.".into()),
            CORRECT if self.last_answer().is_none() => Some("There is no answer of the tutor.".into()),
            PUBLISH if self.role == Role::Student => Some("Only the staff can publish answers.".into()),
            PUBLISH if self.to_publish().is_none() => Some("Endorse an answer first, or write one.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, P>) {
        self.load(cx);
        ComposeDraft::recall(self.written(), cx);
    }

    fn on_terminate(&mut self, cx: &mut Cx<'_, P>) {
        if !self.answer.is_empty() {
            self.sending.on_terminate(self.written(), cx);
        }
    }

    fn closing(&mut self, cx: &mut Cx<'_, P>) {
        self.sending.closing(&self.written(), cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            REPLY => self.writing = true,
            EDIT => {
                self.writing = true;
                cx.kit(KitWork::Edit {
                    text: self.answer.text(),
                    about: format!("{}/{}", self.course, self.number),
                    extension: "md".into(),
                });
            }
            SEND => self.send(cx),
            BACK if self.writing => self.writing = false,
            RESOLVE => self.resolve(cx),
            CITED => self.open_cited(cx),
            HAND_OVER => self.hand_over(cx),
            ENDORSE => self.endorse(cx),
            CORRECT => self.correct(cx),
            PUBLISH => {
                if let Some((thread, answer)) = self.to_publish() {
                    cx.push(WriteScreen::publication(thread, &answer.body));
                }
            }
            MODERATE => {
                if let Some(conversation) = self.conversation.value() {
                    cx.push(ListingScreen::new(Moderation::new(conversation, self.course_id.clone())));
                }
            }
            REFRESH => {
                self.load(cx);
                self.ask_tutor(true, cx);
            }
            _ => return self.answer.act(action) || self.scroll.act(action),
        }
        true
    }

    fn text_focus(&self) -> bool {
        self.writing
    }

    fn key(&mut self, key: KeyEvent, cx: &mut Cx<'_, P>) {
        if self.writing && self.answer.key(key) == Outcome::Left {
            self.writing = false;
        }
        if let Some(copied) = self.answer.take_copied() {
            cx.kit(KitWork::Copy(copied));
        }
    }

    fn paste(&mut self, text: &str, _cx: &mut Cx<'_, P>) {
        if self.writing {
            self.answer.paste(text);
        }
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, P>) {
        if !(self.writing && self.answer.mouse(event).was_used()) {
            self.scroll.mouse(event);
        }
    }

    fn received(&mut self, request: RequestId, message: P::Message, cx: &mut Cx<'_, P>) {
        match P::shared(message) {
            Some(shared::Message::Talk(Message::Thread(result))) => {
                let is_first_load = self.conversation.value().is_none();
                if self.conversation.finish(request, result) {
                    // A question without answers is read from its beginning, however long it is.
                    if is_first_load && self.conversation.value().is_some_and(|loaded| loaded.messages.len() == 1) {
                        self.scroll.to_start();
                    }
                    self.mark(cx);
                    self.ask_tutor(false, cx);
                    self.recall_correction(cx);
                }
                if self.conversation.is_stale() {
                    self.load(cx);
                }
            }
            Some(shared::Message::Talk(Message::Changed(result))) => self.changed_by_me(request, result, cx),
            Some(shared::Message::Talk(Message::Kept(key))) if self.verdict.awaits(request) => {
                self.verdict.is_kept_as(key);
            }
            Some(shared::Message::Talk(Message::Kept(key))) => self.sending.is_kept_as(key),
            Some(shared::Message::Talk(Message::Recalled(Some(unsent)))) => self.take_up(request, unsent, cx),
            Some(shared::Message::Talk(Message::Cited(found))) => match found {
                Ok((material, page)) => cx.push(ReaderScreen::at_page(&self.course, material, page)),
                Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
            },
            Some(shared::Message::Talk(Message::Tutor(news))) => {
                if self.tutor.take(request, news) {
                    self.load(cx);
                }
                self.scroll.to_end();
            }
            _ => {}
        }
    }

    fn answered(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_, P>) {
        let corrected = self.correcting.take_if(|(asked, _)| *asked == request);
        match answer {
            KitAnswer::Edited(Ok(text)) if corrected.is_some() => {
                if let Some((_, answer)) = corrected {
                    self.corrected(&answer, &text, cx);
                }
            }
            KitAnswer::Edited(Ok(text)) => self.answer.replace(text.trim_end()),
            KitAnswer::Interrupted(text) if corrected.is_none() => {
                self.answer.replace(text.trim_end());
                self.on_terminate(cx);
            }
            KitAnswer::Edited(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            _ => {}
        }
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, P>) {
        if concerns(change, self.course_id.as_deref(), &[v1::EventKind::Thread]) {
            self.load(cx);
        }
    }

    fn unsaved(&self, _model: &P::Model) -> Option<Unsaved> {
        if self.answer.is_empty() { None } else { self.sending.unsaved("your answer", &self.written()) }
    }

    fn view(&self, _model: &<P as Program>::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let rows = self.answer_rows(area);
        let above = Rect { height: area.height - rows, ..area };
        let inner = canvas.pane(above, &text::clean(&self.title), !self.writing);
        if let Some(room) = placeholders::room(self.conversation.remote(), "the thread", inner, canvas)
            && let Some(conversation) = self.conversation.value()
        {
            let mut lines = messages::lines(conversation, self.role, room.width, canvas.look);
            // A question that was handed over is no longer the tutor's, and earlier trouble is over once there is an
            // answer.
            if tutor::open_question(conversation).is_some() {
                lines.extend(self.tutor.lines(room.width, canvas.look));
            }
            self.scroll.view(lines.len(), |at| lines[at].clone(), room, canvas);
        }
        if rows > 0 {
            self.view_answer(Rect { y: above.bottom(), height: rows, ..area }, canvas);
        }
    }
}
