//! The moderation screen, where staff hide messages (such as posted solutions) or make a thread private.

use lectern_frontend::features::messages::threads::{ThreadMessages, hidden_label};
use lectern_proto::v1;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::{Conversation, MODERATION_SCOPE};
use crate::action::{Action, Group};
use crate::list_screen::{Listing, Rows};
use crate::operation::{Job, Ticket};
use crate::render_context::RenderContext;
use crate::screen::{About, Confirm, Cx};
use crate::shared::SharedScreens;
use crate::text;
use crate::widgets::live_table::LiveTable;
use crate::widgets::table::{Column, Table, Width};

/// Opens the moderation screen.
pub const MODERATE: Action = Action::new(
    "moderate",
    &["m"],
    "moderate",
    "Hide messages, such as a posted solution, or make the thread private.",
);
/// Hides the selected message, or shows it again.
pub const HIDE: Action = Action::new(
    "hide",
    &["x"],
    "hide",
    "Hide the selected message, or show it again. Its author and the staff can still read it.",
)
.in_bar();
/// Makes the thread private. This can't be undone.
pub const MAKE_PRIVATE: Action = Action::new(
    "make-private",
    &["p"],
    "make private",
    "Make the thread permanently private: only the author and the staff can see it then.",
)
.in_bar();

/// The actions of the moderation screen.
pub const MODERATION: Group = Group { name: "moderation", title: "Hiding messages", actions: &[HIDE, MAKE_PRIVATE] };

const DONE: &str = "Done. The change is in the audit log.";

/// Lists a thread's messages so that staff can hide them.
pub struct Moderation {
    conversation: Conversation,
    change: Ticket<()>,
}

impl Moderation {
    /// Creates the moderation list for a thread that is already loaded.
    pub fn new(conversation: &Conversation) -> Self {
        Self { conversation: conversation.clone(), change: Ticket::default() }
    }

    fn thread(&self) -> &v1::Thread {
        &self.conversation.thread
    }

    fn hide<P: SharedScreens>(&mut self, message: &v1::ThreadMessage, cx: &mut Cx<'_, P>) {
        let job = Job::save(v1::HideMessageRequest {
            course: self.thread().course_slug.clone(),
            number: self.thread().number,
            message: message.number,
            withdraw: message.hidden_by.is_some(),
            reason: String::new(),
        })
        .saying(DONE);
        if message.hidden_by.is_some() {
            self.change = cx.start(job);
            return;
        }
        let question = Confirm {
            question: format!("Hide message {} by {}?", message.number, author(message)),
            consequence: "Its author and the staff can still read it, and you can show it again.".into(),
            yes: "hide it".into(),
        };
        self.change = cx.start(job.confirm(question));
    }

    fn make_private<P: SharedScreens>(&mut self, cx: &mut Cx<'_, P>) {
        let question = Confirm {
            question: format!("Make the thread “{}” private?", self.thread().title),
            consequence: "Only the author and the staff can see it then. This cannot be undone.".into(),
            yes: "make it private".into(),
        };
        let (course, number) = (self.thread().course_slug.clone(), self.thread().number);
        let request = v1::MakeThreadPrivateRequest { course, number, reason: String::new() };
        self.change = cx.start(Job::save(request).confirm(question).saying(DONE));
    }
}

impl<P: SharedScreens> Listing<P> for Moderation {
    type Row = v1::ThreadMessage;
    type Query = ThreadMessages;

    const ROW_ACTIONS: &'static [Action] = &[HIDE];
    const NO_SELECTION_MESSAGE: &'static str = "No message is selected.";

    fn about(&self) -> About {
        About::new(&MODERATION_SCOPE, "moderate")
    }

    fn list(&self) -> Rows<P, Self> {
        let key = |it: &v1::ThreadMessage| it.number.to_string();
        let table = Table::new(columns(), key, "No messages.").row_style(row_style);
        LiveTable::with_rows(ThreadMessages::of(self.thread()), table, "the thread", |it: &Conversation| {
            it.messages.clone()
        })
    }

    fn heading(&self, _rows: &Rows<P, Self>) -> String {
        let visibility = match self.thread().visibility() {
            v1::ThreadVisibility::Course => "the whole course sees it",
            _ => "private",
        };
        format!("{} ({visibility})", self.thread().title)
    }

    fn cached(&self, _model: &P::Model) -> Option<Conversation> {
        Some(self.conversation.clone())
    }

    fn answered(&mut self, rows: &mut Rows<P, Self>, _cx: &mut Cx<'_, P>) {
        if let Some(conversation) = rows.value() {
            self.conversation.thread.clone_from(&conversation.thread);
        }
    }

    fn disabled(&self, action: &Action, _rows: &Rows<P, Self>) -> Option<String> {
        let is_private = self.thread().visibility() != v1::ThreadVisibility::Course;
        match *action {
            HIDE | MAKE_PRIVATE if self.change.is_running() => Some("The last change is still being saved.".into()),
            MAKE_PRIVATE if is_private => Some("Only the author and the staff can see it.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<P, Self>, cx: &mut Cx<'_, P>) -> bool {
        match (*action, rows.selected()) {
            (HIDE, Some(message)) => self.hide(message, cx),
            (MAKE_PRIVATE, _) => self.make_private(cx),
            _ => return false,
        }
        true
    }
}

fn author(message: &v1::ThreadMessage) -> String {
    message.author.as_ref().map_or_default(|author| author.name.clone())
}

fn columns() -> Vec<Column<v1::ThreadMessage>> {
    type Row = v1::ThreadMessage;
    vec![
        Column::new("#", Width::Fixed(4), |it: &Row, _| Line::raw(it.number.to_string())).right(),
        Column::new("by", Width::Fixed(16), |it: &Row, _| Line::raw(author(it))).drop_order(1),
        Column::new("message", Width::Fill(1), |it: &Row, ctx| {
            let mark = hidden_label(it).map_or_default(|label| format!("({label}) "));
            let label = text::first_line(&it.body);
            Line::from(vec![Span::styled(mark, ctx.theme.warn), Span::raw(label)])
        })
        .min_width(20),
        Column::new("written", Width::Fixed(18), |it: &Row, ctx| Line::raw(ctx.time(it.created_at_ms))).drop_order(2),
    ]
}

/// Dims hidden messages.
fn row_style(message: &v1::ThreadMessage, ctx: &RenderContext) -> Style {
    if message.hidden_by.is_some() { ctx.theme.dim } else { ctx.theme.text }
}
