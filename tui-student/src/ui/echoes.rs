//! Recognises the events that a screen's own saves cause, so that it doesn't read back what it has just written.

use std::collections::VecDeque;

use lectern_client::WatchItem;
use lectern_proto::v1::EventKind;

/// Forgetting a save only costs a read.
const MAX_SAVES: usize = 16;

/// The saves whose events are still to come. A save and its event have the same cluster time.
#[derive(Debug, Default)]
pub struct Echoes(VecDeque<(EventKind, i64)>);

impl Echoes {
    /// Records a save.
    pub fn expect(&mut self, kind: EventKind, saved_at_ms: i64) {
        self.0.push_front((kind, saved_at_ms));
        self.0.truncate(MAX_SAVES);
    }

    /// Returns true if `change` is the echo of a save. A save has one echo, so a teammate's save in the same
    /// millisecond still counts as a change.
    pub fn take(&mut self, change: &WatchItem) -> bool {
        let WatchItem::Event(event) = change else { return false };
        let found = self.0.iter().position(|save| *save == (event.kind(), event.at_ms));
        found.and_then(|at| self.0.remove(at)).is_some()
    }
}
