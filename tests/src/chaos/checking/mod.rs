//! Tests automatic checks under faults, using a second course whose submissions are checked by runners.
//!
//! Students submit, an instructor changes and reruns the checker, and a grader reads checks through random nodes.
//! Runners are killed and paused on their own schedule, so runner faults can overlap with node faults. [`Outcomes`]
//! verifies every response.

mod course;
mod end;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use lectern_client::v1::{self, CheckState};
use tokio::task::JoinSet;

use self::course::{Course, Submitted};
use crate::chaos::call::Nodes;
use crate::chaos::check::outcomes::{Observation, Outcomes, State, Work};
use crate::chaos::dice::Dice;
use crate::chaos::round::lock;
use crate::chaos::runners::Runners;
use crate::chaos::school::School;
use crate::chaos::service::{Answer, Service as _};
use crate::chaos::workload::World;

const SUBMIT_INTERVAL: Duration = Duration::from_millis(250);
const READ_INTERVAL: Duration = Duration::from_millis(40);
const INSTRUCTOR_INTERVAL: Duration = Duration::from_secs(2);
/// How many of the latest submissions count as recent. Most reads are for recent submissions, because their checks are
/// still in progress.
const RECENT_SUBMISSIONS: u64 = 20;
const SUBMISSIONS_PER_ASSIGNMENT: usize = 400;
/// A pause long enough for a runner's leases to expire, so that the runner reports its results too late.
const LONG_PAUSE: Duration = Duration::from_secs(150);
/// Only runs of at least this length use `LONG_PAUSE`.
const LONG_RUN: Duration = Duration::from_mins(5);
/// The id of the first random number stream that this module uses. The clients' streams have low ids, derived from the
/// client numbers.
const FIRST_STREAM: u64 = 1 << 32;
/// The number of score units in one point.
const POINT: i64 = 10_000;

/// Statistics about the checks in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckStats {
    /// The number of runners.
    pub runners: usize,
    /// The number of submissions. Each must end with an outcome.
    pub submissions: usize,
    /// The number of checker versions, summed over all assignments.
    pub versions: u32,
    /// The number of verified results. There is one per piece of work and checker version.
    pub results: usize,
    /// The number of "could not be checked" outcomes. The checker deliberately fails on a tenth of the work.
    pub failed: usize,
    /// The number of runner faults, by kind.
    pub faults: BTreeMap<&'static str, u64>,
}

/// The workload that tests automatic checks. It owns the course, the runners and the observed outcomes.
pub struct CheckWorkload {
    world: Arc<World<School>>,
    nodes: Nodes,
    course: Course,
    runners: Mutex<Runners>,
    submitted: Mutex<Vec<Submitted>>,
    outcomes: Mutex<Outcomes>,
    faults: Mutex<BTreeMap<&'static str, u64>>,
}

impl CheckWorkload {
    /// Creates the course and starts the runners, which must already be configured.
    pub async fn begin(
        world: Arc<World<School>>,
        nodes: Nodes,
        mut runners: Runners,
        home: &Path,
    ) -> Result<Self, String> {
        let course = Course::create(&world.service, home).await.map_err(|error| error.to_string())?;
        runners.start_all()?;
        let (submitted, outcomes, faults) = Default::default();
        Ok(Self { world, nodes, course, runners: Mutex::new(runners), submitted, outcomes, faults })
    }

    /// Spawns the student, instructor and grader tasks. They run until the `World` is stopped.
    pub fn start(self: &Arc<Self>, seed: u64, tasks: &mut JoinSet<()>) {
        tasks.spawn(Arc::clone(self).submit_loop(Dice::new(seed, FIRST_STREAM)));
        tasks.spawn(Arc::clone(self).instructor_loop(Dice::new(seed, FIRST_STREAM + 1)));
        tasks.spawn(Arc::clone(self).read_loop(Dice::new(seed, FIRST_STREAM + 2)));
    }

    /// Submits texts in a loop, retrying each until it is acknowledged. About a fifth of the texts are copies of a
    /// recent one.
    async fn submit_loop(self: Arc<Self>, mut dice: Dice) {
        for number in 0.. {
            if self.world.is_stopped() {
                return;
            }
            let assignment = u32::try_from(number / SUBMISSIONS_PER_ASSIGNMENT).unwrap_or(u32::MAX);
            let back = if dice.chance(20) { dice.between(1, RECENT_SUBMISSIONS) } else { 0 };
            let work = Work { assignment, value: (number as u64).saturating_sub(back) + 1 };
            let student = dice.below_u32(self.world.service.students());
            lock(&self.outcomes).submit(work, self.world.clock.now());
            match self.course.submit(student, work).await {
                Ok(submitted) => lock(&self.submitted).push(submitted),
                Err(error) => return self.world.report_violation("a submission for the runners", error.to_string()),
            }
            tokio::time::sleep(SUBMIT_INTERVAL).await;
        }
    }

