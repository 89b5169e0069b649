use std::io::Cursor;

use lectern_proto::v1;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::*;
use crate::kinds::{
    About, Announcement, Assignment, Comment, Group, Item, Material, Module, Override, Quiz, Rubric, Section, TeamSet,
};
use crate::write::Writer;

const NOTES: &[u8] = b"notes, notes, notes";

const RUBRIC: &str =
    "[[criterion]]\ntitle = \"It is right\"\ndescription = \"For any input.\\nAny.\"\npoints = \"12.5\"\n";

fn stored_file(name: &str, bytes: &[u8]) -> StoredFile {
    StoredFile {
        name: name.into(),
        size: bytes.len() as u64,
        digest: blake3::hash(bytes).to_hex().to_string(),
        executable: false,
    }
}

fn course() -> Course {
    let content = v1::ItemContent {
        kind: v1::ItemKind::ShortText.into(),
        prompt: "Who wrote the first program?\nA surname will do.".into(),
        accepted: vec!["Lovelace".into()],
        difficulty: 1,
        points: 20_000,
        ..v1::ItemContent::default()
    };
    let entry = v1::QuizEntry { item: 1, points: 20_000, ..v1::QuizEntry::default() };
    let settings = v1::QuizSettings { entries: vec![entry], time_limit_seconds: 600, ..v1::QuizSettings::default() };
    let quiz = Assignment { submission_types: vec!["quiz".into()], ..assignment("quiz1") };
    Course {
        about: About {
            slug: "cs101".into(),
            code: "CS 101".into(),
            title: "Zahlen und Größen".into(),
            ..About::default()
        },
        groups: vec![Group {
            slug: "homework".into(),
            name: "Homework".into(),
            weight: 6_667,
            never_drop: vec!["hw1".into()],
            bonus: true,
            late_rule: Some(lectern_proto::v1::LateRule {
                steps: vec![lectern_proto::v1::LateStep { cap: Some(0), ..Default::default() }],
                closes_after_seconds: Some(0),
                ..Default::default()
            }),
            ..Group::default()
        }],
        sections: vec![Section { name: "Monday".into() }],
        team_sets: vec![TeamSet { name: "labs".into(), max_size: 3, sign_up: true }],
        modules: vec![Module { name: "Week 1".into(), release_at: Some(1_791_151_200_000) }],
        materials: vec![Material {
            slug: "notes".into(),
            title: "Notes".into(),
            module: Some(1),
            file: stored_file("notes.txt", NOTES),
            ..Material::default()
        }],
        assignments: vec![Assignment { team_set: Some("labs".into()), ..assignment("hw1") }, quiz],
        rubrics: vec![Rubric::new("hw1", &lectern_items::read_rubric(RUBRIC).unwrap()).unwrap()],
        overrides: vec![section_extension("Monday"), section_extension("Default")],
        comments: vec![Comment { text: "Say why.\nIn a sentence.".into() }],
        items: vec![Item::new(&v1::Item { content: Some(content), practice: true, ..v1::Item::default() }).unwrap()],
        quizzes: vec![Quiz::new("quiz1", &settings).unwrap()],
        announcements: vec![Announcement {
            title: "Welcome".into(),
            body: "Hello,\n\neverybody.".into(),
            posted_at: Some(0),
        }],
        ..Course::default()
    }
}

fn section_extension(section: &str) -> Override {
    Override { assignment: "hw1".into(), section: section.into(), extra_attempts: 1, ..Override::default() }
}

fn assignment(slug: &str) -> Assignment {
    Assignment {
        slug: slug.into(),
        title: slug.to_uppercase(),
        points: 125_000,
        due_at: Some(1_791_842_399_000),
        submission_types: vec!["text".into(), "files".into()],
        group: Some("homework".into()),
        published: true,
        ..Assignment::default()
    }
}

