//! A runtime on a thread of its own, for tasks that must not queue up with the clients' calls.
//!
//! The connections to peers have one. A write crosses them four times, and would wait behind the calls each time, as
//! would heartbeats. The clients' handshakes have another, because hundreds of them would hold up every ping.
//!
//! Nothing on such a thread may wait for the disk, so snapshots are read and stored on the clients' runtime.

use std::io;
use std::thread::JoinHandle;
use std::time::Duration;

use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;

/// How long the thread waits for a blocking task, such as a name lookup, when it ends.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// Starts the thread, and returns its runtime. It ends together with the caller's runtime.
pub(crate) fn start(name: &str) -> io::Result<Handle> {
    let runtime = Builder::new_current_thread().enable_all().build()?;
    let handle = runtime.handle().clone();

    let (stop, stopped) = oneshot::channel();
    let thread = std::thread::Builder::new().name(name.into()).spawn(move || {
        let _sender_dropped = runtime.block_on(stopped);
        runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    })?;

    let guard = StopOnDrop(Some((stop, thread)));
    tokio::spawn(async move {
        let _guard = guard;
        std::future::pending::<()>().await;
    });
    Ok(handle)
}

/// Ends the thread and waits for it, because its tasks keep the port and the databases open.
struct StopOnDrop(Option<(oneshot::Sender<()>, JoinHandle<()>)>);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.0.take() {
            drop(stop);
            let _panic_aborts = thread.join();
        }
    }
}
