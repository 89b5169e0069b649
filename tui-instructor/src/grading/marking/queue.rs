//! The grading queue, which lists each student's submission and grade for one assignment.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lectern_client::WatchItem;
use lectern_frontend::features::courses::section::InSection as _;
use lectern_frontend::features::coursework::assignment::{class_due_at_ms, outage_note};
use lectern_frontend::features::coursework::submission::attempts_label;
use lectern_frontend::features::coursework::timed;
use lectern_frontend::features::quizzes::quiz::{has_clock, is_quiz};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, REFRESH};
use lectern_tui_kit::list_screen::RowFilter as _;
use lectern_tui_kit::operation::{Live, LiveData, Query as _, Ticket};
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, Screen, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{
    EDIT_ASSIGNMENT, FETCH_WORK, HIDE, MY_STUDENTS_ONLY, NOT_SUBMITTED, POST, POST_ONE, QUEUE_SCOPE, REMIND,
    SUBMIT_FOR_STUDENT, UNGRADED,
};
use super::posting::{Posting, count_students};
use super::screen::{GradingScreen, Preview};
use super::team_queue::TeamQueue;
use crate::app::distant_keys::OVERRIDE_IN_GRADEBOOK;
use crate::app::effects::Message;
use crate::app::model::{AssignmentRef, Cache, Model, WorkRef};
use crate::app::open;
use crate::app::program::{Cx, Instructor};
use crate::deadlines::extensions;
use crate::grading::submissions;
use crate::grading::submissions::Submissions;
use crate::messages::reminders;
use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::messages::to_students::screen::{RecipientsScreen, addressed};
use crate::results::policy;
use crate::ui::course_fields::zone_of;
use crate::ui::keys::{LIVE_QUIZ, OVERRIDE, QUIZ, SECTION_FILTER, SELECT_ROW, STUDENT_PAGE};
use crate::ui::section_filter::SectionFilter;
use crate::ui::{labels, names, records};

const NO_STUDENTS: &str = "This course has no students yet.";

/// The width of the grading progress bar, in cells.
const PROGRESS_BAR_WIDTH: usize = 10;
/// The columns that the pane's borders and the longest name of a filter take.
const FILTER_WIDTH: usize = 27;
/// In a lower pane the header takes two lines, and leaves the rest to the students.
const MIN_HEIGHT_FOR_FULL_HEADER: u16 = 12;

/// The students' own extensions by username. The table's columns share them with the screen.
type Extensions = Rc<RefCell<BTreeMap<String, v1::OverrideSettings>>>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shown {
    All,
    ToGrade,
    ToPost,
    NotSubmitted,
}

/// Lists an assignment's submissions, and lets the user start grading and post or hide grades.
pub struct QueueScreen {
    hw: AssignmentRef,
    assignment: Live<records::Assignment>,
    list: LiveTable<Submissions, v1::SubmissionSummary>,
    shown: Shown,
    /// Loaded only for an assignment with teams.
    team_queue: Live<TeamQueue>,
    mine_only: bool,
    section: SectionFilter<v1::SubmissionSummary>,
    posting: Ticket<()>,
    extensions_query: Live<extensions::Extensions>,
    extensions: Extensions,
    preview: Preview,
}

impl QueueScreen {
    /// Creates the queue for an assignment. `assignment` doesn't need all its fields filled in, since it is reloaded
    /// when the screen opens.
    pub fn new(assignment: v1::Assignment) -> Self {
        let hw = AssignmentRef { course: assignment.course_slug.clone(), assignment: assignment.slug.clone() };
        let username = |row: &v1::SubmissionSummary| labels::username(row.submitter.as_ref());
        let extensions = Extensions::default();
        let table =
            Table::new(columns(records::is_on_paper(&assignment), Rc::clone(&extensions)), username, NO_STUDENTS)
                .extra_filter_text(username)
                .opening_on(urgency);
        let mut live = Live::new(records::Assignment::of(&hw));
        live.put(assignment);
        Self {
            assignment: live,
            list: LiveTable::new(hw.request::<Submissions>(), table, "the submissions"),
            shown: Shown::All,
            team_queue: Live::default(),
            mine_only: false,
            section: SectionFilter::new(&hw.course),
            posting: Ticket::default(),
            extensions_query: Live::default(),
            hw,
            extensions,
            preview: Preview::default(),
        }
    }

