//! The context that subcommands run in: the server connection, the signed-in account and the output format.

use std::any::Any;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use lectern_client::{
    AnyResponse, Client, ClientOptions, ClusterAddress, ClusterTrust, CreatedSecret, Dirs, EncodedCall, Identity, Kind,
    ListedSecret, Overrides, Profiles, Reason, RetryJournal, SavedToken, Trust, WriteOutcome, receipt,
};
use lectern_proto::v1;
use lectern_rpc::Call;
use serde_json::Value;

use crate::session::args::GlobalArgs;
use crate::session::review::Reviewer;
use crate::session::screen_link::{Observer, RetryMemory, ScreenLink};
use crate::session::{Error, Result, guest, output};
use crate::text::{self as text, dates, format, zone};

/// One run of a program. Holds the client, the user's profile and the output format. Subcommands use it to call the
/// server and print results.
pub struct Session {
    client: Client,
    profiles: Profiles,
    identity: Identity,
    as_json: bool,
    /// The value of `--timeout`.
    timeout: Option<Duration>,
    run_state: Mutex<RunState>,
    /// Set while this session runs an operation for a screen.
    screen: Option<ScreenLink>,
    reviewer: Option<Reviewer>,
    stand_in: Option<Arc<dyn Any + Send + Sync>>,
}

/// State collected during the current run, for resuming commands whose response was lost.
#[derive(Default)]
struct RunState {
    /// If this run resumed an earlier attempt at a write, the time when that attempt started, in Unix milliseconds.
    continued_from_ms: Option<i64>,
    /// The id of each upload in this run, with a digest of its files.
    uploads: Vec<(String, blake3::Hash)>,
}

/// Describes the server that `Session::connect` reached and saved in the profile.
pub struct Connected {
    /// The status that the server reported.
    pub status: v1::GetStatusResponse,
    /// The addresses of the cluster's nodes.
    pub endpoints: Vec<String>,
    /// How the cluster's identity is verified.
    pub trust: Trust,
    /// The number of receipt keys that were saved. If the cluster can't provide its keys now, they are fetched later,
    /// together with the first receipt.
    pub receipt_keys: usize,
}

/// Remembers the node addresses at the start of a run. If the addresses change during the run, the profile can be
/// updated when the run ends.
pub struct EndpointTracker {
    client: Client,
    profiles: Profiles,
    profile: String,
    initial_endpoints: Vec<String>,
}

impl EndpointTracker {
    /// Saves the client's current addresses in the profile for the next run. Call this at the end of the run.
    pub fn save(self) {
        // Ignore errors. The next run then starts with the same addresses as this one.
        let _ = self.profiles.update_endpoints(&self.profile, &self.initial_endpoints, &self.client.next_endpoints());
    }
}

/// How long to wait for a server on localhost when no address is saved.
const LOCALHOST_TIMEOUT: Duration = Duration::from_secs(1);
/// How long `connect` waits for the receipt keys. After a timeout, the keys can still be fetched later.
const RECEIPT_KEYS_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause between two requests for the status.
const STATUS_RETRY_PAUSE: Duration = Duration::from_millis(250);

