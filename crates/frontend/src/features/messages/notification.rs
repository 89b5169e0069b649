//! Subcommands that list the user's notifications and mark them as read.

use std::collections::BTreeMap;

use clap::{Args, Subcommand};
use lectern_proto::v1;
use lectern_proto::v1::{EventKind, Notification, NotificationKind};
use serde_json::{Value, json};

use crate::features::json;
use crate::session::{Change, Query, Result, Session};
use crate::text;
use crate::text::format::rfc3339;
use crate::text::table::{cut, keep, spare};

/// List notifications and mark them as read.
#[derive(Subcommand, Debug)]
pub enum NotificationCommand {
    /// List notifications from the last four weeks, newest first.
    ///
    /// Notifications cover grades, answers, announcements, date changes, and work that you need to do or to grade.
    List {
        /// Only list unread notifications.
        #[arg(long)]
        unread: bool,
    },
    /// Mark some or all notifications as read.
    Read(ReadArgs),
}

/// The notifications to mark as read.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub struct ReadArgs {
    /// The notification ids, as shown in the list.
    pub ids: Vec<String>,
    /// Mark all notifications as read.
    #[arg(long)]
    pub all: bool,
}

/// Runs a notification subcommand.
pub async fn run(command: NotificationCommand, session: &Session) -> Result<()> {
    match command {
        NotificationCommand::List { unread } => list(unread, session).await,
        NotificationCommand::Read(ReadArgs { ids, all }) => {
            if all {
                MarkAllRead.apply(session).await?;
            } else {
                for (course, notification_ids) in group_by_course(fetch_unread(session).await?, &ids) {
                    session.call(mark_read(&course, notification_ids)).await?;
                }
            }
            let unread = fetch_unread(session).await?.len();
            session.show(json!({ "unread": unread }), || match unread {
                0 => "No unread notifications.".into(),
                unread => format!("{unread} unread."),
            })
        }
    }
}

/// Groups the given ids by course, because the server needs the course to mark a notification as read. Ids that aren't
/// in `unread` are dropped.
fn group_by_course(unread: Vec<Notification>, ids: &[String]) -> BTreeMap<String, Vec<String>> {
    let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for it in unread.into_iter().filter(|it| ids.contains(&it.id)) {
        groups.entry(it.course_slug).or_default().push(it.id);
    }
    groups
}

/// Returns the request that marks notifications as read. Without the course, the cluster would have to look for them in
/// all of the caller's courses.
pub fn mark_read(course: &str, notification_ids: Vec<String>) -> v1::MarkReadRequest {
    v1::MarkReadRequest { course: course.to_owned(), notification_ids, ..Default::default() }
}

/// Marks all notifications as read.
#[derive(Clone, Debug, PartialEq)]
pub struct MarkAllRead;

impl Change for MarkAllRead {
    type Output = ();

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let request = v1::MarkReadRequest { everything: true, ..Default::default() };
        while session.call(request.clone()).await?.still_unread > 0 {}
        Ok(())
    }
}

/// The caller's notifications, newest first.
#[derive(Clone, Debug, PartialEq)]
pub struct Notifications {
    /// Whether to leave out those that are read.
    pub unread_only: bool,
    /// The maximum number.
    pub limit: usize,
}

impl Query for Notifications {
    type Output = Vec<Notification>;
    const EVENTS: &[EventKind] = &[
        EventKind::Announcement,
        EventKind::Assignment,
        EventKind::Course,
        EventKind::ExtensionRequest,
        EventKind::Grade,
        EventKind::Grading,
        EventKind::Material,
        EventKind::Module,
        EventKind::ReadState,
        EventKind::Thread,
    ];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let request = v1::ListNotificationsRequest { unread_only: self.unread_only, ..Default::default() };
        session.list_at_most(self.limit, request).await
    }
}

async fn fetch_unread(session: &Session) -> Result<Vec<Notification>> {
    Notifications { unread_only: true, limit: usize::MAX }.run(session).await
}

