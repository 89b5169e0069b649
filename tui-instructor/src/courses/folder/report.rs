//! Describes the differences between a course folder and the course on the server.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use lectern_course::folder::{NO_VALUE, describe_value, parse_stamp, setting_name};
use lectern_course::merge::{Detail, Difference};
use lectern_course::{Kind, PartId, Parts, Rename};
use lectern_frontend::text;
use serde_json::{Value, json};

/// The maximum length of a value in the report. If a value is longer, only the field's name is shown.
const MAX_VALUE_CHARS: usize = 60;
/// The maximum number of changed files to list by name. If there are more, only their count is shown.
const MAX_FILE_NAMES: usize = 3;

/// Says whether the new values come from the folder or from the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    FromFolder,
    FromServer,
    /// Neither the folder nor the server wins, because the differences are conflicts.
    Undecided,
}

/// Describes differences, with dates in the course's time zone.
pub struct Reporter {
    zone: TimeZone,
}

/// Groups differences by the part of the course that they affect, such as one assignment. Preserves their order.
fn by_part<'a>(differences: &[&'a Difference]) -> Vec<Vec<&'a Difference>> {
    let (mut groups, mut indexes): (Vec<Vec<&Difference>>, BTreeMap<&PartId, usize>) = (Vec::new(), BTreeMap::new());
    for &difference in differences {
        let index = *indexes.entry(&difference.part).or_insert(groups.len());
        if index == groups.len() {
            groups.push(Vec::new());
        }
        groups[index].push(difference);
    }
    groups
}

fn action(difference: &Difference, direction: Direction) -> &'static str {
    match (&difference.detail, direction) {
        (_, Direction::Undecided) => "conflict",
        (Detail::Field { .. }, _) => "update",
        (Detail::OnlyInFolder, Direction::FromFolder)
        | (Detail::OnlyOnServer | Detail::Archived, Direction::FromServer) => "create",
        (_, Direction::FromFolder) if difference.part.kind == Kind::Question => "archive",
        _ => "delete",
    }
}

impl Reporter {
    pub fn new(time_zone: &str) -> Self {
        Self { zone: TimeZone::get(time_zone).unwrap_or(TimeZone::UTC) }
    }

    /// Formats one section of the report: `heading`, then a line for each part of the course that differs. Returns
    /// `None` if there are no differences.
    pub fn section(&self, heading: &str, differences: &[&Difference], direction: Direction) -> Option<String> {
        let mut lines = vec![heading.to_owned()];
        for group in by_part(differences) {
            let details: Vec<String> = group.iter().filter_map(|it| self.detail(it, direction)).collect();
            let details = if details.is_empty() { String::new() } else { format!(": {}", details.join("; ")) };
            let line = match direction {
                Direction::Undecided => format!("{}{details}", group[0].part),
                _ => format!("{:<7} {}{details}", action(group[0], direction), group[0].part),
            };
            lines.push(format!("  {}", text::clean(&line)));
        }
        (lines.len() > 1).then(|| lines.join("\n"))
    }

    /// Formats the folder's changes like [`Self::section`], but counts the new parts instead of listing them.
    pub fn summary(&self, heading: &str, changes: &[&Difference]) -> Option<String> {
        let (new, others): (Vec<&Difference>, Vec<&Difference>) =
            changes.iter().copied().partition(|it| it.detail == Detail::OnlyInFolder);
        let counts = count(&new.iter().map(|it| it.part.kind).collect::<Vec<_>>());
        if counts.is_empty() {
            return self.section(heading, changes, Direction::FromFolder);
        }

        let listed = self.section(heading, &others, Direction::FromFolder).unwrap_or_else(|| heading.into());
        Some(format!("{listed}\n  create  {}", counts.join(", ")))
    }

    fn detail(&self, difference: &Difference, direction: Direction) -> Option<String> {
        let (field, folder, server) = match &difference.detail {
            Detail::Field { name, folder, server } => (name.as_str(), folder, server),
            _ if direction != Direction::Undecided => return None,
            Detail::OnlyInFolder => return Some("deleted on the server, and changed in the folder".into()),
            Detail::OnlyOnServer | Detail::Archived => {
                return Some("removed from the folder, and changed on the server".into());
            }
        };
        let name = setting_name(difference.part.kind, field);
        if matches!(field, "attachments" | "tests" | "public") {
            return Some(format!("{name} ({})", changed_files(folder, server)));
        }
        let (folder, server) = if field == "file" && folder["name"] != server["name"] {
            (&folder["name"], &server["name"])
        } else {
            (folder, server)
        };
        let [folder, server] =
            [folder, server].map(|value| describe_value(difference.part.kind, field, value, &self.zone));
        let is_long = |text: &String| text.chars().count() > MAX_VALUE_CHARS;
        Some(match direction {
            _ if is_long(&folder) || is_long(&server) || folder == server => name.to_owned(),
            Direction::FromFolder => describe_change(name, &server, &folder),
            Direction::FromServer => describe_change(name, &folder, &server),
            Direction::Undecided => format!("{name} is {folder} in the folder, and {server} on the server"),
        })
    }

