//! Measures office hours in a large course: how soon a student learns of their turn, and who else hears of it.
//!
//! Every student has a connection and a watch. Those who wait read their ticket like the student app: at once if it
//! changed, and within a few seconds if only its position did. No screen is drawn.

use std::time::{Duration, Instant};

use clap::Args;
use lectern_client::{Client, EventStream, Link, Secret, WatchItem, v1};
use lectern_proto::v1::{EventKind, TicketState};
use lectern_tests::{Class, Cluster};
use serde_json::json;
use tokio::runtime::Runtime;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until, timeout};

use crate::caller::{ASSIGNMENT, COURSE};
use crate::release::{Release, client};
use crate::report::{columns, format_number};
use crate::seeder::{Person, Seeder, actor};
use crate::stats::Stats;
use crate::system::NODES;
use crate::{BenchResult, machine, print_line};

const TARGET_MS: f64 = 1_000.0;
const HOUR_MS: i64 = 60 * 60 * 1000;
/// The pause between turns. It is short, so that a turn competes with the reads that the previous one caused.
const TURN_PAUSE: Duration = Duration::from_secs(2);
const PATIENCE: Duration = Duration::from_mins(1);

/// Measure how soon a student in the help queue learns of their turn.
#[derive(Args)]
pub struct Queue {
    /// The students in the course, all with an open watch.
    #[arg(long, default_value_t = 2_000)]
    students: usize,
    /// How many of them join the queue, all at once.
    #[arg(long, default_value_t = 200)]
    waiting: usize,
    /// How many students are taken, one after the other.
    #[arg(long, default_value_t = 20)]
    turns: usize,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

#[derive(Default)]
struct Results {
    joins: Stats,
    /// From the staff's call until the student has read that their ticket is taken.
    turns: Stats,
    events_to_waiting: usize,
    events_to_others: usize,
}

impl Queue {
    /// Runs the benchmark and prints the results. Returns false if a student who didn't wait got an event.
    pub fn run(&self, runtime: &Runtime) -> BenchResult<bool> {
        if self.turns == 0 || self.turns > self.waiting || self.waiting > self.students {
            return Err("--turns must be from 1 to --waiting, and --waiting at most --students".into());
        }
        machine::allow_open_files(u64::try_from(self.students)? + 1_024)?;

        let release = Release::list(None)?.remove(0);
        let mut class = Class::with_cluster(release.cluster(false));
        class.assignment(ASSIGNMENT, &[]);
        let admin = actor(&Secret::new(class.admin.token("bench")))?;
        let staff_token = Secret::new(class.instructor.token("bench"));

        let mut seeder = Seeder::open(&mut class.cluster)?;
        let students = seeder.add_students(&admin, &[COURSE.into()], "student", self.students)?;
        seeder.close(&class.cluster)?;
        class.cluster.start_all();
        class.cluster.await_caught_up();

        let results = runtime.block_on(self.play(&class.cluster, &staff_token, &students))?;
        self.print(&results);
        Ok(results.events_to_others == 0)
    }

    async fn play(&self, cluster: &Cluster, staff_token: &Secret, students: &[Person]) -> BenchResult<Results> {
        let staff = client(&cluster.endpoint(1), staff_token)?;
        let closes_at_ms = read_queue(&staff).await?.now_ms + HOUR_MS;
        staff.call(v1::OpenHelpQueueRequest { course: COURSE.into(), place: "Lab".into(), closes_at_ms }).await?;

        let (turn_sender, mut turns) = mpsc::unbounded_channel();
        let mut apps = Vec::new();
        let mut clients = Vec::new();
        for (number, (node, student)) in (1..=NODES).cycle().zip(students).enumerate() {
            let client = client(&cluster.endpoint(node), &student.token)?;
            let events = watch(&client).await?;
            apps.push(tokio::spawn(follow(client.clone(), events, number, turn_sender.clone())));
            clients.push(client);
        }

        let mut results = Results { joins: join_at_once(&clients[..self.waiting]).await?, ..Results::default() };
        for _ in 0..self.turns {
            sleep(TURN_PAUSE).await;
            let began = Instant::now();
            let next = v1::TakeTicketsRequest { course: COURSE.into(), finish_current: true, ..Default::default() };
            let taken = staff.call(next).await?.tickets.pop().ok_or("nobody was waiting")?;
            let (number, seen_at) = timeout(PATIENCE, turns.recv()).await?.ok_or("the students are gone")?;
            if number != taken.number {
                return Err("another student than the taken one saw their turn".into());
            }
            results.turns.record_latency(seen_at - began);
        }

        // Events arrive in order, so a student who gets this announcement has got all earlier ones.
        let (title, body) = ("The end".into(), "Goodbye.".into());
        staff.call(v1::CreateAnnouncementRequest { course: COURSE.into(), title, body, ..Default::default() }).await?;
        for (number, app) in apps.into_iter().enumerate() {
            let events = timeout(PATIENCE, app).await???;
            if number < self.waiting {
                results.events_to_waiting += events;
            } else {
                results.events_to_others += events;
            }
        }
        Ok(results)
    }

