//! The `attendance` subcommands, which give students points for attending a class.

use lectern_cli::coursework::attendance::{format_code, note, state, summary};
use lectern_cli::json;
use lectern_proto::v1::{self, Presence};
use lectern_session::args::AssignmentRef;
use lectern_session::{Result, Session};
use lectern_text as text;
use lectern_text::table::{cut, keep, spare};
use serde_json::{Value, json};

use crate::assignments::attendance::args::AttendanceCommand;

pub async fn run(command: AttendanceCommand, session: &Session) -> Result<()> {
    match command {
        AttendanceCommand::Open { assignment, section, seconds, points } => {
            let AssignmentRef { course, assignment } = assignment.create(session).await?;
            let section = section.unwrap_or_default();
            let request = v1::OpenRoomCodeRequest { course, assignment, section, seconds, score: points };
            let code = session.call(request).await?.code.unwrap_or_default();
            session.show(code_json(&code), || {
                format!("{}\nStudents run: lectern-student attend {}", describe_code(&code), code.code)
            })
        }
        AttendanceCommand::Close { assignment, section, absent } => {
            let AssignmentRef { course, assignment } = assignment.name(session).await?;
            let section = section.unwrap_or_default();
            let done =
                session.call(v1::CloseRoomCodeRequest { course, assignment, section, mark_absent: absent }).await?;
            session.show(json!({"closed": done.closed, "marked_absent": done.marked_absent}), || describe_close(done))
        }
        AttendanceCommand::Mark { assignment, users, points, absent, clear, section } => {
            let AssignmentRef { course, assignment } =
                if clear { assignment.name(session).await? } else { assignment.create(session).await? };
            let presence = match (absent, clear) {
                (true, _) => Presence::Absent,
                (_, true) => Presence::Unspecified,
                _ => Presence::Present,
            };
            let (presence, section) = (presence.into(), section.unwrap_or_default());
            let request = v1::MarkAttendanceRequest { course, assignment, users, presence, score: points, section };
            let rows = session.call(request).await?.rows;
            session.show(json::list("students", rows.iter().map(row_json).collect()), || table(&rows))
        }
        AttendanceCommand::List { assignment, section } => {
            let list = fetch(&assignment.name(session).await?, &section.unwrap_or_default(), session).await?;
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

/// Fetches all pages of an attendance list, and sorts it by name.
pub async fn fetch(target: &AssignmentRef, section: &str, session: &Session) -> Result<v1::ListAttendanceResponse> {
    let (mut rows, mut page_token) = (Vec::new(), String::new());
    loop {
        let AssignmentRef { course, assignment } = target.clone();
        let request =
            v1::ListAttendanceRequest { course, assignment, section: section.into(), page_size: 500, page_token };
        let mut page = session.call(request).await?;
        rows.append(&mut page.rows);
        if page.next_page_token.is_empty() {
            rows.sort_by_cached_key(|row| row.student.as_ref().map(|student| student.name.to_lowercase()));
            return Ok(v1::ListAttendanceResponse { rows, ..page });
        }
        page_token = page.next_page_token;
    }
}

/// Reports how many room codes were ended, and how many students were marked as absent.
pub fn describe_close(done: v1::CloseRoomCodeResponse) -> String {
    let codes = match done.closed {
        0 => "No room code was open.".to_owned(),
        count => format!("Ended {}.", text::count(count, "room code", "room codes")),
    };
    match done.marked_absent {
        0 => codes,
        count => format!("{codes} Marked {} as absent.", text::count(count, "student", "students")),
    }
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
    text::table(&columns, lines, "No students have this assignment.")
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
