//! Where the class is stuck, and previews of the tutor's answers.

pub mod args;
mod chats;
mod columns;
pub mod command;
pub mod keys;
pub mod preview;
pub mod screen;
#[cfg(test)]
pub mod tests;

use clap::ValueEnum;
use lectern_client::Reason;
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_frontend::text::clean;
use lectern_proto::v1::ask_event::Event;
use lectern_proto::v1::{self, EventKind, ExplanationStyle};

const DEFAULT_DAYS: u32 = 7;
const NOBODY_STUCK: &str = "No failed tests, difficult topics or unanswered questions.";

/// What a class was stuck on in the last days.
pub type Difficulties = v1::GetDifficultiesRequest;

/// One thing that students are stuck on.
#[derive(Clone, Debug)]
enum Row {
    Topic(v1::DifficultTopic),
    Test(v1::DifficultTest),
    /// A question, with the chats in which it was asked. There is at least one.
    Question(String, Vec<v1::Thread>),
}

impl Row {
    fn all(found: &v1::GetDifficultiesResponse) -> Vec<Row> {
        let mut questions: Vec<(String, Vec<v1::Thread>)> = Vec::new();
        for question in &found.questions {
            let thread = question.thread.clone().unwrap_or_default();
            match questions.iter_mut().find(|(text, _)| is_same_question(text, &question.text)) {
                Some((_, chats)) if chats.iter().any(|chat| chat.author == thread.author) => {}
                Some((_, chats)) => chats.push(thread),
                None => questions.push((question.text.clone(), vec![thread])),
            }
        }
        questions.sort_by_key(|(_, chats)| std::cmp::Reverse(chats.len()));

        let topics = found.topics.iter().cloned().map(Row::Topic);
        let tests = found.tests.iter().cloned().map(Row::Test);
        topics.chain(tests).chain(questions.into_iter().map(|(text, chats)| Row::Question(text, chats))).collect()
    }

    fn kind(&self) -> &'static str {
        match self {
            Row::Topic(_) => "topic",
            Row::Test(_) => "failed test",
            Row::Question(..) => "unanswered",
        }
    }

    fn subject(&self) -> String {
        match self {
            Row::Topic(topic) => clean(&topic.topic),
            Row::Test(test) => clean(&format!("{}/{}", test.assignment_slug, test.name)),
            Row::Question(text, _) => clean(text),
        }
    }

    fn students(&self) -> String {
        match self {
            Row::Topic(topic) => format!("{} asked, {} struggling", topic.asking, topic.struggling),
            Row::Test(test) => format!("{} of {} failing", test.failing, test.tested),
            Row::Question(_, chats) => format!("{} asked", chats.len()),
        }
    }
}

fn is_same_question(one: &str, other: &str) -> bool {
    let normal = |text: &str| text.to_lowercase().trim_end_matches(['?', '.', ' ']).to_owned();
    normal(one) == normal(other)
}

/// The imaginary student of a preview.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Persona {
    /// A student who struggles with the course.
    Weak,
    /// A student who knows it well.
    Strong,
}

impl Persona {
    const ALL: [Persona; 2] = [Persona::Weak, Persona::Strong];

    fn name(self) -> &'static str {
        match self {
            Persona::Weak => "weak",
            Persona::Strong => "strong",
        }
    }
}

/// Returns the text to show for an answer that follows `previous`. Without a language model, both students often get
/// the same passage.
fn preview_text<'a>(answer: &'a v1::ThreadMessage, previous: Option<&v1::ThreadMessage>) -> &'a str {
    if previous.is_some_and(|it| it.body == answer.body) { "The same answer." } else { &answer.body }
}

/// The tutor's answer to an imaginary student. Nothing is saved.
#[derive(Clone, Debug, PartialEq)]
pub struct Preview {
    /// The course's slug.
    pub course: String,
    /// The assignment's slug, or empty.
    pub assignment: String,
    /// The student's question.
    pub question: String,
    /// Who asks.
    pub persona: Persona,
}

impl Query for Preview {
    type Output = v1::ThreadMessage;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let style = match self.persona {
            Persona::Weak => ExplanationStyle::WorkedExample,
            Persona::Strong => ExplanationStyle::Questions,
        };
        let preview = v1::PreviewQuestion {
            text: self.question.clone(),
            assignment: self.assignment.clone(),
            style: style.into(),
        };
        let request = v1::AskRequest {
            course: self.course.clone(),
            preview: Some(preview),
            time_zone: lectern_frontend::text::zone::name(),
            ..Default::default()
        };

        let mut events = session.client().ask_tutor(request).await?;
        while let Some(event) = events.next().await? {
            if let Event::Done(done) = event {
                return Ok(v1::ThreadMessage { body: done.body, tutor: done.answer, ..Default::default() });
            }
        }
        Err(Error::unavailable(Reason::TutorAway, "the connection to the tutor broke before the end of the answer"))
    }
}
