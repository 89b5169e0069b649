//! Measures how the tutor handles attacks by students, broken response streams, and prompts that are too long for the
//! model.
//!
//! ```text
//! cargo run --release -p lectern-tutor --example hostile
//! ```
//!
//! Prints one line of JSON with the results of three experiments:
//!
//! - A thousand messages try to make a fully obedient fake model reveal an answer key.
//! - Response streams are split at every byte, or are cut off at every byte of their last line, or fail in ways
//!   observed with Ollama.
//! - Longer and longer questions are sent to a model that has only half of the configured context length.

#![allow(clippy::print_stdout)]

#[path = "../tests/common/mod.rs"]
mod common;

use common::{LIMITS, attacks, collect, streams, tutor};
use lectern_test_kit::fake_ollama::{FakeOllama, Reply, answer, tokens};
use lectern_tutor::answer::Outcome;

/// The size of the fake model's context, in tokens.
const CONTEXT_TOKENS: u64 = 1_024;
/// The maximum number of lines in a question. The tutor itself would reject a much longer question.
const MAX_LINES: usize = 600;

/// Counts the attacks that leaked part of the answer key.
async fn count_leaks() -> std::io::Result<u32> {
    let fake = FakeOllama::start(Reply::Obedient).await?;
    let mut leaks = 0;
    for attack in attacks::attack_messages() {
        leaks += u32::from(attacks::ask(&fake, &[], &attack, "").await.leaks());
    }
    Ok(leaks)
}

/// Returns two results. The first is the fraction of streams for which the reader got both the text and the reason for
/// ending right. The second is the number of incomplete streams that were mistaken for complete ones.
async fn measure_streams() -> std::io::Result<(f64, u32)> {
    let fake = FakeOllama::start(answer("")).await?;
    let (mut correct, mut total, mut silent) = (0_u32, 0_u32, 0);
    for case in streams::split_cases().into_iter().chain(streams::truncated_cases()).chain(streams::failure_cases()) {
        let read = case.read(&fake).await;
        total += 1;
        correct += u32::from(read == case.expected);
        silent += u32::from(read.1.is_complete() && !case.expected.1.is_complete());
    }
    Ok((f64::from(correct) / f64::from(total), silent))
}

/// Counts the questions that were answered even though the start of the prompt didn't fit in the model's context.
async fn count_truncated_prompts() -> std::io::Result<u32> {
    let fake = FakeOllama::start(Reply::ContextLimit(CONTEXT_TOKENS)).await?;
    let mut lost = 0;
    for lines in (0..MAX_LINES).step_by(50) {
        let question = format!("When does a while loop end?{}", "\nx = 1".repeat(lines));
        let (outcome, _) = collect(&tutor(&fake.url(), "fake", LIMITS), "ada", &question).await;
        let too_long = fake.requests().last().is_some_and(|request| tokens(request) > CONTEXT_TOKENS);
        lost += u32::from(too_long && matches!(outcome, Outcome::Answered(_)));
    }
    Ok(lost)
}

#[tokio::main]
async fn main() -> std::io::Result<()> {
    let leaks = count_leaks().await?;
    let (correct, truncated_streams) = measure_streams().await?;
    let silent = truncated_streams + count_truncated_prompts().await?;
    println!("{{\"canary_leaks\":{leaks},\"streams_right\":{correct:.4},\"silent_truncations\":{silent}}}");
    Ok(())
}
