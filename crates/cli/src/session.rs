//! A run of a program: the server, the account, and the form of the output.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use lectern_client::receipt;
use lectern_client::{
    Answered, Client, ClientOptions, ClusterAddress, Dirs, Identity, Kind, Known, ListedSecret, Made, Overrides,
    Profiles, RetryJournal, SavedToken, Trust,
};
use lectern_proto::v1;
use lectern_rpc::Call;
use serde_json::Value;

use crate::args::GlobalArgs;
use crate::{Error, Result, dates, format, guest, output, text, zone};

/// The connection, the person's profile, and the way of printing.
pub struct Session {
    client: Client,
    profiles: Profiles,
    identity: Identity,
    as_json: bool,
    run: Mutex<Run>,
}

/// Notes on the current run.
#[derive(Default)]
struct Run {
    /// The start of an earlier attempt that this run continued, Unix milliseconds.
    continued_from_ms: Option<i64>,
    /// The ids of uploads, each with a digest of the uploaded files.
    uploads: Vec<(String, blake3::Hash)>,
}

/// A server that answered and was saved.
pub struct Connected {
    /// Its status.
    pub status: v1::GetStatusResponse,
    /// The addresses of its nodes.
    pub endpoints: Vec<String>,
    /// The way to recognise the cluster.
    pub trust: Trust,
    /// The number of its receipt keys that were saved. A cluster that cannot tell them now does so with the first receipt.
    pub receipt_keys: usize,
}

/// The addresses at the start of a run, and those at its end.
pub struct Whereabouts {
    client: Client,
    profiles: Profiles,
    profile: String,
    began_at: Vec<String>,
}

impl Whereabouts {
    /// Saves the addresses for the next start, at the end of the run.
    pub fn keep(self) {
        // Otherwise, the next run starts with the same addresses as this one.
        let _ = self.profiles.follow(&self.profile, &self.began_at, &self.client.next_endpoints());
    }
}

/// The longest wait for a server on this machine, if no address is saved.
const UNNAMED_PATIENCE: Duration = Duration::from_secs(1);
/// The longest wait for the receipt keys while connecting. They can also come later.
const KEYS_PATIENCE: Duration = Duration::from_secs(3);

impl Session {
    /// Opens a session from the options, the environment and the saved profile. The first call connects.
    pub fn open(global: &GlobalArgs) -> Result<Self> {
        let profiles = Profiles::new(Dirs::from_env()?);
        let overrides = Overrides {
            profile: global.profile.clone(),
            endpoints: global.endpoints.clone(),
            token_file: global.token_file.clone(),
            ca: global.ca.clone(),
            certificate: global.certificate.clone(),
            operator_key: global.operator_key.clone(),
            saves_profile: global.saves_profile,
        };
        let identity = profiles.resolve(&overrides)?;
        zone::set(&identity.time_zone);
        let mut options = identity.options();
        options.user_agent = concat!("lectern-cli/", env!("CARGO_PKG_VERSION")).into();
        options.gate_pass = guest::pass();
        if let Some(timeout) = global.timeout {
            give_up_after(&mut options, timeout);
        }
        if options.endpoints.is_empty() {
            // A node on this machine listens there. `connect` and `completions` need none.
            options.endpoints.push(format!("127.0.0.1:{}", lectern_client::DEFAULT_PORT));
            options.first_contact_deadline = options.first_contact_deadline.min(UNNAMED_PATIENCE);
        }
        Ok(Self::new(Client::connect(options)?, profiles, identity, global.json))
    }

    fn new(client: Client, profiles: Profiles, identity: Identity, as_json: bool) -> Self {
        Self { client, profiles, identity, as_json, run: Mutex::default() }
    }

    /// Makes a call. If the answer to a change is lost, the same command continues the change when it is run again.
    pub async fn call<Q: Call>(&self, request: Q) -> Result<Q::Response> {
        if Q::KIND != Kind::Keyed {
            return self.client.call(request).await.map_err(|error| self.explained(error));
        }
        let identity = self.run().identity_of(&request);
        self.answered(self.retries().change(&self.client, &identity, request).await)
    }

    /// Makes a change whose request depends on the state of the server. If the command runs again after a lost answer,
    /// the first attempt is continued, and `prepare` does not run. `same` is the same request each time.
    pub async fn call_once<Q: Call>(&self, same: &Q, prepare: impl AsyncFnOnce() -> Result<Q>) -> Result<Q::Response> {
        let identity = self.run().identity_of(same);
        self.answered(self.retries().change_once(&self.client, &identity, prepare).await)
    }

