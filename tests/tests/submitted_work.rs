//! Tests realistic kinds of files in handouts and submissions: folders, archives, notebooks and legacy encodings.

use std::io::{Cursor, Write as _};

use lectern_tests::wait::TIMEOUT;
use lectern_tests::{Class, wait};
use serde_json::{Value, json};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

pub fn zip_archive(files: &[(&str, &str)]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

/// Creates the assignment `cs101/<slug>`, which accepts submissions of type `kind`.
fn create_assignment(class: &Class, slug: &str, kind: &str, options: &[&str]) {
    let name = format!("cs101/{slug}");
    let base = ["assignment", "create", &name, "--title", slug, "--type", kind];
    class.instructor.run(&[&base[..], options].concat()).ok();
}

fn names(files: &Value) -> Vec<&str> {
    files.as_array().expect("files").iter().map(|file| file["name"].as_str().expect("a name")).collect()
}

/// `start` downloads the folders attached to an assignment, and unpacks the attached archives. `submit` leaves those
/// archives out of the submission.
#[test]
fn starter_folders_and_archives_are_downloaded() {
    let class = Class::shared();
    let main = class.file("tides/tides.py", "print('tides')\n");
    class.file("tides/north/heights.txt", "3 1\n");
    class.file("tides/south/heights.txt", "2 2\n");
    class.file("tides/south/__pycache__/x.pyc", "x");
    let [north, south] = ["tides/north", "tides/south"].map(|name| class.cluster.path(name).display().to_string());
    let maps =
        class.file("tides/maps.zip", zip_archive(&[("maps/bay.txt", "~~~\n"), ("__MACOSX/maps/._bay.txt", "x")]));
    let attached = ["--attach", &main, "--attach", &north, "--attach", &south, "--attach", &maps];
    create_assignment(&class, "tides", "directory", &attached);
    let shown = class.student.run(&["assignment", "show", "cs101/tides"]).json();
    assert_eq!(names(&shown["attachments"]), ["tides.py", "north/heights.txt", "south/heights.txt", "maps.zip"]);

    let started = class.student.run_line("start cs101/tides").json();
    assert_eq!(started["unpacked"], json!(["maps/bay.txt"]));
    let work = class.student.inside("tides");
    assert_eq!((work.read("south/heights.txt"), work.read("maps/bay.txt")), ("2 2\n".into(), "~~~\n".into()));
    work.write("tides.py", "print('mine')\n");
    let submitted = work.run_line("submit").json();
    let sent = names(&submitted["submission"]["files"]);
    assert_eq!(
        sent,
        ["maps/bay.txt", "north/heights.txt", "south/heights.txt", "tides.py"],
        "all files needed to run the work are submitted"
    );

    // If the assignment takes files, unchanged data in subfolders is submitted only along with work in a subfolder.
    create_assignment(&class, "waves", "files", &attached[..4]);
    class.student.run_line("start cs101/waves").ok();
    let work = class.student.inside("waves");
    work.write("tides.py", "print('waves')\n");
    assert_eq!(names(&work.run_line("submit").json()["submission"]["files"]), ["tides.py"]);
    work.write("north/own.txt", "mine");
    let submitted = work.run_line("submit").json();
    assert_eq!(names(&submitted["submission"]["files"]), ["north/heights.txt", "north/own.txt", "tides.py"]);
}

#[test]
fn corrected_starter_files_keep_the_work() {
    let class = Class::shared();
    let publish = |version: &str| {
        let answer = class.file("reefs/answer.py", format!("answer {version}"));
        let helper = class.file("reefs/helper.py", format!("helper {version}"));
        let maps = class.file("reefs/maps.zip", zip_archive(&[(&format!("maps/{version}.txt"), "~")]));
        ["--attach".into(), answer, "--attach".into(), helper, "--attach".into(), maps]
    };
    create_assignment(&class, "reefs", "directory", &publish("1").each_ref().map(String::as_str));
    class.student.run_line("start cs101/reefs").ok();
    let work = class.student.inside("reefs");
    work.write("answer.py", "mine");

    let attached = publish("2");
    let attached = attached.each_ref().map(String::as_str);
    class.instructor.run(&[&["assignment", "edit", "cs101/reefs"][..], &attached[..]].concat()).ok();
    let refused = work.run_line("assignment download cs101/reefs");
    assert!(refused.stderr.contains("start cs101/reefs") && !refused.stderr.contains("--force"), "{}", refused.stderr);

    let changes = work.run_line("start cs101/reefs").json()["changes"].take();
    let expected = json!({
        "added": ["maps/2.txt"], "updated": ["helper.py", "maps.zip"], "kept": ["answer.py"],
        "removed": ["maps/1.txt"], "withdrawn": [],
    });
    assert_eq!(changes, expected);
    let contents = ["answer.py", "helper.py", ".lectern-new/answer.py"].map(|name| work.read(name));
    assert_eq!(contents, ["mine", "helper 2", "answer 2"]);
    assert_eq!(names(&work.run_line("submit").json()["submission"]["files"]), ["answer.py", "helper.py", "maps/2.txt"]);

    // An archive that can't be read says nothing about which files it has lost.
    class.file("reefs/maps.zip", "damaged");
    class.instructor.run(&[&["assignment", "edit", "cs101/reefs"][..], &attached[..]].concat()).ok();
    let said = work.text_output(&["start", "cs101/reefs", "--dir", &work.folder().display().to_string()]);
    assert!(said.contains("maps.zip cannot be unpacked"), "{said}");
    assert_eq!(work.read("maps/2.txt"), "~");
}

#[test]
fn macos_zip_is_submitted_as_directory() {
    let class = Class::shared();
    create_assignment(&class, "site", "directory", &[]);
    let files =
        [("site/index.js", "1"), ("site/lib/a.js", "2"), ("site/.DS_Store", "x"), ("__MACOSX/site/._a.js", "x")];
    let zip = class.file("site/site.zip", zip_archive(&files));
    let submitted = class.student.run(&["submit", "cs101/site", &zip]).json();
    assert_eq!(submitted["submission"]["directory"], true);
    assert_eq!(names(&submitted["submission"]["files"]), ["index.js", "lib/a.js"]);

    // If an assignment accepts plain files, the archive is stored without being unpacked. The instructor can list the
    // files in the archive.
    create_assignment(&class, "packed", "files", &[]);
    let submitted = class.student.run(&["submit", "cs101/packed", &zip]).json();
    assert_eq!(names(&submitted["submission"]["files"]), ["site.zip"]);
    let read = class.instructor.text_output(&["submission", "read", "cs101/packed", "ada"]);
    assert!(read.contains("index.js") && !read.contains("MACOSX"), "{read}");
}

#[test]
fn submit_warns_about_ignored_and_junk_files() {
    let class = Class::shared();
    create_assignment(&class, "geo", "directory", &[]);
    for (name, text) in [
        (".gitignore", "lib/\n*.csv\n"),
        ("main.py", "import lib.areas\n"),
        ("lib/areas.py", "1"),
        ("data.csv", "1"),
        (".env", "PASSWORD=x"),
        ("node_modules/pad/index.js", "1"),
    ] {
        class.file(&format!("geo/{name}"), text);
    }
    let folder = class.cluster.path("geo").display().to_string();
    let stderr = class.student.run_without_json(&["submit", "cs101/geo", &folder]).ok().stderr;
    assert!(
        stderr.contains("left out by .gitignore: data.csv, lib/ (1 file). To send that, too, add --no-ignore."),
        "{stderr}"
    );
    assert!(stderr.contains("sent with your work: node_modules/ (1 file)."), "{stderr}");
    assert!(stderr.contains("left out: .env (may hold passwords)."), "{stderr}");

    let submitted = class.student.run(&["submit", "cs101/geo", &folder, "--no-ignore", "--skip-junk"]).json();
    assert_eq!(names(&submitted["submission"]["files"]), [".gitignore", "data.csv", "lib/areas.py", "main.py"]);

    // In a terminal, the program asks about the junk files. Pressing Enter leaves them out.
    let launch =
        ["submit", "cs101/geo", &folder].iter().fold(class.student.full_screen(), |launch, arg| launch.arg(*arg));
    let mut terminal = launch.size(120, 30).start();
    terminal.wait_for("Leave them out? [Y/n]");
    terminal.type_text("\n");
    assert_eq!(terminal.exit().code, 0);
    let latest = class.student.run(&["submission", "show", "cs101/geo"]).json();
    assert_eq!(names(&latest["files"]), [".gitignore", "main.py"]);
}

#[test]
fn error_about_too_many_files_mentions_the_folder() {
    let class = Class::shared();
    create_assignment(&class, "many-files", "directory", &[]);
    for number in 0..501 {
        class.file(&format!("many-files/samples/{number}.txt"), "x");
    }
    class.file("many-files/main.py", "1");
    let folder = class.cluster.path("many-files").display().to_string();
    let refused = class.student.run_without_json(&["submit", "cs101/many-files", &folder]);
    assert_eq!(refused.code, 1);
    assert!(refused.stderr.contains("501 of the 502 files are in samples/."), "{}", refused.stderr);
    assert!(refused.stderr.contains("echo 'samples/' >> .gitignore"), "{}", refused.stderr);
}

#[test]
#[ignore = "slow"]
fn late_day_prompt_appears_only_in_terminal() {
    let class = Class::with_nodes(1);
    class
        .instructor
        .run(&["policy", "set", "cs101", "--late-days", "3", "--late-percent", "10", "--late-every", "day"])
        .ok();
    let due = (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(60)).strftime("%FT%TZ").to_string();
    create_assignment(&class, "lab2", "files", &["--due", &due]);
    let work = class.file("minutes.py", "1");
    let submit_in_terminal =
        || ["submit", "cs101/lab2", &work].iter().fold(class.student.full_screen(), |launch, arg| launch.arg(*arg));
    let mut terminal = submit_in_terminal().size(120, 30).start();
    terminal.wait_for("Submitting now uses 3 late days");
    terminal.type_text("n\n");
    terminal.wait_for("Nothing was submitted.");
    assert_eq!(terminal.exit().code, 0);
    assert_eq!(class.attempts(&class.student, "cs101/lab2"), 0);
    class.student.run(&["submit", "cs101/lab2", &work]).ok();
    let mut terminal = submit_in_terminal().arg("--yes").size(120, 30).start();
    assert_eq!(terminal.exit().code, 0);
}

#[test]
fn notebooks_are_shown_and_commented_by_cell() {
    let class = Class::shared();
    create_assignment(&class, "notebook", "files", &["--post-at-once", "true"]);
    let cells = json!([
        {"cell_type": "markdown", "source": ["# Tides"]},
        {"cell_type": "code", "source": ["h = [3, 1]\n", "max(h)"], "outputs": [
            {"output_type": "display_data", "data": {"image/png": "iVBORw0KGgo=".repeat(9_000)}},
        ]},
    ]);
    let notebook = class.file("notebook/tides.ipynb", json!({"nbformat": 4, "cells": cells}).to_string());
    class.student.run(&["submit", "cs101/notebook", &notebook]).ok();
    let read = class.instructor.text_output(&["submission", "read", "cs101/notebook", "ada"]);
    assert!(read.contains("-- cell 2: code --\n 1  h = [3, 1]\n 2  max(h)\n-- output --\n(a picture)"), "{read}");

    let comment = ["comment", "line", "cs101/notebook", "ada", "2", "Why max?", "--file", "tides.ipynb", "--cell", "2"];
    class.instructor.run(&comment).ok();
    class.instructor.run(&["grade", "set", "cs101/notebook", "ada", "9"]).ok();
    let shown = class.student.text_output(&["submission", "show", "cs101/notebook"]);
    assert!(shown.contains("tides.ipynb, cell 2, line 2 (Emmy Noether): Why max?"), "{shown}");
}

#[test]
fn reads_source_files_in_legacy_encodings() {
    let class = Class::shared();
    create_assignment(&class, "encodings", "files", &[]);
    let utf16: Vec<u8> = "\u{feff}größe = 3\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    for (name, bytes) in [("area.py", b"# Berechnet die Gr\xf6\xdfe der Fl\xe4che\n".to_vec()), ("size.py", utf16)] {
        let path = class.file(&format!("encodings/{name}"), bytes);
        class.student.run(&["submit", "cs101/encodings", &path]).ok();
        let read = class.instructor.text_output(&["submission", "read", "cs101/encodings", "ada"]).to_lowercase();
        assert!(read.contains("größe"), "{name}: {read}");
    }
}