    /// Starts with the list filtered to submissions that need a grade.
    #[must_use]
    pub fn ungraded_only(self) -> Self {
        Self { shown: Shown::ToGrade, ..self }
    }

    /// Starts with the list filtered to grades that aren't posted.
    #[must_use]
    pub fn unposted_only(self) -> Self {
        Self { shown: Shown::ToPost, ..self }
    }

    /// Starts with the list filtered to students without a submission.
    #[must_use]
    pub fn not_submitted_only(self) -> Self {
        Self { shown: Shown::NotSubmitted, ..self }
    }

    fn load_team_queue(&mut self) {
        if self.assignment.value().is_some_and(records::has_teams) {
            self.team_queue.set(TeamQueue(self.hw.clone()));
        }
    }

    /// Returns the students who stand for their teams. A list of some students has none, since it may lack them.
    fn representatives(&self) -> Option<&BTreeSet<String>> {
        self.team_queue.value().filter(|_| !self.mine_only && self.section.section().is_none())
    }

    fn reload(&mut self) {
        self.list.live().reload();
        self.assignment.reload();
        self.load_team_queue();
        // The extensions would reveal who wrote anonymous work.
        if !self.names_hidden() {
            self.extensions_query.set(self.hw.request::<extensions::Extensions>());
        }
    }

    /// Returns the selected student's work, or `None` if they haven't submitted anything.
    fn selected_work(&self) -> Option<WorkRef> {
        let row = self.list.selected().filter(|row| row.attempts > 0)?;
        Some(WorkRef { hw: self.hw.clone(), user: labels::username(row.submitter.as_ref()) })
    }

    fn settings(&self) -> v1::AssignmentSettings {
        self.assignment.value().and_then(|it| it.settings.clone()).unwrap_or_default()
    }

    fn names_hidden(&self) -> bool {
        self.assignment.value().is_some_and(|it| it.names_hidden)
    }

    /// Returns all submissions, including those hidden by a filter.
    fn rows(&self) -> &[v1::SubmissionSummary] {
        self.list.value().map_or_default(Vec::as_slice)
    }

    /// Filters the list according to `shown` and `mine_only`.
    fn apply_filters(&mut self, model: &Model) {
        let (shown, mine) = (self.shown, self.mine_only);
        let representatives = self.representatives().cloned();
        let me = model.me.as_ref().map_or_default(|me| me.username.clone());
        let is_mine = move |row: &v1::SubmissionSummary| labels::username(row.graded_by.as_ref()) == me;
        let empty_message = match (shown, mine) {
            (Shown::All, false) => NO_STUDENTS,
            (Shown::ToPost, _) => &format!("All grades are posted. Press {UNGRADED} to show all students."),
            (Shown::NotSubmitted, true) => {
                &format!("All your students have submitted. Press {MY_STUDENTS_ONLY} to show the others.")
            }
            (Shown::NotSubmitted, false) => &format!("Everybody has submitted. Press {UNGRADED} to show all students."),
            (Shown::ToGrade, true) => &format!(
                "None of your students' work needs a grade. Press {UNGRADED} or {MY_STUDENTS_ONLY} to show more."
            ),
            (Shown::ToGrade, false) => &format!("No work needs a grade. Press {UNGRADED} to show all students."),
            (Shown::All, true) => &format!("No students are assigned to you. Press {MY_STUDENTS_ONLY} to show all."),
        };
        let is_shown = move |row: &v1::SubmissionSummary| match shown {
            Shown::All => true,
            Shown::ToGrade => is_to_grade(row, representatives.as_ref()),
            Shown::ToPost => row.grade.as_ref().is_some_and(|grade| !grade.posted),
            Shown::NotSubmitted => row.attempts == 0,
        };
        self.list.keep_only(move |row| is_shown(row) && (!mine || is_mine(row)), empty_message);
    }

