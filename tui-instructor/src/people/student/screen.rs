//! One student's page: grades, extensions, late days and questions.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, panel_index};
use lectern_tui_kit::operation::LiveData;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Timing, Width};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::keys::{EXCUSE_LATE_JOINER, EXTRA_TIME, STUDENT_SCOPE};
use super::{LATE_JOINER_REASON, NOTHING_MISSED, Student, StudentReport, StudentWork, thread_state};
use crate::app::model::{AssignmentRef, Model};
use crate::app::{Cx, Instructor};
use crate::assignments::assignment::batch;
use crate::grading::marking::screen::GradingScreen;
use crate::ui::keys::{EXCUSE, NEXT_PANEL, OVERRIDE, SELECT_ROW};
use crate::ui::labels;

/// The minimum width for showing the student's questions beside their work instead of below it.
const MIN_SIDE_BY_SIDE_WIDTH: u16 = 160;

/// Shows one student's grades and questions in a course. The user can grade work, grant extensions and excuse the
/// student from assignments.
pub struct StudentScreen {
    course: String,
    student: v1::PersonRef,
    work: LiveTable<Student, StudentWork>,
    threads: Table<v1::Thread>,
    is_on_threads: bool,
}

impl StudentScreen {
    /// Creates the page of a student in the course with the given slug.
    pub fn new(course: &str, student: &v1::PersonRef) -> Self {
        let table = Table::new(work_columns(), |work: &StudentWork| work.column.slug.clone(), "No assignments yet.")
            .dated(timing);
        Self {
            course: course.to_owned(),
            student: student.clone(),
            work: LiveTable::with_rows(Student::of(course, &student.username), table, "the student", |report| {
                report.work.clone()
            }),
            threads: Table::new(thread_columns(), |thread: &v1::Thread| thread.number.to_string(), "No questions."),
            is_on_threads: false,
        }
    }

    fn hw(&self, assignment: String) -> AssignmentRef {
        AssignmentRef { course: self.course.clone(), assignment }
    }

    fn selected_slugs(&self) -> Vec<String> {
        self.work.table().targets().iter().map(|work| work.column.slug.clone()).collect()
    }

    fn missed_slugs(&self) -> Vec<String> {
        self.work.value().map_or_default(StudentReport::missed_before_joining)
    }

    fn open(&self, cx: &mut Cx<'_>) {
        if self.is_on_threads {
            if let Some(thread) = self.threads.selected() {
                cx.push(ThreadScreen::new(thread.clone(), Role::Staff));
            }
        } else if let Some(StudentWork { column, .. }) = self.work.selected() {
            let hw = self.hw(column.slug.clone());
            cx.push(GradingScreen::new(hw, column.points_possible, vec![self.student.clone()], 0));
        }
    }

    fn extend(&self, cx: &mut Cx<'_>) {
        let mut slugs = self.selected_slugs();
        if slugs.len() > 1 {
            cx.push(batch::more_time(&self.course, slugs, vec![self.student.clone()]));
        } else if let Some(hw) = slugs.pop().map(|slug| self.hw(slug)) {
            crate::deadlines::extensions::form::open(hw, self.student.clone(), cx);
        }
    }

    fn excuse(&self, slugs: Vec<String>, reason: &str, cx: &mut Cx<'_>) {
        cx.push(batch::excuse(&self.course, slugs, std::slice::from_ref(&self.student), reason));
    }

    fn header_lines(&self, report: &StudentReport, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let [identity, standing] = report.facts();
        let name = Span::styled(labels::name(Some(&self.student)), ctx.theme.title);
        let identity = identity.iter().map(|fact| Span::styled(fact.to_owned(), ctx.theme.dim));
        let mut lines = ctx.facts([name].into_iter().chain(identity), width);
        lines.extend(ctx.facts(standing.iter().map(|fact| Span::raw(fact.to_owned())), width));
        lines
    }
}

