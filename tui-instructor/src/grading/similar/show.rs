//! The `similar show` and `similar case` subcommands. They list the pairs in a JPlag result, show a pair's passages
//! side by side, and open a case about a pair.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::File;
use std::io::BufReader;
use std::path::Path;

use lectern_cli::coursework::submission;
use lectern_cli::json;
use lectern_proto::{CASE_TITLE_PREFIX, v1};
use lectern_session::args::AssignmentRef;
use lectern_session::{Error, Result, Session, input};
use lectern_text as text;
use lectern_text::table::{cut, keep, spare};
use serde_json::{Value, json};

use super::layout::{self, ComparedSubmission};
use super::report::{LineRange, Pair, Passage, Report};
use crate::grading::submissions::command::summaries;

/// The maximum number of passages to list in a case.
const MAX_CASE_PASSAGES: usize = 50;

/// Lists the most similar pairs, up to `limit`. Fails unless the caller may grade the assignment.
pub async fn list(result: &Path, assignment: &AssignmentRef, limit: usize, session: &Session) -> Result<()> {
    let report = open(result)?;
    let rows = summaries(assignment, false, session).await?;
    let pairs: Vec<(usize, Pair)> = (1..).zip(report.pairs()).take(limit).collect();
    let value = json::list("pairs", pairs.iter().map(|(number, pair)| to_json(*number, pair)).collect());
    let labels = Labels::new(&rows);
    let total = report.pairs().len();
    session.show(value, || {
        let lines = pairs.iter().map(|(number, pair)| {
            let [first, second] = labels.of(pair);
            vec![number.to_string(), first, second, percent(pair.average), percent(pair.highest)]
        });
        let columns = [keep("pair"), cut("first"), cut("second"), keep("similar"), spare("of one")];
        let mut output = text::table(&columns, lines, "JPlag found no similar passages.");
        if total > pairs.len() {
            let _ = write!(output, "\n{} of {total} pairs; --limit shows more.", pairs.len());
        }
        if !pairs.is_empty() {
            let result = result.display();
            let _ = write!(output, "\nTo read the passages of a pair: similar show {result} {assignment} --pair 1");
        }
        output
    })
}

/// A pair with its passages.
#[derive(Clone, Debug, PartialEq)]
pub struct PairDetails {
    /// The similarities.
    pub pair: Pair,
    /// The names of the two authors.
    pub people: [String; 2],
    /// The similar passages.
    pub passages: Vec<Passage>,
}

/// Reads a pair's passages. Fetches both submissions first, so that the server records that the caller read them.
pub async fn read_pair(
    result: &Path,
    assignment: &AssignmentRef,
    number: u32,
    session: &Session,
) -> Result<PairDetails> {
    let mut report = open(result)?;
    let index = number as usize - 1;
    let pair = report.pairs().nth(index);
    let Some(pair) = pair else {
        let all = text::count(report.pairs().len(), "pair", "pairs");
        return Err(Error::usage(format!("there is no pair {number}: the result has {all}")));
    };
    let first = fetch_author(&ComparedSubmission::parse(&pair.names[0]), assignment, session).await?;
    let second = fetch_author(&ComparedSubmission::parse(&pair.names[1]), assignment, session).await?;
    Ok(PairDetails { pair, people: [first, second], passages: report.passages(index)? })
}

/// Opens a case: a private thread with the staff member's note and the locations of the pair's passages.
pub async fn case(result: &Path, assignment: &AssignmentRef, number: u32, note: &str, session: &Session) -> Result<()> {
    let note = input::text_or_stdin(note)?;
    if note.trim().is_empty() {
        return Err(Error::usage("the note is empty. Say what you saw in the passages"));
    }
    // This call fails unless the caller is a grader. Without this check, a student could create an ordinary private
    // thread here.
    summaries(assignment, false, session).await?;
    let request = case_request(assignment, &read_pair(result, assignment, number, session).await?, &note);
    let thread = session.call(request).await?.thread.unwrap_or_default();
    let name = format!("{}/{}", assignment.course, thread.number);
    session.show(json!({ "case": name }), || {
        format!("Case opened. Only staff who see both students can read it: thread show {name}")
    })
}

