//! The library of reusable grading comments: the user's own, and those shared within the course.

use std::cell::RefCell;
use std::rc::Rc;

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::listing::Listing;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{COMMENTS_SCOPE, SHARE};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::program::{Cx, Instructor};
use crate::ui::keys::{ADD, DELETE};
use crate::ui::labels::first_line;

/// Passes the selected comment back to the screen that opened the library.
pub type ChosenComment = Rc<RefCell<Option<String>>>;

/// Lists the saved comments of a course.
pub struct Comments {
    course: String,
    /// The feedback being written on the grading screen. The user can save it as a new comment.
    draft: String,
    chosen: ChosenComment,
    change: ConfirmedChange<Change>,
}

impl Comments {
    /// Creates the list for a course. When the user picks a comment, its text is stored in `chosen`.
    pub fn new(course: &str, draft: String, chosen: ChosenComment) -> Self {
        Self { course: course.into(), draft, chosen, change: ConfirmedChange::default() }
    }

    fn save(&mut self, comment: v1::SavedComment, cx: &mut Cx<'_>) {
        let v1::SavedComment { comment_id, text, shared, .. } = comment;
        let request = v1::SaveCommentRequest { course: self.course.clone(), comment_id, text, shared };
        self.change.send(Change::SaveComment(request), cx);
    }

    fn ask_delete(&mut self, comment: &v1::SavedComment, cx: &mut Cx<'_>) {
        let confirm = Confirm {
            question: format!("Delete the comment “{}”?", first_line(&comment.text)),
            consequence: "Feedback that contains it is kept.".into(),
            yes: "delete".into(),
        };
        let request = v1::DeleteCommentRequest { course: self.course.clone(), comment_id: comment.comment_id.clone() };
        self.change.ask(confirm, Change::DeleteComment(request), cx);
    }
}

impl Listing<Instructor> for Comments {
    type Row = v1::SavedComment;
    type Value = Vec<v1::SavedComment>;

    const EVENTS: &'static [v1::EventKind] = &[];
    const ROW_ACTIONS: &'static [Action] = &[OPEN, DELETE, SHARE];
    const NO_SELECTION_MESSAGE: &'static str = "No comment is selected.";

    fn scope(&self) -> &'static Scope {
        &COMMENTS_SCOPE
    }

    fn list(&self) -> List<v1::SavedComment> {
        let columns = vec![
            Column::new("comment", Width::Fill(3), |it: &v1::SavedComment, _| Line::raw(first_line(&it.text)))
                .min_width(24),
            Column::new("whose", Width::Fixed(18), |it: &v1::SavedComment, ctx| match (it.shared, &it.author) {
                (true, Some(author)) => Line::raw(format!("shared, {}", text::clean(&author.username))),
                _ => Line::styled("yours", ctx.theme.dim),
            })
            .drop_order(1),
        ];
        let empty = "No saved comments yet. Write one while grading, then press a here.";
        List::new(Table::new(columns, |it: &v1::SavedComment| it.comment_id.clone(), empty), "the comments")
    }

    fn title(&self) -> String {
        "comments".into()
    }

    fn heading(&self, _rows: &List<v1::SavedComment>) -> String {
        "Saved comments".into()
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Comments(self.course.clone()))
    }

    fn received(
        &mut self,
        request: RequestId,
        message: Message,
        rows: &mut List<v1::SavedComment>,
        cx: &mut Cx<'_>,
    ) -> Option<Result<Vec<v1::SavedComment>, Failure>> {
        let result = match message {
            Message::Comments(result) => return Some(result),
            Message::Changed(result) => result,
            _ => return None,
        };
        if let Some(made) = self.change.finish(request, result, cx) {
            cx.toast(Tone::Good, if matches!(*made, Made::SaveComment(_)) { "Comment saved." } else { "Deleted." });
            rows.ask(cx, self.read());
        }
        None
    }

    fn disabled(&self, action: &Action, _rows: &List<v1::SavedComment>) -> Option<String> {
        match *action {
            ADD if self.draft.trim().is_empty() => Some("Write feedback first, then save it here.".into()),
            ADD | DELETE | SHARE if self.change.is_under_way() => Some("The last change is still being saved.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut List<v1::SavedComment>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(comment)) => {
                self.chosen.replace(Some(comment.text.clone()));
                cx.pop();
            }
            (ADD, _) => self.save(v1::SavedComment { text: self.draft.clone(), ..Default::default() }, cx),
            (SHARE, Some(comment)) => {
                self.save(v1::SavedComment { shared: !comment.shared, ..comment.clone() }, cx);
            }
            (DELETE, Some(comment)) => self.ask_delete(comment, cx),
            _ => return false,
        }
        true
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }
}
