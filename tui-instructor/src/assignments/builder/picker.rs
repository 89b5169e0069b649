//! The list for adding questions from the bank to a quiz.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Confirm;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::Table;

use super::blueprint::Blueprint;
use super::keys::PICK_QUESTIONS_SCOPE;
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::AssignmentRef;
use crate::app::program::Cx;
use crate::legacy::listing::{Listing, Rows};
use crate::quizzes::bank;
use crate::ui::keys::SELECT_ROW;
use crate::ui::labels;

/// The questions that a quiz doesn't have yet.
pub struct QuestionPicker(pub AssignmentRef);

impl Listing for QuestionPicker {
    type Row = v1::Item;
    type Value = Blueprint;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Quiz];

    fn scope(&self) -> &'static Scope {
        &PICK_QUESTIONS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(
            bank::screen::columns(std::rc::Rc::default()),
            |it: &v1::Item| it.number.to_string(),
            "The question bank has no other questions.",
        );
        List::with_rows(table, "the question bank", |quiz: &Blueprint| {
            quiz.bank
                .iter()
                .filter(|item| quiz.entries().iter().all(|entry| entry.item != item.number))
                .cloned()
                .collect()
        })
    }

    fn title(&self) -> String {
        "question bank".into()
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        labels::with_selected("Space selects, enter adds to the quiz", rows.table().marked().len())
    }

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Blueprint(self.0.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Blueprint, Failure>> {
        if let Message::Blueprint(result) = message { Some(result.map(|it| *it)) } else { None }
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let quiz = rows.value().filter(|_| *action == OPEN)?;
        let items = rows.table().targets();
        let question = format!("Add {} to {}?", text::count(items.len() as u64, "question"), self.0.assignment);
        let entries = items.iter().map(|item| v1::QuizEntry { item: item.number, ..Default::default() });
        Some((
            Confirm { question, consequence: String::new(), yes: "add".into() },
            quiz.change_quiz(|settings| settings.entries.extend(entries)),
        ))
    }

    fn change_applied(&self, _made: Made, cx: &mut Cx<'_>) {
        cx.pop();
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, _cx: &mut Cx<'_>) -> bool {
        if *action == SELECT_ROW {
            rows.table_mut().toggle_mark();
        }
        *action == SELECT_ROW
    }
}
