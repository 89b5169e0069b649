//! Runs the bulk grade subcommands: `grade import`, `grade export`, `grade curve`, `grade undo` and `grade changes`.

use lectern_cli::json;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_session::args::CourseArg;
use lectern_session::{Error, Result, Session, pages};
use lectern_text as text;
use lectern_text::format::rfc3339;
use serde_json::json;

use super::grade_file::{self, GradeImport};
use crate::grading::bulk::args::{BulkChangeArgs, BulkCommand, RuleArgs};
use crate::grading::grades::command::EXCUSED_NOTE;
use crate::grading::rubrics::criteria;
use crate::people::roster::command::{format_notes, notes_to_json};
use crate::people::roster::registrar;
use crate::results::gradebook;
use crate::ui::table_file;
use crate::ui::table_file::Export;

pub async fn run(command: BulkCommand, session: &Session) -> Result<()> {
    match command {
        BulkCommand::Import { scope, file, all_or_nothing, how } => {
            let file = registrar::read_file(&file)?;
            let import = grade_file::read(&file, (&scope.course, &scope.assignment), all_or_nothing, session).await?;
            change_grades(scope.course, scope.assignment, import, how, session).await
        }
        BulkCommand::Export { assignment, output, force } => {
            let destination = table_file::destination(output.as_deref(), force)?;
            let csv = criteria::export(&assignment, session).await?;
            gradebook::command::write(Export::Scores, &csv, destination, output.as_deref(), force, session)
        }
        BulkCommand::Curve { assignment, rule, how } => {
            if rule.kind.scale_from.is_some() {
                crate::rule_change::require_new_server("--scale-from", session).await?;
            }
            let rule = What::Rule(grade_rule(&rule));
            change_grades(assignment.course, assignment.assignment, without_file(rule), how, session).await
        }
        BulkCommand::Undo { course, change: id, how } => {
            change_grades(
                course.to_string(),
                String::new(),
                without_file(What::Undo(id.unwrap_or_default())),
                how,
                session,
            )
            .await
        }
        BulkCommand::Changes { course } => list(&course, session).await,
    }
}

fn grade_rule(args: &RuleArgs) -> v1::GradeRule {
    let kind = &args.kind;
    let how = [
        kind.add.map(How::Add),
        kind.highest.map(How::Highest),
        kind.mean.map(How::Mean),
        kind.at_least.map(How::AtLeast),
        kind.missing.map(How::Missing),
        kind.scale_from.map(How::ScaleFrom),
    ];
    v1::GradeRule {
        how: how.into_iter().flatten().next(),
        users: args.students.clone(),
        within_possible: args.within_possible,
        round_to: args.round_to.unwrap_or(0),
    }
}

/// Wraps a curve or an undo in a `GradeImport`. The result has no excused students and no notes.
fn without_file(what: What) -> GradeImport {
    GradeImport { what: Some(what), ..GradeImport::default() }
}

