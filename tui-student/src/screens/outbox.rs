//! The outbox: work that waits on this machine, which is not submitted. It can be sent now, or withdrawn.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::listing::Listing;
use lectern_tui_kit::placeholders;
use lectern_tui_kit::program::Program;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Confirm, Cx, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use crate::actions::{OUTBOX_SCOPE, SEND_NOW, WITHDRAW_QUEUED};
use crate::effects::{Effect, Message, Queued, QueuedState, Read};
use crate::model::Model;
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;

/// The queued work of this machine.
pub struct OutboxListing {
    username: String,
    /// Work that is being sent, by the request and its id.
    sending: Option<(RequestId, String)>,
    /// The question before work is withdrawn, with its id.
    asked: Option<(RequestId, String)>,
    /// Whether the work that waits is being sent from here.
    sends_all: bool,
}

impl OutboxListing {
    /// Of this person; what others queued here is listed, too.
    pub fn new(username: &str) -> Self {
        Self { username: username.to_owned(), sending: None, asked: None, sends_all: false }
    }
}

impl Listing<Student> for OutboxListing {
    type Row = Queued;
    type Value = Vec<Queued>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Submission];
    const ON_A_ROW: &'static [Action] = &[OPEN, SEND_NOW, WITHDRAW_QUEUED];
    const NO_ROW: &'static str = "Nothing is queued.";

    fn scope(&self) -> &'static Scope {
        &OUTBOX_SCOPE
    }

    fn list(&self) -> List<Queued> {
        List::new(table(), "the outbox")
    }

    fn title(&self) -> String {
        "outbox".into()
    }

    fn heading(&self, _rows: &List<Queued>) -> String {
        "Queued on this machine, NOT submitted".into()
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Outbox(self.username.clone()))
    }

    fn disabled(&self, action: &Action, rows: &List<Queued>) -> Option<String> {
        let row = rows.selected().filter(|_| matches!(*action, SEND_NOW | WITHDRAW_QUEUED))?;
        if self.sending.as_ref().is_some_and(|(_, id)| *id == row.id) {
            return Some("It is being sent.".into());
        }
        let is_others = matches!(row.standing, QueuedState::Others);
        is_others.then(|| "Another account queued this. Sign in with that account.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut List<Queued>, cx: &mut Cx<'_, Student>) -> bool {
        let Some(row) = rows.selected() else { return false };
        match *action {
            OPEN => cx.push(AssignmentScreen::new(row.place.clone())),
            SEND_NOW => {
                let (username, place, id) = (self.username.clone(), row.place.clone(), row.id.clone());
                cx.toast(Tone::Plain, format!("Sending your work for {place}."));
                let request = cx.request(Effect::SendFromOutbox { username, place, id: id.clone() });
                self.sending = Some((request, id));
            }
            WITHDRAW_QUEUED => {
                let question = Confirm {
                    question: format!("Withdraw your queued work for {}?", row.place),
                    consequence: "It is deleted from the outbox, and not submitted.".into(),
                    yes: "withdraw".into(),
                };
                self.asked = Some((cx.confirm(question), row.id.clone()));
            }
            _ => return false,
        }
        true
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if let Some((_, id)) = self.asked.take_if(|(asked, _)| *asked == request) {
            cx.request(Effect::WithdrawQueued { username: self.username.clone(), id });
        }
    }

    fn received(
        &mut self,
        request: RequestId,
        message: Message,
        rows: &mut List<Queued>,
        cx: &mut Cx<'_, Student>,
    ) -> Option<Result<Vec<Queued>, Failure>> {
        match message {
            Message::Outbox(list) => {
                // Another program may have queued it, and may be gone.
                let waits = list.iter().flatten().any(|row| matches!(row.standing, QueuedState::Waits));
                if waits && !std::mem::replace(&mut self.sends_all, true) {
                    cx.run(Effect::SendQueued { username: self.username.clone() });
                }
                return Some(list);
            }
            Message::QueuedWithdrawn(result) => {
                match result {
                    Ok(place) => cx.toast(Tone::Plain, format!("Withdrawn. {place} was not submitted.")),
                    Err(failure) => cx.toast(Tone::Bad, format!("Not withdrawn: {}", placeholders::sentence(&failure))),
                }
                rows.ask(cx, self.read());
            }
            Message::HandedIn { .. } => {
                self.sending.take_if(|(asked, _)| *asked == request);
                Student::received(request, message, cx);
                rows.ask(cx, self.read());
            }
            // What is queued is told while work is sent.
            other => Student::received(request, other, cx),
        }
        None
    }

    fn preview(&self, row: &Queued, _model: &Model, width: u16, look: &RenderContext) -> Option<Preview> {
        let theme = look.theme;
        let mut lines: Vec<Line<'static>> = text::wrapped(&in_full(&row.standing), width, style(row, look)).collect();
        lines.push(Line::styled(format!("queued {}", look.time(row.since_ms)), theme.dim));
        lines.push(Line::default());
        lines.extend(row.contents.iter().flat_map(|part| text::wrapped(&text::clean_body(part), width, theme.text)));
        Some(Preview { title: row.place.to_string(), lines })
    }
}

/// The state of queued work in a few words.
fn in_short(standing: &QueuedState) -> String {
    match standing {
        QueuedState::Waits => "waits for the server".into(),
        QueuedState::Refused(why) => format!("refused: {}", text::clean(why)),
        QueuedState::Uncertain => "may be submitted already".into(),
        QueuedState::Others => "of another account".into(),
    }
}

/// The state, and what to do.
fn in_full(standing: &QueuedState) -> String {
    match standing {
        QueuedState::Waits => "It is sent as soon as the server answers.".into(),
        QueuedState::Refused(why) => {
            format!("The server refused it: {}. Send it again, or withdraw it.", text::clean(why))
        }
        QueuedState::Uncertain => {
            "The answer got lost, and it may be submitted. Press enter to see your attempts, then \
                                send or withdraw it."
                .into()
        }
        QueuedState::Others => {
            "Another account queued it on this machine. It is sent when that account signs in.".into()
        }
    }
}

fn style(row: &Queued, look: &RenderContext) -> ratatui::style::Style {
    match row.standing {
        QueuedState::Refused(_) => look.theme.bad,
        QueuedState::Waits | QueuedState::Uncertain => look.theme.warn,
        QueuedState::Others => look.theme.dim,
    }
}

fn table() -> Table<Queued> {
    let columns = vec![
        Column::new("assignment", Width::Fixed(18), |it: &Queued, _| Line::raw(it.place.to_string())),
        Column::new("queued", Width::Fixed(17), |it: &Queued, look| Line::raw(look.time(it.since_ms))).keep(1),
        Column::new("state", Width::Fill(1), |it: &Queued, look| Line::styled(in_short(&it.standing), style(it, look)))
            .least(24),
    ];
    Table::new(columns, |it: &Queued| it.id.clone(), "Nothing is queued. All your work is submitted or in drafts.")
}
