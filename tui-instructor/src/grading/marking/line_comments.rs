//! Tracks a grader's comments on lines of a submission until the cluster has saved them. Such a comment is still being
//! edited, is in flight, or was refused by the cluster.
//!
//! No comment is lost, because each unsaved comment has a draft on the local disk. If a comment was refused, its text
//! is restored when the grader reopens the comment's line. At most one save per line is in flight, and later edits wait
//! until that save finishes.

use std::collections::BTreeMap;

use lectern_client::new_key;
use lectern_proto::v1;

use crate::app::effects::Effect;
use crate::app::model::{AssignmentRef, WorkRef};
use crate::grading::marking::grade_drafts::{Comment, Drafts, StoredDraft};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LineRef {
    pub work_ref: WorkRef,
    /// The attempt that the line is in. Line numbers differ between attempts.
    pub attempt: u32,
    /// The file that the line is in, or empty for the submission's text.
    pub file_id: String,
    /// The 1-based notebook cell, or 0 if the file isn't a notebook.
    pub cell: u32,
    /// The 1-based line number.
    pub line: u32,
}

/// A line comment that the cluster hasn't saved.
#[derive(Clone, Debug)]
struct PendingComment {
    key: String,
    sent: v1::CommentOnLineRequest,
    /// The comment's current text. It differs from the sent text if the grader edited the comment after sending it.
    text: String,
    /// Whether the cluster refused the comment. A refused comment exists only locally.
    refused: bool,
}

/// All line comments that the cluster hasn't saved.
#[derive(Default)]
pub struct PendingComments {
    by_line: BTreeMap<LineRef, PendingComment>,
    editing: Option<(LineRef, PendingComment)>,
}

impl PendingComments {
    /// Returns the number of comments that are in flight or were refused.
    pub fn unsaved_count(&self) -> usize {
        self.by_line.len()
    }

    /// Returns the lines whose comments were refused.
    pub fn refused(&self) -> impl Iterator<Item = &LineRef> {
        self.by_line.iter().filter(|(_, pending)| pending.refused).map(|(line_ref, _)| line_ref)
    }

    /// Returns the text of a line's unsaved comment, if any.
    pub fn text(&self, line_ref: &LineRef) -> Option<&str> {
        self.by_line.get(line_ref).map(|pending| pending.text.as_str())
    }

