//! Verifies usernames and passwords by binding to an LDAP directory.
//!
//! Sign-in takes two steps, so that the caller can count password guesses in between. [`Directory::find`] resolves the
//! username to a bind name, and [`Candidate::verify`] binds with the password. An empty password is rejected up front,
//! because the directory would accept it as an anonymous bind.
//!
//! If a server is unavailable, the step is repeated on the next one. A password that a server may have checked and
//! rejected is never sent again, because each wrong one counts towards the directory's lockout.

mod failover;
mod rejection;

use std::fs;
use std::sync::Arc;

use ldap3::{
    Ldap, LdapConnAsync, LdapConnSettings, LdapError, LdapResult, Scope, SearchEntry, SearchOptions, dn_escape,
    ldap_escape,
};
use lectern_base::encoding::decode;
use lectern_tls::{ClientConfig, web_client_config};

use crate::identity::settings::{LdapSettings, USERNAME_PLACEHOLDER};
use crate::identity::{Claims, GroupList, ProviderError, read_ca};
use failover::{Failover, Failures};

/// LDAP result codes that mean the user was rejected. They stand for "no such entry", "no password to compare", "wrong
/// password", "account locked" and "unwilling to perform".
const REJECTION_CODES: [u32; 5] = [32, 48, 49, 19, 53];
/// The result codes "busy" and "unavailable" (RFC 4511, A.2), with which a server declines to look at a request.
const UNAVAILABLE_CODES: [u32; 2] = [51, 52];
/// The result code of a referral to another server.
const REFERRAL_CODE: u32 = 10;
/// Active Directory's matching rule that follows nested groups (`LDAP_MATCHING_RULE_IN_CHAIN`). Other directories don't
/// know it, so it matches nothing there (RFC 4511, 4.5.1.7).
const IN_CHAIN_RULE: &str = "1.2.840.113556.1.4.1941";
/// A filter that matches any entry, for reading an entry whose DN is known.
const MATCH_ALL_FILTER: &str = "(objectClass=*)";

/// A client for an LDAP directory.
#[derive(Clone, Debug)]
pub struct Directory {
    settings: LdapSettings,
    tls: Option<Arc<ClientConfig>>,
    failures: Failures,
}

/// A user whose bind name is known, but whose password hasn't been verified yet.
pub struct Candidate<'a> {
    directory: &'a Directory,
    username: String,
    bind_name: String,
    /// The user's entry, if the user was found by a search.
    entry: Option<SearchEntry>,
    /// The connection of that search, until the password is sent on it.
    connection: Option<Ldap>,
    failover: Failover<'a>,
}

impl Directory {
    /// Creates a client from validated settings. Fails if the CA certificates can't be loaded.
    pub fn new(settings: LdapSettings) -> Result<Self, ProviderError> {
        let is_plain = settings.url.iter().all(|url| url.starts_with("ldap://")) && !settings.start_tls;
        let tls = if is_plain {
            None
        } else {
            let ca = read_ca(settings.ca.as_deref())?;
            Some(Arc::new(web_client_config(ca).map_err(ProviderError::misconfigured)?))
        };
        Ok(Self { tls, settings, failures: Failures::default() })
    }

    /// Returns the directory's settings.
    pub fn settings(&self) -> &LdapSettings {
        &self.settings
    }

    /// Returns the servers' URLs, for messages.
    pub fn address(&self) -> String {
        self.settings.url.join(" or ")
    }

    /// Resolves a username to the name to bind with.
    ///
    /// Normalize the username before calling this. The directory may accept several spellings of a username, and
    /// password guesses are counted per returned bind name.
    pub async fn find(&self, username: &str) -> Result<Candidate<'_>, ProviderError> {
        let mut candidate = Candidate {
            directory: self,
            username: username.to_owned(),
            bind_name: String::new(),
            entry: None,
            connection: None,
            failover: Failover::new(self),
        };
        if !self.settings.bind_dn.is_empty() {
            // Active Directory also accepts names like ada@example.edu, which aren't DNs and mustn't be escaped.
            let is_dn = self.settings.bind_dn.contains('=');
            let username = if is_dn { dn_escape(username) } else { username.into() };
            candidate.bind_name = self.settings.bind_dn.replace(USERNAME_PLACEHOLDER, &username);
            return Ok(candidate);
        }

