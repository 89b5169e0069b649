//! The grading screen, which shows a submission next to its score and feedback.
//!
//! The grader doesn't have to wait for the network. Upcoming submissions are prefetched. The model's grading session
//! stores the grader's input and sends it to the server in the background.

mod answers;
mod attempts;
mod changes;
mod lateness;
mod lines;
mod marking;
mod parts;
mod pointer;
mod preview;
mod rubric;
mod saving;
mod sections;
mod students;
mod team;
mod view;
mod work_pane;
mod work_scroll;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use attempts::OtherAttempt;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use lectern_client::WatchItem;
use lectern_frontend::text::format::points;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, REFRESH};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::operation::{Live, LiveData, Query as _};
use lectern_tui_kit::program::{KitAnswer, concerns};
use lectern_tui_kit::remote::{Remote, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Event, KitWork, Screen, Tone, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::{self, material};
use lectern_tui_kit::widgets::editor::Editor;
use lectern_tui_kit::widgets::{Outcome, Part as _};
use marking::Marking;
use parts::{Part, RowCache};
pub use preview::Preview;
use ratatui::layout::Rect;
use students::StudentsScreen;
pub use work_pane::WorkPane;
use work_scroll::WorkScroll;

use crate::app::distant_keys::RUBRIC_IN_SUBMISSIONS;
use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model, WorkRef};
use crate::app::program::{Cx, Instructor};
use crate::grading::comments::screen::{ChosenComment, Comments};
use crate::grading::marking::effects::persist_drafts;
use crate::grading::marking::grading_session::GradeState;
use crate::grading::marking::keys::{
    ATTEMPTS, COMMENT, EDIT_FEEDBACK, FEEDBACK, FULL_POINTS, FULL_POINTS_FOR_REST, GRADE_BY_CRITERION,
    GRADE_INDIVIDUALLY, GRADING_SCOPE, NEXT, NEXT_CRITERION, NEXT_FROM_TEXT, NEXT_PART, NEXT_UNGRADED, OPEN_IN_VIEWER,
    PREVIOUS, PREVIOUS_CRITERION, PREVIOUS_FROM_TEXT, PREVIOUS_PART, RETEST, REVERT, SAVE, SAVED_COMMENTS, SELECT_LINE,
    SHOW_CHANGES, STUDENTS, SWITCH_PANEL, WAIVE,
};
use crate::grading::marking::line_comments::LineRef;
use crate::grading::marking::loading;
use crate::grading::marking::save::GradeInput;
use crate::grading::marking::work::Work;
use crate::grading::submissions::Submissions;
use crate::results::policy;
use crate::ui::labels;

/// The number of upcoming submissions to prefetch. The previous submission is also prefetched.
const PREFETCH_COUNT: usize = 3;
const MAX_FEEDBACK_BYTES: usize = 64 * 1024;

/// Grades the submissions for an assignment, one student at a time.
#[derive(Default)]
pub struct GradingScreen {
    hw: AssignmentRef,
    course_id: Option<String>,
    points_possible: i64,
    students: Vec<v1::PersonRef>,
    student_index: usize,
    /// The index of the student to jump to. The screen that lists the students sets this value.
    jump: Rc<Cell<Option<usize>>>,
    /// The attempt being viewed, if it isn't the attempt that counts.
    other_attempt: Option<OtherAttempt>,
    row_cache: RowCache,
    scroll: WorkScroll,
    /// The first line of the current part that is on the screen. Set while drawing.
    first_line: Cell<usize>,
    /// True if the next draw should scroll to the selected line.
    scroll_to_line: Cell<bool>,
    feedback: Editor,
    writing: bool,
    /// The attempt and grade revision at the time the user started writing.
    edit_base: GradeInput,
    /// The editor's revision at the time its text was last copied to the grading session.
    synced_revision: u64,
    marking: Marking,
    /// Whether the submission has the focus instead of the rubric.
    reads_work: bool,
    /// What can be clicked. Set while drawing.
    targets: RefCell<Vec<(Rect, pointer::Target)>>,
    /// True if the next draw should scroll to the student's answer for the selected quiz question.
    scroll_to_answer: Cell<bool>,
    /// The line of the current part that is selected for a line comment.
    selected_line: Option<usize>,
    /// True from pressing the key that selects a line until commenting. Enter then means the line, not the next student.
    is_choosing_line: bool,
    /// The position of the line comment being edited, and the user's existing comment there, if any.
    line_comment_edit: Option<(LineRef, Option<v1::LineComment>)>,
    /// A comment picked from the comment library, waiting to be inserted into the feedback.
    comment_to_insert: ChosenComment,
    /// Has no query until the cached list is missing or out of date.
    submissions: Live<Submissions>,
    saver: material::Saver,
    revert_request: RequestId,
    /// The open dialog that asks to confirm a score above the maximum, and the action to perform once the user
    /// confirms.
    extra_credit_question: Option<(RequestId, Action)>,
}

