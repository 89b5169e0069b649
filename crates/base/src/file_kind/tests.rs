use std::io::{Cursor, Write as _};

use proptest::prelude::*;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::*;

const MASTER: &[u8] = b"### BEGIN SOLUTION\nreturn 1\n### END SOLUTION";
const STARTER: &str = "def mean(values):\n    pass\n\ndef spread(values):\n    pass\n";
const SOLVED: &str = "def mean(values):\n    total = 0\n    for value in values:\n        total += value\n    \
                      return total / len(values)\n\ndef spread(values):\n    middle = mean(values)\n    \
                      squares = [(value - middle) ** 2 for value in values]\n    return mean(squares) ** 0.5\n";

fn assert_kinds(place: Place, expected: &[(Kind, &str)]) {
    for (kind, paths) in expected {
        for path in paths.split_whitespace() {
            assert_eq!(Kind::of_name(path, place), *kind, "{path}");
        }
    }
}

#[test]
fn names_in_a_project() {
    assert_kinds(
        Place::Project,
        &[
            (Kind::ForStudents, "src/list.c hidden_layer.py resolution.py Token.sol src/target/a.py .env.example"),
            (Kind::ForStudents, "answers.txt answer1.txt primary_key.sql Key.java final.py .vscode/launch.json"),
            (Kind::Test, "tests/test_list.py list.spec.js"),
            (Kind::HiddenTest, "test/secret/a.ml tests/HiddenTest.java cases/q1.solution instructor/a.py"),
            (Kind::Grader, "run_autograder visibility.toml .github/x.yml grading/a.py"),
            (Kind::Solution, "list_sol.py SOLUTIONS.md ref/a.c tests/solution.py ListSolution.java AnswerKey.pdf"),
            (Kind::Doubtful, "lab1_answers.py lab1_key.py lab1_instructor.py MidtermAnswers.pdf answers-lab1.txt"),
            (Kind::Junk, "target/a a.o #a.ml# web/node_modules/a/solution.js .a.py.swp __pycache__/a.pyc"),
            (Kind::Password, ".env api/.env.local build/id_rsa"),
        ],
    );
}

#[test]
fn names_among_materials() {
    assert_kinds(
        Place::Materials,
        &[
            (Kind::ForStudents, "reference/git.md staff/ada.md instructors.md grading.md exams.md setup.sh"),
            (Kind::ForStudents, "final-project.md midterm_review.md practice-exam.pdf public-key-crypto.pdf"),
            (Kind::ForStudents, "week3/key-value-stores.md private_methods.md exams/past/2019.pdf"),
            (Kind::Solution, "week1/solution2.py hw1-soln.pdf build/solutions.pdf answers/hw1.pdf"),
            (Kind::Doubtful, "answers.md hw1_key.pdf instructor-notes.md grades.csv exam1.pdf final.tex"),
            (Kind::Doubtful, "cs101_midterm_fall2026.pdf exams/a.pdf autograder/run.py"),
            (Kind::HiddenTest, "private/notes.md"),
        ],
    );
}

#[test]
fn content_outweighs_a_harmless_name() {
    let kind = |path, content, place| examine(path, content, place).map(|finding| finding.kind);
    let commented = b"What is 6 * 7?\n<!-- Answer: 42 -->";

    assert_eq!(kind("a.py", MASTER, Place::Project), Some(Kind::Solution));
    assert_eq!(kind("a.pem", b"-----BEGIN EC PRIVATE KEY-----\r\n", Place::Project), Some(Kind::Password));
    assert_eq!(kind("a.pem", b"-----BEGIN CERTIFICATE-----\n", Place::Project), None);
    assert_eq!(kind("a", b"\x7fELF", Place::Project), Some(Kind::Junk));
    assert_eq!(kind("a.md", commented, Place::Project), Some(Kind::Doubtful));
    assert_eq!(kind("a.md", commented, Place::Materials), None);
    assert_eq!(kind("a.md", b"<!-- your answer here --><!-- Answer: -->", Place::Project), None);
}

fn zip_of(name: &str, content: &[u8]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    zip.start_file(name, SimpleFileOptions::default()).unwrap();
    zip.write_all(content).unwrap();
    zip.finish().unwrap().into_inner()
}

fn tar_gz_of(name: &str, content: &[u8]) -> Vec<u8> {
    let mut tar = tar::Builder::new(flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast()));
    let mut header = tar::Header::new_gnu();
    header.set_size(content.len() as u64);
    tar.append_data(&mut header, name, content).unwrap();
    tar.into_inner().unwrap().finish().unwrap()
}

#[test]
fn finds_secrets_inside_archives() {
    let found = |path, content: &[u8]| find_secret(path, content, Place::Project).map(|finding| finding.path);
    let nested = zip_of("src\\lab.tgz", &tar_gz_of("a.py", MASTER));

    assert_eq!(found("lab.ZIP", &nested).unwrap(), "lab.ZIP/src/lab.tgz/a.py");
    assert_eq!(found("lab.zip", &zip_of("solution.pdf", b"")).unwrap(), "lab.zip/solution.pdf");
    assert_eq!(found("lab.zip", &zip_of("lab/.git/HEAD", b"")).unwrap(), "lab.zip/lab/.git");
    assert_eq!(found("lab.zip", &zip_of("__MACOSX/._solution.py", b"")), None);
    assert_eq!(found("lab.zip", &zip_of("a.py", b"pass")), None);
}

#[test]
fn fingerprint_finds_an_edited_copy() {
    let mut work = Fingerprint::of(SOLVED.as_bytes());
    work.subtract(&Fingerprint::of(STARTER.as_bytes()));
    let is_copy = |text: &str| work.is_copied_in(&Fingerprint::of(text.as_bytes()));

    assert!(is_copy(&SOLVED.replace('\n', "\r\n# A comment.\r\n").replace("    ", "\t")));
    assert!(is_copy(&format!("Last week we wrote:\n```python\n{}```", SOLVED.replace("middle", "centre"))));
    assert!(is_copy(&format!("{:?}", SOLVED.split_inclusive('\n').collect::<Vec<_>>())), "a notebook");
    assert!(!is_copy(STARTER));
    assert!(!is_copy(
        "def add(values):\n    total = 0\n    for value in values:\n        total += value\n    return total"
    ));
}

proptest! {
    #[test]
    fn damaged_archive_keeps_its_own_name(name in "\\PC{0,12}", at in 0..400_usize, byte: u8) {
        for (path, mut content) in [("solution.zip", zip_of(&name, MASTER)), ("solution.tgz", tar_gz_of("a", MASTER))] {
            let at = at % content.len();
            content[at] = byte;
            prop_assert_eq!(find_secret(path, &content, Place::Materials).unwrap().path, path);
        }
    }

    #[test]
    fn any_name_in_solutions_is_kept_back(name in "\\PC{0,20}") {
        for place in [Place::Materials, Place::Project] {
            let kind = Kind::of_name(&format!("solutions/{name}"), place);
            prop_assert!(kind.reason().is_some(), "{kind:?}");
        }
    }
}