fn write_archive(course: &Course, notes: &[u8]) -> Vec<u8> {
    let mut writer = Writer::new(Cursor::new(Vec::new()), course).unwrap();
    writer.file(&stored_file("notes.txt", notes), notes).unwrap();
    writer.record("people.json", &["ada"]).unwrap();
    writer.finish().unwrap().into_inner()
}

fn open(bytes: &[u8]) -> std::result::Result<Archive<Cursor<&[u8]>>, String> {
    Archive::open(Cursor::new(bytes), |_, _| {}).map_err(|problem| problem.to_string())
}

/// Builds an archive from arbitrary files, with a matching manifest.
fn archive_with(files: &[(&str, &[u8])]) -> Vec<u8> {
    let entry = |(path, bytes): &(&str, &[u8])| serde_json::json!({"path": path, "size": bytes.len(), "digest": blake3::hash(bytes).to_hex().to_string()});
    let entries: Vec<serde_json::Value> = files.iter().map(entry).collect();
    let manifest = serde_json::json!({"format": FORMAT, "version": VERSION, "entries": entries}).to_string();
    zipped(files.iter().copied().chain([(MANIFEST, manifest.as_bytes())]))
}

fn zipped<'a>(files: impl Iterator<Item = (&'a str, &'a [u8])>) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, bytes) in files {
        zip.start_file(path, SimpleFileOptions::default()).unwrap();
        zip.write_all(bytes).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

#[test]
fn course_round_trips_deterministically() {
    let course = course();
    let bytes = write_archive(&course, NOTES);
    let mut archive = open(&bytes).unwrap();
    assert_eq!(archive.course(), &course);
    let mut notes = Vec::new();
    archive.extract(&course.materials[0].file, &mut notes).unwrap();
    assert_eq!(notes, NOTES);
    assert!(write_archive(&course, NOTES) == bytes);
    assert_eq!(archive.records().iter().collect::<Vec<_>>(), ["people"]);
}

#[test]
fn accepts_anonymous_alias_in_record_path() {
    let about: &[u8] = br#"{"slug":"a","code":"A","title":"A"}"#;
    let bytes = archive_with(&[("course.json", about), ("record/work/hw1/anon~4821.json", b"{}")]);
    assert!(open(&bytes).unwrap().records().contains("work"));
}

#[test]
fn corruption_is_detected_or_harmless() {
    let course = course();
    let bytes = write_archive(&course, NOTES);
    for at in (0..bytes.len()).step_by(7) {
        let mut damaged = bytes.clone();
        damaged[at] ^= 0x15;
        if let Ok(mut archive) = open(&damaged) {
            assert_eq!(archive.course(), &course, "byte {at}");
            let mut notes = Vec::new();
            archive.extract(&course.materials[0].file, &mut notes).unwrap();
            assert_eq!(notes, NOTES, "byte {at}");
        }
    }
    for length in [0, 10, bytes.len() / 2, bytes.len() - 1] {
        assert!(open(&bytes[..length]).is_err(), "cut off after {length} bytes");
    }
}

