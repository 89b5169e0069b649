//! Home: what to do now and next, the courses, what is unread, the latest grades, and more about the selected one.

mod layout;
mod preview;
mod tables;
pub mod task;

use std::cell::Cell;
use std::collections::BTreeSet;

use crossterm::event::{MouseEvent, MouseEventKind};
use lectern_cli::home::until;
use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BOTTOM, DOWN, OPEN, REFRESH, Scope, TOP, UP};
use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::Change;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Cx, Screen, Tone};
use lectern_tui_kit::shared::calendar::{CALENDAR, CalendarScreen};
use lectern_tui_kit::shared::courses::{self, CourseRow};
use lectern_tui_kit::shared::notifications::{NEWS, News};
use lectern_tui_kit::shared::search::{SEARCH, SearchScreen};
use lectern_tui_kit::shared::talk::{Role, ThreadScreen};
use lectern_tui_kit::shared::{self, account};
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::preview::room;
use lectern_tui_kit::widgets::table::Table;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};

use crate::actions::{HOME_SCOPE, NEXT_SECTION, OUTBOX, PREVIOUS_SECTION, SIGN_OUT, SSH_KEYS};
use crate::effects::{Effect, Message, Read};
use crate::model::{AssignmentRef, Model};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::course::Course;
use crate::screens::grade::GradeScreen;
use crate::screens::keys::Keys;
use crate::screens::outbox::OutboxListing;
use crate::screens::quiz::sheet;
use crate::screens::quiz::view::timer_changes_at;
use tables::{courses_table, grades_table, news_table};
use task::Task;

/// The step that leads one section back.
const BACKWARDS: usize = Section::ALL.len() - 1;

/// A part of the home.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Section {
    Due,
    Courses,
    News,
    Grades,
}

impl Section {
    const ALL: [Self; 4] = [Self::Due, Self::Courses, Self::News, Self::Grades];

    fn title(self) -> &'static str {
        match self {
            Self::Due => "To do",
            Self::Courses => "Courses",
            Self::News => "Unread",
            Self::Grades => "Latest grades",
        }
    }
}

/// The home.
#[expect(clippy::struct_field_names, reason = "the home as the server tells it is one of its parts")]
pub struct Home {
    home: LiveQuery<v1::GetHomeResponse>,
    /// The time of the shown data, if it comes from this machine's disk.
    as_of: Option<i64>,
    due: Table<Task>,
    courses: Table<CourseRow>,
    /// Past courses are shown.
    past: bool,
    answering: account::Answering,
    news: Table<v1::UnreadItem>,
    grades: Table<v1::HomeGrade>,
    focus: Section,
    /// The last drawn area of each section.
    areas: Cell<[Rect; 4]>,
    /// There is room for a preview beside the sections.
    is_wide: Cell<bool>,
    /// Courses whose assignments were asked for, to be read in the preview.
    looked_up: BTreeSet<String>,
    /// Attempts at quizzes that are under way.
    running: task::Running,
    signing_out: RequestId,
}

impl Default for Home {
    fn default() -> Self {
        Self {
            home: LiveQuery::default(),
            as_of: None,
            due: task::table(),
            courses: courses_table(),
            past: false,
            answering: account::Answering::default(),
            news: news_table(),
            grades: grades_table(),
            focus: Section::Due,
            areas: Cell::default(),
            is_wide: Cell::default(),
            looked_up: BTreeSet::new(),
            running: task::Running::new(),
            signing_out: RequestId::default(),
        }
    }
}

