//! Tests imports and exports. Covers fetching submissions and uploading feedback as folders; exporting, importing and
//! copying courses; and downloading materials and personal data.

use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::{Class, Person, wait};
use serde_json::{Value, json};

const REFUSED: i32 = 1;

fn text(path: &Path) -> &str {
    path.to_str().expect("UTF-8")
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Reads a command's JSON output, and returns each listed file's path (relative to `root`) and state.
fn file_states(output: &Value, root: &Path) -> Vec<(String, String)> {
    let files = output["files"].as_array().expect("files").iter();
    let string_field = |file: &Value, field: &str| file[field].as_str().expect("a word").to_owned();
    let relative =
        |path: String| Path::new(&path).strip_prefix(root).expect("the path is under the root").display().to_string();
    files.map(|file| (relative(string_field(file, "path")), string_field(file, "state"))).collect()
}

/// Asserts that `fetch` is refused while `upload` is running on the same folder.
///
/// After saving the feedback on the server, an upload writes a record of the saved feedback to the folder. If the
/// upload couldn't write that record, it would wrongly report that nothing was saved.
fn assert_upload_blocks_fetch(upload: &[&str], class: &Class, fetch: &[&str]) {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    silent.set_nonblocking(true).expect("the socket can be made nonblocking");
    let address = silent.local_addr().expect("the listener has an address").to_string();
    let uploading = class.instructor.via(&address).start(&[upload, &["--timeout", "1h"]].concat());
    let _call = wait::until("the upload to call the cluster", TIMEOUT, || silent.accept().ok());
    class.instructor.run(fetch).refused(REFUSED, "LOCAL_FILE");
    uploading.kill();
}

#[test]
#[ignore = "slow"]
fn submissions_can_be_graded_in_a_local_folder() {
    let class = Class::with_hw1(1, &["--points", "10"]);
    let bob = class.another_student("bob");
    let essay = class.file("ada/essay.txt", "first");
    class.student.run(&["submit", "cs101/hw1", &essay, "--comment", "Please be kind."]).ok();
    bob.submit_text("cs101/hw1", "in words alone").ok();
    let dir = class.cluster.path("grading");
    let fetch = ["submission", "fetch", "cs101/hw1", "--dir", text(&dir)];
    let first = file_states(&class.instructor.run(&fetch).json(), &dir);
    let added = |name: &str| (name.to_owned(), "added".to_owned());
    assert_eq!(first, [added("ada/comment.txt"), added("ada/essay.txt"), added("bob/answer.txt")]);

    // Fetching again keeps the grader's edits and downloads new attempts.
    fs::write(dir.join("bob/answer.txt"), "in words alone (why?)").expect("writable");
    class.file("ada/essay.txt", "second");
    class.student.run(&["submit", "cs101/hw1", &essay]).ok();
    let again = class.instructor.run(&fetch);
    assert!(again.stderr.contains("ada submitted again"), "{}", again.stderr);
    let state = |name: &str, state: &str| (name.to_owned(), state.to_owned());
    let expected =
        [state("ada/comment.txt", "removed"), state("ada/essay.txt", "updated"), state("bob/answer.txt", "yours")];
    assert_eq!(file_states(&again.json(), &dir), expected);
    assert_eq!(read(&dir.join("ada/essay.txt")), "second");

    let sheet = read(&dir.join("grades.csv"));
    assert!(sheet.starts_with("username,name,score,feedback\n") && sheet.lines().count() == 3, "{sheet}");
    fs::write(dir.join("grades.csv"), "\u{feff}username;score;feedback\r\nada;9,5;\"Good;\nbut short.\"\r\nbob;4;\r\n")
        .expect("writable");
    class.file("grading/feedback/ada/remarks/page1.txt", "Line 3: why?");
    let upload = ["feedback", "upload", "cs101/hw1", text(&dir), "--reason", "read at home"];
    assert_upload_blocks_fetch(&upload, &class, &fetch);
    let preview = class.instructor.run(&[&upload[..], &["--preview"]].concat()).json();
    assert_eq!(
        class.instructor.run(&["audit", "list", "cs101"]).json()["entries"].to_string().matches("grade.set").count(),
        0
    );
    let saved = class.instructor.run(&upload).json();
    assert_eq!(saved["changes"], preview["changes"]);
    assert_eq!(saved["changes"][0]["after"]["score"], "9.5", "{saved}");
    let third = class.instructor.run(&upload).json();
    assert!(third["changes"].as_array().expect("changes").iter().all(|change| change["changed"] == false), "{third}");

    class.student.run(&["grade", "show", "cs101/hw1"]).ok();
    class.instructor.run(&["grade", "post", "cs101/hw1"]).ok();
    let back = class.cluster.path("back");
    class.student.run(&["grade", "fetch", "cs101/hw1", "--dir", text(&back)]).ok();
    assert_eq!(read(&back.join("remarks/page1.txt")), "Line 3: why?");

    // If any row has a mistake, none of the grades are changed.
    fs::write(dir.join("grades.csv"), "username,score\nada,1\nbobb,2\n").expect("writable");
    let refused = class.instructor.run(&upload).refused(REFUSED, "LOCAL_FILE");
    assert!(refused["error"]["message"].as_str().is_some_and(|words| words.contains("bobb")), "{refused}");
    let other = class.file("other.csv", "username,score\nbobb,2\n");
    let refused = class.instructor.run(&[&upload[..], &["--scores", &other]].concat()).refused(REFUSED, "LOCAL_FILE");
    assert!(refused.to_string().contains(&format!("`bobb` in {other}")), "{refused}");
    fs::write(dir.join("grades.csv"), "username,score\nada,1\nbob,2000\n").expect("writable");
    let refused = class.instructor.run(&upload).refused(REFUSED, "BAD_ROWS");
    assert_eq!(refused["error"]["rows"].as_array().map(Vec::len), Some(1), "{refused}");
    assert_eq!(refused["error"]["rows"][0]["place"], "bob", "{refused}");
    assert_eq!(class.student.run(&["grade", "show", "cs101/hw1"]).json()["grade"]["score"], "9.5");
    let skipping = [&upload[..], &["--skip-bad-rows"]].concat();
    for (score, bad_rows) in [("1", "bob,2000"), ("2", "bob,many\nbobb,2")] {
        fs::write(dir.join("grades.csv"), format!("username,score\nada,{score}\n{bad_rows}\n")).expect("writable");
        let saved = class.instructor.run(&skipping);
        assert!(saved.stderr.contains("Left out"), "{}", saved.stderr);
        assert_eq!(saved.json()["changes"][0]["after"]["score"], score);
    }

    // If a student left the course after the submissions were fetched, that student's row in `grades.csv` only causes a
    // warning.
    fs::write(dir.join("grades.csv"), "username,score\nada,8\nbob,2\n").expect("writable");
    class.instructor.run(&["roster", "state", "cs101", "bob", "inactive"]).ok();
    let without_bob = class.instructor.run(&upload);
    assert!(without_bob.stderr.contains("bob is no longer a student in this course"), "{}", without_bob.stderr);
    assert_eq!(without_bob.json()["changes"][0]["after"]["score"], "8");
}

/// The upload also warns if a newer attempt still needs a grade.
#[test]
#[ignore = "slow"]
fn uploading_unedited_folder_changes_no_grades() {
    let class = Class::with_nodes(1);
    class.instructor.run(&["policy", "set", "cs101", "--missing", "0"]).ok();
    class.assignment("hw1", &["--points", "10"]);
    class.assignment("hw2", &["--points", "10", "--due", "2020-01-06 23:59"]);
    let submit = ["submit", "cs101/hw1", "--text", "-"];
    class.student.run_with_input(&submit, "first").ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "9"]).ok();
    class.student.run_with_input(&submit, "second").ok();
    let ada_submission =
        |name: &str| class.instructor.run(&["submission", "list", name]).json()["submissions"][0].clone();
    wait::until_true("missing work to get its score", || ada_submission("cs101/hw2")["grade"]["automatic"] == true);
    for (name, warning) in [("cs101/hw1", "attempt 2 is the one to grade"), ("cs101/hw2", "")] {
        let (dir, before) = (class.cluster.path(name), ada_submission(name));
        class.instructor.run(&["submission", "fetch", name, "--dir", text(&dir)]).ok();
        let uploaded = class.instructor.run(&["feedback", "upload", name, text(&dir)]);
        assert!(uploaded.stderr.contains(warning), "{}", uploaded.stderr);
        assert_eq!(uploaded.column("changes", "changed"), ["false"]);
        assert_eq!(ada_submission(name), before);
    }
}

