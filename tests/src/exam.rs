//! The exam drill. A class sits a programming exam with the real student app, while first the leader is killed, and
//! then the quorum is lost. Afterwards, nobody may have lost time or work.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use serde::Serialize;
use serde_json::Value;

use crate::wait;
use crate::{Class, Person};

/// The exam's access code.
pub const CODE: &str = "barn-owl";
/// The most students whose commands run at the same time.
const CONCURRENCY: usize = 25;
/// Each student submits during the failover, during the outage, and after it.
const ROUNDS: usize = 3;
const LIMIT_MS: i64 = 3_600_000;

/// The result of a drill.
#[derive(Debug, Serialize)]
pub struct Report {
    students: usize,
    /// The submissions that the cluster acknowledged at once.
    acknowledged: usize,
    /// The submissions that waited in an outbox.
    queued: usize,
    /// How long two of the three nodes were dead.
    no_quorum_ms: i64,
    /// The least and the most time that a clock gained.
    gained_ms: [i64; 2],
    /// Each student's loss of time or work.
    pub faults: Vec<String>,
}

impl Class {
    /// Creates the exam `cs101/SLUG`, with the starter file `main.py`. It is open for a day.
    pub fn exam(&self, slug: &str, limit: &str) {
        self.instructor.write(&format!("{slug}/main.py"), "# starter");
        let content = format!("--title Midterm --points 10 --description 'Count the zebras.' --starter {slug}");
        let rules = format!("--time-limit {limit} --closes +1d --access-code {CODE} --exam");
        self.instructor.run_line(&format!("assignment create cs101/{slug} {content} {rules}")).ok();
    }
}

/// Returns the time from a clock's start to its end.
pub fn length_ms(clock: &Value) -> i64 {
    let ms = |field: &str| {
        let time: jiff::Timestamp = clock[field].as_str().expect("the clock has started").parse().expect("a time");
        time.as_millisecond()
    };
    ms("ends_at") - ms("started_at")
}

/// Runs the drill on a new cluster of three nodes. The quorum is lost for at least `outage`.
pub fn drill(count: usize, outage: Duration) -> Report {
    let mut class = Class::with_nodes(3);
    class.exam("midterm", "1h");
    eprintln!("Enrolling {count} students, who then start the exam.");
    let students: Vec<Person> = (0..count).map(|number| class.another_student(&format!("student{number}"))).collect();
    let began = Instant::now();
    for_all(&students, |_, student| student.run_line(&format!("start cs101/midterm --code {CODE} --yes")).ok());

    eprintln!("They submit, and the leader is killed.");
    let first = submit_all(&students, 0, || {
        class.cluster.kill_leader();
    });

    eprintln!("They submit again, and the next leader is killed. There is no quorum.");
    let mut lost_at = Instant::now();
    let second = submit_all(&students, 1, || {
        class.cluster.kill_leader();
        lost_at = Instant::now();
    });
    thread::sleep(outage.saturating_sub(lost_at.elapsed()));
    let no_quorum_ms = millis(lost_at.elapsed());

    eprintln!("The nodes return, and they submit a third time.");
    class.cluster.start_all();
    let rounds = [first, second, submit_all(&students, 2, || {})];

    let results = for_all(&students, |number, student| {
        student.run_line("outbox send").ok();
        let resumed = student.run_line("start cs101/midterm --dir elsewhere").json();
        let gained_ms = length_ms(&resumed["clock"]) - LIMIT_MS;

        let mut faults = work_faults(number, student, rounds.each_ref().map(|round| round[number].as_ref()));
        if !(no_quorum_ms..=millis(began.elapsed())).contains(&gained_ms) {
            faults.push(format!("student{number} gained {gained_ms} ms for an outage of {no_quorum_ms} ms"));
        }
        (gained_ms, faults)
    });
    class.cluster.assert_none_stopped();

    let acknowledged = rounds.iter().flatten().flatten().count();
    let gains = || results.iter().map(|(gained_ms, _)| *gained_ms);
    Report {
        students: count,
        acknowledged,
        queued: ROUNDS * count - acknowledged,
        no_quorum_ms,
        gained_ms: [gains().min().unwrap_or(0), gains().max().unwrap_or(0)],
        faults: results.iter().flat_map(|(_, faults)| faults.clone()).collect(),
    }
}

fn work(number: usize, round: usize) -> String {
    format!("print('student {number}, round {round}')\n")
}

/// Lets everybody submit, and calls `fault` once a third of them have begun. Returns each acknowledged submission, and
/// `None` for a queued one.
fn submit_all(students: &[Person], round: usize, fault: impl FnOnce()) -> Vec<Option<Value>> {
    let begun = AtomicUsize::new(0);
    let submit = |number: usize, student: &Person| {
        let student = student.inside("midterm");
        student.write("main.py", work(number, round));
        begun.fetch_add(1, Ordering::Relaxed);

        let ran = student.run_line("submit --timeout 10s");
        if ran.code == 0 {
            return Some(ran.json()["submission"].take());
        }
        ran.refused(5, "QUEUED");
        None
    };

    thread::scope(|scope| {
        let submitting = scope.spawn(|| for_all(students, submit));
        wait::until_true("a third of the class", || 3 * begun.load(Ordering::Relaxed) >= students.len());
        fault();
        submitting.join().expect("every submission is acknowledged or queued")
    })
}

/// Checks that each round's work is stored once, in order, on time and as it was acknowledged.
fn work_faults(number: usize, student: &Person, acknowledged: [Option<&Value>; ROUNDS]) -> Vec<String> {
    let list = student.run_line("submission list cs101/midterm").json();
    let stored = list["attempts"].as_array().expect("a list of attempts");
    if stored.len() != ROUNDS {
        return vec![format!("student{number} has {} submissions instead of {ROUNDS}", stored.len())];
    }

    let mut faults = Vec::new();
    for (round, (stored, acknowledged)) in stored.iter().zip(acknowledged).enumerate() {
        let digest = blake3::hash(work(number, round).as_bytes()).to_hex();
        let is_intact = stored["files"][0]["digest"] == digest.as_str() && stored["late"] == false;
        if !is_intact || acknowledged.is_some_and(|it| it["submitted_at"] != stored["submitted_at"]) {
            faults.push(format!("student{number} has the wrong submission for round {round}: {stored}"));
        }
    }
    if student.read("elsewhere/main.py") != work(number, ROUNDS - 1) {
        faults.push(format!("student{number} didn't get their last submission back"));
    }
    faults
}

/// Runs `step` for every student, several at a time. Returns the results in the students' order.
fn for_all<T: Send>(students: &[Person], step: impl Fn(usize, &Person) -> T + Sync) -> Vec<T> {
    let numbered: Vec<_> = students.iter().enumerate().collect();
    let step = &step;
    thread::scope(|scope| {
        let mut workers = Vec::new();
        for share in numbered.chunks(students.len().div_ceil(CONCURRENCY)) {
            workers.push(
                scope.spawn(move || share.iter().map(|&(number, student)| step(number, student)).collect::<Vec<T>>()),
            );
        }
        workers.into_iter().flat_map(|worker| worker.join().expect("no command fails")).collect()
    })
}

fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}
