//! `lectern-server mail check`: a test mail.

use std::path::PathBuf;

use clap::Subcommand;

use super::compose;
use super::post::{Post, Trouble};
use crate::config::Config;
use crate::subcommand::{Problem, say};

pub(crate) const HELP: &str = "Look after mail.

  lectern-server mail check you@example.org --config server.toml

sends a test mail as this node would, and says what the mail server answered.
The node need not run. `lectern-instructor account refused` lists the addresses
that the mail server refused for good, and `lectern-monitor status` counts them.";

/// Mail.
#[derive(Debug, Subcommand)]
pub(crate) enum MailCommand {
    /// Send a test mail
    Check {
        /// To whom
        address: String,
        /// server.toml
        #[arg(long, value_name = "FILE", default_value = "server.toml")]
        config: PathBuf,
    },
}

impl MailCommand {
    /// Does it and says what came of it.
    pub(crate) fn run(self) -> Result<(), Problem> {
        let Self::Check { address, config } = self;
        let settings = Config::load(&config)?.mail;
        let settings =
            settings.ok_or_else(|| format!("{} has no [mail]: name the mail server there", config.display()))?;
        let message = compose::test_message(&address, &settings)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let server = settings.server.clone();
        let delivered = runtime.block_on(async {
            let mut post = Post::new(settings);
            let delivered = post.deliver(&message).await;
            post.close().await;
            delivered
        });
        match delivered {
            Ok(()) => say(&format!("{server} has taken a test mail to {address}. See whether it arrives.")),
            Err(Trouble::Server(problem)) => Err(problem.into()),
            Err(Trouble::Later(problem)) => {
                Err(format!("{server} does not take mail to {address} now: {problem}").into())
            }
            Err(Trouble::Refused(problem)) => Err(format!("{server} refuses {address}: {problem}").into()),
        }
    }
}
