//! Runs the `group` subcommands, which manage assignment groups.

use jiff::tz::TimeZone;
use lectern_client::{Code, Reason};
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, OptionalRead as _, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep};
use lectern_proto::v1;
use serde_json::json;

use super::args::GroupCommand;
use super::{create, delete, format_drop_rules, update};
use crate::results::final_grades::uncounted_slugs;
use crate::results::policy::{Policy, format_weight, weight_scaling_note};
use crate::rule_change::{self, ConsentArgs};
use crate::ui::records;

pub async fn run(command: GroupCommand, session: &Session) -> Result<()> {
    match command {
        GroupCommand::List { course } => list(&course, session).await,
        GroupCommand::Create { group, settings, dry_run } => {
            let defaults = v1::AssignmentGroupSettings { name: group.assignment.clone(), ..Default::default() };
            let request = create(&group.course, group.assignment.clone(), settings.apply(&defaults, &TimeZone::UTC)?);

            // Scripts run this at terminals too, so it warns instead of asking.
            let consent = ConsentArgs { dry_run, yes: true, lower: false };
            let Some(response) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
            let created = response.group.unwrap_or_default();
            show(&group, &created, session).await?;
            if created.settings.is_some_and(|settings| settings.weight > 0) {
                warn_about_ungrouped(&group, session).await;
            }
            Ok(())
        }
        GroupCommand::Update { group, settings, reason, consent } => {
            let groups = Policy::of(&group.course).run(session).await?.groups;
            let Some(current) = groups.iter().find(|it| it.slug == group.assignment) else {
                let message = format!("{} has no group {}", group.course, group.assignment);
                return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
            };
            let settings = settings.apply(&current.settings.clone().unwrap_or_default(), &TimeZone::UTC)?;
            let request = update(&group.course, current, settings, reason.reason);
            let Some(response) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
            show(&group, &response.group.unwrap_or_default(), session).await
        }
        GroupCommand::Remove { group, reason } => {
            session.call(delete(&group.course, &group.assignment, reason.reason)).await?;
            session.show(json!({ "removed": group.to_string() }), || format!("Deleted {group}."))
        }
    }
}

/// Names the work that doesn't count now that `group` has a weight.
async fn warn_about_ungrouped(group: &AssignmentRef, session: &Session) {
    let book = records::gradebook(&group.course, session).await.or_warn("the course's assignments").unwrap_or_default();
    let slugs = uncounted_slugs(&book);
    if let Some(first) = slugs.first() {
        session.note(&format!(
            "warning: work in no group doesn't count once groups have weights: {}.\n  To count it: assignment edit \
             {}/{first} --group GROUP\n  To undo this: group delete {group}",
            slugs.join(", "),
            group.course
        ));
    }
}

async fn list(course: &CourseArg, session: &Session) -> Result<()> {
    let groups = Policy::of(course).run(session).await?.groups;
    let value = json::list("groups", groups.iter().map(json::group).collect());
    session.show(value, || {
        let rows = groups.iter().map(|group| {
            let settings = group.settings.clone().unwrap_or_default();
            let weight = format_weight(&settings);
            vec![group.slug.clone(), settings.name.clone(), weight, format_drop_rules(&settings)]
        });
        let columns = [keep("group"), cut("name"), keep("weight"), cut("dropped")];
        let table = text::table(&columns, rows, "This course has no groups, so points are added up.");
        std::iter::once(table).chain(weight_scaling_note(&groups)).collect::<Vec<_>>().join("\n\n")
    })
}

/// Prints a saved group, and warns if the course's weights don't add up to 100 %.
async fn show(arg: &AssignmentRef, group: &v1::AssignmentGroup, session: &Session) -> Result<()> {
    session.show(json!({ "group": json::group(group) }), || {
        let settings = group.settings.clone().unwrap_or_default();
        let weight = match settings.weight {
            0 if settings.bonus => "a bonus without a weight".into(),
            0 => "no weight".into(),
            _ => format!("weight {}", format_weight(&settings)),
        };
        format!("{arg}: {}, {weight}, dropped: {}.", text::clean(&settings.name), format_drop_rules(&settings))
    })?;
    if !session.is_json() {
        let groups =
            Policy::of(&arg.course).run(session).await.or_warn("the course's groups").unwrap_or_default().groups;
        if let Some(note) = weight_scaling_note(&groups) {
            session.note(&note);
        }
    }
    Ok(())
}