    fn marked_students(&self) -> Vec<v1::PersonRef> {
        self.list.table().marked().iter().filter_map(|row| row.submitter.clone()).collect()
    }

    /// Returns the students whom an email goes to. In the list of work to grade, a row stands for its whole team.
    fn addressed_students(&self) -> Vec<v1::PersonRef> {
        let rows_are_teams = self.shown == Shown::ToGrade && self.representatives().is_some();
        let mut students = Vec::new();
        for row in addressed(self.list.table()) {
            students.extend(row.submitter.clone());
            if rows_are_teams && let Some(team) = &row.team {
                students.extend(team.members.iter().cloned());
            }
        }
        students
    }

    fn grade(&self, cx: &mut Cx<'_>) {
        let marked = self.marked_students();
        if !marked.is_empty() {
            return cx.push(GradingScreen::new(self.hw.clone(), self.settings().points_possible, marked, 0));
        }
        let shown: Vec<v1::PersonRef> = self.list.table().shown().filter_map(|row| row.submitter.clone()).collect();
        if !shown.is_empty() {
            let at = self.list.table().position();
            cx.push(GradingScreen::new(self.hw.clone(), self.settings().points_possible, shown, at));
        }
    }

    fn posting(&self) -> Posting<'_> {
        Posting { hw: &self.hw, assignment: self.assignment.value(), rows: self.rows() }
    }

    fn open_extension_form(&self, cx: &mut Cx<'_>) {
        let mut students: Vec<_> = self.list.table().targets().iter().filter_map(|row| row.submitter.clone()).collect();
        if students.len() > 1 {
            open::more_time_form(&self.hw, students, cx);
        } else if let Some(student) = students.pop() {
            extensions::form::open(self.hw.clone(), student, cx);
        }
    }

    /// Returns the header, which shows the assignment's points, due date and grading progress.
    fn header_lines(&self, model: &Model, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let settings = self.settings();
        let mut facts = vec![lectern_frontend::text::with_points(settings.points_possible)];
        match self.assignment.value().and_then(class_due_at_ms) {
            Some(due) => {
                facts.extend([format!("due {}", ctx.relative_time(due)), ctx.time_and_zone(due)]);
                // Forms take dates in the course's zone, so show the time that was typed, too.
                let in_course = RenderContext { zone: zone_of(&self.hw.course, model), ..ctx.clone() };
                let has_zone = !model.time_zone(&self.hw.course).is_empty() && !in_course.zone.is_unknown();
                if has_zone && in_course.time(due) != ctx.time(due) {
                    facts.push(format!("in the course: {}", in_course.time_and_zone(due)));
                }
            }
            None => facts.push("no due date".into()),
        }
        facts.extend(self.assignment.value().and_then(|it| outage_note(it, |at_ms| ctx.time(at_ms))));
        if let Some(limit) = self.assignment.value().and_then(timed::describe_limit) {
            facts.push(ctx.key_hint(&format!("{limit} ({LIVE_QUIZ} proctor)")));
        }
        facts.push(if settings.published { "published" } else { "not published" }.into());
        if self.names_hidden() {
            facts.push("anonymous until posted".into());
        }

        let facts = facts.into_iter().map(|fact| Span::styled(fact, theme.dim));
        let progress = if self.list.value().is_some() { self.progress_spans(ctx) } else { Vec::new() };
        if area.height < MIN_HEIGHT_FOR_FULL_HEADER {
            return ctx.facts(progress.into_iter().chain(facts), area.width).at_most(2, ctx).collect();
        }
        [ctx.facts(facts, area.width), ctx.facts(progress, area.width)].concat()
    }

    fn is_on_paper(&self) -> bool {
        self.assignment.value().is_some_and(records::is_on_paper)
    }

    /// Names the keys that list and remind the students who haven't submitted.
    fn not_submitted_hint(&self) -> String {
        if !self.settings().published {
            String::new()
        } else if self.shown == Shown::NotSubmitted {
            format!(" ({REMIND} remind)")
        } else {
            format!(" ({NOT_SUBMITTED} who hasn't, {REMIND} remind)")
        }
    }

    fn progress_spans(&self, ctx: &RenderContext) -> Vec<Span<'static>> {
        let theme = ctx.theme;
        let section = self.section.section();
        let rows: Vec<_> = self.rows().iter().filter(|row| section.is_none_or(|it| row.is_in(it))).collect();
        let submitted = rows.iter().filter(|row| row.attempts > 0).count();
        // During anonymous grading, the list omits students who haven't submitted.
        let counts = self.assignment.value().and_then(|it| it.counts).unwrap_or_default();
        let hidden = if self.names_hidden() { usize::try_from(counts.students).unwrap_or(0) } else { 0 };
        let students = rows.len().max(hidden);
        // A student who resubmitted has an old grade but needs a new one. That student doesn't count as graded.
        let graded = rows.iter().filter(|row| row.grade.is_some() && !labels::needs_grading(row)).count();
        let posted = rows.iter().filter(|row| row.grade.as_ref().is_some_and(|grade| grade.posted)).count();
        let waiting = rows.iter().filter(|row| labels::needs_grading(row)).count();
        let all = graded + waiting;
        let to_grade = rows.iter().filter(|row| is_to_grade(row, self.representatives())).count();
        // Fill at least one cell once any submission is graded. Leave at least one cell empty until all are graded.
        let filled = if waiting == 0 {
            PROGRESS_BAR_WIDTH
        } else {
            (graded * PROGRESS_BAR_WIDTH / all).max(usize::from(graded > 0))
        };
        let bar = ctx.glyphs.full.repeat(filled) + &ctx.glyphs.empty.repeat(PROGRESS_BAR_WIDTH - filled) + " ";
        let progress = if all == 0 { "nothing graded".to_owned() } else { format!("{graded} of {all} graded") };
        let bar = if ctx.plain || all == 0 { String::new() } else { bar };
        let hint = if submitted < students { ctx.key_hint(&self.not_submitted_hint()) } else { String::new() };
        let submitted = if self.is_on_paper() {
            count_students(students)
        } else {
            format!("{submitted} of {students} submitted{hint}")
        };
        vec![
            Span::styled(format!("{bar}{progress}"), if waiting > 0 { theme.text } else { theme.good }),
            Span::styled(format!("{to_grade} to grade"), if waiting > 0 { theme.accent } else { theme.good }),
            Span::raw(submitted),
            Span::raw(format!("{posted} posted")),
        ]
    }

    fn on_answers(&mut self, cx: &mut Cx<'_>) {
        self.section.answered(self.list.table_mut(), cx);
        if self.team_queue.query().is_none() {
            self.load_team_queue();
        }
        if self.team_queue.value().is_some() {
            self.apply_filters(cx.model);
        }
        if let Some(mut rows) = self.list.live().arrived().cloned() {
            cx.model.set_submissions(&self.hw, &mut rows);
            self.list.set_cached(Some(rows));
            self.preview.select(self.selected_work(), cx);
        }
        if let Some(all) = self.extensions_query.arrived() {
            let own = |it: &v1::Override| Some((it.student.as_ref()?.username.clone(), it.settings?));
            self.extensions.replace(all.iter().filter_map(own).collect());
        }
    }
}

