//! A course's requests tab, where the staff grant or decline requests of every kind.

use lectern_frontend::features::grading::regrade::{reviewer, scores};
use lectern_frontend::text::span;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{DECLINE, DECLINE_ROW, EXTENSIONS, GRANT, GRANT_ROW, REQUEST_SCOPE, REQUESTS_SCOPE, YOURS_ONLY};
use super::{Kind, Request, Requests};
use crate::app::previews::Pane;
use crate::app::{Cx, FormScreen, Instructor, Model, Rows};
use crate::deadlines::{extensions, late_work};
use crate::grading::regrades::form::reassign_form;
use crate::grading::regrades::keys::{REASSIGN, SEE_WORK};
use crate::grading::regrades::page::{RegradePage, open_grading};
use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::messages::to_students::screen::RecipientsScreen;
use crate::ui::detail::DetailScreen;
use crate::ui::keys::REGRADES;
use crate::ui::section_filter::filtered_list;
use crate::ui::{labels, roles};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    kind: Option<Kind>,
    yours_only: bool,
}

impl Filter {
    /// The requests that wait for the user's decision.
    pub const YOURS: Self = Self { kind: None, yours_only: true };

    /// All requests of one kind.
    pub fn of(kind: Kind) -> Self {
        Self { kind: Some(kind), yours_only: false }
    }

    fn has_kind(self, request: &Request) -> bool {
        self.kind.is_none_or(|kind| kind == request.kind())
    }

    /// Shows only `kind`, or all kinds again if it was the one shown.
    fn toggle(&mut self, kind: Kind) {
        self.kind = (self.kind != Some(kind)).then_some(kind);
    }

    /// Names what is shown, such as `Regrade requests`.
    fn noun(self) -> String {
        format!("{}s", self.kind.map_or("Request", Kind::title))
    }
}

pub fn list(course: &str, filter: Filter, model: &Model) -> impl Screen<Instructor> + use<> {
    let query = Requests { course: course.to_owned(), is_instructor: roles::is_instructor(course, model) };
    filtered_list(course, List { query, filter })
}

struct List {
    query: Requests,
    filter: Filter,
}

impl List {
    fn apply_filter(&self, rows: &mut Rows<Self>) {
        let filter = self.filter;
        let is_instructor = self.query.is_instructor;
        let whose = if filter.yours_only { " wait for you" } else { "" };
        rows.keep_only(
            move |it| filter.has_kind(it) && (!filter.yours_only || it.waits_for_user(is_instructor)),
            &format!("No {}{whose}.", filter.noun().to_lowercase()),
        );
    }
}

impl Listing<Instructor> for List {
    type Row = Request;
    type Query = Requests;

    const ROW_ACTIONS: &[Action] = &[OPEN, GRANT_ROW, DECLINE_ROW, REASSIGN, SEE_WORK, MESSAGE_LIST];
    const NO_SELECTION_MESSAGE: &str = "No request is selected.";