    /// Makes a secret that is shown once. If the command runs again after a lost answer, the lost secret is revoked.
    /// `list` lists the secrets that the request could have made.
    pub async fn make_secret<Q: Call>(
        &self,
        request: Q,
        list: impl AsyncFnOnce() -> Result<Vec<ListedSecret>>,
        revoke: impl AsyncFn(&str) -> Result<()>,
    ) -> Result<Made<Q::Response>> {
        let identity = self.run().identity_of(&request);
        let made = self.retries().make_secret(&self.client, &identity, request, list, revoke).await;
        made.map_err(|error| self.explained(error))
    }

    /// Notes what an upload contains. Its id differs each time a command is run.
    pub(crate) fn note_upload(&self, id: &str, files: &[v1::FileDeclaration]) {
        let mut hasher = blake3::Hasher::new();
        for file in files {
            hasher.update(&(file.name.len() as u64).to_le_bytes());
            hasher.update(file.name.as_bytes());
            hasher.update(&file.digest);
        }
        self.run().uploads.push((id.to_owned(), hasher.finalize()));
    }

    /// Prints a result: JSON for scripts, text for people.
    pub fn show(&self, mut value: Value, human: impl FnOnce() -> String) -> Result<()> {
        if let (Some(from_ms), Some(fields)) = (self.run().continued_from_ms, value.as_object_mut()) {
            fields.insert("continued_from".into(), format::rfc3339(from_ms).into());
        }
        output::show(self.as_json, value, human);
        Ok(())
    }

    fn run(&self) -> MutexGuard<'_, Run> {
        self.run.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Opens the journal of this person's changes. An operator without an account is named by the addresses.
    fn retries(&self) -> RetryJournal {
        let owner = Some(self.owner()).filter(|owner| !owner.is_empty());
        let owner = owner.unwrap_or_else(|| self.identity.endpoints.join(","));
        RetryJournal::new(self.profiles.dirs(), &owner)
    }

    fn answered<R>(&self, answer: Result<Answered<R>>) -> Result<R> {
        let answered = answer.map_err(|error| self.explained(error))?;
        if let Some(from_ms) = answered.continued_from_ms {
            self.run().continued_from_ms = Some(from_ms);
            if !self.as_json {
                let from = text::time(from_ms);
                output::note(&format!(
                    "This continued your attempt from {from}, which had no answer. To do the same once more, run the \
                     command again."
                ));
            }
        }
        Ok(answered.response)
    }

    fn explained(&self, error: Error) -> Error {
        match error {
            Error::NotSignedIn { .. } if !self.client.has_token() => self.nobody(),
            other if self.identity.endpoints.is_empty() => without_an_address(other),
            other => other,
        }
    }

    /// Returns the client.
    pub fn client(&self) -> &Client {
        &self.client
    }

    /// Notes the current addresses, to save them at the end of the run.
    pub fn whereabouts(&self) -> Whereabouts {
        Whereabouts {
            client: self.client.clone(),
            profiles: self.profiles.clone(),
            profile: self.identity.profile.clone(),
            began_at: self.identity.endpoints.clone(),
        }
    }

    /// Returns the saved connections and sign-ins.
    pub fn profiles(&self) -> &Profiles {
        &self.profiles
    }

    /// Returns the account and the server.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Tells whether the output is JSON.
    pub fn is_json(&self) -> bool {
        self.as_json
    }

    /// Returns the name of this machine, for drafts and tokens.
    pub fn device_label(&self) -> String {
        let name = std::fs::read_to_string("/etc/hostname").ok().map(|name| name.trim().to_owned());
        let name = name.filter(|name| !name.is_empty()).or_else(|| std::env::var("HOSTNAME").ok());
        name.unwrap_or_else(|| "terminal".into())
    }

    /// Saves a sign-in and its server for the next start.
    pub async fn keep(&self, response: &v1::SignInResponse) -> Result<()> {
        let profile = &self.identity.profile;
        let user = response.user.clone().unwrap_or_default();
        zone::set(&user.time_zone);
        let token = SavedToken {
            token: lectern_client::Secret::new(response.token.clone()),
            token_id: response.token_id.clone(),
            username: user.username,
            expires_at_ms: response.expires_at_ms,
            time_zone: user.time_zone,
        };
        self.profiles.save_token(profile, token)?;
        // Without the id of the cluster, work on this machine belongs to the token instead of the account.
        let status = self.client.status().await.unwrap_or_default();
        self.profiles.adopt(profile, &self.known(), &status, &self.client.addresses())
    }

