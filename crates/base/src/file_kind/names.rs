//! Guesses from a file's path whether it is a test or a solution.

use crate::file_kind::{Kind, Place, extension, file_name, folders, is_leftover};

/// The files at the top of a project that are for an autograder.
const GRADER_FILES: [&str; 12] = [
    "autograde-Makefile",
    "autograde.tar",
    "autograder.zip",
    "autograding.json",
    "classroom.yml",
    "hints.toml",
    "lectern-tests.json",
    "points.toml",
    "run_autograder",
    "setup.sh",
    "test-files.txt",
    "visibility.toml",
];
const GRADER_FOLDERS: [&str; 4] = ["autograder", "grader", "grading", "gradescope"];
const STAFF_FOLDERS: [&str; 2] = ["instructor", "instructors"];
/// A test with one of these words in its path is hidden. Elsewhere they are harmless, as in `hidden_layer.py`.
const HIDING_WORDS: [&str; 3] = ["hidden", "private", "secret"];
const TEST_WORDS: [&str; 5] = ["test", "spec", "check", "grade", "case"];
const TEST_DATA_WORDS: [&str; 3] = ["input", "output", "expected"];
const SOLUTION_WORDS: [&str; 5] = ["sol", "soln", "solved", "answerkey", "refsol"];
/// These folders hold a solution in a project. Among the materials, they hold examples and manuals.
const SOLVED_FOLDERS: [&str; 3] = ["key", "ref", "reference"];
/// These mark a solution only in the name of a project's folder, as in `completed_exercises`.
const SOLVED_FOLDER_WORDS: [&str; 2] = ["completed", "finished"];
/// These suggest answers beside a number or one of the [`WORK_WORDS`], but not in `primary_key.md`.
const ANSWER_WORDS: [&str; 3] = ["answer", "instructor", "key"];
const WORK_WORDS: [&str; 12] = [
    "assignment",
    "exam",
    "exercise",
    "final",
    "homework",
    "hw",
    "lab",
    "midterm",
    "problem",
    "project",
    "quiz",
    "worksheet",
];
/// An exam with one of these words in its name is for students.
const PRACTICE_WORDS: [&str; 6] = ["mock", "old", "past", "practice", "review", "sample"];
const TERM_WORDS: [&str; 5] = ["autumn", "fall", "spring", "summer", "winter"];
const DOCUMENT_EXTENSIONS: [&str; 7] = ["docx", "html", "md", "pdf", "rst", "tex", "txt"];

/// Guesses the kind of a file that isn't junk.
pub(crate) fn kind(path: &str, place: Place) -> Kind {
    let lower = path.to_lowercase();
    let is_solution = if place == Place::Project { names_solution(path) } else { has_solution_word(path) };
    if is_solution {
        // The tests compare with a file such as `test_cases/q1.solution`.
        let is_expected_output = is_data(path) && folders(path).any(has_test_word);
        return if is_expected_output { Kind::HiddenTest } else { Kind::Solution };
    }
    if is_hidden_test(&lower) {
        return Kind::HiddenTest;
    }

    let is_of_grader = folders(&lower).any(|folder| GRADER_FOLDERS.contains(&folder));
    match place {
        Place::Materials if is_of_grader || is_for_staff_only(path) => Kind::Doubtful,
        Place::Project if is_of_grader || is_grader_file(path) || is_in_staff_tools(path) => Kind::Grader,
        _ if is_answered_copy(file_name(path)) => Kind::Doubtful,
        _ if has_test_word(path) => Kind::Test,
        _ => Kind::ForStudents,
    }
}

/// Returns true for a file at the top of a project that is for an autograder.
pub fn is_grader_file(path: &str) -> bool {
    GRADER_FILES.contains(&path)
}

fn is_in_staff_tools(path: &str) -> bool {
    folders(path).any(|folder| folder == ".github" || folder.eq_ignore_ascii_case("staff"))
}

fn is_hidden_test(lower: &str) -> bool {
    let is_for_tests = has_test_word(lower) || TEST_DATA_WORDS.iter().any(|word| lower.contains(word));
    let is_hidden = HIDING_WORDS.iter().any(|word| lower.contains(word));
    let is_staff_folder = |folder| STAFF_FOLDERS.contains(&folder) || HIDING_WORDS.contains(&folder);
    (is_for_tests && is_hidden) || folders(lower).any(is_staff_folder)
}

/// Returns true for names such as `lab1_key.py` and `MidtermAnswers.pdf`.
fn is_answered_copy(name: &str) -> bool {
    let stem = stem(name);
    let words = words(stem);
    let Some(last) = words.last() else { return false };

    let is_marked = ANSWER_WORDS.contains(&last.as_str()) || words[0] == "answer";
    // Test data has names such as `answer1.txt` and `key2.bin`.
    let is_numbered = words.len() > 1 && stem.contains(|letter: char| letter.is_ascii_digit());
    is_marked && (is_numbered || words.iter().any(|word| WORK_WORDS.contains(&word.as_str())))
}

