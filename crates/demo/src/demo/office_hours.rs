//! Opens the demo's help queue, in which several classmates wait with the failure that the demo's student has too.

use serde::Deserialize;

use super::Demo;
use super::sample::{self, COURSE, Visitor};
use crate::error::Result;
use crate::program::Run as _;

const PLACE: &str = "Lab C";
/// A visitor may keep the demo open for an afternoon.
const LENGTH: &str = "6h";

#[derive(Deserialize)]
struct Listed {
    queues: Vec<Queue>,
}

#[derive(Deserialize)]
struct Queue {
    place: String,
    open: bool,
}

/// Starts office hours, unless they are running. A demo that is resumed on a later day gets new ones.
pub fn hold(demo: &Demo<'_>) -> Result {
    if !demo.mark("class/complete").exists() {
        return Ok(());
    }

    let staff = demo.instructor();
    let Listed { queues } = staff.command(&["queue", "list", COURSE])?.json()?;
    if queues.iter().any(|queue| queue.open) {
        return Ok(());
    }

    // Those who were left over have gone home. These steps fail harmlessly if nobody is, or the server gets there first.
    for queue in queues {
        let _ = staff.command(&["queue", "finish", COURSE])?.run();
        let _ = staff.command(&["queue", "close", COURSE, "--clear", "--", &queue.place])?.run();
    }
    staff.command(&["queue", "open", COURSE, PLACE, "--for", LENGTH])?.run()?;

    for Visitor { username, seat, test, question } in sample::visitors() {
        let about = format!("{COURSE}/hw1");
        // They name their test, because the runner may not have tested their work yet.
        demo.classmate(&username)
            .command(&["queue", "join", &about, &question, "--at", &seat, "--test", &test])?
            .run()?;
    }
    Ok(())
}
