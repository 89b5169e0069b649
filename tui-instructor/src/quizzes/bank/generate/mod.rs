//! Generates practice questions from a course's materials, and lets the staff review them.
//!
//! A [`Plan`] lists the steps, and each [`Step`] saves its drafts. A draft stores the key of what it was made from. So
//! the question bank alone says what is left to do, after an interruption or on another machine.

pub mod command;
mod examples;
pub mod keys;
mod plan;
mod progress;
mod prose;
pub mod screen;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use lectern_proto::v1::{self, EventKind};
use lectern_session::{Change, Query, Result, Session};

use super::{Questions, Shelf};
use plan::Plan;

/// Two questions at each of three difficulties are enough for a level, which takes five answers.
pub const PER_DIFFICULTY: u8 = 2;

/// The section that a question is made from.
#[derive(Clone, Debug, Default, PartialEq)]
struct Origin {
    /// The material's title.
    title: String,
    source: v1::ItemSource,
}

impl Origin {
    /// Gives a question its topic and source, and keeps it out of quizzes' pools.
    fn complete(&self, key: String, content: v1::ItemContent) -> v1::ItemContent {
        let section = &self.source.section;
        let place = if section.is_empty() || *section == self.title {
            format!("{}, page {}", self.title, self.source.page)
        } else {
            format!("\"{section}\" in {}", self.title)
        };
        v1::ItemContent {
            topics: vec![super::topic_of(&self.title)],
            points: lectern_proto::POINT,
            feedback: format!("{}\n\nSee {place}.", content.feedback),
            pools: v1::ItemPools::None.into(),
            source: Some(Box::new(v1::ItemSource { key, ..self.source.clone() })),
            ..content
        }
    }
}

/// Returns the key of a question's source.
fn key_of(text: &str) -> String {
    blake3::hash(text.as_bytes()).to_hex().chars().take(16).collect()
}

/// What a step makes questions from.
#[derive(Clone, Debug, PartialEq)]
enum Input {
    /// All examples of one material, in order.
    Examples(Vec<examples::Example>),
    Prose(prose::Passage),
}

/// Makes some drafts, and saves those that the course doesn't have yet.
#[derive(Clone, Debug, PartialEq)]
struct Step {
    course: String,
    /// The material's title.
    title: String,
    input: Input,
    /// The keys of the questions that the course has when the step starts.
    known: BTreeSet<String>,
}

/// The result of a [`Step`].
#[derive(Debug, Default)]
struct Outcome {
    /// The numbers of the saved drafts.
    drafted: Vec<u32>,
    /// The step's known keys, and those of its drafts.
    known: BTreeSet<String>,
    /// The reason for each example or passage that gave no draft.
    skipped: Vec<Skip>,
}

/// Why an example or a passage gave no draft. The runner prints these names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Deserialize, serde::Serialize)]
#[serde(rename_all = "snake_case")]
enum Skip {
    Known,
    Outside,
    Varies,
    Obvious,
    Silent,
    Fails,
    Long,
    Repeats,
    NotPython,
    #[serde(other)]
    Unusable,
}

impl Skip {
    fn label(self) -> &'static str {
        match self {
            Self::Known => "already drafted",
            Self::Outside => "needs input, files or other modules",
            Self::Varies => "varies between runs",
            Self::Obvious => "gives its answer away",
            Self::Silent => "prints nothing",
            Self::Fails => "fails or runs too long",
            Self::Long => "too much to read or type",
            Self::Repeats => "repeats another example",
            Self::NotPython => "isn't valid Python",
            Self::Unusable => "the model's question was unusable",
        }
    }
}

impl Change for Step {
    type Output = Outcome;

    async fn apply(self, session: &Session) -> Result<Outcome> {
        let made = match &self.input {
            Input::Examples(examples) => examples::questions(examples).await?,
            Input::Prose(passage) => vec![Box::pin(passage.question(&self.course, session)).await?],
        };

        let mut known = self.known;
        let mut outcome = Outcome::default();
        let mut items = Vec::new();
        for question in made {
            match question {
                Ok(item) if item.source.as_ref().is_some_and(|it| known.insert(it.key.clone())) => items.push(item),
                Ok(_) => outcome.skipped.push(Skip::Known),
                Err(reason) => outcome.skipped.push(reason),
            }
        }

        if !items.is_empty() {
            let added = session.call(v1::CreateItemsRequest { course: self.course, items, drafted: true }).await?;
            outcome.drafted.extend(added.first_number..added.first_number + added.count);
        }
        Ok(Outcome { known, ..outcome })
    }
}

/// The practice drafts of the course with this slug. Drafts for quizzes are left out, so that a review never releases
/// their answers.
#[derive(Clone, Debug, PartialEq)]
pub struct PracticeDrafts(String);

impl Query for PracticeDrafts {
    type Output = Vec<v1::Item>;
    const EVENTS: &[EventKind] = &[EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut drafts = Questions::on(Shelf::Drafts, &self.0).run(session).await?;
        drafts.retain(is_for_practice);
        Ok(drafts)
    }
}

pub(super) fn is_for_practice(draft: &v1::Item) -> bool {
    draft.content.as_ref().is_some_and(|it| it.pools() == v1::ItemPools::None)
}

/// Of the generated questions, only a model's have options.
fn is_by_model(content: &v1::ItemContent) -> bool {
    content.source.is_some() && !content.options.is_empty()
}

/// Builds the request that approves practice drafts and releases them.
fn approve(course: &str, items: Vec<u32>) -> v1::ReleaseItemsRequest {
    v1::ReleaseItemsRequest { course: course.into(), items, withdraw: false, approve: true }
}

/// Returns a draft with its answer and feedback, as Markdown.
fn with_answer(content: &v1::ItemContent) -> String {
    let options =
        content.options.iter().map(|it| format!("- {}: {}", if it.right { "Right" } else { "Wrong" }, it.text));
    let typed = content.accepted.iter().chain(content.numbers.iter().map(|it| &it.value));
    let answers: Vec<String> = options.chain(typed.map(|text| format!("Answer: `{text}`"))).collect();
    let warning = if is_by_model(content) { "*A model wrote this. Check its answer.*\n\n" } else { "" };
    format!("{warning}{}\n\n{}\n\n{}", content.prompt, answers.join("\n"), content.feedback)
}
