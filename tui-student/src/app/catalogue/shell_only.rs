//! The subcommands whose jobs the app can't do.

/// Each subcommand or group, with everyday phrases that find it.
pub const SHELL_ONLY: &[(&str, &str)] = &[
    ("extend withdraw", "cancel my extension request"),
    ("late-work list", ""),
    ("receipt keys", ""),
    ("receipt verify", ""),
    ("mirror", "read offline, download everything for offline use"),
    ("own-data", "export my data, personal data, privacy, gdpr"),
    ("mail", "email notifications, notification settings, turn off emails, stop emails, unsubscribe"),
    ("token create", "api key, api token, access token"),
    ("watch", ""),
    ("keys", "keyboard shortcuts, key bindings"),
    ("completions", ""),
    ("man", "documentation"),
];
