//! The program that surrounds the app's terminal, and the keys that it keeps for itself.
//!
//! Second keys work in every terminal, because an app behind ssh can't tell what its host is.

use crate::chord::Chord;

/// What surrounds the app.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Host {
    /// Nothing but a terminal.
    Terminal,
    /// The multiplexer Zellij.
    Zellij,
    /// VS Code, on a desktop or in a browser.
    VsCode,
    /// A browser that shows a terminal of Jupyter.
    Browser,
}

/// The keys that each host takes by default.
const TAKEN: [(&[Host], &str); 4] = [
    // From `zellij setup --dump-config`, in normal mode. tmux takes only ctrl-b.
    (&[Host::Zellij], "ctrl-b ctrl-g ctrl-h ctrl-n ctrl-o ctrl-p ctrl-q ctrl-s ctrl-t"),
    (&[Host::Zellij], "alt-f alt-h alt-i alt-j alt-k alt-l alt-n alt-o alt-p"),
    // The keys of the setting `terminal.integrated.commandsToSkipShell`, on Linux.
    (&[Host::VsCode], "ctrl-e ctrl-f ctrl-g ctrl-j ctrl-k ctrl-p ctrl-q f1 f3 f5 f6 f11"),
    // No web page gets these, and VS Code may be one.
    (&[Host::Browser, Host::VsCode], "ctrl-n ctrl-t ctrl-w"),
];

/// Each taken key that some action depends on, with its second key.
const SECOND_KEYS: [(&str, &str); 7] = [
    ("ctrl-s", "alt-s"),
    ("ctrl-g", "alt-g"),
    ("ctrl-t", "alt-t"),
    ("ctrl-o", "alt-v"),
    ("ctrl-n", "alt-w"),
    ("f1", "alt-h"),
    ("f6", "f10"),
];

impl Host {
    /// Every host.
    pub const ALL: [Self; 4] = [Self::Terminal, Self::Zellij, Self::VsCode, Self::Browser];

    /// Returns the host of this process.
    pub fn current() -> Self {
        Self::detect(lectern_base::platform::variable)
    }

    /// Returns the innermost host that the environment names.
    pub(crate) fn detect(variable: impl Fn(&str) -> Option<String>) -> Self {
        if variable("ZELLIJ").is_some() {
            Self::Zellij
        } else if variable("TERM_PROGRAM").is_some_and(|program| program == "vscode") {
            Self::VsCode
        } else if variable("JUPYTER_SERVER_URL").is_some() {
            Self::Browser
        } else {
            Self::Terminal
        }
    }

    /// Returns true if the key with this name never reaches the app.
    pub fn takes(self, key: &str) -> bool {
        TAKEN.iter().any(|(hosts, keys)| hosts.contains(&self) && keys.split(' ').any(|taken| taken == key))
    }

    /// Returns how a sentence names `key`, which may stand in for its action's `default` key.
    pub(crate) fn describe_key(self, key: &str, default: &str) -> String {
        let is_second_key = self.takes(default) && second_key(default).is_some_and(|it| it.to_string() == key);
        // A Mac's browser uses Command for its own shortcuts, and Option may type a character.
        let arrives_on_mac = self != Self::Zellij && Self::Browser.takes(default);

        if is_second_key && arrives_on_mac { format!("{key} ({default} on a Mac)") } else { key.to_owned() }
    }
}

/// Returns the key that stands in for the key with this name.
pub(crate) fn second_key(key: &str) -> Option<Chord> {
    let (_, second) = SECOND_KEYS.iter().find(|(taken, _)| *taken == key)?;
    second.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_innermost_host() {
        let detect = |set: &[&str]| Host::detect(|name| set.contains(&name).then(|| "vscode".to_owned()));

        assert_eq!(detect(&[]), Host::Terminal);
        assert_eq!(detect(&["JUPYTER_SERVER_URL"]), Host::Browser);
        assert_eq!(detect(&["JUPYTER_SERVER_URL", "TERM_PROGRAM"]), Host::VsCode);
        assert_eq!(detect(&["TERM_PROGRAM", "ZELLIJ"]), Host::Zellij);
    }

    #[test]
    fn browser_on_a_mac_keeps_the_default_key() {
        let names = Host::ALL.map(|host| host.describe_key("alt-t", "ctrl-t"));
        assert_eq!(names, ["alt-t", "alt-t", "alt-t (ctrl-t on a Mac)", "alt-t (ctrl-t on a Mac)"]);
        assert_eq!(Host::Browser.describe_key("f9", "ctrl-t"), "f9");
    }
}
