//! Tests folders whose materials have paths.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{HEADER, Memory, memory, open, problems, pull, text, *};
use crate::kinds::Material;
use crate::testing::{applied, file};
use crate::{Base, NEVER};

fn repository(settings: &str, paths: &[&str]) -> Memory {
    let mut files = memory(&[(COURSE_FILE, &format!("{HEADER}{settings}\n"))]);
    files.extend(paths.iter().map(|path| ((*path).into(), format!("content of {path}\n").into())));
    files
}

/// Lists the materials as `MODULE/KEY`.
fn outline(course: &Course) -> String {
    let module = |it: &Material| it.module.map_or("", |number| &course.modules[number - 1].key);
    course.materials.iter().map(|it| format!("{}/{}", module(it), it.slug)).collect::<Vec<_>>().join(" ")
}

fn followed(files: &Memory, live: &Course, base: &Base) -> Course {
    let mut folder = open(files);
    folder.follow(live, base);
    folder.course
}

#[test]
fn directories_give_modules_order_and_keys() {
    let paths = [
        "README.md",
        "n/w10/quiz.pdf",
        "n/w2/quiz.pdf",
        "n/w2/a.md",
        "n/w2/a.py",
        "n/w2/README.md",
        "n/w2/Key/b.md",
        "x.py",
    ];
    let course = open(&repository("content = ['*.md', 'n/*', '!key']", &paths)).course;
    assert_eq!(outline(&course), "/readme w2/w2 w2/a-md w2/a-py w2/w2-quiz w10/w10-quiz");
    assert_eq!(course.materials[5].file.name, "n/w10/quiz.pdf");
}

#[test]
fn content_never_selects_tests_or_people() {
    let paths =
        ["a.md", ".env", "users.csv", "w1/autograding.json", "assignments/old.md", "assignments/hw/solution/x.py"];
    for (content, expected) in [("'**'", "/a"), ("'assignments/*'", "/old")] {
        let mut files = repository(&format!("content = [{content}]\npeople.users = 'users.csv'"), &paths);
        files.insert("assignments/hw/task.md".into(), "+++\ntitle = 'A'\npoints = 1\n+++\n".into());
        assert_eq!(outline(&open(&files).course), expected);
    }
}

#[test]
fn renamed_directory_cannot_lose_its_release_date() {
    let course = format!("{HEADER}content = ['*']\n[[module]]\nkey = 'old'\nrelease = 'never'");
    assert!(problems(&[(COURSE_FILE, &course), ("new/a.md", "")])[0].contains("no directory has the key `old`"));
}

#[test]
fn keys_survive_renames_and_namesakes() {
    let mut files = repository("content = ['*']", &["w1/quiz.pdf", "w1/a.md"]);
    let live = open(&files).course;
    for (old, new) in [("w1/quiz.pdf", "one/quiz.pdf"), ("w1/a.md", "one/b.md")] {
        let content = files.remove(old).unwrap();
        files.insert(new.into(), content);
    }
    files.extend([("two/quiz.pdf".into(), "2".into()), ("two/a.md".into(), "new".into())]);
    let mut live = followed(&files, &live, &applied(&live));
    assert_eq!(outline(&live), "w1/a w1/quiz two/two-a two/two-quiz");

    // An edit in the folder and a deletion on the server change no key.
    let base = applied(&live);
    files.insert("one/b.md".into(), "# Edited".into());
    live.materials.remove(1);
    assert_eq!(outline(&followed(&files, &live, &base)), "w1/a w1/quiz two/two-a two/two-quiz");
}

#[test]
fn materials_stored_without_directories_are_unchanged() {
    let files = repository("", &["materials/w2/a.pdf", "materials/w1/index.md", "materials/w1/z.md"]);
    let mut live = open(&files).course;
    live.materials.iter_mut().for_each(|it| it.file.name = file_name(&it.file.name).into());
    assert_eq!(outline(&live), "/a /w1 /z");
    assert_eq!(followed(&files, &live, &applied(&live)), live);
}

