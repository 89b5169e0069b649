//! The home screen: the user's courses, pending tasks, and charts of the current assignment.

use std::cell::Cell;
use std::rc::Rc;

use crossterm::event::MouseEventKind;
use lectern_client::WatchItem;
use lectern_frontend::features::coursework::assignment::class_due_at_ms;
use lectern_frontend::features::messages::notification;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, REFRESH, panel_index};
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::courses::{self, CourseRow};
use lectern_tui_kit::shared::help_queue::FollowsQueues as _;
use lectern_tui_kit::shared::{self, account};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::{Constraint, Layout, Position, Rect};
use ratatui::text::Line;

use super::overview::{Overview, Workload, Workloads};
use super::{Home, Me, waiting};
use crate::app::distant_keys::REVERT_IN_GRADING;
use crate::app::effects::{Effect, Message};
use crate::app::model::{Cache, Model};
use crate::app::program::{Cx, Instructor};
use crate::app::{Job, open};
use crate::assignments::assignment;
use crate::grading::marking::queue::QueueScreen;
use crate::home::keys::{
    ACCOUNTS, ALL_COURSES, COPY_COURSE, DISMISS, HELP_QUEUE, HOME_SCOPE, NEW_COURSE, REGRADES_ONLY, REQUESTS, SIGN_OUT,
    THREADS, WAITING,
};
use crate::messages::help_queue::screen::queue::HelpQueueScreen;
use crate::requests::Kind;
use crate::requests::screen::Filter;
use crate::results::failing::failed_tests;
use crate::results::failing::keys::FAILED_TESTS;
use crate::ui::keys::{DELETE_COURSE, NEXT_PANEL};
use crate::ui::labels;

/// Below this size, only the focused panel is shown.
const MIN_SIZE: (u16, u16) = (60, 16);
/// The number of rows for the charts in plain mode: the title and three sentences.
const PLAIN_SUMMARY_ROWS: u16 = 4;
/// The maximum height of the charts, including their borders.
const MAX_CHART_ROWS: u16 = 18;
/// Below this width, two lists side by side cut their titles.
const MIN_SIDE_BY_SIDE_WIDTH: u16 = 100;
/// The number of rows needed to stack both lists and the charts.
const MIN_STACKED_ROWS: u16 = 30;

/// The panels, in the order of their numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Panel {
    Courses,
    Tasks,
    Assignments,
}

impl Panel {
    const ALL: [Self; 3] = [Self::Courses, Self::Tasks, Self::Assignments];
}

/// The program's first screen.
pub struct HomeScreen {
    me: Live<Me>,
    list: LiveTable<Home, CourseRow>,
    /// Whether past courses are shown. Shared with the closure that builds the rows.
    show_past: Rc<Cell<bool>>,
    invitation_reply: account::InvitationPrompt,
    sign_out_dialog: RequestId,
    sign_out_request: RequestId,
    overview: Overview,
    focus: Panel,
    /// The screen area of each panel, for the mouse. Set while drawing.
    areas: Cell<[Rect; 3]>,
}

impl Default for HomeScreen {
    fn default() -> Self {
        let overview = Overview::default();
        let table = Table::new(
            columns(&overview.workloads),
            |row: &CourseRow| row.slug().to_owned(),
            "No courses yet. Ask an administrator or an instructor to add you.",
        );
        let show_past = Rc::new(Cell::new(false));
        let shared_show_past = Rc::clone(&show_past);
        Self {
            me: Live::new(Me {}),
            list: LiveTable::with_rows(Home, table, "your courses", move |home: &v1::GetHomeResponse| {
                courses::rows(home, shared_show_past.get())
            }),
            show_past,
            invitation_reply: account::InvitationPrompt::default(),
            sign_out_dialog: RequestId::default(),
            sign_out_request: RequestId::default(),
            overview,
            focus: Panel::Courses,
            areas: Cell::default(),
        }
    }
}

