//! The `rubric` subcommands.

use std::path::Path;

use lectern_frontend::features::grading::rubric;
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_proto::v1::Criterion;
use serde_json::json;

use super::args::RubricCommand;
use super::{Rubric, describe_change, to_toml};
use crate::rule_change;
use crate::rule_change::ConsentArgs;
use crate::ui::editor;

pub async fn run(command: RubricCommand, session: &Session) -> Result<()> {
    match command {
        RubricCommand::Show { assignment } => rubric::show(&assignment, session).await,
        RubricCommand::File { assignment } => {
            let found = Rubric::of(&assignment).run(session).await?;
            if session.is_json() {
                return session.show(json!({ "rubric": json::rubric(&found) }), String::new);
            }
            output::verbatim(&to_toml(&found.criteria));
            Ok(())
        }
        RubricCommand::Set { assignment, file, reason, consent } => {
            let criteria = parse_criteria(&file, &input::read_text(&file)?)?;
            let before = Rubric::of(&assignment).run(session).await?;
            set(&assignment, criteria, before.revision, reason.reason, consent, session).await
        }
        RubricCommand::Edit { assignment, reason, consent } => {
            let before = Rubric::of(&assignment).run(session).await?;
            let name = Path::new("the edited text");
            let text =
                editor::edit(&to_toml(&before.criteria), session, |text| parse_criteria(name, text).map(drop)).await?;
            set(&assignment, parse_criteria(name, &text)?, before.revision, reason.reason, consent, session).await
        }
        RubricCommand::Remove { assignment, reason, consent } => {
            let before = Rubric::of(&assignment).run(session).await?;
            set(&assignment, Vec::new(), before.revision, reason.reason, consent, session).await
        }
    }
}

fn parse_criteria(file: &Path, text: &str) -> Result<Vec<Criterion>> {
    let problem = |problem: String| Error::local_file(format!("{}, {problem}", file.display()));
    let criteria = lectern_course::questions::read_rubric(text).map_err(|error| problem(error.to_string()))?;
    if criteria.is_empty() {
        return Err(problem("it has no [[criterion]]; to delete a rubric, use `rubric delete`".into()));
    }
    Ok(criteria)
}

async fn set(
    assignment: &AssignmentRef,
    criteria: Vec<Criterion>,
    base_revision: u64,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let request = super::set(assignment, criteria, base_revision, reason);
    let before = lectern_frontend::features::coursework::assignment::get(assignment, session)
        .await?
        .settings
        .unwrap_or_default()
        .points_possible;
    let Some(set) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
    let found = set.rubric.clone().unwrap_or_default();
    if !found.criteria.is_empty() && before != 0 && before != found.points_possible {
        let (before, now) = (text::points(before), text::points(found.points_possible));
        session.note(&format!("The points of {assignment} changed from {before} to {now}."));
    }
    let value = json!({ "rubric": json::rubric(&found), "changed": set.changed, "more": set.more });
    session.show(value, || describe_change(&set))
}