    fn about(&self) -> About {
        About::new(&REQUESTS_SCOPE, "requests")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), Request::key, "").queue(Request::is_pending);
        let mut rows = LiveTable::new(self.query.clone(), table, "the requests");
        self.apply_filter(&mut rows);
        rows
    }

    fn selection(&self, row: &Request, list: Selection) -> Selection {
        list.with_assignment(row.assignment()).with_student(row.student())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        let whose = if self.filter.yours_only { " for you" } else { "" };
        format!("{}{whose} in {}", self.filter.noun(), self.query.course)
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let request = rows.selected()?;
        match *action {
            REASSIGN | SEE_WORK if request.kind() != Kind::Regrade => Some("This is not a regrade request.".into()),
            GRANT_ROW | DECLINE_ROW | REASSIGN if !request.is_pending() => {
                Some(format!("This request is already {}.", request.state()))
            }
            _ => None,
        }
    }

    fn forbidden(&self, action: &Action, request: &Request, model: &Model) -> Option<String> {
        if !matches!(*action, GRANT_ROW | DECLINE_ROW | REASSIGN) {
            return None;
        }

        let course = Selection::of_course(&self.query.course);
        match request {
            Request::Extension(_) => roles::senders_of::<v1::DecideTimeRequestRequest>(&course, model),
            Request::LateWork(_) => roles::senders_of::<v1::DecideExtensionRequestRequest>(&course, model),
            Request::Regrade(thread) => roles::regraders(thread, model),
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(Request::Regrade(thread))) => cx.push(regrade_page(thread, rows)),
            (OPEN, Some(request)) => cx.push(details(request)),
            (GRANT_ROW | DECLINE_ROW, Some(Request::Regrade(thread))) => {
                let mut page = regrade_page(thread, rows);
                page.decide(*action == GRANT_ROW);
                cx.push(page);
            }
            (GRANT_ROW | DECLINE_ROW, Some(request)) => {
                if let Some(form) = decision_form(request, *action == GRANT_ROW) {
                    cx.push(form);
                }
            }
            (SEE_WORK, Some(Request::Regrade(thread))) => open_grading(thread, cx),
            (REASSIGN, Some(Request::Regrade(thread))) => cx.push(reassign_form(thread)),
            (MESSAGE_LIST, _) => {
                let students = rows.table().shown().filter_map(|request| request.student().cloned());
                cx.push(RecipientsScreen::new(&self.query.course, "", students));
            }
            (YOURS_ONLY, _) => {
                self.filter.yours_only = !self.filter.yours_only;
                self.apply_filter(rows);
            }
            (REGRADES | EXTENSIONS, _) => {
                self.filter.toggle(if *action == REGRADES { Kind::Regrade } else { Kind::Extension });
                self.apply_filter(rows);
                rows.table_mut().select_current(cx.now_ms);
            }
            _ => return false,
        }
        true
    }

    fn preview(&self, request: &Request, pane: &Pane<'_>) -> Option<Preview> {
        if let Some(thread) = request.thread() {
            return Some(discussion::preview::thread(thread, pane));
        }

        let (facts, body) = facts_and_text(request);
        let times = times(request).into_iter().map(|(label, ms)| (label, labels::date_and_distance(ms, pane.ctx)));
        let groups = [pane.fields(facts.into_iter().chain(times)), pane.text(body)];
        Some(Preview { title: request.kind().title().into(), lines: pane.paragraphs(groups) })
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(requests) = rows.value().filter(|all| !all.is_empty()) else { return rows.view(area, canvas) };
        let of_kind = || requests.iter().filter(|it| self.filter.has_kind(it));
        let pending = of_kind().filter(|it| it.is_pending()).count();
        let yours = of_kind().filter(|it| it.waits_for_user(self.query.is_instructor)).count();

        let theme = canvas.ctx.theme;
        let sums = [
            Span::styled(format!("{pending} pending"), if pending > 0 { theme.warn } else { theme.good }),
            Span::styled(format!("{yours} for you"), if yours > 0 { theme.accent } else { theme.dim }),
        ];
        let below = canvas.header(area, canvas.ctx.facts(sums, area.width));
        rows.view(below, canvas);
    }
}

/// Returns the page of a regrade request. From there, the user can go on to the other pending regrade requests.
fn regrade_page(selected: &v1::Thread, rows: &Rows<List>) -> RegradePage {
    let pending = rows.table().following().filter(|request| request.is_pending());
    RegradePage::new(selected.clone(), pending.filter_map(Request::thread).cloned().collect())
}

