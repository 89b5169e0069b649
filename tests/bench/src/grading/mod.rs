//! Measures the autograder: what one submission costs beside its bare test command, how long a hanging one holds a
//! runner, and how fast real runners empty the queue after a deadline.
//!
//! Other work on the machine stretches wall times far more than CPU times, so both are reported, with the load.

mod cpu;
mod projects;
mod site;

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::Instant;

use clap::Args;
use lectern_tests::program::bin_dir;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use self::projects::{Project, Work};
use self::site::Site;
use crate::report::rounded;
use crate::stats::median;
use crate::{BenchResult, print_line};

/// The wall-clock limit that stops hanging work.
const TIME_LIMIT: &str = "10s";
/// One submission in this many hangs.
const HANG_INTERVAL: u32 = 50;
/// The folders in which a sandbox finds its programs. The bare commands must use the same ones.
const SEARCH_PATH: &str = "/usr/local/bin:/usr/bin:/bin";

/// Measure the cost of grading one submission, and the queue after a deadline.
#[derive(Args)]
pub struct Grading {
    /// The sample assignments. The first is also the one with the deadline. maven and vitest download their libraries.
    #[arg(long, value_delimiter = ',', default_value = "pytest,make,maven,vitest")]
    projects: Vec<Project>,
    /// The number of submissions from which each project's cost is averaged.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(2..=1_000))]
    samples: u32,
    /// The number of submissions at the deadline, of which 2% hang; 0 for no deadline.
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(0..=10_000))]
    submissions: u32,
    /// The numbers of runners to play the deadline with. Each tests one submission at a time.
    #[arg(long, value_delimiter = ',', default_value = "1,2", value_parser = clap::value_parser!(u8).range(1..=64))]
    runners: Vec<u8>,
    /// Also measure the lectern-server, lectern-instructor and lectern-runner in this folder.
    #[arg(long, value_name = "DIR")]
    old: Option<PathBuf>,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

/// The mean cost of one run of the tests, in seconds.
#[derive(Clone, Copy)]
struct Cost {
    cpu: f64,
    wall: f64,
}

impl Grading {
    pub fn run(&self, runtime: &Runtime) -> BenchResult<()> {
        if self.submissions > 0 && !self.projects[0].is_quick() {
            return Err("the deadline needs pytest or make first in --projects; or pass --submissions 0".into());
        }
        if (1..self.projects.len()).any(|at| self.projects[..at].contains(&self.projects[at])) {
            return Err("--projects names a project twice".into());
        }

        cpu::adopt_orphans()?;
        let mut sites = Vec::new();
        for (build, folder) in self.builds()? {
            print_line(&format!("{build}: {}", folder.display()));
            sites.push((build, Site::start(runtime, &folder, self.submissions.max(self.samples) as usize)?));
        }
        let cores = std::thread::available_parallelism()?.get();

        print_line(&format!("\nOne submission, in seconds (mean of {}; {cores} cores)", self.samples));
        print_line("project  build       bare CPU     CPU  ratio  bare wall    wall  hanging   load");
        let mut costs = Vec::new();
        for &project in &self.projects {
            let bare = self.bare_cost(project)?;
            for (build, site) in &mut sites {
                costs.push(self.measure_cost(build, site, project, bare)?);
            }
        }

        let mut deadlines = Vec::new();
        if self.submissions > 0 {
            let name = self.projects[0].name();
            print_line(&format!("\n{} submissions for {name}, of which 2% hang for {TIME_LIMIT}", self.submissions));
            print_line("runners  build       results/min  median wait  longest  runner CPU  server CPU   load");
            for &runners in &self.runners {
                for (build, site) in &mut sites {
                    deadlines.push(self.play_deadline(build, site, runners)?);
                }
            }
        }

        if self.json {
            print_line(&json!({ "grading": { "cores": cores, "costs": costs, "deadlines": deadlines } }).to_string());
        }
        Ok(())
    }

    /// Returns the name and the folder of each build to measure.
    fn builds(&self) -> BenchResult<Vec<(&'static str, PathBuf)>> {
        let mut builds = vec![("this build", bin_dir())];
        if let Some(folder) = &self.old {
            let programs = ["lectern-server", "lectern-instructor", "lectern-runner"];
            if let Some(missing) = programs.iter().find(|program| !folder.join(program).is_file()) {
                return Err(format!("{} has no {missing}; unpack the release there", folder.display()).into());
            }
            builds.push(("old", std::path::absolute(folder)?));
        }
        Ok(builds)
    }

