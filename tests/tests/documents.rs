//! Checks the Markdown documentation for broken links and pages that no index lists.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_tests::program::run_to_completion;
use serde_json::json;

use crate::layout::root;

fn pages_in(folder: &str) -> Vec<PathBuf> {
    let files = fs::read_dir(root().join(folder)).expect("the folder is readable").flatten();
    files.map(|entry| entry.path()).filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

fn pages_below(folder: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(root().join(folder)).expect("the folder is readable").flatten();
    let folders = entries.filter(|entry| entry.path().is_dir());
    let nested = folders.flat_map(|entry| pages_below(&format!("{folder}/{}", entry.file_name().to_string_lossy())));
    nested.chain(pages_in(folder)).collect()
}

/// Returns the anchor that GitHub gives a heading: lower case, without punctuation, with hyphens for spaces.
fn anchor(heading: &str) -> String {
    let text = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
    text.chars().filter(|ch| ch.is_alphanumeric() || matches!(ch, '-' | '_')).collect()
}

/// Returns true if `link` points to an existing file and heading. The link is resolved relative to `page`. External
/// URLs are assumed to be valid.
fn is_valid_link(page: &Path, link: &str) -> bool {
    let (file, heading) = link.split_once('#').unwrap_or((link, ""));
    let target = if file.is_empty() { page.to_owned() } else { page.with_file_name(file) };
    let has_heading = |text: String| text.lines().any(|line| line.starts_with('#') && anchor(line) == heading);
    link.contains("://")
        || if heading.is_empty() { target.exists() } else { fs::read_to_string(target).is_ok_and(has_heading) }
}

#[test]
fn docs_have_no_broken_links() {
    let mut broken = Vec::new();
    for page in ["", "scripts", "tutor", "server/raft/tests"].into_iter().flat_map(pages_in).chain(pages_below("docs"))
    {
        let text = fs::read_to_string(&page).expect("pages are text");
        // A link in a code block is only an example.
        let prose: String = text.split("\n```").step_by(2).collect();
        let links = prose.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        let dead = links.filter(|link| !is_valid_link(&page, link));
        broken.extend(dead.map(|link| format!("{}: {link}", page.display())));
    }
    assert!(broken.is_empty(), "these links lead nowhere:\n{}", broken.join("\n"));
}

#[test]
fn detects_missing_file_or_heading() {
    let readme = root().join("README.md");
    assert!(is_valid_link(&readme, "#limits") && is_valid_link(&readme, "docs/start/install.md#from-source"));
    assert!(!is_valid_link(&readme, "docs/start/install.md#limits") && !is_valid_link(&readme, "docs/nothing.md"));
}

#[test]
fn every_decision_is_in_the_index() {
    let index = fs::read_to_string(root().join("docs/decisions/README.md")).expect("the index is readable");
    for page in pages_in("docs/decisions") {
        let name = page.file_name().expect("the page has a file name").to_string_lossy();
        assert!(name == "README.md" || index.contains(&*name), "{name} has no line in docs/decisions/README.md");
    }
}

#[test]
fn every_script_is_in_the_index() {
    let index = fs::read_to_string(root().join("scripts/README.md")).expect("the index is readable");
    for entry in fs::read_dir(root().join("scripts")).expect("the folder is readable").flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        // Editors and Python leave files such as `.demo.swp` and `__pycache__`.
        let is_script = !name.contains(['.', '_', '~']);
        assert!(!is_script || index.contains(&format!("]({name})")), "{name} has no line in scripts/README.md");
    }
}

/// Returns the pages that the book's preprocessor adds.
fn decisions_in_the_book() -> Vec<String> {
    let context = json!({"root": root(), "config": {"book": {"src": "docs"}}});
    let input = json!([context, {"items": []}]).to_string();

    let mut command = Command::new("python3");
    command.arg(root().join("scripts/lib/book-decisions.py"));
    let book = run_to_completion(command, input.as_bytes()).json();
    let added = book["items"].as_array().expect("the book has chapters");
    added.iter().map(|item| item["Chapter"]["path"].as_str().expect("a chapter has a path").to_owned()).collect()
}

/// The book leaves out every page that neither its summary lists nor its preprocessor adds.
#[test]
fn every_page_is_in_the_book() {
    let docs = root().join("docs");
    let summary = fs::read_to_string(docs.join("SUMMARY.md")).expect("the summary is readable");
    let pages = pages_below("docs");
    let names = pages.iter().map(|page| page.strip_prefix(&docs).expect("the page is in docs").to_string_lossy());
    let decisions = decisions_in_the_book();
    let is_in_book = |name: &str| summary.contains(&format!("({name})")) || decisions.iter().any(|it| it == name);
    let missing: Vec<_> = names.filter(|name| name != "SUMMARY.md" && !is_in_book(name)).collect();
    assert!(missing.is_empty(), "docs/SUMMARY.md lacks {missing:?}");
}
