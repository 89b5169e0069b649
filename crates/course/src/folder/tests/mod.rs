mod exams;
mod repository;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::kinds::{Announcement, Assignment, Item, Material, Module};
use crate::normalize;
use crate::parts::Parts;
use crate::testing::{content, course, file};

pub(super) type Memory = BTreeMap<String, Vec<u8>>;

pub(super) const HEADER: &str = "format = 2\nslug = 'cs1'\ntitle = 'One'\ntime_zone = 'Europe/Berlin'\n";

pub(super) fn memory(files: &[(&str, &str)]) -> Memory {
    let header = [(COURSE_FILE, HEADER)];
    header.iter().chain(files).map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec())).collect()
}

fn store(memory: &mut Memory, files: Files) {
    for (path, new) in files {
        match new {
            Content::Text(text) => memory.insert(path, text.into_bytes()),
            Content::Stored { prefix, file } => memory.insert(path, [prefix.into_bytes(), content(&file)].concat()),
            Content::Removed => memory.remove(&path),
        };
    }
}

fn written(course: &Course) -> Memory {
    let mut memory = Memory::new();
    store(&mut memory, write(course).unwrap());
    memory
}

#[track_caller]
pub(super) fn open(memory: &Memory) -> Folder {
    read(&mut memory.clone(), &Today::default()).unwrap()
}

pub(super) fn problems(files: &[(&str, &str)]) -> Vec<String> {
    read(&mut memory(files), &Today::default()).unwrap_err().iter().map(ToString::to_string).collect()
}

/// Simulates pulling a change from the server: applies `edit` to the folder's course, updates the files, and checks
/// that reading them back gives the edited course.
#[track_caller]
pub(super) fn pull(memory: &mut Memory, edit: impl FnOnce(&mut Course)) {
    let folder = open(memory);
    let mut course = folder.course.clone();
    edit(&mut course);
    normalize(&mut course);
    let (old, new) = (Parts::of(&folder.course).unwrap(), Parts::of(&course).unwrap());
    store(memory, update(&folder, &old, &new).unwrap());
    let mut pulled = open(memory);
    pulled.keep_longer_titles(&course);
    assert_eq!(Parts::of(&pulled.course).unwrap().by_id(), new.by_id());
    assert_eq!(pulled.course.materials, course.materials);
}

pub(super) fn text(memory: &Memory, path: &str) -> String {
    String::from_utf8(memory[path].clone()).unwrap()
}

#[test]
fn every_setting_round_trips() {
    let folder = open(&written(&course()));
    assert_eq!(folder.course, course());
    assert!(folder.warnings.is_empty(), "{:?}", folder.warnings);
}

fn essay(key: &str, settings: &str) -> String {
    format!("[[item]]\nkey = '{key}'\nkind = 'essay'\nprompt = '{key}?'\n{settings}\n")
}

#[test]
fn variant_names_its_original_by_key() {
    let variant = essay("again", "variant_of = 'why'");
    let mut files = memory(&[("questions/a.toml", &variant), ("questions/b.toml", &essay("why", ""))]);
    let course = open(&files).course;
    assert_eq!(course.items[0].content().unwrap().variant_of, 2);
    assert_eq!(open(&written(&course)).course.items, course.items);

    pull(&mut files, |course| course.items.push(Item { key: "third".into(), ..course.items[0].clone() }));
    assert!(text(&files, "questions/questions.toml").contains("variant_of = \"why\""));
}

#[test]
fn variant_needs_an_original() {
    for (original, expected) in
        [("'how'", "no question \"how\""), ("1", "no question 1"), ("'why'", "a variant itself")]
    {
        let found = problems(&[("questions/a.toml", &essay("why", &format!("variant_of = {original}")))]);
        assert!(found[0].starts_with("questions/a.toml:5") && found[0].contains(expected), "{found:?}");
    }
}

#[test]
fn quiz_access_code_is_never_written_to_folder() {
    let mut course = course();
    course.quizzes[0].quiz["access_code"] = "swordfish".into();
    let quiz = text(&written(&course), "assignments/quiz1/quiz.toml");
    assert!(quiz.contains("access_code = true") && !quiz.contains("swordfish"), "{quiz}");
}

