//! The list of students' extension requests, and the form for granting or declining a request.

use lectern_cli::courses::section::{InSection, Section};
use lectern_cli::deadlines::extension_request::{describe, state};
use lectern_grading::late_text::{format_duration, parse_length};
use lectern_proto::v1;
use lectern_text::span;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{DECLINE_TIME, GRANT_TIME, TIME_REQUESTS_SCOPE};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::program::Cx;
use crate::legacy::form::{FieldError, FormScreen};
use crate::legacy::listing::{Listing, Rows};
use crate::ui::keys::PENDING_ONLY;
use crate::ui::labels;

const NO_REQUESTS: &str = "No student has asked for an extension.";

/// Lists a course's requests for an extension, with the open ones first.
pub struct TimeRequests {
    course: String,
    pending_only: bool,
}

impl TimeRequests {
    /// Creates the list for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.to_owned(), pending_only: false }
    }
}

impl Listing for TimeRequests {
    type Row = v1::TimeRequest;
    type Value = Vec<v1::TimeRequest>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::ExtensionRequest];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const ROW_ACTIONS: &'static [Action] = &[OPEN, GRANT_TIME, DECLINE_TIME];
    const NO_SELECTION_MESSAGE: &'static str = "No request is selected.";

    fn scope(&self) -> &'static Scope {
        &TIME_REQUESTS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::TimeRequest| format!("{} {}", it.assignment_slug, labels::username(it.student.as_ref()));
        List::with_rows(Table::new(columns(), key, NO_REQUESTS), "the requests", |all: &Self::Value| {
            let mut rows = all.clone();
            rows.sort_by_key(|it| (!is_pending(it), it.requested_at_ms));
            rows
        })
    }

    fn title(&self) -> String {
        "extension requests".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Requests for an extension in {}", self.course)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::TimeRequests(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::TimeRequests(requests) = message { Some(requests) } else { None }
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let decided = rows.selected().filter(|it| !is_pending(it) && Self::ROW_ACTIONS.contains(action))?;
        Some(describe(decided))
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN | GRANT_TIME, Some(request)) => cx.push(decision_form(request, true)),
            (DECLINE_TIME, Some(request)) => cx.push(decision_form(request, false)),
            (PENDING_ONLY, _) => {
                self.pending_only = !self.pending_only;
                let only = self.pending_only;
                rows.keep_only(move |it| !only || is_pending(it), if only { "No open requests." } else { NO_REQUESTS });
            }
            _ => return false,
        }
        true
    }
}

fn is_pending(request: &v1::TimeRequest) -> bool {
    request.state() == v1::TimeRequestState::Pending
}

fn decision_form(request: &v1::TimeRequest, grant: bool) -> FormScreen {
    let length = Field::text("time", "More time").value(&format_duration(request.seconds)).hint("such as 2d or a week");
    let answer = Field::text("answer", "Answer").hint("for the student");
    let fields = grant.then_some(length).into_iter().chain([answer]);
    let (who, verb) = (labels::name(request.student.as_ref()), if grant { "Grant" } else { "Decline" });
    let title = format!("{verb}: {} of {who}", request.assignment_slug);
    let note = format!("{who} asks for {} more: {}", span(request.seconds.into()), request.reason);
    let request = request.clone();
    FormScreen::new(title, "this", Form::new(fields), move |form| {
        let seconds = if grant { parse_length(&form.text("time")) } else { Ok(0) };
        let decision = v1::DecideTimeRequestRequest {
            course: request.course_slug.clone(),
            assignment: request.assignment_slug.clone(),
            user: labels::username(request.student.as_ref()),
            grant,
            seconds: seconds.map_err(|message| FieldError { field: "time", message })?,
            answer: form.text("answer"),
            requested_at_ms: Some(request.requested_at_ms),
        };
        Ok(Change::DecideTimeRequest(decision).into())
    })
    .note(note)
    .on_success(|made, cx| {
        if let Made::DecideTimeRequest(v1::DecideTimeRequestResponse { request: Some(request) }) = made {
            cx.toast(Tone::Good, describe(request));
        }
    })
}

fn columns() -> Vec<Column<v1::TimeRequest>> {
    type Row = v1::TimeRequest;
    vec![
        Column::new("student", Width::Fill(1), |it: &Row, _| Line::raw(labels::name(it.student.as_ref())))
            .min_width(16),
        Column::new("assignment", Width::Fixed(12), |it: &Row, _| Line::raw(it.assignment_slug.clone())),
        Column::new("until", Width::Fixed(17), |it: &Row, ctx| Line::raw(ctx.time(it.due_at_ms))).drop_order(2),
        Column::new("state", Width::Fixed(9), |it: &Row, ctx| {
            Line::styled(state(it), if is_pending(it) { ctx.theme.warn } else { ctx.theme.dim })
        }),
        Column::new("reason", Width::Fill(2), |it: &Row, _| Line::raw(text::clean(&it.reason))).drop_order(1),
    ]
}
