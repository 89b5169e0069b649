//! The `lectern-server sign-in` command, which tests the LDAP or OpenID Connect settings before users rely on them.

use std::io::{self, IsTerminal as _};
use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_identity::{
    Claims, Directory, FinishOutcome, LdapSettings, OidcSettings, OpenIdProvider, SealingKey, UnknownPeople,
};
use lectern_lms::identities;

use crate::config::Config;
use crate::subcommand::{CliError, print_line};

/// The port in the redirect address. During a check, the provider redirects the browser to this port, but nothing
/// listens there.
const UNUSED_PORT: u16 = 47_600;

/// The subcommands of `lectern-server sign-in`.
#[derive(Debug, Subcommand)]
pub enum SignIn {
    /// Test signing in with the institution's directory or provider, and show your details
    Check(Check),
}

/// The arguments of [`SignIn::Check`].
#[derive(Debug, Args)]
pub struct Check {
    /// The directory username, as a user would type it
    #[arg(required_unless_present = "browser")]
    username: Option<String>,
    /// Sign in with the OpenID Connect provider instead
    #[arg(long, conflicts_with = "username")]
    browser: bool,
    /// The server's configuration file
    #[arg(long, value_name = "FILE", default_value = "server.toml")]
    config: PathBuf,
}

impl SignIn {
    /// Runs the subcommand.
    pub fn run(self) -> Result<(), CliError> {
        let Self::Check(check) = self;
        check.run()
    }
}

impl Check {
    fn run(&self) -> Result<(), CliError> {
        let settings = Config::load(&self.config)?.sign_in;
        let missing = |table| format!("{} has no [sign_in.{table}]; docs/sign-in.md shows one", self.config.display());
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        match &self.username {
            Some(typed) => runtime.block_on(check_directory(settings.ldap.ok_or_else(|| missing("ldap"))?, typed)),
            None => runtime.block_on(check_provider(settings.oidc.ok_or_else(|| missing("oidc"))?)),
        }
    }
}

async fn check_directory(settings: LdapSettings, typed: &str) -> Result<(), CliError> {
    let username =
        identities::normalize_username(typed).ok_or_else(|| format!("`{typed}` can't be a username here"))?;
    let directory = Directory::new(settings)?;
    let bind_name = directory.find(&username).await?.bind_name().to_owned();
    print_line(&format!("{username} binds to {} as {bind_name}.", directory.settings().url))?;
    let password = read_password()?;
    // Look the user up again, so that the time spent typing doesn't count against the directory's timeout.
    let claims = directory.find(&username).await?.verify(&password).await?;
    let settings = directory.settings();
    print_line(&format!(
        "The password is right. The directory says:\n{}",
        format_claims(&claims, settings.unknown_people)
    ))?;
    print_line(&sis_id_note(&settings.attributes.sis_id))
}

/// Explains the setting `attributes.sis_id`. If the setting names the wrong attribute, a user can be matched to someone
/// else's account.
fn sis_id_note(attribute: &str) -> String {
    if attribute.is_empty() {
        return "attributes.sis_id is not set, and has no default. Release 0.2.0 used employeeNumber.\n\
                Set it only to an attribute that holds the same ids as your rosters."
            .into();
    }
    format!("attributes.sis_id is {attribute}. It must hold the same ids as your rosters, for staff too.")
}

async fn check_provider(settings: OidcSettings) -> Result<(), CliError> {
    let provider = OpenIdProvider::new(settings)?;
    // A fixed key is safe here, because the sealed sign-in never leaves this process.
    let key = SealingKey::new(&[0; 32]);
    let now_ms = || jiff::Timestamp::now().as_millisecond();
    if provider.settings().device_code {
        provider.begin_with_device_code(&key, now_ms()).await?;
        print_line("The provider issues device codes.")?;
    }
    let begun = provider.begin_in_browser(UNUSED_PORT, &key, now_ms()).await?;
    print_line(&format!(
        "Open this page in any browser, and sign in:\n\n  {}\n\nThe last page won't load. Paste its address here:",
        begun.url
    ))?;
    match provider.finish(&begun.pending, &read_line()?, &key, now_ms()).await? {
        FinishOutcome::SignedIn(claims) => {
            print_line(&format!("The provider says:\n{}", format_claims(&claims, provider.settings().unknown_people)))
        }
        FinishOutcome::Waiting { .. } => Err("the provider answers as if this were a device code".into()),
    }
}

/// Prompts for the password if standard input is a terminal. Otherwise, reads the password from the first line of
/// standard input.
fn read_password() -> io::Result<String> {
    if io::stdin().is_terminal() {
        return rpassword::prompt_password("Password at the directory: ");
    }
    read_line()
}

fn read_line() -> io::Result<String> {
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    Ok(line.trim_end_matches(['\r', '\n']).to_owned())
}

fn format_claims(claims: &Claims, unknown: UnknownPeople) -> String {
    let or_none = |text: &str| if text.is_empty() { "none".to_owned() } else { text.to_owned() };
    let mut report = format!(
        "  subject   {}\n  SIS id    {}\n  username  {}\n  name      {}\n  e-mail    {}\n  may create courses: {}",
        claims.subject,
        or_none(&claims.sis_user_id),
        or_none(&claims.username),
        or_none(&claims.name),
        or_none(&claims.email),
        if claims.groups.is_empty() { "no".to_owned() } else { format!("yes, by {}", claims.groups.join(", ")) },
    );
    if claims.sis_user_id.is_empty() {
        report += "\nWithout a SIS id the first sign-in finds the account by username.";
    }
    if identities::normalize_username(&claims.username).is_none() && unknown == UnknownPeople::Create {
        report += "\nWithout a username that Lectern takes, a person without an account gets none.";
    }
    report
}
