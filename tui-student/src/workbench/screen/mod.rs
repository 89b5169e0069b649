//! The test workbench. It shows the results of the latest attempt, or runs the public tests on the student's working
//! folder each time a file in it is saved. Runs on the server count against a quota, so they start only when the
//! student presses a key.

mod difference;
mod exam;
mod new_file;
mod results;
mod starter;
mod view;

use std::cell::{Cell, RefCell};
use std::path::PathBuf;
use std::rc::Rc;

use crossterm::event::{KeyCode, MouseEvent, MouseEventKind};
use exam::ExamWork;
use lectern_client::TestObstacle;
use lectern_frontend::features::checks::remote_tests;
use lectern_frontend::session::guest;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, DOWN, READER_PAGE_DOWN, READER_PAGE_UP, REFRESH, UP, panel_index};
use lectern_tui_kit::operation::{Job, Live, LiveData, Ticket};
use lectern_tui_kit::program::{KitAnswer, concerns};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, KitWork, Screen, Tone, UserInput};
use lectern_tui_kit::subject::{FailedTest, Subject};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::table::Table;
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::{Position, Rect};
use results::Row;
use starter::StarterUpdates;

use crate::app::model::{AssignmentRef, Model};
use crate::app::open;
use crate::app::program::Student;
use crate::checks::diagnosis::DiagnosisScreen;
use crate::checks::keys::TRACE;
use crate::checks::poller::CheckPoller;
use crate::checks::trace::screen::TraceScreen;
use crate::courses::ASSIGNMENT_EVENTS;
use crate::exam_questions::keys::ASK_STAFF;
use crate::exam_questions::{self};
use crate::exams::keys::FINISH_EXAM;
use crate::submit::screen::SubmitScreen;
use crate::ui::keys::{HELP_QUEUE, NEXT_PANEL, START};
use crate::ui::source::{Document, SourceView};
use crate::ui::{labels, show_failure};
use crate::workbench::keys::{EDIT_FILE, NEW_FILE, RUN_ON_SERVER, SUBMIT_FOLDER, SWITCH_RESULTS, WHY, WORKBENCH_SCOPE};
use crate::workbench::{
    FolderChange, FolderPaths, FolderWork, LocalTests, RemoteTests, StartFolder, WorkFile, WorkingFolder,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Panel {
    Tests,
    Result,
    Files,
    Code,
}

const PANELS: [Panel; 4] = [Panel::Tests, Panel::Result, Panel::Files, Panel::Code];

/// The runs of the public tests on the server.
#[derive(Default)]
struct ServerRuns {
    /// The latest test run on the server. Cleared when a run on this machine produces results.
    latest: Option<v1::PublicRun>,
    /// The test run on the server.
    pending: Ticket<v1::PublicRun>,
    /// The files that were last sent to the server. `None` until the student has agreed to send files.
    sent: Option<Vec<WorkFile>>,
    prompt: Option<RequestId>,
}

/// Shows each test with its input and the difference between expected and actual output.
pub struct Workbench {
    assignment_ref: AssignmentRef,
    /// The result of the latest attempt.
    submitted: CheckPoller,
    /// The result of the latest run on this machine.
    local: Live<LocalTests>,
    server: ServerRuns,
    exam: ExamWork,
    starter: StarterUpdates,
    /// Whether the student wants to see the test results of the working folder rather than of the submitted attempt.
    prefers_folder: bool,
    folder: Option<PathBuf>,
    /// Whether to create the assignment's working folder if there is none yet.
    starts_folder: bool,
    /// The request that waits for a change in the folder.
    watch: Ticket<Vec<WorkFile>>,
    locating: Ticket<Option<PathBuf>>,
    /// Set when the folder has been created.
    created: Rc<Cell<Option<PathBuf>>>,
    paths_to_submit: Ticket<FolderWork>,
    allow_setup: bool,
    setup_prompt: Option<RequestId>,
    tests: Table<Row>,
    files: Table<WorkFile>,
    /// The file that the `e` key opens in the editor, and the line number from the selected test's output, if any.
    target: Option<(WorkFile, Option<u32>)>,
    /// The file that the selected test needs and the folder lacks. The `e` key then creates it.
    missing: Option<String>,
    /// The name of a new file, while the student types it.
    new_name: Option<LineInput>,
    /// The key of the test to explain or trace once the current run has ended, and which of the two.
    to_explain: Option<(String, Action)>,
    code: SourceView,
    focus: Panel,
    scroll: Scroll,
    detail: RefCell<Option<view::Detail>>,
    /// The area in which each panel was last drawn.
    areas: Cell<[Rect; 4]>,
}

impl Workbench {
    /// Creates a workbench that tests the working folder if there is one, and otherwise shows the latest attempt.
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self {
            exam: ExamWork::new(assignment_ref.clone()),
            assignment_ref,
            submitted: CheckPoller::default(),
            local: Live::default(),
            server: ServerRuns::default(),
            starter: StarterUpdates::default(),
            prefers_folder: true,
            folder: None,
            starts_folder: false,
            watch: Ticket::default(),
            locating: Ticket::default(),
            created: Rc::default(),
            paths_to_submit: Ticket::default(),
            allow_setup: false,
            setup_prompt: None,
            tests: results::tests_table(),
            files: results::files_table(),
            target: None,
            missing: None,
            new_name: None,
            to_explain: None,
            code: SourceView::default(),
            focus: Panel::Tests,
            scroll: Scroll::default(),
            detail: RefCell::default(),
            areas: Cell::default(),
        }
    }

    /// Creates a workbench that initially shows `check`, the test results of a submitted attempt.
    pub fn for_check(assignment_ref: AssignmentRef, check: v1::Check) -> Self {
        Self { submitted: CheckPoller::known(check), prefers_folder: false, ..Self::new(assignment_ref) }
    }

    /// Creates a workbench that creates the working folder if there is none.
    pub fn starting(assignment_ref: AssignmentRef) -> Self {
        Self { starts_folder: true, ..Self::new(assignment_ref) }
    }

    fn can_test_folder(&self) -> bool {
        self.folder.is_some() && (self.server.latest.is_some() || self.local.remote().failure().is_none())
    }

    /// Returns true if the screen shows the working folder's results rather than the latest attempt's. If the tests
    /// last failed to run on the folder, its results are stale and aren't shown.
    fn shows_folder(&self) -> bool {
        self.can_test_folder() && (self.prefers_folder || self.submitted.value().is_none())
    }

    fn check(&self) -> Option<&v1::Check> {
        match &self.server.latest {
            _ if !self.shows_folder() => self.submitted.value(),
            Some(run) => run.check.as_ref(),
            None => self.local.value(),
        }
    }

    fn panels(&self) -> &'static [Panel] {
        match self.folder {
            None => &PANELS[..2],
            Some(_) if self.areas.get()[3].is_empty() => &PANELS[..3],
            Some(_) => &PANELS,
        }
    }

    /// Returns true if an exam's folder has no files, for example because an outage interrupted their download.
    fn lacks_exam_files(&self) -> bool {
        self.exam.clock.is_running() && self.files.rows().is_empty()
    }

    fn start_disabled_reason(&self, model: &Model) -> Option<String> {
        match &self.folder {
            Some(_) if self.lacks_exam_files() => None,
            Some(folder) => Some(labels::folder_created(folder)),
            None if guest::is_on() => Some("Folders can't be created over ssh.".into()),
            None => model.assignment(&self.assignment_ref).and_then(labels::no_folder_message),
        }
    }

    /// Shows the current results. If the selected test still fails, it stays selected. Otherwise the first failed test
    /// is selected.
    fn update_tests(&mut self) {
        let rows = self.check().map_or_default(results::rows);
        self.tests.set_empty_message(if self.shows_folder() || self.check().is_some() {
            ""
        } else {
            "No results yet."
        });
        if rows == self.tests.rows() {
            return;
        }
        let selected = self.tests.selected().map(|row| row.key.clone());
        let failed = || rows.iter().filter(|row| row.has_failed());
        let next = failed().find(|row| Some(&row.key) == selected.as_ref()).or_else(|| failed().next());
        // If the failed test has no output, select the "Messages" row at the top instead. That row has the output of
        // the whole run, which usually gives the cause, such as a compiler error.
        let next = next.filter(|row| !row.test.output.trim().is_empty() || !rows[0].is_message).or(rows.first());
        let key = next.map_or_default(|row| row.key.clone());
        self.tests.set_rows(rows);
        self.tests.select_key(&key);
        self.detail.take();
        self.scroll.to_start();
    }

    fn use_folder(&mut self, folder: PathBuf, cx: &mut Cx<'_, Student>) {
        self.watch = cx.fetch(FolderChange { folder: folder.clone(), known: None });
        self.starter.follow(&self.assignment_ref, &folder);
        self.folder = Some(folder);
    }

    fn start_folder(&self, cx: &mut Cx<'_, Student>) {
        let created = Rc::clone(&self.created);
        let change = StartFolder { assignment_ref: self.assignment_ref.clone(), parent: None };
        let job = Job::change(change, move |folder, cx| {
            cx.toast(Tone::Good, labels::folder_created(&folder));
            created.set(Some(folder));
        });
        cx.start(job.failing("Could not create the folder"));
    }

    fn run_tests(&mut self) {
        if let Some(folder) = self.folder.clone() {
            self.local.set_next(LocalTests {
                assignment_ref: self.assignment_ref.clone(),
                folder,
                allow_setup: self.allow_setup,
            });
        }
    }

    fn ask_to_run_on_server(&mut self, cx: &mut Cx<'_, Student>) {
        self.server.prompt = Some(cx.confirm(Confirm {
            question: "Send your files to the server for testing?".into(),
            consequence: format!("{} Nothing is submitted.", remote_tests::PRIVACY),
            yes: "send them".into(),
        }));
    }

    fn run_on_server(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(folder) = self.folder.clone() {
            self.server.sent = Some(self.files.rows().to_vec());
            self.server.pending = cx.fetch(RemoteTests(self.assignment_ref.clone(), folder));
        }
    }

    fn server_ran(&mut self, result: Result<v1::PublicRun, Failure>, cx: &mut Cx<'_, Student>) {
        self.prefers_folder |= result.is_ok();
        if let Err(failure) = &result {
            show_failure(failure, "The tests did not run", cx);
        }
        self.server.latest = result.ok();
    }

    fn folder_changed(&mut self, files: Result<Vec<WorkFile>, Failure>, cx: &mut Cx<'_, Student>) {
        match (files, self.folder.clone()) {
            (Ok(files), Some(folder)) => {
                // Switch to the folder's results when the student saves a file. If no files were known before, this is
                // just the initial scan of the folder, so don't switch.
                self.prefers_folder |= !self.files.rows().is_empty();
                self.files.set_rows(files.clone());
                self.exam.folder_changed(&folder);
                self.starter.folder_changed();
                self.watch = cx.fetch(FolderChange { folder, known: Some(files) });
                self.run_tests();
            }
            (Ok(_), None) => {}
            (Err(failure), _) => {
                show_failure(&failure, "Could not read your folder", cx);
                (self.folder, self.focus) = (None, Panel::Tests);
            }
        }
    }

    fn needs_setup(&self) -> bool {
        self.local
            .remote()
            .failure()
            .is_some_and(|failure| failure.test_obstacle == Some(TestObstacle::SetupNotApproved))
    }

    fn tests_ran(&mut self, cx: &mut Cx<'_, Student>) {
        if self.local.arrived().is_some_and(|found| found.report.is_some()) {
            self.server.latest = None;
        }
        if self.needs_setup() && !self.local.remote().is_loading() && self.setup_prompt.is_none() {
            self.setup_prompt = Some(cx.confirm(Confirm {
                question: "Run the tests' setup.sh?".into(),
                consequence: "Your instructor's script runs once, in a sandbox with network access.".into(),
                yes: "run it".into(),
            }));
        }
    }

    /// Shows the selected file, or else the file that the selected test is about.
    fn update_code(&mut self) {
        let failed = self.tests.selected().filter(|row| row.has_failed() || row.is_message);
        self.missing = failed
            .filter(|_| self.folder.is_some() && matches!(self.focus, Panel::Tests | Panel::Result))
            // If the student's own line failed, such as the import of a library, that line is the place to edit.
            .filter(|row| results::culprit(Some(&row.test), self.files.rows()).is_none_or(|(_, line)| line.is_none()))
            .and_then(|row| new_file::missing(&row.test.output, self.files.rows()));
        let target = match (self.focus, &self.target) {
            _ if self.missing.is_some() => None,
            (Panel::Files, _) => self.files.selected().map(|file| (file, None)),
            (Panel::Code, Some((shown, line))) => {
                self.files.rows().iter().find(|file| file.name == shown.name).map(|file| (file, *line))
            }
            _ => results::culprit(self.tests.selected().map(|row| &row.test), self.files.rows()),
        };
        self.target = target.map(|(file, line)| (file.clone(), line));
        let (Some((file, line)), Some(folder)) = (&self.target, &self.folder) else { return };
        // Mark the failing line only if the tests ran on the working folder. A line number from a submitted attempt may
        // be wrong, because the local file may have been edited since.
        let line = line.filter(|_| self.shows_folder());
        let note =
            line.map(|line| v1::LineComment { line, text: "The test failed here.".into(), ..Default::default() });
        self.code.show(&Document::Local(folder.join(&file.name), file.modified, note.into_iter().collect()));
    }

    fn edit(&self, cx: &mut Cx<'_, Student>) {
        if let Some(name) = &self.missing {
            self.open_editor(name, None, cx);
        } else if let Some((file, line)) = &self.target {
            self.open_editor(&file.name, *line, cx);
        }
    }

    fn open_editor(&self, name: &str, line: Option<u32>, cx: &mut Cx<'_, Student>) {
        if let Some(folder) = &self.folder {
            cx.kit(KitWork::EditFile(folder.join(name), line));
        }
    }

    fn is_running(&self) -> bool {
        self.server.pending.is_running() || self.local.remote().is_loading()
    }

    /// Returns true if the shown results may be older than the files. An explanation would then pair old output with
    /// new code.
    fn is_outdated(&self) -> bool {
        let has_unsent_edits = self.server.latest.is_some() && self.server.sent.as_deref() != Some(self.files.rows());
        self.shows_folder() && (self.is_running() || has_unsent_edits)
    }

    fn explain_after_run(&mut self, cx: &mut Cx<'_, Student>) {
        let has_ended = !self.is_running();
        let Some((key, action)) = self.to_explain.take_if(|_| has_ended).filter(|_| self.shows_folder()) else {
            return;
        };
        if self.tests.rows().iter().any(|row| row.key == key && row.test.passed) {
            cx.toast(Tone::Good, "That test passes now.");
        } else {
            cx.try_act(self, &action);
        }
    }

    /// Returns what the student should know about the folder's tests before submitting it.
    fn test_warning(&self) -> Option<String> {
        if self.is_outdated() {
            return Some("Your latest changes were not tested yet.".into());
        }
        let check = self.server.latest.as_ref().map_or(self.local.value(), |run| run.check.as_ref());
        let tests = &check.filter(|_| self.can_test_folder())?.report.as_ref()?.tests;
        let failed = tests.iter().filter(|test| !test.passed).count();
        (failed > 0).then(|| format!("{failed} of {} failed.", text::count(tests.len() as u64, "public test")))
    }

    fn failed_test(&self) -> Option<FailedTest> {
        let row = self.tests.selected().filter(|row| row.has_failed() && !self.is_outdated())?;
        let check = self.check()?;
        Some(FailedTest {
            assignment_ref: self.assignment_ref.clone(),
            attempt: check.attempt,
            folder: self.folder.clone().filter(|_| self.shows_folder()),
            test: row.test.clone(),
            report: check.report.clone()?,
        })
    }

    /// Pages through the result, and then through the code below it, without moving the focus.
    fn turn_page(&mut self, action: &Action) -> bool {
        let has_more_result =
            if *action == READER_PAGE_UP { self.scroll.first() > 0 } else { !self.scroll.is_at_end() };
        if has_more_result || !self.panels().contains(&Panel::Code) {
            self.scroll.act(action)
        } else {
            self.code.act(action)
        }
    }

    fn navigate(&mut self, action: &Action) -> bool {
        match (self.focus, *action) {
            (Panel::Tests, READER_PAGE_DOWN | READER_PAGE_UP) => self.turn_page(action),
            (Panel::Result, _) => self.scroll.act(action),
            (Panel::Files, _) => self.files.act(action),
            (Panel::Code, _) => self.code.act(action),
            (Panel::Tests, _) => {
                self.scroll.to_start();
                self.tests.act(action)
            }
        }
    }

    fn on_answers(&mut self, cx: &mut Cx<'_, Student>) {
        match self.locating.take() {
            Some(Ok(Some(folder))) => self.use_folder(folder, cx),
            Some(_) if self.starts_folder => cx.try_act(self, &START),
            _ => {}
        }
        if let Some(folder) = self.created.take() {
            self.prefers_folder = true;
            self.use_folder(folder, cx);
        }
        if let Some(files) = self.watch.take() {
            self.folder_changed(files, cx);
        }
        if let Some(result) = self.server.pending.take() {
            self.server_ran(result, cx);
        }
        match self.paths_to_submit.take() {
            Some(Ok(work)) => {
                let review = SubmitScreen::for_working_folder(self.assignment_ref.clone(), work.paths, work.left_out);
                cx.push(review.with_test_warning(self.test_warning()));
            }
            Some(Err(failure)) => show_failure(&failure, "Nothing was submitted", cx),
            None => {}
        }
        self.tests_ran(cx);
        self.submitted.answered(cx);
        self.exam.answered(cx);
        self.starter.answered();
        self.update_tests();
        self.explain_after_run(cx);
        self.update_code();
    }

    fn on_mouse(&mut self, event: MouseEvent) {
        let at = Position::new(event.column, event.row);
        let Some(index) = self.areas.get().iter().position(|area| area.contains(at)) else { return };
        if matches!(event.kind, MouseEventKind::Down(_)) {
            self.focus = PANELS[index];
        }
        match (PANELS[index], event.kind) {
            (Panel::Result, _) => drop(self.scroll.mouse(event)),
            (Panel::Files, _) => drop(self.files.mouse(event)),
            (Panel::Tests, MouseEventKind::ScrollDown) => drop(self.tests.act(&DOWN)),
            (Panel::Tests, MouseEventKind::ScrollUp) => drop(self.tests.act(&UP)),
            (Panel::Tests, _) => drop(self.tests.mouse(event)),
            (Panel::Code, _) => self.code.mouse(event),
        }
        self.update_code();
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        let Some(input) = self.new_name.as_ref().filter(|_| outcome == Outcome::Chosen) else { return };
        let name = input.text().trim();
        if let Some(problem) = new_file::problem(name, self.files.rows()) {
            return cx.toast(Tone::Bad, problem);
        }
        self.open_editor(name, None, cx);
        self.new_name = None;
    }
}