impl HomeScreen {
    /// Updates the other panels and the charts to match the listed courses and the selected course.
    fn update_overview(&mut self, cx: &mut Cx<'_>) {
        let courses: Vec<&v1::HomeCourse> = self.list.table().rows().iter().filter_map(CourseRow::course).collect();
        let selected = self.list.selected().and_then(CourseRow::course).map_or("", |course| &*course.slug);
        self.overview.update(&courses, selected, cx);
        self.overview.load_charts(self.focus == Panel::Tasks, cx);
    }

    fn focus_on(&mut self, index: usize, cx: &mut Cx<'_>) {
        self.focus = Panel::ALL[index % Panel::ALL.len()];
        self.update_overview(cx);
    }

    fn act_in_panel(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if let Some(index) = panel_index(action) {
            self.focus_on(index, cx);
            return true;
        }
        let course = self.list.selected().map(|row| row.slug().to_owned());
        let was_used = self.part().is_some_and(|part| part.act(action));
        // Rebuilding the overview's rows copies every assignment, so only rebuild them if the action selected another
        // course.
        if self.list.selected().map(CourseRow::slug) == course.as_deref() {
            self.overview.load_charts(self.focus == Panel::Tasks, cx);
        } else {
            self.update_overview(cx);
        }
        was_used
    }

    fn has_selection(&self) -> bool {
        match self.focus {
            Panel::Courses => self.list.selected().is_some(),
            Panel::Tasks => self.overview.tasks.selected().is_some(),
            Panel::Assignments => self.overview.assignments.selected().is_some(),
        }
    }

    fn open_selected(&mut self, cx: &mut Cx<'_>) {
        match self.focus {
            Panel::Courses => self.open(open::course, cx),
            Panel::Tasks => {
                if let Some(task) = self.overview.tasks.selected() {
                    task.open(cx);
                }
            }
            Panel::Assignments => {
                if let Some(assignment) = self.overview.assignments.selected() {
                    cx.push(QueueScreen::new(assignment.clone()));
                }
            }
        }
    }

