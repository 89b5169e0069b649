//! Simulates graders who keep listing and opening ungraded submissions during the storm.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use lectern_client::{Call, Client, v1};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;

use crate::BenchResult;
use crate::caller::{ASSIGNMENT, COURSE};
use crate::stats::{CallFailure, Stats};

const GRADERS: usize = 4;
/// How long a grader waits before listing the submissions again.
const READ_INTERVAL: Duration = Duration::from_millis(100);
const PAGE_SIZE: u32 = 20;

pub struct Graders {
    stop: Arc<AtomicBool>,
    tasks: JoinSet<Stats>,
}

impl Graders {
    /// Spawns the grader tasks.
    pub fn start(runtime: &Runtime, instructor: &Client) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let mut tasks = JoinSet::new();
        for _ in 0..GRADERS {
            tasks.spawn_on(read_until_stopped(instructor.clone(), stop.clone()), runtime.handle());
        }
        Self { stop, tasks }
    }

    /// Stops the graders and returns their combined read latencies.
    pub async fn finish(mut self) -> BenchResult<Stats> {
        self.stop.store(true, Ordering::Relaxed);
        let mut all = Stats::default();
        while let Some(figures) = self.tasks.join_next().await {
            all.merge(&figures?);
        }
        Ok(all)
    }
}

async fn read_until_stopped(client: Client, stop: Arc<AtomicBool>) -> Stats {
    let mut figures = Stats::default();
    while !stop.load(Ordering::Relaxed) {
        let (course, assignment) = (COURSE.to_owned(), ASSIGNMENT.to_owned());
        let waiting = v1::ListSubmissionsRequest {
            course: course.clone(),
            assignment: assignment.clone(),
            needs_grading: true,
            page_size: PAGE_SIZE,
            ..Default::default()
        };
        let listed = timed_call(&client, waiting, &mut figures).await.unwrap_or_default();
        if let Some(user) = listed.submissions.last().and_then(|it| Some(it.submitter.as_ref()?.username.clone())) {
            timed_call(&client, v1::GetSubmissionRequest { course, assignment, user, attempt: 0 }, &mut figures).await;
        }
        tokio::time::sleep(READ_INTERVAL).await;
    }
    figures
}

async fn timed_call<Q: Call>(client: &Client, request: Q, figures: &mut Stats) -> Option<Q::Response> {
    let began = Instant::now();
    match client.call(request).await {
        Ok(answer) => {
            figures.record_latency(began.elapsed());
            Some(answer)
        }
        Err(error) => {
            figures.record_failure(CallFailure::Error(error.to_string()));
            None
        }
    }
}
