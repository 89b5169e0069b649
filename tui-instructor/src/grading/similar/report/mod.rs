//! Reads the result file of JPlag 6.2 or newer. It is a zip archive of JSON files and the compared source files.
//!
//! ```text
//! topComparisons.json       the pairs, with their similarities
//! submissionMappings.json   the names of submissions, and the file of each pair
//! comparisons/A-B.json      the matches of a pair: files and lines
//! files/A/main.py           the files
//! ```
//!
//! JPlag 6.0 writes the first two files as one, `overview.json`, puts the comparisons beside it, and names some fields
//! differently. Its results are read too.

use std::collections::BTreeMap;
use std::io::{Read, Seek};

use lectern_frontend::session::{Error, Result};
use lectern_frontend::text;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use zip::ZipArchive;

/// The maximum uncompressed size of any file that is read from the archive.
const MAX_ENTRY_BYTES: u64 = 64 << 20;
/// JPlag's keys for a pair's average and maximum similarity.
const AVERAGE: &str = "AVG";
const HIGHEST: &str = "MAX";

/// The file that lists the pairs in a result of JPlag 6.0.
const OVERVIEW: &str = "overview.json";

/// An open JPlag result file.
pub struct Report<R> {
    zip: ZipArchive<R>,
    mappings: Mappings,
    pairs: Vec<TopComparison>,
    /// The prefix of the comparisons' paths in the archive.
    comparison_dir: &'static str,
    /// Caches the lines of each file read so far, by file name, because a file can have thousands of matches.
    files: BTreeMap<String, Vec<String>>,
}

/// Two submissions with similar passages.
#[derive(Clone, Debug, PartialEq)]
pub struct Pair {
    /// JPlag's names for the two submissions.
    pub names: [String; 2],
    /// The average similarity of the two submissions, from 0 to 1.
    pub average: f64,
    /// The higher of the two submissions' similarities, from 0 to 1.
    pub highest: f64,
}

/// Similar lines in two files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passage {
    /// The matching lines in each submission, in the same order as `Pair::names`.
    pub ranges: [LineRange; 2],
}

