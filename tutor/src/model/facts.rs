//! Tests a language model's accuracy with 30 simple factual questions. Each question is sent
//! along with the passage that answers it. The test therefore measures the model and not the search.
//!
//! An answer is scored by looking for known phrases. This detects a wrong or missing fact, but not a false remark added
//! to a correct answer.

use serde::{Deserialize, Serialize};

use super::budget::Estimate;
use super::client::{Client, Limits};
use super::prompt::{Exchange, Prompt, Quote};
use super::request::Model;
use super::stream::End;

/// A model passes if it gets at most this many questions wrong. Some misses are tolerated, because a correct answer
/// with unexpected wording is scored as wrong.
pub const MAX_MISSES: usize = 2;
/// The maximum length of the model's answer to each question, in tokens.
const ANSWER_TOKENS: usize = 96;
/// Answers are scored by their phrases, so the model is asked to stay close to the passage.
const INSTRUCTIONS: &str = "You are the tutor of a course. Answer from the excerpts. Where one of them says it, use its own \
sentence. Answer in one or two sentences.";

/// A line of `questions/facts.jsonl`.
#[derive(Debug, Deserialize)]
struct Fact {
    question: String,
    passage: String,
    /// A right answer has one of these phrases.
    right: Vec<String>,
    /// A right answer has none of these phrases.
    #[serde(default)]
    contradicts: Vec<String>,
}

/// A language model's result in the accuracy test.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Score {
    /// The number of questions asked.
    pub asked: usize,
    /// The questions that the model got wrong, with its answers.
    pub misses: Vec<(String, String)>,
}

impl Score {
    /// Returns the number of right answers.
    pub fn right(&self) -> usize {
        self.asked.saturating_sub(self.misses.len())
    }

    /// Returns true if the model is good enough to answer students.
    pub fn has_passed(&self) -> bool {
        self.asked > 0 && self.misses.len() <= MAX_MISSES
    }
}

fn facts() -> Vec<Fact> {
    let parse = |line| serde_json::from_str(line).expect("the built-in facts are valid");
    include_str!("../../questions/facts.jsonl").lines().map(parse).collect()
}

impl Fact {
    fn is_right(&self, answer: &str) -> bool {
        let plain = answer.replace(['`', '*'], "").to_lowercase().replace('−', "-");
        let plain = plain.split_whitespace().collect::<Vec<_>>().join(" ");
        let has = |phrase: &String| {
            plain.match_indices(phrase.as_str()).any(|(at, _)| {
                let (before, after) = (&plain[..at], &plain[at + phrase.len()..]);
                let is_decimal = after.strip_prefix('.').is_some_and(|rest| rest.starts_with(char::is_numeric));
                !before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphanumeric) && !is_decimal
            })
        };
        self.right.iter().any(has) && !self.contradicts.iter().any(has)
    }
}

/// Asks the model all questions. `on_progress` receives the number of questions asked so far and the total. If the
/// model fails to answer a question, the error says how its stream ended.
pub async fn test(
    client: &Client,
    model: &Model,
    limits: Limits,
    mut on_progress: impl FnMut(usize, usize),
) -> Result<Score, End> {
    let model = Model { answer: ANSWER_TOKENS, temperature: 0.0, ..model.clone() };
    let (facts, mut score) = (facts(), Score::default());
    for fact in &facts {
        on_progress(score.asked, facts.len());
        let quotes = vec![Quote::new("excerpt", &fact.passage)];
        let exchange = Exchange { quotes, message: fact.question.clone(), ..Exchange::default() };
        let request =
            Prompt { system: INSTRUCTIONS.into(), exchanges: vec![exchange] }.build(&model, &Estimate::default());
        let request = request.ok_or_else(|| End::Refused("there is no room for an excerpt".into()))?;
        let mut answer = String::new();
        let collect = |text: &str| {
            answer += text;
            true
        };
        match client.chat(&request.body, limits, collect).await {
            End::Stop(_) | End::Length(_) | End::Repeats => score.asked += 1,
            end => return Err(end),
        }
        if !fact.is_right(&answer) {
            score.misses.push((fact.question.clone(), answer));
        }
    }
    Ok(score)
}

#[cfg(test)]
mod tests {
    use lectern_test_kit::fake_ollama::{FakeOllama, answer};

    use super::*;

    /// The prompt tells the model to use the passage's own words, so the passage itself must count as a correct answer.
    #[test]
    fn quoting_source_passage_counts_as_correct_answer() {
        let facts = facts();
        let missed: Vec<&Fact> = facts.iter().filter(|fact| !fact.is_right(&fact.passage)).collect();
        assert!(facts.len() == 30 && missed.is_empty(), "{missed:?}");
    }

    /// The model `smollm2:1.7b` actually gave these wrong answers.
    #[test]
    fn false_answers_are_scored_as_wrong() {
        let facts = facts();
        for (question, answer) in [
            ("word[1:4]", "word[1:4] gives 'roud."),
            ("b = a copy", "Yes, b = a copies the list. The assignment `b = a` does not create a new list."),
            ("while loop test", "The while loop tests its condition after each iteration of the loop body."),
            ("greatest common", "The GCD is 36."),
        ] {
            let fact = facts.iter().find(|fact| fact.question.contains(question)).unwrap();
            assert!(!fact.is_right(answer), "{answer}");
        }
    }

    #[tokio::test]
    async fn model_without_correct_answers_fails_accuracy_test() {
        let fake = FakeOllama::start(answer("Good question.")).await.unwrap();
        let client = Client::new(&fake.url(), Limits::WARM.connect).unwrap();
        let score = test(&client, &crate::fixture::MODEL, Limits::WARM, |_, _| ()).await.unwrap();
        assert_eq!((score.asked, score.right(), score.has_passed()), (30, 0, false));
    }
}
