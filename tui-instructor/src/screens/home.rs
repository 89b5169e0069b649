//! The home screen, which lists the user's courses and the pending work in each.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope};
use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::program::{Change, concerns};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Confirm, Screen, Tone};
use lectern_tui_kit::shared::calendar::{CALENDAR, CalendarScreen};
use lectern_tui_kit::shared::courses::{self, CourseRow};
use lectern_tui_kit::shared::notifications::{NOTIFICATIONS, NotificationList};
use lectern_tui_kit::shared::search::{SEARCH, SearchScreen};
use lectern_tui_kit::shared::{self, account};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::accounts::Accounts;
use super::audit::Audit;
use super::course::{CourseScreen, Section};
use super::course_form;
use super::courses::Courses;
use super::listing::screen_of;
use super::regrades::Regrades;
use super::waiting::WorkToGrade;
use super::words;
use crate::actions::{
    self, ACCOUNTS, ALL_AUDIT, ALL_COURSES, COPY_COURSE, DELETE_COURSE, NEW_COURSE, REGRADES, REQUESTS, SIGN_OUT,
    THREADS, WAITING,
};
use crate::effects::{Effect, Message, Read};
use crate::model::Model;
use crate::program::{Cx, Instructor};

/// The maximum number of courses whose assignments are prefetched at a time.
const MAX_PREFETCHED_COURSES: usize = 10;

/// The course list, which is the program's first screen.
pub struct HomeScreen {
    list: List<CourseRow, v1::GetHomeResponse>,
    /// Whether past courses are shown. Shared with the closure that builds the rows.
    show_past: Rc<Cell<bool>>,
    invitation_reply: account::InvitationPrompt,
    sign_out_dialog: RequestId,
    sign_out_request: RequestId,
    /// The course slug of each assignment prefetch that is in flight.
    prefetches: BTreeMap<RequestId, String>,
}

impl Default for HomeScreen {
    fn default() -> Self {
        let table = Table::new(
            columns(),
            |row: &CourseRow| row.slug().to_owned(),
            "No courses yet. Ask an administrator or an instructor to add you.",
        );
        let show_past = Rc::new(Cell::new(false));
        let shared_show_past = Rc::clone(&show_past);
        Self {
            list: List::with_rows(table, "your courses", move |home: &v1::GetHomeResponse| {
                courses::rows(home, shared_show_past.get())
            }),
            show_past,
            invitation_reply: account::InvitationPrompt::default(),
            sign_out_dialog: RequestId::default(),
            sign_out_request: RequestId::default(),
            prefetches: BTreeMap::new(),
        }
    }
}

impl HomeScreen {
    fn load(&mut self, cx: &mut Cx<'_>) {
        self.list.ask(cx, Effect::Read(Read::Home));
    }

    /// Prefetches each course's assignments unless they are already cached, so that the user can jump to an assignment
    /// by name.
    fn prefetch_assignments(&mut self, cx: &mut Cx<'_>) {
        let home = cx.model.cache.home.iter().flat_map(|home| &home.courses);
        let needs_fetch = |slug: &&String| {
            !cx.model.cache.assignments.contains_key(*slug) && !self.prefetches.values().any(|pending| pending == *slug)
        };
        let to_fetch: Vec<String> =
            home.map(|course| &course.slug).filter(needs_fetch).take(MAX_PREFETCHED_COURSES).cloned().collect();
        for course in to_fetch {
            let request = cx.request(Effect::Read(Read::Assignments(course.clone())));
            self.prefetches.insert(request, course);
        }
    }

