//! Forwards the server's stream of change events to the program.

use lectern_frontend::session::Session;
use tokio::sync::watch;

use super::{SharedScreens, check_auth};
use crate::program::{Incoming, Reply};

/// Forwards server events to the program, and ensures that only one event stream is active at a time.
#[derive(Debug, Default)]
pub struct ChangeWatcher {
    /// The sequence number of the active stream.
    current: watch::Sender<u64>,
}

impl ChangeWatcher {
    /// Forwards events until the cluster ends the stream permanently or `follow` is called again. Each new sign-in
    /// calls `follow` again.
    pub async fn follow<P: SharedScreens>(&self, session: &Session, reply: &Reply<P>) {
        let mut current = self.current.subscribe();
        self.current.send_modify(|number| *number += 1);
        let stream_number = *current.borrow_and_update();
        let mut events = session.client().watch_and_spread();
        loop {
            let item = tokio::select! {
                item = events.next() => item,
                _ = current.wait_for(|number| *number != stream_number) => return,
            };
            match item {
                Some(Ok(change)) => reply.feed().send(Incoming::Changed(change)).await,
                Some(Err(error)) => {
                    // Only report an error here if the session has ended. The screens report all other errors when
                    // their own calls fail.
                    let _ = check_auth::<P, ()>(Err(error), reply).await;
                }
                None => return,
            }
        }
    }
}
