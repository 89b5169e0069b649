//! `lectern-server mail check`: sends a test email.

use std::path::PathBuf;

use clap::Subcommand;

use super::compose;
use super::rejection::DeliveryError;
use super::smtp::SmtpClient;
use crate::config::Config;
use crate::subcommand::{CliError, print_line};

pub(crate) const HELP: &str = "Test the email settings.

  lectern-server mail check you@example.org --config server.toml

sends a test email as this node would, and says what the mail server answered.
The node need not run. `lectern-instructor account refused` lists the addresses
that the mail server refused for good, and `account reset-mail` tries them again.";

/// The `mail` subcommands.
#[derive(Debug, Subcommand)]
pub(crate) enum MailCommand {
    /// Send a test email
    Check {
        /// The recipient's address
        address: String,
        /// The node's configuration file
        #[arg(long, value_name = "FILE", default_value = "server.toml")]
        config: PathBuf,
    },
}

impl MailCommand {
    /// Runs the subcommand and prints the result.
    pub(crate) fn run(self) -> Result<(), CliError> {
        let Self::Check { address, config } = self;
        let settings = Config::load(&config)?.mail;
        let settings =
            settings.ok_or_else(|| format!("{} has no [mail]: name the mail server there", config.display()))?;
        let message = compose::test_message(&address, &settings)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let server = settings.server.clone();
        let delivered = runtime.block_on(async {
            let mut smtp = SmtpClient::new(settings);
            let delivered = smtp.deliver(&message).await;
            smtp.close().await;
            delivered
        });
        match delivered {
            Ok(()) => print_line(&format!("{server} accepted a test email for {address}. Check that it arrives.")),
            Err(DeliveryError::Server(problem)) => Err(problem.into()),
            Err(DeliveryError::Temporary(problem)) => {
                Err(format!("{server} can't accept email for {address} right now: {problem}").into())
            }
            Err(DeliveryError::Refused(problem)) => Err(format!("{server} refuses {address}: {problem}").into()),
        }
    }
}
