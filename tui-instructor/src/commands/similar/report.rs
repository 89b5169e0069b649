//! A result file of JPlag 6.2 or newer: a zip file with JSON, and with the files that were compared.
//!
//! ```text
//! topComparisons.json       the pairs, with their similarities
//! submissionMappings.json   the names of submissions, and the file of each pair
//! comparisons/A-B.json      the matches of a pair: files and lines
//! files/A/main.py           the files
//! ```

use std::collections::BTreeMap;
use std::io::{Read, Seek};

use lectern_cli::{Error, Result, text};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use zip::ZipArchive;

/// The largest JSON file, and the largest file of a submission.
const MOST_BYTES: u64 = 64 << 20;
/// The name of the average similarity of both submissions, and of the higher one.
const AVERAGE: &str = "AVG";
const HIGHEST: &str = "MAX";

/// The result.
pub struct Report<R> {
    zip: ZipArchive<R>,
    mappings: Mappings,
    pairs: Vec<TopComparison>,
    /// The lines of the files read so far, by name. A file can have thousands of matches.
    files: BTreeMap<String, Vec<String>>,
}

/// Two submissions with similar passages.
#[derive(Clone, Debug, PartialEq)]
pub struct Pair {
    /// The names that JPlag gave them.
    pub names: [String; 2],
    /// How much of both is similar, from 0 to 1.
    pub average: f64,
    /// The same of the one that has more of it.
    pub highest: f64,
}

/// Similar lines in two files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passage {
    /// The two places, in the order of the pair.
    pub places: [LineRange; 2],
}

/// Lines of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineRange {
    /// The path in the submission.
    pub file: String,
    /// The number of the first line.
    pub first_line: usize,
    /// The lines.
    pub lines: Vec<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct TopComparison {
    first_submission: String,
    second_submission: String,
    similarities: BTreeMap<String, f64>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Mappings {
    submission_ids: BTreeMap<String, String>,
    submission_ids_to_comparison_file_name: BTreeMap<String, BTreeMap<String, String>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Comparison {
    first_submission_id: String,
    matches: Vec<Match>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Match {
    first_file_name: String,
    second_file_name: String,
    start_in_first: Position,
    end_in_first: Position,
    start_in_second: Position,
    end_in_second: Position,
}

#[derive(Deserialize)]
struct Position {
    /// Counted from 1.
    line: usize,
}

impl<R: Read + Seek> Report<R> {
    /// Opens a result.
    pub fn read(from: R) -> Result<Self> {
        let mut zip = ZipArchive::new(from).map_err(|error| unusable(&error.to_string()))?;
        if zip.index_for_name("topComparisons.json").is_none() && zip.index_for_name("overview.json").is_some() {
            return Err(unusable("it is of an earlier version; run JPlag 6.2 or newer"));
        }
        let pairs = json(&mut zip, "topComparisons.json")?;
        let mappings = json(&mut zip, "submissionMappings.json")?;
        Ok(Self { zip, mappings, pairs, files: BTreeMap::new() })
    }

    /// Lists the pairs in JPlag's order: the most similar ones first.
    pub fn pairs(&self) -> impl ExactSizeIterator<Item = Pair> + '_ {
        self.pairs.iter().map(|pair| {
            let name = |id: &String| self.mappings.submission_ids.get(id).unwrap_or(id).clone();
            let similarity = |metric: &str| pair.similarities.get(metric).copied().unwrap_or_default();
            Pair {
                names: [name(&pair.first_submission), name(&pair.second_submission)],
                average: similarity(AVERAGE),
                highest: similarity(HIGHEST),
            }
        })
    }

    /// Reads the similar passages of a pair, by its place in the list.
    pub fn passages(&mut self, pair: usize) -> Result<Vec<Passage>> {
        let pair = self.pairs.get(pair).ok_or_else(|| unusable("it has no such pair"))?;
        let (first, second) = (&pair.first_submission, &pair.second_submission);
        let files = &self.mappings.submission_ids_to_comparison_file_name;
        let file = files.get(first).and_then(|files| files.get(second));
        let file = file.ok_or_else(|| unusable(&format!("it does not say how {first} and {second} are similar")))?;
        let comparison: Comparison = json(&mut self.zip, &format!("comparisons/{file}"))?;
        let is_swapped = comparison.first_submission_id != *first;
        let mut passages = Vec::new();
        for one in &comparison.matches {
            let first = self.place(&one.first_file_name, &one.start_in_first, &one.end_in_first)?;
            let second = self.place(&one.second_file_name, &one.start_in_second, &one.end_in_second)?;
            passages.push(Passage { places: if is_swapped { [second, first] } else { [first, second] } });
        }
        passages.sort_by(|a, b| {
            let key = |passage: &Passage| (passage.places[0].file.clone(), passage.places[0].first_line);
            key(a).cmp(&key(b))
        });
        Ok(passages)
    }

    /// Reads the lines of a match. JPlag names files by submission and path, on Windows with `\`.
    fn place(&mut self, name: &str, start: &Position, end: &Position) -> Result<LineRange> {
        let name = name.replace('\\', "/");
        if !self.files.contains_key(&name) {
            let bytes = entry(&mut self.zip, &format!("files/{name}"))?;
            self.files.insert(name.clone(), String::from_utf8_lossy(&bytes).lines().map(str::to_owned).collect());
        }
        let lines = &self.files[&name];
        let passage = start.line.checked_sub(1).and_then(|before| lines.get(before..end.line.min(lines.len())));
        let passage = passage.filter(|passage| !passage.is_empty());
        let passage = passage.ok_or_else(|| {
            let (from, to) = (start.line, end.line);
            unusable(&format!("{name} has no lines {from} to {to}"))
        })?;
        Ok(LineRange {
            file: name.split_once('/').map_or(&*name, |(_, path)| path).to_owned(),
            first_line: start.line,
            // A tab is as wide as the terminal likes, and here two texts stand side by side.
            lines: passage.iter().map(|line| line.replace('\t', "    ")).collect(),
        })
    }
}

fn json<T: DeserializeOwned>(zip: &mut ZipArchive<impl Read + Seek>, name: &str) -> Result<T> {
    let bytes = entry(zip, name)?;
    serde_json::from_slice(&bytes).map_err(|error| unusable(&format!("{name}: {error}")))
}

fn entry(zip: &mut ZipArchive<impl Read + Seek>, name: &str) -> Result<Vec<u8>> {
    let problem = |why: &str| unusable(&format!("{name}: {why}"));
    let file = zip.by_name(name).map_err(|error| problem(&error.to_string()))?;
    let mut bytes = Vec::new();
    file.take(MOST_BYTES + 1).read_to_end(&mut bytes).map_err(|error| problem(&error.to_string()))?;
    if bytes.len() as u64 > MOST_BYTES {
        Err(problem(&format!("it is larger than {} MiB", MOST_BYTES >> 20)))
    } else {
        Ok(bytes)
    }
}

fn unusable(why: &str) -> Error {
    Error::local_file(format!("this result of JPlag cannot be used: {}", text::clean(why)))
}

#[cfg(test)]
#[path = "report_tests.rs"]
mod tests;
