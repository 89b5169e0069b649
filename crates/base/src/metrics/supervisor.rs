//! Reports the process's state to the service manager, as systemd expects of a unit with `Type=notify`.

use std::ffi::OsStr;
use std::io;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::time::Duration;

/// The environment variable with the service manager's socket address. It is unset if there is no service manager.
const SOCKET: &str = "NOTIFY_SOCKET";
/// The send timeout, so that an unresponsive service manager can't block the process.
const SEND_TIMEOUT: Duration = Duration::from_secs(5);

/// A lifecycle state to report to the service manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase<'a> {
    /// The process is still starting. The text says what it is waiting for.
    Waiting(&'a str),
    /// The process is serving requests.
    Ready,
    /// The process was asked to stop and is finishing its work.
    Stopping,
}

/// Reports the phase to the service manager. Does nothing if there is no service manager.
pub fn notify(phase: Phase<'_>) -> io::Result<()> {
    std::env::var_os(SOCKET).map_or(Ok(()), |socket| send(&socket, phase))
}

fn send(socket: &OsStr, phase: Phase<'_>) -> io::Result<()> {
    let message = match phase {
        Phase::Waiting(reason) => format!("STATUS={reason}"),
        Phase::Ready => "READY=1\nSTATUS=".to_owned(),
        Phase::Stopping => "STOPPING=1".to_owned(),
    };
    let sender = UnixDatagram::unbound()?;
    sender.set_write_timeout(Some(SEND_TIMEOUT))?;
    sender.send_to_addr(message.as_bytes(), &address(socket)?)?;
    Ok(())
}

/// Parses a socket address. An address that starts with `@` is a Linux abstract socket name. Any other address is a
/// file path.
fn address(socket: &OsStr) -> io::Result<SocketAddr> {
    #[cfg(target_os = "linux")]
    {
        use std::os::linux::net::SocketAddrExt as _;
        use std::os::unix::ffi::OsStrExt as _;
        if let Some(name) = socket.as_bytes().strip_prefix(b"@") {
            return SocketAddr::from_abstract_name(name);
        }
    }
    SocketAddr::from_pathname(socket)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn receive(listener: &UnixDatagram) -> String {
        let mut message = [0; 256];
        let length = listener.recv(&mut message).expect("a message");
        String::from_utf8_lossy(&message[..length]).into_owned()
    }

    #[test]
    fn sends_message_for_each_phase() {
        let folder = tempfile::tempdir().expect("a folder");
        let socket = folder.path().join("notify");
        let listener = UnixDatagram::bind(&socket).expect("a socket");
        for (phase, message) in [
            (Phase::Waiting("a backup ends"), "STATUS=a backup ends"),
            (Phase::Ready, "READY=1\nSTATUS="),
            (Phase::Stopping, "STOPPING=1"),
        ] {
            send(socket.as_os_str(), phase).expect("sent");
            assert_eq!(receive(&listener), message);
        }
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn sends_to_abstract_socket() {
        let name = format!("@lectern-test-{}", std::process::id());
        let listener = UnixDatagram::bind_addr(&address(OsStr::new(&name)).expect("an address")).expect("a socket");
        send(OsStr::new(&name), Phase::Ready).expect("sent");
        assert!(receive(&listener).starts_with("READY=1"));
    }

    #[test]
    fn missing_socket_returns_error() {
        assert!(send(OsStr::new("/nowhere/notify"), Phase::Ready).is_err());
    }
}
