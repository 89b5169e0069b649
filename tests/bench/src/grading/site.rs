//! One build's servers and runners, with a class that submits to them.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_client::{Client, Dirs, LocalFile, NewSubmission, submit_work, v1};
use lectern_tests::runners::{Runner, Runners};
use lectern_tests::{Class, Cluster, load, wait};
use tokio::runtime::Runtime;

use super::projects::{Project, Work};
use super::{TIME_LIMIT, cpu};
use crate::caller::COURSE;
use crate::machine::cpu_seconds;
use crate::seeder::{Person, Seeder, actor};
use crate::system::NODES;
use crate::{BenchResult, release};

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A running cluster, and its runners. Each runner tests one submission at a time.
pub struct Site<'a> {
    runtime: &'a Runtime,
    /// The folder with the build's programs.
    programs: PathBuf,
    runners: Vec<Runner>,
    account: Runners,
    class: Class,
    admin: Client,
    students: Vec<Person>,
    /// The number of submissions so far.
    submitted: usize,
}

/// The measurements of submissions that were sent together.
pub struct Batch {
    /// When each result came, in seconds after the first receipt, in the order of submission.
    pub ended: Vec<f64>,
    /// The seconds from each receipt to its result.
    pub waits: Vec<f64>,
    pub runner_cpu_seconds: f64,
    pub server_cpu_seconds: f64,
}

impl<'a> Site<'a> {
    /// Starts the servers and one runner from the folder `programs`.
    pub fn start(runtime: &'a Runtime, programs: &Path, students: usize) -> BenchResult<Self> {
        let server = programs.join("lectern-server");
        let mut cluster = Cluster::bootstrap_with_program(NODES, Some(server.clone()));
        cluster.programs = (1..=NODES).map(|node| (node, server.clone())).collect();
        let mut class = Class::with_cluster(cluster);
        let account = Runners::connect(&class);

        let admin = load::client(&class.admin, &class.cluster.endpoints());
        let token = admin.options().token.clone().ok_or("the administrator is not signed in")?;
        let mut seeder = Seeder::open(&mut class.cluster)?;
        let students = seeder.add_students(&actor(&token)?, &[COURSE.into()], "student", students)?;
        seeder.restart(&mut class.cluster)?;

        let programs = programs.to_owned();
        let mut site = Self { runtime, programs, runners: Vec::new(), account, class, admin, students, submitted: 0 };
        site.set_runners(1);
        Ok(site)
    }

    pub fn set_runners(&mut self, count: usize) {
        self.runners.truncate(count);
        for number in self.runners.len()..count {
            let program = self.programs.join("lectern-runner");
            self.runners.push(self.account.start_program(&program, &self.class, &format!("runner{number}")));
        }
    }

    /// Creates the project's assignment, and waits until a runner has prepared its tests.
    pub fn assign(&self, project: Project) -> BenchResult<()> {
        let name = project.name();
        let [starter, solution] = [Work::Starter, Work::Correct].map(|work| {
            let folder = format!("{name}-{work:?}");
            for (path, text) in project.files(work) {
                self.class.file(&format!("{folder}/{path}"), text);
            }
            self.class.cluster.path(&folder).display().to_string()
        });
        self.class.assignment(name, &["--points", "30"]);

        let program = self.programs.join("lectern-instructor").display().to_string();
        let admin = self.class.admin.with_program(program.leak());
        let mut set = admin.command(&["test", "set", &format!("{COURSE}/{name}"), &starter, "--solution", &solution]);
        set.arg("--allow-setup").env("LECTERN_RUNNER_STATE", self.account.path("local"));
        if project.is_quick() {
            set.args(["--wall-seconds", TIME_LIMIT]);
        }
        super::succeed(&mut set)?;

        let began = Instant::now();
        loop {
            let trial = self.checker(project)?.trial.unwrap_or_default();
            match trial.state() {
                v1::CheckState::Checked => return Ok(()),
                v1::CheckState::Waiting | v1::CheckState::Running if began.elapsed() < wait::TIMEOUT => {
                    std::thread::sleep(POLL_INTERVAL);
                }
                _ => return Err(format!("no runner could prepare {name}: {}", trial.problems.join(" ")).into()),
            }
        }
    }