#[test]
fn rejects_unsafe_or_unknown_files() {
    let about: &[u8] = br#"{"slug":"a","code":"A","title":"A"}"#;
    assert!(open(&archive_with(&[("course.json", about)])).is_ok());
    for path in [
        "../evil",
        "/etc/passwd",
        "files/../../evil",
        "files/a",
        "record/../a",
        "record/.a",
        "c:\\a",
        "polls.json",
        "a\u{202e}b",
        "",
    ] {
        let refused = open(&archive_with(&[("course.json", about), (path, b"x")])).err();
        assert!(refused.as_ref().is_some_and(|message| message.contains("update Lectern")), "{path}: {refused:?}");
    }
    let misnamed = format!("files/{}", blake3::hash(b"y").to_hex());
    let refused = open(&archive_with(&[("course.json", about), (&misnamed, b"x")])).err().unwrap();
    assert!(refused.contains("the digest in its name"), "{refused}");
    let unlisted =
        zipped([("x", &b"x"[..]), (MANIFEST, br#"{"format":"lectern-course","version":1,"entries":[]}"#)].into_iter());
    assert!(open(&unlisted).err().unwrap().contains("does not name this file"));
    let newer = zipped([(MANIFEST, &br#"{"format":"lectern-course","version":2,"entries":[]}"#[..])].into_iter());
    assert!(open(&newer).err().unwrap().contains("version 2"));
    assert!(open(b"PK").is_err() && open(&zipped([].into_iter())).is_err());
}

#[test]
fn rejects_zip_bomb() {
    let zeros = vec![0; 1 << 20];
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(zip::CompressionMethod::Deflated);
    zip.start_file("course.json", options).unwrap();
    (0..80).for_each(|_| zip.write_all(&zeros).unwrap());
    let manifest_with_size = |size: u64| {
        format!(
            r#"{{"format":"lectern-course","version":1,"entries":[{{"path":"course.json","size":{size},"digest":""}}]}}"#
        )
    };
    zip.start_file(MANIFEST, options).unwrap();
    zip.write_all(manifest_with_size(80 << 20).as_bytes()).unwrap();
    let bomb = zip.finish().unwrap().into_inner();
    assert!(bomb.len() < 1 << 20);
    assert!(open(&bomb).err().unwrap().contains("larger than the limit"));
    let mut understated = ZipWriter::new(Cursor::new(Vec::new()));
    understated.start_file("course.json", options).unwrap();
    (0..80).for_each(|_| understated.write_all(&zeros).unwrap());
    understated.start_file(MANIFEST, options).unwrap();
    understated.write_all(manifest_with_size(10).as_bytes()).unwrap();
    assert!(open(&understated.finish().unwrap().into_inner()).err().unwrap().contains("not match the manifest"));
}

#[test]
fn rejects_invalid_course_with_specific_error() {
    let change = |change: &dyn Fn(&mut Course)| {
        let mut course = course();
        change(&mut course);
        open(&write_archive(&course, NOTES)).err().unwrap_or_default()
    };
    #[allow(clippy::type_complexity, reason = "a list of changes")]
    let cases: [(&dyn Fn(&mut Course), &str); 17] = [
        (&|course| course.about.slug = "CS 101".into(), "not a short name"),
        (&|course| course.about.title = "evil\u{202e}txt".into(), "`title` contains an invisible character"),
        (&|course| course.announcements[0].body = "\u{1b}]0;x\u{7}".into(), "announcements.json"),
        (&|course| course.materials[0].file.name = "../../.profile".into(), "a name that no file can have"),
        (&|course| course.materials[0].module = Some(2), "no such module"),
        (&|course| course.materials[0].file.digest = "a".repeat(64), "lacks this file"),
        (
            &|course| {
                let notes = course.materials[0].file.clone();
                course.assignments[0].attachments = vec![StoredFile { size: notes.size + 1, ..notes }];
            },
            "lacks this file",
        ),
        (&|course| course.assignments[0].group = Some("exams".into()), "no group `exams`"),
        (&|course| course.team_sets.clear(), "no set of teams `labs`"),
        (&|course| course.rubrics[0].assignment = "hw9".into(), "no assignment `hw9`"),
        (&|course| course.assignments[1].slug = "hw1".into(), "occurs twice"),
        (&|course| course.overrides[0].section = "Tuesday".into(), "no section `Tuesday`"),
        (&|course| course.sections[0].name = "Default".into(), "occurs twice"),
        (&|course| course.assignments[0].lock_at = Some(0), "before it closes"),
        (&|course| course.assignments[0].submission_types = vec!["telepathy".into()], "not a kind of submission"),
        (&|course| course.items.clear(), "has no question 1"),
        (&|course| course.quizzes[0].assignment = "hw1".into(), "no such quiz"),
    ];
    for (index, (mutate, expected)) in cases.into_iter().enumerate() {
        let refused = change(mutate);
        assert!(refused.contains(expected), "{index}: {refused}");
    }
}
