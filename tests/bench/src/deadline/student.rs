//! What one student does: type or look at the home, submit a folder, and go on as before.

use std::fs;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_client::{Client, Dirs, Overrides, Profiles, Secret};
use lectern_frontend::session::Session;
use lectern_student::simulation::{Observation, Simulation};
use tokio::sync::watch;

use super::Scenario;
use super::record::SharedRecord;
use super::step::Step;
use super::waits::Wait;
use crate::BenchResult;
use crate::history::prose;

/// The shortest time that the program waits after a key before it saves the draft.
const AUTOSAVE_INTERVAL: Duration = Duration::from_millis(1_500);
/// The number of files in a submission.
pub const FILES: usize = 20;
/// The length of a draft when the benchmark starts, and what is typed between two saves.
const DRAFT_BYTES: usize = 2_048;
const TYPED: &str = "word ";
/// The time within which the whole class submits.
const WINDOW: Duration = Duration::from_mins(5);
/// The time that a student looks at a screen before the next key.
const GLANCE: Duration = Duration::from_millis(300);
/// A student who has waited this long gives up.
const PATIENCE: Duration = Duration::from_mins(2);
/// How long a student waits for the last post after the end.
const LAST_POST_TIME: Duration = Duration::from_secs(20);
/// The number of addresses that the class connects from.
const ADDRESSES: u32 = 8;

/// A student's account, machine and intentions.
#[derive(Clone)]
pub struct Plan {
    pub number: u32,
    pub token: Secret,
    /// The folder that stands for the student's machine.
    home: PathBuf,
    /// When the student submits, counted from the start. `None` if that is after the end of a short run.
    submits_after: Option<Duration>,
}

impl Plan {
    /// Creates the files of a student in a class of `students` below `folder`.
    pub(super) fn new(
        number: u32,
        students: u32,
        token: Secret,
        folder: &Path,
        scenario: Scenario,
    ) -> BenchResult<Self> {
        let submits_after = Some(WINDOW * number / students).filter(|after| *after < scenario.length());
        let plan = Self { number, token, home: folder.join(number.to_string()), submits_after };
        fs::create_dir_all(plan.work())?;
        fs::write(plan.home.join("token"), plan.token.expose())?;
        for file in (0..FILES).filter(|_| submits_after.is_some()) {
            let mut noise = vec![0; scenario.size as usize * 1_024 / FILES];
            blake3::Hasher::new().update(format!("{number}/{file}").as_bytes()).finalize_xof().fill(&mut noise);
            fs::write(plan.work().join(format!("part{file}.py")), noise)?;
        }
        Ok(plan)
    }

    /// Returns the folder that the student submits.
    pub fn work(&self) -> PathBuf {
        self.home.join("work")
    }

    /// Returns true if the student submits before the run ends.
    pub fn submits(&self) -> bool {
        self.submits_after.is_some()
    }

    fn types(&self) -> bool {
        self.number.is_multiple_of(3)
    }

    fn session(&self, setting: &Setting) -> BenchResult<Session> {
        let profiles = Profiles::new(Dirs { config: self.home.join("config"), state: self.home.join("state") });
        let token_file = Some(self.home.join("token"));
        let identity = profiles.resolve(&Overrides {
            endpoints: vec![setting.endpoint.clone()],
            token_file,
            ..Default::default()
        })?;
        let mut options = identity.options();
        if setting.is_local {
            options.source_address = Some(Ipv4Addr::new(127, 0, 1, u8::try_from(1 + self.number % ADDRESSES)?).into());
        }
        Ok(Session::new(Client::connect(options)?, profiles, identity, false))
    }
}

/// What all students of a class share.
#[derive(Clone)]
pub struct Setting {
    /// The one address that the instructor gave them.
    pub endpoint: String,
    /// True if the nodes listen on loopback, where the class can connect from several addresses.
    pub is_local: bool,
    /// The time between two students opening their programs.
    pub arrival_interval: Duration,
    pub length: Duration,
    /// The start of the measurement, once all programs are open.
    pub start: watch::Receiver<Option<Instant>>,
    pub record: SharedRecord,
}

