//! The home screen. It shows the week, the to-do list, courses, unread items and latest grades, with a preview of the selected
//! row.

mod layout;
mod office_hours;
mod practice;
mod preview;
mod tables;
pub mod task;
mod view;
mod week;

use std::cell::Cell;
use std::collections::BTreeSet;

use crossterm::event::MouseEventKind;
use lectern_client::WatchItem;
use lectern_frontend::features::courses::home::deadline;
use lectern_proto::{unread, v1};
use lectern_tui_kit::action::{Action, BOTTOM, DOWN, OPEN, REFRESH, TOP, UP, panel_index};
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, Screen, Tone, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::shared::courses::CourseRow;
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen, open_announcement};
use lectern_tui_kit::widgets::table::Table;
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{shared, text};
use ratatui::layout::{Position, Rect};
use tables::{CourseEntry, courses_table, grades_table, unread_table};
use task::Task;

use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model};
use crate::app::open;
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses;
use crate::grades::screen::GradeScreen;
use crate::home::HomeData;
use crate::home::keys::{HOME_SCOPE, NEXT_SECTION, PREVIOUS_SECTION, REVIEW, SIGN_OUT};
use crate::quizzes::QuizOverview;
use crate::quizzes::screen::sheet;
use crate::quizzes::screen::view::timer_changes_at;
use crate::submissions::lost::LostWork;
use crate::ui::keys::{HELP_QUEUE, TESTS};
use crate::ui::show_failure;

/// Moving the focus forward by this many sections is the same as moving it back by one, because the focus wraps around.
const STEP_BACK: usize = Section::ALL.len() - 1;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Section {
    Due,
    Courses,
    Unread,
    Grades,
}

impl Section {
    const ALL: [Self; 4] = [Self::Due, Self::Courses, Self::Unread, Self::Grades];

    fn title(self) -> &'static str {
        match self {
            Self::Due => "To do",
            Self::Courses => "Courses",
            Self::Unread => "Unread",
            Self::Grades => "Latest grades",
        }
    }
}

/// The home screen, which the student sees after signing in.
#[expect(clippy::struct_field_names, reason = "`home` holds the GetHome response")]
pub struct Home {
    home: Live<HomeData>,
    lost_work: Live<LostWork>,
    /// The timestamp of the displayed data, if that data came from the local cache.
    cached_at_ms: Option<i64>,
    /// The posts that arrived while the home was loading. The answer may be older than they are.
    early_posts: Vec<v1::UnreadThread>,
    due: Table<Task>,
    courses: Table<CourseEntry>,
    show_past_courses: bool,
    invitation_reply: account::InvitationPrompt,
    unread: Table<v1::UnreadItem>,
    grades: Table<v1::HomeGrade>,
    focus: Section,
    /// The area in which each section was last drawn. Used to find the section under the mouse.
    areas: Cell<[Rect; 4]>,
    /// Whether the screen has room for an assignment's text in the preview.
    is_roomy: Cell<bool>,
    /// The preview needs each course's assignments. This set holds the slugs of the courses for which they have already
    /// been requested.
    requested_courses: BTreeSet<String>,
    running_attempts: task::RunningAttempts,
    quiz_requests: Vec<Ticket<v1::GetQuizResponse>>,
    sign_out_prompt: RequestId,
    practice: practice::PracticeLine,
}

impl Default for Home {
    fn default() -> Self {
        Self {
            home: Live::default(),
            lost_work: Live::default(),
            cached_at_ms: None,
            early_posts: Vec::new(),
            due: task::table(),
            courses: courses_table(),
            show_past_courses: false,
            invitation_reply: account::InvitationPrompt::default(),
            unread: unread_table(),
            grades: grades_table(),
            focus: Section::Due,
            areas: Cell::default(),
            is_roomy: Cell::default(),
            requested_courses: BTreeSet::new(),
            running_attempts: task::RunningAttempts::new(),
            quiz_requests: Vec::new(),
            sign_out_prompt: RequestId::default(),
            practice: practice::PracticeLine::default(),
        }
    }
}

/// Replaces the rows of a list that grows at the top. Without the focus, a selection at the top stays there.
fn set_newest_first<R>(table: &mut Table<R>, rows: Vec<R>, has_focus: bool) {
    if !has_focus && table.position() == 0 {
        // An empty table has no selection to keep.
        table.set_rows(Vec::new());
    }
    table.set_rows(rows);
}

