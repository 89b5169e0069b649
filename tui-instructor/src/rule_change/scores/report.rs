//! Lays out what a subcommand says about the scores that it has changed: warnings for surprises, and notes for the rest.

use std::collections::BTreeMap;

use lectern_frontend::text;
use lectern_proto::v1::{self, ScoreWarningKind as Kind};

use super::wording;

/// A bulk change lists this many entries, and beyond that only the falls that it warns about. Its table has every score.
const MAX_LISTED: usize = 10;

/// One change, and the teammates who share it.
struct Entry<'a> {
    warning: &'a v1::ScoreWarning,
    usernames: Vec<String>,
}

/// Sorts the most serious first: lost regrades, other falls, other surprises, and then plain corrections.
pub(super) fn sort(warnings: &mut [v1::ScoreWarning]) {
    warnings.sort_by_key(|it| (it.is_expected, it.lost_regrade == 0, !wording::falls(it), it.unused_score.is_none()));
}

/// Returns the lines for standard error. The warnings must be sorted. `change_id` is that of a bulk change, or empty.
pub(super) fn lines(course: &str, found: &v1::PreviewScoreWriteResponse, change_id: &str) -> Vec<String> {
    let is_bulk = !change_id.is_empty();
    let entries = entries(&found.warnings);
    let falls = entries.iter().filter(|entry| !entry.warning.is_expected && wording::falls(entry.warning)).count();
    let limit = if is_bulk { falls.max(MAX_LISTED) } else { usize::MAX };
    let (listed, rest) = entries.split_at(limit.min(entries.len()));

    let mut lines = Vec::new();
    for entry in listed {
        lines.push(format!("{}: {}", entry.label(), entry.describe()));
        lines.extend(wording::remedy(course, entry.warning).map(|remedy| format!("  {remedy}")));
        if !is_bulk {
            lines.extend(wording::undo(course, entry.warning).map(|command| format!("  To undo this: {command}")));
        }
    }

    for part in rest.chunk_by(|a, b| a.label() == b.label()) {
        lines.push(format!("{}: and {} more.", part[0].label(), part.len()));
    }
    if is_bulk && !lines.is_empty() {
        lines.push(format!("  To undo this: grade undo {course} {change_id}"));
    }
    lines
}

/// Joins the equal changes of a team's members.
fn entries(warnings: &[v1::ScoreWarning]) -> Vec<Entry<'_>> {
    let mut entries: Vec<Entry<'_>> = Vec::new();
    let mut positions = BTreeMap::new();
    for warning in warnings {
        // These are undone for one student at a time.
        let is_individual = warning.kind() == Kind::Excused || wording::ends_freeze(warning);

        let mut position = entries.len();
        if !warning.team.is_empty() && !is_individual {
            let key = (&warning.assignment_slug, &warning.team, warning.is_expected, wording::describe_change(warning));
            position = *positions.entry(key).or_insert(position);
        }

        if position == entries.len() {
            entries.push(Entry { warning, usernames: Vec::new() });
        }
        entries[position].usernames.push(wording::username(warning));
    }
    entries
}

impl Entry<'_> {
    fn label(&self) -> &'static str {
        if self.warning.is_expected { "note" } else { "warning" }
    }

    fn describe(&self) -> String {
        let warning = self.warning;
        if self.usernames.len() == 1 {
            return wording::describe(warning);
        }

        let team = format!("{} ({})", text::clean(&warning.team), self.usernames.join(", "));
        format!("{team}, {}: {}.", warning.assignment_slug, wording::describe_change(warning))
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    /// Returns the change of a posted, typed score. Only a fall is a surprise.
    fn change(username: &str, before: i64, after: i64) -> v1::ScoreWarning {
        let grade = |points: i64| {
            let score = points * POINT;
            Some(v1::Grade { score, entered_score: score, posted: true, ..Default::default() })
        };
        v1::ScoreWarning {
            kind: Kind::ReplacesTyped.into(),
            student: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
            assignment_slug: "lab".into(),
            before: grade(before),
            after: grade(after),
            was_typed: true,
            is_expected: after > before,
            ..Default::default()
        }
    }

    fn report(mut warnings: Vec<v1::ScoreWarning>, change_id: &str) -> Vec<String> {
        sort(&mut warnings);
        lines("cs101", &v1::PreviewScoreWriteResponse { warnings, ..Default::default() }, change_id)
    }

    #[test]
    fn falls_come_first_and_are_all_listed() {
        let mut warnings = vec![change("ada", 7, 8); 12];
        warnings.extend(vec![change("bob", 7, 6); 12]);
        warnings.push(v1::ScoreWarning { lost_regrade: 4, ..change("zed", 10, 2) });

        let lines = report(warnings, "ID");
        assert_eq!(lines[0], "warning: zed, lab: the posted 10 falls to 2, which takes back the granted regrade 4.");
        assert_eq!(lines[1..13], ["warning: bob, lab: the posted 7 falls to 6."; 12]);
        assert_eq!(lines[13..], ["note: and 12 more.", "  To undo this: grade undo cs101 ID"]);
    }

    #[test]
    fn team_is_named_once() {
        let member = |name, after| v1::ScoreWarning { team: "red".into(), ..change(name, 7, after) };
        let lines = report(vec![member("ada", 9), member("bob", 9), member("cy", 8)], "");

        assert_eq!(lines[0], "note: red (ada, bob), lab: 9 replaces the typed 7.");
        assert_eq!(lines[1], "  To undo this: grade set cs101/lab ada 7");
        assert_eq!(lines[2], "note: cy, lab: 8 replaces the typed 7.");
    }

    #[test]
    fn no_changes_print_nothing() {
        assert!(report(Vec::new(), "ID").is_empty());
    }
}