#[test]
fn download_without_submissions_names_the_score_sheet() {
    let class = Class::shared();
    class.assignment("nothing-submitted", &["--points", "10"]);
    let dir = class.cluster.path("nothing-submitted");

    let output =
        class.instructor.text_output(&["submission", "download", "cs101/nothing-submitted", "--dir", text(&dir)]);
    assert!(output.contains("nothing-submitted/grades.csv") && !output.contains("no files"), "{output}");
}

#[test]
fn scores_can_be_corrected_after_interrupted_upload() {
    let class = Class::shared();
    class.assignment("half-uploaded", &["--points", "10"]);
    class.student.submit_text("cs101/half-uploaded", "first").ok();
    let dir = class.cluster.path("half-uploaded");
    class.instructor.run(&["submission", "fetch", "cs101/half-uploaded", "--dir", text(&dir)]).ok();
    // Simulate an interrupted upload: the grade is saved on the server, but not recorded in the folder.
    class.instructor.run(&["grade", "set", "cs101/half-uploaded", "ada", "9"]).ok();
    for (score, changed) in [("9", "false"), ("8", "true")] {
        fs::write(dir.join("grades.csv"), format!("username,score\nada,{score}\n")).expect("writable");
        let uploaded = class.instructor.run(&["feedback", "upload", "cs101/half-uploaded", text(&dir)]);
        assert_eq!(uploaded.column("changes", "changed"), [changed]);
    }
}

