//! The thread screen, which shows a thread's messages with a reply editor below them.

use std::cell::Cell;
use std::collections::VecDeque;
use std::marker::PhantomData;

use lectern_client::merge_citations;
use lectern_frontend::features::messages::published;
use lectern_frontend::features::messages::threads::ThreadMessages;
use lectern_proto::v1;
use ratatui::layout::{Constraint, Layout, Rect};

use super::compose_drafts::ComposeDraft;
use super::moderation::{MODERATE, Moderation};
use super::tutor::{
    BRIEFER, CITED, CORRECT, ENDORSE, HAND_OVER, LONGER, PUBLISH, PendingAnswer, WITH_EXAMPLE, has_page,
};
use super::{ChangeResult, Conversation, Effect, Message, Role, THREAD_SCOPE, Unsent, WriteScreen, messages, tutor};
use crate::action::{Action, BACK, Group, REFRESH, SEND};
use crate::list_screen::ListScreen;
use crate::mutation::Mutation;
use crate::operation::{Live, LiveData};
use crate::program::{KitAnswer, Program};
use crate::remote::{Failure, RequestId};
use crate::render_context::{Canvas, RenderContext, is_short};
use crate::screen::{About, Cx, Event, KitWork, Screen, Tone, Unsaved, UserInput};
use crate::shared::{SharedScreens, material};
use crate::subject::Subject;
use crate::widgets::editor::Editor;
use crate::widgets::preview::MIN_SPLIT_WIDTH;
use crate::widgets::scroll::Scroll;
use crate::widgets::{Outcome, Part as _};
use crate::{placeholders, shared};

/// Moves the focus to the reply editor.
pub const REPLY: Action = Action::new("reply", &["r", "enter"], "answer", "Write an answer, or continue one.").in_bar();
/// Opens the reply in the user's external editor.
pub const EDIT: Action =
    Action::new("edit", &["e", "alt-e", "f4"], "editor", "Write the answer in your own editor ($VISUAL, $EDITOR).")
        .in_bar()
        .in_text();
/// Resolves or reopens the thread.
pub const RESOLVE: Action = Action::new(
    "resolve",
    &["R"],
    "resolve",
    "Close the thread as resolved, or reopen it. A regrade request is withdrawn.",
)
.in_bar();
/// Replaces the thread with the next one that waits for an answer.
const NEXT: Action = Action::new("next", &["n"], "next", "Go to the next unanswered question.").in_bar();

/// The actions of the thread screen.
pub const THREAD: Group = Group {
    name: "thread",
    title: "A thread",
    actions: &[
        SEND,
        REPLY,
        EDIT,
        RESOLVE,
        NEXT,
        CITED,
        WITH_EXAMPLE,
        LONGER,
        BRIEFER,
        HAND_OVER,
        ENDORSE,
        CORRECT,
        PUBLISH,
        MODERATE,
    ],
};

const MAX_MESSAGE_BYTES: usize = 64 * 1024;
const MAX_REPLY_ROWS: u16 = 9;

/// Shows one thread and lets the user reply to it.
pub struct ThreadScreen<P> {
    course: String,
    number: u64,
    role: Role,
    title: String,
    /// The signed-in user.
    username: String,
    conversation: Live<ThreadMessages>,
    /// How many messages were shown before the latest load, or `None` before the first.
    shown_messages: Option<usize>,
    scroll: Scroll,
    /// Set when the tutor answers by quoting passages. The next frame then scrolls to the start of that answer, because
    /// the best passage comes first. Not set if the user has scrolled up.
    scrolls_to_answer: Cell<bool>,
    reply_editor: Editor,
    writing: bool,
    reply_draft: ComposeDraft,
    state_change: Mutation<i32>,
    /// Tracks a request to endorse an answer, to correct it, or to pass the question from the tutor to the staff.
    review: ComposeDraft,
    tutor: PendingAnswer,
    /// The request that opened the external editor, and the tutor's answer as it was at that moment.
    correcting: Option<(RequestId, v1::ThreadMessage)>,
    /// A correction that the cluster hasn't accepted yet, as (message number, text). The editor reopens with this text.
    unsent_correction: Option<(u32, String)>,
    /// The id of the request that loads a locally saved correction, and the number of the message being corrected.
    loading_correction: Option<(RequestId, u32)>,
    /// How many times the user has opened a cited page. Used to cycle through the citations.
    citations_opened: usize,
    /// The number of the last message that was marked as read.
    read_through: u32,
    /// The unanswered threads that the user can go on to.
    following: VecDeque<v1::Thread>,
    program: PhantomData<fn() -> P>,
}