/// Returns a request's labelled values, and what the student wrote. A regrade request shows them on its own page.
fn facts_and_text(request: &Request) -> (Vec<(&'static str, String)>, &str) {
    match request {
        Request::Extension(it) => (extensions::request_form::facts(it), &it.reason),
        Request::LateWork(it) => (late_work::form::facts(it), &it.text),
        Request::Regrade(_) => (Vec::new(), ""),
    }
}

fn times(request: &Request) -> Vec<(&'static str, i64)> {
    let mut times = vec![("Sent", request.sent_at_ms())];
    if let Request::Extension(extension) = request {
        times.push(("Until", extension.due_at_ms));
    }
    times
}

/// Returns the form that decides a request. The form of a regrade request is part of its page.
fn decision_form(request: &Request, grant: bool) -> Option<FormScreen> {
    match request {
        Request::Extension(it) => Some(extensions::request_form::decision_form(it, grant)),
        Request::LateWork(it) => Some(late_work::form::decision_form(it, grant)),
        Request::Regrade(_) => None,
    }
}

/// Returns the page of an extension request or a late-work request.
fn details(request: &Request) -> DetailScreen {
    let (facts, body) = facts_and_text(request);
    let mut screen = DetailScreen::new(request.kind().title(), facts, body.to_owned());
    for (label, ms) in times(request) {
        screen = screen.with_time(label, ms);
    }
    if !request.is_pending() {
        return screen;
    }

    let request = request.clone();
    screen.with_actions(&REQUEST_SCOPE, move |action| match *action {
        GRANT | DECLINE => decision_form(&request, *action == GRANT),
        _ => None,
    })
}

/// Renders the student's name, followed by the number of teammates who share a disputed grade, such as `Ada +2`.
fn student(request: &Request, _ctx: &RenderContext) -> Line<'static> {
    let name = labels::name(request.student());
    Line::raw(match request.regrade().map_or(0, |regrade| regrade.team.len()) {
        0 => name,
        others => format!("{name} +{others}"),
    })
}

fn subject(request: &Request, _ctx: &RenderContext) -> Line<'static> {
    Line::raw(match request.regrade().map_or("", |regrade| &regrade.criterion) {
        "" => request.assignment().to_owned(),
        criterion => format!("{}: {}", request.assignment(), criterion),
    })
}

fn note(request: &Request, _ctx: &RenderContext) -> Line<'static> {
    Line::raw(match request {
        Request::Extension(it) => format!("{}: {}", span(it.seconds.into()), it.reason),
        Request::LateWork(it) => it.comment.clone(),
        Request::Regrade(it) => it.regrade.as_ref().map_or_default(scores),
    })
}

fn assignee(request: &Request, ctx: &RenderContext) -> Line<'static> {
    match request.regrade() {
        Some(regrade) if regrade.mine => Line::styled("you", ctx.theme.accent),
        Some(regrade) => Line::raw(reviewer(regrade)),
        None => Line::default(),
    }
}

fn columns() -> Vec<Column<Request>> {
    vec![
        // Subcommands name a regrade request by this number.
        Column::new("#", Width::Fixed(3), |it: &Request, ctx| {
            Line::styled(it.thread().map_or_default(|thread| thread.number.to_string()), ctx.theme.dim)
        })
        .right()
        .drop_order(1),
        Column::new("kind", Width::Fixed(9), |it: &Request, ctx| Line::styled(it.kind().name(), ctx.theme.info))
            .sorted_by(|a, b| a.kind().cmp(&b.kind())),
        Column::new("student", Width::Fill(1), student)
            .min_width(16)
            .sorted_by(|a, b| labels::name(a.student()).cmp(&labels::name(b.student()))),
        Column::new("about", Width::Fill(1), subject)
            .min_width(12)
            .sorted_by(|a, b| a.assignment().cmp(b.assignment())),
        Column::new("state", Width::Fixed(9), |it: &Request, ctx| {
            Line::styled(it.state(), if it.is_pending() { ctx.theme.warn } else { ctx.theme.dim })
        }),
        Column::new("assigned to", Width::Fill(1), assignee).min_width(11).drop_order(3),
        Column::new("new", Width::Fixed(3), |it: &Request, ctx| {
            it.thread().map_or_else(Line::default, |thread| labels::count(thread.unread_count, ctx))
        })
        .right()
        .drop_order(4),
        Column::new("note", Width::Fill(3), note).min_width(12).drop_order(2),
    ]
}