#[test]
#[ignore = "slow"]
fn upload_accepts_pseudonyms_after_grades_are_posted() {
    let class = Class::with_hw1(1, &["--points", "10", "--anonymous", "true"]);
    for person in [&class.student, &class.another_student("bob")] {
        person.submit_text("cs101/hw1", "in words alone").ok();
    }
    let dir = class.cluster.path("grading");
    class.instructor.run(&["submission", "fetch", "cs101/hw1", "--dir", text(&dir)]).ok();
    let sheet = read(&dir.join("grades.csv"));
    let pseudonyms: Vec<&str> = sheet.lines().skip(1).filter_map(|row| row.split(',').next()).collect();
    assert!(pseudonyms.len() == 2 && pseudonyms[0].starts_with("anon~"), "{sheet}");
    // A colleague grades the first student and posts the grades, which reveals the names.
    class.instructor.run(&["grade", "set", "cs101/hw1", pseudonyms[0], "5"]).ok();
    class.instructor.run(&["grade", "post", "cs101/hw1"]).ok();
    for score in ["8", "9"] {
        fs::write(dir.join("grades.csv"), format!("username,score\n{},{score}\n", pseudonyms[1])).expect("writable");
        let uploaded = class.instructor.run(&["feedback", "upload", "cs101/hw1", text(&dir)]).json();
        let change = &uploaded["changes"][0];
        assert_eq!((&change["changed"], &change["after"]["score"]), (&json!(true), &json!(score)), "{uploaded}");
    }
}

/// Installs nbgrader into `to` and returns the path of its sample course. Returns `None` if pip is missing or fails.
fn install_nbgrader_sample(to: &Path) -> Option<PathBuf> {
    let options = ["--no-deps", "--quiet", "--disable-pip-version-check", "--target", text(to)];
    let fetched = Command::new("pip").arg("install").args(options).arg("nbgrader==0.9.6").output();
    let course = to.join("nbgrader/docs/source/user_guide");
    match fetched {
        Ok(done) if done.status.success() && course.join("grades.csv").exists() => Some(course),
        Ok(done) => {
            lectern_tests::skip(&format!("pip could not get nbgrader: {}", String::from_utf8_lossy(&done.stderr)));
            None
        }
        Err(error) => {
            lectern_tests::skip(&format!("pip is missing: {error}"));
            None
        }
    }
}

