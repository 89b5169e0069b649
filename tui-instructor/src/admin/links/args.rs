//! Arguments of `account link` and `account unlink`.

use clap::Args;

use crate::app::cli::ReasonArg;

/// Arguments of `account link`.
#[derive(Args, Debug)]
pub struct LinkArgs {
    /// Username or id of the account.
    #[arg(required_unless_present = "all")]
    pub user: Option<String>,
    /// The person's username at the provider.
    #[arg(long, required_unless_present_any = ["subject", "all"])]
    pub username: Option<String>,
    /// The provider's permanent id for the person, as `lectern-server sign-in check` shows it.
    #[arg(long, conflicts_with = "username")]
    pub subject: Option<String>,
    /// `ldap` or `oidc`. Needed only if the server has both.
    #[arg(long)]
    pub provider: Option<String>,
    /// Relink all linked accounts, after the provider changed its user ids (subjects) or its issuer.
    #[arg(long, conflicts_with_all = ["user", "username", "subject"])]
    pub all: bool,
    /// With --all: move the links from this provider, such as the former issuer.
    #[arg(long, value_name = "PROVIDER", conflicts_with_all = ["user", "username", "subject"])]
    pub from: Option<String>,
    /// Don't ask for confirmation.
    #[arg(long)]
    pub yes: bool,
    /// The reason, for the audit log.
    #[command(flatten)]
    pub reason: ReasonArg,
}

/// Arguments of `account unlink`.
#[derive(Args, Debug)]
pub struct UnlinkArgs {
    /// Username or id of the account.
    #[arg(required_unless_present = "all")]
    pub user: Option<String>,
    /// `ldap`, `oidc` or an issuer; by default all of the account's links are removed.
    #[arg(long)]
    pub provider: Option<String>,
    /// Unlink all accounts of the provider.
    #[arg(long, conflicts_with = "user", requires = "provider")]
    pub all: bool,
    /// Don't ask for confirmation.
    #[arg(long)]
    pub yes: bool,
    /// The reason, for the audit log.
    #[command(flatten)]
    pub reason: ReasonArg,
}
