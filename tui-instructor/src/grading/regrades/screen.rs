//! The list of a course's regrade requests.

use lectern_features::grading::regrade::{reviewer, scores};
use lectern_proto::v1;
use lectern_text::format::regrade_state;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::form::reassign_form;
use super::keys::{DENY, GRANT, MINE_ONLY, REASSIGN, REGRADES_SCOPE, SEE_WORK};
use super::page::{RegradePage, open_grading};
use super::{RegradeRequests, decided_reason, open_regrade};
use crate::app::{Cx, Instructor, Model, Rows};
use crate::ui::labels;
use crate::ui::roles;
use crate::ui::section_filter::SectionFilter;

/// The message shown when the list is empty.
const NO_REQUESTS: &str = "No regrade requests in this course.";

/// The list of a course's regrade requests.
pub struct Regrades {
    course: String,
    mine_only: bool,
    section: SectionFilter<v1::Thread>,
}

impl Regrades {
    /// Creates the list for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.to_owned(), mine_only: false, section: SectionFilter::new(course) }
    }
}

impl Listing<Instructor> for Regrades {
    type Row = v1::Thread;
    type Query = RegradeRequests;

    const ROW_ACTIONS: &'static [Action] = &[OPEN, GRANT, DENY, REASSIGN, SEE_WORK];
    const NO_SELECTION_MESSAGE: &'static str = "No request is selected.";

    fn scope(&self) -> &'static Scope {
        &REGRADES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Thread| it.number.to_string();
        LiveTable::new(
            RegradeRequests { course: self.course.clone() },
            Table::new(columns(), key, NO_REQUESTS).queue(|thread| open_regrade(thread).is_some()),
            "the regrade requests",
        )
    }

    fn title(&self) -> String {
        "regrades".into()
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_assignment(&row.assignment_slug).with_student(row.author.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        let label = if self.mine_only { "Your regrade requests" } else { "Regrade requests" };
        self.section.heading(&format!("{label} in {}", self.course))
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        if matches!(*action, GRANT | DENY | REASSIGN) { decided_reason(rows.selected()?) } else { None }
    }

    fn forbidden(&self, action: &Action, thread: &Self::Row, model: &Model) -> Option<String> {
        match *action {
            GRANT | DENY | REASSIGN => roles::regraders(thread, model),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(thread)) => cx.push(page(thread, rows)),
            (SEE_WORK, Some(thread)) => open_grading(thread, cx),
            (GRANT | DENY, Some(thread)) => {
                let mut page = page(thread, rows);
                page.decide(*action == GRANT);
                cx.push(page);
            }
            (REASSIGN, Some(thread)) => cx.push(reassign_form(thread)),
            (MINE_ONLY, _) => {
                self.mine_only = !self.mine_only;
                let only = self.mine_only;
                let is_mine = |thread: &v1::Thread| thread.regrade.as_ref().is_some_and(|it| it.mine);
                let empty = if only { "No regrade requests for you." } else { NO_REQUESTS };
                rows.keep_only(move |thread| !only || is_mine(thread), empty);
            }
            _ => return self.section.act(action, rows.table_mut(), cx),
        }
        true
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_>) {
        self.section.answered(rows.table_mut(), cx);
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(requests) = rows.value() else { return rows.view(area, canvas) };
        let regrades = || requests.iter().filter_map(|thread| thread.regrade.as_ref());
        let open = regrades().filter(|it| it.state() == v1::RegradeState::Active).count();
        let mine = regrades().filter(|it| it.mine).count();
        let theme = canvas.ctx.theme;
        let sums = [
            Span::styled(format!("{open} pending"), if open > 0 { theme.warn } else { theme.good }),
            Span::styled(format!("{mine} for you"), if mine > 0 { theme.accent } else { theme.dim }),
        ];
        let below = canvas.header(area, canvas.ctx.facts(sums, area.width));
        rows.view(below, canvas);
    }
}

/// Returns the page of the selected request. From there, the user can go on to the other open requests.
fn page(selected: &v1::Thread, rows: &Rows<Regrades>) -> RegradePage {
    let others = rows.table().following();
    RegradePage::new(selected.clone(), others.filter(|thread| open_regrade(thread).is_some()).cloned().collect())
}

/// Returns the requester's name, followed by the number of teammates who share the grade, such as `Ada +2`.
fn requester_label(thread: &v1::Thread) -> String {
    let who = labels::name(thread.author.as_ref());
    match thread.regrade.as_ref().map_or(0, |regrade| regrade.team.len()) {
        0 => who,
        others => format!("{who} +{others}"),
    }
}

fn columns() -> Vec<Column<v1::Thread>> {
    let regrade = |thread: &v1::Thread| thread.regrade.clone().unwrap_or_default();
    vec![
        Column::new("#", Width::Fixed(4), |thread: &v1::Thread, _| Line::raw(thread.number.to_string()))
            .right()
            .sorted_by(|a, b| a.number.cmp(&b.number)),
        Column::new("student", Width::Fill(2), |thread: &v1::Thread, _| Line::raw(requester_label(thread)))
            .min_width(16)
            .sorted_by(|a, b| labels::name(a.author.as_ref()).cmp(&labels::name(b.author.as_ref()))),
        Column::new("about", Width::Fill(2), move |thread: &v1::Thread, _| match &*regrade(thread).criterion {
            "" => Line::raw(thread.assignment_slug.clone()),
            criterion => Line::raw(format!("{}: {}", thread.assignment_slug, text::clean(criterion))),
        })
        .min_width(12)
        .sorted_by(|a, b| a.assignment_slug.cmp(&b.assignment_slug)),
        Column::new("state", Width::Fixed(9), move |thread: &v1::Thread, ctx| {
            let regrade = regrade(thread);
            let active = regrade.state() == v1::RegradeState::Active;
            Line::styled(regrade_state(&regrade), if active { ctx.theme.warn } else { ctx.theme.dim })
        }),
        Column::new("score", Width::Fixed(16), move |thread: &v1::Thread, _| Line::raw(scores(&regrade(thread))))
            .drop_order(1),
        Column::new("assigned to", Width::Fill(1), move |thread: &v1::Thread, ctx| {
            let regrade = regrade(thread);
            let style = if regrade.mine { ctx.theme.accent } else { ctx.theme.text };
            Line::styled(if regrade.mine { "you".into() } else { reviewer(&regrade) }, style)
        })
        .min_width(11)
        .drop_order(2),
        Column::new("new", Width::Fixed(3), |thread: &v1::Thread, ctx| labels::count(thread.unread_count, ctx))
            .right()
            .drop_order(3),
    ]
}
