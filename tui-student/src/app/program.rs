//! Connects the student program to `lectern_tui_kit` by implementing its `Program` and `SharedScreens` traits.

use lectern_client::{Dirs, WatchItem};
use lectern_frontend::features::coursework::submission::explain_still_counts;
use lectern_frontend::features::deadlines::lateness;
use lectern_frontend::session::guest;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, PALETTE, Scope};
use lectern_tui_kit::catalogue::Entry;
use lectern_tui_kit::hint::DistantKey;
use lectern_tui_kit::place::Place;
use lectern_tui_kit::previews::PreviewCx;
use lectern_tui_kit::program::{Banner, Dockable, Outbox, Program, Reply};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::screen::{Cx, Tone};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion::Role;
use lectern_tui_kit::shared::{SharedScreens, account};
use lectern_tui_kit::signpost::Signpost;
use lectern_tui_kit::widgets::preview::Preview;

use super::keys::{NOT_FOR_GUESTS, SCOPES};
use crate::app::effects::{Effect, Env, Message};
use crate::app::model::{AssignmentRef, Model, stale_home};
use crate::app::{effects, places};
use crate::assignments::screen::AssignmentScreen;
use crate::banner::screen::ExamBanner;
use crate::chat::Chat;
use crate::chat::keys::CHAT_SCOPE;
use crate::drafts;
use crate::exam_questions::answers;
use crate::grades::screen::GradeScreen;
use crate::help_queue::turn;
use crate::home::screen::Home;
use crate::quizzes::keys::READ_ANNOUNCEMENTS;
use crate::submit::sending::{AcceptedAttempt, SubmitResult};
use crate::ui::keys::{CHAT, TESTS};
use crate::ui::{labels, show_failure};

/// The full-screen student program.
#[derive(Clone, Debug)]
pub struct Student;

impl Program for Student {
    type Model = Model;
    type Effect = Effect;
    type Message = Message;
    type Env = Env;

