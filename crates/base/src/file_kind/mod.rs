//! Says what a file is: junk, a test, a hidden test, a solution, doubtful, or for students.
//!
//! Start with [`Kind::of_name`] and [`examine`]. Names and markers are only guesses, so a wrong one must be cheap: it
//! keeps a file back until the instructor names it. [`Fingerprint`] finds a solution under any name.

mod archives;
mod fingerprint;
mod junk;
mod markers;
mod names;

pub use archives::{is_archive, walk};
pub use fingerprint::Fingerprint;
pub use junk::{Junk, ignore_patterns, is_clutter, is_compiled, is_leftover, is_private_key};
pub use markers::{has_commented_answer, has_folded_solution, has_solution_markers};
pub use names::{
    bare_name, has_test_word, is_data, is_grader_file, is_in_solutions, is_solved_folder, may_be_stub, names_solution,
};

/// The extensions of files whose content can't show that they are solutions.
const OPAQUE_EXTENSIONS: [&str; 14] =
    ["csv", "docx", "gif", "jar", "jpeg", "jpg", "mov", "mp3", "mp4", "pdf", "png", "pptx", "webm", "xlsx"];

/// What a file is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// What a tool has left behind.
    Junk,
    /// Passwords or a private key.
    Password,
    /// A file that only an autograder reads, such as `run_autograder`.
    Grader,
    /// A test that students may read.
    Test,
    /// A test, its data, or another file in a folder for the staff.
    HiddenTest,
    /// A solution.
    Solution,
    /// A file that may hold answers. Only its author knows.
    Doubtful,
    /// Anything else.
    ForStudents,
}

/// Where students would get a file. Some names are harmless in only one place: `reference/` among the materials, and
/// an `answers.txt` to fill in among the starter files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// A course's materials.
    Materials,
    /// An assignment's starter files or tests.
    Project,
}

impl Kind {
    /// Guesses what a file is from its path alone.
    pub fn of_name(path: &str, place: Place) -> Self {
        if is_foreign(path) {
            return Self::Junk;
        }
        if Junk::Password.matches(path) {
            return Self::Password;
        }

        // A build or a backup of a solution is a solution.
        let kind = names::kind(path, place);
        if !kind.is_secret() && (is_clutter(path) || is_leftover(path)) { Self::Junk } else { kind }
    }

    /// Returns true if students must not get such a file unless the instructor says so.
    pub fn is_secret(self) -> bool {
        matches!(self, Self::Password | Self::HiddenTest | Self::Solution | Self::Doubtful)
    }

    /// Says why a file with such a name is kept back, or returns `None` if it isn't.
    pub fn reason(self) -> Option<&'static str> {
        match self {
            Self::Junk => Some("a tool has made it"),
            Self::Password => Some("it may hold passwords"),
            Self::Grader => Some("it is for the autograder"),
            Self::HiddenTest => Some("its name suggests hidden tests or the staff's files"),
            Self::Solution => Some("its name suggests a solution"),
            Self::Doubtful => Some("its name suggests answers or an exam"),
            Self::Test | Self::ForStudents => None,
        }
    }
}

/// A reason to keep a file from students.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The file's path. In an archive, it starts with the archive's path.
    pub path: String,
    /// What the file is.
    pub kind: Kind,
    /// Completes "because".
    pub reason: String,
    /// True if only the file's name shows it.
    pub is_by_name: bool,
}

impl Finding {
    /// Creates a finding about a file's content.
    pub fn new(path: &str, kind: Kind, reason: impl Into<String>) -> Self {
        Self { path: path.into(), kind, reason: reason.into(), is_by_name: false }
    }
}

/// Returns false if [`examine`] needs only the name of this file, so that a large one needn't be read.
pub fn needs_content(path: &str) -> bool {
    !OPAQUE_EXTENSIONS.contains(&extension(path).as_str())
}

/// Returns the reason to keep one file from students, if there is any. Use [`walk`] for the files in an archive.
pub fn examine(path: &str, content: &[u8], place: Place) -> Option<Finding> {
    if let Some((archive, _)) = path.split_once("/.git/") {
        return Some(Finding::new(&format!("{archive}/.git"), Kind::Doubtful, "git's history may hold the solution"));
    }

    let kind = Kind::of_name(path, place);
    let content = if needs_content(path) && !is_foreign(path) { content } else { &[] };
    if has_solution_markers(content) {
        return Some(Finding::new(path, Kind::Solution, "it has solution markers"));
    }
    if is_private_key(path, content) {
        return Some(Finding::new(path, Kind::Password, "it is a private key"));
    }
    // The server takes the comments out of a Markdown page.
    let keeps_comments = place == Place::Project || extension(path) != "md";
    if keeps_comments && has_commented_answer(content) {
        return Some(Finding::new(path, Kind::Doubtful, "it has an answer in a <!-- comment -->"));
    }
    if let Some(reason) = kind.reason() {
        return Some(Finding { is_by_name: true, ..Finding::new(path, kind, reason) });
    }
    is_compiled(content).then(|| Finding::new(path, Kind::Junk, "it is a compiled program"))
}

/// Returns the first secret in a file, or in the files that it has inside.
pub fn find_secret(path: &str, content: &[u8], place: Place) -> Option<Finding> {
    let mut found = None;
    walk(path, content, &mut |path, content| {
        if found.is_none() {
            found = examine(path, content, place).filter(|finding| finding.kind.is_secret());
        }
    });
    found
}

/// Returns true for a file that nobody in the course has written, whatever its name is.
fn is_foreign(path: &str) -> bool {
    Junk::System.matches(path) || Junk::Packages.matches(path)
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn folders(path: &str) -> impl Iterator<Item = &str> {
    path.rsplit('/').skip(1)
}

/// Returns a file's extension in lower case.
fn extension(path: &str) -> String {
    file_name(path).rsplit_once('.').map_or_default(|(_, extension)| extension.to_lowercase())
}

#[cfg(test)]
mod tests;
