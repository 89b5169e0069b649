//! The `next` and `status` subcommands, which give the user an overview of their courses and deadlines.

use lectern_proto::v1;

use crate::features::checks::check;
use crate::features::json;
use crate::session::{Result, Session};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// Fetches the home view. The response includes the account's time zone, which is then used to show times.
pub async fn get(session: &Session) -> Result<v1::GetHomeResponse> {
    let home = session.call(v1::GetHomeRequest {}).await?;
    if let Some(user) = &home.user {
        session.use_time_zone_of(user);
    }
    Ok(home)
}

/// Prints the upcoming assignments.
pub async fn next(session: &Session) -> Result<()> {
    let home = get(session).await?;
    let value = json::list("due", home.due.iter().map(json::due).collect());
    session.show(value, || due_table(&home))
}

/// Prints the user's courses with their unread counts, the upcoming assignments and the latest grades.
pub async fn status(session: &Session) -> Result<()> {
    let home = get(session).await?;
    session.show(json::home(&home), || {
        let mut blocks = vec![courses_table(&home)];
        let student = v1::EnrollmentType::Student as u32;
        if home.courses.iter().any(|course| course.my_type == student) {
            blocks.push(due_table(&home));
        }
        if !home.grades.is_empty() {
            blocks.push(grades_table(&home));
        }
        blocks.join("\n\n")
    })
}

/// Returns the end of the time to earn back points, or else the item's due date, or else its closing date.
pub fn deadline(item: &v1::DueItem) -> Option<i64> {
    item.earn_back_until_ms.or(item.due_at_ms).or(item.lock_at_ms)
}

fn due_table(home: &v1::GetHomeResponse) -> String {
    let rows = home.due.iter().map(|item| {
        vec![
            format!("{}/{}", item.course_slug, item.assignment_slug),
            item.title.clone(),
            deadline(item).map_or_else(|| "no due date".into(), |due| text::relative_time(due, home.now_ms)),
            text::optional_time(deadline(item)),
            item_status(item, home.now_ms),
        ]
    });
    let columns = [keep("assignment"), cut("title"), keep("due"), spare("at"), keep("state")];
    text::table(&columns, rows, "Nothing is due.")
}

fn item_status(item: &v1::DueItem, now_ms: i64) -> String {
    match item {
        v1::DueItem { under_way: true, .. } => "in progress".into(),
        v1::DueItem { score: Some(score), .. } => {
            let offer = if item.earn_back_until_ms.is_some() { ", can resubmit" } else { "" };
            format!("graded {} / {}{offer}", text::points(*score), text::points(item.points_possible))
        }
        v1::DueItem { submitted: true, .. } => check::with_summary("submitted", item.test_summary()),
        v1::DueItem { late_work_waits: true, .. } => "late-work request pending".into(),
        v1::DueItem { missing: true, .. } => "missing".into(),
        v1::DueItem { uploading: true, .. } => "uploading".into(),
        v1::DueItem { unlock_at_ms: Some(unlock), .. } if *unlock > now_ms => {
            format!("opens {}", text::relative_time(*unlock, now_ms))
        }
        v1::DueItem { has_draft: true, .. } => "draft saved".into(),
        _ => "not started".into(),
    }
}

fn courses_table(home: &v1::GetHomeResponse) -> String {
    let rows = home.courses.iter().map(|course| {
        let counts = [
            (course.unread_announcements, "unread announcement", "unread announcements"),
            (course.unread_messages, "unread message", "unread messages"),
            (course.reviews_due, "topic to review", "topics to review"),
            (course.unread_notifications, "unread notification", "unread notifications"),
            (course.needs_grading, "to grade", "to grade"),
            (course.open_threads, "open question", "open questions"),
            (course.pending_extension_requests, "late-work request", "late-work requests"),
            (course.my_regrades, "regrade request for you", "regrade requests for you"),
        ];
        let counts = counts.iter().filter(|(count, ..)| *count > 0);
        let mut counts: Vec<String> = counts.map(|(count, one, many)| text::count(*count, one, many)).collect();
        if course.help_queues.iter().any(|queue| queue.open) {
            counts.insert(0, "help queue open".into());
        }
        vec![course.slug.clone(), course.title.clone(), if counts.is_empty() { "–".into() } else { counts.join(", ") }]
    });
    let closed = home.closed.iter().map(|course| {
        let why = match course.state() {
            v1::EnrollmentState::Invited => format!("invited; to accept: course accept {}", course.slug),
            _ => "your enrolment is inactive".into(),
        };
        vec![course.slug.clone(), course.title.clone(), why]
    });
    let rows = rows.chain(closed);
    text::table(&["course", "title", "new"], rows, crate::features::courses::course::NO_COURSES)
}

fn grades_table(home: &v1::GetHomeResponse) -> String {
    let rows = home.grades.iter().map(|grade| {
        vec![
            format!("{}/{}", grade.course_slug, grade.assignment_slug),
            grade.title.clone(),
            format!("{} / {}", text::points(grade.score), text::points(grade.points_possible)),
            text::time(grade.posted_at_ms),
        ]
    });
    text::table(&[keep("assignment"), cut("title"), keep("score"), spare("posted")], rows, "")
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn deadline_falls_back_to_closing_date() {
        let quiz = v1::DueItem { lock_at_ms: Some(2 * 3_600_000), ..v1::DueItem::default() };
        let home = v1::GetHomeResponse { due: vec![quiz, v1::DueItem::default()], ..v1::GetHomeResponse::default() };
        let table = due_table(&home);
        assert!(table.contains("in 2 hours") && table.contains("no due date"), "{table}");
    }

    #[test]
    fn describes_status_of_due_items() {
        let item = v1::DueItem { points_possible: 10 * POINT, ..v1::DueItem::default() };
        let status_of = |item: v1::DueItem| item_status(&item, 1_000);
        assert_eq!(status_of(v1::DueItem { submitted: true, score: Some(8 * POINT), ..item.clone() }), "graded 8 / 10");
        assert_eq!(status_of(v1::DueItem { submitted: true, ..item.clone() }), "submitted");
        let opens = |ms| v1::DueItem { unlock_at_ms: Some(ms), ..item.clone() };
        assert_eq!(status_of(opens(1_000 + 2 * 3_600_000)), "opens in 2 hours");
        assert_eq!(status_of(opens(999)), "not started");
        assert_eq!(status_of(item.clone()), "not started");
        assert_eq!(status_of(v1::DueItem { under_way: true, score: Some(8 * POINT), ..item.clone() }), "in progress");
    }
}
