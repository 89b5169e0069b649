//! The `add` subcommand. It prints the command to run on a new machine to make it join the cluster.

use std::time::Duration;

use clap::{Args, ValueEnum};
use lectern_client::setup::JoinTokenText;
use lectern_client::{Code, CreatedSecret, Reason};
use lectern_frontend::features::account::revoked_note;
use lectern_frontend::features::cluster::Cluster;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use lectern_proto::FORMAT;
use lectern_proto::v1::{Worker, WorkerKind};
use serde_json::json;

use crate::cli::parse_lifetime;
use crate::{orders, tokens};

/// The maximum number of node addresses included in a join token.
const MAX_CONTACTS: usize = 3;

/// The arguments of `add`.
#[derive(Args, Debug)]
pub struct AddArgs {
    /// What the machine will be.
    kind: Kind,
    /// The machine's host name or IP address.
    #[arg(value_parser = parse_host)]
    host: String,
    /// How long the token is valid, at most 30 days.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = parse_lifetime)]
    expires: Duration,
    /// Print only the token.
    #[arg(long)]
    print_token_only: bool,
}

#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// Holds a copy of all data, and the key of the certificate authority.
    Node,
    /// Answers students' questions.
    Tutor,
    /// Runs automatic tests.
    Runner,
}

fn parse_host(text: &str) -> std::result::Result<String, String> {
    let is_label = |label: &str| {
        label.starts_with(|c: char| c.is_ascii_alphanumeric())
            && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
    };
    if text.parse::<std::net::IpAddr>().is_ok() || text.split('.').all(is_label) {
        return Ok(text.to_ascii_lowercase());
    }
    Err("write a host name or an IP address, without a port, such as n2.example.org".into())
}

/// Creates a join token, and prints the command that uses it.
pub async fn run(AddArgs { kind, host, expires, print_token_only }: AddArgs, session: &Session) -> Result<()> {
    let cluster = Cluster::fetch(session.client()).await?;
    check(&cluster, kind)?;
    let (name, program, worker_kind) = match kind {
        Kind::Node => ("node", "server", None),
        Kind::Tutor => ("tutor", "tutor", Some(WorkerKind::Tutor)),
        Kind::Runner => ("runner", "runner", Some(WorkerKind::Runner)),
    };
    let worker = worker_kind.map(|kind| Worker { kind: kind.into(), host: host.clone() });
    let CreatedSecret { response, revoked } =
        tokens::issue(format!("{name} {host}"), 1, expires, worker, session).await?;
    let mut token = response.token.parse::<JoinTokenText>().map_err(|error| Error::usage(error.to_string()))?;
    let reachable = cluster.nodes.values().filter(|node| node.reachable);
    token.contacts = reachable.map(|node| node.status.client_address.clone()).take(MAX_CONTACTS).collect();
    let token = token.to_string();
    if print_token_only && !session.is_json() {
        output::verbatim(&token);
        return Ok(());
    }

    // Quote a token that contains an IPv6 address, because a shell would treat its brackets as a glob pattern.
    let quote = if token.contains('[') { "'" } else { "" };
    let host_option = if kind == Kind::Node { format!(" --host {host}") } else { String::new() };
    // A cluster uses port 443 because its users can reach no other, so new machines need it too.
    let uses_443 = cluster.nodes.values().all(|node| node.status.client_address.ends_with(":443"));
    let port_option = if uses_443 && kind != Kind::Runner { " --port 443" } else { "" };
    let command = format!("sudo lectern-{program} join {quote}{token}{quote}{host_option}{port_option}");
    let info = response.info.unwrap_or_default();
    if session.is_json() {
        let value = json!({"token": token, "command": command, "info": tokens::describe(&info), "revoked": revoked});
        return session.show(value, String::new);
    }
    let until = text::time_to_the_second(info.expires_at_ms);
    output::note(&format!(
        "Install lectern-{program} on {host}, and run this there. It works once, until {until}.{}",
        revoked_note(&revoked)
    ));
    output::verbatim(&command);
    Ok(())
}

/// Returns an error if the cluster can't currently add a machine of this kind.
fn check(cluster: &Cluster, kind: Kind) -> Result<()> {
    let leader = cluster.leader.and_then(|leader| cluster.nodes.get(&leader));
    let leader = &leader.ok_or_else(|| orders::no_leader_error(cluster))?.status;
    let refuse = |message: String, advice| {
        Err(Error::refused(Code::FailedPrecondition, Reason::Membership, message).if_refused(advice))
    };
    // A tutor or a runner of this release wouldn't work with such a cluster.
    if kind != Kind::Node && cluster.feature_level < FORMAT {
        return refuse("the cluster runs an older release".into(), "upgrade all nodes first");
    }
    if kind != Kind::Runner && !leader.maintenance.as_ref().is_some_and(|maintenance| maintenance.has_ca_key) {
        let message = format!("node {}, the leader, has no CA key, so it can't give out certificates", leader.node_id);
        return refuse(message, "see docs/operating/setup-by-hand.md");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_must_be_plain_name_or_ip() {
        for host in ["n2.example.org", "10.0.0.2", "2001:db8::2"] {
            assert_eq!(parse_host(host).as_deref(), Ok(host));
        }
        for host in ["", "n2:7600", "a b", "n2;ls", "lectern://n2", "[::1]", "a..b", "-n2"] {
            assert!(parse_host(host).is_err(), "{host}");
        }
    }
}
