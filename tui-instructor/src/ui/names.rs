//! Formats students' names, adding usernames to distinguish students with the same name.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::PersonRef;
use lectern_tui_kit::text;

/// The width available for a name in a table, in terminal cells, even on a narrow screen.
const MIN_COLUMN_WIDTH: usize = 20;

/// If several of `people` have the same name, appends each one's username to the name, e.g. `Ana Souza (asouza2)`.
/// Calling this again has no further effect.
pub fn disambiguate<'p>(people: impl IntoIterator<Item = &'p mut PersonRef>) {
    let people: Vec<&mut PersonRef> = people.into_iter().collect();
    let mut usernames: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for person in &people {
        usernames.entry(text::folded(base_name(person))).or_default().insert(&person.username);
    }
    let shared: BTreeSet<String> =
        usernames.into_iter().filter(|(_, all)| all.len() > 1).map(|(name, _)| name).collect();
    for person in people {
        let base = base_name(person);
        if !base.is_empty() && base.len() == person.name.len() && shared.contains(&text::folded(base)) {
            person.name = format!("{base}{}", username_suffix(person));
        }
    }
}

/// Returns true if `name` is the person's id or username.
pub fn is_named(person: &PersonRef, name: &str) -> bool {
    person.user_id == name || person.username.eq_ignore_ascii_case(name)
}

/// Returns true if one of `names` is the person's id or username. An empty list stands for everybody.
pub fn is_among(person: &PersonRef, names: &[String]) -> bool {
    names.is_empty() || names.iter().any(|name| is_named(person, name))
}

/// Returns a person's name, or their username if the name is empty.
pub fn name(person: &PersonRef) -> String {
    text::clean(if person.name.is_empty() { &person.username } else { &person.name })
}

/// Returns a person's name followed by their username in parentheses.
pub fn with_username(person: &PersonRef) -> String {
    if person.name.is_empty() {
        name(person)
    } else {
        text::clean(&format!("{}{}", base_name(person), username_suffix(person)))
    }
}

fn username_suffix(person: &PersonRef) -> String {
    format!(" ({})", person.username)
}

/// Returns a person's name without the username that `disambiguate` may have appended.
fn base_name(person: &PersonRef) -> &str {
    person.name.strip_suffix(&username_suffix(person)).unwrap_or(&person.name)
}

/// Truncates a name to `width` columns. An appended username is kept if possible, so that students with the same name
/// remain distinguishable.
pub fn fit(person: &PersonRef, width: usize, ellipsis: &str) -> String {
    let (base, suffix) = (base_name(person), username_suffix(person));
    let name_width = width.saturating_sub(text::width(&suffix));
    if base.len() == person.name.len() || name_width < 2 {
        return text::fit(&name(person), width, ellipsis);
    }
    text::fit(&text::clean(base), name_width, ellipsis) + &text::clean(&suffix)
}

/// Formats a name for a table column that is at least [`MIN_COLUMN_WIDTH`] wide.
pub fn in_column(person: Option<&PersonRef>, ellipsis: &str) -> String {
    match person {
        Some(person) if base_name(person).len() < person.name.len() => {
            fit(person, MIN_COLUMN_WIDTH.max(text::width(&username_suffix(person)) + 8), ellipsis)
        }
        Some(person) => name(person),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn people(all: &[(&str, &str)]) -> Vec<PersonRef> {
        let person = |(username, name): &(&str, &str)| PersonRef {
            username: (*username).into(),
            name: (*name).into(),
            ..Default::default()
        };
        all.iter().map(person).collect()
    }

    #[test]
    fn appends_username_to_duplicate_names_once() {
        let mut all =
            people(&[("asouza", "Ana Souza"), ("ben", "Ben Ray"), ("asouza2", "Ana Souza"), ("x", ""), ("y", "")]);
        for _ in 0..2 {
            disambiguate(&mut all);
            let names: Vec<&str> = all.iter().map(|person| &*person.name).collect();
            assert_eq!(names, ["Ana Souza (asouza)", "Ben Ray", "Ana Souza (asouza2)", "", ""]);
        }
        // A second page adds another Ana Souza and lists Ben again. Ben must not count as two people with the same
        // name.
        let mut more = people(&[("ana3", "Ana Souza"), ("ben", "Ben Ray")]);
        disambiguate(all.iter_mut().chain(&mut more));
        assert_eq!((&*more[0].name, &*more[1].name), ("Ana Souza (ana3)", "Ben Ray"));
    }

    #[test]
    fn truncation_keeps_username_if_it_fits() {
        let mut all = people(&[("mc1", "Maximiliana Constantinescu"), ("mc2", "Maximiliana Constantinescu")]);
        disambiguate(&mut all);
        assert_eq!(fit(&all[0], 16, "…"), "Maximilia… (mc1)");
        assert_eq!(fit(&all[1], 16, "…"), "Maximilia… (mc2)");
        assert_eq!(fit(&all[1], 5, "…"), "Maxi…");
    }
}
