//! Points for attending a class.

pub mod args;
pub mod command;
pub mod keys;
pub mod meeting;
pub mod screen;
#[cfg(test)]
pub mod tests;

use jiff::tz::TimeZone;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Query, Result, Session};
use lectern_frontend::text::{self as text, dates};
use lectern_proto::v1::{EventKind, Presence};
use lectern_proto::{POINT, v1};

/// The start of the slug of a meeting that taking attendance created.
const MEETING_PREFIX: &str = "meeting-";
/// The server takes this many students in one request.
const MAX_MARKED_AT_ONCE: usize = 500;
const NO_STUDENTS: &str = "No students have this assignment.";

/// Those who meet for an assignment. As a query, it gives their attendance by name, and the room codes.
#[derive(Clone, Debug, PartialEq)]
pub struct Room {
    pub hw: AssignmentRef,
    /// The section that meets, or an empty string for all.
    pub section: String,
}

impl Query for Room {
    type Output = v1::ListAttendanceResponse;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Enrollment, EventKind::Grade, EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let request = v1::ListAttendanceRequest { section: self.section.clone(), ..self.hw.request() };
        let mut all = session.all_pages(request).await?;
        all.rows.sort_by_cached_key(|it| it.student.as_ref().map(|student| student.name.to_lowercase()));
        Ok(all)
    }
}

impl Room {
    /// Builds the request for a room code. Without a score, the code gives the assignment's points.
    fn open_code(self, seconds: u32, score: Option<i64>) -> v1::OpenRoomCodeRequest {
        v1::OpenRoomCodeRequest { section: self.section, seconds, score, ..self.hw.request() }
    }

    fn close_code(self, mark_absent: bool) -> v1::CloseRoomCodeRequest {
        v1::CloseRoomCodeRequest { section: self.section, mark_absent, ..self.hw.request() }
    }

    /// Builds the request that marks students. An unspecified presence clears their marks.
    fn mark(self, users: Vec<String>, presence: Presence, score: Option<i64>) -> v1::MarkAttendanceRequest {
        v1::MarkAttendanceRequest {
            section: self.section,
            users,
            presence: presence.into(),
            score,
            ..self.hw.request()
        }
    }
}

/// Marks any number of students as present.
#[derive(Clone, Debug, PartialEq)]
struct MarkPresent {
    room: Room,
    users: Vec<String>,
}

impl Change for MarkPresent {
    type Output = ();

    async fn apply(self, session: &Session) -> Result<()> {
        for users in self.users.chunks(MAX_MARKED_AT_ONCE) {
            session.call(self.room.clone().mark(users.to_vec(), Presence::Present, None)).await?;
        }
        Ok(())
    }
}

/// Returns the request that creates today's meeting, with the points and the group of the latest one. A meeting has no
/// due date, so that students don't see it as work to do.
fn todays_meeting(course: &str, all: &[v1::Assignment], zone: &TimeZone, now_ms: i64) -> v1::CreateAssignmentRequest {
    let day = dates::to_local(now_ms, zone).date();
    let latest = all
        .iter()
        .filter(|it| it.slug.starts_with(MEETING_PREFIX))
        .max_by_key(|it| it.created_at_ms)
        .and_then(|it| it.settings.as_ref());
    let settings = v1::AssignmentSettings {
        title: day.strftime("Meeting, %a %-d %b").to_string(),
        points_possible: latest.map_or(POINT, |it| it.points_possible),
        group: latest.map_or_default(|it| it.group.clone()),
        submission_types: vec![v1::SubmissionType::None.into()],
        published: true,
        ..Default::default()
    };
    v1::CreateAssignmentRequest {
        course: course.into(),
        slug: format!("{MEETING_PREFIX}{day}"),
        settings: Some(settings),
        ..Default::default()
    }
}

/// Reports how many room codes were ended, and how many students were marked as absent.
fn describe_close(done: v1::CloseRoomCodeResponse) -> String {
    let codes = match done.closed {
        0 => "No room code was open.".to_owned(),
        count => format!("Ended {}.", text::count(count, "room code", "room codes")),
    };
    match done.marked_absent {
        0 => codes,
        count => format!("{codes} Marked {} as absent.", text::count(count, "student", "students")),
    }
}
