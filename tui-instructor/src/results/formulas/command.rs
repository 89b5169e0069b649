//! The `column`, `result` and `admission` subcommands.

use lectern_client::{Code, Reason};
use lectern_frontend::features::grading::course_grade;
use lectern_frontend::features::json;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Error, Query as _, Result, Session, input, output};
use lectern_frontend::text::table::{cut, keep};
use lectern_frontend::text::{self as text, format};
use lectern_grading::formula::templates;
use lectern_grading::results;
use lectern_proto::v1;
use serde_json::json;

use super::{Admissions, add_hurdle, is_admitted, parse_rows, rename_column, set_column};
use crate::results::formulas::args::{AdmissionCommand, ColumnCommand, FormulaChangeArgs, ResultCommand};
use crate::results::policy::{self, Policy, column_lines, result_lines};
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
    let students = Admissions { hw: assignment.clone() }.run(session).await?;
    let mut students = section.filter(&assignment.course, students, session).await?;
    let (admitted, all) = (students.iter().filter(|row| is_admitted(row)).count(), students.len());
    students.retain(|row| !only_admitted || is_admitted(row));
    let value = students.iter().map(|row| {
        let admission = row.admission.as_ref().map(course_grade::admission_json);
        json!({"student": json::person(row.student.as_ref()), "sis_user_id": row.sis_user_id, "admission": admission})
    });
    session.show(json!({"students": value.collect::<Vec<_>>()}), || {
        let rows = students.iter().map(|row| {
            let student = row.student.clone().unwrap_or_default();
            let admission = row.admission.as_ref().map_or_default(course_grade::admission);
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
    let response = Policy::of(course).run(session).await?;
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
    let current = Policy::of(&change.course).run(session).await?;
    let mut policy = current.policy.unwrap_or_default();
    edit(&mut policy)?;
    let request = policy::update(&change.course, policy, current.revision, change.reason.reason);
    if rule_change::apply(request, change.consent, session).await?.is_none() {
        return Ok(());
    }
    print(&change.course, show, session).await
}

fn require_column(policy: &v1::GradingPolicy, name: &str) -> Result<()> {
    if policy.columns.iter().any(|column| column.name == name) {
        return Ok(());
    }
    Err(Error::refused(Code::NotFound, Reason::NotFound, format!("there is no column `{name}`; see `column list`")))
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
