//! Subcommands shared by all programs that sign in: connecting to a server, and managing the account and its tokens.

pub mod mail;
pub mod single_sign_on;
pub mod ssh;

use clap::{ArgGroup, Args, Subcommand};
use lectern_client::{ClusterAddress, CreatedSecret, ListedSecret};
use lectern_proto::v1;
use serde_json::json;

use crate::features::json;
use crate::session::{All, Connected, Error, Query, Result, Session, input, output};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// The connection, account and token subcommands.
#[derive(Subcommand, Debug)]
pub enum SharedCommand {
    /// Save a connection: `lectern://HOST[:PORT][#sha256:FINGERPRINT]`
    Connect {
        /// The server's address.
        address: ClusterAddress,
    },
    /// Sign in, and stay signed in for the next commands.
    SignIn(SignInArgs),
    /// Activate your account with the one-time code from your invitation, and choose a password.
    Activate(ActivateArgs),
    /// Sign out. The token stops working everywhere.
    SignOut,
    /// Show who is signed in.
    #[command(name = "whoami")]
    WhoAmI,
    /// Show or set the time zone in which times are shown.
    TimeZone {
        /// A time zone such as Europe/Berlin, or `none` to use each machine's own.
        zone: Option<String>,
    },
    /// Manage your password.
    #[command(subcommand)]
    Password(PasswordCommand),
    /// Manage tokens for scripts and devices.
    #[command(subcommand)]
    Token(TokenCommand),
}

impl SharedCommand {
    /// Returns true if the command saves the profile it uses. In that case, the profile does not have to exist yet.
    pub fn saves_profile(&self) -> bool {
        matches!(self, Self::Connect { .. })
    }
}

/// The arguments for signing in.
#[derive(Args, Debug)]
#[command(group(ArgGroup::new("way").required(true).args(["username", "browser", "device_code"])))]
pub struct SignInArgs {
    /// Your username.
    pub username: Option<String>,
    /// Sign in with your institution's account, in a browser on this machine or another.
    #[arg(long)]
    pub browser: bool,
    /// Sign in with your institution's account, by typing a code on another device.
    #[arg(long)]
    pub device_code: bool,
    /// The name to show for this device in the list of tokens.
    #[arg(long)]
    pub device: Option<String>,
    /// Read the password from standard input.
    #[arg(long, conflicts_with_all = ["browser", "device_code"])]
    pub password_stdin: bool,
}

/// The arguments for activating an account.
#[derive(Args, Debug)]
pub struct ActivateArgs {
    /// Your username.
    pub username: String,
    /// Read the one-time code from standard input, before the password.
    #[arg(long)]
    pub code_stdin: bool,
    /// Read the new password from standard input.
    #[arg(long)]
    pub password_stdin: bool,
}

/// Password subcommands.
#[derive(Subcommand, Debug)]
pub enum PasswordCommand {
    /// Change your password. All other sessions are signed out.
    Change {
        /// Read the old and the new password from standard input, one per line.
        #[arg(long)]
        password_stdin: bool,
    },
}

/// Token subcommands.
#[derive(Subcommand, Debug)]
pub enum TokenCommand {
    /// List your tokens.
    List,
    /// Create a token for scripts. It is shown once.
    Create {
        /// A name for the token.
        name: String,
        /// The number of days until it expires, 1 to 365.
        #[arg(long, default_value_t = 90)]
        days: u32,
    },
    /// Revoke a token, so that it stops working.
    Revoke {
        /// The token's id, as shown by `token list`.
        token: String,
    },
}

/// Runs a connection, account or token subcommand.
pub async fn run(command: SharedCommand, session: &Session) -> Result<()> {
    match command {
        SharedCommand::Connect { address } => connect(&address, session).await,
        SharedCommand::SignIn(args) => sign_in(args, session).await,
        SharedCommand::Activate(args) => activate(args, session).await,
        SharedCommand::SignOut => sign_out(session).await,
        SharedCommand::WhoAmI => who_am_i(session).await,
        SharedCommand::TimeZone { zone } => time_zone(zone, session).await,
        SharedCommand::Password(PasswordCommand::Change { password_stdin }) => {
            change_password(password_stdin, session).await
        }
        SharedCommand::Token(command) => token(command, session).await,
    }
}

