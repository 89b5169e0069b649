//! Checking in to a class with its room code.

pub mod command;
pub mod keys;
pub mod screen;

use lectern_proto::v1;

/// Returns the request that checks in to whichever class shows this code.
fn check_in(code: String) -> v1::CheckInRequest {
    v1::CheckInRequest { course: String::new(), code }
}
