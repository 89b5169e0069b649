//! A client for the roster and gradebook of a Moodle course. Start with [`Moodle`].
//!
//! It follows these specifications of 1EdTech's LTI Advantage:
//!
//! | specification | for | module |
//! |---|---|---|
//! | [Security Framework 1.0](https://www.imsglobal.org/spec/security/v1p0/) | access tokens | `token` |
//! | [Names and Role Provisioning Services 2.0](https://www.imsglobal.org/spec/lti-nrps/v2p0/) | the roster | `members` |
//! | [Assignment and Grade Services 2.0](https://www.imsglobal.org/spec/lti-ags/v2p0/) | columns and scores | `gradebook` |
//!
//! A tool normally learns the services' addresses when a browser launches it. Lectern has no web server, so it derives
//! them from the [`Address`] of the tool's edit page. That ties it to Moodle.
//!
//! Invariants:
//! * Requests go only to the origin of that address, whatever a reply names. Redirects aren't followed.
//! * Outside loopback, they need TLS.
//! * The private key and access tokens never appear in messages or `Debug` output.

mod address;
mod certificates;
mod client;
mod error;
mod gradebook;
mod json;
mod key;
mod link_header;
mod members;
mod retry;
mod token;
mod transport;

pub use address::{Address, AddressError};
pub use certificates::Certificates;
pub use client::Moodle;
pub use error::Error;
pub use gradebook::{Cell, Cells, Column, ColumnSettings, Points, ScoreRefusal};
pub use key::PrivateKey;
pub use link_header::next_page;
pub use members::{Member, Membership};
pub use transport::{Network, Reply, Request, Response, Transport};
