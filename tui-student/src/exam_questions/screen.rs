//! Opens the form for a question, the staff's answer, or the list of earlier questions.

use lectern_frontend::features::messages::threads::ExamQuestions;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing, Rows};
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::screen::{About, Cx};
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen, WriteScreen};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{ASK_AGAIN, EXAM_QUESTIONS_SCOPE};
use super::{has_new_answer, is_own_question, query};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;

/// Returns why the student can't ask now. A new answer can still be opened after the end.
pub fn disabled_reason(exam: &AssignmentRef, is_running: bool, model: &Model) -> Option<String> {
    let is_available = is_running || model.answered_exams.contains(exam);
    (!is_available).then(|| "This works only while your time runs.".into())
}

/// Opens a new answer if there is one. Otherwise opens the list of questions, or the form for the first.
pub fn open(exam: &AssignmentRef, cx: &mut Cx<'_, Student>) {
    let exam = exam.clone();
    cx.model.asked_about = Some(exam.clone());

    cx.start(Job::query(query(&exam), move |threads, cx: &mut Cx<'_, Student>| {
        if let Some(answered) = threads.iter().find(|it| has_new_answer(it)) {
            cx.push(ThreadScreen::new(answered.clone(), Role::Student));
        } else if threads.iter().any(is_own_question) {
            cx.push(ListScreen::new(OwnQuestions(exam)));
        } else {
            cx.push(WriteScreen::exam_question(&exam.course, &exam.assignment));
        }
    }));
}

/// The student's questions about one quiz or exam.
struct OwnQuestions(AssignmentRef);

impl Listing<Student> for OwnQuestions {
    type Row = v1::Thread;
    type Query = ExamQuestions;

    const NO_SELECTION_MESSAGE: &'static str = "No question is selected.";

    fn about(&self) -> About {
        About::new(&EXAM_QUESTIONS_SCOPE, "questions")
    }

    fn list(&self) -> Rows<Student, Self> {
        let key = |thread: &v1::Thread| thread.number.to_string();
        let table = Table::new(columns(), key, format!("No questions yet. Press {ASK_AGAIN} to ask one."));
        LiveTable::with_rows(query(&self.0), table, "your questions", |all| {
            all.iter().filter(|it| is_own_question(it)).cloned().collect()
        })
    }

    fn heading(&self, _rows: &Rows<Student, Self>) -> String {
        format!("Your questions about {}", self.0)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Student, Self>, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, rows.selected()) {
            (ASK_AGAIN, _) => cx.push(WriteScreen::exam_question(&self.0.course, &self.0.assignment)),
            (OPEN, Some(thread)) => cx.push(ThreadScreen::new(thread.clone(), Role::Student)),
            _ => return false,
        }
        true
    }
}

fn columns() -> Vec<Column<v1::Thread>> {
    vec![
        Column::new("question", Width::Fill(1), |it: &v1::Thread, _| Line::raw(it.title.clone())),
        Column::new("state", Width::Fixed(10), |it: &v1::Thread, ctx| match it.state() {
            _ if has_new_answer(it) => Line::styled("new answer", ctx.theme.good),
            v1::ThreadState::Open => Line::styled("open", ctx.theme.warn),
            v1::ThreadState::Resolved => Line::styled("resolved", ctx.theme.dim),
            _ => Line::raw("answered"),
        }),
    ]
}
