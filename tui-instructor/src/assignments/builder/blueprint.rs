//! Everything that an assignment consists of, and the changes that save its parts.

use lectern_cli::coursework::assignment;
use lectern_cli::grading::rubric;
use lectern_cli::quizzes::quiz;
use lectern_proto::v1;
use lectern_session::{Result, Session, pages};

use super::io_tests::{self, IoTest};
use crate::app::effects::Change;
use crate::app::model::AssignmentRef;
use crate::autograding;
use crate::grading::rubrics;

/// An assignment with its rubric and tests, or a quiz with its questions.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Blueprint {
    pub assignment: v1::Assignment,
    pub rubric: v1::Rubric,
    pub checker: Option<v1::Checker>,
    /// The tests, or `None` if they come from files that forms can't express.
    pub tests: Option<Vec<IoTest>>,
    pub quiz: Option<v1::Quiz>,
    /// For a quiz: the course's questions, including archived ones that the quiz still asks.
    pub bank: Vec<v1::Item>,
}

impl Blueprint {
    pub async fn load(hw: &AssignmentRef, session: &Session) -> Result<Self> {
        let mut found = Self { assignment: assignment::get(hw, session).await?, ..Self::default() };
        if !quiz::is_quiz(&found.assignment) {
            found.rubric = rubric::get(hw, session).await?;
            found.checker = autograding::command::get(hw, session).await?.checker;
            found.tests = io_tests::load(found.checker.as_ref(), session).await?;
            return Ok(found);
        }
        found.quiz = quiz::get(hw, session).await?.quiz;
        let request = |page_token| v1::ListItemsRequest { course: hw.course.clone(), page_token, ..Default::default() };
        found.bank = pages::all(session, request).await?;
        for entry in found.quiz_settings().entries {
            if entry.pool.is_none() && found.item(entry.item).is_none() {
                let request = v1::GetItemRequest { course: hw.course.clone(), number: entry.item, version: 0 };
                found.bank.extend(session.call(request).await?.item);
            }
        }
        Ok(found)
    }

    pub fn hw(&self) -> AssignmentRef {
        crate::assignments::assignment::screen::reference(&self.assignment)
    }

    pub fn item(&self, number: u32) -> Option<&v1::Item> {
        self.bank.iter().find(|item| item.number == number)
    }

    pub fn content(&self, number: u32) -> Option<&v1::ItemContent> {
        self.item(number)?.content.as_ref()
    }

    pub fn io_tests(&self) -> &[IoTest] {
        self.tests.as_deref().unwrap_or_default()
    }

    pub fn entries(&self) -> &[v1::QuizEntry] {
        self.quiz.as_ref().and_then(|quiz| quiz.settings.as_ref()).map_or(&[], |settings| &settings.entries)
    }

    pub fn checker_settings(&self) -> v1::CheckerSettings {
        self.checker.as_ref().and_then(|checker| checker.settings.clone()).unwrap_or_default()
    }

    pub fn quiz_settings(&self) -> v1::QuizSettings {
        self.quiz.as_ref().map(super::quiz::settings_of).unwrap_or_default()
    }

    /// Returns the change that saves the quiz after `edit`.
    pub fn change_quiz(&self, edit: impl FnOnce(&mut v1::QuizSettings)) -> Change {
        let mut settings = self.quiz_settings();
        edit(&mut settings);
        let revision = self.quiz.as_ref().map_or(0, |quiz| quiz.revision);
        Change::SetQuiz(crate::quizzes::quiz::command::set_request(&self.hw(), settings, revision, String::new()))
    }

    /// Returns the change that saves the rubric after `edit`.
    pub fn change_rubric(&self, edit: impl FnOnce(&mut Vec<v1::Criterion>)) -> Change {
        let mut criteria = self.rubric.criteria.clone();
        edit(&mut criteria);
        Change::SetRubric(rubrics::command::set_request(&self.hw(), criteria, self.rubric.revision, String::new()))
    }

    /// Returns the change that saves the tests after `edit`.
    pub fn change_tests(&self, edit: impl FnOnce(&mut Vec<IoTest>)) -> Change {
        let mut tests = self.io_tests().to_vec();
        edit(&mut tests);
        io_tests::change(self, tests)
    }
}