    fn print(&self, results: &Results) {
        let median_ms = results.turns.percentile_ms(50.0);
        let slowest_ms = results.turns.percentile_ms(100.0);
        let slowest_join_ms = results.joins.percentile_ms(100.0);
        let is_met = slowest_ms.is_some_and(|ms| ms < TARGET_MS) && results.events_to_others == 0;

        print_line(&columns(&[vec![
            ("students in the course", self.students.to_string()),
            ("joining at once", self.waiting.to_string()),
            ("the slowest join, in ms", format_number(slowest_join_ms)),
            ("turns", self.turns.to_string()),
            ("until the student knows, median, in ms", format_number(median_ms)),
            ("the slowest turn, in ms", format_number(slowest_ms)),
            ("events to those who joined", results.events_to_waiting.to_string()),
            ("events to the others", results.events_to_others.to_string()),
            ("every turn within a second, and no such event", if is_met { "met" } else { "missed" }.to_owned()),
        ]]));
        if self.json {
            let figures = json!({
                "slowest_join_ms": slowest_join_ms,
                "median_turn_ms": median_ms,
                "slowest_turn_ms": slowest_ms,
                "events_to_waiting": results.events_to_waiting,
                "events_to_others": results.events_to_others,
                "met": is_met,
            });
            print_line(&json!({ "queue": figures }).to_string());
        }
    }
}

async fn read_queue(client: &Client) -> BenchResult<v1::GetHelpQueueResponse> {
    Ok(client.call(v1::GetHelpQueueRequest { course: COURSE.into() }).await?)
}

async fn watch(client: &Client) -> BenchResult<EventStream> {
    let mut link = client.link();
    let events = client.watch(0, Vec::new());
    timeout(PATIENCE, link.wait_for(|link| matches!(link, Link::Up { .. }))).await??;
    Ok(events)
}

async fn join_at_once(students: &[Client]) -> BenchResult<Stats> {
    let mut calls = JoinSet::new();
    for student in students {
        let student = student.clone();
        let request = v1::JoinHelpQueueRequest {
            course: COURSE.into(),
            assignment: ASSIGNMENT.into(),
            question: "Why are my days wrong?".into(),
            ..Default::default()
        };
        let began = Instant::now();
        calls.spawn(async move { student.call(request).await.map(|_| began.elapsed()) });
    }

    let mut stats = Stats::default();
    for took in calls.join_all().await {
        stats.record_latency(took?);
    }
    Ok(stats)
}

/// Plays one student until an announcement arrives, and returns how many events came before it. Sends their ticket's
/// number to `turns` when they first see it taken.
async fn follow(
    client: Client,
    mut events: EventStream,
    student: usize,
    turns: mpsc::UnboundedSender<(u64, Instant)>,
) -> BenchResult<usize> {
    // The student app spreads its reads from 0.5 to 3.5 seconds after an event that many get.
    let delay = Duration::from_millis(500 + u64::try_from(student * 617 % 3_000)?);
    let mut read_at = None;
    let mut turns = Some(turns);
    let mut count = 0;
    loop {
        tokio::select! {
            item = events.next() => {
                let WatchItem::Event(event) = item.ok_or("a watch ended")?? else {
                    return Err("a watch lost events".into());
                };
                if event.kind() == EventKind::Announcement {
                    return Ok(count);
                }

                count += 1;
                if event.kind() == EventKind::HelpPosition {
                    read_at.get_or_insert(Instant::now() + delay);
                }
                if event.kind() != EventKind::HelpQueue {
                    continue;
                }
            }
            () = sleep_until(read_at.unwrap_or_else(Instant::now).into()), if read_at.is_some() => read_at = None,
        }

        let tickets = read_queue(&client).await?.tickets;
        if let Some(ticket) = tickets.first().filter(|ticket| ticket.state() == TicketState::Taken)
            && let Some(turns) = turns.take()
        {
            turns.send((ticket.number, Instant::now()))?;
        }
    }
}
