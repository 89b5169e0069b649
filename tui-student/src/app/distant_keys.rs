//! The keys that sentences name although they work only on another screen.

use lectern_tui_kit::hint::DistantKey;

use crate::assignments::keys::{ASSIGNMENT_SCOPE, CHOOSE_ATTEMPT};
use crate::submissions::keys::{ATTEMPT_SCOPE, SAVE_RECEIPT};

pub const CHOOSE_IN_ASSIGNMENT: DistantKey = DistantKey::new(&ASSIGNMENT_SCOPE, &CHOOSE_ATTEMPT);
pub const RECEIPT_IN_ATTEMPT: DistantKey = DistantKey::new(&ATTEMPT_SCOPE, &SAVE_RECEIPT);

pub const ALL: &[DistantKey] = &[CHOOSE_IN_ASSIGNMENT, RECEIPT_IN_ATTEMPT];
