//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, READER_MOVES, Scope};

use crate::ui::keys::HELP_QUEUE;

pub const ASK_TUTOR_ABOUT_TEST: Action =
    Action::new("ask", &["a"], "ask the tutor", "Ask the tutor, with the test's result and your code.").in_bar();
pub const ASK_STAFF_ABOUT_TEST: Action =
    Action::new("hand-over", &["i"], "instructor", "Send the test's result and your code to your instructor.").in_bar();
pub const TRACE: Action =
    Action::new("trace", &["v"], "trace", "Step through what your Python code did in the failed test.").in_bar();
pub const DIAGNOSIS: Group = Group {
    name: "why",
    title: "Why a test failed",
    actions: &[TRACE, ASK_TUTOR_ABOUT_TEST, HELP_QUEUE, ASK_STAFF_ABOUT_TEST],
};
pub const DIAGNOSIS_SCOPE: Scope =
    Scope { name: "why", title: "Why a test failed", groups: &[&DIAGNOSIS, &READER_MOVES] };
pub const STEP_BACK: Action =
    Action::new("step-back", &["left", "h", "up", "k"], "step back", "Go to the previous step.").in_bar();
pub const STEP_FORWARD: Action =
    Action::new("step", &["right", "l", "down", "j"], "step", "Go to the next step.").in_bar();
pub const STEP_OVER: Action =
    Action::new("step-over", &["o"], "step over", "Go to the next step, and skip the functions that this line calls.")
        .in_bar();
pub const FIRST_STEP: Action = Action::new("first-step", &["g", "home"], "start", "Go to the first step.").in_bar();
pub const LAST_STEP: Action = Action::new("last-step", &["G", "end"], "end", "Go to the last step.");
pub const WRONG_STEP: Action =
    Action::new("wrong-step", &["w"], "wrong result", "Go to the step at which the wrong result appeared.").in_bar();
const STEPS: Group = Group {
    name: "trace",
    title: "A test's trace",
    actions: &[STEP_BACK, STEP_FORWARD, FIRST_STEP, WRONG_STEP, STEP_OVER, LAST_STEP],
};
pub const TRACE_SCOPE: Scope = Scope { name: "trace", title: "A test's trace", groups: &[&STEPS] };
