//! The list of late-work requests, where staff accept or decline work sent after an assignment closed.

use lectern_cli::courses::section::{InSection, Section};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{ACCEPT, DECLINE, REQUEST_SCOPE, REQUESTS_SCOPE, TIME_REQUESTS};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::program::Cx;
use crate::deadlines::extensions::requests::TimeRequests;
use crate::deadlines::late_work::command::accepted_message;
use crate::grading::regrades::screen::Regrades;
use crate::legacy::form::{FormAction, FormScreen};
use crate::legacy::listing::{Listing, Rows, screen_of};
use crate::ui::detail::DetailScreen;
use crate::ui::keys::{PENDING_ONLY, REGRADES};
use crate::ui::labels;

/// The message shown when the list is empty.
const NO_REQUESTS: &str = "No late-work requests.";

/// The list of a course's late-work requests.
pub struct Requests {
    course: String,
    pending_only: bool,
}

impl Requests {
    /// Creates the list for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.to_owned(), pending_only: false }
    }
}

impl Listing for Requests {
    type Row = v1::ExtensionRequest;
    type Value = Vec<v1::ExtensionRequest>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::ExtensionRequest];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const ROW_ACTIONS: &'static [Action] = &[OPEN, ACCEPT, DECLINE];
    const NO_SELECTION_MESSAGE: &'static str = "No request is selected.";

    fn scope(&self) -> &'static Scope {
        &REQUESTS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::ExtensionRequest| it.request_id.clone();
        List::new(Table::new(columns(), key, NO_REQUESTS), "the late-work requests")
    }

    fn title(&self) -> String {
        "requests".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        if self.pending_only { "Late-work requests to decide" } else { "Late-work requests" }.into()
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Requests(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Requests(requests) = message { Some(requests) } else { None }
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let decided = rows.selected().filter(|request| !is_pending(request));
        let decided = decided.filter(|_| matches!(*action, ACCEPT | DECLINE));
        decided.map(|request| format!("This request is already {}.", state(request)))
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match *action {
            ACCEPT | DECLINE => {
                if let Some(request) = rows.selected() {
                    cx.push(decision_form(request, *action == ACCEPT));
                }
            }
            PENDING_ONLY => {
                self.pending_only = !self.pending_only;
                let only = self.pending_only;
                let empty = if only { "No late-work request waits for a decision." } else { NO_REQUESTS };
                rows.keep_only(move |request| !only || is_pending(request), empty);
            }
            TIME_REQUESTS => cx.push(screen_of(TimeRequests::new(&self.course))),
            REGRADES => cx.push(ListScreen::new(Regrades::new(&self.course))),
            _ => return false,
        }
        true
    }

    fn open(&self, request: &v1::ExtensionRequest, cx: &mut Cx<'_>) -> bool {
        let files = request.files.iter().map(|file| format!("{} ({})", file.name, text::size(file.size)));
        let facts = vec![
            ("Student", labels::name(request.requester.as_ref())),
            ("Assignment", request.assignment_slug.clone()),
            ("State", state(request).to_owned()),
            ("Note", request.comment.clone()),
            ("Files", files.collect::<Vec<_>>().join("\n")),
            ("Decided by", labels::name(request.decided_by.as_ref())),
            ("Reason", request.reason.clone()),
        ];
        let facts = facts.into_iter().filter(|(_, value)| !value.is_empty()).collect();
        let screen = DetailScreen::new("Late-work request", facts, request.text.clone())
            .with_time("Sent", request.offered_at_ms);
        let pending = request.clone();
        cx.push(if is_pending(request) {
            screen.with_actions(&REQUEST_SCOPE, move |action| {
                matches!(*action, ACCEPT | DECLINE).then(|| decision_form(&pending, *action == ACCEPT))
            })
        } else {
            screen
        });
        true
    }
}

/// Builds the form for accepting or declining a request. Declining requires a reason. The student sees any reason that
/// is given.
fn decision_form(request: &v1::ExtensionRequest, accept: bool) -> FormScreen {
    let (verb, consequence) = if accept {
        ("Accept", "It becomes a submission, at the time it was sent.")
    } else {
        ("Decline", "It is kept and does not count.")
    };
    let who = labels::name(request.requester.as_ref());
    let mut reason = Field::text("reason", "Reason").hint("the student sees it");
    if !accept {
        reason = reason.required();
    }
    let (course, id) = (request.course_slug.clone(), request.request_id.clone());
    FormScreen::new(format!("{verb} {} of {who}", request.assignment_slug), "this", Form::new([reason]), move |form| {
        let request = v1::DecideExtensionRequestRequest {
            course: course.clone(),
            request_id: id.clone(),
            accept,
            reason: form.text("reason"),
        };
        Ok(FormAction::from(Change::DecideExtensionRequest(request)))
    })
    .note(consequence)
    .on_success(move |made, cx| {
        if let Made::DecideExtensionRequest(answer) = made {
            let message = match &answer.submission {
                Some(submission) => accepted_message(submission.attempt, &format!(" of {who}"), answer.counted),
                None => format!("Declined. The work of {who} is kept."),
            };
            cx.toast(Tone::Good, message);
        }
    })
}

fn is_pending(request: &v1::ExtensionRequest) -> bool {
    request.state() == v1::ExtensionState::Pending
}

fn state(request: &v1::ExtensionRequest) -> &'static str {
    match request.state() {
        v1::ExtensionState::Pending => "waits",
        v1::ExtensionState::Accepted => "accepted",
        v1::ExtensionState::Declined => "declined",
        v1::ExtensionState::Unspecified => "",
    }
}

fn columns() -> Vec<Column<v1::ExtensionRequest>> {
    type Row = v1::ExtensionRequest;
    vec![
        Column::new("student", Width::Fill(2), |row: &Row, _| Line::raw(labels::name(row.requester.as_ref())))
            .min_width(18)
            .sorted_by(|a, b| labels::name(a.requester.as_ref()).cmp(&labels::name(b.requester.as_ref()))),
        Column::new("assignment", Width::Fixed(12), |row: &Row, _| Line::raw(row.assignment_slug.clone()))
            .sorted_by(|a, b| a.assignment_slug.cmp(&b.assignment_slug)),
        Column::new("sent", Width::Fixed(17), |row: &Row, ctx| Line::raw(ctx.time(row.offered_at_ms)))
            .drop_order(1)
            .sorted_by(|a, b| a.offered_at_ms.cmp(&b.offered_at_ms)),
        Column::new("state", Width::Fixed(8), |row: &Row, ctx| {
            let style = if is_pending(row) { ctx.theme.warn } else { ctx.theme.dim };
            Line::styled(state(row), style)
        })
        .sorted_by(|a, b| a.state.cmp(&b.state)),
        Column::new("note", Width::Fill(2), |row: &Row, ctx| Line::styled(row.comment.clone(), ctx.theme.dim))
            .drop_order(2),
    ]
}
