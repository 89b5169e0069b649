//! A course for tests, which sets every setting that a folder can hold, and other shared fixtures.

use std::io::{Cursor, Write as _};

use lectern_grading::late_text;
use lectern_proto::v1::{ItemContent, LateRule};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::course::Course;
use crate::kinds::{
    About, Announcement, Assignment, Checker, Column, Comment, Group, Item, Level, Material, Module, Moved, Override,
    Policy, Quiz, Rubric, Section, StoredFile, TeamSet, Units,
};
use crate::{Base, Ids, NEVER, NEW_ACCESS_CODE, Parts, normalize};

/// 2026-10-12 23:59:59 in Berlin.
const DUE: i64 = 1_791_842_399_000;
const HOUR: i64 = 3_600_000;

/// Returns a test file whose content is derived from its name.
pub(crate) fn file(name: &str) -> StoredFile {
    StoredFile::of(name, format!("content of {name}\n").as_bytes())
}

pub(crate) fn content(file: &StoredFile) -> Vec<u8> {
    format!("content of {}\n", file.name).into_bytes()
}

pub(crate) fn zipped(files: &[(&str, impl AsRef<[u8]>)]) -> Cursor<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, content) in files {
        zip.start_file(*path, SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_ref()).unwrap();
    }
    zip.finish().unwrap()
}

/// Returns the merge base that results from applying a course.
pub(crate) fn applied(course: &Course) -> Base {
    let parts = Parts::of(course).unwrap();
    let mut base = Base::default();
    base.record(&parts, Some(&parts), &parts, &Ids::new());
    base
}

/// Formats a question's options, prefixing right ones with `=` and wrong ones with `~`.
pub(crate) fn marked(item: &ItemContent) -> Vec<String> {
    item.options.iter().map(|it| format!("{}{}", if it.right { '=' } else { '~' }, it.text)).collect()
}

fn texts(texts: &[&str]) -> Vec<String> {
    texts.iter().map(|text| (*text).to_owned()).collect()
}

fn late_rule(options: &[(&str, &str)]) -> LateRule {
    let mut rule = LateRule::default();
    for (name, value) in options {
        late_text::set_option(&mut rule, name, value).unwrap();
    }
    rule
}

// The struct literals below deliberately avoid `..Default::default()`, so that a new field must be given a value here.
// The test that writes this course to a folder and reads it back then fails until the folder format supports the field.

fn about() -> About {
    About {
        slug: "cs101".into(),
        code: "CS 101".into(),
        title: "Zahlen und Größen".into(),
        term: "Autumn".into(),
        time_zone: "Europe/Berlin".into(),
        syllabus: "# Syllabus\n\nRead.".into(),
        grace_seconds: Some(0),
        student_quota_bytes: Some(1 << 20),
        course_quota_bytes: Some(1 << 33),
        tutor_mode: Some("review".into()),
        tutor_notes: "We use Python.\nBe brief.".into(),
    }
}

fn policy() -> Policy {
    Policy {
        levels: vec![Level { name: "B+".into(), from: 8_750 }, Level { name: "F".into(), from: 0 }],
        columns: vec![Column { name: "twice".into(), formula: "2 *\n  hw1".into() }],
        results: texts(&["passed: twice > 1", "{letter}"]),
        show_points: true,
        late: None,
        missing: Some(0),
        late_days: 3,
        late_rule: Some(late_rule(&[("steps", "deduct=10,every=1d"), ("closes", "2d"), ("latest-counts", "true")])),
        allowances: vec![Units { allowance: "tokens".into(), units: 2 }],
        weekend: vec![5, 6],
        holidays: texts(&["2026-12-25"]),
    }
}

fn homework() -> Assignment {
    Assignment {
        slug: "hw1".into(),
        title: "Homework \"1\"".into(),
        description: "+++\nConvert minutes.".into(),
        points: 125_000,
        unlock_at: Some(DUE - 100 * HOUR + 250),
        due_at: Some(DUE),
        lock_at: Some(DUE + HOUR),
        submission_types: texts(&["files", "directory"]),
        allowed_extensions: texts(&["py"]),
        max_file_bytes: 1_000,
        max_text_bytes: 2_000,
        allowed_attempts: 3,
        post_manually: true,
        published: true,
        group: Some("homework".into()),
        attachments: vec![file("lib/util.py"), file("main.py")],
        tutor_ceiling: Some("guiding_question".into()),
        tutor_notes: "No loops yet.".into(),
        topics: texts(&["loops"]),
        anonymous_grading: true,
        points_for_submitting: true,
        check_off: true,
        starter_passes: true,
        prerequisite: "quiz1 > 0".into(),
        regrades_until: Some(DUE + 48 * HOUR),
        team_set: Some("labs".into()),
        late_rule: Some(late_rule(&[("allowance", "tokens"), ("max-units", "2"), ("earn-back", "80%")])),
        retake: Some(Units { allowance: "tokens".into(), units: 1 }),
        sections: texts(&["Lab 1/2", "Monday"]),
        // A time limit excludes several of these settings, so it has tests of its own.
        ..Assignment::default()
    }
}

