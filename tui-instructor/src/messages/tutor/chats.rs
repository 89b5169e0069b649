//! The list of the chats in which students asked the same question.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::CHATS_SCOPE;
use super::{Difficulties, Row, is_same_question};
use crate::app::{Cx, Instructor, Rows};
use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::messages::to_students::screen::RecipientsScreen;
use crate::ui::labels;

/// Returns the screen for one of the unanswered questions in `query`.
pub fn list(query: Difficulties, question: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { query, question: question.to_owned() })
}

struct List {
    query: Difficulties,
    question: String,
}

impl Listing<Instructor> for List {
    type Row = v1::Thread;
    type Query = Difficulties;

    const ROW_ACTIONS: &[Action] = &[OPEN, MESSAGE_LIST];
    const NO_SELECTION_MESSAGE: &str = "No chat is selected.";

    fn about(&self) -> About {
        About::new(&CHATS_SCOPE, "chats")
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("student", Width::Fill(1), |it: &v1::Thread, _| Line::raw(labels::name(it.author.as_ref())))
                .min_width(16),
            Column::new("last message", Width::Fixed(17), |it: &v1::Thread, ctx| {
                Line::styled(ctx.time(it.updated_at_ms), ctx.theme.dim)
            }),
        ];
        let key = |it: &v1::Thread| labels::username(it.author.as_ref());
        let table = Table::new(columns, key, "Nobody waits for this answer any more.");

        let question = self.question.clone();
        LiveTable::with_rows(self.query.clone(), table, "the chats", move |found| chats_about(&question, found))
    }

    fn selection(&self, chat: &v1::Thread, list: Selection) -> Selection {
        list.with_student(chat.author.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Who asked: {}", self.question)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(chat)) => cx.push(ThreadScreen::new(chat.clone(), Role::Staff)),
            (MESSAGE_LIST, _) => {
                let students = rows.table().shown().filter_map(|chat| chat.author.clone());
                cx.push(RecipientsScreen::new(&self.query.course, "", students));
            }
            _ => return false,
        }
        true
    }
}

fn chats_about(question: &str, found: &v1::GetDifficultiesResponse) -> Vec<v1::Thread> {
    let chats = Row::all(found).into_iter().find_map(|row| match row {
        Row::Question(text, chats) if is_same_question(&text, question) => Some(chats),
        _ => None,
    });
    chats.unwrap_or_default()
}
