//! The `similar` subcommands.

use std::fmt::Write as _;
use std::path::Path;

use lectern_frontend::features::courses::mirror_dir;
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use serde_json::{Value, json};

use super::args::{CheckSimilarArgs, ExportSimilarArgs, SimilarCommand};
use super::export::{self, Exported, RESULT, quoted, shell_command};
use super::identical::{self, IdenticalFile};
use super::jplag::Jplag;
use super::layout::{self, ComparedSubmission};
use super::pairs::{Labels, open};
use super::report::{LineRange, Pair, Passage};
use super::work::ComparedWork;
use super::{PairDetails, Passages, case_request, describe_range, percent};
use crate::ui::records::summaries;

pub async fn run(command: SimilarCommand, session: &Session) -> Result<()> {
    match command {
        SimilarCommand::Check(args) => Box::pin(check(&args, session)).await,
        SimilarCommand::Export(args) => Box::pin(export(&args, session)).await,
        SimilarCommand::Show { result, assignment, pair: None, limit } => {
            let (value, table) = list(&result, &assignment, limit, session).await?;
            session.show(value, || table)
        }
        SimilarCommand::Show { result, assignment, pair: Some(pair), .. } => {
            show_pair(&result, &assignment, pair, session).await
        }
        SimilarCommand::Case { result, assignment, pair, note } => {
            case(&result, &assignment, pair, &note, session).await
        }
    }
}

async fn check(args: &CheckSimilarArgs, session: &Session) -> Result<()> {
    let assignment = &args.assignment;
    let jplag = Jplag::find(args.jplag.as_deref())?;
    let work = ComparedWork::fetch(assignment, &args.with, session).await?;
    work.require_two()?;

    let identical = identical::find(&work.submissions);
    let mut value = json!({
        "submissions": work.current_count(), "identical": identical.iter().map(identical_json).collect::<Value>(),
        "pairs": null, "result": null, "warning": null,
    });
    // These are printed at once, because JPlag can take minutes, or fail.
    if !session.is_json() {
        output::verbatim(&describe_identical(&identical, work.current_count()));
    }
    let Some(jplag) = jplag else {
        return session.show(value, || {
            "\nTo find edited copies too, download JPlag 6.2 or newer, and add --jplag FILE:\n  \
             https://github.com/jplag/JPlag/releases"
                .into()
        });
    };

    let dir = args.dir.clone().unwrap_or_else(|| layout::default_dir(assignment).into());
    let result = dir.join(RESULT);
    let exported = export::export(&work, &dir, session).await?;
    let warning = jplag.run(&exported.arguments, &result).await?;

    value["warning"] = json!(warning);
    let mut lines: Vec<String> = warning.into_iter().collect();
    if result.exists() {
        let (mut listed, table) = list(&result, assignment, args.limit, session).await?;
        value["pairs"] = listed["pairs"].take();
        value["result"] = result.display().to_string().into();
        lines.push(table);
    }

    lines.push(format!("{} holds students' work, so delete it when you are done.", dir.display()));
    session.show(value, || format!("\n{}", lines.join("\n")))
}

fn describe_identical(files: &[IdenticalFile], submissions: usize) -> String {
    let count = text::count(submissions, "submission", "submissions");
    if files.is_empty() {
        return format!("No identical files in {count}.");
    }

    let line = |file: &IdenticalFile| {
        text::clean(&format!("  {} ({}): {}", file.name_list(), text::size(file.size), file.author_list()))
    };
    format!("Identical files in {count}:\n{}", files.iter().map(line).collect::<Vec<_>>().join("\n"))
}

fn identical_json(file: &IdenticalFile) -> Value {
    json!({"names": file.names, "size": file.size, "submissions": file.authors.iter().map(author_json).collect::<Value>()})
}

fn author_json(author: &ComparedSubmission) -> Value {
    json!({"submission": author.folder, "earlier": author.earlier.as_ref().map(ToString::to_string)})
}

async fn export(args: &ExportSimilarArgs, session: &Session) -> Result<()> {
    let ExportSimilarArgs { assignment, dir, with } = args;
    let work = ComparedWork::fetch(assignment, with, session).await?;
    let submissions = work.current_count();
    let Exported { language, files, arguments } = export::export(&work, dir, session).await?;

    let command = shell_command(&arguments);
    let value = json!({
        "submissions": submissions, "language": language, "command": command, "files": mirror_dir::to_json(dir, &files),
    });
    session.show(value, || {
        let count = text::count(submissions, "submission", "submissions");
        let result = quoted(&dir.join(RESULT));
        format!(
            "{count} to compare.\n{}\n\nRun JPlag 6.2 or newer (https://github.com/jplag/JPlag/releases):\n  {command}\n\
             Then list the pairs:\n  lectern-instructor similar show {result} {assignment}",
            mirror_dir::describe(dir, &files)
        )
    })
}

/// Returns the `limit` most similar pairs as JSON and as a table. Fails unless the caller may grade the assignment.
async fn list(result: &Path, assignment: &AssignmentRef, limit: usize, session: &Session) -> Result<(Value, String)> {
    let report = open(result)?;
    let rows = summaries(assignment, false, session).await?;
    let pairs: Vec<(usize, Pair)> = (1..).zip(report.pairs()).take(limit).collect();
    let value = json::list("pairs", pairs.iter().map(|(number, pair)| to_json(*number, pair)).collect());
    let labels = Labels::new(&rows);
    let total = report.pairs().filter(|pair| pair.highest > 0.0).count();

    let lines = pairs.iter().filter(|(_, pair)| pair.highest > 0.0).map(|(number, pair)| {
        let [first, second] = labels.of(pair);
        vec![number.to_string(), first, second, percent(pair.average), percent(pair.highest)]
    });
    let columns = [keep("pair"), cut("first"), cut("second"), keep("similar"), spare("of one")];
    let mut output = text::table(&columns, lines, "JPlag found no similar passages.");
    if total > pairs.len() {
        let _ = write!(output, "\n{} of {total} pairs; --limit shows more.", pairs.len());
    }
    if total > 0 {
        let result = result.display();
        let _ = write!(output, "\nTo read the passages of a pair: similar show {result} {assignment} --pair 1");
    }
    Ok((value, output))
}

/// Opens a case: a private thread with the staff member's note and the locations of the pair's passages.
async fn case(result: &Path, assignment: &AssignmentRef, number: u32, note: &str, session: &Session) -> Result<()> {
    let note = input::text_or_stdin(note)?;
    if note.trim().is_empty() {
        return Err(Error::usage("the note is empty. Say what you saw in the passages"));
    }
    // This call fails unless the caller is a grader. Without this check, a student could create an ordinary private
    // thread here.
    summaries(assignment, false, session).await?;
    let request = case_request(
        assignment,
        &Passages { result: result.into(), hw: assignment.clone(), number }.run(session).await?,
        &note,
    );
    let thread = session.call(request).await?.thread.unwrap_or_default();
    let name = format!("{}/{}", assignment.course, thread.number);
    session.show(json!({ "case": name }), || {
        format!("Case opened. Only staff who see both students can read it: thread show {name}")
    })
}

/// Shows the similar passages of a pair side by side.
async fn show_pair(result: &Path, assignment: &AssignmentRef, number: u32, session: &Session) -> Result<()> {
    let PairDetails { pair, people, passages } =
        Passages { result: result.into(), hw: assignment.clone(), number }.run(session).await?;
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

fn to_json(number: usize, pair: &Pair) -> Value {
    let side = |name: &String| author_json(&ComparedSubmission::parse(name));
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
