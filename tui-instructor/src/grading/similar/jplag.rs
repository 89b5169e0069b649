//! Finds an installed JPlag, and runs it. Its options are described at <https://github.com/jplag/JPlag/wiki>.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use lectern_frontend::session::{Error, Result};
use lectern_frontend::text;
use tokio::process::Command;

/// The option that names the code which doesn't count as a match.
pub const BASE_CODE: &str = "--base-code";

/// JPlag's jar file, or a script that starts it.
pub struct Jplag(PathBuf);

impl Jplag {
    /// Returns the JPlag at `given` or `LECTERN_JPLAG`, or else one on the `PATH`. The current folder isn't searched,
    /// because it may hold students' files.
    pub fn find(given: Option<&Path>) -> Result<Option<Self>> {
        let configured = env::var_os("LECTERN_JPLAG").filter(|path| !path.is_empty()).map(PathBuf::from);
        if let Some(path) = given.map(Path::to_owned).or(configured) {
            let absolute = lectern_base::platform::fs::canonicalize(&path).map_err(|error| Error::io(&path, error))?;
            return Ok(Some(Self(absolute)));
        }

        let search_path = env::var_os("PATH").unwrap_or_default();
        let folders = env::split_paths(&search_path).filter(|folder| folder.is_absolute());
        let mut candidates = folders.flat_map(|folder| ["jplag", "jplag.jar"].map(|name| folder.join(name)));
        Ok(candidates.find(|path| path.is_file()).map(Self))
    }

    /// Runs JPlag and waits for it. Dropping the future stops JPlag. Returns a warning if its result is flawed or missing.
    pub async fn run(&self, arguments: &[String], result: &Path) -> Result<Option<String>> {
        let mut failure = self.attempt(arguments, result).await?;
        let mut warning = None;

        // Starter code with gaps may not parse, or be too short for JPlag.
        if failure.as_ref().is_some_and(|reason| reason.to_lowercase().contains("basecode"))
            && let Some(at) = arguments.iter().position(|it| it == BASE_CODE)
        {
            let others = [&arguments[..at], &arguments[at + 2..]].concat();
            failure = self.attempt(&others, result).await?;
            warning = Some("JPlag can't use the starter code, so it counts as similar in edited files.".to_owned());
        }

        match failure {
            None => Ok(warning),
            Some(reason) if reason.contains("Not enough valid submissions") => {
                Ok(Some("JPlag compared nothing, because the programs are too short or have syntax errors.".into()))
            }
            Some(reason) => Err(Error::environment(format!("JPlag failed: {reason}"))),
        }
    }

    /// Runs JPlag once. Returns the reason if it wrote no result.
    async fn attempt(&self, arguments: &[String], result: &Path) -> Result<Option<String>> {
        let is_jar = self.0.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("jar"));
        let program = if is_jar { java() } else { self.0.clone() };
        let mut command = Command::new(&program);
        if is_jar {
            command.arg("-jar").arg(&self.0);
        }

        let output = command.args(arguments).stdin(Stdio::null()).kill_on_drop(true).output().await;
        let output = output.map_err(|error| {
            Error::environment(format!(
                "JPlag needs its jar file and Java, but `{}` failed: {error}",
                program.display()
            ))
        })?;
        if output.status.success() && result.exists() {
            return Ok(None);
        }
        Ok(Some(failure_reason(&String::from_utf8_lossy(&[output.stdout, output.stderr].concat()))))
    }
}

fn java() -> PathBuf {
    let home = env::var_os("JAVA_HOME").map(PathBuf::from).filter(|home| home.is_dir());
    home.map_or_else(|| "java".into(), |home| home.join("bin").join("java"))
}

/// Picks the line of JPlag's output that explains a failure.
fn failure_reason(printed: &str) -> String {
    if printed.contains("UnsupportedClassVersionError") {
        return "it needs a newer version of Java; install one, and set JAVA_HOME".into();
    }
    let mut lines = printed.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("at "));
    let error = lines.clone().rfind(|line| line.contains("ERROR"));
    text::clean(error.or_else(|| lines.next_back()).unwrap_or("it wrote no result"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failure_reason_is_extracted_from_jplag_output() {
        assert_eq!(
            failure_reason("[ERROR] Not enough submissions\n\tat de.jplag\ndone\n"),
            "[ERROR] Not enough submissions"
        );
        assert_eq!(failure_reason("Error: Invalid or corrupt jarfile x\n"), "Error: Invalid or corrupt jarfile x");
        assert!(failure_reason("java.lang.UnsupportedClassVersionError: x").contains("newer version of Java"));
    }
}