#[test]
fn pull_writes_only_what_paths_do_not_say() {
    let mut files = repository("content = ['*']", &["w1/a.md", "w2/a.md", "w3/a.md"]);
    pull(&mut files, |course| course.modules[1].release_at = Some(NEVER));
    assert_eq!(
        text(&files, COURSE_FILE),
        format!("{HEADER}content = ['*']\n\n[[module]]\nkey = \"w2\"\nrelease = \"never\"\n")
    );
}

fn suggested(paths: &[&str]) -> Vec<String> {
    suggest(&paths.iter().map(ToString::to_string).collect::<Vec<_>>()).content
}

#[test]
fn suggestion_leaves_out_answers_and_machinery() {
    let paths =
        ["README.md", "n/a/x.md", "n/b/examples.md", "n/b/hw1_sol.py", "Solutions/a.md", "_site/a.md", "w1/a.pdf"];
    let expected = ["*.md", "n/*", "w1", "!solution*", "!*{[!e],[!r]e,[a-z]re}solution*", "!hw[0-9]*_sol.py"];
    assert_eq!(suggested(&paths), expected);
}

#[test]
fn suggestion_leaves_out_later_solutions() {
    let first = ["w/examples.md", "w/resolution.md", "w/exam1.md", "w/solution1.py"];
    let content = suggested(&first);
    let later = [first, ["w/exam12.md", "w/solution2.py", "w/hw3_Solution.pdf", "w/solutions/a.md"]].concat();
    let folder = open(&repository(&format!("content = {content:?}"), &later));
    assert_eq!(outline(&folder.course), "w/examples w/resolution");
}

#[test]
fn later_resolution_is_no_solution() {
    let content = suggested(&["w/a.md"]);
    let later = ["w/dns-resolution.md", "w/resolution.md", "w/SquareSolution.java", "w/samplesolution.py"];
    let folder = open(&repository(&format!("content = {content:?}"), &later));
    assert_eq!(outline(&folder.course), "w/dns-resolution w/resolution");
}

fn titles(course: &Course) -> Vec<&str> {
    course.materials.iter().map(|it| &*it.title).collect()
}

fn with_content(files: &[(&str, &str)]) -> Memory {
    let mut all = repository("content = ['*']", &[]);
    all.extend(files.iter().map(|(path, text)| ((*path).into(), (*text).into())));
    all
}

#[test]
fn repeated_titles_become_distinct() {
    let notebook = r###"{"cells": [{"cell_type": "markdown", "source": "# Python"},
                                 {"cell_type": "markdown", "source": "## Loops"}]}"###;
    let files = with_content(&[
        ("a/hw.md", "# Homework\n## Due in March"),
        ("a/l1.md", "# Python\n## Names\n### By Ada"),
        ("a/l2.ipynb", notebook),
        ("a/x/main.py", ""),
        ("a/y/main.py", ""),
        ("b/ex1.md", "# Exercises\nSolve these.\n## Sums"),
        ("b/ex2.md", "# Exercises\nSolve these.\n## Lists"),
        ("b/hw.md", "# Homework\n## Due in May"),
    ]);
    assert_eq!(
        titles(&open(&files).course).join(", "),
        "Homework (a), Names, Loops, main.py (x), main.py (y), Exercises (ex1.md), Exercises (ex2.md), Homework (b)"
    );
}

#[test]
fn derived_titles_and_keys_are_valid() {
    for settings in ["", "content = ['materials']"] {
        let mut files = repository(settings, &[]);
        files.insert("materials/a.md".into(), "# \u{2067}שלום\u{2069}\tall".into());
        files.insert("materials/b.md".into(), format!("# {}", "论".repeat(100)).into());
        files.insert("materials/c.md".into(), b"# Un caf\xe9 tr\xe8s serr\xe9".to_vec());
        files.insert("materials/d.md".into(), "# \u{202b}".into());
        files.insert("assignments/作业/task.md".into(), "+++\ntitle = 'A'\npoints = 1\n+++\n".into());
        files.insert("announcements/привет.md".into(), "+++\ntitle = 'A'\n+++\nHello.".into());
        assert_eq!(titles(&open(&files).course)[..3], ["שלום all", "论".repeat(66).as_str(), "Un café très serré"]);
    }
}