    /// Measures the project's own test command, without a sandbox.
    fn bare_cost(&self, project: Project) -> BenchResult<Cost> {
        let home = tempfile::tempdir()?;
        let folder = home.path().join("project");
        for (name, text) in project.files(Work::Correct) {
            let path = folder.join(name);
            fs::create_dir_all(path.parent().unwrap_or(&folder))?;
            fs::write(path, text)?;
        }
        let run =
            |line: &str| succeed(Command::new("sh").args(["-c", line]).current_dir(&folder).env("PATH", SEARCH_PATH));
        run(project.install().unwrap_or(project.command()))?;

        let cpu_before = cpu::seconds(&[]);
        let began = Instant::now();
        for _ in 0..self.samples {
            run(project.command())?;
        }
        let samples = f64::from(self.samples);
        Ok(Cost { wall: began.elapsed().as_secs_f64() / samples, cpu: (cpu::seconds(&[]) - cpu_before) / samples })
    }

    /// Measures submissions on one runner, and prints a row. While the runner is busy, the time between two results is
    /// the time for which the second submission held it.
    fn measure_cost(&self, build: &str, site: &mut Site<'_>, project: Project, bare: Cost) -> BenchResult<Value> {
        site.assign(project)?;
        let batch = site.grade(project, &vec![Work::Correct; self.samples as usize])?;
        let cpu = batch.runner_cpu_seconds / f64::from(self.samples);
        let wall = (largest(&batch.ended) - batch.ended[0]) / f64::from(self.samples - 1);

        let mut hanging = None;
        if project.is_quick() {
            let pair = site.grade(project, &[Work::Correct, Work::Hanging])?;
            hanging = Some(pair.ended[1] - pair.ended[0]);
        }

        let name = project.name();
        let ratio = cpu / bare.cpu;
        let load = load_average()?;
        let held = hanging.map_or_else(|| "-".into(), |seconds| format!("{seconds:.1}"));
        print_line(&format!(
            "{name:8} {build:10} {:9.2} {cpu:7.2} {ratio:6.2} {:10.2} {wall:7.2} {held:>8} {load:6.1}",
            bare.cpu, bare.wall
        ));
        Ok(json!({
            "project": name, "build": build, "load": load, "cpu_ratio": rounded(ratio),
            "bare_cpu_seconds": rounded(bare.cpu), "bare_wall_seconds": rounded(bare.wall),
            "cpu_seconds": rounded(cpu), "wall_seconds": rounded(wall), "hanging_seconds": hanging.map(rounded),
        }))
    }

    /// Has the whole class submit as fast as one client can, and prints a row.
    fn play_deadline(&self, build: &str, site: &mut Site<'_>, runners: u8) -> BenchResult<Value> {
        site.set_runners(runners.into());
        let work_of =
            |student: u32| if student % HANG_INTERVAL == HANG_INTERVAL / 2 { Work::Hanging } else { Work::Correct };
        let works: Vec<Work> = (0..self.submissions).map(work_of).collect();
        let batch = site.grade(self.projects[0], &works)?;

        let rate = f64::from(self.submissions) * 60.0 / largest(&batch.ended);
        let longest = largest(&batch.waits);
        let typical = median(batch.waits).unwrap_or_default();
        let load = load_average()?;
        print_line(&format!(
            "{runners:<8} {build:10} {rate:12.1} {typical:10.0} s {longest:6.0} s {:9.1} s {:9.1} s {load:6.1}",
            batch.runner_cpu_seconds, batch.server_cpu_seconds
        ));
        Ok(json!({
            "build": build, "runners": runners, "submissions": self.submissions, "load": load,
            "results_per_minute": rounded(rate),
            "median_wait_seconds": rounded(typical), "longest_wait_seconds": rounded(longest),
            "runner_cpu_seconds": rounded(batch.runner_cpu_seconds),
            "server_cpu_seconds": rounded(batch.server_cpu_seconds),
        }))
    }
}

fn largest(seconds: &[f64]) -> f64 {
    seconds.iter().copied().fold(0.0, f64::max)
}

/// Returns the machine's load over the last minute, which includes the benchmark's own.
fn load_average() -> BenchResult<f64> {
    Ok(fs::read_to_string("/proc/loadavg")?.split(' ').next().unwrap_or_default().parse()?)
}

/// Runs a command. If it fails, the error has its output.
fn succeed(command: &mut Command) -> BenchResult<()> {
    let output = command.output()?;
    if output.status.success() {
        return Ok(());
    }
    let arguments: Vec<_> = command.get_args().collect();
    let printed = [output.stdout, output.stderr].concat();
    Err(format!("{arguments:?} failed:\n{}", String::from_utf8_lossy(&printed)).into())
}
