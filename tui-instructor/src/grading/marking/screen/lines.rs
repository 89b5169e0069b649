//! Lets the grader comment on individual lines. The grader selects a line with the scroll keys and presses `a` to write
//! a comment.

use lectern_documents::extract::{CellLine, Notebook};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BOTTOM, DOWN, PAGE_DOWN, PAGE_UP, READER_PAGE_DOWN, READER_PAGE_UP, TOP, UP};
use lectern_tui_kit::remote::Remote;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::markdown::without_backticks;

use super::GradingScreen;
use super::parts::{self, Note, Part};
use crate::app::model::{Model, WorkRef};
use crate::app::program::Cx;
use crate::grading::marking::line_comments::LineRef;
use crate::grading::marking::work::FileText;

/// The number of lines by which the Page Up and Page Down keys move the selection.
const PAGE_LINES: usize = 10;

impl GradingScreen {
    /// Returns a part's file id and text. The id is empty for the submission's text. Returns `None` if the part has no
    /// source lines to comment on.
    fn commentable<'m>(&self, part: usize, model: &'m Model) -> Option<(&'m str, &'m str)> {
        let work = self.work(model)?;
        match parts::list(work).get(part)? {
            Part::Tests => None,
            Part::Text => Some(("", &work.submission.text)),
            Part::File(at) => {
                let file_id = &work.submission.files.get(*at)?.file_id;
                match model.grading.file_text(file_id)? {
                    FileText::Text(body) => Some((file_id, body)),
                    FileText::Notebook(notebook) => Some((file_id, notebook.text())),
                    _ => None,
                }
            }
        }
    }

    /// Returns true if the current part accepts line comments. Only the attempt that counts can be commented on.
    pub(super) fn can_comment_on_lines(&self, model: &Model) -> bool {
        self.other_attempt.is_none() && self.commentable(self.scroll.part(), model).is_some()
    }

    /// Turns line selection on or off. The selection starts at the first visible line of the current part.
    pub(super) fn toggle_line_selection(&mut self) {
        self.selected_line = match self.selected_line {
            Some(_) => None,
            None => Some(self.first_line.get()),
        };
        self.scroll_to_line.set(true);
    }

    /// Moves the line selection. From a part's first or last line, it goes on to the nearest part that accepts
    /// comments. Returns false if no line is selected or the action isn't a movement.
    pub(super) fn move_line(&mut self, action: &Action, model: &Model) -> bool {
        let Some(line) = self.selected_line else { return false };
        let part = self.scroll.part();
        let last_line = |part: usize| Some((part, parts::line_count(self.commentable(part, model)?.1)));
        let last = last_line(part).map_or(1, |(_, last)| last);
        let next = || (part + 1..self.parts(model).len()).find_map(last_line).map(|(next, _)| (next, 1));
        let previous = || (0..part).rev().find_map(last_line);

        let (part, line) = match *action {
            DOWN | PAGE_DOWN | READER_PAGE_DOWN if line >= last => next().unwrap_or((part, last)),
            UP | PAGE_UP | READER_PAGE_UP if line <= 1 => previous().unwrap_or((part, 1)),
            DOWN => (part, line + 1),
            UP => (part, line - 1),
            PAGE_DOWN | READER_PAGE_DOWN => (part, last.min(line + PAGE_LINES)),
            PAGE_UP | READER_PAGE_UP => (part, line.saturating_sub(PAGE_LINES).max(1)),
            TOP => (part, 1),
            BOTTOM => (part, last),
            _ => return false,
        };
        self.scroll.select_part(part);
        self.selected_line = Some(line);
        self.scroll_to_line.set(true);
        true
    }

    fn selected_spot(&self, model: &Model) -> Option<LineRef> {
        let file_id = self.commentable(self.scroll.part(), model)?.0.to_owned();
        let attempt = self.work(model)?.submission.attempt;
        let (cell, line) = match notebook(&file_id, model) {
            Some(notebook) => notebook.cell_line(self.selected_line?).map(|at| (at.cell, at.line))?,
            None => (0, u32::try_from(self.selected_line?).ok()?),
        };
        Some(LineRef { work_ref: self.work_ref(), attempt, file_id, cell, line })
    }

    /// Returns the user's own saved comment at `spot`.
    fn own_comment<'m>(&self, spot: &LineRef, model: &'m Model) -> Option<&'m v1::LineComment> {
        let me = model.me.as_ref().map_or("", |me| &*me.username);
        let comments = &self.work(model)?.submission.line_comments;
        let is_own = |it: &&v1::LineComment| it.author.as_ref().is_some_and(|author| author.username == me);
        comments
            .iter()
            .filter(is_own)
            .find(|it| (&it.file_id, it.cell, it.line) == (&spot.file_id, spot.cell, spot.line))
    }

    /// Opens the editor for a comment on the selected line, prefilled with the user's earlier comment there.
    pub(super) fn edit_line_comment(&mut self, cx: &Cx<'_>) {
        let Some(spot) = self.selected_spot(cx.model) else { return };
        let own = self.own_comment(&spot, cx.model).cloned();
        let unsaved = cx.model.grading.pending_comments.text(&spot).map(ToOwned::to_owned);
        let text = unsaved.or_else(|| own.as_ref().map(|it| it.text.clone())).unwrap_or_default();
        self.feedback.set_text(&text);
        self.synced_revision = self.feedback.revision();
        self.line_comment_edit = Some((spot, own));
        self.writing = true;
    }

    /// Sends the line comment being edited to the server.
    pub(super) fn send_line_comment(&mut self, cx: &mut Cx<'_>) {
        let Some((spot, before)) = self.line_comment_edit.take() else { return };
        let text = self.feedback.text().trim_end().to_owned();
        let is_counted_attempt = self.work(cx.model).is_some_and(|work| work.submission.attempt == spot.attempt);
        let own = if is_counted_attempt { self.own_comment(&spot, cx.model).cloned() } else { before };
        let attempt = spot.attempt;
        let Some(effect) = cx.model.grading.pending_comments.start_save(spot, text, own.unwrap_or_default()) else {
            return;
        };
        if !is_counted_attempt {
            let notice = format!("Your comment is on attempt {attempt}. Another attempt counts now.");
            cx.toast(Tone::Plain, notice);
        }
        cx.run(effect);
    }

    /// Returns the line comments on a file, or on the submission's text if `file_id` is empty. If the user has an
    /// unsaved edit of a comment, the edit is returned instead of the saved version.
    pub(super) fn line_comments(&self, work_ref: &WorkRef, file_id: &str, model: &Model) -> Vec<Note> {
        let notebook = notebook(file_id, model);
        // In a notebook, a comment may refer to a line of the raw file. If that line isn't part of a cell, show the
        // comment at the top.
        let line = |cell: u32, line: u32| match notebook {
            Some(notebook) => {
                let from_file_line = if cell == 0 { notebook.at_file_line(line) } else { None };
                notebook.line_of(from_file_line.unwrap_or(CellLine { cell, line })).unwrap_or(1)
            }
            None => usize::try_from(line).unwrap_or(usize::MAX),
        };
        let me = model.me.as_ref().map_or("", |me| &*me.username);
        let viewed = self.viewed_attempt(model).and_then(Remote::value);
        let attempt = viewed.map_or(0, |work| work.submission.attempt);
        let own: Vec<_> = model.grading.pending_comments.in_file(work_ref, attempt, file_id).collect();
        let stored = viewed.map_or_default(|work| work.submission.line_comments.as_slice());
        let stored = stored.iter().filter(|it| it.file_id == file_id).filter_map(|it| {
            let author = it.author.clone().unwrap_or_default();
            let is_at = |spot: &LineRef| (spot.cell, spot.line) == (it.cell, it.line);
            let replaced = author.username == me && own.iter().any(|(spot, ..)| is_at(spot));
            let label = format!("{}: {}", author.name, without_backticks(&it.text));
            (!replaced).then(|| Note { line: line(it.cell, it.line), text: label })
        });
        let unsaved = own.iter().filter(|(_, text, _)| !text.is_empty()).map(|(spot, text, refused)| {
            let state = if *refused { "NOT saved" } else { "being saved" };
            Note { line: line(spot.cell, spot.line), text: format!("{state}: {}", without_backticks(text)) }
        });
        stored.chain(unsaved).collect()
    }
}

/// Returns the parsed notebook if the file is a notebook and has been loaded.
fn notebook<'m>(file_id: &str, model: &'m Model) -> Option<&'m Notebook> {
    match model.grading.file_text(file_id) {
        Some(FileText::Notebook(notebook)) => Some(notebook),
        _ => None,
    }
}
