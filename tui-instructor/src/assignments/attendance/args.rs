//! Arguments of the `attendance` subcommands.

use std::str::FromStr;

use clap::Subcommand;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::text::format;

use crate::quizzes::proctoring::parse_minutes;

/// The `attendance` subcommands. Each meeting is an assignment, usually of the type `none`.
#[derive(Subcommand, Debug)]
pub enum AttendanceCommand {
    /// Show a room code. Students who enter it get the assignment's points.
    ///
    /// With only a course, this creates today's meeting, with the points and the group of the last one.
    Open {
        /// The assignment, such as `cs101/week3`, or only the course for today's meeting.
        assignment: MeetingArg,
        /// The section that meets. Students of other sections can check in as its guests.
        #[arg(long, value_name = "NAME")]
        section: Option<String>,
        /// How long the code works, such as 10m.
        #[arg(long = "for", value_name = "TIME", value_parser = parse_minutes, default_value = "5m")]
        seconds: u32,
        /// The points to give; by default all.
        #[arg(long, value_parser = format::parse_points)]
        points: Option<i64>,
    },
    /// End a room code before it expires, or give 0 points to those who didn't come.
    Close {
        /// The assignment, such as `cs101/week3`, or only the course for today's meeting.
        assignment: MeetingArg,
        /// Only this section.
        #[arg(long, value_name = "NAME")]
        section: Option<String>,
        /// Mark everyone as absent who has no grade, submission or excuse. They can still make it up.
        #[arg(long)]
        absent: bool,
    },
    /// Mark students as present, or check off their lab.
    Mark {
        /// The assignment, such as `cs101/week3`, or only the course for today's meeting.
        assignment: MeetingArg,
        /// Usernames or ids.
        #[arg(required = true)]
        users: Vec<String>,
        /// The points to give; by default all.
        #[arg(long, value_parser = format::parse_points, group = "mark")]
        points: Option<i64>,
        /// Mark them as absent, with 0 points.
        #[arg(long, group = "mark")]
        absent: bool,
        /// Remove their marks.
        #[arg(long, group = "mark")]
        clear: bool,
        /// The section that meets. Students of other sections are recorded as its guests.
        #[arg(long, value_name = "NAME")]
        section: Option<String>,
    },
    /// List who was present.
    List {
        /// The assignment, such as `cs101/week3`, or only the course for today's meeting.
        assignment: MeetingArg,
        /// Only this section and its guests.
        #[arg(long, value_name = "NAME")]
        section: Option<String>,
    },
}

/// An assignment, or a course for its meeting of today.
#[derive(Clone, Debug)]
pub enum MeetingArg {
    Assignment(AssignmentRef),
    Today(CourseArg),
}

impl FromStr for MeetingArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains('/') { text.parse().map(Self::Assignment) } else { text.parse().map(Self::Today) }
    }
}
