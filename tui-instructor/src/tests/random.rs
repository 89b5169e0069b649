use lectern_test_kit::screens::Harness;
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::ThemeName;
use proptest::prelude::*;

use super::fake::{Fake, NOW, Scenario, event};
use super::signed_in;
use crate::app::keys::SCOPES;
use crate::app::program::Instructor;
use crate::home::screen::HomeScreen;

/// Returns the keys that are bound on any screen, plus some text and editing keys.
fn all_keys() -> Vec<String> {
    let mut keys: Vec<String> = ["a", "Z", "7", "0", ".", "ß", "漢", "left", "right", "backspace", "space", "delete"]
        .map(String::from)
        .to_vec();
    for scope in SCOPES {
        keys.extend(scope.actions().flat_map(|action| action.keys.iter().map(|key| (*key).to_owned())));
    }
    // Leave out the keys that quit or suspend the program.
    keys.retain(|key| !["q", "ctrl-c", "ctrl-z"].contains(&key.as_str()));
    keys.sort();
    keys.dedup();
    keys
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, ..ProptestConfig::default() })]

    #[test]
    #[ignore = "slow"]
    fn random_keys_and_sizes_never_panic(
        steps in proptest::collection::vec((any::<prop::sample::Index>(), 0_u8..8), 1..120),
        sizes in proptest::collection::vec((0_u16..300, 0_u16..100), 1..12),
        plain in any::<bool>(),
    ) {
        let keys = all_keys();
        let ctx = RenderContext::new(if plain { ThemeName::Mono } else { ThemeName::Dark }, plain);
        let mut program: Harness<Instructor> = Harness::with_render_context(signed_in(), HomeScreen::default(), NOW, ctx);
        let mut fake = Fake::new(Scenario::Busy);
        for (at, (index, then)) in steps.into_iter().enumerate() {
            let key: Chord = index.get(&keys).parse().unwrap();
            program.keys(&key.to_string());
            fake.scenario = match then {
                0 => Scenario::Down,
                1 => Scenario::Empty,
                2 => Scenario::Silent,
                _ => Scenario::Busy,
            };
            program.serve(&mut fake);
            if then == 3 {
                program.change(event(lectern_proto::v1::EventKind::Submission));
            }
            program.size = sizes[at % sizes.len()];
            program.screen();
        }
    }
}