/// Builds the request that opens a case.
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

/// Shows the similar passages of a pair side by side.
pub async fn pair(result: &Path, assignment: &AssignmentRef, number: u32, session: &Session) -> Result<()> {
    let PairDetails { pair, people, passages } = read_pair(result, assignment, number, session).await?;
    let mut value = to_json(number as usize, &pair);
    value["passages"] = passages.iter().map(passage_json).collect();
    session.show(value, || {
        let heading = format!("{} and {}: {} similar", people[0], people[1], percent(pair.average));
        let count = passages.len();
        let blocks = (1..).zip(&passages).map(|(position, passage)| {
            let [first, second] = passage.ranges.each_ref().map(describe_range);
            let names = [&*people[0], &*people[1]];
            format!("Passage {position} of {count}: {first} and {second}\n{}", side_by_side(passage, names))
        });
        std::iter::once(heading).chain(blocks).collect::<Vec<_>>().join("\n\n")
    })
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
        Err(error) if error.is_refused_for("NOT_FOUND") => {
            Err(Error::usage(format!("{source} has no submission of {compared}; is the result of another assignment?")))
        }
        Err(error) => Err(error),
    }
}

/// Formats both sides of a passage as a two-column table with line numbers.
fn side_by_side(passage: &Passage, names: [&str; 2]) -> String {
    let [first, second] = &passage.ranges;
    let line = |range: &LineRange, index: usize| match range.lines.get(index) {
        Some(line) => [(range.first_line + index).to_string(), line.clone()],
        None => [const { String::new() }; 2],
    };
    let rows =
        (0..first.lines.len().max(second.lines.len())).map(|index| [line(first, index), line(second, index)].concat());
    text::table(&[keep("line"), cut(names[0]), keep("line"), cut(names[1])], rows, "")
}

/// Describes a line range, such as `main.py, lines 2 to 9`.
pub fn describe_range(range: &LineRange) -> String {
    let (from, to) = (range.first_line, range.first_line + range.lines.len() - 1);
    let file = text::clean(&range.file);
    if from == to { format!("{file}, line {from}") } else { format!("{file}, lines {from} to {to}") }
}

/// Formats a share from 0 to 1.
pub fn percent(share: f64) -> String {
    format!("{:.0} %", share * 100.0)
}

fn to_json(number: usize, pair: &Pair) -> Value {
    let side = |name: &String| {
        let ComparedSubmission { earlier, folder } = ComparedSubmission::parse(name);
        json!({"submission": folder, "earlier": earlier.map(|earlier| earlier.to_string())})
    };
    json!({
        "pair": number, "first": side(&pair.names[0]), "second": side(&pair.names[1]), "average": pair.average,
        "highest": pair.highest,
    })
}

fn passage_json(passage: &Passage) -> Value {
    let [first, second] = passage
        .ranges
        .each_ref()
        .map(|range| json!({"file": range.file, "first_line": range.first_line, "lines": range.lines}));
    json!({"first": first, "second": second})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_passage_side_by_side() {
        let range = |first_line, lines: &[&str]| LineRange {
            file: "main.py".into(),
            first_line,
            lines: lines.iter().map(|&line| line.to_owned()).collect(),
        };
        let passage = Passage { ranges: [range(9, &["def f(x):", "    return x"]), range(2, &["def g(y): return y"])] };
        assert_eq!(
            side_by_side(&passage, ["ada", "bob"]),
            "LINE  ADA           LINE  BOB\n9     def f(x):     2     def g(y): return y\n10        return x"
        );
        assert_eq!(passage.ranges.each_ref().map(describe_range), ["main.py, lines 9 to 10", "main.py, line 2"]);
    }
}
