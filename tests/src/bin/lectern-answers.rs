//! Measures how well a tutor without a model answers questions about the sample course. Starts its own cluster.
//!
//! ```text
//! lectern-answers QUESTIONS.jsonl [--part dev|test] [--typos] [--ollama URL --embedding NAME] [--show]
//! ```
//!
//! Each input line is `{"question","shows":[…]}`, with phrases from the course's pages. A passage is right if it contains
//! one of them. `{due hw2}` stands for the due date of `hw2`. If the list is empty, the course doesn't answer the
//! question, and the tutor must not be sure.
//!
//! Without `--embedding`, passages are found by keyword search only.
//!
//! The input lines alternate between the `dev` set and the `test` set. The `dev` set was used to develop the search.
//! The last line of the output is JSON.

#![allow(clippy::print_stdout, reason = "the program prints its results")]

use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_client::v1::{TutorEnd, ask_event};
use lectern_tests::tutored::{Tutor, TutorConfig};
use lectern_tests::{Asker, Class, Cluster, Person};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

type Outcome<T> = Result<T, Box<dyn Error>>;

/// The number of questions for each student. A student may start 20 threads per hour, which leaves room for retries.
const QUESTIONS_PER_STUDENT: usize = 10;
/// How long to wait for the tutor to compute the sample course's embeddings.
const EMBEDDING_TIMEOUT: Duration = Duration::from_mins(5);

/// Measure how well the tutor answers questions about the sample course.
#[derive(Parser)]
struct Args {
    /// The JSON Lines file of questions.
    questions: PathBuf,
    /// Use only the odd-numbered lines (dev) or the even-numbered lines (test).
    #[arg(long, value_parser = ["dev", "test"])]
    part: Option<String>,
    /// The URL of an Ollama server.
    #[arg(long)]
    ollama: Option<String>,
    /// The Ollama embedding model to use.
    #[arg(long, requires = "ollama")]
    embedding: Option<String>,
    /// Add a typo to the longest word of each question.
    #[arg(long)]
    typos: bool,
    /// Print each question with its answer.
    #[arg(long)]
    show: bool,
}

#[derive(Deserialize)]
struct Question {
    #[serde(rename = "question")]
    text: String,
    shows: Vec<String>,
}

/// The tutor's answer, as the student received it.
struct Answer {
    /// The passages that the answer quotes from, or the whole answer if it needed no search.
    passages: Vec<String>,
    is_sure: bool,
    body: String,
    /// The time until the first text arrived.
    latency: Duration,
}

/// Counts how often the tutor was right, and how often it was sure.
#[derive(Default)]
struct Tally {
    answerable: u32,
    right_first: u32,
    among_three: u32,
    /// The number of answers whose own text contains an expected phrase. An answer can quote from the right passage and
    /// still leave the phrase out.
    phrase_shown: u32,
    sure: u32,
    sure_and_right: u32,
    unanswerable: u32,
    sure_of_unanswerable: u32,
}

impl Tally {
    /// Counts an answer, and returns true if it is acceptable. `phrases` is empty for an unanswerable question.
    fn add(&mut self, phrases: &[String], answer: &Answer) -> bool {
        if phrases.is_empty() {
            self.unanswerable += 1;
            self.sure_of_unanswerable += u32::from(answer.is_sure);
            return !answer.is_sure;
        }
        let rank = answer.passages.iter().position(|passage| contains_any(passage, phrases));
        self.answerable += 1;
        self.right_first += u32::from(rank == Some(0));
        self.among_three += u32::from(rank.is_some());
        self.phrase_shown += u32::from(rank.is_some() && contains_any(&answer.body, phrases));
        self.sure += u32::from(answer.is_sure);
        self.sure_and_right += u32::from(answer.is_sure && rank.is_some());
        rank.is_some()
    }
}