    fn open(&mut self, section: Section, cx: &mut Cx<'_>) {
        match self.list.selected() {
            Some(CourseRow::Open(course)) => cx.push(CourseScreen::new(&course.slug, section)),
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

    fn selected_invitation(&self) -> Option<&v1::ClosedCourse> {
        self.list.selected().and_then(CourseRow::invitation)
    }

    fn open_work_to_grade(&self, cx: &mut Cx<'_>) {
        // Wait until the courses are loaded. Otherwise the list of work to grade would be empty, and wrongly suggest
        // that nothing needs grading.
        let Some(home) = self.list.value() else {
            return cx.toast(Tone::Plain, "Your courses are not loaded yet.");
        };
        let courses = home.courses.iter().map(|course| course.slug.clone()).collect();
        cx.push(screen_of(WorkToGrade { courses }));
    }

    /// Returns a summary of the work that needs the user's attention, totalled over all courses.
    fn summary_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let Some(home) = self.list.value() else { return Vec::new() };
        let theme = ctx.theme;
        let sum = |count: fn(&v1::HomeCourse) -> u32| home.courses.iter().map(count).sum::<u32>();
        let facts = [
            (sum(|course| course.needs_grading), "submission", "to grade", theme.accent),
            (sum(|course| course.open_threads), "open thread", "", theme.warn),
            (sum(|course| course.pending_extension_requests), "late-work request", "", theme.warn),
            (sum(|course| course.my_regrades), "regrade", "", theme.accent),
        ];
        let mut lines = ctx.facts(
            facts.into_iter().filter(|(number, ..)| *number > 0).map(|(number, noun, rest, style)| {
                let label = format!("{} {rest}", text::count(number, noun));
                Span::styled(label.trim_end().to_owned(), style)
            }),
            width,
        );
        if lines.is_empty() {
            lines.push(Line::styled("Nothing needs your attention.", theme.good));
        }
        lines
    }
}

impl Screen<Instructor> for HomeScreen {
    fn scope(&self) -> &'static Scope {
        &actions::HOME_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "home".into()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let rights = model.rights();
        match *action {
            ALL_COURSES | ACCOUNTS | ALL_AUDIT if !rights.admin => Some("Only administrators can open this.".into()),
            NEW_COURSE | COPY_COURSE if !rights.admin && !rights.course_creator => {
                Some("Your account may not create courses. Ask an administrator.".into())
            }
            // Don't sign out while the grading session has unsaved work.
            SIGN_OUT if model.grading.typed_count() > 0 => {
                let grades = text::count(model.grading.typed_count() as u64, "grade");
                Some(format!("{grades} not saved. Save them first, or undo them with u."))
            }
            SIGN_OUT if model.grading.saving_count() > 0 => {
                Some("Grades are still being saved. Try again in a moment.".into())
            }
            SIGN_OUT if model.grading.pending_comments.unsaved_count() > 0 => {
                let comments = text::count(model.grading.pending_comments.unsaved_count() as u64, "comment");
                Some(format!("{comments} on lines not saved. Try again in a moment, or delete them."))
            }
            OPEN if self.list.selected().is_none() => Some("No course is selected.".into()),
            THREADS | REQUESTS | REGRADES | COPY_COURSE | DELETE_COURSE if self.selected_course().is_none() => {
                Some("Select a course that you can open.".into())
            }
            account::DECLINE if self.selected_invitation().is_none() => Some("No invitation is selected.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        if account::require_sign_in(cx) {
            return;
        }
        self.list.set_cached(cx.model.cache.home.clone());
        cx.run(Effect::Read(Read::Me));
        self.load(cx);
        cx.run(Effect::Follow);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => self.open(Section::Assignments, cx),
            THREADS => self.open(Section::Threads, cx),
            REQUESTS => self.open(Section::Requests, cx),
            REGRADES => {
                if let Some(course) = self.course_for_regrades() {
                    cx.push(screen_of(Regrades::new(&course.slug)));
                }
            }
            WAITING => self.open_work_to_grade(cx),
            ALL_COURSES => cx.push(screen_of(Courses)),
            ACCOUNTS => cx.push(screen_of(Accounts)),
            ALL_AUDIT => cx.push(screen_of(Audit { course: String::new() })),
            NEW_COURSE => cx.push(course_form::create()),
            account::DECLINE => {
                if let Some(invitation) = self.selected_invitation().cloned() {
                    self.invitation_reply.ask(&invitation, false, cx);
                }
            }
            account::TOKENS => cx.push(ListingScreen::new(account::Tokens::default())),
            NOTIFICATIONS => cx.push(ListingScreen::new(NotificationList::default())),
            SEARCH => cx.push(SearchScreen::new("")),
            CALENDAR => cx.push(CalendarScreen::default()),
            COPY_COURSE => {
                if let Some(course) = self.selected_course() {
                    cx.push(course_form::copy(&course.slug, &course.title));
                }
            }
            DELETE_COURSE => {
                if let Some(course) = self.selected_course() {
                    cx.push(course_form::deletion(&course.slug, &course.title));
                }
            }
            account::CHANGE_PASSWORD => cx.push(account::NewPassword::default()),
            account::TIME_ZONE => cx.push(account::Zone::new(self.list.value())),
            SIGN_OUT => {
                self.sign_out_dialog = cx.confirm(Confirm {
                    question: "Sign out?".into(),
                    consequence: "You need your password to sign in again.".into(),
                    yes: "sign out".into(),
                });
            }
            REFRESH => {
                // Reload the account too, since its permissions may have changed.
                cx.run(Effect::Read(Read::Me));
                self.load(cx);
            }
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.list)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Home(result) => {
                if let Some(home) = self.list.finish(request, result) {
                    cx.set_cluster_time(home.now_ms);
                    cx.model.cache.home = Some(home.clone());
                    self.prefetch_assignments(cx);
                }
                if self.list.is_stale() {
                    self.load(cx);
                }
            }
            Message::Assignments(result) => {
                if let (Some(course), Ok(assignments)) = (self.prefetches.remove(&request), result) {
                    cx.model.cache.assignments.insert(course, assignments);
                }
            }
            Message::Shared(shared::Message::Account(account::Message::SignOutFinished(result)))
                if request == self.sign_out_request =>
            {
                match result {
                    Ok(()) => {
                        cx.model.clear_user_data();
                        account::finish_sign_out(cx);
                    }
                    Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
                }
            }
            Message::Shared(shared::Message::Account(account::Message::InvitationAnswered(answer))) => {
                if self.invitation_reply.finish(request, answer, cx) {
                    self.load(cx);
                }
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        if request == self.sign_out_dialog {
            self.sign_out_request = cx.request_shared(shared::Effect::Account(account::Effect::SignOut));
        }
        self.invitation_reply.confirmed(request, cx);
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_>) {
        use v1::EventKind::{
            Account, Announcement, Assignment, Course, Enrollment, ExtensionRequest, Grade, Grading, ReadState,
            Submission, Thread,
        };
        if concerns(change, None, &[Account]) {
            cx.run(Effect::Read(Read::Me));
        }
        let work = [Assignment, ExtensionRequest, Grade, Grading, Submission];
        let kinds = [&work[..], &[Announcement, Course, Enrollment, ReadState, Thread]].concat();
        if concerns(change, None, &kinds) {
            self.load(cx);
        }
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Courses", true);
        let Some(content) = self.list.view_status(inner, canvas) else { return };
        let below = canvas.header(content, self.summary_lines(content.width, canvas.ctx));
        let rights = model.rights();
        let empty_message = match (rights.admin, rights.course_creator) {
            (true, _) => {
                "You are enrolled in no course. Press L for all courses, A for accounts, U for the audit trail."
            }
            (false, true) => "No courses yet. Press a to create one.",
            (false, false) => "",
        };
        if self.list.table().rows().is_empty() && !empty_message.is_empty() {
            return canvas.lines(below, text::wrapped(empty_message, below.width, canvas.ctx.theme.dim));
        }
        self.list.table().view(below, canvas, true);
    }
}

fn columns() -> Vec<Column<CourseRow>> {
    let count = |get_count: fn(&v1::HomeCourse) -> u32| {
        move |row: &CourseRow, ctx: &RenderContext| {
            row.course().map_or_else(Line::default, |course| words::count(get_count(course), ctx))
        }
    };
    let needs_grading = |row: &CourseRow| row.course().map_or(0, |course| course.needs_grading);
    vec![
        Column::new("course", Width::Fixed(10), |row: &CourseRow, _| Line::raw(row.name().to_owned()))
            .sorted_by(|a, b| a.slug().cmp(b.slug())),
        Column::new("title", Width::Fill(1), |row: &CourseRow, ctx| {
            words::title_with_note(&row.title(), row.note(), ctx)
        })
        .min_width(24)
        .sorted_by(|a, b| a.title().cmp(&b.title())),
        Column::new("you are", Width::Fixed(10), your_role).drop_order(3),
        Column::new("to grade", Width::Fixed(8), count(|course| course.needs_grading))
            .right()
            .sorted_by(move |a, b| needs_grading(a).cmp(&needs_grading(b))),
        Column::new("threads", Width::Fixed(7), count(|course| course.open_threads)).right().drop_order(1),
        Column::new("requests", Width::Fixed(8), count(|course| course.pending_extension_requests))
            .right()
            .drop_order(2),
        Column::new("regrades", Width::Fixed(8), count(|course| course.open_regrades)).right().drop_order(5),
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
    Line::styled(words::role(kind.unwrap_or_default()), ctx.theme.dim)
}
