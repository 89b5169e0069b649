//! Saved connections and sign-ins, shared by all programs.
//!
//! `profiles.toml` in the configuration directory lists the clusters. `tokens.toml` in the state directory holds the
//! tokens. Both files are readable only by the user.

use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};

use lectern_rpc::receipt::PublicKey;
use lectern_tls::{OwnCertificate, Trust};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::address::normalise_endpoint;
use crate::local::read_at_most;
use crate::{ClientError, ClientOptions, ClusterAddress, Dirs, Issuer, OperatorKey, Secret, private_file};

mod cluster;

pub use cluster::{ClusterIds, ClusterTrust, Profile};

/// The maximum size of a `--token-file`. A larger file can't be a token.
const MAX_TOKEN_FILE_BYTES: u64 = 1 << 20;

/// The name of the profile to use if none is specified.
pub const DEFAULT_PROFILE: &str = "default";

/// A saved token for a cluster, with details of its account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedToken {
    /// The bearer token.
    pub token: Secret,
    /// The token's id, as shown when listing tokens.
    #[serde(default)]
    pub token_id: String,
    /// The username of the token's owner.
    #[serde(default)]
    pub username: String,
    /// The token's expiry time, in Unix milliseconds.
    #[serde(default)]
    pub expires_at_ms: i64,
    /// The account's time zone, as last reported by the cluster. Empty if none is set.
    #[serde(default)]
    pub time_zone: String,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct ProfilesFile {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    current: Option<String>,
    #[serde(default)]
    profiles: BTreeMap<String, Profile>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct TokensFile {
    #[serde(default)]
    tokens: BTreeMap<String, SavedToken>,
}

/// Reads and writes the saved profiles and tokens.
#[derive(Clone, Debug)]
pub struct Profiles {
    dirs: Dirs,
}

/// Connection options from the command line. Unset options fall back to the environment, then to the profile.
#[derive(Clone, Debug, Default)]
pub struct Overrides {
    /// The profile name from `--profile`.
    pub profile: Option<String>,
    /// The node addresses from `--endpoint`, which can be repeated.
    pub endpoints: Vec<String>,
    /// The path from `--token-file`.
    pub token_file: Option<PathBuf>,
    /// The CA certificate file from `--ca`.
    pub ca: Option<PathBuf>,
    /// The client certificate and private key files from `--cert` and `--key`.
    pub certificate: Option<(PathBuf, PathBuf)>,
    /// The key file from `--operator-key`, and the operator's name.
    pub operator_key: Option<(PathBuf, String)>,
    /// True if the command will save the profile, so the profile doesn't have to exist yet.
    pub saves_profile: bool,
}

/// The cluster to connect to, and the credentials to use.
#[derive(Clone, Debug)]
pub struct Identity {
    /// The name of the profile that connections and tokens are saved under.
    pub profile: String,
    /// False if the user specified a profile that doesn't exist.
    pub profile_is_known: bool,
    /// The node addresses to try first.
    pub endpoints: Vec<String>,
    /// How to authenticate the cluster.
    pub cluster_trust: ClusterTrust,
    /// The trust settings from `--ca` or `LECTERN_CA`, used when connecting to a new cluster.
    pub explicit_trust: ClusterTrust,
    /// The TLS client certificate. Only operators have one.
    pub certificate: Option<OwnCertificate>,
    /// The key that authenticates an operator's calls if the cluster doesn't use certificates.
    pub operator: Option<OperatorKey>,
    /// The bearer token, if any.
    pub token: Option<Secret>,
    /// The cluster that issued the token. The token is never sent to any other cluster.
    pub issuer: Issuer,
    /// The username of the token's owner. Only known for a saved token.
    pub username: Option<String>,
    /// The account's time zone. Empty if unknown.
    pub time_zone: String,
    /// True if the token came from `--token-file` or the environment. In that case, signing out must not delete the
    /// profile's saved token.
    pub token_is_explicit: bool,
}

impl Identity {
    /// Returns the options for [`crate::Client::connect`].
    pub fn options(&self) -> ClientOptions {
        let mut options = ClientOptions::new(self.endpoints.clone()).with_token(self.token.clone());
        options.trust = self.cluster_trust.trust.clone();
        options.issuer = self.issuer.clone();
        options.certificate.clone_from(&self.certificate);
        options.operator.clone_from(&self.operator);
        options
    }

    /// Returns how to authenticate a new cluster at `address`. Uses the fingerprint in the address if there is one, and
    /// otherwise `--ca` or `LECTERN_CA`.
    pub fn trust_for(&self, address: &ClusterAddress) -> ClusterTrust {
        match address.fingerprint {
            Some(fingerprint) => ClusterTrust { trust: Trust::Fingerprint(fingerprint), ca: None },
            None => self.explicit_trust.clone(),
        }
    }
}

impl Profiles {
    /// Creates a profile store that keeps its files in `dirs`.
    pub fn new(dirs: Dirs) -> Self {
        Self { dirs }
    }

    /// Returns the configuration and state directories.
    pub fn dirs(&self) -> &Dirs {
        &self.dirs
    }

    /// Determines which cluster to connect to, and with which credentials.
    ///
    /// The command line takes precedence, then `LECTERN_PROFILE`, `LECTERN_ENDPOINTS` and `LECTERN_TOKEN`, then the
    /// profile.
    ///
    /// The cluster is authenticated with the first available setting, in this order: a fingerprint in an address,
    /// `--ca`, `LECTERN_CA`, the profile. If only the addresses are overridden, the profile's trust settings still
    /// apply.
    pub fn resolve(&self, overrides: &Overrides) -> Result<Identity, ClientError> {
        self.resolve_with(overrides, |name| env::var(name).ok().filter(|value| !value.is_empty()))
    }

    fn resolve_with(
        &self,
        overrides: &Overrides,
        env_var: impl Fn(&str) -> Option<String>,
    ) -> Result<Identity, ClientError> {
        let saved: ProfilesFile = read_toml(&self.dirs.profiles())?;
        let requested_profile = overrides.profile.clone().or_else(|| env_var("LECTERN_PROFILE"));
        let profile =
            requested_profile.clone().or_else(|| saved.current.clone()).unwrap_or_else(|| DEFAULT_PROFILE.into());
        let mut endpoints = overrides.endpoints.clone();
        if endpoints.is_empty() {
            endpoints = env_var("LECTERN_ENDPOINTS").map_or_default(|list| split_list(&list));
        }
        if endpoints.is_empty() {
            endpoints = saved.profiles.get(&profile).map_or_default(|profile| profile.endpoints.clone());
        }
        if endpoints.is_empty() && requested_profile.is_some() && !overrides.saves_profile {
            return Err(no_profile(&profile, &saved));
        }
        let explicit_token = match &overrides.token_file {
            Some(path) => Some(read_token_file(path)?),
            None => env_var("LECTERN_TOKEN").map(|token| Secret::new(token.trim())),
        };
        let explicit_trust =
            ClusterTrust::from_ca_file(overrides.ca.clone().or_else(|| env_var("LECTERN_CA").map(PathBuf::from)))?;
        let saved_trust = saved.profiles.get(&profile).map(ClusterTrust::from_profile).transpose()?.unwrap_or_default();
        let cluster_trust = if explicit_trust.trust.is_secure() { &explicit_trust } else { &saved_trust };
        let cluster_trust = cluster_trust.for_endpoints(&endpoints)?;
        let saved_token = self.token(&profile)?;
        let active_token = saved_token.as_ref().filter(|_| explicit_token.is_none());
        let issuer = active_token.map_or(Issuer::Current, |_| {
            let cluster_id = saved.profiles.get(&profile).and_then(|profile| profile.cluster_id.clone());
            issuer(&saved_trust.trust, &cluster_trust.trust, cluster_id)
        });
        let certificate = overrides.certificate.as_ref();
        let certificate =
            certificate.map(|(certificate, key)| OwnCertificate::load_valid(certificate, key)).transpose();
        let certificate = certificate.map_err(|error| ClientError::local_file(error.to_string()))?;
        let operator = overrides.operator_key.as_ref();
        let operator = operator.map(|(key, name)| OperatorKey::load(key, name)).transpose()?;
        Ok(Identity {
            profile_is_known: requested_profile.is_none() || saved.profiles.contains_key(&profile),
            profile,
            endpoints,
            cluster_trust,
            explicit_trust,
            certificate,
            operator,
            token_is_explicit: explicit_token.is_some(),
            username: active_token.map(|saved| saved.username.clone()),
            time_zone: active_token.map_or_default(|saved| saved.time_zone.clone()),
            issuer,
            token: explicit_token.or_else(|| saved_token.map(|saved| saved.token)),
        })
    }

    /// Returns the error for a profile that doesn't exist. The message lists the saved profiles.
    pub fn no_such_profile(&self, name: &str) -> ClientError {
        match read_toml(&self.dirs.profiles()) {
            Ok(saved) => no_profile(name, &saved),
            Err(error) => error,
        }
    }

    /// Saves a cluster as the profile `name`, and makes that profile current. If the profile was for a different
    /// cluster, the profile's token is deleted.
    pub fn connect<'a>(
        &self,
        name: &str,
        address: &ClusterAddress,
        cluster_trust: &ClusterTrust,
        cluster: impl Into<ClusterIds<'a>>,
        nodes: &[String],
    ) -> Result<Profile, ClientError> {
        check_name(name)?;
        address.check_secure_transport(&cluster_trust.trust)?;
        let first = address.endpoint();
        let mut endpoints = vec![first.clone()];
        endpoints.extend(nodes.iter().filter(|node| **node != first).cloned());
        let cluster = cluster.into();
        let mut profile = cluster_trust.to_profile(cluster.id, endpoints);
        let cluster_changed = self.change_profiles(|file| {
            file.current = Some(name.into());
            let previous = file.profiles.remove(name);
            let cluster_changed = previous.as_ref().is_some_and(|previous| !previous.is_same_cluster(&profile));
            if let Some(previous) = &previous {
                profile.inherit_from(previous, cluster.predecessors);
            }
            file.profiles.insert(name.into(), profile.clone());
            cluster_changed
        })?;
        if cluster_changed {
            self.forget_token(name)?;
        }
        Ok(profile)
    }

    /// Records that the token of profile `name` belongs to the cluster at `endpoints`.
    ///
    /// If the saved profile is for the same cluster and has one of these addresses, the new addresses are added to it.
    /// Otherwise, the profile is created or replaced.
    pub fn record_sign_in<'a>(
        &self,
        name: &str,
        cluster_trust: &ClusterTrust,
        cluster: impl Into<ClusterIds<'a>>,
        endpoints: &[String],
    ) -> Result<(), ClientError> {
        check_name(name)?;
        let cluster = cluster.into();
        let endpoints = endpoints.iter().map(|endpoint| normalise_endpoint(endpoint, &cluster_trust.trust));
        let mut profile = cluster_trust.to_profile(cluster.id, endpoints.collect::<Result<_, _>>()?);
        let matches_saved = |saved: Profile| {
            // If the cluster didn't report an id, keep the saved id. The id determines who owns locally saved work.
            let cluster_id = profile.cluster_id.clone().or_else(|| saved.cluster_id.clone());
            saved.is_same_cluster(&Profile { cluster_id, ..profile.clone() })
                && profile.endpoints.iter().any(|endpoint| saved.endpoints.contains(endpoint))
        };
        if self.profile(name)?.is_some_and(matches_saved) {
            return self.remember_nodes(name, &profile.endpoints);
        }
        self.change_profiles(|file| {
            if let Some(previous) = file.profiles.get(name) {
                profile.inherit_from(previous, cluster.predecessors);
            }
            file.profiles.insert(name.into(), profile);
        })
    }

    /// Adds node addresses to a profile, for use in later runs. Creates the profile if it is missing.
    pub fn remember_nodes(&self, name: &str, nodes: &[String]) -> Result<(), ClientError> {
        let saved = self.profile(name)?.unwrap_or_default();
        let trust = saved.trust()?;
        let mut nodes: Vec<String> = nodes.iter().filter_map(|node| normalise_endpoint(node, &trust).ok()).collect();
        if nodes.iter().all(|node| saved.endpoints.contains(node)) {
            return Ok(());
        }
        self.change_profiles(|file| {
            let profile = file.profiles.entry(name.into()).or_default();
            nodes.retain(|node| !profile.endpoints.contains(node));
            profile.endpoints.append(&mut nodes);
        })
    }

    /// Moves the `preferred` addresses to the front of the profile's list. Called when the program exits, so that the
    /// profile keeps working even if all of the cluster's machines are replaced over time.
    ///
    /// `initial` is the list that the program started with. Does nothing if the saved list has changed since then.
    pub fn update_endpoints(&self, name: &str, initial: &[String], preferred: &[String]) -> Result<(), ClientError> {
        let mut endpoints: Vec<String> = Vec::new();
        for address in preferred.iter().chain(initial) {
            if !endpoints.contains(address) {
                endpoints.push(address.clone());
            }
        }
        let should_update =
            |profile: &Profile| !initial.is_empty() && profile.endpoints == initial && endpoints != initial;
        if !self.profile(name)?.as_ref().is_some_and(should_update) {
            return Ok(());
        }
        self.change_profiles(|file| {
            if let Some(profile) = file.profiles.get_mut(name).filter(|profile| should_update(profile)) {
                profile.endpoints.clone_from(&endpoints);
            }
        })
    }

    /// Adds public keys to a profile. The keys are used to verify the cluster's receipts. Creates the profile if it is
    /// missing.
    pub fn pin_receipt_keys(&self, name: &str, keys: &[PublicKey]) -> Result<(), ClientError> {
        let known = self.receipt_keys(name)?;
        if keys.iter().all(|key| known.contains(key)) {
            return Ok(());
        }
        self.change_profiles(|file| {
            let pinned = &mut file.profiles.entry(name.into()).or_default().receipt_keys;
            let new = keys.iter().map(ToString::to_string).filter(|key| !pinned.contains(key));
            let new: Vec<String> = new.collect();
            pinned.extend(new);
        })
    }

    /// Returns the receipt keys saved in a profile.
    pub fn receipt_keys(&self, name: &str) -> Result<Vec<PublicKey>, ClientError> {
        let pinned = self.profile(name)?.unwrap_or_default().receipt_keys;
        let damaged = |key: &str| {
            ClientError::usage(format!("the profile's receipt key {key:?} is damaged; run `connect` again"))
        };
        pinned.iter().map(|key| key.parse().map_err(|_| damaged(key))).collect()
    }

    /// Reads the profile `name`, if it exists.
    pub fn profile(&self, name: &str) -> Result<Option<Profile>, ClientError> {
        let mut saved: ProfilesFile = read_toml(&self.dirs.profiles())?;
        Ok(saved.profiles.remove(name))
    }

    /// Returns an id for the owner of locally saved work, such as queued submissions.
    ///
    /// The owner id consists of the username and the cluster id. If either is unknown, a hash of the token is used
    /// instead. The owner id doesn't change when the cluster is restored from a backup.
    pub fn owner(&self, name: &str, username: &str, token: Option<&Secret>) -> String {
        self.owners(name, username, token).pop().unwrap_or_default()
    }

    /// Returns the user's owner ids, newest first. The first id is for the current cluster. The others are for the
    /// clusters that the current cluster was restored from.
    pub fn owners(&self, name: &str, username: &str, token: Option<&Secret>) -> Vec<String> {
        if !username.is_empty()
            && let Ok(Some(profile)) = self.profile(name)
            && profile.cluster_id.is_some()
        {
            return profile.cluster_ids().map(|id| format!("{username} in {id}")).collect();
        }
        let by_token = |token: &Secret| format!("token {}", &blake3::hash(token.expose().as_bytes()).to_hex()[..16]);
        vec![token.map_or_default(by_token)]
    }

    /// Reads the token of a profile.
    pub fn token(&self, name: &str) -> Result<Option<SavedToken>, ClientError> {
        let mut saved: TokensFile = read_toml(&self.dirs.tokens())?;
        Ok(saved.tokens.remove(name))
    }

    /// Saves a token for a profile.
    pub fn save_token(&self, name: &str, token: SavedToken) -> Result<(), ClientError> {
        check_name(name)?;
        self.change_tokens(|file| {
            file.tokens.insert(name.into(), token);
        })
    }

    /// Saves the time zone of a profile's account, if it has changed.
    pub fn remember_time_zone(&self, name: &str, time_zone: &str) -> Result<(), ClientError> {
        if self.token(name)?.is_none_or(|saved| saved.time_zone == time_zone) {
            return Ok(());
        }
        self.change_tokens(|file| {
            if let Some(saved) = file.tokens.get_mut(name) {
                saved.time_zone = time_zone.into();
            }
        })
    }

    /// Deletes the token of a profile, and the course data that was saved for offline use.
    pub fn forget_token(&self, name: &str) -> Result<(), ClientError> {
        // The folder doesn't exist if nothing was saved.
        let _ = std::fs::remove_dir_all(self.dirs().offline());
        if self.token(name)?.is_none() {
            return Ok(());
        }
        self.change_tokens(|file| {
            file.tokens.remove(name);
        })
    }

    fn change_profiles<T>(&self, change: impl FnOnce(&mut ProfilesFile) -> T) -> Result<T, ClientError> {
        change_toml(&self.dirs.config, &self.dirs.profiles(), change)
    }

    fn change_tokens<T>(&self, change: impl FnOnce(&mut TokensFile) -> T) -> Result<T, ClientError> {
        change_toml(&self.dirs.state, &self.dirs.tokens(), change)
    }
}

