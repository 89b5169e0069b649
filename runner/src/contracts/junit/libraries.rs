//! Fetches a project's libraries, once, while its tests are prepared.

use std::path::Path;

use lectern_frontend::session::{Error, Result};

use crate::contracts::bundle::Bundle;
use crate::contracts::unit_tests::DIRECTORY;
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::environment::network::hide_passwords;
use crate::outcome::formats::without_escapes;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::process::shell;
use crate::sandbox::safe_folder::Folder;

/// The command that an administrator is asked to approve.
pub const DOWNLOAD: &str = "mvn dependency:build-classpath";
const DRIVER: [(&str, &str); 4] = [
    ("Compile.java", include_str!("Compile.java")),
    ("Json.java", include_str!("Json.java")),
    ("Prepare.java", include_str!("Prepare.java")),
    ("RunTests.java", include_str!("RunTests.java")),
];

/// Returns a digest of all that [`fetch`] depends on. Editing a test doesn't change it, so nothing is fetched again.
pub fn cache_key(bundle: &Bundle) -> Result<String> {
    let mut digest = blake3::Hasher::new();
    for (_, source) in DRIVER {
        digest.update(source.as_bytes());
    }
    if bundle.setup.is_some() {
        digest.update(bundle.digest.as_bytes());
    }

    let folder = Folder::open(bundle.folder()).map_err(|error| Error::io(bundle.folder(), error))?;
    for path in bundle.files.paths() {
        let extension = Path::new(path).extension().and_then(|it| it.to_str());
        if matches!(extension, Some("xml" | "gradle" | "kts" | "jar" | "pom" | "config")) {
            let file = folder.open_file(path).map_err(|error| Error::io(path, error))?;
            digest.update(path.as_bytes()).update_reader(file).map_err(|error| Error::io(path, error))?;
        }
    }
    Ok(format!("junit {}", digest.finalize()))
}

/// Downloads the libraries in a workspace with network access, and packs them into the tar file `archive`.
pub fn fetch(workspace: &Workspace, archive: &str) -> Result<()> {
    for (name, source) in DRIVER {
        workspace.state().write(&workspace.autograder().join(name), source.as_bytes(), false)?;
    }

    let mut command = shell(include_str!("prepare.sh"));
    command.extend(["/autograder", archive].map(Into::into));
    let ended = workspace.run(Step::new(command, DIRECTORY))?;
    if describe_failure(&ended).is_none() {
        return Ok(());
    }

    let output = without_escapes(&hide_passwords(&ended.output.text()));
    let lines: Vec<&str> = output.lines().filter(|line| !line.starts_with("Picked up ")).collect();
    let reason = truncate_middle(lines.join("\n").trim(), 2_000);
    Err(Error::autograder(format!("the JUnit tests can't be prepared. {reason}")))
}
