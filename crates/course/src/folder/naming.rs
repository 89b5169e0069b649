//! Gives keys to the materials and modules that state none. A directory or extension enters a key only on a clash.

use std::collections::{BTreeMap, BTreeSet};

use lectern_documents::markdown::is_index;

use super::selection::Selection;
use super::{extension, file_name, stem};
use crate::keys::{MAX_SLUG_CHARS, shortened_slug, slugify};

/// The parts of a material's path that its key can be made of.
struct Names<'a> {
    /// The file's name without its extension. An index page is named after its directory.
    name: &'a str,
    /// The name with the extension.
    typed: String,
    top: &'a str,
    parent: &'a str,
}

impl<'a> Names<'a> {
    fn of(path: &'a str) -> Self {
        let mut directories: Vec<&str> = super::material_path(path).split('/').collect();
        directories.pop();
        let name = directories.pop_if(|_| is_index(path)).unwrap_or(stem(path));
        let [top, parent] = [directories.first(), directories.last()].map(|it| it.copied().unwrap_or_default());
        Self { name, typed: joined(name, &extension(path)), top, parent }
    }
}

/// Returns the possible keys of a material, shortest first.
pub(super) fn material_keys(path: &str) -> Vec<String> {
    let Names { name, typed, top, parent } = Names::of(path);
    if slugify(name).is_empty() {
        return vec![unique("material", path)];
    }
    let with_parent = joined(parent, &typed);
    vec![slugify(name), joined(parent, name), joined(top, name), typed, with_parent, unique(name, path)]
}

/// Returns the forms of a key that a whole series can share, best first.
fn series_keys(path: &str) -> Vec<String> {
    let Names { name, typed, top, parent } = Names::of(path);
    if slugify(name).is_empty() {
        return Vec::new();
    }
    let (with_top, with_parent) = (joined(top, &typed), joined(parent, &typed));
    vec![slugify(name), joined(top, name), joined(parent, name), typed, with_top, with_parent]
}

/// Returns true if the material at `path` gets this key when its shorter ones clash.
pub(super) fn can_have_key(path: &str, key: &String) -> bool {
    material_keys(path).contains(key) || series_keys(path).contains(key)
}

/// Identifies a series: the files of a module whose names differ only in numbers, such as `Lecture01.pdf`.
pub(super) fn series<'a>(path: &'a str, selection: &Selection) -> (Option<&'a str>, String) {
    let name = format!("{}.{}", Names::of(path).name.to_lowercase(), extension(path));
    (selection.module(path), name.replace(|c: char| c.is_ascii_digit(), ""))
}

/// Gives each material a key that is not `taken`. A series gets keys of one form, so that people can guess them.
pub(super) fn choose_by_series(paths: &[&str], selection: &Selection, mut taken: BTreeSet<String>) -> Vec<String> {
    let lists: Vec<_> = paths.iter().map(|path| series_keys(path)).collect();
    let mut by_series: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for (index, path) in paths.iter().enumerate().filter(|(index, _)| !lists[*index].is_empty()) {
        by_series.entry(series(path, selection)).or_default().push(index);
    }
    let mut chosen = vec![String::new(); paths.len()];
    #[allow(clippy::needless_range_loop, reason = "the position is used in every list")]
    for position in 0..lists.iter().map(Vec::len).max().unwrap_or(0) {
        let key = |index: &usize| &lists[*index][position];
        let mut wanted: BTreeMap<&String, usize> = BTreeMap::new();
        for index in by_series.values().flatten() {
            *wanted.entry(key(index)).or_default() += 1;
        }
        by_series.retain(|_, members| {
            let is_free = members.iter().map(key).all(|key| wanted[key] == 1 && !taken.contains(key));
            for index in members.iter().filter(|_| is_free) {
                chosen[*index].clone_from(key(index));
                taken.insert(key(index).clone());
            }
            !is_free
        });
    }
    let rest: Vec<usize> = (0..paths.len()).filter(|index| chosen[*index].is_empty()).collect();
    let lists: Vec<_> = rest.iter().map(|index| material_keys(paths[*index])).collect();
    for (index, key) in rest.into_iter().zip(choose(&lists, taken)) {
        chosen[index] = key;
    }
    chosen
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