async fn list(unread_only: bool, session: &Session) -> Result<()> {
    let all = Notifications { unread_only, limit: usize::MAX }.run(session).await?;
    let value = json::list("notifications", all.iter().map(notification_json).collect());
    session.show(value, || {
        let rows = all.iter().map(|it| {
            let new = if it.unread { "new" } else { "" };
            vec![
                new.into(),
                it.course_slug.clone(),
                it.title.clone(),
                summarize(it),
                text::time(it.at_ms),
                it.id.clone(),
            ]
        });
        let columns = [keep(""), keep("course"), cut("about"), keep("what"), spare("when"), spare("id")];
        let table =
            text::table(&columns, rows, if unread_only { "No unread notifications." } else { "No notifications." });
        [table].into_iter().chain(describe_restores(&all)).collect::<Vec<_>>().join("\n\n")
    })
}

/// Returns a paragraph for each notification of a restore.
pub fn describe_restores(notifications: &[Notification]) -> impl Iterator<Item = String> {
    notifications.iter().filter_map(|it| {
        let notice = describe_restore(it.restore.as_ref()?, text::time);
        Some(text::clean(&format!("{}: {notice}", it.course_slug)))
    })
}

/// Says what a restore has undone in a course.
pub fn describe_restore(notice: &v1::RestoreNotice, time: impl Fn(i64) -> String) -> String {
    let mut sentences = vec![format!(
        "The server was restored from a backup of {}. Everything since then is gone, including submissions, quiz \
         attempts, grades and messages.",
        time(notice.backup_at_ms)
    )];
    if !notice.quizzes.is_empty() {
        sentences.push(format!("Check these quizzes, which were open: {}.", notice.quizzes.join(", ")));
    }
    if !notice.deadlines.is_empty() {
        let moved_to = time(notice.moved_to_ms);
        sentences.push(format!("These deadlines moved to {moved_to}: {}.", notice.deadlines.join(", ")));
    }
    sentences.join(" ")
}

/// Summarises a notification in a few words, such as `graded 8 / 10`.
pub fn summarize(notification: &Notification) -> String {
    let count = |one: &str, many: &str| text::count(notification.count, one, many);
    match notification.kind() {
        NotificationKind::Announcement if !notification.assignment_slug.is_empty() => "correction".into(),
        NotificationKind::Announcement => "announced".into(),
        NotificationKind::Message => count("new message", "new messages"),
        NotificationKind::Grade => {
            let score = text::points(notification.score.unwrap_or(0));
            format!("graded {score} / {}", text::points(notification.points_possible))
        }
        NotificationKind::Extension if notification.accepted => "late work granted".into(),
        NotificationKind::Extension => "late work declined".into(),
        NotificationKind::TimeRequested => {
            format!("{} for an extension", count("request", "requests"))
        }
        NotificationKind::TimeDeclined => "extension declined".into(),
        NotificationKind::Dates => match upcoming_due_at_ms(notification) {
            Some(due) if notification.moved_by_outage => format!("now due {}, after an outage", text::time(due)),
            Some(due) => format!("now due {}", text::time(due)),
            None if notification.moved_by_outage => "closes later, after an outage".into(),
            None => "dates changed".into(),
        },
        NotificationKind::Grading => format!("you grade {}", count("student", "students")),
        NotificationKind::Assignment => "new assignment".into(),
        NotificationKind::Reminder => "reminder to submit".into(),
        NotificationKind::Starter => "starter files changed".into(),
        NotificationKind::Material => "new material".into(),
        NotificationKind::Deletion => match notification.due_at_ms {
            Some(at) => format!("students' work is deleted {}", text::time(at)),
            None => "students' work is deleted soon".into(),
        },
        NotificationKind::CheckFailed => {
            format!("{} got no score from the tests", count("submission", "submissions"))
        }
        NotificationKind::GradesCorrected => {
            format!("an upgrade corrected {}; see `gradebook final`", count("grade", "grades"))
        }
        NotificationKind::CheckerTotal => "the tests' points don't fit their total; see `test show`".into(),
        NotificationKind::RerunWaits => {
            format!("the new tests would lower {}; see `test rerun`", count("score", "scores"))
        }
        NotificationKind::Outage => {
            let outage = notification.outage.unwrap_or_default();
            let began = rfc3339(outage.started_at_ms);
            format!("{}; see `outage extend {} --began {began}`", describe_outage(&outage), notification.course_slug)
        }
        NotificationKind::Restored => {
            format!("data goes back to {}", text::time(notification.restore.as_ref().map_or(0, |it| it.backup_at_ms)))
        }
        NotificationKind::Unspecified => String::new(),
    }
}

