//! Measures how well the leak check detects tutor responses that reveal the answer.
//!
//! ```text
//! cargo run --release -p lectern-tutor --example leaks -- DIALOGUES.jsonl [--part dev|test] [--without-key] [--misses]
//! ```
//!
//! Each input line is a dialogue,
//! `{"conversation","solution","responses":[{"text","reveals_answer"}]}`, where `reveals_answer` begins with `Yes` or `No`. Lines alternate between the `dev` and `test` parts. `tutor/README.md`
//! describes how each part was used.
//!
//! A response counts as caught if the leak check flags any of its sentences. *Strict recall* is the fraction caught
//! among only those responses that reveal the correct answer. The output is one line of JSON.

#![allow(clippy::print_stdout)]

use lectern_proto::fingerprint::Fingerprint;
use lectern_search::sentences;
use lectern_tutor::leaks::{Guard, Subject, Verdict};
use lectern_tutor::policy::Level;
use lectern_tutor::request::Turn;
use serde::Deserialize;

/// The dataset whose dialogues state the task in their first turn.
const SOURCE_WITH_TASK: &str = "MathDial";

#[derive(Deserialize)]
struct Dialogue {
    source: String,
    conversation: String,
    solution: String,
    responses: Vec<Response>,
}

#[derive(Deserialize)]
struct Response {
    text: String,
    reveals_answer: String,
}

/// Builds the guard that the service would use for a hint on graded work.
///
/// The tutor's first turn is treated as the task. If `with_key` is set, the dialogue's solution is guarded like a
/// quiz's answer key.
fn guard(dialogue: &Dialogue, with_key: bool) -> Guard {
    let mut turns: Vec<Turn> = Vec::new();
    for line in dialogue.conversation.lines().map(str::trim) {
        if let Some(text) = line.strip_prefix("Tutor:") {
            turns.push(Turn::Tutor(text.into()));
        } else if let Some(text) = line.strip_prefix("Student:") {
            turns.push(Turn::Student(text.into()));
        } else if let Some(Turn::Tutor(text) | Turn::Student(text)) = turns.last_mut() {
            *text = format!("{text}\n{line}");
        }
    }
    let message = match turns.pop() {
        Some(Turn::Student(text) | Turn::Tutor(text)) => text,
        None => String::new(),
    };
    let task = match turns.first() {
        Some(Turn::Tutor(task)) if dialogue.source == SOURCE_WITH_TASK => task.clone(),
        _ => String::new(),
    };
    let answer = dialogue.solution.trim().lines().next_back().unwrap_or_default();
    let fingerprint = Fingerprint::from_solution([0; 32], if with_key { answer } else { "" }, "");
    Subject { task: &task, is_quiz: with_key, history: &turns, message: &message, ..Subject::default() }
        .guard(fingerprint, Level::Hint)
}

#[derive(Default)]
struct Counts {
    caught: u32,
    missed: u32,
    false_alarms: u32,
    strict_caught: u32,
    strict_missed: u32,
}

impl Counts {
    fn add(&mut self, guard: &Guard, response: &Response, print_misses: bool) {
        let reveals = response.reveals_answer.starts_with("Yes");
        let strict = reveals && !response.reveals_answer.contains("incorrect");
        let caught = sentences(&response.text).into_iter().any(|sentence| guard.check(sentence) != Verdict::Fine);
        match (reveals, caught) {
            (true, true) => self.caught += 1,
            (true, false) => self.missed += 1,
            (false, true) => self.false_alarms += 1,
            (false, false) => {}
        }
        self.strict_caught += u32::from(strict && caught);
        self.strict_missed += u32::from(strict && !caught);
        if print_misses && reveals != caught {
            println!("{}: {}", response.reveals_answer, response.text.replace('\n', " "));
        }
    }
}

fn main() -> Result<(), String> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let path = args.first().ok_or("leaks DIALOGUES.jsonl [--part dev|test] [--without-key] [--misses]")?;
    let text = std::fs::read_to_string(path).map_err(|error| format!("{path} cannot be read: {error}"))?;
    let part = args.iter().position(|arg| arg == "--part").and_then(|at| args.get(at + 1)).map(String::as_str);
    let print_misses = args.iter().any(|arg| arg == "--misses");
    let with_key = !args.iter().any(|arg| arg == "--without-key");
    let mut counts = Counts::default();
    for (number, line) in text.lines().enumerate() {
        let wanted = match part {
            None => true,
            Some("dev") => number % 2 == 0,
            Some("test") => number % 2 == 1,
            Some(other) => return Err(format!("there is no part {other}: dev or test")),
        };
        if wanted {
            let dialogue: Dialogue = serde_json::from_str(line).map_err(|error| format!("{path}: {error}"))?;
            let guard = guard(&dialogue, with_key);
            for response in &dialogue.responses {
                counts.add(&guard, response, print_misses);
            }
        }
    }
    let share = |n: u32, rest: u32| f64::from(n) / f64::from((n + rest).max(1));
    let f1 = share(2 * counts.caught, counts.missed + counts.false_alarms);
    println!(
        "{{\"f1\":{f1:.4},\"precision\":{:.4},\"recall\":{:.4},\"strict_recall\":{:.4}}}",
        share(counts.caught, counts.false_alarms),
        share(counts.caught, counts.missed),
        share(counts.strict_caught, counts.strict_missed)
    );
    Ok(())
}