impl Screen<Student> for Workbench {
    fn about(&self, _model: &Model) -> About {
        About::new(&WORKBENCH_SCOPE, format!("{}/tests", self.assignment_ref)).exclusive()
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject { failed_test: self.failed_test(), ..Subject::assignment(&self.assignment_ref) })
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        if *action == START && self.exam.clock.is_running() { "create folder" } else { action.label }
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let reason = match *action {
            START => return self.start_disabled_reason(model),
            HELP_QUEUE => return model.no_help_queue(&self.assignment_ref.course),
            FINISH_EXAM => return self.exam.clock.finish_disabled_reason(),
            WHY | TRACE if !self.tests.selected().is_some_and(Row::has_failed) => "Select a failed test.",
            WHY | TRACE if self.is_outdated() && !self.is_running() => {
                &format!("Your files have changed. Press {RUN_ON_SERVER} to test them first.")
            }
            EDIT_FILE if self.missing.is_some() => return None,
            EDIT_FILE | NEW_FILE | SUBMIT_FOLDER | SWITCH_RESULTS | RUN_ON_SERVER if self.folder.is_none() => {
                "There is no folder for this work."
            }
            ASK_STAFF => {
                return exam_questions::screen::disabled_reason(
                    &self.assignment_ref,
                    self.exam.clock.is_running(),
                    model,
                );
            }
            RUN_ON_SERVER if self.server.pending.is_running() => "The tests are running on the server.",
            EDIT_FILE | SUBMIT_FOLDER | RUN_ON_SERVER if self.files.rows().is_empty() => {
                &format!("Your folder has no files yet. Press {NEW_FILE} to create one.")
            }
            SWITCH_RESULTS if self.submitted.value().is_none() => "No attempt has been tested yet.",
            SWITCH_RESULTS if !self.can_test_folder() => "The tests did not run on this machine.",
            _ if panel_index(action).is_some_and(|index| index >= self.panels().len()) => "There is no such panel.",
            _ => return None,
        };
        Some(reason.into())
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => {
                self.exam.opened(cx);
                self.submitted.load(&self.assignment_ref);
                if !guest::is_on() {
                    self.locating = cx.fetch(WorkingFolder(self.assignment_ref.clone()));
                }
                self.update_tests();
            }
            Event::Saved => self.exam.reload(),
            Event::Resumed => {
                self.exam.reload();
                if cx.model.take_screen_result(&self.assignment_ref).is_some() {
                    self.prefers_folder = false;
                }
                self.submitted.load(&self.assignment_ref);
                self.update_tests();
            }
            Event::Answered => self.on_answers(cx),
            Event::Received(request, _) => {
                self.submitted.received(request);
            }
            Event::Kit(_, answer) => {
                if let KitAnswer::Edited(Err(failure)) | KitAnswer::Opened(Err(failure)) = answer {
                    cx.toast(Tone::Bad, failure.sentence());
                }
            }
            Event::Confirmed(request) => {
                if self.setup_prompt == Some(request) {
                    self.allow_setup = true;
                    self.run_tests();
                } else if self.server.prompt == Some(request) {
                    self.run_on_server(cx);
                }
            }
            Event::Changed(change) => {
                // The staff may have answered the test that the student waits with.
                if concerns(change, None, ASSIGNMENT_EVENTS) || concerns(change, None, &[v1::EventKind::HelpQueue]) {
                    self.submitted.load(&self.assignment_ref);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        // A student who has moved on must not be interrupted.
        self.to_explain = None;
        match *action {
            BACK if self.new_name.is_some() => self.new_name = None,
            ASK_STAFF => exam_questions::screen::open(&self.assignment_ref, cx),
            HELP_QUEUE => open::help_queue(self.subject().unwrap_or_default(), cx),
            NEW_FILE => self.new_name = Some(LineInput::default()),
            WHY | TRACE if self.is_outdated() => {
                self.to_explain = self.tests.selected().map(|row| (row.key.clone(), *action));
                cx.toast(Tone::Plain, "Waiting for the tests to finish.");
            }
            START => self.start_folder(cx),
            FINISH_EXAM => self.exam.clock.finish(self.exam.has_unsubmitted_changes(), cx),
            EDIT_FILE => self.edit(cx),
            RUN_ON_SERVER if self.server.sent.is_none() => self.ask_to_run_on_server(cx),
            RUN_ON_SERVER => self.run_on_server(cx),
            WHY => self.failed_test().into_iter().for_each(|failed| cx.push(DiagnosisScreen::new(failed))),
            TRACE => self.failed_test().into_iter().for_each(|failed| cx.push(TraceScreen::new(failed))),
            SUBMIT_FOLDER => {
                if let Some(folder) = self.folder.clone() {
                    self.paths_to_submit = cx.fetch(FolderPaths(self.assignment_ref.clone(), folder));
                }
            }
            SWITCH_RESULTS => {
                self.prefers_folder = !self.shows_folder();
                self.update_tests();
            }
            NEXT_PANEL => self.focus = self.panels()[(self.focus as usize + 1) % self.panels().len()],
            REFRESH => self.setup_prompt = None,
            _ => match panel_index(action).and_then(|index| self.panels().get(index)) {
                Some(panel) => self.focus = *panel,
                None => {
                    if !self.navigate(action) {
                        return false;
                    }
                }
            },
        }
        self.update_code();
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        self.new_name.as_mut().map(|input| input as &mut dyn Part)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        match input {
            // The page keys also work while the student types a name, which the task or the code may give.
            UserInput::Key(key) => {
                let Some(input) = &mut self.new_name else { return };
                match key.code {
                    KeyCode::PageDown => _ = self.turn_page(&READER_PAGE_DOWN),
                    KeyCode::PageUp => _ = self.turn_page(&READER_PAGE_UP),
                    _ => {
                        let outcome = input.key(key);
                        self.on_outcome(outcome, cx);
                    }
                }
            }
            UserInput::Mouse(event) => self.on_mouse(event),
            UserInput::Paste(_) => {
                let outcome = input.give_to(self.part());
                self.on_outcome(outcome, cx);
            }
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        let mut queries: Vec<&mut dyn LiveData<Student>> = vec![
            &mut self.submitted.check,
            &mut self.local,
            &mut self.code.source,
            &mut self.starter.latest,
            &mut self.starter.unmerged,
        ];
        queries.extend(self.exam.queries());
        queries
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.draw(model, area, canvas);
    }
}