/// Fetched submissions have nbgrader's layout, and nbgrader's grades and feedback can be uploaded.
#[test]
#[ignore = "needs python3"]
fn submissions_can_be_graded_with_nbgrader() {
    let class = Class::shared();
    let Some(sample) = install_nbgrader_sample(&class.cluster.path("problem-set-pip")) else { return };
    class.assignment("problem-set", &["--points", "23"]);
    let people = ["bitdiddle", "hacker"].map(|name| (name, class.another_student(name)));
    for (name, person) in &people {
        let work = sample.join("submitted").join(name).join("ps1");
        person.run(&["submit", "cs101/problem-set", text(&work)]).ok();
    }
    let dir = class.cluster.path("problem-set-course");
    let fetch = ["submission", "fetch", "cs101/problem-set", "--dir", text(&dir), "--nbgrader=ps1"];
    class.instructor.run(&fetch).ok();
    for (name, _) in &people {
        for file in ["problem1.ipynb", "problem2.ipynb", "jupyter.png"] {
            let path = Path::new("submitted").join(name).join("ps1").join(file);
            assert_eq!(
                fs::read(dir.join(&path)).expect("fetched"),
                fs::read(sample.join(&path)).expect("there"),
                "{file}"
            );
        }
        let time = read(&dir.join("submitted").join(name).join("ps1/timestamp.txt"));
        assert!(time.ends_with(" UTC") && time.len() == 30, "{time}");
    }
    // Copy in nbgrader's results: the feedback, and the gradebook as written by `nbgrader export`.
    let copied =
        Command::new("cp").arg("-r").args([sample.join("feedback"), sample.join("grades.csv"), dir.clone()]).status();
    assert!(copied.expect("cp runs").success());
    let upload = ["feedback", "upload", "cs101/problem-set", text(&dir), "--nbgrader=ps1"];
    let preview = class.instructor.run(&[&upload[..], &["--preview"]].concat()).json();
    let saved = class.instructor.run(&upload).json();
    assert_eq!(saved["changes"], preview["changes"]);
    let scores: Vec<&Value> =
        saved["changes"].as_array().expect("changes").iter().map(|it| &it["after"]["score"]).collect();
    assert_eq!(scores, [&json!("1.5"), &json!("3")], "{saved}");
    class.instructor.run(&["grade", "post", "cs101/problem-set"]).ok();
    let back = class.cluster.path("problem-set-back");
    people[0].1.run(&["grade", "fetch", "cs101/problem-set", "--dir", text(&back)]).ok();
    let html = "feedback/bitdiddle/ps1/problem1.html";
    assert_eq!(read(&back.join("problem1.html")), read(&sample.join(html)));
}

const ITEMS: &str = r#"
[[item]]
kind = "choice"
prompt = "How often does the loop run?"
option = [{ text = "never" }, { text = "three times", right = true }]

[[item]]
kind = "short_text"
prompt = "Who wrote the first program?"
accepted = ["Ada Lovelace"]
"#;

const RUBRIC: &str = "[[criterion]]\ntitle = \"Right\"\npoints = \"10\"\n";

/// Fills `cs101` with every kind of course content.
fn populate_course(class: &Class) {
    let run = |args: &[&str]| drop(class.instructor.run(args).ok());
    run(&["course", "update", "cs101", "--time-zone", "Europe/Berlin", "--term", "Autumn"]);
    run(&["section", "create", "cs101", "Monday"]);
    run(&["team", "create", "cs101", "labs", "--max-size", "3", "--sign-up"]);
    run(&["module", "create", "cs101", "Week 1", "--release", "2026-10-05 08:00"]);
    let notes = class.file("notes.md", "# Names\n\nA name stands for a value.\n");
    run(&["material", "add", "cs101", &notes, "--module", "Week 1", "--title", "Notes"]);
    run(&["group", "create", "cs101/homework", "--name", "Homework", "--weight", "60", "--drop-lowest", "1"]);
    let due = ["--points", "10", "--due", "2026-10-12 23:59"];
    class.assignment("hw1", &[&due[..], &["--group", "homework", "--teams", "labs", "--attach", &notes]].concat());
    run(&["rubric", "set", "cs101/hw1", &class.file("rubric.toml", RUBRIC)]);
    run(&["override", "set", "cs101/hw1", "--section", "Monday", "--due", "2026-10-14 23:59"]);
    run(&["group", "update", "cs101/homework", "--never-drop", "hw1"]);
    run(&["policy", "set", "cs101", "--scheme", "A=90 B=80 F=0"]);
    let quiz_toml = "access_code = \"swordfish\"\n[[entry]]\nitem = 2\n[[entry]]\nitem = 1\n";
    let (items, quiz) = (class.file("items.toml", ITEMS), class.file("quiz.toml", quiz_toml));
    run(&["item", "add", "cs101", &items]);
    run(&["item", "release", "cs101", "2"]);
    run(&["comment", "keep", "cs101", "Say why.", "--shared"]);
    run(&["quiz", "create", "cs101/quiz1", &quiz, "--title", "Who?", "--due", "2026-11-30 23:59"]);
    // An archived question stays in the existing quiz, but new quizzes can't use it.
    run(&["item", "archive", "cs101/1"]);
    run(&["announcement", "post", "cs101", "--title", "Room", "--body", "We meet in room 5."]);
}

fn export(person: &Person, course: &str, to: &Path) -> Vec<u8> {
    person.run(&["course", "export", course, "--output", text(to)]).ok();
    fs::read(to).expect("exported")
}

