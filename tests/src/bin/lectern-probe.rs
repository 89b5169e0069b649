//! Measures the latency, output size, CPU and memory use of the full-screen programs by running them in a terminal.
//!
//! ```text
//! LECTERN_ENDPOINTS=… LECTERN_CONFIG_DIR=… LECTERN_STATE_DIR=… lectern-probe
//! lectern-probe --program lectern-student --typing 'enter enter e' --json
//! ```

use std::error::Error;
use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;
use lectern_tests::program::bin;
use lectern_tests::terminal::{Launch, Terminal};
use serde_json::{Value, json};

type Outcome<T> = Result<T, Box<dyn Error>>;

/// The number of key presses used to calculate the median latency.
const PRESSES: usize = 50;
/// How long an idle program is observed. This is also the timeout for the program's output to settle.
const IDLE_DURATION: Duration = Duration::from_secs(5);
/// A program has settled once it writes nothing for this long.
const SETTLE_DURATION: Duration = Duration::from_millis(400);
/// Text that is on the screen only while the help is open.
const HELP: &str = "Keys of this screen";
/// The unit of the CPU times in `/proc/PID/stat`. It is the same on every Linux system.
const TICKS_PER_SECOND: f64 = 100.0;

/// Measure the full-screen programs in a 120×40 terminal: startup, key latency, typing output, idle cost and memory.
#[derive(Parser)]
struct Args {
    /// A program to measure. Can be repeated. Defaults to all three.
    #[arg(long = "program", value_name = "NAME")]
    programs: Vec<String>,
    /// Addresses of nodes, comma separated.
    #[arg(long, env = "LECTERN_ENDPOINTS")]
    endpoints: String,
    /// The user's configuration directory.
    #[arg(long, env = "LECTERN_CONFIG_DIR")]
    config: PathBuf,
    /// The user's state directory, which holds drafts.
    #[arg(long, env = "LECTERN_STATE_DIR")]
    state: PathBuf,
    /// Keys that open a text field, such as `enter e`. If given, typing in that field is measured too.
    #[arg(long, value_name = "KEYS")]
    typing: Option<String>,
    /// Keys that lead to a static screen, for the idle measurement.
    #[arg(long, value_name = "KEYS", default_value = "")]
    rest: String,
    /// Print one JSON object.
    #[arg(long)]
    json: bool,
}

/// The measurements for one program.
struct Cost {
    program: String,
    first_frame: Duration,
    key_to_byte: Duration,
    /// The median and maximum number of bytes written per typed character.
    letter_bytes: Option<(usize, usize)>,
    idle_bytes: usize,
    idle_cpu_percent: f64,
    resident_kib: u64,
}

fn main() -> ExitCode {
    match probe(&Args::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: the probe could not measure: {error}");
            ExitCode::from(2)
        }
    }
}

fn probe(args: &Args) -> Outcome<()> {
    let all = ["lectern-student", "lectern-instructor", "lectern-monitor"].map(String::from).to_vec();
    let programs = if args.programs.is_empty() { all } else { args.programs.clone() };
    let costs = programs.iter().map(|program| measure(program, args)).collect::<Outcome<Vec<Cost>>>()?;
    let mut out = io::stdout().lock();
    if args.json {
        let costs: Vec<Value> = costs.iter().map(Cost::json).collect();
        writeln!(out, "{}", json!({ "programs": costs }))?;
        return Ok(());
    }
    writeln!(
        out,
        "{:<20} {:>11} {:>12} {:>16} {:>11} {:>9} {:>9}",
        "program", "first frame", "key to byte", "bytes a letter", "idle bytes", "idle CPU", "resident"
    )?;
    for cost in &costs {
        writeln!(out, "{}", cost.row())?;
    }
    Ok(())
}

impl Cost {
    fn row(&self) -> String {
        let letter = self.letter_bytes.map_or_else(|| "-".into(), |(median, max)| format!("{median} (most {max})"));
        format!(
            "{:<20} {:>8.1} ms {:>9.2} ms {letter:>16} {:>11} {:>7.1} % {:>5.1} MiB",
            self.program,
            milliseconds(self.first_frame),
            milliseconds(self.key_to_byte),
            self.idle_bytes,
            self.idle_cpu_percent,
            mebibytes(self.resident_kib)
        )
    }

    fn json(&self) -> Value {
        json!({
            "program": self.program, "first_frame_ms": milliseconds(self.first_frame),
            "key_to_first_byte_ms": milliseconds(self.key_to_byte),
            "letter_bytes_median": self.letter_bytes.map(|(median, _)| median),
            "letter_bytes_most": self.letter_bytes.map(|(_, max)| max),
            "idle_bytes_in_5_s": self.idle_bytes, "idle_cpu_percent": self.idle_cpu_percent,
            "resident_mib": mebibytes(self.resident_kib),
        })
    }
}

