//! Validates a configuration after it has been parsed.

use std::collections::BTreeMap;
use std::net::{Ipv6Addr, SocketAddr, ToSocketAddrs};

use super::{Addresses, Config, ConfigError, Limits, Timing};
use crate::descriptors::Descriptors;
use crate::limits::ConnectionCapacity;
use crate::logging;
use crate::mail::MailSettings;
use crate::subcommand::CliError;

/// The maximum election timeout. A cluster without a leader can be unavailable for this long, and a stopping node can
/// wait this long for a new leader.
const MAX_ELECTION_MS: u64 = 60_000;
/// The maximum tick length. Ticks pace all of a node's work.
const MAX_TICK_MS: u64 = 1_000;
/// Upper bounds that no real machine reaches: 1 TiB for memory and for rates per second, and 1 EiB for disk space.
const MAX_MIB: u64 = 1 << 20;
const MAX_DISK_MIB: u64 = 1 << 40;
/// The maximum size of the event ring, which is kept in memory.
const MAX_EVENTS: usize = 1_000_000;
/// The upper bound for log retention and the scrub period: ten years.
const MAX_DAYS: u32 = 3_650;

/// The addresses and limits that result from validating a configuration on this machine.
pub(crate) struct Prepared {
    pub(crate) addresses: Addresses,
    /// How the process's file descriptors are divided.
    pub(crate) descriptors: Descriptors,
    pub(crate) connections: ConnectionCapacity,
}

impl Config {
    /// Validates the configuration's values and resolves the listen addresses.
    pub fn check(&self) -> Result<Addresses, ConfigError> {
        let check_listen: fn(&str, SocketAddr) -> Result<SocketAddr, ConfigError> = match &self.tls {
            Some(files) if files.paths().authorities.is_empty() => {
                return Err(invalid_value(
                    "tls.ca",
                    "it names no file; name the certificate authorities that this node trusts",
                ));
            }
            Some(_) => |_, address| Ok(address),
            None => require_loopback,
        };
        let addresses = Addresses {
            client: check_listen("client_listen", resolve("client_listen", &self.client_listen)?)?,
            peer: check_listen("peer_listen", resolve("peer_listen", &self.peer_listen)?)?,
            metrics: match &self.metrics_listen {
                Some(text) => Some(check_listen("metrics_listen", resolve("metrics_listen", text)?)?),
                None => None,
            },
        };
        for (key, listen, advertise) in [
            ("client_advertise", &addresses.client, &self.client_advertise),
            ("peer_advertise", &addresses.peer, &self.peer_advertise),
        ] {
            check_advertised(key, listen, advertise)?;
        }
        require_distinct("peer_listen", addresses.peer, "client_listen", addresses.client)?;
        if let Some(metrics) = addresses.metrics {
            require_distinct("metrics_listen", metrics, "client_listen", addresses.client)?;
            require_distinct("metrics_listen", metrics, "peer_listen", addresses.peer)?;
        }
        if self.data_dir.as_os_str().is_empty() {
            return Err(invalid_value("data_dir", "it is empty; name the node's data directory"));
        }
        self.peer_addresses()?;
        logging::filter(&self.log.filter).map_err(|problem| invalid_value("log.filter", problem))?;
        self.timing.check()?;
        self.limits.check()?;
        if let Some((key, problem)) = self.mail.as_ref().and_then(MailSettings::problem) {
            return Err(invalid_value(&format!("mail.{key}"), problem));
        }
        if let Some(problem) = self.membership.validation_error() {
            return Err(invalid_value("membership", problem));
        }
        self.sign_in.check().map_err(|error| invalid_value(error.key, error.problem))?;
        Ok(addresses)
    }

    /// Returns the limits on client connections. Fails if they exceed the available file descriptors.
    pub(crate) fn connection_limits(&self, descriptors: &Descriptors) -> Result<ConnectionCapacity, ConfigError> {
        let total = self.limits.max_connections.unwrap_or(descriptors.clients);
        if total > descriptors.max_clients {
            let problem = format!(
                "this process may open {} files, which leaves {} for connections; raise the limit (`ulimit -n`, or \
                 LimitNOFILE in a systemd unit), or lower this number",
                descriptors.allowed, descriptors.max_clients
            );
            return Err(invalid_value("limits.max_connections", problem));
        }
        let per_address = self.limits.max_connections_per_address.unwrap_or(total.div_ceil(2));
        if per_address == 0 || per_address > total {
            return Err(invalid_value(
                "limits.max_connections_per_address",
                format!("it must be between 1 and {total}"),
            ));
        }
        Ok(ConnectionCapacity { total, per_address })
    }