#[test]
#[ignore = "needs python3"]
fn exported_course_can_be_imported_into_another_cluster() {
    let class = Class::with_nodes(1);
    populate_course(&class);
    let file = class.cluster.path("cs101.zip");
    let bytes = export(&class.instructor, "cs101", &file);
    assert!(
        export(&class.instructor, "cs101", &class.cluster.path("again.zip")) == bytes,
        "exporting twice gave different bytes"
    );
    class.instructor.run(&["course", "export", "cs101", "--output", text(&file)]).refused(REFUSED, "LOCAL_FILE");
    class.student.with_program("lectern-instructor").run(&["course", "export", "cs101"]).refused(REFUSED, "WRONG_ROLE");

    let other = Class::with_nodes(1);
    let refused = other.admin.run(&["course", "import", text(&file)]);
    assert_eq!(refused.code, 2, "cs101 already exists: {}", refused.stderr);
    let import = ["course", "import", text(&file), "--as", "cs102"];
    let imported = other.admin.run(&import).json();
    assert!(imported["made"].as_array().is_some_and(|imported| imported.len() == 13), "{imported}");
    assert_eq!(other.admin.run(&import).json()["made"], json!([]), "a second run creates nothing");
    other.student.run(&["course", "show", "cs102"]).refused(REFUSED, "NOT_FOUND");
    let back = other.cluster.path("cs102.zip");
    other.admin.run(&["course", "export", "cs102", "--output", text(&back)]).ok();
    let (mut before, mut after) = (read_archive(&file), read_archive(&back));
    for course in [&mut before, &mut after] {
        course["course.json"]["slug"].take();
        course["announcements.json"][0]["posted_at"].take();
        for (name, differs) in [("course.toml", "slug ="), ("announcements/room.md", "posted =")] {
            let lines = course[name].as_str().expect("a text").lines().filter(|line| !line.starts_with(differs));
            course[name] = lines.collect::<Vec<_>>().join("\n").into();
        }
    }
    assert_eq!(after, before);
    other.admin.run(&["course", "export", "cs102", "--folder-only", "--force", "--output", text(&back)]).ok();
    let folder = read_archive(&back);
    assert!(folder["course.toml"].is_string() && folder["course.json"].is_null(), "{folder}");

    // `course pull` writes the whole course to a folder, so `course plan` finds no differences afterwards.
    let dir = class.cluster.path("pulled");
    class.instructor.run(&["course", "pull", text(&dir), "--course", "cs101"]).ok();
    let plan = class.instructor.run(&["course", "plan", text(&dir)]).json();
    assert!(["changes", "changed_on_server", "conflicts"].iter().all(|list| plan[*list] == json!([])), "{plan}");

    // If the target cluster has its own academic terms, the import must use one of them.
    other.admin.run(&["term", "create", "Spring 2027"]).ok();
    let import = ["course", "import", text(&file), "--as", "cs103"];
    other.admin.run(&import).refused(REFUSED, "NOT_FOUND");
    other.admin.run(&[&import[..], &["--term", "Spring 2027"]].concat()).ok();
    assert_eq!(other.admin.run(&["course", "show", "cs103"]).json()["term"], "Spring 2027");
}

#[test]
#[ignore = "needs python3"]
fn course_export_includes_submissions_and_feedback() {
    let class = Class::with_hw1(1, &["--points", "10", "--anonymous", "true"]);
    class.assignment("exam", &["--points", "10"]);
    class.student.submit_text("cs101/hw1", "my words").ok();
    class.instructor.run(&["grade", "set", "cs101/exam", "ada", "6", "--feedback", "Well argued."]).ok();
    // `Ada` and `ada` are the same user, so this updates the existing grade and keeps its feedback.
    class.instructor.run(&["grade", "set", "cs101/exam", "Ada", "7"]).ok();
    let file = class.cluster.path("cs101.zip");
    class.instructor.run(&["course", "export", "cs101", "--work", "--output", text(&file)]).ok();
    let contents = read_archive(&file);
    assert_eq!(contents["record/work/exam/ada.json"]["grade"]["feedback"], "Well argued.", "{contents}");
    assert!(contents.to_string().contains("my words"), "{contents}");
    class.admin.run(&["course", "import", text(&file), "--check"]).ok();
}

#[test]
#[ignore = "slow"]
fn loading_an_empty_course_says_that_it_was_created() {
    let class = Class::with_nodes(1);
    class.file("bare/course.toml", "[course]\nslug = \"bare\"\ncode = \"B 1\"\ntitle = \"Bare\"\n");
    let folder = class.cluster.path("bare");
    let load = ["course", "load", text(&folder)];
    assert_eq!(class.admin.text_output(&load).trim(), "bare: created 1 course.");
    assert_eq!(class.admin.text_output(&load).trim(), "bare: nothing to create. It has everything already.");
}

