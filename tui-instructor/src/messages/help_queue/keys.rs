//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, ROWS, Scope};

use crate::messages::to_students::keys::TO_STUDENT;

pub const TAKE_NEXT: Action =
    Action::new("next", &["n"], "next", "Take the next student, and finish with those whom you have taken.").in_bar();
pub const TAKE_GROUP: Action =
    Action::new("group", &["t"], "take group", "Take everybody who waits with the same failing test.").in_bar();
pub const FINISH: Action = Action::new("finish", &["d"], "done", "Finish with those whom you have taken.").in_bar();
pub const CANT_FIND: Action = Action::new(
    "cant-find",
    &["p"],
    "can't find",
    "Tell the student that you can't find them, and pause their ticket.",
)
.in_bar();
pub const PUT_BACK: Action =
    Action::new("put-back", &["b"], "put back", "Put those whom you have taken back in the queue.");
pub const ANSWER: Action =
    Action::new("answer", &["a"], "answer", "Add or edit the answer that everybody who fails this test sees.").in_bar();
pub const REMOVE_TICKET: Action = Action::new("remove", &["x"], "remove", "Remove the student from the queue.");
pub const UNDO_CHANGE: Action = Action::new("undo", &["u"], "undo", "Undo your last change to the queue.");
/// The actions that the list and a ticket share.
pub const HELPING: Group = Group {
    name: "helping",
    title: "Helping students",
    actions: &[TAKE_NEXT, TAKE_GROUP, FINISH, ANSWER, CANT_FIND, PUT_BACK, REMOVE_TICKET, UNDO_CHANGE],
};

pub const OPEN_QUEUE: Action =
    Action::new("open-queue", &["o"], "open queue", "Open a queue, or change when it closes.").in_bar();
pub const CLOSE_QUEUE: Action =
    Action::new("close-queue", &["Z"], "close", "Close the queue. Press it again to remove those who still wait.")
        .in_bar();
pub const SHOW_VISITS: Action =
    Action::new("visits", &["S"], "statistics", "Show how many came, how long they waited, and for which tests.")
        .in_bar();
const QUEUE: Group =
    Group { name: "help-queue", title: "Help queue", actions: &[CLOSE_QUEUE, OPEN_QUEUE, SHOW_VISITS] };
pub const HELP_QUEUE_SCOPE: Scope =
    Scope { name: "help-queue", title: "Help queue", groups: &[&HELPING, &QUEUE, &TO_STUDENT, &LIST] };

pub const TAKE: Action = Action::new("take", &["enter"], "take", "Take this student out of turn.").in_bar();
pub const CHECK_OFF: Action =
    Action::new("check-off", &["y"], "check off", "Give all points for the lab, and finish with the student.").in_bar();
pub const GRADE_LAB: Action =
    Action::new("grade", &["r"], "grade", "Grade the lab, with its rubric if it has one.").in_bar();
pub const NEXT_MEMBER: Action =
    Action::new("next-member", &["tab"], "their code", "Show the next student of the group, with their code.").in_bar();
const TICKET: Group = Group { name: "ticket", title: "A ticket", actions: &[TAKE, CHECK_OFF, GRADE_LAB, NEXT_MEMBER] };
pub const TICKET_SCOPE: Scope =
    Scope { name: "ticket", title: "A ticket", groups: &[&TICKET, &HELPING, &TO_STUDENT, &READER_MOVES] };

/// Opens the form for the answer to the selected test.
pub const EDIT_ANSWER: Action = Action { keys: &["a", "enter"], ..ANSWER };
pub const DELETE_ANSWER: Action = Action::new("delete", &["x"], "delete", "Delete the test's answer.").in_bar();
const ANSWERS: Group = Group { name: "test-answers", title: "Answers", actions: &[EDIT_ANSWER, DELETE_ANSWER] };
pub const ANSWERS_SCOPE: Scope = Scope { name: "test-answers", title: "Answers to tests", groups: &[&ANSWERS, &ROWS] };
pub const VISITS_SCOPE: Scope = Scope { name: "visits", title: "Statistics of office hours", groups: &[&LIST] };
