//! Measures the real programs as they upload many small files, and a course to a distant server.

use std::time::{Duration, Instant};

use lectern_tests::Class;
use tokio::runtime::Runtime;

use super::Figure;
use super::distant::Distance;
use crate::BenchResult;
use crate::folder::write_course;
use crate::history::prose;
use crate::release::Release;
use crate::system::NODES;

const FILES: usize = 300;
const FILE_BYTES: usize = 1_024;
const ROUND_TRIP: Duration = Duration::from_millis(50);

/// Submits a folder twice, and applies a course for the first time.
pub fn measure(runtime: &Runtime, release: &Release) -> BenchResult<Vec<Figure>> {
    let mut cluster = release.cluster(false);
    let distance = Distance::default();
    let mut proxies = Vec::new();
    for node in 1..=NODES {
        // Nodes must advertise their proxies. Otherwise programs would find the leader's own address.
        let proxy = runtime.block_on(distance.proxy(cluster.address(node)))?;
        cluster.node_config.push((node, format!("client_advertise = \"{proxy}\"\n")));
        proxies.push(proxy);
    }
    let class = Class::with_cluster(cluster);
    class.assignment("project", &[]);
    let student = class.student.via(&proxies.join(","));
    let instructor = class.admin.via(&proxies.join(","));

    let write = |number: usize, version: u32| {
        class.file(&format!("project/part{number}.py"), format!("# {number}.{version} {}", prose(FILE_BYTES)))
    };
    (0..FILES).for_each(|number| drop(write(number, 1)));
    let submit = || {
        let (entries, bytes) = (commit_index(&class), distance.bytes_sent());
        student.run(&["submit", "cs101/project", &class.cluster.path("project").display().to_string()]).ok();
        (commit_index(&class) - entries, distance.bytes_sent() - bytes)
    };
    let (first_entries, first_bytes) = submit();
    if first_bytes < (FILES * FILE_BYTES) as u64 {
        return Err("the program went around the proxies".into());
    }
    write(0, 2);
    let (again_entries, again_bytes) = submit();

    write_course(&class, 12, 40);
    distance.set_round_trip(ROUND_TRIP);
    let began = Instant::now();
    instructor.run(&["course", "apply", &class.cluster.path("large").display().to_string(), "--yes"]).ok();
    let apply = began.elapsed();

    let count = |name, label, count| u32::try_from(count).map(|count| Figure { name, label, value: count.into() });
    Ok(vec![
        count("entries", "Raft entries for 300 small files", first_entries)?,
        count("sent_kb", "KB sent for them", first_bytes / 1_000)?,
        count("entries_again", "Raft entries after changing one of them", again_entries)?,
        count("sent_kb_again", "KB sent for that", again_bytes / 1_000)?,
        Figure { name: "apply_seconds", label: "seconds of a first course apply at 50 ms", value: apply.as_secs_f64() },
    ])
}

fn commit_index(class: &Class) -> u64 {
    (1..=NODES).map(|node| class.cluster.metric_sum(node, "lectern_raft_commit_index")).max().unwrap_or_default()
}
