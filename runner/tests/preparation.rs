//! Tests preparation, which builds an environment with network access, and the reuse of that environment.

use std::fs;
use std::io::{BufRead as _, BufReader, Cursor, Write as _};
use std::net::TcpListener;
use std::path::Path;

use lectern_runner::{Bundle, Correction, Limits, Machine, Outcome, Runner, System, Work};
use serde_json::json;
use zip::write::SimpleFileOptions;

use crate::common::{Fixture, RunOutput};

/// Serves a Python package index with the package `greeting` on loopback. Returns its address.
fn serve_index() -> String {
    let mut wheel = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in [
        ("greeting.py", "WORD = 'Hello'\n"),
        ("greeting-1.0.dist-info/METADATA", "Metadata-Version: 2.1\nName: greeting\nVersion: 1.0\n"),
        ("greeting-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"),
        ("greeting-1.0.dist-info/RECORD", ""),
    ] {
        wheel.start_file(name, SimpleFileOptions::default()).unwrap();
        wheel.write_all(text.as_bytes()).unwrap();
    }
    let wheel = wheel.finish().unwrap().into_inner();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://user:secret@{}/", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
            let page = b"<a href='/greeting-1.0-py3-none-any.whl'>1.0</a>";
            let body = if head.concat().contains(".whl") { &wheel[..] } else { &page[..] };
            let _ =
                write!(stream, "HTTP/1.0 200 OK\r\nContent-Type: text/html\r\nContent-Length: {}\r\n\r\n", body.len());
            let _ = stream.write_all(body);
        }
    });
    address
}

#[test]
#[ignore = "needs bubblewrap"]
fn environment_keeps_packages_but_not_solution() {
    if !Path::new("/usr/bin/pip3").exists() {
        return crate::skip::skip("/usr/bin/pip3 is missing");
    }
    let test = json!({"name": "greets", "setup": "sudo pip3 install -r requirements.txt", "run": "sh main.sh",
        "output": "Hello", "comparison": "exact", "points": 5});
    let student = "ls /root/solved /tmp/solved 2>/dev/null; env | grep secret; grep -rl secret /root /opt/lectern
        python3 -c 'import greeting; print(greeting.WORD)'";
    let fixture = Fixture::new()
        .bundle("autograding.json", &json!({"tests": [test]}).to_string())
        .submission("requirements.txt", "greeting")
        .submission("main.sh", student)
        .solution("requirements.txt", "greeting")
        .solution("main.sh", "touch /root/solved /tmp/solved");
    let solution = fixture.path("solution");
    let with = ["--prepare-with", solution.to_str().unwrap()];
    let assert_no_grade = |run: RunOutput| {
        assert!(run.outcome["reason"].as_str().unwrap_or_default().contains("download failed"), "{}", run.last_line);
    };
    assert_no_grade(fixture.check(&with));

    let mut approved = fixture.command(&[with[0], with[1], "--allow-setup"]);
    assert_eq!(RunOutput::parse(&approved.env("PIP_INDEX_URL", serve_index()).output().unwrap()).score(), "5");
    let fixture = fixture.submission("main.sh", "echo 'ERROR: No matching distribution found for another'");
    assert_eq!(fixture.check(&with).score(), "0", "the program only printed the error");
    assert_no_grade(fixture.submission("requirements.txt", "another").check(&with));
}

#[test]
#[ignore = "needs bubblewrap"]
fn corrected_tests_reuse_approved_setup() {
    let fixture = Fixture::new()
        .bundle(
            "setup.sh",
            "cd source; cp copied.txt /opt/copy; ln linked ../link; echo >>appended; chmod 600 private; mv old new",
        )
        .bundle("copied.txt", "1")
        .bundle("linked", "1")
        .bundle("appended", "1")
        .bundle("private", "1")
        .bundle("old/moved", "1")
        .bundle("score.sh", "echo 2")
        .autograder(r#"echo "{\"score\": $(cat /opt/copy)$(sh source/score.sh)}" > results/results.json"#)
        .submission("empty", "");
    let runner = Runner::new(Machine::find().unwrap(), &fixture.path("state"), System::Host).unwrap();
    let read = || Bundle::read(&fixture.path("bundle"), runner.state()).unwrap();
    let approved = read();
    let environment = runner.prepare(&approved, &System::Host, &[]).unwrap();

    fs::write(fixture.path("bundle/score.sh"), "echo 3").unwrap();
    let corrected = read();
    let correction = runner.correct(&environment, &approved, &corrected).unwrap();
    let Correction::Ready(ready) = correction else { panic!("{correction:?}") };
    let outcome = runner.check(&corrected, &ready, &Work::of(&fixture.path("submission")), &Limits::default());
    assert!(matches!(&outcome, Ok(Outcome::Checked(report)) if report.score == 130_000), "{outcome:?}");

    for name in ["copied.txt", "linked", "appended", "private", "old/moved", "added.py"] {
        let path = fixture.path("bundle").join(name);
        fs::write(&path, "4").unwrap();
        let stale = runner.correct(&environment, &approved, &read()).unwrap();
        assert!(matches!(&stale, Correction::NeedsApproval(file) if file.ends_with(name)), "{name}: {stale:?}");
        fs::write(&path, "1").unwrap();
    }
}