fn milliseconds(span: Duration) -> f64 {
    span.as_secs_f64() * 1e3
}

fn mebibytes(kib: u64) -> f64 {
    // A resident size in KiB fits in a `u32`, which converts to `f64` without loss.
    u32::try_from(kib).map_or(f64::INFINITY, f64::from) / 1024.0
}

fn measure(program: &str, args: &Args) -> Outcome<Cost> {
    let home = args.config.parent().unwrap_or(Path::new("/"));
    let launch = Launch::new(&bin(program), home)
        .env("LECTERN_CONFIG_DIR", &args.config)
        .env("LECTERN_STATE_DIR", &args.state)
        .env("LECTERN_ENDPOINTS", &args.endpoints)
        .size(120, 40);
    // Start the program once to warm the page cache, because the cache is warm in normal use.
    drop(start_and_settle(&launch));
    let started = Instant::now();
    let mut terminal = launch.start();
    terminal.wait_for("help");
    let first_frame = started.elapsed();
    terminal.try_wait_quiet(SETTLE_DURATION, IDLE_DURATION);
    let key_to_byte = key_to_byte(&mut terminal);
    let letter_bytes = args.typing.as_deref().map(|keys| measure_typing(&launch, keys));
    terminal.keys(&args.rest);
    terminal.try_wait_quiet(SETTLE_DURATION, IDLE_DURATION);
    let process = PathBuf::from(format!("/proc/{}", terminal.pid().as_raw_nonzero()));
    let (ticks, bytes) = (cpu_ticks(&process)?, terminal.bytes_written());
    std::thread::sleep(IDLE_DURATION);
    Ok(Cost {
        program: program.to_owned(),
        first_frame,
        key_to_byte,
        letter_bytes,
        idle_bytes: terminal.bytes_written() - bytes,
        idle_cpu_percent: (cpu_ticks(&process)? - ticks) / TICKS_PER_SECOND / IDLE_DURATION.as_secs_f64() * 100.0,
        resident_kib: resident_kib(&process)?,
    })
}

fn start_and_settle(launch: &Launch) -> Terminal {
    let mut terminal = launch.start();
    terminal.wait_for("help");
    terminal.try_wait_quiet(SETTLE_DURATION, IDLE_DURATION);
    terminal
}

/// Returns the median time from a key press to the first output byte, measured by repeatedly opening the help.
fn key_to_byte(terminal: &mut Terminal) -> Duration {
    let mut spans: Vec<Duration> = (0..PRESSES)
        .map(|_| {
            let span = terminal.press("?");
            // Wait for each screen change before the next key, so that this also works on a slow machine.
            terminal.wait_for(HELP);
            terminal.keys("esc");
            terminal.wait_gone(HELP);
            terminal.try_wait_quiet(Duration::from_millis(40), Duration::from_secs(1));
            span
        })
        .collect();
    spans.sort_unstable();
    spans[PRESSES / 2]
}

/// Types a sentence, waiting for a redraw after each character. Returns the median and maximum bytes written per
/// character.
fn measure_typing(launch: &Launch, keys: &str) -> (usize, usize) {
    let mut terminal = start_and_settle(launch);
    for key in keys.split_whitespace() {
        terminal.keys(key);
        terminal.try_wait_quiet(SETTLE_DURATION, IDLE_DURATION);
    }
    let mut bytes: Vec<usize> = "a quiet sentence about invariants, typed by a probe"
        .split_inclusive(|_| true)
        .map(|letter| {
            let before = terminal.bytes_written();
            terminal.type_text(letter);
            terminal.try_wait_quiet(Duration::from_millis(40), Duration::from_secs(1));
            terminal.bytes_written() - before
        })
        .collect();
    bytes.sort_unstable();
    (bytes[bytes.len() / 2], bytes[bytes.len() - 1])
}

/// Returns the process's user plus system CPU time, in clock ticks.
fn cpu_ticks(process: &Path) -> Outcome<f64> {
    let stat = fs::read_to_string(process.join("stat"))?;
    // Skip the process name, which is in parentheses and may contain spaces.
    let fields = stat.rsplit_once(')').map_or("", |(_, fields)| fields);
    let ticks = fields.split_whitespace().skip(11).take(2).map(str::parse::<f64>);
    Ok(ticks.sum::<Result<f64, _>>()?)
}

fn resident_kib(process: &Path) -> Outcome<u64> {
    let status = fs::read_to_string(process.join("status"))?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).ok_or("no resident size")?;
    Ok(line.trim().trim_end_matches(" kB").parse()?)
}
