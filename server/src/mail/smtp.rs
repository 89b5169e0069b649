//! An SMTP client that sends emails one at a time over a single connection.

use std::time::Duration;

use lettre::Message;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt, Rset};
use lettre::transport::smtp::extension::{ClientId, MailParameter};
use tokio::time::timeout;

use super::{MailSecurity, MailSettings};

/// The timeout for connecting and for sending one email. If it expires, the server is treated as unavailable.
const TIMEOUT: Duration = Duration::from_mins(1);

/// The reason why an email was not delivered.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum DeliveryError {
    /// The server is unavailable, so all emails have to wait.
    Server(String),
    /// The server rejected this email temporarily.
    Temporary(String),
    /// The server rejected the address permanently.
    Refused(String),
}

/// An SMTP client that connects on first use.
pub(super) struct SmtpClient {
    settings: MailSettings,
    connection: Option<AsyncSmtpConnection>,
}

impl SmtpClient {
    pub(super) fn new(settings: MailSettings) -> Self {
        Self { settings, connection: None }
    }

    /// Sends an email to the mail server. If the server's reply is lost, returns an error even though the server may
    /// have accepted the email.
    pub(super) async fn deliver(&mut self, message: &Message) -> Result<(), DeliveryError> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => match timeout(TIMEOUT, connect(&self.settings)).await {
                Ok(connected) => connected.map_err(|problem| self.server_error(&problem))?,
                Err(_) => return Err(self.server_error("it does not answer")),
            },
        };
        let Ok(delivered) = timeout(TIMEOUT, send_message(&mut connection, message)).await else {
            return Err(self.server_error("it stopped answering"));
        };
        match delivered {
            Err(DeliveryError::Server(problem)) => Err(self.server_error(&problem)),
            answered => {
                self.connection = Some(connection);
                answered
            }
        }
    }

    /// Closes the connection, if there is one.
    pub(super) async fn close(&mut self) {
        if let Some(mut connection) = self.connection.take() {
            // Errors don't matter here, because the server has already acknowledged every email.
            let _gone = timeout(Duration::from_secs(1), connection.quit()).await;
        }
    }

    fn server_error(&self, problem: &str) -> DeliveryError {
        let MailSettings { server, .. } = &self.settings;
        DeliveryError::Server(format!("the mail server {server}:{} cannot be used: {problem}", self.settings.port()))
    }
}

async fn connect(settings: &MailSettings) -> Result<AsyncSmtpConnection, String> {
    let MailSettings { server, security, .. } = settings;
    let to_message = |error: Error| error.to_string();
    let domain = settings.sender().map_or_else(|| "localhost".into(), |sender| sender.email.domain().to_owned());
    let hello = ClientId::Domain(domain);
    let tls = || TlsParameters::new(server.clone()).map_err(to_message);
    let implicit_tls = if *security == MailSecurity::Tls { Some(tls()?) } else { None };
    let address = (&**server, settings.port());
    let mut connection = AsyncSmtpConnection::connect_tokio1(address, Some(TIMEOUT), &hello, implicit_tls, None)
        .await
        .map_err(to_message)?;
    if *security == MailSecurity::Starttls {
        connection.starttls(tls()?, &hello).await.map_err(to_message)?;
    }
    if let (Some(user), Some(file)) = (&settings.user, &settings.password_file) {
        let password = tokio::fs::read_to_string(file).await;
        let password = password.map_err(|error| format!("cannot read {}: {error}", file.display()))?;
        let credentials = Credentials::new(user.clone(), password.trim_end_matches(['\r', '\n']).to_owned());
        connection.auth(&[Mechanism::Plain, Mechanism::Login], &credentials).await.map_err(to_message)?;
    }
    Ok(connection)
}

async fn send_message(connection: &mut AsyncSmtpConnection, message: &Message) -> Result<(), DeliveryError> {
    let server = |error: Error| DeliveryError::Server(error.to_string());
    let envelope = message.envelope();
    let mut addresses = envelope.to().iter().chain(envelope.from());
    let utf8_parameter =
        (!addresses.all(|address| address.to_string().is_ascii())).then_some(MailParameter::SmtpUtfEight);
    let has_non_ascii_recipient = envelope.to().iter().any(|address| !address.to_string().is_ascii());
    let from = Mail::new(envelope.from().cloned(), utf8_parameter.into_iter().collect());
    match connection.command(from).await {
        Ok(_) => {}
        // The server doesn't support non-ASCII addresses. Fail only this recipient, so that others still get email.
        Err(error) if has_non_ascii_recipient && error.is_permanent() => {
            return handle_rejection(connection, &error).await;
        }
        Err(error) => return Err(server(error)),
    }
    for to in envelope.to() {
        if let Err(error) = connection.command(Rcpt::new(to.clone(), Vec::new())).await {
            return handle_rejection(connection, &error).await;
        }
    }
    if let Err(error) = connection.command(Data).await {
        return handle_rejection(connection, &error).await;
    }
    match connection.message(&message.formatted()).await {
        Ok(_) => Ok(()),
        // The server rejected the content or is too busy. Both may be temporary, so retry later.
        Err(error) if error.is_permanent() || error.is_transient() => Err(DeliveryError::Temporary(error.to_string())),
        Err(error) => Err(server(error)),
    }
}

/// Classifies the server's rejection of an email, and resets the session for the next email. Always returns an error.
async fn handle_rejection(connection: &mut AsyncSmtpConnection, error: &Error) -> Result<(), DeliveryError> {
    let problem = error.to_string();
    let failure = match error {
        error if error.is_permanent() && !is_relay_rejection(&problem) => DeliveryError::Refused(problem),
        error if error.is_permanent() || error.is_transient() => DeliveryError::Temporary(problem),
        _ => return Err(DeliveryError::Server(problem)),
    };
    connection.command(Rset).await.map_err(|error| DeliveryError::Server(error.to_string()))?;
    Err(failure)
}

/// Returns true if a rejection is due to relay policy rather than the recipient's address. An example is
/// `554 5.7.1 Relay access denied`. Reconfiguring this node or the mail server can fix such a rejection.
fn is_relay_rejection(problem: &str) -> bool {
    problem.contains(": 5.7.") || problem.to_lowercase().contains("relay")
}
