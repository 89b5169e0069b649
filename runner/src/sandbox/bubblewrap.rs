//! Describes a sandbox and translates it to bubblewrap arguments. A sandboxed program sees only the parts of the host
//! listed here.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// The size of each tmpfs mount in a sandbox, in bytes (64 MiB).
const TMPFS_BYTES: &str = "67108864";
/// Only the host's root can list this folder. A sandbox gets an empty one, so that `find /` doesn't fail.
const UNREADABLE_FOLDER: &str = "/proc/tty/driver";

/// A folder or file that is visible in a sandbox.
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
    /// An overlay mount, which combines several folders into one. The runner mounts it before bubblewrap starts.
    Overlay {
        /// The read-only layers, lowest first.
        lower: Vec<PathBuf>,
        /// The folder that receives all writes.
        upper: PathBuf,
        /// An empty work folder for the kernel.
        work: PathBuf,
        /// The path in the sandbox.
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
    /// Whether the permissions of files apply to the sandbox's root, as they do to an ordinary user.
    pub obeys_permissions: bool,
}

impl Mount {
    fn is_root(&self) -> bool {
        matches!(self, Self::Writable { at, .. } if at == Path::new("/"))
    }

    fn arguments(&self) -> Vec<OsString> {
        match self {
            Self::ReadOnly { from, at } => vec!["--ro-bind".into(), from.into(), at.into()],
            Self::Writable { from, at } => vec!["--bind".into(), from.into(), at.into()],
            Self::Overlay { .. } => unreachable!("`Overlays::prepare` replaces overlays with bind mounts"),
        }
    }
}

impl Sandbox {
    /// Returns the bubblewrap arguments that come before the program's command line.
    pub(crate) fn arguments(&self) -> Vec<OsString> {
        // The root is mounted first, since it would hide any earlier mount.
        let (root, others): (Vec<&Mount>, Vec<&Mount>) = self.mounts.iter().partition(|mount| mount.is_root());
        let mut args: Vec<OsString> = root.iter().copied().flat_map(Mount::arguments).collect();
        let mut add = |options: &[&str]| args.extend(options.iter().map(OsString::from));
        // `--unshare-all` isolates the sandbox from the host's network, processes and other namespaces.
        add(&["--unshare-all", "--die-with-parent", "--new-session", "--hostname", "sandbox", "--clearenv"]);
        if self.network {
            add(&["--share-net"]);
        }
        add(&["--cap-drop", "ALL"]);
        for capability in ["CHOWN", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID"] {
            add(&["--cap-add", &format!("CAP_{capability}")]);
        }
        if !self.obeys_permissions {
            add(&["--cap-add", "CAP_DAC_OVERRIDE"]);
        }
        add(&["--proc", "/proc", "--dev", "/dev", "--remount-ro", "/dev"]);
        if Path::new(UNREADABLE_FOLDER).is_dir() {
            add(&["--tmpfs", UNREADABLE_FOLDER, "--remount-ro", UNREADABLE_FOLDER]);
        }
        for folder in ["/dev/shm", "/run"] {
            add(&["--perms", "1777", "--size", TMPFS_BYTES, "--tmpfs", folder]);
        }
        args.extend(others.into_iter().flat_map(Mount::arguments));
        for (name, value) in &self.variables {
            args.extend(["--setenv".into(), name.into(), value.clone()]);
        }
        if root.is_empty() {
            // bubblewrap's own root is held in memory with no size limit, so a program could fill the memory.
            args.extend(["--remount-ro", "/"].map(OsString::from));
        }
        args.extend([OsString::from("--chdir"), self.directory.clone().into()]);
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
}
