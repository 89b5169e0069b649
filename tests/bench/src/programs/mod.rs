//! Measures the latency and resource use of the full-screen programs, compared with a minimal terminal program. Also
//! measures the time to open a large course's gradebook.

mod frames;
pub mod gradebook;

use std::process::Command;
use std::time::Duration;

use clap::Args;
use lectern_tests::program::bin;
use lectern_tests::{Class, Cluster, Person};
use serde_json::{Value, json};

use crate::report::{format_number, rounded};
use crate::system::NODES;
use crate::{BenchResult, print_line};

/// The name, unit and reference value of each metric. A measurement should not exceed its reference value.
///
/// The reference values were measured on a two-core machine, with a program that only shows a table.
const FLOOR: [(&str, &str, f64); 7] = [
    ("first_frame", "ms", 21.0),
    ("key_to_first_byte", "ms", 0.53),
    ("idle_cpu", "%", 0.0),
    ("idle_bytes_in_5_s", "B", 0.0),
    ("resident", "MiB", 6.6),
    ("frame_of_100000_rows", "ms", 0.55),
    ("gradebook_opens", "ms", 300.0),
];

/// Measure the full-screen programs in a terminal.
#[derive(Args)]
pub struct Programs {
    /// Number of students in the gradebook's course.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(10..=50_000))]
    students: u32,
    /// Number of assignments in the gradebook's course.
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=500))]
    assignments: u32,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

/// The measured value of one metric for one program or widget.
struct Measurement {
    subject: String,
    metric: &'static str,
    measured: f64,
}

impl Programs {
    /// Runs the benchmark and prints the results.
    pub fn run(&self) -> BenchResult<()> {
        let mut class = Class::with_cluster(Cluster::bootstrap(NODES));
        let mut measurements = Vec::new();
        let people = [
            ("lectern-student", &class.student),
            ("lectern-instructor", &class.instructor),
            ("lectern-monitor", &class.admin),
        ];
        for (program, person) in people {
            measurements.extend(probe(program, person)?);
        }
        measurements.push(Measurement::from_duration("a table", "frame_of_100000_rows", frames::measure()));
        gradebook::fill(&mut class, self.students, self.assignments)?;
        let opened = gradebook::open(&class)?;
        measurements.push(Measurement::from_duration("lectern-instructor", "gradebook_opens", opened));
        print_line(&format!("{:<20} {:<22} {:>10} {:>8}  unit", "of", "what", "measured", "floor"));
        for measurement in &measurements {
            print_line(&measurement.line());
        }
        if self.json {
            print_line(
                &json!({ "programs": measurements.iter().map(Measurement::json).collect::<Vec<_>>() }).to_string(),
            );
        }
        Ok(())
    }
}

/// Runs a program in its own terminal under `lectern-probe`, and returns the probe's measurements.
fn probe(program: &str, person: &Person) -> BenchResult<Vec<Measurement>> {
    let launch = person.full_screen();
    let mut command = Command::new(bin("lectern-probe"));
    command.args(["--program", program, "--json"]);
    for name in ["LECTERN_ENDPOINTS", "LECTERN_CONFIG_DIR", "LECTERN_STATE_DIR"] {
        command.env(name, launch.env_path(name));
    }
    let output = command.output()?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).into());
    }
    let report: Value = serde_json::from_slice(&output.stdout)?;
    let names = [
        ("first_frame", "first_frame_ms"),
        ("key_to_first_byte", "key_to_first_byte_ms"),
        ("idle_cpu", "idle_cpu_percent"),
        ("idle_bytes_in_5_s", "idle_bytes_in_5_s"),
        ("resident", "resident_mib"),
    ];
    let measurement = |(metric, name): (&'static str, &str)| {
        let measured = report["programs"][0][name].as_f64().ok_or_else(|| format!("the probe says no {name}"))?;
        Ok(Measurement { subject: program.into(), metric, measured })
    };
    names.into_iter().map(measurement).collect()
}

impl Measurement {
    fn from_duration(subject: &str, metric: &'static str, time: Duration) -> Self {
        Self { subject: subject.into(), metric, measured: time.as_secs_f64() * 1_000.0 }
    }

    fn floor(&self) -> (&'static str, f64) {
        let (_, unit, floor) =
            FLOOR.into_iter().find(|(metric, ..)| *metric == self.metric).expect("every metric has an entry in FLOOR");
        (unit, floor)
    }

    fn line(&self) -> String {
        let (unit, floor) = self.floor();
        format!(
            "{:<20} {:<22} {:>10} {:>8}  {unit}",
            self.subject,
            self.metric,
            format_number(Some(self.measured)),
            format_number(Some(floor))
        )
    }

    fn json(&self) -> Value {
        let (unit, floor) = self.floor();
        json!({ "of": self.subject, "what": self.metric, "measured": rounded(self.measured), "floor": floor, "unit": unit })
    }
}
