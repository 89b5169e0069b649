//! Keeps files with the solution markers of nbgrader or Otter from reaching students unnoticed.

use std::path::Path;

use lectern_course_folder::folder::has_solution_markers;
use lectern_session::{Result, Session};
use lectern_text as text;

use crate::rule_change::{self, Answer, ConsentArgs, Question};

/// A larger file is data, and isn't searched.
const MAX_BYTES: u64 = 100 << 20;

/// Returns true if the file has solution markers. If it can't be read, its upload reports that.
pub fn is_marked(path: &Path) -> bool {
    let is_small = std::fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() <= MAX_BYTES);
    is_small && std::fs::read(path).is_ok_and(|content| has_solution_markers(&content))
}

/// Tells the user which marked files students will get, and which are left out. A screen shows no notes, so it asks
/// instead, and this fails if the user cancels.
pub async fn warn(published: &[String], left_out: &[String], session: &Session) -> Result<()> {
    let mut sentences = Vec::new();
    if !published.is_empty() {
        sentences.push(format!("Students will get the solutions that are marked in {}.", published.join(", ")));
    }
    if !left_out.is_empty() {
        let names = left_out.join(", ");
        sentences.push(format!("Left out because of solution markers: {names}. To hand one out, attach it by name."));
    }
    if sentences.is_empty() {
        return Ok(());
    }

    let warning = text::clean(&sentences.join(" "));
    if session.screen().is_none() {
        session.note(&format!("warning: {warning}"));
        return Ok(());
    }

    let ask = async {
        let question = Question { text: warning, yes: "save", no: None, impact: None };
        let answer = rule_change::user(ConsentArgs::default(), session).ask(question).await?;
        if answer == Answer::Yes { Ok(()) } else { Err(rule_change::cancelled()) }
    };
    session.once("solution markers", ask).await
}
