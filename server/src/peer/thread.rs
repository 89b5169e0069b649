//! The thread that runs all connections to peers.
//!
//! A write crosses these connections four times. On the clients' runtime, it would wait behind their handshakes and
//! calls each time, and so would heartbeats. A single thread also wakes no other to share its work.
//!
//! Nothing on this thread may wait for the disk, so snapshots are read and stored on the clients' runtime.

use std::io;
use std::thread::JoinHandle;
use std::time::Duration;

use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;

/// How long the thread waits for a blocking task, such as a name lookup, when it ends.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// Starts the thread, and returns its runtime. It ends together with the caller's runtime.
pub(crate) fn start() -> io::Result<Handle> {
    let runtime = Builder::new_current_thread().enable_all().build()?;
    let handle = runtime.handle().clone();

    let (stop, stopped) = oneshot::channel();
    let thread = std::thread::Builder::new().name("peers".into()).spawn(move || {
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