    /// Opens the selected course with `open`, or else acts on the selected invitation or row of past courses.
    fn open(&mut self, open: fn(&str, &mut Cx<'_>), cx: &mut Cx<'_>) {
        match self.list.selected() {
            Some(CourseRow::Open(course)) => open(&course.slug, cx),
            Some(CourseRow::Past { .. }) => {
                self.show_past.set(!self.show_past.get());
                self.list.set_cached(self.list.value().cloned());
            }
            Some(row @ CourseRow::Closed(course)) => match row.invitation() {
                Some(invitation) => self.invitation_reply.ask(invitation, true, cx),
                None => {
                    cx.toast(
                        Tone::Plain,
                        format!("Your enrolment in {} is inactive. Ask its instructor.", course.slug),
                    );
                }
            },
            None => {}
        }
    }

    /// Returns the request that dismisses the selected task, if it is about an outage.
    fn dismissal(&self) -> Option<v1::MarkReadRequest> {
        let task = self.overview.tasks.selected().filter(|_| self.focus == Panel::Tasks)?;
        Some(notification::mark_read(&task.course, vec![task.notification_id()?.to_owned()]))
    }

    fn dismiss(&self, cx: &mut Cx<'_>) {
        let Some(request) = self.dismissal() else { return };
        let job = Job::change(request, |_, cx| cx.toast(Tone::Plain, "Dismissed. It stays in your notifications."));
        cx.start(job.failing("Not dismissed"));
    }

    fn selected_course(&self) -> Option<&v1::HomeCourse> {
        self.list.selected().and_then(CourseRow::course)
    }

    /// Chooses the course whose regrade requests are listed. Uses the selected course if it has open requests, and
    /// otherwise the first course that has some. If no course has open requests, uses the selected course.
    fn course_for_regrades(&self) -> Option<&v1::HomeCourse> {
        let has_regrades = |course: &&v1::HomeCourse| course.open_regrades > 0;
        let others = || self.list.value()?.courses.iter().find(has_regrades);
        self.selected_course().filter(has_regrades).or_else(others).or_else(|| self.selected_course())
    }

    /// Returns a course that has a help queue, if possible the selected one.
    fn course_with_queue(&self) -> Option<&v1::HomeCourse> {
        let mut courses = self.selected_course().into_iter().chain(&self.list.value()?.courses);
        courses.find(|course| Instructor::takes_part(course))
    }

    fn selected_invitation(&self) -> Option<&v1::ClosedCourse> {
        self.list.selected().and_then(CourseRow::invitation)
    }

    /// Returns the assignment in the charts, if they show a failed test.
    fn assignment_with_failures(&self) -> Option<&v1::Assignment> {
        let assignment = self.overview.charted(self.focus == Panel::Tasks)?;
        let activity = &self.overview.charts(assignment)?.as_ref().ok()?.activity;
        (!activity.failed_tests.is_empty()).then_some(assignment)
    }

    fn open_work_to_grade(&self, cx: &mut Cx<'_>) {
        // Wait until the courses are loaded. Otherwise the list of work to grade would be empty, and wrongly suggest
        // that nothing needs grading.
        let Some(home) = self.list.value() else {
            return cx.toast(Tone::Plain, "Your courses are not loaded yet.");
        };
        cx.push(waiting::list(&home.courses));
    }

    /// Returns the areas of the three panels and of the charts. Those that don't fit are empty.
    fn layout(&self, area: Rect, plain: bool) -> ([Rect; 3], Rect) {
        let has_courses = self.list.table().rows().iter().any(|row| row.course().is_some());
        if has_courses && !plain && area.height < MIN_SIZE.1 && area.width >= MIN_SIDE_BY_SIDE_WIDTH {
            // An editor's panel has room for the tasks and one other list.
            let [list, tasks] = Layout::horizontal([Constraint::Fill(3), Constraint::Fill(2)]).areas(area);
            let shows_assignments = self.focus == Panel::Assignments;
            let panels = if shows_assignments { [Rect::ZERO, tasks, list] } else { [list, tasks, Rect::ZERO] };
            return (panels, Rect::ZERO);
        }
        if !has_courses || area.width < MIN_SIZE.0 || area.height < MIN_SIZE.1 {
            return (Panel::ALL.map(|panel| if panel == self.focus { area } else { Rect::ZERO }), Rect::ZERO);
        }
        // A panel needs its rows, its header, and its border or title.
        let height =
            |rows: usize, max: u16| u16::try_from(rows).unwrap_or(max).saturating_add(3 - u16::from(plain)).min(max);
        let courses =
            height(self.list.table().rows().len().max(1) + usize::from(self.list.text_focus()), area.height * 3 / 10);
        // The tasks have no header, so the first one takes its row.
        let tasks = self.overview.tasks.rows().len().saturating_sub(1);
        let assignments = self.overview.assignments.rows().len();
        if plain {
            let heights = [courses, height(tasks.max(1), area.height / 3), PLAIN_SUMMARY_ROWS].map(Constraint::Length);
            let [courses, tasks, assignments, charts] =
                Layout::vertical([heights[0], heights[1], Constraint::Fill(1), heights[2]]).areas(area);
            return ([courses, tasks, assignments], charts);
        }

        let rest = area.height - courses;
        if area.width < MIN_SIDE_BY_SIDE_WIDTH && rest >= MIN_STACKED_ROWS {
            let tasks = height(tasks.max(1), rest * 3 / 10);
            let assignments = height(assignments.max(1), rest * 2 / 5).max(rest.saturating_sub(tasks + MAX_CHART_ROWS));
            let heights = [courses, tasks, assignments, rest - tasks - assignments].map(Constraint::Length);
            let [courses, tasks, assignments, charts] = Layout::vertical(heights).areas(area);
            return ([courses, tasks, assignments], charts);
        }

        let lists = height(tasks.max(assignments), rest * 11 / 20).max(rest / 3);
        let lists = lists.max(rest.saturating_sub(MAX_CHART_ROWS));
        let [courses, lists, charts] =
            Layout::vertical([Constraint::Length(courses), Constraint::Length(lists), Constraint::Fill(1)]).areas(area);
        let [tasks, assignments] = Layout::horizontal([Constraint::Fill(9), Constraint::Fill(11)]).areas(lists);
        ([courses, tasks, assignments], charts)
    }

    fn view_courses(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(content) = self.list.view_status(area, canvas) else { return };
        let rights = model.rights();
        let empty_message = match (rights.admin, rights.course_creator) {
            (true, _) => format!(
                "You have no courses. Press {NEW_COURSE} to create one, {ALL_COURSES} for all courses, \
                 or {ACCOUNTS} for accounts."
            ),
            (false, true) => format!("No courses yet. Press {NEW_COURSE} to create one."),
            (false, false) => String::new(),
        };
        if self.list.table().rows().is_empty() && !empty_message.is_empty() {
            let hint = canvas.ctx.key_hint(&empty_message);
            return canvas.lines(content, text::wrapped(&hint, content.width, canvas.ctx.theme.dim));
        }
        self.list.table().view(content, canvas, self.focus == Panel::Courses);
    }

    fn on_answers(&mut self, cx: &mut Cx<'_>) {
        if let Some(me) = self.me.arrived() {
            cx.set_cluster_time(me.now_ms);
            cx.model.me.clone_from(&me.user);
        }
        if let Some(home) = self.list.live().arrived() {
            cx.set_cluster_time(home.now_ms);
            cx.model.cache.home = Some(home.clone());
        }
        self.overview.answered(cx);
        self.update_overview(cx);
    }

    fn on_message(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Shared(shared::Message::Account(account::Message::SignOutFinished(result)))
                if request == self.sign_out_request =>
            {
                match result {
                    Ok(signed_out) => {
                        cx.model.clear_user_data();
                        account::finish_sign_out(signed_out, cx);
                    }
                    Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
                }
            }
            Message::Shared(shared::Message::Account(account::Message::InvitationAnswered(answer))) => {
                if self.invitation_reply.finish(request, answer, cx) {
                    self.list.live().reload();
                }
            }
            Message::Paused => {
                if self.overview.end_cooldown(cx) {
                    self.list.live().reload();
                }
            }
            _ => {}
        }
        self.update_overview(cx);
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_>) {
        if outcome == Outcome::Chosen {
            cx.try_act(self, &OPEN);
        }
        self.update_overview(cx);
    }
}

