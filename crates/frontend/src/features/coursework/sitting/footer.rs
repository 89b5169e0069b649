//! The time left and the corrections, which a student's programs print after every command during an exam.
//!
//! The footer goes to standard error, is left out with `--json`, and never changes a command's result.

use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Duration;

use lectern_client::Link;
use lectern_proto::v1;

use super::announcements::{self, Announcements, LatestAnnouncements};
use super::{Sitting, SittingStatus, Status, save, saved};
use crate::features::courses::home;
use crate::features::coursework::timed;
use crate::session::args::{AssignmentRef, GlobalArgs};
use crate::session::{Query as _, Result, Session, guest, output};
use crate::text;

/// How long a finished command waits for the server, before it falls back on what this machine knows.
const TIMEOUT: Duration = Duration::from_secs(2);
/// How long after its last known end a sitting may still run, because an outage gives the lost time back.
const MAX_OUTAGE_MS: i64 = 3 * 3_600_000;
const MAX_ANNOUNCEMENTS: usize = 3;
const MAX_BODY_LINES: usize = 4;

/// Runs a student's command like [`crate::session::run`], and prints the footer below its result or error.
pub fn run_with_footer(global: &GlobalArgs, command: impl AsyncFnOnce(&Session) -> Result<()>) -> ExitCode {
    let mut footer = Vec::new();
    let slot = &mut footer;
    let code = crate::session::run(
        (),
        |()| global.clone(),
        move |(), session: Session| async move {
            let result = command(&session).await;
            if !session.is_json() && session.client().has_token() {
                *slot = Box::pin(read(&session)).await;
            }
            result
        },
    );

    for block in footer {
        output::note(&format!("\n{block}"));
    }
    code
}

/// Returns a block of text for each running exam. Calls the server only if the command has just reached it.
async fn read(session: &Session) -> Vec<String> {
    let link = session.client().link().borrow().clone();
    if matches!(link, Link::Up { .. })
        && let Ok(Ok(footer)) = tokio::time::timeout(TIMEOUT, read_from_server(session)).await
    {
        return footer;
    }

    let is_outage = matches!(link, Link::Retrying { .. } | Link::Down { .. });
    let now_ms = text::now_ms();
    let mut footer = Vec::new();
    for sitting in saved(session).await {
        if sitting.awaits_end(if is_outage { now_ms - MAX_OUTAGE_MS } else { now_ms }) {
            continue;
        }
        let announcements = Announcements::saved(&sitting.course, session).await;
        let mut block = describe(&sitting, &announcements, now_ms);
        if is_outage {
            block.push('\n');
            block.push_str(outage_advice(&sitting));
        }
        footer.push(block);
    }
    footer
}

async fn read_from_server(session: &Session) -> Result<Vec<String>> {
    let due = home::get(session).await?.due;
    let listed =
        due.iter().filter(|it| it.under_way).map(|it| AssignmentRef::new(&it.course_slug, &it.assignment_slug));
    // The home lists only the work that is due soonest.
    let known = saved(session).await;
    let names: BTreeSet<_> = listed.chain(known.iter().map(Sitting::name)).collect();

    let mut footer = Vec::new();
    for name in names {
        let may_be_quiz = known.iter().all(|it| it.is_quiz || it.name() != name);
        let status = match read_status(&name, may_be_quiz, session).await {
            Ok(status) => status,
            Err(error) if error.is_transient() => return Err(error),
            // The assignment is gone, or the student has left the course.
            Err(_) => {
                save(&name, None, session).await;
                continue;
            }
        };
        if let Some(sitting) = status.sitting.filter(|it| it.is_pressing) {
            let announcements = LatestAnnouncements(name.course).run(session).await?;
            footer.push(describe(&sitting, &announcements, status.now_ms));
        }
    }
    Ok(footer)
}

async fn read_status(name: &AssignmentRef, may_be_quiz: bool, session: &Session) -> Result<Status> {
    if may_be_quiz {
        match Status::read_quiz(name, session).await {
            // It may be a timed assignment that this machine hasn't seen running.
            Err(error) if !error.is_transient() => {}
            result => return result,
        }
    }
    SittingStatus(name.clone()).run(session).await
}

fn outage_advice(sitting: &Sitting) -> &'static str {
    if sitting.is_quiz {
        "The server doesn't answer. Tell the staff, and repeat the command until it works."
    } else {
        "The server doesn't answer. Tell the staff, keep working, and submit again until you get a receipt."
    }
}

fn describe(sitting: &Sitting, announcements: &Announcements, now_ms: i64) -> String {
    let time = match sitting.ends_at_ms {
        None => "Your exam is running, with no time limit.".into(),
        Some(_) if sitting.awaits_end(now_ms) => "Your time is up, unless the server was down.".into(),
        Some(end_ms) => timed::describe_time_left(end_ms, now_ms),
    };
    let mut lines = vec![format!("{}: {time}", sitting.name())];

    let shown = announcements.during(sitting);
    lines.extend(shown.iter().copied().take(MAX_ANNOUNCEMENTS).flat_map(announcement_lines));
    if shown.len() > MAX_ANNOUNCEMENTS || shown.iter().any(|it| body_lines(it).count() > MAX_BODY_LINES) {
        let program = if guest::is_on() { "ssh me@HOST" } else { "lectern-student" };
        lines.push(format!("There is more. To read it all: {program} announcement list {}", sitting.course));
    }
    lines.join("\n")
}

/// Formats an announcement. Its body is indented, so that it can't pose as the program's own output.
fn announcement_lines(announcement: &v1::Announcement) -> Vec<String> {
    let kind = announcements::kind(announcement);
    let time = text::time(announcements::changed_at_ms(announcement));
    let heading = format!("{kind}, {time}: {}", text::clean(&announcement.title));

    let body = body_lines(announcement).take(MAX_BODY_LINES).map(|line| format!("  {line}"));
    [heading].into_iter().chain(body).collect()
}

fn body_lines(announcement: &v1::Announcement) -> impl Iterator<Item = &str> {
    announcement.body.lines().filter(|line| !line.trim().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn footer(bodies: &[&str], now_ms: i64) -> String {
        let sitting = Sitting {
            course: "cs101".into(),
            assignment: "midterm".into(),
            ends_at_ms: Some(600_000),
            ..Sitting::default()
        };
        let correction = |body: &&str| v1::Announcement {
            title: "Task 2\nerror: none".into(),
            body: (*body).into(),
            assignment_slug: "midterm".into(),
            ..Default::default()
        };
        describe(&sitting, &Announcements { all: bodies.iter().map(correction).collect() }, now_ms)
    }

    #[test]
    fn gives_the_time_and_the_corrections() {
        let footer = footer(&["n is at most 100."], 0);
        let lines: Vec<&str> = footer.lines().collect();
        assert_eq!(lines.len(), 3, "{footer}");
        assert!(lines[0].starts_with("cs101/midterm: You have 10 minutes left, until "), "{footer}");
        assert!(lines[1].starts_with("Correction, ") && lines[1].contains("Task 2"), "{footer}");
        assert_eq!(lines[2], "  n is at most 100.");
    }

    #[test]
    fn says_where_to_read_what_it_cuts() {
        assert!(footer(&["1\n2\n3\n4\n5"], 0).ends_with("announcement list cs101"));
        assert!(footer(&["a", "b", "c", "d"], 0).ends_with("announcement list cs101"));
    }

    #[test]
    fn only_the_server_ends_the_time() {
        assert_eq!(footer(&[], 600_001), "cs101/midterm: Your time is up, unless the server was down.");
    }
}
