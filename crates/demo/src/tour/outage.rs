//! The tour's last chapter: the majority is lost across a due date, and nobody ends up late.

use jiff::{SignedDuration, Timestamp};
use serde::Deserialize;

use super::{chapter, event};
use crate::cluster::Cluster;
use crate::demo::sample::{self, COURSE, Sample};
use crate::demo::{Account, Demo};
use crate::error::{Error, Result, fail};
use crate::output::print;
use crate::program::Run as _;
use crate::wait;

const ASSIGNMENT: &str = "cs101/report";
/// The time from creating the assignment until it is due. The nodes must be killed within it.
const UNTIL_DUE: SignedDuration = SignedDuration::from_secs(8);
/// The exit code of `submit` for work that it has queued.
const QUEUED: i32 = 5;

pub(super) fn play(cluster: &Cluster, demo: &Demo<'_>, sample: &Sample) -> Result {
    chapter(
        "9. An outage at the deadline",
        "Two more nodes die just before a due date, so there is no majority. Two students submit, and their apps \
         queue the work. One waits for the servers. The other closes the laptop, and goes to bed.",
    )?;
    let instructor = demo.instructor();
    let students = [demo.student(), demo.classmate(&sample::classmates()[0].username)];
    let [waiting, sleeping] = &students;

    let due = Timestamp::now() + UNTIL_DUE;
    let create = ["assignment", "create", ASSIGNMENT, "--title", "Lab report", "--type", "files", "--due"];
    instructor.command(&create)?.arg(due.to_string()).run()?;
    let killed = kill_majority(cluster)?;

    print(format!("  {} $ lectern-student submit {ASSIGNMENT} hello.py", waiting.username));
    event(queue(waiting, sample)?);
    queue(sleeping, sample)?;
    event(format!("{} gets the same answer, and closes the laptop.", sleeping.username));

    wait::until("the due date", || Ok((Timestamp::now() > due).then_some(())))?;
    cluster.start_nodes(&killed, |_, remedy| fail(remedy))?;
    event(
        "\nThe due date passes, and the nodes return. The date moves until a minute after the outage. An app that \
           is open sends its work by itself, like this:",
    );
    show(waiting, &["outbox", "send"])?;

    let began = notified_outage(&instructor)?;
    event("\nThe instructor is notified. In the app, the outage is the first row of \"Needs you\", and opens this:");
    let extend = ["outage", "extend", COURSE, "--began", &began, "--reach", "0s", "--extra", "12h", "--yes"];
    let extended = instructor.command(&extend)?.run()?;
    print(format!("  {} $ lectern-instructor {}", instructor.username, extend.join(" ")));
    print(textwrap::indent(&shorten(&extended, &sleeping.username), "  "));

    event(format!("\n{} now has until the morning, and opens the laptop.", sleeping.username));
    show(sleeping, &["outbox", "send"])?;
    students.iter().try_for_each(require_timely_receipt)?;
    event("\nBoth are on time, and have their receipts.");
    Ok(())
}

/// Kills all running nodes but one, and returns their numbers.
fn kill_majority(cluster: &Cluster) -> Result<Vec<u64>> {
    let mut nodes = cluster.nodes();
    nodes.retain(|node| cluster.node(*node).is_running());
    nodes.pop();

    for node in &nodes {
        cluster.kill_node(*node)?;
        event(format!("Killed node {node}."));
    }
    Ok(nodes)
}

/// Submits without a majority, and returns what the student reads.
fn queue(student: &Account<'_>, sample: &Sample) -> Result<String> {
    let mut submit = student.command(&["submit", ASSIGNMENT, "hello.py", "--timeout", "2s"])?;
    match submit.current_dir(sample.path("term")).run() {
        Err(Error::Program { code: Some(QUEUED), message, .. }) => Ok(message),
        Err(error) => Err(error),
        Ok(_) => fail("a submission was accepted without a majority"),
    }
}

fn show(account: &Account<'_>, arguments: &[&str]) -> Result {
    print(format!("  {} $ {} {}", account.username, account.program, shell_words::join(arguments)));
    let output = account.command(arguments)?.run()?;
    // The receipt's full path would take three lines.
    let state_dir = account.state_dir().display().to_string();
    event(output.replace(&state_dir, "…"));
    Ok(())
}

/// Leaves out the rows of the classmates who play no part in the story.
fn shorten(output: &str, username: &str) -> String {
    let mut lines = Vec::new();
    for line in output.lines() {
        let is_classmate = line.ends_with("not submitted") && !line.contains(username);
        lines.push(if is_classmate { "…" } else { line });
    }
    lines.dedup();
    lines.join("\n")
}

/// Returns the start of the outage that the instructor was notified of.
fn notified_outage(instructor: &Account<'_>) -> Result<String> {
    #[derive(Deserialize)]
    struct List {
        notifications: Vec<Notification>,
    }
    #[derive(Deserialize)]
    struct Notification {
        outage: Option<Outage>,
    }
    #[derive(Deserialize)]
    struct Outage {
        began_at: String,
    }

    let list: List = instructor.command(&["notification", "list", "--unread"])?.json()?;
    match list.notifications.into_iter().find_map(|it| it.outage) {
        Some(outage) => Ok(outage.began_at),
        None => fail("the instructor was not notified of the outage"),
    }
}

fn require_timely_receipt(student: &Account<'_>) -> Result {
    #[derive(Deserialize)]
    struct List {
        receipts: Vec<Receipt>,
    }
    #[derive(Deserialize)]
    struct Receipt {
        assignment: String,
        late: bool,
    }

    let list: List = student.command(&["receipt", "list"])?.json()?;
    if list.receipts.iter().any(|it| format!("{COURSE}/{}", it.assignment) == ASSIGNMENT && !it.late) {
        return Ok(());
    }
    fail(format!("{} has no receipt that says \"on time\"", student.username))
}
