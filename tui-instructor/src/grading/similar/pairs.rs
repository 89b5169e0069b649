//! Reads the pairs of a JPlag result, and opens a case about a pair.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::File;
use std::io::BufReader;
use std::path::{Path, PathBuf};

use lectern_client::Reason;
use lectern_frontend::features::coursework::submission;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::CASE_TITLE_PREFIX;
use lectern_proto::v1::{self, EventKind};

use super::layout::{self, ComparedSubmission};
use super::report::{LineRange, Pair, Passage, Report};
use crate::ui::records::summaries;

const MAX_CASE_PASSAGES: usize = 50;

/// A pair with its passages.
#[derive(Clone, Debug, PartialEq)]
pub struct PairDetails {
    pub pair: Pair,
    /// The names of the two authors.
    pub people: [String; 2],
    pub passages: Vec<Passage>,
}

/// A pair's passages. Both submissions are fetched first, so that the server records that the user read them.
#[derive(Clone, Debug, PartialEq)]
pub struct Passages {
    /// JPlag's result.
    pub result: PathBuf,
    pub hw: AssignmentRef,
    /// The pair's position in the result, starting at 1.
    pub number: u32,
}

impl Query for Passages {
    type Output = PairDetails;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self { result, hw: assignment, number } = self;
        let mut report = open(result)?;
        let index = *number as usize - 1;
        let pair = report.pairs().nth(index);
        let Some(pair) = pair else {
            let all = text::count(report.pairs().len(), "pair", "pairs");
            return Err(Error::usage(format!("there is no pair {number}: the result has {all}")));
        };
        let first = fetch_author(&ComparedSubmission::parse(&pair.names[0]), assignment, session).await?;
        let second = fetch_author(&ComparedSubmission::parse(&pair.names[1]), assignment, session).await?;
        Ok(PairDetails { pair, people: [first, second], passages: report.passages(index)? })
    }
}

pub fn case_request(assignment: &AssignmentRef, details: &PairDetails, note: &str) -> v1::CreateThreadRequest {
    let PairDetails { pair, people, passages } = details;
    let (share, count) = (percent(pair.average), text::count(passages.len(), "passage", "passages"));
    let mut body = format!("{}\n\nJPlag: {share} similar, in {count}.\n", note.trim());
    for passage in passages.iter().take(MAX_CASE_PASSAGES) {
        let [first, second] = passage.ranges.each_ref().map(describe_range);
        let _ = write!(body, "\n- {first} and {second}");
    }
    v1::CreateThreadRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        title: format!("{CASE_TITLE_PREFIX}{} and {}", people[0], people[1]),
        body,
        visibility: v1::ThreadVisibility::Private.into(),
        ..Default::default()
    }
}

/// Opens a result of JPlag.
pub fn open(result: &Path) -> Result<Report<BufReader<File>>> {
    let file = File::open(result).map_err(|error| Error::io(result, error))?;
    Report::read(BufReader::new(file))
}

/// The full names of an assignment's students, by the folder of their submission.
pub struct Labels(BTreeMap<String, String>);

impl Labels {
    /// Collects the names from the list of submissions.
    pub fn new(rows: &[v1::SubmissionSummary]) -> Self {
        let named = layout::folders(rows, false).into_iter();
        Self(named.filter_map(|(folder, row)| Some((folder, row.submitter.as_ref()?.name.clone()))).collect())
    }

    /// Returns a label for each submission of a pair, with the student's full name if it is known.
    pub fn of(&self, pair: &Pair) -> [String; 2] {
        pair.names.each_ref().map(|name| {
            let compared = ComparedSubmission::parse(name);
            match self.0.get(&compared.folder) {
                Some(name) if compared.earlier.is_none() && !name.is_empty() => format!("{} ({name})", compared.folder),
                _ => compared.to_string(),
            }
        })
    }
}

/// Fetches a compared submission, so that the server records the read. Returns a label for its author.
async fn fetch_author(compared: &ComparedSubmission, assignment: &AssignmentRef, session: &Session) -> Result<String> {
    let source = compared.earlier.as_ref().unwrap_or(assignment);
    let rows = summaries(source, false, session).await?;
    let folders = [false, true].map(|without_names| layout::folders(&rows, without_names));
    let row = folders.iter().flatten().find(|(folder, _)| *folder == compared.folder);
    // Fall back to the folder name. Even if that name is an anonymous number, it still identifies the student after the
    // real names are revealed.
    let user = row.map_or(&*compared.folder, |(_, row)| layout::username(row));
    match submission::get(source, user, 0, session).await {
        Ok(_) => Ok(compared.to_string()),
        Err(error) if error.is_refused_for(Reason::NotFound) => {
            Err(Error::usage(format!("{source} has no submission of {compared}; is the result of another assignment?")))
        }
        Err(error) => Err(error),
    }
}

/// Describes a line range, such as `main.py, lines 2 to 9`.
pub fn describe_range(range: &LineRange) -> String {
    let (from, to) = (range.first_line, range.first_line + range.lines.len() - 1);
    let file = text::clean(&range.file);
    if from == to { format!("{file}, line {from}") } else { format!("{file}, lines {from} to {to}") }
}

/// Formats a share from 0 to 1.
pub fn percent(share: f64) -> String {
    format!("{:.0}%", share * 100.0)
}
