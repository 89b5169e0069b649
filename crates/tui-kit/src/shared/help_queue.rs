//! Follows the help queues that concern the user, whichever screen is open.

use std::collections::{BTreeMap, BTreeSet};

use lectern_client::WatchItem;
use lectern_frontend::features::messages::help_queue::HelpQueues;
use lectern_proto::v1::{self, EventKind};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::SharedScreens;
use crate::action::Scope;
use crate::operation::{Live, LiveData};
use crate::program::Banner;
use crate::remote::Remote;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{About, Cx, Event, Screen};

/// A busy server refuses reads, and no event makes up for a turn that was missed that way.
const RETRY_MS: i64 = 2_000;
const NO_KEYS: Scope = Scope { name: "queue-watcher", title: "", groups: &[] };

/// What a program does about its help queues.
pub trait FollowsQueues: SharedScreens {
    /// Returns the part of the model that the watcher keeps current.
    fn queues(model: &mut Self::Model) -> &mut QueueStates;

    /// Returns the home's data, if it is loaded.
    fn home(model: &Self::Model) -> Option<&v1::GetHomeResponse>;

    /// Returns true if the user takes part in this course's queue.
    fn takes_part(course: &v1::HomeCourse) -> bool;

    /// Called when a course's queues have been read. `before` is `None` the first time.
    fn queues_changed(
        course: &str,
        before: Option<&v1::GetHelpQueueResponse>,
        now: &v1::GetHelpQueueResponse,
        cx: &mut Cx<'_, Self>,
    );

    /// Returns the lines to show above the screen with the scope `top`.
    fn queue_banner(_model: &Self::Model, _top: &Scope, _width: u16, _ctx: &RenderContext) -> Vec<Line<'static>> {
        Vec::new()
    }
}

/// The latest known queues of the courses that are followed.
#[derive(Default)]
pub struct QueueStates {
    by_course: BTreeMap<String, Remote<v1::GetHelpQueueResponse>>,
    to_read: BTreeSet<String>,
}

impl QueueStates {
    /// Reads a course's queues now, and follows them from then on.
    pub fn reload(&mut self, course: &str) {
        self.to_read.insert(course.to_owned());
    }

    /// Returns a course's queues with their loading state, once a read has ended.
    pub fn remote(&self, course: &str) -> Option<&Remote<v1::GetHelpQueueResponse>> {
        self.by_course.get(course)
    }

    /// Returns a course's queues, if they are loaded.
    pub fn of(&self, course: &str) -> Option<&v1::GetHelpQueueResponse> {
        self.remote(course)?.value()
    }

    /// Returns each loaded course's slug and queues.
    pub fn all(&self) -> impl Iterator<Item = (&str, &v1::GetHelpQueueResponse)> {
        self.by_course.iter().filter_map(|(course, remote)| Some((course.as_str(), remote.value()?)))
    }
}

/// Returns the banner that follows the queues.
pub const fn banner<P: FollowsQueues>() -> Banner<P> {
    Banner { action: None, create: || Box::new(Watcher::default()) }
}

#[derive(Default)]
struct Watcher {
    followed: BTreeMap<String, Live<HelpQueues>>,
    top: Option<&'static Scope>,
    retry_at_ms: Option<i64>,
}

impl Watcher {
    fn lines<P: FollowsQueues>(&self, model: &P::Model, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        self.top.map_or_default(|top| P::queue_banner(model, top, area.width, ctx))
    }

    fn follow(&mut self, course: &str) -> &mut Live<HelpQueues> {
        self.followed.entry(course.to_owned()).or_insert_with(|| Live::new(HelpQueues::of(course)))
    }

    fn follow_top<P: FollowsQueues>(&mut self, top: &'static Scope, cx: &mut Cx<'_, P>) {
        self.top = Some(top);
        if !P::account(cx.model).signed_in {
            self.followed.clear();
            *P::queues(cx.model) = QueueStates::default();
            return;
        }

        for course in P::home(cx.model).iter().flat_map(|home| &home.courses).filter(|it| P::takes_part(it)) {
            self.follow(&course.slug);
        }
        for course in std::mem::take(&mut P::queues(cx.model).to_read) {
            self.follow(&course).reload();
        }
    }
}

fn needs_retry(live: &Live<HelpQueues>) -> bool {
    !live.is_reloading() && live.remote().failure().is_some_and(|failure| failure.transient)
}

impl<P: FollowsQueues> Screen<P> for Watcher {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&NO_KEYS, String::new())
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Above(top) => self.follow_top(top, cx),
            // A teammate, or a subcommand, may have joined a queue that isn't followed yet.
            Event::Changed(change) => {
                let WatchItem::Event(event) = change else { return };
                if event.kind() != EventKind::HelpQueue {
                    return;
                }

                let courses = P::home(cx.model).into_iter().flat_map(|home| &home.courses);
                for course in courses.filter(|it| it.course_id.is_empty() || it.course_id == event.course_id) {
                    self.follow(&course.slug);
                }
            }
            Event::Answered => {
                for (course, live) in &mut self.followed {
                    let has_arrived = live.arrived().is_some();
                    let before = P::queues(cx.model).by_course.insert(course.clone(), live.remote().clone());
                    if has_arrived && let Some(now) = live.value() {
                        P::queues_changed(course, before.as_ref().and_then(Remote::value), now, cx);
                    }
                }
                self.retry_at_ms = self.followed.values().any(needs_retry).then_some(cx.now_ms + RETRY_MS);
            }
            Event::Woke => {
                if self.retry_at_ms.take_if(|at_ms| *at_ms <= cx.now_ms).is_some() {
                    self.followed.values_mut().filter(|live| needs_retry(live)).for_each(Live::reload);
                }
            }
            _ => {}
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        self.followed.values_mut().map(|live| live as _).collect()
    }

    fn wakes_at(&self, _model: &P::Model, _now_ms: i64) -> Option<i64> {
        self.retry_at_ms
    }

    fn height(&self, model: &P::Model, _width: u16, area: Rect, ctx: &RenderContext) -> Option<u16> {
        u16::try_from(self.lines::<P>(model, area, ctx).len()).ok()
    }

    fn view(&self, model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        canvas.lines(Rect { height: area.height / 2, ..area }, self.lines::<P>(model, area, canvas.ctx));
    }
}
