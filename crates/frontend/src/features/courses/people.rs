//! Formats people's names for a list, adding the username where two names look alike.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::PersonRef;

use crate::text;

/// The number of characters of a name that fit in a narrow table. Two names look identical there if they agree in this
/// many leading characters.
const VISIBLE_NAME_CHARS: usize = 14;

/// Tracks the names in one list, to detect those that look alike.
#[derive(Debug, Default)]
pub struct Names {
    /// Maps each visible name prefix to the ids of the users whose names have that prefix.
    ids_by_prefix: BTreeMap<String, BTreeSet<String>>,
}

impl Names {
    /// Indexes the names of everyone in a list. A person may appear more than once.
    pub fn new<'a>(people: impl IntoIterator<Item = &'a PersonRef>) -> Self {
        let mut ids_by_prefix: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for person in people {
            ids_by_prefix.entry(visible_prefix(person)).or_default().insert(person.user_id.clone());
        }
        Self { ids_by_prefix }
    }

    /// Returns a person's display name. If another name in the list looks the same, the username comes first:
    /// `lena2 (Lena Morrow)`.
    pub fn name(&self, person: &PersonRef) -> String {
        let is_shared = self.ids_by_prefix.get(&visible_prefix(person)).is_some_and(|ids| ids.len() > 1);
        let name = text::clean(&person.name);
        if is_shared && !person.username.is_empty() { format!("{} ({name})", person.username) } else { name }
    }
}

fn visible_prefix(person: &PersonRef) -> String {
    person.name.trim().to_lowercase().chars().take(VISIBLE_NAME_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adds_username_to_ambiguous_names() {
        let person = |username: &str, name: &str| PersonRef {
            user_id: username.into(),
            username: username.into(),
            name: name.into(),
        };
        let [lena, lena2, bob] = [person("lena", "Lena Morrow"), person("lena2", "lena morrow"), person("bob", "Bob")];
        let [long, longer] = [person("mk", "Maria Konstantinou"), person("mk2", "Maria Konstantinidis")];
        let names = Names::new([&lena, &lena2, &bob, &bob, &long, &longer]);
        assert_eq!(names.name(&lena), "lena (Lena Morrow)");
        assert_eq!(names.name(&lena2), "lena2 (lena morrow)");
        assert_eq!(names.name(&bob), "Bob", "a person listed twice is not a name clash");
        assert_eq!(names.name(&longer), "mk2 (Maria Konstantinidis)");
        assert_eq!(Names::new([&lena]).name(&lena), "Lena Morrow");
    }
}