/// Previews a bulk grade change, then applies exactly the previewed plan unless `--preview` was given. If the request
/// is an undo with an empty change id, the latest change is undone.
async fn change_grades(
    course: String,
    assignment: String,
    import: GradeImport,
    options: BulkChangeArgs,
    session: &Session,
) -> Result<()> {
    let BulkChangeArgs { preview, reason } = options;
    let GradeImport { what, criteria, excuses, already_excused, notes } = import;
    let mut base_request = v1::ChangeGradesRequest {
        course: course.clone(),
        assignment,
        what,
        preview,
        reason: reason.reason,
        ..Default::default()
    };
    grade_file::add_excuses(&mut base_request, &excuses, session).await?;
    let fetch_preview = async || {
        let mut request = v1::ChangeGradesRequest { preview: true, ..base_request.clone() };
        if request.what == Some(What::Undo(String::new())) {
            request.what = Some(What::Undo(latest_undoable_change(&CourseArg::new(&request.course), session).await?));
        }
        let response = session.call(request.clone()).await?;
        Ok::<_, Error>((request, response))
    };
    let (mut response, change_id) = if base_request.what.is_none() {
        // The file has no scores.
        (v1::ChangeGradesResponse::default(), String::new())
    } else if preview {
        (fetch_preview().await?.1, String::new())
    } else {
        let mut previewed = None;
        let prepare = async || {
            let (request, preview) = fetch_preview().await?;
            let plan = preview.plan.clone();
            previewed = Some(preview);
            Ok(v1::ChangeGradesRequest { preview: false, plan, ..request })
        };
        let done = session.call_once(&base_request, prepare).await?;
        let change_id = done.change_id.clone();
        // If an earlier try already made the change, no preview was fetched, so use the final response.
        (previewed.unwrap_or(done), change_id)
    };
    response.unchanged += already_excused;
    criteria.add_to(&mut response);
    if !preview {
        if base_request.excuses.is_empty() {
            grade_file::excuse(&course, &excuses, session).await?;
        }
        criteria::apply(&criteria, &base_request.reason, session).await?;
    }
    let value = json!({
        "preview": preview, "changed": response.changed, "unchanged": response.unchanged, "change_id": change_id,
        "changes": response.changes.iter().map(|row| json!({
            "line": row.line, "student": json::person(row.student.as_ref()), "assignment": row.assignment_slug,
            "before": row.before.map(text::points), "after": row.after.map(text::points), "kept": row.kept,
        })).collect::<Vec<_>>(),
        "excused": excuses.iter().map(|it| json!({
            "line": it.line, "student": it.username, "assignment": it.slug,
        })).collect::<Vec<_>>(),
        "notes": notes_to_json(&notes),
    });
    session.show(value, || {
        let rows = response.changes.iter().map(|row| {
            let student = row.student.clone().unwrap_or_default();
            let who = if student.username.is_empty() { student.name } else { student.username };
            let line = if row.line == 0 { String::new() } else { row.line.to_string() };
            let note = if row.excused && row.after.is_some() { EXCUSED_NOTE } else { &row.kept };
            vec![line, who, row.assignment_slug.clone(), points(row.before), points(row.after), note.into()]
        });
        let already_excused = excuses.iter().map(|it| {
            let line = it.line.to_string();
            vec![line, it.username.clone(), it.slug.clone(), String::new(), "excused".into(), String::new()]
        });
        let columns = ["line", "student", "assignment", "before", "after", ""];
        let table = text::table(&columns, rows.chain(already_excused), "No scores change.");
        let table = format!("{table}\n\n{}", format_notes(&notes)).trim_end().to_owned();
        let already_excused = if excuses.is_empty() { String::new() } else { format!(", {} excused", excuses.len()) };
        let totals = format!("{} changed, {} unchanged{already_excused}", response.changed, response.unchanged);
        match (preview, change_id.is_empty()) {
            (true, _) => format!("{table}\n\nPreview: {totals}. Nothing was changed."),
            (false, true) => format!("{table}\n\nDone: {totals}."),
            (false, false) => format!("{table}\n\nDone: {totals}. To undo this, use `grade undo` ({change_id})."),
        }
    })
}

fn points(score: Option<i64>) -> String {
    score.map_or_else(|| "–".into(), text::points)
}

/// Returns the id of the latest change that hasn't been undone and isn't itself an undo.
async fn latest_undoable_change(course: &CourseArg, session: &Session) -> Result<String> {
    let changes = fetch_changes(course, session).await?;
    let undoable =
        changes.into_iter().find(|change| change.undone_at_ms.is_none() && !change.what.starts_with("undone"));
    undoable
        .map(|change| change.change_id)
        .ok_or_else(|| Error::usage(format!("{course} has no import or curve to undo")))
}

async fn fetch_changes(course: &CourseArg, session: &Session) -> Result<Vec<v1::PastGradeChange>> {
    let request = |page_token| v1::ListGradeChangesRequest { course: course.to_string(), page_token, page_size: 0 };
    pages::all(session, request).await
}

async fn list(course: &CourseArg, session: &Session) -> Result<()> {
    let changes = fetch_changes(course, session).await?;
    let value = changes.iter().map(|change| {
        json!({
            "id": change.change_id, "at": rfc3339(change.at_ms), "actor": json::person(change.actor.as_ref()),
            "what": change.what, "grades": change.grades, "undone_at": change.undone_at_ms.map(rfc3339),
        })
    });
    session.show(json::list("changes", value.collect()), || {
        let rows = changes.iter().map(|change| {
            let who = change.actor.clone().unwrap_or_default().username;
            let undone = if change.undone_at_ms.is_some() { "undone" } else { "" };
            let what = change.what.clone();
            vec![
                change.change_id.clone(),
                text::time(change.at_ms),
                who,
                what,
                change.grades.to_string(),
                undone.into(),
            ]
        });
        text::table(&["change", "when", "who", "what", "grades", ""], rows, "No imports or curves yet.")
    })
}
