//! Handles one SSH connection. The work starts when sshd runs the forced command, and ends when the connection's
//! Lectern sessions are signed out.
//!
//! This process stays outside the sandbox. The sandboxed program can't read the gate's files.

use std::io::IsTerminal as _;
use std::net::IpAddr;
use std::path::Path;
use std::process::{ExitCode, ExitStatus};
use std::time::Duration;

use lectern_client::{Client, Secret, new_key, now_ms, v1};
use lectern_frontend::session::{Error, Result, guest, output};
use lectern_frontend::text;
use lectern_rpc::gate::MAX_CONNECTION_MS;
use rustix::process::Signal;
use tokio::process::{Child, Command};
use tokio::signal::unix::{SignalKind, signal};

use crate::request::Request;
use crate::settings::{self, Settings};
use crate::users::User;
use crate::{keys, sandbox, slots};

/// How long the program gets to save drafts after the connection closes.
const SHUTDOWN_GRACE_PERIOD: Duration = Duration::from_secs(3);
/// How often to check whether the gate has been removed from this machine.
const REMOVAL_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The exit code to use if the program was killed by a signal.
const INTERRUPTED_EXIT_CODE: u8 = 130;

/// Serves the connection and returns the sandboxed program's exit code.
pub async fn serve() -> Result<ExitCode> {
    let user = User::current()?;
    let command = std::env::var_os("SSH_ORIGINAL_COMMAND").unwrap_or_default();
    let command = command.to_str().ok_or_else(|| Error::invalid_input("this command is not UTF-8"))?;
    let request = Request::parse(command, user, std::io::stdin().is_terminal())?;
    let (settings, key, address) = (Settings::load()?, settings::pass_key(user)?, client_address()?);
    let _slots = slots::take(&format!("{}/{}", key.gate_id(), user.name()), address, settings.connections)?;
    let pass = Secret::new(key.issue_pass(&new_key(), address, now_ms()));
    let client = settings.client(Some(pass.clone()))?;
    let interruption = listen_for_interrupt()?;
    let result = run(user, &request, &settings, &client, interruption).await;
    // Sign out the connection's sessions. If the cluster is unreachable, the sessions expire on their own. Their tokens
    // were already destroyed along with the sandbox.
    if !result.as_ref().is_err_and(Error::is_transient) {
        let _ = client.call(v1::EndGateConnectionRequest { pass: pass.expose().into() }).await;
    }
    let code = result?.code().and_then(|code| u8::try_from(code).ok());
    Ok(ExitCode::from(code.unwrap_or(INTERRUPTED_EXIT_CODE)))
}

async fn run(
    user: User,
    request: &Request,
    settings: &Settings,
    client: &Client,
    interruption: impl Future<Output = ()>,
) -> Result<ExitStatus> {
    let mut command = Command::from(sandbox::command(&settings.programs, request));
    command.envs(client.options().gate_pass.as_ref().map(|pass| (guest::PASS_VARIABLE, pass.expose())));
    command.env("LECTERN_ENDPOINTS", settings.nodes.join(","));
    if user == User::Me {
        let signed_in =
            keys::sign_in(client).await.map_err(|error| error.with_advice("nothing was done; try again later"))?;
        let person = signed_in.user.unwrap_or_default();
        // Show which account is submitting. The account may not be the user's own, because another person can add the
        // user's public key to a different account.
        if request.submits() {
            output::note(&format!("Signed in as {} ({}).", text::clean(&person.name), person.username));
        }
        command.env("LECTERN_TOKEN", signed_in.token);
        command.envs(Some(("TZ", person.time_zone)).filter(|(_, zone)| !zone.is_empty()));
    }
    let bwrap_error = |error| Error::io(&settings.programs.bwrap, error);
    let mut child = command.kill_on_drop(true).spawn().map_err(bwrap_error)?;
    tokio::select! {
        status = child.wait() => return status.map_err(bwrap_error),
        () = interruption => {}
        () = wait_for_expiry_or_removal() => {}
    }
    stop(&mut child).await.map_err(bwrap_error)
}

/// Returns the SSH client's IP address.
fn client_address() -> Result<IpAddr> {
    let connection = std::env::var("SSH_CONNECTION").unwrap_or_default();
    // A link-local address is followed by `%` and the interface name.
    let address = connection.split([' ', '%']).next().and_then(|address| address.parse().ok());
    address.ok_or_else(|| Error::usage("sshd runs this for the users `learn` and `me`"))
}

/// Installs signal handlers. The returned future completes when the terminal closes, sshd exits, or the user presses
/// Ctrl-C.
fn listen_for_interrupt() -> Result<impl Future<Output = ()>> {
    let listen = |kind| signal(kind).map_err(|error| Error::io("signals", error));
    let (mut hangup, mut terminate) = (listen(SignalKind::hangup())?, listen(SignalKind::terminate())?);
    let (mut interrupt, mut quit) = (listen(SignalKind::interrupt())?, listen(SignalKind::quit())?);
    // Ask the kernel to send SIGHUP when sshd exits. Otherwise, when there is no terminal, this process would get no
    // signal.
    rustix::process::set_parent_process_death_signal(Some(Signal::HUP))
        .map_err(|error| Error::io("signals", error.into()))?;
    Ok(async move {
        tokio::select! {
            _ = hangup.recv() => {}
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
            _ = quit.recv() => {}
        }
    })
}

/// Waits until the connection reaches its maximum lifetime or the gate is removed.
async fn wait_for_expiry_or_removal() {
    let removal = async {
        while Path::new(settings::SETTINGS).exists() {
            tokio::time::sleep(REMOVAL_CHECK_INTERVAL).await;
        }
    };
    let _ = tokio::time::timeout(Duration::from_millis(MAX_CONNECTION_MS.unsigned_abs()), removal).await;
}

/// Asks the sandboxed program to exit, so that it can save drafts and restore the terminal. Kills the sandbox if the
/// program is still running after the grace period.
async fn stop(child: &mut Child) -> std::io::Result<ExitStatus> {
    // Bubblewrap doesn't forward signals, so signal the program directly. The program is Bubblewrap's grandchild
    // process.
    let first_child = |pid: i32| -> Option<i32> {
        std::fs::read_to_string(format!("/proc/{pid}/task/{pid}/children")).ok()?.split(' ').next()?.parse().ok()
    };
    let program = child.id().and_then(|pid| first_child(first_child(pid.cast_signed())?));
    if let Some(program) = program.and_then(rustix::process::Pid::from_raw) {
        // Ignore errors, since the program may have just exited.
        let _ = rustix::process::kill_process(program, Signal::HUP);
    }
    if tokio::time::timeout(SHUTDOWN_GRACE_PERIOD, child.wait()).await.is_err() {
        child.start_kill()?;
    }
    child.wait().await
}