    /// Validates the configuration against this machine, and raises the open-file limit. Called at startup and by
    /// `check-config`.
    ///
    /// Does not check the certificates, because a joining node only gets them later.
    pub(crate) fn prepare(&self) -> Result<Prepared, CliError> {
        let addresses = self.check()?;
        logging::filter_from_env()?;
        let descriptors = Descriptors::claim()?;
        let connections = self.connection_limits(&descriptors)?;
        Ok(Prepared { addresses, descriptors, connections })
    }

    /// Validates [`Config::peers`] and returns the addresses keyed by node number.
    pub fn peer_addresses(&self) -> Result<BTreeMap<u64, String>, ConfigError> {
        let parse_peer = |(node, address): (&String, &String)| match node.parse::<u64>() {
            Ok(_) if !is_address(address) => Err(invalid_value(
                &format!("peers.{node}"),
                format!("`{address}` is not HOST:PORT, such as 127.0.5.2:7601"),
            )),
            Ok(number) if number > 0 => Ok((number, address.clone())),
            _ => Err(invalid_value(&format!("peers.{node}"), "its key must be a node's number, such as 2")),
        };
        self.peers.iter().map(parse_peer).collect()
    }
}

impl Timing {
    fn check(&self) -> Result<(), ConfigError> {
        let &Self { tick_ms, election_ticks_min, election_ticks_max, .. } = self;
        let heartbeat_ticks = self.heartbeat_ticks();
        if tick_ms == 0 || heartbeat_ticks == 0 {
            return Err(invalid_value("timing", "tick_ms and heartbeat_ticks must be at least 1"));
        }
        if tick_ms > MAX_TICK_MS {
            return Err(invalid_value(
                "timing.tick_ms",
                format!("it must be at most {MAX_TICK_MS}; 20 suits most networks"),
            ));
        }
        if election_ticks_min <= heartbeat_ticks.saturating_mul(2) {
            return Err(invalid_value("timing.election_ticks_min", "it must be more than two heartbeats"));
        }
        if election_ticks_max <= election_ticks_min {
            return Err(invalid_value("timing.election_ticks_max", "it must be more than election_ticks_min"));
        }
        if tick_ms * u64::from(election_ticks_max) > MAX_ELECTION_MS {
            let problem =
                format!("an election would take up to this many ticks of {tick_ms} ms; keep it below a minute");
            return Err(invalid_value("timing.election_ticks_max", problem));
        }
        Ok(())
    }
}

impl Limits {
    fn check(&self) -> Result<(), ConfigError> {
        self.check_sizes()?;
        let key = |key: &str| format!("limits.{key}");
        let retention = [
            ("log_keep_seconds", self.log_keep_seconds),
            ("log_keep_mib", self.log_keep_mib),
            ("log_keep_entries", self.log_keep_entries.unwrap_or(u64::MAX)),
        ];
        if let Some((name, _)) = retention.iter().find(|(_, limit)| *limit == 0) {
            let problem = "it must be at least 1; otherwise a node that was away for a moment needs a whole snapshot";
            return Err(invalid_value(&key(name), problem));
        }
        if self.write_buffer_mib > self.cache_mib {
            return Err(invalid_value(
                "limits.write_buffer_mib",
                "it must not be larger than cache_mib, which includes it",
            ));
        }
        if self.snapshot_mib_per_second == 0 {
            let problem = "it must be at least 1; otherwise a node that fell behind never catches up";
            return Err(invalid_value("limits.snapshot_mib_per_second", problem));
        }
        if !(0.0..=f64::from(MAX_DAYS)).contains(&self.scrub_days) {
            let problem = format!("it must be a number of days, such as 7 (at most {MAX_DAYS}), or 0 for never");
            return Err(invalid_value("limits.scrub_days", problem));
        }
        if self.scrub_mib_per_second == 0 {
            return Err(invalid_value(
                "limits.scrub_mib_per_second",
                "it must be at least 1; to turn it off, set scrub_days = 0",
            ));
        }
        if self.log_cap_mib < self.log_keep_mib {
            return Err(invalid_value("limits.log_cap_mib", "it must be at least log_keep_mib"));
        }
        Ok(())
    }

