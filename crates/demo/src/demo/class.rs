//! The demo student's 29 classmates submit work, take the quiz and ask questions. The instructor grades and answers.

use std::time::Duration;

use jiff::Timestamp;
use lectern_client::{Client, LocalFile, upload_files, v1};
use serde_json::Value;

use super::sample::{self, COURSE, Classmate, NONE, STUDENT, Sample, Thread};
use super::steps::{for_each_together, together};
use super::{Account, Demo, term};
use crate::error::{At as _, Error, Result};
use crate::output::say;
use crate::program::Run as _;
use crate::{files, wait};

/// How many classmates share a thread of the launcher.
const CLASSMATES_PER_THREAD: usize = 4;
/// This student was ill. She has an extension and a late-work request, and her grades are not posted yet.
const ABSENT: &str = "vera.tresnakova";

/// Connections for the steps that each classmate needs. They cost much less than starting an app each time.
struct Clients {
    admin: Client,
    instructor: Client,
}

impl Clients {
    fn new_code(&self, username: &str) -> Result<String> {
        let request = v1::IssueCodesRequest { users: vec![username.into()], ..Default::default() };
        let mut issued = wait::block_on(self.admin.call(request))?;
        Ok(issued.codes.pop().unwrap_or_default().code)
    }

    /// Enters work from before the demo started. Only the staff can date a submission.
    async fn import(&self, username: &str, assignment: &str, paths: &[String], at: Timestamp) -> Result {
        let mut files = Vec::new();
        for path in paths {
            files.push(LocalFile::new(path)?);
        }

        let request = v1::SubmitForStudentRequest {
            course: COURSE.into(),
            assignment: assignment.into(),
            user: username.into(),
            upload_id: upload_files(&self.instructor, COURSE, &files, &|_| {}).await?,
            submitted_at_ms: Some(at.as_millisecond()),
            reason: "imported".into(),
            ..Default::default()
        };
        self.instructor.call(request).await?;
        Ok(())
    }
}

pub fn play(demo: &Demo<'_>, sample: &Sample) -> Result {
    let complete = demo.mark("class/complete");
    // A demo that was created without a class keeps its course as it is.
    if !demo.mark("class").is_dir() || complete.exists() {
        return Ok(());
    }
    say("The class is submitting its work …");
    let class = sample::classmates();
    let staff = demo.instructor();
    let clients = Clients { admin: demo.admin().sign_in()?, instructor: staff.sign_in()? };
    let work_in_turn =
        |some: &[Classmate]| some.iter().try_for_each(|classmate| work(demo, sample, &clients, classmate));
    let class_works = || for_each_together(class.chunks(CLASSMATES_PER_THREAD), work_in_turn);
    together(&[&|| hold_labs(&staff, sample), &class_works])?;
    // The warm-up closes at a whole second, which must come after the last submission.
    together(&[&|| grade(&staff, sample, &class), &|| wait::pause(Duration::from_secs(1))])?;
    make_requests(demo, sample, &class)?;
    files::write(&complete, "")
}

/// Creates and grades three labs on paper in the past weeks.
fn hold_labs(staff: &Account<'_>, sample: &Sample) -> Result {
    for (number, title) in (1..).zip(["The interpreter", "Names and types", "Reading error messages"]) {
        let day = Timestamp::now() - Duration::from_hours(24 * (23 - 7 * number));
        let due = day.strftime("%F 18:00").to_string();
        staff.once(&format!("lab{number}"), || {
            let mut create = staff.command(&["assignment", "create", &format!("{COURSE}/lab{number}")])?;
            create.args(["--title", &format!("Lab {number}: {title}"), "--points", "5", "--type", "on-paper"]);
            create.args(["--description", "Solve the sheet in your lab group, and show it to the teaching assistant."]);
            create.args(["--due", &due, "--lock", &due, "--published", "true"]).run().map(drop)
        })?;
    }
    staff.step("lab-grades", &["grade", "import", COURSE, &sample.path("term/lab-grades.csv"), "--all-or-nothing"])?;
    staff.step("teams", &["team", "create", COURSE, "lab-groups"])?;
    staff.step("draw", &["team", "draw", COURSE, "lab-groups", "3"])
}

