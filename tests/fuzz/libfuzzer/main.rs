//! Runs the fuzz target that `LECTERN_FUZZ_TARGET` names under libFuzzer.

#![no_main]

use std::sync::LazyLock;

static TARGET: LazyLock<lectern_fuzz::Target> =
    LazyLock::new(|| lectern_fuzz::target(&std::env::var("LECTERN_FUZZ_TARGET").unwrap_or_default()));

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| TARGET(bytes));