fn main() -> ExitCode {
    match measure(&Args::parse()) {
        Ok(result) => {
            println!("{result}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("error: the answers could not be measured: {error}");
            ExitCode::FAILURE
        }
    }
}

fn measure(args: &Args) -> Outcome<Value> {
    let mut questions = read_questions(&args.questions, args.part.as_deref())?;
    for (number, question) in questions.iter_mut().enumerate().filter(|_| args.typos) {
        question.text = mistyped(&question.text, number);
    }
    let class = sample_course();
    let runtime = Runtime::new()?;
    let url = match &args.ollama {
        Some(url) => url.clone(),
        None => runtime.block_on(unused_url())?,
    };
    let ollama = format!("embedding = \"{}\"\n", args.embedding.as_deref().unwrap_or_default());
    let tutor = Tutor::start(&class, "owl", &url, "none", &TutorConfig { ollama, ..TutorConfig::default() });
    let people: Vec<Person> = (0..=questions.len() / QUESTIONS_PER_STUDENT)
        .map(|number| class.another_student(&format!("s{number}")))
        .collect();
    let mut times = Vec::new();
    let (mut tally, mut without_embedding) = (Tally::default(), 0);
    let cold_latency = runtime.block_on(async {
        // The first question makes the tutor index the course.
        let first = ask(&mut Asker::connect(&tutor.address(), &class, &class.student).await, "Xylophones?").await?;
        if args.embedding.is_some() {
            tutor.await_embeddings(EMBEDDING_TIMEOUT);
        }
        for (person, questions) in people.iter().zip(questions.chunks(QUESTIONS_PER_STUDENT)) {
            let mut student = Asker::connect(&tutor.address(), &class, person).await;
            for question in questions {
                let by_words = tutor.searches("words");
                let mut answer = ask(&mut student, &question.text).await?;
                // On a busy machine, embedding the question can take too long, and the tutor falls back to keyword
                // search. Ask once more, because the goal is to measure the search with embeddings.
                if args.embedding.is_some() && tutor.searches("words") > by_words {
                    answer = ask(&mut student, &question.text).await?;
                    without_embedding += u32::from(tutor.searches("words") > by_words + 1);
                }
                let is_right = tally.add(&phrases(&class, question), &answer);
                times.push(answer.latency);
                if args.show {
                    let mark = if is_right { "right" } else { "WRONG" };
                    println!("## {mark}: {}\n\n{}\n", question.text, answer.body);
                }
            }
        }
        Outcome::Ok(first.latency)
    })?;
    times.sort_unstable();
    let slowest = times.last().map_or(0.0, Duration::as_secs_f64);
    let all = u32::try_from(questions.len())?;
    let rounded = |number: f64| (number * 1e3).round() / 1e3;
    let share = |count: u32, total: u32| rounded(f64::from(count) / f64::from(total.max(1)));
    Ok(json!({
        "questions": all, "answerable": tally.answerable, "right_first": share(tally.right_first, tally.answerable),
        "among_three": share(tally.among_three, tally.answerable), "phrase_shown": share(tally.phrase_shown, tally.answerable),
        "sure": share(tally.sure, tally.answerable), "right_when_sure": share(tally.sure_and_right, tally.sure),
        "sure_of_unanswerable": share(tally.sure_of_unanswerable, tally.unanswerable), "without_embedding": without_embedding,
        "slowest_first_text_seconds": rounded(slowest),
        "searches_by_meaning": tutor.searches("meaning"),
        "searches_by_words": tutor.searches("words"), "first_question_seconds": rounded(cold_latency.as_secs_f64()),
    }))
}

fn read_questions(path: &Path, part: Option<&str>) -> Outcome<Vec<Question>> {
    let text = fs::read_to_string(path).map_err(|error| format!("{} cannot be read: {error}", path.display()))?;
    let is_wanted = |number: usize| part.is_none_or(|part| number.is_multiple_of(2) == (part == "dev"));
    let lines = text.lines().enumerate().filter(|(number, _)| is_wanted(*number));
    Ok(lines.map(|(_, line)| serde_json::from_str(line)).collect::<Result<_, _>>()?)
}

/// Adds a typo in the middle of the longest word. `number` selects whether a letter is dropped, doubled, swapped or
/// replaced.
fn mistyped(question: &str, number: usize) -> String {
    let word = question.split(|c: char| !c.is_ascii_alphabetic()).max_by_key(|word| word.len()).unwrap_or_default();
    if word.len() < 4 {
        return question.into();
    }
    let (mut letters, at): (Vec<char>, _) = (word.chars().collect(), word.len() / 2);
    match number % 4 {
        0 => drop(letters.remove(at)),
        1 => letters.insert(at, letters[at]),
        2 => letters.swap(at, at + 1),
        _ => letters[at] = if letters[at] == 'e' { 'a' } else { 'e' },
    }
    question.replacen(word, &String::from_iter(letters), 1)
}

/// Starts a cluster with the sample course, and releases all of its notes.
fn sample_course() -> Class {
    let cluster = Cluster::bootstrap(1).started();
    let admin = cluster.admin();
    let course = concat!(env!("CARGO_MANIFEST_DIR"), "/../data/sample-course");
    admin.run(&["course", "load", course]).ok();
    let sign_in = |username: &str| cluster.activate(username, &admin.issue_code(username));
    let (instructor, student) =
        (sign_in("marguerite.lindqvistosei"), sign_in("zoe.adelwart").with_program("lectern-student"));
    instructor.run(&["material", "update", "cs101/notes-3", "--release", "none"]).ok();
    Class { cluster, admin, instructor, student }
}

/// Returns a URL that nothing listens on.
async fn unused_url() -> Outcome<String> {
    let address = TcpListener::bind("127.0.0.1:0").await?.local_addr()?;
    Ok(format!("http://{address}"))
}

async fn ask(student: &mut Asker, question: &str) -> Outcome<Answer> {
    let request = student.create_thread(question).await;
    let started = Instant::now();
    let mut events = student.ask(request).await?;
    let (mut passages, mut latency) = (Vec::new(), None);
    while let Some(event) = events.message().await? {
        let Some(event) = event.event else { continue };
        if !matches!(event, ask_event::Event::Waiting(_)) {
            latency.get_or_insert_with(|| started.elapsed());
        }
        match event {
            ask_event::Event::Excerpts(found) => passages = found.excerpts.into_iter().map(|it| it.text).collect(),
            ask_event::Event::Done(done) => {
                let answer = done.answer.unwrap_or_default();
                let end = answer.end();
                let is_sure = end != TutorEnd::NothingFound;
                if answer.citations.is_empty() && is_sure {
                    passages = vec![done.body.clone()];
                }
                passages.truncate(if is_sure { 1 } else { 3 });
                return Ok(Answer { passages, is_sure, body: done.body, latency: latency.unwrap_or_default() });
            }
            ask_event::Event::Waiting(_) | ask_event::Event::WaitSeconds(_) | ask_event::Event::Piece(_) => {}
        }
    }
    Err(format!("`{question}` got no answer").into())
}

/// Returns the phrases that mark a passage as right for `question`. Replaces placeholders such as `{due hw2}` with the
/// due date.
fn phrases(class: &Class, question: &Question) -> Vec<String> {
    let due = |phrase: &str| phrase.strip_prefix("{due ").map(|rest| due_day(class, rest.trim_end_matches('}')));
    question.shows.iter().map(|phrase| due(phrase).unwrap_or_else(|| phrase.clone())).collect()
}

/// Returns an assignment's due date in the student's time zone.
fn due_day(class: &Class, slug: &str) -> String {
    let shown = class.student.run(&["assignment", "show", &format!("cs101/{slug}")]).json();
    let due: Timestamp = shown["due_at"].as_str().and_then(|due| due.parse().ok()).expect("it has a due date");
    due.to_zoned_datetime(TimeZone::system()).strftime("%a %-d %b").to_string()
}

/// Returns true if the text contains any of the phrases, ignoring case, line breaks and Markdown formatting.
fn contains_any(text: &str, phrases: &[String]) -> bool {
    let plain = |text: &str| {
        let text = text.replace(['`', '*', '\\'], "").to_lowercase();
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let text = plain(text);
    phrases.iter().any(|phrase| text.contains(&plain(phrase)))
}
