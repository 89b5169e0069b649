//! Integration tests of the chaos tester.

mod broken_store;
mod generated;
mod lists_and_keys;
mod registers;
#[cfg(target_os = "linux")]
mod short_run;
