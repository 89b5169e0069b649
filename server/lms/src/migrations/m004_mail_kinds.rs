//! Format 10 added five kinds of mail. Somebody who had turned off the first three wanted no mail at all, so the newer
//! kinds are off too. Lists them, and drops the flag that told the two kinds of record apart.

use prost::Message;

use crate::migrations::rows;
use crate::store::StoreResult;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;

const FIRST_KINDS: [i32; 3] = [1, 2, 3];
const ALL_KINDS: [i32; 8] = [1, 2, 3, 4, 5, 6, 7, 8];

#[derive(Message)]
struct Settings {
    #[prost(int32, repeated, tag = "1")]
    off: Vec<i32>,
    #[prost(bool, tag = "5")]
    knows_all_kinds: bool,
}

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    rows::each(store, Table::MailPeople, &[], |store, key, ()| rows::update(store, Table::MailPeople, key, convert))
}

fn convert(settings: &mut Settings) {
    if !settings.knows_all_kinds && FIRST_KINDS.iter().all(|kind| settings.off.contains(kind)) {
        settings.off = ALL_KINDS.into();
    }
    settings.knows_all_kinds = false;
}
