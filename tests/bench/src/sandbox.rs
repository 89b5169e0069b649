//! Measures the time that the sandbox adds to a check, once the image is unpacked and `setup.sh` has run.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::Command;
use std::time::Instant;

use clap::Args;
use serde_json::json;

use crate::report::rounded;
use crate::{BenchResult, print_line};

/// The number of measured checks.
const CHECKS: usize = 20;
/// The maximum time that the sandbox may add to a check.
const TARGET_MS: f64 = 1000.0;
/// An autograder that finishes immediately, so that only the sandbox's overhead is measured.
const RUN_AUTOGRADER: &str = "#!/bin/sh\necho '{\"score\": 1, \"max_score\": 1}' > results/results.json\n";

/// Time whole checks whose tests do nothing, in a prepared image.
#[derive(Args)]
pub struct Sandbox {
    /// The image, as for `lectern-runner try`. Defaults to a tiny one.
    #[arg(long)]
    image: Option<String>,
    /// The state folder of a runner that has the image installed.
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

impl Sandbox {
    /// Runs the benchmark and prints the results.
    pub fn run(&self) -> BenchResult<()> {
        let home = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir()?;
        let [tests, work, state] = ["tests", "work", "state"].map(|name| home.path().join(name));
        for (folder, name, content) in [
            (&tests, "run_autograder", RUN_AUTOGRADER),
            (&tests, "setup.sh", "echo > /prepared"),
            (&work, "a.txt", "a"),
        ] {
            fs::create_dir_all(folder)?;
            fs::write(folder.join(name), content)?;
            fs::set_permissions(folder.join(name), Permissions::from_mode(0o755))?;
        }
        let program = std::env::current_exe()?.with_file_name("lectern-runner");
        let runner = || {
            let mut command = Command::new(&program);
            command.arg("--state").arg(self.state.as_ref().unwrap_or(&state));
            command
        };
        if self.image.is_none() {
            let [file, _] = lectern_tests::image::build(&home.path().join("image"));
            time_ms(runner().args(["image", "install", "--name", "tiny"]).arg(file))?;
        }
        let mut check = runner();
        check.args(["try", "--allow-setup", "--image", self.image.as_deref().unwrap_or("tiny")]).args([&tests, &work]);
        // The first check prepares the environment.
        time_ms(&mut check)?;
        let mut times = (0..CHECKS).map(|_| time_ms(&mut check)).collect::<BenchResult<Vec<f64>>>()?;
        times.sort_by(f64::total_cmp);
        let (median, slowest) = (times[CHECKS / 2], times[CHECKS - 1]);
        let is_met = slowest <= TARGET_MS;
        let verdict = if is_met { "met" } else { "MISSED" };
        print_line(&format!(
            "{CHECKS} empty checks: median {median:.0} ms, slowest {slowest:.0} ms (target: at most {TARGET_MS}, {verdict})"
        ));
        if self.json {
            let sandbox = json!({
                "median_ms": rounded(median), "slowest_ms": rounded(slowest), "target_ms": TARGET_MS, "met": is_met,
            });
            print_line(&json!({ "sandbox": sandbox }).to_string());
        }
        Ok(())
    }
}

/// Runs a command that must succeed, and returns its duration.
fn time_ms(command: &mut Command) -> BenchResult<f64> {
    let started = Instant::now();
    let output = command.output()?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned().into());
    }
    Ok(started.elapsed().as_secs_f64() * 1000.0)
}