/// A Python script that prints all files in a course archive, except the manifest, as one object.
const UNPACK: &str = "import sys, zipfile, json
z = zipfile.ZipFile(sys.argv[1])
read = lambda n: json.loads(z.read(n)) if n.endswith('.json') else z.read(n).decode()
print(json.dumps({n: read(n) for n in z.namelist() if n != 'manifest.json'}))";

fn read_archive(archive: &Path) -> Value {
    let unpacked = Command::new("python3").args(["-c", UNPACK, text(archive)]).output().expect("python runs");
    serde_json::from_slice(&unpacked.stdout).expect("JSON")
}

/// Finds a file near the middle of a zip archive, and returns the offset of that file's data. The test corrupts file
/// data rather than a header, because damage to some header bytes goes undetected.
fn content_near_the_middle(zip: &[u8]) -> usize {
    const HEADER: usize = 30;
    let header = zip[..zip.len() / 2].windows(4).rposition(|four| four == b"PK\x03\x04").expect("a header");
    let length = |at: usize| usize::from(u16::from_le_bytes([zip[header + at], zip[header + at + 1]]));
    header + HEADER + length(26) + length(28)
}

/// Also checks that importing a damaged archive creates nothing.
#[test]
#[ignore = "slow"]
fn interrupted_import_of_a_course_can_be_resumed() {
    let class = Class::with_nodes(1);
    populate_course(&class);
    let file = class.cluster.path("cs101.zip");
    let mut bytes = export(&class.instructor, "cs101", &file);
    let content = content_near_the_middle(&bytes);
    bytes[content] ^= 1;
    let damaged = class.file("damaged.zip", &bytes);
    class.admin.run(&["course", "import", &damaged, "--as", "cs103"]).refused(REFUSED, "LOCAL_FILE");
    class.admin.run(&["course", "show", "cs103"]).refused(REFUSED, "NOT_FOUND");

    // Kill the import at several stages. The final course must be complete and have no duplicates.
    let import = ["course", "import", text(&file), "--as", "cs104"];
    for probe in [["course", "show", "cs104"], ["material", "read", "cs104/notes"], ["assignment", "show", "cs104/hw1"]]
    {
        let running = class.admin.start(&import);
        wait::until_true("part of the course to be imported", || class.admin.run(&probe).code == 0);
        running.kill();
    }
    class.admin.run(&import).ok();
    let count = |list: &[&str], field: &str| class.admin.run(list).json()[field].as_array().map(Vec::len);
    assert_eq!(count(&["module", "list", "cs104"], "modules"), Some(1));
    assert_eq!(count(&["material", "list", "cs104"], "materials"), Some(1));
    assert_eq!(count(&["assignment", "list", "cs104"], "assignments"), Some(2));
    assert_eq!(count(&["item", "list", "cs104"], "items"), Some(1), "the other item is archived");
    assert_eq!(count(&["announcement", "list", "cs104"], "announcements"), Some(1));
    let quiz = class.admin.run(&["quiz", "show", "cs104/quiz1"]).json();
    assert_eq!(quiz["quiz"]["questions"], 2, "{quiz}");
    let is_published = || class.admin.run(&["assignment", "show", "cs104/quiz1"]).json()["published"] == true;
    assert!(is_published());
    // Importing again doesn't republish a quiz that the staff have since unpublished.
    class.admin.run(&["assignment", "update", "cs104/quiz1", "--published", "false"]).ok();
    class.admin.run(&import).ok();
    assert!(!is_published());
}

