//! The list of what a class is stuck on: topics, failed tests, and the questions that no page answers.

use lectern_frontend::session::args::AssignmentRef;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen, WriteScreen};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::Table;

use super::columns::columns;
use super::keys::{PREVIEW, PUBLISH_ANSWER, STUCK_SCOPE};
use super::{DEFAULT_DAYS, Difficulties, NOBODY_STUCK, Row, chats, preview};
use crate::app::{Cx, Instructor, Rows};
use crate::quizzes::mastery::stuck::StuckStudents;
use crate::quizzes::mastery::stuck_screen;
use crate::results::failing::{self, Attempt, Failing};

const DAY_MS: i64 = 86_400_000;

pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned() })
}

struct List {
    course: String,
}

impl List {
    fn query(&self) -> Difficulties {
        Difficulties { course: self.course.clone(), days: DEFAULT_DAYS }
    }
}

impl Listing<Instructor> for List {
    type Row = Row;
    type Query = Difficulties;

    fn about(&self) -> About {
        About::new(&STUCK_SCOPE, "stuck")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |row: &Row| format!("{} {}", row.kind(), row.subject()), NOBODY_STUCK);
        LiveTable::with_rows(self.query(), table, "the class's difficulties", Row::all)
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Where students are stuck, last {DEFAULT_DAYS} days")
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let has_question = matches!(rows.selected(), Some(Row::Question(..)));
        (*action == PUBLISH_ANSWER && !has_question).then(|| "Select an unanswered question.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let since_ms = cx.now_ms - i64::from(DEFAULT_DAYS) * DAY_MS;
        match (*action, rows.selected()) {
            (OPEN, Some(Row::Topic(topic))) => {
                let asked_since_ms = (topic.asking > 0).then_some(since_ms);
                let query = StuckStudents { course: self.course.clone(), topic: topic.topic.clone(), asked_since_ms };
                cx.push(stuck_screen::list(query, topic.struggling));
            }
            (OPEN, Some(Row::Test(test))) => {
                let hw = AssignmentRef::new(&self.course, &test.assignment_slug);
                let attempt = Attempt::LatestSince(since_ms);
                cx.push(failing::screen::list(Failing { hw, test: test.name.clone(), attempt }));
            }
            (OPEN, Some(Row::Question(text, asked))) if asked.len() > 1 => cx.push(chats::list(self.query(), text)),
            (OPEN, Some(Row::Question(_, chats))) => cx.push(ThreadScreen::new(chats[0].clone(), Role::Staff)),
            (PUBLISH_ANSWER, Some(Row::Question(_, chats))) => cx.push(WriteScreen::publication(&chats[0], "")),
            (PREVIEW, Some(Row::Question(text, chats))) => {
                cx.push(preview::form(&self.course, &chats[0].assignment_slug, text));
            }
            (PREVIEW, Some(Row::Test(test))) => cx.push(preview::form(&self.course, &test.assignment_slug, "")),
            (PREVIEW, _) => cx.push(preview::form(&self.course, "", "")),
            _ => return false,
        }
        true
    }
}