        let failover = &mut candidate.failover;
        let (ldap, entry) = loop {
            match failover.within_share(self.find_at(failover.url(), username)).await {
                Ok(found) => break found,
                Err(error) => failover.move_on(error)?,
            }
        };
        Ok(Candidate { bind_name: entry.dn.clone(), entry: Some(entry), connection: Some(ldap), ..candidate })
    }

    async fn find_at(&self, url: &str, username: &str) -> Result<(Ldap, SearchEntry), ProviderError> {
        let mut ldap = self.connect(url).await?;
        self.bind_service(&mut ldap).await?;
        let entry = self.find_entry(&mut ldap, username, "").await?;
        Ok((ldap, entry))
    }

    fn unreachable(&self, problem: &dyn std::fmt::Display) -> ProviderError {
        ProviderError::Unreachable { address: self.address(), problem: problem.to_string() }
    }

    /// Classifies an LDAP error as a misconfiguration or an unreachable directory. `operation` describes the failed
    /// request.
    fn classify_error(&self, operation: &str, error: LdapError) -> ProviderError {
        match error {
            LdapError::LdapResult { result } if UNAVAILABLE_CODES.contains(&result.rc) => {
                self.unreachable(&format_result(&result))
            }
            LdapError::LdapResult { result } => ProviderError::Misconfigured(format!(
                "{} refuses {operation}: {}",
                self.address(),
                format_result(&result)
            )),
            LdapError::FilterParsing => {
                ProviderError::Misconfigured(format!("{operation}: this is not a filter (RFC 4515)"))
            }
            error => self.unreachable(&error),
        }
    }

    async fn connect(&self, url: &str) -> Result<Ldap, ProviderError> {
        let mut connection = LdapConnSettings::new().set_starttls(self.settings.start_tls);
        if let Some(tls) = &self.tls {
            connection = connection.set_config(Arc::clone(tls));
        }
        let connected = LdapConnAsync::with_settings(connection, url).await;
        let (connection, ldap) = connected.map_err(|error| self.unreachable(&error))?;
        // The connection task ends when the last `Ldap` handle is dropped.
        tokio::spawn(async move {
            if let Err(problem) = connection.drive().await {
                tracing::debug!(%problem, "a connection to the directory broke");
            }
        });
        Ok(ldap)
    }

    /// Binds as the service account. If no service account is configured, does nothing, and a new connection stays
    /// anonymous.
    async fn bind_service(&self, ldap: &mut Ldap) -> Result<(), ProviderError> {
        let Some(path) = &self.settings.service_password_file else { return Ok(()) };
        let unusable = |problem: &str| ProviderError::Misconfigured(format!("{}: {problem}", path.display()));
        let bytes = fs::read(path).map_err(|error| unusable(&error.to_string()))?;
        let text = decode(&bytes).text;
        let password = text.trim_end_matches(['\r', '\n']);
        if password.is_empty() {
            return Err(unusable("it is empty; write the service account's password into it"));
        }
        let bound = ldap.simple_bind(&self.settings.service_dn, password).await.and_then(LdapResult::success);
        bound
            .map(drop)
            .map_err(|error| self.classify_error(&format!("the service account {}", self.settings.service_dn), error))
    }

    /// Looks up the user's entry, which must be unique. If `search_base` is set, searches under that base. Otherwise
    /// reads `dn` directly.
    async fn find_entry(&self, ldap: &mut Ldap, username: &str, dn: &str) -> Result<SearchEntry, ProviderError> {
        let LdapSettings { search_base, filter, .. } = &self.settings;
        let filter = if filter.is_empty() {
            MATCH_ALL_FILTER.into()
        } else {
            filter.replace(USERNAME_PLACEHOLDER, &ldap_escape(username))
        };
        let (base, scope) =
            if search_base.is_empty() { (dn, Scope::Base) } else { (search_base.as_str(), Scope::Subtree) };
        let entries = self.search(ldap, base, scope, &filter, &self.attributes()).await?;
        let referred = || ProviderError::Misconfigured(format!("{base} is on another server; name that one as `url`"));
        let mut entries = entries.ok_or_else(referred)?;
        let entry = entries.pop();
        match entry {
            Some(entry) if entries.is_empty() => Ok(entry),
            Some(_) => {
                let problem = format!("{filter} finds more than one entry under {base}; make the filter narrower");
                Err(ProviderError::Misconfigured(problem))
            }
            None => Err(ProviderError::NotAccepted(format!("{filter} finds nobody under {base}"))),
        }
    }

    /// Returns up to two matching entries, or `None` if `base` is on another server.
    async fn search(
        &self,
        ldap: &mut Ldap,
        base: &str,
        scope: Scope,
        filter: &str,
        attributes: &[&str],
    ) -> Result<Option<Vec<SearchEntry>>, ProviderError> {
        /// The result codes for "no such object" and "size limit exceeded". Neither is an error here.
        const IGNORED_CODES: [u32; 2] = [32, 4];
        let found = ldap.with_search_options(SearchOptions::new().sizelimit(2));
        let found = found.search(base, scope, filter, attributes).await;
        let operation = || format!("the search for {filter} under {base}");
        let found = found.map_err(|error| self.classify_error(&operation(), error))?;
        if found.1.rc == REFERRAL_CODE {
            return Ok(None);
        }
        if !IGNORED_CODES.contains(&found.1.rc) {
            found.1.success().map_err(|error| self.classify_error(&operation(), error))?;
        }
        // Don't follow referrals to other directories.
        let entries = found.0.into_iter().filter(|entry| !entry.is_ref() && !entry.is_intermediate());
        Ok(Some(entries.map(SearchEntry::construct).collect()))
    }

    /// Returns the attributes to request. Directories only return attributes like `entryUUID` if they are requested by
    /// name.
    fn attributes(&self) -> Vec<&str> {
        let names = &self.settings.attributes;
        let all = [&names.subject, &names.sis_id, &names.username, &names.name, &names.email, &names.groups];
        all.into_iter().map(String::as_str).filter(|name| !name.is_empty()).collect()
    }

    fn claims(&self, username: &str, entry: &SearchEntry, groups: Vec<String>) -> Result<Claims, ProviderError> {
        let names = &self.settings.attributes;
        let first = |name: &str| values(entry, name).into_iter().next().unwrap_or_default();
        let subject = first(&names.subject);
        if subject.is_empty() {
            let problem = format!(
                "the directory says no {} of {}; set attributes.subject to one that never changes, such as entryUUID or \
                 objectGUID",
                names.subject, entry.dn
            );
            return Err(ProviderError::Misconfigured(problem));
        }
        // If the entry has several usernames, prefer the one that the user typed.
        let usernames = values(entry, &names.username);
        let typed = usernames.iter().find(|name| name.eq_ignore_ascii_case(username));
        Ok(Claims {
            subject,
            sis_user_id: first(&names.sis_id),
            username: typed.or(usernames.first()).cloned().unwrap_or_default(),
            name: first(&names.name),
            email: first(&names.email),
            groups,
            group_list: GroupList::Complete,
        })
    }

    /// Returns the `course_creators` groups that the user belongs to. Not all directories list groups in the user's
    /// entry, so this also checks each group's member list. The members of a group on another server can't be checked.
    async fn groups(&self, ldap: &mut Ldap, username: &str, entry: &SearchEntry) -> Result<Vec<String>, ProviderError> {
        let user_groups = values(entry, &self.settings.attributes.groups);
        let (dn, username) = (ldap_escape(&*entry.dn), ldap_escape(username));
        let members =
            format!("(|(member={dn})(uniqueMember={dn})(memberUid={username})(member:{IN_CHAIN_RULE}:={dn}))");
        let mut groups = Vec::new();
        for group in &self.settings.course_creators {
            let is_listed = user_groups.iter().any(|user_group| user_group.eq_ignore_ascii_case(group));
            if is_listed {
                groups.push(group.clone());
            } else if group.contains('=') {
                match self.search(ldap, group, Scope::Base, &members, &["cn"]).await? {
                    Some(found) if found.is_empty() => {}
                    Some(_) => groups.push(group.clone()),
                    None => tracing::warn!(group, "a group in course_creators is on another directory server"),
                }
            }
        }
        Ok(groups)
    }
}