    /// Has one student submit each of `works`, and waits for the results. Fails if a score is wrong.
    pub fn grade(&mut self, project: Project, works: &[Work]) -> BenchResult<Batch> {
        let runners: Vec<u32> = self.runners.iter().map(Runner::pid).collect();
        let nodes: Vec<u32> = (1..=NODES).filter_map(|node| self.class.cluster.pid(node)).collect();
        let of_nodes = || nodes.iter().copied().map(cpu_seconds).sum::<f64>();
        let runner_before = cpu::seconds(&runners);
        let server_before = of_nodes();

        for (student, work) in works.iter().enumerate() {
            self.submit(student, project, *work)?;
        }
        self.await_results(project)?;
        let runner_cpu_seconds = cpu::seconds(&runners) - runner_before;
        let server_cpu_seconds = of_nodes() - server_before;

        let mut batch = Batch { ended: Vec::new(), waits: Vec::new(), runner_cpu_seconds, server_cpu_seconds };
        let mut first_receipt_ms = None;
        for (student, work) in self.students.iter().zip(works) {
            let check = self.verified_result(student, project, *work)?;
            let since = |start_ms: i64| Duration::from_millis(check.ended_at_ms().abs_diff(start_ms)).as_secs_f64();
            batch.ended.push(since(*first_receipt_ms.get_or_insert(check.queued_at_ms)));
            batch.waits.push(since(check.queued_at_ms));
        }
        Ok(batch)
    }

    fn submit(&mut self, student: usize, project: Project, work: Work) -> BenchResult<()> {
        self.submitted += 1;
        let (name, text) = project.source(work, &self.submitted.to_string());
        let submission = NewSubmission {
            course: COURSE.into(),
            assignment: project.name().into(),
            files: vec![LocalFile::new(self.class.file(&format!("work/{name}"), text))?],
            ..NewSubmission::default()
        };

        let student = &self.students[student];
        let dirs = Dirs { config: self.class.cluster.path("config"), state: self.class.cluster.path("state") };
        self.runtime.block_on(async {
            let client = release::client(&self.class.cluster.endpoint(1), &student.token)?;
            Box::pin(submit_work(&client, &dirs, &student.username, &submission, &|_| {})).await?;
            Ok(())
        })
    }

    /// Waits for as long as the queue keeps shrinking.
    fn await_results(&self, project: Project) -> BenchResult<()> {
        let mut fewest = u32::MAX;
        let mut progressed = Instant::now();
        while progressed.elapsed() < wait::TIMEOUT {
            let counts = self.checker(project)?.counts.unwrap_or_default();
            let left = counts.waiting + counts.running;
            if left == 0 {
                return Ok(());
            }
            if left < fewest {
                fewest = left;
                progressed = Instant::now();
            }

            cpu::reap_sandboxes();
            std::thread::sleep(POLL_INTERVAL);
        }
        Err(format!("the runners stopped with {fewest} submissions left").into())
    }

    /// Returns a student's latest result. Correct work must have full points, and hanging work only some.
    fn verified_result(&self, student: &Person, project: Project, work: Work) -> BenchResult<v1::Check> {
        let user = student.username.clone();
        let request =
            v1::GetCheckRequest { course: COURSE.into(), assignment: project.name().into(), user, attempt: 0 };
        let check = self.runtime.block_on(self.admin.call(request))?.check.unwrap_or_default();

        let is_right = |it: &v1::CheckReport| it.score > 0 && (it.score == it.max_score) == (work == Work::Correct);
        if !check.report.as_ref().is_some_and(is_right) {
            return Err(format!("{work:?} work for {} got a wrong result: {check:?}", project.name()).into());
        }
        Ok(check)
    }

    fn checker(&self, project: Project) -> BenchResult<v1::GetCheckerResponse> {
        let request = v1::GetCheckerRequest { course: COURSE.into(), assignment: project.name().into() };
        Ok(self.runtime.block_on(self.admin.call(request))?)
    }
}
