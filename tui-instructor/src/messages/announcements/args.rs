//! Arguments of the `announcement` subcommands.

use clap::Subcommand;
use lectern_frontend::features::messages::threads;
use lectern_frontend::features::messages::threads::BodyArgs;
use lectern_frontend::session::args::{CourseArg, ScopeArg};

/// Subcommands for managing a course's announcements.
#[derive(Subcommand, Debug)]
pub enum AnnouncementCommand {
    /// The read-only subcommands, shared with the student program.
    #[command(flatten)]
    Read(threads::AnnouncementCommand),
    /// Post an announcement to a course, or a correction to an exam.
    ///
    /// Students can read a correction only once they have started its exam or quiz.
    #[command(name = "create", alias = "post")]
    Post {
        /// The course, such as `cs101`, or `cs101/midterm` for a correction.
        course: ScopeArg,
        /// The title.
        #[arg(long)]
        title: String,
        /// The text.
        #[command(flatten)]
        body: BodyArgs,
        /// Post it only to this section; may be given several times.
        #[arg(long = "section", value_name = "NAME")]
        sections: Vec<String>,
    },
    /// Edit an announcement.
    ///
    /// People who have already read it are not notified again.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The announcement's id, from `announcement list`.
        announcement: String,
        /// The new title.
        #[arg(long, required_unless_present = "body")]
        title: Option<String>,
        /// The new text; `-` for standard input.
        #[arg(long)]
        body: Option<String>,
    },
    /// Delete an announcement.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The announcement's id, from `announcement list`.
        announcement: String,
    },
}
