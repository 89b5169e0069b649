//! Checks how the features of a program depend on each other.
//!
//! A feature is a folder in `src`, or in an area: a folder whose only file is `mod.rs`. `app` joins the features, so it
//! may use all of them and they may use it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

const COMMAND_SIDE: [&str; 2] = ["command", "args"];
const SCREEN_SIDE: [&str; 2] = ["screen", "form"];

type ModulePath = Vec<String>;
/// For each feature, the features that it imports, each with a file that does so.
type Imports = BTreeMap<String, BTreeMap<String, String>>;

/// Asserts that no import cycle crosses features, and that commands and screens don't import each other.
#[track_caller]
pub fn check_features(src: &Path) {
    let problems = problems(src);
    assert!(problems.is_empty(), "{}", problems.into_iter().collect::<Vec<_>>().join("\n"));
}

fn problems(src: &Path) -> BTreeSet<String> {
    let mut problems = BTreeSet::new();
    let mut imports = Imports::new();
    for file in rust_files(src) {
        let name = file.strip_prefix(src).expect("the file is in the folder").with_extension("");
        let module: ModulePath =
            name.iter().map(|part| part.to_string_lossy().into_owned()).filter(|part| part != "mod").collect();
        let Some(feature) = feature_of(src, &module).filter(|_| !has_any(&module, &["tests"])) else { continue };
        let source = fs::read_to_string(&file).expect("a source can be read");
        // An imported feature's name may start the path.
        if has_any(&module, &SCREEN_SIDE) && source.contains("::command::") {
            problems.insert(format!("{} uses a command", name.display()));
        }
        for path in named_paths(&source, &module) {
            let Some(other) = feature_of(src, &path) else { continue };
            let crosses_sides = has_any(&module, &SCREEN_SIDE) && has_any(&path, &COMMAND_SIDE)
                || has_any(&module, &COMMAND_SIDE) && has_any(&path, &SCREEN_SIDE);
            if crosses_sides {
                problems.insert(format!("{} imports {}", name.display(), path.join("::")));
            }
            if other != feature {
                imports.entry(feature.clone()).or_default().insert(other, name.display().to_string());
            }
        }
    }
    assert!(!imports.is_empty(), "{} has no features", src.display());
    for (feature, others) in &imports {
        for (other, file) in others.iter().filter(|(other, _)| reaches(&imports, other, feature)) {
            problems.insert(format!("{file} imports {other}, which leads back to {feature}"));
        }
    }
    problems
}

fn has_any(path: &[String], names: &[&str]) -> bool {
    path.iter().any(|part| names.contains(&part.as_str()))
}

fn entries(dir: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path())
}

pub(super) fn rust_files(dir: &Path) -> Vec<PathBuf> {
    let files = entries(dir).flat_map(|path| if path.is_dir() { rust_files(&path) } else { vec![path] });
    files.filter(|path| path.extension().is_some_and(|extension| extension == "rs")).collect()
}

fn feature_of(src: &Path, path: &[String]) -> Option<String> {
    let top = path.first().filter(|top| *top != "app" && src.join(top).join("mod.rs").exists())?;
    let is_area = entries(&src.join(top)).filter(|entry| entry.is_file()).count() == 1;
    match path.get(1) {
        Some(feature) if is_area => Some(format!("{top}/{feature}")),
        _ => (!is_area).then(|| top.clone()),
    }
}

/// Returns the paths that start with `crate::` or `super::` outside comments and tests, from the crate's root.
fn named_paths(source: &str, module: &[String]) -> Vec<ModulePath> {
    let product = source.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
    let code: String = product.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let is_in_path = |c: char| c.is_alphanumeric() || "_:".contains(c);
    let starts = code.match_indices("crate::").chain(code.match_indices("super::"));
    let mut paths = Vec::new();
    for (at, _) in starts.filter(|(at, _)| !code[..*at].ends_with(is_in_path)) {
        let rest = &code[at..];
        let (stem, rest) = rest.split_at(rest.find(|c| !is_in_path(c)).unwrap_or(rest.len()));
        let list = rest.strip_prefix('{').and_then(|list| list.split('}').next()).unwrap_or_default();
        for leaf in list.split(',') {
            let mut path = module.to_vec();
            for part in stem.split("::").chain(leaf.split_whitespace().take(1)).flat_map(|part| part.split("::")) {
                match part {
                    "crate" => path.clear(),
                    "super" => drop(path.pop()),
                    "" | "self" => {}
                    _ => path.push(part.into()),
                }
            }
            paths.push(path);
        }
    }
    paths
}

fn reaches(imports: &Imports, from: &str, to: &str) -> bool {
    let mut seen = BTreeSet::from([from]);
    let mut next = vec![from];
    while let Some(feature) = next.pop() {
        let others = imports.get(feature).into_iter().flat_map(BTreeMap::keys);
        next.extend(others.map(String::as_str).filter(|other| seen.insert(other)));
    }
    seen.contains(to)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_cycles_and_imports_between_commands_and_screens() {
        let src = lectern_frontend::files::scratch::Scratch::new().unwrap();
        for (file, text) in [
            ("app/mod.rs", "use crate::home::screen;"),
            ("home/mod.rs", "use crate::app::Cx;"),
            ("home/screen.rs", "use crate::people::{teams as all, roster};"),
            ("people/mod.rs", ""),
            ("people/roster/mod.rs", "// crate::home"),
            ("people/teams/mod.rs", "fn open() { crate::home::screen::open() }"),
            ("people/teams/screen.rs", "use super::command::table;"),
        ] {
            let path = src.path().join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        let expected = [
            "home/screen imports people/teams, which leads back to home",
            "people/teams/mod imports home, which leads back to people/teams",
            "people/teams/screen imports people::teams::command::table",
            "people/teams/screen uses a command",
        ];
        assert_eq!(problems(src.path()), expected.map(String::from).into());
    }
}
