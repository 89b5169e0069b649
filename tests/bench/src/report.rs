//! Compares the results with their targets, and formats them as a table or as JSON.

use serde_json::{Map, Value, json};

use crate::stats::{Stats, median, ratio};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Target {
    /// The ratio of Lectern's result to the reference must be at least this value.
    AtLeast(f64),
    /// The ratio of Lectern's result to the reference must be at most this value.
    AtMost(f64),
    /// Lectern's own result must be at most this value, regardless of the reference.
    OursAtMost(f64),
}

impl Target {
    fn number(self) -> f64 {
        match self {
            Self::AtLeast(number) | Self::AtMost(number) | Self::OursAtMost(number) => number,
        }
    }

    fn label(self, unit: &str) -> String {
        match self {
            Self::AtLeast(number) => format!("≥ {number} ×"),
            Self::AtMost(number) => format!("≤ {number} ×"),
            Self::OursAtMost(number) => format!("≤ {number} {unit}"),
        }
    }
}

/// The name, unit and target of each measurement that has a target.
pub const TARGETS: [(&str, &str, Target); 16] = [
    ("write_1", "/s", Target::AtLeast(1.1)),
    ("write_128", "/s", Target::AtLeast(1.3)),
    ("write_512", "/s", Target::AtLeast(1.1)),
    ("read_leader_128", "/s", Target::AtLeast(1.8)),
    ("read_spread_128", "/s", Target::AtLeast(1.8)),
    ("pause_kill", "ms", Target::AtMost(0.35)),
    ("pause_term", "ms", Target::OursAtMost(100.0)),
    ("upload_p99", "ms", Target::AtMost(4.0)),
    ("upload_rate", "MB/s", Target::AtLeast(0.30)),
    ("store_200mb", "MB/s", Target::AtLeast(0.8)),
    ("storm_p99", "ms", Target::OursAtMost(7.5)),
    ("memory_idle", "MB", Target::AtMost(0.5)),
    ("memory_load", "MB", Target::AtMost(0.5)),
    ("gradebook_open", "ms", Target::AtMost(2.0)),
    ("gradebook_read", "ms", Target::AtMost(2.0)),
    ("rule_change_p99", "ms", Target::OursAtMost(100.0)),
];

/// Lectern's result for one measurement, paired with etcd's result or a baseline.
#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    name: &'static str,
    unit: &'static str,
    /// `None` if the measurement is only informational.
    target: Option<Target>,
    ours: Option<f64>,
    /// etcd's result. It is the ratio's denominator unless `base` is set.
    other: Option<f64>,
    /// A baseline that replaces etcd's result as the ratio's denominator.
    base: Option<f64>,
    /// The lowest and highest ratio over all turns.
    range: Option<[f64; 2]>,
    /// A note printed at the end of the row.
    note: Option<String>,
}

impl Comparison {
    /// Compares Lectern's result with etcd's. Panics if `name` is not in `TARGETS`.
    pub fn new(name: &str, ours: Option<f64>, other: Option<f64>) -> Self {
        let (name, unit, target) = TARGETS
            .into_iter()
            .find(|(known, ..)| *known == name)
            .expect("every compared metric has an entry in TARGETS");
        Self { target: Some(target), ..Self::untargeted(name, unit, ours, other) }
    }

    /// Compares the medians of the results from several turns. Each turn's results are given as `(ours, other)`. Also
    /// records the range of the per-turn ratios.
    pub fn from_turns(name: &str, turns: &[(Option<f64>, Option<f64>)]) -> Self {
        let ours = median(turns.iter().filter_map(|(ours, _)| *ours).collect());
        let other = median(turns.iter().filter_map(|(_, other)| *other).collect());
        let ratios: Vec<f64> = turns.iter().filter_map(|(ours, other)| ratio(*ours, *other)).collect();
        let min = ratios.iter().copied().reduce(f64::min);
        let range = min.zip(ratios.iter().copied().reduce(f64::max)).map(<[f64; 2]>::from);
        Self { range, ..Self::new(name, ours, other) }
    }

    /// Treats the `other` value as a baseline instead of a result from etcd. A baseline is measured on Lectern itself
    /// or on the machine.
    #[must_use]
    pub fn other_as_baseline(self) -> Self {
        Self { base: self.other, other: None, ..self }
    }

    pub fn untargeted(name: &'static str, unit: &'static str, ours: Option<f64>, other: Option<f64>) -> Self {
        Self { name, unit, target: None, ours, other, base: None, range: None, note: None }
    }

    #[must_use]
    pub fn with_note(self, note: &str) -> Self {
        Self { note: Some(note.into()), ..self }
    }

    /// Returns Lectern's result divided by the baseline or by etcd's result. Most targets apply to this ratio.
    pub fn ratio(&self) -> Option<f64> {
        ratio(self.ours, self.base.or(self.other))
    }

