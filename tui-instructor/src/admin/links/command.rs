//! Runs `account links`, `account link`, `account unlink` and `account sign-out`. A link connects a Lectern account to
//! an identity at a single sign-on provider.

use lectern_client::{Code, Reason};
use lectern_frontend::features::json;
use lectern_frontend::session::{Error, Query as _, Result, Session, input};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{LinkArgs, UnlinkArgs};
use super::{Links, account, linked_message, person_at_provider, state, unlink_account};

/// Lists all links between accounts and single sign-on identities.
pub async fn list(session: &Session) -> Result<()> {
    let links = Links::default().run(session).await?;
    session.show(json::list("links", links.iter().map(to_json).collect()), || {
        let rows = links.iter().map(|link| {
            let account = account(link).to_owned();
            vec![account, link.username.clone(), state(link), link.provider.clone(), link.subject.clone()]
        });
        let columns = [keep("account"), cut("username there"), keep("state"), keep("provider"), spare("subject")];
        let mut table = text::table(&columns, rows, "No accounts are linked.");
        if links.iter().any(|link| link.state() == v1::LinkState::Old) {
            table += "\n\nSign-ins from before an old link may still work. To end them: account sign-out --old-links";
        }
        table
    })
}

/// Links an account to a single sign-on identity. If no account is given, relinks all accounts of the provider.
pub async fn link(args: LinkArgs, session: &Session) -> Result<()> {
    let (provider, reason) = (args.provider.unwrap_or_default(), args.reason.reason);
    let Some(user) = args.user else {
        let request = v1::LinkProviderRequest {
            provider,
            from_provider: args.from.unwrap_or_default(),
            reason,
            page_token: String::new(),
        };
        return link_provider(request, args.yes, session).await;
    };
    let (subject, username) = (args.subject.unwrap_or_default(), args.username.unwrap_or_default());
    let response = session.call(v1::LinkAccountRequest { user, provider, subject, username, reason }).await?;
    let link = response.link.unwrap_or_default();
    session.show(json!({"link": to_json(&link)}), || linked_message(&link))
}

async fn link_provider(request: v1::LinkProviderRequest, yes: bool, session: &Session) -> Result<()> {
    let question = "Relink all accounts of this provider?\n\
                    Each is matched again by its last username there, as at a first sign-in. Unlink wrong links first.";
    if !yes && !input::confirm(question)? {
        return unchanged(session);
    }
    let accounts = in_batches(async |page_token| {
        let response = session.call(v1::LinkProviderRequest { page_token, ..request.clone() }).await?;
        Ok((response.accounts, response.next_page_token))
    })
    .await?;
    require_some(accounts)?;
    session.show(json!({"accounts": accounts}), || {
        format!("Relinked {}. Each person's next sign-in completes their link.", count(accounts))
    })
}

/// Removes an account's single sign-on link. If no account is given, unlinks all accounts of the provider.
pub async fn unlink(args: UnlinkArgs, session: &Session) -> Result<()> {
    let (provider, reason) = (args.provider.unwrap_or_default(), args.reason.reason);
    let Some(user) = args.user else {
        let request = v1::UnlinkProviderRequest { provider, reason, page_token: String::new() };
        return unlink_provider(request, args.yes, session).await;
    };
    let response = session.call(unlink_account(&user, &provider, &reason)).await?;
    let user = response.user.unwrap_or_default();
    let removed: Vec<_> = response.removed.iter().map(to_json).collect();
    session.show(json!({"user": json::user(&user), "removed": removed}), || {
        let people: Vec<_> = response.removed.iter().map(person_at_provider).collect();
        let or_none = |value: &str| if value.is_empty() { "none".into() } else { text::clean(value) };
        format!(
            "Unlinked {name} from {}.\nCheck that its SIS id ({}) and email address ({}) are the owner's.\n\
             To let the owner in: account link {name} --username NAME, or account code {name}",
            people.join(" and "),
            or_none(&user.sis_user_id),
            or_none(&user.email),
            name = user.username,
        )
    })
}

async fn unlink_provider(request: v1::UnlinkProviderRequest, yes: bool, session: &Session) -> Result<()> {
    let question = format!(
        "Unlink all accounts from {}?\nTheir sign-ins, tokens and ssh keys end. Most of them have no password.",
        text::clean(&request.provider)
    );
    if !yes && !input::confirm(&question)? {
        return unchanged(session);
    }
    let accounts = in_batches(async |page_token| {
        let response = session.call(v1::UnlinkProviderRequest { page_token, ..request.clone() }).await?;
        Ok((response.accounts, response.next_page_token))
    })
    .await?;
    require_some(accounts)?;
    session.show(json!({"accounts": accounts}), || {
        format!(
            "Unlinked {}. You are still signed in.\nGive each administrator a new link or a one-time code now.",
            count(accounts)
        )
    })
}

/// Signs out `user`. If `user` is `None`, signs out all accounts with an `old` single sign-on link: one that was made
/// automatically for an account that had a password.
pub async fn sign_out(user: Option<String>, reason: String, yes: bool, session: &Session) -> Result<()> {
    let old_links = user.is_none();
    let question =
        "Sign out all accounts with an old link?\nTheir owners must sign in again, and lose tokens and ssh keys.";
    if old_links && !yes && !input::confirm(question)? {
        return unchanged(session);
    }
    let request =
        v1::SignOutAccountsRequest { user: user.unwrap_or_default(), old_links, reason, page_token: String::new() };
    let accounts = in_batches(async |page_token| {
        let response = session.call(v1::SignOutAccountsRequest { page_token, ..request.clone() }).await?;
        Ok((response.accounts, response.next_page_token))
    })
    .await?;
    session.show(json!({"accounts": accounts}), || format!("Signed out {}.", count(accounts)))
}

/// Repeats `call` until it returns no page token. Returns the total number of accounts that the calls changed.
async fn in_batches(call: impl AsyncFn(String) -> Result<(u32, String)>) -> Result<u32> {
    let (mut total, mut page_token) = call(String::new()).await?;
    while !page_token.is_empty() {
        let (accounts, next) = call(page_token).await?;
        total += accounts;
        page_token = next;
    }
    Ok(total)
}

/// Fails if no account was changed, which usually means that the provider was mistyped.
fn require_some(accounts: u32) -> Result<()> {
    if accounts == 0 {
        let message = "no account is linked to this provider; `account links` shows the providers";
        return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
    }
    Ok(())
}

fn unchanged(session: &Session) -> Result<()> {
    session.show(json!({"accounts": 0}), || "Nothing was changed.".into())
}

fn count(accounts: u32) -> String {
    text::count(accounts, "account", "accounts")
}

pub fn to_json(link: &v1::AccountLink) -> Value {
    json!({
        "person": json::person(link.person.as_ref()), "provider": link.provider, "subject": link.subject,
        "username": link.username, "state": state(link), "by_admin": link.by_admin,
    })
}

/// Describes a single sign-on link in one line, for `account show`.
pub fn describe(link: &v1::AccountLink) -> String {
    format!("Link to {}: {}", person_at_provider(link), state(link))
}
