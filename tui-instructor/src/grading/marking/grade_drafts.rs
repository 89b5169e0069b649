//! Stores unsaved grades and comments on the local disk, in one file per grader and assignment.

use std::collections::BTreeMap;
use std::path::PathBuf;

use lectern_frontend::features::coursework::local_drafts;
use lectern_frontend::session::Session;
use serde::{Deserialize, Serialize};

use crate::app::model::AssignmentRef;
use crate::grading::marking::save::GradeInput;
use crate::grading::marking::sheet;

/// An assignment's unsaved input. Each key is a student's username. For a line comment, the key also includes the
/// comment's position.
pub type Drafts = BTreeMap<String, StoredDraft>;

/// Extracts the student's username from a key of `Drafts`.
pub fn student_of(key: &str) -> &str {
    key.split(' ').next().unwrap_or_default()
}

/// An unsaved grade or line comment for one student. The enum is untagged, so the order of its variants matters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum StoredDraft {
    /// Rubric scores. Deserialization can safely try this variant first, because the variant requires a `marks` field
    /// that other drafts don't have.
    ByRubric(sheet::RubricInput),
    Comment(Comment),
    /// A single overall score. Must come last, since it has no required fields and would match any draft.
    Whole(GradeInput),
}

/// An unsaved comment on a line of a submission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comment {
    pub attempt: u32,
    /// The file that the comment is on, or empty for the submission's text.
    pub file_id: String,
    /// The 1-based notebook cell, or 0 if the file isn't a notebook.
    #[serde(default)]
    pub cell: u32,
    /// The 1-based line number.
    pub line: u32,
    /// The idempotency key that the comment was sent with, or empty if it hasn't been sent.
    pub key: String,
    /// The id of the grader's existing comment that this one replaces, or empty for a new comment.
    #[serde(alias = "comment_id")]
    pub replaces: String,
    /// The text that was sent to the cluster. If nothing was sent yet, this is the text for the first request.
    pub sent: String,
    /// The current text, which may be newer than `sent`.
    pub text: String,
}

pub fn path(session: &Session, username: &str, hw: &AssignmentRef) -> PathBuf {
    local_drafts::file(session, username, "typed-grades", &format!("{}\n{}", hw.course, hw.assignment))
}

/// Updates the draft file: removes the entries in `before` and adds those in `drafts`. Other entries are preserved,
/// since another process of the same user may have written them. Returns false if the write fails, e.g. on a full disk.
pub async fn replace(file: PathBuf, before: Drafts, drafts: Drafts) -> bool {
    let replace = move |all: &mut Drafts| {
        all.retain(|user, _| !before.contains_key(user));
        all.extend(drafts);
    };
    local_drafts::change(file, replace).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_comment_draft_with_legacy_field() {
        let json = r#"{"attempt":1,"file_id":"","line":3,"key":"","comment_id":"c1","sent":"Why?","text":"Why so?"}"#;
        let StoredDraft::Comment(comment) = serde_json::from_str(json).unwrap() else { panic!("a comment") };
        assert_eq!((&*comment.replaces, &*comment.text), ("c1", "Why so?"));
    }

    #[tokio::test]
    async fn replacing_drafts_preserves_drafts_of_other_processes() {
        let state = std::env::temp_dir().join(format!("lectern-typed-{}", lectern_client::new_key()));
        let file = state.join("hw1.json");
        let entry = StoredDraft::Whole(GradeInput {
            feedback: Some("Well argued.".into()),
            seen: Some(4),
            ..GradeInput::default()
        });
        let (none, ada) = (Drafts::new(), Drafts::from([("ada".to_owned(), entry)]));
        assert!(replace(file.clone(), none.clone(), ada.clone()).await);
        assert_eq!(local_drafts::read::<Drafts>(file.clone()).await, ada);
        let mut marks = sheet::Sheet::default();
        marks.change("right", Some(1), |mark| mark.levels.push("most".into()));
        let marks = StoredDraft::ByRubric(marks.unsaved_input().unwrap());
        let comment = Comment { attempt: 1, file_id: "f1".into(), line: 3, text: "Why?".into(), ..Comment::default() };
        let comment = ("blaise 1 3 f1".to_owned(), StoredDraft::Comment(comment));
        let blaise = Drafts::from([("blaise".to_owned(), marks), comment]);
        assert!(replace(file.clone(), none.clone(), blaise.clone()).await);
        assert!(replace(file.clone(), ada, none.clone()).await);
        assert_eq!(local_drafts::read::<Drafts>(file.clone()).await, blaise);
        assert!(replace(file.clone(), blaise, none).await && !file.exists());
        std::fs::remove_dir_all(&state).unwrap();
    }
}