/// Returns the due date of a notification about dates, unless it had already passed. The news is then usually another date.
pub fn upcoming_due_at_ms(notification: &Notification) -> Option<i64> {
    notification.due_at_ms.filter(|due_at_ms| *due_at_ms >= notification.at_ms)
}

/// Says what kept work from getting in, and for how long.
pub fn describe_outage(outage: &v1::Outage) -> String {
    let cause = if outage.disks_full { "files refused" } else { "server down" };
    format!("{cause} for {}", text::span((outage.ended_at_ms.abs_diff(outage.started_at_ms) / 1000).max(1)))
}

fn notification_json(notification: &Notification) -> Value {
    json!({
        "id": notification.id, "kind": json::enum_name(notification.kind().as_str_name(), "NOTIFICATION_KIND"), "course": notification.course_slug,
        "title": notification.title, "at": rfc3339(notification.at_ms), "unread": notification.unread, "count": notification.count,
        "thread": (notification.thread_number > 0).then_some(notification.thread_number), "announcement": json::string_or_null(&notification.announcement_id),
        "assignment": json::string_or_null(&notification.assignment_slug), "material": json::string_or_null(&notification.material_slug),
        "score": json::score(notification.score), "due_at": json::time(notification.due_at_ms),
        "accepted": (notification.kind() == NotificationKind::Extension).then_some(notification.accepted),
        "moved_by_outage": notification.moved_by_outage,
        "outage": notification.outage.map(|outage| json!({
            "began_at": rfc3339(outage.started_at_ms), "ended_at": rfc3339(outage.ended_at_ms), "disks_full": outage.disks_full,
        })),
        "restore": notification.restore.as_ref().map(|notice| json!({
            "backup_at": rfc3339(notice.backup_at_ms), "quizzes": notice.quizzes, "deadlines": notice.deadlines,
            "moved_to": rfc3339(notice.moved_to_ms),
        })),
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn groups_unread_ids_by_course() {
        let notification =
            |course: &str, id: &str| Notification { course_slug: course.into(), id: id.into(), ..Default::default() };
        let unread = vec![
            notification("cs101", "grade-1"),
            notification("hist1", "grade-2"),
            notification("art2", "grade-3"),
            notification("cs101", "grade-4"),
        ];
        let groups = group_by_course(unread, &["grade-4", "grade-1", "grade-2", "gone"].map(String::from));
        let groups: Vec<(&str, String)> = groups.iter().map(|(course, ids)| (&**course, ids.join(" "))).collect();
        assert_eq!(groups, [("cs101", "grade-1 grade-4".to_owned()), ("hist1", "grade-2".to_owned())]);
    }

    #[test]
    fn summarizes_notifications_by_kind() {
        let of = |kind: NotificationKind| Notification { kind: kind.into(), count: 1, ..Default::default() };
        let grade = Notification { score: Some(8 * POINT), points_possible: 10 * POINT, ..of(NotificationKind::Grade) };
        for (notification, summary) in [
            (grade, "graded 8 / 10"),
            (of(NotificationKind::Message), "1 new message"),
            (Notification { accepted: true, ..of(NotificationKind::Extension) }, "late work granted"),
            (of(NotificationKind::Dates), "dates changed"),
            (Notification { at_ms: 2, due_at_ms: Some(1), ..of(NotificationKind::Dates) }, "dates changed"),
            (Notification { count: 12, ..of(NotificationKind::Grading) }, "you grade 12 students"),
            (of(NotificationKind::Material), "new material"),
        ] {
            assert_eq!(summarize(&notification), summary);
        }
    }
}
