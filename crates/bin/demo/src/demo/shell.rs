//! The file that prepares a shell for the tutorials.

use std::path::PathBuf;

use shell_words::quote;

use super::Demo;
use crate::error::Result;
use crate::files;
use crate::installation::FOREIGN_VARIABLES;

const FUNCTIONS: &str = r#"
# Runs a command as student, instructor or admin. Your own profiles are left alone.
function act {
  env LECTERN_CONFIG_DIR="$DEMO/accounts/$1/config" LECTERN_STATE_DIR="$DEMO/accounts/$1/state" "${@:2}"
}
function lectern-student { act student lectern-student "$@"; }
function lectern-instructor { act instructor lectern-instructor "$@"; }
function cluster { lectern-demo cluster "$@" --dir "$DEMO"; }
"#;

impl Demo<'_> {
    fn shell_file(&self) -> PathBuf {
        self.cluster.dir.join("env")
    }

    pub(super) fn write_shell_file(&self) -> Result {
        let lines = [
            "# Source this file in bash or zsh. The demo writes it again at each start.".to_owned(),
            format!("unset {}", FOREIGN_VARIABLES.join(" ")),
            format!("export DEMO={}", quote(&self.cluster.dir.to_string_lossy())),
            format!("export LECTERN_ENDPOINTS={}", quote(&self.endpoints.join(","))),
            format!("export PATH={}:\"$PATH\"", quote(&self.cluster.installation.bin.to_string_lossy())),
            FUNCTIONS.to_owned(),
        ];
        files::write(&self.shell_file(), &lines.join("\n"))
    }

    /// Returns the command that loads the file.
    pub(super) fn source_line(&self) -> String {
        format!("source {}", quote(&self.shell_file().to_string_lossy()))
    }
}
