//! Quizzes: their settings, results and regrades.

pub mod args;
pub mod command;
mod create;
pub mod exam;
pub mod form;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

pub use create::{Create, default_settings, publish};
use futures_util::future::try_join3;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

/// A quiz with its attempts and the statistics of its questions.
#[derive(Clone, Debug, Default)]
pub struct QuizResults {
    pub quiz: v1::Quiz,
    /// All students' attempts, without their questions.
    pub attempts: Vec<v1::QuizAttempt>,
    pub statistics: v1::GetItemStatisticsResponse,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Results(AssignmentRef);

impl Query for Results {
    type Output = QuizResults;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let hw = &self.0;
        let statistics = session.call(hw.request::<v1::GetItemStatisticsRequest>());
        let attempts = session.list(hw.request::<v1::ListQuizAttemptsRequest>());
        let (found, statistics, attempts) = try_join3(quiz::get(hw, session), statistics, attempts).await?;
        Ok(QuizResults { quiz: found.quiz.unwrap_or_default(), statistics, attempts })
    }
}

/// One of a student's attempts, with its questions.
#[derive(Clone, Debug, PartialEq)]
pub struct Attempt {
    hw: AssignmentRef,
    user: String,
    number: u32,
}

impl Query for Attempt {
    type Output = v1::QuizAttempt;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        Ok(quiz::attempt(&self.hw, self.number, &self.user, session).await?.0)
    }
}

/// Returns a quiz's settings. The server stores none before the first question, so such a quiz gets the defaults.
pub fn settings_of(quiz: &v1::Quiz) -> v1::QuizSettings {
    quiz.settings.clone().filter(|_| quiz.revision > 0).unwrap_or_else(|| v1::QuizSettings {
        scores: v1::ResultsWhen::AfterAttempt.into(),
        answers: v1::ResultsWhen::AfterClose.into(),
        shuffle_options: true,
        ..Default::default()
    })
}

/// Builds the request that replaces a quiz's questions and rules.
pub fn set(quiz: &AssignmentRef, settings: v1::QuizSettings, base_revision: u64, reason: String) -> v1::SetQuizRequest {
    v1::SetQuizRequest { settings: Some(settings), base_revision, reason, lower: false, ..quiz.request() }
}

/// Builds the request that changes how a question is scored in all attempts.
fn regrade(hw: &AssignmentRef, regrade: v1::ItemRegrade, reason: String) -> v1::RegradeItemRequest {
    v1::RegradeItemRequest { regrade: Some(regrade), reason, ..hw.request() }
}

/// Returns a draw's totals as a row for the table of questions. Its `item` is 0, and its `version` is the quiz's entry.
fn draw_row(draw: &v1::DrawStatistics) -> v1::ItemStatistics {
    let pool = draw.pool.clone().unwrap_or_default();
    let source = if !pool.topic.is_empty() {
        lectern_frontend::text::clean(&pool.topic)
    } else if pool.items.is_empty() {
        "the question bank".into()
    } else {
        lectern_frontend::text::count(pool.items.len(), "question", "questions")
    };
    let difficulty = if pool.difficulty > 0 { format!(", difficulty {}", pool.difficulty) } else { String::new() };

    let prompt = format!("{} from {source}{difficulty}", pool.draw);
    v1::ItemStatistics { version: draw.entry, prompt, ..draw.totals.clone().unwrap_or_default() }
}

/// Returns the first column of a row of statistics: the question's number, or `draw`.
fn row_label(row: &v1::ItemStatistics) -> String {
    if row.item == 0 { "draw".into() } else { row.item.to_string() }
}

/// Formats `part` as a percentage of `whole`, rounded to a whole number. Returns a dash if `whole` is 0.
fn format_share(part: u32, whole: u32) -> String {
    if whole == 0 {
        "–".into()
    } else {
        format!("{}%", (u64::from(part) * 200 + u64::from(whole)) / (2 * u64::from(whole)))
    }
}

/// Takes a value in ten-thousandths and formats it with two decimals, such as `-0.31`.
fn format_two_decimals(value: i64) -> String {
    let rounded = (value.unsigned_abs() + 50) / 100;
    let sign = if value < 0 && rounded > 0 { "-" } else { "" };
    format!("{sign}{}.{:02}", rounded / 100, rounded % 100)
}