impl Home {
    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.home.ask(cx, Effect::Home);
    }

    /// Shows what is known.
    fn arrange(&mut self, cx: &Cx<'_, Student>) {
        let home = self.home.value().cloned().unwrap_or_default();
        self.courses.set_rows(courses::rows(&home, self.past));
        self.due.set_rows(task::tasks(&home, cx.model, &self.running, cx.now_ms));
        self.news.set_rows(home.unread);
        self.grades.set_rows(home.grades);
        if !self.is_shown(self.focus) {
            self.go(1);
        }
    }

    /// Asks once for what the preview says of the selected work: the assignments of its course.
    fn look_up(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(task) = self.due.selected().filter(|_| self.focus == Section::Due && self.is_wide.get()) else {
            return;
        };
        let (place, course) = (task.place(), task.item.course_slug.clone());
        if cx.model.assignment(&place).is_none() && self.looked_up.insert(course.clone()) {
            cx.request(Effect::Read(Read::Assignments(course)));
        }
    }

    /// Asks how far the quizzes are whose time runs.
    fn look_at_quizzes(&self, cx: &mut Cx<'_, Student>) {
        let running = self.due.rows().iter().filter(|task| task.item.under_way && task.attempt.is_none());
        for task in running {
            cx.request(Effect::Read(Read::Quiz(task.place())));
        }
    }

    /// Returns what is unread has a section only while there is something.
    fn is_shown(&self, section: Section) -> bool {
        section != Section::News || !self.news.rows().is_empty()
    }

    fn count(&self, section: Section) -> usize {
        match section {
            Section::Due => self.due.rows().len(),
            Section::Courses => self.courses.rows().len(),
            Section::News => self.news.rows().len(),
            Section::Grades => self.grades.rows().len(),
        }
    }

    /// Goes so many sections further, around.
    fn go(&mut self, step: usize) {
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

    /// Moves in the focused section: from its last row on to the next section, from its first back to the one before.
    fn step(&mut self, action: &Action) {
        let (position, count) = match self.focus {
            Section::Due => (self.due.position(), self.due.shown_count()),
            Section::Courses => (self.courses.position(), self.courses.shown_count()),
            Section::News => (self.news.position(), self.news.shown_count()),
            Section::Grades => (self.grades.position(), self.grades.shown_count()),
        };
        match *action {
            DOWN if position + 1 >= count && self.focus != Section::Grades => {
                self.go(1);
                self.table().act(&TOP);
            }
            UP if position == 0 && self.focus != Section::Due => {
                self.go(BACKWARDS);
                self.table().act(&BOTTOM);
            }
            _ => drop(self.table().act(action)),
        }
    }

    fn table(&mut self) -> &mut dyn Part {
        match self.focus {
            Section::Due => &mut self.due,
            Section::Courses => &mut self.courses,
            Section::News => &mut self.news,
            Section::Grades => &mut self.grades,
        }
    }

    fn open(&mut self, cx: &mut Cx<'_, Student>) {
        match self.focus {
            Section::Due => {
                if let Some(task) = self.due.selected() {
                    cx.push(AssignmentScreen::new(task.place()));
                }
            }
            Section::Courses => {
                self.open_course(cx);
            }
            Section::News => {
                if let Some(item) = self.news.selected() {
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
        match self.courses.selected() {
            Some(CourseRow::Open(course)) => cx.push(Course::new(&course.slug)),
            Some(CourseRow::Past { .. }) => {
                self.past = !self.past;
                self.arrange(cx);
            }
            Some(row @ CourseRow::Closed(course)) => match row.invitation() {
                Some(invitation) => self.answering.ask(invitation, true, cx),
                None => cx
                    .toast(Tone::Plain, format!("Your enrolment in {} is inactive. Ask your instructor.", course.slug)),
            },
            None => {}
        }
    }

    /// The invitation that is selected.
    fn invitation(&self) -> Option<&v1::ClosedCourse> {
        self.courses.selected().filter(|_| self.focus == Section::Courses).and_then(CourseRow::invitation)
    }

    fn ask_to_sign_out(&mut self, cx: &mut Cx<'_, Student>) {
        let drafts = if lectern_cli::guest::is_on() {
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
        self.signing_out = cx.confirm(Confirm { question, consequence, yes: "sign out".into() });
    }

    fn arrived(&mut self, request: RequestId, home: Result<v1::GetHomeResponse, Failure>, cx: &mut Cx<'_, Student>) {
        // The time of an older answer would turn the clock back.
        let is_new = home.is_ok();
        if !self.home.finish(request, home) {
            return;
        }
        // Nobody moved yet: what is first now was not known when the home was kept.
        let is_untouched = is_new && self.as_of.is_some() && self.focus == Section::Due && self.due.position() == 0;
        if let Some(home) = self.home.value().filter(|_| is_new) {
            self.as_of = None;
            cx.set_cluster_time(home.now_ms);
            if let Some(user) = &home.user {
                cx.model.account.username.clone_from(&user.username);
            }
            cx.model.home = Some(home.clone());
        }
        self.arrange(cx);
        if is_untouched {
            self.due.act(&TOP);
            self.news.act(&TOP);
        }
        if is_new {
            self.look_up(cx);
            self.look_at_quizzes(cx);
        }
        if self.home.is_stale() {
            self.load(cx);
        }
    }

    /// The home that this machine kept is shown until the server answers.
    fn remembered(&mut self, home: v1::GetHomeResponse, cx: &mut Cx<'_, Student>) {
        if self.home.value().is_none() {
            self.as_of = Some(home.now_ms);
            cx.model.home = Some(home.clone());
            self.home.put(home);
            self.arrange(cx);
        }
    }

    fn view_section(&self, section: Section, area: Rect, framed: bool, canvas: &mut Canvas<'_>) {
        let focused = self.focus == section;
        let inner = if framed {
            canvas.pane(area, section.title(), focused)
        } else {
            let theme = canvas.look.theme;
            let style = if focused { theme.accent } else { theme.title };
            let count = Span::styled(format!("  {}", self.count(section)), theme.dim);
            canvas.line(area, Line::from(vec![Span::styled(section.title(), style), count]));
            Rect { y: area.y.saturating_add(1), height: area.height.saturating_sub(1), ..area }
        };
        match section {
            Section::Due => self.due.view(inner, canvas, focused),
            Section::Courses => self.courses.view(inner, canvas, focused),
            Section::News => self.news.view(inner, canvas, focused),
            Section::Grades => self.grades.view(inner, canvas, focused),
        }
    }

    /// Returns what a section fills: a frame, a heading, and no more rows than there are; or the sentence that there
    /// are none.
    fn rows(&self, section: Section) -> u16 {
        match self.count(section) {
            _ if !self.is_shown(section) => 0,
            0 => 4,
            count => u16::try_from(count).unwrap_or(u16::MAX).saturating_add(3),
        }
    }

    fn view_preview(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (width, look) = (room(area), canvas.look);
        let preview = match self.focus {
            Section::Due => self.due.selected().map(|task| preview::of_work(task, model, width, look)),
            Section::Courses => {
                let tasks = || self.due.rows().iter();
                self.courses.selected().map(|row| preview::of_course(row, tasks(), width, look))
            }
            Section::News => self.news.selected().map(|item| preview::of_unread(item, width, look)),
            Section::Grades => self.grades.selected().map(|grade| preview::of_grade(grade, width, look)),
        };
        if let Some(preview) = preview {
            preview.view(area, canvas);
        }
    }

    /// Says that what is shown was true then, and gives the room above that.
    fn view_age(&self, as_of: i64, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let (theme, time) = (canvas.look.theme, canvas.look.time(as_of));
        let (words, style) = if self.home.remote().failure().is_some() {
            (format!("As of {time}. The server does not answer. You can write drafts."), theme.warn)
        } else {
            (format!("As of {time}. Loading {}", canvas.look.glyphs.ellipsis), theme.dim)
        };
        canvas.line(Rect { y: area.bottom().saturating_sub(1), height: 1, ..area }, Line::styled(words, style));
        Rect { height: area.height.saturating_sub(1), ..area }
    }

    /// Says that work is queued, and gives the room above that.
    fn view_queued(model: &Model, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let words = match model.queued.len() {
            0 => return area,
            1 => "Work for 1 assignment is queued here, NOT submitted. Press o for the outbox.".to_owned(),
            count => format!("Work for {count} assignments is queued here, NOT submitted. Press o for the outbox."),
        };
        let last = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
        canvas.line(last, Line::styled(words, canvas.look.theme.bad));
        Rect { height: area.height.saturating_sub(1), ..area }
    }

    fn view_all(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let open = Section::ALL.iter().position(|section| *section == self.focus).unwrap_or(0);
        let layout = layout::divide(area, Section::ALL.map(|section| self.rows(section)), open, canvas.look);
        for (section, area) in Section::ALL.into_iter().zip(layout.sections) {
            if area.height > 0 {
                self.view_section(section, area, layout.framed, canvas);
            }
        }
        if let Some(area) = layout.preview {
            self.view_preview(model, area, canvas);
        }
        self.areas.set(layout.sections);
    }
}

impl Screen<Student> for Home {
    fn scope(&self) -> &'static Scope {
        &HOME_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "home".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == account::DECLINE && self.invitation().is_none()).then(|| "No invitation is selected.".into())
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        if account::enter(cx) {
            return;
        }
        self.home = LiveQuery::known(cx.model.home.clone());
        self.arrange(cx);
        if cx.model.home.is_none() {
            cx.request(Effect::LastHome { username: cx.model.account.username.clone() });
        }
        self.load(cx);
        cx.run(Effect::Follow);
        cx.run(Effect::SendQueued { username: cx.model.account.username.clone() });
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        self.running.clear();
        self.arrange(cx);
        self.load(cx);
    }

    fn model_changed(&mut self, cx: &mut Cx<'_, Student>) {
        self.arrange(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            OPEN => self.open(cx),
            REFRESH => self.load(cx),
            NEXT_SECTION => self.go(1),
            PREVIOUS_SECTION => self.go(BACKWARDS),
            DOWN | UP => {
                self.step(action);
                self.look_up(cx);
            }
            account::JOIN => cx.push(account::Join::default()),
            account::DECLINE => {
                if let Some(invitation) = self.invitation().cloned() {
                    self.answering.ask(&invitation, false, cx);
                }
            }
            account::TOKENS => cx.push(ListingScreen::new(account::Tokens::default())),
            SSH_KEYS => cx.push(ListingScreen::new(Keys::default())),
            NEWS => cx.push(ListingScreen::new(News::default())),
            SEARCH => cx.push(SearchScreen::new("")),
            CALENDAR => cx.push(CalendarScreen::default()),
            OUTBOX => cx.push(ListingScreen::new(OutboxListing::new(&cx.model.account.username))),
            account::CHANGE_PASSWORD => cx.push(account::NewPassword::default()),
            account::TIME_ZONE => cx.push(account::Zone::new(cx.model.home.as_ref())),
            SIGN_OUT => self.ask_to_sign_out(cx),
            _ => return self.table().act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        // Only where keys go to: a filter that was begun in another section waits for its section.
        Some(match self.focus {
            Section::Due => &self.due,
            Section::Courses => &self.courses,
            Section::News => &self.news,
            Section::Grades => &self.grades,
        })
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(self.table())
    }

    fn mouse(&mut self, event: MouseEvent, cx: &mut Cx<'_, Student>) {
        let at = Position::new(event.column, event.row);
        let hit = self.areas.get().iter().position(|area| area.contains(at));
        let Some(section) = hit.map(|at| Section::ALL[at]) else { return };
        // The first click into a section gives it the keyboard; only a click on the selected row opens.
        let had_focus = section == self.focus;
        if had_focus || matches!(event.kind, MouseEventKind::Down(_)) {
            self.focus = section;
            let outcome = self.table().mouse(event);
            if had_focus {
                self.used(outcome, cx);
            }
        }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::Home(home) => self.arrived(request, home, cx),
            Message::LastHome(Some(home)) => self.remembered(*home, cx),
            // Without them the preview says less.
            Message::Assignments(Ok(found)) => {
                if let Some(first) = found.first() {
                    cx.model.assignments.insert(first.course_slug.clone(), found);
                }
            }
            Message::Quiz(Ok(found)) => {
                let quiz = found.quiz.unwrap_or_default();
                let running = found.attempts.into_iter().find(sheet::is_open);
                self.running.extend(running.map(|it| (AssignmentRef::new(&quiz.course_slug, &quiz.slug), it)));
                self.arrange(cx);
            }
            Message::Shared(shared::Message::Account(account::Message::Left(left))) => match left {
                Ok(()) => {
                    cx.run(Effect::ForgetHome { username: cx.model.account.username.clone() });
                    account::left(cx);
                }
                Err(failure) => cx.toast(Tone::Bad, format!("Not signed out: {}", placeholders::sentence(&failure))),
            },
            Message::Shared(shared::Message::Account(account::Message::Answered(answer))) => {
                if self.answering.finish(request, answer, cx) {
                    self.load(cx);
                }
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if request == self.signing_out {
            cx.share(shared::Effect::Account(account::Effect::SignOut));
        }
        self.answering.confirmed(request, cx);
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, Student>) {
        let kind = if let WatchItem::Event(event) = change { Some(event.kind()) } else { None };
        if kind.is_none_or(|kind| kind == v1::EventKind::Assignment) {
            self.looked_up.clear();
        }
        if kind != Some(v1::EventKind::Audit) {
            self.load(cx);
        }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        let tasks = self.due.rows().iter();
        let dates = tasks.clone().filter_map(|task| until(&task.item));
        let ends = tasks.filter_map(|task| task.attempt.as_ref()?.ends_at_ms);
        let dates = dates.map(|due| text::distance_changes_at(due, now_ms));
        dates.chain(ends.map(|end| timer_changes_at(end, now_ms))).min()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.is_wide.set(layout::is_wide(area, canvas.look));
        let area = Self::view_queued(model, area, canvas);
        let room = match self.as_of {
            Some(as_of) => Some(self.view_age(as_of, area, canvas)),
            None => placeholders::room(self.home.remote(), "your courses", area, canvas),
        };
        if let Some(area) = room {
            self.view_all(model, area, canvas);
        }
    }
}

/// A thread, a grade or an assignment opens itself, an announcement or a material the list it stands in.
fn open_unread(item: &v1::UnreadItem, cx: &mut Cx<'_, Student>) {
    let place = AssignmentRef::new(&item.course_slug, &item.assignment_slug);
    match item.kind() {
        v1::NotificationKind::Grade => return cx.push(GradeScreen::new(place)),
        v1::NotificationKind::Dates | v1::NotificationKind::Extension | v1::NotificationKind::Assignment => {
            return cx.push(AssignmentScreen::new(place));
        }
        v1::NotificationKind::Material => return cx.push(Course::materials(&item.course_slug)),
        _ if item.thread_number == 0 => return cx.push(Course::announcements(&item.course_slug)),
        _ => {}
    }
    let thread = v1::Thread {
        course_slug: item.course_slug.clone(),
        number: item.thread_number,
        title: item.title.clone(),
        ..Default::default()
    };
    cx.push(ThreadScreen::new(thread, None, Role::Student));
}
