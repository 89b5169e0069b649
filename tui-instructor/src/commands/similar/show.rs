//! `similar show` and `similar case`: the pairs of a result, the similar passages of one side by side, and a case about it.

use std::fmt::Write as _;
use std::fs::File;
use std::io::BufReader;
use std::path::Path;

use lectern_cli::args::AssignmentRef;
use lectern_cli::table::{cut, keep, spare};
use lectern_cli::{Error, Result, Session, input, json, submission, text};
use lectern_proto::{CASE_TITLE_PREFIX, v1};
use serde_json::{Value, json};

use super::layout::{self, Compared};
use super::report::{LineRange, Pair, Passage, Report};
use crate::commands::submission::summaries;

/// The passages that a case lists.
const LISTED: usize = 50;

/// Lists the pairs. Only graders of the assignment get an answer.
pub async fn list(result: &Path, assignment: &AssignmentRef, limit: usize, session: &Session) -> Result<()> {
    let report = open(result)?;
    let rows = summaries(assignment, false, session).await?;
    let pairs: Vec<(usize, Pair)> = (1..).zip(report.pairs()).take(limit).collect();
    let value = json::list("pairs", pairs.iter().map(|(number, pair)| to_json(*number, pair)).collect());
    let all = report.pairs().len();
    session.show(value, || {
        let lines = pairs.iter().map(|(number, pair)| {
            let [first, second] = pair.names.each_ref().map(|name| named(&Compared::read(name), &rows));
            vec![number.to_string(), first, second, percent(pair.average), percent(pair.highest)]
        });
        let columns = [keep("pair"), cut("first"), cut("second"), keep("similar"), spare("of one")];
        let mut told = text::table(&columns, lines, "JPlag found no similar passages.");
        if all > pairs.len() {
            let _ = write!(told, "\n{} of {all} pairs; --limit shows more.", pairs.len());
        }
        if !pairs.is_empty() {
            let result = result.display();
            let _ = write!(told, "\nTo read the passages of a pair: similar show {result} {assignment} --pair 1");
        }
        told
    })
}

/// Reads a pair, its people and its passages. Both submissions are fetched first, so that it is recorded who read them.
async fn read(
    result: &Path,
    assignment: &AssignmentRef,
    number: u32,
    session: &Session,
) -> Result<(Pair, Vec<String>, Vec<Passage>)> {
    let mut report = open(result)?;
    let place = number as usize - 1;
    let Some(pair) = report.pairs().nth(place) else {
        let all = text::count(report.pairs().len(), "pair", "pairs");
        return Err(Error::usage(format!("there is no pair {number}: the result has {all}")));
    };
    let mut people = Vec::new();
    for name in &pair.names {
        people.push(person(&Compared::read(name), assignment, session).await?);
    }
    Ok((pair, people, report.passages(place)?))
}

/// Opens a private thread about a pair, with the note and the places of its passages.
pub async fn case(result: &Path, assignment: &AssignmentRef, number: u32, note: &str, session: &Session) -> Result<()> {
    let note = input::words(note)?;
    if note.trim().is_empty() {
        return Err(Error::usage("the note is empty. Say what you saw in the passages"));
    }
    // Only graders get an answer. A student's private thread would be no case.
    summaries(assignment, false, session).await?;
    let (pair, people, passages) = read(result, assignment, number, session).await?;
    let (share, count) = (percent(pair.average), text::count(passages.len(), "passage", "passages"));
    let mut body = format!("{}\n\nJPlag: {share} similar, in {count}.\n", note.trim());
    for passage in passages.iter().take(LISTED) {
        let [first, second] = passage.places.each_ref().map(in_words);
        let _ = write!(body, "\n- {first} and {second}");
    }
    let request = v1::CreateThreadRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        title: format!("{CASE_TITLE_PREFIX}{} and {}", people[0], people[1]),
        body,
        visibility: v1::ThreadVisibility::Private.into(),
        ..Default::default()
    };
    let thread = session.call(request).await?.thread.unwrap_or_default();
    let name = format!("{}/{}", assignment.course, thread.number);
    session.show(json!({ "case": name }), || {
        format!("Case opened. Only staff who see both students can read it: thread show {name}")
    })
}

