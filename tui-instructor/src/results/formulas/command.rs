//! The `column`, `result` and `admission` subcommands. The functions that edit a grading policy are also used by the
//! formula screen.

use lectern_cli::grading::course_grade;
use lectern_cli::grading::course_grade::one_line;
use lectern_cli::json;
use lectern_client::Code;
use lectern_grading::formula::{self, templates};
use lectern_grading::results;
use lectern_proto::v1;
use lectern_session::args::CourseArg;
use lectern_session::{Error, Result, Session, input, output, pages};
use lectern_text::table::{cut, keep};
use lectern_text::{self as text, format};
use serde_json::json;

use crate::results::formulas::args::{AdmissionCommand, ColumnCommand, FormulaChangeArgs, ResultCommand};
use crate::rule_change;

pub async fn column(command: ColumnCommand, session: &Session) -> Result<()> {
    let (change, name, formula) = match command {
        ColumnCommand::List { course } => return print(&course, show_columns, session).await,
        ColumnCommand::Set { change, name, formula } => (change, name, formula),
        ColumnCommand::Cap { change, name, formula, max } => {
            (change, name, templates::cap(&formula, &text::points(max)))
        }
        ColumnCommand::BestOf { change, name, parts } => (change, name, templates::best_of(&parts)),
        ColumnCommand::Rename { change, name, new_name } => {
            let edit = |policy: &mut v1::GradingPolicy| {
                require_column(policy, &name).map(|()| rename_column(policy, &name, &new_name))
            };
            return update(change, edit, show_columns, session).await;
        }
        ColumnCommand::Remove { change, name } => {
            let edit = |policy: &mut v1::GradingPolicy| {
                require_column(policy, &name).map(|()| policy.columns.retain(|column| column.name != name))
            };
            return update(change, edit, show_columns, session).await;
        }
    };
    let edit = |policy: &mut v1::GradingPolicy| {
        set_column(policy, &name, formula);
        Ok(())
    };
    update(change, edit, show_columns, session).await
}

pub async fn result(command: ResultCommand, session: &Session) -> Result<()> {
    let (change, rows) = match command {
        ResultCommand::Show { course } => return print(&course, show_results, session).await,
        ResultCommand::Hurdle { change, part, percent, otherwise } => {
            let edit = |policy: &mut v1::GradingPolicy| {
                add_hurdle(policy, &part, &format::percent_number(percent), otherwise.as_deref());
                Ok(())
            };
            return update(change, edit, show_results, session).await;
        }
        ResultCommand::Set { change, rows } => {
            let rows = if rows == ["-"] {
                parse_rows(&input::text_or_stdin("-")?)
            } else {
                rows.iter().map(|row| results::parse_row(row)).collect()
            };
            if rows.is_empty() {
                return Err(Error::usage("there are no rows; to delete the table, use `result delete`"));
            }
            (change, rows)
        }
        ResultCommand::Clear { change } => (change, Vec::new()),
    };
    let edit = |policy: &mut v1::GradingPolicy| {
        policy.results = rows;
        Ok(())
    };
    update(change, edit, show_results, session).await
}

