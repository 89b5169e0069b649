//! The parts of LDAP messages (RFC 4511) that the mock servers need.

use std::io::{self, Read as _};
use std::net::TcpStream;

/// Encodes a BER element whose content is shorter than 256 bytes.
pub fn element(tag: u8, content: &[u8]) -> Vec<u8> {
    [&[tag, 0x81, u8::try_from(content.len()).unwrap()], content].concat()
}

fn text(value: &str) -> Vec<u8> {
    element(0x04, value.as_bytes())
}

pub fn result(tag: u8, code: u8, message: &str) -> Vec<u8> {
    element(tag, &[vec![0x0a, 1, code], text(""), text(message)].concat())
}

pub fn entry(dn: &str, attributes: &[(&str, &str)]) -> Vec<u8> {
    let attribute = |(name, value): &(&str, &str)| element(0x30, &[text(name), element(0x31, &text(value))].concat());
    element(0x64, &[text(dn), element(0x30, &attributes.iter().flat_map(attribute).collect::<Vec<_>>())].concat())
}

pub fn read_message(stream: &mut TcpStream) -> io::Result<Vec<u8>> {
    let mut header = [0; 2];
    stream.read_exact(&mut header)?;
    let mut length = usize::from(header[1]);
    if length >= 0x80 {
        let mut bytes = vec![0; length - 0x80];
        stream.read_exact(&mut bytes)?;
        length = bytes.iter().fold(0, |length, byte| length * 256 + usize::from(*byte));
    }
    let mut message = vec![0; length];
    stream.read_exact(&mut message)?;
    Ok(message)
}