    /// Returns whether the target is met, or `None` if there is no target or a result is missing.
    pub fn met(&self) -> Option<bool> {
        Some(match self.target? {
            Target::AtLeast(number) => self.ratio()? >= number,
            Target::AtMost(number) => self.ratio()? <= number,
            Target::OursAtMost(number) => self.ours? <= number,
        })
    }

    fn json(&self) -> Value {
        let mut json = json!({
            "ours": self.ours.map(rounded),
            "etcd": self.other.map(rounded),
            "ratio": self.ratio().map(rounded),
            "target": self.target.map(Target::number),
            "met": self.met(),
            "unit": self.unit,
        });
        if let Some(range) = self.range {
            json["range"] = range.map(rounded).to_vec().into();
        }
        if let Some(note) = &self.note {
            json["note"] = note.as_str().into();
        }
        json
    }

    fn line(&self) -> String {
        let met = self.met().map_or("-", |met| if met { "yes" } else { "NO" });
        let base = self.base.or(self.other);
        let note = self.note.as_ref().map_or_else(String::new, |note| format!("  {note}"));
        format!(
            "{:<18} {:>5} {:>10} {:>10} {:>8} {:>12}   {:<10} {met}{note}",
            self.name,
            self.unit,
            format_number(self.ours),
            format_number(base),
            self.ratio().map_or("-".into(), |ratio| format!("{ratio:.2} ×")),
            self.range.map_or("-".into(), |[least, greatest]| format!("{least:.2}–{greatest:.2}")),
            self.target.map_or("-".into(), |target| target.label(self.unit)),
        )
    }
}

/// Formats the comparisons as the line of JSON that `--json` prints last.
pub fn json_line(comparisons: &[Comparison]) -> String {
    let ratios: Map<_, _> = comparisons.iter().map(|comparison| (comparison.name.into(), comparison.json())).collect();
    json!({ "ratios": ratios }).to_string()
}

pub fn table(comparisons: &[Comparison]) -> String {
    let head = format!(
        "{:<18} {:>5} {:>10} {:>10} {:>8} {:>12}   {:<10} met",
        "what", "unit", "lectern", "etcd/base", "ratio", "range", "target"
    );
    let lines = comparisons.iter().map(Comparison::line);
    std::iter::once(head).chain(lines).collect::<Vec<_>>().join("\n")
}

/// Returns the column headings for [`load_line`].
pub fn load_header() -> String {
    format!(
        "{:<18} {:<8} {:>9} {:>9} {:>9} {:>9} {:>9} {:>8} {:>7}  cpu of each node, %",
        "load", "system", "per s", "p50 ms", "p99 ms", "p99.9 ms", "max ms", "unknown", "errors"
    )
}

/// Formats one system's results for one load, followed by a line for each distinct error message.
pub fn load_line(load: &str, system: &str, stats: &Stats) -> String {
    let cpu: Vec<_> = stats.cpu_percent().iter().map(|percent| format!("{percent:.0}")).collect();
    let line = format!(
        "{load:<18} {system:<8} {:>9} {:>9} {:>9} {:>9} {:>9} {:>8} {:>7}  {}",
        format_number(stats.per_second()),
        format_number(stats.percentile_ms(50.0)),
        format_number(stats.percentile_ms(99.0)),
        format_number(stats.percentile_ms(99.9)),
        format_number(stats.percentile_ms(100.0)),
        stats.unknown,
        stats.errors,
        cpu.join(" "),
    );
    let failures = stats.failures.iter().map(|(message, count)| format!("    {count} × {message}"));
    std::iter::once(line).chain(failures).collect::<Vec<_>>().join("\n")
}

/// Formats a number for display, or a dash if it is missing.
pub fn format_number(number: Option<f64>) -> String {
    number.map_or("-".into(), |number| if number >= 1_000.0 { format!("{number:.0}") } else { format!("{number:.2}") })
}

/// Formats columns of labelled values side by side. The labels come from the first column.
pub fn columns(columns: &[Vec<(&str, String)>]) -> String {
    let labels = columns.first().into_iter().flatten().map(|(label, _)| label);
    let width = labels.clone().map(|label| label.chars().count()).max().unwrap_or_default();
    let line = |(row, label): (usize, _)| {
        let values: Vec<_> = columns.iter().map(|column| format!("{:>14}", column[row].1)).collect();
        format!("{label:<width$} {}", values.join(" "))
    };
    labels.enumerate().map(line).collect::<Vec<_>>().join("\n")
}