/// Determines which cluster a saved token may be sent to, by comparing the profile's trust settings with the current
/// settings.
fn issuer(saved: &Trust, current: &Trust, cluster_id: Option<String>) -> Issuer {
    match (saved.is_secure(), cluster_id) {
        (true, _) if saved.agrees_with(current) => Issuer::Current,
        (true, _) => Issuer::OtherCa,
        (false, Some(id)) => Issuer::Cluster(id),
        // Old profiles have no cluster id to check against.
        (false, None) => Issuer::Current,
    }
}

fn change_toml<F: Default + Serialize + DeserializeOwned, T>(
    directory: &Path,
    path: &Path,
    change: impl FnOnce(&mut F) -> T,
) -> Result<T, ClientError> {
    private_file::while_locked(directory, || {
        let mut file: F = read_toml(path)?;
        let changed = change(&mut file);
        let text =
            toml::to_string(&file).map_err(|error| ClientError::usage(format!("{}: {error}", path.display())))?;
        private_file::replace(path, &text)?;
        Ok(changed)
    })
}

fn read_toml<F: Default + DeserializeOwned>(path: &Path) -> Result<F, ClientError> {
    let Some(text) = private_file::read(path)? else { return Ok(F::default()) };
    // Discard the parser's error, since it may quote a line that contains a token.
    toml::from_str(&text)
        .map_err(|_| ClientError::local_file(format!("{} is damaged; correct or delete it", path.display())))
}

