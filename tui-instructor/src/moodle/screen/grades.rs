//! Previews the grades for Moodle, sends them, and shows what is left.

use std::cell::RefCell;
use std::rc::Rc;

use lectern_frontend::session::args::AssignmentRef;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::placeholders::draw_load_state;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use crate::app::{Cx, Instructor, Job, Model};
use crate::moodle::grades::wording::Row;
use crate::moodle::grades::{CompareGrades, Plan, SendGrades};
use crate::moodle::keys::{MOODLE_GRADES_SCOPE, SEND_GRADES};

const METER_CELLS: u8 = 30;

/// What the last try to send has led to.
#[derive(Default)]
struct Outcome {
    sentences: Vec<String>,
    is_complete: bool,
}

pub struct GradesScreen {
    scope: AssignmentRef,
    plan: Live<CompareGrades>,
    table: Table<Row>,
    sending: Ticket<()>,
    /// Set by the job, which goes on if the screen closes.
    outcome: Rc<RefCell<Outcome>>,
}

impl GradesScreen {
    pub fn new(course: &str) -> Self {
        let scope = AssignmentRef::new(course, "");
        Self {
            plan: Live::new(CompareGrades { scope: scope.clone() }),
            scope,
            table: Table::new(columns(), |row: &Row| format!("{} {}", row.assignment, row.student), ""),
            sending: Ticket::default(),
            outcome: Rc::default(),
        }
    }

    fn send(&mut self, approved: Plan, cx: &mut Cx<'_>) {
        self.outcome.take();

        let outcome = Rc::clone(&self.outcome);
        self.sending = cx.start(Job::change(SendGrades { scope: self.scope.clone(), approved }, move |report, cx| {
            let is_complete = report.failures.is_empty();
            cx.toast(if is_complete { Tone::Good } else { Tone::Bad }, report.summary());
            outcome
                .replace(Outcome { sentences: [vec![report.summary()], report.failure_lines()].concat(), is_complete });
        }));
    }

    fn header(&self, plan: &Plan, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        if self.sending.is_running() {
            return vec![self.progress(ctx)];
        }

        let outcome = self.outcome.borrow();
        let style = if outcome.is_complete { theme.good } else { theme.bad };
        let mut lines: Vec<_> = outcome.sentences.iter().flat_map(|it| text::wrapped(it, width, style)).collect();

        let summary = if plan.is_empty() { plan.summary() } else { format!("Not sent yet: {}", plan.summary()) };
        lines.extend(text::wrapped(&summary, width, theme.title));
        lines.extend(plan.warnings().iter().flat_map(|warning| text::wrapped(warning, width, theme.warn)));
        lines
    }

    fn progress(&self, ctx: &RenderContext) -> Line<'static> {
        let Some(progress) = self.sending.progress() else { return Line::styled("Sending …", ctx.theme.info) };
        let [done, total] = [progress.bytes_done, progress.bytes_total].map(u64::cast_signed);

        let mut spans = ctx.meter(done, total, METER_CELLS, ctx.theme.info).to_vec();
        spans.push(Span::raw(format!("  Sent {done} of {total}")));
        Line::from(spans)
    }
}

impl Screen<Instructor> for GradesScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&MOODLE_GRADES_SCOPE, "grades for Moodle").exclusive()
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.plan]
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        if *action != SEND_GRADES {
            return None;
        }
        match self.plan.value() {
            _ if self.sending.is_running() => Some("The grades are on their way.".into()),
            Some(plan) if plan.is_empty() => Some("Moodle is up to date.".into()),
            Some(_) => None,
            None => Some("The grades have not been compared yet.".into()),
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.plan.value()) {
            (SEND_GRADES, Some(plan)) => self.send(plan.clone(), cx),
            _ => return self.table.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn on(&mut self, event: Event<'_, Instructor>, _cx: &mut Cx<'_>) {
        if let Event::Answered = event {
            if let Some(plan) = self.plan.arrived() {
                self.table.set_rows(plan.rows());
            }
            if let Some(result) = self.sending.take() {
                if let Err(failure) = result {
                    self.outcome.replace(Outcome { sentences: vec![failure.sentence()], is_complete: false });
                }
                // Even after a failure, the old preview may be wrong.
                self.plan = Live::new(CompareGrades { scope: self.scope.clone() });
            }
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.sending.is_running().then(|| Unsaved::InFlight("the grades for Moodle".into()))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let heading = match self.plan.value() {
            Some(plan) => format!("Grades for \"{}\" in Moodle", plan.title),
            None => "Grades for Moodle".into(),
        };
        let inner = canvas.pane(area, &heading, true);
        let Some(inner) = draw_load_state(self.plan.remote(), "the differences", inner, canvas) else { return };
        let Some(plan) = self.plan.value() else { return };

        let header = self.header(plan, inner.width, canvas.ctx);
        if plan.is_empty() {
            canvas.lines(inner, header);
            return;
        }

        let height = u16::try_from(header.len() + 1).unwrap_or(u16::MAX).min(inner.height / 2);
        let [top, table] = Layout::vertical([Constraint::Length(height), Constraint::Fill(1)]).areas(inner);
        canvas.lines(top, header);
        self.table.view(table, canvas, true);
    }
}

fn columns() -> Vec<Column<Row>> {
    vec![
        Column::new("assignment", Width::Fill(1), |row: &Row, _| Line::raw(row.assignment.clone())).min_width(10),
        Column::new("student", Width::Fill(2), |row: &Row, _| Line::raw(row.student.clone())).min_width(10),
        Column::new("in Moodle", Width::Fixed(11), |row: &Row, _| Line::raw(row.moodle.clone())).right(),
        Column::new("in Lectern", Width::Fixed(11), |row: &Row, _| Line::raw(row.lectern.clone())).right(),
        Column::new("remark", Width::Fill(2), |row: &Row, ctx| Line::styled(row.remark.clone(), ctx.theme.warn)),
    ]
}
