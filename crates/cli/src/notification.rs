//! Notifications: what happened that concerns a person, and what they have not read.

use std::collections::BTreeMap;

use clap::{Args, Subcommand};
use lectern_proto::v1::{self, Notification, NotificationKind};
use serde_json::{Value, json};

use crate::format::rfc3339;
use crate::table::{cut, keep, spare};
use crate::{Result, Session, json, pages, text};

/// Notifications.
#[derive(Subcommand, Debug)]
pub enum NotificationCommand {
    /// List notifications of the last four weeks, latest first.
    ///
    /// They are about grades, answers, announcements, dates, and work to do or grade.
    List {
        /// Only what is unread.
        #[arg(long)]
        unread: bool,
    },
    /// Mark some notifications as read, or all.
    Read(ReadArgs),
}

/// The notifications to mark as read.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub struct ReadArgs {
    /// Their ids, as the list shows them.
    pub ids: Vec<String>,
    /// Everything that is unread.
    #[arg(long)]
    pub all: bool,
}

/// Runs one of the commands.
pub async fn run(command: NotificationCommand, session: &Session) -> Result<()> {
    match command {
        NotificationCommand::List { unread } => list(unread, session).await,
        NotificationCommand::Read(ReadArgs { ids, all }) => {
            if all {
                read_everything(session).await?;
            } else {
                for (course, notification_ids) in by_course(unread(session).await?, &ids) {
                    session.call(v1::MarkReadRequest { course, notification_ids, ..Default::default() }).await?;
                }
            }
            let unread = unread(session).await?.len();
            session.show(json!({ "unread": unread }), || match unread {
                0 => "Nothing is unread.".into(),
                unread => format!("{unread} unread."),
            })
        }
    }
}

/// Finds the `unread` notifications with these ids, by course: the server needs both.
fn by_course(unread: Vec<Notification>, ids: &[String]) -> BTreeMap<String, Vec<String>> {
    let mut named: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for it in unread.into_iter().filter(|it| ids.contains(&it.id)) {
        named.entry(it.course_slug).or_default().push(it.id);
    }
    named
}

/// Marks everything as read, in as many calls as needed.
pub async fn read_everything(session: &Session) -> Result<()> {
    loop {
        let marked = session.call(v1::MarkReadRequest { everything: true, ..Default::default() }).await?;
        if marked.still_unread == 0 {
            return Ok(());
        }
    }
}

async fn unread(session: &Session) -> Result<Vec<Notification>> {
    let request = |page_token| v1::ListNotificationsRequest { unread_only: true, page_token, ..Default::default() };
    pages::all(session, request).await
}

async fn list(unread_only: bool, session: &Session) -> Result<()> {
    let request = |page_token| v1::ListNotificationsRequest { unread_only, page_token, ..Default::default() };
    let all = pages::all(session, request).await?;
    let value = json::list("notifications", all.iter().map(notification_json).collect());
    session.show(value, || {
        let rows = all.iter().map(|it| {
            let new = if it.unread { "new" } else { "" };
            vec![new.into(), it.course_slug.clone(), it.title.clone(), words(it), text::time(it.at_ms), it.id.clone()]
        });
        let columns = [keep(""), keep("course"), cut("about"), keep("what"), spare("when"), spare("id")];
        text::table(&columns, rows, if unread_only { "Nothing is unread." } else { "No notifications." })
    })
}

/// Describes what happened in a few words: `graded 8 / 10`.
pub fn words(it: &Notification) -> String {
    match it.kind() {
        NotificationKind::Announcement => "announced".into(),
        NotificationKind::Message => text::count(it.count, "new message", "new messages"),
        NotificationKind::Grade => {
            format!("graded {} / {}", text::points(it.score.unwrap_or(0)), text::points(it.points_possible))
        }
        NotificationKind::Extension if it.accepted => "late work accepted".into(),
        NotificationKind::Extension => "late work declined".into(),
        NotificationKind::Dates => match it.due_at_ms {
            Some(due) => format!("due {} now", text::time(due)),
            None => "other dates now".into(),
        },
        NotificationKind::Grading => format!("you grade {}", text::count(it.count, "student", "students")),
        NotificationKind::Assignment => "new assignment".into(),
        NotificationKind::Material => "new material".into(),
        NotificationKind::Deletion => match it.due_at_ms {
            Some(at) => format!("students' work is deleted {}", text::time(at)),
            None => "students' work is deleted soon".into(),
        },
        NotificationKind::CheckFailed => {
            format!("{} could not be checked", text::count(it.count, "submission", "submissions"))
        }
        NotificationKind::CheckerTotal => "the tests exceed their total".into(),
        NotificationKind::Unspecified => String::new(),
    }
}

fn notification_json(it: &Notification) -> Value {
    let or_null = |text: &str| if text.is_empty() { Value::Null } else { text.into() };
    json!({
        "id": it.id, "kind": json::name(it.kind().as_str_name(), "NOTIFICATION_KIND"), "course": it.course_slug,
        "title": it.title, "at": rfc3339(it.at_ms), "unread": it.unread, "count": it.count,
        "thread": (it.thread_number > 0).then_some(it.thread_number), "announcement": or_null(&it.announcement_id),
        "assignment": or_null(&it.assignment_slug), "material": or_null(&it.material_slug),
        "score": json::score(it.score), "due_at": json::time(it.due_at_ms),
        "accepted": (it.kind() == NotificationKind::Extension).then_some(it.accepted),
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn what_was_read_is_looked_for_in_its_own_course_alone() {
        let it =
            |course: &str, id: &str| Notification { course_slug: course.into(), id: id.into(), ..Default::default() };
        let unread =
            vec![it("cs101", "grade-1"), it("hist1", "grade-2"), it("art2", "grade-3"), it("cs101", "grade-4")];
        let named = by_course(unread, &["grade-4", "grade-1", "grade-2", "gone"].map(String::from));
        let named: Vec<(&str, String)> = named.iter().map(|(course, ids)| (&**course, ids.join(" "))).collect();
        assert_eq!(named, [("cs101", "grade-1 grade-4".to_owned()), ("hist1", "grade-2".to_owned())]);
    }

    #[test]
    fn what_happened_is_said_in_a_few_words() {
        let it = |kind: NotificationKind| Notification { kind: kind.into(), count: 1, ..Default::default() };
        let grade = Notification { score: Some(8 * POINT), points_possible: 10 * POINT, ..it(NotificationKind::Grade) };
        assert_eq!(words(&grade), "graded 8 / 10");
        assert_eq!(words(&it(NotificationKind::Message)), "1 new message");
        assert_eq!(words(&Notification { accepted: true, ..it(NotificationKind::Extension) }), "late work accepted");
        assert_eq!(words(&it(NotificationKind::Dates)), "other dates now");
        assert_eq!(words(&Notification { count: 12, ..it(NotificationKind::Grading) }), "you grade 12 students");
        assert_eq!(words(&it(NotificationKind::Material)), "new material");
    }
}
