//! The home screen's panels below the courses: the tasks, the selected course's assignments, and their charts.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lectern_frontend::features::coursework::assignment::class_due_at_ms;
use lectern_proto::v1;
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::tasks::{self, Task};
use super::{Agenda, ChartData, Charts};
use crate::app::distant_keys::ADD_IN_ASSIGNMENTS;
use crate::app::effects::Effect;
use crate::app::model::AssignmentRef;
use crate::app::{Cx, Instructor, Model};
use crate::assignments::assignment;
use crate::requests::Counts;
use crate::ui::roles;

/// The maximum number of courses whose assignments are loaded.
const MAX_COURSES: usize = 10;

/// What waits in a course. The server's own counts leave out extension requests, and count each member of a team.
#[derive(Clone, Copy, Debug, Default)]
pub struct Workload {
    pub to_grade: u32,
    pub requests: u32,
}

/// Each course's workload by slug. The columns of the list of courses share it with the overview.
pub type Workloads = Rc<RefCell<BTreeMap<String, Workload>>>;

/// Loads and holds the home screen's tasks, assignments and charts.
///
/// Before a deadline, submissions arrive many times a second. To limit the load, each automatic reload starts a
/// cooldown of a few seconds, during which further reloads wait. Also, only one assignment's charts are requested at a
/// time.
pub struct Overview {
    /// The user's pending tasks in all listed courses.
    pub tasks: Table<Task>,
    /// The assignments of the selected course.
    pub assignments: Table<v1::Assignment>,
    pub workloads: Workloads,
    /// The slug of the course that `assignments` shows.
    course: String,
    /// Each course's agenda. Its assignments are copied to the model's cache.
    agendas: BTreeMap<String, Live<Agenda>>,
    charts: BTreeMap<AssignmentRef, Result<ChartData, Failure>>,
    /// The assignments whose charts were requested since the last reload.
    fresh_charts: BTreeSet<AssignmentRef>,
    /// The request for charts that is in flight, and its assignment.
    loading_charts: Option<(AssignmentRef, Ticket<ChartData>)>,
    is_cooling_down: bool,
    /// Whether a reload was requested too soon after the previous one, and is waiting for the cooldown to end.
    is_stale: bool,
}

impl Default for Overview {
    fn default() -> Self {
        let columns = vec![
            Column::new("title", Width::Fill(1), assignment::screen::title).min_width(24),
            Column::new("due", Width::Fixed(14), |it: &v1::Assignment, ctx| {
                let due = class_due_at_ms(it).map(|due| assignment::screen::short_distance(due, ctx));
                Line::styled(due.unwrap_or_default(), ctx.theme.dim)
            })
            .right()
            .sorted_by(|a, b| class_due_at_ms(a).cmp(&class_due_at_ms(b))),
            Column::new("", Width::Fixed(10), assignment::screen::submitted_bar).drop_order(2),
            Column::new("submitted", Width::Fixed(9), assignment::screen::submitted).right().drop_order(1),
        ];
        Self {
            tasks: tasks::table(),
            assignments: Table::new(columns, |it: &v1::Assignment| it.slug.clone(), "No assignments yet.")
                .dated(assignment::screen::timing),
            workloads: Workloads::default(),
            course: String::new(),
            agendas: BTreeMap::new(),
            charts: BTreeMap::new(),
            fresh_charts: BTreeSet::new(),
            loading_charts: None,
            is_cooling_down: false,
            is_stale: false,
        }
    }
}

impl Overview {
    /// Reloads the assignments and charts, and returns true. If the previous reload was too recent, postpones this one
    /// until `end_cooldown` and returns false.
    pub fn reload_soon(&mut self, cx: &mut Cx<'_>) -> bool {
        self.is_stale = self.is_cooling_down;
        if !self.is_cooling_down {
            self.is_cooling_down = true;
            cx.request(Effect::Cooldown);
            self.reload();
        }
        !self.is_stale
    }

    /// Ends the minimum wait between two reloads. If a reload was postponed during the wait, starts it and returns
    /// true.
    pub fn end_cooldown(&mut self, cx: &mut Cx<'_>) -> bool {
        self.is_cooling_down = false;
        self.is_stale && self.reload_soon(cx)
    }

    /// Reloads the assignments now. The next call of `load_charts` reloads the charts.
    pub fn reload(&mut self) {
        self.fresh_charts.clear();
        self.agendas.values_mut().for_each(Live::reload);
    }

    /// Returns the courses' agendas, for the event loop to load.
    pub fn queries(&mut self) -> impl Iterator<Item = &mut dyn LiveData<Instructor>> {
        self.agendas.values_mut().map(|agenda| agenda as _)
    }

