//! The home screen's list of the user's pending tasks, across all courses.

use lectern_frontend::features::messages::help_queue::waiting;
use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::notifications::open_restore;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::{Line, Span};

use crate::app::{Cx, Model, open};
use crate::assignments::assignment::reference;
use crate::autograding::trial;
use crate::deadlines::outages::extending::ExtendScreen;
use crate::grading::marking::queue::QueueScreen;
use crate::messages::help_queue::screen::queue::HelpQueueScreen;
use crate::requests::Counts;
use crate::requests::screen::Filter;
use crate::ui::detail::DetailScreen;
use crate::ui::roles;

/// The user is reminded to publish an assignment if it is due within this time.
const PUBLISH_WITHIN_MS: i64 = 7 * 24 * 3_600_000;
/// Short labels are padded to this width, so that the titles after them line up.
const LABEL_WIDTH: usize = 11;

/// Something that the user needs to do, such as grading work or deciding requests.
#[derive(Clone, Debug, PartialEq)]
pub struct Task {
    pub course: String,
    pub assignment: Option<v1::Assignment>,
    kind: Kind,
    count: u32,
    /// The kinds of the requests in a task about requests.
    requests: Counts,
    /// The notification behind a task about an outage.
    notice: Option<v1::Notification>,
}

/// The kinds of tasks, in display order. Outages, requests and questions come first, because students are waiting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Restore,
    Outage,
    HeldStarter,
    HelpQueue,
    Requests,
    Threads,
    Grade,
    Post,
    Publish,
}

impl Task {
    /// Returns true if the user's role lets them finish the task.
    pub fn is_allowed(&self, model: &Model) -> bool {
        let role = match self.kind {
            Kind::Outage => roles::senders_of::<v1::ExtendForOutageRequest>,
            Kind::Post => roles::senders_of::<v1::PostGradesRequest>,
            Kind::HeldStarter | Kind::Publish => roles::assignment_editors,
            Kind::Restore | Kind::HelpQueue | Kind::Requests | Kind::Threads | Kind::Grade => return true,
        };
        let assignment = self.assignment.as_ref().map_or("", |it| &it.slug);
        role(&Selection::of_course(&self.course).with_assignment(assignment), model).is_none()
    }

    /// Returns the id of the notification that must be marked as read to dismiss the task, if it can be dismissed.
    pub fn notification_id(&self) -> Option<&str> {
        self.notice.as_ref().map(|notice| &*notice.id)
    }

    fn outage(&self) -> Option<v1::Outage> {
        self.notice.as_ref()?.outage
    }

    fn label(&self) -> String {
        match self.kind {
            Kind::Outage if self.outage().is_some_and(|outage| outage.disks_full) => "full disks".into(),
            Kind::Outage => "outage".into(),
            Kind::Restore => "restored from a backup".into(),
            Kind::HeldStarter => "starter held".into(),
            Kind::HelpQueue => format!("{} waiting for help", self.count),
            Kind::Requests => self.requests.label(),
            Kind::Threads => text::count(self.count, "open thread"),
            Kind::Grade => format!("{} to grade", self.count),
            Kind::Post => format!("{} to post", self.count),
            Kind::Publish => "not published".into(),
        }
    }

    pub fn key(&self) -> String {
        let subject = self.notification_id().or(self.assignment.as_ref().map(|it| &*it.slug));
        format!("{}/{}/{:?}", self.course, subject.unwrap_or_default(), self.kind)
    }