impl Screen<Instructor> for HomeScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&HOME_SCOPE, "home").home()
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        let assignment = match self.focus {
            Panel::Courses => None,
            Panel::Tasks => self.overview.tasks.selected().and_then(|task| task.assignment.as_ref()),
            Panel::Assignments => self.overview.assignments.selected(),
        };
        match (assignment, self.overview.tasks.selected(), self.selected_course()) {
            (Some(assignment), ..) => Selection::of_course(&assignment.course_slug).with_assignment(&assignment.slug),
            (None, Some(task), _) if self.focus == Panel::Tasks => Selection::of_course(&task.course),
            (None, _, course) => course.map_or_default(|course| Selection::of_course(&course.slug)),
        }
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            // Don't sign out while the grading session has unsaved work.
            SIGN_OUT if model.grading.typed_count() > 0 => {
                let grades = text::count(model.grading.typed_count() as u64, "grade");
                Some(format!("{grades} not saved. Save them first, or undo them with {REVERT_IN_GRADING}."))
            }
            SIGN_OUT if model.grading.saving_count() > 0 => {
                Some("Grades are still being saved. Try again in a moment.".into())
            }
            SIGN_OUT if model.grading.pending_comments.unsaved_count() > 0 => {
                let comments = text::count(model.grading.pending_comments.unsaved_count() as u64, "comment");
                Some(format!("{comments} on lines not saved. Try again in a moment, or delete them."))
            }
            DISMISS if self.dismissal().is_none() => Some("No outage is selected.".into()),
            HELP_QUEUE if self.course_with_queue().is_none() => Some("No help queue is open.".into()),
            FAILED_TESTS if self.assignment_with_failures().is_none() => {
                Some("This assignment has no failed tests.".into())
            }
            OPEN if !self.has_selection() => Some("Nothing is selected.".into()),
            _ if panel_index(action).is_some_and(|index| index >= Panel::ALL.len()) => {
                Some("There is no such panel.".into())
            }
            THREADS | REQUESTS | REGRADES_ONLY | COPY_COURSE | DELETE_COURSE if self.selected_course().is_none() => {
                Some("Select a course that you can open.".into())
            }
            account::DECLINE if self.selected_invitation().is_none() => Some("No invitation is selected.".into()),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        let mut queries: Vec<&mut dyn LiveData<Instructor>> = vec![&mut self.me, &mut self.list];
        queries.extend(self.overview.queries());
        queries
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Answered => self.on_answers(cx),
            Event::Opened => {
                if account::require_sign_in(cx) {
                    return;
                }
                self.list.set_cached(cx.model.cache.home.clone());
                self.update_overview(cx);
                cx.run(Effect::Follow);
            }
            Event::Resumed => {
                self.list.live().reload();
                self.overview.reload();
                self.update_overview(cx);
            }
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Confirmed(request) => {
                if request == self.sign_out_dialog {
                    self.sign_out_request = cx.request_shared(shared::Effect::Account(account::Effect::SignOut));
                }
                self.invitation_reply.confirmed(request, cx);
            }
            Event::Changed(change) => {
                use v1::EventKind::{Assignment, Enrollment, ExtensionRequest, Grade, Grading, HelpQueue, Submission};
                // The course list and the task list both show counts of pending work. Reload them together, on the overview's
                // cooldown, so that their numbers agree.
                let is_work = concerns(
                    change,
                    None,
                    &[Assignment, Enrollment, ExtensionRequest, Grade, Grading, HelpQueue, Submission],
                );
                if is_work && self.overview.reload_soon(cx) {
                    self.list.live().reload();
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => self.open_selected(cx),
            NEXT_PANEL => self.focus_on(self.focus as usize + 1, cx),
            THREADS => match self.selected_course().filter(|course| course.open_threads > 0) {
                Some(course) => open::unanswered_threads(&course.slug, cx),
                None => self.open(open::threads, cx),
            },
            REQUESTS => self.open(|course, cx| open::requests(course, Filter::default(), cx), cx),
            FAILED_TESTS => {
                if let Some(assignment) = self.assignment_with_failures() {
                    cx.push(failed_tests::list(assignment::reference(assignment)));
                }
            }
            REGRADES_ONLY => {
                if let Some(course) = self.course_for_regrades() {
                    open::requests(&course.slug, Filter::of(Kind::Regrade), cx);
                }
            }
            HELP_QUEUE => {
                if let Some(course) = self.course_with_queue() {
                    cx.push(HelpQueueScreen::new(&course.slug));
                }
            }
            DISMISS => self.dismiss(cx),
            WAITING => self.open_work_to_grade(cx),
            account::DECLINE => {
                if let Some(invitation) = self.selected_invitation().cloned() {
                    self.invitation_reply.ask(&invitation, false, cx);
                }
            }
            SIGN_OUT => {
                self.sign_out_dialog = cx.confirm(Confirm {
                    question: "Sign out?".into(),
                    consequence: "You need your password to sign in again.".into(),
                    yes: "sign out".into(),
                });
            }
            REFRESH => self.on(Event::Resumed, cx),
            _ => return self.act_in_panel(action, cx),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        match self.focus {
            Panel::Courses => Some(&mut self.list),
            Panel::Tasks => Some(&mut self.overview.tasks),
            Panel::Assignments => Some(&mut self.overview.assignments),
        }
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_>) {
        if let UserInput::Mouse(event) = input {
            let (at, before) = (Position::new(event.column, event.row), self.focus);
            if let Some(index) = self.areas.get().iter().position(|area| area.contains(at))
                && matches!(event.kind, MouseEventKind::Down(_))
            {
                self.focus = Panel::ALL[index];
            }
            let outcome = self.part().map_or(Outcome::Ignored, |part| part.mouse(event));
            // If the click moved the focus to this panel, don't open the clicked row. The panel showed no cursor, so the
            // user couldn't see that the row was already selected.
            self.on_outcome(if self.focus == before { outcome } else { Outcome::Changed }, cx);
        } else {
            let outcome = input.give_to(self.part());
            self.on_outcome(outcome, cx);
        }
    }

    fn needs_while_hidden(&self, change: &WatchItem, _model: &Model) -> bool {
        Cache::shared_data_changes(change)
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        let dues = self.overview.assignments.shown().filter_map(class_due_at_ms);
        dues.map(|due| text::relative_time_changes_at(due, now_ms)).min()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (areas, charts) = self.layout(area, canvas.ctx.plain);
        self.areas.set(areas);
        let course = self.selected_course().map_or_default(|course| format!(" of {}", course.slug));
        let titles = ["Courses".to_owned(), "Needs you".to_owned(), format!("Assignments{course}")];
        for (index, panel) in Panel::ALL.into_iter().enumerate().filter(|(index, _)| !areas[*index].is_empty()) {
            let is_focused = panel == self.focus;
            let inner = canvas.numbered_pane(areas[index], index + 1, &titles[index], is_focused);
            match panel {
                Panel::Courses => self.view_courses(model, inner, canvas),
                Panel::Tasks => self.overview.tasks.view(inner, canvas, is_focused),
                Panel::Assignments => self.overview.assignments.view(inner, canvas, is_focused),
            }
        }
        if let Some(assignment) = self.overview.charted(self.focus == Panel::Tasks).filter(|_| !charts.is_empty()) {
            super::summary::view(assignment, self.overview.charts(assignment), charts, canvas);
        }
    }
}

