use std::io::Cursor;

use super::*;
use crate::testing::{content, course, zipped};
use crate::write::Writer;

const ABOUT: (&str, &[u8]) = ("course.json", br#"{"slug":"a","code":"A","title":"A"}"#);

fn write_archive(course: &Course) -> Vec<u8> {
    let mut writer = Writer::new(Cursor::new(Vec::new()), course).unwrap();
    for file in writer.missing_files() {
        writer.file(&content(&file)).unwrap();
    }
    writer.record("people.json", &["ada"]).unwrap();
    writer.finish().unwrap().into_inner()
}

fn open(bytes: &[u8]) -> std::result::Result<Archive<Cursor<&[u8]>>, String> {
    Archive::open(Cursor::new(bytes), |_, _| {}).map_err(|problem| problem.to_string())
}

/// Builds an archive of version 1 from arbitrary files, with a matching manifest.
fn archive_with(files: &[(&str, &[u8])]) -> Vec<u8> {
    let entry = |(path, bytes): &(&str, &[u8])| serde_json::json!({"path": path, "size": bytes.len(), "digest": blake3::hash(bytes).to_hex().to_string()});
    let entries: Vec<serde_json::Value> = files.iter().map(entry).collect();
    let manifest = serde_json::json!({"format": FORMAT, "version": 1, "entries": entries}).to_string();
    zipped(&[files, &[(MANIFEST, manifest.as_bytes())]].concat()).into_inner()
}

#[test]
fn course_round_trips_deterministically() {
    let course = course();
    let bytes = write_archive(&course);
    let mut archive = open(&bytes).unwrap();
    assert_eq!(archive.course(), &course);
    for file in course.files() {
        let mut extracted = Vec::new();
        archive.extract(file, &mut extracted).unwrap();
        assert_eq!(extracted, content(file));
    }
    assert!(write_archive(&course) == bytes);
    assert_eq!(archive.records().iter().collect::<Vec<_>>(), ["people"]);
}

#[test]
fn json_files_hold_the_course_without_access_codes() {
    let mut exam = course();
    exam.quizzes[0].quiz["access_code"] = "swordfish".into();
    let mut writer = Writer::new(Cursor::new(Vec::new()), &exam).unwrap();
    writer.json_files(&exam).unwrap();
    for file in writer.missing_files() {
        writer.file(&content(&file)).unwrap();
    }
    let bytes = writer.finish().unwrap().into_inner();
    let mut archive = open(&bytes).unwrap();
    assert_eq!(archive.course(), &course());
    let read = |path: &&str| Some(((*path).to_owned(), read_all(&mut archive.zip, path, MAX_JSON_BYTES).ok()?));
    let texts = KINDS.iter().filter_map(read).collect();
    let (from_json, _) = read_version_1(texts, &archive.entries).unwrap();
    assert_eq!(from_json, Course { checkers: Vec::new(), ..course() });
}

#[test]
fn reads_version_1() {
    let file = StoredFile::of("notes.txt", b"notes");
    let (path, materials) = (
        format!("files/{}", file.digest),
        serde_json::json!([{"slug": "notes", "title": "Notes", "module": 1, "file": file}]).to_string(),
    );
    let files: [(&str, &[u8]); 5] = [
        ABOUT,
        ("policy.json", br#"{"late":{"deduct":"10.00","every":"day"}}"#),
        ("modules.json", br#"[{"name":"Week 1"}]"#),
        ("materials.json", materials.as_bytes()),
        (&path, b"notes"),
    ];
    let bytes = archive_with(&files);
    let mut archive = open(&bytes).unwrap();
    let policy = archive.course().policy.to_message();
    assert_eq!((policy.late.unwrap().deduct, policy.late_rule), (1_000, None));
    assert_eq!(archive.course().modules[0].key, "week-1");
    let mut notes = Vec::new();
    archive.extract(&file, &mut notes).unwrap();
    assert_eq!(notes, b"notes");
    assert!(open(&archive_with(&files[..4])).err().unwrap().contains("lacks this file"));
}

#[test]
fn accepts_anonymous_alias_in_record_path() {
    let bytes = archive_with(&[ABOUT, ("record/work/hw1/anon~4821.json", b"{}")]);
    assert!(open(&bytes).unwrap().records().contains("work"));
}

#[test]
#[ignore = "slow"]
fn corruption_is_detected_or_harmless() {
    let course = course();
    let bytes = write_archive(&course);
    for at in (0..bytes.len()).step_by(23) {
        let mut damaged = bytes.clone();
        damaged[at] ^= 0x15;
        if let Ok(mut archive) = open(&damaged) {
            assert_eq!(archive.course(), &course, "byte {at}");
            let mut notes = Vec::new();
            archive.extract(&course.materials[0].file, &mut notes).unwrap();
            assert_eq!(notes, content(&course.materials[0].file), "byte {at}");
        }
    }
    for length in [0, 10, bytes.len() / 2, bytes.len() - 1] {
        assert!(open(&bytes[..length]).is_err(), "cut off after {length} bytes");
    }
}

#[test]
fn rejects_unsafe_or_unknown_files() {
    assert!(open(&archive_with(&[ABOUT])).is_ok());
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
        let refused = open(&archive_with(&[ABOUT, (path, b"x")])).err();
        assert!(refused.as_ref().is_some_and(|message| message.contains("update Lectern")), "{path}: {refused:?}");
    }
    let misnamed = format!("files/{}", blake3::hash(b"y").to_hex());
    let refused = open(&archive_with(&[ABOUT, (&misnamed, b"x")])).err().unwrap();
    assert!(refused.contains("the digest in its name"), "{refused}");
    let unlisted = zipped(&[("x", "x"), (MANIFEST, r#"{"format":"lectern-course","version":1,"entries":[]}"#)]);
    assert!(open(unlisted.get_ref()).err().unwrap().contains("does not name this file"));
    let newer = zipped(&[(MANIFEST, r#"{"format":"lectern-course","version":3,"entries":[]}"#)]);
    assert!(open(newer.get_ref()).err().unwrap().contains("version 3"));
    assert!(open(b"PK").is_err() && open(zipped(&[("", ""); 0]).get_ref()).is_err());
}

#[test]
#[ignore = "slow"]
fn rejects_zip_bomb() {
    let zeros = vec![0; 80 << 20];
    for (declared_size, expected) in [(80 << 20, "larger than the limit"), (10, "not match the manifest")] {
        let entry = serde_json::json!({"path": "course.json", "size": declared_size, "digest": ""});
        let manifest = serde_json::json!({"format": FORMAT, "version": 1, "entries": [entry]}).to_string();
        let bomb = zipped(&[("course.json", &zeros[..]), (MANIFEST, manifest.as_bytes())]).into_inner();
        assert!(bomb.len() < 1 << 20);
        assert!(open(&bomb).err().unwrap().contains(expected));
    }
}

#[test]
fn rejects_invalid_course_with_specific_error() {
    type Edit = fn(&mut Course);
    let cases: [(Edit, &str); 19] = [
        (|course| course.about.slug = "CS 101".into(), "not a short name"),
        (|course| course.about.title = "evil\u{202e}txt".into(), "`title` contains an invisible character"),
        (|course| course.announcements[0].body = "\u{1b}]0;x\u{7}".into(), "announcement welcome"),
        (|course| course.materials[0].file.name = "../../.profile".into(), "an invalid file name"),
        (|course| course.materials[0].module = Some(9), "no such module"),
        (|course| course.policy.columns[0].formula = "hw9 + 1".into(), "in the column"),
        (|course| course.policy.allowances.clear(), "no allowance `tokens`"),
        (|course| course.policy.levels.truncate(1), "must start at 0"),
        (|course| course.checkers[0].tests.clear(), "no files in tests/"),
        (|course| course.assignments[0].group = Some("exams".into()), "no group `exams`"),
        (|course| course.team_sets.clear(), "no set of teams `labs`"),
        (|course| course.rubrics[0].assignment = "hw9".into(), "no assignment `hw9`"),
        (|course| course.assignments[1].slug = "hw1".into(), "occurs twice"),
        (|course| course.overrides[0].section = "Friday".into(), "no section `Friday`"),
        (|course| course.sections[0].name = "Default".into(), "occurs twice"),
        (|course| course.assignments[0].lock_at = Some(0), "before it closes"),
        (|course| course.assignments[0].submission_types = vec!["telepathy".into()], "not a kind of submission"),
        (|course| course.items.clear(), "has no question 2"),
        (|course| course.quizzes[0].assignment = "hw1".into(), "no such quiz"),
    ];
    for (index, (edit, expected)) in cases.into_iter().enumerate() {
        let mut course = course();
        edit(&mut course);
        let faults: Vec<_> = check::course(&course).into_iter().map(|fault| Problem::from(fault).to_string()).collect();
        assert!(faults.iter().any(|fault| fault.contains(expected)), "{index}: {faults:?}");
    }
}
