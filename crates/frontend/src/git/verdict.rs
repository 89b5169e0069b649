//! Reports a refused push so that an editor shows the reason.
//!
//! If git says "failed to push some refs", VS Code advises a pull and hides the rest. For any other failure, it shows
//! the first line. So for VS Code, the hook's output is held back until its verdict is known. A refusal is then
//! printed first, and reaches git as an error packet (see gitprotocol-pack(5)) in place of the status report.

use std::fs;
use std::io::{self, ErrorKind, Read, Write};

use crate::git::repository::Repository;
use crate::session::{Error, Result, output};

/// The file in the temporary repository that holds [`ACCEPTED`] or the reason for a refusal.
const VERDICT_FILE: &str = "lectern-verdict";
const ACCEPTED: &str = "accepted";
/// The packet that ends a section.
const FLUSH: &[u8] = b"0000";
/// The side band of the hook's messages.
const MESSAGE_BAND: u8 = 2;
/// An error packet, inside a packet of the data band.
const ERROR_PACKET: &[u8] = b"001c\x010017ERR the push failed";

/// Returns true if VS Code's Source Control has started git. Terminals and scripts keep git's usual report, because an
/// error packet changes its exit code from 1 to 128.
pub fn is_for_editor() -> bool {
    lectern_base::platform::variable("VSCODE_GIT_COMMAND").is_some()
}

/// Records in the hook that the push is accepted.
pub fn accept() {
    record(ACCEPTED);
}

/// Records in the hook that the push has failed.
pub fn refuse(error: &Error) {
    record(&headline(error));
}

fn record(verdict: &str) {
    // Without the file, git reports the result in its usual way.
    let _ = fs::write(VERDICT_FILE, verdict);
}

/// Says in one line why a push has failed.
pub fn headline(error: &Error) -> String {
    let reason = error.to_string().replace('\n', " ");
    if matches!(error, Error::OutcomeUnknown { .. }) { reason } else { format!("NOT submitted. Reason: {reason}") }
}

/// Receives a push from an editor.
pub fn receive(repository: &Repository) -> Result<()> {
    let verdict = || fs::read_to_string(repository.git_dir().join(VERDICT_FILE)).ok();
    repository.serve_through("receive-pack", |service| relay(service, io::stdout(), verdict))
}

fn relay(mut service: impl Read, mut git: impl Write, verdict: impl Fn() -> Option<String>) -> io::Result<()> {
    let mut send = |bytes: &[u8]| git.write_all(bytes).and_then(|()| git.flush());

    // Git waits for the list of branches.
    while let Some(packet) = read_packet(&mut service)? {
        send(&packet)?;
        if packet == FLUSH {
            break;
        }
    }

    let mut held = Vec::new();
    while let Some(packet) = read_packet(&mut service)? {
        held.push(packet);
        if verdict().is_some_and(|verdict| verdict == ACCEPTED) {
            send(&std::mem::take(&mut held).concat())?;
        }
    }

    if let Some(reason) = verdict().filter(|verdict| verdict != ACCEPTED) {
        output::note(&reason);
        held.retain(|packet| packet.get(4) == Some(&MESSAGE_BAND));
        held.extend([ERROR_PACKET.to_vec(), FLUSH.to_vec()]);
    }
    send(&held.concat())
}

/// Reads a packet, including the four hexadecimal digits of its length. Returns `None` at the end of the input.
fn read_packet(input: &mut impl Read) -> io::Result<Option<Vec<u8>>> {
    let mut packet = vec![0; 4];
    match input.read_exact(&mut packet) {
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(None),
        result => result?,
    }

    let length = usize::from_str_radix(&String::from_utf8_lossy(&packet), 16).map_err(io::Error::other)?;
    packet.resize(length.max(4), 0);
    input.read_exact(&mut packet[4..])?;
    Ok(Some(packet))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_refusal_replaces_the_status_report() {
        let sent = b"0008main00000007\x02hi0009\x0100000000";
        let relayed = |verdict: Option<&str>| {
            let mut received = Vec::new();
            relay(&sent[..], &mut received, || verdict.map(str::to_owned)).unwrap();
            received
        };

        assert_eq!(relayed(None), sent);
        assert_eq!(relayed(Some(ACCEPTED)), sent);
        assert_eq!(relayed(Some("late")), [&sent[..19], ERROR_PACKET, FLUSH].concat());
    }

    proptest::proptest! {
        #[test]
        fn relays_a_prefix_of_any_input(sent in "(000[0-9a-f]|[0a+é]){0,20}") {
            let mut received = Vec::new();
            let _ = relay(sent.as_bytes(), &mut received, || None);
            proptest::prop_assert!(sent.as_bytes().starts_with(&received));
        }
    }
}