/// Dates move to the new term but keep their local time of day, even across a daylight saving change.
#[test]
#[ignore = "slow"]
fn copied_course_keeps_its_local_due_times() {
    let class = Class::with_nodes(1);
    populate_course(&class);
    let copy = ["course", "copy", "cs101", "cs101-s27", "--start", "2027-04-05", "--term", "Spring 2027"];
    // A user who may not create courses is refused even with `--preview`.
    for args in [&copy[..], &[&copy[..], &["--preview"]].concat()] {
        class.instructor.run(args).refused(REFUSED, "WRONG_ROLE");
    }
    let preview = class.admin.run(&[&copy[..], &["--preview"]].concat()).json();
    class.admin.run(&["course", "show", "cs101-s27"]).refused(REFUSED, "NOT_FOUND");
    let copied = class.admin.run(&copy).json();
    assert_eq!((&copied["made"], &copied["assignments"]), (&preview["made"], &preview["assignments"]));
    assert_eq!(copied["made"].as_array().map(Vec::len), Some(12), "everything but announcements: {copied}");
    let add = class.admin.run(&[&copy[..], &["--add", "--preview"]].concat()).json();
    assert_eq!(add["made"], json!([]), "nothing is left to add");
    // Repeating the copy with a different start date is refused, because half of the course would keep the old dates.
    let other_day = ["course", "copy", "cs101", "cs101-s27", "--start", "2027-04-12", "--term", "Spring 2027"];
    class.admin.run(&other_day).refused(2, "USAGE");
    let due =
        |slug: &str| class.admin.run(&["assignment", "show", &format!("cs101-s27/{slug}")]).json()["due_at"].clone();
    assert_eq!(due("hw1"), "2027-04-12T21:59:59Z");
    assert_eq!(due("quiz1"), "2027-05-31T21:59:59Z", "the local time is preserved across DST");
    let course = class.admin.run(&["course", "show", "cs101-s27"]).json();
    assert_eq!((&course["state"], &course["term"]), (&json!("unpublished"), &json!("Spring 2027")), "{course}");
    let sections = class.admin.run(&["section", "list", "cs101-s27"]).json();
    assert_eq!((&sections["sections"][1]["name"], &sections["sections"][1]["students"]), (&json!("Monday"), &json!(0)));
    let moved = class.admin.run(&["override", "list", "cs101-s27/hw1"]).json();
    assert!(moved.to_string().contains("2027-04-14T21:59:59Z"), "{moved}");
    let attached = |course: &str| {
        let shown = class.admin.run(&["assignment", "show", &format!("{course}/hw1")]).json();
        (shown["attachments"][0]["name"].clone(), shown["attachments"][0]["digest"].clone())
    };
    assert_eq!(attached("cs101-s27"), attached("cs101"));
    let quiz = class.admin.run(&["quiz", "show", "cs101-s27/quiz1"]).json();
    let code = quiz["quiz"]["settings"]["access_code"].as_str().expect("a code");
    assert!(!code.is_empty() && code != "swordfish", "the copy needs a new access code, got `{code}`");
    // Once the copied course is published, repeating the command doesn't restore content that was deleted from that
    // course.
    class.admin.run(&["assignment", "remove", "cs101-s27/quiz1"]).ok();
    class.admin.run(&["course", "publish", "cs101-s27"]).ok();
    class.admin.run(&copy).refused(2, "USAGE");
    class.admin.run(&["assignment", "show", "cs101-s27/quiz1"]).refused(REFUSED, "NOT_FOUND");
    class.admin.run(&["course", "copy", "cs101", "cs101"]).refused(2, "USAGE");
}

/// The quota isn't copied, because only an administrator can raise a quota. The grace period and the tutor setting are
/// copied.
#[test]
#[ignore = "slow"]
fn instructor_can_copy_all_course_settings_except_quota() {
    let class = Class::with_nodes(1);
    let quota = (100_u64 << 30).to_string();
    let raise_quota = ["course", "update", "cs101", "--course-quota-bytes", quota.as_str()];
    class.admin.run(&raise_quota).ok();
    class.instructor.run(&["course", "update", "cs101", "--grace-seconds", "300", "--tutor", "off"]).ok();
    class.admin.run(&["account", "update", "noether", "--course-creator", "true"]).ok();
    class.instructor.run(&["course", "copy", "cs101", "cs101-s27", "--shift", "26w"]).ok();
    let settings = |course: &str| {
        let shown = class.instructor.run(&["course", "show", course]).json();
        ["grace_seconds", "tutor", "course_quota_bytes"].map(|field| shown[field].clone())
    };
    let [before, after] = ["cs101", "cs101-s27"].map(settings);
    assert_eq!(after[..2], before[..2]);
    assert_ne!(after[2], before[2], "only an administrator can increase it");
}

