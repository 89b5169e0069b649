//! The parent side of extraction: starts the child process, enforces its limits and interprets its exit.

use std::io::{self, Read};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process_group};

use crate::extract::answer::Answer;
use crate::extract::{ExtractError, Limits, MAX_IMAGE_BYTES, Page, PageImage};

/// The file name of the helper program that runs as the child process.
const PROGRAM: &str = "lectern-extract";

/// How many bytes of the child's standard error are kept to explain a crash.
const MAX_STDERR_BYTES: u64 = 8 << 10;

/// The signature of a PNG file, and its final chunk.
const PNG_START: &[u8] = b"\x89PNG\r\n\x1a\n";
const PNG_END: &[u8] = b"IEND\xae\x42\x60\x82";

/// Returns the path of `lectern-extract` if it is installed next to the running executable.
pub fn default_helper() -> Option<PathBuf> {
    let current_exe = std::env::current_exe().ok()?;
    let directory = current_exe.parent()?;

    // Cargo puts examples one level below the binaries, and tests in `build/PACKAGE/HASH/out`.
    let levels_up = match directory.file_name().and_then(|name| name.to_str()) {
        Some("examples") => 1,
        Some("out") => 4,
        _ => 0,
    };
    let folders = std::iter::once(directory).chain(directory.ancestors().nth(levels_up));
    folders.map(|folder| folder.join(PROGRAM)).find(|path| path.is_file())
}

/// Extracts the pages of `file` by running `helper` (see [`default_helper`]). Blocks until the helper exits, but no
/// longer than [`Limits::wall`], even if the file makes the parser hang. The file is read as a PDF unless its name ends
/// in `.docx`.
///
/// Pages are returned in order, numbered from 1. A document without pages fails with [`ExtractError::Damaged`].
pub fn extract_pages(helper: &Path, file: &Path, limits: &Limits) -> Result<Vec<Page>, ExtractError> {
    let finished = run_child(helper, file, &[], limits)?;
    match parse_output(&finished.output) {
        ParsedOutput::Pages(pages) if pages.is_empty() => Err(damaged("it has no pages")),
        ParsedOutput::Pages(pages) => Ok(pages),
        ParsedOutput::Failed(failure) => Err(failure.into_error(file)),
        ParsedOutput::Malformed => Err(finished.crash(limits)),
    }
}

/// Draws a page of a PDF, or a PNG or JPEG picture, by running `helper`. Returns a PNG image. Blocks like
/// [`extract_pages`].
pub fn render_page(helper: &Path, file: &Path, wanted: PageImage, limits: &Limits) -> Result<Vec<u8>, ExtractError> {
    let options = [
        format!("--draw={}", wanted.page),
        format!("--width={}", wanted.max_width),
        format!("--height={}", wanted.max_height),
    ];
    let finished = run_child(helper, file, &options, limits)?;
    let output = &finished.output;
    if output.starts_with(PNG_START) && output.ends_with(PNG_END) && output.len() <= MAX_IMAGE_BYTES {
        return Ok(finished.output);
    }
    match parse_output(output) {
        ParsedOutput::Failed(failure) => Err(failure.into_error(file)),
        _ => Err(finished.crash(limits)),
    }
}

/// A child process that has exited.
struct Finished {
    output: Vec<u8>,
    status: ExitStatus,
    elapsed: Duration,
    diagnostics: mpsc::Receiver<Vec<u8>>,
}

impl Finished {
    /// Returns the error for a child whose output is incomplete.
    fn crash(&self, limits: &Limits) -> ExtractError {
        // Every process that could write to the child's stderr is dead. This call therefore only waits for the reader
        // thread to be scheduled.
        let diagnostics = self.diagnostics.recv_timeout(Duration::from_secs(1)).unwrap_or_default();
        classify_crash(self.status, &String::from_utf8_lossy(&diagnostics), limits, self.elapsed)
    }
}

