//! Renders the KEYS section of a program's manual page.

use roff::{Roff, bold, roman};

use super::Chapter;
use crate::action::{Action, Scope};

/// The introduction to the KEYS section.
const PREFACE: &str = "Without a subcommand the program opens full screen. ? shows the keys of a screen there, : searches pages \
                       and commands, and keys.toml in the configuration directory changes keys.";

/// Renders the KEYS section in roff.
pub(super) fn keys(scopes: &[Scope]) -> Vec<u8> {
    let mut roff = Roff::new();
    roff.control("SH", ["KEYS"]).text([roman(PREFACE)]);
    for chapter in Chapter::all(scopes) {
        roff.control("SS", [chapter.group.title]).text([roman(chapter.describe_screens())]);
        for action in chapter.group.actions {
            entry(&mut roff, action);
        }
    }
    roff.render().into_bytes()
}

fn entry(roff: &mut Roff, action: &Action) {
    let keys = match action.keys {
        [] => vec![roman(format!("(no key: {})", action.name))],
        keys => {
            let mut parts = Vec::new();
            for key in keys {
                if !parts.is_empty() {
                    parts.push(roman(", "));
                }
                parts.push(bold(*key));
            }
            parts
        }
    };
    roff.control("TP", []).text(keys).text([roman(action.help)]);
}