impl Screen<Instructor> for QueueScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&QUEUE_SCOPE, self.hw.to_string())
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        // These are short, so that the key for sorting fits into 80 columns.
        match *action {
            UNGRADED if self.shown == Shown::All => "to do",
            UNGRADED => "all",
            _ => action.label,
        }
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_assignment(&self.hw).with_student(self.list.selected().and_then(|row| row.submitter.as_ref()))
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            // If this screen was opened from a notification or a search, only the assignment's name is known at first.
            // Grading needs the assignment's points, and the edit form needs its settings.
            OPEN | EDIT_ASSIGNMENT if self.assignment.value().is_none_or(|it| it.settings.is_none()) => {
                Some("The assignment is not loaded yet.".into())
            }
            LIVE_QUIZ if !self.assignment.value().is_some_and(has_clock) => {
                Some("This assignment is not a quiz, and has no time limit.".into())
            }
            QUIZ if !self.assignment.value().is_some_and(is_quiz) => Some("This assignment is not a quiz.".into()),
            NOT_SUBMITTED => self.assignment.value().and_then(not_submitted_obstacle),
            REMIND if self.is_on_paper() => Some("Students don't submit this online.".into()),
            OPEN if self.list.selected().is_none() => Some("No submission is selected.".into()),
            OVERRIDE if self.names_hidden() => {
                Some(format!("This is graded anonymously. Press {OVERRIDE_IN_GRADEBOOK} in the gradebook instead."))
            }
            MESSAGE_LIST | STUDENT_PAGE | SECTION_FILTER if self.names_hidden() => {
                Some("This is graded anonymously.".into())
            }
            FETCH_WORK if self.list.value().is_some() && self.rows().iter().all(|row| row.attempts == 0) => {
                Some("No submissions yet.".into())
            }
            OVERRIDE | MESSAGE_LIST | STUDENT_PAGE | SELECT_ROW if self.list.selected().is_none() => {
                Some("No student is selected.".into())
            }
            SUBMIT_FOR_STUDENT if self.names_hidden() => {
                Some("This is graded anonymously. Use the subcommand `submission create`.".into())
            }
            SUBMIT_FOR_STUDENT if !submissions::form::is_possible(&self.settings()) => {
                Some("This assignment takes no text or files.".into())
            }
            SUBMIT_FOR_STUDENT if self.list.selected().is_none() => Some("No student is selected.".into()),
            POST_ONE if self.names_hidden() => {
                Some(format!("This is graded anonymously. Press {POST} to post all grades together."))
            }
            POST_ONE if self.list.table().targets().iter().all(|row| row.grade.is_none()) => {
                Some("This student has no grade.".into())
            }
            POST | HIDE | POST_ONE if self.posting.is_running() => Some("The last change is still being saved.".into()),
            POST | HIDE => self.posting().obstacle(*action == HIDE, model),
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                self.apply_filters(cx.model);
                self.list.set_cached(cx.model.cache.submissions.get(&self.hw).cloned());
                self.reload();
                // The assignment form needs the course's assignment groups. These groups aren't cached yet if the user came
                // here from the list of work to grade.
                if !cx.model.cache.policies.contains_key(&self.hw.course) {
                    policy::load(&self.hw.course, cx);
                }
            }
            Event::Resumed => {
                self.list.set_cached(cx.model.cache.submissions.get(&self.hw).cloned());
                self.reload();
            }
            Event::Answered => self.on_answers(cx),
            Event::Saved => self.reload(),
            Event::Received(request, message) => {
                if matches!(message, Message::Paused) {
                    self.preview.on_debounce_elapsed(request, self.selected_work(), cx);
                }
            }
            Event::Changed(change) => {
                // The assignment's counts follow its submissions, and posting ends anonymous grading.
                if concerns(change, cx.model.course_id(&self.hw.course), Submissions::EVENTS) {
                    self.assignment.reload();
                }
            }
            Event::Woke => {
                if self.preview.is_unrequested(self.selected_work().as_ref(), cx.model) {
                    self.preview.select(self.selected_work(), cx);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => self.grade(cx),
            UNGRADED => {
                self.shown = if self.shown == Shown::All { Shown::ToGrade } else { Shown::All };
                self.apply_filters(cx.model);
            }
            NOT_SUBMITTED => {
                self.shown = if self.shown == Shown::NotSubmitted { Shown::All } else { Shown::NotSubmitted };
                self.apply_filters(cx.model);
            }
            POST | HIDE => {
                self.posting = self.posting().ask_about_all(*action == HIDE, self.section.section().is_some(), cx);
            }
            POST_ONE => self.posting = self.posting().ask_about(&self.list.table().targets(), cx),
            OVERRIDE => self.open_extension_form(cx),
            EDIT_ASSIGNMENT => {
                if let Some(assignment) = self.assignment.value() {
                    open::assignment_form(assignment, cx);
                }
            }
            SELECT_ROW => {
                self.list.table_mut().toggle_mark();
                self.preview.select(self.selected_work(), cx);
            }
            REMIND => reminders::screen::remind(&self.hw, self.section.section().map(|it| it.name.as_str()), cx),
            MESSAGE_LIST => {
                cx.push(RecipientsScreen::new(&self.hw.course, &self.hw.assignment, self.addressed_students()));
            }
            MY_STUDENTS_ONLY => {
                self.mine_only = !self.mine_only;
                self.apply_filters(cx.model);
            }
            SUBMIT_FOR_STUDENT => {
                if let Some(student) = self.list.selected().and_then(|row| row.submitter.as_ref()) {
                    cx.push(submissions::form::form(&self.hw, &self.settings(), student, cx.model));
                }
            }
            SECTION_FILTER => {
                self.section.act(action, self.list.table_mut(), cx);
                self.apply_filters(cx.model);
            }
            REFRESH => self.reload(),
            _ => {
                let was_used = self.list.act(action);
                self.preview.select(self.selected_work(), cx);
                return was_used;
            }
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_>) {
        if input.give_to(self.part()) == Outcome::Chosen {
            cx.try_act(self, &OPEN);
        }
        self.preview.select(self.selected_work(), cx);
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list, &mut self.assignment, &mut self.extensions_query, &mut self.team_queue]
    }

    fn needs_while_hidden(&self, change: &WatchItem, _model: &Model) -> bool {
        Cache::shared_data_changes(change)
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        if self.preview.is_unrequested(self.selected_work().as_ref(), model) {
            return Some(now_ms);
        }
        self.assignment.value().and_then(class_due_at_ms).map(|due| text::relative_time_changes_at(due, now_ms))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (left, preview_area) = self.preview.split_area(area, canvas.ctx);
        let area = match (preview_area, self.list.selected()) {
            (Some(preview_area), Some(row)) if !self.is_on_paper() => {
                let name = labels::name(row.submitter.as_ref());
                self.preview.view(model, self.selected_work().as_ref(), &name, preview_area, canvas);
                left
            }
            _ => area,
        };
        // A long title would push out the filter.
        let title_width = usize::from(area.width).saturating_sub(FILTER_WIDTH);
        let title = self.settings().title.clone();
        let is_filtered = self.shown != Shown::All || self.mine_only;
        let title = if is_filtered { text::fit(&title, title_width, canvas.ctx.glyphs.ellipsis) } else { title };
        let title = match (self.shown, self.mine_only) {
            (Shown::ToPost, true) => format!("{title} (yours to post)"),
            (Shown::ToPost, false) => format!("{title} (to post)"),
            (Shown::ToGrade, true) => format!("{title} (yours to grade)"),
            (Shown::ToGrade, false) => format!("{title} (to grade)"),
            (Shown::NotSubmitted, true) => format!("{title} (yours, not submitted)"),
            (Shown::NotSubmitted, false) => format!("{title} (not submitted)"),
            (Shown::All, true) => format!("{title} (yours)"),
            (Shown::All, false) => title,
        };
        let title = self.section.heading(&title);
        let inner = canvas.pane(area, &labels::with_selected(&title, self.list.table().marked().len()), true);
        let below = canvas.header(inner, self.header_lines(model, inner, canvas.ctx));
        self.list.view(below, canvas);
    }
}