impl Home {
    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        cx.model.stale_home.is_stale = false;
        self.early_posts.clear();
        self.home.set_next(HomeData);
    }

    /// Fills the tables from the loaded data. If the focused section is now hidden, moves the focus to another section.
    fn update_tables(&mut self, cx: &Cx<'_, Student>) {
        let home = self.home.value().cloned().unwrap_or_default();
        self.courses.set_rows(tables::course_entries(&home, self.show_past_courses));
        self.due.set_rows(task::tasks(&home, cx.model, &self.running_attempts, cx.now_ms));
        let mut unread = home.unread;
        unread.sort_by_key(|item| item.announcement_id.is_empty());
        set_newest_first(&mut self.unread, unread, self.focus == Section::Unread);
        // A meeting that doesn't count has the score 0 of 0.
        let grades = home.grades.into_iter().filter(|it| it.points_possible != 0 || it.score != 0).collect();
        set_newest_first(&mut self.grades, grades, self.focus == Section::Grades);
        if !self.is_shown(self.focus) {
            self.move_focus(1);
        }
    }

    /// Requests the assignments of the selected task's course, because the preview needs them. The request is made only
    /// once per course.
    fn load_preview_data(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(course) = self.unrequested_course(cx.model) {
            cx.start(courses::cache_assignments(&course));
            self.requested_courses.insert(course);
        }
    }

    /// Returns the course whose assignments must be loaded for the preview. Returns `None` if they aren't needed or
    /// were already requested.
    fn unrequested_course(&self, model: &Model) -> Option<String> {
        let task = self.due.selected().filter(|_| self.focus == Section::Due && self.is_roomy.get())?;
        let course = &task.item.course_slug;
        (model.assignment(&task.assignment_ref()).is_none() && !self.requested_courses.contains(course))
            .then(|| course.clone())
    }

    /// Requests the attempt for each quiz in progress, unless that attempt is already loaded.
    fn load_running_quizzes(&mut self, cx: &mut Cx<'_, Student>) {
        let running = self.due.rows().iter().filter(|task| task.item.under_way && task.attempt.is_none());
        self.quiz_requests = running.map(|task| cx.fetch(QuizOverview(task.assignment_ref()))).collect();
    }

    /// Returns true if `section` is visible. The unread section is hidden while it is empty.
    fn is_shown(&self, section: Section) -> bool {
        section != Section::Unread || !self.unread.rows().is_empty()
    }

    fn selected_course(&self) -> Option<&CourseRow> {
        self.courses.selected().map(|entry| &entry.row)
    }

    /// Returns the selected task if it has test results.
    fn tested_task(&self) -> Option<&Task> {
        self.due.selected().filter(|task| self.focus == Section::Due && task.item.test_summary().is_some())
    }

    fn count(&self, section: Section) -> usize {
        match section {
            Section::Due => self.due.rows().len(),
            Section::Courses => self.courses.rows().len(),
            Section::Unread => self.unread.rows().len(),
            Section::Grades => self.grades.rows().len(),
        }
    }

    /// Moves the focus forward by `step` sections, wrapping around and skipping hidden sections.
    fn move_focus(&mut self, step: usize) {
        let count = Section::ALL.len();
        let mut at = Section::ALL.iter().position(|section| *section == self.focus).unwrap_or(0);
        loop {
            at = (at + step) % count;
            self.focus = Section::ALL[at];
            if self.is_shown(self.focus) {
                return;
            }
        }
    }

    /// Moves the selection up or down. Moving past the first or last row continues in the neighbouring section.
    fn move_selection(&mut self, action: &Action) {
        let (position, count) = match self.focus {
            Section::Due => (self.due.position(), self.due.shown_count()),
            Section::Courses => (self.courses.position(), self.courses.shown_count()),
            Section::Unread => (self.unread.position(), self.unread.shown_count()),
            Section::Grades => (self.grades.position(), self.grades.shown_count()),
        };
        match *action {
            DOWN if position + 1 >= count && self.focus != Section::Grades => {
                self.move_focus(1);
                self.focused_table().act(&TOP);
            }
            UP if position == 0 && self.focus != Section::Due => {
                self.move_focus(STEP_BACK);
                self.focused_table().act(&BOTTOM);
            }
            _ => drop(self.focused_table().act(action)),
        }
    }

    fn focused_table(&mut self) -> &mut dyn Part {
        match self.focus {
            Section::Due => &mut self.due,
            Section::Courses => &mut self.courses,
            Section::Unread => &mut self.unread,
            Section::Grades => &mut self.grades,
        }
    }

    fn open(&mut self, cx: &mut Cx<'_, Student>) {
        match self.focus {
            Section::Due => {
                if let Some(task) = self.due.selected() {
                    cx.push(AssignmentScreen::new(task.assignment_ref()));
                }
            }
            Section::Courses => {
                self.open_course(cx);
            }
            Section::Unread => {
                if let Some(item) = self.unread.selected() {
                    open_unread(item, cx);
                }
            }
            Section::Grades => {
                if let Some(grade) = self.grades.selected() {
                    cx.push(GradeScreen::new(AssignmentRef::new(&grade.course_slug, &grade.assignment_slug)));
                }
            }
        }
    }

    fn open_course(&mut self, cx: &mut Cx<'_, Student>) {
        match self.courses.selected().map(|entry| &entry.row) {
            Some(CourseRow::Open(course)) => open::course(&course.slug, cx),
            Some(CourseRow::Past { .. }) => {
                self.show_past_courses = !self.show_past_courses;
                self.update_tables(cx);
            }
            Some(row @ CourseRow::Closed(course)) => match row.invitation() {
                Some(invitation) => self.invitation_reply.ask(invitation, true, cx),
                None => cx
                    .toast(Tone::Plain, format!("Your enrolment in {} is inactive. Ask your instructor.", course.slug)),
            },
            None => {}
        }
    }

    /// Returns the selected course invitation, if the courses section has the focus.
    fn selected_invitation(&self) -> Option<&v1::ClosedCourse> {
        self.selected_course().filter(|_| self.focus == Section::Courses).and_then(CourseRow::invitation)
    }

    fn ask_to_sign_out(&mut self, cx: &mut Cx<'_, Student>) {
        let drafts = if lectern_frontend::session::guest::is_on() {
            "Drafts stay on the server."
        } else {
            "Drafts stay on this machine and on the server."
        };
        let sending: Vec<String> = cx.model.sending.iter().map(ToString::to_string).collect();
        let consequence = if sending.is_empty() {
            drafts.into()
        } else {
            format!("NOT submitted yet, and sent only while you are signed in: {}. {drafts}", sending.join(", "))
        };
        let question = format!("Sign out {}?", cx.model.account.username);
        self.sign_out_prompt = cx.confirm(Confirm { question, consequence, yes: "sign out".into() });
    }

    fn show_loaded(&mut self, home: v1::GetHomeResponse, cx: &mut Cx<'_, Student>) {
        // If the user hasn't moved the selection while viewing cached data, select the first row again. The new data
        // may have a different first row.
        let is_untouched = self.cached_at_ms.take().is_some() && self.focus == Section::Due && self.due.position() == 0;
        cx.set_cluster_time(home.now_ms);
        if let Some(user) = &home.user {
            cx.model.account.username.clone_from(&user.username);
        }
        cx.request(Effect::SaveHome(Box::new(home.clone())));
        cx.model.home = Some(home);
        self.update_tables(cx);
        if is_untouched {
            self.due.act(&TOP);
            self.unread.act(&TOP);
        }
        self.load_preview_data(cx);
        self.load_running_quizzes(cx);
    }

    /// Shows a forum post from its event. Returns false if the home must be loaded instead.
    fn show_post(&mut self, post: &v1::UnreadThread, cx: &mut Cx<'_, Student>) -> bool {
        if self.home.is_reloading() {
            self.early_posts.push(post.clone());
            return true;
        }
        if self.cached_at_ms.is_some() || self.home.remote().failure().is_some() {
            return false;
        }
        let Some(home) = self.home.value_mut() else { return false };
        if !unread::apply_post(home, post) {
            return false;
        }

        cx.model.home = Some(home.clone());
        self.update_tables(cx);
        true
    }

    /// Shows the locally cached home data until the server responds.
    fn show_cached(&mut self, home: v1::GetHomeResponse, cx: &mut Cx<'_, Student>) {
        if self.home.value().is_none() {
            self.cached_at_ms = Some(home.now_ms);
            cx.model.home = Some(home.clone());
            self.home.put(home);
            self.update_tables(cx);
        }
    }

    fn on_open(&mut self, cx: &mut Cx<'_, Student>) {
        if account::require_sign_in(cx) {
            return;
        }
        if let Some(home) = &cx.model.home {
            self.home.put(home.clone());
        }
        self.update_tables(cx);
        if cx.model.home.is_none() {
            cx.request(Effect::LastHome { username: cx.model.account.username.clone() });
        }
        // Following chooses the node that serves the reads, so it starts first.
        cx.run(Effect::Follow);
        self.load(cx);
        cx.run(Effect::SendQueued { username: cx.model.account.username.clone() });
    }

    fn on_answers(&mut self, cx: &mut Cx<'_, Student>) {
        self.practice.on_answers();
        if let Some(home) = self.home.arrived().cloned() {
            self.show_loaded(home.clone(), cx);
            self.practice.update(&home, cx);
            if self.lost_work.query().is_none() {
                self.lost_work.set(LostWork);
            }
            for post in std::mem::take(&mut self.early_posts) {
                self.show_post(&post, cx);
            }
        }
        if let Some(Ok(found)) = self.quiz_requests.iter_mut().find_map(Ticket::take) {
            let quiz = found.quiz.unwrap_or_default();
            let running = found.attempts.into_iter().find(sheet::is_open);
            self.running_attempts.extend(running.map(|it| (AssignmentRef::new(&quiz.course_slug, &quiz.slug), it)));
            self.update_tables(cx);
        }
    }

    fn on_message(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::LastHome(Some(home)) => self.show_cached(*home, cx),
            Message::Shared(shared::Message::Account(account::Message::SignOutFinished(left))) => match left {
                Ok(signed_out) => {
                    cx.run(Effect::ForgetHome { username: cx.model.account.username.clone() });
                    account::finish_sign_out(signed_out, cx);
                }
                Err(failure) => show_failure(&failure, "Not signed out", cx),
            },
            Message::Shared(shared::Message::Account(account::Message::InvitationAnswered(answer))) => {
                if self.invitation_reply.finish(request, answer, cx) {
                    self.load(cx);
                }
            }
            _ => {}
        }
    }

    fn on_change(&mut self, change: &WatchItem, cx: &mut Cx<'_, Student>) {
        if let WatchItem::Event(v1::WatchEvent { unread: Some(post), .. }) = change
            && self.show_post(post, cx)
        {
            return;
        }

        let kind = if let WatchItem::Event(event) = change { Some(event.kind()) } else { None };
        if kind.is_none_or(|kind| kind == v1::EventKind::Assignment) {
            self.requested_courses.clear();
        }
        if !matches!(kind, Some(v1::EventKind::Audit | v1::EventKind::HelpQueue | v1::EventKind::HelpPosition)) {
            self.load(cx);
        }
    }
}

