//! The `lectern-server sign-in` command, which tests the LDAP or OpenID Connect settings before users rely on them.

use std::io::{self, IsTerminal as _};
use std::path::PathBuf;
use std::time::Duration;

use crate::identity::{
    Claims, Directory, FinishOutcome, GroupList, LdapSettings, OidcSettings, OpenIdProvider, SealingKey, UnknownPeople,
};
use clap::{Args, Subcommand};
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
    #[arg(required_unless_present_any = ["browser", "device_code"])]
    username: Option<String>,
    /// Sign in with the OpenID Connect provider instead
    #[arg(long, conflicts_with = "username")]
    browser: bool,
    /// Sign in with the OpenID Connect provider by typing a code there
    #[arg(long, conflicts_with_all = ["username", "browser"])]
    device_code: bool,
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
        let missing =
            |table| format!("{} has no [sign_in.{table}]; docs/operating/sign-in.md shows one", self.config.display());
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        match &self.username {
            Some(typed) => runtime.block_on(check_directory(settings.ldap.ok_or_else(|| missing("ldap"))?, typed)),
            None => runtime.block_on(check_provider(settings.oidc.ok_or_else(|| missing("oidc"))?, self.device_code)),
        }
    }
}

async fn check_directory(settings: LdapSettings, typed: &str) -> Result<(), CliError> {
    let username =
        identities::normalize_username(typed).ok_or_else(|| format!("`{typed}` can't be a username here"))?;
    let directory = Directory::new(settings)?;
    let bind_name = directory.find(&username).await?.bind_name().to_owned();
    print_line(&format!("{username} binds to {} as {bind_name}.", directory.address()))?;
    let password = read_password()?;
    // Look the user up again, so that the time spent typing doesn't count against the directory's timeout.
    let claims = directory.find(&username).await?.verify(&password).await?;
    let settings = directory.settings();
    print_line(&format!(
        "The password is right. The directory says:\n{}",
        format_claims(&claims, settings.unknown_people)
    ))?;
    print_line(&sis_id_note(&settings.attributes.sis_id))?;
    Ok(require_identifier(&claims, "attributes")?)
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

async fn check_provider(settings: OidcSettings, with_device_code: bool) -> Result<(), CliError> {
    if settings.is_google() && settings.client_secret_file.is_none() {
        return Err("Google needs a client secret, even for a desktop application; set client_secret_file".into());
    }
    let provider = OpenIdProvider::new(settings)?;
    // A fixed key is safe here, because the sealed sign-in never leaves this process.
    let key = SealingKey::new(&[0; 32]);
    let claims = if with_device_code {
        sign_in_with_device_code(&provider, &key).await?
    } else {
        sign_in_with_browser(&provider, &key).await?
    };
    let settings = provider.settings();
    print_line(&format!("The provider says:\n{}", format_claims(&claims, settings.unknown_people)))?;
    provider_notes(&claims, settings).iter().try_for_each(|note| print_line(note))?;
    Ok(require_identifier(&claims, "claims")?)
}

fn now_ms() -> i64 {
    jiff::Timestamp::now().as_millisecond()
}

async fn sign_in_with_browser(provider: &OpenIdProvider, key: &SealingKey) -> Result<Claims, CliError> {
    if provider.settings().device_code {
        // Poll once, because some providers only check the client at the token endpoint.
        let begun = provider.begin_with_device_code(key, now_ms()).await?;
        provider.finish(&begun.pending, "", key, now_ms()).await?;
        print_line("The provider issues device codes. To sign in with one, repeat this check with --device-code.")?;
    }
    let begun = provider.begin_in_browser(UNUSED_PORT, key, now_ms()).await?;
    print_line(&format!(
        "Open this page in any browser, and sign in:\n\n  {}\n\nIf the provider rejects the redirect address {}, \
         correct redirect_uri.\nThe last page won't load. Paste its address here:",
        begun.url, begun.redirect_uri
    ))?;
    match provider.finish(&begun.pending, &read_line()?, key, now_ms()).await? {
        FinishOutcome::SignedIn(claims) => Ok(claims),
        FinishOutcome::Waiting { .. } => Err("the provider answers as if this were a device code".into()),
    }
}

async fn sign_in_with_device_code(provider: &OpenIdProvider, key: &SealingKey) -> Result<Claims, CliError> {
    let begun = provider.begin_with_device_code(key, now_ms()).await?;
    print_line(&format!("Open this page in any browser, and type {}:\n\n  {}\n", begun.user_code, begun.url))?;
    let mut interval = Duration::from_secs(begun.interval_seconds.into());
    loop {
        tokio::time::sleep(interval).await;
        match provider.finish(&begun.pending, "", key, now_ms()).await? {
            FinishOutcome::SignedIn(claims) => return Ok(claims),
            FinishOutcome::Waiting { slow_down: true } => interval += Duration::from_secs(5),
            FinishOutcome::Waiting { slow_down: false } => {}
        }
    }
}

/// Fails if the claims have neither a SIS id nor a usable username to match an account with. `table` is the
/// configuration table that the error tells the operator to edit.
fn require_identifier(claims: &Claims, table: &str) -> Result<(), String> {
    if claims.sis_user_id.is_empty() && identities::normalize_username(&claims.username).is_none() {
        return Err(format!(
            "nobody could sign in: there is no SIS id and no usable username; set {table}.username or {table}.sis_id"
        ));
    }
    Ok(())
}

/// Returns advice for the operator about settings that may not work as intended with this provider's claims.
fn provider_notes(claims: &Claims, settings: &OidcSettings) -> Vec<String> {
    let mut notes = Vec::new();
    let names = &settings.claims;
    if let Some((_, domain)) = claims.username.rsplit_once('@') {
        notes.push(format!("If your rosters' usernames lack @{domain}, set username_domain = \"{domain}\"."));
    }
    if claims.username.is_empty() && !claims.email.is_empty() {
        notes.push("There is no username. If people can't edit their address, set claims.username = \"email\".".into());
    }
    if claims.sis_user_id.is_empty() && !names.sis_id.is_empty() {
        notes.push(format!("The provider sent no claim `{}`. Check scopes, and the claims it releases.", names.sis_id));
    }
    match claims.group_list {
        _ if settings.course_creators.is_empty() => {}
        GroupList::Complete => {}
        GroupList::Missing => {
            notes.push(format!("The provider sent no claim `{}`, so course_creators has no effect.", names.groups));
        }
        GroupList::TooLong => {
            notes.push("You have too many groups for a token. Use app roles: claims.groups = \"roles\".".into());
        }
    }
    if settings.issuer.contains("login.microsoftonline.") && names.subject == "sub" {
        notes.push(
            "Entra's `sub` changes with the registration. A new installation should set claims.subject = \"oid\"."
                .into(),
        );
    }
    notes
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
        "  subject   {}\n  SIS id    {}\n  username  {}\n  name      {}\n  email     {}\n  may create courses: {}",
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn check_fails_without_identifier() {
        let mut claims = Claims { email: "zoe@uni.example".into(), ..Claims::default() };
        assert!(require_identifier(&claims, "claims").unwrap_err().contains("claims.username"));
        assert!(provider_notes(&claims, &OidcSettings::default())[0].contains("claims.username = \"email\""));
        claims.sis_user_id = "4711".into();
        assert_eq!(require_identifier(&claims, "claims"), Ok(()));
    }

    #[test]
    fn warns_about_username_domain_and_missing_groups() {
        let claims = Claims { username: "zoe@uni.example".into(), group_list: GroupList::Missing, ..Claims::default() };
        let settings = OidcSettings { course_creators: vec!["staff".into()], ..OidcSettings::default() };
        let notes = provider_notes(&claims, &settings).join("\n");
        assert!(notes.contains("username_domain = \"uni.example\"") && notes.contains("has no effect"), "{notes}");
    }
}
