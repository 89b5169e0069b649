//! Terminates the process when it is unsafe to continue.
//!
//! After a failed write or sync, data read from the disk can't be trusted. A panic in one thread would leave the other
//! threads waiting forever. In both cases the process prints the reason and exits. A supervisor may then restart the
//! process.

use std::backtrace::Backtrace;
use std::cell::Cell;
use std::io::{self, Write};
use std::panic::{AssertUnwindSafe, PanicHookInfo};
use std::time::Duration;

thread_local! {
    /// True while this thread runs inside [`contain`].
    static IS_CONTAINED: Cell<bool> = const { Cell::new(false) };
}

/// Logs and prints `message`, then exits with code 1. The message should say what happened and what to do.
pub fn stop(message: &str) -> ! {
    exit(message, 1)
}

/// Like [`stop`], for a fault that a restart can't fix.
pub fn stop_for_good(message: &str) -> ! {
    exit(message, permanent_exit_code())
}

/// Returns the exit code for a fault that a restart can't fix. It is 1, like for all other faults, unless a supervisor
/// asks for another one in `LECTERN_PERMANENT_EXIT_CODE`.
pub(crate) fn permanent_exit_code() -> u8 {
    std::env::var("LECTERN_PERMANENT_EXIT_CODE").ok().and_then(|code| code.parse().ok()).unwrap_or(1)
}

/// Runs `work`, and returns `None` if it panics. The panic is printed, and the process continues. The caller must
/// discard whatever `work` may have left half changed.
pub(crate) fn contain<T>(work: impl FnOnce() -> T) -> Option<T> {
    let outer = IS_CONTAINED.replace(true);
    let result = std::panic::catch_unwind(AssertUnwindSafe(work));
    IS_CONTAINED.set(outer);
    result.inspect_err(|_| metrics::counter!("lectern_panics_total").increment(1)).ok()
}

fn exit(message: &str, code: u8) -> ! {
    tracing::error!("{message}");
    crate::logging::finish();
    print_error(&format!("lectern-server stops: {message}"));
    std::process::exit(code.into())
}

/// Aborts the process immediately, without running any code that might write or respond. Use this after a failed sync.
pub fn abort(message: &str) -> ! {
    print_error(&format!("lectern-server aborts: {message}"));
    std::process::abort()
}

/// Spawns a watchdog thread that terminates the process if it is still running after `limit`.
pub fn stop_within(limit: Duration, message: &'static str) -> io::Result<()> {
    let watch = move || {
        std::thread::sleep(limit);
        stop(message)
    };
    std::thread::Builder::new().name("end".into()).spawn(watch).map(drop)
}

/// Installs a panic hook that prints the panic and aborts the process, unless the panic is contained.
///
/// A panic in the search index is only printed, because the index is derived data and the node can run without it.
pub fn abort_on_panic() {
    std::panic::set_hook(Box::new(|panic: &PanicHookInfo<'_>| {
        let thread = std::thread::current();
        let name = thread.name().unwrap_or("unnamed");
        if crate::search_index::is_index_thread() {
            print_error(&format!(
                "lectern-server continues without its search index for now: thread `{name}` panicked: {panic}"
            ));
            return;
        }
        let report = format!(
            "thread `{name}` panicked, which is a bug; please report it: {panic}\n{}",
            Backtrace::force_capture()
        );
        if !IS_CONTAINED.get() {
            abort(&report);
        }
        print_error(&report);
    }));
}

/// Prints a line on standard error. Ignores write errors, such as a closed pipe.
fn print_error(line: &str) {
    let mut stderr = std::io::stderr().lock();
    let _ignored = writeln!(stderr, "{line}").and_then(|()| stderr.flush());
}
