//! The gate that every upload passes before students can read it.
//!
//! [`Gate::review`] finds the files that students must not get. Each route then withholds them, or accepts those that
//! the instructor has named. Only a [`Review`] with nothing left gives the [`Pass`] that an upload needs.
//!
//! `lectern_base::file_kind` judges a file by itself. The gate adds what the course knows: its hidden tests, and the
//! solutions of its open assignments. The server holds back starter code that passes all tests.

pub mod hidden_tests;
mod review;
mod stored;
#[cfg(test)]
mod tests;
mod upload;

use std::collections::BTreeMap;

use lectern_base::file_kind::{
    Finding, Fingerprint, Kind, Place, examine, is_archive, may_be_stub, needs_content, walk,
};
use lectern_client::{LocalFile, read_regular};
use lectern_frontend::session::Result;
use lectern_frontend::text::{self as text, languages};
use lectern_proto::MAX_FILE_BYTES;
pub use review::{Objection, Pass, Review, describe};
pub use stored::{Closings, section_dates};
pub use upload::{download, is_none, upload, upload_declared};

/// A shorter file can equal a solution by chance.
const MIN_SOLUTION_BYTES: usize = 20;

/// A file for the gate to look at.
#[derive(Clone, Debug)]
pub struct File {
    /// Its path in the upload.
    pub name: String,
    /// Empty if the file's type is such that only its name matters.
    pub content: Vec<u8>,
}

impl File {
    pub fn read_all(files: &[LocalFile]) -> Result<Vec<Self>> {
        let mut read = Vec::new();
        for LocalFile { name, path } in files {
            let content = if needs_content(name) { read_regular(path, MAX_FILE_BYTES)? } else { Vec::new() };
            read.push(Self { name: name.clone(), content });
        }
        Ok(read)
    }

    /// Returns this file, and then those that it has inside.
    fn unpacked(&self) -> Vec<Self> {
        let mut files = Vec::new();
        walk(&self.name, &self.content, &mut |name, content| {
            let content = if is_archive(name) { Vec::new() } else { content.to_vec() };
            files.push(Self { name: name.into(), content });
        });
        files
    }

    /// Returns the files of an archive by their paths in it, so that a name such as `tests.zip` says nothing about them.
    /// Any other file is returned as it is.
    fn contents(&self) -> Vec<Self> {
        let prefix = format!("{}/", self.name);
        let mut files = self.unpacked();
        for file in &mut files {
            file.name = file.name.strip_prefix(&prefix).unwrap_or(&file.name).to_owned();
        }
        files
    }

    /// Returns a digest that doesn't depend on the line ends.
    fn digest(&self) -> [u8; 32] {
        let content: Vec<u8> = self.content.iter().copied().filter(|byte| *byte != b'\r').collect();
        blake3::hash(content.trim_ascii()).into()
    }

    fn base_name(&self) -> &str {
        self.name.rsplit('/').next().unwrap_or_default()
    }
}

fn is_program(name: &str) -> bool {
    languages::is_code(name) || name.to_lowercase().ends_with(".ipynb")
}

/// Where and when students would get an upload.
#[derive(Clone, Copy, Debug)]
pub struct Destination<'a> {
    /// The assignment that the files belong to, or `None` for a material. Its own solution isn't looked for, because
    /// starter code has much of it.
    pub assignment: Option<&'a str>,
    /// When they become readable, or `None` for at once.
    pub from_ms: Option<i64>,
}

/// One file of an assignment's solution.
struct Solution {
    assignment: String,
    closes_at_ms: i64,
    digest: [u8; 32],
    /// What the file has beyond its starter code.
    work: Fingerprint,
}

/// What a course must keep from its students.
#[derive(Default)]
pub struct Gate {
    solutions: Vec<Solution>,
    /// The assignment of each file with hidden tests, by the file's digest.
    hidden: BTreeMap<[u8; 32], String>,
}

