//! The list of all students' test results for an assignment, and the screen that shows one result in detail.

use std::cell::Cell;
use std::collections::HashMap;
use std::rc::Rc;

use lectern_frontend::features::courses::section::InSection as _;
use lectern_proto::v1::{self, CheckState};
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::check;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{ALL_ATTEMPTS, TEST_RESULTS_SCOPE};
use super::{Check, Checks};
use crate::app::Rows;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::ui::keys::DETAIL_SCOPE;
use crate::ui::labels;
use crate::ui::section_filter::SectionFilter;

const EMPTY: &str = "Nothing has been tested yet.";
const METER_WIDTH: u8 = 8;

/// Lists the result of each student's latest attempt, or of all attempts.
struct TestResults {
    hw: AssignmentRef,
    /// Shared with the function that makes the rows.
    shows_all: Rc<Cell<bool>>,
}

/// The result of one attempt.
#[derive(Clone)]
pub struct Row {
    check: v1::Check,
    is_latest: bool,
}

impl Row {
    fn username(&self) -> String {
        labels::username(self.check.student.as_ref())
    }

    /// Returns the score and the maximum score, if the automatic tests have finished for this attempt.
    fn score(&self) -> Option<(i64, i64)> {
        let report = self.check.report.as_ref().filter(|_| self.check.state() == CheckState::Checked)?;
        Some((report.score, report.max_score))
    }

    fn has_full_score(&self) -> bool {
        self.score().is_some_and(|(score, max)| max > 0 && score >= max)
    }

    fn result(&self, ctx: &RenderContext) -> Line<'static> {
        let theme = ctx.theme;
        match (self.score(), self.check.state()) {
            (Some((score, max)), _) => {
                let style = if self.has_full_score() { theme.good } else { theme.warn };
                let mut spans = Vec::from(ctx.meter(score, max, METER_WIDTH, style));
                spans.push(Span::raw(format!(
                    " {}",
                    lectern_frontend::features::checks::check::status_text(&self.check)
                )));
                Line::from(spans)
            }
            (None, CheckState::Failed) if self.check.compiler_errors.is_empty() => {
                Line::styled(super::summary::describe_failure(&self.check), theme.bad)
            }
            (None, CheckState::Waiting) => Line::styled("waiting", theme.dim),
            (None, _) => Line::styled(lectern_frontend::features::checks::check::status_text(&self.check), theme.dim),
        }
    }
}

pub fn list(hw: AssignmentRef) -> impl Screen<Instructor> + use<> {
    let sections = SectionFilter::with(&hw.course, |row: &Row, section| row.check.is_in(section));
    ListScreen::new(TestResults { hw, shows_all: Rc::default() }).with_filter(sections)
}

fn rows(checks: &[v1::Check]) -> Vec<Row> {
    let mut rows: Vec<Row> = checks.iter().map(|check| Row { check: check.clone(), is_latest: false }).collect();
    rows.sort_by_cached_key(|row| (row.username(), row.check.attempt));
    let latest: HashMap<String, u32> = rows.iter().map(|row| (row.username(), row.check.attempt)).collect();
    for row in &mut rows {
        row.is_latest = latest[&row.username()] == row.check.attempt;
    }
    rows
}

impl Listing<Instructor> for TestResults {
    type Row = Row;
    type Query = Checks;

    const NO_SELECTION_MESSAGE: &'static str = "No result is selected.";

    fn about(&self) -> About {
        About::new(&TEST_RESULTS_SCOPE, "results")
    }

    fn list(&self) -> Rows<Self> {
        let name = |row: &Row| labels::name(row.check.student.as_ref());
        let columns = vec![
            Column::text("student", Width::Fill(2), name),
            Column::new("attempt", Width::Fixed(7), |row: &Row, _| Line::raw(row.check.attempt.to_string())).right(),
            Column::new("result", Width::Fill(3), |row: &Row, ctx| row.result(ctx))
                .sorted_by(|a, b| a.score().cmp(&b.score())),
            Column::new("tested", Width::Fixed(17), |row: &Row, ctx| {
                Line::raw(ctx.optional_time(row.check.ended_at_ms))
            })
            .drop_order(1),
        ];
        let key = |row: &Row| format!("{} {}", row.username(), row.check.attempt);
        let table = Table::new(columns, key, EMPTY).extra_filter_text(Row::username);
        let shows_all = self.shows_all.clone();
        LiveTable::with_rows(self.hw.request::<Checks>(), table, "the results", move |checks| {
            rows(checks).into_iter().filter(|row| shows_all.get() || row.is_latest).collect()
        })
    }

    fn selection(&self, row: &Self::Row, _list: Selection) -> Selection {
        Selection::of_assignment(&self.hw).with_student(row.check.student.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        let attempts = if self.shows_all.get() { "all attempts" } else { "latest attempts" };
        format!("Test results of {}: {attempts}", self.hw.assignment)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(row)) => cx.push(ResultScreen {
                user: row.username(),
                heading: format!("{}, attempt {}", labels::name(row.check.student.as_ref()), row.check.attempt),
                check: Live::new(Check { hw: self.hw.clone(), user: row.username(), attempt: row.check.attempt }),
                scroll: Scroll::default(),
            }),
            (ALL_ATTEMPTS, _) => {
                self.shows_all.set(!self.shows_all.get());
                rows.set_cached(rows.value().cloned());
            }
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let latest: Vec<&Row> = rows.table().rows().iter().filter(|row| row.is_latest).collect();
        if latest.is_empty() {
            return rows.view(area, canvas);
        }
        let full = latest.iter().filter(|row| row.has_full_score()).count();
        let summary = format!("Full score: {full} of {}.", text::count(latest.len() as u64, "student"));
        let below = canvas.header(area, text::wrapped(&summary, area.width, canvas.ctx.theme.dim));
        rows.view(below, canvas);
    }
}

/// Shows every test of one attempt, with its output.
struct ResultScreen {
    user: String,
    heading: String,
    check: Live<Check>,
    scroll: Scroll,
}

impl Screen<Instructor> for ResultScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&DETAIL_SCOPE, &self.user)
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.check]
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, &self.heading, true);
        let Some(area) = placeholders::draw_load_state(self.check.remote(), "the result", inner, canvas) else {
            return;
        };
        let ctx = canvas.ctx;
        let Some(Some(found)) = self.check.value() else {
            return canvas.lines(area, text::wrapped("This attempt has no result.", area.width, ctx.theme.dim));
        };
        let lines = check::lines(found, true, area.width, ctx);
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
