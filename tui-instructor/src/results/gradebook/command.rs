//! Runs the `gradebook` subcommands.

use std::path::Path;

use lectern_frontend::features::courses::section::{Section, SectionArg};
use lectern_frontend::features::grading::course_grade;
use lectern_frontend::features::grading::course_grade::{current_grade, final_grade, with_unposted};
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, ForceArg, ScopeArg};
use lectern_frontend::session::{Error, Query as _, Result, Session, output};
use lectern_frontend::text::table::{cut, keep};
use lectern_frontend::text::{self as text, format};
use lectern_grading::Percent;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::fill::{Fill, FilledExport};
use super::{GradebookCsv, Statistics};
use crate::results::final_grades;
use crate::results::final_grades::{FinalGrades, Report, registrar_file};
use crate::results::gradebook::args::GradebookCommand;
use crate::ui::import_rows::{format_notes, notes_to_json};
use crate::ui::table_file::Export;
use crate::ui::{records, table_file};

pub async fn run(command: GradebookCommand, session: &Session) -> Result<()> {
    match command {
        GradebookCommand::Show { course, section } => show(&course, &section, session).await,
        GradebookCommand::Final { course, section } => final_grades::command::show(&course, &section, session).await,
        GradebookCommand::Statistics { scope } => statistics(&scope, session).await,
        GradebookCommand::Export { course, output, like: Some(like), assignment, fill, force, .. } => {
            let fill = Fill {
                course: course.to_string(),
                assignment: assignment.unwrap_or_default(),
                like,
                path: output.clone().unwrap_or_else(|| "-".into()),
                options: fill,
            };
            export_like(&fill, output.as_deref(), force, session).await
        }
        GradebookCommand::Export { course, output, force, section, .. } => {
            session.require_token()?;
            let destination = table_file::destination(output.as_deref(), force)?;
            let section = SectionArg { section }.load(&course.to_string(), session).await?;
            let mut csv = GradebookCsv { course: course.to_string() }.run(session).await?.csv;
            if let Some(section) = section {
                csv = keep_section(&csv, &section)?;
            }
            let report = FinalGrades { course: course.to_string() }.run(session).await?;
            final_grades::command::warn(&report, &course);
            table_file::write(Export::Gradebook, &csv, destination, output.as_deref(), force, session)
        }
        GradebookCommand::Registrar { course, output, ids, without_others, force } => {
            let destination = table_file::destination(output.as_deref(), force)?;
            let report = Report::settled(&course, session).await?;
            let csv = match ids.as_deref() {
                None => {
                    let exported = registrar_file::export(&course, &report, without_others, session).await;
                    exported.map_err(suggest_id_options)?.csv
                }
                list => registrar_file::build(&course, &report, list, without_others, session).await?.csv,
            };
            final_grades::command::warn(&report, &course);
            table_file::write(Export::FinalGrades, &csv, destination, output.as_deref(), force, session)
        }
    }
}

/// Names the options that help if students have no SIS id. Only that refusal comes with a number of students.
fn suggest_id_options(error: Error) -> Error {
    match &error {
        Error::Refused { metadata, .. } if metadata.contains_key("students") => {
            error.if_refused("give the registrar's list with --ids FILE, or leave them out with --without-others")
        }
        _ => error,
    }
}

async fn export_like(fill: &Fill, path: Option<&Path>, force: ForceArg, session: &Session) -> Result<()> {
    let destination = table_file::destination(path, force)?;
    let FilledExport { bytes, scores, unacceptable, notes } = fill.file(session).await?;
    let Some((destination, path)) = destination.zip(path) else {
        output::bytes(&bytes);
        if !notes.is_empty() {
            output::note(format_notes(&notes).trim_end());
        }
        return Ok(());
    };
    destination.write(&bytes, force.force)?;
    let value = json!({
        "path": path.display().to_string(), "bytes": bytes.len(), "scores": scores, "unacceptable": unacceptable,
        "notes": notes_to_json(&notes),
    });
    session.show(value, || {
        let scores = text::count(scores, "score", "scores");
        let but =
            if unacceptable > 0 { format!(", but {unacceptable} can't be imported there") } else { String::new() };
        format!("{}Exported {scores} to {}{but}.", format_notes(&notes), path.display())
    })
}

/// Keeps the two header rows of an exported gradebook, and the rows of a section's students.
fn keep_section(exported: &[u8], section: &Section) -> Result<Vec<u8>> {
    let mut rows = Vec::new();
    for record in csv::ReaderBuilder::new().has_headers(false).from_reader(exported).records() {
        let record = record
            .map_err(|error| lectern_frontend::session::Error::internal(format!("the export is damaged: {error}")))?;
        let student = v1::PersonRef { user_id: record.get(1).unwrap_or_default().into(), ..Default::default() };
        if rows.len() < 2 || section.contains(Some(&student)) {
            rows.push(record.iter().map(str::to_owned).collect::<Vec<_>>());
        }
    }
    Ok(lectern_tables::spreadsheet::to_csv(b',', &rows))
}

