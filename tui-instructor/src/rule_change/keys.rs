//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

pub const ANSWER_YES: Action =
    Action::new("answer-yes", &["y"], "yes", "Save the change, and accept the offer.").in_bar();
pub const ANSWER_NO: Action = Action::new("answer-no", &["n"], "no", "Answer no to the offer.").in_bar();
const ANSWERS: Group = Group { name: "consent", title: "Effect on grades", actions: &[ANSWER_YES, ANSWER_NO] };
pub const CONSENT_SCOPE: Scope = Scope { name: "consent", title: "Effect on grades", groups: &[&ANSWERS, &ROWS] };