/// The target course already has a question bank, so the imported questions get new numbers.
#[test]
#[ignore = "slow"]
fn imported_quiz_keeps_its_questions() {
    let class = Class::with_nodes(1);
    populate_course(&class);
    let file = class.cluster.path("cs101.zip");
    class.instructor.run(&["course", "export", "cs101", "--people", "--output", text(&file)]).ok();
    class.admin.run(&["course", "create", "cs105", "--title", "Another one"]).ok();
    let own = "[[item]]\nkind = \"short_text\"\nprompt = \"What is a name?\"\naccepted = [\"a word\"]\n";
    class.admin.run(&["item", "add", "cs105", &class.file("own.toml", own)]).ok();
    let add = ["course", "import", text(&file), "--as", "cs105", "--add"];
    let added = class.admin.run(&add).json();
    assert_eq!(added["left_out"], json!(["people"]), "{added}");
    let quiz = class.admin.run(&["quiz", "show", "cs105/quiz1"]).json();
    let entries = quiz["quiz"]["settings"]["entries"].as_array().expect("entries");
    assert_eq!(entries.iter().map(|entry| &entry["item"]).collect::<Vec<_>>(), [&json!(3), &json!(2)]);
    let numbers = |list: &[&str]| {
        let items = class.admin.run(&[&["item", "list", "cs105"], list].concat()).json();
        items["items"].as_array().expect("items").iter().map(|item| item["number"].clone()).collect::<Vec<_>>()
    };
    assert_eq!((numbers(&[]), numbers(&["--archived"])), (vec![json!(1), json!(3)], vec![json!(2)]));
    assert_eq!(class.admin.run(&add).json()["made"], json!([]), "a second run creates nothing");
}

#[test]
#[ignore = "slow"]
fn mirroring_updates_materials_but_keeps_local_edits() {
    let class = Class::with_nodes(1);
    let notes = class.file("notes.md", "one");
    let card = class.file("card.txt", "card");
    class.instructor.run(&["module", "create", "cs101", "Week 1"]).ok();
    class.instructor.run(&["material", "add", "cs101", &notes, "--module", "Week 1"]).ok();
    class.instructor.run(&["material", "add", "cs101", &card]).ok();
    let dir = class.cluster.path("mirror");
    let mirror = || {
        let ran = class.student.run(&["mirror", text(&dir)]).json();
        file_states(&ran["courses"][0], &dir.join("cs101"))
    };
    assert_eq!(mirror().len(), 3);
    assert!(mirror().iter().all(|(_, state)| state == "unchanged"));
    fs::write(dir.join("cs101/card.txt"), "card, with my notes").expect("writable");
    class.file("notes.md", "two");
    class.file("card.txt", "another card");
    class.instructor.run(&["material", "update", "cs101/notes", "--file", &notes]).ok();
    class.instructor.run(&["material", "update", "cs101/card", "--file", &card]).ok();
    let state = |name: &str, state: &str| (name.to_owned(), state.to_owned());
    assert_eq!(
        mirror(),
        [state("Week 1/notes.md", "updated"), state("card.txt", "yours"), state("index.md", "unchanged")]
    );
    assert_eq!(read(&dir.join("cs101/card.txt")), "card, with my notes");
    class.instructor.run(&["material", "remove", "cs101/notes"]).ok();
    class.instructor.run(&["material", "remove", "cs101/card"]).ok();
    assert_eq!(
        mirror(),
        [state("Week 1/notes.md", "removed"), state("card.txt", "yours"), state("index.md", "updated")]
    );
    assert!(!dir.join("cs101/Week 1").exists() && dir.join("cs101/card.txt").exists());
}

#[test]
#[ignore = "slow"]
fn student_exports_only_their_own_data() {
    let class = Class::with_hw1(1, &["--points", "10"]);
    let essay = class.file("essay.txt", "my essay");
    class.student.run(&["submit", "cs101/hw1", &essay]).ok();
    class.student.run(&["thread", "ask", "cs101", "--title", "Part 2?", "--body", "What is meant?"]).ok();
    let bob = class.another_student("bob");
    bob.run(&["thread", "ask", "cs101", "--title", "Room?", "--body", "words of bob"]).ok();
    let dir = class.cluster.path("own");
    class.student.run(&["own-data", text(&dir)]).ok();
    assert_eq!(read(&dir.join("cs101/hw1/attempt-1/essay.txt")), "my essay");
    assert!(read(&dir.join("account.json")).contains("Ada Lovelace"));
    let questions = read(&dir.join("cs101/questions.json"));
    assert!(questions.contains("What is meant?") && !questions.contains("words of bob"), "{questions}");

    class.instructor.run(&["roster", "remove", "cs101", "ada"]).ok();
    let dir = class.cluster.path("own-after-leaving");
    class.student.run(&["own-data", text(&dir)]).ok();
    assert_eq!(read(&dir.join("cs101/hw1/attempt-1/essay.txt")), "my essay");
    let records = read(&dir.join("cs101/records.json"));
    assert!(records.contains("\"enrollment\"") && !records.contains("words of bob"), "{records}");
    assert!(records.contains("cs101/hw1/attempt-1/essay.txt"), "{records}");
}
