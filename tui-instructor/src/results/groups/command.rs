//! Runs the `group` subcommands, which manage assignment groups.

use lectern_cli::json;
use lectern_client::Code;
use lectern_proto::v1;
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_session::{Error, Result, Session, output};
use lectern_text::table::{cut, keep};
use lectern_text::{self as text, format};
use serde_json::json;

use crate::results::groups::args::{GroupArgs, GroupCommand};
use crate::rule_change;
use crate::rule_change::args::ConsentArgs;

/// 100 %, in hundredths of a percent.
const HUNDRED_PERCENT: i64 = 10_000;

pub async fn run(command: GroupCommand, session: &Session) -> Result<()> {
    match command {
        GroupCommand::List { course } => list(&course, session).await,
        GroupCommand::Create { group, settings } => create(&group, &settings, session).await,
        GroupCommand::Update { group, settings, reason, consent } => {
            update(&group, &settings, reason.reason, consent, session).await
        }
        GroupCommand::Remove { group, reason } => {
            let request = v1::DeleteAssignmentGroupRequest {
                course: group.course.clone(),
                group: group.assignment.clone(),
                reason: reason.reason,
            };
            session.call(request).await?;
            session.show(json!({ "removed": group.to_string() }), || format!("Removed {group}."))
        }
    }
}