async fn connect(address: &ClusterAddress, session: &Session) -> Result<()> {
    let Connected { status, endpoints, trust, receipt_keys } = session.connect(address).await?;
    let profile = &session.identity().profile;
    let value = json!({
        "profile": profile, "cluster_id": status.cluster_id, "nodes": endpoints, "secure": trust.is_secure(),
        "receipt_keys": receipt_keys,
    });
    session.show(value, || {
        // Of several nodes, the first may be down.
        let answered = status.self_.as_ref().filter(|_| !address.others.is_empty());
        let server = answered.map_or_else(|| address.endpoint(), |node| node.client_address.clone());
        format!(
            "Connected to {server} (cluster {}), and saved as `{profile}`.\n\
             Sign in with `sign-in USERNAME` or `sign-in --browser`. If you have a one-time code: `activate USERNAME`.",
            status.cluster_id
        )
    })
}

async fn sign_in(args: SignInArgs, session: &Session) -> Result<()> {
    let server = session.describe_server().await;
    announce_server(&server, args.password_stdin);
    let device_label = args.device.unwrap_or_else(|| session.device_label());
    let response = match args.username {
        Some(username) => {
            let password = input::secret("Password", args.password_stdin)?;
            session.call(v1::SignInRequest { username, password, device_label }).await?
        }
        None => single_sign_on::run(session, args.device_code, &device_label).await?,
    };
    complete_sign_in(&response, &server, session).await
}

async fn activate(args: ActivateArgs, session: &Session) -> Result<()> {
    let server = session.describe_server().await;
    announce_server(&server, args.code_stdin);
    let code = input::secret("One-time code", args.code_stdin)?;
    let new_password = input::new_password("New password", args.password_stdin)?;
    let request =
        v1::ActivateRequest { username: args.username, code, new_password, device_label: session.device_label() };
    let response = session.call(request).await?;
    complete_sign_in(&response, &server, session).await
}

/// Prints the server's details before the user is asked for a secret, so the user knows where the secret will be sent.
fn announce_server(server: &str, from_stdin: bool) {
    if input::should_prompt(from_stdin) {
        output::note(&format!("Signing in to {server}."));
    }
}

/// Saves the new token and prints who is signed in.
async fn complete_sign_in(response: &v1::SignInResponse, server: &str, session: &Session) -> Result<()> {
    session.save_sign_in(response).await?;
    let user = response.user.clone().unwrap_or_default();
    let value = json!({
        "user": json::user(&user), "server": server, "token_id": response.token_id,
        "expires_at": crate::text::format::rfc3339(response.expires_at_ms),
    });
    session.show(value, || {
        let (name, username) = (text::clean(&user.name), &user.username);
        let until = text::time(response.expires_at_ms);
        format!("Signed in to {server} as {name} ({username}).\nThis sign-in expires on {until}.")
    })
}

async fn sign_out(session: &Session) -> Result<()> {
    session.require_token()?;
    let result = session.call(v1::SignOutRequest {}).await;
    // If the server does not know the token, the user is already signed out.
    match result {
        Ok(_) | Err(Error::NotSignedIn(_)) => {}
        Err(error) => return Err(error),
    }
    if !session.identity().token_is_explicit {
        session.profiles().forget_token(&session.identity().profile)?;
    }
    session.show(json!({"signed_out": true}), || "Signed out.".into())
}

async fn who_am_i(session: &Session) -> Result<()> {
    session.require_token()?;
    let me = session.call(v1::WhoAmIRequest {}).await?;
    let user = me.user.clone().unwrap_or_default();
    session.use_time_zone_of(&user);
    let value = json!({
        "user": json::user(&user), "token_id": me.token_id,
        "token_expires_at": crate::text::format::rfc3339(me.token_expires_at_ms), "now": crate::text::format::rfc3339(me.now_ms),
    });
    session.show(value, || {
        let until = text::time(me.token_expires_at_ms);
        format!("{} ({}), signed in until {until}", text::clean(&user.name), user.username)
    })
}