fn work(demo: &Demo<'_>, sample: &Sample, clients: &Clients, classmate: &Classmate) -> Result {
    let Classmate { username, hello, hw1, hw2, answers, hello_days_ago, hw1_days_ago } = classmate;
    let student = demo.classmate(username);
    // The client doesn't repeat this call after an election, but the app does.
    student.activate_with(|| clients.new_code(username).or_else(|_| student.new_code()))?;

    let submit = |step: &str, assignment: &str, days_ago: u64, names: &[String]| {
        student.once(&format!("{username}.{step}"), || {
            let paths: Vec<_> = names.iter().map(|name| sample.path(&format!("term/work/{name}"))).collect();
            if days_ago == 0 {
                return student.command(&["submit", &format!("{COURSE}/{assignment}")])?.args(paths).run().map(drop);
            }

            // Each classmate has a usual time of day.
            let minutes = u64::from(crc32c::crc32c(username.as_bytes()) % 90);
            let at = Timestamp::now() - Duration::from_mins(days_ago * 24 * 60 + minutes);
            wait::block_on(clients.import(username, assignment, &paths, at))
        })
    };
    if hello != NONE {
        submit("hello", "hello", *hello_days_ago, &[format!("hello/{hello}/hello.py")])?;
    }
    for (earlier, (minutes, change)) in (0_u64..).zip(hw1.split(' ').filter_map(|attempt| attempt.split_once('+'))) {
        let names = [format!("minutes/{minutes}/minutes.py"), format!("change/{change}/change.py")];
        submit(&format!("hw1-{}", earlier + 1), "hw1", hw1_days_ago.saturating_sub(earlier), &names)?;
    }
    if hw2 != NONE {
        submit("hw2", "hw2", 0, &["calendar_page.py", "collatz.py", "proof.md"].map(|it| format!("hw2/{hw2}/{it}")))?;
    }

    if answers != NONE {
        term::take_quiz(&student, &format!("{username}."), answers)?;
    }
    sample::threads().iter().filter(|thread| thread.username == *username).try_for_each(|thread| ask(demo, thread))
}

fn ask(demo: &Demo<'_>, thread: &Thread) -> Result {
    let Thread { username, assignment, option, title, question, reply } = thread;
    let student = demo.classmate(username);
    let saved = student.dir.join("thread.json");
    student.once(&format!("{username}.ask"), || {
        let about = if assignment == NONE { COURSE.into() } else { format!("{COURSE}/{assignment}") };
        let mut ask = student.command(&["thread", "ask", &about, "--title", title, "--body", question, "--json"])?;
        files::write(&saved, &ask.args((option != NONE).then_some(option)).run()?)
    })?;
    if reply == NONE {
        return Ok(());
    }
    let asked: Value = serde_json::from_str(&files::read(&saved)?).at(&saved)?;
    let name = format!("{COURSE}/{}", asked["number"]);
    demo.instructor().step(&format!("{username}.reply"), &["thread", "reply", &name, "--body", reply])
}

/// Grades the warm-up, and posts it with the labs. Grades half of the early submissions of hw2, and leaves the rest.
fn grade(staff: &Account<'_>, sample: &Sample, class: &[Classmate]) -> Result {
    let folder = sample.path("term/work/hello");
    let scores = sample.path("term/hello-grades.csv");
    staff.step("hello-grades", &["feedback", "upload", "cs101/hello", &folder, "--scores", &scores])?;
    let present: Vec<_> = class.iter().map(|it| it.username.as_str()).filter(|name| *name != ABSENT).collect();
    for assignment in ["hello", "lab1", "lab2", "lab3"] {
        let post = ["grade", "post", &format!("{COURSE}/{assignment}")];
        // The demo student's warm-up is graded later, so that its grade is unread.
        let own = (assignment != "hello").then_some(STUDENT);
        staff.step(&format!("post-{assignment}"), &[&post[..], own.as_slice(), &present].concat())?;
    }
    let mark = |work: &str, count: usize, marks: &[&str]| {
        class.iter().filter(|it| it.hw2 == work).take(count).try_for_each(|Classmate { username, .. }| {
            staff.step(&format!("{username}.mark"), &[&["grade", "mark", "cs101/hw2", username], marks].concat())
        })
    };
    mark("complete", 3, &["collatz=right", "proof=right", "calendar=right"])?;
    let comment = "collatz=This prints the steps. Print the start too.";
    mark("partial", 2, &["collatz=partly", "proof=partly", "calendar=partly", "--comment", comment])
}

/// Closes the warm-up, and lets students earn back points on it. Gives the instructor an extension, a late-work request
/// and a regrade request to look at.
fn make_requests(demo: &Demo<'_>, sample: &Sample, class: &[Classmate]) -> Result {
    let staff = demo.instructor();
    let now = format!("{:.0}", Timestamp::now());
    staff.step(
        "extension",
        &["extend", "set", "cs101/quiz1", "--student", ABSENT, "--due", "+12d", "--reason", "was ill"],
    )?;
    // Students can only earn back points once the grace period after the due date has passed.
    let due = format!("{:.0}", Timestamp::now() - Duration::from_secs(61));
    staff.step("close", &["assignment", "update", "cs101/hello", "--due", &due, "--lock", &now])?;
    staff.step("earn-back", &["late", "set", "cs101/hello", "--earn-back", "80%"])?;
    let absent = demo.classmate(ABSENT);
    absent.once("late-work", || {
        let file = sample.path("term/work/hello/right/hello.py");
        match absent.command(&["submit", "cs101/hello", &file, "--comment", "I was ill last week.", "--json"])?.run() {
            // A late-work request isn't a submission, so `submit` reports a failure.
            Err(Error::Program { .. }) => Ok(()),
            other => other.map(drop),
        }
    })?;
    let body = "The task does not mention names with a space, and my output matches the example.";
    class.iter().find(|it| it.hello == "blanks").map_or(Ok(()), |Classmate { username, .. }| {
        demo.classmate(username)
            .step(&format!("{username}.regrade"), &["regrade", "request", "cs101/hello", "--body", body])
    })
}
