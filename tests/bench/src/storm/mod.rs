//! Simulates a deadline storm: all students submit within a minute, at a rate that rises until the deadline. Meanwhile,
//! graders read the submissions and runners run automatic checks on them. The leader is killed once half of the
//! students have started to submit.
//!
//! Each student has separate connections and uses the client library, as `lectern-student submit` does. The student
//! retries until the submission is acknowledged. Afterwards, every submission is read back through the followers and
//! compared with the text that was sent.

mod check;
mod graders;
mod runners;
mod students;

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use clap::Args;
use lectern_client::{Client, v1};
use lectern_tests::{Class, Cluster, load};
use serde_json::{Map, json};
use tokio::runtime::Runtime;

use self::check::Findings;
use self::graders::Graders;
use self::runners::{Checks, RunnerPool};
use self::students::{AckedSubmission, Schedule};
use crate::caller::{ASSIGNMENT, COURSE};
use crate::machine::DiskWatch;
use crate::report::{Comparison, format_number, rounded, table};
use crate::seeder::{Person, Seeder, actor};
use crate::stats::Stats;
use crate::system::NODES;
use crate::{BenchResult, pause, print_line};

/// The delay between creating the assignment and the first submission.
const START_DELAY: Duration = Duration::from_secs(2);
/// A submission that takes longer than this is reported, because the student would start to worry.
const LONG_WAIT: Duration = Duration::from_secs(1);
const MAX_ERRORS_SHOWN: usize = 10;

/// Have all students submit around a deadline while the leader is killed. Exits with 1 if a guarantee is violated.
#[derive(Args)]
pub struct Storm {
    /// The number of students. Each submits once.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(10..=50_000))]
    students: u32,
    /// The time from the first submission to the last.
    #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u32).range(2..=3_600))]
    seconds: u32,
    /// The number of local runners, each checking one submission at a time; 0 for none.
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u8).range(0..=64))]
    runners: u8,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

/// The data recorded while the storm was running.
struct Observations {
    submitted: Vec<AckedSubmission>,
    /// The error messages of the submissions that were never acknowledged.
    refused: Vec<String>,
    killed_at: Instant,
    reads: Stats,
    /// The status of the checks after the last student got a response. `None` if there were no runners.
    checks: Option<Checks>,
    /// The latencies of the syncs that this program itself performs on the nodes' disk. No write to the cluster can be
    /// faster than such a sync.
    syncs: Stats,
}

impl Storm {
    /// Runs the storm and prints a report. Returns true if all guarantees held.
    pub fn run(&self, runtime: &Runtime) -> BenchResult<bool> {
        let (mut class, people) = self.set_up_class(runtime)?;
        print_line(&format!("{} students are signed in; they hand in within {} s", people.len(), self.seconds));
        let observed = self.drive_load(runtime, &mut class, people)?;
        class.cluster.start_all();
        class.cluster.await_caught_up();
        let findings =
            runtime.block_on(check::read_back(&mut class.cluster, &observed.submitted, observed.killed_at))?;
        // The rest of the verification doesn't need the cluster.
        drop(class);
        Ok(self.report(&observed, &findings.verify_receipts()))
    }

    /// Starts a cluster with a course and the requested number of signed-in students.
    fn set_up_class(&self, runtime: &Runtime) -> BenchResult<(Class, Vec<Person>)> {
        let mut class = Class::with_cluster(Cluster::bootstrap(NODES));
        let admin = load::client(&class.admin, &class.cluster.endpoints());
        // Disable the grace period, so that anything after the due time is late.
        let strict = v1::UpdateCourseRequest { course: COURSE.into(), grace_seconds: Some(0), ..Default::default() };
        runtime.block_on(admin.call(strict))?;
        let token = admin.options().token.clone().ok_or("the administrator is signed in")?;
        let mut seeder = Seeder::open(&mut class.cluster)?;
        let people = seeder.add_students(&actor(&token)?, &[COURSE.into()], "storm", self.students as usize)?;
        seeder.restart(&mut class.cluster)?;
        Ok((class, people))
    }

    /// Generates the load and kills the leader halfway through. Returns once every student has a response.
    fn drive_load(&self, runtime: &Runtime, class: &mut Class, people: Vec<Person>) -> BenchResult<Observations> {
        let endpoints = class.cluster.endpoints();
        let instructor = load::client(&class.instructor, &endpoints);
        let schedule = Schedule { students: self.students, window: Duration::from_secs(self.seconds.into()) };
        let runners = (self.runners > 0).then(|| RunnerPool::start(class, self.runners)).transpose()?;
        let start = Instant::now() + START_DELAY;
        runtime.block_on(create_assignment(&instructor, SystemTime::now() + START_DELAY + schedule.due()))?;
        if runners.is_some() {
            RunnerPool::set_tests(class);
        }
        let graders = Graders::start(runtime, &instructor);
        let disk = DiskWatch::start(&class.cluster.path(""));
        let spawn_student = |(number, person)| {
            runtime.spawn(students::submit(person, endpoints.clone(), start + schedule.start_of(number)))
        };
        let students: Vec<_> = (0..self.students).zip(people).map(spawn_student).collect();
        std::thread::sleep((start + schedule.start_of(self.students / 2)).saturating_duration_since(Instant::now()));
        let leader = class.cluster.await_leader();
        // The pause begins with the signal. Waiting for the process to exit can take as long as the election.
        let killed_at = Instant::now();
        class.cluster.kill(leader);
        let killed_ms = unix_ms(SystemTime::now());
        print_line(&format!("node {leader} led, and was killed"));
        let (mut submitted, mut refused) = (Vec::new(), Vec::new());
        for student in students {
            match runtime.block_on(student)? {
                Ok(it) => submitted.push(it),
                Err(message) => refused.push(message),
            }
        }
        let reads = runtime.block_on(graders.finish())?;
        let syncs = disk.finish()?;
        let checks = runners.map(RunnerPool::stop).map(|()| runtime.block_on(Checks::read(&instructor, killed_ms)));
        Ok(Observations { submitted, refused, killed_at, reads, checks: checks.transpose()?, syncs })
    }

