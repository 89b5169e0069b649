//! The `sync` subcommands.

use lectern_client::Reason;
use lectern_frontend::features::json;
use lectern_frontend::lti::{Address, Points};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::progress::Spinner;
use lectern_frontend::session::{Change as _, Error, Query as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{LinkArgs, SyncCommand, SyncConsent};
use super::grades::{ColumnPlan, CompareGrades, Plan, Report, ScoreChange, SendGrades};
use super::link::{self, CreateKey, IsLinked, Link, LinkState, ReadLink, Unlink};
use super::roster::{self, CompareRoster, RosterPlan};
use crate::people::roster::registrar;
use crate::rule_change::ImportArgs;
use crate::ui::import_rows::{counts, format_notes, notes_to_json};

/// How often `sync link` asks again after a wrong address.
const ADDRESS_TRIES: usize = 3;

pub async fn run(command: SyncCommand, session: &Session) -> Result<()> {
    match command {
        SyncCommand::Link(args) => link(args, session).await,
        SyncCommand::Show { course } => {
            let state = ReadLink { course: course.to_string() }.run(session).await?;
            session.show(link_json(&state), || describe_link(&course, &state))
        }
        SyncCommand::Unlink { course, yes } => unlink(&course, yes, session).await,
        SyncCommand::Roster { course, skip, remove_missing, consent } => {
            sync_roster(&CompareRoster { course: course.to_string(), skip, remove_missing }, consent, session).await
        }
        SyncCommand::Grades { scope, consent } => {
            sync_grades(AssignmentRef::new(&scope.course, &scope.assignment), consent, session).await
        }
    }
}

/// Reminds the user of Moodle after grades were posted or hidden. That has succeeded, so nothing here fails.
pub async fn remind(course: &str, session: &Session) {
    let is_linked = IsLinked { course: course.into() };
    if !session.is_json() && is_linked.run(session).await.is_ok_and(|is_linked| is_linked) {
        session.note(&format!("To update the grades in Moodle, run: sync grades {course}"));
    }
}

async fn link(args: LinkArgs, session: &Session) -> Result<()> {
    let LinkArgs { course, address, client_id, moodle_ca } = args;
    let course = course.to_string();
    // Report a wrong file before the user has filled in Moodle's form.
    moodle_ca.as_deref().map(link::read_certificates).transpose()?;

    let (address, client_id) = if let Some(given) = address.zip(client_id) {
        given
    } else {
        let state = CreateKey { course: course.clone() }.apply(session).await?;
        if !input::is_interactive(session) {
            return session.show(link_json(&state), || describe_link(&course, &state));
        }
        if let Some(tool) = &state.tool {
            output::note(&format!("{course} is linked to {} already. A new link replaces that one.\n", tool.address));
        }
        output::note(&instructions(&state));
        (ask_for_address()?, input::ask("", "Client ID:")?)
    };

    let linked = Link { course, address, client_id, ca_file: moodle_ca }.apply(session).await?;
    let value = json!({
        "linked": true, "title": linked.title, "learners": linked.learners, "matched": linked.matched,
        "warning": linked.warning,
    });
    session.show(value, || linked.describe() + &linked.warning.map_or_default(|it| format!("\n{it}")))
}

fn ask_for_address() -> Result<Address> {
    let mut tries = 1;
    loop {
        let answer = input::ask("", "Address of the tool's edit page:")?;
        match answer.parse::<Address>() {
            Ok(address) => return Ok(address),
            Err(_) if answer.is_empty() => return Err(Error::interrupted("nothing was linked; the key is kept")),
            Err(error) if tries < ADDRESS_TRIES => output::note(&format!("error: {error}")),
            Err(error) => return Err(Error::invalid_input(error.to_string())),
        }
        tries += 1;
    }
}

fn instructions(state: &LinkState) -> String {
    let settings = link::TOOL_SETTINGS.map(|(field, value)| format!("  {field}: {value}")).join("\n");
    let key = state.public_key.as_deref().unwrap_or_default();
    format!("{}\n{}\n\n{settings}\n\n{key}\n{}", link::FIRST_STEP, link::EARLIER_TOOL, link::LAST_STEP)
}

fn describe_link(course: &str, state: &LinkState) -> String {
    let Some(key) = &state.public_key else {
        let path = state.path.display();
        return format!(
            "{course} is not linked to Moodle. Run `sync link {course}`, or copy a colleague's link to {path}"
        );
    };
    let Some(tool) = &state.tool else {
        return format!("{}\nThen run: sync link {course} --address 'URL' --client-id ID", instructions(state));
    };

    let trust = if tool.ca.is_some() { "your campus's certificate" } else { "this computer's certificate authorities" };
    let facts = [
        format!("{course} is linked to {}", tool.address),
        format!("Client ID: {}", text::clean(&tool.client_id)),
        format!("Trusts: {trust}"),
        format!("File, with the private key: {}", state.path.display()),
    ];
    format!("{}\n\n{}", facts.join("\n"), key.trim_end())
}

fn link_json(state: &LinkState) -> Value {
    let tool = state.tool.as_ref();
    json!({
        "linked": tool.is_some(), "address": tool.map(|tool| tool.address.to_string()),
        "client_id": tool.map(|tool| &tool.client_id), "own_ca": tool.is_some_and(|tool| tool.ca.is_some()),
        "public_key": state.public_key, "file": state.path.display().to_string(),
    })
}

async fn unlink(course: &str, yes: bool, session: &Session) -> Result<()> {
    if !yes && !input::confirm(&format!("Remove the link of {course} to Moodle? {}", link::UNLINK_EFFECT))? {
        return session.show(json!({ "removed": false }), || "Nothing was changed.".into());
    }

    let removed = Unlink { course: course.into() }.apply(session).await?;
    session.show(json!({ "removed": removed }), || {
        format!("{course} {} linked to Moodle on this computer.", if removed { "is no longer" } else { "was not" })
    })
}

/// Prints a preview before the question about it. JSON has one value, which is printed at the end.
fn print_preview(preview: &str, session: &Session) -> Result<()> {
    if session.is_json() || preview.is_empty() { Ok(()) } else { session.show(Value::Null, || preview.to_owned()) }
}

async fn sync_roster(compare: &CompareRoster, consent: SyncConsent, session: &Session) -> Result<()> {
    let RosterPlan { mut change, outcome, notes } = compare.plan(session).await?;
    let preview = format!("{}{}", roster_table(&outcome), format_notes(&notes));
    print_preview(preview.strip_suffix('\n').unwrap_or(&preview), session)?;

    let has_changes = outcome.rows.iter().any(|row| row.action() != v1::ImportAction::Refused);
    let question = format!("Preview: {}.", roster_totals(&outcome));
    let import = ImportArgs { yes: consent.yes, ..ImportArgs::default() };
    let is_agreed = has_changes
        && !consent.preview
        && (consent.yes || input::confirm_with(&question, "Change the roster?")?)
        && registrar::review(&mut change.requests, import, session).await?;
    let outcome =
        if is_agreed { change.outcome(registrar::import(change.requests.clone(), session).await?) } else { outcome };

    let rows: Vec<Value> = outcome.rows.iter().map(json::import_row).collect();
    let mut value = json!({ "preview": !is_agreed, "rows": rows, "notes": notes_to_json(&notes) });
    for (name, count) in roster::totals(&outcome) {
        value[name] = count.into();
    }
    session.show(value, || match (is_agreed, has_changes) {
        (true, _) if outcome.invited > 0 => {
            let advice = format!("To create the new people's one-time codes, run: roster codes {}", compare.course);
            format!("Done: {}.\n{advice}", roster_totals(&outcome))
        }
        (true, _) => format!("Done: {}.", roster_totals(&outcome)),
        (false, true) => format!("Nothing was changed. {question}"),
        (false, false) => format!("Nobody to enrol. Already students here: {}.", outcome.unchanged),
    })
}

fn roster_table(outcome: &v1::ImportRosterResponse) -> String {
    if outcome.rows.is_empty() {
        return String::new();
    }
    let rows = outcome.rows.iter().map(|row| {
        vec![json::enum_name(row.action().as_str_name(), "IMPORT_ACTION"), row.subject.clone(), row.message.clone()]
    });
    text::table(&["action", "who", ""], rows, "") + "\n\n"
}

fn roster_totals(outcome: &v1::ImportRosterResponse) -> String {
    counts(&roster::totals(outcome))
        .iter()
        .map(|(count, name)| format!("{count} {name}"))
        .collect::<Vec<_>>()
        .join(", ")
}

async fn sync_grades(scope: AssignmentRef, consent: SyncConsent, session: &Session) -> Result<()> {
    let plan = CompareGrades { scope: scope.clone() }.run(session).await?;
    print_preview(&describe_plan(&plan), session)?;

    let summary = plan.summary();
    let mut value = plan_json(&plan);
    if plan.is_empty() {
        return session.show(value, || summary);
    }
    if consent.preview {
        return session.show(value, || format!("{summary}\nNothing was sent."));
    }
    if !consent.yes && !input::confirm_with(&summary, "Send?")? {
        return session.show(value, || "Nothing was sent.".into());
    }

    let report = send(&SendGrades { scope, approved: plan }, session).await?;
    let failures = report.failures.iter();
    value["sent"] = true.into();
    value["updated"] = report.scores.into();
    value["failures"] =
        failures.map(|it| json!({ "assignment": it.assignment, "student": it.student, "reason": it.reason })).collect();
    session.show(value, || [report.failure_lines(), vec![report.summary()]].concat().join("\n"))?;

    if report.failures.is_empty() {
        return Ok(());
    }
    Err(Error::rejected(
        Reason::MoodleIncomplete,
        "some scores are missing in Moodle; correct the cause, and sync again",
    ))
}

async fn send(grades: &SendGrades, session: &Session) -> Result<Report> {
    let spinner = Spinner::new(session.is_json());
    spinner.set_message("Checking that nothing has changed");
    let report = grades.send(session, &|done, total| spinner.set_message(&format!("Sent {done} of {total}"))).await;
    spinner.finish();
    report
}

fn describe_plan(plan: &Plan) -> String {
    let rows =
        plan.rows().into_iter().map(|row| vec![row.assignment, row.student, row.moodle, row.lectern, row.remark]);
    let head = [keep("assignment"), keep("student"), keep("in Moodle"), keep("in Lectern"), cut("")];

    let paragraphs = [text::table(&head, rows, ""), plan.warnings().join("\n")];
    paragraphs.into_iter().filter(|it| !it.is_empty()).map(|it| it + "\n").collect::<Vec<_>>().join("\n")
}

fn plan_json(plan: &Plan) -> Value {
    let columns: Vec<Value> = plan.columns.iter().filter(|it| it.changes_settings()).map(column_json).collect();
    let scores = plan.columns.iter().flat_map(|column| column.changes.iter().map(move |it| score_json(column, it)));
    json!({
        "sent": false, "columns": columns, "scores": scores.collect::<Vec<_>>(), "up_to_date": plan.up_to_date,
        "unposted": plan.unposted, "notes": plan.warnings(), "updated": 0, "failures": [],
    })
}

fn column_json(column: &ColumnPlan) -> Value {
    let settings = |it: &lectern_frontend::lti::ColumnSettings| json!({ "title": it.label, "points_possible": points(it.maximum) });
    let existing = column.existing.as_ref().map(|existing| settings(&existing.settings));
    json!({ "assignment": column.slug, "moodle": existing, "lectern": settings(&column.settings) })
}

fn score_json(column: &ColumnPlan, change: &ScoreChange) -> Value {
    json!({
        "assignment": column.slug, "student": change.username, "moodle": change.before.map(points),
        "lectern": change.after.map(points), "remark": change.remark,
    })
}

fn points(points: Points) -> String {
    text::points(points.0)
}
