//! Decides whether an assignment's tests are safe from the programs that they test.
//!
//! Tests count as protected only if the sandbox enforces it: none of their files is in the sandbox, and the runner
//! compares the output outside it. A script can be written safely too, but nothing can verify that it was.

/// The files that a runner reads itself, and keeps out of the sandbox of GitHub Classroom's tests.
pub const WITHHELD_FILES: [&str; 8] = [
    "autograding.json",
    "classroom.yml",
    ".github/classroom/autograding.json",
    ".github/workflows/classroom.yml",
    "hints.toml",
    crate::bundle::weights::POINTS_FILE,
    "visibility.toml",
    crate::bundle::test_files::LIST_FILE,
];
/// The empty file that GitHub Classroom adds to every repository.
const PLACEHOLDER: &str = ".github/.keep";
/// A stored trial run has this note if its bundle merely mentioned `lectern-check`.
const UNVERIFIED_NOTE: &str = "Students' code can't read the tests or forge the result.";

/// What decides whether a test has passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Judge {
    /// The runner, which compares the output of every test with a fixed text.
    Runner,
    /// A program in the sandbox, through its report or its exit code.
    Sandbox,
}

/// Whether the sandbox keeps students' code from the answers and the result, or why it doesn't.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Protection {
    /// It does.
    Enforced,
    /// The result comes from the sandbox in which students' code runs.
    SharedSandbox,
    /// This file of the bundle is copied to the submission.
    ReadableFile(String),
    /// `setup.sh` can read the bundle, and whatever it writes is in the sandbox.
    SetupScript,
}

impl Protection {
    /// Returns the protection of a bundle that has the files at `paths`.
    pub fn of(judge: Judge, paths: &[String]) -> Self {
        let others = paths.iter().filter(|path| !WITHHELD_FILES.contains(&path.as_str()) && *path != PLACEHOLDER);
        let (setup, readable): (Vec<&String>, Vec<&String>) = others.partition(|path| *path == "setup.sh");
        match (judge, readable.into_iter().min()) {
            (Judge::Sandbox, _) => Self::SharedSandbox,
            (Judge::Runner, Some(path)) => Self::ReadableFile(path.clone()),
            (Judge::Runner, None) if setup.is_empty() => Self::Enforced,
            (Judge::Runner, None) => Self::SetupScript,
        }
    }

    /// Returns true if the tests are protected.
    pub fn is_enforced(&self) -> bool {
        *self == Self::Enforced
    }

    /// Describes the protection to an instructor.
    pub fn describe(&self) -> String {
        let risk = match self {
            Self::Enforced => return "Protected: the expected output and the result stay outside the sandbox.".into(),
            Self::SharedSandbox => "shares a sandbox with these tests, and could forge the result".into(),
            Self::ReadableFile(path) => {
                format!("can read and change the tests' files, such as {}", crate::text::clean(path))
            }
            Self::SetupScript => "can read and change whatever setup.sh installs".into(),
        };
        format!("Not protected: students' code {risk}. See \"Writing tests\" in the manual.")
    }
}

/// Returns the note of a stored trial run, unless it is a claim of protection that its runner didn't verify.
pub fn correct_note(note: &str) -> &str {
    if note == UNVERIFIED_NOTE {
        "These tests may not be protected. To find out, run `lectern-runner try` of version 0.4 or later."
    } else {
        note
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_output_tests_without_files_are_protected() {
        let with = |judge, path: &str| Protection::of(judge, &["autograding.json".into(), path.into()]);
        assert_eq!(with(Judge::Runner, "hints.toml"), Protection::Enforced);
        assert_eq!(with(Judge::Sandbox, "hints.toml"), Protection::SharedSandbox);
        assert_eq!(with(Judge::Runner, "setup.sh"), Protection::SetupScript);
        assert_eq!(with(Judge::Runner, ".github/answers"), Protection::ReadableFile(".github/answers".into()));
    }

    #[test]
    fn withdraws_only_unverified_claim() {
        assert!(correct_note(UNVERIFIED_NOTE).contains("may not be protected"));
        let verified = Protection::Enforced.describe();
        assert_eq!(correct_note(&verified), verified);
    }
}
