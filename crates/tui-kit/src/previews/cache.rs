//! Loads what previews ask for while they are drawn.
//!
//! A query starts only after the cursor has rested on its row, and only one runs at a time. Each answer is kept with
//! its query, so a late one never appears under another row.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

use lectern_client::WatchItem;

use crate::operation::{LiveData, Query, Ticket};
use crate::program::concerns;
use crate::remote::Failure;
use crate::screen::Cx;
use crate::shared::SharedScreens;
use crate::shared::discussion::Role;

/// How long the cursor must rest on a row, in milliseconds. A key that is held down repeats faster.
pub const REST_MS: i64 = 150;
/// The minimum time between two loads of the preview that the cursor stays on. Grades arrive many times a second
/// before a deadline.
const RELOAD_MS: i64 = 5_000;
/// The number of answers that one list keeps.
const MAX_ENTRIES: usize = 64;

pub(super) type Loaded<Q> = Result<Rc<<Q as Query>::Output>, Failure>;

/// A query with its latest answer.
struct Slot<Q: Query> {
    query: Q,
    ticket: Ticket<Q::Output>,
    loaded: Option<Loaded<Q>>,
}

/// A [`Slot`] of any type.
trait AnySlot<P: SharedScreens>: Any {
    fn is_concerned(&self, event: &WatchItem, model: &P::Model) -> bool;
    fn is_running(&self) -> bool;
    fn start(&mut self, cx: &mut Cx<'_, P>);
    /// Takes an answer that has arrived. Returns true if it is a failure that may pass.
    fn receive(&mut self) -> bool;
}

impl<P: SharedScreens, Q: Query> AnySlot<P> for Slot<Q> {
    fn is_concerned(&self, event: &WatchItem, model: &P::Model) -> bool {
        concerns(event, self.query.course().and_then(|slug| P::course_id(model, slug)), Q::EVENTS)
    }

    fn is_running(&self) -> bool {
        self.ticket.is_running()
    }

    fn start(&mut self, cx: &mut Cx<'_, P>) {
        self.ticket = cx.fetch(self.query.clone());
    }

    fn receive(&mut self) -> bool {
        let Some(answer) = self.ticket.take() else { return false };
        let is_transient = answer.as_ref().is_err_and(|failure| failure.transient);
        // An old answer is more useful than an outage's error. A refusal replaces it, as the user may have lost access.
        if !is_transient || self.loaded.is_none() {
            self.loaded = Some(answer.map(Rc::new));
        }
        is_transient
    }
}

struct Entry<P: SharedScreens> {
    slot: Box<dyn AnySlot<P>>,
    /// When the query last started, if it ever did.
    started_at_ms: Option<i64>,
    /// Whether the answer is missing or out of date.
    is_stale: bool,
}

impl<P: SharedScreens> Entry<P> {
    fn slot<Q: Query>(&self) -> Option<&Slot<Q>> {
        let slot: &dyn Any = &*self.slot;
        slot.downcast_ref()
    }
}

/// The cursor's stay on one row.
#[derive(Clone, Copy)]
struct Stay {
    since_ms: i64,
    /// Whether the preview has been up to date, or was requested, during this stay.
    is_served: bool,
    /// Whether the preview was drawn since its last request. That of a hidden screen isn't.
    is_drawn: bool,
}

struct State<P: SharedScreens> {
    /// The least recently shown comes first. During a stay, the last is the shown one.
    entries: Vec<Entry<P>>,
    stay: Option<Stay>,
}

/// Draws the previews of one list, and holds what they have loaded.
pub struct Previews<P: SharedScreens>(RefCell<State<P>>);

impl<P: SharedScreens> Default for Previews<P> {
    fn default() -> Self {
        Self(RefCell::new(State { entries: Vec::new(), stay: None }))
    }
}

impl<P: SharedScreens> Previews<P> {
    /// Runs the drawing of one frame. If it asks for nothing, nothing will be loaded.
    pub(super) fn frame<T>(&self, draw: impl FnOnce() -> T) -> T {
        if let Some(stay) = &mut self.0.borrow_mut().stay {
            stay.is_drawn = false;
        }
        let drawn = draw();
        self.0.borrow_mut().stay.take_if(|stay| !stay.is_drawn);
        drawn
    }

