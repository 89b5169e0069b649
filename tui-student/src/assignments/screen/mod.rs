//! The assignment screen, which shows an assignment's instructions and dates, and the student's submissions.

mod items;
mod view;

use crossterm::event::MouseEventKind;
use items::{Item, late_work_message};
use lectern_client::WatchItem;
use lectern_frontend::features::coursework::submission::explain_counted_attempt;
use lectern_frontend::features::coursework::timed;
use lectern_frontend::features::grading::rubric;
use lectern_frontend::features::quizzes::quiz::is_quiz;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, OPEN, TOP, panel_index};
use lectern_tui_kit::operation::{Job, Live, LiveData, Ticket};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, Screen, Tone, UserInput};
use lectern_tui_kit::shared::discussion::{Role, WriteScreen};
use lectern_tui_kit::shared::material::{InlinePictures, LinksScreen, SHOW_LINKS, Saver};
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::widgets::table::Table;
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{shared, text};
use ratatui::layout::Rect;

use super::keys::{ASK, ASSIGNMENT_SCOPE, CHOOSE_ATTEMPT, FEEDBACK, PICK_FILES, SWITCH_FOCUS, TEAM, WITHDRAW, WRITE};
use crate::app::effects::Message;
use crate::app::model::stale_home::mark_read;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::checks::poller::CheckPoller;
use crate::courses::{AssignmentDetails, SavedAssignment};
use crate::exam_questions::keys::ASK_STAFF;
use crate::exam_questions::{self};
use crate::exams::clock::ExamClock;
use crate::exams::keys::FINISH_EXAM;
use crate::exams::start::StartPrompt;
use crate::extensions::screen as more_time;
use crate::grades::screen::GradeScreen;
use crate::quizzes::screen::QuizScreen;
use crate::submissions::screen::Attempt;
use crate::submissions::{Attempts, MyAttempts};
use crate::ui::keys::{MORE_TIME, START, TESTS};
use crate::ui::labels;
use crate::workbench::screen::Workbench;

/// Shows an assignment's description above a list of its attempts and files.
pub struct AssignmentScreen {
    assignment_ref: AssignmentRef,
    assignment: Live<AssignmentDetails>,
    /// The copy on this machine, which is shown until the server answers.
    saved_copy: Ticket<Option<v1::Assignment>>,
    attempts: Live<MyAttempts>,
    check: CheckPoller,
    description: MarkdownView,
    pictures: InlinePictures,
    items: Table<Item>,
    /// Whether the list has keyboard focus. If false, the description has it.
    list_focused: bool,
    saver: Saver,
    clock: ExamClock,
    start: StartPrompt,
}