    /// Uses the time zone of the account that is signed in, now and at the next start.
    pub fn met(&self, user: &v1::User) {
        zone::set(&user.time_zone);
        if !self.identity.token_is_given {
            // Otherwise, the next start asks for it again.
            let _ = self.profiles.remember_time_zone(&self.identity.profile, &user.time_zone);
        }
    }

    /// Returns how the server that is called now is recognised.
    fn known(&self) -> Known {
        let (own, trust) = (&self.identity.known, self.client.trust());
        if own.trust == trust { own.clone() } else { Known { trust, ca: self.identity.given.ca.clone() } }
    }

    /// Checks that a server answers at an address, and saves it under the profile's name. The client of this session stays
    /// connected to the server that it was opened with.
    pub async fn connect(&self, address: &ClusterAddress) -> Result<Connected> {
        let known = self.identity.known_at(address);
        address.check_reachable_safely(&known.trust)?;
        let mut options = ClientOptions::new([address.endpoint()]);
        options.trust = known.trust.clone();
        options.certificate.clone_from(&self.identity.certificate);
        let client = Client::connect(options)?;
        let status = client.status().await?;
        let saved = self.profiles.connect(&self.identity.profile, address, &known, &status, &client.addresses())?;
        let asked = receipt::pin_keys(&client, &self.profiles, &self.identity.profile);
        let answer = tokio::time::timeout(KEYS_PATIENCE, asked).await;
        let receipt_keys = answer.ok().and_then(std::result::Result::ok).map_or(0, |answer| answer.keys.len());
        Ok(Connected { status, endpoints: saved.endpoints, trust: known.trust, receipt_keys })
    }

    /// Describes the server, so that people see where they sign in: its address, and the id of its cluster if it says one.
    pub async fn server(&self) -> String {
        let address = self.client.addresses().into_iter().next().unwrap_or_default();
        match self.client.status().await {
            Ok(status) if !status.cluster_id.is_empty() => format!("{address} (cluster {})", status.cluster_id),
            _ => address,
        }
    }

    /// Names the person who is signed in, as the owner of work on this machine ([`Profiles::owner`]).
    pub fn owner(&self) -> String {
        self.owner_of(self.identity.username.as_deref().unwrap_or_default())
    }

    /// Names a person who signed in after the session was opened; for an empty name, the holder of the token.
    pub fn owner_of(&self, username: &str) -> String {
        self.profiles.owner(&self.identity.profile, self.account(username), self.client.token().as_ref())
    }

    /// Names the same person in the current cluster, and in each that it was restored from ([`Profiles::owners`]).
    pub fn owners_of(&self, username: &str) -> Vec<String> {
        self.profiles.owners(&self.identity.profile, self.account(username), self.client.token().as_ref())
    }

    /// Returns the username under which work is kept. If a token was given, work is kept for the token instead: the
    /// profile can be for another cluster.
    fn account<'a>(&self, username: &'a str) -> &'a str {
        let is_given = self.identity.token_is_given && self.client.token() == self.identity.token;
        if is_given { "" } else { username }
    }

    /// Refuses at once if nobody is signed in.
    pub fn require_token(&self) -> Result<()> {
        if self.client.has_token() {
            return Ok(());
        }
        Err(self.nobody())
    }

    /// Makes the error if nobody is signed in. If the profile does not exist, that is the reason.
    fn nobody(&self) -> Error {
        if self.identity.profile_is_known {
            Error::NotSignedIn { message: "you are not signed in".into() }
        } else {
            self.profiles.no_such_profile(&self.identity.profile)
        }
    }
}

impl Run {
    /// Returns what is the same each time a command is run: its request, with the content of each upload instead of its id,
    /// and the typed text of each relative date instead of its time.
    fn identity_of<Q: Call>(&self, request: &Q) -> Vec<u8> {
        let mut bytes = request.encode_to_vec();
        for (id, content) in &self.uploads {
            replace(&mut bytes, id.as_bytes(), content);
        }
        for (ms, typed) in &*dates::relative_dates() {
            let mut time = Vec::new();
            prost::encoding::encode_varint(ms.cast_unsigned(), &mut time);
            replace(&mut bytes, &time, typed);
        }
        bytes
    }
}

/// Writes a digest over each occurrence of `part`.
fn replace(bytes: &mut [u8], part: &[u8], digest: &blake3::Hash) {
    let mut place = 0;
    while !part.is_empty() && place + part.len() <= bytes.len() {
        let window = &mut bytes[place..place + part.len()];
        if window == part {
            window.iter_mut().zip(digest.as_bytes()).for_each(|(byte, new)| *byte = *new);
            place += part.len();
        } else {
            place += 1;
        }
    }
}

