//! Reads a cell that lists all groups of a person, such as `Lab A, Team 1` in Moodle's list of participants.

/// What people and forms write for "nobody" or "no team".
#[rustfmt::skip]
const NOTHING: [&str; 15] = [
    "", "-", "–", "—", "none", "n/a", "n.a.", "tbd", "no team", "no group", "no groups", "k.a.", "keine", "aucun", "aucune",
];

/// A person is in several groups, of which only one can be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("is in several groups ({0}); choose one kind with a group prefix (--group-prefix)")]
pub(crate) struct SeveralGroups(String);

/// Returns true if a cell names no person or team.
pub(crate) fn is_nothing(cell: &str) -> bool {
    NOTHING.iter().any(|word| cell.eq_ignore_ascii_case(word))
}

/// Returns the group in `cell` whose name starts with `prefix`, in any case, or an empty string if there is none.
pub(crate) fn choose<'a>(cell: &'a str, prefix: &str) -> Result<&'a str, SeveralGroups> {
    let prefix = prefix.to_lowercase();
    let is_wanted = |group: &&str| !is_nothing(group) && group.to_lowercase().starts_with(&prefix);
    let groups: Vec<&str> = cell.split(',').map(str::trim).filter(is_wanted).collect();
    match groups[..] {
        [] => Ok(""),
        [group] => Ok(group),
        _ => Err(SeveralGroups(groups.join(", "))),
    }
}
