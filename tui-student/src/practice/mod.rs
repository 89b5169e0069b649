//! Practice questions, and how well the student knows each topic.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;
mod unknown_topic;

use lectern_frontend::features::quizzes::{practice, rounds};
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{OptionalRead as _, Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

/// Refuses an answer to a numeric question, which would otherwise count as a miss.
pub const NOT_A_NUMBER: &str = "That is not a number, so it didn't count. Write it like 0.25, -3 or 6e23.";

/// The student's mastery of each topic of the course with this slug, weakest first.
#[derive(Clone, Debug, PartialEq)]
pub struct Topics(pub String);

impl Query for Topics {
    type Output = Vec<v1::TopicMastery>;
    const EVENTS: &[EventKind] = &[EventKind::Grade, EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        practice::mastery(&CourseArg::new(&self.0), "", session).await
    }
}

/// The topics of the course with this slug, in the order in which they are practised.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan(pub String);

impl Query for Plan {
    type Output = Vec<rounds::Topic>;
    const EVENTS: &[EventKind] = &[EventKind::Grade, EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        rounds::topics(&self.0, session).await
    }
}

/// The topic that the student should practise next in any of the courses with these slugs.
#[derive(Clone, Debug, PartialEq)]
pub struct WeakestTopic(pub Vec<String>);

/// A topic to practise.
#[derive(Clone, Debug, PartialEq)]
pub struct Suggestion {
    pub course: String,
    /// The student's level in the topic.
    pub mastery: v1::TopicMastery,
}

impl Query for WeakestTopic {
    type Output = Option<Suggestion>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut suggestions = Vec::new();
        for course in &self.0 {
            let topics = rounds::topics(course, session).await?;
            let next = topics.into_iter().find(|topic| topic.is_next && topic.is_worth_practising());
            suggestions.extend(next.map(|topic| Suggestion { course: course.clone(), mastery: topic.mastery }));
        }
        Ok(suggestions.into_iter().min_by_key(|it| it.mastery.percent.unwrap_or(u32::MAX)))
    }
}

/// The student's style for the tutor's answers in the course with this slug, and whether it has questions to practise.
#[derive(Clone, Debug, PartialEq)]
pub struct PracticeSettings(pub String);

impl Query for PracticeSettings {
    type Output = v1::ListMasteryResponse;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.call(v1::ListMasteryRequest { course: self.0.clone(), page_size: 1, ..Default::default() }).await
    }
}

/// The next practice question. The server repeats it until it is answered.
#[derive(Clone, Debug, PartialEq)]
pub struct NextQuestion {
    pub course: String,
    /// The topic, or empty for any topic.
    pub topic: String,
}

impl Query for NextQuestion {
    type Output = v1::PracticeQuestion;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self { course, topic } = self.clone();
        let response = match session.call(v1::PractiseRequest { course, topic }).await {
            Err(error) if !self.topic.is_empty() => unknown_topic::recover(self, error, session).await?,
            response => response?,
        };
        Ok(response.question.unwrap_or_default())
    }
}

/// The passage that explains a missed question, if there is one.
#[derive(Clone, Debug, PartialEq)]
pub struct Passage {
    pub course: String,
    pub words: String,
    pub topic: String,
    /// The section that the question was generated from.
    pub source: Option<Box<v1::ItemSource>>,
}

impl Query for Passage {
    type Output = Option<v1::Excerpt>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        if let Some(source) = &self.source {
            let linked = practice::source_passage(session, &self.course, source).await;
            return Ok(linked.or_warn("the course's materials").flatten());
        }
        Ok(practice::find_passage(session, &self.course, &self.words, &self.topic).await)
    }
}

impl Passage {
    /// Creates the query, if the student missed the question.
    fn after(course: &str, asked: &v1::PracticeQuestion, answered: &v1::AnswerPracticeResponse) -> Option<Self> {
        let words = practice::passage_query(asked, answered)?;
        let source = answered.result.as_ref()?.source.clone();
        Some(Self {
            course: course.to_owned(),
            words,
            source,
            topic: asked.topics.first().cloned().unwrap_or_default(),
        })
    }
}

/// Returns the request that answers a question. An empty answer reveals the correct one.
pub fn answer(course: &str, number: u32, answer: v1::Answer) -> v1::AnswerPracticeRequest {
    v1::AnswerPracticeRequest { course: course.to_owned(), number, answer: Some(answer) }
}
