//! The previews that lists of assignments and of students share.

mod assignment;
mod student;

pub use assignment::assignment;
pub use student::student;

/// The context in which this program builds a preview.
pub type Pane<'a> = lectern_tui_kit::previews::PreviewCx<'a, super::Instructor>;
