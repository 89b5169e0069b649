//! Mutation tests. Each known bug is switched on in turn, and a golden script or the simulator must catch it.
//!
//! Each bug runs only against the test that must catch it. With `UPDATE_DOCS=1`, each bug runs against all scripts and
//! the simulator, and the resulting table is written to the `README.md` beside this file.

#[path = "golden/cluster.rs"]
mod cluster;
#[path = "../lab/mod.rs"]
mod lab;
#[path = "golden/script.rs"]
mod script;

use std::{
    env,
    fmt::Write as _,
    fs,
    panic::{self, AssertUnwindSafe, catch_unwind},
    path::{Path, PathBuf},
    sync::Mutex,
    thread,
};

use lab::{cores, run_seed};
use lectern_raft::mutation::{Mutation, choose};
use lectern_raft_sim::{GrayFailure, Options};

/// The number of seeds to simulate per mutation. If none of them fails, the simulator has missed the mutation.
const SEEDS: u64 = 40;
/// The maximum length of a violation's description in the table, in characters.
const MAX_DESCRIPTION_CHARS: usize = 110;

const SCRIPTS_PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/scripts");
const README_PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/README.md");
/// The markers before and after the generated table in the README.
const TABLE_MARKERS: (&str, &str) = ("<!-- mutations: begin -->\n", "<!-- mutations: end -->");

/// Maps each mutation to the script that must catch it. The simulator must catch any mutation not listed here.
///
/// A failure in any other script doesn't count. The goal is to prove that each bug is caught by the script that was
/// written for it.
const EXPECTED_SCRIPTS: &[(&str, &str)] = &[
    ("convert-alone", "conversion_abandoned"),
    ("members-busy", "membership_joint_leader_dies"),
    ("members-leader", "membership_drain_without_a_spare"),
    ("members-number", "membership_wiped_node"),
    ("members-safe", "membership_never_without_a_majority"),
    ("trap-01", "trap_01_auto_leave"),
    ("trap-02", "trap_02_joiner"),
    ("trap-03", "trap_03_leader_removed"),
    ("trap-04", "trap_04_refused_configuration"),
    ("trap-05", "trap_05_applied_and_commit"),
    ("trap-06", "trap_06_wiped_node"),
    ("trap-06-early", "trap_06_believed_too_early"),
    ("trap-06-unmet", "trap_06_founders_meet"),
    ("trap-07", "trap_07_a_lost_vote_was_never_given"),
    ("trap-08", "trap_08_conflict"),
    ("trap-11", "trap_11_read_without_leader"),
    ("trap-12", "trap_12_late_answer"),
    ("trap-13", "trap_13_no_lease"),
    ("trap-14", "trap_14_lost_entries"),
    ("trap-14-lost", "trap_14_lost_entries"),
    ("trap-15", "trap_15_proposals_at_followers"),
    ("trap-16", "trap_16_lost_snapshot"),
    ("trap-17", "snapshot_switched_alone"),
    ("trap-19", "trap_19_joint_nobody_leaves"),
    ("trap-20", "trap_20_removed_node"),
    ("trap-27", "trap_27_lost_tail"),
];

/// The tests that caught a mutation.
#[derive(Debug)]
struct MutationResult {
    mutation: Mutation,
    scripts: Vec<String>,
    /// The number of seeds run until the simulator found a violation, and the violation's description.
    simulator: Option<(u64, String)>,
}

#[test]
fn every_mutation_is_caught() {
    let scripts = scripts();
    assert_eq!(failing_scripts(&scripts), Vec::<String>::new(), "without a mistake every script plays as written");
    let update_docs = env::var_os("UPDATE_DOCS").is_some();
    let remaining = Mutex::new(Mutation::ALL.iter().copied());
    let results = Mutex::new(Vec::new());
    panic::set_hook(Box::new(|_| {}));
    thread::scope(|scope| {
        for _ in 0..cores() {
            scope.spawn(|| {
                while let Some(mutation) = { remaining.lock().expect("no thread panics").next() } {
                    let result = match expected_script(mutation.code()) {
                        _ if update_docs => run_mutation(mutation, &scripts, SEEDS),
                        Some(script) => run_mutation(mutation, &[Path::new(SCRIPTS_PATH).join(script)], 0),
                        None => run_mutation(mutation, &[], SEEDS),
                    };
                    results.lock().expect("no thread panics").push(result);
                }
            });
        }
    });
    drop(panic::take_hook());
    let mut results = results.into_inner().expect("no thread panics");
    results.sort_by_key(|result| result.mutation.code());
    let table = render_table(&results);
    eprintln!("{table}");
    if update_docs {
        write_docs(&table);
    }
    let missed: Vec<&str> =
        results.iter().filter(|result| result.is_missed()).map(|result| result.mutation.code()).collect();
    assert!(missed.is_empty(), "what is named after them did not catch {missed:?}\n{table}");
}