impl Gate {
    /// Adds the solution of an assignment that is open until `closes_at_ms`. Students have the `given` files anyway.
    pub fn add_solution(&mut self, assignment: &str, closes_at_ms: i64, solved: &[File], given: &[File]) {
        let given: Vec<File> = given.iter().flat_map(File::unpacked).collect();
        for file in solved.iter().filter(|file| is_program(&file.name) && file.content.len() >= MIN_SOLUTION_BYTES) {
            let digest = file.digest();
            let stubs: Vec<&File> = given.iter().filter(|stub| stub.base_name() == file.base_name()).collect();
            if stubs.iter().any(|stub| stub.digest() == digest) {
                continue;
            }

            let mut work = Fingerprint::of(&file.content);
            for stub in stubs {
                work.subtract(&Fingerprint::of(&stub.content));
            }
            self.solutions.push(Solution { assignment: assignment.into(), closes_at_ms, digest, work });
        }
    }

    /// Adds an assignment's graded tests, so that no copy of a hidden one passes.
    pub fn add_tests(&mut self, assignment: &str, tests: &[File]) -> Result<()> {
        let tests: Vec<File> = tests.iter().flat_map(File::contents).collect();
        let hidden = hidden_tests::find(&tests)?;
        for file in tests.iter().filter(|file| hidden.contains_key(&file.name)) {
            self.hidden.insert(file.digest(), assignment.into());
        }
        Ok(())
    }

    /// Returns true if any of the added tests are hidden.
    pub fn has_hidden_tests(&self) -> bool {
        !self.hidden.is_empty()
    }

    /// Finds what students must not get among `files`, and inside them.
    pub fn review(&self, files: &[File], to: Destination<'_>) -> Result<Review> {
        let mut outer_names = Vec::new();
        let mut unpacked = Vec::new();
        for file in files {
            unpacked.extend(file.unpacked());
            outer_names.resize(unpacked.len(), &file.name);
        }

        let place = if to.assignment.is_some() { Place::Project } else { Place::Materials };
        let hidden = hidden_tests::find(&unpacked)?;
        let names: Vec<&str> = unpacked.iter().map(|file| file.name.as_str()).collect();
        let mut objections = Vec::new();
        for (file, outer_name) in unpacked.iter().zip(outer_names) {
            let evidence = match hidden.get(&file.name) {
                Some(reason) => Some(Finding::new(&file.name, Kind::HiddenTest, reason)),
                None => self.recognise(file, to),
            };
            let Some(finding) = evidence.or_else(|| examine(&file.name, &file.content, place)) else { continue };

            // Nothing can be left out of an archive, so only its secrets count.
            if finding.kind.is_secret() || file.name == *outer_name {
                let may_be_stub = finding.is_by_name && may_be_stub(&file.name, &names);
                objections.push(Objection { file: outer_name.clone(), finding, may_be_stub });
            }
        }
        objections.dedup();
        Ok(Review::new(objections))
    }

    /// Recognises a copy of a hidden test, or of another assignment's solution.
    fn recognise(&self, file: &File, to: Destination<'_>) -> Option<Finding> {
        if file.content.is_empty() || (self.hidden.is_empty() && self.solutions.is_empty()) {
            return None;
        }
        let digest = file.digest();
        if let Some(assignment) = self.hidden.get(&digest) {
            return Some(Finding::new(&file.name, Kind::HiddenTest, format!("it has hidden tests of {assignment}")));
        }

        let from_ms = to.from_ms.unwrap_or_default().max(text::now_ms());
        let is_secret = |it: &&Solution| it.closes_at_ms > from_ms && Some(it.assignment.as_str()) != to.assignment;
        let secrets: Vec<&Solution> = self.solutions.iter().filter(is_secret).collect();
        if secrets.is_empty() {
            return None;
        }

        let fingerprint = Fingerprint::of(&file.content);
        let solution = secrets.into_iter().find(|it| it.digest == digest || it.work.is_copied_in(&fingerprint))?;
        let reason = format!("it has the solution of {}, which is still open", solution.assignment);
        Some(Finding::new(&file.name, Kind::Solution, reason))
    }
}
