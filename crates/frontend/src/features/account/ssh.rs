//! Subcommands for ssh access: a user's public keys, and the cluster's gates.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use lectern_base::ssh_key::PublicKey;
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::json;
use crate::session::{Error, Result, Session, input};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// Subcommands for managing your ssh keys.
#[derive(Subcommand, Debug)]
pub enum KeyCommand {
    /// Add a public key, so that you can sign in with `ssh me@HOST`.
    ///
    /// Changing or resetting your password removes all your keys.
    Add {
        /// The public key, such as `~/.ssh/id_ed25519.pub`; `-` for standard input.
        file: PathBuf,
        /// A name for the key. Defaults to the comment in the file.
        #[arg(long, default_value = "")]
        name: String,
    },
    /// List your keys.
    List,
    /// Remove a key, and sign out the connections that use it.
    ///
    /// Administrators can remove anybody's key by its fingerprint.
    Remove {
        /// The key's name or fingerprint, as shown by `key list`.
        key: String,
    },
}

/// Subcommands with which administrators manage ssh gates.
#[derive(Subcommand, Debug)]
pub enum GateCommand {
    /// Add a gate, and print the secret that `lectern-ssh install` asks for. The secret is shown only once.
    Add {
        /// A short name, such as `main`.
        name: String,
    },
    /// List the gates.
    List,
    /// Remove a gate. Its secret stops working, and everybody who signed in through the gate is signed out.
    Remove {
        /// The gate's name.
        name: String,
    },
}

/// Runs a `key` subcommand.
pub async fn key(command: KeyCommand, session: &Session) -> Result<()> {
    match command {
        KeyCommand::Add { file, name } => add_key(&file, name, session).await,
        KeyCommand::List => {
            let keys = keys(session).await?;
            session.show(json::list("keys", keys.iter().map(key_json).collect()), || {
                let rows = keys.iter().map(|key| {
                    vec![key.name.clone(), key.fingerprint.clone(), text::optional_time(key.last_used_at_ms)]
                });
                let columns = [cut("name"), keep("fingerprint"), spare("last used")];
                text::table(&columns, rows, "No keys yet. To add one: key add ~/.ssh/id_ed25519.pub")
            })
        }
        KeyCommand::Remove { key } => {
            let fingerprint = fingerprint_of(key, session).await?;
            session.call(v1::RemoveSshKeyRequest { fingerprint: fingerprint.clone() }).await?;
            session.show(json!({ "removed": fingerprint }), || "Key removed.".into())
        }
    }
}

/// Builds the request that adds a public key. Rejects text that isn't a public key, so that a private key never leaves
/// this machine.
pub fn add_key_request(line: &str, name: String) -> Result<v1::AddSshKeyRequest> {
    let key = line.parse::<PublicKey>().map_err(|error| Error::local_file(error.to_string()))?;
    Ok(v1::AddSshKeyRequest { public_key: key.to_string(), name: if name.is_empty() { key.comment } else { name } })
}

async fn add_key(file: &Path, name: String, session: &Session) -> Result<()> {
    let request = add_key_request(&input::read_text(file)?, name)?;
    let key = session.call(request).await?.key.unwrap_or_default();
    session.show(json!({ "key": key_json(&key) }), || format!("Added the key {}.", key.fingerprint))
}

/// Looks up the fingerprint of the caller's key called `name`. If there is no such key, assumes that `name` is a
/// fingerprint.
async fn fingerprint_of(name: String, session: &Session) -> Result<String> {
    let mut named = keys(session).await?.into_iter().filter(|key| key.name == name);
    match (named.next(), named.next()) {
        (Some(key), None) => Ok(key.fingerprint),
        (Some(_), Some(_)) => Err(Error::usage(format!("several keys are called `{name}`; give the fingerprint"))),
        (None, _) => Ok(name),
    }
}

/// Fetches the caller's ssh keys.
pub async fn keys(session: &Session) -> Result<Vec<v1::SshKey>> {
    Ok(session.call(v1::ListSshKeysRequest {}).await?.keys)
}

/// Formats an ssh key as JSON.
pub fn key_json(key: &v1::SshKey) -> Value {
    json!({
        "name": key.name, "fingerprint": key.fingerprint, "public_key": key.public_key,
        "added_at": json::time(Some(key.added_at_ms)), "last_used_at": json::time(key.last_used_at_ms),
    })
}

/// Runs a `gate` subcommand.
pub async fn gate(command: GateCommand, session: &Session) -> Result<()> {
    match command {
        GateCommand::Add { name } => {
            let advice = format!("if `gate list` shows {name}, remove it; then add it again");
            let added = session.call(v1::AddGateRequest { name }).await.map_err(|error| error.with_advice(advice))?;
            let gate = added.gate.unwrap_or_default();
            session.show(json!({ "gate": gate_json(&gate), "secret": added.secret }), || {
                format!(
                    "{}\nThis secret is shown only once. On the gate, run: lectern-ssh install ADDRESS",
                    added.secret
                )
            })
        }
        GateCommand::List => {
            let gates = session.call(v1::ListGatesRequest {}).await?.gates;
            session.show(json::list("gates", gates.iter().map(gate_json).collect()), || {
                let rows = gates.iter().map(|gate| vec![gate.name.clone(), text::time(gate.added_at_ms)]);
                text::table(&[keep("gate"), spare("added")], rows, "No gates yet. To add one: gate add NAME")
            })
        }
        GateCommand::Remove { name } => {
            session.call(v1::RemoveGateRequest { name: name.clone() }).await?;
            session.show(json!({ "removed": name }), || "Gate removed. Its connections are signed out.".into())
        }
    }
}

fn gate_json(gate: &v1::Gate) -> Value {
    json!({ "name": gate.name, "added_at": json::time(Some(gate.added_at_ms)) })
}