    fn check_sizes(&self) -> Result<(), ConfigError> {
        let size = |size: usize| u64::try_from(size).unwrap_or(u64::MAX);
        let connections = |max: Option<usize>| max.map_or(1, size);
        let sizes = [
            ("cache_mib", size(self.cache_mib), 8, MAX_MIB),
            ("write_buffer_mib", size(self.write_buffer_mib), 8, MAX_MIB),
            ("event_ring", size(self.event_ring), 1, size(MAX_EVENTS)),
            ("log_keep_seconds", self.log_keep_seconds, 0, u64::from(MAX_DAYS) * 86_400),
            ("log_keep_mib", self.log_keep_mib, 0, MAX_DISK_MIB),
            ("log_cap_mib", self.log_cap_mib, 0, MAX_DISK_MIB),
            ("snapshot_mib_per_second", self.snapshot_mib_per_second, 0, MAX_MIB),
            ("upload_mib_per_second", self.upload_mib_per_second, 1, MAX_MIB),
            ("scrub_mib_per_second", self.scrub_mib_per_second, 0, MAX_MIB),
            ("disk_reserve_mib", self.disk_reserve_mib, 0, MAX_DISK_MIB),
            ("search_mib", self.search_mib, 0, MAX_DISK_MIB),
            ("max_connections", connections(self.max_connections), 1, u64::MAX),
            ("max_connections_per_address", connections(self.max_connections_per_address), 1, u64::MAX),
        ];
        let outside = sizes.into_iter().find(|(_, value, min, max)| value < min || value > max);
        match outside {
            Some((key, value, min, _)) if value < min => {
                Err(invalid_value(&format!("limits.{key}"), format!("it is {value}, but must be at least {min}")))
            }
            Some((key, value, _, max)) => {
                Err(invalid_value(&format!("limits.{key}"), format!("it is {value}, but must be at most {max}")))
            }
            None => Ok(()),
        }
    }
}

fn invalid_value(key: &str, problem: impl Into<String>) -> ConfigError {
    ConfigError::Value { key: key.into(), problem: problem.into() }
}

fn resolve(key: &str, text: &str) -> Result<SocketAddr, ConfigError> {
    let found = parse_port(text).and_then(|_| text.to_socket_addrs().ok()?.next());
    found.ok_or_else(|| invalid_value(key, format!("`{text}` is not HOST:PORT, such as 127.0.0.1:7600 or [::1]:7600")))
}

/// Fails if two listeners have the same address. Port 0 is exempt, because it selects any free port.
fn require_distinct(key: &str, address: SocketAddr, other_key: &str, other: SocketAddr) -> Result<(), ConfigError> {
    if address == other && address.port() != 0 {
        return Err(invalid_value(key, format!("{address} is already the {other_key}; use another port")));
    }
    Ok(())
}

/// Fails unless `address` is a loopback address. Without TLS, passwords and tokens would cross the network unencrypted.
fn require_loopback(key: &str, address: SocketAddr) -> Result<SocketAddr, ConfigError> {
    if address.ip().is_loopback() {
        return Ok(address);
    }
    Err(invalid_value(
        key,
        format!(
            "{address} is not a loopback address, and this node has no TLS; give it certificates in [tls] (see \
             `lectern-server certs`), or listen on 127.x.y.z and use a tunnel such as ssh -L"
        ),
    ))
}

/// The maximum length of an address: a host name of 253 characters, plus brackets and a port.
const MAX_ADDRESS_CHARS: usize = 260;

/// Returns true if `text` has the form HOST:PORT with a nonzero port. Does not resolve the host.
pub fn is_address(text: &str) -> bool {
    parse_port(text).is_some_and(|port| port > 0)
}

/// Parses HOST:PORT and returns the port. An IPv6 address must be in brackets, or clients could not connect to it.
fn parse_port(text: &str) -> Option<u16> {
    let fits = text.len() <= MAX_ADDRESS_CHARS && text.bytes().all(|byte| byte.is_ascii_graphic());
    let (host, port) = text.rsplit_once(':').filter(|_| fits)?;
    let is_host = match host.strip_prefix('[') {
        Some(address) => address.strip_suffix(']')?.parse::<Ipv6Addr>().is_ok(),
        None => !host.is_empty() && !host.contains(':'),
    };
    port.parse().ok().filter(|_| is_host)
}

