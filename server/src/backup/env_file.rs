//! `backup.env`, which holds the settings of scheduled backups in the format of systemd's `EnvironmentFile`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::s3::{CREDENTIAL_VARIABLES, ENDPOINT_VARIABLES};

use super::BackupError;
use super::error::io_error;
use crate::subcommand::CliError;

type Variables = BTreeMap<&'static str, String>;

/// A file of `NAME=VALUE` lines, which need not exist.
pub(crate) struct EnvFile {
    path: PathBuf,
}

impl EnvFile {
    /// Returns the `backup.env` in the same folder as `file`.
    pub(crate) fn beside(file: &Path) -> Self {
        Self { path: file.with_file_name("backup.env") }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn get(&self, name: &str) -> Option<String> {
        find(&self.text().ok()?, name)
    }

    /// Sets a variable, or removes it if `value` is `None`. Keeps all other lines.
    pub(crate) fn set(&self, name: &str, value: Option<&str>) -> Result<(), CliError> {
        let before = self.text()?;
        if find(&before, name).as_deref() == value {
            return Ok(());
        }

        let mut text = value.map_or_default(|value| format!("{name}={value}\n"));
        text.extend(before.split_inclusive('\n').filter(|line| value_in(line, name).is_none()));
        lectern_client::setup::files::write(&self.path, &text)
    }

    /// Returns the AWS variables. Those of the environment take precedence over those of the file.
    pub(super) fn aws_variables(&self) -> Result<Variables, BackupError> {
        Ok(merge(&self.text()?, |name| std::env::var(name).ok().filter(|value| !value.is_empty())))
    }

    /// Saves the AWS variables of the environment, so that scheduled backups have them.
    pub(crate) fn save_aws_variables(&self) -> Result<(), CliError> {
        let variables = self.aws_variables()?;
        for name in CREDENTIAL_VARIABLES.into_iter().chain(ENDPOINT_VARIABLES) {
            self.set(name, variables.get(name).map(String::as_str))?;
        }
        Ok(())
    }

    fn text(&self) -> Result<String, BackupError> {
        match fs::read_to_string(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(String::new()),
            result => result.map_err(io_error("read", &self.path)),
        }
    }
}

fn merge(text: &str, environment: impl Fn(&str) -> Option<String>) -> Variables {
    let [s3_endpoint, endpoint, region, default_region, ca_bundle] = ENDPOINT_VARIABLES;
    // All variables of one setting come from the same place.
    let settings: [&[&'static str]; 4] =
        [&CREDENTIAL_VARIABLES, &[s3_endpoint, endpoint], &[region, default_region], &[ca_bundle]];

    let mut variables = Variables::new();
    for names in settings {
        let is_overridden = names.iter().any(|name| environment(name).is_some());
        for name in names {
            let value = if is_overridden { environment(name) } else { find(text, name) };
            variables.extend(value.map(|value| (*name, value)));
        }
    }
    variables
}

fn find(text: &str, name: &str) -> Option<String> {
    text.lines().rev().find_map(|line| value_in(line, name)).filter(|value| !value.is_empty()).map(str::to_owned)
}

fn value_in<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let (key, value) = line.split_once('=')?;
    (key.trim() == name).then(|| value.trim().trim_matches(['"', '\'']))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_in_environment_replaces_whole_saved_key() {
        let text = "AWS_ACCESS_KEY_ID=old\nAWS_SESSION_TOKEN=old\nAWS_REGION = \"here\"\n#AWS_REGION=there\n";

        let variables = merge(text, |name| (name == "AWS_ACCESS_KEY_ID").then(|| "new".into()));

        assert_eq!(variables, Variables::from([("AWS_ACCESS_KEY_ID", "new".into()), ("AWS_REGION", "here".into())]));
    }
}