    /// Converts differences to a JSON array, with one object for each part of the course that differs.
    pub fn to_json(&self, differences: &[&Difference], direction: Direction) -> Value {
        let setting = |difference: &&Difference| {
            let Detail::Field { name, folder, server } = &difference.detail else { return None };
            let kind = difference.part.kind;
            let describe = |value: &Value| describe_value(kind, name, value, &self.zone);
            Some(json!({"name": setting_name(kind, name), "folder": describe(folder), "server": describe(server)}))
        };
        let mut parts = Vec::new();
        for group in by_part(differences) {
            let (part, settings) = (&group[0].part, group.iter().filter_map(setting).collect::<Value>());
            let action = action(group[0], direction);
            parts.push(json!({"kind": part.kind.name(), "key": part.key, "action": action, "settings": settings}));
        }
        Value::Array(parts)
    }
}

fn describe_change(name: &str, old: &str, new: &str) -> String {
    match (old, new) {
        (NO_VALUE | "false", _) => format!("{name} = {new}"),
        (_, NO_VALUE) => format!("no {name} (was {old})"),
        _ => format!("{name} = {new} (was {old})"),
    }
}

/// Compares two JSON lists of files, and returns the names of the added, removed and changed files, or their count if
/// there are many.
fn changed_files(a: &Value, b: &Value) -> String {
    let [a, b] = [a, b].map(|files| files.as_array().map_or(&[][..], Vec::as_slice));
    let changed = a.iter().filter(|file| !b.contains(file)).chain(b.iter().filter(|file| !a.contains(file)));
    let mut names: Vec<&str> = changed.filter_map(|file| file["name"].as_str()).collect();
    if names.iter().any(|name| parse_stamp(name).is_some()) {
        return "of its source".into();
    }
    names.sort_unstable();
    names.dedup();
    if names.len() > MAX_FILE_NAMES { text::count(names.len(), "file", "files") } else { names.join(", ") }
}

/// Says how to keep a renamed part.
pub fn rename_hint(Rename { new, old, .. }: &Rename) -> String {
    let advice = if new.kind == Kind::Section { "keep its name".into() } else { format!("give it `key = \"{old}\"`") };
    text::clean(&format!("{new} looks like {old}. If it is the same, {advice}."))
}

/// Counts parts by kind, such as `2 modules`. Leaves out the kinds that don't occur.
pub fn count(kinds: &[Kind]) -> Vec<String> {
    let names = [
        (Kind::Section, "section", "sections"),
        (Kind::TeamSet, "set of teams", "sets of teams"),
        (Kind::Group, "group", "groups"),
        (Kind::Policy, "grading policy", "grading policies"),
        (Kind::Allowance, "allowance", "allowances"),
        (Kind::Module, "module", "modules"),
        (Kind::Material, "material", "materials"),
        (Kind::Question, "question", "questions"),
        (Kind::Assignment, "assignment", "assignments"),
        (Kind::Rubric, "rubric", "rubrics"),
        (Kind::Checker, "set of tests", "sets of tests"),
        (Kind::Override, "extension", "extensions"),
        (Kind::Comment, "saved comment", "saved comments"),
        (Kind::Announcement, "announcement", "announcements"),
    ];
    let counts = names.map(|(kind, one, many)| (kinds.iter().filter(|it| **it == kind).count(), one, many));
    counts
        .into_iter()
        .filter(|(count, ..)| *count > 0)
        .map(|(count, one, many)| text::count(count, one, many))
        .collect()
}

/// Counts the parts of a course by kind.
pub fn contents(parts: &Parts) -> Vec<String> {
    let present = parts.0.iter().filter(|part| part.id.kind != Kind::Policy || !part.fields.is_empty());
    count(&present.map(|part| part.id.kind).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use lectern_course::merge::Side;

    use super::*;

    fn field(name: &str, folder: Value, server: Value) -> Difference {
        let detail = Detail::Field { name: name.into(), folder, server };
        Difference { part: PartId::new(Kind::Assignment, "hw1"), detail, side: Side::Folder }
    }

    #[test]
    fn summary_counts_new_parts() {
        let part = PartId::new(Kind::Material, "notes");
        let new = Difference { part, detail: Detail::OnlyInFolder, side: Side::Folder };
        assert_eq!(Reporter::new("UTC").summary("New:", &[&new; 300]).unwrap(), "New:\n  create  300 materials");
    }

    #[test]
    fn changed_settings_are_shown_in_course_folder_syntax() {
        let due = field("due_at", json!("2027-01-26T22:59:59Z"), Value::Null);
        let text = field("description", json!("long ".repeat(20)), json!("short"));
        let starter = field("attachments", json!([{"name": "a.py", "size": 1}]), json!([{"name": "a.py", "size": 2}]));
        let reporter = Reporter::new("Europe/Berlin");
        assert_eq!(
            reporter.section("Changes:", &[&due, &text, &starter], Direction::FromFolder).unwrap(),
            "Changes:\n  update  assignment hw1: due = 2027-01-26; text; starter (a.py)"
        );
        assert_eq!(reporter.section("Changes:", &[], Direction::FromFolder), None);
    }
}