    const NAME: &'static str = "lectern-student";
    const SCOPES: &'static [Scope] = SCOPES;
    const GATHERS_CHANGES: bool = true;
    const CATALOGUE: &'static [&'static [Entry<Self>]] = super::catalogue::CATALOGUE;
    const DISTANT_KEYS: &'static [DistantKey] = super::distant_keys::ALL;
    const DISABLED_FOR_GUESTS: &'static [(Action, &'static str)] = NOT_FOR_GUESTS;
    const SIGNPOSTS: &'static [Signpost] = super::catalogue::SIGNPOSTS;
    const SHELL_ONLY: &'static [(&'static str, &'static str)] = super::catalogue::SHELL_ONLY;
    const DEMO_TIPS: &'static [(Action, &'static str)] =
        &[(TESTS, "trace your bug"), (CHAT, "ask the tutor"), (PALETTE, "find anything")];
    const BANNERS: &'static [Banner<Self>] = &[
        Banner { action: Some(&READ_ANNOUNCEMENTS), create: || Box::new(ExamBanner::default()) },
        shared::help_queue::banner(),
    ];

    fn dock(model: &Model) -> Option<Dockable<Self>> {
        model.account.signed_in.then_some(Dockable {
            scope: &CHAT_SCOPE,
            toggle: &CHAT,
            create: || Box::new(Chat::new(std::env::var_os("LECTERN_DEMO_TUTOR"))),
        })
    }

    fn outbox(model: &Model) -> Outbox {
        if model.queued.is_empty() && model.sending.is_empty() { Outbox::Empty } else { Outbox::Waiting }
    }

    async fn perform(env: Env, effect: Effect, reply: Reply<Self>) {
        effects::perform(&env, effect, &reply).await;
    }

    fn is_change(effect: &Effect) -> bool {
        effects::is_change(effect)
    }

    fn keeps_order(effect: &Effect) -> bool {
        matches!(effect, Effect::Follow)
    }

    fn received(request: RequestId, message: Message, cx: &mut Cx<'_, Self>) {
        match message {
            Message::Shared(message) => shared::received(&message, cx),
            // Report a submission whose screen has since been closed.
            Message::HandedIn { place: assignment_ref, outcome } => {
                cx.model.sending.remove(&assignment_ref);
                match outcome {
                    Ok(SubmitResult::Submission(stored)) => {
                        let AcceptedAttempt { submission, counted, .. } = &*stored;
                        let timeliness = lateness::timeliness(submission);
                        let submitted =
                            format!("Submitted {assignment_ref}, attempt {}, {timeliness}.", submission.attempt);
                        if counted.attempt == submission.attempt {
                            cx.toast(Tone::Good, submitted);
                        } else {
                            cx.toast(Tone::Plain, format!("{submitted} {}", explain_still_counts(submission, counted)));
                        }
                    }
                    Ok(SubmitResult::LateWorkRequest) => {
                        // After an exam, the student must not fear for what they submitted in time.
                        let mine = cx.model.assignment(&assignment_ref).and_then(|it| it.mine).unwrap_or_default();
                        let work = if mine.clock.is_some() && mine.attempts_used > 0 {
                            format!("Your last changes to {assignment_ref} are")
                        } else {
                            format!("{assignment_ref} is")
                        };
                        cx.toast(Tone::Plain, format!("{work} NOT submitted: {}", labels::KEPT_AS_REQUEST));
                    }
                    Err(failure) => show_failure(&failure, &format!("{assignment_ref} was not submitted"), cx),
                }
            }
            Message::Queued(Ok(queued)) => {
                if let Some(assignment_ref) =
                    queued.iter().find(|assignment_ref| !cx.model.queued.contains(assignment_ref))
                {
                    cx.toast(Tone::Bad, format!("{assignment_ref} {}", labels::QUEUED));
                }
                cx.model.queued = queued;
            }
            Message::Queued(Err(failure)) => show_failure(&failure, "Could not read your queued work", cx),
            Message::Kept(Err(failure)) => show_failure(&failure, "The draft is not saved on this machine", cx),
            Message::DraftSaved(Err(failure)) => {
                let state = if guest::is_on() { "NOT saved" } else { "saved on this machine, but not on the server" };
                show_failure(&failure, &format!("The draft is {state}"), cx);
            }
            // The quiz screen has closed, so its save is handled here. If a newer answer to the same question was
            // waiting for this save, send that answer now.
            Message::AnswerSaved(Ok(saved)) => {
                if let Some(mut next) = cx.model.next_answers.remove(&request) {
                    if let Effect::SaveAnswer(_, answer) = &mut next {
                        answer.base = saved.revision;
                    }
                    cx.run(next);
                }
            }
            Message::AnswerSaved(Err(failure)) => show_failure(&failure, "An answer was not saved", cx),
            Message::QuizFinished(Err(failure)) => show_failure(&failure, "The attempt was not submitted", cx),
            Message::QuizStarted(Ok(_)) => {
                cx.toast(Tone::Bad, "The quiz you left has started, and its time is running. Open it to continue.");
            }
            _ => {}
        }
    }

    fn changed(change: &WatchItem, cx: &mut Cx<'_, Self>) {
        stale_home::changed(change, cx.model);
        answers::changed(change, cx);
    }

    fn has_saved_draft(dirs: &Dirs, text: &str) -> bool {
        drafts::contains_text(dirs, text)
    }

    fn is_signed_in(model: &Model) -> bool {
        model.account.signed_in
    }

    fn command_line() -> Option<clap::Command> {
        Some(<super::cli::Cli as clap::CommandFactory>::command())
    }

    fn places(model: &Model) -> Vec<Place> {
        places::all(model)
    }

    fn menu_opened(cx: &mut Cx<'_, Self>) {
        stale_home::refresh(cx);
        places::load(cx);
    }

    fn place_selected(place: &Place, cx: &mut Cx<'_, Self>) {
        places::load_preview(place, cx);
    }

    fn preview(model: &Model, place: &Place) -> Option<String> {
        places::preview(place, model)
    }

    fn visit(place: &Place, cx: &mut Cx<'_, Self>) {
        places::visit(place, cx);
    }

    fn window_title(model: &Model) -> Option<String> {
        turn::window_title(model)
    }

    fn headline(model: &Model) -> String {
        if model.account.signed_in { model.account.username.clone() } else { String::new() }
    }

    fn notices(model: &Model) -> String {
        if model.account.signed_in { answers::notice(model) + &turn::notice(model) } else { String::new() }
    }
}

impl SharedScreens for Student {
    const ROLE: Role = Role::Student;

    fn preview_assignment(assignment: &v1::Assignment, pane: &PreviewCx<'_, Self>) -> Option<Preview> {
        super::previews::assignment(assignment, pane)
    }

    fn session(env: &Env) -> &lectern_frontend::session::Session {
        env.session()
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

    fn signed_in(cx: &mut Cx<'_, Self>, _user: v1::User) {
        // Discard the cached data, which belongs to the previous user.
        *cx.model = Model { account: cx.model.account.clone(), ..Model::default() };
        cx.reset(Home::default());
    }

    fn signed_in_again(cx: &mut Cx<'_, Self>) {
        cx.run(Effect::Follow);
        cx.run(Effect::SendQueued { username: cx.model.account.username.clone() });
    }

    fn open_grade(cx: &mut Cx<'_, Self>, course: &str, assignment: &str) {
        cx.push(GradeScreen::new(AssignmentRef::new(course, assignment)));
    }

    fn open_assignment(cx: &mut Cx<'_, Self>, course: &str, assignment: &str) {
        cx.push(AssignmentScreen::new(AssignmentRef::new(course, assignment)));
    }

    fn open_syllabus(cx: &mut Cx<'_, Self>, course: &str) {
        cx.push(crate::courses::syllabus::SyllabusScreen::new(course));
    }
}
