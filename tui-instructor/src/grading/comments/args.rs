//! Arguments of the `comment` subcommands, which manage graders' comments.

use clap::Subcommand;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};

/// The `comment` subcommands, for saved comments and for comments on lines of a submission.
#[derive(Subcommand, Debug)]
pub enum CommentCommand {
    /// List your saved comments in a course, and the comments that are shared with all graders.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Save a comment to use it again.
    #[command(name = "create", alias = "keep")]
    Keep {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The text; `-` for standard input.
        text: String,
        /// Share it with all graders of the course.
        #[arg(long)]
        shared: bool,
        /// Change the saved comment with this id instead of adding one.
        #[arg(long, default_value = "")]
        id: String,
    },
    /// Delete a saved comment.
    ///
    /// Feedback that already uses the comment doesn't change.
    Delete {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The comment's id, from `comment list`.
        id: String,
    },
    /// Comment on a line of a student's work.
    ///
    /// The student sees the comment once the grade is posted.
    Line {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Username or id.
        user: String,
        /// The line number, starting at 1.
        line: u32,
        /// The text; `-` for standard input. An empty text deletes the comment named with `--id`.
        text: String,
        /// The file; by default the submitted text.
        #[arg(long)]
        file: Option<String>,
        /// The cell number in a notebook, starting at 1.
        #[arg(long, default_value_t = 0, requires = "file")]
        cell: u32,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// Change the comment with this id instead of adding one.
        #[arg(long, default_value = "")]
        id: String,
    },
}
