//! Counts the events in a run. A counter that stays at zero reveals a case that the test suite never exercised.

use std::collections::BTreeMap;

use lectern_raft::Failpoint;

macro_rules! counters {
    ($($field:ident = $name:literal,)*) => {
        /// Counts how often each kind of event happened in a run.
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        pub struct Counters {
            $(#[doc = concat!("How many ", $name, ".")] pub $field: u64,)*
            /// The number of crashes at each failpoint.
            pub deaths: BTreeMap<&'static str, u64>,
            /// The number of commands that took effect, by kind. Each command is counted once, by the first node to
            /// apply it.
            pub commands: BTreeMap<&'static str, u64>,
        }

        impl Counters {
            /// Adds another run's counters to these.
            pub fn add(&mut self, other: &Self) {
                $(self.$field += other.$field;)*
                for (sums, others) in [(&mut self.deaths, &other.deaths), (&mut self.commands, &other.commands)] {
                    for (name, count) in others {
                        *sums.entry(name).or_default() += count;
                    }
                }
            }

            /// Returns the name and value of every counter.
            #[must_use]
            pub fn table(&self) -> Vec<(String, u64)> {
                let mut table = vec![$(($name.to_owned(), self.$field)),*];
                table.extend(self.deaths.iter().map(|(name, count)| (format!("deaths {name}"), *count)));
                table.extend(self.commands.iter().map(|(name, count)| (format!("commands: {name}"), *count)));
                table
            }
        }
    };
}

counters! {
    runs = "runs",
    runs_of_one = "runs of a single node",
    runs_of_two = "runs of two nodes",
    runs_of_three = "runs of three nodes",
    runs_of_five = "runs of five nodes",
    synchronous_nodes = "synchronous nodes",
    threaded_nodes = "threaded nodes",
    runs_with_churn = "runs whose members come and go",
    steps = "steps",
    faults = "faults",
    elections = "elections",
    pre_votes_refused = "pre-votes refused",
    votes_refused = "votes refused",
    left_out = "recoveries without one node",
    transfers = "transfers of leadership asked for",
    hand_overs = "hand-overs of leadership",
    crashes = "crashes",
    crashes_of_several = "crashes of several nodes at once",
    crashes_of_all = "crashes of all nodes at once",
    failpoints = "deaths at a failpoint",
    restarts = "restarts",
    writes_lost = "writes lost",
    stops = "stops with a sentence",
    starts_refused = "starts refused with a sentence",
    disks_lost = "disks lost",
    disks_rolled_back = "disks restored from older copies",
    hellos_turned_away = "hellos turned away",
    wiped_turned_away = "refusals of wiped nodes",
    requests_granted = "requests of operators granted",
    requests_declined = "requests of operators declined",
    absences = "absences longer than a vote lasts",
    joins = "joins",
    promotions = "promotions",
    swaps = "swaps",
    pairs_promoted = "pairs promoted",
    pairs_dismissed = "pairs dismissed",
    joint_entered = "joint configurations entered",
    joint_left = "joint configurations left",
    returns = "returns of voters",
    removals = "removals",
    removals_told = "removed nodes that were told",
    disconnections = "removed nodes disconnected",
    recoveries = "lost majorities recovered",
    entries_lost = "entries lost with a majority",
    partitions = "partitions",
    one_way_partitions = "one-way partitions",
    connections_broken = "connections broken",
    storms = "changes of the weather",
    dropped = "messages dropped",
    duplicated = "messages duplicated",
    overtaken = "messages overtaken by a later connection's",
    pauses = "pauses",
    long_pauses = "long pauses",
    slow_disks = "slow disks",
    gray_failures = "gray failures",
    little_room = "disks with little room",
    disk_hand_overs = "hand-overs by leaders with such disks",
    full_disks = "full disks",
    write_errors = "write errors",
    sync_errors = "fsync errors",
    read_errors = "read errors",
    rotten_records = "rotten records",
    clock_faults = "clock faults",
    clocks_wrong_alike = "faults of most clocks alike",
    clock_refusals = "proposals refused for a wrong clock",
    clocks_moved = "corrections of a clock",
    truncations = "replaced tails",
    compactions = "compactions",
    fetches = "fetches from disk",
    snapshots_made = "snapshots made",
    snapshots_failed = "snapshots that could not be made",
    snapshots_lost = "snapshots lost on the way",
    snapshots_discarded = "snapshots discarded",
    long_streams = "long streams",
    installs = "installs",
    upgrades = "upgrades",
    rollbacks = "upgraded nodes taken back",
    late_upgrades = "nodes upgraded after the healing",
    conversions = "conversions",
    conversions_abandoned = "converted states replaced by a copy",
    copies = "copies of a converted state",
    settlements = "settlements",
    proposals = "proposals",
    acknowledged = "acknowledged writes",
    refused = "proposals refused",
    busy = "proposals refused as busy",
    unknown = "unknown outcomes",
    retries_without_effect = "retries without effect",
    reads = "reads",
    reads_at_followers = "reads at followers",
    reads_refused = "reads refused",
    reads_across_leaders = "reads that outlived a leader",
    comparisons = "comparisons of hash chains",
}

impl Counters {
    pub(crate) fn record_failpoint_crash(&mut self, failpoint: &'static str) {
        self.failpoints += 1;
        *self.deaths.entry(failpoint).or_default() += 1;
    }

    /// Returns the names of all counters that stayed at zero. `points` must list all failpoints, and `commands` all
    /// kinds of commands.
    #[must_use]
    pub fn missing(&self, points: &[Failpoint], commands: &[&'static str]) -> Vec<String> {
        let zero = self.table().into_iter().filter(|(_, count)| *count == 0).map(|(name, _)| name);
        let points = points.iter().filter(|point| !self.deaths.contains_key(point.name()));
        let commands = commands.iter().filter(|kind| !self.commands.contains_key(**kind));
        zero.chain(points.map(|point| format!("deaths {}", point.name())))
            .chain(commands.map(|kind| format!("commands: {kind}")))
            .collect()
    }
}
