//! The preview of a question in the bank.

use lectern_proto::v1;
use lectern_tui_kit::widgets::preview::Preview;

use super::Pane;
use crate::quizzes::bank;

/// Builds the preview of a question, as students see it.
pub fn question(item: &v1::Item, pane: &Pane<'_>) -> Option<Preview> {
    let content = item.content.as_ref()?;
    let shown = v1::ItemContent { prompt: pane.excerpt(&content.prompt).to_owned(), ..content.clone() };
    Some(Preview {
        title: format!("Question {}", item.number),
        lines: bank::form::preview(&shown, pane.width, pane.ctx),
    })
}
