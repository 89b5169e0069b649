//! Starts Ollama on this machine, and checks that the machine has room for a model.

use std::io::ErrorKind;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs};

use reqwest::Url;

use super::SetupError;
use crate::cli::doctor::{Finding, passed};
use crate::model::catalogue::Catalogue;
use crate::service::config::OllamaConfig;

/// How to install Ollama on this system.
pub(super) const INSTALL_COMMAND: &str =
    if cfg!(target_os = "macos") { "brew install ollama" } else { "curl -fsSL https://ollama.com/install.sh | sh" };
/// The home of the service that Ollama's installer creates on Linux.
const SERVICE_HOME: &str = "/usr/share/ollama";
const START_TIMEOUT: Duration = Duration::from_mins(1);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The free memory and disk space of Ollama's machine, in bytes. `None` if it can't be measured.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Machine {
    pub memory: Option<u64>,
    pub disk: Option<u64>,
}

impl Machine {
    pub fn of_ollama(settings: &OllamaConfig) -> Machine {
        if is_local(settings) { Machine { memory: free_memory(), disk: free_disk() } } else { Machine::default() }
    }

    /// Fails unless models of this size fit.
    pub fn check(self, bytes: u64) -> Result<Vec<Finding>, SetupError> {
        // A loaded model also needs memory for its context.
        let needed = bytes.saturating_add(bytes / 3);
        if let Some(free) = self.memory.filter(|free| *free < needed) {
            return Err(SetupError::Memory { needed, free });
        }
        if let Some(free) = self.disk.filter(|free| *free < bytes) {
            return Err(SetupError::Disk { needed: bytes, free });
        }

        let describe = |subject, free: Option<u64>| match free {
            Some(free) => passed(subject, format!("{} free", format_size(free))),
            None => Finding { is_warning: true, ..passed(subject, "can't be measured from here") },
        };
        Ok(vec![describe("memory", self.memory), describe("disk", self.disk)])
    }
}

/// Formats a size in decimal units, as Ollama does.
pub(super) fn format_size(bytes: u64) -> String {
    match bytes / 1_000_000 {
        megabytes @ ..1_000 => format!("{megabytes} MB"),
        megabytes => format!("{}.{} GB", megabytes / 1_000, megabytes % 1_000 / 100),
    }
}

/// Returns once Ollama answers. If it should run on this machine but doesn't, starts it and leaves it running.
pub(super) async fn find_or_start_ollama(
    settings: &OllamaConfig,
    catalogue: &Catalogue,
) -> Result<Finding, SetupError> {
    let address = settings.address();
    match catalogue.list().await {
        Ok(_) => return Ok(passed("Ollama", format!("answers at {address}"))),
        Err(error) if error.is_unreachable() && is_local(settings) => {}
        Err(source) => return Err(SetupError::Unreachable { address, source }),
    }

    let mut command = Command::new("ollama");
    command.arg("serve").env("OLLAMA_HOST", &address).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    // In its own process group, it survives a Ctrl-C in this terminal.
    let mut server = command.process_group(0).spawn().map_err(|error| match error.kind() {
        ErrorKind::NotFound => SetupError::NotInstalled,
        _ => SetupError::NotStarted,
    })?;

    let started = Instant::now();
    while started.elapsed() < START_TIMEOUT && matches!(server.try_wait(), Ok(None)) {
        if catalogue.list().await.is_ok() {
            return Ok(passed("Ollama", format!("started at {address}; to stop it: kill {}", server.id())));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    // Killing fails only if it has already exited.
    let _ = server.kill().and_then(|()| server.wait());
    Err(SetupError::NotStarted)
}

fn is_local(settings: &OllamaConfig) -> bool {
    Url::parse(&settings.url).is_ok_and(|url| url.scheme() == "http" && lectern_tls::is_loopback(&url))
}

fn free_memory() -> Option<u64> {
    let info = fs::read_to_string("/proc/meminfo").ok()?;
    let line = info.lines().find_map(|line| line.strip_prefix("MemAvailable:"))?;
    Some(line.trim_end_matches("kB").trim().parse::<u64>().ok()? * 1024)
}

/// Measures the disk on which Ollama keeps its models. See "Where are models stored?" in Ollama's FAQ.
fn free_disk() -> Option<u64> {
    let folder = env::var_os("OLLAMA_MODELS")
        .map(PathBuf::from)
        .or_else(|| Some(PathBuf::from(SERVICE_HOME)).filter(|home| home.exists()))
        .or_else(|| Some(env::home_dir()?.join(".ollama/models")))?;
    let disk = folder.ancestors().find_map(|path| rustix::fs::statvfs(path).ok())?;
    Some(disk.f_bavail.saturating_mul(disk.f_frsize))
}