async fn list(course: &CourseArg, session: &Session) -> Result<()> {
    let groups = session.call(v1::GetGradingPolicyRequest { course: course.to_string() }).await?.groups;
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

/// If the weights don't add up to 100 %, returns a note that explains how they are scaled. Bonus groups don't count
/// towards the sum. Returns `None` if no group has a weight.
pub fn weight_scaling_note(groups: &[v1::AssignmentGroup]) -> Option<String> {
    let counted = |group: &v1::AssignmentGroup| group.settings.clone().filter(|settings| !settings.bonus);
    let weight = |group: &v1::AssignmentGroup| counted(group).map_or(0, |settings| i64::from(settings.weight));
    let total: i64 = groups.iter().map(weight).sum();
    if total == 0 || total == HUNDRED_PERCENT {
        return None;
    }
    let share = |group: &v1::AssignmentGroup| {
        let part = (weight(group) * HUNDRED_PERCENT + total / 2) / total;
        (part > 0).then(|| format!("{} {}", group.slug, format::percent(Some(part))))
    };
    let shares: Vec<String> = groups.iter().filter_map(share).collect();
    let bonus = if total > HUNDRED_PERCENT {
        "\nFor extra credit, make a group a bonus, which only adds: `group edit … --bonus true`."
    } else {
        ""
    };
    let (total, shares) = (format::percent(Some(total)), shares.join(", "));
    Some(format!("The weights add up to {total}, so they are scaled: {shares}.{bonus}"))
}

/// Warns if the course's weights don't add up to 100 %. Called after a group is created or changed.
async fn warn_if_weights_scaled(course: &str, session: &Session) {
    if session.is_json() {
        return;
    }
    // Ignore errors, since the group has already been saved.
    let policy = session.call(v1::GetGradingPolicyRequest { course: course.into() }).await.unwrap_or_default();
    if let Some(note) = weight_scaling_note(&policy.groups) {
        output::note(&note);
    }
}

/// If a new assignment has no group and the course uses weighted groups, warns that the assignment won't count towards
/// the course grade.
pub async fn warn_if_uncounted(assignment: &AssignmentRef, group: &str, session: &Session) {
    if !group.is_empty() || session.is_json() {
        return;
    }
    // Ignore errors, since the assignment has already been created.
    let course = assignment.course.clone();
    let groups = session.call(v1::GetGradingPolicyRequest { course }).await.unwrap_or_default().groups;
    let is_weighted = |group: &&v1::AssignmentGroup| group.settings.as_ref().is_some_and(|it| it.weight > 0);
    if let Some(weighted) = groups.iter().find(is_weighted) {
        output::note(&format!(
            "{assignment} has no group, so it does not count: groups have weights in this course.\nTo put it into \
             a group: assignment edit {assignment} --group {}",
            weighted.slug
        ));
    }
}

/// Formats a group's weight, such as `40 %`, or `+5 %` for a bonus group.
pub fn format_weight(settings: &v1::AssignmentGroupSettings) -> String {
    let sign = if settings.bonus { "+" } else { "" };
    match settings.weight {
        0 if settings.bonus => "bonus".into(),
        0 => "–".into(),
        weight => format!("{sign}{}", format::percent(Some(weight.into()))),
    }
}

/// Formats a group's drop rules, such as `2 lowest, 1 highest, never 3 of them`.
fn format_drop_rules(settings: &v1::AssignmentGroupSettings) -> String {
    let mut parts = Vec::new();
    if settings.drop_lowest > 0 {
        parts.push(format!("{} lowest", settings.drop_lowest));
    }
    if settings.drop_highest > 0 {
        parts.push(format!("{} highest", settings.drop_highest));
    }
    if !settings.never_drop.is_empty() {
        parts.push(format!("never {} of them", settings.never_drop.len()));
    }
    if parts.is_empty() { "nothing".into() } else { parts.join(", ") }
}

async fn create(group: &AssignmentRef, args: &GroupArgs, session: &Session) -> Result<()> {
    let defaults = v1::AssignmentGroupSettings { name: group.assignment.clone(), ..Default::default() };
    let request = v1::CreateAssignmentGroupRequest {
        course: group.course.clone(),
        slug: group.assignment.clone(),
        settings: Some(apply_args(args, defaults)),
    };
    let created = session.call(request).await?.group.unwrap_or_default();
    show(group, &created, session)?;
    warn_if_weights_scaled(&group.course, session).await;
    Ok(())
}

async fn update(
    group: &AssignmentRef,
    args: &GroupArgs,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let groups = session.call(v1::GetGradingPolicyRequest { course: group.course.clone() }).await?.groups;
    let Some(current) = groups.into_iter().find(|it| it.slug == group.assignment) else {
        let message = format!("{} has no group {}", group.course, group.assignment);
        return Err(Error::refused(Code::NotFound, "NOT_FOUND", message));
    };
    let request = v1::UpdateAssignmentGroupRequest {
        course: group.course.clone(),
        group: current.group_id,
        settings: Some(apply_args(args, current.settings.unwrap_or_default())),
        revision: current.revision,
        reason,
        lower: false,
    };
    let Some(response) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
    let changed = response.group.unwrap_or_default();
    show(group, &changed, session)?;
    warn_if_weights_scaled(&group.course, session).await;
    Ok(())
}

fn apply_args(args: &GroupArgs, mut settings: v1::AssignmentGroupSettings) -> v1::AssignmentGroupSettings {
    if let Some(name) = &args.name {
        settings.name.clone_from(name);
    }
    if let Some(weight) = args.weight {
        // Saturate on overflow, so that the server still rejects the weight as too large.
        settings.weight = u32::try_from(weight).unwrap_or(u32::MAX);
    }
    settings.bonus = args.bonus.unwrap_or(settings.bonus);
    settings.drop_lowest = args.drop_lowest.unwrap_or(settings.drop_lowest);
    settings.drop_highest = args.drop_highest.unwrap_or(settings.drop_highest);
    if let Some(never) = &args.never_drop {
        settings.never_drop = never.iter().filter(|slug| *slug != "none" && !slug.is_empty()).cloned().collect();
    }
    settings
}

fn show(arg: &AssignmentRef, group: &v1::AssignmentGroup, session: &Session) -> Result<()> {
    session.show(json!({ "group": json::group(group) }), || {
        let settings = group.settings.clone().unwrap_or_default();
        let weight = match settings.weight {
            0 if settings.bonus => "a bonus without a weight".into(),
            0 => "no weight".into(),
            _ => format!("weight {}", format_weight(&settings)),
        };
        format!("{arg}: {}, {weight}, dropped: {}.", text::clean(&settings.name), format_drop_rules(&settings))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn explains_scaling_unless_weights_add_up_to_100() {
        let group = |slug: &str, weight| v1::AssignmentGroup {
            slug: slug.into(),
            settings: Some(v1::AssignmentGroupSettings { weight, ..Default::default() }),
            ..Default::default()
        };
        let groups = [group("hw", 4_000), group("ex", 6_000), group("bonus", 500), group("none", 0)];
        assert_eq!(weight_scaling_note(&groups[..2]), None);
        assert_eq!(weight_scaling_note(&groups[3..]), None);
        let note = weight_scaling_note(&groups).unwrap();
        assert!(note.starts_with("The weights add up to 105 %, so they are scaled: hw 38.1 %, "), "{note}");
        assert!(note.contains("bonus 4.76 %.\nFor extra credit"), "{note}");
        assert!(!weight_scaling_note(&groups[..1]).unwrap().contains("extra credit"));
        let mut groups = groups;
        groups[2].settings.as_mut().unwrap().bonus = true;
        assert_eq!(weight_scaling_note(&groups), None, "bonus groups don't count toward the total weight");
        assert_eq!(format_weight(groups[2].settings.as_ref().unwrap()), "+5 %");
    }

    #[test]
    fn omitted_options_keep_current_settings() {
        let before = v1::AssignmentGroupSettings {
            name: "Homework".into(),
            weight: 4_000,
            drop_lowest: 1,
            never_drop: vec!["id".into()],
            ..Default::default()
        };
        let args = GroupArgs { drop_highest: Some(2), ..GroupArgs::default() };
        let after = apply_args(&args, before.clone());
        assert_eq!(after, v1::AssignmentGroupSettings { drop_highest: 2, ..before.clone() });
        assert_eq!(format_drop_rules(&after), "1 lowest, 2 highest, never 1 of them");
        let args = GroupArgs { never_drop: Some(vec!["none".into()]), ..GroupArgs::default() };
        assert!(apply_args(&args, before).never_drop.is_empty());
    }
}
