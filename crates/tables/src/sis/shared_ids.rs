//! Finds rows of a class list that have an earlier row's id, but describe somebody else.
//!
//! The server merges the rows with one id, because a person has a row for each section. It never sees their names.

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::fold;

use crate::sis::people::Person;

/// The first person with each SIS id and login.
#[derive(Default)]
pub(crate) struct IdHolders {
    by_id: BTreeMap<String, Person>,
    by_login: BTreeMap<String, Person>,
}

impl IdHolders {
    /// Registers a row's person. If somebody else has their id, returns the reason to leave the row out instead.
    pub(crate) fn register(&mut self, person: &Person) -> Option<String> {
        let login = person.login.to_lowercase();
        let (id, holder) = if person.user_id.is_empty() {
            (&person.login, self.by_login.get(&login))
        } else {
            (&person.user_id, self.by_id.get(&person.user_id))
        };
        if let Some(Person { name, line, .. }) = holder.filter(|holder| are_two_people(holder, person)) {
            return Some(format!("shares `{id}` with {name} on line {line}; give each person their own id"));
        }
        self.by_id.entry(person.user_id.clone()).or_insert_with(|| person.clone());
        self.by_login.entry(login).or_insert_with(|| person.clone());
        None
    }
}

fn are_two_people(one: &Person, other: &Person) -> bool {
    let has_logins = !one.login.is_empty() && !other.login.is_empty();
    if has_logins && !one.login.eq_ignore_ascii_case(&other.login) {
        return true;
    }
    let (Some(one), Some(other)) = (name_words(one), name_words(other)) else { return false };
    !one.is_subset(&other) && !other.is_subset(&one)
}

/// Returns `None` if the row has no name.
fn name_words(person: &Person) -> Option<BTreeSet<String>> {
    (person.name != person.login).then(|| fold(&person.name).split(' ').map(str::to_owned).collect())
}