impl Setting {
    /// Returns the time since the start of the measurement, or `None` before it.
    fn elapsed(&self) -> Option<Duration> {
        self.start.borrow().as_ref().map(Instant::elapsed)
    }
}

struct Student {
    plan: Plan,
    setting: Setting,
    program: Box<Simulation>,
    /// The number of screens above the home.
    depth: u32,
    /// Since when the top screen is shown.
    shown_at: Instant,
    posts_seen: usize,
    /// When the key was pressed whose save is awaited.
    typed_at: Option<Instant>,
    has_receipt: bool,
}

/// Plays a student. The program stays open until the future is dropped.
pub async fn play(plan: Plan, setting: Setting) {
    let program = match plan.session(&setting) {
        Ok(session) => Box::new(Simulation::open(session)),
        Err(error) => return setting.record.lock().fail(error.to_string()),
    };
    let shown_at = Instant::now();
    let mut student =
        Student { plan, setting, program, depth: 0, shown_at, posts_seen: 0, typed_at: None, has_receipt: false };
    if let Err(problem) = student.follow_plan().await {
        let screen = student.program.screen();
        let mut record = student.setting.record.lock();
        if record.errors.is_empty() {
            eprintln!("student {}: {problem}\n{screen}", student.plan.number);
        }
        record.fail(problem.to_string());
    }
    student.setting.record.lock().finished += 1;
    student.meanwhile(std::future::pending::<()>()).await;
}

impl Student {
    async fn follow_plan(&mut self) -> BenchResult<()> {
        self.until("the home", |it| !it.program.is_loading()).await?;
        self.setting.record.lock().first_screens.record_latency(self.shown_at.elapsed());
        if self.plan.types() {
            self.take(Step::OpenAssignment).await?;
            self.take(Step::OpenDraft).await?;
        }
        self.setting.record.lock().opened += 1;
        let mut start = self.setting.start.clone();
        let start = self.meanwhile(start.wait_for(Option::is_some)).await?.ok_or("there is no start")?;
        if self.plan.types() {
            // Spread the first saves over the interval, in another order than the submissions.
            self.rest_until(start + AUTOSAVE_INTERVAL * (self.plan.number * 618 % 1_001) / 1_001).await;
            self.type_text(&prose(DRAFT_BYTES)).await?;
        }
        if let Some(after) = self.plan.submits_after {
            // A student doesn't wait for an autosave before submitting.
            let due = start + after;
            tokio::time::timeout_at(due.into(), self.work_until(due)).await.unwrap_or(Ok(()))?;
            self.submit().await?;
        }
        self.work_until(start + self.setting.length).await?;
        if self.plan.types() { Ok(()) } else { self.await_last_posts().await }
    }

    /// Waits for the last post. Posts that are still missing count with their age, and are reported.
    async fn await_last_posts(&mut self) -> BenchResult<()> {
        let posts = self.setting.record.lock().posted_at.len();
        let waiting = self.until("a post", |it| it.posts_seen >= posts);
        if let Ok(result) = tokio::time::timeout(LAST_POST_TIME, waiting).await {
            return result;
        }

        let mut record = self.setting.record.lock();
        record.record_posts(self.posts_seen..posts, self.shown_at);
        record.posts_not_shown += posts - self.posts_seen;
        self.posts_seen = posts;
        Ok(())
    }

    /// Types without a break, or looks at the home.
    async fn work_until(&mut self, end: Instant) -> BenchResult<()> {
        while self.plan.types() && Instant::now() < end {
            self.type_text(TYPED).await?;
        }
        self.rest_until(end).await;
        Ok(())
    }

    async fn type_text(&mut self, text: &str) -> BenchResult<()> {
        self.typed_at = Some(Instant::now());
        self.program.paste(text);
        self.until("a save", |it| it.typed_at.is_none()).await
    }

