//! People by their names, and by their usernames where names do not tell them apart.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::PersonRef;

use crate::text;

/// Characters of a name that a narrow table shows: names that begin with the same ones read alike.
const SHOWN: usize = 14;

/// The people of one list.
#[derive(Debug, Default)]
pub struct Names {
    /// By what is shown of a name: the ids of all who have it.
    shown: BTreeMap<String, BTreeSet<String>>,
}

impl Names {
    /// Of everybody whom a list shows; somebody may be there several times.
    pub fn of<'a>(people: impl IntoIterator<Item = &'a PersonRef>) -> Self {
        let mut shown: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for person in people {
            shown.entry(beginning(person)).or_default().insert(person.user_id.clone());
        }
        Self { shown }
    }

    /// Somebody's name. Where another one in the list reads alike, the username comes first: `lena2 (Lena Morrow)`.
    pub fn name(&self, person: &PersonRef) -> String {
        let is_shared = self.shown.get(&beginning(person)).is_some_and(|ids| ids.len() > 1);
        let name = text::clean(&person.name);
        if is_shared && !person.username.is_empty() {
            format!("{} ({name})", text::clean(&person.username))
        } else {
            name
        }
    }
}

fn beginning(person: &PersonRef) -> String {
    person.name.trim().to_lowercase().chars().take(SHOWN).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usernames_stand_with_names_that_read_alike() {
        let person = |username: &str, name: &str| PersonRef {
            user_id: username.into(),
            username: username.into(),
            name: name.into(),
        };
        let [lena, lena2, bob] = [person("lena", "Lena Morrow"), person("lena2", "lena morrow"), person("bob", "Bob")];
        let [long, longer] = [person("mk", "Maria Konstantinou"), person("mk2", "Maria Konstantinidis")];
        let names = Names::of([&lena, &lena2, &bob, &bob, &long, &longer]);
        assert_eq!(names.name(&lena), "lena (Lena Morrow)");
        assert_eq!(names.name(&lena2), "lena2 (lena morrow)");
        assert_eq!(names.name(&bob), "Bob", "the same person twice is one");
        assert_eq!(names.name(&longer), "mk2 (Maria Konstantinidis)");
        assert_eq!(Names::of([&lena]).name(&lena), "Lena Morrow");
    }
}