    /// Rebuilds the rows from the model, and loads the assignments of courses that are new in the list.
    pub fn update(&mut self, courses: &[&v1::HomeCourse], selected: &str, cx: &mut Cx<'_>) {
        let is_wanted = |index: usize, slug: &str| index < MAX_COURSES || slug == selected;
        self.agendas.retain(|slug, _| courses.iter().any(|course| course.slug == *slug));
        let mut all_tasks = Vec::new();
        for (index, course) in courses.iter().enumerate() {
            if is_wanted(index, &course.slug) && !self.agendas.contains_key(&course.slug) {
                self.agendas.insert(course.slug.clone(), Live::new(Agenda { course: course.slug.clone() }));
            }
            self.workloads.borrow_mut().insert(course.slug.clone(), self.workload(course));
            let requests = self.own_requests(course, cx.model);
            let assignments = cx.model.cache.assignments.get(&course.slug).map(Vec::as_slice);
            if course.state() != v1::CourseState::Completed {
                let tasks = tasks::of_course(course, assignments, requests, cx.now_ms);
                all_tasks.extend(tasks.into_iter().filter(|task| task.is_allowed(cx.model)));
            }
        }
        // Tasks arrive in several responses, so new tasks may appear above the selected one. If the cursor is in the
        // first row, keep it there instead of following its task.
        let first = all_tasks.first().map(Task::key).filter(|_| self.tasks.position() == 0);
        self.tasks.set_rows(all_tasks);
        if let Some(key) = first {
            self.tasks.select_key(&key);
        }
        let rows = cx.model.cache.assignments.get(selected);
        let empty = match rows {
            Some(_) => &format!("No assignments yet. Open the course, then press {ADD_IN_ASSIGNMENTS} to add one."),
            None if selected.is_empty() => "",
            None => "Loading …",
        };
        self.assignments.set_empty_message(empty);
        let is_new = self.course != selected || self.assignments.rows().is_empty();
        self.assignments.set_rows(rows.cloned().unwrap_or_default());
        selected.clone_into(&mut self.course);
        if let Some(slug) = current(self.assignments.rows(), cx.now_ms).filter(|_| is_new) {
            self.assignments.select_key(&slug);
        }
    }

    /// Returns the number of a course's undecided extension requests, or 0 if it isn't loaded yet.
    fn time_requests(&self, course: &str) -> u32 {
        self.agendas.get(course).and_then(Live::value).map_or(0, |it| it.time_requests)
    }

    fn workload(&self, course: &v1::HomeCourse) -> Workload {
        let requests = self.time_requests(&course.slug) + course.pending_extension_requests + course.open_regrades;
        let Some(agenda) = self.agendas.get(&course.slug).and_then(Live::value) else {
            return Workload { to_grade: course.needs_grading, requests };
        };

        let published = agenda.assignments.iter().filter(|it| assignment::is_published(it));
        Workload { to_grade: published.filter_map(|it| it.counts).map(|it| it.needs_grading).sum(), requests }
    }

    /// Counts the requests that wait for the user's decision.
    fn own_requests(&self, course: &v1::HomeCourse, model: &Model) -> Counts {
        let regrades = course.my_regrades;
        if !roles::is_instructor(&course.slug, model) {
            return Counts { regrades, ..Counts::default() };
        }
        Counts { extensions: self.time_requests(&course.slug), late_work: course.pending_extension_requests, regrades }
    }

    /// Returns the assignment whose charts are shown. If `of_task` is set and the selected task has an assignment,
    /// returns that one. Otherwise returns the selection in the assignments panel.
    pub fn charted(&self, of_task: bool) -> Option<&v1::Assignment> {
        let task = self.tasks.selected().filter(|_| of_task);
        task.and_then(|task| task.assignment.as_ref()).or_else(|| self.assignments.selected())
    }

    /// Returns an assignment's charts, or `None` if they aren't loaded yet.
    pub fn charts(&self, assignment: &v1::Assignment) -> Option<&Result<ChartData, Failure>> {
        self.charts.get(&assignment::reference(assignment))
    }

    /// Requests the chart data for the assignment being shown, unless the data is up to date or another request for
    /// charts is in flight.
    pub fn load_charts(&mut self, of_task: bool, cx: &mut Cx<'_>) {
        if let Some(hw) = self.charted(of_task).map(assignment::reference)
            && self.loading_charts.is_none()
            && self.fresh_charts.insert(hw.clone())
        {
            self.loading_charts = Some((hw.clone(), cx.fetch(Charts { hw })));
        }
    }

    /// Takes the agendas and charts that have arrived.
    pub fn answered(&mut self, cx: &mut Cx<'_>) {
        for (course, agenda) in &mut self.agendas {
            if let Some(agenda) = agenda.arrived() {
                cx.model.cache.assignments.insert(course.clone(), agenda.assignments.clone());
            }
        }
        if let Some(result) = self.loading_charts.as_mut().and_then(|(_, ticket)| ticket.take())
            && let Some((hw, _)) = self.loading_charts.take()
            // If a reload fails, keep the old charts, which are more useful than an error. The title line already tells
            // the user when the server is down.
            && (result.is_ok() || !matches!(self.charts.get(&hw), Some(Ok(_))))
        {
            self.charts.insert(hw, result);
        }
    }
}

/// Returns the slug of the most relevant assignment. In order of priority, prefers an assignment that:
///
/// 1. is published,
/// 2. has submissions or grades,
/// 3. has scores from the autograder for a third of its submissions, and isn't due yet,
/// 4. is due closest to now.
fn current(assignments: &[v1::Assignment], now_ms: i64) -> Option<String> {
    let rank = |it: &&v1::Assignment| {
        let counts = it.counts.unwrap_or_default();
        let distance = class_due_at_ms(it).map_or(u64::MAX, |due| due.abs_diff(now_ms));
        let has_scores = counts.graded * 3 > counts.submitted;
        let is_being_tested = it.has_checker && has_scores && class_due_at_ms(it).is_some_and(|due| due > now_ms);
        (!assignment::is_published(it), counts.submitted + counts.graded == 0, !is_being_tested, distance)
    };
    assignments.iter().min_by_key(rank).map(|it| it.slug.clone())
}
