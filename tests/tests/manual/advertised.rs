//! Collects the questions that the help, the manual and the tutor itself tell students to ask the tutor.

use std::collections::BTreeSet;
use std::fs;

use super::{read, repository};

/// What the tutor says if it has no answer.
pub(super) const NON_ANSWERS: [&str; 3] = ["found no answer", "come closest", "The tutor answers from"];

/// Returns the questions. `greeting` is the tutor's answer to "hello".
pub(super) fn questions(greeting: &str) -> BTreeSet<String> {
    // The reference has the text of every `--help`.
    let mut text = read("README.md") + &read("docs/reference/commands/student.md");
    for folder in ["docs/start", "docs/students", "docs/teaching"] {
        for page in fs::read_dir(repository(folder)).expect("a folder") {
            text += &fs::read_to_string(page.expect("an entry").path()).expect("a page");
        }
    }
    let asks_tutor =
        |line: &&str| line.contains(" tutor cs101") || (line.contains(" ask cs101") && line.contains("--tutor"));
    let commands = text.lines().filter(asks_tutor).filter_map(|line| line.split('"').nth(1));

    let guide = read("docs/students/tutor.md");
    let examples = guide.lines().filter_map(|line| line.strip_prefix("- ").or_else(|| line.strip_prefix("┃> ")));
    let examples = examples.map(|line| line.trim_end_matches([' ', '▲', '┃'])).filter(|line| line.ends_with('?'));

    let suggested = greeting.split('"').skip(1).step_by(2);
    commands.chain(examples).chain(suggested).map(Into::into).collect()
}