fn read_token_file(path: &Path) -> Result<Secret, ClientError> {
    // The path may be a pipe, so that the shell can pass in the output of a password manager.
    let file = std::fs::File::open(path).map_err(|error| ClientError::io(path, error))?;
    let bytes = read_at_most(file, path, MAX_TOKEN_FILE_BYTES)?;
    match std::str::from_utf8(&bytes).map(str::trim) {
        Ok(token) if !token.is_empty() => Ok(Secret::new(token)),
        _ => Err(ClientError::local_file(format!("{} contains no token", path.display()))),
    }
}

fn no_profile(name: &str, saved: &ProfilesFile) -> ClientError {
    let known: Vec<_> = saved.profiles.keys().cloned().collect();
    let saved = if known.is_empty() { String::new() } else { format!(" (saved: {})", known.join(", ")) };
    ClientError::usage(format!("no profile {name:?}{saved}; `--profile {name} connect ADDRESS` creates it"))
}

fn split_list(list: &str) -> Vec<String> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty()).map(Into::into).collect()
}

fn check_name(name: &str) -> Result<(), ClientError> {
    let is_valid = !name.is_empty()
        && name.len() <= 40
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
    if is_valid {
        return Ok(());
    }
    Err(ClientError::usage(format!(
        "a profile cannot be called {name:?}; use at most 40 letters, digits, '-', '_' and '.'"
    )))
}

#[cfg(test)]
mod tests;
