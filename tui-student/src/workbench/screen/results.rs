//! The workbench's tables of tests and files, and the heuristic that guesses which file a test is about.

use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::{Line, Span};

use crate::workbench::WorkFile;

/// A test, or a message about the whole run.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// Identifies the row across runs.
    pub key: String,
    pub test: v1::TestResult,
    pub is_message: bool,
}

impl Row {
    pub fn has_failed(&self) -> bool {
        !self.is_message && !self.test.passed
    }
}

/// Returns the table rows for a test run: first general messages such as compiler errors, then each test, then the log.
pub fn rows(check: &v1::Check) -> Vec<Row> {
    let message = |name: &str, parts: &[&str]| {
        let output = parts.iter().filter(|part| !part.trim().is_empty()).copied().collect::<Vec<_>>().join("\n");
        let test = v1::TestResult { name: name.into(), output, ..Default::default() };
        (!test.output.is_empty()).then(|| Row { key: name.into(), test, is_message: true })
    };
    let empty = v1::CheckReport::default();
    let report = check.report.as_ref().unwrap_or(&empty);
    let tests = report.tests.iter().enumerate().map(|(at, test)| Row {
        key: format!("{at} {}", test.name),
        test: test.clone(),
        is_message: false,
    });
    let advice = lectern_frontend::features::checks::check::advice(check).unwrap_or_default();
    let first = message("Messages", &[&check.compiler_errors, &check.failure, advice, &report.limit, &report.output]);
    first.into_iter().chain(tests).chain(message("Log", &[&report.log])).collect()
}

pub fn tests_table() -> Table<Row> {
    let name = |row: &Row, ctx: &RenderContext| {
        let (mark, style) = match (row.is_message, row.test.passed) {
            (true, _) => (ctx.glyphs.bullet, ctx.theme.info),
            (false, true) => (ctx.glyphs.done, ctx.theme.good),
            (false, false) => (ctx.glyphs.failed, ctx.theme.bad),
        };
        Line::from(vec![Span::styled(format!("{mark} "), style), Span::raw(row.test.name.clone())])
    };
    let points = |row: &Row, ctx: &RenderContext| match (row.test.score, row.test.max_score) {
        (0, 0) => Line::default(),
        (score, 0) => Line::styled(text::points(score), ctx.theme.dim),
        (score, max) => Line::styled(format!("{}/{}", text::points(score), text::points(max)), ctx.theme.dim),
    };
    let columns = vec![Column::new("test", Width::Fill(1), name), Column::new("", Width::Fixed(3), points).right()];
    Table::new(columns, |row| row.key.clone(), "")
}

pub fn files_table() -> Table<WorkFile> {
    let size = |file: &WorkFile, ctx: &RenderContext| Line::styled(text::size(file.size), ctx.theme.dim);
    let columns = vec![
        Column::new("file", Width::Fill(1), |file: &WorkFile, _| Line::raw(file.name.clone())),
        Column::new("size", Width::Fixed(9), size).right().drop_order(1),
    ];
    Table::new(columns, |file| file.name.clone(), "No files yet.")
}

/// Guesses the file and line that a test is about. In order of preference, returns:
///
/// 1. The last file mentioned in the test's output.
/// 2. A file whose name appears in the test's name.
/// 3. The most recently saved file.
pub fn culprit<'a>(test: Option<&v1::TestResult>, files: &'a [WorkFile]) -> Option<(&'a WorkFile, Option<u32>)> {
    let (name, output) = test.map_or(("", ""), |test| (&*test.name, &*test.output));
    let mentions = files.iter().filter_map(|file| Some((find_file_name(output, &file.name)?, file)));
    if let Some((end, file)) = mentions.max_by_key(|(end, _)| *end) {
        // Python writes `"main.py", line 3`, and compilers write `main.c:3`.
        let after = ["\", line ", ":"].iter().find_map(|separator| output[end..].strip_prefix(separator));
        let line = after.and_then(|after| after.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok());
        return Some((file, line));
    }
    let is_named = |file: &WorkFile| {
        let stem = std::path::Path::new(&file.name).file_stem().unwrap_or_default();
        name.split(|c: char| !c.is_alphanumeric()).any(|word| stem.eq_ignore_ascii_case(word))
    };
    files.iter().max_by_key(|file| (is_named(file), file.modified)).map(|file| (file, None))
}

/// Returns the end offset of the last occurrence of `name` in `output`. Only whole names match, so `main.py` isn't
/// found in `test_main.py`.
fn find_file_name(output: &str, name: &str) -> Option<usize> {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let mut mentions = output.rmatch_indices(name).map(|(at, _)| (at, at + name.len()));
    mentions.find(|(at, end)| !output[..*at].ends_with(is_word) && !output[*end..].starts_with(is_word)).map(|it| it.1)
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use super::*;

    #[test]
    fn finds_file_and_line_of_failure() {
        let file = |name: &str, seconds| WorkFile {
            name: name.into(),
            size: 1,
            modified: SystemTime::UNIX_EPOCH + Duration::from_secs(seconds),
        };
        let files = [file("change.py", 1), file("minutes.py", 2), file("notes.md", 3)];
        for (name, output, expected) in [
            ("minutes", "File \"/work/change.py\", line 12, in main", ("change.py", Some(12))),
            ("", "minutes.py:7: error\ntest_change.py:9", ("minutes.py", Some(7))),
            ("change: coins", "", ("change.py", None)),
            ("other", "", ("notes.md", None)),
        ] {
            let test = v1::TestResult { name: name.into(), output: output.into(), ..Default::default() };
            let (found, line) = culprit(Some(&test), &files).unwrap();
            assert_eq!((&*found.name, line), expected);
        }
    }
}
