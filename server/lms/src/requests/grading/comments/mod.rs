//! Graders' comments: a library of reusable comments (`saved/`), and comments on individual lines of a submission
//! (`lines/`).

pub(crate) mod lines;
pub(crate) mod saved;

pub(crate) use lines::comment_on_line;
pub use saved::list_comments;
pub(crate) use saved::{delete_comment, save_comment};
