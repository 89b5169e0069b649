//! Creates a cluster's certificate authority (CA) and issues TLS certificates, for `lectern-server certs`. Start with
//! `Authority`.
//!
//! A CA is a directory on each node that `lectern-server setup` or `join` created, or on an operator's machine:
//!
//! | file | contents | needed by |
//! |---|---|---|
//! | `ca.pem` | the CA certificate, and earlier ones that are still trusted | every node (`[tls] ca`), `--ca` |
//! | `ca.key` | the CA's private key | whoever signs |
//! | `succession.pem` | earlier CAs and their cross-signatures | nobody: it is copied into each new chain |
//! | `node-N.pem`, `node-N.key` | node N's certificate chain and key | node N |
//! | `operator-NAME.pem`, `.key` | an operator's certificate chain and key | that operator |
//! | `tutor-NAME.pem`, `.key` | a tutor's certificate chain and key | that tutor |
//! | `collector-NAME.pem`, `.key` | a metrics collector's certificate chain and key | that collector |
//! | `old/` | replaced files | nobody |
//!
//! When the CA is rotated, the old CA cross-signs the new one, and nodes include that signature in their chains. A
//! client that pinned the old CA's fingerprint therefore trusts the new CA until the old one expires.
//!
//! Files are never overwritten. Renewing a certificate moves the old files to `old/`. Private keys are readable only by
//! their owner.

mod authority;
mod error;
mod files;
mod issue;
mod request;

pub use authority::{Authority, AuthorityFiles, Issued, ValidityPeriod};
pub use error::CertsError;
pub use issue::is_host;
pub use request::{SigningRequest, generate_key};
