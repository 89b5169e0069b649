//! The file that prepares a shell for the tutorials.

use std::fs;
use std::path::PathBuf;

use shell_words::quote;

use super::Demo;
use crate::error::{At as _, Result};
use crate::files;
use crate::installation::FOREIGN_VARIABLES;

const FUNCTIONS: &str = r#"
# Runs a command as student, instructor, ta or admin. Your own profiles are left alone.
function act {
  env LECTERN_CONFIG_DIR="$DEMO/accounts/$1/config" LECTERN_STATE_DIR="$DEMO/accounts/$1/state" "${@:2}"
}
function lectern-student { act student lectern-student "$@"; }
function lectern-instructor { act instructor lectern-instructor "$@"; }
# The monitor is the operator, and its doctor expects no backups.
function lectern-monitor { act operator LECTERN_DEMO_SHELL=1 "${DEMO_OPERATOR[@]}" lectern-monitor "$@"; }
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
            format!("DEMO_OPERATOR=({})", shell_words::join(self.operator_variables()?)),
            format!("export LECTERN_ENDPOINTS={}", quote(&self.endpoints.join(","))),
            format!("export PATH={}:\"$PATH\"", quote(&self.cluster.installation.bin.to_string_lossy())),
            FUNCTIONS.to_owned(),
        ];
        files::write(&self.shell_file(), &lines.join("\n"))
    }

    /// Returns the variables that give the monitor an operator's rights, each as `NAME=VALUE`.
    fn operator_variables(&self) -> Result<Vec<String>> {
        let variables = if let Some(ca) = self.cluster.ca() {
            let certificate = self.cluster.operator_certificate()?;
            vec![("LECTERN_CA", ca), ("LECTERN_KEY", certificate.with_extension("key")), ("LECTERN_CERT", certificate)]
        } else {
            // The copy outlives the node, which the user may remove.
            let copy = self.cluster.dir.join("operator.key");
            fs::copy(self.cluster.operator_key()?, &copy).at(&copy)?;
            vec![("LECTERN_OPERATOR_KEY", copy)]
        };
        Ok(variables.iter().map(|(name, path)| format!("{name}={}", path.display())).collect())
    }

    /// Returns the command that loads the file.
    pub(super) fn source_line(&self) -> String {
        format!("source {}", quote(&self.shell_file().to_string_lossy()))
    }
}
