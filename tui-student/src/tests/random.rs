//! Property test: random input, terminal sizes and server responses must never cause a panic.

use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::files::{Entry, Listing};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::screen::{KitWork, Work};
use proptest::prelude::*;

use super::loaded;
use super::server::SERVER_MODES;
use crate::app::program::Student;
use crate::home::screen::Home;

/// Enter is there three times, so that most runs leave the home screen.
const KEYS: &str = "b v ] enter enter enter esc tab shift-tab j k g G 1 2 3 4 5 e f a x w o y n t p / s S D . \
    space backspace ctrl-s ctrl-e ctrl-t ctrl-g ctrl-r ctrl-u ? : C O pagedown pageup left right";

#[derive(Clone, Debug)]
enum Step {
    Key(&'static str),
    Text(String),
    Paste(String),
    Click(u16, u16),
    Size(u16, u16),
    Answer(usize),
    Change(i32),
    Pass(i64),
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        12 => proptest::sample::select(KEYS.split_whitespace().collect::<Vec<_>>()).prop_map(Step::Key),
        2 => "[a-z0-9 ]{1,6}".prop_map(Step::Text),
        1 => "\\PC{0,12}".prop_map(Step::Paste),
        1 => (0_u16..130, 0_u16..50).prop_map(|(column, row)| Step::Click(column, row)),
        1 => (0_u16..300, 0_u16..100).prop_map(|(width, height)| Step::Size(width, height)),
        4 => (0..SERVER_MODES.len()).prop_map(Step::Answer),
        1 => (0..18).prop_map(Step::Change),
        1 => (0_i64..100_000).prop_map(Step::Pass),
    ];
    proptest::collection::vec(step, 0..60)
}

/// Completes the TUI kit's pending work (editing, listing a directory, opening a file) with fake results.
fn do_kit_work(harness: &mut Harness<Student>) {
    while let Some(issued) = harness.take_kit() {
        let answer = match &issued.work {
            Work::Kit(KitWork::Edit { text, .. }) => KitAnswer::Edited(Ok(format!("{text} edited"))),
            Work::Kit(KitWork::List(dir)) => {
                let entry = |name: &str, is_dir| Entry { name: name.into(), path: dir.join(name), is_dir, size: 1 };
                KitAnswer::Listed(Ok(Listing {
                    dir: dir.clone(),
                    entries: vec![entry("d", true), entry("f.py", false)],
                }))
            }
            Work::Kit(KitWork::Open(_)) => KitAnswer::Opened(Ok(())),
            _ => continue,
        };
        harness.finish_kit(&issued, answer);
    }
}

fn apply_step(harness: &mut Harness<Student>, step: &Step) {
    match step {
        Step::Key(key) => harness.keys(key),
        Step::Text(text) => harness.type_text(text),
        Step::Paste(text) => harness.input(Input::Paste(text.clone())),
        Step::Click(column, row) => harness.click(*column, *row),
        Step::Size(width, height) => harness.size = (*width, *height),
        Step::Answer(mode) => {
            harness.serve(&mut { SERVER_MODES[*mode] });
            do_kit_work(harness);
        }
        Step::Change(kind) => harness.change(WatchItem::Event(v1::WatchEvent { kind: *kind, ..Default::default() })),
        Step::Pass(ms) => harness.advance_time(*ms),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    #[test]
    #[ignore = "slow"]
    fn random_input_never_panics(steps in steps()) {
        let mut harness = loaded(Home::default());
        for step in &steps {
            apply_step(&mut harness, step);
            harness.picture();
        }
    }
}