impl AssignmentScreen {
    /// Creates the screen. The assignment is loaded when the screen opens.
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self {
            assignment: Live::new(AssignmentDetails(assignment_ref.clone())),
            saved_copy: Ticket::default(),
            clock: ExamClock::new(assignment_ref.clone()),
            start: StartPrompt::default(),
            attempts: Live::new(MyAttempts(assignment_ref.clone())),
            assignment_ref,
            check: CheckPoller::default(),
            description: MarkdownView::with_links(),
            pictures: InlinePictures::default(),
            items: items::table(),
            list_focused: false,
            saver: Saver::default(),
        }
    }

    fn reload(&mut self) {
        self.assignment.reload();
        self.attempts.reload();
    }

    fn assignment(&self) -> Option<&v1::Assignment> {
        self.assignment.value().map(|(assignment, _)| assignment)
    }

    fn awaits_start(&self) -> bool {
        self.assignment().is_some_and(timed::awaits_start)
    }

    /// Returns true if `action` starts a timed assignment. Enter does too, because the folder's key is off over ssh.
    fn starts_clock(&self, action: &Action) -> bool {
        self.awaits_start() && (*action == START || (*action == OPEN && !self.list_focused))
    }

    fn advance_start(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some((assignment, _)) = self.assignment.value() {
            self.start.advance(&self.assignment_ref, assignment, cx);
        }
    }

    /// Shows the copy on this machine, unless the server's assignment is shown already.
    fn show_saved_copy(&mut self, saved: v1::Assignment, cx: &mut Cx<'_, Student>) {
        if self.assignment().is_some() || is_quiz(&saved) {
            return;
        }
        if self.assignment.remote().failure().is_some() {
            // Showing the copy clears the error, so find out whether it still applies.
            self.assignment.reload();
        }
        cx.model.update_assignment(&self.assignment_ref, &saved);
        self.assignment.put((saved, cx.now_ms));
    }

    /// Requests the latest automatic test results, if the assignment has tests and the student has submitted.
    fn load_check(&mut self) {
        let has_tests = self.assignment().is_some_and(|assignment| assignment.has_checker);
        if has_tests && self.attempts.value().is_some_and(|known| !known.attempts.is_empty()) {
            self.check.load(&self.assignment_ref);
        }
    }

    fn settings(&self) -> Option<&v1::AssignmentSettings> {
        self.assignment()?.settings.as_ref()
    }

    fn score(&self) -> Option<i64> {
        self.assignment()?.mine?.score
    }

    /// Rebuilds the description and the list from the loaded data.
    fn rebuild(&mut self) {
        if let Some((assignment, _)) = self.assignment.value() {
            self.clock.set(assignment);
        }
        if !self.awaits_start() {
            self.start.code = None;
        }

        if let Some(settings) = self.settings().cloned() {
            let takes_files = labels::accepts(&settings, &[v1::SubmissionType::Files, v1::SubmissionType::Directory]);
            let hint = match (labels::text_not_accepted_message(&settings), takes_files) {
                _ if self.awaits_start() || self.assignment().is_some_and(|it| it.content_hidden) => "",
                (None, true) if lectern_frontend::session::guest::is_on() => {
                    &format!(" Press {WRITE} to write. Files: ssh me@HOST submit")
                }
                (Some(_), true) if lectern_frontend::session::guest::is_on() => " To send files: ssh me@HOST submit",
                (None, true) => &format!(" Press {WRITE} to write, or {PICK_FILES} to choose files."),
                (None, false) => &format!(" Press {WRITE} to write."),
                (Some(_), true) => &format!(" Press {PICK_FILES} to choose files."),
                (Some(_), false) => "",
            };
            self.items.set_empty_message(&format!("No submissions yet.{hint}"));
            let mut description = settings.description;
            if let Some(grading_rubric) = self.assignment().and_then(|it| it.rubric.as_ref()) {
                description = format!("{description}\n\n{}", rubric::to_markdown(grading_rubric));
            }
            self.description.set(description.trim_start());
        }
        let known = self.attempts.value().cloned().unwrap_or_default();
        let attachments = self.assignment().map_or_default(|it| it.attachments.clone());
        let possible = self.settings().map_or(0, |settings| settings.points_possible);
        let grade = self.score().map(|score| Item::Grade(score, possible));
        let mut items: Vec<Item> = grade.into_iter().chain(known.pledges.into_iter().map(Item::Pledge)).collect();
        // List the latest attempt first, since students usually want that one.
        let several = known.attempts.len() > 1;
        let mut attempts = known.attempts.into_iter().rev().map(|attempt| {
            let counts = several && attempt.attempt == known.counted.attempt;
            Item::Attempt { submission: Box::new(attempt), counts }
        });
        items.extend(attempts.next());
        items.extend(self.check.value().map(|check| Item::Check(Box::new(check.clone()))));
        items.extend(attempts);
        items.extend(known.requests.into_iter().map(|request| Item::Request(Box::new(request))));
        items.extend(attachments.into_iter().map(Item::Attachment));
        self.items.set_rows(items);
        if !self.list_focused {
            // The user hasn't selected a row yet, so select the first row, which is the latest attempt.
            self.items.act(&TOP);
        }
    }

    fn file(&self) -> Option<&v1::FileRef> {
        match self.items.selected() {
            Some(Item::Attachment(file)) => Some(file),
            _ => None,
        }
    }

    fn open(&mut self, cx: &mut Cx<'_, Student>) {
        if !self.list_focused {
            self.list_focused = true;
            return;
        }
        match self.items.selected() {
            Some(Item::Attempt { submission, .. }) => {
                cx.push(Attempt::new(self.assignment_ref.clone(), (**submission).clone()));
            }
            Some(Item::Check(check)) => cx.push(Workbench::for_check(self.assignment_ref.clone(), (**check).clone())),
            Some(Item::Grade(..)) => cx.push(GradeScreen::new(self.assignment_ref.clone())),
            Some(Item::Attachment(file)) => self.saver.ask(file, cx),
            Some(Item::Pledge(_)) => {
                cx.toast(Tone::Plain, "This upload is unfinished. Submit the same files again to continue it.");
            }
            Some(Item::Request(request)) => cx.toast(Tone::Plain, late_work_message(request)),
            None => {}
        }
    }

    fn ask_to_choose(&self, cx: &mut Cx<'_, Student>) {
        let Some(Item::Attempt { submission, .. }) = self.items.selected() else { return };
        let late = if submission.late { "It is late. " } else { "" };
        let question = Confirm {
            question: format!("Make attempt {} of {} count?", submission.attempt, self.assignment_ref),
            consequence: format!("{late}All attempts are kept. You can choose again."),
            yes: "make it count".into(),
        };
        let request = v1::ChooseAttemptRequest { attempt: submission.attempt, ..self.assignment_ref.request() };
        let job = Job::change(request, |chosen, cx| {
            cx.toast(Tone::Good, explain_counted_attempt(&chosen.counted.unwrap_or_default(), "you"));
        });
        cx.start(job.confirm(question).failing("No attempt was chosen"));
    }

    /// Returns the name of the assignment's team set, or an empty string for individual work.
    fn team_set(&self) -> String {
        self.assignment().map_or_default(|assignment| assignment.team_set.clone())
    }

    fn on_open(&mut self, cx: &mut Cx<'_, Student>) {
        match cx.model.assignment(&self.assignment_ref) {
            Some(known) => self.assignment.put((known.clone(), cx.now_ms)),
            None => self.saved_copy = cx.fetch(SavedAssignment(self.assignment_ref.clone())),
        }
        if let Some(known) = cx.model.attempts.get(&self.assignment_ref) {
            self.attempts.put(known.clone());
        }
        self.rebuild();
        let kinds = [
            v1::NotificationKind::Assignment,
            v1::NotificationKind::Dates,
            v1::NotificationKind::Extension,
            v1::NotificationKind::Reminder,
            v1::NotificationKind::Starter,
            v1::NotificationKind::TimeDeclined,
        ];
        mark_read(&self.assignment_ref, &kinds, cx);
    }

    fn on_answers(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(Ok(Some(saved))) = self.saved_copy.take() {
            self.show_saved_copy(saved, cx);
        }
        if let Some((assignment, now_ms)) = self.assignment.arrived() {
            cx.set_cluster_time(*now_ms);
            cx.model.update_assignment(&self.assignment_ref, assignment);
            if is_quiz(assignment) {
                // Quizzes have their own screen.
                return cx.replace(QuizScreen::new(self.assignment_ref.clone()));
            }
            if self.check.needs_load() {
                self.load_check();
            }
        }
        if let Some(attempts) = self.attempts.arrived() {
            cx.model.attempts.insert(self.assignment_ref.clone(), attempts.clone());
            self.load_check();
        }
        self.check.answered(cx);
        self.pictures.answered(&mut self.description, cx);
        self.rebuild();
        self.pictures.load(&self.assignment_ref.course, &self.description, cx);
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        match outcome {
            _ if self.start.code.is_none() => {
                self.saver.on_outcome(outcome, cx);
            }
            Outcome::Chosen => self.advance_start(cx),
            Outcome::Left => self.start.code = None,
            Outcome::Changed | Outcome::Ignored => {}
        }
    }
}

