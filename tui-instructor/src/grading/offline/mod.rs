//! Offline grading in a folder. `submission download` saves everyone's work to the folder, and `feedback upload` reads
//! scores, comments and feedback files from it.
//!
//! ```text
//! hw1/ada/essay.pdf              what ada handed in; a text is answer.txt, her note comment.txt
//! hw1/grades.csv                 username, name, score, feedback: to fill in
//! hw1/feedback/ada/remarks.pdf   files for ada
//! ```
//!
//! With `--nbgrader`, the folder has the layout of an nbgrader course: `submitted/ada/ps1/`, `feedback/ada/ps1/`, and
//! `grades.csv` in the format of `nbgrader export`.

pub mod args;
pub mod command;
mod fetch;
pub mod form;
mod sheet;
mod teams;
#[cfg(test)]
pub mod tests;
mod written;

use std::path::Path;

pub use fetch::{Download, Downloaded, fetch_submissions};
use lectern_frontend::features::courses::mirror_dir::MirrorDir;
use lectern_frontend::files::safe_filename;
use lectern_frontend::session::Result;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use serde_json::{Value, json};

pub const GRADES: &str = "grades.csv";
const FEEDBACK: &str = "feedback";
const SUBMITTED: &str = "submitted";
/// The file in which nbgrader stores the submission time, next to the submitted files.
const TIMESTAMP: &str = "timestamp.txt";

/// The layout of the folder.
enum Layout {
    Plain,
    /// The layout of an nbgrader course. Holds the assignment's name in nbgrader.
    Nbgrader(String),
}

impl Layout {
    fn new(nbgrader: Option<&str>, assignment: &AssignmentRef) -> Self {
        match nbgrader {
            None => Self::Plain,
            Some("") => Self::Nbgrader(assignment.assignment.clone()),
            Some(name) => Self::Nbgrader(name.into()),
        }
    }

    /// Returns the name under which the `MirrorDir` tracks this assignment. The name is empty in the plain layout,
    /// which holds only one assignment.
    fn part_name(&self) -> String {
        match self {
            Self::Plain => String::new(),
            Self::Nbgrader(name) => safe_filename::component(name),
        }
    }

    /// Returns the relative path of the folder with a student's submission.
    fn submission_dir(&self, username: &str) -> String {
        match self {
            Self::Plain => student_dir_name(username),
            Self::Nbgrader(name) => format!("{SUBMITTED}/{}/{name}", student_dir_name(username)),
        }
    }

    /// Returns the relative path of the folder with a student's feedback files.
    fn feedback_dir(&self, username: &str) -> String {
        match self {
            Self::Plain => format!("{FEEDBACK}/{}", student_dir_name(username)),
            Self::Nbgrader(name) => format!("{FEEDBACK}/{}/{name}", student_dir_name(username)),
        }
    }
}

/// Returns the folder name for a student. A username that equals `feedback` or `grades.csv` gets a `~` appended.
/// Usernames can't contain `~`, so the result can't clash with another student's folder.
fn student_dir_name(username: &str) -> String {
    if username == FEEDBACK || username == GRADES { format!("{username}~") } else { safe_filename::component(username) }
}

/// Opens the grading folder as a `MirrorDir`, which tracks the files written to the folder. An nbgrader folder holds
/// several assignments, and each assignment is tracked separately.
fn open(root: &Path, layout: &Layout, assignment: &AssignmentRef) -> Result<MirrorDir> {
    MirrorDir::open_part(root, &layout.part_name(), &format!("submissions of {assignment}"))
}

/// Opens the grading folder if `submission download` has written to it before. Otherwise returns `None`.
fn open_existing(root: &Path, layout: &Layout, assignment: &AssignmentRef) -> Result<Option<MirrorDir>> {
    let exists = MirrorDir::exists(root, &layout.part_name());
    exists.then(|| open(root, layout, assignment)).transpose()
}

/// The attempt that was fetched for a student, and the revision of their grade at that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct FetchedState {
    attempt: u32,
    revision: u64,
}

impl FetchedState {
    fn current(row: &v1::SubmissionSummary) -> Self {
        Self {
            attempt: row.counted.map_or(0, |counted| counted.attempt),
            revision: row.grade.as_ref().map_or(0, |grade| grade.revision),
        }
    }

    fn save(self, username: &str, folder: &mut MirrorDir) -> Result<()> {
        folder.set_note(&format!("seen/{username}"), json!({"attempt": self.attempt, "revision": self.revision}))
    }

    fn load(username: &str, folder: &MirrorDir) -> Option<Self> {
        let value = folder.get_note(&format!("seen/{username}"))?;
        let number = |name: &str| value.get(name).and_then(Value::as_u64);
        Some(Self { attempt: u32::try_from(number("attempt")?).ok()?, revision: number("revision")? })
    }
}
