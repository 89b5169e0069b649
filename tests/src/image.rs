//! Builds a tiny OCI image from this machine's own programs, with `umoci` and `skopeo`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A shell script that builds a two-layer image and saves it as `docker.tar` and `oci.tar`. The second layer removes
/// the file `/deleted`. The image's `/run` is a symlink to the folder `outside` on the host.
const BUILD: &str = r#"mkdir -p outside one/bin one/etc one/opt/tools two
for name in bash cat env head sleep touch; do
    program=$(type -P $name)
    cp "$program" one/bin
    ldd "$program" | grep -o '/[^ ]*' | xargs cp --dereference --parents --target-directory one
done
ln one/bin/bash one/bin/sh
ln -s "/oldroot$PWD/outside" one/run
printf '#!/bin/sh\necho "$GREETING"\n' > one/opt/tools/greet
chmod +x one/opt/tools/greet
echo original > one/etc/file
touch one/deleted two/.wh.deleted
umoci init --layout layout
umoci new --image layout:tiny
for layer in one two; do
    tar --create --owner 0 --group 0 --file $layer.tar --directory $layer .
    umoci raw add-layer --image layout:tiny $layer.tar
done
umoci config --image layout:tiny --config.env GREETING=hello --config.env PATH=/opt/tools:/bin
skopeo copy --quiet oci:layout:tiny docker-archive:docker.tar
skopeo copy --quiet oci:layout:tiny oci-archive:oci.tar"#;

/// Builds the test image in `folder`. Returns the paths of two archives of it, in Docker's format and in OCI's.
///
/// The image has bash, a few core utilities, and a `greet` script. `greet` prints `hello` only if it is run with the
/// environment variables that the image defines.
pub fn build(folder: &Path) -> [PathBuf; 2] {
    fs::create_dir_all(folder).expect("the folder is writable");
    let output = Command::new("bash").args(["-ec", BUILD]).current_dir(folder).output().expect("bash starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    ["docker.tar", "oci.tar"].map(|name| folder.join(name))
}
