//! Lets a tutor or a runner find the cluster after all nodes in its configuration have gone.

use std::path::PathBuf;
use std::time::Duration;

use crate::{Client, private_file};

const REFRESH_INTERVAL: Duration = Duration::from_secs(5);

impl Client {
    /// Adds the addresses in `file` to the known nodes, and keeps the cluster's members in that file from now on. Must
    /// be called within a Tokio runtime.
    pub fn remember_members(&self, file: PathBuf) {
        // Ignore the file once the configuration has changed, because it may now name another cluster.
        let header = format!("# The members of the cluster at {}\n", self.options().endpoints.join(" "));
        let saved = std::fs::read_to_string(&file).unwrap_or_default();
        for address in saved.strip_prefix(&header).unwrap_or_default().lines() {
            self.nodes().learn(address, self.options());
        }
        let client = self.clone();
        tokio::spawn(async move {
            loop {
                tokio::time::sleep(REFRESH_INTERVAL).await;
                client.statuses().await;
                let members = client.nodes().members();
                let text = format!("{header}{}\n", members.join("\n"));
                if !members.is_empty()
                    && std::fs::read_to_string(&file).unwrap_or_default() != text
                    && let Err(error) = private_file::replace(&file, &text)
                {
                    tracing::warn!(%error, "cannot save the addresses of the cluster's members");
                }
            }
        });
    }
}
