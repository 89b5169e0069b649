//! Measures how accurately and how quickly search finds the section that a question is about.
//!
//! ```text
//! cargo run --release -p lectern-tutor --example retrieval -- SECTIONS.jsonl QUERIES.jsonl [--part dev|test|all]
//!     [--ollama URL --embedding NAME]
//! ```
//!
//! Each line of SECTIONS is `{"section","title","paragraphs"}`, and each line of QUERIES is `{"query","section"}`. The
//! sections form one material, with one page per section.
//!
//! The queries are split into two parts by section. In order of first appearance, sections alternate between the `dev`
//! part and the `test` part. The search weights were tuned on `dev`. Latency is only measured if `--part` is omitted.
//! With an embedding model, the passages are also reranked by similarity. The output is one line of JSON.
//!
//! To score a query, the returned passages are mapped to their sections. The query counts as found at rank k if the
//! expected section is among the first k of these sections.

#![allow(clippy::print_stdout)]

use std::collections::hash_map::{Entry, HashMap};
use std::error::Error;
use std::time::{Duration, Instant};

use lectern_search::{Asker, Audience, Change, Index, MAX_RESULTS, Material, Page, Passage, Section, pieces};
use lectern_tutor::client::{Client, Limits};
use lectern_tutor::embedding::{Embedder, Vector, similarity};
use serde::Deserialize;

#[derive(Deserialize)]
struct Source {
    section: String,
    title: String,
    paragraphs: Vec<String>,
}

#[derive(Deserialize)]
struct Query {
    query: String,
    section: String,
}

const COURSE: &str = "course";
const CHUNKS: u64 = 10_000;
const ASKER: Asker<'_> = Asker { course: COURSE, now_ms: 1, allowed_materials: None };

fn read<T: for<'a> Deserialize<'a>>(path: &str) -> Result<Vec<T>, String> {
    let text = std::fs::read_to_string(path).map_err(|error| format!("{path} cannot be read: {error}"))?;
    let lines = text.lines().filter(|line| !line.trim().is_empty());
    lines.map(|line| serde_json::from_str(line).map_err(|error| format!("{path}: {error}"))).collect()
}

fn material(id: &str, sources: &[Source]) -> Material {
    let section = |(number, source): (u32, &Source)| {
        let text = source.paragraphs.join("\n\n");
        Section { title: source.title.clone(), pages: vec![Page { number, text }] }
    };
    Material {
        course: COURSE.into(),
        id: id.into(),
        title: "Textbook".into(),
        audience: Audience::Students { from_ms: 0 },
        sections: (1..).zip(sources).map(section).collect(),
    }
}

/// Returns the queries in the given part: `dev`, `test` or `all`.
fn part(queries: Vec<Query>, part: Option<&str>) -> Result<Vec<Query>, Box<dyn Error>> {
    let wanted = match part {
        None | Some("all") => return Ok(queries),
        Some("dev") => 0,
        Some("test") => 1,
        Some(other) => return Err(format!("there is no part {other}: dev, test or all").into()),
    };
    let mut sections: Vec<String> = Vec::new();
    let mut selected = Vec::new();
    for query in queries {
        let section_index = sections.iter().position(|section| *section == query.section).unwrap_or_else(|| {
            sections.push(query.section.clone());
            sections.len() - 1
        });
        if section_index % 2 == wanted {
            selected.push(query);
        }
    }
    Ok(selected)
}

/// Returns the zero-based rank of section `wanted` among the distinct sections of `passages`.
fn section_rank(passages: &[Passage], wanted: usize) -> Option<usize> {
    let mut sections: Vec<u32> = Vec::new();
    for passage in passages {
        if !sections.contains(&passage.section) {
            sections.push(passage.section);
        }
    }
    sections.iter().position(|section| *section as usize == wanted)
}

/// Returns true if every part of every passage appears verbatim on its page.
fn is_verbatim(passages: &[Passage], material: &Material) -> bool {
    let pages: Vec<&Page> = material.sections.iter().flat_map(|section| &section.pages).collect();
    let is_on_page = |page: u32, text: &str| pages.iter().any(|p| p.number == page && p.text.contains(text));
    passages.iter().flat_map(|passage| &passage.parts).all(|part| is_on_page(part.page, &part.text))
}

fn percentile(sorted: &[Duration], percent: usize) -> f64 {
    sorted
        .get((sorted.len() * percent / 100).min(sorted.len().saturating_sub(1)))
        .map_or(0.0, |d| d.as_secs_f64() * 1e3)
}

