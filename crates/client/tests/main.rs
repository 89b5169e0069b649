//! Fault injection tests for the client. The client runs against in-process fake nodes (see `support.rs`) that lose
//! replies, have no leader, drop streams or crash.

mod calls;
mod retries;
mod spread;
mod status_probe;
mod support;
mod transfers;
