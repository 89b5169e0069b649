//! The `attendance` subcommands, which give students points for attending a class.

use lectern_client::Reason;
use lectern_frontend::features::courses::course;
use lectern_frontend::features::coursework::attendance::{format_code, note, state, summary};
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change as _, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1::{self, Presence};
use serde_json::{Value, json};

use super::args::{AttendanceCommand, MeetingArg};
use super::{NO_STUDENTS, Room, describe_close, todays_meeting};
use crate::assignments::assignment::Assignments;
use crate::results::groups;
use crate::ui::dates;

pub async fn run(command: AttendanceCommand, session: &Session) -> Result<()> {
    match command {
        AttendanceCommand::Open { assignment, section, seconds, points } => {
            let room = room(assignment, section, true, session).await?;
            let code = room.open_code(seconds, points).apply(session).await?.code.unwrap_or_default();
            session.show(code_json(&code), || {
                format!("{}\nStudents run: lectern-student attend {}", describe_code(&code), code.code)
            })
        }
        AttendanceCommand::Close { assignment, section, absent } => {
            let done = room(assignment, section, false, session).await?.close_code(absent).apply(session).await?;
            session
                .show(json!({"closed": done.closed, "marked_absent": done.marked_absent}), || describe_close(done))?;
            if done.marked_absent > 0 && !session.is_json() {
                session.note("`attendance list` names them, and `attendance mark --clear` removes a mark.");
            }
            Ok(())
        }
        AttendanceCommand::Mark { assignment, users, points, absent, clear, section } => {
            let room = room(assignment, section, !clear, session).await?;
            let presence = match (absent, clear) {
                (true, _) => Presence::Absent,
                (_, true) => Presence::Unspecified,
                _ => Presence::Present,
            };
            let rows = room.mark(users, presence, points).apply(session).await?.rows;
            session.show(json::list("students", rows.iter().map(row_json).collect()), || table(&rows))
        }
        AttendanceCommand::List { assignment, section } => {
            let list = room(assignment, section, false, session).await?.run(session).await?;
            let value = json!({
                "students": list.rows.iter().map(row_json).collect::<Value>(),
                "codes": list.codes.iter().map(code_json).collect::<Value>(),
            });
            session.show(value, || {
                let lines = [table(&list.rows), format!("{}.", summary(list.rows.iter()))];
                lines.into_iter().chain(list.codes.iter().map(describe_code)).collect::<Vec<_>>().join("\n")
            })
        }
    }
}

/// Returns the room that the arguments name. With `create`, today's meeting is created if it doesn't exist yet.
async fn room(meeting: MeetingArg, section: Option<String>, create: bool, session: &Session) -> Result<Room> {
    let section = section.unwrap_or_default();
    let course = match meeting {
        MeetingArg::Assignment(hw) => return Ok(Room { hw, section }),
        MeetingArg::Today(course) => course::get(&course, session).await?,
    };
    let all = Assignments { course: course.slug.clone() }.run(session).await?;
    let request = todays_meeting(&course.slug, &all, &dates::zone(&course.time_zone)?, text::now_ms());
    let hw = AssignmentRef::new(&course.slug, &request.slug);
    if create && all.iter().all(|it| it.slug != request.slug) {
        let settings = request.settings.clone().unwrap_or_default();
        match session.call(request).await {
            // A colleague in another room was faster.
            Err(error) if error.has_reason(Reason::DuplicateName) => {}
            Err(error) => return Err(error),
            Ok(_) => {
                session.note(&format!("Created {hw}, for {}.", text::with_points(settings.points_possible)));
                groups::warn_if_uncounted(&hw, &settings.group, session).await;
            }
        }
    }
    Ok(Room { hw, section })
}

fn describe_code(code: &v1::RoomCode) -> String {
    let room = if code.section.is_empty() { String::new() } else { format!(" of {}", text::clean(&code.section)) };
    let (points, until) = (text::with_points(code.score), text::time_of_day(code.expires_at_ms));
    format!("Room code{room}: {} ({points}, until {until})", format_code(&code.code))
}

fn table(rows: &[v1::AttendanceRow]) -> String {
    let lines = rows.iter().map(|row| {
        let student = row.student.clone().unwrap_or_default();
        let score = row.score.map_or_else(|| "–".into(), text::points);
        vec![student.username, student.name, row.sections.join(", "), state(row).into(), score, note(row)]
    });
    let columns = [keep("username"), cut("name"), spare("section"), keep("state"), keep("score"), keep("")];
    text::table(&columns, lines, NO_STUDENTS)
}

fn row_json(row: &v1::AttendanceRow) -> Value {
    json!({
        "student": json::person(row.student.as_ref()), "sections": row.sections,
        "state": Some(state(row)).filter(|state| !state.is_empty()), "score": row.score.map(text::points),
        "marked_at": json::time(row.marked_at_ms), "by_code": row.by_code,
        "guest_in": Some(&row.guest_in).filter(|section| !section.is_empty()),
    })
}

fn code_json(code: &v1::RoomCode) -> Value {
    json!({
        "code": code.code, "section": Some(&code.section).filter(|section| !section.is_empty()),
        "expires_at": json::time(Some(code.expires_at_ms)), "score": text::points(code.score),
    })
}
