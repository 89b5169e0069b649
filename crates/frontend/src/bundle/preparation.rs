//! Finds the files that determine which dependencies a checker (an assignment's automatic tests) installs before it
//! runs. Also zips the instructor's samples: the solution and the starter code.
//!
//! The files are chosen by a heuristic. A wrong guess is safe: it never gives an unapproved file access to the network,
//! and runners detect the mistake.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{Read, Seek};
use std::path::Path;

use lectern_base::file_kind::Junk;
use lectern_client::LocalFile;
use zip::ZipArchive;

use crate::bundle::archive::{Built, Zip};
use crate::bundle::plan::{PLAN_FILE, TestPlan, is_runner_guard};
use crate::bundle::project::{self, Project};
use crate::files::zip_file::decode_entry_name;
use crate::session::{Error, Result};

/// The maximum number of bytes to read from one file in a zip archive.
const MAX_TEXT_BYTES: u64 = 1 << 20;
/// The maximum total number of bytes to read from the files in a zip archive.
const MAX_TOTAL_BYTES: u64 = 256 << 20;
/// The names of package manifests. pip's requirements files have no fixed name, so they are matched separately.
const MANIFESTS: [&str; 10] = [
    "package.json",
    "package-lock.json",
    "pom.xml",
    "build.gradle",
    "build.gradle.kts",
    "gradle-wrapper.properties",
    "Cargo.toml",
    "Cargo.lock",
    "pyproject.toml",
    "setup.py",
];
/// The other files that decide what a project's recipe downloads. The digests of stored tests don't cover them.
const PROJECT_MANIFESTS: [&str; 5] = ["go.sum", "go.work", ".npmrc", "config.toml", "build.rs"];
/// The files that start the tests.
const ENTRY_POINTS: [&str; 5] =
    ["run_autograder", "autograde-Makefile", "Makefile", "autograding.json", "classroom.yml"];

/// A file in a zip file.
#[derive(Debug)]
pub struct Entry {
    /// The file's path.
    pub name: String,
    /// The file's size in bytes.
    pub size: u64,
    /// The start of the file's content. Only filled in for scripts and package manifests.
    pub text: String,
}

impl Entry {
    fn file_name(&self) -> &str {
        self.name.rsplit('/').next().unwrap_or_default()
    }

    fn is_manifest(&self) -> bool {
        MANIFESTS.contains(&self.file_name()) || self.file_name().contains("requirements")
    }

    fn is_project_manifest(&self) -> bool {
        PROJECT_MANIFESTS.contains(&self.file_name()) || project::is_read_by_recipes(&self.name)
    }

    fn is_script(&self) -> bool {
        Path::new(&self.name).extension().is_some_and(|end| end == "sh") || ENTRY_POINTS.contains(&self.file_name())
    }

    /// Returns true if a person who reviews the tests should read this file. That applies to scripts, package
    /// manifests and the instructor's commands, but not to lock files.
    pub fn is_for_review(&self) -> bool {
        let is_lock = project::names::is_lock_file(&self.name);
        let has_commands = self.file_name() == PLAN_FILE && !self.text.is_empty();
        (self.is_script() || self.is_manifest() || self.is_project_manifest() || has_commands) && !is_lock
    }
}

/// Lists the files in a zip file.
pub fn entries(zip: impl Read + Seek) -> Result<Vec<Entry>> {
    let unreadable = |error: &dyn std::fmt::Display| Error::local_file(format!("the tests can't be read: {error}"));
    let mut archive = ZipArchive::new(zip).map_err(|error| unreadable(&error))?;
    let (mut entries, mut remaining) = (Vec::new(), MAX_TOTAL_BYTES);
    for index in 0..archive.len() {
        let file = archive.by_index(index).map_err(|error| unreadable(&error))?;
        let mut entry = Entry { name: decode_entry_name(file.name_raw()), size: file.size(), text: String::new() };
        if file.is_dir() || Junk::System.matches(&entry.name) || is_runner_guard(&entry.name) {
            continue;
        }
        if entry.is_script() || entry.is_manifest() || entry.is_project_manifest() || entry.file_name() == PLAN_FILE {
            let mut bytes = Vec::new();
            file.take(MAX_TEXT_BYTES.min(remaining)).read_to_end(&mut bytes).map_err(|error| unreadable(&error))?;
            remaining -= bytes.len() as u64;
            entry.text = String::from_utf8_lossy(&bytes).into_owned();
        }
        if entry.file_name() == PLAN_FILE {
            entry.text = commands(&entry.text);
        }
        entries.push(entry);
    }
    Ok(entries)
}

