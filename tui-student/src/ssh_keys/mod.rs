//! The keys with which the student connects over ssh.

pub mod keys;
pub mod screen;

use lectern_frontend::features::account::ssh;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

#[derive(Clone, Debug, PartialEq)]
pub struct SshKeys;

impl Query for SshKeys {
    type Output = Vec<v1::SshKey>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        ssh::keys(session).await
    }
}
