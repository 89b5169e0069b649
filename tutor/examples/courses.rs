//! Measures how often the search quotes or offers the right section of real courses.
//!
//! ```text
//! cargo run -p lectern-tutor --example courses -- DIR QUESTIONS.jsonl
//! ```
//!
//! DIR has a folder of Markdown files for each course. Each line of QUESTIONS is `{"course","question","sections"}`,
//! with the headings of the sections that answer the question. The output has a line of JSON for each question, and a
//! last one with the counts.

#![allow(clippy::print_stdout)]

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fs;
use std::path::Path;

use lectern_search::{Asker, Audience, Change, Index, Material, Page};
use lectern_tutor::sections::split_markdown;
use serde::Deserialize;
use serde_json::json;

/// How many sections the tutor offers if it is unsure.
const OFFERED: usize = 3;

#[derive(Deserialize)]
struct Row {
    course: String,
    question: String,
    sections: Vec<String>,
}

/// Indexes one course. An index of its own keeps other courses out of the words' rarity.
fn index(folder: &Path, course: &str) -> Result<Index, Box<dyn Error>> {
    let mut changes = Vec::new();
    let files = fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    for file in files {
        let path = file?.path();
        let title = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let sections = split_markdown(&title, &[Page { number: 1, text: fs::read_to_string(&path)? }]);
        let audience = Audience::Students { from_ms: 0 };
        changes.push(Change::Put(Material { course: course.into(), id: title.clone(), title, audience, sections }));
    }

    let index = Index::in_memory()?;
    index.apply(&changes, "")?;
    Ok(index)
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [folder, file] = arguments.as_slice() else { return Err("usage: courses DIR QUESTIONS.jsonl".into()) };
    let questions: Vec<Row> = fs::read_to_string(file)?.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;

    let mut counts = BTreeMap::from([("quoted_right", 0), ("offered_right", 0), ("missed", 0), ("quoted_wrong", 0)]);
    for course in questions.iter().map(|it| it.course.as_str()).collect::<BTreeSet<_>>() {
        let index = index(&Path::new(folder).join(course), course)?;
        for Row { question, sections, .. } in questions.iter().filter(|it| it.course == course) {
            let candidates = index.candidates(&Asker { course, now_ms: 0, allowed_materials: None }, question)?;
            let mut seen = BTreeSet::new();
            let mut found = candidates.rank_by_keywords();
            found.retain(|it| seen.insert((it.material.clone(), it.section)));

            let is_sure = candidates.is_sure_by_keywords();
            let shown: Vec<&String> =
                found.iter().take(if is_sure { 1 } else { OFFERED }).map(|it| &it.title).collect();
            let result = match (is_sure, shown.iter().any(|title| sections.contains(title))) {
                (true, true) => "quoted_right",
                (true, false) => "quoted_wrong",
                (false, true) => "offered_right",
                (false, false) => "missed",
            };
            *counts.entry(result).or_default() += 1;
            println!("{}", json!({"question": question, "result": result, "shown": shown}));
        }
    }
    println!("{}", json!(counts));
    Ok(())
}