    /// Opens the screen where the user can do the task, such as the grading queue.
    pub fn open(&self, cx: &mut Cx<'_>) {
        let course = &self.course;
        if let Some(v1::Notification { id, restore: Some(notice), .. }) = &self.notice {
            return open_restore(course, id, notice, cx);
        }
        if let Some(outage) = self.outage() {
            return cx.push(ExtendScreen::new(course, outage));
        }
        match (self.kind, self.assignment.clone()) {
            (Kind::HelpQueue, _) => cx.push(HelpQueueScreen::new(course)),
            (Kind::Requests, _) => open::requests(course, Filter::YOURS, cx),
            (Kind::Threads, _) => open::unanswered_threads(course, cx),
            (Kind::HeldStarter, Some(assignment)) => {
                let hw = reference(&assignment);
                cx.push(DetailScreen::new(
                    "Starter code held back",
                    vec![("Of", hw.to_string())],
                    trial::held_remedy(&hw),
                ));
            }
            (Kind::Grade, Some(assignment)) => cx.push(QueueScreen::new(assignment).ungraded_only()),
            (Kind::Post, Some(assignment)) => cx.push(QueueScreen::new(assignment).unposted_only()),
            _ => open::course(course, cx),
        }
    }
}

/// Returns a course's tasks. Until the course's assignments are loaded, all of its ungraded work is combined into a
/// single task. `requests` are those that wait for the user.
pub fn of_course(
    course: &v1::HomeCourse,
    assignments: Option<&[v1::Assignment]>,
    requests: Counts,
    now_ms: i64,
) -> Vec<Task> {
    let mut tasks: Vec<Task> = course.outages.iter().map(|notice| of_outage(notice, assignments)).collect();
    let mut add = |kind: Kind, count: u32, assignment: Option<&v1::Assignment>| {
        if count > 0 {
            tasks.push(Task {
                course: course.slug.clone(),
                assignment: assignment.cloned(),
                kind,
                count,
                requests,
                notice: None,
            });
        }
    };
    add(Kind::HelpQueue, waiting(&course.help_queues), None);
    add(Kind::Requests, requests.total(), None);
    add(Kind::Threads, course.open_threads, None);
    add(Kind::Grade, if assignments.is_none() { course.needs_grading } else { 0 }, None);
    for assignment in assignments.unwrap_or_default() {
        let Some(settings) = &assignment.settings else { continue };
        let counts = assignment.counts.unwrap_or_default();
        let due_in_ms = settings.due_at_ms.map(|due| due - now_ms);
        add(Kind::HeldStarter, u32::from(assignment.starter_held), Some(assignment));
        if !settings.published {
            let is_near = due_in_ms.is_some_and(|ms| (0..=PUBLISH_WITHIN_MS).contains(&ms));
            add(Kind::Publish, u32::from(is_near), Some(assignment));
        } else if counts.needs_grading > 0 {
            add(Kind::Grade, counts.needs_grading, Some(assignment));
        } else if due_in_ms.is_none_or(|ms| ms < 0) {
            add(Kind::Post, counts.graded.saturating_sub(counts.posted), Some(assignment));
        }
    }
    tasks.sort_by_key(|task| task.kind);
    tasks
}

fn of_outage(notice: &v1::Notification, assignments: Option<&[v1::Assignment]>) -> Task {
    Task {
        course: notice.course_slug.clone(),
        assignment: assignments.unwrap_or_default().iter().find(|it| it.slug == notice.assignment_slug).cloned(),
        kind: if notice.restore.is_some() { Kind::Restore } else { Kind::Outage },
        count: notice.count,
        requests: Counts::default(),
        notice: Some(notice.clone()),
    }
}

pub fn table() -> Table<Task> {
    let line = |task: &Task, ctx: &RenderContext| {
        let style = if task.kind < Kind::Grade { ctx.theme.warn } else { ctx.theme.accent };
        let mut spans = match task.assignment.as_ref().and_then(|it| it.settings.as_ref()) {
            Some(settings) => vec![
                Span::styled(format!("{:<LABEL_WIDTH$}  ", task.label()), style),
                Span::raw(settings.title.clone()),
            ],
            None => vec![Span::styled(task.label(), style)],
        };
        if task.kind == Kind::Outage && task.assignment.is_some() && task.count > 1 {
            spans.push(Span::raw(format!(" and {} more", task.count - 1)));
        }
        spans.push(Span::styled(format!(" in {}", task.course), ctx.theme.dim));
        Line::from(spans)
    };
    let columns = vec![Column::new("task", Width::Fill(1), line)];
    Table::new(columns, Task::key, "Nothing needs your attention.").without_headings()
}
