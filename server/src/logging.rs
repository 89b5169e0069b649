//! Logs on standard error.

use std::collections::HashMap;
use std::env::VarError;
use std::fmt::{self, Write as _};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use slog::KV as _;
use tracing::callsite::Identifier;
use tracing::level_filters::LevelFilter;
use tracing::{Event, Level, Metadata};
use tracing_subscriber::filter::FilterExt as _;
use tracing_subscriber::layer::{Context, Filter, SubscriberExt as _};
use tracing_subscriber::util::SubscriberInitExt as _;
use tracing_subscriber::{EnvFilter, Layer, Registry};

use crate::config::{Log, LogFormat};
use crate::subcommand::Problem;

/// The environment variable that says what is logged, before the configuration does.
pub const FILTER_VARIABLE: &str = "LECTERN_LOG";

/// The library for HTTP/2, as it calls itself in the log.
const HTTP2: &str = "h2";
/// The library for consensus, as filters name it.
const RAFT: &str = "raft";
/// The same line about callers is told this often.
const TELL_EVERY: Duration = Duration::from_secs(10);

/// Sends everything that is logged from now on to standard error.
pub fn start(log: &Log) -> Result<(), Problem> {
    let filter = match filter_of_environment()? {
        Some(filter) => filter,
        None => filter(&log.filter)?,
    };
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    // One that is of a type of its own for each format.
    let lines: Box<dyn Layer<Registry> + Send + Sync> = match log.format {
        LogFormat::Human => lines.with_target(false).with_ansi(false).boxed(),
        LogFormat::Json => lines.json().boxed(),
    };
    let told = lines.with_filter(filter.and(Callers::default()));
    Ok(tracing_subscriber::registry().with(told).try_init()?)
}

/// Returns what a filter lets through, or what is wrong with it. It names a level for all that it does not mention: a
/// word that is no level is the name of a part of the program, and everything else would be silent.
pub(crate) fn filter(text: &str) -> Result<EnvFilter, String> {
    // The library takes a level after a space for the name of a part.
    let directives: Vec<&str> = text.split(',').map(str::trim).collect();
    let is_level = |directive: &&str| !directive.is_empty() && directive.parse::<LevelFilter>().is_ok();
    let example = "such as info,raft=warn";
    if !directives.iter().any(is_level) {
        return Err(format!(
            "`{text}` has no level for everything (off, error, warn, info, debug or trace), {example}"
        ));
    }
    EnvFilter::builder()
        .parse(directives.join(","))
        .map_err(|problem| format!("`{text}` is not a filter, {example}: {problem}"))
}

/// Returns what the environment says is logged, if it says anything.
pub(crate) fn filter_of_environment() -> Result<Option<EnvFilter>, String> {
    match std::env::var(FILTER_VARIABLE) {
        Ok(text) if !text.trim().is_empty() => {
            filter(&text).map(Some).map_err(|problem| format!("{FILTER_VARIABLE}: {problem}"))
        }
        Ok(_) | Err(VarError::NotPresent) => Ok(None),
        Err(problem @ VarError::NotUnicode(_)) => Err(format!("{FILTER_VARIABLE}: {problem}")),
    }
}

/// Limits the lines that the HTTP/2 library logs about its clients. A client that resets thousands of streams would
/// fill the disk with them.
#[derive(Default)]
struct Callers {
    told: Mutex<HashMap<Identifier, Instant>>,
}

impl Callers {
    fn lets_through(&self, line: Identifier, now: Instant) -> bool {
        let mut told = self.told.lock().unwrap_or_else(PoisonError::into_inner);
        match told.get(&line) {
            Some(before) if now.duration_since(*before) < TELL_EVERY => false,
            _ => {
                told.insert(line, now);
                true
            }
        }
    }
}

impl<S> Filter<S> for Callers {
    fn enabled(&self, _: &Metadata<'_>, _: &Context<'_, S>) -> bool {
        true
    }

    fn event_enabled(&self, event: &Event<'_>, _: &Context<'_, S>) -> bool {
        let metadata = event.metadata();
        // An operator who asked for more than its warnings wants to see everything.
        let of_callers = metadata.target().starts_with(HTTP2) && *metadata.level() <= Level::WARN;
        if !of_callers {
            return true;
        }
        metrics::counter!("lectern_http2_warnings_total").increment(1);
        self.lets_through(metadata.callsite(), Instant::now())
    }
}

