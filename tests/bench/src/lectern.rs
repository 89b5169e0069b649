//! A three-node Lectern cluster with one course, an open assignment and signed-in students.

use std::time::{Duration, Instant};

use lectern_client::Secret;
use lectern_tests::cluster::make_file;
use lectern_tests::{Class, load};
use tokio::runtime::Runtime;
use tonic::transport::{Channel, Endpoint};

use crate::BenchResult;
use crate::caller::{ASSIGNMENT, COURSE, Caller, Student};
use crate::deadline::site::enrol;
use crate::release::Release;
use crate::system::{NODES, StopSignal, System};

/// The number of students who submit. If there are more clients than students, several clients share a student's
/// account.
pub const STUDENTS: usize = 64;
/// The size of the file that `large_file` generates.
pub const FILE_BYTES: u32 = 100_000_000;

/// The Lectern cluster under test, with its users.
pub struct Lectern {
    /// The cluster and the course's test users.
    pub class: Class,
    name: &'static str,
    tokens: Vec<Secret>,
    /// Nodes that were signalled to stop but may not have exited yet.
    stopping: Vec<u32>,
}

impl Lectern {
    /// Creates and starts a cluster with the default configuration, and signs the students in.
    pub fn start(runtime: &Runtime) -> BenchResult<Self> {
        Self::with_class(runtime, "lectern", Class::with_nodes(NODES), STUDENTS)
    }

    /// Starts a cluster of a release's servers, and signs this many students in.
    pub fn of_release(runtime: &Runtime, release: &Release, students: usize) -> BenchResult<Self> {
        Self::with_class(runtime, release.name, Class::with_cluster(release.cluster(false)), students)
    }

    fn with_class(runtime: &Runtime, name: &'static str, class: Class, students: usize) -> BenchResult<Self> {
        class.assignment(ASSIGNMENT, &[]);
        let endpoints = class.cluster.endpoints();
        let admin = load::client(&class.admin, &endpoints);
        let tokens = runtime.block_on(enrol(&admin, COURSE, students))?;
        Ok(Self { class, name, tokens, stopping: Vec::new() })
    }

    /// Writes a large incompressible file, replacing the previous one, and returns its path.
    pub fn large_file(&self, seed: u64) -> String {
        let path = self.class.file("large.bin", "");
        make_file(path.as_ref(), FILE_BYTES as usize, seed);
        path
    }

    fn student(&self, channel: Channel, number: usize) -> BenchResult<Caller> {
        Ok(Caller::Lectern(Box::new(Student::new(channel, &self.tokens[number % self.tokens.len()])?)))
    }
}

impl System for Lectern {
    fn name(&self) -> &'static str {
        self.name
    }

    fn processes(&self) -> Vec<u32> {
        (1..=NODES).filter_map(|node| self.class.cluster.pid(node)).collect()
    }

    fn leader(&mut self, _: &Runtime) -> BenchResult<u32> {
        Ok(self.class.cluster.await_leader())
    }

    fn connect(&self, runtime: &Runtime, node: u32, number: usize) -> BenchResult<Caller> {
        let endpoint = Endpoint::from_shared(format!("http://{}", self.class.cluster.address(node)))?;
        // A lazy connection must be created inside the runtime that will drive it. It reconnects after a failure.
        let _guard = runtime.enter();
        self.student(endpoint.connect_lazy(), number)
    }

    fn share_connection(&self, caller: &Caller, number: usize) -> BenchResult<Caller> {
        let Caller::Lectern(student) = caller else { return Err("a caller of another system".into()) };
        self.student(student.channel(), number)
    }

    fn fill(&mut self, _: &Runtime, bytes: u64) -> BenchResult<Duration> {
        // Create all files first. Otherwise the nodes could flush between two uploads, outside the measured time.
        let create = |offset| {
            let path = self.class.file(&format!("large{offset}.bin"), "");
            make_file(path.as_ref(), FILE_BYTES as usize, offset);
            path
        };
        let files: Vec<String> = (0..bytes).step_by(FILE_BYTES as usize).map(create).collect();
        let began = Instant::now();
        for file in &files {
            self.class.student.run(&["submit", "cs101/work", file]).ok();
        }
        let took = began.elapsed();
        files.iter().try_for_each(std::fs::remove_file)?;
        Ok(took)
    }

    fn stop_node(&mut self, node: u32, how: StopSignal) -> BenchResult<()> {
        match how {
            StopSignal::Kill => self.class.cluster.kill(node),
            StopSignal::Term => {
                self.class.cluster.signal(node, "TERM");
                self.stopping.push(node);
            }
        }
        Ok(())
    }

    fn restore(&mut self, _: &Runtime) -> BenchResult<()> {
        for node in self.stopping.drain(..) {
            let ended = self.class.cluster.await_exit(node);
            if !ended.success() {
                return Err(format!("node {node} was told to stop and ended with {ended}").into());
            }
        }
        self.class.cluster.start_all();
        self.class.cluster.await_caught_up();
        Ok(())
    }
}
