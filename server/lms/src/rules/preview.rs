//! Previews a command by running it on a temporary overlay that is then discarded. The preview therefore can't differ
//! from the real command.

use crate::access::context::{Context, Tx, View};
use crate::store::ids::IdSource;
use crate::store::overlay::Overlay;
use crate::store::refusal::Result;

/// The seed for ids generated in a preview. These ids are never stored.
const SEED: &str = "00000000000000000000000000";
/// The log index of a previewed command, which is newer than every real entry.
const INDEX: u64 = u64::MAX / 2;

/// Returns the result that `command` would have for the caller.
pub(crate) fn run<T>(view: &View<'_>, command: impl FnOnce(&mut Tx<'_, '_>) -> Result<T>) -> Result<T> {
    let Some(ids) = IdSource::new(SEED) else { unreachable!("the seed is a ULID") };
    let mut tables = Overlay::new(view.store);
    let feature_level = view.store.feature_level()?;
    let context = Context { index: INDEX, term: 0, now_ms: view.now_ms, unconfirmed_at_ms: None, feature_level };
    command(&mut Tx {
        context,
        actor: view.actor.clone(),
        idempotency_key: String::new(),
        ids,
        events: Vec::new(),
        rows: Vec::new(),
        chunk_is_checked: false,
        gate: None,
        unknown_fields: Vec::new(),
        recalculations: Vec::new(),
        store: &mut tables,
    })
}