/// raft's own log, as part of this one.
pub(crate) fn raft_logger() -> slog::Logger {
    slog::Logger::root(RaftLines, slog::o!())
}

/// Tells each line of raft's as one of this program's.
struct RaftLines;

impl slog::Drain for RaftLines {
    type Ok = ();
    type Err = slog::Never;

    fn log(&self, line: &slog::Record<'_>, _: &slog::OwnedKVList) -> Result<(), slog::Never> {
        match line.level() {
            slog::Level::Critical | slog::Level::Error => tracing::error!(target: RAFT, "{}", words(line)),
            slog::Level::Warning => tracing::warn!(target: RAFT, "{}", words(line)),
            slog::Level::Info => tracing::info!(target: RAFT, "{}", words(line)),
            slog::Level::Debug => tracing::debug!(target: RAFT, "{}", words(line)),
            slog::Level::Trace => tracing::trace!(target: RAFT, "{}", words(line)),
        }
        Ok(())
    }
}

/// The message of a line, and its fields behind it: their names are not known beforehand, as those of this log are.
fn words(line: &slog::Record<'_>) -> String {
    struct Words(String);
    impl slog::Serializer for Words {
        fn emit_arguments(&mut self, key: slog::Key, value: &fmt::Arguments<'_>) -> slog::Result {
            write!(self.0, " {key}={value}").map_err(slog::Error::from)
        }
    }
    let mut words = Words(line.msg().to_string());
    // Writing to a string does not fail.
    let _written = line.kv().serialize(line, &mut words);
    words.0
}

#[cfg(test)]
mod tests {
    use std::io::{Read as _, Seek as _};

    use super::*;

    #[test]
    fn a_filter_that_would_silence_everything_by_mistake_is_refused() {
        for sound in ["info", "info,raft=warn", "raft=warn, debug", "off", "WARN"] {
            filter(sound).expect(sound);
        }
        assert_eq!(filter("raft=warn, debug").unwrap().to_string(), filter("raft=warn,debug").unwrap().to_string());
        for nonsense in ["", "verbose", "raft=warn", "info,raft=loud", "info,[", " "] {
            filter(nonsense).expect_err(nonsense);
        }
    }

    #[test]
    fn a_flood_of_one_line_about_callers_is_one_line_and_others_are_told() {
        let subscriber = Lines::default();
        let lines = subscriber.0.clone();
        let registry = tracing_subscriber::registry().with(subscriber.with_filter(Callers::default()));
        tracing::subscriber::with_default(registry, || {
            for _ in 0..1_000 {
                tracing::warn!(target: "h2::proto::streams", "reset, reset");
                tracing::info!(target: "lectern", "own");
            }
            tracing::warn!(target: "h2::proto::streams", "another");
        });
        let lines = lines.lock().unwrap();
        let count = |target: &str| lines.iter().filter(|line| line.starts_with(target)).count();
        assert_eq!((count("h2"), count("lectern")), (2, 1_000));
    }

    #[test]
    fn a_line_of_rafts_is_one_of_this_log_with_its_fields_in_its_message() {
        let file = std::sync::Arc::new(tempfile::tempfile().unwrap());
        let lines = tracing_subscriber::fmt::layer().json().with_writer(file.clone());
        tracing::subscriber::with_default(tracing_subscriber::registry().with(lines), || {
            slog::info!(raft_logger(), "became leader at term {}", 3; "raft_id" => 7);
        });
        let mut text = String::new();
        (&*file).rewind().unwrap();
        (&*file).read_to_string(&mut text).unwrap();
        let line: serde_json::Value = serde_json::from_str(&text).unwrap();
        assert_eq!(line["fields"], serde_json::json!({"message": "became leader at term 3 raft_id=7"}));
        assert_eq!((&line["target"], &line["level"]), (&"raft".into(), &"INFO".into()));
    }

    /// Keeps the targets of all it is told.
    #[derive(Default)]
    struct Lines(std::sync::Arc<Mutex<Vec<String>>>);

    impl<S: tracing::Subscriber> Layer<S> for Lines {
        fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
            self.0.lock().unwrap().push(event.metadata().target().to_owned());
        }
    }
}