    /// Returns the unsaved comments in one file of an attempt. Each tuple holds the line, the text, and a flag that is
    /// true if the comment was refused.
    pub fn in_file<'n>(
        &'n self,
        work_ref: &'n WorkRef,
        attempt: u32,
        file_id: &'n str,
    ) -> impl Iterator<Item = (&'n LineRef, &'n str, bool)> {
        let here = self.by_line.iter().filter(move |(line_ref, _)| {
            line_ref.work_ref == *work_ref && line_ref.attempt == attempt && line_ref.file_id == file_id
        });
        here.map(|(line_ref, pending)| (line_ref, pending.text.as_str(), pending.refused))
    }

    /// Records the text being typed for a line. `existing` is the grader's saved comment on that line, if any.
    pub fn type_comment(&mut self, line_ref: &LineRef, text: String, existing: Option<&v1::LineComment>) {
        let comment_id = existing.map_or_default(|existing| existing.comment_id.clone());
        let sent = request(line_ref, text.clone(), comment_id);
        self.editing = Some((line_ref.clone(), PendingComment { key: String::new(), sent, text, refused: false }));
    }

    /// Finishes editing a line's comment, and returns the effect that saves it. `existing` is the grader's saved
    /// comment on that line. An empty `text` deletes the saved comment.
    ///
    /// Returns `None` if the text is unchanged, or if the edit was queued behind a save in flight.
    pub fn start_save(&mut self, line_ref: LineRef, text: String, existing: v1::LineComment) -> Option<Effect> {
        self.editing = None;
        if let Some(pending) = self.by_line.get_mut(&line_ref).filter(|pending| !pending.refused) {
            pending.text = text;
            return None;
        }
        if text == existing.text {
            // The text matches the saved comment, so discard any refused edit.
            self.by_line.remove(&line_ref);
            return None;
        }
        Some(self.send(new_key(), line_ref, text, existing.comment_id))
    }

    fn send(&mut self, key: String, line_ref: LineRef, text: String, comment_id: String) -> Effect {
        let request = request(&line_ref, text.clone(), comment_id);
        self.by_line
            .insert(line_ref.clone(), PendingComment { key: key.clone(), sent: request.clone(), text, refused: false });
        Effect::LineComment { key, line_ref, request }
    }

    /// Handles the cluster's response to a save. `comments` holds all of the attempt's comments, or is `None` if the
    /// save was refused. If the text was edited meanwhile, returns the effect that saves the edit.
    pub fn finish_save(
        &mut self,
        line_ref: &LineRef,
        key: &str,
        comments: Option<&[v1::LineComment]>,
    ) -> Option<Effect> {
        let pending = self.by_line.get_mut(line_ref).filter(|pending| pending.key == key)?;
        let Some(comments) = comments else {
            pending.refused = true;
            return None;
        };
        let PendingComment { sent, text, .. } = self.by_line.remove(line_ref)?;
        (text != sent.text).then(|| self.send(new_key(), line_ref.clone(), text, saved_comment_id(sent, comments)))
    }

    /// Returns an assignment's unsaved comments as drafts to store on disk.
    pub fn unsaved_drafts(&self, hw: &AssignmentRef) -> Drafts {
        let mut drafts: BTreeMap<&LineRef, Comment> =
            self.by_line.iter().map(|(line_ref, pending)| (line_ref, pending.to_draft(line_ref))).collect();
        if let Some((line_ref, draft)) = self.editing.as_ref().filter(|(_, draft)| !draft.text.trim().is_empty()) {
            drafts.entry(line_ref).or_insert_with(|| draft.to_draft(line_ref)).text.clone_from(&draft.text);
        }
        let here = drafts.into_iter().filter(|(line_ref, _)| line_ref.work_ref.hw == *hw);
        let named = here.map(|(LineRef { work_ref, attempt, file_id, cell, line }, comment)| {
            let line = if *cell > 0 { format!("{cell}:{line}") } else { line.to_string() };
            (format!("{} {attempt} {line} {file_id}", work_ref.user), StoredDraft::Comment(comment))
        });
        named.collect()
    }

    /// Restores a comment from its draft and resends the comment, since the cluster may not have saved it. Does nothing
    /// if the line already has a newer unsaved comment.
    pub fn restore_draft(&mut self, work_ref: WorkRef, draft: Comment) -> Option<Effect> {
        let Comment { attempt, file_id, cell, line, key, replaces, sent, text } = draft;
        let line_ref = LineRef { work_ref, attempt, file_id, cell, line };
        if self.by_line.contains_key(&line_ref) {
            return None;
        }
        let key = if key.is_empty() { new_key() } else { key };
        let effect = self.send(key, line_ref.clone(), sent, replaces);
        if let Some(pending) = self.by_line.get_mut(&line_ref) {
            pending.text = text;
        }
        Some(effect)
    }
}

impl PendingComment {
    fn to_draft(&self, line_ref: &LineRef) -> Comment {
        Comment {
            attempt: line_ref.attempt,
            file_id: line_ref.file_id.clone(),
            cell: line_ref.cell,
            line: line_ref.line,
            key: self.key.clone(),
            replaces: self.sent.comment_id.clone(),
            sent: self.sent.text.clone(),
            text: self.text.clone(),
        }
    }
}

fn request(line_ref: &LineRef, text: String, comment_id: String) -> v1::CommentOnLineRequest {
    v1::CommentOnLineRequest {
        course: line_ref.work_ref.hw.course.clone(),
        assignment: line_ref.work_ref.hw.assignment.clone(),
        user: line_ref.work_ref.user.clone(),
        attempt: line_ref.attempt,
        file_id: line_ref.file_id.clone(),
        cell: line_ref.cell,
        line: line_ref.line,
        text,
        comment_id,
    }
}

/// Returns the id of the comment that a request created or updated. Returns an empty string if the request deleted the
/// comment.
fn saved_comment_id(sent: v1::CommentOnLineRequest, comments: &[v1::LineComment]) -> String {
    let is_match = |it: &&v1::LineComment| {
        (&it.file_id, it.cell, it.line, &it.text) == (&sent.file_id, sent.cell, sent.line, &sent.text)
    };
    match &*sent.text {
        "" => String::new(),
        _ if !sent.comment_id.is_empty() => sent.comment_id,
        _ => comments.iter().filter(is_match).max_by_key(|it| it.written_at_ms).cloned().unwrap_or_default().comment_id,
    }
}
