//! The tutor's part of the thread screen: the tutor-related actions, and the answer that streams in below the messages.

use lectern_client::{citation_label, merge_citations};
use lectern_frontend::features::messages::tutor::{answer_labels, describe_wait};
use lectern_proto::v1;
use lectern_proto::v1::ask_event::Event;
use ratatui::text::{Line, Span};

use super::{Conversation, Role};
use crate::action::Action;
use crate::remote::{Failure, RequestId};
use crate::render_context::RenderContext;
use crate::text;
use crate::widgets::markdown;

/// Passes the question from the tutor to the staff.
pub const HAND_OVER: Action =
    Action::new("hand-over", &["i"], "instructor", "Send the question to your instructor instead of the tutor.");
/// Opens the pages cited in the tutor's last answer, one per key press.
pub const CITED: Action =
    Action::new("cited", &["o"], "cited page", "Open a page that the tutor cites. Press it again for the next one.");
/// Asks the tutor to repeat its last answer with an example.
pub const WITH_EXAMPLE: Action =
    Action::new("with-example", &["W"], "with example", "Get the tutor's answer again, with an example.");
/// Asks the tutor for a longer version of its last answer.
pub const LONGER: Action = Action::new("longer", &["L"], "longer", "Get the tutor's answer again, in full.");
/// Asks the tutor for a shorter version of its last answer.
pub const BRIEFER: Action = Action::new("briefer", &["B"], "briefer", "Get the tutor's answer again, short.");
/// Endorses the last answer, or withdraws the endorsement.
pub const ENDORSE: Action =
    Action::new("endorse", &["v"], "endorse", "Endorse the last answer of the tutor or a student, or undo that.");

/// Opens the last answer in the external editor, so that staff can correct it.
pub const CORRECT: Action = Action::new(
    "correct",
    &["w"],
    "correct",
    "Reword the tutor's last answer, or a published one, in your editor. The staff can still read the original.",
);

/// Publishes the question and its answer to the whole course.
pub const PUBLISH: Action = Action::new(
    "publish",
    &["p"],
    "publish",
    "Reword the question and publish it with its answer. The tutor shows it to students who ask the same.",
);

/// An update from the stream of a tutor's answer.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "nearly every update is an event")]
pub enum TutorUpdate {
    /// The tutor sent an event, such as the next piece of the answer.
    Event(Event),
    /// The request failed. No more events follow.
    Failed(Failure),
}

/// The state of a tutor's answer as it streams in, or the error that ended it.
#[derive(Debug, Default)]
pub struct PendingAnswer {
    active_request: Option<RequestId>,
    /// The number of the last message that the tutor was asked to answer.
    last_asked: u32,
    /// How many questions are ahead of this one in the tutor's queue.
    questions_ahead: u32,
    /// The expected wait for the language model, until it begins to write.
    wait_seconds: Option<u32>,
    excerpts: Vec<v1::Excerpt>,
    text: String,
    failure: Option<Failure>,
}

impl PendingAnswer {
    /// Returns the request that asks the tutor to answer the open question.
    ///
    /// Returns `None` if no question is open or if a request is already in flight. Each question is asked only once,
    /// unless `retry` is set.
    pub fn ask(&mut self, conversation: &Conversation, retry: bool) -> Option<v1::AskRequest> {
        let thread = &conversation.thread;
        let question = open_question(conversation)?;
        let due = retry || question.number > self.last_asked;
        if !due || self.active_request.is_some() {
            return None;
        }
        *self = Self { last_asked: question.number, ..Self::default() };
        Some(v1::AskRequest {
            course: thread.course_slug.clone(),
            number: thread.number,
            time_zone: lectern_frontend::text::zone::name(),
            wants_wait_seconds: true,
            ..Default::default()
        })
    }

    /// Records the active request. Only updates from this request are accepted.
    pub fn start(&mut self, request: RequestId) {
        self.active_request = Some(request);
    }

    /// Applies an update, unless it comes from a request other than the active one. Returns true once the answer is
    /// complete and saved in the thread.
    pub fn apply(&mut self, request: RequestId, update: TutorUpdate) -> bool {
        if self.active_request != Some(request) {
            return false;
        }
        match update {
            TutorUpdate::Event(Event::Waiting(ahead)) => self.questions_ahead = ahead,
            TutorUpdate::Event(Event::WaitSeconds(seconds)) => self.wait_seconds = Some(seconds),
            TutorUpdate::Event(Event::Excerpts(found)) => self.excerpts = found.excerpts,
            TutorUpdate::Event(Event::Piece(piece)) => {
                self.questions_ahead = 0;
                self.wait_seconds = None;
                self.text += &piece.text;
            }
            TutorUpdate::Event(Event::Done(_)) => {
                *self = Self { last_asked: self.last_asked, ..Self::default() };
                return true;
            }
            TutorUpdate::Failed(failure) => {
                *self = Self { last_asked: self.last_asked, failure: Some(failure), ..Self::default() }
            }
        }
        false
    }

