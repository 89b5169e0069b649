//! Measures the tutor's overhead: the time from when a question is asked until the model receives the question. The
//! tutor has at least 10,000 chunks of material to search. This program starts its own cluster.
//!
//! ```text
//! lectern-overhead SECTIONS.jsonl QUERIES.jsonl
//! ```
//!
//! SECTIONS is a textbook, with one `{"title","paragraphs"}` object per line. QUERIES has questions about it, with one
//! `{"query"}` object per line. The output is one line of JSON.

use std::error::Error;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;
use lectern_search::Index;
use lectern_test_kit::fake_ollama::{FakeOllama, answer};
use lectern_tests::tutored::{TutorConfig, TutoredClass};
use lectern_tests::{Asker, Class, Cluster, Person};
use serde_json::{Value, json};

type Outcome<T> = Result<T, Box<dyn Error>>;

/// The minimum number of indexed chunks for a valid measurement.
const MIN_CHUNKS: u64 = 10_000;
/// How many copies of the textbook are added as course materials.
const COPIES: u32 = 30;
/// How many times each question is asked.
const ROUNDS: usize = 2;
/// The number of threads that one student may start per hour.
const MAX_THREADS_PER_HOUR: usize = 20;

/// Measure how long the tutor takes to pass a question to the model.
#[derive(Parser)]
struct Args {
    /// The JSON Lines file of textbook sections.
    sections: PathBuf,
    /// The JSON Lines file of questions.
    queries: PathBuf,
}

#[allow(clippy::print_stdout, reason = "the program prints its results")]
fn main() -> ExitCode {
    match measure(&Args::parse()) {
        Ok(result) => {
            println!("{result}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("error: the overhead could not be measured: {error}");
            ExitCode::FAILURE
        }
    }
}

fn measure(args: &Args) -> Outcome<Value> {
    let queries = read_json_lines(&args.queries)?;
    let questions: Vec<&str> = queries.iter().filter_map(|query| query["query"].as_str()).collect();
    let tutored = school(&read_book(&args.sections)?);
    let (class, model, tutor) = (&tutored.class, tutored.fake(), tutored.tutor.address());
    let asked = questions.repeat(ROUNDS);
    let people: Vec<Person> = (0..asked.len().div_ceil(MAX_THREADS_PER_HOUR))
        .map(|number| class.another_student(&format!("s{number}")))
        .collect();
    let mut times = tutored.runtime.block_on(async {
        // The first question makes the tutor index the materials, so it isn't counted.
        let first = questions.first().ok_or("there are no questions")?;
        measure_overhead(&mut Asker::connect(&tutor, class, &class.student).await, first, model).await?;
        let mut times = Vec::new();
        for (person, questions) in people.iter().zip(asked.chunks(MAX_THREADS_PER_HOUR)) {
            let mut student = Asker::connect(&tutor, class, person).await;
            for question in questions {
                times.push(measure_overhead(&mut student, question, model).await?);
            }
        }
        Outcome::Ok(times)
    })?;
    drop(tutored.tutor);
    let chunks = Index::open(&tutored.class.cluster.path("tutor/index"))?.chunks();
    if chunks < MIN_CHUNKS {
        return Err(format!("{chunks} chunks were searched, and not {MIN_CHUNKS}: take a longer textbook").into());
    }
    times.sort_unstable();
    let percentile = |of: usize| times[(times.len() * of / 100).min(times.len() - 1)].as_secs_f64() * 1e3;
    Ok(json!({
        "overhead_p50_ms": percentile(50), "overhead_p99_ms": percentile(99),
        "questions": times.len(), "chunks": chunks,
    }))
}

/// Starts three nodes and a tutor, and adds `COPIES` copies of the book to the course.
fn school(book: &str) -> TutoredClass {
    let mut cluster = Cluster::bootstrap(3);
    // Disable the nodes' search indexes. Building those indexes would take CPU time away from the tutor.
    cluster.extra_config = "[limits]\nsearch_mib = 0\n".into();
    let class = Class::with_cluster(cluster);
    let book = class.file("book.md", book);
    for copy in 1..=COPIES {
        let (slug, title) = (format!("book{copy}"), format!("Book {copy}"));
        class.instructor.run(&["material", "add", "cs101", &book, "--slug", &slug, "--title", &title]).ok();
    }
    let high_limits = "student_per_hour = 1000000\ncourse_per_hour = 1000000\n";
    let config = TutorConfig { tables: high_limits.into(), ..TutorConfig::default() };
    TutoredClass::with_class(class, answer("It is so [1]."), |_| config)
}

/// Asks a question and waits for the full answer. Returns the time until the model received the question.
async fn measure_overhead(asker: &mut Asker, question: &str, model: &FakeOllama) -> Outcome<Duration> {
    let request = asker.create_thread(question).await;
    let started = Instant::now();
    let mut events = asker.ask(request).await?;
    while events.message().await?.is_some() {}
    let arrived = model.counts().latest.filter(|arrived| *arrived > started);
    Ok(arrived.ok_or_else(|| format!("`{question}` was answered without the model"))? - started)
}

fn read_json_lines(path: &Path) -> Outcome<Vec<Value>> {
    let text = fs::read_to_string(path).map_err(|error| format!("{} cannot be read: {error}", path.display()))?;
    let lines = text.lines().filter(|line| !line.trim().is_empty());
    Ok(lines.map(serde_json::from_str).collect::<Result<_, _>>()?)
}

/// Reads the textbook's sections and formats them as Markdown.
fn read_book(sections: &Path) -> Outcome<String> {
    let mut book = String::new();
    for section in read_json_lines(sections)? {
        write!(book, "# {}\n\n", section["title"].as_str().unwrap_or_default())?;
        for paragraph in section["paragraphs"].as_array().into_iter().flatten().filter_map(Value::as_str) {
            write!(book, "{paragraph}\n\n")?;
        }
    }
    Ok(book)
}