impl Candidate<'_> {
    /// Returns the name that the user binds with. Password guesses are counted per bind name.
    pub fn bind_name(&self) -> &str {
        &self.bind_name
    }

    /// Binds with the given password and returns the user's claims.
    pub async fn verify(mut self, password: &str) -> Result<Claims, ProviderError> {
        if password.is_empty() {
            return Err(ProviderError::NotAccepted("the password is empty".into()));
        }

        loop {
            let mut ldap = self.connect().await?;
            let answer = self.failover.within_deadline(self.bind(&mut ldap, password)).await;
            // Without an answer, the server may have counted a wrong password. The user's next try goes elsewhere.
            let bound = answer.inspect_err(|_| self.failover.avoid_current())?;

            match self.failover.within_share(self.read_claims(&mut ldap, bound)).await {
                Ok(claims) => return Ok(claims),
                Err(error) => self.failover.move_on(error)?,
            }
        }
    }

    /// Returns the connection of the search, or a new one to the first server that accepts it.
    async fn connect(&mut self) -> Result<Ldap, ProviderError> {
        if let Some(ldap) = self.connection.take() {
            return Ok(ldap);
        }

        loop {
            match self.failover.within_share(self.directory.connect(self.failover.url())).await {
                Ok(ldap) => return Ok(ldap),
                Err(error) => self.failover.move_on(error)?,
            }
        }
    }

    async fn bind(&self, ldap: &mut Ldap, password: &str) -> Result<LdapResult, ProviderError> {
        let bound = ldap.with_controls(rejection::password_policy_request()).simple_bind(&self.bind_name, password);
        bound.await.map_err(|error| self.directory.unreachable(&error))
    }

    /// Returns the user's claims if the server's answer `bound` accepts the password.
    async fn read_claims(&self, ldap: &mut Ldap, bound: LdapResult) -> Result<Claims, ProviderError> {
        let Self { directory, username, bind_name, .. } = self;
        let operation = format!("{bind_name} with this password");
        if REJECTION_CODES.contains(&bound.rc) {
            return Err(rejection::to_error(&bound, &operation));
        }
        bound.success().map_err(|error| directory.classify_error(&operation, error))?;

        let entry = match &self.entry {
            Some(entry) => {
                // Switch back to the service account, which may see groups that the user can't.
                directory.bind_service(ldap).await?;
                entry.clone()
            }
            None => directory.find_entry(ldap, username, bind_name).await?,
        };
        let groups = directory.groups(ldap, username, &entry).await?;
        directory.claims(username, &entry, groups)
    }
}

/// Formats an LDAP result as the directory's message, if any, and the result code.
fn format_result(result: &LdapResult) -> String {
    if result.text.is_empty() { result.to_string() } else { format!("{} (code {})", result.text, result.rc) }
}

/// Returns an attribute's values, matching its name case-insensitively. Binary values, such as `objectGUID`, are
/// hex-encoded.
fn values(entry: &SearchEntry, name: &str) -> Vec<String> {
    let is_binary = name.eq_ignore_ascii_case("objectGUID");
    let texts = entry.attrs.iter().filter(|(key, _)| key.eq_ignore_ascii_case(name)).flat_map(|(_, values)| values);
    let texts = texts.map(|text| if is_binary { hex::encode(text) } else { text.trim().to_owned() });
    let binary_attrs = entry.bin_attrs.iter().filter(|(key, _)| key.eq_ignore_ascii_case(name));
    texts.chain(binary_attrs.flat_map(|(_, values)| values).map(hex::encode)).filter(|text| !text.is_empty()).collect()
}
