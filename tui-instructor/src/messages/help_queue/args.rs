//! Arguments of the `queue` subcommands.

use clap::{Args, Subcommand};
use lectern_frontend::session::args::{AssignmentRef, CourseArg};

use crate::quizzes::proctoring::parse_minutes;

/// The `queue` subcommands.
#[derive(Subcommand, Debug)]
pub enum QueueCommand {
    /// Open a help queue, or change when it closes.
    Open {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Where you are, such as "Lab C", or the address of a call.
        place: String,
        /// How long students can join, such as 90m; at most 24h.
        #[arg(long = "for", value_name = "TIME", value_parser = parse_minutes, default_value = "2h")]
        seconds: u32,
    },
    /// Close a queue to new students. Those who are waiting keep their places for two hours.
    Close {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The queue's place, if there are several.
        place: Option<String>,
        /// Also remove those who are waiting. A TA removes only students of their own sections.
        #[arg(long)]
        clear: bool,
    },
    /// List who is waiting, in the order of their turns.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Finish with your current student, take the next, and show their question, failing test and code.
    #[command(alias = "next")]
    Take(TakeArgs),
    /// Show a ticket without taking it.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The ticket's number, from `queue list`.
        number: u64,
    },
    /// Finish with the students whom you have taken.
    Finish(TicketsArgs),
    /// Give a student all points for their lab, and finish with them.
    CheckOff {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The ticket's number; by default the one that you have taken.
        number: Option<u64>,
    },
    /// Tell students that you can't find them. They are paused, and keep their places.
    CantFind(TicketsArgs),
    /// Let students wait again at their old places.
    PutBack(TicketsArgs),
    /// Remove students from the queue.
    Remove {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The tickets' numbers, from `queue list`.
        #[arg(required = true)]
        numbers: Vec<u64>,
    },
    /// Undo your last change to the queue. A checked-off lab keeps its points.
    Undo {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Attach an answer to a test, or replace it. Every student who fails the test sees it beside the failure.
    Answer {
        /// The assignment, such as `cs101/hw1`.
        assignment: AssignmentRef,
        /// The test's exact name, from `queue answers`.
        test: String,
        /// The answer, at most 1,000 characters.
        #[arg(required_unless_present = "delete")]
        text: Option<String>,
        /// Delete the test's answer.
        #[arg(long, conflicts_with = "text")]
        delete: bool,
    },
    /// List an assignment's answers, and the other tests that students fail most.
    Answers {
        /// The assignment, such as `cs101/hw1`.
        assignment: AssignmentRef,
    },
    /// Show how many students came, how long they waited, and for which tests.
    #[command(alias = "statistics")]
    Stats {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Count only the queues of this many days.
        #[arg(long)]
        days: Option<u32>,
    },
}

/// The arguments of `queue take`.
#[derive(Args, Debug)]
pub struct TakeArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The ticket's number; by default the next.
    pub number: Option<u64>,
    /// Also take everybody who waits with the same failing test.
    #[arg(long)]
    pub group: bool,
    /// The queue's place, if there are several.
    #[arg(long)]
    pub place: Option<String>,
    /// Don't finish with the students whom you have already taken.
    #[arg(long)]
    pub keep: bool,
}

/// Names some tickets.
#[derive(Args, Debug)]
pub struct TicketsArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The tickets' numbers; by default all that you have taken.
    pub numbers: Vec<u64>,
}