async fn time_zone(zone: Option<String>, session: &Session) -> Result<()> {
    session.require_token()?;
    let user = match zone.as_deref() {
        Some("none") => set_time_zone("", session).await?,
        Some(zone) => set_time_zone(zone, session).await?,
        None => {
            let user = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
            session.use_time_zone_of(&user);
            user
        }
    };
    let now = text::time(text::now_ms());
    session.show(json!({"time_zone": user.time_zone}), || match &*user.time_zone {
        "" => format!("Your account has no time zone, so this machine's is used. It is {now} now."),
        zone => format!("Times are in {zone}. It is {now} there now."),
    })
}

/// Sets the time zone of the caller's account, and returns the updated account. An empty `zone` clears the setting.
pub async fn set_time_zone(zone: &str, session: &Session) -> Result<v1::User> {
    let user = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default().user_id;
    let request = v1::UpdateUserRequest { user, time_zone: Some(zone.into()), ..Default::default() };
    let user = session.call(request).await?.user.unwrap_or_default();
    session.use_time_zone_of(&user);
    Ok(user)
}

async fn change_password(from_stdin: bool, session: &Session) -> Result<()> {
    session.require_token()?;
    let old_password = input::secret("Old password", from_stdin)?;
    let new_password = input::new_password("New password", from_stdin)?;
    session.call(v1::ChangePasswordRequest { old_password, new_password }).await?;
    session.show(json!({"changed": true}), || "Password changed. All other sessions are signed out.".into())
}

async fn token(command: TokenCommand, session: &Session) -> Result<()> {
    match command {
        TokenCommand::List => list_tokens(session).await,
        TokenCommand::Create { name, days } => create_token(name, days, session).await,
        TokenCommand::Revoke { token } => {
            session.call(v1::RevokeTokenRequest { token_id: token.clone() }).await?;
            session.show(json!({"revoked": token}), || "Token revoked.".into())
        }
    }
}

async fn create_token(name: String, lifetime_days: u32, session: &Session) -> Result<()> {
    let list = async || {
        let tokens =
            TokenList::default().run(session).await?.into_iter().filter(|it| it.name == name.trim() && !it.current);
        let listed = tokens.map(|it| ListedSecret {
            id: it.token_id,
            created_at_ms: it.created_at_ms,
            is_used: it.last_used_at_ms.is_some(),
        });
        Ok(listed.collect())
    };
    let revoke = async |id: &str| session.call(v1::RevokeTokenRequest { token_id: id.into() }).await.map(drop);
    let request = v1::CreateTokenRequest { name: name.clone(), lifetime_days };
    let CreatedSecret { response, revoked } = session.make_secret(request, list, revoke).await?;
    let info = response.info.clone().unwrap_or_default();
    let mut value = token_json(&info);
    value["token"] = response.token.clone().into();
    value["revoked"] = revoked.clone().into();
    session.show(value, || {
        let until = text::time(info.expires_at_ms);
        let note = revoked_note(&revoked);
        format!("{}\nSave it now: it is shown only once. It expires on {until}.{note}", response.token)
    })
}

/// Returns a note that lists the revoked secrets, or an empty string if there are none. A secret is revoked if the
/// response that carried it was lost.
pub fn revoked_note(revoked: &[String]) -> String {
    if revoked.is_empty() {
        return String::new();
    }
    format!("\nAn earlier attempt had no answer. Its result ({}) is revoked.", revoked.join(", "))
}

/// The tokens of the caller's devices and scripts.
pub type TokenList = All<v1::ListTokensRequest>;

async fn list_tokens(session: &Session) -> Result<()> {
    let tokens = TokenList::default().run(session).await?;
    let value = json::list("tokens", tokens.iter().map(token_json).collect());
    session.show(value, || {
        let rows = tokens.iter().map(|token| {
            vec![
                token.token_id.clone(),
                token.name.clone(),
                text::time(token.expires_at_ms),
                text::optional_time(token.last_used_at_ms),
                if token.current { "this one".into() } else { String::new() },
            ]
        });
        let columns = [keep("token"), cut("name"), spare("expires"), spare("last used"), keep("")];
        text::table(&columns, rows, "No tokens.")
    })
}

fn token_json(token: &v1::Token) -> serde_json::Value {
    json!({
        "id": token.token_id, "name": token.name, "created_at": crate::text::format::rfc3339(token.created_at_ms),
        "expires_at": crate::text::format::rfc3339(token.expires_at_ms), "last_used_at": json::time(token.last_used_at_ms),
        "current": token.current,
    })
}
