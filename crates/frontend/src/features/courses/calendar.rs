//! The `calendar` subcommands, which list assignment dates or export them as an iCalendar file.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use lectern_client::{Destination, Reason, read_regular};
use lectern_proto::v1::EventKind;
use lectern_proto::{MAX_REQUEST_BYTES, v1};
use serde_json::{Value, json};

use crate::features::courses::ics;
use crate::features::json;
use crate::session::args::{CourseArg, ForceArg};
use crate::session::{Error, Query, Result, Session, output};
use crate::text;
use crate::text::format::rfc3339;
use crate::text::table::{cut, keep, spare};

/// Commands for listing and exporting assignment dates.
#[derive(Subcommand, Debug)]
pub enum CalendarCommand {
    /// List upcoming dates, soonest first.
    List {
        /// The dates to list.
        #[command(flatten)]
        which: DateFilterArgs,
    },
    /// Export all dates, including past ones, to an iCalendar (`.ics`) file. Importing a newer export updates your
    /// calendar.
    Export {
        /// The file to write, or `-` for standard output. An earlier export is replaced, unless you have changed it.
        file: PathBuf,
        /// The dates to write.
        #[command(flatten)]
        which: DateFilterArgs,
        /// The option to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
}

/// Options that select which dates to include.
#[derive(Args, Clone, Debug, Default)]
pub struct DateFilterArgs {
    /// Only include dates from this course, such as `cs101`.
    #[arg(long)]
    pub course: Option<CourseArg>,
    /// Also include the dates on which assignments open and close.
    #[arg(long)]
    pub all: bool,
}

impl DateFilterArgs {
    fn request(&self) -> v1::ListDatesRequest {
        v1::ListDatesRequest {
            course: self.course.as_ref().map_or_default(ToString::to_string),
            all_kinds: self.all,
            ..v1::ListDatesRequest::default()
        }
    }
}

/// Runs `calendar list` or `calendar export`.
pub async fn run(command: CalendarCommand, session: &Session) -> Result<()> {
    match command {
        CalendarCommand::List { which } => list(&which, session).await,
        CalendarCommand::Export { file, which, force } => export(&file, &which, force, session).await,
    }
}

/// Fetches the user's dates. Returns the text of an `.ics` file, together with the number of dates. Fails with
/// `NO_DATES` if there are no dates, because an iCalendar file can't be empty.
pub async fn fetch_ics(filter: &DateFilterArgs, session: &Session) -> Result<(String, usize)> {
    let request = v1::ListDatesRequest { from_ms: Some(0), cancelled: true, ..filter.request() };
    let v1::ListDatesResponse { dates, now_ms, .. } = session.all_pages(request).await?;
    if dates.is_empty() {
        let message = "your courses have no dates yet, so no calendar was written";
        return Err(Error::refused(lectern_client::Code::NotFound, Reason::NoDates, message));
    }
    Ok((ics::calendar(&dates, now_ms), dates.len()))
}

/// Writes a calendar file. An unchanged earlier export at `path` is replaced. Any other existing file is replaced only if
/// `replace` is true.
pub fn write(path: &Path, calendar: &str, replace: bool) -> Result<()> {
    let destination = Destination::at(path)?;
    let is_earlier_export = || {
        let existing = read_regular(path, MAX_REQUEST_BYTES as u64).unwrap_or_default();
        ics::is_unchanged_export(&String::from_utf8_lossy(&existing))
    };
    destination.write(calendar.as_bytes(), replace || (destination.exists() && is_earlier_export()))
}

async fn list(filter: &DateFilterArgs, session: &Session) -> Result<()> {
    let v1::ListDatesResponse { dates, now_ms, .. } = session.all_pages(filter.request()).await?;
    let value = json::list("dates", dates.iter().map(date_json).collect());
    session.show(value, || {
        let rows = dates.iter().map(|date| {
            vec![
                text::relative_time(date.at_ms, now_ms),
                text::time(date.at_ms),
                kind(date).to_owned(),
                format!("{}/{}", date.course_slug, date.assignment_slug),
                date.title.clone(),
                if date.submitted { "submitted".into() } else { String::new() },
            ]
        });
        let columns = [keep("when"), spare("at"), keep("what"), keep("assignment"), cut("title"), keep("")];
        text::table(&columns, rows, "No upcoming dates.")
    })
}

async fn export(path: &Path, filter: &DateFilterArgs, force: ForceArg, session: &Session) -> Result<()> {
    session.require_token()?;
    let (calendar, dates) = fetch_ics(filter, session).await?;
    if path == Path::new("-") {
        output::bytes(calendar.as_bytes());
        return Ok(());
    }
    write(path, &calendar, force.force)?;
    let value = json!({"path": path.display().to_string(), "dates": dates});
    session.show(value, || format!("{} in {}.", text::count(dates, "date", "dates"), path.display()))
}

/// Returns the label for a date's kind: `due`, `opens` or `closes`.
pub fn kind(date: &v1::CalendarDate) -> &'static str {
    match date.kind() {
        v1::DateKind::Opens => "opens",
        v1::DateKind::Closes => "closes",
        v1::DateKind::Due | v1::DateKind::Unspecified => "due",
    }
}

fn date_json(date: &v1::CalendarDate) -> Value {
    json!({
        "kind": kind(date), "at": rfc3339(date.at_ms), "course": date.course_slug, "time_zone": date.time_zone,
        "assignment": date.assignment_slug, "assignment_id": date.assignment_id, "title": date.title,
        "points_possible": text::points(date.points_possible), "submitted": date.submitted,
    })
}

/// The past and upcoming dates, earliest first.
#[derive(Clone, Debug)]
pub struct Dates(pub DateFilterArgs);

impl Query for Dates {
    type Output = Vec<v1::CalendarDate>;
    const EVENTS: &[EventKind] =
        &[EventKind::Assignment, EventKind::Course, EventKind::Enrollment, EventKind::Grading, EventKind::Submission];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list(v1::ListDatesRequest { from_ms: Some(0), ..self.0.request() }).await
    }
}