pub async fn show(course: &str, section: &SectionArg, session: &Session) -> Result<()> {
    let mut book = records::gradebook(course, session).await?;
    book.rows = section.filter(course, book.rows, session).await?;

    // A class's JSON takes longer to build than the servers take to answer.
    let value = if session.is_json() { to_json(&book) } else { Value::Null };
    session.show(value, || {
        let v1::GetGradebookResponse { columns, rows, groups, calculated_columns, .. } = &book;
        // Show usernames too, since students can share a name.
        let mut head = vec![keep("username"), cut("student")];
        head.extend(columns.iter().map(|column| cut(&column.slug)));
        head.extend(groups.iter().map(|group| cut(&group.slug)));
        head.extend(calculated_columns.iter().map(|name| cut(name)));
        let has_unposted = rows.iter().any(|row| row.total.as_ref().is_some_and(|total| total.posted.is_some()));
        head.push(cut("current"));
        head.extend(has_unposted.then(|| cut("with unposted")));
        head.push(cut("final"));
        let lines = rows.iter().map(|row| {
            let student = row.student.clone().unwrap_or_default();
            let mut line = vec![student.username, student.name];
            line.extend(row.cells.iter().map(cell));
            let group_percent = |sum: &v1::GroupTotal| {
                format::percent(Percent::of(sum.current_score, sum.current_possible).map(|percent| percent.0))
            };
            line.extend(row.groups.iter().take(groups.len()).map(group_percent));
            let total = row.total.clone().unwrap_or_default();
            line.extend(row.calculated.iter().map(|it| it.value.map_or_else(|| "error".into(), course_grade::rounded)));
            line.push(current_grade(&total));
            line.extend(has_unposted.then(|| with_unposted(&total).unwrap_or_default()));
            line.push(final_grade(&total));
            line
        });
        text::table(&head, lines, section.empty_message("This course has no students yet."))
    })
}

fn to_json(book: &v1::GetGradebookResponse) -> Value {
    let row_json = |row: &v1::GradebookRow| {
        let mut value = json::gradebook_row(row, &book.columns);
        let values = row.calculated.iter().map(course_grade::value_json);
        value["calculated"] = book.calculated_columns.iter().zip(values).collect();
        value
    };
    let mut value = json!({
        "columns": book.columns.iter().map(|column| json!({
            "slug": column.slug, "title": column.title, "points_possible": text::points(column.points_possible),
            "group_id": column.group_id,
        })).collect::<Vec<_>>(),
        "groups": book.groups.iter().map(json::group).collect::<Vec<_>>(),
        "calculated_columns": book.calculated_columns,
    });
    // `json!` would copy the rows.
    value["rows"] = book.rows.iter().map(row_json).collect();
    value
}

async fn statistics(scope: &ScopeArg, session: &Session) -> Result<()> {
    let stats = AssignmentRef::new(&scope.course, &scope.assignment).request::<Statistics>().run(session).await?;
    let is_course = scope.assignment.is_empty();
    session.show(json::statistics(&stats, is_course), || {
        if stats.count == 0 {
            return format!("No scores yet ({}).", text::count(stats.students, "student", "students"));
        }
        let value = |value| if is_course { format::percent(Some(value)) } else { text::points(value) };
        let out_of =
            if is_course { String::new() } else { format!(" of {} points", text::points(stats.points_possible)) };
        let mut lines = vec![format!("{} of {} have a score{out_of}.", stats.count, stats.students)];
        for (name, number) in [
            ("highest", stats.highest),
            ("upper quartile", stats.upper_quartile),
            ("median", stats.median),
            ("mean", stats.mean),
            ("lower quartile", stats.lower_quartile),
            ("lowest", stats.lowest),
        ] {
            lines.push(format!("{name:15} {}", value(number)));
        }
        lines.extend(histogram(&stats.histogram));
        lines.join("\n")
    })
}

/// Draws a bar for each 10 % bucket, with one `#` per student. The bars are scaled down if any would exceed
/// `MAX_BAR_WIDTH`.
fn histogram(buckets: &[u32]) -> Vec<String> {
    const MAX_BAR_WIDTH: u32 = 40;
    let max_count = buckets.iter().copied().max().unwrap_or(0).max(MAX_BAR_WIDTH);
    let draw_bar = |(index, count): (usize, &u32)| {
        let label = if index == buckets.len() - 1 { "100%+".to_owned() } else { format!("{}%", index * 10) };
        let bar = "#".repeat((count * MAX_BAR_WIDTH).div_ceil(max_count) as usize);
        format!("{label:>6}  {bar} {count}")
    };
    buckets.iter().enumerate().map(draw_bar).collect()
}

fn cell(cell: &v1::GradebookCell) -> String {
    let marks = [(cell.frozen, "!"), (cell.dropped, "*")];
    let marks: String = marks.into_iter().filter_map(|(is_set, mark)| is_set.then_some(mark)).collect();
    match cell.score {
        _ if cell.not_assigned => "n/a".into(),
        _ if cell.excused => "excused".into(),
        _ if cell.hidden => "anonymous".into(),
        Some(score) if cell.posted => format!("{}{marks}", text::points(score)),
        Some(score) => format!("({}){marks}", text::points(score)),
        None if cell.needs_grading => "to grade".into(),
        None if cell.missing => "missing".into(),
        None => "–".into(),
    }
}
