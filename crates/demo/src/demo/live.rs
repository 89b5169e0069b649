//! Has the class submit while a visitor watches, and kills the leader meanwhile.

use std::fs::File;
use std::io;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use super::{Demo, SUBMITTING_STUDENTS};
use crate::cluster::Cluster;
use crate::error::{Result, fail};
use crate::load::Load;
use crate::output::{print, say};
use crate::wait;

/// How long the killed leader stays down.
const DOWN: Duration = Duration::from_secs(10);

/// Kills the running demo's leader while the class submits.
pub fn failover(cluster: &Cluster) -> Result {
    /// About three seconds of submissions, so that the dashboard shows their rate before and after.
    const LEAD_IN: usize = 80;
    if !cluster.is_running() {
        let start = cluster.installation.hint("demo", "", &cluster.dir);
        return fail(format!("the demo is not running; start it with {start}"));
    }
    let load = match Demo::new(cluster)?.start_load() {
        Ok(load) => load,
        // The user may have changed the accounts while trying the demo.
        Err(error) => {
            say(format!("note: the class can't submit: {error}"));
            return cluster.failover(DOWN).map(drop);
        }
    };
    say(format!("{SUBMITTING_STUDENTS} students keep submitting."));
    load.await_more(LEAD_IN)?;
    cluster.failover(DOWN)?;
    load.await_more(LEAD_IN)?;
    let outcome = load.finish()?;
    say(&outcome);
    outcome.check()
}

/// Like [`failover`], for the key in an app. If the app ends, the leader restarts at once.
pub fn kill_leader(cluster: &Cluster) -> Result {
    const LEAD_IN: Duration = Duration::from_secs(3);

    let _lock = await_lock(cluster)?;
    cluster.require_all_up()?;
    let show = Show::start(cluster)?;
    show.narrate(LEAD_IN, |left| format!("The class is submitting. Killing the leader in {left} s."))?;
    if show.input.is_finished() {
        return Ok(());
    }

    let leader = cluster.require_local_leader()?;
    wait::catch_interrupts();
    cluster.kill_node(leader)?;
    let outage = show.narrate(DOWN, |left| format!("Killed server {leader}, the leader. It restarts in {left} s."));
    cluster.start_node(leader).and(outage)?;

    show.narrate(LEAD_IN, |_| format!("Server {leader} is back and catching up."))?;
    show.finish()
}

/// Takes the cluster's lock. An earlier key, such as the monitor's key that adds a node, may still hold it.
fn await_lock(cluster: &Cluster) -> Result<File> {
    const TIMEOUT: Duration = Duration::from_secs(30);

    let started = Instant::now();
    loop {
        let lock = cluster.lock();
        if lock.is_ok() || started.elapsed() > TIMEOUT {
            return lock;
        }
        print("Waiting for the previous change to the cluster …");
        wait::pause(Duration::from_millis(500))?;
    }
}

/// Has the class submit until standard input ends, and then checks their work.
pub fn submit(cluster: &Cluster) -> Result {
    /// A forgotten monitor must not fill the disk.
    const LIMIT: Duration = Duration::from_mins(5);

    let show = Show::start(cluster)?;
    show.narrate(LIMIT, |_| format!("{SUBMITTING_STUDENTS} students are submitting."))?;
    show.finish()
}

/// The submitting class, as an app shows it. Each line of output replaces the previous one, and fits 80 columns.
struct Show {
    load: Load,
    /// Ends when the app closes standard input.
    input: JoinHandle<io::Result<u64>>,
}

impl Show {
    fn start(cluster: &Cluster) -> Result<Self> {
        let input = thread::spawn(|| io::copy(&mut io::stdin(), &mut io::sink()));
        Ok(Self { load: Demo::new(cluster)?.start_load()?, input })
    }

    /// Keeps printing `step` and the count of submissions for `duration`. `step` gets the seconds that are left.
    fn narrate(&self, duration: Duration, step: impl Fn(u64) -> String) -> Result {
        let started = Instant::now();
        while !self.input.is_finished() && started.elapsed() < duration {
            let left = duration.as_secs().saturating_sub(started.elapsed().as_secs());
            print(format!("{} Submissions: {}", step(left), self.load.acknowledged()));
            wait::pause(Duration::from_millis(500))?;
        }
        Ok(())
    }

    fn finish(self) -> Result {
        print("Reading every submission back …");
        let outcome = self.load.finish()?;
        print(outcome.summary());
        outcome.check()
    }
}
