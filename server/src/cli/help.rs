//! The long help texts that `--help` prints.

pub(super) const INIT: &str = "Create a cluster, or one node of it.

A cluster of one node:
  lectern-server init --data DIR

A cluster of three nodes: write one genesis file, then create each node from it.
  lectern-server init --genesis genesis.json \\
    --member 1=127.0.5.1:7601,127.0.5.1:7600 --member 2=… --member 3=…
  lectern-server init --from genesis.json --node 1 --data DIR1
  lectern-server init --from genesis.json --node 2 --data DIR2
  lectern-server init --from genesis.json --node 3 --data DIR3

The genesis file contains the cluster's secret: give it only to the operators of
its nodes. The first admin's one-time code is printed only once, and saved
nowhere. The admin sets a password with it.";

pub(super) const SETUP: &str = "Set up this machine as the first node of a new cluster.

  sudo lectern-server setup --host cs.example.org

Creates the cluster, its certificates, server.toml and nightly backups, and starts the node. Prints the address that \
people connect to, and the first administrator's one-time code.

You can repeat the command: it only writes what is missing. It also sets up a node that `lectern-server restore` has \
written to /var/lib/lectern. With --backup-to, it sets up backups on any node, or moves them. For S3, it saves \
the AWS variables of its environment in /etc/lectern/backup.env.

If the machine has a server.toml or backups but no data, its disk was probably lost. The command then creates no \
cluster: use `join` or `restore`.

To add machines, run `sudo lectern-monitor add` on a node.";

pub(super) const JOIN_USAGE: &str = "lectern-server join [OPTIONS] <TOKEN> --host <NAME>
       lectern-server join --config <FILE> --token <TOKEN> --contact <HOST:PORT>";

pub(super) const JOIN: &str = "Join a cluster with an empty data directory.

On a node of the cluster, `sudo lectern-monitor add node HOST` prints the command for the new machine:
  sudo lectern-server join TOKEN --host HOST

It creates the node's key, certificate and server.toml, and starts the node.

With a server.toml of your own, use a token from `lectern-monitor members token create`, and the address of any node:
  lectern-server join --config server.toml --token TOKEN \\
    --contact 127.0.5.1:7600
  lectern-server run --config server.toml

One command can do both. It joins when it runs first, and only starts the node later:
  lectern-server --config server.toml --join TOKEN --contact 127.0.5.1:7600

With TLS but without `ca_dir`, the node then needs a certificate with its number. The command says which one.

If joining is interrupted, run the command again: the node gets the same number.";

pub(super) const RECOVER: &str = "Recover the cluster from this stopped node, if a majority is lost for good.

Failed nodes are replaced while the cluster has a quorum. Losing quorum stops
writes and never loses acknowledged data; recovery is an explicit operator
command with documented loss.

First try to bring the other nodes back: then nothing is lost. If you can't:

  1. Run this command on each node that is left. It shows where the node's log
     ends. Type nothing yet.
  2. Choose the node whose log ends at the highest term. If several do, choose
     the highest entry. Recover only this node. It becomes the whole cluster.
  3. Start it. On all other nodes, run `lectern-server set-aside`, which keeps
     their data, and let each join again.

A node that was restored from an old copy of its disk can have the highest term,
and still lack acknowledged work. `lectern-monitor doctor` compares the sides.

The command warns if a majority of the old cluster still answers. A recovered
node stops when it meets that majority. To choose its history anyway, stop the
other nodes and run this command again.

If the recovery is interrupted, the node does not start. Run this command again
to finish it.";

pub(super) const SET_ASIDE: &str = "Keep a stopped node's data in a subfolder, so that the machine can join again.

  sudo -u lectern lectern-server set-aside --data /var/lib/lectern

Use this after a recovery, or if the node was restored from an old copy. Its
files move to a new folder in set-aside/, where `inspect` and `backup` can read
them. Nothing is deleted. Delete that folder when you no longer need it.";