    /// Returns true while the tutor is answering.
    pub fn is_active(&self) -> bool {
        self.active_request.is_some()
    }

    /// Renders the tutor's progress, partial answer or error, wrapped to `width`. `advice` follows an error.
    pub fn lines(&self, advice: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        if let Some(failure) = &self.failure {
            let message = format!("The tutor does not answer: {}", failure.message);
            let mut lines = vec![Line::default()];
            lines.extend(text::wrapped(&message, width, theme.bad));
            lines.extend(text::wrapped(&ctx.key_hint(advice), width, theme.dim));
            return lines;
        }
        if self.active_request.is_none() {
            return Vec::new();
        }
        let state = match self.questions_ahead {
            1 => "1 question is ahead of yours".into(),
            2.. => format!("{} questions are ahead of yours", self.questions_ahead),
            0 if self.text.is_empty() && self.excerpts.is_empty() => "searching the course".into(),
            0 if self.text.is_empty() => "reading".into(),
            0 => "writing".into(),
        };
        let mut lines = vec![Line::default()];
        let dim = Span::styled(format!(" {} {state}", ctx.glyphs.separator), theme.dim);
        lines.push(Line::from(vec![Span::styled("Tutor", theme.title), dim]));
        if self.text.is_empty() {
            let found: Vec<v1::Citation> =
                self.excerpts.iter().filter_map(|excerpt| excerpt.citation.clone()).collect();
            lines.extend(merge_citations(&found).iter().map(|citation| Line::styled(place(citation), theme.dim)));
        } else {
            lines.extend(markdown::generated(self.text.trim_end(), width, ctx));
        }
        if let Some(seconds) = self.wait_seconds {
            let note = format!("The language model needs {}. You can go on working.", describe_wait(seconds.into()));
            lines.push(Line::default());
            lines.extend(text::wrapped(&note, width, theme.info));
        }
        lines
    }
}

/// Returns the thread's last message if it is a question waiting for the tutor.
pub(super) fn open_question(conversation: &Conversation) -> Option<&v1::ThreadMessage> {
    let is_open = |message: &&v1::ThreadMessage| message.tutor.is_none() && !message.from_staff;
    let last = conversation.messages.last().filter(is_open)?;
    (conversation.thread.asked_of() == v1::AskedOf::Tutor).then_some(last)
}

/// Returns true if the thread ends with an answer that the tutor can give in another style.
pub(super) fn can_restyle(conversation: &Conversation, role: Role) -> bool {
    let answer = conversation.messages.last().and_then(|message| message.tutor.as_ref());
    role == Role::Student
        && conversation.thread.asked_of() == v1::AskedOf::Tutor
        && answer.filter(|it| !it.style.is_empty()).is_some_and(|it| !it.citations.is_empty() || !it.model.is_empty())
}

/// Returns hints for the keys that act on the tutor's last answer.
///
/// These keys are only useful here, so the hints appear below the answer instead of in the key bar.
pub(super) fn key_hints(conversation: &Conversation, role: Role, ctx: &RenderContext) -> Option<String> {
    let answer = conversation.messages.last().filter(|message| message.tutor.is_some())?;
    let citations = answer.tutor.as_ref().map_or_default(|tutor| merge_citations(&tutor.citations));
    let open_hint = match citations.into_iter().filter(has_page).count() {
        0 => String::new(),
        1 => format!("{CITED} opens its page"),
        _ => format!("{CITED} opens its pages, one after another"),
    };
    let next = match role {
        Role::Student if conversation.thread.asked_of() != v1::AskedOf::Tutor => String::new(),
        Role::Student => format!("{HAND_OVER} sends the question to your instructor"),
        Role::Staff if answer.held => {
            format!("{ENDORSE} approves, {CORRECT} corrects; your own answer takes its place")
        }
        Role::Staff if answer.endorsed_by.is_some() => {
            format!("{PUBLISH} publishes it for the next student, {CORRECT} corrects")
        }
        Role::Staff => format!("{ENDORSE} endorses, {CORRECT} corrects; your own answer takes over"),
    };
    let styles = if can_restyle(conversation, role) {
        format!("{WITH_EXAMPLE} with an example, {LONGER} longer, {BRIEFER} briefer")
    } else {
        String::new()
    };
    let mut hints = [open_hint, styles, next].map(|hint| ctx.key_hint(&hint)).to_vec();
    hints.retain(|hint| !hint.is_empty());
    (!hints.is_empty()).then(|| hints.join(&format!(" {} ", ctx.glyphs.separator)))
}