/// Returns why the students without a submission can't be listed, if they can't.
pub fn not_submitted_obstacle(assignment: &v1::Assignment) -> Option<String> {
    if records::is_on_paper(assignment) {
        Some("Students don't submit this online.".into())
    } else if assignment.names_hidden {
        Some("This is graded anonymously.".into())
    } else {
        None
    }
}

/// Returns true if the work needs a grade, and no teammate stands for it.
fn is_to_grade(row: &v1::SubmissionSummary, representatives: Option<&BTreeSet<String>>) -> bool {
    labels::needs_grading(row)
        && representatives.is_none_or(|all| all.contains(&labels::username(row.submitter.as_ref())))
}

/// Ranks work that needs a grade first, and students who haven't submitted last.
fn urgency(row: &v1::SubmissionSummary) -> u8 {
    if labels::needs_grading(row) {
        0
    } else if row.attempts > 0 {
        1
    } else {
        2
    }
}

/// Returns true if an extension gives other dates, more attempts or more time. An excuse alone does not.
fn gives_more(own: &v1::OverrideSettings) -> bool {
    own.due.or(own.lock).or(own.unlock).is_some() || own.extra_attempts > 0 || own.extra_seconds > 0
}

fn columns(is_on_paper: bool, extensions: Extensions) -> Vec<Column<v1::SubmissionSummary>> {
    type Row = v1::SubmissionSummary;
    let mut columns = vec![
        Column::new("student", Width::Fill(2), move |row: &Row, ctx| {
            let mut line = Line::raw(names::in_column(row.submitter.as_ref(), ctx.glyphs.ellipsis));
            if extensions.borrow().get(&labels::username(row.submitter.as_ref())).is_some_and(gives_more) {
                line.push_span(Span::styled(" (extended)", ctx.theme.info));
            }
            line
        })
        .min_width(20)
        .sorted_by(|a, b| labels::name(a.submitter.as_ref()).cmp(&labels::name(b.submitter.as_ref()))),
        Column::new("submitted", Width::Fixed(11), |row: &Row, ctx| labels::submitted(row, ctx))
            .drop_order(1)
            .sorted_by(|a, b| (a.missing, a.late, a.state).cmp(&(b.missing, b.late, b.state))),
        Column::time("when", Width::Fixed(17), |row: &Row| row.submitted_at_ms).drop_order(2),
        Column::new("attempts", Width::Fixed(8), |row: &Row, _| Line::raw(attempts_label(row))).right().drop_order(3),
        Column::new("score", Width::Fixed(7), |row: &Row, ctx| labels::grade(row.grade.as_ref(), ctx))
            .right()
            .sorted_by(|a, b| {
                let score = |row: &Row| row.grade.as_ref().map(|grade| grade.score);
                score(a).cmp(&score(b))
            }),
        Column::new("", Width::Fixed(8), |row: &Row, ctx| {
            if row.excused {
                Line::styled("excused", ctx.theme.info)
            } else if row.awaits_tests {
                Line::styled("testing", ctx.theme.dim)
            } else if row.unscored && row.marked.is_empty() {
                Line::styled("no score", ctx.theme.warn)
            } else if labels::needs_grading(row) {
                // Grading has begun if some rubric criteria already have a score.
                let is_begun = !row.marked.is_empty();
                Line::styled(if is_begun { "started" } else { "to grade" }, ctx.theme.accent)
            } else {
                labels::posted(row.grade.as_ref(), ctx)
            }
        }),
    ];
    if is_on_paper {
        // Work on paper has no submissions, so drop the three columns that describe them.
        columns.drain(1..4);
    }
    columns
}
