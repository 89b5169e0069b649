//! Fetches an image with `skopeo` and unpacks it with `umoci`. These tools verify digests, apply whiteouts (files that
//! a layer deletes), and stop symlinks from escaping the image's root folder.

use std::fs;
use std::io::{self, Read};
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};

use lectern_frontend::session::{Error, Result};
use serde_json::Value;

use super::reference;

/// The location of the image that is being unpacked, as `FOLDER:TAG`. The folder is an OCI layout inside the staging
/// folder.
pub const LAYOUT: &str = "layout:image";

/// An image that `skopeo` can read.
#[derive(Debug)]
pub struct Source {
    /// The transport and location, as described in `containers-transports(5)`.
    location: String,
    /// Whether the registry must present a valid TLS certificate.
    verifies_tls: bool,
    /// The image's configuration, exactly as stored.
    pub config: Vec<u8>,
    /// The image's name as `REPOSITORY@DIGEST`, if the image is from a registry.
    pub pinned: Option<String>,
}

impl Source {
    /// Opens a file from `docker save` or `podman save`, in Docker's or OCI's format.
    pub fn file(staging: &Path, path: &Path) -> Result<Self> {
        // Open the file through a symlink, because skopeo would read a colon in the real path as the start of a tag.
        let link = std::path::absolute(path).and_then(|path| symlink(path, staging.join("archive")));
        link.map_err(|error| Error::io(path, error))?;
        Self::open(staging, "docker-archive:archive".into(), true).or_else(|error| {
            Self::open(staging, "oci-archive:archive".into(), true)
                .map_err(|_| Error::local_file(format!("{} can't be read as an image: {error}", path.display())))
        })
    }

    /// Opens an image in a registry. A tag is resolved once, and everything else is fetched by digest.
    pub fn registry(staging: &Path, name: &str) -> Result<Self> {
        let failed = |error: Error| Error::environment(format!("the image {name} can't be fetched: {error}"));
        let verifies_tls = !reference::is_loopback(name);
        let (repository, digest) = reference::split(name);
        let digest = match digest {
            Some(digest) => digest.to_owned(),
            None => sha256(&inspect(staging, &format!("docker://{name}"), verifies_tls, &[]).map_err(failed)?),
        };
        let pinned = format!("{repository}@{digest}");
        let source = Self::open(staging, format!("docker://{pinned}"), verifies_tls).map_err(failed)?;
        Ok(Self { pinned: Some(pinned), ..source })
    }

    /// Opens the image that is already in [`LAYOUT`].
    pub fn layout(staging: &Path) -> Result<Self> {
        Self::open(staging, format!("oci:{LAYOUT}"), true)
    }

    fn open(staging: &Path, location: String, verifies_tls: bool) -> Result<Self> {
        let config = inspect(staging, &location, verifies_tls, &["--config"])?;
        Ok(Self { location, verifies_tls, config, pinned: None })
    }

    /// Copies the image to a file in the format of `docker save`.
    pub fn save(&self, staging: &Path, file: &Path) -> Result<()> {
        run(staging, "skopeo", &["--tmpdir", ".", "copy", "--quiet", &self.location, "docker-archive:saved"])?;
        let saved = staging.join("saved");
        let moved = lectern_base::atomic_file::publish(&saved, file).or_else(|_| fs::copy(&saved, file).map(drop));
        moved.map_err(|error| Error::io(file, error))
    }

