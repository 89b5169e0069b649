//! The list for adding questions from the bank to a quiz.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::Table;

use super::QuizAndBank;
use super::keys::PICK_QUESTIONS_SCOPE;
use crate::app::previews::{self, Pane};
use crate::app::{Cx, Instructor, Job, Rows};
use crate::assignments::blueprint::Load;
use crate::quizzes::bank;
use crate::ui::keys::SELECT_ROW;
use crate::ui::labels;

/// Returns the screen that lists the questions that a quiz doesn't have yet.
pub fn list(hw: &AssignmentRef) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { hw: hw.clone() })
}

struct List {
    hw: AssignmentRef,
}

impl Listing<Instructor> for List {
    type Row = v1::Item;
    type Query = QuizAndBank;

    fn about(&self) -> About {
        About::new(&PICK_QUESTIONS_SCOPE, "question bank")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(
            bank::screen::columns(std::rc::Rc::default()),
            |it: &v1::Item| it.number.to_string(),
            "The question bank has no other questions.",
        );
        LiveTable::with_rows(QuizAndBank(Load(self.hw.clone())), table, "the question bank", |quiz| {
            quiz.bank
                .iter()
                .filter(|item| quiz.entries().iter().all(|entry| entry.item != item.number))
                .cloned()
                .collect()
        })
    }

    fn preview(&self, item: &v1::Item, pane: &Pane<'_>) -> Option<Preview> {
        previews::question(item, pane)
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        labels::with_selected(&format!("{SELECT_ROW} selects, {OPEN} adds to the quiz"), rows.table().marked().len())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.value()) {
            (SELECT_ROW, _) => rows.table_mut().toggle_mark(),
            (OPEN, Some(quiz)) => {
                let items = rows.table().targets();
                let question =
                    format!("Add {} to {}?", text::count(items.len() as u64, "question"), self.hw.assignment);
                let question = Confirm { question, consequence: String::new(), yes: "add".into() };
                let entries = items.iter().map(|item| v1::QuizEntry { item: item.number, ..Default::default() });
                cx.start(
                    Job::save(quiz.change_quiz(|settings| settings.entries.extend(entries)))
                        .confirm(question)
                        .closing(),
                );
            }
            _ => return false,
        }
        true
    }
}
