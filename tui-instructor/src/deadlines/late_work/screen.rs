//! The list of late-work requests, where staff accept or decline work sent after an assignment closed.

use lectern_features::deadlines::late_work::state;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{Screen, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{ACCEPT, DECLINE, REQUEST_SCOPE, REQUESTS_SCOPE};
use super::{AllLateWork, LateWork, accepted_message, decide};
use crate::app::previews::Pane;
use crate::app::{Cx, Instructor, Job, Rows};
use crate::ui::detail::DetailScreen;
use crate::ui::form::FormScreen;
use crate::ui::keys::PENDING_ONLY;
use crate::ui::labels;
use crate::ui::section_filter::SectionFilter;

/// The message shown when the list is empty.
const NO_REQUESTS: &str = "No late-work requests.";

/// Returns the screen that lists a course's late work.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned(), pending_only: false, section: SectionFilter::new(course) })
}

struct List {
    course: String,
    pending_only: bool,
    section: SectionFilter<LateWork>,
}

impl Listing<Instructor> for List {
    type Row = LateWork;
    type Query = AllLateWork;

    const ROW_ACTIONS: &[Action] = &[OPEN, ACCEPT, DECLINE];
    const NO_SELECTION_MESSAGE: &str = "No request is selected.";

    fn scope(&self) -> &'static Scope {
        &REQUESTS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &LateWork| it.request_id.clone();
        LiveTable::new(
            AllLateWork { course: self.course.clone() },
            Table::new(columns(), key, NO_REQUESTS).queue(is_pending),
            "the late-work requests",
        )
    }

    fn title(&self) -> String {
        "requests".into()
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_assignment(&row.assignment_slug).with_student(row.requester.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        self.section.heading(if self.pending_only { "Late-work requests to decide" } else { "Late-work requests" })
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let decided = rows.selected().filter(|request| !is_pending(request));
        let decided = decided.filter(|_| matches!(*action, ACCEPT | DECLINE));
        decided.map(|request| format!("This request is already {}.", state(request)))
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(request)) => cx.push(details(request)),
            (ACCEPT | DECLINE, Some(request)) => cx.push(decision_form(request, *action == ACCEPT)),
            (PENDING_ONLY, _) => {
                self.pending_only = !self.pending_only;
                let only = self.pending_only;
                let empty = if only { "No pending late-work requests." } else { NO_REQUESTS };
                rows.keep_only(move |request| !only || is_pending(request), empty);
            }
            _ => return self.section.act(action, rows.table_mut(), cx),
        }
        true
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_>) {
        self.section.answered(rows.table_mut(), cx);
    }

    fn preview(&self, request: &LateWork, pane: &Pane<'_>) -> Option<Preview> {
        let sent = ("Sent", labels::date_and_distance(request.offered_at_ms, pane.ctx));
        let groups = [pane.fields(facts(request).into_iter().chain([sent])), pane.text(&request.text)];
        Some(Preview { title: "Late-work request".into(), lines: pane.paragraphs(groups) })
    }
}

fn facts(request: &LateWork) -> Vec<(&'static str, String)> {
    let files = request.files.iter().map(|file| format!("{} ({})", file.name, text::size(file.size)));
    let facts = [
        ("Student", labels::name(request.requester.as_ref())),
        ("Assignment", request.assignment_slug.clone()),
        ("State", state(request).to_owned()),
        ("Note", request.comment.clone()),
        ("Files", files.collect::<Vec<_>>().join("\n")),
        ("Decided by", labels::name(request.decided_by.as_ref())),
        ("Reason", request.reason.clone()),
    ];
    facts.into_iter().filter(|(_, value)| !value.is_empty()).collect()
}

fn details(request: &LateWork) -> DetailScreen {
    let screen = DetailScreen::new("Late-work request", facts(request), request.text.clone())
        .with_time("Sent", request.offered_at_ms);
    let pending = request.clone();
    if is_pending(request) {
        screen.with_actions(&REQUEST_SCOPE, move |action| {
            matches!(*action, ACCEPT | DECLINE).then(|| decision_form(&pending, *action == ACCEPT))
        })
    } else {
        screen
    }
}

/// Builds the form for accepting or declining a request. Declining requires a reason. The student sees any reason that
/// is given.
fn decision_form(request: &LateWork, accept: bool) -> FormScreen {
    let (verb, consequence) = if accept {
        ("Grant", "It becomes a submission, at the time it was sent.")
    } else {
        ("Decline", "It is kept and does not count.")
    };
    let who = labels::name(request.requester.as_ref());
    let mut reason = Field::text("reason", "Reason").hint("the student sees it");
    if !accept {
        reason = reason.required();
    }
    let (course, id) = (request.course_slug.clone(), request.request_id.clone());
    FormScreen::new(
        format!("{verb}: {} for {who}", request.assignment_slug),
        "this",
        Form::new([reason]),
        move |form| {
            let who = who.clone();
            Ok(Job::change(decide(&course, &id, accept, form.text("reason")), move |decided, cx| {
                let message = match &decided.submission {
                    Some(submission) => accepted_message(submission.attempt, &format!(" of {who}"), decided.counted),
                    None => format!("Declined. The work of {who} is kept."),
                };
                cx.toast(Tone::Good, message);
            }))
        },
    )
    .note(consequence)
}

fn is_pending(request: &LateWork) -> bool {
    request.state() == v1::ExtensionState::Pending
}

fn columns() -> Vec<Column<LateWork>> {
    type Row = LateWork;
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