fn columns(workloads: &Workloads) -> Vec<Column<CourseRow>> {
    let count = |get_count: fn(&v1::HomeCourse) -> u32| {
        move |row: &CourseRow, ctx: &RenderContext| {
            row.course().map_or_else(Line::default, |course| labels::count(get_count(course), ctx))
        }
    };
    let workload = |title: &'static str, get_count: fn(&Workload) -> u32| {
        let workloads = Rc::clone(workloads);
        let count_of = move |row: &CourseRow| Some(workloads.borrow().get(&row.course()?.slug).map_or(0, get_count));
        let sort_key = count_of.clone();
        Column::new(title, Width::Fixed(8), move |row: &CourseRow, ctx| {
            count_of(row).map_or_else(Line::default, |count| labels::count(count, ctx))
        })
        .right()
        .sorted_by(move |a, b| sort_key(a).cmp(&sort_key(b)))
    };
    vec![
        Column::new("title", Width::Fill(1), |row: &CourseRow, ctx| {
            labels::title_with_note(&row.title(), row.note(), ctx)
        })
        .min_width(30)
        .sorted_by(|a, b| a.title().cmp(&b.title())),
        Column::new("course", Width::Fixed(8), |row: &CourseRow, _| Line::raw(row.name().to_owned()))
            .sorted_by(|a, b| a.slug().cmp(b.slug())),
        Column::new("role", Width::Fixed(10), your_role).drop_order(3),
        workload("to grade", |it| it.to_grade),
        Column::new("threads", Width::Fixed(7), count(|course| course.open_threads)).right().drop_order(1),
        workload("requests", |it| it.requests).drop_order(2),
        Column::new("unread", Width::Fixed(6), count(unread)).right().drop_order(4),
    ]
}

/// Returns the total number of unread announcements, messages and notifications in a course.
fn unread(course: &v1::HomeCourse) -> u32 {
    course.unread_announcements + course.unread_messages + course.unread_notifications
}

/// Renders the user's role in the row's course, or an empty cell if the row is not an open course.
fn your_role(row: &CourseRow, ctx: &RenderContext) -> Line<'static> {
    let Some(course) = row.course() else { return Line::default() };
    let kind = i32::try_from(course.my_type).ok().and_then(|kind| v1::EnrollmentType::try_from(kind).ok());
    Line::styled(labels::role(kind.unwrap_or_default()), ctx.theme.dim)
}
