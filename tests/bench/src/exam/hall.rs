//! Conducts one exam: seats the students, gives the signal, makes the leader fail, and has the work checked.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lectern_tests::cluster::PASSWORD;
use tempfile::TempDir;
use tokio::runtime::Runtime;
use tokio::sync::watch;
use tokio::task::LocalSet;

use super::cpu::{self, Meter};
use super::proctor::{self, Proctor};
use super::record::{Desk, Figure, Record, Stage};
use super::report::Outcome;
use super::scenario::{ADDED_TIME, Mode, Scenario};
use super::student::{self, SIGN_IN_PATIENCE};
use super::{check, paper};
use crate::crowd::Crowd;
use crate::deadline::rush::{STUDENTS_DISK, await_idle, find_leader};
use crate::deadline::site::Site;
use crate::deadline::waits::Wait;
use crate::release::Release;
use crate::{BenchResult, print_line};

/// What the students and the proctor share.
pub struct Hall {
    pub scenario: Scenario,
    /// The one address that everybody was given.
    pub endpoint: String,
    /// When the first student arrived.
    pub opened_at: Instant,
    /// When the proctor gave the signal to start.
    start: watch::Sender<Option<Instant>>,
    machines: TempDir,
    record: Mutex<Record>,
}

impl Hall {
    pub fn record(&self) -> MutexGuard<'_, Record> {
        self.record.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a wait that has just ended.
    pub fn record_wait(&self, figure: Figure, took: Duration) {
        let wait = Wait::ending_at(self.opened_at.elapsed(), took);
        self.record().waits.entry(figure).or_default().push(wait);
    }

    /// Waits for the signal to start, and returns its time.
    pub async fn await_start(&self) -> Instant {
        let mut start = self.start.subscribe();
        let time = *start.wait_for(Option::is_some).await.expect("the hall has the sender");
        time.expect("the signal was given")
    }

    /// Returns the folder that stands for somebody's machine.
    pub fn home(&self, number: u32) -> PathBuf {
        self.machines.path().join(number.to_string())
    }

    /// Returns a student's working folder.
    pub fn work(&self, student: u32) -> PathBuf {
        self.home(student).join(paper::SLUG)
    }
}

/// Plays the exam on a new cluster.
pub fn run(runtime: &Runtime, release: &Release, scenario: Scenario) -> BenchResult<Outcome> {
    let mut site = Site::local(release, scenario.term(), scenario.apps(), None)?;
    create_exam(runtime, &site, scenario)?;
    if !scenario.first_week {
        await_idle(&site);
    }
    let sign_in_cpu_ms = runtime.block_on(cpu::sign_in_ms(&site, scenario.students))?;

    print_line("    The students sign in.");
    let hall = Arc::new(Hall {
        scenario,
        endpoint: site.endpoints[0].clone(),
        opened_at: Instant::now(),
        start: watch::Sender::new(None),
        machines: tempfile::tempdir_in(STUDENTS_DISK)?,
        record: Mutex::new(Record { desks: vec![Desk::default(); scenario.apps() as usize], ..Record::default() }),
    });
    let mut meter = Meter::start(&site);
    let crowd = open_apps(&hall)?;
    let conducted = LocalSet::new().block_on(runtime, conduct(&hall, &mut site, &mut meter));

    // Reading back must not wait for a frozen node.
    drop(site.frozen.take());
    drop(crowd);
    let findings = runtime.block_on(check::read_back(&site, &hall));

    let record = std::mem::take(&mut *hall.record());
    let interruption = conducted.err().map(|error| error.to_string());
    Ok(Outcome {
        release: release.name,
        scenario,
        record,
        findings,
        interruption,
        sign_in_cpu_ms,
        phases: meter.phases,
    })
}

fn create_exam(runtime: &Runtime, site: &Site, scenario: Scenario) -> BenchResult<()> {
    let (course, _) = site.term.due_next();
    let admin = site.cluster.as_ref().ok_or("the nodes are on another machine")?.person("lectern-instructor");
    admin.run_with_input(&["sign-in", "admin", "--password-stdin"], &format!("{PASSWORD}\n")).ok();
    admin.run(&["roster", "add", &course, proctor::USERNAME, "--role", "instructor"]).ok();

    match scenario.mode {
        Mode::Quiz => runtime.block_on(paper::create_quiz(&site.admin, &course, scenario.seconds))?,
        Mode::Programming => paper::create_task(&admin, &course, scenario.seconds),
    }
    Ok(())
}

fn open_apps(hall: &Arc<Hall>) -> BenchResult<Crowd> {
    let shared = Arc::clone(hall);
    let play = move |number: u32| student::play(number, Arc::clone(&shared));

    let shared = Arc::clone(hall);
    let on_lag = move |lag: Duration| {
        let mut record = shared.record();
        record.lag = record.lag.max(lag);
    };

    let numbers: Vec<u32> = (0..hall.scenario.apps()).collect();
    Crowd::open(&numbers, &play, &on_lag)
}

/// Takes the hall through each of [`cpu::PHASES`].
async fn conduct(hall: &Hall, site: &mut Site, meter: &mut Meter) -> BenchResult<()> {
    let scenario = hall.scenario;
    let students = scenario.students;
    // Students give up sooner, so this limit only passes if one of them has panicked.
    let limit = scenario.arrival(students) + SIGN_IN_PATIENCE * 2;

    let mut proctor = Proctor::new(hall)?;
    proctor.watch(&site.term.due_next().0).await?;
    proctor.within(limit, "the students", |_| hall.record().have_reached(students, Stage::Seated)).await?;
    meter.end_phase();

    print_line("    The exam starts.");
    let start = Instant::now();
    hall.start.send_replace(Some(start));
    proctor.within(limit, "the start", |_| hall.record().have_reached(students, Stage::Started)).await?;
    meter.end_phase();

    proctor.rest_until(start + scenario.correction()).await;
    meter.end_phase();

    print_line("    The proctor posts a correction.");
    proctor.post_correction().await?;
    proctor.rest_until(start + scenario.time_added()).await;
    meter.end_phase();

    print_line("    The proctor adds time.");
    proctor.add_time().await?;
    proctor.rest_until(start + scenario.leader_fails()).await;
    meter.end_phase();

    let leader = find_leader(&site.admin).await.ok_or("there is no leader")?;
    print_line(&format!("    The leader, node {leader}, fails."));
    hall.record().failed_after = Some(hall.opened_at.elapsed());
    site.fail(leader, scenario.failure)?;
    proctor.rest_until(start + scenario.time_limit() + ADDED_TIME).await;
    meter.end_phase();

    print_line("    Time runs out.");
    proctor.within(limit, "the end", |_| hall.record().have_reached(scenario.apps(), Stage::Done)).await?;
    meter.end_phase();

    let ended = hall.record().waits_for(Figure::End).len();
    if ended == students as usize {
        proctor.await_text(&format!(", {students} timed out")).await?;
    }
    Ok(())
}