/// Validates an advertised address. Such an address is required if the node listens on all interfaces.
fn check_advertised(key: &str, listen: &SocketAddr, advertise: &str) -> Result<(), ConfigError> {
    if !advertise.is_empty() && !is_address(advertise) {
        return Err(invalid_value(key, format!("`{advertise}` is not HOST:PORT, such as n1.example.org:7600")));
    }
    if listen.ip().is_unspecified() && advertise.is_empty() {
        return Err(invalid_value(
            key,
            format!("this node listens on {listen}; set the HOST:PORT at which others reach it"),
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use lectern_raft::membership::Settings;

    use super::*;
    use crate::config::LogFormat;

    const MINIMAL_CONFIG: &str = r#"
        data_dir = "/var/lib/lectern"
        client_listen = "127.0.0.1:7600"
        peer_listen = "127.0.0.1:7601"
    "#;

    fn config_with(more: &str) -> Result<Config, String> {
        let config = Config::parse(&format!("{MINIMAL_CONFIG}\n{more}")).map_err(|error| error.to_string())?;
        config.check().map_err(|error| error.to_string())?;
        Ok(config)
    }

    #[test]
    fn minimal_config_uses_defaults() {
        let config = config_with("").unwrap();
        assert_eq!(config.client_address(), "127.0.0.1:7600");
        assert_eq!(config.timing.tick_ms, 20);
        assert_eq!(config.log.format, LogFormat::Human);
    }

    #[test]
    fn requires_loopback_without_tls() {
        let open = MINIMAL_CONFIG.replace("127.0.0.1:7600", "0.0.0.0:7600");
        let problem = Config::parse(&open).unwrap().check().unwrap_err().to_string();
        assert!(problem.contains("client_listen") && problem.contains("loopback"), "{problem}");
        assert!(config_with("metrics_listen = \"10.0.0.1:1\"").is_err());
        assert!(config_with("metrics_listen = \"[::1]:1\"").is_ok());
    }

    #[test]
    fn allows_any_address_with_tls() {
        let files = "[tls]\ncert = \"node.pem\"\nkey = \"node.key\"\nca = ";
        let open = MINIMAL_CONFIG.replace("127.0.0.1", "10.1.2.3");
        let config = Config::parse(&format!("{open}\n{files}\"ca.pem\"")).unwrap();
        assert!(config.check().is_ok());
        assert_eq!(config.tls.unwrap().paths().authorities, [PathBuf::from("ca.pem")]);
        let both = Config::parse(&format!("{open}\n{files}[\"new.pem\", \"old.pem\"]")).unwrap();
        assert_eq!(both.tls.unwrap().paths().authorities.len(), 2);
        let none = Config::parse(&format!("{open}\n{files}[]")).unwrap();
        assert!(none.check().unwrap_err().to_string().contains("tls.ca"));
        let metrics = format!("{open}\nmetrics_listen = \"10.1.2.3:1\"\n{files}\"ca.pem\"");
        assert!(Config::parse(&metrics).unwrap().check().is_ok());
    }

    #[test]
    fn example_config_is_valid_and_matches_manual() {
        let example = Config::parse(include_str!("../../../data/ops/examples/server.toml")).unwrap();
        example.check().unwrap();
        let manual = include_str!("../../../docs/operating/setup-by-hand.md");
        let blocks = manual.split("```").filter_map(|block| block.strip_prefix("toml\n"));
        let shown = blocks.filter(|block| block.contains("\npeer_advertise = "));
        let shown: Vec<_> = shown.map(|block| Config::parse(block).unwrap()).collect();
        assert_eq!(shown, [example]);
    }

    #[test]
    fn listening_on_all_interfaces_requires_advertised_address() {
        let everywhere = MINIMAL_CONFIG.replace("127.0.0.1", "0.0.0.0");
        let tls = "[tls]\ncert = \"a\"\nkey = \"b\"\nca = \"c\"";
        let problem = Config::parse(&format!("{everywhere}\n{tls}")).unwrap().check().unwrap_err().to_string();
        assert!(problem.contains("client_advertise"), "{problem}");
        let advertised = "client_advertise = \"a:1\"\npeer_advertise = \"a:2\"";
        assert!(Config::parse(&format!("{everywhere}\n{advertised}\n{tls}")).unwrap().check().is_ok());
    }

    #[test]
    fn default_heartbeat_fits_the_other_timing() {
        for (timing, ticks) in
            [("", 4), ("election_ticks_min = 5", 2), ("tick_ms = 100", 2), ("heartbeat_ticks = 1", 1)]
        {
            let config = config_with(&format!("[timing]\n{timing}")).unwrap();
            assert_eq!(config.timing.heartbeat_ticks(), ticks, "{timing}");
        }
    }

    #[test]
    fn log_retention_cannot_exceed_the_cap() {
        assert!(config_with("[limits]\nlog_keep_mib = 100\nlog_cap_mib = 99").unwrap_err().contains("log_cap_mib"));
        let limits =
            config_with("[limits]\nlog_keep_mib = 100\nlog_cap_mib = 100\nlog_keep_entries = 7").unwrap().limits;
        assert_eq!((limits.log_keep_seconds, limits.log_keep_entries), (600, Some(7)));
    }

    #[test]
    fn parses_and_validates_membership_settings() {
        let membership = config_with("[membership]\ntarget_voters = 3\nreplace_ms = 60000").unwrap().membership;
        let expected = Settings { target_voters: 3, replace_ms: 60_000, ..Settings::default() };
        assert_eq!(membership, expected);
        assert!(config_with("[membership]\ntarget_voters = 4").unwrap_err().contains("target_voters is 4"));
        let problem = config_with("[membership]\ndegraded_ms = 400000").unwrap_err();
        assert!(problem.contains("longer than membership.replace_ms"), "{problem}");
    }

    #[test]
    fn rejects_duplicate_listen_addresses() {
        let shared = MINIMAL_CONFIG.replace("127.0.0.1:7601", "127.0.0.1:7600");
        let problem = Config::parse(&shared).unwrap().check().unwrap_err().to_string();
        assert!(problem.contains("peer_listen") && problem.contains("client_listen"), "{problem}");
        for port in [7600, 7601] {
            assert!(
                config_with(&format!("metrics_listen = \"127.0.0.1:{port}\"")).unwrap_err().contains("metrics_listen")
            );
        }
    }

    #[test]
    fn connections_are_capped_by_open_file_limit() {
        let descriptors = Descriptors { allowed: 1_024, per_database: 128, clients: 500, max_clients: 500 };
        let limits_for = |limits: &str| {
            let config = config_with(&format!("[limits]\n{limits}")).unwrap();
            config.connection_limits(&descriptors).map_err(|error| error.to_string())
        };
        assert_eq!(limits_for(""), Ok(ConnectionCapacity { total: 500, per_address: 250 }));
        assert_eq!(limits_for("max_connections = 9"), Ok(ConnectionCapacity { total: 9, per_address: 5 }));
        assert!(limits_for("max_connections = 501").unwrap_err().contains("ulimit -n"));
        assert!(limits_for("max_connections_per_address = 501").unwrap_err().contains("between 1 and 500"));
    }

    #[test]
    fn rejects_invalid_values() {
        let table = [
            ("clinet_listen = \"x\"", "clinet_listen"),
            ("[timing]\nticks = 3", "ticks"),
            ("[timing]\ntick_ms = 0", "tick_ms"),
            ("[timing]\nheartbeat_ticks = 0", "heartbeat_ticks"),
            ("[timing]\nelection_ticks_min = 4", "timing.election_ticks_min"),
            ("[timing]\nelection_ticks_max = 10", "timing.election_ticks_max"),
            ("[timing]\ntick_ms = 1001", "timing.tick_ms"),
            ("[timing]\ntick_ms = 18446744073709551615", "tick_ms"),
            ("[timing]\nheartbeat_ticks = 4294967295", "timing.election_ticks_min"),
            ("[timing]\nelection_ticks_max = 3001", "timing.election_ticks_max"),
            ("[timing]\nelection_ticks_max = 4294967295", "timing.election_ticks_max"),
            ("[limits]\nmax_connections = 0", "limits.max_connections"),
            ("[limits]\nmax_connections_per_address = 0", "limits.max_connections_per_address"),
            ("[limits]\ncache_mib = 7", "limits.cache_mib"),
            ("[limits]\ncache_mib = 1048577", "limits.cache_mib"),
            ("[limits]\nwrite_buffer_mib = 129", "limits.write_buffer_mib"),
            ("[limits]\nevent_ring = 0", "limits.event_ring"),
            ("[limits]\nevent_ring = 1000001", "limits.event_ring"),
            ("[limits]\nlog_keep_seconds = 9000000000000000000", "limits.log_keep_seconds"),
            ("[limits]\nlog_keep_seconds = 0", "limits.log_keep_seconds"),
            ("[limits]\nlog_keep_mib = 0", "limits.log_keep_mib"),
            ("[limits]\nlog_keep_entries = 0", "limits.log_keep_entries"),
            ("[limits]\nlog_cap_mib = 9000000000000000000", "limits.log_cap_mib"),
            ("[limits]\nsnapshot_mib_per_second = 1048577", "limits.snapshot_mib_per_second"),
            ("[limits]\nupload_mib_per_second = 0", "limits.upload_mib_per_second"),
            ("[limits]\nupload_mib_per_second = 1048577", "limits.upload_mib_per_second"),
            ("[limits]\nscrub_mib_per_second = 1048577", "limits.scrub_mib_per_second"),
            ("[limits]\nscrub_mib_per_second = 0", "limits.scrub_mib_per_second"),
            ("[limits]\ndisk_reserve_mib = 9000000000000000000", "limits.disk_reserve_mib"),
            ("[limits]\nscrub_days = -1", "limits.scrub_days"),
            ("[limits]\nscrub_days = nan", "limits.scrub_days"),
            ("[limits]\nscrub_days = 1e300", "limits.scrub_days"),
            ("[peers]\n2 = \"127.0.0.1\"", "peers.2"),
            ("[peers]\n2 = \"127.0.0.1:0\"", "peers.2"),
            ("[peers]\n2 = \":7601\"", "peers.2"),
            ("[peers]\n0 = \"127.0.0.1:7601\"", "peers.0"),
            ("client_advertise = \"n1\"", "client_advertise"),
            ("peer_advertise = \"n1:port\"", "peer_advertise"),
            ("[log]\nfilter = \"verbose\"", "log.filter"),
            ("[log]\nfilter = \"\"", "log.filter"),
            ("[log]\nfilter = \"info,raft=loud\"", "log.filter"),
            ("[log]\nfilter = \"lectern_server=debug\"", "log.filter"),
        ];
        for (text, key) in table {
            let problem = config_with(text).expect_err(text);
            assert!(problem.contains(key), "{text}: {problem}");
        }
        for text in ["[timing]\ntick_ms = 1000", "[log]\nfilter = \"off\"", "[limits]\nscrub_days = 0"] {
            config_with(text).expect(text);
        }
        assert!(Config { data_dir: PathBuf::new(), ..config_with("").unwrap() }.check().is_err());
    }

    #[test]
    fn validates_host_and_port_syntax() {
        assert!(is_address("n4.example.org:7601") && is_address("[::1]:7601"));
        let too_long = format!("{}:1", "n".repeat(300));
        for text in ["::1:7601", "2001:db8::5:7601", "[::1:7601", "[n4]:7601"] {
            assert!(!is_address(text), "{text}");
            assert!(config_with(&format!("metrics_listen = \"{text}\"")).unwrap_err().contains("[::1]:7600"), "{text}");
        }
        for text in ["", "n4", ":1", "n4:0", "n4:x", "n4:99999", "n4\n:1", "n 4:1", "n4\u{1b}[2J:1", &too_long] {
            assert!(!is_address(text), "{text}");
        }
    }

    #[test]
    fn rejects_oversized_config_file() {
        let temp = tempfile::tempdir().unwrap();
        let path = temp.path().join("server.toml");
        std::fs::write(&path, format!("{MINIMAL_CONFIG}\n# {}", "x".repeat(1 << 20))).unwrap();
        assert!(Config::load(&path).unwrap_err().to_string().contains("larger than 1 MiB"));
        std::fs::write(&path, MINIMAL_CONFIG).unwrap();
        assert!(Config::load(&path).is_ok());
    }

    #[test]
    fn peer_keys_must_be_node_numbers() {
        let peers = config_with("[peers]\n2 = \"127.0.5.2:7601\"").unwrap().peer_addresses().unwrap();
        assert_eq!(peers[&2], "127.0.5.2:7601");
        assert!(config_with("[peers]\ntwo = \"127.0.5.2:7601\"").is_err());
    }
}