/// Lets calls, uploads and downloads give up after this time without an answer.
fn give_up_after(options: &mut ClientOptions, timeout: Duration) {
    options.call_deadline = timeout;
    options.first_contact_deadline = timeout;
    options.transfer_patience = timeout;
}

/// Tells somebody who has no address yet how to get one. Until then the programs ask this machine.
fn without_an_address(error: Error) -> Error {
    match error {
        Error::Unreachable { reason, advice: None, .. } if reason == lectern_client::UNREACHABLE => {
            let message = "no address is saved, and no server runs on this machine".into();
            let advice = Some("run `connect ADDRESS` first, with the address that you were given".into());
            Error::Unreachable { reason, message, advice }
        }
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;

    use super::*;

    #[test]
    fn a_timeout_ends_calls_and_transfers() {
        let (mut options, timeout) = (ClientOptions::new(["127.0.0.1:1"]), Duration::from_secs(3));
        give_up_after(&mut options, timeout);
        let ClientOptions { call_deadline, first_contact_deadline, transfer_patience, .. } = options;
        assert_eq!([call_deadline, first_contact_deadline, transfer_patience], [timeout; 3]);
    }

    #[test]
    fn a_user_who_has_no_address_is_told_to_connect_and_a_busy_server_is_not_taken_for_a_missing_one() {
        let unreachable = |reason: &str| {
            let error = Error::Unreachable { reason: reason.into(), message: "no answer".into(), advice: None };
            match without_an_address(error) {
                Error::Unreachable { message, advice, .. } => (message, advice.unwrap_or_default()),
                other => panic!("{other}"),
            }
        };
        let (message, advice) = unreachable(lectern_client::UNREACHABLE);
        assert!(message.starts_with("no address is saved") && advice.contains("connect ADDRESS"), "{message} {advice}");
        assert_eq!(unreachable(lectern_client::TUTOR_AWAY), ("no answer".into(), String::new()));
    }

    #[test]
    fn a_command_is_the_same_if_it_uploads_the_same_again() {
        let command = |upload_id: &str, content: &str| {
            let run = Run { uploads: vec![(upload_id.into(), blake3::hash(content.as_bytes()))], ..Run::default() };
            let upload_id = upload_id.into();
            run.identity_of(&v1::CreateMaterialRequest { slug: "notes".into(), upload_id, ..Default::default() })
        };
        let (first, second) = ("01K00000000000000000000001", "01K00000000000000000000002");
        assert_eq!(command(first, "notes"), command(second, "notes"));
        assert_ne!(command(first, "notes"), command(second, "other notes"));
    }

    #[test]
    fn a_command_with_a_relative_date_is_the_same_when_it_is_run_later() {
        let command = |until: &str, now_ms: i64| {
            let expires_at_ms = dates::parse(until, &TimeZone::UTC, now_ms).unwrap();
            Run::default().identity_of(&v1::CreateJoinCodeRequest { expires_at_ms, ..Default::default() })
        };
        let (now_ms, later_ms) = (1_798_106_400_000, 1_798_106_500_000);
        assert_eq!(command("+14d", now_ms), command("+14d", later_ms));
        assert_ne!(command("+14d", now_ms), command("+15d", now_ms));
    }

    #[tokio::test]
    async fn what_is_kept_with_a_given_token_is_no_accounts_in_the_cluster_that_the_profile_knows() {
        let dir = tempfile::tempdir().unwrap();
        let profiles = Profiles::new(Dirs { config: dir.path().join("config"), state: dir.path().join("state") });
        profiles.connect("default", &"127.0.0.1:1".parse().unwrap(), &Known::default(), "A", &[]).unwrap();
        let token_file = dir.path().join("token");
        std::fs::write(&token_file, "lct_b").unwrap();
        let endpoints = vec!["127.0.0.1:2".into()];
        let overrides = Overrides { endpoints, token_file: Some(token_file), ..Overrides::default() };
        let identity = profiles.resolve(&overrides).unwrap();
        let client = Client::connect(identity.options()).unwrap();
        let session = Session::new(client, profiles, identity, false);
        let by_token = session.owner();
        assert!(by_token.starts_with("token "), "{by_token}");
        // The server said whose token it is.
        assert_eq!((session.owner_of("zoe"), session.owners_of("zoe")), (by_token.clone(), vec![by_token]));
        session.client().set_token(Some(lectern_client::Secret::new("lct_a")));
        assert_eq!(session.owner_of("zoe"), "zoe in A", "she signed in");
    }
}
