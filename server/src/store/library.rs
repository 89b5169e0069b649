//! The differences between the bundled RocksDB and an older one from the system, which the demo and the tests may use.

use std::path::Path;
use std::{fmt, fs};

use rocksdb::Options;
use rocksdb::statistics::Ticker;

use super::StoreProblem;

/// A release of RocksDB. Patch releases share their formats and options.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RocksVersion {
    major: u32,
    minor: u32,
}

impl RocksVersion {
    /// Returns the version of the system's library, or `None` if the server has the bundled one.
    fn of_system() -> Option<Self> {
        Self::parse(option_env!("LECTERN_SYSTEM_ROCKSDB")?)
    }

    /// Returns the newest version that wrote to a database. RocksDB records it in the `[Version]` section of the
    /// `OPTIONS-` files, which checkpoints have too ("RocksDB Options File" in its wiki).
    fn of_database(path: &Path) -> Option<Self> {
        let files = fs::read_dir(path).ok()?.flatten();
        files
            .filter(|file| file.file_name().to_string_lossy().starts_with("OPTIONS-"))
            .filter_map(|file| fs::read_to_string(file.path()).ok())
            .filter_map(|text| text.lines().find_map(|line| Self::parse(line.trim().strip_prefix("rocksdb_version=")?)))
            .max()
    }

    fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.split('.');
        let major = numbers.next()?.parse().ok()?;
        let minor = numbers.next()?.parse().ok()?;
        Some(Self { major, minor })
    }
}

impl fmt::Display for RocksVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)
    }
}

/// Logs which RocksDB the server has.
pub(crate) fn log_library() {
    if let Some(version) = RocksVersion::of_system() {
        tracing::info!(%version, "using the system's RocksDB, which is meant for demos and tests");
    } else {
        tracing::info!("using the bundled RocksDB");
    }
}

/// Refuses a database from a newer RocksDB, whose files the system's library would report as corrupt.
pub(crate) fn require_known_format(path: &Path) -> Result<(), StoreProblem> {
    if let Some(library) = RocksVersion::of_system()
        && let Some(data) = RocksVersion::of_database(path)
        && data > library
    {
        return Err(StoreProblem::NewerFormat { path: path.display().to_string(), data, library });
    }
    Ok(())
}

/// Returns true if RocksDB has `max_manifest_space_amp_pct`. Without the option, it behaves as if that were 0.
pub(super) fn has_manifest_space_option() -> bool {
    RocksVersion::of_system().is_none_or(|version| version >= RocksVersion { major: 10, minor: 9 })
}

#[cfg(not(system_rocksdb))]
pub(super) fn ticker_count(statistics: &Options, ticker: Ticker) -> u64 {
    statistics.get_ticker_count(ticker)
}

/// Reads one of RocksDB's counters by its name, because their numbers differ between versions.
#[cfg(system_rocksdb)]
pub(super) fn ticker_count(statistics: &Options, ticker: Ticker) -> u64 {
    let report = statistics.get_statistics().unwrap_or_default();
    let prefix = format!("{} COUNT : ", ticker.name());
    report.lines().find_map(|line| line.strip_prefix(&prefix)?.parse().ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use rocksdb::{DB, InfoLogger, LogLevel};

    use super::*;

    #[test]
    fn logger_gets_the_version_that_the_database_records() {
        let temp = tempfile::tempdir().unwrap();
        let (sender, lines) = mpsc::channel();
        let mut options = Options::default();
        options.create_if_missing(true);
        options.set_info_logger(InfoLogger::new_callback_logger(LogLevel::Info, move |_, text| {
            let _test_ended = sender.send(text.to_owned());
        }));

        drop(DB::open(&options, temp.path()).unwrap());

        let version = RocksVersion::of_database(temp.path()).unwrap();
        assert!(lines.try_iter().any(|line| line.contains(&format!("RocksDB version: {version}."))));
        assert!(require_known_format(temp.path()).is_ok());
    }

    #[cfg(system_rocksdb)]
    #[test]
    fn newer_format_is_not_damage() {
        use crate::store::{Caches, LogDb, StateDb};

        let temp = tempfile::tempdir().unwrap();
        let caches = Caches::new(8 << 20, 8 << 20);
        drop(StateDb::open(temp.path(), &caches).unwrap());
        fs::write(temp.path().join("OPTIONS-999999"), "[Version]\n  rocksdb_version=100.2.1\n").unwrap();

        for problem in [
            StateDb::open(temp.path(), &caches).err(),
            StateDb::open_read_only(temp.path(), &caches).err(),
            LogDb::open(temp.path(), &caches).err(),
            LogDb::open_read_only(temp.path(), &caches).err(),
        ] {
            let problem = problem.unwrap();
            assert!(!problem.is_damage());
            assert!(problem.to_string().contains("newer format of RocksDB 100.2"), "{problem}");
        }
    }
}
