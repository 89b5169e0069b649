use std::path::Path;

use lectern_test_kit::screens::{check_guides, check_released_keys, check_scopes};

use crate::app::cli::Cli;
use crate::app::keys::SCOPES;

#[test]
fn action_keys_and_names_are_unique() {
    check_scopes(SCOPES);
}

#[test]
fn guides_are_consistent_with_commands_and_keys() {
    check_guides::<Cli>(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs")), SCOPES);
}

#[test]
fn released_keys_toml_keeps_its_meaning() {
    check_released_keys(
        "lectern-instructor",
        SCOPES,
        concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/released").as_ref(),
    );
}
