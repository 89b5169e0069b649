//! Automatic cluster membership. The leader adds, promotes, replaces and removes nodes based on which ones are online.
//!
//! Membership only changes while a majority is alive. Losing the majority stops writes, but doesn't itself lose
//! acknowledged data. An operator must start a recovery explicitly. A recovery may lose data, and this risk is
//! documented.
//!
//! # Modules
//!
//! | file | purpose |
//! |---|---|
//! | `roster.rs` | the replicated list of members: node numbers, incarnations (disk ids) and desired states |
//! | `health.rs` | tracks the health of each peer on the leader, tick by tick |
//! | `observations.rs`, `view.rs` | a snapshot of that health data, and queries over it |
//! | `decide.rs`, `change.rs` | a pure function that picks the next change |
//! | `forecast.rs` | predicts the next change and its time |
//! | `status.rs` | the status of all members, for operators |
//! | `answer.rs` | checks operator requests before they are logged |
//! | `reconcile.rs` | runs the decision on each tick, proposes the change and confirms it |
//!
//! # Usage
//!
//! The code that drives the replica (the server or the simulator) must do the following:
//!
//! 1. Store a [`Roster`] in the state machine, in the same batch as `applied` and in snapshots. Start from
//!    `Roster::default()`. Call [`Roster::apply_conf_state`] for the bootstrap configuration and for each
//!    [`crate::CommittedKind::Configuration`]. The state machine's own commands call [`Roster::enrol`],
//!    [`Roster::set_metadata`], [`Roster::drain`] and [`Roster::remove`].
//! 2. Pass the roster to the replica with [`crate::Input::Roster`] at startup, after installing a snapshot and after
//!    each change. Pass it *before* the [`crate::Input::Applied`] that covers the change. Do this on every node, since
//!    any node may lead next. The replica makes no decisions until its roster has every member of the configuration.
//! 3. Check each operator request or join request with [`crate::Replica::check_request`] on the leader. If it is
//!    granted, propose it as a command. The replica does the rest.
//! 4. Tell a joining node its number. That node calls `bootstrap_log` with no voters and the incarnation it enrolled
//!    with, then dials the other nodes until they accept it.
//!
//! # Guarantees
//!
//! - Only the leader changes the membership, and only through the log.
//! - No automatic change leaves fewer than three voters.
//! - The quorum never shrinks to work around a missing majority.
//! - Only one change is in flight at a time.
//! - Node numbers are never reused.

mod answer;
mod change;
mod decide;
mod forecast;
mod health;
mod observations;
mod reconcile;
mod roster;
mod settings;
mod status;
mod text;
mod view;

pub use answer::{Answer, Request, answer};
pub use change::{Change, OutgoingVoter};
pub use decide::decide;
pub use forecast::{Forecast, UpcomingChange, forecast};
pub(crate) use health::HealthTracker;
pub use observations::{DesiredState, MemberRole, NodeObservation, Observations};
pub use roster::{Record, Roster, RosterError, Stage};
pub use settings::{MIN_VOTERS, Settings};
pub use status::{MemberState, MemberStatus, MembershipStatus};