impl Screen<Student> for Home {
    fn about(&self, _model: &Model) -> About {
        let has_failing_test = self.tested_task().is_some_and(Task::is_failing);
        About::new(&HOME_SCOPE, "home").home().without_tip((!has_failing_test).then_some(&TESTS))
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        let of = |course: &str, assignment: &str| Selection::of_course(course).with_assignment(assignment);
        let selection = match self.focus {
            Section::Due => self.due.selected().map(|task| Selection::of_assignment(&task.assignment_ref())),
            Section::Courses => self.courses.selected().and_then(|it| it.row.course()).map(|it| of(&it.slug, "")),
            Section::Unread => self.unread.selected().map(|item| of(&item.course_slug, "")),
            Section::Grades => self.grades.selected().map(|grade| of(&grade.course_slug, &grade.assignment_slug)),
        };
        selection.unwrap_or_default()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let reason = match *action {
            HELP_QUEUE if office_hours::course(model, "").is_none() => "No help queue is open.",
            account::DECLINE if self.selected_invitation().is_none() => "No invitation is selected.",
            TESTS if self.tested_task().is_none() => "Select work that has test results.",
            _ if panel_index(action).is_some_and(|at| at >= Section::ALL.len()) => "There is no such panel.",
            _ if panel_index(action).is_some_and(|at| !self.is_shown(Section::ALL[at])) => "No unread notifications.",
            _ => return None,
        };
        Some(reason.into())
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => self.on_open(cx),
            Event::Resumed => {
                self.running_attempts.clear();
                self.update_tables(cx);
                self.load(cx);
            }
            Event::ModelChanged => self.update_tables(cx),
            Event::Answered => self.on_answers(cx),
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Confirmed(request) => {
                if request == self.sign_out_prompt {
                    cx.request_shared(shared::Effect::Account(account::Effect::SignOut));
                }
                self.invitation_reply.confirmed(request, cx);
            }
            Event::Changed(change) => self.on_change(change, cx),
            Event::Woke => self.load_preview_data(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            OPEN => self.open(cx),
            REFRESH => self.load(cx),
            NEXT_SECTION => self.move_focus(1),
            PREVIOUS_SECTION => self.move_focus(STEP_BACK),
            DOWN | UP => {
                self.move_selection(action);
                self.load_preview_data(cx);
            }
            account::DECLINE => {
                if let Some(invitation) = self.selected_invitation().cloned() {
                    self.invitation_reply.ask(&invitation, false, cx);
                }
            }
            REVIEW => return self.practice.open(cx),
            HELP_QUEUE => office_hours::open(&self.selection(cx.model, Selection::default()), cx),
            SIGN_OUT => self.ask_to_sign_out(cx),
            _ => match panel_index(action).and_then(|at| Section::ALL.get(at).copied()) {
                Some(section) => self.focus = section,
                None => return self.focused_table().act(action),
            },
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(self.focused_table())
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        if let UserInput::Mouse(event) = input {
            let at = Position::new(event.column, event.row);
            let hit = self.areas.get().iter().position(|area| area.contains(at));
            let Some(section) = hit.map(|at| Section::ALL[at]) else { return };
            // The first click on a section only focuses the section. A row opens only if it is already selected when the
            // user clicks it.
            let had_focus = section == self.focus;
            if had_focus || matches!(event.kind, MouseEventKind::Down(_)) {
                self.focus = section;
                let outcome = self.focused_table().mouse(event);
                if had_focus && outcome == Outcome::Chosen {
                    cx.try_act(self, &OPEN);
                }
            }
        } else {
            cx.pass_input(self, input);
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.home, &mut self.lost_work]
    }

    /// Other screens take the list of courses from the home.
    fn needs_while_hidden(&self, change: &WatchItem, _model: &Model) -> bool {
        matches!(change, WatchItem::Event(_))
            && concerns(change, None, &[v1::EventKind::Course, v1::EventKind::Enrollment])
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        // We only learn while drawing that the window has become wide enough for the preview. Wake up immediately to
        // load the preview's data.
        if self.unrequested_course(model).is_some() {
            return Some(now_ms);
        }
        let tasks = self.due.rows().iter();
        let dates = tasks.clone().filter_map(|task| deadline(&task.item));
        let ends = tasks.filter_map(|task| task.attempt.as_ref()?.ends_at_ms);
        let dates = dates.map(|due| text::relative_time_changes_at(due, now_ms));
        dates.chain(ends.map(|end| timer_changes_at(end, now_ms))).min().map(|at| at.min(week::changes_at(now_ms)))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.draw(model, area, canvas);
    }
}

/// Opens an unread item. Threads, announcements, grades and assignments have their own screens. For a material, opens
/// the matching tab of the course screen.
pub fn open_unread(item: &v1::UnreadItem, cx: &mut Cx<'_, Student>) {
    if let Some(notice) = &item.restore {
        return lectern_tui_kit::shared::notifications::open_restore(
            &item.course_slug,
            &item.notification_id,
            notice,
            cx,
        );
    }

    let assignment_ref = AssignmentRef::new(&item.course_slug, &item.assignment_slug);
    match item.kind() {
        v1::NotificationKind::Grade => return cx.push(GradeScreen::new(assignment_ref)),
        v1::NotificationKind::Dates
        | v1::NotificationKind::Extension
        | v1::NotificationKind::TimeDeclined
        | v1::NotificationKind::Assignment
        | v1::NotificationKind::Reminder
        | v1::NotificationKind::Starter => {
            return cx.push(AssignmentScreen::new(assignment_ref));
        }
        v1::NotificationKind::Material => return open::materials(&item.course_slug, cx),
        _ if !item.announcement_id.is_empty() => {
            return open_announcement(&item.course_slug, &item.announcement_id, cx);
        }
        _ if item.thread_number == 0 => return open::announcements(&item.course_slug, cx),
        _ => {}
    }
    let thread = v1::Thread {
        course_slug: item.course_slug.clone(),
        number: item.thread_number,
        title: item.title.clone(),
        ..Default::default()
    };
    cx.push(ThreadScreen::new(thread, Role::Student));
}