impl Screen<Instructor> for StudentScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&STUDENT_SCOPE, &self.student.username)
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        let work = self.work.selected().filter(|_| !self.is_on_threads);
        let student = Selection::of_course(&self.course).with_student(Some(&self.student));
        student.with_assignment(work.map_or("", |work| &work.column.slug))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let work = self.work.selected().filter(|_| !self.is_on_threads);
        let reason = match *action {
            OPEN if self.is_on_threads => return self.threads.selected().is_none().then(|| "No questions.".into()),
            OPEN | OVERRIDE | EXCUSE | SELECT_ROW if work.is_none() => "No assignment is selected.",
            OPEN if work.is_some_and(|work| work.cell.hidden) => "This is graded anonymously.",
            EXCUSE_LATE_JOINER if self.missed_slugs().is_empty() => NOTHING_MISSED,
            EXTRA_TIME if self.work.value().is_none() => "The student is not loaded yet.",
            _ if panel_index(action).is_some_and(|index| index > 1) => "There is no such panel.",
            _ => return None,
        };
        Some(reason.into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.work]
    }

    fn on(&mut self, event: Event<'_, Instructor>, _cx: &mut Cx<'_>) {
        match event {
            Event::Resumed => self.work.live().reload(),
            Event::Answered => {
                if let Some(report) = self.work.live().arrived() {
                    self.threads.set_rows(report.threads.clone());
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => self.open(cx),
            OVERRIDE => self.extend(cx),
            EXCUSE => self.excuse(self.selected_slugs(), "", cx),
            EXCUSE_LATE_JOINER => self.excuse(self.missed_slugs(), LATE_JOINER_REASON, cx),
            EXTRA_TIME => {
                if let Some(report) = self.work.value() {
                    cx.push(batch::extra_time(&self.course, &report.enrollment));
                }
            }
            SELECT_ROW => self.work.table_mut().toggle_mark(),
            NEXT_PANEL => self.is_on_threads = !self.is_on_threads,
            _ => match panel_index(action) {
                Some(index) => self.is_on_threads = index == 1,
                None => return self.part().is_some_and(|part| part.act(action)),
            },
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        if self.is_on_threads { Some(&mut self.threads) } else { Some(&mut self.work) }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (Some(area), Some(report)) = (self.work.view_status(area, canvas), self.work.value()) else { return };
        let below = canvas.header(area, self.header_lines(report, area.width, canvas.ctx));
        let [work, threads] = if below.height < 10 {
            if self.is_on_threads { [Rect::ZERO, below] } else { [below, Rect::ZERO] }
        } else if below.width >= MIN_SIDE_BY_SIDE_WIDTH && !canvas.ctx.plain {
            Layout::horizontal([Constraint::Fill(2), Constraint::Fill(1)]).areas(below)
        } else {
            let rows = u16::try_from(report.threads.len()).unwrap_or(u16::MAX).saturating_add(3);
            Layout::vertical([Constraint::Fill(1), Constraint::Length(rows.min(below.height / 3).max(4))]).areas(below)
        };
        if !work.is_empty() {
            // Forms and their confirmations use the course's zone, which may be another.
            let zone = canvas
                .ctx
                .zone
                .iana_name()
                .map_or_else(|| text::zone_name(canvas.ctx.now_ms, &canvas.ctx.zone), String::from);
            let title = labels::with_selected(&format!("Work, times in {zone}"), self.work.table().marked().len());
            let inner = canvas.numbered_pane(work, 1, &title, !self.is_on_threads);
            self.work.table().view(inner, canvas, !self.is_on_threads);
        }
        if !threads.is_empty() {
            let inner = canvas.numbered_pane(threads, 2, "Questions", self.is_on_threads);
            self.threads.view(inner, canvas, self.is_on_threads);
        }
    }
}

pub fn status_style(work: &StudentWork, ctx: &RenderContext) -> Style {
    match work.status() {
        "missing" => ctx.theme.bad,
        "late" => ctx.theme.warn,
        "to grade" => ctx.theme.accent,
        _ => ctx.theme.dim,
    }
}

fn timing(work: &StudentWork, _now_ms: i64) -> Timing {
    let cell = &work.cell;
    let is_finished = cell.excused || cell.not_assigned || (cell.posted && !cell.needs_grading);
    Timing { is_finished, date_ms: work.dates.due_at_ms }
}

fn work_columns() -> Vec<Column<StudentWork>> {
    vec![
        Column::new("title", Width::Fill(1), |work: &StudentWork, _| Line::raw(work.column.title.clone()))
            .min_width(16),
        Column::time("due", Width::Fixed(17), |work: &StudentWork| work.dates.due_at_ms).drop_order(2),
        Column::new("state", Width::Fixed(9), |work: &StudentWork, ctx| {
            Line::styled(work.status_with_posting(), status_style(work, ctx))
        })
        .sorted_by(|a, b| a.status_with_posting().cmp(b.status_with_posting())),
        Column::new("score", Width::Fixed(7), |work: &StudentWork, _| Line::raw(work.score())).right(),
        Column::new("", Width::Fixed(10), |work: &StudentWork, ctx| match work.cell.score.filter(|_| !ctx.plain) {
            Some(score) => Line::from(ctx.meter(score, work.column.points_possible, 10, ctx.theme.focus).to_vec()),
            None => Line::default(),
        })
        .drop_order(3),
        Column::new("notes", Width::Fill(1), |work: &StudentWork, ctx| {
            Line::styled(work.notes_beside(work.status_with_posting()), ctx.theme.info)
        })
        .min_width(12)
        .drop_order(1),
    ]
}

fn thread_columns() -> Vec<Column<v1::Thread>> {
    vec![
        Column::new("title", Width::Fill(1), |thread: &v1::Thread, _| Line::raw(thread.title.clone())).min_width(24),
        Column::new("state", Width::Fixed(8), |thread: &v1::Thread, ctx| {
            let is_open = thread.state() == v1::ThreadState::Open;
            Line::styled(thread_state(thread), if is_open { ctx.theme.warn } else { ctx.theme.dim })
        }),
        Column::new("asked", Width::Fixed(17), |thread: &v1::Thread, ctx| Line::raw(ctx.time(thread.created_at_ms)))
            .drop_order(1),
    ]
}