#[test]
fn editing_a_title_leaves_its_namesake_alone() {
    let mut files = with_content(&[("a/quiz.pdf", "1"), ("b/quiz.pdf", "2")]);
    let mut live = open(&files).course;
    live.materials[0].title = "First quiz".into();
    pull(&mut files, |course| course.clone_from(&live));
    assert_eq!(titles(&followed(&files, &live, &applied(&live))), ["First quiz", "quiz.pdf (b)"]);
}

/// Other titles would change the courses that such folders were applied to.
#[test]
fn titles_repeat_without_content() {
    let files = memory(&[("materials/a.md", "# Python\n## A"), ("materials/b.md", "# Python\n## B")]);
    assert_eq!(titles(&open(&files).course), ["Python", "Python"]);
}

#[test]
fn series_has_keys_of_one_form() {
    let paths = ["a/n/l1.pdf", "a/n/l2.pdf", "a/n/l3.pdf", "a/n/map.pdf", "b/n/l1.pdf", "b/n/l2/l2.pdf", "b/n/l2/1.py"];
    let mut files = repository("content = ['*']", &paths);
    assert_eq!(outline(&open(&files).course), "a/a-l1 a/a-l2 a/a-l3 a/map b/b-l1 b/b-l2 b/1");
    pull(&mut files, |course| {
        let file = file("a/n/l4.pdf");
        course.materials.insert(3, Material { slug: "l4".into(), file, ..course.materials[0].clone() });
    });
}

#[test]
fn task_has_its_own_warning_about_a_link() {
    let mut files = repository("content = ['*.md']", &["key/a.pdf", "key/b.pdf"]);
    files.insert("README.md".into(), "[a](key/a.pdf) [b](key/b.pdf)\n[c](gone.md) [d](gone.md)".into());
    let task = "+++\ntitle = 'A'\npoints = 1\n+++\n[c](../../gone.md)\n[a](../../key/a.pdf)";
    files.insert("assignments/hw/task.md".into(), task.into());
    let expected = [
        "links lead to 2 files that `content` leaves out, first in README.md:1",
        "README.md:2: the link to gone.md leads to no material",
        "assignments/hw/task.md:5: the link to ../../gone.md leads to no material",
        "assignments/hw/task.md:6: the link to ../../key/a.pdf leads to no material",
    ];
    assert_eq!(open(&files).warnings, expected);
}

#[test]
fn suggestion_includes_jekyll_collections() {
    let paths = ["_config.yml", "_includes/a.md", "_lectures/a.md"];
    assert_eq!(suggested(&paths), ["_lectures", "!solution*", "!*{[!e],[!r]e,[a-z]re}solution*"]);
}

#[test]
fn suggestion_splits_a_term_but_not_a_week() {
    let paths = ["2025-spring/labs/a.md", "2025-spring/notes/a.md", "week1/labs/a.md", "week1/notes/a.md"];
    assert_eq!(suggested(&paths), ["2025-spring/*", "week1", "!solution*", "!*{[!e],[!r]e,[a-z]re}solution*"]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    #[ignore = "slow"]
    fn pulled_repository_reads_as_the_course(
        paths in prop::collection::vec("(w1/|w2/|w2/x/|第/)?(a|b|README|一)\\.(md|pdf)", 1..8),
        added in "(w1/|w0/)?(a|c)\\.(md|pdf)",
        seed in 0..1000_usize,
    ) {
        let mut files = repository("content = ['*']", &paths.iter().map(String::as_str).collect::<Vec<_>>());
        pull(&mut files, |course| {
            let module = Some(seed % (course.modules.len() + 1)).filter(|number| *number > 0);
            let moved = seed % course.materials.len();
            course.materials[moved].module = module;
            if course.materials[moved].file.name.contains(".pdf") {
                course.materials[moved].title = "Edited".into();
            }
            course.materials.rotate_left(moved);
            course.materials.push(Material { slug: "c".into(), title: "C".into(), module, release_at: None, file: file(&added) });
            if seed % 5 == 0 {
                course.modules.reverse();
            }
        });
    }
}
