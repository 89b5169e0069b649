//! Plugs the instructor program into `lectern_tui_kit`, and handles the messages that update the shared model.

use std::sync::Arc;

use lectern_proto::v1;
use lectern_tui_kit::action::Scope;
use lectern_tui_kit::place::{Place, Task};
use lectern_tui_kit::program::{Program, Reply};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{self, Tone, Unsaved};
use lectern_tui_kit::shared::discussion::Role;
use lectern_tui_kit::shared::{self, SharedScreens, account};
use lectern_tui_kit::{placeholders, text};

use super::keys::SCOPES;
use crate::app::effects::{Effect, Env, Message, Read};
use crate::app::model::{AssignmentRef, Model, WorkRef};
use crate::app::{effects, places};
use crate::grading::marking::grade_drafts;
use crate::grading::marking::grade_drafts::Drafts;
use crate::grading::marking::queue::QueueScreen;
use crate::home::HomeScreen;
use crate::rule_change::screen::ConsentScreen;

/// The full-screen program for instructors, teaching assistants and administrators.
#[derive(Debug)]
pub enum Instructor {}

/// The context passed to this program's screens.
pub type Cx<'a> = screen::Cx<'a, Instructor>;

impl Program for Instructor {
    type Model = Model;
    type Effect = Effect;
    type Message = Message;
    type Env = Arc<Env>;

    const NAME: &'static str = "lectern-instructor";
    const SCOPES: &'static [Scope] = SCOPES;

    async fn perform(env: Self::Env, effect: Effect, reply: Reply<Self>) {
        Box::pin(effects::perform(&env, effect, &reply)).await;
    }

    fn is_change(effect: &Effect) -> bool {
        effect.is_change()
    }

    fn received(request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            // Ignore shared messages after sign-out, since they come from streams that are shutting down.
            Message::Shared(message) if cx.model.account.signed_in => shared::received(&message, cx),
            Message::Work(work_ref, result) => {
                if cx.model.grading.finish_load(&work_ref, request, result) {
                    ensure_work_loaded(&work_ref, cx);
                }
            }
            Message::Prompt(prompt) if cx.model.account.signed_in => cx.push(ConsentScreen::new(*prompt)),
            Message::FileText(file, text) => cx.model.grading.set_file_text(file, text),
            Message::Submissions(hw, Ok(mut rows)) => cx.model.set_submissions(&hw, &mut rows),
            Message::GradeWaits { place: work_ref, key, failure } => {
                cx.model.grading.set_waiting(&work_ref, &key, failure);
            }
            Message::Graded { place: work_ref, key, result } => on_grade_result(&work_ref, &key, result, cx),
            Message::Marked { place: work_ref, key, result } => {
                report_save_outcome(&work_ref, result.as_ref().err(), cx);
                if let Some(effect) = cx.model.grading.finish_marks_save(&work_ref, &key, result.map(|answer| *answer))
                {
                    cx.run(effect);
                }
                persist_drafts(&work_ref.hw, cx);
            }
            Message::Noted { spot: line_ref, key, result } => {
                if let Some(effect) =
                    cx.model.grading.pending_comments.finish_save(&line_ref, &key, result.as_deref().ok())
                {
                    cx.run(effect);
                }
                match result {
                    Ok(comments) => cx.model.grading.set_line_comments(&line_ref.work_ref, line_ref.attempt, comments),
                    Err(failure) => {
                        let prefix = format!("{}: comment on line {} NOT saved", line_ref.work_ref.user, line_ref.line);
                        cx.toast(Tone::Bad, format!("{prefix}: {}", failure.sentence()));
                    }
                }
                persist_drafts(&line_ref.work_ref.hw, cx);
            }
            Message::Policy(course, Ok(policy)) => drop(cx.model.cache.policies.insert(course, policy)),
            Message::Marks(work_ref, Ok(answer)) => cx.model.grading.update_marks(&work_ref, &answer),
            Message::Rubric(hw, Ok(rubric)) => cx.model.grading.set_rubric(&hw, rubric),
            Message::Recalled(hw, drafts) => restore_drafts(&hw, drafts, cx),
            Message::Kept(hw, succeeded) => {
                cx.model.grading.finish_draft_write(&hw, succeeded);
                persist_drafts(&hw, cx);
            }
            Message::Holds(hw, Ok(holds)) => drop(cx.model.cache.holds.insert(hw, holds)),
            // Report a failed change even if the screen that requested the change has been closed.
            Message::Changed(Err(failure)) if cx.model.account.signed_in => {
                cx.toast(
                    Tone::Bad,
                    format!("The last change was not saved: {}", placeholders::failure_message(&failure)),
                );
            }
            _ => {}
        }
    }

    fn unsaved(model: &Model) -> Option<Unsaved> {
        let grades = |count: usize| format!("{} not saved", text::count(count as u64, "grade"));
        let comments = |count: usize| format!("{} on lines not saved", text::count(count as u64, "comment"));
        let grading = &model.grading;
        match (
            grading.unpersisted_grades(),
            grading.unpersisted_comments(),
            grading.pending_comments.refused().count(),
            grading.typed_count(),
        ) {
            (0, 0, 0, 0) => None,
            (0, 0, 0, typed) => Some(Unsaved::SavedLocally(grades(typed))),
            (0, 0, refused, _) => Some(Unsaved::SavedLocally(comments(refused))),
            (0, unpersisted, ..) => Some(Unsaved::Typed(comments(unpersisted))),
            (unpersisted, ..) => Some(Unsaved::Typed(grades(unpersisted))),
        }
    }

    fn tasks(model: &Model) -> &'static [Task<Self>] {
        if model.account.signed_in { crate::app::tasks::TASKS } else { &[] }
    }

    fn places(model: &Model) -> Vec<Place> {
        places::all(model)
    }

    fn finder_opened(cx: &mut Cx<'_>) {
        places::load(cx);
    }

    fn preview(model: &Model, place: &Place) -> Option<String> {
        places::preview(model, place)
    }

    fn visit(place: &Place, cx: &mut Cx<'_>) {
        places::visit(place, cx);
    }

    fn headline(model: &Model) -> String {
        if !model.account.signed_in {
            return String::new();
        }
        model.me.as_ref().map_or_else(|| model.account.username.clone(), |me| me.username.clone())
    }
}

