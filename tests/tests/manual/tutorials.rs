//! Follows the tutorials in `docs/start` on a demo, as a reader would.

use std::fs;
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use lectern_tests::program::{bin, script};
use lectern_tests::wait::{self, TIMEOUT};
use lectern_tests::{Launch, RunResult, skip};
use tempfile::TempDir;

use super::transcript::{Example, Step, steps};
use super::{advertised, read, repository, tour};

/// Runs the command in `$1` with the variables, functions and folder that the previous command left.
const SHELL: &str = r#"
exec 2>&1
. ~/.session
eval "$1" || exit
{ export -p; declare -f; printf 'cd %q\n' "$PWD"; } > ~/.session
"#;

/// The demo's runner has a low priority, and would starve beside other tests. This restarts it with the normal one.
const RESTART_RUNNER: &str = r#"
kill "$(cat "$DEMO/runner/pid")"
while grep -qs lectern-runner "/proc/$(cat "$DEMO/runner/pid")/cmdline"; do sleep 0.2; done
lectern-runner serve --config "$DEMO/runner/runner.toml" >> "$DEMO/runner/log" 2>&1 &
printf %s $! > "$DEMO/runner/pid"
"#;

/// A reader's shell. Its home folder stands in for the checkout, so a developer's own demo is left alone.
struct Reader {
    home: TempDir,
    /// An address that hangs up on every call. It keeps the demo away from a developer's own Ollama.
    ollama: SocketAddr,
}

impl Reader {
    fn new() -> Self {
        let home = tempfile::tempdir().expect("a temporary folder");
        fs::write(home.path().join(".session"), "cd\n").expect("the home is writable");
        fs::create_dir(home.path().join("scripts")).expect("the home is writable");
        let path = home.path().join("scripts/demo");
        let wrapper = "#!/bin/sh\nexec \"$SCRIPTS/demo\" \"$@\" --dir ~/data/run/demo\n";
        fs::write(&path, wrapper).expect("the home is writable");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("the script exists");

        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let ollama = listener.local_addr().expect("the listener has an address");
        std::thread::spawn(move || listener.incoming().for_each(drop));
        Self { home, ollama }
    }

    /// Prepares to run bash with the reader's environment.
    fn bash(&self) -> Launch {
        let mut launch = Launch::new(Path::new("bash"), self.home.path())
            .env("OLLAMA_HOST", self.ollama.to_string())
            .env("SCRIPTS", repository("scripts"))
            .env("TZ", "Europe/Berlin");
        for (name, value) in script("demo").get_envs() {
            launch = launch.env(&name.to_string_lossy(), value.unwrap_or_default());
        }
        launch
    }

    fn run(&self, line: &str, arguments: &[&str]) -> RunResult {
        let mut bash = self.bash().command();
        bash.args(["-c", SHELL, "bash", line]).args(arguments).stdin(Stdio::null());
        RunResult::new(line.to_owned(), bash.output().expect("bash starts"))
    }

    /// Asks the demo's tutor every advertised question.
    fn assert_tutor_answers(&self) {
        let ask = |question: &str| self.run(r#"lectern-student tutor cs101 "$2""#, &[question]).ok().stdout;
        let questions = advertised::questions(&ask("hello"));
        assert!(questions.len() >= 8, "too few questions were found: {questions:?}");

        for question in questions {
            let answer = ask(&question);
            assert!(!advertised::NON_ANSWERS.iter().any(|it| answer.contains(it)), "{question}\n{answer}");
        }
    }

    /// Runs the example, and describes how the result differs from the page.
    fn difference(&self, example: &Example) -> Option<String> {
        let RunResult { code, stdout, command, .. } = self.run(&example.command, &[]);
        (code != 0 || !example.matches(&stdout))
            .then(|| format!("$ {command}\n--- the page:\n{}\n--- exit code {code}:\n{stdout}", example.output))
    }
}

impl Drop for Reader {
    fn drop(&mut self) {
        self.run("~/scripts/demo --stop", &[]);
    }
}

#[test]
#[ignore = "needs bubblewrap and Python"]
fn tutorials_show_real_output() {
    if !Command::new(bin("lectern-runner")).arg("check").output().expect("the runner starts").status.success() {
        return skip("this machine has no sandbox");
    }
    let reader = Reader::new();
    let mut differences = 0;
    for page in ["demo", "first-course", "first-tests", "break-the-cluster"] {
        let steps = steps(&read(&format!("docs/start/{page}.md")));
        assert!(!steps.is_empty(), "{page}.md has no commands");
        for step in steps {
            match step {
                Step::Save { path, content } => drop(reader.run(r#"printf %s "$2" > "$3""#, &[&content, &path]).ok()),
                Step::Run(example) if example.is_repeated => {
                    wait::until_ok(page, TIMEOUT, || reader.difference(&example).map_or(Ok(()), Err));
                }
                Step::Run(example) => {
                    if let Some(difference) = reader.difference(&example) {
                        eprintln!("docs/start/{page}.md: {difference}");
                        differences += 1;
                    }
                }
            }
        }
        if page == "demo" {
            reader.run(RESTART_RUNNER, &[]).ok();
            // Without `--switch`, the demo would start its runner again.
            tour::follow(&read("docs/start/tour.md"), reader.bash().arg("scripts/demo").arg("--switch"));
            reader.assert_tutor_answers();
        }
    }
    assert_eq!(differences, 0, "the commands above differ from the tutorials");
}
