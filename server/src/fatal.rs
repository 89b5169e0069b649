//! Terminates the process when it is unsafe to continue.
//!
//! After a failed write or sync, data read from the disk can't be trusted. A panic in one thread would leave the other
//! threads waiting forever. In both cases the process prints the reason and exits. A supervisor may then restart the
//! process.

use std::backtrace::Backtrace;
use std::io::{self, Write};
use std::panic::PanicHookInfo;
use std::time::Duration;

/// Logs and prints `message`, then exits with code 1. The message should say what happened and what to do.
pub fn stop(message: &str) -> ! {
    tracing::error!("{message}");
    print_error(&format!("lectern-server stops: {message}"));
    std::process::exit(1)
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

/// Installs a panic hook that prints the panic and aborts the process.
///
/// A panic in the search index is only printed, because the index is derived data and the node can run without it.
pub fn abort_on_panic() {
    std::panic::set_hook(Box::new(|panic: &PanicHookInfo<'_>| {
        let thread = std::thread::current();
        let name = thread.name().unwrap_or("unnamed");
        if lectern_search_index::is_index_thread() {
            print_error(&format!(
                "lectern-server continues without its search index for now: thread `{name}` panicked: {panic}"
            ));
            return;
        }
        abort(&format!(
            "thread `{name}` panicked, which is a bug; please report it: {panic}\n{}",
            Backtrace::force_capture()
        ));
    }));
}

/// Prints a line on standard error. Ignores write errors, such as a closed pipe.
fn print_error(line: &str) {
    let mut stderr = std::io::stderr().lock();
    let _ignored = writeln!(stderr, "{line}").and_then(|()| stderr.flush());
}
