//! Size-limited disks for tests that need to run out of space.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::cluster::Cluster;

/// A size-limited tmpfs, unmounted on drop.
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Moves a stopped node's data directory onto a new disk of `mib` MiB. Returns `None` if the current user isn't
    /// allowed to mount a disk.
    pub fn for_node(cluster: &Cluster, node: u32, mib: u32) -> Option<Self> {
        let (data, saved_data) = (cluster.data_dir(node), cluster.path(&format!("aside{node}")));
        std::fs::rename(&data, &saved_data).expect("the folder is writable");
        std::fs::create_dir(&data).expect("the folder is writable");
        let Some(disk) = Self::mount(&data, mib) else {
            crate::skip("this user may not mount a small disk");
            return None;
        };
        let copied = Command::new("cp").arg("-r").arg(saved_data.join(".")).arg(&data).status().expect("cp runs");
        assert!(copied.success(), "failed to copy {}", saved_data.display());
        Some(disk)
    }

    fn mount(mount_point: &Path, mib: u32) -> Option<Self> {
        let mut mount = Command::new("mount");
        mount.args(["-t", "tmpfs", "-o", &format!("size={mib}m,mode=700"), "none"]).arg(mount_point);
        mount.output().is_ok_and(|output| output.status.success()).then(|| Self(mount_point.to_owned()))
    }

    /// Resizes the disk to `mib` MiB.
    pub fn resize(&self, mib: u32) {
        let mut mount = Command::new("mount");
        mount.args(["-o", &format!("remount,size={mib}m")]).arg(&self.0);
        assert!(mount.status().is_ok_and(|status| status.success()), "failed to resize {}", self.0.display());
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // Unmount lazily, because a node may still be shutting down.
        let unmounted = Command::new("umount").arg("-l").arg(&self.0).status();
        assert!(unmounted.is_ok_and(|status| status.success()), "{} stays mounted", self.0.display());
    }
}
