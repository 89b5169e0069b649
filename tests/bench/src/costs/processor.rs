//! Compares the nodes' processor time for the same call under different circumstances.

use std::time::Duration;

use lectern_client::{Client, EventStream, Link, Secret, v1};
use lectern_tests::{Class, Cluster};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;

use super::Figure;
use crate::caller::{ASSIGNMENT, COURSE};
use crate::history::{Term, prose};
use crate::release::{Release, client};
use crate::seeder::{Person, Seeder, actor};
use crate::stats::median;
use crate::system::NODES;
use crate::{BenchResult, machine};

const TURNS: usize = 3;
const WATCHERS: usize = 900;
/// The submissions of one turn, each by another student.
const SUBMISSIONS: usize = 200;
/// The pause between submissions. Without it, watchers that fall behind would handle several at once.
const SUBMISSION_PAUSE: Duration = Duration::from_millis(10);
/// The time for the nodes to finish opening or closing the watch streams.
const SETTLING_TIME: Duration = Duration::from_millis(500);
const HOME_READERS: usize = 20;
const HOMES_PER_READER: usize = 75;

/// Measures a submission beside watchers of other courses, and the home late in a term.
pub fn measure(runtime: &Runtime, release: &Release) -> BenchResult<Vec<Figure>> {
    let mut class = Class::with_cluster(release.cluster(false));
    class.assignment(ASSIGNMENT, &[]);
    let admin = actor(&Secret::new(class.admin.token("bench")))?;
    let mut seeder = Seeder::open(&mut class.cluster)?;
    let submitters = seeder.add_students(&admin, &[COURSE.into()], "submitter", SUBMISSIONS)?;
    let early = Term::FIRST_WEEK.write(&mut seeder, &admin, WATCHERS)?;
    let late = Term::WEEK_12.write(&mut seeder, &admin, 2)?;
    seeder.restart(&mut class.cluster)?;
    let cluster = &class.cluster;
    runtime.block_on(async {
        let connect = |student: &Person| client(&cluster.endpoint(1), &student.token);
        let (first_week, all_read, forum_unread) = (connect(&early[0])?, connect(&late[0])?, connect(&late[1])?);
        for student in [&first_week, &all_read] {
            let read_all = v1::MarkReadRequest { everything: true, ..Default::default() };
            while student.call(read_all.clone()).await?.still_unread > 0 {}
        }
        let (mut beside_watchers, mut read, mut unread) = (Vec::new(), Vec::new(), Vec::new());
        for _ in 0..TURNS {
            let alone = cost(cluster, submit(cluster, &submitters)).await?;
            let watchers = watch(cluster, &early).await?;
            beside_watchers.push(cost(cluster, submit(cluster, &submitters)).await? / alone);
            drop(watchers);
            tokio::time::sleep(SETTLING_TIME).await;
            let base = cost(cluster, load_homes(&first_week)).await?;
            read.push(cost(cluster, load_homes(&all_read)).await? / base);
            unread.push(cost(cluster, load_homes(&forum_unread)).await? / base);
        }
        let figure = |name, label, ratios| Figure { name, label, value: median(ratios).unwrap_or(f64::NAN) };
        Ok(vec![
            figure("watchers", "a submission beside 900 watchers of other courses ÷ alone", beside_watchers),
            figure("home", "the home in week 12 ÷ in the first week", read),
            figure("home_unread", "the same, with 2,000 unread threads", unread),
        ])
    })
}

/// Returns the processor seconds that all nodes use during `work`.
async fn cost(cluster: &Cluster, work: impl Future<Output = BenchResult<()>>) -> BenchResult<f64> {
    let used = || (1..=NODES).filter_map(|node| cluster.pid(node)).map(machine::cpu_seconds).sum::<f64>();
    let before = used();
    work.await?;
    Ok(used() - before)
}

async fn submit(cluster: &Cluster, students: &[Person]) -> BenchResult<()> {
    let connection = client(&cluster.endpoint(1), &students[0].token)?;
    for student in students {
        let (course, assignment) = (COURSE.into(), ASSIGNMENT.into());
        let request = v1::SubmitRequest { course, assignment, text: prose(256), ..Default::default() };
        connection.on_behalf_of(student.token.clone()).call(request).await?;
        tokio::time::sleep(SUBMISSION_PAUSE).await;
    }
    Ok(())
}

/// Opens a watch stream for each student, evenly over the nodes.
async fn watch(cluster: &Cluster, students: &[Person]) -> BenchResult<Vec<EventStream>> {
    let mut streams = Vec::new();
    for (node, student) in (1..=NODES).cycle().zip(students) {
        let client = client(&cluster.endpoint(node), &student.token)?;
        let mut link = client.link();
        streams.push(client.watch(0, Vec::new()));
        let opened = link.wait_for(|link| matches!(link, Link::Up { .. }));
        tokio::time::timeout(client.options().call_deadline, opened).await??;
    }
    tokio::time::sleep(SETTLING_TIME).await;
    Ok(streams)
}

async fn load_homes(student: &Client) -> BenchResult<()> {
    let mut readers = JoinSet::new();
    for _ in 0..HOME_READERS {
        let student = student.clone();
        readers.spawn(async move {
            for _ in 0..HOMES_PER_READER {
                student.call(v1::GetHomeRequest {}).await?;
            }
            Ok(())
        });
    }
    readers.join_all().await.into_iter().collect()
}