impl Session {
    /// Opens a session from the command-line options, the environment and the saved profile. The session doesn't
    /// connect to the server until the first call.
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
        options.refuses_older_server = !global.accepts_older_server;
        options.gate_pass = guest::pass();
        if let Some(timeout) = global.timeout {
            set_timeouts(&mut options, timeout);
        }
        if options.endpoints.is_empty() {
            // Fall back to a node on this machine instead of failing. The `connect` and `completions` subcommands must
            // work without a saved address.
            options.endpoints.push(format!("127.0.0.1:{}", lectern_client::DEFAULT_PORT));
            options.first_contact_deadline = options.first_contact_deadline.min(LOCALHOST_TIMEOUT);
        }
        Ok(Self { timeout: global.timeout, ..Self::new(Client::connect(options)?, profiles, identity, global.json) })
    }

    /// Creates a session around an existing client.
    pub fn new(client: Client, profiles: Profiles, identity: Identity, as_json: bool) -> Self {
        let run_state = Mutex::default();
        Self {
            client,
            profiles,
            identity,
            as_json,
            timeout: None,
            run_state,
            screen: None,
            reviewer: None,
            stand_in: None,
        }
    }

    /// Offers the request of every [call](Self::call) to `reviewer` first, also in the sessions of screens.
    #[must_use]
    pub fn with_reviewer(self, reviewer: Reviewer) -> Self {
        Self { reviewer: Some(reviewer), ..self }
    }

    /// Replaces a service outside the cluster, such as Moodle, in a simulator that has no network.
    #[must_use]
    pub fn with_stand_in(self, service: impl Any + Send + Sync) -> Self {
        Self { stand_in: Some(Arc::new(service)), ..self }
    }

    /// Returns the [stand-in](Self::with_stand_in), if it is a `T`.
    pub fn stand_in<T: Any>(&self) -> Option<&T> {
        self.stand_in.as_ref()?.downcast_ref()
    }

    /// Returns a session for one try of an operation that a screen started. It shows no prompts or progress bars, and
    /// resumes lost writes from `memory` instead of the journal on disk.
    #[must_use]
    pub fn for_screen(&self, observer: Arc<dyn Observer>, memory: RetryMemory) -> Self {
        let copy = Self::new(self.client.clone(), self.profiles.clone(), self.identity.clone(), false);
        let screen = Some(ScreenLink::new(observer, memory));
        Self { timeout: self.timeout, screen, reviewer: self.reviewer, stand_in: self.stand_in.clone(), ..copy }
    }

    /// Returns the screen that started this operation, or `None` in a subcommand.
    pub fn screen(&self) -> Option<&Arc<dyn Observer>> {
        self.screen.as_ref().map(|screen| &screen.observer)
    }

    /// Runs a step of a change, such as an upload or a question to the user. If a screen tries the change again, the
    /// step's first result is used, so that the same requests follow.
    pub async fn once<T: Clone + Send + 'static>(
        &self,
        name: impl AsRef<[u8]>,
        step: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let Some(ScreenLink { memory, .. }) = &self.screen else { return step.await };
        if let Some(result) = memory.recall(name.as_ref()) {
            return Ok(result);
        }
        let result = step.await?;
        memory.remember(name.as_ref(), result.clone());
        Ok(result)
    }

    /// Fetches the cluster status. With `--timeout`, keeps trying for that long.
    pub async fn status(&self) -> Result<v1::GetStatusResponse> {
        status_with_retries(&self.client, self.timeout).await
    }

    /// Calls the server. If the response to a write is lost, running the same command again resumes that write instead
    /// of repeating it.
    pub async fn call<Q: Call>(&self, request: Q) -> Result<Q::Response> {
        Ok(self.call_reviewed(&request, &EncodedCall::new(&request)).await?.into_message::<Q>())
    }

    async fn call_reviewed(&self, request: &(dyn Any + Sync), call: &EncodedCall) -> Result<AnyResponse> {
        match self.reviewer.and_then(|reviewer| reviewer(request, self)) {
            Some(review) => review.await,
            None => self.call_unreviewed(call).await,
        }
    }

    /// Like [`Self::call`], but skips the [`Reviewer`]. The reviewer itself sends requests this way.
    pub async fn call_unreviewed(&self, call: &EncodedCall) -> Result<AnyResponse> {
        if call.method.kind != Kind::Keyed {
            return self.client.call_encoded(None, call).await.map_err(|error| self.explain_error(error));
        }
        if let Some(screen) = &self.screen {
            let key = screen.key_for(call.method.path, &call.request);
            return self.client.call_encoded(Some(&key), call).await;
        }

        let fingerprint = self.run_state().fingerprint_encoded(call.request.to_vec());
        self.finish_write(self.retry_journal().change_encoded(&self.client, &fingerprint, call).await)
    }

    /// Performs a write. `prepare` builds the request from the server's current state.
    ///
    /// `stable_request` identifies the command and must be the same on every run. If the command runs again after a
    /// lost response, the first attempt is resumed and `prepare` isn't called.
    pub async fn call_once<Q: Call>(
        &self,
        stable_request: &Q,
        prepare: impl AsyncFnOnce() -> Result<Q>,
    ) -> Result<Q::Response> {
        if self.screen.is_some() {
            let name = [Q::PATH.as_bytes(), &stable_request.encode_to_vec()].concat();
            return self.call(self.once(name, prepare()).await?).await;
        }
        let fingerprint = self.run_state().fingerprint(stable_request);
        self.finish_write(self.retry_journal().change_once(&self.client, &fingerprint, prepare).await)
    }

    /// Creates a secret that is only shown once. If the command runs again after a lost response, the secret in that
    /// response is revoked. `list` must return the existing secrets that the request could have created.
    pub async fn make_secret<Q: Call>(
        &self,
        request: Q,
        list: impl AsyncFnOnce() -> Result<Vec<ListedSecret>>,
        revoke: impl AsyncFn(&str) -> Result<()>,
    ) -> Result<CreatedSecret<Q::Response>> {
        let fingerprint = self.run_state().fingerprint(&request);
        let made = self.retry_journal().create_secret(&self.client, &fingerprint, request, list, revoke).await;
        made.map_err(|error| self.explain_error(error))
    }

    /// Records a digest of an upload's files. The upload id differs on every run, so the digest is needed to recognise
    /// a repeated command.
    pub fn record_upload(&self, id: &str, files: &[v1::FileDeclaration]) {
        let mut hasher = blake3::Hasher::new();
        for file in files {
            hasher.update(&(file.name.len() as u64).to_le_bytes());
            hasher.update(file.name.as_bytes());
            hasher.update(&file.digest);
        }
        self.run_state().uploads.push((id.to_owned(), hasher.finalize()));
    }

    /// Prints a result: `value` with `--json`, and otherwise the text that `human` returns. A screen's session prints
    /// nothing.
    pub fn show(&self, mut value: Value, human: impl FnOnce() -> String) -> Result<()> {
        if let (Some(from_ms), Some(fields)) = (self.run_state().continued_from_ms, value.as_object_mut()) {
            fields.insert("continued_from".into(), format::rfc3339(from_ms).into());
        }
        if self.screen.is_none() {
            output::show(self.as_json, value, human);
        }
        Ok(())
    }

    /// Prints a note on standard error, unless a screen started the operation.
    pub fn note(&self, note: &str) {
        if self.screen.is_none() {
            output::note(note);
        }
    }

    fn run_state(&self) -> MutexGuard<'_, RunState> {
        self.run_state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Opens the user's retry journal. An operator has no account, so their journal is identified by the server
    /// addresses.
    fn retry_journal(&self) -> RetryJournal {
        let owner = Some(self.owner()).filter(|owner| !owner.is_empty());
        let owner = owner.unwrap_or_else(|| self.identity.endpoints.join(","));
        RetryJournal::new(self.profiles.dirs(), &owner)
    }

    /// Unwraps the response to a write, and tells the user if the write resumed an earlier attempt.
    fn finish_write<R>(&self, answer: Result<WriteOutcome<R>>) -> Result<R> {
        let answered = answer.map_err(|error| self.explain_error(error))?;
        if let Some(from_ms) = answered.continued_from_ms {
            self.run_state().continued_from_ms = Some(from_ms);
            if !self.as_json {
                let from = text::time(from_ms);
                output::note(&format!(
                    "This continued your attempt from {from}, which had no answer. To repeat it, run the \
                     command again."
                ));
            }
        }
        Ok(answered.response)
    }

    /// Replaces an error with a more specific one if the user has no token or no saved server address.
    fn explain_error(&self, error: Error) -> Error {
        match error {
            // A screen may have connected or signed in since the profile was read.
            other if self.screen.is_some() => other,
            Error::NotSignedIn(_) if !self.client.has_token() => self.not_signed_in_error(),
            other if self.identity.endpoints.is_empty() => explain_missing_address(other),
            other => other,
        }
    }

    /// Returns the client.
    pub fn client(&self) -> &Client {
        &self.client
    }

    /// Returns a tracker that can save the cluster's addresses at the end of the run.
    pub fn endpoint_tracker(&self) -> EndpointTracker {
        EndpointTracker {
            client: self.client.clone(),
            profiles: self.profiles.clone(),
            profile: self.identity.profile.clone(),
            initial_endpoints: self.identity.endpoints.clone(),
        }
    }

    /// Returns the store of saved connections and tokens.
    pub fn profiles(&self) -> &Profiles {
        &self.profiles
    }

    /// Returns the account and server settings that this session was opened with.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Returns true if the output format is JSON.
    pub fn is_json(&self) -> bool {
        self.as_json
    }

    /// Returns this machine's host name, which is used to label drafts and tokens.
    pub fn device_label(&self) -> String {
        lectern_base::platform::desktop::host_name().unwrap_or("terminal").into()
    }

    /// Saves the token from a sign-in and the server's details, so that later runs can use them.
    pub async fn save_sign_in(&self, response: &v1::SignInResponse) -> Result<()> {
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
        // Fetch the cluster id. Without the id, locally saved work would be tied to the token instead of the account.
        let status = self.status().await.unwrap_or_default();
        self.profiles.record_sign_in(profile, &self.trust_settings(), &status, &self.client.addresses())
    }

    /// Switches to the signed-in user's time zone. Also saves the time zone for later runs, unless the token was passed
    /// explicitly.
    pub fn use_time_zone_of(&self, user: &v1::User) {
        zone::set(&user.time_zone);
        if !self.identity.token_is_explicit {
            // Ignore errors. The next run then fetches the time zone again.
            let _ = self.profiles.remember_time_zone(&self.identity.profile, &user.time_zone);
        }
    }

    /// Returns the trust settings that the client currently uses to verify the server.
    fn trust_settings(&self) -> ClusterTrust {
        let (own, trust) = (&self.identity.cluster_trust, self.client.trust());
        if own.trust == trust {
            own.clone()
        } else {
            ClusterTrust { trust, ca: self.identity.explicit_trust.ca.clone() }
        }
    }

    /// Checks that a server responds at `address`, and saves the address in the current profile. This session's own
    /// client stays connected to its original server.
    pub async fn connect(&self, address: &ClusterAddress) -> Result<Connected> {
        let known = self.identity.trust_for(address);
        address.check_secure_transport(&known.trust)?;
        let mut options = ClientOptions::new(address.endpoints());
        options.trust = known.trust.clone();
        options.certificate.clone_from(&self.identity.certificate);
        if let Some(timeout) = self.timeout.filter(|_| address.others.is_empty()) {
            // There is no other node to try, so one slow attempt may use all the time.
            options.connect_timeout = options.connect_timeout.max(timeout);
            options.attempt_timeout = options.attempt_timeout.max(timeout);
        }
        let client = Client::connect(options)?;
        let status = status_with_retries(&client, self.timeout).await?;
        let saved = self.profiles.connect(&self.identity.profile, address, &known, &status, &client.addresses())?;
        let fetch_keys = receipt::pin_keys(&client, &self.profiles, &self.identity.profile);
        let answer = tokio::time::timeout(RECEIPT_KEYS_TIMEOUT, fetch_keys).await;
        let receipt_keys = answer.ok().and_then(std::result::Result::ok).map_or(0, |answer| answer.keys.len());
        Ok(Connected { status, endpoints: saved.endpoints, trust: known.trust, receipt_keys })
    }

    /// Describes the server so that users can see where they are signing in. The description has the server's address
    /// and, if the server reports it, the cluster id.
    pub async fn describe_server(&self) -> String {
        let address = self.client.addresses().into_iter().next().unwrap_or_default();
        match self.client.status().await {
            Ok(status) if !status.cluster_id.is_empty() => format!("{address} (cluster {})", status.cluster_id),
            _ => address,
        }
    }

    /// Returns the owner key under which the signed-in user's local work is stored (see [`Profiles::owner`]).
    pub fn owner(&self) -> String {
        self.owner_of(self.identity.username.as_deref().unwrap_or_default())
    }

    /// Returns the owner key for `username`. That user may have signed in after the session was opened. If `username`
    /// is empty, the key is derived from the token.
    pub fn owner_of(&self, username: &str) -> String {
        self.profiles.owner(&self.identity.profile, self.owner_username(username), self.client.token().as_ref())
    }

    /// Returns the user's owner keys: one for the current cluster, and one for each cluster that the current one was
    /// restored from (see [`Profiles::owners`]).
    pub fn owners_of(&self, username: &str) -> Vec<String> {
        self.profiles.owners(&self.identity.profile, self.owner_username(username), self.client.token().as_ref())
    }

    /// Returns the username under which local work is stored. Returns an empty string if the token was passed
    /// explicitly, because that token and the profile may belong to different clusters. Work is then stored under the
    /// token.
    fn owner_username<'a>(&self, username: &'a str) -> &'a str {
        let is_explicit_token = self.identity.token_is_explicit && self.client.token() == self.identity.token;
        if is_explicit_token { "" } else { username }
    }

    /// Fails if the user isn't signed in. This check doesn't call the server.
    pub fn require_token(&self) -> Result<()> {
        if self.client.has_token() {
            return Ok(());
        }
        Err(self.not_signed_in_error())
    }

    /// Returns the "not signed in" error, or a more specific error if the profile doesn't exist.
    fn not_signed_in_error(&self) -> Error {
        if self.identity.profile_is_known {
            Error::NotSignedIn("you are not signed in".into())
        } else {
            self.profiles.no_such_profile(&self.identity.profile)
        }
    }
}

