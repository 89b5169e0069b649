//! The calculations of course grades that earlier releases used.

/// Which rules calculate a course grade.
///
/// Only an upgrade uses an earlier edition: to store the grades of completed courses, and to tell the instructors of
/// running courses which grades changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Edition {
    /// The rules up to release 0.3. `docs/decisions/0106-corrected-course-grades.md` lists how the editions differ.
    Level10,
    /// The rules of releases 0.4 to 0.8.
    Level15,
    /// The rules that the manual describes.
    #[default]
    Current,
}
