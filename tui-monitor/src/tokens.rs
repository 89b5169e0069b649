//! The `members token` subcommands, which manage the tokens that new nodes use to join the cluster.

use std::time::Duration;

use lectern_client::{Code, CreatedSecret, ListedSecret, Reason};
use lectern_frontend::features::account::revoked_note;
use lectern_frontend::features::json as shared;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use lectern_frontend::text::format::rfc3339;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::cli::TokenCommand;
use crate::orders::{call_leader, explain_no_leader};

/// Runs a `members token` subcommand.
pub async fn run(command: TokenCommand, session: &Session) -> Result<()> {
    match command {
        TokenCommand::Create { label, uses, expires, print_token_only } => {
            create(label.unwrap_or_default(), uses, expires, print_token_only, session).await
        }
        TokenCommand::List => list(session).await,
        TokenCommand::Revoke { token } => {
            let tokens = call_leader(v1::ListJoinTokensRequest {}, session).await?.tokens;
            let token = resolve_id(&tokens, &token)?;
            call_leader(v1::RevokeJoinTokenRequest { token_id: token.clone() }, session).await?;
            session.show(json!({"token_id": token, "revoked": true}), || {
                format!("Token {token} revoked. Machines that joined with it stay.")
            })
        }
    }
}

/// Creates a join token. If an earlier run of this command created a token but never received the response, that token
/// is revoked.
pub async fn issue(
    label: String,
    uses: u32,
    expires: Duration,
    worker: Option<v1::Worker>,
    session: &Session,
) -> Result<CreatedSecret<v1::CreateJoinTokenResponse>> {
    let lifetime_ms = i64::try_from(expires.as_millis()).unwrap_or(i64::MAX);
    let list = async || {
        let tokens = session.client().call(v1::ListJoinTokensRequest {}).await?.tokens;
        let listed = tokens.into_iter().filter(|it| it.label == label.trim()).map(|it| ListedSecret {
            id: it.token_id,
            created_at_ms: it.created_at_ms,
            is_used: it.uses_left < it.uses,
        });
        Ok(listed.collect())
    };
    let revoke = async |id: &str| {
        let request = v1::RevokeJoinTokenRequest { token_id: id.into() };
        session.client().call(request).await.map(drop)
    };
    let request = v1::CreateJoinTokenRequest { label: label.clone(), lifetime_ms, uses, worker };
    explain_no_leader(session.make_secret(request, list, revoke).await, session).await
}

async fn create(label: String, uses: u32, expires: Duration, only_token: bool, session: &Session) -> Result<()> {
    let CreatedSecret { response: made, revoked } = issue(label, uses, expires, None, session).await?;
    if only_token && !session.is_json() {
        output::verbatim(&made.token);
        return Ok(());
    }
    let info = made.info.unwrap_or_default();
    session.show(json!({"token": made.token, "info": describe(&info), "revoked": revoked}), || {
        let nodes = text::count(info.uses, "node can join", "nodes can join");
        format!(
            "{}\n\nThis token is shown only once. {nodes} with it until {}.{}",
            made.token,
            text::time_to_the_second(info.expires_at_ms),
            revoked_note(&revoked)
        )
    })
}

async fn list(session: &Session) -> Result<()> {
    let tokens = call_leader(v1::ListJoinTokensRequest {}, session).await?.tokens;
    let value = shared::list("tokens", tokens.iter().map(describe).collect());
    session.show(value, || format_tokens(&tokens, text::now_ms()))
}

/// Formats the valid tokens as a table, followed by the number of used-up or expired tokens.
fn format_tokens(tokens: &[v1::JoinToken], now_ms: i64) -> String {
    let is_valid = |token: &&v1::JoinToken| token.uses_left > 0 && token.expires_at_ms > now_ms;
    let rows = tokens.iter().filter(is_valid).map(|token| {
        vec![
            short_id(tokens, &token.token_id).to_owned(),
            text::clean(&token.label),
            text::clean(&token.created_by),
            format!("{} of {}", token.uses_left, token.uses),
            text::time_to_the_second(token.expires_at_ms),
        ]
    });
    let columns = [keep("id"), cut("label"), spare("created by"), keep("uses left"), keep("until")];
    let table = text::table(&columns, rows, "No valid tokens.");
    match tokens.len() - tokens.iter().filter(is_valid).count() {
        0 => table,
        invalid => format!("{table}\n\n{} used up or expired.", text::count(invalid, "more is", "more are")),
    }
}

