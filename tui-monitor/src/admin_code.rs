//! The `admin-code` subcommand, which restores an administrator's access when no other administrator can help.

use lectern_frontend::features::json;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;

use crate::orders::call_leader;

/// Asks the cluster for an administrator's one-time code, and prints the code. If the account doesn't exist and
/// `create` is set, the account is created.
pub async fn issue(username: String, create: bool, session: &Session) -> Result<()> {
    let issued = call_leader(v1::IssueAdminCodeRequest { username, create }, session).await?.code.unwrap_or_default();
    session.show(json::code(&issued), || {
        let username = issued.person.clone().unwrap_or_default().username;
        format!(
            "{}\n\nThis code is shown only once. It expires on {}. `{username}` sets a new password with:\n  \
             lectern-instructor activate {username}",
            issued.code,
            text::time(issued.expires_at_ms)
        )
    })
}
