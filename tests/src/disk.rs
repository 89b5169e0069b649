//! Disks of a size that a test chooses.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::cluster::Cluster;

/// A small disk of its own, unmounted at the end; none where this user may not mount one.
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Moves what a node keeps, which does not run, to one of so many MiB.
    pub fn under(cluster: &Cluster, node: u32, mib: u32) -> Option<Self> {
        let (data, aside) = (cluster.data_dir(node), cluster.path(&format!("aside{node}")));
        std::fs::rename(&data, &aside).expect("the folder is writable");
        std::fs::create_dir(&data).expect("the folder is writable");
        let Some(disk) = Self::mount(&data, mib) else {
            crate::skip("this user may not mount a small disk");
            return None;
        };
        let copied = Command::new("cp").arg("-r").arg(aside.join(".")).arg(&data).status().expect("cp runs");
        assert!(copied.success(), "{} is not copied", aside.display());
        Some(disk)
    }

    fn mount(at: &Path, mib: u32) -> Option<Self> {
        let mut mount = Command::new("mount");
        mount.args(["-t", "tmpfs", "-o", &format!("size={mib}m,mode=700"), "none"]).arg(at);
        mount.output().is_ok_and(|output| output.status.success()).then(|| Self(at.to_owned()))
    }

    /// Gives it another size.
    pub fn resize(&self, mib: u32) {
        let mut mount = Command::new("mount");
        mount.args(["-o", &format!("remount,size={mib}m")]).arg(&self.0);
        assert!(mount.status().is_ok_and(|status| status.success()), "{} keeps its size", self.0.display());
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // Lazily: a node may still be about to end.
        let unmounted = Command::new("umount").arg("-l").arg(&self.0).status();
        assert!(unmounted.is_ok_and(|status| status.success()), "{} stays mounted", self.0.display());
    }
}