/// Rounds to three decimal places, for JSON output.
pub fn rounded(number: f64) -> f64 {
    (number * 1_000.0).round() / 1_000.0
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::time::Duration;

    use super::*;

    #[test]
    fn json_lists_comparisons_by_name() {
        let line = json_line(&[
            Comparison::new("write_128", Some(6_000.0), Some(2_000.0)),
            Comparison::new("pause_kill", Some(700.0), None),
            Comparison::new("upload_rate", Some(20.0), Some(80.0)).other_as_baseline(),
        ]);
        let read: Value = serde_json::from_str(&line).unwrap();
        let wanted = json!({ "ratios": {
            "write_128": { "ours": 6000.0, "etcd": 2000.0, "ratio": 3.0, "target": 1.3, "met": true, "unit": "/s" },
            "pause_kill": { "ours": 700.0, "etcd": null, "ratio": null, "target": 0.35, "met": null, "unit": "ms" },
            "upload_rate": { "ours": 20.0, "etcd": null, "ratio": 0.25, "target": 0.3, "met": false, "unit": "MB/s" },
        }});
        assert_eq!(read, wanted);
        assert!(!line.contains('\n'));
    }

    #[test]
    fn target_bounds_are_inclusive() {
        let met = |name, ours, other| Comparison::new(name, Some(ours), Some(other)).met();
        assert_eq!([met("write_1", 2.2, 2.0), met("write_1", 2.19, 2.0)], [Some(true), Some(false)]);
        assert_eq!([met("pause_kill", 35.0, 100.0), met("pause_kill", 36.0, 100.0)], [Some(true), Some(false)]);
        assert_eq!([met("pause_term", 100.0, 1.0), met("pause_term", 101.0, 5_000.0)], [Some(true), Some(false)]);
    }

    #[test]
    fn absolute_target_does_not_need_etcd_result() {
        assert_eq!(Comparison::new("pause_term", Some(80.0), None).met(), Some(true));
        assert_eq!(Comparison::new("write_1", Some(80.0), None).met(), None);
    }

    #[test]
    fn comparison_without_target_has_no_verdict() {
        let comparison = Comparison::untargeted("memory_empty", "MB", Some(50.0), Some(25.0));
        assert_eq!((comparison.ratio(), comparison.met()), (Some(2.0), None));
        let line = comparison.line();
        assert_eq!(line.split_whitespace().collect::<Vec<_>>().join(" "), "memory_empty MB 50.00 25.00 2.00 × - - -");
        assert_eq!((&comparison.json()["target"], &comparison.json()["met"]), (&Value::Null, &Value::Null));
    }

    #[test]
    fn note_appears_in_table_and_json() {
        let noted = Comparison::new("memory_idle", Some(50.0), Some(200.0)).with_note("with 200 MB of state");
        assert!(noted.line().ends_with("yes  with 200 MB of state"), "{}", noted.line());
        assert_eq!(noted.json()["note"], "with 200 MB of state");
    }

    #[test]
    fn comparison_of_turns_has_median_and_range() {
        let turns = [(90.0, 100.0), (110.0, 100.0), (100.0, 80.0)].map(|(ours, other)| (Some(ours), Some(other)));
        let compared = Comparison::from_turns("write_1", &turns);
        assert_eq!((compared.ratio(), compared.met()), (Some(1.0), Some(false)));
        assert!(compared.line().contains("0.90–1.25"), "{}", compared.line());
        assert_eq!(compared.json()["range"], json!([0.9, 1.25]));
        let alone = Comparison::from_turns("upload_p99", &turns).other_as_baseline();
        assert_eq!((alone.ratio(), &alone.json()["etcd"]), (Some(1.0), &Value::Null));
        assert_eq!(Comparison::from_turns("write_1", &[(Some(1.0), None)]).range, None);
    }

    #[test]
    fn target_names_are_unique() {
        let names: BTreeSet<_> = TARGETS.iter().map(|(name, ..)| name).collect();
        assert_eq!(names.len(), TARGETS.len());
    }

    #[test]
    fn unmet_targets_and_missing_values_are_marked() {
        let table = table(&[
            Comparison::new("write_1", Some(900.0), Some(1_000.0)),
            Comparison::new("write_512", Some(9_000.0), None),
        ]);
        let lines: Vec<_> = table.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
        assert_eq!(lines[1], "write_1 /s 900.00 1000 0.90 × - ≥ 1.1 × NO");
        assert_eq!(lines[2], "write_512 /s 9000 - - - ≥ 1.1 × -");
    }

    #[test]
    fn load_line_lists_error_messages() {
        let mut stats = Stats::default();
        stats.record_latency(Duration::from_millis(2));
        stats.record_failure(crate::stats::CallFailure::Unknown("no answer".into()));
        stats.add_time(Duration::from_secs(1), &[0.5]);
        let line = load_line("write_1", "etcd", &stats);
        assert!(line.ends_with("\n    1 × no answer"), "{line}");
        assert!(line.lines().next().unwrap().ends_with("1       0  50"), "{line}");
    }
}