impl GradingScreen {
    pub fn new(hw: AssignmentRef, points_possible: i64, students: Vec<v1::PersonRef>, index: usize) -> Self {
        Self {
            hw,
            points_possible,
            student_index: index.min(students.len().saturating_sub(1)),
            students,
            first_line: Cell::new(1),
            feedback: Editor::new("").max_bytes(MAX_FEEDBACK_BYTES),
            scroll_to_answer: Cell::new(true),
            ..Self::default()
        }
    }

    fn work_ref_at(&self, index: usize) -> Option<WorkRef> {
        let user = self.students.get(index)?.username.clone();
        Some(WorkRef { hw: self.hw.clone(), user })
    }

    fn work_ref(&self) -> WorkRef {
        self.work_ref_at(self.student_index).unwrap_or_default()
    }

    fn work<'m>(&self, model: &'m Model) -> Option<&'m Work> {
        model.grading.work(&self.work_ref()).and_then(Remote::value)
    }

    /// Requests the current and nearby submissions, unless they are already loaded.
    fn prefetch(&self, cx: &mut Cx<'_>) {
        let ahead = self.student_index..=self.student_index + PREFETCH_COUNT;
        for index in ahead.chain(self.student_index.checked_sub(1)) {
            if let Some(work_ref) = self.work_ref_at(index) {
                loading::ensure_work_loaded(&work_ref, cx);
            }
        }
    }

    fn student_name(&self) -> String {
        labels::name(self.students.get(self.student_index))
    }

    fn go_to(&mut self, index: usize, cx: &mut Cx<'_>) {
        self.save_on_leave(cx);
        self.student_index = index;
        self.other_attempt = None;
        self.reset_view();
        self.prefetch(cx);
        self.begin_marking(cx);
        // This submission was prefetched, so other graders may have scored it since.
        self.load_marks(cx);
    }

    /// Resets the view to the top of the first part. Called when another submission or attempt is shown.
    fn reset_view(&mut self) {
        self.show_part(0);
    }

    /// Scrolls to a part's heading, and makes it the current part.
    fn show_part(&mut self, part: usize) {
        self.selected_line = None;
        self.first_line.set(1);
        self.scroll.scroll_to(sections::heading_of(part));
    }

    fn next_ungraded(&mut self, cx: &mut Cx<'_>) {
        let needs_grade = |index: &usize| {
            if !self.is_submitted(*index, cx.model) {
                return false;
            }
            if let Some(needs_grade) = self.needs_rubric_score(*index, cx.model) {
                return needs_grade;
            }
            self.work_ref_at(*index).is_some_and(|work_ref| {
                cx.model.grading.grade(&work_ref).is_none_or(|grade| !grade.grade_matches_current_submission)
                    && !matches!(cx.model.grading.grade_state(&work_ref), GradeState::Pending)
            })
        };
        if let Some(index) = (self.student_index + 1..self.students.len()).find(needs_grade) {
            self.go_to(index, cx);
        } else {
            cx.toast(Tone::Plain, "No submission after this one needs a grade.");
            self.save_on_leave(cx);
        }
    }

    fn type_score(&mut self, key: KeyEvent, cx: &mut Cx<'_>) {
        let work_ref = self.work_ref();
        let typed = cx.model.grading.input(&work_ref).and_then(|entry| entry.score.clone());
        let score = match key.code {
            // The first digit starts a new score, whereas backspace edits the existing score.
            KeyCode::Char(ch) if ch.is_ascii_digit() || matches!(ch, '.' | ',') => {
                let ch = if ch == ',' { '.' } else { ch };
                format!("{}{ch}", typed.filter(|_| self.marking.typing_score).unwrap_or_default())
            }
            KeyCode::Backspace => {
                let mut score = typed.unwrap_or_else(|| cx.model.grading.score(&work_ref));
                score.pop();
                score
            }
            _ => return,
        };
        self.marking.typing_score = true;
        cx.model.grading.type_score(&work_ref, score);
    }

    /// Starts editing the comment on the criterion `comment_on`. If `comment_on` is `None`, edits the overall feedback.
    fn start_writing(&mut self, comment_on: Option<String>, cx: &Cx<'_>) {
        if self.writing {
            return;
        }
        let work_ref = self.work_ref();
        let comment = |key: &str| cx.model.grading.sheet(&work_ref).map_or_default(|sheet| sheet.mark(key).comment);
        let text = match &comment_on {
            Some(key) => comment(key),
            None => cx.model.grading.feedback(&work_ref),
        };
        self.feedback.set_text(&text);
        self.edit_base = cx.model.grading.empty_input(&work_ref, comment_on.as_deref());
        self.synced_revision = self.feedback.revision();
        self.marking.comment_on = comment_on;
        self.writing = true;
    }

    fn sync_feedback(&mut self, cx: &mut Cx<'_>) {
        let revision = self.feedback.revision();
        // Don't record unedited text as input, because someone else may have changed the saved text in the meantime.
        if self.synced_revision == revision {
            return;
        }
        self.synced_revision = revision;
        let (work_ref, text) = (self.work_ref(), self.feedback.text());
        match (&self.line_comment_edit, &self.marking.comment_on) {
            // A line comment is sent only when the user finishes editing it.
            (Some((spot, own)), _) => cx.model.grading.pending_comments.type_comment(spot, text, own.as_ref()),
            (None, Some(criterion)) => {
                let (sheet, _) = cx.model.grading.edit_sheet(&work_ref);
                sheet.type_comment(criterion, text, self.edit_base.seen, self.edit_base.attempt);
            }
            (None, None) => cx.model.grading.type_feedback(&work_ref, text, &self.edit_base),
        }
        persist_drafts(&self.hw, cx);
    }

    fn stop_writing(&mut self, cx: &mut Cx<'_>) {
        if std::mem::take(&mut self.writing) {
            self.sync_feedback(cx);
            self.marking.comment_on = None;
            self.send_line_comment(cx);
            persist_drafts(&self.hw, cx);
        }
    }

    fn cycle_part(&mut self, step: isize, model: &Model) {
        let count = self.parts(model).len().max(1);
        self.show_part(self.scroll.part().checked_add_signed(step).map_or(count - 1, |part| part % count));
    }

    fn current_file(&self, model: &Model) -> Option<v1::FileRef> {
        let work = self.viewed_attempt(model)?.value()?;
        match parts::list(work).get(self.scroll.part())? {
            Part::File(at) => work.submission.files.get(*at).cloned(),
            Part::Text | Part::Tests => None,
        }
    }

    /// Returns the parts of the attempt being viewed.
    fn parts(&self, model: &Model) -> Vec<Part> {
        self.viewed_attempt(model).and_then(Remote::value).map_or_default(parts::list)
    }

    fn open_in_viewer(&mut self, cx: &mut Cx<'_>) {
        let file = self.current_file(cx.model);
        self.saver.act_on_file(&material::VIEW, file.as_ref(), cx);
    }

    fn load_submissions(&mut self) {
        if self.submissions.query().is_none() {
            self.submissions.set(self.hw.request());
        }
    }

    /// Marks the cached submissions as stale, and reloads the current submission and its neighbours. The rest are
    /// reloaded when the user reaches them.
    fn reload_work(&self, cx: &mut Cx<'_>) {
        cx.model.grading.expire(&self.hw);
        self.prefetch(cx);
    }

    fn on_open(&mut self, cx: &mut Cx<'_>) {
        self.course_id = cx.model.course_id(&self.hw.course).map(ToOwned::to_owned);
        cx.run(Effect::LoadDrafts { username: cx.model.account.username.clone(), hw: self.hw.clone() });
        loading::load_rubric(&self.hw, cx);
        // If this screen was opened from the submission list, the submissions and the policy are already cached. If the
        // screen was opened from the gradebook, that data may be missing.
        if !cx.model.cache.submissions.contains_key(&self.hw) {
            self.load_submissions();
        }
        if !cx.model.cache.policies.contains_key(&self.hw.course) {
            policy::load(&self.hw.course, cx);
        }
        // Change events were missed while this screen was closed.
        self.reload_work(cx);
        self.begin_marking(cx);
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_>) {
        self.saver.on_kit_answer(request, &answer, cx);
        match answer {
            KitAnswer::Edited(Ok(edited)) => {
                self.feedback.replace(edited.trim_end());
                // Leave the text field, so that letters act as shortcuts again.
                self.stop_writing(cx);
            }
            KitAnswer::Interrupted(partial) => {
                self.feedback.replace(partial.trim_end());
                self.sync_feedback(cx);
            }
            KitAnswer::Edited(Err(failure)) => {
                cx.toast(Tone::Bad, failure.sentence());
            }
            _ => {}
        }
    }

    fn on_change(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        let id = self.course_id.clone();
        let id = id.as_deref();
        if concerns(change, id, &[v1::EventKind::Submission, v1::EventKind::ExtensionRequest]) {
            self.reload_work(cx);
        }
        if concerns(change, id, &[v1::EventKind::Grade]) {
            self.load_marks(cx);
        }
        if concerns(change, id, &[v1::EventKind::Rubric]) {
            self.pin_criterion(cx.model);
            loading::load_rubric(&self.hw, cx);
        }
        if concerns(change, id, &[v1::EventKind::GradingHold]) {
            loading::load_holds(&self.hw, cx);
        }
        if concerns(change, id, Submissions::EVENTS) {
            self.load_submissions();
        }
    }

    fn on_key(&mut self, key: KeyEvent, cx: &mut Cx<'_>) {
        self.renew_hold(cx);
        if self.saver.text_focus() {
            let outcome = self.saver.key(key);
            self.saver.on_outcome(outcome, cx);
            return;
        }
        if !self.writing {
            match key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) {
                true => {}
                false if self.rubric(cx.model).is_some() => self.handle_rubric_key(key, cx),
                false => self.type_score(key, cx),
            }
            return persist_drafts(&self.hw, cx);
        }
        if self.feedback.key(key) == Outcome::Left {
            return self.stop_writing(cx);
        }
        self.sync_feedback(cx);
        if let Some(copied) = self.feedback.take_copied() {
            cx.kit(KitWork::Copy(copied));
        }
    }
}

