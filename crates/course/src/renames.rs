//! Finds the new parts of a folder that are probably old parts under another key.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::base::Base;
use crate::merge::{Detail, Difference};
use crate::parts::{Kind, Part, PartId, Parts};

/// A new part that resembles one that only the server has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rename {
    /// The part in the folder.
    pub new: PartId,
    /// The key on the server.
    pub old: String,
    /// False if the old part was made on the server, and no folder has had it.
    pub was_in_folder: bool,
}

/// Returns the likely renames. `changes` are the differences that are about to be applied, out of `all`.
pub fn renames(changes: &[&Difference], all: &[Difference], folder: &Parts, live: &Parts, base: &Base) -> Vec<Rename> {
    let in_folder = folder.by_id();
    let on_server = live.by_id();
    let removed = all.iter().filter(|it| it.detail == Detail::OnlyOnServer);
    let mut removed: Vec<&Part> = removed.filter_map(|it| on_server.get(&it.part).copied()).collect();
    removed.sort_by_key(|old| base.get(&old.id).is_none());
    let added = changes.iter().filter(|it| it.detail == Detail::OnlyInFolder);
    let rename = |new: &Part| {
        // A module's name defaults to its key. Its materials would lose a release date that was set on the server.
        let has_materials_of = |old: &Part| {
            new.id.kind == Kind::Module && {
                let materials = folder.materials_in(&new.id.key);
                live.materials_in(&old.id.key).iter().any(|key| materials.contains(key))
            }
        };
        let old =
            removed.iter().find(|old| old.id.kind == new.id.kind && (is_alike(old, new) || has_materials_of(old)))?;
        Some(Rename { new: new.id.clone(), old: old.id.key.clone(), was_in_folder: base.get(&old.id).is_some() })
    };
    added.filter_map(|it| rename(in_folder.get(&it.part)?)).collect()
}

fn is_alike(old: &Part, new: &Part) -> bool {
    let same = |field: &str| is_set(old.get(field)) && old.get(field) == new.get(field);
    let similar = |field: &str| share_most_words(old.text(field), new.text(field));
    match old.id.kind {
        // These have little besides their names to compare.
        Kind::Section | Kind::TeamSet | Kind::Allowance => true,
        Kind::Group => same("name") || old.get("weight") == new.get("weight"),
        Kind::Module => same("name"),
        Kind::Material => same("title") || old.get("file")["digest"] == new.get("file")["digest"],
        Kind::Question => similar("prompt"),
        Kind::Announcement => same("title") || similar("body"),
        Kind::Assignment => same("title") || similar("description") || same("attachments") || same("due_at"),
        Kind::Course | Kind::Policy | Kind::Rubric | Kind::Quiz | Kind::Checker | Kind::Override | Kind::Comment => {
            false
        }
    }
}

fn is_set(value: &Value) -> bool {
    !value.is_null() && !value.as_array().is_some_and(Vec::is_empty)
}

fn share_most_words(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|text| text.split_whitespace().collect::<BTreeSet<_>>());
    one.intersection(&other).count() * 3 > one.len().max(other.len()) * 2
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn edited_task_is_still_recognized() {
        let task = |title: &str, text: &str| Part {
            id: PartId::new(Kind::Assignment, "a"),
            fields: json!({"title": title, "description": text, "attachments": []}).as_object().unwrap().clone(),
        };
        let old = task("Walks", "Count the walks in a grid.");
        assert!(is_alike(&old, &task("Paths", "Count the paths in a grid.")));
        assert!(!is_alike(&old, &task("Sorting", "Sort the words in a list.")));
    }
}
