//! Plugs the instructor program into `lectern_tui_kit`, and handles the messages that update the shared model.

use std::collections::VecDeque;
use std::sync::Arc;

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::catalogue::{Entry, Restriction};
use lectern_tui_kit::hint::DistantKey;
use lectern_tui_kit::place::Place;
use lectern_tui_kit::program::{Banner, Program, Reply};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::screen::{self, Unsaved};
use lectern_tui_kit::shared::discussion::Role;
use lectern_tui_kit::shared::{self, SharedScreens, account};
use lectern_tui_kit::signpost::{RelatedCommand, Signpost};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::preview::Preview;

use super::keys::SCOPES;
use crate::app::effects::{Effect, Env, Message};
use crate::app::model::Model;
use crate::app::previews::{self, Pane};
use crate::app::{effects, places};
use crate::grading::marking;
use crate::grading::marking::queue::QueueScreen;
use crate::grading::regrades::page::RegradePage;
use crate::home::keys::{THREADS, WAITING};
use crate::home::screen::HomeScreen;
use crate::messages::help_queue::alerts;
use crate::requests::Kind;
use crate::requests::screen::Filter;
use crate::rule_change::screen::ConsentScreen;

/// The full-screen program for instructors, teaching assistants and administrators.
#[derive(Clone, Debug)]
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
    const CATALOGUE: &'static [&'static [Entry<Self>]] = super::catalogue::CATALOGUE;
    const DISTANT_KEYS: &'static [DistantKey] = super::distant_keys::ALL;
    const RESTRICTIONS: &'static [Restriction<Self>] = super::restrictions::RESTRICTIONS;
    const SIGNPOSTS: &'static [Signpost] = super::catalogue::SIGNPOSTS;
    const RELATED_COMMANDS: &'static [RelatedCommand] = super::catalogue::RELATED_COMMANDS;
    const SHELL_ONLY: &'static [(&'static str, &'static str)] = super::catalogue::SHELL_ONLY;
    const DEMO_TIPS: &'static [(Action, &'static str)] = &[(WAITING, "grade homework"), (THREADS, "answer students")];
    const BANNERS: &'static [Banner<Self>] = &[shared::help_queue::banner()];

    async fn perform(env: Self::Env, effect: Effect, reply: Reply<Self>) {
        Box::pin(effects::perform(&env, effect, &reply)).await;
    }

    fn is_change(effect: &Effect) -> bool {
        effect.is_change()
    }

    fn keeps_order(effect: &Effect) -> bool {
        matches!(effect, Effect::Follow)
    }

    fn received(_request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            // Ignore shared messages after sign-out, since they come from streams that are shutting down.
            Message::Shared(message) if cx.model.account.signed_in => shared::received(&message, cx),
            Message::Prompt(prompt) if cx.model.account.signed_in => cx.push(ConsentScreen::new(*prompt)),
            Message::Marking(message) => marking::effects::received(message, cx),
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

    fn is_signed_in(model: &Model) -> bool {
        model.account.signed_in
    }

    fn command_line() -> Option<clap::Command> {
        Some(<super::cli::Cli as clap::CommandFactory>::command())
    }

    fn places(model: &Model) -> Vec<Place> {
        places::all(model)
    }

    fn menu_opened(cx: &mut Cx<'_>) {
        places::load(cx);
    }

    fn preview(model: &Model, place: &Place) -> Option<String> {
        places::preview(model, place)
    }

    fn visit(place: &Place, cx: &mut Cx<'_>) {
        places::visit(place, cx);
    }

    fn window_title(model: &Model) -> Option<String> {
        alerts::window_title(model)
    }

    fn headline(model: &Model) -> String {
        if !model.account.signed_in {
            return String::new();
        }
        model.me.as_ref().map_or_else(|| model.account.username.clone(), |me| me.username.clone())
    }
}

impl SharedScreens for Instructor {
    const ROLE: Role = Role::Staff;

    fn preview_assignment(assignment: &v1::Assignment, pane: &Pane<'_>) -> Option<Preview> {
        previews::assignment(assignment, pane)
    }

    fn session(env: &Arc<Env>) -> &lectern_frontend::session::Session {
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
        super::open::requests(course, Filter::of(Kind::Extension), cx);
    }

    fn open_outage(cx: &mut Cx<'_>, course: &str, outage: v1::Outage) {
        cx.push(crate::deadlines::outages::extending::ExtendScreen::new(course, outage));
    }

    fn regrade_opened(cx: &mut Cx<'_>, thread: &v1::Thread) {
        cx.replace(RegradePage::new(thread.clone(), VecDeque::new()));
    }

    fn open_assignment(cx: &mut Cx<'_>, course: &str, assignment: &str) {
        let known = cx.model.cache.assignments.get(course).and_then(|all| all.iter().find(|it| it.slug == assignment));
        let placeholder =
            || v1::Assignment { course_slug: course.into(), slug: assignment.into(), ..Default::default() };
        cx.push(QueueScreen::new(known.cloned().unwrap_or_else(placeholder)));
    }
}