/// Returns the p50 and p99 search latency in milliseconds, for an on-disk index with [`CHUNKS`] chunks of one course.
fn latency(sources: &[Source], queries: &[Query]) -> Result<(f64, f64), Box<dyn Error>> {
    let directory = tempfile::tempdir()?;
    let index = Index::open(directory.path())?;
    let mut copy = 0;
    while index.chunks() < CHUNKS {
        let change = Change::Put(material(&format!("copy {copy}"), sources));
        index.apply(&[change], "")?;
        copy += 1;
    }
    let mut times = Vec::new();
    for _ in 0..5 {
        for query in queries {
            let start = Instant::now();
            index.search(&ASKER, &query.query)?;
            times.push(start.elapsed());
        }
    }
    times.sort_unstable();
    Ok((percentile(&times, 50), percentile(&times, 99)))
}

/// An embedding model and a cache of passage vectors, keyed by the passage's ordinal.
struct Reranker {
    embedder: Embedder,
    vectors: HashMap<u32, Vec<Vector>>,
}

impl Reranker {
    async fn find(url: &str, name: &str) -> Result<Reranker, Box<dyn Error>> {
        let client = Client::new(url, Limits::WARM.connect)?;
        let embedder = Embedder::find(&client, name).await?.ok_or_else(|| format!("Ollama does not have {name}"))?;
        Ok(Reranker { embedder, vectors: HashMap::new() })
    }

    async fn similarities(&mut self, query: &str, passages: &[Passage]) -> Result<Vec<f32>, Box<dyn Error>> {
        let query = self.embedder.embed(&[query.into()]).await?.concat();
        let mut scores = Vec::new();
        for passage in passages {
            let vectors = match self.vectors.entry(passage.ordinal) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => new.insert(self.embedder.embed(&pieces(passage)).await?),
            };
            scores.push(similarity(&query, vectors).ok_or("the model's vectors differ in length")?);
        }
        Ok(scores)
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [sections, queries, rest @ ..] = &args[..] else {
        return Err(
            "retrieval SECTIONS.jsonl QUERIES.jsonl [--part dev|test|all] [--ollama URL --embedding NAME]".into()
        );
    };
    let sources: Vec<Source> = read(sections)?;
    let option = |name: &str| rest.iter().position(|arg| arg == name).and_then(|at| rest.get(at + 1));
    let wanted = option("--part");
    let mut reranker = match (option("--ollama"), option("--embedding")) {
        (Some(url), Some(name)) => Some(Reranker::find(url, name).await?),
        (None, None) => None,
        _ => return Err("--ollama and --embedding need each other".into()),
    };
    let queries = part(read(queries)?, wanted.map(String::as_str))?;
    let book = material("book", &sources);
    let index = Index::in_memory()?;
    index.apply(&[Change::Put(book.clone())], "")?;
    let (mut top_1, mut top_5, mut quoted) = (0, 0, 0);
    for query in &queries {
        let section = sources.iter().position(|source| source.section == query.section);
        let section = section.ok_or_else(|| format!("there is no section {}", query.section))?;
        let candidates = index.candidates(&ASKER, &query.query)?;
        let passages = match &mut reranker {
            Some(reranker) => candidates
                .rank_with_similarity(&reranker.similarities(candidates.question(), candidates.passages()).await?),
            None => candidates.rank_by_keywords(),
        };
        let rank = section_rank(&passages, section);
        top_1 += u32::from(rank == Some(0));
        top_5 += u32::from(rank.is_some_and(|rank| rank < MAX_RESULTS));
        quoted += u32::from(is_verbatim(&passages, &book));
    }
    let latency_fields = if wanted.is_some() {
        String::new()
    } else {
        let (p50, p99) = latency(&sources, &queries)?;
        format!(",\"search_p50_ms\":{p50:.3},\"search_p99_ms\":{p99:.3}")
    };
    let all = u32::try_from(queries.len()).unwrap_or(u32::MAX).max(1);
    let share = |n: u32| f64::from(n) / f64::from(all);
    println!(
        "{{\"queries\":{},\"recall_at_1\":{:.4},\"recall_at_5\":{:.4},\"verbatim\":{:.4}{latency_fields}}}",
        queries.len(),
        share(top_1),
        share(top_5),
        share(quoted)
    );
    Ok(())
}
