//! Gives keys to the materials and modules that state none. A directory or extension enters a key only on a clash.

use std::collections::{BTreeMap, BTreeSet};

use lectern_markdown::is_index;

use super::{extension, file_name, stem};
use crate::keys::{MAX_SLUG_CHARS, shortened_slug, slugify};

/// Returns the possible keys of a material, shortest first. An index page is named after its directory.
pub(super) fn material_keys(path: &str) -> Vec<String> {
    let mut directories: Vec<&str> = super::material_path(path).split('/').collect();
    directories.pop();
    let name = directories.pop_if(|_| is_index(path)).unwrap_or(stem(path));
    let typed = joined(name, &extension(path));
    let [top, parent] = [directories.first(), directories.last()].map(|it| it.copied().unwrap_or_default());
    if slugify(name).is_empty() {
        return vec![unique("material", path)];
    }
    let with_parent = joined(parent, &typed);
    vec![slugify(name), joined(parent, name), joined(top, name), typed, with_parent, unique(name, path)]
}

/// Returns the possible keys of a directory's module, shortest first.
pub(super) fn module_keys(directory: &str) -> Vec<String> {
    vec![slugify(file_name(directory)), slugify(directory), unique("module", directory)]
}

/// Joins two names, and shortens the first to fit.
fn joined(first: &str, second: &str) -> String {
    let room = MAX_SLUG_CHARS.saturating_sub(slugify(second).len() + 1);
    slugify(&format!("{} {second}", shortened_slug(first, room)))
}

fn unique(name: &str, path: &str) -> String {
    joined(name, &blake3::hash(path.as_bytes()).to_hex()[..8])
}

/// Gives each list its first key that is not `taken`, and that no other list wants at the same position.
pub(super) fn choose(lists: &[Vec<String>], mut taken: BTreeSet<String>) -> Vec<String> {
    let mut chosen = vec![String::new(); lists.len()];
    for position in 0..lists.iter().map(Vec::len).max().unwrap_or(0) {
        let mut wanted: BTreeMap<&String, Vec<usize>> = BTreeMap::new();
        for (index, keys) in lists.iter().enumerate().filter(|(index, _)| chosen[*index].is_empty()) {
            if let Some(key) = keys.get(position) {
                wanted.entry(key).or_default().push(index);
            }
        }
        for (key, indexes) in wanted {
            if indexes.len() == 1 && taken.insert(key.clone()) {
                chosen[indexes[0]].clone_from(key);
            }
        }
    }
    chosen
}
