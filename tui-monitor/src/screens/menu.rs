//! The menu's rows for the operator's jobs: those with a key, and those that need a shell.

use lectern_tui_kit::signpost::Signpost;

use super::overview;

pub const SIGNPOSTS: &[Signpost] = &[
    Signpost::new("Make a node the leader", &overview::SCOPE, "transfer")
        .words("transfer the leadership, move the leader, change the leader, step down, failover")
        .covers(&["transfer-leader"]),
    Signpost::new("Drain a node", &overview::SCOPE, "drain").words("maintenance, reboot a server").covers(&["drain"]),
    Signpost::new("Restore a drained node", &overview::SCOPE, "restore")
        .words("bring a server back")
        .covers(&["restore"]),
    Signpost::new("Remove a node", &overview::SCOPE, "remove").words("decommission, retire").covers(&["remove"]),
    Signpost::new("Show the doctor's findings", &overview::SCOPE, "doctor")
        .words("doctor, check the cluster's health, diagnose problems, disk space")
        .covers(&["doctor"]),
];

/// Each subcommand or group, with everyday phrases that find it.
pub const SHELL_ONLY: &[(&str, &str)] = &[
    ("address", "connection link"),
    ("add", "add a node"),
    ("members history", ""),
    ("members await", ""),
    ("members token", ""),
    ("correct-time", "wrong clock"),
    ("purge", ""),
    ("admin-code", "reset the administrator's password, locked out"),
    ("keys", "keyboard shortcuts, key bindings"),
    ("completions", ""),
    ("man", "documentation"),
];