/// Runs the child until it closes its output or exceeds a limit.
fn run_child(helper: &Path, file: &Path, options: &[String], limits: &Limits) -> Result<Finished, ExtractError> {
    let started = Instant::now();
    let mut child = spawn_child(helper, file, options, limits)?;
    let stdout = child.stdout.take().expect("stdout is piped");
    let stderr = child.stderr.take().expect("stderr is piped");
    let (output_sender, output_receiver) = mpsc::sync_channel(1);
    let (diagnostics_sender, diagnostics_receiver) = mpsc::sync_channel(1);
    let max_output = limits.max_output_bytes;
    let readers = [
        read_on_thread("extract-output", move || drop(output_sender.send(read_at_most(stdout, max_output)))),
        read_on_thread("extract-errors", move || drop(diagnostics_sender.send(read_and_drain(stderr)))),
    ];
    if let Some(error) = readers.into_iter().find_map(Result::err) {
        kill_and_reap(&mut child)?;
        return Err(error);
    }
    let remaining = limits.wall.saturating_sub(started.elapsed());
    let output = output_receiver.recv_timeout(remaining);
    // The child has closed its output or timed out. Kill the child in case it is still running. If it is already
    // exiting, the kill doesn't change its exit status.
    let status = kill_and_reap(&mut child)?;
    let elapsed = started.elapsed();
    let Ok(output) = output else {
        return Err(ExtractError::TimedOut { after: elapsed });
    };
    let output = output.map_err(|error| ExtractError::Helper { detail: format!("reading its output: {error}") })?;
    if output.len() as u64 > max_output {
        return Err(ExtractError::TooLarge { detail: format!("its text is longer than {max_output} bytes") });
    }
    Ok(Finished { output, status, elapsed, diagnostics: diagnostics_receiver })
}

/// Starts the child in its own process group, so that it can be killed along with any processes it spawns.
fn spawn_child(helper: &Path, file: &Path, options: &[String], limits: &Limits) -> Result<Child, ExtractError> {
    // Use an absolute path: the child runs in `/`, and a path starting with '-' would be parsed as an option.
    let file =
        std::path::absolute(file).map_err(|source| ExtractError::Unreadable { path: file.to_owned(), source })?;
    Command::new(helper)
        .arg("--json")
        .arg(format!("--cpu-seconds={}", limits.cpu_seconds))
        .arg(format!("--address-space-bytes={}", limits.address_space_bytes))
        .args(options)
        .arg(file)
        .env_clear()
        .current_dir("/")
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .process_group(0)
        .spawn()
        .map_err(|source| match source.kind() {
            io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied => {
                ExtractError::HelperMissing { path: helper.to_owned(), source }
            }
            _ => ExtractError::Helper { detail: format!("starting {}: {source}", helper.display()) },
        })
}

/// Kills and reaps the child. If the child had already exited, returns its original exit status.
fn kill_and_reap(child: &mut Child) -> Result<ExitStatus, ExtractError> {
    // The child hasn't been reaped, so its PID can't have been reused. Ignore errors, since the child may have exited
    // already.
    if let Some(group) = i32::try_from(child.id()).ok().and_then(Pid::from_raw) {
        let _ = kill_process_group(group, Signal::KILL);
    }
    let _ = child.kill();
    child.wait().map_err(|error| ExtractError::Helper { detail: format!("waiting for its end: {error}") })
}

fn read_on_thread(name: &str, read: impl FnOnce() + Send + 'static) -> Result<(), ExtractError> {
    std::thread::Builder::new()
        .name(name.into())
        .spawn(read)
        .map(drop)
        .map_err(|error| ExtractError::Helper { detail: format!("starting a thread: {error}") })
}

