//! The page that builds an assignment or a quiz.
//!
//! `outline` lists the parts of the assignment's blueprint, and `screen` shows them beside the student's view. Each part
//! has a form, which saves it at once.

pub mod criterion;
pub mod keys;
pub mod new_quiz;
mod outline;
mod picker;
pub mod quiz;
mod screen;
pub mod test_form;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};
use lectern_tui_kit::remote::Failure;
pub use outline::Part;
pub use screen::BuilderScreen;

use crate::assignments::blueprint::{Blueprint, Load};
use crate::quizzes;
use crate::quizzes::bank;

/// A quiz's blueprint that also follows changes to the question bank.
#[derive(Clone, Debug, PartialEq)]
struct QuizAndBank(Load);

impl Query for QuizAndBank {
    type Output = Blueprint;
    const EVENTS: &[EventKind] = &[EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.0.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        self.0.run(session).await
    }
}

/// Adds a question to the bank, and then to the end of a quiz. The output says why the second step was refused.
#[derive(Clone, Debug, PartialEq)]
struct AddQuestion {
    hw: AssignmentRef,
    content: v1::ItemContent,
}

impl Change for AddQuestion {
    type Output = Option<String>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let item = bank::add(&self.hw.course, vec![self.content]).apply(session).await?.first_number;
        let stored = lectern_frontend::features::quizzes::quiz::get(&self.hw, session).await?.quiz.unwrap_or_default();
        let mut settings = quizzes::quiz::settings_of(&stored);
        // An earlier try may have added it already.
        if settings.entries.iter().any(|entry| entry.item == item) {
            return Ok(None);
        }
        settings.entries.push(v1::QuizEntry { item, ..Default::default() });
        let added = session.call(quizzes::quiz::set(&self.hw, settings, stored.revision, String::new())).await;
        half_done(added, &format!("Question {item} is in the question bank, but not in the quiz"))
    }
}

/// Saves a question in the bank, and then its points in one quiz. The output says why the second step was refused.
#[derive(Clone, Debug, PartialEq)]
struct SaveQuestion {
    content: Option<bank::Update>,
    points: Option<v1::SetQuizRequest>,
}

impl Change for SaveQuestion {
    type Output = Option<String>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        match (self.content, self.points) {
            (Some(content), Some(points)) => {
                content.apply(session).await?;
                half_done(points.apply(session).await, "The question is saved, but not its points")
            }
            (Some(content), None) => content.apply(session).await.map(|_| None),
            (None, Some(points)) => points.apply(session).await.map(|_| None),
            (None, None) => Ok(None),
        }
    }
}

/// Turns the refusal of a second step into a message. The form then closes, so that the first step isn't repeated.
fn half_done<T>(second_step: Result<T>, state: &str) -> Result<Option<String>> {
    match second_step {
        Ok(_) => Ok(None),
        Err(error) if error.is_transient() => Err(error),
        Err(error) => Ok(Some(format!("{state}: {}", Failure::from(error).sentence()))),
    }
}