impl<P: SharedScreens> ThreadScreen<P> {
    /// Creates the screen for `thread`. The messages are loaded when the screen opens.
    pub fn new(thread: v1::Thread, role: Role) -> Self {
        let mut scroll = Scroll::default();
        scroll.to_end();
        Self {
            conversation: Live::new(ThreadMessages::of(&thread)),
            course: thread.course_slug,
            number: thread.number,
            role,
            username: String::new(),
            title: thread.title,
            shown_messages: None,
            scroll,
            scrolls_to_answer: Cell::new(false),
            reply_editor: Editor::new("").max_bytes(MAX_MESSAGE_BYTES).placeholder("Your answer"),
            writing: false,
            reply_draft: ComposeDraft::default(),
            state_change: Mutation::default(),
            review: ComposeDraft::default(),
            tutor: PendingAnswer::default(),
            correcting: None,
            unsent_correction: None,
            loading_correction: None,
            citations_opened: 0,
            read_through: 0,
            following: VecDeque::new(),
            program: PhantomData,
        }
    }

    /// Opens the screen with the focus in the reply editor.
    #[must_use]
    pub fn replying(self) -> Self {
        Self { writing: true, ..self }
    }

    /// Lets the user go on to other threads.
    pub(super) fn followed_by(self, following: VecDeque<v1::Thread>) -> Self {
        Self { following, ..self }
    }

    fn open_next(&mut self, cx: &mut Cx<'_, P>) {
        if let Some(next) = self.following.pop_front() {
            cx.replace(Self::new(next, self.role).followed_by(std::mem::take(&mut self.following)));
        }
    }

    /// Reports a success, and offers the staff the next question.
    fn report(&self, done: &str, cx: &mut Cx<'_, P>) {
        let has_next = self.role == Role::Staff && !self.following.is_empty();
        let offer = if has_next { format!(" Press {NEXT} for the next question.") } else { String::new() };
        cx.toast(Tone::Good, format!("{done}{offer}"));
    }

    fn on_loaded(&mut self, cx: &mut Cx<'_, P>) {
        let Some(Conversation { thread, messages }) = self.conversation.arrived() else { return };
        let shown = self.shown_messages.replace(messages.len());
        // A notification or a search hit doesn't say that its thread is a regrade request.
        if shown.is_none() && thread.regrade.is_some() && !self.writing && self.reply_editor.is_empty() {
            P::regrade_opened(cx, thread);
        }
        let newest = messages.get(shown.unwrap_or(0)..).and_then(<[_]>::last);
        if newest.and_then(|it| it.tutor.as_ref()).is_some_and(|it| it.end() == v1::TutorEnd::Quoted) {
            self.scrolls_to_answer.set(self.scroll.is_at_end());
        }
        // If the question has no answers yet, show it from the beginning, however long it is.
        if shown.is_none() && messages.len() == 1 {
            self.scroll.to_start();
        }
        self.mark_read(cx);
        self.ask_tutor(false, cx);
        self.recall_correction(cx);
    }

    fn send(&mut self, cx: &mut Cx<'_, P>) {
        if self.reply_draft.is_under_way() {
            return;
        }
        if self.reply_editor.text().trim().is_empty() {
            return cx.toast(Tone::Bad, "Write something first.");
        }
        if let Some(why) = self.reply_editor.too_long() {
            return cx.toast(Tone::Bad, why);
        }
        self.reply_draft.send(self.reply_change(), cx);
        self.writing = false;
        self.reply_editor.set_read_only(true);
    }

    /// Sends `reply`, which asks the tutor to repeat its answer in another style, such as with an example.
    fn restyle(&mut self, reply: &str, cx: &mut Cx<'_, P>) {
        self.reply_editor.set_text(reply);
        self.send(cx);
    }

    fn can_restyle(&self) -> bool {
        self.reply_editor.is_empty() && self.conversation.value().is_some_and(|it| tutor::can_restyle(it, self.role))
    }

    /// Builds a reply request from the editor's current text.
    fn reply_change(&self) -> super::Change {
        let (course, body) = (self.course.clone(), self.reply_editor.text());
        super::Change::Reply(v1::ReplyThreadRequest { course, number: self.number, body })
    }