impl Screen<Student> for AssignmentScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&ASSIGNMENT_SCOPE, self.assignment_ref.to_string())
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::assignment(&self.assignment_ref))
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        match *action {
            _ if self.starts_clock(action) => START.label,
            START if self.assignment().and_then(timed::clock).is_some() => "workbench",
            _ => action.label,
        }
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            FINISH_EXAM => self.clock.finish_disabled_reason(),
            _ if self.starts_clock(action) => None,
            ASK_STAFF => exam_questions::screen::disabled_reason(&self.assignment_ref, self.clock.is_running(), model),
            WITHDRAW if !matches!(self.items.selected(), Some(Item::Pledge(_))) => {
                Some("Select an unfinished upload.".into())
            }
            CHOOSE_ATTEMPT if self.attempts.value().is_some_and(|attempts| attempts.counted.locked) => {
                Some("After closing or posting, only the staff can change which attempt counts.".into())
            }
            CHOOSE_ATTEMPT => match self.items.selected() {
                Some(Item::Attempt { counts: false, .. })
                    if self.attempts.value().is_some_and(Attempts::has_multiple) =>
                {
                    None
                }
                Some(Item::Attempt { .. }) => Some("This attempt already counts.".into()),
                _ => Some("Select an attempt in the list.".into()),
            },
            SHOW_LINKS if !self.description.has_links() => Some("The description has no links.".into()),
            OPEN if self.items.selected().is_none() => Some("There is nothing to open.".into()),
            MORE_TIME => more_time::unavailable(self.assignment()),
            FEEDBACK if self.score().is_none() => Some("There is no grade yet.".into()),
            TESTS if !self.assignment().is_some_and(|it| it.has_checker) => {
                Some("This assignment has no tests.".into())
            }
            START => self.assignment().map_or(Some("The assignment is not loaded.".into()), labels::no_folder_message),
            _ if panel_index(action).is_some_and(|index| index > 1) => Some("There is no such panel.".into()),
            TEAM if self.team_set().is_empty() => Some("This assignment has no teams.".into()),
            _ => self.saver.disabled(action, self.file()),
        }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => self.on_open(cx),
            Event::Resumed => {
                if cx.model.take_screen_result(&self.assignment_ref).is_some() {
                    self.list_focused = true;
                    self.items.act(&TOP);
                }
                self.reload();
            }
            Event::Answered => self.on_answers(cx),
            Event::Saved => {
                // A whole hall starts at once. A start adds no attempt, and its event may have come first.
                if !self.awaits_start() {
                    self.reload();
                } else if !self.assignment.is_reloading() {
                    self.assignment.reload();
                }
            }
            Event::Received(request, message) => match message {
                Message::Shared(shared::Message::Material(message)) => self.saver.received(request, message, cx),
                _ => self.check.received(request),
            },
            event => self.saver.on(event, cx),
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        let file = self.file().cloned();
        if self.saver.act_on_file(action, file.as_ref(), cx) {
            return true;
        }
        match *action {
            BACK if self.start.code.is_some() => self.start.code = None,
            _ if self.starts_clock(action) => self.advance_start(cx),
            FINISH_EXAM => self.clock.finish(false, cx),
            ASK_STAFF => exam_questions::screen::open(&self.assignment_ref, cx),
            ASK if self.clock.is_running() && self.settings().is_some_and(|it| it.exam) => {
                exam_questions::screen::open(&self.assignment_ref, cx);
            }
            ASK => cx.push(WriteScreen::question(
                &self.assignment_ref.course,
                &self.assignment_ref.assignment,
                Role::Student,
            )),
            MORE_TIME => {
                if let Some(assignment) = self.assignment() {
                    more_time::open(assignment, cx);
                }
            }
            START => cx.push(Workbench::starting(self.assignment_ref.clone())),
            _ if panel_index(action).is_some() => self.list_focused = panel_index(action) == Some(1),
            SHOW_LINKS => {
                let attachments = self.assignment().map_or_default(|it| it.attachments.clone());
                cx.push(LinksScreen::new(&self.assignment_ref.course, &self.description, attachments));
            }
            SWITCH_FOCUS => self.list_focused = !self.list_focused,
            OPEN => self.open(cx),
            WITHDRAW => {
                if let Some(Item::Pledge(pledge)) = self.items.selected() {
                    let question = Confirm {
                        question: format!("Cancel the unfinished upload to {}?", self.assignment_ref),
                        consequence: "Nothing that you submitted changes.".into(),
                        yes: "cancel the upload".into(),
                    };
                    let job =
                        Job::save(v1::WithdrawPledgeRequest { pledge_id: pledge.pledge_id.clone() }).confirm(question);
                    cx.start(job.saying("Upload cancelled.").failing("The upload was not cancelled"));
                }
            }
            CHOOSE_ATTEMPT => self.ask_to_choose(cx),
            _ if self.list_focused => return self.items.act(action),
            _ => return self.description.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        if let Some(code) = &mut self.start.code {
            return Some(code);
        }
        Some(if self.saver.text_focus() { &mut self.saver } else { &mut self.description })
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        if let UserInput::Mouse(event) = input {
            let wheel = matches!(event.kind, MouseEventKind::ScrollDown | MouseEventKind::ScrollUp);
            if wheel && !self.list_focused {
                self.description.mouse(event);
                return;
            }
            match self.items.mouse(event) {
                Outcome::Chosen if self.list_focused => self.open(cx),
                Outcome::Changed | Outcome::Chosen => self.list_focused = true,
                Outcome::Ignored | Outcome::Left => self.list_focused = false,
            }
        } else {
            let outcome = input.give_to(self.part());
            self.on_outcome(outcome, cx);
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        // The event about a start would reload the attempts too.
        if self.awaits_start() && (self.start.is_running() || self.assignment.is_reloading()) {
            return vec![&mut self.assignment];
        }
        vec![&mut self.assignment, &mut self.attempts, &mut self.check.check]
    }

    /// The editor and the review before submitting show this assignment's dates and attempts.
    fn needs_while_hidden(&self, change: &WatchItem, model: &Model) -> bool {
        use v1::EventKind::{Assignment, ExtensionRequest, Grade, Grading, Submission, Team};
        let is_this = |id: &str| model.assignment(&self.assignment_ref).is_none_or(|it| it.assignment_id == id);
        matches!(change, WatchItem::Event(event) if event.kind() == Grade && is_this(&event.id))
            || concerns(change, None, &[Assignment, ExtensionRequest, Grading, Submission, Team])
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        let assignment = self.assignment()?;
        let mine = assignment.mine.unwrap_or_default();
        let dates = [labels::effective_due_date(assignment), mine.unlock_at_ms].into_iter().flatten();
        dates.map(|at| text::relative_time_changes_at(at, now_ms)).min()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.draw(model, area, canvas);
    }
}