    /// Returns the latest answer to `query`, and notes that the shown preview needs it.
    pub(super) fn get<Q: Query + PartialEq>(&self, query: Q, now_ms: i64) -> Option<Loaded<Q>> {
        let State { entries, stay } = &mut *self.0.borrow_mut();
        let found = entries.iter().position(|entry| entry.slot::<Q>().is_some_and(|slot| slot.query == query));
        let ongoing = stay.filter(|_| found.is_some_and(|at| at + 1 == entries.len()));
        let entry = if let Some(at) = found {
            entries.remove(at)
        } else {
            let slot = Slot { query, ticket: Ticket::default(), loaded: None };
            Entry { slot: Box::new(slot), started_at_ms: None, is_stale: true }
        };

        let begun = Stay { since_ms: now_ms, is_served: !entry.is_stale, is_drawn: true };
        *stay = Some(ongoing.map_or(begun, |stay| Stay { is_drawn: true, ..stay }));

        // Rows that the cursor only passed must not push out the loaded ones.
        entries.retain(|entry| entry.started_at_ms.is_some());
        if entries.len() >= MAX_ENTRIES
            && let Some(oldest) = entries.iter().position(|entry| !entry.slot.is_running())
        {
            entries.remove(oldest);
        }

        let loaded = entry.slot::<Q>().and_then(|slot| slot.loaded.clone());
        entries.push(entry);
        loaded
    }

    /// Returns the time at which the shown preview's query should start, if it should.
    pub fn wakes_at(&self) -> Option<i64> {
        let state = self.0.borrow();
        let stay = state.stay.filter(|stay| stay.is_drawn)?;
        let shown = state.entries.last().filter(|entry| entry.is_stale)?;
        if state.entries.iter().any(|entry| entry.slot.is_running()) {
            return None;
        }
        if !stay.is_served {
            return Some(stay.since_ms + REST_MS);
        }

        // One event reaches a whole class, so a student's preview is only reloaded when the cursor returns to it.
        if P::ROLE == Role::Student {
            return None;
        }
        Some(shown.started_at_ms? + RELOAD_MS)
    }

    /// Marks all answers as out of date, and counts the next frame as the cursor's arrival.
    pub fn reload(&mut self) {
        self.expire();
        self.0.get_mut().stay = None;
    }
}

impl<P: SharedScreens> LiveData<P> for Previews<P> {
    /// Takes the answer that has arrived, and starts the shown preview's query if it is due. Returns false,
    /// because the next frame shows the answer and the screen has nothing to do with it.
    fn poll(&mut self, cx: &mut Cx<'_, P>) -> bool {
        for entry in &mut self.0.get_mut().entries {
            entry.is_stale |= entry.slot.receive();
        }
        if self.wakes_at().is_none_or(|due| due > cx.now_ms) {
            return false;
        }

        let state = self.0.get_mut();
        if let (Some(shown), Some(stay)) = (state.entries.last_mut(), &mut state.stay) {
            shown.slot.start(cx);
            shown.started_at_ms = Some(cx.now_ms);
            shown.is_stale = false;
            stay.is_served = true;
            stay.is_drawn = false;
        }
        false
    }

    fn is_concerned(&self, event: &WatchItem, model: &P::Model) -> bool {
        self.0.borrow().entries.iter().any(|entry| entry.slot.is_concerned(event, model))
    }

    /// Marks all answers as out of date.
    fn expire(&mut self) {
        for entry in &mut self.0.get_mut().entries {
            entry.is_stale = true;
        }
    }
}
