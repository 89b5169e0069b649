//! Measures `course plan` on a large course folder that already matches the server.

use std::time::Instant;

use clap::Args;
use lectern_tests::{Class, Cluster};
use serde_json::json;

use crate::report::rounded;
use crate::system::NODES;
use crate::{BenchResult, print_line};

const TURNS: usize = 5;
const TARGET_SECONDS: f64 = 2.0;
const PAGES_PER_MODULE: usize = 10;

/// Apply a large course folder, and time a plan that finds no changes.
#[derive(Args)]
pub struct Folder {
    /// Number of assignments. Each has a starter file, tests and a rubric.
    #[arg(long, default_value_t = 100)]
    assignments: usize,
    /// Number of pages. Each has about 10 KiB.
    #[arg(long, default_value_t = 200)]
    pages: usize,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

impl Folder {
    /// Runs the benchmark and prints the results.
    pub fn run(&self) -> BenchResult<()> {
        let class = Class::with_cluster(Cluster::bootstrap(NODES));
        write_course(&class, self.assignments, self.pages);
        let dir = class.cluster.path("large").display().to_string();
        let started = Instant::now();
        class.admin.run(&["course", "apply", &dir, "--yes"]).ok();
        let apply_seconds = started.elapsed().as_secs_f64();

        // Detect needless uploads by comparing the listings. Uploading a file again gives it a new id, but doesn't
        // change the number of bytes stored.
        let stored = || ["material", "assignment"].map(|kind| class.admin.run(&[kind, "list", "large"]).json());
        let before = stored();
        let mut seconds = Vec::new();
        for _ in 0..TURNS {
            let started = Instant::now();
            let plan = class.admin.run(&["course", "plan", &dir]).json();
            seconds.push(started.elapsed().as_secs_f64());
            if ["changes", "changed_on_server", "conflicts"].iter().any(|list| plan[*list] != json!([])) {
                return Err(format!("the plan is not empty: {plan}").into());
            }
        }
        class.admin.run(&["course", "apply", &dir, "--yes"]).ok();
        if stored() != before {
            return Err("a run without changes has uploaded files".into());
        }

        seconds.sort_by(f64::total_cmp);
        let (median, slowest) = (seconds[TURNS / 2], seconds[TURNS - 1]);
        let is_met = median < TARGET_SECONDS;
        print_line(&format!(
            "first apply of {} assignments and {} pages: {apply_seconds:.1} s",
            self.assignments, self.pages
        ));
        print_line(&format!(
            "plan without changes: median {median:.2} s, slowest {slowest:.2} s (target: under {TARGET_SECONDS} s, {}); nothing uploaded",
            if is_met { "met" } else { "MISSED" }
        ));
        if self.json {
            let folder = json!({
                "apply_seconds": rounded(apply_seconds), "plan_seconds": rounded(median), "slowest_seconds": rounded(slowest),
                "target": TARGET_SECONDS, "met": is_met,
            });
            print_line(&json!({ "folder": folder }).to_string());
        }
        Ok(())
    }
}

/// Writes the folder of the course `large` into the cluster's temporary directory.
pub fn write_course(class: &Class, assignments: usize, pages: usize) {
    let mut settings = vec!["format = 2\nslug = 'large'\ntitle = 'Large'\ntime_zone = 'Europe/Berlin'".to_owned()];
    let pages: Vec<String> = (0..pages).map(|number| format!("page-{number}")).collect();
    for (number, keys) in pages.chunks(PAGES_PER_MODULE).enumerate() {
        settings.push(format!("[[module]]\nkey = 'week-{number}'\nmaterials = {keys:?}"));
    }
    class.file("large/course.toml", settings.join("\n"));
    for key in &pages {
        let text = format!("A sentence of {key} about loops and their invariants.\n\n").repeat(180);
        class.file(&format!("large/materials/{key}.md"), format!("# {key}\n\n{text}"));
    }
    for number in 0..assignments {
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
