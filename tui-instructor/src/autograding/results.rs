//! The list of all students' test results for an assignment, and the screen that shows one result in detail.

use std::collections::HashMap;

use crossterm::event::MouseEvent;
use lectern_cli::courses::section::{InSection, Section};
use lectern_proto::v1::{self, CheckState};
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::check;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{ALL_ATTEMPTS, TEST_RESULTS_SCOPE};
use crate::app::effects::{Effect, Message, Read};
use crate::app::model::{AssignmentRef, Model, WorkRef};
use crate::app::program::{Cx, Instructor};
use crate::legacy::listing::{Listing, Rows};
use crate::ui::keys::DETAIL_SCOPE;
use crate::ui::labels;

const EMPTY: &str = "Nothing was checked yet.";
const METER_WIDTH: u8 = 8;

/// Lists the result of each student's latest attempt, or of all attempts.
pub struct TestResults {
    hw: AssignmentRef,
    shows_all: bool,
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
                spans.push(Span::raw(format!(" {}", lectern_cli::checks::check::status_text(&self.check))));
                Line::from(spans)
            }
            (None, CheckState::Failed) => {
                let reason = text::clean(self.check.failure.lines().next().unwrap_or_default());
                Line::styled(format!("could not be checked: {reason}"), theme.bad)
            }
            (None, CheckState::Waiting) => Line::styled("waiting", theme.dim),
            (None, _) => Line::styled(lectern_cli::checks::check::status_text(&self.check), theme.dim),
        }
    }
}

impl TestResults {
    /// Creates the list for an assignment.
    pub fn new(hw: AssignmentRef) -> Self {
        Self { hw, shows_all: false }
    }

    fn filter(&self, rows: &mut Rows<Self>) {
        let shows_all = self.shows_all;
        rows.keep_only(move |row| shows_all || row.is_latest, EMPTY);
    }
}

fn rows(checks: Vec<v1::Check>) -> Vec<Row> {
    let mut rows: Vec<Row> = checks.into_iter().map(|check| Row { check, is_latest: false }).collect();
    rows.sort_by_cached_key(|row| (row.username(), row.check.attempt));
    let latest: HashMap<String, u32> = rows.iter().map(|row| (row.username(), row.check.attempt)).collect();
    for row in &mut rows {
        row.is_latest = latest[&row.username()] == row.check.attempt;
    }
    rows
}

impl Listing for TestResults {
    type Row = Row;
    type Value = Vec<Row>;

    const EVENTS: &'static [v1::EventKind] =
        &[v1::EventKind::Assignment, v1::EventKind::Submission, v1::EventKind::Grade];
    const ROW_ACTIONS: &'static [Action] = &[OPEN];
    const NO_SELECTION_MESSAGE: &'static str = "No result is selected.";
    const IS_IN_SECTION: fn(&Row, &Section) -> bool = |row, section| row.check.is_in(section);

    fn scope(&self) -> &'static Scope {
        &TEST_RESULTS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let name = |row: &Row| labels::name(row.check.student.as_ref());
        let columns = vec![
            Column::new("student", Width::Fill(2), move |row: &Row, _| Line::raw(name(row)))
                .sorted_by(move |a, b| name(a).cmp(&name(b))),
            Column::new("attempt", Width::Fixed(7), |row: &Row, _| Line::raw(row.check.attempt.to_string())).right(),
            Column::new("result", Width::Fill(3), |row: &Row, ctx| row.result(ctx))
                .sorted_by(|a, b| a.score().cmp(&b.score())),
            Column::new("checked", Width::Fixed(17), |row: &Row, ctx| {
                Line::raw(ctx.optional_time(row.check.ended_at_ms))
            })
            .drop_order(1),
        ];
        let key = |row: &Row| format!("{} {}", row.username(), row.check.attempt);
        let mut rows = List::new(Table::new(columns, key, EMPTY).extra_filter_text(Row::username), "the results");
        self.filter(&mut rows);
        rows
    }

    fn title(&self) -> String {
        "results".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        let attempts = if self.shows_all { "all attempts" } else { "latest attempts" };
        format!("Test results of {}: {attempts}", self.hw.assignment)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Checks(self.hw.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Checks(checks) = message { Some(checks.map(rows)) } else { None }
    }

    fn open(&self, row: &Row, cx: &mut Cx<'_>) -> bool {
        cx.push(ResultScreen {
            work: WorkRef { hw: self.hw.clone(), user: row.username() },
            name: labels::name(row.check.student.as_ref()),
            attempt: row.check.attempt,
            check: LiveQuery::default(),
            scroll: Scroll::default(),
        });
        true
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, _cx: &mut Cx<'_>) -> bool {
        if *action != ALL_ATTEMPTS {
            return false;
        }
        self.shows_all = !self.shows_all;
        self.filter(rows);
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let latest: Vec<&Row> = rows.value().into_iter().flatten().filter(|row| row.is_latest).collect();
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
    work: WorkRef,
    name: String,
    attempt: u32,
    check: LiveQuery<Option<Box<v1::Check>>>,
    scroll: Scroll,
}

impl Screen<Instructor> for ResultScreen {
    fn scope(&self) -> &'static Scope {
        &DETAIL_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        self.work.user.clone()
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.check.load(cx, Effect::Read(Read::Check(self.work.clone(), self.attempt)));
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if *action != REFRESH {
            return self.scroll.act(action);
        }
        self.opened(cx);
        true
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_>) {
        self.scroll.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, _cx: &mut Cx<'_>) {
        if let Message::Check(result) = message {
            self.check.finish(request, result);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("{}, attempt {}", self.name, self.attempt), true);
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
