//! The gate's objections to an upload, and the ways to settle them.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::{Finding, Kind};
use lectern_frontend::features::coursework::folder::join_names;
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text;

use super::File;

/// Shows that an upload may be made. Only this module can create one.
#[derive(Clone, Copy, Debug)]
pub struct Pass(());

impl Pass {
    /// For the files that no class can read: graded tests, solutions, and one student's own work.
    pub const NOT_FOR_STUDENTS: Self = Self(());
}

/// A reason to keep a file of an upload from students.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Objection {
    /// The name of the uploaded file. The finding may be about a file inside it.
    pub file: String,
    pub finding: Finding,
    /// True if the file is named like a solution, but may be one that students fill in.
    pub may_be_stub: bool,
}

impl Objection {
    /// Returns true if the uploaded file can be left out without asking. It is neither doubtful nor an archive with
    /// other files.
    pub fn is_clear_cut(&self) -> bool {
        self.finding.path == self.file && self.finding.kind != Kind::Doubtful && !self.may_be_stub
    }

    /// Returns true if this may be a stub, and the task's text or the `tests` ask for it.
    pub fn is_needed_stub(&self, task: &str, tests: &[File]) -> bool {
        if !self.may_be_stub {
            return false;
        }

        let name = self.finding.path.rsplit('/').next().unwrap_or_default();
        let stem = name.split('.').next().unwrap_or_default();
        let mentions = |file: File| lectern_base::encoding::decode(&file.content).text.contains(stem);
        task.contains(name) || tests.iter().flat_map(File::unpacked).any(mentions)
    }
}

/// The objections to an upload that nobody has settled yet.
#[derive(Debug, Default)]
#[must_use]
pub struct Review(Vec<Objection>);

impl Review {
    pub(super) fn new(objections: Vec<Objection>) -> Self {
        Self(objections)
    }

    pub fn objections(&self) -> &[Objection] {
        &self.0
    }

    /// Drops the objections that the instructor has overruled.
    pub fn accept(&mut self, is_accepted: impl Fn(&Objection) -> bool) {
        self.0.retain(|objection| !is_accepted(objection));
    }

    /// Accepts build results and an autograder's files. They are harmless where the instructor has put them on purpose.
    pub fn accept_harmless(&mut self) {
        self.accept(|objection| !objection.finding.kind.is_secret());
    }

    /// Settles objections by keeping their files from students, which the caller must do. Returns one for each file.
    #[must_use]
    pub fn withhold(&mut self, is_withheld: impl Fn(&Objection) -> bool) -> Vec<Objection> {
        let mut withheld: Vec<Objection> = self.0.extract_if(.., |objection| is_withheld(objection)).collect();
        withheld.dedup_by(|a, b| a.file == b.file);

        let files: BTreeSet<&String> = withheld.iter().map(|objection| &objection.file).collect();
        self.0.retain(|objection| !files.contains(&objection.file));
        withheld
    }

    /// Fails if an objection is left. `remedy` says how to settle the first one.
    pub fn pass(self, remedy: impl FnOnce(&Objection) -> String) -> Result<Pass> {
        let Some(first) = self.0.first() else { return Ok(Pass(())) };
        let message = format!("students must not get {}. {}", describe(&self.0), remedy(first));
        Err(Error::local_file(text::clean(&message)))
    }
}

/// Lists files with their reasons, as in `a.py, b.py (it has solution markers); .env (it may hold passwords)`.
pub fn describe(objections: &[Objection]) -> String {
    let mut by_reason: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for Objection { finding, .. } in objections {
        by_reason.entry(&finding.reason).or_default().push(finding.path.clone());
    }

    let groups = by_reason.into_iter().map(|(reason, paths)| format!("{} ({reason})", join_names(paths.into_iter())));
    text::clean(&groups.collect::<Vec<_>>().join("; "))
}