#[test]
fn dates_are_read_in_course_time_zone() {
    let task =
        "+++\ntitle = 'A'\npoints = 1.5\nopens = 2027-01-20\ndue = 2027-01-26\ncloses = '2027-07-01 18:00'\n+++\n";
    let assignment = open(&memory(&[("assignments/a/task.md", task)])).course.assignments.remove(0);
    let utc = |ms: Option<i64>| jiff::Timestamp::from_millisecond(ms.unwrap()).unwrap().to_string();
    assert_eq!(
        [assignment.unlock_at, assignment.due_at, assignment.lock_at].map(utc),
        ["2027-01-19T23:00:00Z", "2027-01-26T22:59:59Z", "2027-07-01T16:00:00Z"]
    );
    assert_eq!((assignment.points, assignment.published), (15_000, true));
}

#[test]
fn errors_include_file_and_line_number() {
    const TASK: &str = "assignments/a/task.md";
    for (settings, expected) in [
        ("points = 1\ndew = 2027-01-26", "4: there is no setting `dew`"),
        ("points = 'many'", "3: `points`"),
        ("points = 1\ndue = 'soon'", "4: `due`: `soon` is not a date"),
        ("points = 1\n\ngroup = 'exams'", "5: there is no group `exams`"),
        ("points = 1\nprerequisite = 'b > 1'", "4: in the prerequisite of a"),
        ("points = 1\nlate = { percent = 10 }", "4: `late`: a late rule has no option `percent`"),
        ("points = 1\nsection.Friday.due = 2027-01-26", "4: there is no section `Friday`"),
        ("points = 1\ndue_in_days = 99999999", "4: 99999999 days from now is not a date"),
        ("points = ", "3: "),
        ("", "1: `points` is missing"),
    ] {
        let found = problems(&[(TASK, &format!("+++\ntitle = 'A'\n{settings}\n+++\n"))]);
        assert!(found[0].starts_with(&format!("{TASK}:{expected}")), "{settings}: {found:?}");
    }
    let question = "[[item]]\nkey = 'q'\nkind = 'essay'\nprompt = 'Why?'\npointz = '2'\n";
    assert!(problems(&[("questions/a.toml", question)])[0].starts_with("questions/a.toml:5: unknown field `pointz`"));
    let quiz = [(TASK, "+++\ntitle = 'A'\n+++\n"), ("assignments/a/quiz.toml", "[[entry]]\nitem = 'q'\n")];
    assert_eq!(problems(&quiz), ["assignments/a/quiz.toml:2: the question bank has no question \"q\""]);
}

#[test]
fn errors_in_several_files_are_all_reported() {
    let page = "+++\nkey = 'a'\n+++\n";
    let found = problems(&[("announcements/a.md", "Hello"), ("materials/a.md", page), ("materials/b.md", page)]);
    assert!(found.len() == 2 && found[0].contains("material a occurs twice"), "{found:?}");
}

#[test]
fn strips_front_matter_from_pages() {
    let folder = open(&memory(&[
        (
            "materials/week1/index.md",
            "---\ntitle: \"Week 1\"\nlayout: page\n---\nSee [loops](../loops.md), [more](gone.md).\n",
        ),
        ("materials/loops.md", "# Loops\n"),
        ("materials/rule.md", "---\nNo front matter\n---\n"),
        ("materials/secret.md", "---\npublished: false\n---\n"),
    ]));
    let materials: Vec<_> = folder.course.materials.iter().map(|it| (&*it.slug, &*it.title, it.file.size)).collect();
    assert_eq!(materials, [("loops", "Loops", 8), ("rule", "rule", 24), ("week1", "Week 1", 43)]);
    assert_eq!(folder.warnings[1], "materials/week1/index.md:5: the link to gone.md leads to no material");
    assert_eq!(folder.warnings.len(), 2);
}

#[test]
fn updating_folder_keeps_toml_comments() {
    let task =
        "+++\n# Hard.\ndue = 2027-01-26 # agreed\n# Top.\nattempts = 2\ntitle = 'A'\npoints = '10'\n+++\n\nText.\n\n";
    let groups = format!("{HEADER}\n# First.\n[[module]]\nkey = 'a'\n\n# Second.\n[[module]]\nkey = 'b' # short\n");
    let mut memory = memory(&[("assignments/a/task.md", task), (COURSE_FILE, &groups)]);
    pull(&mut memory, |course| {
        course.assignments[0].due_at = course.assignments[0].due_at.map(|ms| ms + 86_400_000);
        course.assignments[0].allowed_attempts = 0;
        course.modules.swap(0, 1);
    });
    let expected = "+++\n# Hard.\ndue = 2027-01-27 # agreed\n# Top.\ntitle = 'A'\npoints = '10'\n+++\n\nText.\n\n";
    assert_eq!(text(&memory, "assignments/a/task.md"), expected);
    let expected = format!("{HEADER}\n# Second.\n[[module]]\nkey = 'b' # short\n\n# First.\n[[module]]\nkey = 'a'\n");
    assert_eq!(text(&memory, COURSE_FILE), expected);
}