impl RunState {
    /// Returns bytes that identify a request across runs of the same command.
    ///
    /// Upload ids and relative dates differ on every run. In the encoded request, each upload id is therefore replaced
    /// by a digest of the uploaded files, and each relative date by a digest of the typed text.
    fn fingerprint<Q: Call>(&self, request: &Q) -> Vec<u8> {
        self.fingerprint_encoded(request.encode_to_vec())
    }

    fn fingerprint_encoded(&self, mut bytes: Vec<u8>) -> Vec<u8> {
        for (id, content) in &self.uploads {
            overwrite_with_digest(&mut bytes, id.as_bytes(), content);
        }
        for (ms, typed) in &*dates::relative_dates() {
            let mut time = Vec::new();
            prost::encoding::encode_varint(ms.cast_unsigned(), &mut time);
            overwrite_with_digest(&mut bytes, &time, typed);
        }
        bytes
    }
}

/// Overwrites each occurrence of `pattern` in `bytes` with the leading bytes of `digest`.
fn overwrite_with_digest(bytes: &mut [u8], pattern: &[u8], digest: &blake3::Hash) {
    let mut offset = 0;
    while !pattern.is_empty() && offset + pattern.len() <= bytes.len() {
        let window = &mut bytes[offset..offset + pattern.len()];
        if window == pattern {
            window.iter_mut().zip(digest.as_bytes()).for_each(|(byte, new)| *byte = *new);
            offset += pattern.len();
        } else {
            offset += 1;
        }
    }
}