/// Returns a JPlag 6.2 report of two submissions whose first `lines` lines match.
fn jplag_report(lines: u32) -> Vec<u8> {
    let at = |line: u32| json!({"line": line, "column": 0, "tokenListIndex": 0});
    let similar = json!({"AVG": 0.75, "MAX": 0.9});
    let top = json!([{"firstSubmission": "ada", "secondSubmission": "bob", "similarities": similar}]);
    let file = json!({"ada": {"bob": "ada-bob.json"}, "bob": {"ada": "ada-bob.json"}});
    let mappings =
        json!({"submissionIds": {"ada": "ada", "bob": "bob"}, "submissionIdsToComparisonFileName": file}).to_string();
    let matched = json!({
        "firstFileName": "ada/work.py", "secondFileName": "bob/work.py", "startInFirst": at(1), "endInFirst": at(lines),
        "startInSecond": at(1), "endInSecond": at(lines), "lengthOfFirst": 9, "lengthOfSecond": 9,
    });
    let comparison = json!({
        "firstSubmissionId": "ada", "secondSubmissionId": "bob", "similarities": similar, "matches": [matched],
        "firstSimilarity": 0.9, "secondSimilarity": 0.6,
    });
    zip_archive(&[
        ("topComparisons.json", &top.to_string()),
        ("submissionMappings.json", &mappings),
        ("comparisons/ada-bob.json", &comparison.to_string()),
        ("files/ada/work.py", "def f(x):\n    return x\n"),
        ("files/bob/work.py", "def g(y):\n    return y\n"),
    ])
}

