//! Generates practice questions from a course's materials, and lets the staff review them.
//!
//! A [`Plan`] lists the steps, and each [`Step`] saves its drafts. A draft stores the key of what it was made from. So
//! the question bank alone says what is left to do, after an interruption or on another machine.

pub mod command;
mod examples;
pub mod keys;
mod languages;
mod plan;
mod progress;
mod prose;
pub mod review;
pub mod screen;
#[cfg(test)]
mod tests;
mod variants;

use std::collections::BTreeSet;

use languages::Language;
use lectern_frontend::session::{Change, Query, Result, Session};
use lectern_proto::v1;
use plan::Plan;

use super::Shelf;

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
            feedback: format!("{}\n\nSee {place}.", content.feedback).trim_start().to_owned(),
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

/// Returns the key that a generated question stores.
fn key(content: &v1::ItemContent) -> Option<&str> {
    content.source.as_ref().map(|source| source.key.as_str())
}

/// A question and its variants, before they are saved.
#[derive(Clone, Debug, PartialEq)]
struct Generated {
    question: v1::ItemContent,
    variants: Vec<v1::ItemContent>,
}

/// What became of an example or a passage.
type Attempt = std::result::Result<Generated, Skip>;

/// What a step makes questions from.
#[derive(Clone, Debug, PartialEq)]
enum Input {
    /// All examples of one material in one language, in order.
    Examples(&'static Language, Vec<examples::Example>),
    Prose(prose::Passage),
    /// The questions of all examples that have variants.
    Variants(Vec<Generated>),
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

#[derive(Debug, Default)]
struct Outcome {
    /// The numbers of the saved drafts, without variants.
    drafted: Vec<u32>,
    /// The numbers of the saved variants.
    variants: Vec<u32>,
    /// The questions whose variants a later step saves.
    with_variants: Vec<Generated>,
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
    NotJava,
    NoCompiler,
    NoRunner,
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
            Self::NotJava => "doesn't compile on its own",
            Self::NoCompiler => "needs a compiler",
            Self::NoRunner => "needs lectern-runner, on Linux",
            Self::Unusable => "the model's question was unusable",
        }
    }
}

impl Change for Step {
    type Output = Outcome;

    async fn apply(self, session: &Session) -> Result<Outcome> {
        let mut outcome = Outcome { known: self.known, ..Outcome::default() };
        let attempts = match &self.input {
            Input::Examples(language, examples) => examples::questions(language, examples).await?,
            Input::Prose(passage) => {
                let question = Box::pin(passage.question(&self.course, session)).await?;
                vec![question.map(|question| Generated { question, variants: Vec::new() })]
            }
            Input::Variants(generated) => {
                outcome.variants = Box::pin(variants::save(&self.course, generated, session)).await?;
                return Ok(outcome);
            }
        };

        let mut items = Vec::new();
        for attempt in attempts {
            let generated = match attempt {
                Ok(generated) => generated,
                Err(reason) => {
                    outcome.skipped.push(reason);
                    continue;
                }
            };

            if key(&generated.question).is_some_and(|key| outcome.known.insert(key.to_owned())) {
                items.push(generated.question.clone());
            } else {
                outcome.skipped.push(Skip::Known);
            }
            // A question that the course already has may still lack its variants.
            if !generated.variants.is_empty() {
                outcome.with_variants.push(generated);
            }
        }

        outcome.drafted = save_drafts(&self.course, items, session).await?;
        Ok(outcome)
    }
}

/// Saves drafts, and returns their numbers.
async fn save_drafts(course: &str, items: Vec<v1::ItemContent>, session: &Session) -> Result<Vec<u32>> {
    if items.is_empty() {
        return Ok(Vec::new());
    }
    let added = session.call(v1::CreateItemsRequest { course: course.into(), items, drafted: true }).await?;
    Ok((added.first_number..added.first_number + added.count).collect())
}

/// Returns all of a course's questions, including those that were declined.
async fn read_bank(course: &str, session: &Session) -> Result<Vec<v1::Item>> {
    let mut items = Vec::new();
    // Drafts come first, because a review may move them to the other shelves meanwhile.
    for shelf in [Shelf::Drafts, Shelf::Active, Shelf::Archive] {
        items.extend(shelf.questions(course).run(session).await?);
    }
    Ok(items)
}