    async fn submit(&mut self) -> BenchResult<()> {
        let folder = self.plan.work();
        let leave = if self.plan.types() { Step::CloseDraft } else { Step::OpenAssignment };
        for step in [leave, Step::OpenFilePicker, Step::EnterFolder(&folder), Step::ChooseFolder, Step::Submit] {
            self.take(step).await?;
        }
        self.until("a receipt", |it| it.has_receipt).await?;
        // The simulated app has no local copy, so it would reopen an older text.
        self.until("a save", |it| it.typed_at.is_none()).await?;
        self.take(Step::Back).await?;
        self.take(if self.plan.types() { Step::OpenDraft } else { Step::Back }).await
    }

    /// Looks at the screen, takes a step, and waits for the next screen.
    async fn take(&mut self, step: Step<'_>) -> BenchResult<()> {
        self.rest_until(Instant::now() + GLANCE).await;
        self.until("a screen", |it| !it.program.is_loading()).await?;
        step.press_keys(&mut self.program);
        if matches!(step, Step::Submit)
            && let Some(now) = self.setting.elapsed()
        {
            self.setting.record.lock().waits.unanswered.insert(self.plan.number, now);
        }

        self.depth = match step {
            Step::OpenAssignment | Step::OpenDraft | Step::OpenFilePicker => self.depth + 1,
            Step::CloseDraft | Step::Back => self.depth - 1,
            _ => self.depth,
        };
        self.shown_at = Instant::now();
        self.until("a screen", |it| !it.program.is_loading()).await
    }

    async fn rest_until(&mut self, end: Instant) {
        self.meanwhile(tokio::time::sleep_until(end.into())).await;
    }

    /// Runs the program while waiting for `future`.
    async fn meanwhile<T>(&mut self, future: impl Future<Output = T>) -> T {
        let mut future = std::pin::pin!(future);
        loop {
            tokio::select! {
                output = &mut future => return output,
                observation = self.program.step() => self.record(observation),
            }
        }
    }

    /// Runs the program until `is_done`. Fails if the student runs out of patience.
    async fn until(&mut self, what: &str, is_done: impl Fn(&Self) -> bool) -> BenchResult<()> {
        let waiting = async {
            while !is_done(self) {
                let observation = self.program.step().await;
                self.record(observation);
            }
        };
        let gave_up = |_| format!("waited {} s for {what}", PATIENCE.as_secs()).into();
        tokio::time::timeout(PATIENCE, waiting).await.map_err(gave_up)
    }

    fn record(&mut self, observation: Option<Observation>) {
        let Some(observation) = observation else { return };
        let now = self.setting.elapsed();
        let mut record = self.setting.record.lock();
        match observation {
            Observation::Loaded(took) => {
                record.slowest.screen = record.slowest.screen.max(took);
                if let Some(now) = now {
                    record.screens.record_latency(took);
                    record.waits.screens.push(Wait::ending_at(now, took));
                }
            }
            Observation::Unread(unread) if self.depth == 0 => {
                self.posts_seen = record.see_posts(&unread, self.posts_seen, self.shown_at);
            }
            Observation::Unread(_)
            | Observation::Attempt(_)
            | Observation::AnswerSaved { .. }
            | Observation::Folder(_) => {}
            Observation::DraftSaved { text, sent_at } => {
                if let Some(typed_at) = self.typed_at.take() {
                    record.autosaves.record_latency(typed_at.elapsed());
                }
                record.acknowledge(sent_at);
                record.drafts.insert(self.plan.number, text);
            }
            Observation::Submitted { submission, took } => {
                self.has_receipt = true;
                record.slowest.receipt = record.slowest.receipt.max(took);
                record.receipts.record_latency(took);
                record.waits.receipts.push(Wait::ending_at(now.unwrap_or_default(), took));
                record.waits.unanswered.remove(&self.plan.number);
                record.submissions.insert(self.plan.number, *submission);
            }
            Observation::Failed(message) => record.fail(message),
        }
    }
}
