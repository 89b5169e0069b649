//! What one student does: sign in, start the exam, work, and wait for the end.

use std::fs;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_client::{now_ms, v1};
use lectern_student::simulation::{Observation, Simulation};
use lectern_tests::cluster::PASSWORD;

use super::hall::Hall;
use super::paper::{self, ACCESS_CODE, CORRECTION, QUESTIONS, STARTER_FILES};
use super::record::{Figure, Stage};
use super::scenario::{ADDED_TIME, Mode};
use super::signed_out_session;
use crate::BenchResult;

/// A student who has waited this long gives up.
const PATIENCE: Duration = Duration::from_mins(1);
/// The last app of a rush waits for all the others' passwords to be checked.
pub const SIGN_IN_PATIENCE: Duration = Duration::from_mins(5);

struct Student {
    number: u32,
    hall: Arc<Hall>,
    app: Box<Simulation>,
    /// The questions, as they were first shown.
    questions: Vec<v1::Question>,
    listed_files: usize,
    /// The first and the latest end that the timer had.
    first_end_ms: Option<i64>,
    end_ms: Option<i64>,
    /// The proctor's changes that have reached the screen.
    noticed: Vec<Figure>,
    has_seen_error: bool,
}

/// Plays a student. The app stays open until the future is dropped.
pub async fn play(number: u32, hall: Arc<Hall>) {
    let scenario = hall.scenario;
    let sits_exam = number < scenario.students;
    let arrival = if sits_exam {
        hall.opened_at + scenario.arrival(number)
    } else {
        hall.await_start().await + scenario.rush_arrival(number)
    };
    tokio::time::sleep_until(arrival.into()).await;

    let mut student = match Student::new(number, Arc::clone(&hall)) {
        Ok(student) => student,
        Err(error) => {
            hall.record().fail(error.to_string());
            hall.record().desk(number).stage = Stage::Done;
            return;
        }
    };

    let played = if sits_exam { student.sit_exam().await } else { student.sign_in(Figure::RushSignIn).await };
    // A student who gives up after an error is counted once.
    if let Err(problem) = played
        && !student.has_seen_error
    {
        student.fail(problem.to_string());
    }
    student.reach(Stage::Done);
    student.meanwhile(std::future::pending::<()>()).await;
}

impl Student {
    fn new(number: u32, hall: Arc<Hall>) -> BenchResult<Self> {
        let home = hall.home(number);
        fs::create_dir_all(&home)?;
        let mut app = Box::new(Simulation::open(signed_out_session(&home, &hall.endpoint)?));
        app.set_directory(home);

        Ok(Self {
            number,
            hall,
            app,
            questions: Vec::new(),
            listed_files: 0,
            first_end_ms: None,
            end_ms: None,
            noticed: Vec::new(),
            has_seen_error: false,
        })
    }

    async fn sit_exam(&mut self) -> BenchResult<()> {
        self.sign_in(Figure::SignIn).await?;
        self.open_exam().await?;
        self.reach(Stage::Seated);

        let hall = Arc::clone(&self.hall);
        let start = self.meanwhile(hall.await_start()).await;
        self.rest_until(start + hall.scenario.start(self.number)).await;
        self.app.paste(ACCESS_CODE);
        self.measure("enter", Figure::FirstQuestion, "the start", Self::has_started).await?;
        self.reach(Stage::Started);

        match hall.scenario.mode {
            Mode::Quiz => self.answer_questions(start).await?,
            Mode::Programming => self.solve_task(start).await?,
        }
        self.rest_until(start + hall.scenario.time_limit()).await;
        self.await_end().await
    }

    async fn sign_in(&mut self, figure: Figure) -> BenchResult<()> {
        self.app.paste(&self.hall.scenario.term().username(self.number));
        self.app.press("tab");
        self.app.paste(PASSWORD);

        let began = Instant::now();
        self.app.press("enter");
        self.within(SIGN_IN_PATIENCE, "the home", |it| it.app.has_home() || it.has_seen_error).await?;
        if !self.app.has_home() {
            return Err("could not sign in".into());
        }
        self.hall.record_wait(figure, began.elapsed());
        Ok(())
    }

    /// Goes from the home to the field for the access code.
    async fn open_exam(&mut self) -> BenchResult<()> {
        let (scope, invitation) = match self.hall.scenario.mode {
            Mode::Quiz => ("quiz", "Press b to start"),
            Mode::Programming => ("assignment", "Press enter to start"),
        };
        self.app.press("enter");
        self.until("the exam", |it| it.app.scope() == Some(scope) && it.app.screen().contains(invitation)).await?;
        self.app.press("enter");
        Ok(())
    }

    /// The timer can come before the questions or the task.
    fn has_started(&self) -> bool {
        self.end_ms.is_some()
            && match self.hall.scenario.mode {
                Mode::Quiz => self.questions.len() == QUESTIONS as usize,
                Mode::Programming => self.app.screen().contains("press b to open"),
            }
    }

    async fn answer_questions(&mut self, start: Instant) -> BenchResult<()> {
        let scenario = self.hall.scenario;
        for (index, time) in scenario.answers(self.number).enumerate() {
            self.rest_until(start + time).await;
            let number = self.questions[index].number;
            let answer = paper::answer_of(self.number, &self.questions[index]);

            let keys = if answer.chosen.is_empty() {
                self.app.paste(&answer.text);
                "enter".to_owned()
            } else {
                let digits: Vec<String> = answer.chosen.iter().map(u32::to_string).collect();
                format!("{} tab", digits.join(" "))
            };
            let is_saved = |it: &Self| it.hall.record().desk(it.number).answers.get(&number) == Some(&answer);
            self.measure(&keys, Figure::Answer, "a save", is_saved).await?;
        }
        Ok(())
    }

