//! Describes a sandbox and translates it to bubblewrap arguments. A sandboxed program sees only the parts of the host
//! listed here.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// The size of each tmpfs mount in a sandbox, in bytes (64 MiB).
const TMPFS_BYTES: &str = "67108864";

/// A folder, file or symlink that is visible in a sandbox.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mount {
    /// A read-only bind mount of a host file or folder.
    ReadOnly {
        /// The path on the host.
        from: PathBuf,
        /// The path in the sandbox.
        at: PathBuf,
    },
    /// A writable bind mount of a host folder.
    Writable {
        /// The path on the host.
        from: PathBuf,
        /// The path in the sandbox.
        at: PathBuf,
    },
    /// An overlay mount, which combines several folders into one.
    Overlay {
        /// The read-only layers, lowest first.
        lower: Vec<PathBuf>,
        /// The folder that receives all writes, and an empty work folder for the kernel. If `None`, the mount is
        /// read-only.
        upper: Option<(PathBuf, PathBuf)>,
        /// The path in the sandbox.
        at: PathBuf,
    },
    /// A symlink.
    Link {
        /// The symlink's target.
        to: PathBuf,
        /// The symlink's path in the sandbox.
        at: PathBuf,
    },
}

/// The files, environment and network access of a sandboxed program.
#[derive(Clone, Debug, Default)]
pub struct Sandbox {
    /// The files and folders that the program can see.
    pub mounts: Vec<Mount>,
    /// The environment variables.
    pub variables: Vec<(String, OsString)>,
    /// The working directory.
    pub directory: PathBuf,
    /// Whether the program can use the host's network. Only true for an approved `setup.sh`.
    pub network: bool,
}

impl Mount {
    fn arguments(&self) -> Vec<OsString> {
        let args = |option: &str, from: &Path, at: &Path| vec![option.into(), from.into(), at.into()];
        match self {
            Self::ReadOnly { from, at } => args("--ro-bind", from, at),
            Self::Writable { from, at } => args("--bind", from, at),
            Self::Link { to, at } => args("--symlink", to, at),
            // A single read-only layer needs no overlay, so use a bind mount.
            Self::Overlay { lower, upper: None, at } if lower.len() == 1 => args("--ro-bind", &lower[0], at),
            Self::Overlay { lower, upper, at } => {
                let sources = lower.iter().flat_map(|folder| ["--overlay-src".into(), folder.into()]);
                let last: Vec<OsString> = match upper {
                    Some((upper, work)) => vec!["--overlay".into(), upper.into(), work.into(), at.into()],
                    None => vec!["--ro-overlay".into(), at.into()],
                };
                sources.chain(last).collect()
            }
        }
    }
}

impl Sandbox {
    /// Returns the bubblewrap arguments that come before the program's command line.
    pub fn arguments(&self) -> Vec<OsString> {
        let mut args: Vec<OsString> = Vec::new();
        let mut add = |options: &[&str]| args.extend(options.iter().map(OsString::from));
        // `--unshare-all` isolates the sandbox from the host's network, processes and other namespaces.
        add(&["--unshare-all", "--die-with-parent", "--new-session", "--hostname", "sandbox", "--clearenv"]);
        if self.network {
            add(&["--share-net"]);
        }
        add(&["--cap-drop", "ALL"]);
        for capability in ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID"] {
            add(&["--cap-add", &format!("CAP_{capability}")]);
        }
        add(&["--proc", "/proc", "--dev", "/dev", "--remount-ro", "/dev"]);
        for folder in ["/dev/shm", "/run"] {
            add(&["--perms", "1777", "--size", TMPFS_BYTES, "--tmpfs", folder]);
        }
        args.extend(self.mounts.iter().flat_map(Mount::arguments));
        for (name, value) in &self.variables {
            args.extend(["--setenv".into(), name.into(), value.clone()]);
        }
        // Make the root file system read-only. It is held in memory with no size limit, so a program could otherwise
        // fill the memory.
        args.extend(["--remount-ro", "/", "--chdir"].map(OsString::from));
        args.push(self.directory.clone().into());
        args
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn network_is_off_by_default() {
        let mut sandbox = Sandbox::default();
        let has = |sandbox: &Sandbox, flag: &str| sandbox.arguments().iter().any(|argument| argument == flag);
        assert!(has(&sandbox, "--unshare-all") && !has(&sandbox, "--share-net"));
        sandbox.network = true;
        assert!(has(&sandbox, "--share-net"));
    }

    #[test]
    fn layers_are_mounted_with_overlay_or_bind() {
        let mount = |lower: &[&str], upper: Option<(PathBuf, PathBuf)>| {
            let lower = lower.iter().map(PathBuf::from).collect();
            Mount::Overlay { lower, upper, at: "/usr".into() }.arguments().join(" ".as_ref()).into_string().unwrap()
        };
        assert_eq!(mount(&["/usr"], None), "--ro-bind /usr /usr");
        assert_eq!(mount(&["/usr", "/b"], None), "--overlay-src /usr --overlay-src /b --ro-overlay /usr");
        let upper = Some(("/u".into(), "/w".into()));
        assert_eq!(mount(&["/usr"], upper), "--overlay-src /usr --overlay /u /w /usr");
    }
}
