//! The full-screen program without a terminal, for benchmarks. It makes the same calls as the real one, and reports
//! how long the student waited.
//!
//! It draws only on request, doesn't poll a working folder, and keeps no copies of the home and of drafts on disk. That
//! work belongs to the student's machine.

use std::any::Any;
use std::collections::{BTreeMap, VecDeque};
use std::path::PathBuf;
use std::time::{Duration, Instant};

use lectern_client::WatchItem;
use lectern_frontend::session::Session;
use lectern_proto::v1;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::headless::Headless;
use lectern_tui_kit::launch::InitialState;
use lectern_tui_kit::operation::Operation;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Issued, Work};
use lectern_tui_kit::shared::{self, account};

use crate::app::effects::{Effect, Env, Message};
use crate::app::model::Model;
use crate::app::program::Student;
use crate::courses::SavedAssignment;
use crate::home::screen::Home;
use crate::submit::sending::SubmitResult;
use crate::workbench::{FolderChange, LocalTests, StartFolder, WorkFile};

/// Something that the student can see.
#[derive(Debug)]
pub enum Observation {
    /// A screen got its data after this time.
    Loaded(Duration),
    /// The home lists these unread items.
    Unread(Vec<v1::UnreadItem>),
    /// The server has saved the draft.
    DraftSaved {
        /// The saved text.
        text: String,
        /// When the save was sent.
        sent_at: Instant,
    },
    /// The work is submitted, and its receipt is verified.
    Submitted {
        /// The submission.
        submission: Box<v1::Submission>,
        /// The time from confirming to the receipt.
        took: Duration,
    },
    /// The screen of a quiz attempt has loaded it.
    Attempt(Box<v1::QuizAttempt>),
    /// The server has saved an answer.
    AnswerSaved {
        /// The question's position in the attempt.
        number: u32,
        /// The saved answer.
        answer: v1::Answer,
    },
    /// The workbench lists this many files.
    Folder(usize),
    /// A screen shows this error.
    Failed(String),
}

/// Work that is under way.
enum Pending {
    Read,
    LocalRead,
    Save { text: String },
    Submit,
    Answer { number: u32, answer: v1::Answer },
    Tests,
}

/// One student's open program.
pub struct Simulation {
    program: Headless<Student>,
    pending: BTreeMap<RequestId, (Pending, Instant)>,
    observations: VecDeque<Observation>,
    /// Stands in for the current directory, which all simulated students share.
    directory: Option<PathBuf>,
}

impl Simulation {
    /// Opens the program on the home screen, or else on the sign-in screen. Must be called within a Tokio `LocalSet`.
    pub fn open(session: Session) -> Self {
        let client = session.client().clone();
        let model = Model::new(account::State::from_session(&session));
        let initial = InitialState { env: Env::with_copies(session, false), model, first: Home::default() };
        let (program, issued) = Headless::new(client, initial, lectern_client::now_ms());
        let mut simulation = Self { program, pending: BTreeMap::new(), observations: VecDeque::new(), directory: None };
        simulation.start(issued);
        simulation
    }

    /// Lets the workbench create its folders in `directory`.
    pub fn set_directory(&mut self, directory: PathBuf) {
        self.directory = Some(directory);
    }

    /// Presses a sequence of keys, such as `ctrl-s y`. Panics if a key has no such name.
    pub fn press(&mut self, keys: &str) {
        for key in keys.split_whitespace() {
            let chord: Chord = key.parse().expect("the key has a valid name");
            self.update(Input::Key(chord.event()));
        }
    }

    /// Pastes a text.
    pub fn paste(&mut self, text: &str) {
        self.update(Input::Paste(text.into()));
    }

    /// Returns true while a screen waits for data. Don't close a screen meanwhile, because its read would never end.
    pub fn is_loading(&self) -> bool {
        self.pending.values().any(|(work, _)| matches!(work, Pending::Read | Pending::LocalRead))
    }

    /// Returns true while a screen waits for this machine's files.
    pub fn is_reading_files(&self) -> bool {
        self.pending.values().any(|(work, _)| matches!(work, Pending::LocalRead))
    }