pub(super) const KEYS: &str = "Keys of server.toml, with their defaults in brackets.
Paths are relative to its folder.
  data_dir             the node's data directory, from `lectern-server init` or
                       `lectern-server join`
  client_listen        HOST:PORT for clients (without [tls] only on loopback)
  client_advertise     HOST:PORT at which clients reach the node [client_listen]
  peer_listen          HOST:PORT for other nodes (without [tls] only on
                       loopback)
  peer_advertise       HOST:PORT at which other nodes reach the node
                       [peer_listen]
  metrics_listen       HOST:PORT for Prometheus, which reads /metrics: on
                       loopback over HTTP, else over HTTPS with a certificate
                       from `lectern-server certs collector` [none]
  trust_clock          true if this machine's clock is right although no time
                       server sets it, as in a closed network [false]
  [peers]              N = \"HOST:PORT\" for node N if its address changed after
                       the cluster was created
  [tls]                certificates from `lectern-server certs`; on all nodes of
                       a cluster, or on none
    cert               PEM file with this node's certificate and its chain
    key                PEM file with its key
    ca                 PEM file with the trusted certificate authorities, or a
                       list of such files
    ca_dir             the folder with ca.pem and ca.key. With it, the node
                       renews its certificate and admits other machines [none]
  [sign_in.ldap]       your institution's directory, so that people sign in with
                       its passwords; the same on all nodes. `lectern-server
                       sign-in check` tests it; see docs/operating/sign-in.md
    url                ldaps://HOST, or ldap://HOST with start_tls = true; or a
                       list of them, which are tried in order
    ca                 PEM file with the CA of its certificate, or with its
                       self-signed certificate [the system's CAs]
    bind_dn            the DN that people bind with; contains {username}
    service_dn         or an account that searches for people; its password is
                       in the file service_password_file
    search_base        the DN below which to search for people
    filter             how to find a person, such as (uid={username})
    [sign_in.ldap.attributes]
                       the directory's names for subject [entryUUID],
                       sis_id [none], username [uid], name [cn], email [mail]
                       and groups [memberOf]
    course_creators    groups whose members can create courses [none]
    unknown_people     refuse people without an account, or create one [refuse]
    timeout_seconds    the longest wait for an answer [5]
    wrong_passwords    how many wrong passwords for one person reach the
                       directory [4]
    wrong_password_minutes
                       within this time [15]
  [sign_in.oidc]       your institution's OpenID Connect provider: people
                       sign in with a browser; the same on all nodes.
                       `lectern-server sign-in check --browser` tests it
    issuer             its address, such as https://login.example.edu
    discovery_url      its discovery document [below the issuer]
    name               its name for people [your institution]
    client_id          Lectern's id at the provider
    client_secret_file the file with Lectern's secret [none: a public client]
    redirect_uri       as registered; without a port, any port is used
                       [http://127.0.0.1/callback]
    device_code        also offer a code to type on another device [false]
    scopes             [openid, profile, email]
    userinfo           ask for claims that the ID token lacks [true]
    prompt             OpenID's prompt parameter; empty sends none [login; with
                       Google select_account]
    username_domain    remove @DOMAIN from usernames, and refuse others; can be
                       a list [none]
    [sign_in.oidc.claims]
                       the provider's names for subject [sub], sis_id [none],
                       username [preferred_username], name [name], email [email]
                       and groups [groups]; a.b is a nested claim
    ca, course_creators, unknown_people and timeout_seconds are as above
  [log]
    format             human or json [human]
    filter             what to log, in the format of tracing's EnvFilter, with a
                       level for everything else; LECTERN_LOG overrides it
                       [info,raft=warn]
  [timing]             the same on all nodes; raise it on slow networks
    tick_ms            length of a tick in milliseconds [20]
    heartbeat_ticks    ticks between a leader's heartbeats [4; 2 with longer
                       ticks or a shorter election timeout]
    election_ticks_min shortest election timeout in ticks [10]
    election_ticks_max longest election timeout in ticks, plus one [20]
  [membership]         how membership follows the nodes that are online; the
                       same on all nodes
    target_voters      the most voters that the cluster adds automatically; odd
                       [5]
    max_members        the most voters and learners together [9]
    settle_ms          how long a leader must reach a majority before it changes
                       members [10000]
    lag_ms             how long a node can be silent or behind before it is
                       reported so [1000]
    ready_ms           how long a learner must be healthy before it gets a vote
                       [10000]
    degraded_ms        how long a node must be silent to be shown as degraded
                       [30000]
    replace_ms         how long a voter must be silent before a spare node gets
                       its vote [300000]
    forget_ms          how long a learner must be silent before it is removed
                       [86400000]
    retry_ms           pause before a failed change is tried again [5000]
  [mail]               the server that sends mail to people; the same on all
                       nodes, or on none
    server             the mail server's name
    port               its port [587; with tls 465, with none 25]
    security           starttls, tls, or none for a server on this machine
                       [starttls]
    ca                 PEM file with the CA of its certificate [the system's]
    user               the user name for it [none]
    password_file      the file with that user's password
    [mail.oauth]       or sign in with XOAUTH2: token_url, client_id,
                       client_secret_file, and either scope (Microsoft 365) or
                       refresh_token_file (Gmail)
    unsubscribe        an address for the List-Unsubscribe header; somebody
                       must read its mail [none]
    sender             such as \"Lectern <lectern@example.org>\"
    signature          lines below each mail, without links [none]
    delay_seconds      how long a mistake can be corrected before anybody is
                       told [300]
  [limits]
    cache_mib          RocksDB's memory in MiB, for blocks and write buffers of
                       log and state together [128]
    write_buffer_mib   the part of it for write buffers, in MiB [64]
    log_keep_seconds   how many seconds of the log to keep for nodes that fall
                       behind [600]
    log_keep_mib       the most of it to keep, in MiB [1024]
    log_keep_entries   the most entries of it to keep [no limit]
    log_cap_mib        the most of the log to keep while a snapshot is sent to a
                       node, in MiB [4096]
    snapshot_mib_per_second
                       speed of all snapshots together, in MiB per second [32]
    upload_mib_per_second
                       top speed of all uploads together, in MiB per second.
                       They slow down while they delay other writes. Nodes write
                       to their disks in the background at three times that, 48
                       at least. Use the same value on all nodes [64]
    scrub_days         how many days to take for checking all data on the disk;
                       0 to turn the check off [7]
    scrub_mib_per_second
                       the highest speed of the check, and of copying files to
                       purge deleted data, in MiB per second [8]
    disk_reserve_mib   space that files must leave free on the disk, in MiB; 0
                       for none. With less, this node hands over leadership. If
                       too few nodes have more, the cluster accepts no files
                       [1024]
    search_mib         the largest search index on disk, in MiB; 0 for no index
                       [2048]
    event_ring         how many events a watcher can be behind [10000]
    max_connections    the most connections of clients
                       [what the limit of open files allows, at most 4096]
    max_connections_per_address
                       the most connections from one address
                       [half of max_connections]

The node's number is in its data directory. SIGTERM and SIGINT hand over
leadership and stop the node. The node reloads certificates when their files
change, and on SIGHUP. New connections use them at once.

LECTERN_TRUST_CLOCK=1 has the same effect as trust_clock = true.

For tests only:
  LECTERN_FAULT_CLOCK_OFFSET_MS      shift this node's system clock by this many
                                     milliseconds
  LECTERN_FAULT_CLOCK_SYNCHRONISED   yes or no, instead of the kernel's answer
  LECTERN_FAULT_LOG_SYNC             delay syncs of the log by N or N-M
                                     milliseconds, or `fail` or `hang`
  LECTERN_FAULT_STATE_HASH           report a wrong hash of the state
  LECTERN_FAULT_DIE_AT               POINT:N ends the process when it reaches
                                     this point for the N-th time
Write @FILE to read the value from FILE each time it is needed.";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_lists_every_config_key() {
        for key in [
            "data_dir",
            "client_listen",
            "client_advertise",
            "trust_clock",
            "peer_listen",
            "peer_advertise",
            "metrics_listen",
            "peers",
            "cert",
            "key",
            "ca ",
            "format",
            "filter",
            "tick_ms",
            "heartbeat_ticks",
            "election_ticks_min",
            "election_ticks_max",
            "cache_mib",
            "write_buffer_mib",
            "log_keep_seconds",
            "log_keep_mib",
            "log_keep_entries",
            "log_cap_mib",
            "snapshot_mib_per_second",
            "upload_mib_per_second",
            "scrub_days",
            "scrub_mib_per_second",
            "disk_reserve_mib",
            "search_mib",
            "event_ring",
            "max_connections ",
            "max_connections_per_address",
            "[membership]",
            "target_voters",
            "max_members",
            "settle_ms",
            "lag_ms",
            "ready_ms",
            "degraded_ms",
            "replace_ms",
            "forget_ms",
            "retry_ms",
            "[mail]",
            "server ",
            "port ",
            "security",
            "user ",
            "password_file",
            "sender",
            "signature",
            "delay_seconds",
            "[sign_in.ldap]",
            "service_password_file",
            "[sign_in.ldap.attributes]",
            "course_creators",
            "unknown_people",
            "timeout_seconds",
            "wrong_password_minutes",
            "[sign_in.oidc]",
            "client_secret_file",
            "username_domain",
            "[sign_in.oidc.claims]",
        ] {
            assert!(KEYS.contains(key), "{key}");
        }
    }
}
