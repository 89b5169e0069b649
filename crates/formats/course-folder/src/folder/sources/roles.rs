//! Tells from the name of a source's file who may get it. A wrong guess keeps a file back, and `withhold` corrects it.

use crate::folder::{extension, file_name};

/// The files at the top of a source that are for an autograder.
pub(super) const GRADER_FILES: [&str; 11] = [
    "autograde-Makefile",
    "autograde.tar",
    "autograder.zip",
    "autograding.json",
    "classroom.yml",
    "hints.toml",
    "lectern-tests.json",
    "run_autograder",
    "setup.sh",
    "test-files.txt",
    "visibility.toml",
];
const STAFF_DIRECTORIES: [&str; 8] =
    [".github", "autograder", "grader", "grading", "gradescope", "instructor", "instructors", "staff"];
/// A test with one of these words in its path is hidden. Elsewhere they are harmless, as in `hidden_layer.py`.
const HIDING_WORDS: [&str; 3] = ["hidden", "private", "secret"];
const TEST_WORDS: [&str; 5] = ["test", "spec", "check", "grade", "case"];
const TEST_DATA_WORDS: [&str; 3] = ["input", "output", "expected"];
const SOLUTION_WORDS: [&str; 5] = ["sol", "soln", "solved", "answerkey", "refsol"];
const SOLUTION_DIRECTORIES: [&str; 6] = [".meta", "answer", "answers", "key", "ref", "reference"];
/// These mark a solution only in a directory's name, as in `completed_exercises`.
const SOLVED_DIRECTORY_WORDS: [&str; 2] = ["completed", "finished"];
const DOCUMENT_EXTENSIONS: [&str; 7] = ["docx", "html", "md", "pdf", "rst", "tex", "txt"];
const BUILT_DIRECTORIES: [&str; 12] = [
    ".gradle",
    ".idea",
    ".mypy_cache",
    ".pytest_cache",
    ".stack-work",
    ".venv",
    "CMakeFiles",
    "_build",
    "cmake-build-debug",
    "dist-newstyle",
    "node_modules",
    "venv",
];
/// These names hold a build only at the top. Deeper down, they may be packages.
const TOP_BUILT_DIRECTORIES: [&str; 4] = ["build", "dist", "obj", "target"];
const LEFTOVER_EXTENSIONS: [&str; 12] =
    ["bak", "class", "cmi", "cmo", "cmx", "exe", "gcda", "gcno", "o", "orig", "pyc", "rej"];

/// Who gets a file of a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::folder) enum Role {
    /// Students and the tests.
    Starter,
    /// Only the tests.
    Withheld,
    /// Nobody. Students' code runs beside the tests, so a solution must not be among those either.
    LeftOut,
}

impl Role {
    /// Returns the role of a file that an entry of `withhold` names.
    pub fn stated(is_withheld: bool) -> Self {
        if is_withheld { Self::Withheld } else { Self::Starter }
    }

    /// Guesses the role of the file at `name` in a source.
    pub fn of(name: &str) -> Self {
        if is_leftover(name) {
            return Self::LeftOut;
        }
        if names_solution(name) {
            return if is_expected_output(name) { Self::Withheld } else { Self::LeftOut };
        }
        if is_for_staff(name) { Self::Withheld } else { Self::Starter }
    }
}

fn directories(path: &str) -> impl Iterator<Item = &str> {
    path.rsplit('/').skip(1)
}

pub(in crate::folder) fn has_test_word(text: &str) -> bool {
    let lower = text.to_lowercase();
    TEST_WORDS.iter().any(|word| lower.contains(word))
}

/// Returns true for a file such as `test_cases/q1.solution`, which the tests compare with.
fn is_expected_output(name: &str) -> bool {
    is_data(name) && directories(name).any(has_test_word)
}

/// Returns true if a file has the extension of an expected output.
pub(in crate::folder) fn is_data(name: &str) -> bool {
    ["solution", "sol", "txt", "out", "json", "csv"].contains(&extension(name).as_str())
}