/// Returns true for a material such as `answers.md`, `instructor-notes.md`, `grades.csv` or `exams/2027.pdf`.
fn is_for_staff_only(path: &str) -> bool {
    let stem = stem(file_name(path));
    let words = words(stem);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let is_named = match words[..] {
        ["answer" | "hidden" | "private" | "secret"] | ["instructor", _, ..] => true,
        [.., "grade"] => matches!(extension(path).as_str(), "csv" | "xlsx"),
        _ => false,
    };

    // A page called `exams.md` tells students about them.
    let is_exam = !stem.eq_ignore_ascii_case("exams") && names_exam(stem);
    let is_practice = self::words(path).iter().any(|word| PRACTICE_WORDS.contains(&word.as_str()));
    is_named || ((is_exam || folders(path).any(names_exam)) && !is_practice)
}

fn names_exam(name: &str) -> bool {
    let mut words = words(name);
    // Such words name a version or a term, as in `exam1_v2` and `midterm-fa26`.
    words.retain(|word| word.len() > 2 && !TERM_WORDS.contains(&word.as_str()));
    words == ["final"] || words.last().is_some_and(|last| matches!(last.as_str(), "exam" | "midterm"))
}

fn stem(name: &str) -> &str {
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Splits a name into words, in lower case and without a plural's `s`. A capital after a small letter starts a word.
fn words(name: &str) -> Vec<String> {
    let letters: Vec<char> = name.chars().collect();
    let runs =
        letters.chunk_by(|a, b| a.is_alphabetic() && b.is_alphabetic() && !(a.is_lowercase() && b.is_uppercase()));
    let words = runs.filter(|run| run[0].is_alphabetic()).map(|run| String::from_iter(run).to_lowercase());
    words.map(|word| word.strip_suffix('s').unwrap_or(&word).to_owned()).collect()
}

fn has_solution_word(path: &str) -> bool {
    // Solidity's files end in `.sol`.
    let words = words(path.strip_suffix(".sol").unwrap_or(path));
    let is_solution_word = |word: &String| {
        SOLUTION_WORDS.contains(&word.as_str()) || (word.contains("solution") && !word.contains("resolution"))
    };
    let is_in_answers = folders(path).any(|folder| matches!(folder.to_lowercase().as_str(), "answer" | "answers"));

    is_in_answers || words.iter().any(is_solution_word) || words.windows(2).any(|pair| pair == ["answer", "key"])
}

/// Returns true if the name of a project's file, or of a folder above it, says that it is a solution.
pub fn names_solution(path: &str) -> bool {
    let is_solved = |folder: &str| {
        let has_word = words(folder).iter().any(|word| SOLVED_FOLDER_WORDS.contains(&word.as_str()));
        has_word || SOLVED_FOLDERS.contains(&folder.to_lowercase().as_str()) || is_solved_folder(folder)
    };
    has_solution_word(path) || folders(path).any(is_solved)
}

/// Returns true for the folders that certainly hold a solution. Only they are taken out of an assignment's tests,
/// because tests may need a folder such as `reference`, and a wrong guess there would change grades.
pub fn is_solved_folder(name: &str) -> bool {
    matches!(name, "solution" | "solutions" | ".meta")
}

/// Returns true if a file is below a folder such as `solutions` or `ref`.
pub fn is_in_solutions(path: &str) -> bool {
    path.rsplit_once('/').is_some_and(|(folder, _)| names_solution(&format!("{folder}/x")))
}

/// Returns true if a file that is named like a solution may be one that students fill in, such as `Solution.java`.
/// `paths` are those of all files in its project.
pub fn may_be_stub(path: &str, paths: &[&str]) -> bool {
    let is_own_stub = |other: &&str| !names_solution(other) && bare_name(other) == bare_name(path);
    names_solution(path)
        && !is_in_solutions(path)
        && !is_leftover(path)
        && !DOCUMENT_EXTENSIONS.contains(&extension(path).as_str())
        && !paths.iter().any(is_own_stub)
}

/// Returns a name without the words that mark a solution, and without separators: `hw1` for `HW_1-solution`.
pub fn bare_name(name: &str) -> String {
    let words = name.split(['_', '-', '.', ' ']).filter(|word| !names_solution(&format!("{word}/x")));
    words.collect::<String>().to_lowercase()
}

/// Returns true if a name has a word such as "test" or "spec".
pub fn has_test_word(name: &str) -> bool {
    let lower = name.to_lowercase();
    TEST_WORDS.iter().any(|word| lower.contains(word))
}

/// Returns true if a file has the extension of an expected output.
pub fn is_data(path: &str) -> bool {
    ["solution", "sol", "txt", "out", "json", "csv"].contains(&extension(path).as_str())
}
