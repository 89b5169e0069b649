//! Links between accounts and the users of an identity provider.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::features::json;
use lectern_frontend::session::All;
use lectern_frontend::text;
use lectern_proto::v1::{self};

/// All links between accounts and identity providers.
pub type Links = All<v1::ListLinksRequest>;

fn unlink_account(user: &str, provider: &str, reason: &str) -> v1::UnlinkAccountRequest {
    v1::UnlinkAccountRequest { user: user.to_owned(), provider: provider.to_owned(), reason: reason.to_owned() }
}

/// Returns the message shown after an account is linked to a single sign-on identity.
fn linked_message(link: &v1::AccountLink) -> String {
    format!("Linked {} to {}. Their next sign-in completes the link.", account(link), person_at_provider(link))
}

fn account(link: &v1::AccountLink) -> &str {
    link.person.as_ref().map_or("", |person| &person.username)
}

/// Returns the person's username at the single sign-on provider. Falls back to the provider's id for the person (the
/// subject).
fn name_at_provider(link: &v1::AccountLink) -> String {
    let known = [&link.username, &link.subject].into_iter().find(|name| !name.is_empty());
    known.map_or_else(|| "its owner".into(), |name| text::clean(name))
}

fn person_at_provider(link: &v1::AccountLink) -> String {
    format!("{} at {}", name_at_provider(link), text::clean(&link.provider))
}

/// Returns the state of a single sign-on link as text, such as `pending`.
fn state(link: &v1::AccountLink) -> String {
    json::enum_name(link.state().as_str_name(), "LINK_STATE")
}
