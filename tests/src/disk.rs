//! Size-limited disks, and helpers that find, copy and damage files.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::RunResult;
use crate::cluster::Cluster;

/// A size-limited tmpfs, unmounted on drop.
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Moves a stopped node's data directory onto a new disk of `mib` MiB. Returns `None` if the current user isn't
    /// allowed to mount a disk.
    pub fn for_node(cluster: &Cluster, node: u32, mib: u32) -> Option<Self> {
        let (data, saved_data) = (cluster.data_dir(node), cluster.path(&format!("aside{node}")));
        fs::rename(&data, &saved_data).expect("the folder is writable");
        fs::create_dir(&data).expect("the folder is writable");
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

/// Copies a folder, with its permissions and times.
pub fn copy(from: &Path, to: &Path) {
    RunResult::of(Command::new("cp").arg("-a").args([from, to])).ok();
}

/// Returns the files in a folder and its subfolders. Skips unreadable folders, because a running node may delete them.
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    paths.flat_map(|path| if path.is_dir() { files_below(&path) } else { vec![path] }).collect()
}

/// Returns the largest file below `folder` whose name ends with `suffix`.
pub fn largest_file(folder: &Path, suffix: &str) -> PathBuf {
    let named = files_below(folder).into_iter().filter(|path| path.to_string_lossy().ends_with(suffix));
    let largest = named.max_by_key(|path| path.metadata().ok().map(|metadata| metadata.len()));
    largest.unwrap_or_else(|| panic!("no *{suffix} in {}", folder.display()))
}

/// Flips one bit in the middle of a file. Fails if the file is missing or empty.
pub fn flip_bit(path: &Path) -> io::Result<()> {
    let file = File::options().read(true).write(true).open(path)?;
    let middle = file.metadata()?.len() / 2;
    let mut byte = [0];
    file.read_exact_at(&mut byte, middle)?;
    file.write_all_at(&[byte[0] ^ 4], middle)
}