fn is_for_staff(name: &str) -> bool {
    let lower = name.to_lowercase();
    let is_staff_directory =
        |directory: &str| STAFF_DIRECTORIES.contains(&directory) || HIDING_WORDS.contains(&directory);
    let is_for_tests = has_test_word(name) || TEST_DATA_WORDS.iter().any(|word| lower.contains(word));
    let is_hidden_test = is_for_tests && HIDING_WORDS.iter().any(|word| lower.contains(word));
    GRADER_FILES.contains(&name) || directories(&lower).any(is_staff_directory) || is_hidden_test
}

/// Returns true if the name of a file, or of a directory above it, says that it is a solution.
pub fn names_solution(path: &str) -> bool {
    let lower = path.to_lowercase().replace("answer_key", "answerkey").replace("answer-key", "answerkey");
    // Solidity's files end in `.sol`.
    let lower = lower.strip_suffix(".sol").unwrap_or(&lower);

    let is_solution_word = |word: &str| {
        let word = word.strip_suffix('s').unwrap_or(word);
        SOLUTION_WORDS.contains(&word) || (word.contains("solution") && !word.contains("resolution"))
    };
    let is_solved_directory = |directory: &str| {
        SOLUTION_DIRECTORIES.contains(&directory) || words(directory).any(|word| SOLVED_DIRECTORY_WORDS.contains(&word))
    };
    directories(lower).any(is_solved_directory) || words(lower).any(is_solution_word)
}

fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|letter: char| !letter.is_alphabetic())
}

/// Returns true if a file is below a directory such as `solutions` or `ref`.
pub(in crate::folder) fn is_in_solutions(path: &str) -> bool {
    path.rsplit_once('/').is_some_and(|(directory, _)| names_solution(&format!("{directory}/x")))
}

/// Returns true if a file that is named like a solution may be one that students fill in, such as `Solution.java`.
/// `names` are those of all files in its source.
pub(in crate::folder) fn may_be_stub(name: &str, names: &[&str]) -> bool {
    let is_own_stub = |other: &&str| !names_solution(other) && bare_name(other) == bare_name(name);
    names_solution(name)
        && !is_in_solutions(name)
        && !is_leftover(name)
        && !DOCUMENT_EXTENSIONS.contains(&extension(name).as_str())
        && !names.iter().any(is_own_stub)
}

/// Returns a name without the words that mark a solution, and without separators: `hw1` for `HW_1-solution`.
pub fn bare_name(name: &str) -> String {
    let words = name.split(['_', '-', '.', ' ']).filter(|word| !names_solution(&format!("{word}/x")));
    words.collect::<String>().to_lowercase()
}

/// Returns true for what a build, a package manager or an editor leaves in a project. It may hold the solution.
pub fn is_leftover(name: &str) -> bool {
    let is_top_built = name.split_once('/').is_some_and(|(top, _)| TOP_BUILT_DIRECTORIES.contains(&top));
    let is_autosave = file_name(name).starts_with('#') && name.ends_with('#');

    is_top_built
        || is_autosave
        || file_name(name) == ".env"
        || directories(name).any(|directory| BUILT_DIRECTORIES.contains(&directory))
        || LEFTOVER_EXTENSIONS.contains(&extension(name).as_str())
}

/// Returns true if a file is a program or a library in the formats of Linux or macOS.
pub(in crate::folder) fn is_compiled(content: &[u8]) -> bool {
    const MAGIC_NUMBERS: [&[u8]; 4] = [b"\x7fELF", b"!<arch>\n", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe"];
    MAGIC_NUMBERS.iter().any(|magic| content.starts_with(magic))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_decide_who_gets_a_file() {
        let starter =
            "src/list.c tests/test_list.py hidden_layer.py resolution.py Token.sol src/target/a.py answers.txt";
        let withheld = "test/secret/a.ml tests/HiddenTest.java run_autograder .github/x.yml cases/q1.solution";
        let left_out = "list_sol.py SOLUTIONS.md ref/a.c tests/solution.py ListSolution.java target/a a.o #a.ml# .env";

        for (names, role) in [(starter, Role::Starter), (withheld, Role::Withheld), (left_out, Role::LeftOut)] {
            for name in names.split(' ') {
                assert_eq!(Role::of(name), role, "{name}");
            }
        }
    }
}
