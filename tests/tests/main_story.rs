//! Takes a course from the roster import to a posted grade, using subcommands. The cluster has three nodes, and its
//! leaders are killed along the way.

use std::fs;
use std::path::{Path, PathBuf};

use lectern_tests::Person;
use lectern_tests::cluster::{Cluster, make_file};
use serde_json::Value;

const MIB: usize = 1024 * 1024;
/// A real PDF of only 17 pages. A much longer PDF could exceed the extractor's time limit in an unoptimised build on a
/// busy machine.
const REAL_PDF: &str = "/usr/share/doc/shared-mime-info/shared-mime-info-spec.pdf";

/// Kills the leader twice, and then all nodes at once.
#[test]
fn course_workflow_survives_node_crashes() {
    let mut cluster = Cluster::bootstrap(3).with_slow_uploads().started();
    let admin = cluster.admin();
    let instructor = cluster.account(&admin, "noether", "Emmy Noether");
    set_up_the_course(&admin, &instructor);
    let student = activate_from_the_exported_codes(&cluster, &instructor);
    let reading = publish_a_real_pdf(&instructor, &student);

    // The student saves a draft, then submits a 20 MiB file. Kill the leader during the upload.
    let essay = "Every symmetry has its conserved quantity.\n";
    let draft = student.run_with_input(&["draft", "save", "cs101/hw1", "-"], essay).json();
    assert_eq!(draft["revision"], 1);
    let big = cluster.path("measurements.bin");
    make_file(&big, 20 * MIB, 7);
    assert_eq!(cluster.status()["nodes"].as_array().map(Vec::len), Some(3));
    let submit = ["submit", "cs101/hw1", big.to_str().expect("UTF-8"), "--draft", "--comment", "as discussed"];
    let is_midway = || is_partly_uploaded(&student, "cs101/hw1", 20 * MIB);
    let (upload, first) = cluster.kill_leader_during(|| student.start(&submit), |it| !it.is_running() || is_midway());
    let receipt = upload.finish().json();
    assert_eq!(receipt["submission"]["attempt"], 1);
    assert_eq!(receipt["submission"]["late"], false);
    assert_eq!(receipt["submission"]["text"], essay);
    let digest = b3sum(&big);
    assert_eq!(receipt["submission"]["files"][0]["digest"], digest.as_str());
    cluster.start_node(first);

    // Kill the leader while the instructor is grading.
    let waiting = instructor.run(&["submission", "list", "cs101/hw1", "--needs-grading"]).json();
    assert_eq!(waiting["submissions"].as_array().map(Vec::len), Some(1), "{waiting}");
    let second = cluster.kill_leader();
    let graded = instructor
        .run(&["grade", "set", "cs101/hw1", "ada", "87.5", "--feedback", "Clear and complete; see page 3."])
        .json();
    assert_eq!(graded["grade"]["score"], "87.5");
    cluster.start_node(second);
    let unseen = student.run(&["grade", "list", "cs101"]).json();
    assert_eq!(unseen["grades"][0]["grade"], Value::Null, "a grade is hidden until it is posted: {unseen}");
    instructor.run(&["grade", "post", "cs101/hw1"]).ok();
    assert_the_student_sees_the_grade(&student);

    // Kill all nodes at once. No data may be lost.
    cluster.await_caught_up();
    cluster.kill_all();
    cluster.start_all();
    assert_the_student_sees_the_grade(&student);
    let back = cluster.path("back");
    student.run(&["submission", "fetch", "cs101/hw1", "--dir", back.to_str().expect("UTF-8")]).ok();
    assert!(
        fs::read(back.join("measurements.bin")).expect("fetched") == fs::read(&big).expect("made"),
        "the fetched file matches the original"
    );
    if let Some((path, slug)) = reading {
        let saved = cluster.path("saved.pdf");
        student.run(&["material", "save", &format!("cs101/{slug}"), "--output", saved.to_str().expect("UTF-8")]).ok();
        assert!(
            fs::read(saved).expect("saved") == fs::read(path).expect("installed"),
            "the fetched file matches the original"
        );
    }
    let saved_draft = student.run(&["draft", "show", "cs101/hw1"]).json();
    assert_eq!(saved_draft["text"], essay);
    cluster.assert_none_stopped();
}

