//! The two versions of the calculation of course grades.

/// Which rules calculate a course grade.
///
/// Release 0.4 corrected them. Courses that were completed by then keep the older rules.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Edition {
    /// The rules of version 0.3. `docs/decisions/0106-corrected-course-grades.md` lists how they differ.
    Level10,
    /// The rules that the manual describes.
    #[default]
    Current,
}
