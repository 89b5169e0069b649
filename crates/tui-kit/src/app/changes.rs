//! Decides when screens learn of changes on the server.
//!
//! Each change makes screens read again, and one post reaches a whole class. So a hidden screen gets its changes
//! when it is shown again. With [`Program::GATHERS_CHANGES`], changes for many people also wait for a random time.
//! The home gets a forum post's unread row at once, because that causes no read.

use std::hash::{BuildHasher as _, RandomState};
use std::ops::Range;

use lectern_client::WatchItem;
use lectern_proto::v1::EventKind;

use super::App;
use crate::program::{Program, concerns};
use crate::screen::{About, Event};

/// How long changes are gathered. The rest of five seconds is left for the read.
const DELAY_MS: Range<i64> = 500..3_500;
/// A longer backlog is replaced by one `Resync`.
const MAX_BACKLOG: usize = 64;
/// The kinds of events that one write can send to a whole class.
const COURSE_WIDE: [EventKind; 11] = [
    EventKind::Announcement,
    EventKind::Assignment,
    EventKind::Course,
    EventKind::Grade,
    EventKind::Grading,
    EventKind::HelpPosition,
    EventKind::Material,
    EventKind::Module,
    EventKind::Rubric,
    EventKind::Team,
    EventKind::Thread,
];

/// Changes that wait for delivery, in order.
#[derive(Default)]
pub(super) struct Backlog(Vec<WatchItem>);

impl Backlog {
    fn push(&mut self, change: WatchItem) {
        if self.0.len() < MAX_BACKLOG {
            self.0.push(change);
        } else {
            self.0 = vec![WatchItem::Resync { index: 0 }];
        }
    }

    fn take(&mut self) -> Vec<WatchItem> {
        std::mem::take(&mut self.0)
    }
}

/// The course-wide changes that no screen has got yet.
#[derive(Default)]
pub(super) struct Gathering {
    random: RandomState,
    backlog: Backlog,
    /// The local time of the delivery. Later changes never postpone it.
    pub(super) due_ms: Option<i64>,
}

impl Gathering {
    fn push(&mut self, change: WatchItem, now_ms: i64) {
        let jitter = self.random.hash_one(now_ms).cast_signed().rem_euclid(DELAY_MS.end - DELAY_MS.start);
        self.due_ms.get_or_insert(now_ms + DELAY_MS.start + jitter);
        self.backlog.push(change);
    }

    fn take_due(&mut self, now_ms: i64) -> Vec<WatchItem> {
        self.due_ms.take_if(|due| *due <= now_ms).map_or_default(|_| self.backlog.take())
    }
}

impl<P: Program> App<P> {
    /// Handles an event from the server. The model learns of it at once.
    pub(super) fn server_changed(&mut self, change: WatchItem) {
        self.with_model(|cx| P::changed(&change, cx));
        if !P::GATHERS_CHANGES || !concerns(&change, None, &COURSE_WIDE) {
            return self.tell_screens(&change);
        }

        // A row that waited could overwrite the result of a later change.
        if has_row(&change) {
            self.tell_screens_that(&change, |screen| screen.is_home);
        }
        self.gathering.push(change, self.local_ms);
    }

    /// Makes the next update deliver all gathered changes.
    pub fn skip_gathering(&mut self) {
        self.gathering.due_ms = Some(self.local_ms);
    }

    /// Gives a change to the screens that need it now, and keeps it for the others.
    pub(super) fn tell_screens(&mut self, change: &WatchItem) {
        self.tell_screens_that(change, |_| true);
    }

    fn tell_screens_that(&mut self, change: &WatchItem, is_told: impl Fn(&About) -> bool) {
        let now_ms = self.now_ms();
        let shown = self.layers.last().into_iter().chain(self.shown_dock()).chain(&self.banners);
        let shown: Vec<_> = shown.map(|layer| layer.id).collect();
        let Self { layers, dock, banners, model, out, .. } = self;
        for layer in layers.iter_mut().chain(dock).chain(banners) {
            if !is_told(&layer.about(model)) {
                continue;
            }
            if shown.contains(&layer.id) || layer.screen.needs_while_hidden(change, model) {
                layer.update(model, now_ms, out, |screen, cx| screen.send(Event::Changed(change), cx));
            } else {
                layer.missed.push(change.clone());
            }
        }
    }

    /// Delivers the gathered changes if they are due, and those that the shown screens missed while they were hidden.
    pub(super) fn deliver_deferred(&mut self) {
        for change in self.gathering.take_due(self.local_ms) {
            self.tell_screens_that(&change, |screen| !screen.is_home || !has_row(&change));
        }
        let now_ms = self.now_ms();
        let is_dock_shown = self.shown_dock().is_some();
        let Self { layers, dock, model, out, .. } = self;
        for layer in layers.last_mut().into_iter().chain(dock.as_mut().filter(|_| is_dock_shown)) {
            for change in layer.missed.take() {
                layer.update(model, now_ms, out, |screen, cx| screen.send(Event::Changed(&change), cx));
            }
        }
    }
}

fn has_row(change: &WatchItem) -> bool {
    matches!(change, WatchItem::Event(event) if event.unread.is_some())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use lectern_proto::v1::WatchEvent;

    use super::*;

    fn event(kind: EventKind) -> WatchItem {
        WatchItem::Event(WatchEvent { kind: kind.into(), ..WatchEvent::default() })
    }

    #[test]
    fn class_reads_at_different_times() {
        let second_of_delivery = |_| {
            let mut gathering = Gathering::default();
            gathering.push(event(EventKind::Thread), 0);
            gathering.due_ms.unwrap() / 1000
        };
        assert_eq!((0..500).map(second_of_delivery).collect::<BTreeSet<_>>(), [0, 1, 2, 3].into());
    }

    #[test]
    fn steady_events_do_not_postpone_delivery() {
        let mut gathering = Gathering::default();
        (0..35).for_each(|step| gathering.push(event(EventKind::Thread), step * 100));
        assert_eq!(gathering.take_due(DELAY_MS.end).len(), 35);
    }

    #[test]
    fn full_backlog_forgets_no_kind() {
        let mut backlog = Backlog::default();
        backlog.push(event(EventKind::Grade));
        (0..1_000).for_each(|_| backlog.push(event(EventKind::Draft)));
        let changes = backlog.take();
        assert!(changes.len() <= MAX_BACKLOG && changes.iter().any(|it| concerns(it, None, &[EventKind::Grade])));
    }
}