    fn resolve(&mut self, cx: &mut Cx<'_, P>) {
        let Some(conversation) = self.conversation.value() else { return };
        if self.state_change.is_under_way() {
            return;
        }
        let to = match conversation.thread.state() {
            v1::ThreadState::Resolved => v1::ThreadState::Open,
            _ => v1::ThreadState::Resolved,
        };
        let key = self.state_change.key(&to.into());
        let request = v1::SetThreadStateRequest { course: self.course.clone(), number: self.number, state: to.into() };
        let request = cx.send_change(key, super::Change::SetState(request));
        self.state_change.start(request);
    }

    fn on_change_result(&mut self, request: RequestId, result: Result<ChangeResult, Failure>, cx: &mut Cx<'_, P>) {
        if let Some(made) = self.state_change.finish(request, result.clone()) {
            self.apply_result(made);
        } else if let Some(made) = self.review.finish(request, result.clone()) {
            self.unsent_correction = None;
            let done = match &made {
                ChangeResult::Endorsed(message) if message.corrected_by.is_some() => "The answer is corrected.",
                ChangeResult::Endorsed(message) if message.endorsed_by.is_some() => "You endorsed the answer.",
                ChangeResult::Endorsed(_) => "The answer is no longer endorsed.",
                _ => "Your instructor gets the question now.",
            };
            self.report(done, cx);
            self.apply_result(made);
        } else if let Some(made) = self.reply_draft.finish(request, result.clone()) {
            self.reply_editor.set_text("");
            self.reply_editor.set_read_only(false);
            self.apply_result(made);
            self.report("Your answer is posted.", cx);
        } else if let Err(failure) = result {
            // Keep the typed text, so that it can be sent again with the same idempotency key.
            self.reply_editor.set_read_only(false);
            cx.toast(Tone::Bad, failure.sentence());
        }
    }

    /// Shows the result of a change immediately, then reloads the thread.
    fn apply_result(&mut self, made: ChangeResult) {
        if let Some(conversation) = self.conversation.value_mut() {
            match made {
                ChangeResult::Thread(thread) => conversation.thread = thread,
                ChangeResult::Message { thread, message } => {
                    conversation.thread = *thread;
                    conversation.messages.push(*message);
                    self.scroll.to_end();
                }
                ChangeResult::Endorsed(_) | ChangeResult::Announcement(_) => {}
            }
        }
        self.conversation.reload();
    }

    /// Asks the tutor to answer the thread's open question, if any. Does nothing for staff.
    fn ask_tutor(&mut self, retry: bool, cx: &mut Cx<'_, P>) {
        if self.role == Role::Staff {
            return;
        }
        let effect = self
            .conversation
            .value()
            .and_then(|conversation| self.tutor.ask(conversation, retry))
            .map(Effect::AskTutor);
        if let Some(effect) = effect {
            let request = cx.request_discussion(effect);
            self.tutor.start(request);
            self.scroll.to_end();
        }
    }

    fn send_review(&mut self, change: super::Change, cx: &mut Cx<'_, P>) {
        if !self.review.is_under_way() {
            self.review.send(change, cx);
        }
    }

    fn hand_over(&mut self, cx: &mut Cx<'_, P>) {
        let request = v1::AskInstructorRequest { course: self.course.clone(), number: self.number };
        self.send_review(super::Change::HandOver(request), cx);
    }

    fn endorse(&mut self, cx: &mut Cx<'_, P>) {
        let Some(answer) = self.endorsable_answer() else { return };
        let request = v1::EndorseAnswerRequest {
            course: self.course.clone(),
            number: self.number,
            message: answer.number,
            withdraw: answer.endorsed_by.is_some(),
            base_revision: Some(answer.revision),
            ..Default::default()
        };
        self.send_review(super::Change::Endorse(request), cx);
    }

    /// Opens the tutor's last answer in the user's external editor.
    fn edit_correction(&mut self, cx: &mut Cx<'_, P>) {
        let Some(answer) = self.last_answer().cloned() else { return };
        let unsent = self.unsent_correction.take_if(|(message, _)| *message == answer.number);
        let text = unsent.map_or_else(|| answer.body.clone(), |(_, text)| text);
        self.correcting = Some((
            cx.kit(KitWork::Edit { text, about: format!("{}/{}", self.course, self.number), extension: "md".into() }),
            answer,
        ));
    }

