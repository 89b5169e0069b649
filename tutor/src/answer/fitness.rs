//! Tests whether a model is fit to answer students. It gets beginners' questions in the tutor's own prompt, each with
//! the passage that explains it and two that don't.
//!
//! A right answer applies the passage, so it has a phrase that the prompt lacks. That detects a wrong or missing answer,
//! but not a false remark beside a right one.

use serde::Deserialize;

use super::instructions::{self, Request, Style};
use super::lengths::Lengths;
use super::policy::Level;
use crate::model::budget::Estimate;
use crate::model::client::{Client, Limits};
use crate::model::profile::Score;
use crate::model::prompt::{Exchange, Prompt, Quote};
use crate::model::request::Model;
use crate::model::stream::End;

const ANSWER_TOKENS: usize = 128;
const PASSAGES: usize = 3;

/// A line of `questions/fitness.jsonl`.
#[derive(Debug, Deserialize)]
struct Case {
    question: String,
    heading: String,
    passage: String,
    /// A right answer has one of these phrases.
    right: Vec<String>,
}

impl Case {
    fn is_right(&self, answer: &str) -> bool {
        let plain = answer.replace(['`', '*'], "").replace('"', "'").to_lowercase();
        self.right.iter().any(|phrase| plain.contains(phrase))
    }
}

fn cases() -> Vec<Case> {
    let parse = |line| serde_json::from_str(line).expect("the built-in questions are valid");
    include_str!("../../questions/fitness.jsonl").lines().map(parse).collect()
}

/// Returns the prompt for one case. Its passage is the first, second or third in turn.
fn prompt(cases: &[Case], at: usize) -> Prompt {
    let quote = |case: &Case| Quote::new("course page", &format!("{}\n{}", case.heading, case.passage));
    let mut quotes: Vec<Quote> = cases.iter().cycle().skip(at).take(PASSAGES).map(quote).collect();
    quotes.rotate_right(at % PASSAGES);

    let words = Lengths::SHORT.answer_words;
    let instruction = instructions::for_turn(Request::Question, Level::FullExplanation, Style::Hints, words);
    let exchange = Exchange { quotes, message: cases[at].question.clone(), instruction, answer: None };
    Prompt { system: instructions::system("Programming in Python", ""), exchanges: vec![exchange] }
}

/// Asks the model all questions. `on_progress` receives the number of the next question and the total. If the model
/// fails to answer one, the error says how its stream ended.
pub async fn test(
    client: &Client,
    model: &Model,
    limits: Limits,
    mut on_progress: impl FnMut(usize, usize),
) -> Result<Score, End> {
    let model = Model { answer: ANSWER_TOKENS, temperature: 0.0, ..model.clone() };
    let cases = cases();
    let mut score = Score::default();
    for (at, case) in cases.iter().enumerate() {
        on_progress(at + 1, cases.len());
        let request = prompt(&cases, at).build(&model, &Estimate::default());
        let request = request.ok_or_else(|| End::Refused("there is no room for a question".into()))?;

        let (answer, end) = client.chat_to_end(&request.body, limits).await;
        match end {
            End::Stop(_) | End::Length(_) | End::Repeats => score.asked += 1,
            end => return Err(end),
        }
        if !case.is_right(&answer) {
            score.misses.push((case.question.clone(), answer));
        }
    }
    Ok(score)
}

#[cfg(test)]
mod tests {
    use lectern_test_kit::fake_ollama::answer;

    use super::*;
    use crate::fixture::{MODEL, server};
    use crate::model::client::Api;

    #[test]
    fn copying_the_prompt_is_wrong() {
        let cases = cases();
        for (at, case) in cases.iter().enumerate() {
            let quoted = prompt(&cases, at).quoted();
            assert!(quoted.contains(&case.passage));
            assert!(!case.is_right(&format!("{quoted} {}", case.question)), "{case:?}");
        }
    }

    #[tokio::test]
    async fn score_counts_right_answers() {
        let (_fake, client) = server(Api::Ollama, answer("Convert them with `int(text)`.")).await;
        let score = test(&client, &MODEL, Limits::WARM, |_, _| ()).await.unwrap();
        assert_eq!((score.asked, score.right(), score.has_passed()), (12, 1, false));
    }
}
