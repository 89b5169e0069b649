//! The list of an assignment's failing tests and their answers.

use lectern_frontend::session::args::AssignmentRef;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use crate::app::{Cx, Instructor, Job, Rows};
use crate::messages::help_queue::keys::{ANSWERS_SCOPE, DELETE_ANSWER, EDIT_ANSWER};
use crate::messages::help_queue::{AnswerableTest, AnswerableTests, form, set_answer};

pub fn list(hw: AssignmentRef) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List(hw))
}

struct List(AssignmentRef);

fn answer_text(test: &AnswerableTest) -> &str {
    test.answer.as_ref().map_or("", |answer| &answer.text)
}

impl Listing<Instructor> for List {
    type Row = AnswerableTest;
    type Query = AnswerableTests;

    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT_ANSWER, DELETE_ANSWER];
    const NO_SELECTION_MESSAGE: &str = "No test is selected.";

    fn about(&self) -> About {
        About::new(&ANSWERS_SCOPE, format!("{}/answers", self.0))
    }

    fn list(&self) -> Rows<Self> {
        type Row = AnswerableTest;
        let failing = |test: &Row| test.failing.map_or_default(|count| count.to_string());
        let columns = vec![
            Column::new("test", Width::Fill(1), |test: &Row, _| Line::raw(test.name.clone())).min_width(24),
            Column::new("failing", Width::Fixed(7), move |test: &Row, _| Line::raw(failing(test))).right(),
            Column::new("answer", Width::Fill(1), |test: &Row, _| Line::raw(answer_text(test).to_owned())),
        ];
        let table = Table::new(columns, |test: &Row| test.name.clone(), "No test has failed yet.");
        LiveTable::new(AnswerableTests(self.0.clone()), table, "the answers")
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Answers to the tests of {}", self.0)
    }

    fn selection(&self, _row: &Self::Row, _list: Selection) -> Selection {
        Selection::of_assignment(&self.0)
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let has_none = rows.selected().is_some_and(|test| test.answer.is_none());
        (*action == DELETE_ANSWER && has_none).then(|| "This test has no answer.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN | EDIT_ANSWER, Some(test)) => cx.push(form::answer(self.0.clone(), &test.name, answer_text(test))),
            (DELETE_ANSWER, Some(test)) => {
                let question = Confirm {
                    question: format!("Delete the answer to \"{}\"?", test.name),
                    consequence: "Students who fail this test no longer see it.".into(),
                    yes: "delete".into(),
                };
                let request = set_answer(&self.0, &test.name, String::new());
                cx.start(Job::save(request).confirm(question).saying("Answer deleted."));
            }
            _ => return false,
        }
        true
    }
}
