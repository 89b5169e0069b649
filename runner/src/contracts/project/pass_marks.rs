//! Records what hand-written tests print when they pass, to tell that from a submission's own output or exit.

use std::collections::BTreeMap;

use lectern_bundle::edition::Edition;
use lectern_bundle::expected_tests::ExpectedTests;
use lectern_bundle::project::Project;
use lectern_text::languages::is_code;

use crate::contracts::bundle::Bundle;
use crate::contracts::read_text;
use crate::contracts::reports::{other_words, split_pass_word};
use crate::sandbox::safe_folder::Folder;

/// A shorter line could be in the tests' code by chance.
const MIN_LINE_BYTES: usize = 4;

/// Notes in `tests` what each has printed in `log`, the output of the solution's run.
pub(crate) fn record(mut tests: ExpectedTests, log: &str, bundle: &Bundle) -> ExpectedTests {
    let Some(project) = bundle.contract.project() else { return tests };
    if project.edition < Edition::V0_7 || !project.scripts.single.is_empty() {
        return tests;
    }

    let results = log.lines().filter_map(|line| other_words::parse(line).or_else(|| split_pass_word(line)));
    let words: BTreeMap<&str, &str> =
        results.map(|(before, word)| (before.trim().trim_end_matches([' ', '.', ':', '[', '-']), word)).collect();
    for test in &mut tests.0 {
        let is_whole_command = test.name == project.short_command();
        let printed =
            if is_whole_command { closing_line(log, bundle, project) } else { words.get(test.name.as_str()).copied() };
        test.prints = printed.unwrap_or_default().into();
    }
    tests
}

/// Returns the last line of `log` if the instructor's code has it word for word. Any other line may vary.
fn closing_line<'a>(log: &'a str, bundle: &Bundle, project: &Project) -> Option<&'a str> {
    let line = log.lines().map(str::trim).rfind(|line| line.contains(char::is_alphabetic))?;
    let folder = Folder::open(bundle.folder()).ok()?;

    let sources = project.restored.iter().filter(|path| is_code(path));
    let is_own = sources.filter_map(|path| read_text(&folder, path).ok().flatten()).any(|code| code.contains(line));
    (is_own && line.len() >= MIN_LINE_BYTES).then_some(line)
}