impl Screen<Instructor> for GradingScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&GRADING_SCOPE, format!("{}/grading", self.hw.assignment)).exclusive()
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_assignment(&self.hw).with_student(self.students.get(self.student_index))
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            PREVIOUS | PREVIOUS_FROM_TEXT if self.student_index == 0 => Some("This is the first student.".into()),
            GRADE_INDIVIDUALLY => self.individual_disabled_reason(model),
            WAIVE => self.waive_disabled_reason(model),
            SELECT_LINE if !self.can_comment_on_lines(model) => Some("You cannot comment on lines here.".into()),
            COMMENT if self.selected_line.is_some() => None,
            COMMENT if self.rubric(model).is_none() => {
                Some(format!("Click a line or press {SELECT_LINE} first, or press {FEEDBACK} for feedback."))
            }
            NEXT_CRITERION | PREVIOUS_CRITERION | GRADE_BY_CRITERION if self.rubric(model).is_none() => Some(format!(
                "This assignment has no rubric. Press {RUBRIC_IN_SUBMISSIONS} in the list of submissions to add one."
            )),
            COMMENT if self.criterion(model).is_none() => {
                Some(format!("Select a criterion with {NEXT_CRITERION} first, or press {FEEDBACK} for feedback."))
            }
            REVERT if !model.grading.is_typed(&self.work_ref()) => {
                Some("You have no unsaved changes for this student.".into())
            }
            OPEN_IN_VIEWER if self.current_file(model).is_none() => Some("This is not a file.".into()),
            RETEST if self.viewed_attempt(model).and_then(Remote::value).is_none_or(|work| work.check.is_none()) => {
                Some("This work has no test results.".into())
            }
            ATTEMPTS => self.attempts_disabled_reason(model),
            SHOW_CHANGES => self.changes_disabled_reason(model),
            NEXT_PART | PREVIOUS_PART if self.parts(model).len() < 2 => {
                Some("This submission has no other files.".into())
            }
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => self.on_open(cx),
            Event::Resumed => {
                if let Some(at) = self.jump.take() {
                    self.go_to(at, cx);
                }
                if let Some(text) = self.comment_to_insert.take() {
                    self.start_writing(None, cx);
                    self.feedback.paste(&text);
                    self.sync_feedback(cx);
                }
            }
            Event::Answered => {
                if let Some(rows) = self.submissions.arrived() {
                    cx.model.set_submissions(&self.hw, &mut rows.clone());
                }
                if let Some(other) = &mut self.other_attempt {
                    other.load_next_file(cx);
                }
            }
            Event::Received(request, message) => {
                if let Message::Shared(shared::Message::Material(message)) = message {
                    self.saver.received(request, message, cx);
                }
            }
            Event::Kit(request, answer) => self.on_kit_answer(request, answer, cx),
            Event::Changed(change) => self.on_change(change, cx),
            Event::Confirmed(request) => {
                self.saver.confirmed(request, cx);
                if let Some((_, action)) = self.extra_credit_question.take_if(|(asked, _)| *asked == request) {
                    self.save_confirmed(&action, cx);
                }
                if request == self.revert_request {
                    let work_ref = self.work_ref();
                    cx.model.grading.discard(&work_ref);
                    persist_drafts(&self.hw, cx);
                }
            }
            Event::Quit => self.save_on_leave(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if *action == NEXT && self.is_choosing_line && self.selected_line.is_some() {
            return self.act(&COMMENT, cx);
        }
        if self.saver.act(action) || self.ask_about_extra_credit(action, cx) {
            return true;
        }
        match *action {
            NEXT | NEXT_FROM_TEXT if self.student_index + 1 >= self.students.len() => {
                // Save even though there is no next student. Show the toast first, so that any save error appears last.
                cx.toast(Tone::Plain, "This was the last student.");
                self.save_on_leave(cx);
            }
            NEXT | NEXT_FROM_TEXT => self.go_to(self.student_index + 1, cx),
            PREVIOUS | PREVIOUS_FROM_TEXT => self.go_to(self.student_index.saturating_sub(1), cx),
            NEXT_UNGRADED => self.next_ungraded(cx),
            SAVE => self.save_grade(cx),
            RETEST => self.retest(cx),
            NEXT_CRITERION => self.cycle_criterion(1, cx.model),
            PREVIOUS_CRITERION => self.cycle_criterion(-1, cx.model),
            GRADE_BY_CRITERION => self.toggle_across_students(cx),
            GRADE_INDIVIDUALLY => self.toggle_individual_grade(cx),
            WAIVE => self.toggle_waived(cx),
            SWITCH_PANEL => {
                self.reads_work = !self.is_work_focused();
                self.selected_line = None;
            }
            SELECT_LINE => {
                self.toggle_line_selection();
                self.is_choosing_line = self.selected_line.is_some();
            }
            SAVED_COMMENTS => {
                let draft = if self.writing { self.feedback.text() } else { String::new() };
                cx.push(ListScreen::new(Comments::new(
                    &self.hw.course,
                    draft,
                    ChosenComment::clone(&self.comment_to_insert),
                )));
            }
            COMMENT if self.selected_line.is_some() => {
                self.is_choosing_line = false;
                self.edit_line_comment(cx);
            }
            COMMENT => {
                let criterion = self.criterion(cx.model).map(|criterion| criterion.key.clone());
                self.start_writing(criterion, cx);
            }
            FEEDBACK => self.start_writing(None, cx),
            EDIT_FEEDBACK => {
                self.start_writing(None, cx);
                let about = format!("{}/{}/{}", self.hw.course, self.hw.assignment, self.work_ref().user);
                cx.kit(KitWork::Edit { text: self.feedback.text(), about, extension: "md".into() });
            }
            FULL_POINTS | FULL_POINTS_FOR_REST => {
                self.marking.end_number();
                match self.rubric(cx.model) {
                    None => cx.model.grading.type_score(&self.work_ref(), points(self.points_possible)),
                    Some(_) if *action == FULL_POINTS => self.award_full_to_selected(cx),
                    Some(_) => self.award_full_to_unscored(cx),
                }
                persist_drafts(&self.hw, cx);
            }
            REVERT => {
                self.revert_request = cx.confirm(Confirm {
                    question: format!("Undo what you typed for {}?", self.student_name()),
                    consequence: "Score and feedback go back to what is saved.".into(),
                    yes: "undo".into(),
                });
            }
            ATTEMPTS => self.cycle_attempt(cx.model),
            SHOW_CHANGES => self.show_changes(cx),
            NEXT_PART => self.cycle_part(1, cx.model),
            PREVIOUS_PART => self.cycle_part(-1, cx.model),
            OPEN_IN_VIEWER => self.open_in_viewer(cx),
            STUDENTS => {
                self.save_on_leave(cx);
                cx.push(StudentsScreen::new(
                    self.hw.clone(),
                    self.students.clone(),
                    self.student_index,
                    Rc::clone(&self.jump),
                ));
            }
            REFRESH => self.reload_work(cx),
            BACK if self.writing => self.stop_writing(cx),
            BACK if self.selected_line.is_some() => self.selected_line = None,
            BACK => {
                self.save_on_leave(cx);
                self.release_hold(cx);
                return false;
            }
            _ => {
                return self.feedback.act(action)
                    || self.move_line(action, cx.model)
                    || self.move_in_rubric(action, cx.model)
                    || self.scroll.act(action, self.parts(cx.model).len());
            }
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        self.writing || self.saver.text_focus()
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_>) {
        match input {
            UserInput::Key(key) => self.on_key(key, cx),
            UserInput::Paste(text) => {
                if self.saver.text_focus() {
                    self.saver.paste(text);
                } else if self.writing {
                    self.feedback.paste(text);
                    self.sync_feedback(cx);
                }
            }
            UserInput::Mouse(event) => {
                if !(self.writing && self.feedback.mouse(event).was_used()) {
                    self.scroll.mouse(event);
                    self.click(event, cx);
                }
            }
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        let mut queries: Vec<&mut dyn LiveData<Instructor>> = vec![&mut self.submissions];
        if let Some(other) = &mut self.other_attempt {
            queries.push(&mut other.work);
        }
        queries
    }

    fn needs_while_hidden(&self, _change: &WatchItem, _model: &Model) -> bool {
        // The list of students above this screen shows the grades that this screen loads.
        true
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        // Redraw when the next hold expires, since another grader is only shown until that grader's hold expires.
        let holds = model.cache.holds.get(&self.hw)?;
        holds.iter().map(|hold| hold.expires_at_ms).filter(|at| *at > now_ms).min()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.targets.borrow_mut().clear();
        let area = self.saver.view(area, canvas);
        self.view_all(model, area, canvas);
    }
}