/// Returns the commands of a plan without its long lists. A plan that can't be read is shown whole.
fn commands(text: &str) -> String {
    let Ok(plan) = TestPlan::parse(text) else { return text.to_owned() };
    let named = [("build", plan.build), ("run", plan.run)];
    let lines: Vec<String> = named.into_iter().filter_map(|(name, it)| Some(format!("{name}: {}", it?))).collect();
    lines.join("\n")
}

/// Returns a digest of `setup.sh`, the package manifests, and any install commands in the other scripts. For
/// a `project`, it also covers the recipe's manifests and the instructor's commands.
pub(crate) fn digest(zip: &Path, project: Option<&Project>, installs_requirements: bool) -> Result<Vec<u8>> {
    let entries = entries(File::open(zip).map_err(|error| Error::io(zip, error))?)?;
    let mut parts: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for entry in &entries {
        let is_of_project = project.is_some() && (entry.is_project_manifest() || entry.file_name() == PLAN_FILE);
        let is_whole = is_of_project || entry.is_manifest() || entry.file_name() == "setup.sh";
        let installs = |line: &str| entry.is_script() && line.contains(" install");
        let lines: Vec<&str> = entry.text.lines().filter(|line| is_whole || installs(line)).collect();
        if !lines.is_empty() {
            parts.insert(&entry.name, lines);
        }
    }
    if installs_requirements {
        parts.insert(PLAN_FILE, vec!["requirements"]);
    }
    Ok(blake3::hash(serde_json::json!(parts).to_string().as_bytes()).as_bytes().to_vec())
}

/// A temporary zip file with the instructor's solution and starter code, for the test runners.
#[derive(Debug)]
pub struct Samples(Zip);

impl Samples {
    /// Zips the solution and starter folders. Returns `None` if neither is given.
    pub fn pack(solution: Option<&Path>, starter: Option<&Path>) -> Result<Option<Self>> {
        let named = [("solution/", solution), ("starter/", starter)];
        let folders: Vec<(&str, &Path)> = named.into_iter().filter_map(|(name, path)| Some((name, path?))).collect();
        if let Some((_, other)) = folders.iter().find(|(_, path)| !path.is_dir()) {
            return Err(Error::local_file(format!("{} is not a folder", other.display())));
        }
        if folders.is_empty() {
            return Ok(None);
        }
        let (zip, _) = Zip::pack("work.zip", &folders, Built::Skip)?;
        Ok(Some(Self(zip)))
    }

    /// Refers to samples that are zipped already.
    pub fn existing(zip: &Path) -> Self {
        Self(Zip::existing(zip))
    }

    /// Returns the zip file for uploading.
    pub fn file(&self) -> LocalFile {
        LocalFile::named(&self.0.path, lectern_proto::CHECKER_SAMPLES)
    }

    /// Returns the digest of the setup files in the solution and starter code. Returns an empty vector if neither
    /// contains a package manifest.
    pub fn setup_digest(&self) -> Result<Vec<u8>> {
        let zip = &self.0.path;
        let entries = entries(File::open(zip).map_err(|error| Error::io(zip, error))?)?;
        if entries.iter().any(Entry::is_manifest) { digest(zip, None, false) } else { Ok(Vec::new()) }
    }
}

#[cfg(test)]
mod tests {
    use crate::bundle::Bundle;

    #[test]
    fn setup_digest_ignores_edits_to_tests() {
        let folder = tempfile::tempdir().unwrap();
        let with = |name: &str, text: &str| {
            std::fs::write(folder.path().join(name), text).unwrap();
            Bundle::open(folder.path()).unwrap().setup_digest
        };
        let first = with("run_autograder", "pytest");
        assert_eq!(with("test_a.py", "assert 1"), first);
        assert_eq!(with("run_autograder", "pytest -q"), first);
        let mut seen = vec![first];
        for (name, text) in [("setup.sh", "true"), ("requirements.txt", "six"), ("run_autograder", "pip install x")] {
            let digest = with(name, text);
            assert!(!seen.contains(&digest), "{name}");
            seen.push(digest);
        }
    }
}