/// JPlag compares exported submissions outside the cluster. The cluster records who read the work.
#[test]
#[ignore = "slow"]
fn similarity_check_with_jplag_is_audited() {
    let class = Class::with_nodes(1);
    let given = class.file("given.py", "LIMIT = 10\n");
    create_assignment(&class, "hw1", "files", &["--attach", &given]);
    for (student, work) in [(&class.student, "ada/work.py"), (&class.another_student("bob"), "bob/work.py")] {
        student.run(&["submit", "cs101/hw1", &given, &class.file(work, "def f(x):\n    return x\n")]).ok();
    }
    let folder = class.cluster.path("compare").display().to_string();
    let exported = class.instructor.run(&["similar", "export", "cs101/hw1", &folder]).json();
    assert_eq!((&exported["submissions"], &exported["language"]), (&2.into(), &"python3".into()));
    assert!(class.cluster.path("compare/submissions/bob/work.py").is_file());
    assert!(!class.cluster.path("compare/submissions/bob/given.py").exists());

    let report = class.file("report.zip", jplag_report(2));
    let result = format!("{folder}/similar.jplag");
    let jplag = class.file("jplag", format!("#!/bin/sh\ncp '{report}' '{result}'\n"));
    lectern_client::make_executable(std::path::Path::new(&jplag)).unwrap();
    let checked = class.instructor.run(&["similar", "check", "cs101/hw1", "--jplag", &jplag, "--dir", &folder]).json();
    assert_eq!(checked["identical"].as_array().map(Vec::len), Some(1));
    assert_eq!(checked["identical"][0]["names"], json!(["work.py"]));
    assert_eq!(checked["pairs"][0]["average"], 0.75);

    let pairs = class.instructor.text_output(&["similar", "show", &result, "cs101/hw1"]);
    assert!(pairs.contains("ada (Ada Lovelace)") && pairs.contains("75%"), "{pairs}");
    let passages = class.instructor.text_output(&["similar", "show", &result, "cs101/hw1", "--pair", "1"]);
    assert!(passages.contains("1     def f(x):     1     def g(y):"), "{passages}");
    class
        .student
        .with_program("lectern-instructor")
        .run(&["similar", "show", &result, "cs101/hw1"])
        .refused(1, "WRONG_ROLE");
    wait::until("the read to be audited", TIMEOUT, || {
        let read = class.instructor.run(&["audit", "accesses", "cs101", "--by", "noether"]).json();
        (read["accesses"].as_array()?.len() == 2).then_some(())
    });

    assert!(!class.instructor.text_output(&["thread", "list", "cs101"]).contains("Similar"), "nothing is stored yet");
    let case = ["similar", "case", &result, "cs101/hw1", "--pair", "1", "--note", "The same odd name."];
    class.student.with_program("lectern-instructor").run(&case).refused(1, "WRONG_ROLE");
    assert_eq!(class.instructor.run(&case).json()["case"], "cs101/1");
    let thread = class.instructor.text_output(&["thread", "show", "cs101/1"]);
    assert!(["ada and bob", "odd name", "work.py, lines 1 to 2"].iter().all(|part| thread.contains(part)), "{thread}");
    class.student.run(&["thread", "show", "cs101/1"]).refused(1, "NOT_FOUND");
}