fn checker() -> Checker {
    Checker {
        assignment: "hw1".into(),
        tests: vec![file("data/in.txt"), file("run_autograder")],
        public: vec![file("run_autograder")],
        scores: "criteria".into(),
        criteria: [("right".to_owned(), texts(&["1", "2"]))].into(),
        total: 205_000,
        tests_maximum: 210_000,
        best_counts: true,
        results_per_day: 5,
        image: "grader:1".into(),
        runs_per_day: Some(0),
        history: true,
        cpu_seconds: 10,
        wall_seconds: 20,
        memory_mib: 256,
        processes: 8,
    }
}

fn question(key: &str, toml: &str) -> Item {
    Item { key: key.into(), archived: false, drafted: false, practice: false, item: toml.parse().unwrap() }
}

fn material(slug: &str, name: &str, module: Option<usize>, release_at: Option<i64>) -> Material {
    Material { slug: slug.into(), title: slug.to_uppercase(), module, release_at, file: file(name) }
}

/// Returns the normalized course.
pub(crate) fn course() -> Course {
    let choice = "kind = 'choice'\nprompt = \"One?\\nTwo?\"\noption = [{ text = 'a', right = true }, { text = 'b' }]";
    let quiz = format!(
        "time_limit = '10m'\naccess_code = '{NEW_ACCESS_CODE}'\nentry = [{{ item = 2 }}, {{ draw = 1, items = [1], points = '3' }}]"
    );
    let rubric = "[[criterion]]\ntitle = 'Right'\npoints = '12.5'\nlevel = [{ title = 'Always', points = '12.5' }]";
    let submission_types = texts(&["quiz"]);
    let mut course = Course {
        about: about(),
        sections: vec![Section { name: "Lab 1/2".into() }, Section { name: "Monday".into() }],
        team_sets: vec![TeamSet { name: "labs".into(), max_size: 3, sign_up: true }],
        groups: vec![Group {
            slug: "homework".into(),
            name: "Homework".into(),
            weight: 6_667,
            drop_lowest: 1,
            drop_highest: 2,
            never_drop: texts(&["hw1"]),
            bonus: true,
            late_rule: Some(LateRule::default()),
        }],
        policy: policy(),
        modules: vec![
            Module { key: "week-1".into(), name: "Week 1".into(), release_at: Some(1_791_151_200_000) },
            Module { key: "hidden".into(), name: "Solutions".into(), release_at: Some(NEVER) },
        ],
        materials: vec![
            material("zebra", "notes.md", None, None),
            material("ant", "ant.txt", None, None),
            material("slides", "Week 1.pdf", Some(1), Some(DUE)),
            material("notes", "notes.md", Some(1), Some(DUE)),
            material("card", "card.md", Some(1), None),
        ],
        assignments: vec![
            homework(),
            Assignment { slug: "quiz1".into(), title: "Quiz".into(), submission_types, ..Assignment::default() },
        ],
        rubrics: vec![Rubric { assignment: "hw1".into(), rubric: rubric.parse().unwrap() }],
        overrides: vec![Override {
            assignment: "hw1".into(),
            section: "Lab 1/2".into(),
            unlock: Some(Moved { at: None }),
            due: Some(Moved { at: Some(DUE + 24 * HOUR) }),
            // 02:30 occurs twice on the night when the clocks go back. This is the second occurrence.
            lock: Some(Moved { at: Some(1_792_891_800_000) }),
            extra_attempts: 1,
            admitted: true,
            excused: true,
            extra_seconds: 60,
        }],
        items: vec![
            Item { practice: true, ..question("one", choice) },
            Item {
                archived: true,
                ..question("pi", "kind = 'numeric'\nprompt = 'Pi?'\npoints = '2'\nnumber = [{ value = '3.14' }]")
            },
            Item { drafted: true, ..question("why", "kind = 'essay'\nprompt = 'Why?'") },
        ],
        quizzes: vec![Quiz { assignment: "quiz1".into(), quiz: quiz.parse().unwrap() }],
        comments: vec![Comment { text: "Say why.\nIn a sentence.".into() }],
        announcements: vec![Announcement {
            key: "welcome".into(),
            title: "Welcome".into(),
            body: "Hello,\n\neverybody.".into(),
            posted_at: Some(DUE + 1),
            sections: texts(&["Monday"]),
        }],
        checkers: vec![checker()],
    };
    normalize(&mut course);
    course
}