/// Sets how long calls, uploads and downloads wait for a response.
fn set_timeouts(options: &mut ClientOptions, timeout: Duration) {
    options.call_deadline = timeout;
    options.first_contact_deadline = timeout;
    options.transfer_timeout = timeout;
}

/// Asks for the status until a node answers or `timeout` ends. Without a timeout, asks each node once.
async fn status_with_retries(client: &Client, timeout: Option<Duration>) -> Result<v1::GetStatusResponse> {
    let Some(timeout) = timeout else { return client.status().await };
    let mut last_error = Error::unreachable(format!("{}: no answer in time", client.addresses().join(", ")));
    let attempts = async {
        loop {
            match client.status().await {
                Err(error) if error.has_reason(Reason::Unreachable) => last_error = error,
                result => return result,
            }
            tokio::time::sleep(STATUS_RETRY_PAUSE).await;
        }
    };
    let result = tokio::time::timeout(timeout, attempts).await;
    result.unwrap_or(Err(last_error))
}

/// If the user has no saved address, rewrites an "unreachable" error to tell them to run `connect`. This error occurs
/// because the programs try localhost when no address is saved.
fn explain_missing_address(error: Error) -> Error {
    match error {
        Error::Unreachable { reason, advice: None, .. } if reason == Reason::Unreachable.as_str() => {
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

    #[tokio::test]
    async fn reviewer_takes_over_the_calls_of_subcommands_and_screens() {
        struct Screen;
        impl Observer for Screen {
            fn progress(&self, _progress: lectern_client::Progress) {}
        }

        let dir = tempfile::tempdir().unwrap();
        let profiles = Profiles::new(Dirs { config: dir.path().join("config"), state: dir.path().join("state") });
        let identity = profiles.resolve(&Overrides::default()).unwrap();
        let client = Client::connect(ClientOptions::new(["127.0.0.1:1"])).unwrap();
        let subcommand = Session::new(client, profiles, identity, false).with_reviewer(|request, _| {
            let team = request.downcast_ref::<v1::DeleteTeamRequest>()?.team.clone();
            Some(Box::pin(async move { Err(Error::usage(format!("keep {team}"))) }))
        });
        let screen = subcommand.for_screen(Arc::new(Screen), RetryMemory::default());

        for session in [subcommand, screen] {
            let request = v1::DeleteTeamRequest { team: "red".into(), ..Default::default() };
            assert_eq!(session.call(request).await.unwrap_err().to_string(), "keep red");
        }
    }

    #[test]
    fn timeout_applies_to_calls_and_transfers() {
        let (mut options, timeout) = (ClientOptions::new(["127.0.0.1:1"]), Duration::from_secs(3));
        set_timeouts(&mut options, timeout);
        let ClientOptions { call_deadline, first_contact_deadline, transfer_timeout, .. } = options;
        assert_eq!([call_deadline, first_contact_deadline, transfer_timeout], [timeout; 3]);
    }

    #[tokio::test]
    async fn status_is_retried_until_timeout() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = Client::connect(ClientOptions::new([listener.local_addr().unwrap().to_string()])).unwrap();
        let drop_connections = async {
            for _ in 0..3 {
                drop(listener.accept().await.unwrap());
            }
        };
        tokio::select! {
            result = status_with_retries(&client, Some(Duration::from_mins(2))) => panic!("gave up: {result:?}"),
            () = drop_connections => {}
        }
        let error = status_with_retries(&client, Some(Duration::from_millis(1))).await.unwrap_err();
        assert_eq!(error.reason(), Reason::Unreachable.as_str());
    }

    /// The missing address must not be blamed for unrelated failures, such as an unavailable tutor.
    #[test]
    fn suggests_connect_when_address_is_missing() {
        let unreachable = |reason: &str| {
            let error = Error::Unreachable { reason: reason.into(), message: "no answer".into(), advice: None };
            match explain_missing_address(error) {
                Error::Unreachable { message, advice, .. } => (message, advice.unwrap_or_default()),
                other => panic!("{other}"),
            }
        };
        let (message, advice) = unreachable(Reason::Unreachable.as_str());
        assert!(message.starts_with("no address is saved") && advice.contains("connect ADDRESS"), "{message} {advice}");
        assert_eq!(unreachable(Reason::TutorAway.as_str()), ("no answer".into(), String::new()));
    }

    #[test]
    fn fingerprint_depends_on_content_of_upload_not_on_its_id() {
        let command = |upload_id: &str, content: &str| {
            let run =
                RunState { uploads: vec![(upload_id.into(), blake3::hash(content.as_bytes()))], ..RunState::default() };
            let upload_id = upload_id.into();
            run.fingerprint(&v1::CreateMaterialRequest { slug: "notes".into(), upload_id, ..Default::default() })
        };
        let (first, second) = ("01K00000000000000000000001", "01K00000000000000000000002");
        assert_eq!(command(first, "notes"), command(second, "notes"));
        assert_ne!(command(first, "notes"), command(second, "other notes"));
    }

    #[test]
    fn fingerprint_is_stable_for_relative_dates() {
        let command = |until: &str, now_ms: i64| {
            let expires_at_ms = dates::parse(until, &TimeZone::UTC, now_ms).unwrap();
            RunState::default().fingerprint(&v1::CreateJoinCodeRequest { expires_at_ms, ..Default::default() })
        };
        let (now_ms, later_ms) = (1_798_106_400_000, 1_798_106_500_000);
        assert_eq!(command("+14d", now_ms), command("+14d", later_ms));
        assert_ne!(command("+14d", now_ms), command("+15d", now_ms));
    }

    /// An explicit token and the profile may belong to different clusters. Work done with that token must therefore not
    /// be stored under an account in the profile's cluster.
    #[tokio::test]
    async fn local_work_is_stored_under_explicit_token() {
        let dir = tempfile::tempdir().unwrap();
        let profiles = Profiles::new(Dirs { config: dir.path().join("config"), state: dir.path().join("state") });
        profiles.connect("default", &"127.0.0.1:1".parse().unwrap(), &ClusterTrust::default(), "A", &[]).unwrap();
        let token_file = dir.path().join("token");
        std::fs::write(&token_file, "lct_b").unwrap();
        let endpoints = vec!["127.0.0.1:2".into()];
        let overrides = Overrides { endpoints, token_file: Some(token_file), ..Overrides::default() };
        let identity = profiles.resolve(&overrides).unwrap();
        let client = Client::connect(identity.options()).unwrap();
        let session = Session::new(client, profiles, identity, false);
        let by_token = session.owner();
        assert!(by_token.starts_with("token "), "{by_token}");
        // Work is still stored under the token, even after the server has reported the token's username.
        assert_eq!((session.owner_of("zoe"), session.owners_of("zoe")), (by_token.clone(), vec![by_token]));
        session.client().set_token(Some(lectern_client::Secret::new("lct_a")));
        assert_eq!(session.owner_of("zoe"), "zoe in A", "after sign-in the owner is the username");
    }
}
