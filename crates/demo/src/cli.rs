//! The command line. Its help is in `help/`, where the scripts can read it before anything is built.

use std::ffi::OsString;
use std::io::{self, IsTerminal as _};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{Parser, Subcommand, value_parser};

use crate::cluster::Cluster;
use crate::demo::{self, Demo};
use crate::error::{At as _, Error, Result};
use crate::installation::Installation;
use crate::output::{self, print};
use crate::program::Run as _;
use crate::{drill, files, tour};

const DEMO_HELP: &str = include_str!("../help/demo.txt");
const CLUSTER_HELP: &str = include_str!("../help/cluster.txt");

#[derive(Parser)]
#[command(version, args_override_self = true)]
#[allow(clippy::struct_excessive_bools, reason = "these are flags")]
struct DemoArgs {
    #[arg(long, value_name = "PROGRAM", default_value = "student", value_parser = ["student", "instructor", "monitor"])]
    open: String,
    #[arg(long)]
    no_tui: bool,
    #[arg(long)]
    json: bool,
    #[arg(long)]
    tls: bool,
    #[arg(long)]
    dir: Option<PathBuf>,
    #[arg(long, conflicts_with_all = ["failover", "stop", "json", "open", "tls"])]
    tour: bool,
    #[arg(long, conflicts_with_all = ["tour", "failover", "stop", "json"])]
    tutor: bool,
    #[arg(long)]
    failover: bool,
    #[arg(long)]
    stop: bool,
    #[arg(long)]
    print_bin: bool,
    /// From `scripts/demo`: only the programs for the first screen are built.
    #[arg(long, hide = true)]
    finish_build: bool,
    /// From `scripts/demo`: the other programs are now built too.
    #[arg(long, hide = true)]
    start_tutor: bool,
    /// Only starts the runner, which a first build compiles in the background.
    #[arg(long, hide = true)]
    start_runner: bool,
    /// From the launcher itself: relay the traffic between the nodes.
    #[arg(long, hide = true)]
    relay: bool,
    /// From the monitor: have the class submit until standard input ends.
    #[arg(long, hide = true)]
    submit: bool,
    /// From an app: kill the leader while the class submits, and print each step.
    #[arg(long, hide = true)]
    kill_leader: bool,
    /// From an app: only open another app, and leave the nodes as they are.
    #[arg(long, hide = true)]
    switch: bool,
}

#[derive(Parser)]
#[command(args_override_self = true)]
struct ClusterArgs {
    #[command(subcommand)]
    command: ClusterCommand,
    #[arg(long, global = true)]
    dir: Option<PathBuf>,
    #[arg(long, global = true, value_name = "N", default_value_t = 3, value_parser = value_parser!(u64).range(1..=9))]
    nodes: u64,
    #[arg(long, global = true, value_name = "N", default_value_t = 10)]
    down: u64,
    #[arg(long, global = true)]
    tls: bool,
    #[arg(long, global = true)]
    delete_data: bool,
    #[arg(long, global = true)]
    json: bool,
}

#[derive(Subcommand)]
enum ClusterCommand {
    Start,
    Stop,
    Address,
    Status,
    Kill { node: u64 },
    Restart { node: u64 },
    Isolate { node: u64 },
    Heal,
    Failover,
    Add,
    Remove { node: u64 },
    Drill,
}

/// Runs `lectern-demo` with this process's arguments.
pub fn main() -> ExitCode {
    let Err(error) = run() else { return ExitCode::SUCCESS };
    if !matches!(error, Error::Reported(_)) {
        output::error(&error);
    }
    ExitCode::from(error.exit_code())
}

fn run() -> Result {
    let installation = Installation::find()?;
    let words: Vec<OsString> = std::env::args_os().skip(1).collect();
    match words.split_first() {
        Some((first, rest)) if first == "cluster" => {
            run_cluster(&installation, &parse(&installation, "cluster", CLUSTER_HELP, rest)?)
        }
        _ => run_demo(&installation, &parse(&installation, "demo", DEMO_HELP, &words)?),
    }
}