    /// Returns the name of the top screen's key bindings, such as `home`.
    pub fn scope(&self) -> Option<&'static str> {
        self.program.app().scope().map(|scope| scope.name)
    }

    /// Returns true once the home has been loaded.
    pub fn has_home(&self) -> bool {
        self.program.model().home.is_some()
    }

    /// Returns the end of the running exam, according to the timer.
    pub fn exam_ends_at_ms(&self) -> Option<i64> {
        self.program.model().sittings.running.values().next()?.ends_at_ms
    }

    /// Returns true if the screen shows an exam's correction with this text. Draws only once the correction is loaded.
    pub fn shows_correction(&self, body: &str) -> bool {
        let mut loaded = self.program.model().sittings.announcements.values().flat_map(|it| &it.all);
        loaded.any(|it| it.body == body) && self.screen().contains(body)
    }

    /// Returns what the student sees.
    pub fn screen(&self) -> String {
        self.program.screen()
    }

    /// Runs the program for one step. Nothing is lost if the future is dropped.
    pub async fn step(&mut self) -> Option<Observation> {
        if self.observations.is_empty() {
            let input = self.program.next_input().await;
            let may_change_home = match &input {
                Input::Incoming(Incoming::Answer(_, Ok(output))) => output.is::<v1::GetHomeResponse>(),
                Input::Incoming(Incoming::Changed(WatchItem::Event(event))) => event.unread.is_some(),
                _ => false,
            };
            self.observe(&input);
            self.update(input);

            if may_change_home && let Some(home) = &self.program.model().home {
                self.observations.push_back(Observation::Unread(home.unread.clone()));
            }
        }
        self.observations.pop_front()
    }

    fn update(&mut self, input: Input<Student>) {
        let issued = self.program.update(input);
        self.start(issued);
    }

    fn start(&mut self, issued: Vec<Issued<Student>>) {
        for mut issued in issued {
            if let Work::Operation(operation) = &mut issued.work {
                if operation.get::<FolderChange>().is_some_and(|it| it.known.is_some()) {
                    continue;
                }
                if let Some(start) = operation.get::<StartFolder>().cloned() {
                    *operation = Operation::change(StartFolder { parent: self.directory.clone(), ..start });
                }
            }

            let work = match &issued.work {
                Work::Program(Effect::ReloadDraft(_) | Effect::OpenDraft { .. }) => Some(Pending::Read),
                Work::Program(Effect::ScanFiles(_)) | Work::Kit(_) => Some(Pending::LocalRead),
                Work::Program(Effect::SaveDraft { text, .. }) => Some(Pending::Save { text: text.clone() }),
                Work::Program(Effect::Submit(_)) => Some(Pending::Submit),
                Work::Program(Effect::SaveAnswer(_, sent)) => {
                    Some(Pending::Answer { number: sent.number, answer: sent.answer.clone() })
                }
                Work::Operation(operation) if operation.get::<LocalTests>().is_some() => Some(Pending::Tests),
                Work::Operation(operation) if operation.get::<SavedAssignment>().is_some() => Some(Pending::LocalRead),
                Work::Operation(operation) => (!operation.is_change()).then_some(Pending::Read),
                Work::Program(_) => None,
            };
            self.pending.extend(work.map(|work| (issued.request, (work, Instant::now()))));
            self.program.start(issued);
        }
    }

    fn observe(&mut self, input: &Input<Student>) {
        let observation = match input {
            Input::Done(request) => match self.pending.remove(request) {
                Some((Pending::Read, began)) => Some(Observation::Loaded(began.elapsed())),
                _ => None,
            },
            Input::Incoming(Incoming::Message { request, message, .. }) => self.interpret(*request, message),
            Input::Incoming(Incoming::Answer(_, Ok(output))) => interpret_output(&**output),
            Input::Incoming(Incoming::Answer(request, Err(failure))) => match self.pending.get(request) {
                // The workbench only notes that an assignment has no tests to run.
                Some((Pending::Tests, _)) if !failure.transient => None,
                _ => Some(Observation::Failed(failure.sentence())),
            },
            _ => None,
        };
        self.observations.extend(observation);
    }

    fn interpret(&self, request: RequestId, message: &Message) -> Option<Observation> {
        let failed = |failure: &Failure| Observation::Failed(failure.sentence());
        Some(match (message, self.pending.get(&request)) {
            (Message::DraftSaved(Ok(_)), Some((Pending::Save { text }, began))) => {
                Observation::DraftSaved { text: text.clone(), sent_at: *began }
            }
            (Message::HandedIn { outcome: Ok(SubmitResult::Submission(accepted)), .. }, Some((_, began))) => {
                let submission = Box::new(accepted.submission.clone());
                let submitted = Observation::Submitted { submission, took: began.elapsed() };
                accepted.receipt.as_ref().map_or_else(failed, |_| submitted)
            }
            (Message::HandedIn { outcome: Ok(SubmitResult::LateWorkRequest), .. }, _) => {
                Observation::Failed("The work became a late-work request.".into())
            }
            (Message::AnswerSaved(Ok(_)), Some((Pending::Answer { number, answer }, _))) => {
                Observation::AnswerSaved { number: *number, answer: answer.clone() }
            }
            (
                Message::ServerDraft(Err(failure))
                | Message::Shared(shared::Message::Account(account::Message::SignedIn(Err(failure))))
                | Message::QuizStarted(Err(failure))
                | Message::AnswerSaved(Err(failure))
                | Message::AnswerWaits(failure)
                | Message::DraftSaved(Err(failure))
                | Message::HandedIn { outcome: Err(failure), .. },
                _,
            ) => failed(failure),
            _ => return None,
        })
    }
}

fn interpret_output(output: &(dyn Any + Send)) -> Option<Observation> {
    if let Some((attempt, _)) = output.downcast_ref::<(v1::QuizAttempt, i64)>() {
        return Some(Observation::Attempt(Box::new(attempt.clone())));
    }
    output.downcast_ref::<Vec<WorkFile>>().map(|files| Observation::Folder(files.len()))
}