    /// Sends `text` as a correction of `answer`, unless it is empty or unchanged.
    fn send_correction(&mut self, answer: &v1::ThreadMessage, text: &str, cx: &mut Cx<'_, P>) {
        let body = text.trim_end().to_owned();
        if body.is_empty() || answer.body.trim_end() == body {
            self.unsent_correction = None;
            self.review.discard(cx);
            return cx.toast(Tone::Plain, "The answer stays as it is.");
        }
        self.unsent_correction = Some((answer.number, body.clone()));
        self.send_review(self.correction(answer.number, body, Some(answer.revision)), cx);
    }

    /// Builds a request that replaces an answer's text. `base_revision` is the revision that the user edited.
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

    /// Requests the locally saved, unsent correction of the tutor's last answer, if there is one.
    fn recall_correction(&mut self, cx: &mut Cx<'_, P>) {
        if self.role == Role::Staff
            && self.unsent_correction.is_none()
            && self.correcting.is_none()
            && let Some(answer) = self.last_answer()
        {
            let (number, about) = (answer.number, self.correction(answer.number, answer.body.clone(), None));
            self.loading_correction = Some((ComposeDraft::load(about, cx), number));
        }
    }

    /// Restores an unsent reply or correction that was saved on this machine.
    fn restore_draft(&mut self, request: RequestId, unsent: Unsent, cx: &mut Cx<'_, P>) {
        match self.loading_correction.filter(|(asked, _)| *asked == request) {
            Some((_, message)) if self.unsent_correction.is_none() && !self.review.is_under_way() => {
                self.review.resume(unsent.key, self.correction(message, unsent.body.clone(), None));
                self.unsent_correction = Some((message, unsent.body));
                cx.toast(Tone::Plain, format!("You have an unsent correction. Press {CORRECT} to continue it."));
            }
            None if self.reply_editor.is_empty() => {
                self.reply_editor.set_text(&unsent.body);
                self.reply_draft.resume(unsent.key, self.reply_change());
            }
            _ => {}
        }
    }

    /// Opens the next page cited in the tutor's last answer. After the last cited page, starts again with the first.
    fn open_cited(&mut self, cx: &mut Cx<'_, P>) {
        let answer = self.last_answer().and_then(|answer| answer.tutor.as_ref());
        let mut citations = answer.map_or_default(|tutor| merge_citations(&tutor.citations));
        citations.retain(has_page);
        let Some(citation) = citations.get(self.citations_opened % citations.len().max(1)) else { return };
        self.citations_opened += 1;
        material::open_citation(&self.course, citation, cx);
    }

    fn cites_nothing(&self) -> bool {
        self.last_answer()
            .and_then(|answer| answer.tutor.as_ref())
            .is_none_or(|tutor| !tutor.citations.iter().any(has_page))
    }

    /// Returns the last message that is either a tutor's answer or a published answer.
    fn last_answer(&self) -> Option<&v1::ThreadMessage> {
        let Conversation { thread, messages } = self.conversation.value()?;
        messages.iter().rev().find(|message| message.tutor.is_some() || published::is_answer(thread, message))
    }

    /// Returns the thread and the answer that staff can publish, if there is one.
    fn publishable_answer(&self) -> Option<(&v1::Thread, &v1::ThreadMessage)> {
        let Conversation { thread, messages } = self.conversation.value()?;
        Some((thread, published::last_approved(thread, messages)?))
    }

    fn is_regrade(&self) -> bool {
        self.conversation.value().is_some_and(|it| it.thread.regrade.is_some())
    }

    /// Returns true if a student reads somebody else's thread. The author of an anonymous thread sees their own name.
    fn is_classmates(&self) -> bool {
        let Some(conversation) = self.conversation.value() else { return false };
        let is_by_other = match &conversation.thread.author {
            // With a token from a file, the app may not know its user.
            Some(author) => !self.username.is_empty() && author.username != self.username,
            None => conversation.thread.anonymous,
        };
        self.role == Role::Student && is_by_other
    }

