//! Measures costs that must not grow with use: with the number of watchers, the weeks of a term, the files of a folder,
//! the distance to the server and the size of a class. It also measures an idle cluster.

mod class_wide;
mod distant;
mod idle;
mod processor;
mod transfers;

use std::path::PathBuf;

use clap::Args;
use serde_json::{Map, Value, json};
use tokio::runtime::Runtime;

use crate::release::Release;
use crate::report::{columns, rounded};
use crate::{BenchResult, machine, print_line};

/// Measure what idling, watchers, a long term, many small files, a distant server and a large class cost.
#[derive(Args)]
pub struct Costs {
    /// Also measure an earlier release, whose server, student program and instructor program are in this folder.
    #[arg(long, value_name = "DIR")]
    old: Option<PathBuf>,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

/// A measured value.
struct Figure {
    /// The key in JSON.
    name: &'static str,
    label: &'static str,
    value: f64,
}

impl Costs {
    pub fn run(&self, runtime: &Runtime) -> BenchResult<()> {
        machine::allow_open_files(4_096)?;
        let (mut table, mut releases) = (Vec::new(), Map::new());
        for release in Release::list(self.old.as_deref())? {
            let mut figures = idle::measure(&release);
            figures.extend(processor::measure(runtime, &release)?);
            figures.extend(transfers::measure(runtime, &release)?);
            figures.extend(class_wide::measure(runtime, &release)?);
            let rows = figures.iter().map(|it| (it.label, ((it.value * 100.0).round() / 100.0).to_string()));
            table.push([("", release.name.to_owned())].into_iter().chain(rows).collect());
            let values: Value = figures.iter().map(|it| (it.name, rounded(it.value))).collect();
            releases.insert(release.name.into(), values);
        }
        print_line(&columns(&table));
        if self.json {
            print_line(&json!({ "costs": releases }).to_string());
        }
        Ok(())
    }
}