    async fn solve_task(&mut self, start: Instant) -> BenchResult<()> {
        self.measure("b", Figure::StarterFiles, "the starter files", |it| it.listed_files == STARTER_FILES).await?;

        self.rest_until(start + self.hall.scenario.submission(self.number)).await;
        for (name, starter) in (0..STARTER_FILES).map(paper::starter_file) {
            let path = self.hall.work(self.number).join(&name);
            if fs::read_to_string(&path)? != starter {
                return Err(format!("the starter file {name} differs").into());
            }
            fs::write(path, format!("{starter}print({})\n", self.number))?;
        }

        self.app.press("ctrl-s");
        self.until("the review", |it| it.app.scope() == Some("hand-in") && !it.app.is_reading_files()).await?;
        let has_receipt = |it: &Self| it.hall.record().desk(it.number).submission.is_some();
        self.measure("ctrl-s y", Figure::Receipt, "a receipt", has_receipt).await
    }

    async fn await_end(&mut self) -> BenchResult<()> {
        self.until("the end", |it| it.app.exam_ends_at_ms().is_none()).await?;
        if self.hall.scenario.mode == Mode::Quiz {
            self.until("the score", |it| it.hall.record().desk(it.number).score.is_some()).await?;
        }

        // The nodes have this machine's clock, but may round it differently.
        let late_ms = now_ms() - self.end_ms.unwrap_or_default();
        if late_ms < -100 {
            return Err("the exam ended before its timer".into());
        }
        self.hall.record_wait(Figure::End, Duration::from_millis(late_ms.max(0).unsigned_abs()));
        Ok(())
    }

    /// Presses `keys`, and records the time until `is_done`.
    async fn measure(
        &mut self,
        keys: &str,
        figure: Figure,
        what: &str,
        is_done: impl Fn(&Self) -> bool,
    ) -> BenchResult<()> {
        let began = Instant::now();
        self.app.press(keys);
        self.until(what, is_done).await?;
        self.hall.record_wait(figure, began.elapsed());
        Ok(())
    }

    async fn until(&mut self, what: &str, is_done: impl Fn(&Self) -> bool) -> BenchResult<()> {
        self.within(PATIENCE, what, is_done).await
    }

    /// Runs the app until `is_done`. Fails after `limit`.
    async fn within(&mut self, limit: Duration, what: &str, is_done: impl Fn(&Self) -> bool) -> BenchResult<()> {
        let waiting = async {
            while !is_done(self) {
                let observation = self.app.step().await;
                self.observe(observation);
            }
        };
        let gave_up = |_| format!("waited {} s for {what}", limit.as_secs()).into();
        tokio::time::timeout(limit, waiting).await.map_err(gave_up)
    }

    async fn rest_until(&mut self, end: Instant) {
        self.meanwhile(tokio::time::sleep_until(end.into())).await;
    }

    /// Runs the app while waiting for `future`.
    async fn meanwhile<T>(&mut self, future: impl Future<Output = T>) -> T {
        let mut future = std::pin::pin!(future);
        loop {
            tokio::select! {
                output = &mut future => return output,
                observation = self.app.step() => self.observe(observation),
            }
        }
    }

    fn observe(&mut self, observation: Option<Observation>) {
        match observation {
            Some(Observation::Attempt(attempt)) => {
                self.hall.record().desk(self.number).score = attempt.score;
                if self.questions.is_empty() {
                    self.questions = attempt.questions;
                }
            }
            Some(Observation::AnswerSaved { number, answer }) => {
                self.hall.record().desk(self.number).answers.insert(number, answer);
            }
            Some(Observation::Submitted { submission, .. }) => {
                self.hall.record().desk(self.number).submission = Some(*submission);
            }
            Some(Observation::Folder(files)) => self.listed_files = files,
            Some(Observation::Failed(message)) => self.fail(message),
            _ => {}
        }
        self.look_for_changes();
    }

    /// Looks for the added time and the correction.
    fn look_for_changes(&mut self) {
        let Some(end_ms) = self.app.exam_ends_at_ms() else { return };
        self.end_ms = Some(end_ms);
        let gained_ms = end_ms - *self.first_end_ms.get_or_insert(end_ms);
        let gained = Duration::from_millis(gained_ms.max(0).unsigned_abs());

        if !self.noticed.contains(&Figure::AddedTime) && gained >= ADDED_TIME {
            let sent_at = self.hall.record().time_added_at;
            self.notice(Figure::AddedTime, sent_at);
        }
        if !self.noticed.contains(&Figure::Correction) && self.app.shows_correction(CORRECTION) {
            let sent_at = self.hall.record().corrected_at;
            self.notice(Figure::Correction, sent_at);
        }
    }

    fn notice(&mut self, figure: Figure, sent_at: Option<Instant>) {
        self.noticed.push(figure);
        match sent_at {
            Some(sent_at) => self.hall.record_wait(figure, sent_at.elapsed()),
            None => self.fail("the exam changed without the proctor, as it does after an outage".into()),
        }
    }

    fn reach(&self, stage: Stage) {
        self.hall.record().desk(self.number).stage = stage;
    }

    /// Counts an error. The hall's first one is printed with its screen.
    fn fail(&mut self, message: String) {
        self.has_seen_error = true;
        let mut record = self.hall.record();
        if record.errors.is_empty() {
            eprintln!("student {}: {message}\n{}", self.number, self.app.screen());
        }
        record.fail(message);
    }
}
