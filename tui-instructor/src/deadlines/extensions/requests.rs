//! The list of students' extension requests, and the form for granting or declining a request.

use lectern_features::deadlines::extension_request::{describe, state};
use lectern_grading::late_text::{format_duration, parse_length};
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_text::span;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{Screen, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{DECLINE_TIME, GRANT_TIME, TIME_REQUESTS_SCOPE};
use super::{ExtensionRequests, decide, is_pending};
use crate::app::{Cx, Instructor, Job, Rows};
use crate::ui::form::{FieldError, FormScreen};
use crate::ui::keys::PENDING_ONLY;
use crate::ui::labels;
use crate::ui::section_filter::SectionFilter;

const NO_REQUESTS: &str = "No student has asked for an extension.";

/// Returns the screen that lists a course's requests for an extension.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned(), pending_only: false, section: SectionFilter::new(course) })
}

struct List {
    course: String,
    pending_only: bool,
    section: SectionFilter<v1::TimeRequest>,
}

impl Listing<Instructor> for List {
    type Row = v1::TimeRequest;
    type Query = ExtensionRequests;

    const ROW_ACTIONS: &[Action] = &[OPEN, GRANT_TIME, DECLINE_TIME];
    const NO_SELECTION_MESSAGE: &str = "No request is selected.";

    fn scope(&self) -> &'static Scope {
        &TIME_REQUESTS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::TimeRequest| format!("{} {}", it.assignment_slug, labels::username(it.student.as_ref()));
        let table = Table::new(columns(), key, NO_REQUESTS).queue(is_pending);
        LiveTable::new(ExtensionRequests { course: self.course.clone() }, table, "the requests")
    }

    fn title(&self) -> String {
        "extension requests".into()
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_assignment(&row.assignment_slug).with_student(row.student.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        self.section.heading(&format!("Extension requests in {}", self.course))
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
                rows.keep_only(
                    move |it| !only || is_pending(it),
                    if only { "No pending requests." } else { NO_REQUESTS },
                );
            }
            _ => return self.section.act(action, rows.table_mut(), cx),
        }
        true
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_>) {
        self.section.answered(rows.table_mut(), cx);
    }
}

fn decision_form(request: &v1::TimeRequest, grant: bool) -> FormScreen {
    let length = Field::text("time", "More time").value(&format_duration(request.seconds)).hint("such as 2d or a week");
    let answer = Field::text("answer", "Answer").hint("for the student");
    let fields = grant.then_some(length).into_iter().chain([answer]);
    let (who, verb) = (labels::name(request.student.as_ref()), if grant { "Grant" } else { "Decline" });
    let title = format!("{verb}: {} for {who}", request.assignment_slug);
    let note = format!("{who} asks for {} more: {}", span(request.seconds.into()), request.reason);
    let request = request.clone();
    FormScreen::new(title, "this", Form::new(fields), move |form| {
        let seconds = grant.then(|| parse_length(&form.text("time"))).transpose();
        let seconds = seconds.map_err(|message| FieldError { field: "time", message })?;
        let hw = AssignmentRef::new(&request.course_slug, &request.assignment_slug);
        let mut decision = decide(hw, labels::username(request.student.as_ref()), seconds, form.text("answer"));
        decision.requested_at_ms = Some(request.requested_at_ms);
        Ok(Job::change(decision, |decided, cx| {
            cx.toast(Tone::Good, describe(&decided.request.unwrap_or_default()));
        }))
    })
    .note(note)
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
