//! The `install` and `remove` subcommands.

use std::path::{Path, PathBuf};

use lectern_client::{Client, ClientOptions, ClusterAddress, Secret, v1};
use lectern_frontend::session::{Error, Result, input, output};
use lectern_rpc::gate::PassKey;
use serde_json::json;

use crate::request::{GIT_HELPER, STUDENT};
use crate::settings::{self, Programs, Settings};
use crate::sshd::Sshd;
use crate::users::User;
use crate::{sandbox, system};

/// Installs the gate, or updates the settings of an installed gate. A failed first installation is rolled back.
pub async fn install(address: &ClusterAddress, connections: u16, as_json: bool) -> Result<()> {
    require_root()?;
    let (programs, sshd) = (find_programs()?, Sshd::find()?);
    sshd.require_valid()?;
    User::ALL.into_iter().try_for_each(User::require_name_available)?;
    let client = Client::connect(ClientOptions::new([address.to_string()]))?;
    client.status().await?;
    let secret = Secret::new(input::secret("Secret of the gate", false)?.trim());
    let key = PassKey::from_secret(secret.expose()).ok_or_else(|| {
        Error::invalid_input(
            "this is not a gate's secret; an administrator gets one with `lectern-instructor gate add NAME`",
        )
    })?;
    let checked =
        client.call(v1::CheckGateRequest { secret: secret.expose().into(), fingerprint: String::new() }).await?;
    let nodes = client.addresses().into_iter().filter_map(|node| node.parse::<ClusterAddress>().ok());
    let nodes = nodes.map(|node| ClusterAddress { fingerprint: address.fingerprint, ..node }.to_string()).collect();
    let settings = Settings { nodes, connections, programs };

    let is_first = !Sshd::is_configured();
    if let Err(error) = set_up(&settings, &secret, &key, &sshd) {
        if is_first {
            uninstall()?;
        }
        return Err(error);
    }
    let (sshd_running, host_keys, name) = (sshd.reload()?, sshd.fingerprints()?, checked.gate.unwrap_or_default().name);
    if let Some(warning) = sshd.penalty_warning()? {
        output::note(&format!("warning: {warning}"));
    }
    output::show(as_json, json!({ "gate": name, "host_keys": host_keys, "sshd_runs": sshd_running }), || {
        let next =
            if sshd_running { "Students can now run" } else { "sshd is not running. Once it runs, students can run" };
        format!(
            "This machine is the gate `{name}`. {next}: ssh learn@HOST\nPublish the fingerprints of its host keys:\n  {}",
            host_keys.join("\n  ")
        )
    });
    Ok(())
}

fn set_up(settings: &Settings, secret: &Secret, key: &PassKey, sshd: &Sshd) -> Result<()> {
    let program = settings.programs.lectern.join(sandbox::GATE);
    let (learn, me) = (User::Learn.create(&program)?, User::Me.create(&program)?);
    sandbox::check_usable(&settings.programs, &learn)?;
    sshd.configure(&program)?;
    settings.save(secret, key, (&learn, &me))?;
    // Allow passwordless login only as the last step. If it were allowed before sshd is configured, anyone could
    // connect as `learn` and forward ports.
    User::Learn.open_to_everybody()
}

/// Removes everything that `install` created.
pub fn remove(as_json: bool) -> Result<()> {
    require_root()?;
    let removed = uninstall()?;
    if removed && let Err(error) = Sshd::find().and_then(|sshd| sshd.reload()) {
        output::note(&format!("warning: sshd was not reloaded: {error}"));
    }
    output::show(as_json, json!({ "removed": removed }), || {
        if removed {
            "Gate removed. To revoke its secret, too: lectern-instructor gate remove NAME".into()
        } else {
            "This machine is not a gate. Nothing was changed.".into()
        }
    });
    Ok(())
}

/// Deletes the gate's users, sshd configuration and files. Returns true if any of them existed.
///
/// The users are deleted first, so that they never exist without sshd's restrictions.
fn uninstall() -> Result<bool> {
    let deleted =
        [User::Learn.delete()?, User::Me.delete()?, Sshd::unconfigure()?, system::delete(Path::new(settings::FOLDER))?];
    Ok(deleted.contains(&true))
}

fn require_root() -> Result<()> {
    if rustix::process::geteuid().is_root() {
        return Ok(());
    }
    Err(Error::environment("this changes users and sshd's configuration; run it as root"))
}

fn find_programs() -> Result<Programs> {
    let current_exe = std::env::current_exe().map_err(|error| Error::io(sandbox::GATE, error))?;
    let lectern: PathBuf = current_exe.parent().unwrap_or(&current_exe).into();
    // Only allow safe characters, because the path is written to sshd's configuration and /etc/passwd.
    if !lectern
        .as_os_str()
        .as_encoded_bytes()
        .iter()
        .all(|byte| byte.is_ascii_alphanumeric() || b"/._-+~".contains(byte))
    {
        return Err(Error::local_file(format!("sshd can't use the path {}; use /usr/local/bin", lectern.display())));
    }
    for program in [sandbox::GATE, STUDENT, GIT_HELPER] {
        if !lectern.join(program).is_file() {
            let folder = lectern.display();
            return Err(Error::local_file(format!("{program} is not in {folder}; install the package lectern")));
        }
        system::require_protected(&lectern.join(program))?;
    }
    Ok(Programs { lectern, bwrap: system::find("bwrap", "bubblewrap")?, git: system::find("git", "git")? })
}