/// Reads up to `max + 1` bytes. The extra byte lets the caller detect that the limit was exceeded.
fn read_at_most(reader: impl Read, max: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    reader.take(max.saturating_add(1)).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Returns the first `MAX_STDERR_BYTES` bytes and discards the rest, so that the child never blocks on a full pipe.
fn read_and_drain(mut reader: impl Read) -> Vec<u8> {
    let mut bytes = Vec::new();
    let _ = reader.by_ref().take(MAX_STDERR_BYTES).read_to_end(&mut bytes);
    let _ = io::copy(&mut reader, &mut io::sink());
    bytes
}

enum ParsedOutput {
    Pages(Vec<Page>),
    Failed(crate::extract::Failure),
    /// The final summary line is missing, or a line is invalid or out of order.
    Malformed,
}

fn parse_output(output: &[u8]) -> ParsedOutput {
    let Ok(output) = std::str::from_utf8(output) else { return ParsedOutput::Malformed };
    let mut pages: Vec<Page> = Vec::new();
    let mut lines = output.lines();
    while let Some(line) = lines.next() {
        match serde_json::from_str(line) {
            Ok(Answer::Page { page, text }) if page as usize == pages.len() + 1 => {
                // Sanitise the text again, since the child process is not trusted to have done so.
                pages.push(Page::from_pdf(page, &text));
            }
            Ok(Answer::End { end }) if end.pages as usize == pages.len() && lines.next().is_none() => {
                return ParsedOutput::Pages(pages);
            }
            Ok(Answer::Failed { failed }) => return ParsedOutput::Failed(failed),
            _ => return ParsedOutput::Malformed,
        }
    }
    ParsedOutput::Malformed
}

/// Chooses the error to report when the child exited without complete output. Uses the child's exit status and stderr.
fn classify_crash(status: ExitStatus, diagnostics: &str, limits: &Limits, elapsed: Duration) -> ExtractError {
    const SIGXCPU: i32 = Signal::XCPU.as_raw();
    const SIGKILL: i32 = Signal::KILL.as_raw();
    if diagnostics.contains("memory allocation of") {
        let detail = format!("it needs more than {} MiB of memory", limits.address_space_bytes >> 20);
        return ExtractError::TooLarge { detail };
    }
    if diagnostics.contains("has overflowed its stack") {
        return damaged("it is nested too deeply");
    }
    match status.signal() {
        Some(SIGXCPU) => ExtractError::TimedOut { after: elapsed },
        // The kernel sends SIGKILL when the machine runs out of memory, so the file may be fine.
        Some(SIGKILL) => ExtractError::Helper { detail: "it was killed, perhaps for lack of memory".into() },
        Some(signal) => damaged(format!("the reader was ended by signal {signal}")),
        None if status.success() => damaged("the reader stopped in the middle"),
        None => {
            let first_line = diagnostics.lines().next().unwrap_or("nothing");
            ExtractError::Helper { detail: format!("it ended with {status} and said: {first_line}") }
        }
    }
}

fn damaged(detail: impl Into<String>) -> ExtractError {
    ExtractError::Damaged { detail: detail.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page_count(output: &str) -> Option<usize> {
        match parse_output(output.as_bytes()) {
            ParsedOutput::Pages(pages) => Some(pages.len()),
            _ => None,
        }
    }

    #[test]
    fn rejects_incomplete_or_malformed_output() {
        assert_eq!(page_count("{\"page\":1,\"text\":\"a\"}\n{\"end\":{\"pages\":1}}\n"), Some(1));
        assert_eq!(page_count("{\"page\":1,\"text\":\"a\"}\n"), None);
        assert_eq!(page_count("{\"page\":1,\"text\":\"a\"}\n{\"end\":{\"pages\":2}}\n"), None);
        assert_eq!(page_count("{\"page\":2,\"text\":\"a\"}\n{\"end\":{\"pages\":1}}\n"), None);
        assert_eq!(page_count("{\"end\":{\"pages\":0}}\n{\"page\":1,\"text\":\"a\"}\n"), None);
        assert_eq!(page_count("noise\n{\"end\":{\"pages\":0}}\n"), None);
        assert_eq!(page_count(""), None);
    }

    #[test]
    fn sigkill_is_not_reported_as_damaged_file() {
        let ended_by = |signal: Signal| {
            classify_crash(ExitStatus::from_raw(signal.as_raw()), "", &Limits::default(), Duration::ZERO)
        };
        assert!(matches!(ended_by(Signal::KILL), ExtractError::Helper { .. }));
        assert!(matches!(ended_by(Signal::SEGV), ExtractError::Damaged { .. }));
    }

    #[test]
    fn sanitises_child_output() {
        let ParsedOutput::Pages(pages) =
            parse_output(b"{\"page\":1,\"text\":\"a\\u001bb\"}\n{\"end\":{\"pages\":1}}\n")
        else {
            panic!("not understood");
        };
        assert_eq!(pages[0].text, "ab");
    }
}