    /// Prints the results. Returns true if all guarantees held.
    fn report(&self, observed: &Observations, findings: &Findings) -> bool {
        let (submit_latencies, pause) = (observed.submit_latencies(), observed.pause_ms());
        let mut violations = findings.violations(observed.refused.len(), &observed.reads);
        violations.extend(observed.checks.iter().flat_map(|checks| checks.violations(observed.submitted.len())));
        print_line(&latency_line("handing in, connecting included", &submit_latencies));
        print_line(&latency_line("graders reading meanwhile", &observed.reads));
        print_line(&latency_line("4 KiB and fdatasync on the same disk meanwhile", &observed.syncs));
        print_line(&format!("longest time without an acknowledgement after the kill: {pause:.0} ms"));
        if let Some(message) = observed.long_waits() {
            print_line(&message);
        }
        if let Some(Checks { checked, waiting, after_the_kill, .. }) = observed.checks {
            let runners = self.runners;
            print_line(&format!(
                "{runners} runners checked {checked} submissions, {after_the_kill} after the kill; {waiting} wait"
            ));
        }
        print_line(&format!("late by the leader's stamp: {} of {}", findings.late, observed.submitted.len()));
        for (guarantee, count) in &violations {
            print_line(&format!("{guarantee:<30} {count:>6} {}", if *count == 0 { "" } else { "BROKEN" }));
        }
        observed
            .refused
            .iter()
            .chain(&findings.errors)
            .take(MAX_ERRORS_SHOWN)
            .for_each(|message| print_line(&format!("    {message}")));
        print_line(&table(&[Comparison::new("storm_p99", submit_latencies.percentile_ms(99.0), None)]));
        let passed = violations.iter().all(|(_, count)| *count == 0);
        if self.json {
            let violations: Map<_, _> =
                violations.into_iter().map(|(guarantee, count)| (guarantee.into(), count.into())).collect();
            let ms = |figures: &Stats, percent| figures.percentile_ms(percent).map(rounded);
            let storm = json!({
                "students": self.students, "seconds": self.seconds, "acknowledged": observed.submitted.len(),
                "late": findings.late, "receipts": findings.receipts, "reads": observed.reads.count(),
                "p50_ms": ms(&submit_latencies, 50.0), "p99_ms": ms(&submit_latencies, 99.0), "longest_ms": ms(&submit_latencies, 100.0),
                "pause_ms": rounded(pause), "read_p99_ms": ms(&observed.reads, 99.0),
                "runners": self.runners, "checked": observed.checks.as_ref().map(|checks| checks.checked),
                "longest_sync_ms": ms(&observed.syncs, 100.0), "broken": violations, "kept": passed,
            });
            print_line(&json!({ "storm": storm }).to_string());
        }
        passed
    }
}

impl Observations {
    fn submit_latencies(&self) -> Stats {
        let mut latencies = Stats::default();
        self.submitted.iter().for_each(|it| latencies.record_latency(it.latency));
        latencies
    }

    /// Returns the longest time without an acknowledgement after the leader was killed.
    fn pause_ms(&self) -> f64 {
        let mut answered: Vec<Instant> = self.submitted.iter().map(|it| it.answered).collect();
        answered.sort_unstable();
        pause::longest_gap(&answered, self.killed_at).as_secs_f64() * 1_000.0
    }

    /// Describes how many submissions took longer than `LONG_WAIT`, and when they started. This shows whether killing
    /// the leader caused the delays.
    fn long_waits(&self) -> Option<String> {
        let start_after_kill = |it: &AckedSubmission| {
            let after = it.answered.saturating_duration_since(self.killed_at).as_secs_f64();
            let before = self.killed_at.saturating_duration_since(it.answered).as_secs_f64();
            after - before - it.latency.as_secs_f64()
        };
        let mut starts: Vec<f64> =
            self.submitted.iter().filter(|it| it.latency > LONG_WAIT).map(start_after_kill).collect();
        starts.sort_by(f64::total_cmp);
        let (first, last, count) = (starts.first()?, starts.last()?, starts.len());
        let long = LONG_WAIT.as_secs();
        Some(format!("{count} waited longer than {long} s; they began {first:.2} s to {last:.2} s after the kill"))
    }
}

fn latency_line(label: &str, figures: &Stats) -> String {
    let [p50, p99, max] = [50.0, 99.0, 100.0].map(|percent| format_number(figures.percentile_ms(percent)));
    format!("{label}: {} times, p50 {p50} ms, p99 {p99} ms, longest {max} ms", figures.count())
}

/// Creates the assignment, due at `due`.
async fn create_assignment(instructor: &Client, due: SystemTime) -> BenchResult<()> {
    let settings = v1::AssignmentSettings {
        title: "Due today".into(),
        points_possible: lectern_proto::POINT,
        due_at_ms: Some(unix_ms(due)),
        submission_types: vec![v1::SubmissionType::Text.into()],
        published: true,
        ..Default::default()
    };
    let (course, slug) = (COURSE.into(), ASSIGNMENT.into());
    instructor
        .call(v1::CreateAssignmentRequest { course, slug, settings: Some(settings), ..Default::default() })
        .await?;
    Ok(())
}

fn unix_ms(time: SystemTime) -> i64 {
    let since = time.duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_millis()).unwrap_or(i64::MAX)
}