/// Parses the arguments of `tool`. Exits after printing help or a usage error.
fn parse<T: Parser>(installation: &Installation, tool: &str, help: &str, words: &[OsString]) -> Result<T> {
    installation.build_if_run_by_cargo(tool, words)?;
    let name = installation.name_of(tool);
    let help = help.replace("{name}", &name).replace("{run}", &installation.run_dir().to_string_lossy());
    let command = T::command().no_binary_name(true).bin_name(name).override_help(&help);
    let matches = command.mut_subcommands(|command| command.override_help(&help)).get_matches_from(words);
    Ok(T::from_arg_matches(&matches).unwrap_or_else(|error| error.exit()))
}

fn run_demo(installation: &Installation, args: &DemoArgs) -> Result {
    if args.print_bin {
        print(installation.bin.display());
        return Ok(());
    }
    if args.tour {
        return tour::run(installation, &args.dir.clone().unwrap_or_else(|| installation.run_dir()));
    }
    let cluster =
        Cluster::open(installation, &args.dir.clone().unwrap_or_else(|| installation.run_dir().join("demo")))?;
    if args.failover {
        return demo::failover(&cluster);
    }
    if args.relay {
        return cluster.run_relay();
    }
    if args.submit {
        return demo::submit(&cluster);
    }
    if args.kill_leader {
        return demo::kill_leader(&cluster);
    }
    if args.switch {
        return Demo::new(&cluster)?.open(&args.open);
    }
    if args.start_runner {
        return Demo::new(&cluster)?.start_runner();
    }
    if args.start_tutor {
        return Demo::new(&cluster)?.start_tutor().map(output::say);
    }
    // Two starts at once would give the same accounts different passwords, and a stop would miss processes.
    let lock = files::lock(&cluster.dir, "demo", &installation.name_of("demo"))?;
    if args.stop {
        return demo::stop_workers(&cluster).and(cluster.stop());
    }
    if !cluster.is_running() {
        cluster.use_relay()?;
    }
    let demo = Demo::start(&cluster, args.tls, args.finish_build)?;
    drop(lock);
    demo.describe()?;
    if args.tutor {
        match demo.set_up_model() {
            // The setup has already said what is missing, and the demo works without a model.
            Ok(()) | Err(Error::Reported(_)) => {}
            Err(error) => output::say(format!("note: the tutor's setup did not finish: {error}")),
        }
    }
    if args.json {
        print(demo.to_json()?);
    }
    if args.no_tui || !io::stdin().is_terminal() || !io::stdout().is_terminal() {
        return Ok(());
    }
    demo.open(&args.open)
}

fn run_cluster(installation: &Installation, args: &ClusterArgs) -> Result {
    let dir = args.dir.clone().unwrap_or_else(|| installation.run_dir().join("cluster"));
    let cluster = Cluster::open(installation, &dir)?;
    match args.command {
        ClusterCommand::Start => cluster.start(args.nodes, args.tls),
        ClusterCommand::Stop => cluster.stop(),
        ClusterCommand::Address => cluster.endpoints().map(|endpoints| print(endpoints.join(","))),
        ClusterCommand::Status => cluster.monitor(&["status"])?.args(args.json.then_some("--json")).show(),
        ClusterCommand::Kill { node } => cluster.kill(node),
        ClusterCommand::Restart { node } => cluster.restart(node),
        ClusterCommand::Isolate { node } => cluster.isolate(node),
        ClusterCommand::Heal => cluster.heal(),
        ClusterCommand::Failover => cluster.failover(Duration::from_secs(args.down)).map(drop),
        ClusterCommand::Add => cluster.add(),
        ClusterCommand::Remove { node } => cluster.remove(node, args.delete_data),
        ClusterCommand::Drill if args.dir.is_none() && cluster.nodes().is_empty() => {
            let temporary = tempfile::tempdir_in(&dir).at(&dir)?;
            drill::run(&Cluster::open(installation, temporary.path())?, args.nodes, args.tls, args.json)
        }
        ClusterCommand::Drill => drill::run(&cluster, args.nodes, args.tls, args.json),
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    /// The scripts refuse options that the help doesn't list.
    #[test]
    fn help_lists_every_option_and_command() {
        for (command, help) in [(DemoArgs::command(), DEMO_HELP), (ClusterArgs::command(), CLUSTER_HELP)] {
            let options = command.get_arguments().filter(|it| !it.is_hide_set()).filter_map(clap::Arg::get_long);
            let subcommands = command.get_subcommands().map(|it| it.get_name().to_owned());
            for word in options.map(|name| format!("--{name}")).chain(subcommands) {
                assert!(help.contains(&format!("\n  {word} ")), "{word}");
            }
        }
    }
}
