//! The library of reusable grading comments: the user's own, and those shared within the course.

use std::cell::RefCell;
use std::rc::Rc;

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::screen::{About, Confirm};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{COMMENTS_SCOPE, SHARE};
use super::{SavedComments, delete, first_line, save};
use crate::app::{Cx, Instructor, Job, Model, Rows};
use crate::ui::keys::{ADD, DELETE};
use crate::ui::roles;

/// Passes the selected comment back to the screen that opened the library.
pub type ChosenComment = Rc<RefCell<Option<String>>>;

pub struct Comments {
    course: String,
    /// The feedback being written on the grading screen. The user can save it as a new comment.
    draft: String,
    chosen: ChosenComment,
    saving: Ticket<()>,
}

impl Comments {
    /// Creates the list for a course. When the user picks a comment, its text is stored in `chosen`.
    pub fn new(course: &str, draft: String, chosen: ChosenComment) -> Self {
        Self { course: course.into(), draft, chosen, saving: Ticket::default() }
    }

    fn save(&mut self, id: &str, text: &str, shared: bool, cx: &mut Cx<'_>) {
        self.saving = cx.start(Job::save(save(&self.course, id, text, shared)).saying("Comment saved."));
    }

    fn ask_delete(&mut self, comment: &v1::SavedComment, cx: &mut Cx<'_>) {
        let confirm = Confirm {
            question: format!("Delete the comment “{}”?", first_line(comment)),
            consequence: "Feedback that contains it is kept.".into(),
            yes: "delete".into(),
        };
        self.saving =
            cx.start(Job::save(delete(&self.course, &comment.comment_id)).confirm(confirm).saying("Deleted."));
    }
}

impl Listing<Instructor> for Comments {
    type Row = v1::SavedComment;
    type Query = SavedComments;

    const HEADING: &'static str = "Saved comments";
    const ROW_ACTIONS: &'static [Action] = &[OPEN, DELETE, SHARE];
    const NO_SELECTION_MESSAGE: &'static str = "No comment is selected.";

    fn about(&self) -> About {
        About::new(&COMMENTS_SCOPE, "comments")
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("comment", Width::Fill(3), |it: &v1::SavedComment, _| Line::raw(first_line(it))).min_width(24),
            Column::new("whose", Width::Fixed(18), |it: &v1::SavedComment, ctx| match (it.shared, &it.author) {
                (true, Some(author)) => Line::raw(format!("shared, {}", author.username)),
                _ => Line::styled("yours", ctx.theme.dim),
            })
            .drop_order(1),
        ];
        let empty = format!("No saved comments yet. Write one while grading, then press {ADD} here.");
        LiveTable::new(
            SavedComments::of(&self.course),
            Table::new(columns, |it: &v1::SavedComment| it.comment_id.clone(), empty),
            "the comments",
        )
    }

    fn disabled(&self, action: &Action, _rows: &Rows<Self>) -> Option<String> {
        match *action {
            ADD if self.draft.trim().is_empty() => Some("Write feedback first, then save it here.".into()),
            ADD | DELETE | SHARE if self.saving.is_running() => Some("The last change is still being saved.".into()),
            _ => None,
        }
    }

    fn forbidden(&self, action: &Action, comment: &Self::Row, model: &Model) -> Option<String> {
        match *action {
            SHARE | DELETE => roles::author_or_instructors(comment.author.as_ref(), &self.course, model),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(comment)) => {
                self.chosen.replace(Some(comment.text.clone()));
                cx.pop();
            }
            (ADD, _) => self.save("", &self.draft.clone(), false, cx),
            (SHARE, Some(comment)) => self.save(&comment.comment_id, &comment.text, !comment.shared, cx),
            (DELETE, Some(comment)) => self.ask_delete(comment, cx),
            _ => return false,
        }
        true
    }
}