impl MutationResult {
    fn is_missed(&self) -> bool {
        match expected_script(self.mutation.code()) {
            Some(script) => !self.scripts.iter().any(|failed| failed == script),
            None => self.simulator.is_none(),
        }
    }
}

/// Enables `mutation` on this thread, runs `scripts` and up to `seeds` simulations, and returns which of them caught it.
fn run_mutation(mutation: Mutation, scripts: &[PathBuf], seeds: u64) -> MutationResult {
    choose(Some(mutation));
    let failed = failing_scripts(scripts);
    // Few random runs meet the fault that shows a stalled leader.
    let gray_failure = (mutation == Mutation::StalledLeaderStays).then_some(GrayFailure::LeaderLink);
    let always_upgrades = mutation.code().starts_with("convert");
    let options = Options { gray_failure, always_upgrades, ..Options::default() };
    let violated = (0..seeds).find_map(|seed| Some((seed + 1, run_seed(seed, &options).err()?.message)));
    choose(None);
    MutationResult { mutation, scripts: failed, simulator: violated }
}

fn scripts() -> Vec<PathBuf> {
    let mut paths: Vec<_> = fs::read_dir(SCRIPTS_PATH).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths
}

/// Returns the names of the scripts that fail.
fn failing_scripts(scripts: &[PathBuf]) -> Vec<String> {
    let name = |path: &&PathBuf| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    scripts.iter().filter(|path| !script_passes(path)).map(|path| name(&path)).collect()
}

fn script_passes(path: &Path) -> bool {
    let expected = fs::read_to_string(path).unwrap();
    let actual =
        catch_unwind(AssertUnwindSafe(|| goldenscript::generate(&mut script::Script::default(), &expected).ok()));
    actual.ok().flatten().is_some_and(|actual| actual == expected)
}

fn render_table(results: &[MutationResult]) -> String {
    let mut table =
        "| trap | mistake | golden scripts | simulator: seeds, and what it said |\n|---|---|---|---|\n".to_owned();
    for MutationResult { mutation, scripts, simulator } in results {
        let scripts = match scripts.as_slice() {
            [] => "–".to_owned(),
            [first] => format!("`{first}`"),
            [first, others @ ..] => {
                format!("`{}` and {} more", expected_script(mutation.code()).unwrap_or(first), others.len())
            }
        };
        let simulator = simulator
            .as_ref()
            .map_or("–".to_owned(), |(seeds, description)| format!("{seeds}: {}", shorten(description)));
        let (code, description) = (mutation.code(), mutation.what());
        let _ = writeln!(table, "| {code} | {description} | {scripts} | {simulator} |");
    }
    table
}

/// Returns the script that must catch the mutation `code`, or `None` if the simulator must catch it.
fn expected_script(code: &str) -> Option<&'static str> {
    EXPECTED_SCRIPTS.iter().find(|(mutation, _)| *mutation == code).map(|(_, script)| *script)
}

fn shorten(description: &str) -> String {
    let line: String = description.lines().next().unwrap_or_default().replace('|', "/");
    if line.chars().count() <= MAX_DESCRIPTION_CHARS {
        line
    } else {
        line.chars().take(MAX_DESCRIPTION_CHARS).chain(['…']).collect()
    }
}

fn write_docs(table: &str) {
    let page = fs::read_to_string(README_PATH).expect("the README is readable");
    let (before, rest) = page.split_once(TABLE_MARKERS.0).expect("the README has the table's start marker");
    let (_, after) = rest.split_once(TABLE_MARKERS.1).expect("the README has the table's end marker");
    fs::write(README_PATH, format!("{before}{}{table}{}{after}", TABLE_MARKERS.0, TABLE_MARKERS.1))
        .expect("the page can be written");
}