    /// Returns the last answer that staff can endorse. Such an answer comes from the tutor or from a student other than
    /// the asker. In a published thread, returns the published answer.
    fn endorsable_answer(&self) -> Option<&v1::ThreadMessage> {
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

    fn is_tutor_thread(&self) -> bool {
        self.conversation.value().is_some_and(|it| it.thread.asked_of() == v1::AskedOf::Tutor)
    }

    /// Marks the loaded messages as read on the server.
    fn mark_read(&mut self, cx: &mut Cx<'_, P>) {
        let Some(last) = self.conversation.value().and_then(|it| it.messages.last()) else { return };
        let unread = self.conversation.value().is_some_and(|it| it.messages.iter().any(|message| message.unread));
        if unread && last.number > self.read_through {
            self.read_through = last.number;
            let request = v1::MarkReadRequest {
                course: self.course.clone(),
                thread_number: self.number,
                through_message: last.number,
                ..Default::default()
            };
            cx.mark_seen(request);
        }
    }

    /// Returns the areas of the thread and the reply. On a short, wide screen they are side by side.
    fn split(&self, area: Rect, ctx: &RenderContext) -> [Rect; 2] {
        if !self.writing && self.reply_editor.is_empty() && !self.reply_draft.is_under_way() {
            return [area, Rect::ZERO];
        }
        if is_short(area) && area.width >= MIN_SPLIT_WIDTH && !ctx.plain {
            return Layout::horizontal([Constraint::Fill(1); 2]).areas(area);
        }
        Layout::vertical([Constraint::Fill(1), Constraint::Length(MAX_REPLY_ROWS.min(area.height / 2))]).areas(area)
    }

    fn view_reply(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let title = if self.reply_draft.is_under_way() {
            "Your answer: being sent"
        } else if self.reply_draft.failure().is_some() {
            &format!("Your answer: NOT sent. Press {SEND} to send it again")
        } else if self.writing {
            "Your answer"
        } else {
            "Your answer, not sent yet"
        };
        let inner = canvas.text_pane(area, &canvas.ctx.key_hint(title), self.writing);
        self.reply_editor.view(inner, canvas, self.writing);
    }

    fn on_message(&mut self, request: RequestId, message: P::Message, cx: &mut Cx<'_, P>) {
        match P::into_shared(message) {
            Some(shared::Message::Discussion(Message::Changed(result))) => self.on_change_result(request, result, cx),
            Some(shared::Message::Discussion(Message::DraftSaved(key))) if self.review.awaits(request) => {
                self.review.mark_saved(key);
            }
            Some(shared::Message::Discussion(Message::DraftSaved(key))) => self.reply_draft.mark_saved(key),
            Some(shared::Message::Discussion(Message::DraftLoaded(Some(unsent)))) => {
                self.restore_draft(request, unsent, cx);
            }
            Some(shared::Message::Discussion(Message::Tutor(update))) => {
                if self.tutor.apply(request, update) {
                    self.conversation.reload();
                }
                // Follow the answer as it grows, unless the user is reading further up.
                if self.scroll.is_at_end() {
                    self.scroll.to_end();
                }
            }
            _ => {}
        }
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_, P>) {
        let corrected = self.correcting.take_if(|(asked, _)| *asked == request);
        match answer {
            KitAnswer::Edited(Ok(text)) if corrected.is_some() => {
                if let Some((_, answer)) = corrected {
                    self.send_correction(&answer, &text, cx);
                }
            }
            KitAnswer::Edited(Ok(text)) => self.reply_editor.replace(text.trim_end()),
            KitAnswer::Interrupted(text) if corrected.is_none() => {
                self.reply_editor.replace(text.trim_end());
                self.on(Event::Terminating, cx);
            }
            KitAnswer::Edited(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            _ => {}
        }
    }
}

impl<P: SharedScreens> Screen<P> for ThreadScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&THREAD_SCOPE, format!("thread {}", self.number))
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::course(&self.course))
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        let busy = self.reply_draft.is_under_way();
        match *action {
            REPLY | EDIT | NEXT if busy => Some("Your answer is being sent.".into()),
            NEXT if self.following.is_empty() => Some("No other unanswered question is listed.".into()),
            NEXT if !self.reply_editor.is_empty() => Some("Send or delete your answer first.".into()),
            SEND if self.reply_editor.is_empty() => Some("Write something first.".into()),
            MODERATE if self.role == Role::Student => Some("Only the staff can hide messages.".into()),
            RESOLVE | MODERATE if self.conversation.value().is_none() => Some("The thread is not loaded yet.".into()),
            RESOLVE | HAND_OVER if self.is_classmates() => {
                Some("Only the person who asked and the staff can do this.".into())
            }
            RESOLVE if self.is_regrade() && self.role == Role::Staff => {
                Some("Grant or decline it on the request's page.".into())
            }
            HAND_OVER if !self.is_tutor_thread() => Some("This question is not with the tutor.".into()),
            WITH_EXAMPLE | LONGER | BRIEFER if !self.can_restyle() => {
                Some("This works right after the tutor answers, before you write a reply.".into())
            }
            CITED if self.cites_nothing() => Some("The tutor's answers cite no page.".into()),
            ENDORSE | CORRECT if self.role == Role::Student => Some("Only the staff can endorse answers.".into()),
            ENDORSE if self.endorsable_answer().is_none() => Some("There is no answer to endorse.".into()),
            CORRECT if self.last_answer().is_none() => Some("The tutor has not answered.".into()),
            PUBLISH if self.role == Role::Student => Some("Only the staff can publish answers.".into()),
            PUBLISH if self.publishable_answer().is_none() => Some("Endorse an answer first, or write one.".into()),
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => {
                self.username.clone_from(&P::account(cx.model).username);
                ComposeDraft::load(self.reply_change(), cx);
            }
            Event::Terminating => {
                if !self.reply_editor.is_empty() {
                    self.reply_draft.on_terminate(self.reply_change(), cx);
                }
            }
            Event::Closing => {
                self.reply_draft.closing(&self.reply_change(), cx);
            }
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Kit(request, answer) => self.on_kit_answer(request, answer, cx),
            Event::Answered => self.on_loaded(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            REPLY => self.writing = true,
            EDIT => {
                self.writing = true;
                cx.kit(KitWork::Edit {
                    text: self.reply_editor.text(),
                    about: format!("{}/{}", self.course, self.number),
                    extension: "md".into(),
                });
            }
            SEND => self.send(cx),
            BACK if self.writing => self.writing = false,
            RESOLVE => self.resolve(cx),
            NEXT => self.open_next(cx),
            CITED => self.open_cited(cx),
            WITH_EXAMPLE => self.restyle("With an example, please.", cx),
            LONGER => self.restyle("In full, please.", cx),
            BRIEFER => self.restyle("Shorter, please.", cx),
            HAND_OVER => self.hand_over(cx),
            ENDORSE => self.endorse(cx),
            CORRECT => self.edit_correction(cx),
            PUBLISH => {
                if let Some((thread, answer)) = self.publishable_answer() {
                    cx.push(WriteScreen::publication(thread, &answer.body));
                }
            }
            MODERATE => {
                if let Some(conversation) = self.conversation.value() {
                    cx.push(ListScreen::new(Moderation::new(conversation)));
                }
            }
            REFRESH => self.ask_tutor(true, cx),
            _ => return self.reply_editor.act(action) || self.scroll.act(action),
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        self.writing
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        match input {
            UserInput::Key(key) => {
                if self.writing && self.reply_editor.key(key) == Outcome::Left {
                    self.writing = false;
                }
                if let Some(copied) = self.reply_editor.take_copied() {
                    cx.kit(KitWork::Copy(copied));
                }
            }
            UserInput::Paste(text) => {
                if self.writing {
                    self.reply_editor.paste(text);
                }
            }
            UserInput::Mouse(event) => {
                if !(self.writing && self.reply_editor.mouse(event).was_used()) {
                    self.scroll.mouse(event);
                }
            }
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        vec![&mut self.conversation]
    }

    fn unsaved(&self, _model: &P::Model) -> Option<Unsaved> {
        if self.reply_editor.is_empty() { None } else { self.reply_draft.unsaved("your answer", &self.reply_change()) }
    }

    fn view(&self, _model: &<P as Program>::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let [thread, reply] = self.split(area, canvas.ctx);
        let inner = canvas.text_pane(thread, &self.title, !self.writing);
        if let Some(content_area) =
            placeholders::draw_load_state(self.conversation.remote(), "the thread", inner, canvas)
            && let Some(conversation) = self.conversation.value()
        {
            let mut lines = messages::lines(conversation, self.role, content_area.width, canvas.ctx);
            // Only show the tutor's progress or error while a question is waiting for the tutor. Neither matters once
            // the question is answered or passed to the staff.
            if tutor::open_question(conversation).is_some() {
                let advice = format!("Press {REFRESH} to ask again, or {HAND_OVER} to send it to your instructor.");
                lines.extend(self.tutor.lines(&advice, content_area.width, canvas.ctx));
            }
            if self.scrolls_to_answer.take() {
                let mut before = conversation.clone();
                before.messages.pop();
                self.scroll.scroll_to(messages::lines(&before, self.role, content_area.width, canvas.ctx).len() + 1);
            }
            self.scroll.view(lines.len(), |at| lines[at].clone(), content_area, canvas);
        }
        if !reply.is_empty() {
            self.view_reply(reply, canvas);
        }
    }
}
