//! The statistics of a course's office hours, with the tests that brought students there.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::answers;
use crate::app::{Cx, Instructor, Rows};
use crate::messages::help_queue::keys::VISITS_SCOPE;
use crate::messages::help_queue::{Visits, wording};

/// The number of recent queues that are summarised above the tests.
const RECENT_QUEUES: usize = 3;

/// Returns the screen with the statistics of the course with this slug.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List(course.to_owned()))
}

struct List(String);

impl Listing<Instructor> for List {
    type Row = v1::TestCounts;
    type Query = Visits;

    fn about(&self) -> About {
        About::new(&VISITS_SCOPE, "statistics")
    }

    fn list(&self) -> Rows<Self> {
        let key = |row: &v1::TestCounts| format!("{}/{}", row.assignment_slug, row.test);
        let table = Table::new(columns(), key, "Nobody has come with a failing test yet.");
        let tests = |visits: &v1::GetHelpStatisticsResponse| visits.tests.clone();
        LiveTable::with_rows(Visits { course: self.0.clone(), days: 0 }, table, "the statistics", tests)
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Office hours of {}", self.0)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let (OPEN, Some(row)) = (*action, rows.selected()) else { return false };
        cx.push(answers::list(AssignmentRef::new(&self.0, &row.assignment_slug)));
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let mut lines = Vec::new();
        if let Some(visits) = rows.value() {
            lines.extend(text::wrapped(
                &wording::counts(&visits.total.unwrap_or_default()),
                area.width,
                ctx.theme.title,
            ));
            for row in visits.queues.iter().take(RECENT_QUEUES) {
                let queue = row.queue.clone().unwrap_or_default();
                let counts = row.counts.unwrap_or_default();
                let facts = [
                    ctx.time(queue.opened_at_ms),
                    queue.place.clone(),
                    text::count(counts.tickets, "visit"),
                    format!("median wait {}", wording::optional_wait(counts.median_wait_ms)),
                ];
                lines.extend(ctx.facts(facts.map(Line::from), area.width));
            }
        }

        let below = canvas.header(area, lines);
        rows.view(below, canvas);
    }
}

fn columns() -> Vec<Column<v1::TestCounts>> {
    type Row = v1::TestCounts;
    let counts = |row: &Row| row.counts.unwrap_or_default();
    let median = move |row: &Row| wording::optional_wait(counts(row).median_wait_ms);
    vec![
        Column::new("assignment", Width::Fixed(10), |row: &Row, _| Line::raw(row.assignment_slug.clone())),
        Column::new("test", Width::Fill(1), |row: &Row, _| Line::raw(row.test.clone())).min_width(20),
        Column::new("visits", Width::Fixed(6), move |row: &Row, _| Line::raw(counts(row).tickets.to_string()))
            .right()
            .sorted_by(move |a, b| counts(a).tickets.cmp(&counts(b).tickets)),
        Column::new("median wait", Width::Fixed(11), move |row: &Row, _| Line::raw(median(row))).right().drop_order(1),
        Column::new("answered", Width::Fixed(8), |row: &Row, _| Line::raw(if row.answered { "yes" } else { "no" })),
    ]
}
