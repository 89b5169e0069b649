//! Compares two attempts of a student, for `submission diff` and the grading screen.
//!
//! The submitted files are compared, so this also works without git and while grading is anonymous.

use std::collections::BTreeMap;
use std::time::Duration;

use lectern_client::{Code, Reason};
use lectern_frontend::features::coursework::{submission, transfer};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, EventKind};
use serde_json::{Value, json};
use similar::TextDiff;

use crate::app::model::WorkRef;

/// The maximum size of a file whose lines are compared.
const MAX_FILE_BYTES: u64 = 1 << 20;
/// The maximum number of bytes to download for one comparison.
const MAX_TOTAL_BYTES: u64 = 16 << 20;
/// How long to search for the shortest diff of a file. After that, a longer diff is used.
const SEARCH_TIMEOUT: Duration = Duration::from_millis(500);
/// The placeholder file name for work that was submitted as text instead of as a file.
const TEXT_NAME: &str = "(text)";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diff {
    pub from: u32,
    pub to: u32,
    /// The files that differ, sorted by name.
    pub files: Vec<FileDiff>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileDiff {
    pub name: String,
    /// `added`, `removed` or `changed`.
    pub change: &'static str,
    /// The hunks, in the unified format of `diff -u`.
    pub hunks: String,
    /// Remarks shown next to the file name, such as `now executable` or `too large to compare`.
    pub notes: Vec<&'static str>,
}

/// Selects the older of the two attempts to compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Base {
    Attempt(u32),
    /// The latest attempt with a number below this one. `Before(0)` selects the attempt that precedes the newer of the
    /// two being compared.
    Before(u32),
}

/// The differences between two attempts of a student.
#[derive(Clone, Debug, PartialEq)]
pub struct Changes {
    pub work_ref: WorkRef,
    /// The older attempt.
    pub base: Base,
    /// The number of the newer attempt, or 0 for the one that counts.
    pub to: u32,
}

impl Query for Changes {
    type Output = Diff;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        load(&self.work_ref.hw, &self.work_ref.user, self.base, self.to, session).await
    }
}

async fn load(assignment: &AssignmentRef, user: &str, base: Base, to: u32, session: &Session) -> Result<Diff> {
    let new = submission::get(assignment, user, to, session).await?;
    let old = match base {
        Base::Attempt(attempt) => submission::get(assignment, user, attempt, session).await?,
        Base::Before(0) => attempt_before(assignment, user, new.attempt, session).await?,
        Base::Before(attempt) => attempt_before(assignment, user, attempt, session).await?,
    };
    let mut files = Vec::new();
    if old.text != new.text {
        let change = change(!old.text.is_empty(), !new.text.is_empty());
        let hunks = hunks_in_background(old.text.clone(), new.text.clone()).await?;
        files.push(FileDiff { name: TEXT_NAME.into(), change, hunks, notes: Vec::new() });
    }
    let mut pairs: BTreeMap<&str, [Option<&v1::FileRef>; 2]> = BTreeMap::new();
    for (side, attempt) in [&old, &new].into_iter().enumerate() {
        for file in &attempt.files {
            pairs.entry(&file.name).or_default()[side] = Some(file);
        }
    }
    let mut budget = MAX_TOTAL_BYTES;
    for (name, pair) in pairs {
        files.extend(compare(name, pair, &mut budget, session).await?);
    }
    Ok(Diff { from: old.attempt, to: new.attempt, files })
}

/// Returns the student's latest attempt before `attempt`. This isn't always `attempt - 1`, because attempt numbers have
/// gaps if the student joined a team late.
async fn attempt_before(
    assignment: &AssignmentRef,
    user: &str,
    attempt: u32,
    session: &Session,
) -> Result<v1::Submission> {
    for earlier in (1..attempt).rev() {
        match submission::get(assignment, user, earlier, session).await {
            Err(error) if error.is_refused_for(Reason::NotFound) => {}
            result => return result,
        }
    }
    Err(Error::refused(Code::NotFound, Reason::NotFound, format!("there is no attempt before attempt {attempt}")))
}

