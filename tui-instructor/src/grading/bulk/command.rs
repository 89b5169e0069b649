//! Runs the bulk grade subcommands: `grade import`, `grade export`, `grade curve`, `grade undo` and `grade changes`.

use lectern_frontend::features::json;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Change as _, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::format::rfc3339;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use serde_json::json;

use super::choices::{Choices, ScoreKind};
use super::grade_file::{self, GradeImport};
use super::{BulkChange, PastChanges};
use crate::grading::bulk::args::{BulkChangeArgs, BulkCommand, RuleArgs, ScoreKindArgs};
use crate::grading::bulk::criteria;
use crate::grading::grades::{EXCUSED_NOTE, waiting_tests};
use crate::ui::import_rows::{format_notes, notes_to_json};
use crate::ui::table_file::Export;
use crate::ui::{import_rows, table_file};

pub async fn run(command: BulkCommand, session: &Session) -> Result<()> {
    match command {
        BulkCommand::Import { scope, file, all_or_nothing, scores, extra_credit, how } => {
            let file = import_rows::read_file(&file)?;
            let import = grade_file::read(&file, (&scope.course, &scope.assignment), all_or_nothing, session).await?;
            let import = GradeImport { choices: choices(&scores, extra_credit), ..import };
            change_grades(scope.course, scope.assignment, import, how, session).await
        }
        BulkCommand::Export { assignment, output, force } => {
            let destination = table_file::destination(output.as_deref(), force)?;
            waiting_tests::warn(&assignment, &[], session).await?;
            let csv = criteria::export(&assignment, session).await?;
            table_file::write(Export::Scores, &csv, destination, output.as_deref(), force, session)
        }
        BulkCommand::Curve { assignment, rule, how } => {
            let import = GradeImport::from(What::Rule(grade_rule(&rule)));
            change_grades(assignment.course, assignment.assignment, import, how, session).await
        }
        BulkCommand::Clear { assignment, users, how } => {
            let clear = What::Clear(v1::ClearScores { users, base_revision: None });
            change_grades(assignment.course, assignment.assignment, GradeImport::from(clear), how, session).await
        }
        BulkCommand::Undo { course, change: id, how } => {
            change_grades(
                course.to_string(),
                String::new(),
                GradeImport::from(What::Undo(id.unwrap_or_default())),
                how,
                session,
            )
            .await
        }
        BulkCommand::Changes { course } => list(&course, session).await,
    }
}

fn choices(scores: &ScoreKindArgs, extra_credit: bool) -> Choices {
    let kind = match (scores.raw, scores.is_final) {
        (true, _) => ScoreKind::Raw,
        (_, true) => ScoreKind::Final,
        _ => ScoreKind::Unstated,
    };
    Choices { kind, keep_curve: scores.keep_curve, extra_credit }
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
        kind.like_class.then_some(How::LikeClass(true)),
    ];
    let how = how.into_iter().flatten().next();

    v1::GradeRule {
        how,
        users: args.students.clone(),
        within_possible: args.within_possible,
        round_to: args.round_to.unwrap_or(0),
        section: args.section.clone().unwrap_or_default(),
        skip_zeros: args.skip_zeros || (!args.with_zeros && super::skips_zeros(how)),
        again: args.again,
        except_users: args.except.clone(),
    }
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
    let change = BulkChange { course, assignment, reason: reason.reason, import, planned: None };
    let response = if preview { change.plan(session).await?.1 } else { change.clone().apply(session).await? };
    let change_id = if preview { "" } else { &response.change_id };
    let GradeImport { excuses, notes, .. } = &change.import;
    let value = json!({
        "preview": preview, "changed": response.changed, "unchanged": response.unchanged, "change_id": change_id,
        "changes": response.changes.iter().map(|row| json!({
            "line": row.line, "student": json::person(row.student.as_ref()), "assignment": row.assignment_slug,
            "before": row.before.map(text::points), "after": row.after.map(text::points), "kept": row.kept,
            "note": row.note,
        })).collect::<Vec<_>>(),
        "excused": excuses.iter().map(|it| json!({
            "line": it.line, "student": it.username, "assignment": it.slug,
        })).collect::<Vec<_>>(),
        "notes": notes_to_json(notes), "missing_work": response.missing_work,
        "already_curved": response.already_curved, "curves_removed": response.curves_removed,
        "curves_replaced": response.curves_replaced, "repeated_curve": response.is_repeated_curve,
    });
    session.show(value, || {
        let rows = response.changes.iter().map(|row| {
            let student = row.student.clone().unwrap_or_default();
            let who = if student.username.is_empty() { student.name } else { student.username };
            let line = if row.line == 0 { String::new() } else { row.line.to_string() };
            let note = if row.excused && row.after.is_some() {
                EXCUSED_NOTE
            } else if row.kept.is_empty() {
                &row.note
            } else {
                &row.kept
            };
            vec![line, who, row.assignment_slug.clone(), points(row.before), points(row.after), note.into()]
        });
        let already_excused = excuses.iter().map(|it| {
            let line = it.line.to_string();
            vec![line, it.username.clone(), it.slug.clone(), String::new(), "excused".into(), String::new()]
        });
        let columns = ["line", "student", "assignment", "before", "after", ""];
        let table = text::table(&columns, rows.chain(already_excused), "No scores change.");
        let curve_notes = curve_notes(&response).join("\n");
        let table = format!("{table}\n\n{}{curve_notes}", format_notes(notes)).trim_end().to_owned();
        let already_excused = if excuses.is_empty() { String::new() } else { format!(", {} excused", excuses.len()) };
        let totals = format!("{} changed, {} unchanged{already_excused}", response.changed, response.unchanged);
        match (preview, change_id.is_empty()) {
            (true, _) => format!("{table}\n\nPreview: {totals}. Nothing was changed."),
            (false, true) => format!("{table}\n\nDone: {totals}."),
            (false, false) => {
                format!("{table}\n\nDone: {totals}. To undo this, use `grade undo {} {change_id}`.", change.course)
            }
        }
    })
}

/// Says how a change meets the assignment's curves.
fn curve_notes(response: &v1::ChangeGradesResponse) -> Vec<String> {
    let mut notes = Vec::new();
    if response.is_repeated_curve {
        notes.push(
            "This curve was given before. To add it once more, use --again. For somebody whom it left out, use \
             --like-class --student."
                .into(),
        );
    }
    if response.already_curved > 0 {
        let scores = text::count(response.already_curved, "score was", "scores were");
        notes.push(format!("{scores} already curved. This curve applies on top."));
    }
    if response.curves_removed > 0 {
        let scores = text::count(response.curves_removed, "curved score is", "curved scores are");
        notes.push(format!("{scores} replaced by a final one."));
    }
    notes
}

fn points(score: Option<i64>) -> String {
    score.map_or_else(|| "–".into(), text::points)
}

async fn list(course: &CourseArg, session: &Session) -> Result<()> {
    let changes = PastChanges::of(course).run(session).await?;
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_curve_names_the_option() {
        let response = v1::ChangeGradesResponse { is_repeated_curve: true, ..Default::default() };
        assert!(curve_notes(&response)[0].contains("--again"));
        assert!(curve_notes(&v1::ChangeGradesResponse::default()).is_empty());
    }
}
