//! `lectern-runner connect`: activates a runner's account with its one-time code, and writes the configuration.

use std::path::Path;

use lectern_client::{Client, ClientOptions, ClusterAddress, Secret, new_key, private_file, v1};
use lectern_frontend::session::{Error, Result, input, output};
use serde_json::json;

use super::Config;

/// The lifetime of the runner's token, which is the longest allowed.
const TOKEN_LIFETIME_DAYS: u32 = 365;

/// Activates the account, creates a token for the runner, and writes the token and configuration files. Connecting
/// again with a new code renews the token.
pub async fn connect(address: &ClusterAddress, username: &str, config: &Path, as_json: bool) -> Result<()> {
    let client = Client::connect(ClientOptions::new([address.to_string()]))?;
    client.status().await?;
    let nodes = client.addresses();
    if config.exists() && !Config::load(config)?.has_any_node(&nodes) {
        return Err(Error::local_file(format!("{} names another cluster; delete it first", config.display())));
    }
    let code = input::secret("One-time code", false)?;
    // Use a throwaway password. Nobody needs it, since a new one-time code sets a new password.
    let new_password = format!("{}{}", new_key(), new_key());
    let request =
        v1::ActivateRequest { username: username.into(), code, new_password, device_label: "lectern-runner".into() };
    let signed_in = client.call(request).await?;
    client.set_token(Some(Secret::new(signed_in.token)));
    if !signed_in.user.and_then(|user| user.rights).unwrap_or_default().runner {
        return Err(Error::usage(format!(
            "{username} is not a runner account; create one: lectern-instructor account create NAME --name Runner \
             --runner"
        )));
    }
    let created = client
        .call(v1::CreateTokenRequest { name: "lectern-runner".into(), lifetime_days: TOKEN_LIFETIME_DAYS })
        .await?;
    let token = config.with_file_name("token");
    private_file::replace(&token, &format!("{}\n", created.token))?;
    if !config.exists() {
        let nodes = nodes.iter().filter_map(|node| node.parse::<ClusterAddress>().ok());
        let nodes = nodes.map(|node| ClusterAddress { fingerprint: address.fingerprint, ..node }.to_string());
        private_file::replace(config, &config_text(&nodes.collect::<Vec<_>>()))?;
    }
    // End the sign-in session. The runner uses the token created above.
    client.call(v1::SignOutRequest {}).await?;
    let path = config.display().to_string();
    output::show(as_json, json!({ "config": path, "username": username, "days": TOKEN_LIFETIME_DAYS }), || {
        format!(
            "Connected as {username}, for {TOKEN_LIFETIME_DAYS} days. The configuration is {path}.\nNow start: lectern-runner serve"
        )
    });
    Ok(())
}

pub(super) fn config_text(nodes: &[String]) -> String {
    let nodes = nodes.iter().map(|node| format!("{node:?}")).collect::<Vec<_>>().join(", ");
    format!("# `lectern-runner serve --help` describes every key.\nnodes = [{nodes}]\ntoken_file = \"token\"\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_config_loads() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("runner.toml");
        std::fs::write(&path, config_text(&["lectern://n1:7600".into(), "lectern://n2:7600".into()])).unwrap();
        let config = Config::load(&path).unwrap();
        assert_eq!(config.nodes.len(), 2);
        assert!(config.has_any_node(&["n2:7600".into()]) && !config.has_any_node(&["n3:7600".into()]));
    }
}
