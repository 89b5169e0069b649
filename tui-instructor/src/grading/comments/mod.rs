//! Saved comments, which graders reuse.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::All;
use lectern_proto::v1;

/// The user's saved comments in a course, and those that other graders share.
pub type SavedComments = All<v1::ListCommentsRequest>;

/// Changes the comment with this id, or adds a comment if the id is empty.
fn save(course: &str, id: &str, text: &str, shared: bool) -> v1::SaveCommentRequest {
    v1::SaveCommentRequest { course: course.into(), comment_id: id.into(), text: text.into(), shared }
}

fn delete(course: &str, id: &str) -> v1::DeleteCommentRequest {
    v1::DeleteCommentRequest { course: course.into(), comment_id: id.into() }
}

fn first_line(comment: &v1::SavedComment) -> String {
    lectern_tui_kit::text::first_line(&comment.text)
}
