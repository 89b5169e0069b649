//! Measures what three nodes use while nobody calls them.

use std::time::Duration;

use lectern_tests::Class;

use super::Figure;
use crate::machine;
use crate::release::Release;
use crate::system::NODES;

/// The time for the nodes to finish what the setup has begun.
const SETTLING_TIME: Duration = Duration::from_secs(5);
const LENGTH: Duration = Duration::from_secs(20);

pub fn measure(release: &Release) -> Vec<Figure> {
    let class = Class::with_cluster(release.cluster(true));
    let nodes: Vec<u32> = (1..=NODES).filter_map(|node| class.cluster.pid(node)).collect();
    let totals = || [machine::cpu_seconds, machine::wake_ups].map(|of| nodes.iter().copied().map(of).sum::<f64>());

    std::thread::sleep(SETTLING_TIME);
    let [cpu_before, wake_ups_before] = totals();
    std::thread::sleep(LENGTH);
    let [cpu, wake_ups] = totals();

    let percent = 100.0 * (cpu - cpu_before) / LENGTH.as_secs_f64();
    let per_second = ((wake_ups - wake_ups_before) / LENGTH.as_secs_f64()).round();
    vec![
        Figure { name: "idle_percent", label: "three idle nodes, in % of a core", value: percent },
        Figure { name: "idle_wake_ups", label: "their wake-ups per second", value: per_second },
    ]
}
