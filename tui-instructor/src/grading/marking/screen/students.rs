//! The grading screen's student list, which shows each student's score and grade status.

use std::cell::Cell;
use std::rc::Rc;

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::app::model::{AssignmentRef, Model, WorkRef};
use crate::app::program::{Cx, Instructor};
use crate::grading::marking::grading_session::{GradeState, GradingSession};
use crate::grading::marking::keys::STUDENTS_SCOPE;
use crate::grading::marking::save::SaveState;
use crate::ui::names;

#[derive(Clone, Debug, PartialEq)]
struct Row {
    index: usize,
    person: v1::PersonRef,
    score: String,
    status: GradeState,
    error: String,
}

/// Lists the students being graded, and lets the user jump to one.
pub struct StudentsScreen {
    hw: AssignmentRef,
    people: Vec<v1::PersonRef>,
    initial_index: usize,
    jump: Rc<Cell<Option<usize>>>,
    table: Table<Row>,
}

impl StudentsScreen {
    /// Creates the list. When the user picks a student, that student's index is stored in `jump`.
    pub fn new(
        hw: AssignmentRef,
        people: Vec<v1::PersonRef>,
        initial_index: usize,
        jump: Rc<Cell<Option<usize>>>,
    ) -> Self {
        let table = Table::new(columns(), |row: &Row| row.person.username.clone(), "This course has no students yet.")
            .extra_filter_text(|row| row.person.username.clone());
        Self { hw, people, initial_index, jump, table }
    }

    fn refresh_rows(&mut self, grading: &GradingSession) {
        let row = |(index, person): (usize, &v1::PersonRef)| {
            let work_ref = WorkRef { hw: self.hw.clone(), user: person.username.clone() };
            let error = match grading.save_state(&work_ref) {
                Some(SaveState::Waiting(failure) | SaveState::Failed(failure)) => failure.sentence(),
                _ => String::new(),
            };
            Row {
                index,
                person: person.clone(),
                score: score_label(grading, &work_ref),
                status: grading.grade_state(&work_ref),
                error,
            }
        };
        let rows = self.people.iter().enumerate().map(row).collect();
        self.table.set_rows(rows);
    }

    fn choose(&self, cx: &mut Cx<'_>) {
        self.jump.set(self.table.selected().map(|row| row.index));
        cx.pop();
    }
}

impl Screen<Instructor> for StudentsScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&STUDENTS_SCOPE, "students")
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                self.refresh_rows(&cx.model.grading);
                if let Some(person) = self.people.get(self.initial_index) {
                    self.table.select_key(&person.username);
                }
            }
            Event::Changed(_) => self.refresh_rows(&cx.model.grading),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        self.refresh_rows(&cx.model.grading);
        if *action == OPEN {
            self.choose(cx);
            return true;
        }
        self.table.act(action)
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = format!("{}: {}", self.hw.assignment, text::count(self.people.len() as u64, "student"));
        let inner = canvas.pane(area, &title, true);
        let summary_area = Rect { height: inner.height.min(1), ..inner };
        canvas.line(summary_area, status_counts_line(&model.grading, &self.hw, &self.people, canvas.ctx));
        let below = Rect { y: inner.y.saturating_add(1), height: inner.height.saturating_sub(1), ..inner };
        self.table.view(below, canvas, true);
    }
}

fn columns() -> Vec<Column<Row>> {
    vec![
        Column::new("", Width::Fixed(2), |row: &Row, ctx| status_symbol(row.status, ctx)),
        Column::new("student", Width::Fill(2), |row: &Row, ctx| {
            Line::raw(names::in_column(Some(&row.person), ctx.glyphs.ellipsis))
        })
        .min_width(22)
        .sorted_by(|a, b| a.person.name.cmp(&b.person.name)),
        Column::new("score", Width::Fixed(7), |row: &Row, _| Line::raw(row.score.clone())).right(),
        Column::new("grade", Width::Fixed(22), |row: &Row, ctx| {
            Line::styled(grade_status(row.status), status_style(row.status, ctx))
        })
        .drop_order(1)
        .sorted_by(|a, b| grade_status(a.status).cmp(grade_status(b.status))),
        Column::new("why", Width::Fill(2), |row: &Row, _| Line::raw(row.error.clone())).drop_order(2),
    ]
}

/// Formats a student's score. For a partly graded submission, returns the number of unscored criteria instead.
pub fn score_label(grading: &GradingSession, work_ref: &WorkRef) -> String {
    match grading.unscored_criteria(work_ref) {
        Some(left) if grading.grade_state(work_ref) == GradeState::Partial => format!("{left} left"),
        _ => grading.list_score(work_ref),
    }
}

/// Returns the symbol for a grade status. The status is also shown in words, either next to the symbol or on the
/// student's grading screen.
pub fn status_symbol(status: GradeState, ctx: &RenderContext) -> Line<'static> {
    let symbol = match status {
        GradeState::Blank => "",
        GradeState::Graded => ctx.glyphs.bullet,
        GradeState::Partial => "~",
        GradeState::Typed => "*",
        GradeState::Pending | GradeState::Waiting => ctx.glyphs.ellipsis,
        GradeState::Saved => ctx.glyphs.done,
        GradeState::Failed => ctx.glyphs.failed,
    };
    Line::styled(symbol, status_style(status, ctx))
}

pub fn grade_status(grade_status: GradeState) -> &'static str {
    match grade_status {
        GradeState::Blank => "not graded",
        GradeState::Graded => "graded",
        GradeState::Partial => "partly graded",
        GradeState::Typed => "typed, not saved",
        GradeState::Pending => "being saved",
        GradeState::Waiting => "waiting for server",
        GradeState::Saved => "saved",
        GradeState::Failed => "NOT saved",
    }
}

pub fn status_style(status: GradeState, ctx: &RenderContext) -> ratatui::style::Style {
    match status {
        GradeState::Blank | GradeState::Graded => ctx.theme.dim,
        GradeState::Typed | GradeState::Partial => ctx.theme.warn,
        GradeState::Pending | GradeState::Waiting => ctx.theme.info,
        GradeState::Saved => ctx.theme.good,
        GradeState::Failed => ctx.theme.bad,
    }
}

/// Renders one line that shows how many grades have each status.
pub fn status_counts_line(
    grading: &GradingSession,
    hw: &AssignmentRef,
    people: &[v1::PersonRef],
    ctx: &RenderContext,
) -> Line<'static> {
    let mut counts = [
        (GradeState::Failed, 0_usize),
        (GradeState::Typed, 0),
        (GradeState::Waiting, 0),
        (GradeState::Pending, 0),
        (GradeState::Saved, 0),
        (GradeState::Partial, 0),
        (GradeState::Blank, 0),
    ];
    for person in people {
        let work_ref = WorkRef { hw: hw.clone(), user: person.username.clone() };
        let student_status = grading.grade_state(&work_ref);
        if let Some((_, count)) = counts.iter_mut().find(|(status, _)| *status == student_status) {
            *count += 1;
        }
    }
    let mut spans: Vec<Span<'static>> = Vec::new();
    for (kind, count) in counts.into_iter().filter(|(_, count)| *count > 0) {
        if !spans.is_empty() {
            spans.push(Span::styled(format!(" {} ", ctx.glyphs.separator), ctx.theme.dim));
        }
        // Use a shorter label here, so that all counts fit on the line.
        let label = if kind == GradeState::Typed { "unsaved" } else { grade_status(kind) };
        spans.push(Span::styled(format!("{count} {label}"), status_style(kind, ctx)));
    }
    Line::from(spans)
}
