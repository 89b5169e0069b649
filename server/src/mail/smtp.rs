//! An SMTP client that sends emails one at a time over a single connection.

use std::error::Error as _;
use std::time::Duration;

use crate::identity::AccessTokenSource;
use lettre::Message;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, CertificateStore, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt, Rset};
use lettre::transport::smtp::extension::{ClientId, MailParameter};
use tokio::time::timeout;

use super::rejection::{self, DeliveryError};
use super::{MailSecurity, MailSettings};

/// The timeout for connecting and for sending one email. If it expires, the server is treated as unavailable.
const TIMEOUT: Duration = Duration::from_mins(1);

/// An SMTP client that connects on first use.
pub(super) struct SmtpClient {
    settings: MailSettings,
    connection: Option<AsyncSmtpConnection>,
    tokens: Option<AccessTokenSource>,
}

impl SmtpClient {
    pub(super) fn new(settings: MailSettings) -> Self {
        Self { tokens: settings.oauth.clone().map(AccessTokenSource::new), settings, connection: None }
    }

    /// Sends an email to the mail server. If the server's reply is lost, returns an error even though the server may
    /// have accepted the email.
    pub(super) async fn deliver(&mut self, message: &Message) -> Result<(), DeliveryError> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => match timeout(TIMEOUT, connect(&self.settings, self.tokens.as_mut())).await {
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

async fn connect(
    settings: &MailSettings,
    tokens: Option<&mut AccessTokenSource>,
) -> Result<AsyncSmtpConnection, String> {
    let MailSettings { server, security, .. } = settings;
    let to_message = |error: Error| error.to_string();
    let domain = settings.sender().map_or_else(|| "localhost".into(), |sender| sender.email.domain().to_owned());
    let hello = ClientId::Domain(domain);
    let tls = || tls_parameters(settings);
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
    if let (Some(user), Some(tokens)) = (&settings.user, tokens) {
        let credentials = Credentials::new(user.clone(), tokens.token().await.map_err(|error| error.to_string())?);
        if let Err(error) = connection.auth(&[Mechanism::Xoauth2], &credentials).await {
            tokens.invalidate();
            return Err(format!("it rejects the access token for {user}: {error}"));
        }
    }
    Ok(connection)
}

fn tls_parameters(settings: &MailSettings) -> Result<TlsParameters, String> {
    let mut builder = TlsParameters::builder(settings.server.clone());
    if let Some(path) = &settings.ca {
        builder = builder.certificate_store(CertificateStore::None);
        for ca in lectern_tls::read_certificates(path).map_err(|error| error.to_string())? {
            builder =
                builder.add_root_certificate(Certificate::from_der(ca.to_vec()).map_err(|error| error.to_string())?);
        }
    }
    builder.build().map_err(|error| error.to_string())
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
            return handle_rejection(connection, &error, false).await;
        }
        Err(error) => return Err(server(error)),
    }
    for to in envelope.to() {
        if let Err(error) = connection.command(Rcpt::new(to.clone(), Vec::new())).await {
            return handle_rejection(connection, &error, true).await;
        }
    }
    if let Err(error) = connection.command(Data).await {
        return handle_rejection(connection, &error, false).await;
    }
    match connection.message(&message.formatted()).await {
        Ok(_) => Ok(()),
        Err(error) => handle_rejection(connection, &error, false).await,
    }
}

/// Classifies the server's rejection of an email, and resets the session for the next email. Always returns an error.
async fn handle_rejection(
    connection: &mut AsyncSmtpConnection,
    error: &Error,
    answers_recipient: bool,
) -> Result<(), DeliveryError> {
    let Some(code) = error.status() else { return Err(DeliveryError::Server(error.to_string())) };
    let text = error.source().map_or_default(ToString::to_string);
    let failure = rejection::classify(code.into(), &text, answers_recipient);
    if !matches!(failure, DeliveryError::Server(_)) {
        connection.command(Rset).await.map_err(|error| DeliveryError::Server(error.to_string()))?;
    }
    Err(failure)
}
