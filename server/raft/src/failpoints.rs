//! Failpoints: places between two steps of the replica's driver where a test can kill the node.
//!
//! The simulator and the server have the same failpoints, so crashes tested with simulated disks are also tested with
//! real processes.

macro_rules! points {
    ($($point:ident = $code:literal, $name:literal;)*) => {
        /// A place in the replica's driver where a test can kill the node.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Failpoint {
            $(#[doc = $name] $point,)*
        }

        impl Failpoint {
            /// All failpoints.
            pub const ALL: &[Self] = &[$(Self::$point),*];

            /// Returns the short name that tests use to select this failpoint.
            #[must_use]
            pub const fn code(self) -> &'static str {
                match self { $(Self::$point => $code,)* }
            }

            /// Returns a human-readable description of this failpoint.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$point => $name,)* }
            }
        }
    };
}

points! {
    Stepped = "stepped", "after a step, before its first effect";
    Sent = "sent", "after a message was sent";
    PersistWritten = "persist-written", "after a write, before its sync";
    PersistSynced = "persist-synced", "after a sync, before it is told";
    BeforeApply = "before-apply", "before entries are applied";
    StateWritten = "state-written", "after entries are applied, before it is told";
    EntriesRead = "entries-read", "after entries were read for a follower";
    SnapshotMade = "snapshot-made", "after a snapshot was made";
    SnapshotLeft = "snapshot-left", "after a snapshot was sent";
    SnapshotStaged = "snapshot-staged", "after a snapshot was staged";
    InstallDrained = "install-drained", "before the switch to a snapshot";
    SwitchWritten = "switch-written", "after the switch was written, before its sync";
    Switched = "switched", "after the switch to a snapshot, before it is told";
    SnapshotDiscarded = "snapshot-discarded", "after a snapshot was discarded";
    StateSynced = "state-synced", "after the state was synced for a compaction";
    CompactWritten = "compact-written", "after a compaction was written";
    ConversionBegun = "conversion-begun", "after a checkpoint was made for a conversion";
    Converted = "converted", "after a conversion was synced, before it is told";
    Settled = "settled", "after the settlement of a conversion was applied";
    Welcomed = "welcomed", "after a handshake was judged";
    Replied = "replied", "after a client was answered";
    RoleTold = "role-told", "after a change of role was told";
    ClockMoved = "clock-moved", "after its clock was moved";
}