    /// Unpacks the image's files into `to`, which is relative to the staging folder.
    pub fn unpack(&self, staging: &Path, to: &str) -> Result<()> {
        let config: Value = serde_json::from_slice(&self.config).unwrap_or_default();
        let (os, architecture) = (config["os"].as_str().unwrap_or("?"), config["architecture"].as_str().unwrap_or("?"));
        if (os, architecture) != ("linux", host_architecture()) {
            return Err(Error::local_file(format!(
                "the image is for {os}/{architecture}; build it with `--platform linux/{}`",
                host_architecture()
            )));
        }
        let layout = format!("oci:{LAYOUT}");
        if self.location != layout {
            let tls = format!("--src-tls-verify={}", self.verifies_tls);
            let arguments = ["--tmpdir", ".", "copy", "--quiet", "--remove-signatures", &tls, &self.location, &layout];
            run(staging, "skopeo", &arguments)?;
        }
        // umoci checks each layer against the configuration, but doesn't notice if layers are missing from the end of
        // the list.
        let manifest: Value = serde_json::from_slice(&inspect(staging, &layout, true, &[])?).unwrap_or_default();
        if manifest["layers"].as_array().map(Vec::len) != config["rootfs"]["diff_ids"].as_array().map(Vec::len) {
            return Err(Error::local_file("the image is damaged: its layers don't match its configuration"));
        }
        let is_zstd = |layer: &Value| layer["mediaType"].as_str().is_some_and(|kind| kind.ends_with("zstd"));
        if manifest["layers"].as_array().is_some_and(|layers| layers.iter().any(is_zstd)) {
            // umoci 0.4 can't read zstd. Delete the layout in between, or skopeo would reuse its layers.
            run(staging, "skopeo", &["copy", "--quiet", "--dest-decompress", &layout, "dir:plain"])?;
            fs::remove_dir_all(staging.join("layout")).map_err(|error| Error::io(staging, error))?;
            run(
                staging,
                "skopeo",
                &["copy", "--quiet", "--dest-oci-accept-uncompressed-layers", "dir:plain", &layout],
            )?;
        }
        let rootless = format!("--rootless={}", !rustix::process::getuid().is_root());
        run(staging, "umoci", &["raw", "unpack", &rootless, "--image", LAYOUT, to]).map(drop)
    }
}

/// Returns an image's manifest, or its configuration with `--config`.
fn inspect(staging: &Path, location: &str, verifies_tls: bool, options: &[&str]) -> Result<Vec<u8>> {
    let tls = format!("--tls-verify={verifies_tls}");
    let mut arguments = vec!["--tmpdir", ".", "inspect", "--raw", tls.as_str()];
    arguments.extend_from_slice(options);
    arguments.push(location);
    run(staging, "skopeo", &arguments)
}

/// Runs a program in `folder`, and returns its output.
fn run(folder: &Path, program: &str, arguments: &[&str]) -> Result<Vec<u8>> {
    let output = Command::new(program).args(arguments).current_dir(folder).stdin(Stdio::null()).output();
    let output = output.map_err(|error| match error.kind() {
        io::ErrorKind::NotFound => Error::environment(format!("{program} is missing; `apt-get install skopeo umoci`")),
        _ => Error::io(program, error),
    })?;
    if output.status.success() {
        return Ok(output.stdout);
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    let last = errors.trim().lines().last().unwrap_or("it failed");
    // skopeo logs `time="…" level=fatal msg="…"`.
    let message = last.split_once(" msg=\"").map_or(last, |(_, message)| message.trim_end_matches('"'));
    Err(Error::environment(format!("{program}: {}", message.trim().replace("\\\"", "\""))))
}

/// Returns the OCI name of this machine's architecture, such as `amd64`.
pub fn host_architecture() -> &'static str {
    match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    }
}

/// Returns the OCI digest of `bytes`.
pub fn sha256(bytes: &[u8]) -> String {
    format!("sha256:{}", hex::encode(ring::digest::digest(&ring::digest::SHA256, bytes)))
}

/// Returns the OCI digest of a file.
pub fn sha256_of_file(path: &Path) -> io::Result<String> {
    let (mut file, mut buffer) = (fs::File::open(path)?, vec![0; 1 << 20]);
    let mut context = ring::digest::Context::new(&ring::digest::SHA256);
    loop {
        match file.read(&mut buffer)? {
            0 => return Ok(format!("sha256:{}", hex::encode(context.finish()))),
            length => context.update(&buffer[..length]),
        }
    }
}