fn set_up_the_course(admin: &Person, instructor: &Person) {
    admin.run_line("course create cs101 --code 'CS 101' --title Invariants --instructor noether").ok();
    instructor.run(&["course", "publish", "cs101"]).ok();
    let users = "user_id,login_id,full_name,email,status\n\
                 s-1,ada,Ada Lovelace,ada@example.org,active\n\
                 s-2,grace,Grace Hopper,grace@example.org,active\n";
    let enrollments = "course_id,user_id,role,section_id,status\n\
                       cs101,s-1,student,,active\n\
                       cs101,s-2,student,,active\n";
    instructor.write("users.csv", users);
    instructor.write("enrollments.csv", enrollments);
    let import = "roster import cs101 --enrollments enrollments.csv --users users.csv";
    let preview = instructor.run_line(&format!("{import} --preview")).json();
    let saved = instructor.run_line(import).json();
    assert_eq!(preview["rows"], saved["rows"], "the preview equals what is saved");
    assert_eq!(saved["invited"], 2);
    instructor
        .run_line("assignment create cs101/hw1 --title Symmetry --points 100 --due +2d --type text --type files")
        .ok();
}

fn activate_from_the_exported_codes(cluster: &Cluster, instructor: &Person) -> Person {
    let codes = instructor.run(&["roster", "codes", "cs101"]).json();
    let all = codes["codes"].as_array().expect("codes");
    assert_eq!(all.len(), 2, "{codes}");
    let ada = all.iter().find(|code| code["username"] == "ada").expect("ada has a code");
    cluster.activate("ada", ada["code"].as_str().expect("a code is text")).with_program("lectern-student")
}

/// Uploads a PDF from Debian's documentation and reads it as the student. Returns the PDF's path and slug. If that PDF
/// isn't installed, reports a skip and returns `None`.
fn publish_a_real_pdf(instructor: &Person, student: &Person) -> Option<(PathBuf, &'static str)> {
    if !Path::new(REAL_PDF).exists() {
        lectern_tests::skip("no real PDF is installed; install shared-mime-info");
        return None;
    }
    instructor.run(&["material", "add", "cs101", REAL_PDF, "--slug", "reference", "--title", "The reference"]).ok();
    let read = ["material", "read", "cs101/reference", "--page", "2", "--pages", "3", "--timeout", "5m"];
    let pages = student.run(&read).json();
    assert_eq!(pages["pages"][0]["number"], 2);
    assert!(pages["total_pages"].as_u64() > Some(10), "{}", pages["total_pages"]);
    let text: String =
        pages["pages"].as_array().expect("pages").iter().filter_map(|page| page["text"].as_str()).collect();
    assert!(text.contains("Shared MIME-info Database"), "{text}");
    Some((REAL_PDF.into(), "reference"))
}

/// Returns true if the cluster has stored some, but not all, chunks of the student's pending upload.
pub fn is_partly_uploaded(student: &Person, assignment: &str, bytes: usize) -> bool {
    let attempts = student.run(&["submission", "list", assignment]).json();
    let missing = attempts["pledges"][0]["missing_chunks"].as_u64().unwrap_or(0);
    let total = bytes.div_ceil(lectern_proto::CHUNK_BYTES) as u64;
    (1..total).contains(&missing)
}

fn assert_the_student_sees_the_grade(student: &Person) {
    let grades = student.run(&["grade", "list", "cs101"]).json();
    assert_eq!(grades["grades"][0]["grade"]["score"], "87.5", "{grades}");
    assert_eq!(grades["grades"][0]["grade"]["feedback"], "Clear and complete; see page 3.");
}

fn b3sum(path: &Path) -> String {
    blake3::hash(&fs::read(path).expect("readable")).to_hex().to_string()
}