/// Loads a student's submission, unless it is up to date or already loading.
pub fn ensure_work_loaded(work_ref: &WorkRef, cx: &mut Cx<'_>) {
    if let Some(read) = cx.model.grading.load_effect(work_ref) {
        let request = cx.run(read);
        cx.model.grading.start_load(work_ref, request);
    }
}

/// Writes an assignment's unsaved input to its draft file. Only one write runs at a time, so an older write can't
/// overwrite a newer one.
pub fn persist_drafts(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    if let Some((before, drafts)) = cx.model.grading.begin_draft_write(hw) {
        cx.run(Effect::SaveDrafts { username: cx.model.account.username.clone(), hw: hw.clone(), before, drafts });
    }
}

/// Restores drafts loaded from disk. Drops a draft if its student is no longer in the submission list, since nobody
/// could save or discard that draft. This also happens if posting the grades changed the name under which the student
/// is listed.
fn restore_drafts(hw: &AssignmentRef, mut drafts: Drafts, cx: &mut Cx<'_>) {
    if let Some(rows) = cx.model.cache.submissions.get(hw) {
        let listed = || rows.iter().filter_map(|row| row.submitter.as_ref());
        drafts.retain(|key, _| listed().any(|person| person.username == grade_drafts::student_of(key)));
    }
    for comment in cx.model.grading.restore_drafts(hw, drafts) {
        cx.run(comment);
    }
    persist_drafts(hw, cx);
}

/// Handles the response to a grade save: reports the outcome, sends any queued save and updates the draft file.
fn on_grade_result(work_ref: &WorkRef, key: &str, result: Result<v1::Grade, Failure>, cx: &mut Cx<'_>) {
    report_save_outcome(work_ref, result.as_ref().err(), cx);
    if let Some(effect) = cx.model.grading.finish_grade_save(work_ref, key, result) {
        cx.run(effect);
    }
    persist_drafts(&work_ref.hw, cx);
}

/// Notifies the user if a grade was refused, or if a previously refused grade is now saved. Reloads the submission
/// after a conflict.
fn report_save_outcome(work_ref: &WorkRef, failure: Option<&Failure>, cx: &mut Cx<'_>) {
    let Some(failure) = failure else {
        if cx.model.grading.refused.remove(work_ref) {
            cx.toast(Tone::Good, format!("{}: grade saved.", work_ref.user));
        }
        return;
    };
    cx.model.grading.refused.insert(work_ref.clone());
    cx.toast(Tone::Bad, format!("{}: grade NOT saved: {}", work_ref.user, failure.sentence()));
    if failure.has_reason("STALE_REVISION") || failure.has_reason("ATTEMPT_REQUIRED") {
        // Another grader changed the grade, or the student submitted meanwhile. Reload the submission. Its new state
        // then appears next to the typed input, and becomes the base for the next save.
        let request = cx.run(Effect::Read(Read::Work(work_ref.clone(), 0)));
        cx.model.grading.start_load(work_ref, request);
        cx.run(Effect::Read(Read::Submissions(work_ref.hw.clone())));
    }
}

impl SharedScreens for Instructor {
    const ROLE: Role = Role::Staff;

    fn session(env: &Arc<Env>) -> &lectern_session::Session {
        &env.session
    }

    fn course_id<'a>(model: &'a Model, slug: &str) -> Option<&'a str> {
        model.course_id(slug)
    }

    fn effect(effect: shared::Effect) -> Effect {
        Effect::Shared(effect)
    }

    fn message(message: shared::Message) -> Message {
        Message::Shared(message)
    }

    fn into_shared(message: Message) -> Option<shared::Message> {
        match message {
            Message::Shared(message) => Some(message),
            _ => None,
        }
    }

    fn account(model: &mut Model) -> &mut account::State {
        &mut model.account
    }

    fn signed_in(cx: &mut Cx<'_>, user: v1::User) {
        cx.model.clear_user_data();
        cx.model.me = Some(user);
        cx.reset(HomeScreen::default());
    }

    fn signed_in_again(cx: &mut Cx<'_>) {
        cx.run(Effect::Follow);
    }

    fn open_time_requests(cx: &mut Cx<'_>, course: &str, _assignment: &str) {
        cx.push(crate::deadlines::extensions::requests::list(course));
    }

    fn open_assignment(cx: &mut Cx<'_>, course: &str, assignment: &str) {
        let known = cx.model.cache.assignments.get(course).and_then(|all| all.iter().find(|it| it.slug == assignment));
        let placeholder =
            || v1::Assignment { course_slug: course.into(), slug: assignment.into(), ..Default::default() };
        cx.push(QueueScreen::new(known.cloned().unwrap_or_else(placeholder)));
    }
}
