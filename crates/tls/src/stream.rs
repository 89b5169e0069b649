//! The client side of a connection, with or without TLS, and the TLS errors that it can report.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use rustls::{AlertDescription, CertificateError, InvalidMessage};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, ReadBuf};

use crate::Untrusted;

/// The TLS record types for alerts and handshakes. A plaintext HTTP/2 connection never starts with these bytes.
const TLS_RECORD_TYPES: [u8; 2] = [0x15, 0x16];

/// A TLS-related reason why a connection failed. Plain network errors are not included.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    /// We rejected the peer's certificate.
    #[error("its certificate is not accepted: {0}")]
    Untrusted(Untrusted),
    /// The peer rejected our certificate, or requires one and we sent none.
    #[error(
        "it does not accept this side's certificate, or needs one: {0}; it may belong to another cluster, or its \
         certificate authority may be retired; see its log"
    )]
    NotAccepted(String),
    /// We require a certificate, but the peer sent none.
    #[error("it has no certificate")]
    NoCertificate,
    /// We use TLS, but the peer doesn't.
    #[error("it does not use TLS, and nothing is sent to it in clear text")]
    SpeaksClearText,
    /// The peer uses TLS, but we don't.
    #[error("it uses TLS, but no certificate authority is known to verify it")]
    SpeaksTls,
    /// Any other TLS error.
    #[error("TLS: {0}")]
    Tls(String),
}

impl Problem {
    /// Extracts the TLS problem from an I/O error. Returns `None` for a plain network error.
    pub fn from_io_error(error: &io::Error) -> Option<Self> {
        if error.kind() == io::ErrorKind::UnexpectedEof && error.get_ref().is_some() {
            return Some(Self::Tls("it ended the connection during the handshake; does it use TLS?".into()));
        }
        let inner = error.get_ref()?;
        if let Some(problem) = inner.downcast_ref::<Self>() {
            return Some(problem.clone());
        }
        inner.downcast_ref::<rustls::Error>().map(Self::from_rustls_error)
    }

    fn from_rustls_error(error: &rustls::Error) -> Self {
        match error {
            rustls::Error::InvalidCertificate(CertificateError::Other(rustls::OtherError(inner))) => {
                match inner.downcast_ref::<Untrusted>() {
                    Some(untrusted) => Self::Untrusted(untrusted.clone()),
                    None => Self::Tls(error.to_string()),
                }
            }
            rustls::Error::NoCertificatesPresented => Self::NoCertificate,
            rustls::Error::InvalidMessage(InvalidMessage::InvalidContentType) => Self::SpeaksClearText,
            rustls::Error::AlertReceived(alert) if is_certificate_alert(*alert) => {
                Self::NotAccepted(format!("{alert:?}"))
            }
            other => Self::Tls(other.to_string()),
        }
    }
}

fn is_certificate_alert(alert: AlertDescription) -> bool {
    matches!(
        alert,
        AlertDescription::BadCertificate
            | AlertDescription::UnsupportedCertificate
            | AlertDescription::CertificateRevoked
            | AlertDescription::CertificateExpired
            | AlertDescription::CertificateUnknown
            | AlertDescription::UnknownCA
            | AlertDescription::AccessDenied
            | AlertDescription::CertificateRequired
            | AlertDescription::DecryptError
    )
}

/// An asynchronous, bidirectional byte stream.
pub trait Io: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Io for T {}

/// The client side of a connection, with or without TLS.
pub struct ClientStream {
    io: Box<dyn Io>,
    secure: bool,
    /// True until a plaintext connection receives its first byte.
    awaiting_first_byte: bool,
    /// Bytes that `wait_until_accepted` read ahead. They are returned by the next reads.
    read_ahead: Vec<u8>,
}

impl std::fmt::Debug for ClientStream {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ClientStream").field("secure", &self.secure).finish_non_exhaustive()
    }
}

impl ClientStream {
    pub(crate) fn new(io: impl Io + 'static, secure: bool) -> Self {
        Self { io: Box::new(io), secure, awaiting_first_byte: true, read_ahead: Vec::new() }
    }

    /// Waits for the server's first bytes, which HTTP/2 servers send unprompted.
    ///
    /// In TLS 1.3, the server verifies the client's certificate after the client has finished its handshake. Only data
    /// from the server proves that the client was accepted.
    pub(crate) async fn wait_until_accepted(mut self) -> io::Result<Self> {
        let mut buffer = [0; 1_024];
        let count = self.read(&mut buffer).await?;
        if count == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        self.read_ahead.extend_from_slice(&buffer[..count]);
        Ok(self)
    }
}

impl AsyncRead for ClientStream {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        if !self.read_ahead.is_empty() {
            let count = self.read_ahead.len().min(buffer.remaining());
            buffer.put_slice(&self.read_ahead[..count]);
            self.read_ahead.drain(..count);
            return Poll::Ready(Ok(()));
        }
        let before = buffer.filled().len();
        let polled = Pin::new(&mut self.io).poll_read(cx, buffer);
        if self.secure {
            return polled.map_err(|error| match Problem::from_io_error(&error) {
                Some(problem @ Problem::NotAccepted(_)) => io::Error::other(problem),
                _ => error,
            });
        }
        if self.awaiting_first_byte
            && let Some(first) = buffer.filled().get(before)
        {
            self.awaiting_first_byte = false;
            if TLS_RECORD_TYPES.contains(first) {
                return Poll::Ready(Err(io::Error::other(Problem::SpeaksTls)));
            }
        }
        polled
    }
}

impl AsyncWrite for ClientStream {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.io).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_shutdown(cx)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.io).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.io.is_write_vectored()
    }
}
