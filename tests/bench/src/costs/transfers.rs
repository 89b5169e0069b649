//! Measures the real programs as they upload many small files, and a course to a distant server.

use std::time::{Duration, Instant};

use lectern_tests::Class;
use serde_json::json;
use tokio::runtime::Runtime;

use super::Figure;
use super::distant::Distance;
use crate::BenchResult;
use crate::history::prose;
use crate::release::Release;
use crate::system::NODES;

const FILES: usize = 300;
const FILE_BYTES: usize = 1_024;
const ROUND_TRIP: Duration = Duration::from_millis(50);
const ASSIGNMENTS: usize = 12;
const PAGES: usize = 40;
const PAGES_PER_MODULE: usize = 10;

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

    write_course(&class);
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

/// Writes the folder of the course `large` into the cluster's temporary directory.
fn write_course(class: &Class) {
    let mut settings = vec!["format = 2\nslug = 'large'\ntitle = 'Large'\ntime_zone = 'Europe/Berlin'".to_owned()];
    let pages: Vec<String> = (0..PAGES).map(|number| format!("page-{number}")).collect();
    for (number, keys) in pages.chunks(PAGES_PER_MODULE).enumerate() {
        settings.push(format!("[[module]]\nkey = 'week-{number}'\nmaterials = {keys:?}"));
    }
    class.file("large/course.toml", settings.join("\n"));
    for key in &pages {
        let text = format!("A sentence of {key} about loops and their invariants.\n\n").repeat(180);
        class.file(&format!("large/materials/{key}.md"), format!("# {key}\n\n{text}"));
    }
    for number in 0..ASSIGNMENTS {
        let write = |name: &str, text: &str| class.file(&format!("large/assignments/hw{number}/{name}"), text);
        let test = json!({"name": "prints", "run": "python3 main.py", "output": number.to_string(), "comparison": "exact", "points": 10});
        write(
            "task.md",
            &format!("+++\ntitle = 'Homework {number}'\ndue_in_days = {}\n+++\nPrint {number}.\n", number + 1),
        );
        write("rubric.toml", "[[criterion]]\ntitle = 'Right'\npoints = '10'\n");
        write("starter/main.py", &format!("# Homework {number}\n"));
        write("tests/autograding.json", &json!({ "tests": [test] }).to_string());
    }
}
