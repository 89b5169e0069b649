//! The outbox screen. It lists work that is queued on this machine and not submitted yet. The student can send the work
//! now or withdraw it.

use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::previews::PreviewCx;
use lectern_tui_kit::program::Program;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{About, Confirm, Cx, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use crate::app::effects::{Effect, Message};
use crate::app::program::Student;
use crate::app::{Rows, open};
use crate::submit::keys::{OUTBOX_SCOPE, SEND_NOW, WITHDRAW_QUEUED};
use crate::submit::outbox::{Discard, OutboxItems, Queued, QueuedState};

/// The list of work queued on this machine.
pub struct OutboxListing {
    username: String,
    /// The request that is sending an outbox entry, and the entry's id.
    sending: Option<(RequestId, String)>,

    /// Whether this screen has already started sending all waiting work.
    started_sending_all: bool,
}

impl OutboxListing {
    /// Creates the list for the user `username`. The list also includes work that other accounts queued on this
    /// machine.
    pub fn new(username: &str) -> Self {
        Self { username: username.to_owned(), sending: None, started_sending_all: false }
    }
}

impl Listing<Student> for OutboxListing {
    type Row = Queued;
    type Query = OutboxItems;

    const HEADING: &'static str = "Queued on this machine, NOT submitted";
    const ROW_ACTIONS: &'static [Action] = &[OPEN, SEND_NOW, WITHDRAW_QUEUED];
    const NO_SELECTION_MESSAGE: &'static str = "Nothing is queued.";

    fn about(&self) -> About {
        About::new(&OUTBOX_SCOPE, "outbox")
    }

    fn list(&self) -> Rows<Self> {
        LiveTable::new(OutboxItems(self.username.clone()), table(), "the outbox")
    }

    fn selection(&self, row: &Self::Row, _list: Selection) -> Selection {
        Selection::of_assignment(&row.assignment_ref)
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let row = rows.selected().filter(|_| matches!(*action, SEND_NOW | WITHDRAW_QUEUED))?;
        if self.sending.as_ref().is_some_and(|(_, id)| *id == row.id) {
            return Some("Still sending.".into());
        }
        let is_other_account = matches!(row.state, QueuedState::OtherAccount);
        is_other_account.then(|| "Another account queued this. Sign in with that account.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        let Some(row) = rows.selected() else { return false };
        match *action {
            OPEN => open::assignment(row.assignment_ref.clone(), cx),
            SEND_NOW => {
                let (username, assignment_ref, id) =
                    (self.username.clone(), row.assignment_ref.clone(), row.id.clone());
                cx.toast(Tone::Plain, format!("Sending your work for {assignment_ref}."));
                let request = cx.request(Effect::SendFromOutbox { username, assignment_ref, id: id.clone() });
                self.sending = Some((request, id));
            }
            WITHDRAW_QUEUED => {
                let question = Confirm {
                    question: format!("Withdraw your queued work for {}?", row.assignment_ref),
                    consequence: "It is deleted from the outbox, and not submitted.".into(),
                    yes: "withdraw".into(),
                };
                let job = Job::change(
                    Discard { username: self.username.clone(), id: row.id.clone() },
                    |assignment_ref, cx| {
                        cx.toast(Tone::Plain, format!("Withdrawn. {assignment_ref} was not submitted."));
                    },
                );
                cx.start(job.confirm(question).failing("Not withdrawn"));
            }
            _ => return false,
        }
        true
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) {
        // Send any waiting work, because the process that queued it may have exited.
        let has_waiting_work = rows.value().into_iter().flatten().any(|row| matches!(row.state, QueuedState::Pending));
        if has_waiting_work && !std::mem::replace(&mut self.started_sending_all, true) {
            cx.run(Effect::SendQueued { username: self.username.clone() });
        }
    }

    fn received(&mut self, request: RequestId, message: Message, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) {
        if matches!(message, Message::HandedIn { .. }) {
            self.sending.take_if(|(pending, _)| *pending == request);
            rows.live().reload();
        }
        // The program reports the outcome, and keeps track of what is queued.
        Student::received(request, message, cx);
    }

    fn preview(&self, row: &Queued, pane: &PreviewCx<'_, Student>) -> Option<Preview> {
        let PreviewCx { ctx, width, .. } = *pane;
        let theme = ctx.theme;
        let mut lines: Vec<Line<'static>> =
            text::wrapped(&ctx.key_hint(&state_explanation(&row.state)), width, style(row, ctx)).collect();
        lines.push(Line::styled(format!("queued {}", ctx.time(row.added_at_ms)), theme.dim));
        lines.push(Line::default());
        lines.extend(row.contents.iter().flat_map(|part| pane.text(part)));
        Some(Preview { title: row.assignment_ref.to_string(), lines })
    }
}

fn state_label(state: &QueuedState) -> String {
    match state {
        QueuedState::Pending => "waiting for the server".into(),
        QueuedState::Refused(why) => format!("refused: {why}"),
        QueuedState::Uncertain => "may be submitted already".into(),
        QueuedState::OtherAccount => "from another account".into(),
    }
}

/// Explains the state of queued work, and what the student should do next.
fn state_explanation(state: &QueuedState) -> String {
    match state {
        QueuedState::Pending => "Keep this app open. It sends the work as soon as the server takes it.".into(),
        QueuedState::Refused(why) => {
            format!("The server refused it: {why}. Send it again, or withdraw it.")
        }
        QueuedState::Uncertain => {
            format!(
                "The connection was lost, so it may be submitted. Press {OPEN} to see your attempts, then \
                                send or withdraw it."
            )
        }
        QueuedState::OtherAccount => {
            "Another account queued it on this machine. It is sent when that account signs in.".into()
        }
    }
}

fn style(row: &Queued, ctx: &RenderContext) -> ratatui::style::Style {
    match row.state {
        QueuedState::Refused(_) => ctx.theme.bad,
        QueuedState::Pending | QueuedState::Uncertain => ctx.theme.warn,
        QueuedState::OtherAccount => ctx.theme.dim,
    }
}

fn table() -> Table<Queued> {
    let columns = vec![
        Column::new("assignment", Width::Fixed(18), |it: &Queued, _| Line::raw(it.assignment_ref.to_string())),
        Column::new("queued", Width::Fixed(17), |it: &Queued, ctx| Line::raw(ctx.time(it.added_at_ms))).drop_order(1),
        Column::new("state", Width::Fill(1), |it: &Queued, ctx| Line::styled(state_label(&it.state), style(it, ctx)))
            .min_width(24),
    ];
    Table::new(columns, |it: &Queued| it.id.clone(), "Nothing is queued. All your work is submitted or in drafts.")
}
