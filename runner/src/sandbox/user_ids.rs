//! Chooses the host's user IDs for the users of sandboxes, and finds accounts that share them.

use std::fs;
use std::ops::Range;

/// The number of user IDs in a sandbox, when the runner is root.
pub const COUNT: u32 = 65_536;
/// The first ID. The range is above those that `useradd` and systemd hand out: <https://systemd.io/UIDS-GIDS/>.
const BASE: u32 = 0x7800_0000;
/// The first ID in releases before 0.4. `useradd` gives the same range to the first account, for its containers.
const SHARED_BASE: u32 = 100_000;

/// Returns the first ID for a state folder that belongs to `owner`. A folder keeps its range, because its images and
/// environments have those owners.
pub fn base(owner: u32) -> u32 {
    let map = fs::read_to_string("/proc/self/uid_map").unwrap_or_default();
    if owner != SHARED_BASE && has_range(&map) { BASE } else { SHARED_BASE }
}

/// Returns true if a `uid_map` has the IDs from [`BASE`]. That of a container may lack them.
fn has_range(map: &str) -> bool {
    let mut ranges = map.lines().filter_map(|line| {
        let mut fields = line.split_whitespace();
        range(fields.next()?, fields.nth(1)?)
    });
    ranges.any(|ids| ids.contains(&BASE.into()) && ids.end >= u64::from(BASE + COUNT))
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
    fn old_folders_and_containers_keep_old_range() {
        assert_eq!(base(SHARED_BASE), SHARED_BASE);
        assert!(has_range("  0  0 4294967295\n") && !has_range("0 1000000 1000000000\n"));
    }
}
