//! Tests that pytest's files stay apart although they share a sandbox.

use crate::common::{Fixture, RunOutput, has_pytest};

/// Runs a file for each of the `bodies`, with one test. Returns `None` if this machine has no pytest.
fn run(mut fixture: Fixture, bodies: &[&str], options: &[&str]) -> Option<RunOutput> {
    if !has_pytest() {
        return None;
    }
    for (index, body) in bodies.iter().enumerate() {
        let code = format!("import a, os, socket, subprocess, time\ndef test_{index}(): {body}");
        fixture = fixture.bundle(&format!("test_{index}.py"), &code);
    }
    Some(fixture.submission("a.py", "seen = []").check(options))
}

/// Process ids start again in each sandbox.
#[test]
#[ignore = "needs bubblewrap"]
fn files_share_a_sandbox_but_no_modules() {
    let bodies = [
        "a.seen.append(1); os.environ['A'] = '1'; print(os.getpid(), file=open('pid', 'w'), flush=True)",
        "assert not a.seen and 'A' not in os.environ and os.getpid() > int(open('pid').read())",
    ];
    let Some(run) = run(Fixture::new(), &bodies, &[]) else { return };
    assert_eq!(run.score(), "2", "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn leftovers_do_not_reach_the_next_file() {
    let bodies = [
        "subprocess.Popen(['sleep', '600'], start_new_session=True)",
        "assert 'sleep' not in subprocess.getoutput('cat /proc/*/comm'); open('/dev/shm/a', 'w')",
        "assert not os.listdir('/dev/shm'); s = socket.create_server(('127.0.0.1', 5000)); \
         c = socket.create_connection(s.getsockname()); s.accept()[0].close()",
        "socket.socket().bind(('127.0.0.1', 5000))",
    ];
    let Some(run) = run(Fixture::new(), &bodies, &[]) else { return };
    assert_eq!(run.score(), "4", "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn each_file_gets_the_time_limit() {
    let slow = "\n  while time.process_time() < 1: pass";
    let bodies = [slow, slow, "\n  while True: pass", "pass"];
    let Some(run) = run(Fixture::new(), &bodies, &["--cpu", "2s"]) else { return };

    assert_eq!(run.score(), "3", "{}", run.last_line);
    assert!(run.output_of(2).contains("Stopped after 2 s"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn feedback_quotes_only_its_own_file() {
    let fixture = Fixture::new()
        .bundle("pytest.ini", "[pytest]\naddopts = -s")
        .bundle("z/conftest.py", "raise ValueError('no fixtures')")
        .bundle("z/test_z.py", "def test_z(): pass");
    let Some(run) = run(fixture, &["print('the answer')"], &[]) else { return };

    assert!(run.log().contains("the answer") && !run.log().contains('\0'));
    assert!(run.feedback().contains("no fixtures") && !run.feedback().contains("the answer"), "{}", run.last_line);
}
