//! The list of an assignment's most failed tests. Each opens the students who fail it.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::FAILED_TESTS_SCOPE;
use super::{Attempt, Failing, screen};
use crate::app::{Cx, Instructor, Rows};

/// The tests that most students fail in the attempts that count.
#[derive(Clone, Debug, PartialEq)]
pub struct FailedTests(AssignmentRef);

impl Query for FailedTests {
    type Output = Vec<v1::DifficultTest>;
    // The server reads every student's result, which is too much to repeat after each submission.
    const EVENTS: &[EventKind] = &[];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let activity = session.call(self.0.request::<v1::GetActivityRequest>()).await?;
        let to_row = |test: v1::FailedTest| v1::DifficultTest {
            assignment_slug: self.0.assignment.clone(),
            name: test.name,
            failing: test.students,
            tested: activity.tested,
        };
        Ok(activity.failed_tests.into_iter().map(to_row).collect())
    }
}

pub fn list(hw: AssignmentRef) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List(hw))
}

struct List(AssignmentRef);

impl Listing<Instructor> for List {
    type Row = v1::DifficultTest;
    type Query = FailedTests;

    fn about(&self) -> About {
        About::new(&FAILED_TESTS_SCOPE, format!("{}/failed tests", self.0))
    }

    fn list(&self) -> Rows<Self> {
        type Row = v1::DifficultTest;
        let columns = vec![
            Column::new("test", Width::Fill(1), |it: &Row, _| Line::raw(text::clean(&it.name))).min_width(16),
            Column::new("students", Width::Fixed(20), |it: &Row, _| {
                Line::raw(format!("{} of {} failing", it.failing, it.tested))
            })
            .right(),
        ];
        let table = Table::new(columns, |it: &Row| it.name.clone(), "No common failures.");
        LiveTable::new(FailedTests(self.0.clone()), table, "the tests")
    }

    fn selection(&self, _row: &Self::Row, _list: Selection) -> Selection {
        Selection::of_assignment(&self.0)
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Most failed tests of {}", self.0)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let (OPEN, Some(test)) = (*action, rows.selected()) else { return false };
        cx.push(screen::list(Failing { hw: self.0.clone(), test: test.name.clone(), attempt: Attempt::Counted }));
        true
    }
}