/// Compares the old and the new version of a file. Subtracts the downloaded bytes from `budget`.
async fn compare(
    name: &str,
    pair: [Option<&v1::FileRef>; 2],
    budget: &mut u64,
    session: &Session,
) -> Result<Option<FileDiff>> {
    let mut diff =
        FileDiff { name: name.into(), change: change(pair[0].is_some(), pair[1].is_some()), ..FileDiff::default() };
    if let [Some(old), Some(new)] = pair {
        if old.executable != new.executable {
            diff.notes.push(if new.executable { "now executable" } else { "no longer executable" });
        }
        if old.digest == new.digest {
            return Ok(Some(diff).filter(|diff| !diff.notes.is_empty()));
        }
    }
    let sizes = pair.map(|file| file.map_or(0, |file| file.size));
    if sizes[0].max(sizes[1]) > MAX_FILE_BYTES || sizes[0] + sizes[1] > *budget {
        diff.notes.push("too large to compare");
        return Ok(Some(diff));
    }
    *budget -= sizes[0] + sizes[1];
    let mut texts = [String::new(), String::new()];
    for (text, file) in texts.iter_mut().zip(pair) {
        let Some(file) = file.filter(|file| file.size > 0) else { continue };
        let bytes = transfer::download_bytes(file, session).await?;
        let Some(decoded) = lectern_base::encoding::decode(&bytes).unless_binary() else {
            diff.notes.push("not a text file");
            return Ok(Some(diff));
        };
        *text = decoded.into();
    }
    let [old, new] = texts;
    diff.hunks = hunks_in_background(old, new).await?;
    if diff.hunks.is_empty() && sizes != [0, 0] {
        diff.notes.push("only the line endings or the encoding differ");
    }
    Ok(Some(diff))
}

fn change(is_in_old: bool, is_in_new: bool) -> &'static str {
    match (is_in_old, is_in_new) {
        (false, _) => "added",
        (_, false) => "removed",
        _ => "changed",
    }
}

/// Runs [`hunks`] on another thread, so that the screen stays responsive.
async fn hunks_in_background(old: String, new: String) -> Result<String> {
    let compared = tokio::task::spawn_blocking(move || hunks(&old, &new)).await;
    compared.map_err(|error| Error::io("the comparison", std::io::Error::other(error)))
}

/// Returns the hunks that turn `old` into `new`. Line ends are ignored, since an editor on Windows can change them all.
fn hunks(old: &str, new: &str) -> String {
    let normalize = |text: &str| text.lines().map(|line| line.replace('\r', "") + "\n").collect::<String>();
    let (old, new) = (normalize(old), normalize(new));
    TextDiff::configure().timeout(SEARCH_TIMEOUT).diff_lines(&old, &new).unified_diff().to_string()
}

impl FileDiff {
    /// Returns the line that introduces the file, such as `walk.py (changed, now executable)`.
    pub fn heading(&self) -> String {
        let separator = if self.notes.is_empty() { "" } else { ", " };
        format!("{} ({}{separator}{})", text::clean(&self.name), self.change, self.notes.join(", "))
    }

    /// Counts the lines that start with `sign`.
    fn count(&self, sign: char) -> usize {
        self.hunks.lines().filter(|line| line.starts_with(sign)).count()
    }
}

impl Diff {
    /// Summarises the differences in one line.
    pub fn summary(&self) -> String {
        let (from, to) = (self.from, self.to);
        if self.files.is_empty() {
            return format!("Attempts {from} and {to} are the same.");
        }
        let [added, removed] = ['+', '-'].map(|sign| self.files.iter().map(|file| file.count(sign)).sum::<usize>());
        let (files, added) = (text::count(self.files.len(), "file", "files"), text::count(added, "line", "lines"));
        format!("Attempt {from} to attempt {to}: {files}, {added} added, {removed} removed")
    }

    /// Formats the summary and all hunks.
    pub fn describe(&self) -> String {
        let files = self.files.iter().map(|file| format!("{}\n{}", file.heading(), file.hunks));
        std::iter::once(self.summary() + "\n").chain(files).collect::<Vec<_>>().join("\n")
    }

    pub fn to_json(&self) -> Value {
        let file = |file: &FileDiff| {
            json!({
                "name": file.name, "change": file.change,
                "note": (!file.notes.is_empty()).then(|| file.notes.join(", ")),
                "lines_added": file.count('+'), "lines_removed": file.count('-'), "hunks": file.hunks,
            })
        };
        json!({ "from": self.from, "to": self.to, "files": self.files.iter().map(file).collect::<Vec<_>>() })
    }
}

#[cfg(test)]
mod tests {
    use lectern_client::{Client, Dirs, Overrides, Profiles};

    use super::*;

    #[tokio::test]
    async fn first_attempt_has_no_predecessor() {
        // No request is needed to find that out, so the session never connects.
        let dir = tempfile::tempdir().unwrap();
        let profiles = Profiles::new(Dirs { config: dir.path().join("config"), state: dir.path().join("state") });
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let endpoints = vec![listener.local_addr().unwrap().to_string()];
        let identity = profiles.resolve(&Overrides { endpoints, ..Overrides::default() }).unwrap();
        let session = Session::new(Client::connect(identity.options()).unwrap(), profiles, identity, false);
        let error = attempt_before(&AssignmentRef::new("cs101", "hw1"), "ada", 1, &session).await.unwrap_err();
        assert_eq!((error.reason(), error.exit_code()), ("NOT_FOUND", 1));
    }

    #[test]
    fn diff_ignores_differences_in_line_endings() {
        assert_eq!(hunks("a\nb\n", "a\r\nb"), "");
        assert_eq!(hunks("a\nb\n", "a\r\nc\r\n"), "@@ -1,2 +1,2 @@\n a\n-b\n+c\n");
    }
}
