//! Chooses the host's user IDs for the users of sandboxes, and finds accounts that share them.

use std::fs;
use std::ops::Range;

/// The number of user IDs in a sandbox, when the runner is root.
pub const COUNT: u32 = 65_536;
/// The first ID. The range is above those that `useradd` and systemd hand out: <https://systemd.io/UIDS-GIDS/>.
const BASE: u32 = 0x7800_0000;
/// The first ID of some existing state folders. `useradd` gives the same range to the first account, for its containers.
const SHARED_BASE: u32 = 100_000;

/// Returns the first ID for a state folder that belongs to `owner`. A folder keeps its range, because its images and
/// environments have those owners.
pub fn base(owner: u32) -> u32 {
    let map = fs::read_to_string("/proc/self/uid_map").unwrap_or_default();
    if owner == SHARED_BASE { SHARED_BASE } else { highest_base(&map).unwrap_or(SHARED_BASE) }
}

/// Returns the start of the highest range up to [`BASE`] that a `uid_map` has. That of a container may end below it, and
/// `useradd` hands out IDs from the bottom.
fn highest_base(map: &str) -> Option<u32> {
    let bases = map.lines().filter_map(|line| {
        let mut fields = line.split_whitespace();
        let ids = range(fields.next()?, fields.nth(1)?)?;
        let base = ids.end.checked_sub(COUNT.into())?.min(BASE.into());
        u32::try_from(base).ok().filter(|first| base >= ids.start && *first >= SHARED_BASE)
    });
    bases.max()
}

fn range(first: &str, count: &str) -> Option<Range<u64>> {
    let first: u64 = first.parse().ok()?;
    Some(first..first.saturating_add(count.parse().ok()?))
}

/// Returns an account in the text of `/etc/subuid` that may use IDs of the range from `base`.
pub fn other_user(subuid: &str, base: u32) -> Option<&str> {
    subuid.lines().find_map(|line| {
        let mut fields = line.split(':');
        let name = fields.next().filter(|name| *name != "root")?;
        let ids = range(fields.next()?, fields.next()?)?;
        (ids.start < u64::from(base + COUNT) && u64::from(base) < ids.end).then_some(name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_account_with_same_ids() {
        let subuid = "bo:165536:65536\nbroken\nada:100000:65536\n";
        assert_eq!([SHARED_BASE, BASE].map(|base| other_user(subuid, base)), [Some("ada"), None]);
    }

    #[test]
    fn folder_keeps_its_range() {
        assert_eq!(base(SHARED_BASE), SHARED_BASE);
    }

    /// With the first account's IDs, that user could read and change the tests.
    #[test]
    fn container_uses_its_highest_ids() {
        for (map, expected) in [
            ("  0  0 4294967295\n", Some(BASE)),
            ("0 1000000 1000000000\n", Some(999_934_464)),
            ("0 1000 1\n1 100000 300000\n400000 0 10\n", Some(234_465)),
            ("0 100000 65536\n", None),
        ] {
            assert_eq!(highest_base(map), expected, "{map}");
        }
    }
}