/// A range of lines in a submitted file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineRange {
    /// The file's path within the submission.
    pub file: String,
    /// The number of the first line, starting at 1.
    pub first_line: usize,
    /// The text of the lines, with tabs replaced by spaces.
    pub lines: Vec<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct TopComparison {
    #[serde(alias = "first_submission")]
    first_submission: String,
    #[serde(alias = "second_submission")]
    second_submission: String,
    similarities: BTreeMap<String, f64>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Mappings {
    #[serde(alias = "submission_id_to_display_name")]
    submission_ids: BTreeMap<String, String>,
    #[serde(alias = "submission_ids_to_comparison_file_name")]
    submission_ids_to_comparison_file_name: BTreeMap<String, BTreeMap<String, String>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Comparison {
    #[serde(alias = "id1")]
    first_submission_id: String,
    matches: Vec<Match>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Match {
    #[serde(alias = "firstFile")]
    first_file_name: String,
    #[serde(alias = "secondFile")]
    second_file_name: String,
    start_in_first: Position,
    end_in_first: Position,
    start_in_second: Position,
    end_in_second: Position,
}

#[derive(Deserialize)]
struct Overview {
    top_comparisons: Vec<TopComparison>,
    #[serde(flatten)]
    mappings: Mappings,
}

#[derive(Deserialize)]
struct Position {
    /// The line number, starting at 1.
    line: usize,
}

impl<R: Read + Seek> Report<R> {
    /// Opens a result archive and reads its list of pairs.
    pub fn read(reader: R) -> Result<Self> {
        let mut zip = ZipArchive::new(reader).map_err(|error| invalid_report(&error.to_string()))?;
        if zip.index_for_name("topComparisons.json").is_none() && zip.index_for_name(OVERVIEW).is_some() {
            let Overview { top_comparisons: pairs, mappings } = read_json(&mut zip, OVERVIEW).map_err(|_| too_old())?;
            let mut report = Self { zip, mappings, pairs, comparison_dir: "", files: BTreeMap::new() };
            // Versions before JPlag 6.0 have the same overview file, but a different format for matches. Read one pair
            // to detect them.
            if !report.pairs.is_empty() {
                report.passages(0).map_err(|_| too_old())?;
            }
            return Ok(report);
        }
        let pairs = read_json(&mut zip, "topComparisons.json")?;
        let mappings = read_json(&mut zip, "submissionMappings.json")?;
        Ok(Self { zip, mappings, pairs, comparison_dir: "comparisons/", files: BTreeMap::new() })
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

    /// Reads the similar passages of the pair at the given zero-based index.
    pub fn passages(&mut self, pair: usize) -> Result<Vec<Passage>> {
        let pair = self.pairs.get(pair).ok_or_else(|| invalid_report("it has no such pair"))?;
        let (first, second) = (&pair.first_submission, &pair.second_submission);
        let files = &self.mappings.submission_ids_to_comparison_file_name;
        let file = files.get(first).and_then(|files| files.get(second));
        let file =
            file.ok_or_else(|| invalid_report(&format!("it does not say how {first} and {second} are similar")))?;
        let comparison: Comparison = read_json(&mut self.zip, &format!("{}{file}", self.comparison_dir))?;
        let is_swapped = comparison.first_submission_id != *first;
        let mut passages = Vec::new();
        for matched in &comparison.matches {
            let first = self.read_range(&matched.first_file_name, &matched.start_in_first, &matched.end_in_first)?;
            let second =
                self.read_range(&matched.second_file_name, &matched.start_in_second, &matched.end_in_second)?;
            passages.push(Passage { ranges: if is_swapped { [second, first] } else { [first, second] } });
        }
        passages.sort_by(|a, b| {
            let key = |passage: &Passage| (passage.ranges[0].file.clone(), passage.ranges[0].first_line);
            key(a).cmp(&key(b))
        });
        Ok(passages)
    }

    /// Reads one side of a match. `name` consists of the submission's name and the file's path. The separator is `\` if
    /// JPlag ran on Windows.
    fn read_range(&mut self, name: &str, start: &Position, end: &Position) -> Result<LineRange> {
        let name = name.replace('\\', "/");
        if !self.files.contains_key(&name) {
            let bytes = read_entry(&mut self.zip, &format!("files/{name}"))?;
            self.files
                .insert(name.clone(), lectern_base::encoding::decode(&bytes).text.lines().map(str::to_owned).collect());
        }
        let lines = &self.files[&name];
        let passage = start.line.checked_sub(1).and_then(|before| lines.get(before..end.line.min(lines.len())));
        let passage = passage.filter(|passage| !passage.is_empty());
        let passage = passage.ok_or_else(|| {
            let (from, to) = (start.line, end.line);
            invalid_report(&format!("{name} has no lines {from} to {to}"))
        })?;
        Ok(LineRange {
            file: name.split_once('/').map_or(&*name, |(_, path)| path).to_owned(),
            first_line: start.line,
            // Replace tabs with spaces. A tab's width depends on the terminal, so tabs would misalign the side-by-side
            // view.
            lines: passage.iter().map(|line| line.replace('\t', "    ")).collect(),
        })
    }
}

fn read_json<T: DeserializeOwned>(zip: &mut ZipArchive<impl Read + Seek>, name: &str) -> Result<T> {
    let bytes = read_entry(zip, name)?;
    serde_json::from_slice(&bytes).map_err(|error| invalid_report(&format!("{name}: {error}")))
}

fn read_entry(zip: &mut ZipArchive<impl Read + Seek>, name: &str) -> Result<Vec<u8>> {
    let problem = |why: &str| invalid_report(&format!("{name}: {why}"));
    let file = zip.by_name(name).map_err(|error| problem(&error.to_string()))?;
    let mut bytes = Vec::new();
    file.take(MAX_ENTRY_BYTES + 1).read_to_end(&mut bytes).map_err(|error| problem(&error.to_string()))?;
    if bytes.len() as u64 > MAX_ENTRY_BYTES {
        Err(problem(&format!("it is larger than {} MiB", MAX_ENTRY_BYTES >> 20)))
    } else {
        Ok(bytes)
    }
}

fn too_old() -> Error {
    invalid_report("it is of an earlier version; run JPlag 6.2 or newer")
}

fn invalid_report(why: &str) -> Error {
    Error::local_file(format!("this result of JPlag cannot be used: {}", text::clean(why)))
}

#[cfg(test)]
mod tests;