#[test]
fn renaming_rubric_criterion_keeps_its_key() {
    let rubric = "[[criterion]]\ntitle = 'Right'\npoints = '5'\n";
    let mut memory =
        memory(&[("assignments/a/task.md", "+++\ntitle = 'A'\n+++\n"), ("assignments/a/rubric.toml", rubric)]);
    pull(&mut memory, |course| course.rubrics[0].rubric["criterion"][0]["title"] = "Correct".into());
}

#[test]
fn updating_folder_can_add_and_remove_all_content() {
    let mut memory = memory(&[]);
    let empty = open(&memory).course;
    pull(&mut memory, |it| *it = course());
    pull(&mut memory, |it| it.about.time_zone = "America/Los_Angeles".into());
    pull(&mut memory, |it| it.materials[1].file = file("renamed.md"));
    pull(&mut memory, |it| *it = empty);
    assert_eq!(memory.keys().collect::<Vec<_>>(), [COURSE_FILE]);
}

#[test]
fn legacy_folder_format_can_be_read() {
    let course = "[course]\nslug = 'a'\ncode = 'A'\ntitle = 'A'\nassignments = ['hw.toml']\n[[module]]\nname = 'Week 1'\n\
                  [[module.material]]\nslug = 'notes'\ntitle = 'Notes'\nfile = 'n.md'\n";
    let task = "slug = 'hw'\ntitle = 'H'\npoints = '5'\nsubmission_types = ['text']\ndue_in_days = 1\n";
    let folder = open(&memory(&[(COURSE_FILE, course), ("hw.toml", task), ("n.md", "---\na: b\n---\n")]));
    assert!(folder.is_legacy);
    assert_eq!((folder.course.assignments[0].due_at, folder.course.materials[0].file.size), (Some(172_799_000), 13));
    assert!(problems(&[(COURSE_FILE, &course.replace("n.md", "../n.md"))])[0].contains("outside"));
}

#[test]
fn saving_folder_writes_and_removes_files_on_disk() {
    let dir = tempfile::tempdir().unwrap();
    save(dir.path(), &write(&course()).unwrap(), |file| Ok(content(file))).unwrap();
    let path = "assignments/hw1/starter/lib/util.py";
    assert_eq!(std::fs::read_to_string(dir.path().join(path)).unwrap(), "content of lib/util.py\n");
    save(dir.path(), &Files::from([(path.to_owned(), Content::Removed)]), |_| Ok(Vec::new())).unwrap();
    assert!(!dir.path().join("assignments/hw1/starter/lib").exists());
}

/// Adds parts with awkward names and texts to the test course.
fn add_random(course: &mut Course, (text, name, time): &(String, String, i64), index: usize) {
    let (slug, title) = (format!("x{index}"), format!("T {}", text.replace('\n', " ")));
    course.modules.push(Module { key: String::new(), name: title.clone(), release_at: Some(*time) });
    let module = Some(index % (course.modules.len() + 1)).filter(|module| *module > 0);
    course.materials.push(Material {
        slug: slug.clone(),
        title: title.clone(),
        module,
        release_at: None,
        file: file(name),
    });
    course.announcements.push(Announcement { title: title.clone(), body: text.clone(), ..Announcement::default() });
    course.assignments.push(Assignment {
        slug,
        title,
        description: text.clone(),
        due_at: Some(*time),
        submission_types: vec!["text".into()],
        ..Assignment::default()
    });
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    #[ignore = "slow"]
    fn random_courses_round_trip(
        extras in prop::collection::vec(
            ("([a-c #'\"\\\\ü\n]|\\+\\+\\+|---){0,12}", "(w1/|w2/|materials/)?(a|A|index|\\.a|ü b)\\.(md|pdf)", 1_000_000_000_000_i64..2_000_000_000_000),
            0..5,
        )
    ) {
        let add = |course: &mut Course| {
            for (index, extra) in extras.iter().enumerate() {
                add_random(course, extra, index);
            }
        };
        let mut wanted = course();
        add(&mut wanted);
        normalize(&mut wanted);
        let (found, wanted) = (Parts::of(&open(&written(&wanted)).course).unwrap(), Parts::of(&wanted).unwrap());
        prop_assert_eq!(found.by_id(), wanted.by_id());
        pull(&mut written(&course()), add);
    }
}