pub async fn admission(command: AdmissionCommand, session: &Session) -> Result<()> {
    let AdmissionCommand::List { assignment, admitted: only_admitted, section } = command;
    let students = pages::all(session, |page_token| v1::ListAdmissionsRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await?;
    let mut students = section.filter(&assignment.course, students, session).await?;
    students.sort_by_cached_key(|row| row.student.as_ref().map(|student| student.username.clone()));
    let is_admitted = |row: &v1::StudentAdmission| row.admission.as_ref().is_some_and(|it| it.admitted);
    let (admitted, all) = (students.iter().filter(|row| is_admitted(row)).count(), students.len());
    students.retain(|row| !only_admitted || is_admitted(row));
    let value = students.iter().map(|row| {
        let admission = row.admission.as_ref().map(course_grade::admission_json);
        json!({"student": json::person(row.student.as_ref()), "sis_user_id": row.sis_user_id, "admission": admission})
    });
    session.show(json!({"students": value.collect::<Vec<_>>()}), || {
        let rows = students.iter().map(|row| {
            let student = row.student.clone().unwrap_or_default();
            let admission = row.admission.as_ref().map(course_grade::admission).unwrap_or_default();
            vec![student.username, student.name, row.sis_user_id.clone(), admission]
        });
        let table = text::table(&[keep("username"), cut("name"), keep("SIS id"), cut("admission")], rows, "Nobody.");
        format!("{table}\n{admitted} of {all} admitted, by posted grades.")
    })
}

/// Prints a part of the grading policy with `show`, and notes what the formulas are bound to.
async fn print(
    course: &CourseArg,
    show: fn(&v1::GradingPolicy, &Session) -> Result<()>,
    session: &Session,
) -> Result<()> {
    let response = session.call(v1::GetGradingPolicyRequest { course: course.to_string() }).await?;
    show(&response.policy.unwrap_or_default(), session)?;
    if !session.is_json() {
        let warnings = response.rule_warnings.iter().map(|warning| format!("Warning: {warning}."));
        for note in response.meanings.into_iter().chain(warnings) {
            output::note(&text::clean(&note));
        }
    }
    Ok(())
}

/// Applies `edit` to the course's grading policy, saves the policy, and prints it with `show`.
async fn update(
    change: FormulaChangeArgs,
    edit: impl FnOnce(&mut v1::GradingPolicy) -> Result<()>,
    show: fn(&v1::GradingPolicy, &Session) -> Result<()>,
    session: &Session,
) -> Result<()> {
    crate::rule_change::require_new_server("a formula", session).await?;
    let course = change.course.to_string();
    let current = session.call(v1::GetGradingPolicyRequest { course: course.clone() }).await?;
    let mut policy = current.policy.unwrap_or_default();
    edit(&mut policy)?;
    let (policy, revision, reason) = (Some(policy), current.revision, change.reason.reason);
    let request = v1::UpdateGradingPolicyRequest { course, policy, revision, reason, lower: false };
    if rule_change::command::apply(request, change.consent, session).await?.is_none() {
        return Ok(());
    }
    print(&change.course, show, session).await
}

fn require_column(policy: &v1::GradingPolicy, name: &str) -> Result<()> {
    if policy.columns.iter().any(|column| column.name == name) {
        return Ok(());
    }
    Err(Error::refused(Code::NotFound, "NOT_FOUND", format!("there is no column `{name}`; see `column list`")))
}

/// Replaces a column's formula, or adds the column at the end.
pub fn set_column(policy: &mut v1::GradingPolicy, name: &str, formula: String) {
    match policy.columns.iter_mut().find(|column| column.name == name) {
        Some(column) => column.formula = formula,
        None => policy.columns.push(v1::CalculatedColumn { name: name.into(), formula }),
    }
}

/// Renames a calculated column, and updates all references to it in the grading policy.
pub fn rename_column(policy: &mut v1::GradingPolicy, old: &str, new: &str) {
    for column in &mut policy.columns {
        column.formula = formula::rename(&column.formula, old, new);
        if column.name == old {
            column.name = new.into();
        }
    }
    for row in &mut policy.results {
        row.condition = formula::rename(&row.condition, old, new);
        if results::column_label(&row.label).is_some_and(|(name, _)| name == old) {
            row.label = row.label.replacen(old, new, 1);
        }
    }
}

/// Adds a condition to every passing grade: the student must score at least `percent` in the assignment or group
/// `part`.
pub fn add_hurdle(policy: &mut v1::GradingPolicy, part: &str, percent: &str, otherwise: Option<&str>) {
    let failed = otherwise.or(policy.levels.last().map(|level| &*level.name)).unwrap_or("fail");
    policy.results = templates::hurdle(&policy.results, !policy.levels.is_empty(), part, percent, failed);
}

/// Parses a result table, which decides the course grade. Each line is one row, such as `pass: total >= 50`.
pub fn parse_rows(text: &str) -> Vec<v1::ResultRow> {
    text.lines().filter(|line| !line.trim().is_empty()).map(results::parse_row).collect()
}

/// Formats each column as `name = formula`.
pub fn column_lines(policy: &v1::GradingPolicy) -> impl Iterator<Item = String> {
    policy.columns.iter().map(|column| format!("{} = {}", text::clean(&column.name), one_line(&column.formula)))
}

/// Formats each row of the result table in the syntax that the `result set` subcommand accepts.
pub fn result_lines(policy: &v1::GradingPolicy) -> impl Iterator<Item = String> {
    policy.results.iter().map(|row| text::clean(&results::format_row(row)))
}

fn show_columns(policy: &v1::GradingPolicy, session: &Session) -> Result<()> {
    session.show(json!({"columns": json::policy(policy)["columns"]}), || match &*policy.columns {
        [] => "No calculated columns. Add one with `column set`.".into(),
        _ => column_lines(policy).collect::<Vec<_>>().join("\n"),
    })
}

fn show_results(policy: &v1::GradingPolicy, session: &Session) -> Result<()> {
    session.show(json!({"results": json::policy(policy)["results"]}), || match &*policy.results {
        [] => "No result table. Add one with `result set`.".into(),
        _ => result_lines(policy).collect::<Vec<_>>().join("\n"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renaming_column_updates_all_references() {
        let mut policy = v1::GradingPolicy { results: parse_rows("{mark,1}: mark >= 4\n\nfail"), ..Default::default() };
        set_column(&mut policy, "mark", "exam / 10".into());
        set_column(&mut policy, "score", "10 * mark".into());
        rename_column(&mut policy, "mark", "grade");
        assert_eq!(column_lines(&policy).collect::<Vec<_>>(), ["grade = exam / 10", "score = 10 * grade"]);
        assert_eq!(result_lines(&policy).collect::<Vec<_>>(), ["{grade,1}: grade >= 4", "fail"]);
    }

    #[test]
    fn hurdle_adds_condition_to_passing_grades() {
        let mut policy = v1::GradingPolicy { results: parse_rows("A: a or b\nF"), ..Default::default() };
        add_hurdle(&mut policy, "2nd-exam", "40", None);
        assert_eq!(result_lines(&policy).collect::<Vec<_>>(), ["A: (a or b) and percent('2nd-exam') >= 40", "F"]);
    }
}