/// Shows the similar passages of a pair.
pub async fn pair(result: &Path, assignment: &AssignmentRef, number: u32, session: &Session) -> Result<()> {
    let (pair, people, passages) = read(result, assignment, number, session).await?;
    let mut value = to_json(number as usize, &pair);
    value["passages"] = passages.iter().map(passage_json).collect();
    session.show(value, || {
        let alike = format!("{} and {}: {} similar", people[0], people[1], percent(pair.average));
        let count = passages.len();
        let blocks = (1..).zip(&passages).map(|(at, passage)| {
            let [first, second] = passage.places.each_ref().map(in_words);
            let names = [&*people[0], &*people[1]];
            format!("Passage {at} of {count}: {first} and {second}\n{}", side_by_side(passage, names))
        });
        std::iter::once(alike).chain(blocks).collect::<Vec<_>>().join("\n\n")
    })
}

fn open(result: &Path) -> Result<Report<BufReader<File>>> {
    let file = File::open(result).map_err(|error| Error::io(result, error))?;
    Report::read(BufReader::new(file))
}

/// Names a submission by the person, if the list has them.
fn named(compared: &Compared, rows: &[v1::SubmissionSummary]) -> String {
    let folders = if compared.earlier.is_none() { layout::folders(rows, false) } else { Vec::new() };
    let row = folders.into_iter().find(|(folder, _)| *folder == compared.folder);
    match row.and_then(|(_, row)| row.submitter.as_ref()) {
        Some(person) if !person.name.is_empty() => format!("{} ({})", compared.folder, person.name),
        _ => compared.to_string(),
    }
}

/// Fetches the work of a compared submission, which records that it was read. Returns whose it is.
async fn person(compared: &Compared, assignment: &AssignmentRef, session: &Session) -> Result<String> {
    let of = compared.earlier.as_ref().unwrap_or(assignment);
    let rows = summaries(of, false, session).await?;
    let folders = [false, true].map(|without_names| layout::folders(&rows, without_names));
    let row = folders.iter().flatten().find(|(folder, _)| *folder == compared.folder);
    // A number keeps its meaning when the names are shown.
    let user = row.map_or(&*compared.folder, |(_, row)| layout::username(row));
    match submission::get(of, user, 0, session).await {
        Ok(_) => Ok(compared.to_string()),
        Err(error) if error.is_refused_for("NOT_FOUND") => {
            Err(Error::usage(format!("{of} has no submission of {compared}; is the result of another assignment?")))
        }
        Err(error) => Err(error),
    }
}

/// Writes two passages beside each other, with the numbers of their lines.
fn side_by_side(passage: &Passage, names: [&str; 2]) -> String {
    let [first, second] = &passage.places;
    let line = |place: &LineRange, at: usize| match place.lines.get(at) {
        Some(line) => [(place.first_line + at).to_string(), line.clone()],
        None => [const { String::new() }; 2],
    };
    let rows = (0..first.lines.len().max(second.lines.len())).map(|at| [line(first, at), line(second, at)].concat());
    text::table(&[keep("line"), cut(names[0]), keep("line"), cut(names[1])], rows, "")
}

/// Names lines: `main.py, lines 2 to 9`.
fn in_words(place: &LineRange) -> String {
    let (from, to) = (place.first_line, place.first_line + place.lines.len() - 1);
    let file = text::clean(&place.file);
    if from == to { format!("{file}, line {from}") } else { format!("{file}, lines {from} to {to}") }
}

fn percent(share: f64) -> String {
    format!("{:.0} %", share * 100.0)
}

fn to_json(number: usize, pair: &Pair) -> Value {
    let side = |name: &String| {
        let Compared { earlier, folder } = Compared::read(name);
        json!({"submission": folder, "earlier": earlier.map(|earlier| earlier.to_string())})
    };
    json!({
        "pair": number, "first": side(&pair.names[0]), "second": side(&pair.names[1]), "average": pair.average,
        "highest": pair.highest,
    })
}

fn passage_json(passage: &Passage) -> Value {
    let [first, second] = passage
        .places
        .each_ref()
        .map(|place| json!({"file": place.file, "first_line": place.first_line, "lines": place.lines}));
    json!({"first": first, "second": second})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passages_stand_side_by_side() {
        let place = |first_line, lines: &[&str]| LineRange {
            file: "main.py".into(),
            first_line,
            lines: lines.iter().map(|&line| line.to_owned()).collect(),
        };
        let passage = Passage { places: [place(9, &["def f(x):", "    return x"]), place(2, &["def g(y): return y"])] };
        assert_eq!(
            side_by_side(&passage, ["ada", "bob"]),
            "LINE  ADA           LINE  BOB\n9     def f(x):     2     def g(y): return y\n10        return x"
        );
        assert_eq!(passage.places.each_ref().map(in_words), ["main.py, lines 9 to 10", "main.py, line 2"]);
    }
}
