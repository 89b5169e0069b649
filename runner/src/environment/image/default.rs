//! Builds the default image: Debian 12 with the tools in `default.sh`.

use std::path::Path;
use std::process::{Command, Stdio};
use std::{fs, io};

use lectern_frontend::session::{Error, Result};
use serde_json::{Value, json};

use super::import::{host_architecture, sha256, sha256_of_file};
use crate::environment::network;

/// The options of `mmdebstrap`. Manuals and translations are left out to save space.
const OPTIONS: [&str; 6] = [
    "--variant=apt",
    "--include=ca-certificates",
    "--dpkgopt=force-unsafe-io",
    "--dpkgopt=path-exclude=/usr/share/doc/*",
    "--dpkgopt=path-include=/usr/share/doc/*/copyright",
    "--dpkgopt=path-exclude=/usr/share/locale/*/*",
];

/// Where the default image's packages come from.
#[derive(Clone, Debug, Default)]
pub struct Mirrors {
    /// The URL of a mirror of Debian.
    pub debian: Option<String>,
    /// The URL of a mirror of conda-forge.
    pub conda: Option<String>,
}

/// Builds the image as an OCI layout in the staging folder. Progress goes to stderr.
pub fn build(staging: &Path, mirrors: &Mirrors) -> Result<()> {
    let authorities = network::ca_file().ok_or_else(|| Error::environment("install ca-certificates first"))?;
    let mut command = Command::new("mmdebstrap");
    command.args(OPTIONS).arg(format!("--customize-hook=upload '{}' /tmp/host-authorities", authorities.display()));
    let search_path = std::env::var_os("PATH").unwrap_or_default();
    let mut candidates = std::env::split_paths(&search_path).map(|folder| folder.join("micromamba"));
    if let Some(micromamba) = candidates.find(|path| path.is_file()) {
        command.arg(format!("--customize-hook=upload '{}' /tmp/micromamba", micromamba.display()));
    }
    command.arg(r#"--customize-hook=chroot "$1" sh -c "$LECTERN_RECIPE""#);
    command.arg("bookworm").arg(staging.join("layer.tar")).args(&mirrors.debian);
    command.env("LECTERN_RECIPE", include_str!("default.sh"));
    command.env("CONDA_CHANNEL", mirrors.conda.as_deref().unwrap_or("conda-forge"));
    // Default to `/var/tmp`, because `/tmp` is often in memory and too small for an image.
    command.env("TMPDIR", std::env::var_os("TMPDIR").unwrap_or_else(|| "/var/tmp".into()));
    let status = command.stdin(Stdio::null()).stdout(io::stderr()).status().map_err(|error| {
        Error::environment(format!("mmdebstrap: {error}; `apt-get install mmdebstrap debian-archive-keyring`"))
    })?;
    if !status.success() {
        return Err(Error::environment("the default image could not be built; the lines above say why"));
    }
    write_layout(staging).map_err(|error| Error::io(staging, error))
}

/// Turns `layer.tar` into an OCI image with one uncompressed layer. This avoids `umoci`, which would spend minutes
/// compressing the layer.
///
/// <https://github.com/opencontainers/image-spec/blob/main/image-layout.md>
fn write_layout(staging: &Path) -> io::Result<()> {
    let (layout, tar) = (staging.join("layout"), staging.join("layer.tar"));
    fs::create_dir_all(layout.join("blobs/sha256"))?;
    let blob = |digest: &str| layout.join("blobs").join(digest.replace(':', "/"));
    let descriptor = |kind: &str, digest: &str| -> io::Result<Value> {
        let size = fs::metadata(blob(digest))?.len();
        Ok(json!({"mediaType": format!("application/vnd.oci.image.{kind}"), "digest": digest, "size": size}))
    };
    let add = |kind: &str, value: Value| {
        let text = value.to_string();
        let digest = sha256(text.as_bytes());
        fs::write(blob(&digest), text)?;
        descriptor(kind, &digest)
    };
    let layer = sha256_of_file(&tar)?;
    fs::rename(&tar, blob(&layer))?;
    let config = json!({
        "os": "linux",
        "architecture": host_architecture(),
        "config": {"Env": ["JAVA_HOME=/usr/lib/jvm/default"]},
        "rootfs": {"type": "layers", "diff_ids": [layer]},
    });
    let (config, layer) = (add("config.v1+json", config)?, descriptor("layer.v1.tar", &layer)?);
    let mut manifest = add("manifest.v1+json", json!({"schemaVersion": 2, "config": config, "layers": [layer]}))?;
    manifest["annotations"] = json!({"org.opencontainers.image.ref.name": "image"});
    fs::write(layout.join("oci-layout"), r#"{"imageLayoutVersion":"1.0.0"}"#)?;
    fs::write(layout.join("index.json"), json!({"schemaVersion": 2, "manifests": [manifest]}).to_string())
}