    /// Repeatedly changes the newest assignment's checker, reruns the checks, and applies or undoes the rerun.
    async fn instructor_loop(self: Arc<Self>, mut dice: Dice) {
        while !self.world.is_stopped() {
            tokio::time::sleep(INSTRUCTOR_INTERVAL).await;
            let newest = lock(&self.submitted).last().map_or(0, |it| it.work.assignment);
            // A step may fail or take effect late. That's fine, because the next step reads the current state first.
            let _ = self.course.step(newest, &mut dice).await;
        }
    }

    /// Repeatedly reads the check of a random submission through a random node.
    async fn read_loop(self: Arc<Self>, mut dice: Dice) {
        while !self.world.is_stopped() {
            tokio::time::sleep(READ_INTERVAL).await;
            let back = if dice.chance(70) { RECENT_SUBMISSIONS } else { lock(&self.submitted).len() as u64 };
            let back = usize::try_from(dice.below(back)).unwrap_or(0);
            let Some(submitted) = lock(&self.submitted).iter().nth_back(back).copied() else { continue };
            self.verify_check(submitted, 1 + dice.below_u32(self.nodes.count())).await;
        }
    }

    /// Reads a submission's check through `node` and verifies the outcome. Returns false if the check is pending or the
    /// node gave no answer.
    async fn verify_check(&self, submitted: Submitted, node: u32) -> bool {
        let call = self.world.clock.now();
        let answer = self.nodes.call(node, self.world.service.admin_token(), None, submitted.check_request()).await;
        let end = self.world.clock.now();
        let error = match answer {
            Answer::Done(v1::GetCheckResponse { check: Some(check) }) => {
                let observed =
                    Observation { work: submitted.work, version: check.version, state: state(check), node, call, end };
                let has_ended = observed.state != State::Pending;
                if let Some(finding) = lock(&self.outcomes).observe(observed) {
                    self.world.add_finding(finding);
                }
                return has_ended;
            }
            Answer::Done(_) => "it was acknowledged, and has no check".into(),
            Answer::Refused(refusal) => format!("its check cannot be read: {}", refusal.message),
            Answer::NotDone(_) | Answer::Unknown(_) => return false,
        };
        self.world.report_violation(&submitted.to_string(), error);
        true
    }

    /// Kills or pauses random runners, one at a time. Never returns.
    pub async fn inject_faults(&self, seed: u64, run_length: Duration) {
        let mut dice = Dice::new(seed, FIRST_STREAM + 3);
        loop {
            tokio::time::sleep(dice.millis(1_000, 4_000)).await;
            if let Err(why) = self.inject_fault(&mut dice, run_length).await {
                self.world.report_violation("a fault of a runner", why);
            }
        }
    }

    async fn inject_fault(&self, dice: &mut Dice, run_length: Duration) -> Result<(), String> {
        self.report_runner_exits();
        let runner = dice.index(lock(&self.runners).count());
        let number = lock(&self.outcomes).begin_fault();
        let (kind, hold) = if dice.chance(60) {
            lock(&self.runners).kill(runner)?;
            ("kill_runner", dice.millis(100, 1_500))
        } else {
            lock(&self.runners).pause(runner)?;
            (
                "pause_runner",
                if run_length >= LONG_RUN && dice.chance(10) { LONG_PAUSE } else { dice.millis(500, 4_000) },
            )
        };
        *lock(&self.faults).entry(kind).or_default() += 1;
        let now = Duration::from_nanos(self.world.clock.now()).as_secs_f64();
        eprintln!("{now:>7.1} s  {kind}: runner {} for {hold:.1?}", runner + 1);
        tokio::time::sleep(hold).await;
        lock(&self.runners).start(runner)?;
        lock(&self.outcomes).end_fault(number, self.world.clock.now());
        Ok(())
    }

    /// Reports a violation for each runner that exited without being signalled.
    fn report_runner_exits(&self) {
        for (runner, why) in lock(&self.runners).take_exited() {
            self.world.report_violation(&format!("runner {runner}"), why);
        }
    }
}

fn state(check: v1::Check) -> State {
    match check.state() {
        CheckState::Checked => {
            let report = check.report.unwrap_or_default();
            let points = u64::try_from(report.score / POINT).ok().filter(|_| report.score % POINT == 0);
            State::Checked(points, report.tests.into_iter().map(|test| test.output).collect())
        }
        CheckState::Failed => State::Failed(check.failure),
        CheckState::Waiting | CheckState::Running | CheckState::Unspecified => State::Pending,
    }
}
