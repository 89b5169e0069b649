//! The previews that lists of assignments, questions and students share.

mod assignment;
mod question;
mod student;

pub use assignment::assignment;
pub use question::question;
pub use student::student;

/// The context in which this program builds a preview.
pub type Pane<'a> = lectern_tui_kit::previews::PreviewCx<'a, super::Instructor>;
