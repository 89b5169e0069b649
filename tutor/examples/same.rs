//! Measures how often a student's question is matched to a published answer. Two kinds of question are measured:
//! rewordings of the published question, and different questions that only look similar.
//!
//! ```text
//! cargo run --release -p lectern-tutor --example same -- tutor/questions/same.jsonl
//! ```
//!
//! Each input line is `{"published","same":[…],"other":[…]}`. The output is one line of JSON.

#![allow(clippy::print_stdout)]

use std::error::Error;

use lectern_search::question_similarity;
use serde::Deserialize;

#[derive(Deserialize)]
struct Line {
    published: String,
    same: Vec<String>,
    other: Vec<String>,
}

/// Returns the fraction of questions that match the published question from the same input line.
fn match_rate(lines: &[Line], questions: fn(&Line) -> &[String]) -> f64 {
    let (mut matched, mut total) = (0_u32, 0_u32);
    for line in lines {
        for question in questions(line) {
            matched += u32::from(question_similarity(question, &line.published).is_some());
            total += 1;
        }
    }
    f64::from(matched) / f64::from(total.max(1))
}

fn main() -> Result<(), Box<dyn Error>> {
    let path = std::env::args().nth(1).ok_or("name the file with the questions")?;
    let text = std::fs::read_to_string(&path).map_err(|error| format!("{path} cannot be read: {error}"))?;
    let lines: Vec<Line> = text.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;
    let (same, other) = (match_rate(&lines, |line| &line.same), match_rate(&lines, |line| &line.other));
    println!("{{\"shown_for_the_same\":{same:.4},\"shown_for_another\":{other:.4}}}");
    Ok(())
}
