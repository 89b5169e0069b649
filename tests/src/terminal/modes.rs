//! Finds the private terminal modes that a program has enabled, by scanning its raw output.

use std::collections::BTreeSet;

/// The mode that makes the cursor visible.
pub(super) const CURSOR: u16 = 25;

/// Returns the modes that are enabled after the terminal has processed `bytes`. Assumes that only `CURSOR` is enabled
/// at the start.
pub(super) fn enabled_after(bytes: &[u8]) -> BTreeSet<u16> {
    let mut enabled = BTreeSet::from([CURSOR]);
    for (offset, _) in bytes.windows(3).enumerate().filter(|(_, window)| window == b"\x1b[?") {
        let rest = &bytes[offset + 3..];
        let Some(end) = rest.iter().position(|byte| !byte.is_ascii_digit() && *byte != b';') else { break };
        let numbers = rest[..end].split(|byte| *byte == b';');
        let modes = numbers.filter_map(|digits| std::str::from_utf8(digits).ok()?.parse::<u16>().ok());
        match rest[end] {
            b'h' => enabled.extend(modes),
            b'l' => modes.for_each(|mode| {
                enabled.remove(&mode);
            }),
            _ => {}
        }
    }
    enabled
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tracks_enabled_and_disabled_modes() {
        assert_eq!(enabled_after(b"hello"), BTreeSet::from([CURSOR]));
        let entered = b"\x1b[?1049h\x1b[?2004h\x1b[?1000;1002h\x1b[?25l\x1b[31m";
        assert_eq!(enabled_after(entered), BTreeSet::from([1000, 1002, 1049, 2004]));
        let left = b"\x1b[?1000;1002l\x1b[?2004l\x1b[?25h\x1b[?1049l";
        assert_eq!(enabled_after(&[&entered[..], left].concat()), BTreeSet::from([CURSOR]));
    }
}
