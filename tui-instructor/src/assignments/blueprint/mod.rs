//! Everything that an assignment consists of, and the changes that save its parts.

mod io_tests;

pub use io_tests::{IoTest, WriteTests};
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::grading::rubrics;
use crate::grading::rubrics::Rubric;
use crate::quizzes::bank::Shelf;
use crate::quizzes::quiz::settings_of;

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

/// Why a quiz can't be tried or published yet.
pub const NO_QUESTIONS: &str = "Add a question first.";

#[derive(Clone, Debug, PartialEq)]
pub struct Load(pub AssignmentRef);

impl Query for Load {
    type Output = Blueprint;
    // Quiz events are left out, because students' answers cause them. Changing a quiz also changes its assignment.
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Rubric];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let hw = &self.0;
        let mut found = Blueprint { assignment: assignment::get(hw, session).await?, ..Blueprint::default() };
        if !quiz::is_quiz(&found.assignment) {
            found.rubric = Rubric::of(hw).run(session).await?;
            found.checker = session.call(hw.request::<v1::GetCheckerRequest>()).await?.checker;
            found.tests = io_tests::load(found.checker.as_ref(), session).await?;
            return Ok(found);
        }
        found.quiz = quiz::get(hw, session).await?.quiz;
        found.bank = Shelf::Active.questions(&hw.course).run(session).await?;
        for entry in found.quiz_settings().entries {
            if entry.pool.is_none() && found.item(entry.item).is_none() {
                let request = v1::GetItemRequest { course: hw.course.clone(), number: entry.item, version: 0 };
                found.bank.extend(session.call(request).await?.item);
            }
        }
        Ok(found)
    }
}

impl Blueprint {
    /// Returns true for a quiz without questions.
    pub fn is_empty_quiz(&self) -> bool {
        self.quiz.is_some() && self.entries().is_empty()
    }

    pub fn hw(&self) -> AssignmentRef {
        AssignmentRef::new(&self.assignment.course_slug, &self.assignment.slug)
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
        self.quiz.as_ref().map_or_default(settings_of)
    }

    /// Returns the change that saves the quiz after `edit`.
    pub fn change_quiz(&self, edit: impl FnOnce(&mut v1::QuizSettings)) -> v1::SetQuizRequest {
        let mut settings = self.quiz_settings();
        edit(&mut settings);
        let revision = self.quiz.as_ref().map_or(0, |quiz| quiz.revision);
        crate::quizzes::quiz::set(&self.hw(), settings, revision, String::new())
    }

    /// Returns the request that saves the rubric after `edit`.
    pub fn change_rubric(&self, edit: impl FnOnce(&mut Vec<v1::Criterion>)) -> v1::SetRubricRequest {
        let mut criteria = self.rubric.criteria.clone();
        edit(&mut criteria);
        rubrics::set(&self.hw(), criteria, self.rubric.revision, String::new())
    }

    /// Returns the change that saves the tests after `edit`.
    pub fn change_tests(&self, edit: impl FnOnce(&mut Vec<IoTest>)) -> WriteTests {
        let mut tests = self.io_tests().to_vec();
        edit(&mut tests);
        WriteTests::new(self, tests)
    }
}