/// Returns true if the citation has a page to open. Only materials have pages.
pub(super) fn has_page(citation: &v1::Citation) -> bool {
    !citation.pages.is_empty()
}

fn place(citation: &v1::Citation) -> String {
    format!("  {}", citation_label(&citation.material_title, &citation.pages))
}

/// Renders the labels that follow an author's name. A label says, for example, that the answer was endorsed or
/// corrected.
pub(super) fn mark(message: &v1::ThreadMessage, ctx: &RenderContext) -> Vec<Span<'static>> {
    let marks = answer_labels(message);
    if marks.is_empty() {
        return Vec::new();
    }
    let reviewed = message.endorsed_by.is_some() || message.corrected_by.is_some();
    let style = match (message.held, reviewed) {
        (true, _) => ctx.theme.warn,
        (false, true) => ctx.theme.good,
        (false, false) => ctx.theme.info,
    };
    vec![Span::styled(format!(" ({})", marks.join("; ")), style)]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn conversation(asked_of: v1::AskedOf, messages: u32, answered: bool) -> Conversation {
        let thread = v1::Thread { asked_of: asked_of.into(), number: 3, ..v1::Thread::default() };
        let message = |number| v1::ThreadMessage { number, ..v1::ThreadMessage::default() };
        let mut messages: Vec<v1::ThreadMessage> = (1..=messages).map(message).collect();
        if answered && let Some(last) = messages.last_mut() {
            last.tutor = Some(v1::TutorAnswer::default());
        }
        Conversation { thread, messages }
    }

    #[test]
    fn asks_once_per_question_unless_retried() {
        let mut pending = PendingAnswer::default();
        assert!(pending.ask(&conversation(v1::AskedOf::Instructor, 1, false), false).is_none());
        assert!(
            pending.ask(&conversation(v1::AskedOf::Tutor, 2, true), false).is_none(),
            "the tutor has already answered"
        );
        let open = conversation(v1::AskedOf::Tutor, 1, false);
        assert!(pending.ask(&open, false).is_some());
        pending.start(RequestId(7));
        assert!(pending.ask(&open, true).is_none(), "a request is already in flight");
        pending.apply(RequestId(7), TutorUpdate::Failed(Failure::local("gone")));
        assert!(pending.ask(&open, false).is_none());
        assert!(pending.ask(&open, true).is_some());
        assert!(pending.ask(&conversation(v1::AskedOf::Tutor, 3, false), false).is_some());
    }

    #[test]
    fn shortcut_hint_depends_on_citation_count() {
        let mut answered = conversation(v1::AskedOf::Instructor, 1, true);
        let ctx = RenderContext::new(crate::theme::ThemeName::Mono, false);
        let mut hint_for = |pages: &[u32]| {
            let cited = |page: &u32| v1::Citation { pages: vec![*page], ..v1::Citation::default() };
            let citations = pages.iter().map(cited).collect();
            answered.messages[0].tutor = Some(v1::TutorAnswer { citations, ..v1::TutorAnswer::default() });
            key_hints(&answered, Role::Student, &ctx)
        };
        assert_eq!(hint_for(&[]), None);
        assert_eq!(hint_for(&[4]).as_deref(), Some("o opens its page"));
        assert_eq!(hint_for(&[4, 1]).as_deref(), Some("o opens its pages, one after another"));
    }

    #[test]
    fn ignores_updates_from_other_requests() {
        let mut pending = PendingAnswer::default();
        pending.ask(&conversation(v1::AskedOf::Tutor, 1, false), false);
        pending.start(RequestId(7));
        let piece =
            |text: &str| TutorUpdate::Event(Event::Piece(v1::AnswerPiece { text: text.into(), unverified: false }));
        assert!(!pending.apply(RequestId(6), piece("old")));
        assert!(!pending.apply(RequestId(7), piece("new")));
        assert_eq!(pending.text, "new");
        assert!(pending.apply(RequestId(7), TutorUpdate::Event(Event::Done(v1::AnswerDone::default()))));
        assert!(pending.active_request.is_none());
    }
}