/// Returns the shortest prefix of `id` that matches no other token's id. The prefix has at least `MIN_LENGTH`
/// characters.
fn short_id<'a>(tokens: &[v1::JoinToken], id: &'a str) -> &'a str {
    /// A shorter prefix could soon become ambiguous as more tokens are created.
    const MIN_LENGTH: usize = 8;
    let others = || tokens.iter().map(|token| token.token_id.as_str()).filter(|other| *other != id);
    let is_unique = |digits: &&str| !others().any(|other| other.starts_with(digits));
    (MIN_LENGTH..id.len()).filter_map(|length| id.get(..length)).find(is_unique).unwrap_or(id)
}

/// Returns the full token id that starts with `prefix`. Fails unless exactly one token matches.
fn resolve_id(tokens: &[v1::JoinToken], prefix: &str) -> Result<String> {
    let mut ids = tokens.iter().map(|token| &token.token_id).filter(|id| id.starts_with(prefix));
    match (ids.next(), ids.next()) {
        _ if prefix.is_empty() => Err(Error::usage("name the token by its id, or by the first characters of it")),
        (Some(id), None) => Ok(id.clone()),
        (Some(_), Some(_)) => {
            let message = format!("several ids begin with `{prefix}`; give more characters");
            Err(Error::refused(Code::InvalidArgument, Reason::NotFound, message))
        }
        (None, _) => {
            let message = format!("no token's id begins with `{prefix}`");
            Err(Error::refused(Code::NotFound, Reason::NotFound, message))
        }
    }
}

pub fn describe(token: &v1::JoinToken) -> Value {
    json!({
        "token_id": token.token_id, "label": token.label, "created_by": token.created_by,
        "created_at": rfc3339(token.created_at_ms), "expires_at": rfc3339(token.expires_at_ms),
        "uses": token.uses, "uses_left": token.uses_left,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: i64 = 1_764_633_540_000;

    fn token(id: &str, uses_left: u32, expires_at_ms: i64) -> v1::JoinToken {
        v1::JoinToken {
            token_id: id.into(),
            label: "rack 4".into(),
            created_by: "ada".into(),
            uses: 2,
            uses_left,
            expires_at_ms,
            ..v1::JoinToken::default()
        }
    }

    fn sample_tokens() -> Vec<v1::JoinToken> {
        let id = |prefix: &str| format!("{prefix}{}", "0".repeat(64 - prefix.len()));
        vec![token(&id("aaaaaaaa1"), 1, NOW + 1), token(&id("aaaaaaaa2"), 0, NOW + 1), token(&id("b"), 2, NOW)]
    }

    #[test]
    fn lists_valid_tokens_with_short_ids() {
        let listing = format_tokens(&sample_tokens(), NOW);
        assert!(listing.starts_with("ID ") && listing.contains("\naaaaaaaa1  rack 4"), "{listing}");
        assert!(!listing.contains("aaaaaaaa2") && listing.ends_with("2 more are used up or expired."), "{listing}");
        assert!(listing.lines().all(|line| line.chars().count() <= 80), "{listing}");
        assert_eq!(format_tokens(&[], NOW), "No valid tokens.");
    }

    #[test]
    fn resolves_token_by_unique_prefix() {
        let tokens = sample_tokens();
        assert_eq!(resolve_id(&tokens, "b").unwrap(), tokens[2].token_id);
        assert_eq!(resolve_id(&tokens, "aaaaaaaa1").unwrap(), tokens[0].token_id);
        assert_eq!(resolve_id(&tokens, &tokens[1].token_id).unwrap(), tokens[1].token_id);
        for (wrong, reason) in [("aaaa", "NOT_FOUND"), ("c", "NOT_FOUND"), ("", "USAGE")] {
            assert_eq!(resolve_id(&tokens, wrong).unwrap_err().reason(), reason, "{wrong:?}");
        }
        assert_eq!(short_id(&tokens, &tokens[2].token_id).len(), 8);
    }
}
