//! Reads, writes, lists and deletes the objects below a prefix.

use std::collections::HashSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError, Weak};
use std::time::Duration;

use jiff::Timestamp;
use reqwest::Method;
use rusty_s3::S3Action as _;

use crate::s3::http::{CONTENT_MD5, Http, Upload};
use crate::s3::lock::Lease;
use crate::s3::retry::Retries;
use crate::s3::settings::Settings;
use crate::s3::{Address, Error, response};

/// How long a signed request is valid. Each attempt is signed anew.
const VALIDITY: Duration = Duration::from_mins(15);

/// The objects below a prefix of a bucket. All keys are relative to that prefix.
///
/// Calls block and retry transient failures, for up to [`MAX_OUTAGE`](crate::s3::MAX_OUTAGE) once the server has answered.
/// Don't use a bucket inside an async runtime.
pub struct Bucket {
    settings: Settings,
    prefix: String,
    http: Http,
    pub(crate) retries: Retries,
    /// The exclusive lock, if one is held.
    lease: Mutex<Weak<Lease>>,
    has_seen_delete_marker: AtomicBool,
}

/// An entry of a listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Object {
    /// The object's key.
    pub key: String,
    /// Its size.
    pub bytes: u64,
    /// When it was written, by the server's clock.
    pub modified: Option<Timestamp>,
}

impl Bucket {
    /// Prepares a client, without connecting. `variable` looks up settings such as `AWS_REGION`.
    pub fn new(address: &Address, variable: &dyn Fn(&str) -> Option<String>) -> Result<Self, Error> {
        let settings = Settings::read(address, variable)?;
        let http = Http::new(settings.bucket.base_url(), settings.ca_bundle.as_deref())?;

        Ok(Self {
            settings,
            prefix: address.prefix.clone(),
            http,
            retries: Retries::new(),
            lease: Mutex::default(),
            has_seen_delete_marker: false.into(),
        })
    }

    /// Calls `report` whenever a request begins to wait for a server that is down.
    #[must_use]
    pub fn on_outage(mut self, report: impl Fn(&Error) + Send + Sync + 'static) -> Self {
        self.retries.on_outage = Box::new(report);
        self
    }

    /// Downloads an object. Returns `None` if it doesn't exist.
    pub fn get(&self, key: &str) -> Result<Option<Vec<u8>>, Error> {
        let key = self.full_key(key);
        let action = self.settings.bucket.get_object(Some(&self.settings.credentials), &key);

        let found = self.retries.patiently(|| if_present(self.http.send(Method::GET, &action.sign(VALIDITY), None)))?;
        Ok(found.map(|response| response.body))
    }

    /// Returns true if an object exists.
    pub fn contains(&self, key: &str) -> Result<bool, Error> {
        let key = self.full_key(key);
        let action = self.settings.bucket.head_object(Some(&self.settings.credentials), &key);

        let found =
            self.retries.patiently(|| if_present(self.http.send(Method::HEAD, &action.sign(VALIDITY), None)))?;
        Ok(found.is_some())
    }

    /// Creates or replaces an object, atomically.
    pub fn put(&self, key: &str, content: Vec<u8>) -> Result<(), Error> {
        let upload = Upload::new(content);
        self.change(|| self.put_once(key, &upload))
    }

    /// Deletes an object if it exists.
    pub fn delete(&self, key: &str) -> Result<(), Error> {
        self.change(|| self.delete_once(key))
    }

    /// Lists all objects whose keys start with `prefix`. Fails rather than return only some of them.
    pub fn list(&self, prefix: &str) -> Result<Vec<Object>, Error> {
        self.retries.patiently(|| self.list_once(prefix))
    }

    /// Returns true if a deletion through this client has only hidden an object, because the bucket has versioning, and
    /// no lifecycle rule is known to expire old versions. Releasing a lock counts as a deletion.
    pub fn keeps_deleted_objects(&self) -> bool {
        if !self.has_seen_delete_marker.load(Ordering::Relaxed) {
            return false;
        }

        // `GetBucketLifecycleConfiguration` is a `GET` of the bucket itself.
        let mut action = self.settings.bucket.get_object(Some(&self.settings.credentials), "");
        action.query_mut().insert("lifecycle", "");
        let rules = self.retries.briefly(|| self.http.send(Method::GET, &action.sign(VALIDITY), None));

        !rules.is_ok_and(|rules| response::expires_old_versions(&rules.body, &self.prefix))
    }

    pub(crate) fn put_once(&self, key: &str, upload: &Upload) -> Result<(), Error> {
        let key = self.full_key(key);
        let mut action = self.settings.bucket.put_object(Some(&self.settings.credentials), &key);
        action.headers_mut().insert(CONTENT_MD5, upload.md5.as_str());

        self.http.send(Method::PUT, &action.sign(VALIDITY), Some(upload)).map(drop)
    }

    pub(crate) fn delete_once(&self, key: &str) -> Result<(), Error> {
        let key = self.full_key(key);
        let action = self.settings.bucket.delete_object(Some(&self.settings.credentials), &key);
        let Some(response) = if_present(self.http.send(Method::DELETE, &action.sign(VALIDITY), None))? else {
            return Ok(());
        };

        // While versioning is suspended, the marker has the version `null`, and replaces the object's data.
        let has = |name: &str, value: &str| response.headers.get(name).is_some_and(|found| found == value);
        if has("x-amz-delete-marker", "true") && !has("x-amz-version-id", "null") {
            self.has_seen_delete_marker.store(true, Ordering::Relaxed);
        }
        Ok(())
    }

    pub(crate) fn list_once(&self, prefix: &str) -> Result<Vec<Object>, Error> {
        let mut action = self.settings.bucket.list_objects_v2(Some(&self.settings.credentials));
        action.with_prefix(self.full_key(prefix));

        let mut objects = Vec::new();
        let mut tokens = HashSet::new();
        loop {
            let page = response::listing(&self.http.send(Method::GET, &action.sign(VALIDITY), None)?.body)?;
            // Web consoles create keys that end with a slash, to show empty folders.
            for entry in page.contents.into_iter().filter(|entry| !entry.key.ends_with('/')) {
                let Some(key) = entry.key.strip_prefix(&self.prefix).filter(|key| key.starts_with(prefix)) else {
                    return Err(Error::Listing("it has keys outside the prefix".into()));
                };
                let modified = entry.last_modified;
                objects.push(Object { key: key.into(), bytes: entry.size.unwrap_or_default(), modified });
            }

            // A page can be short or empty without being the last one.
            let Some(token) = page.next_continuation_token else { return Ok(objects) };
            if !tokens.insert(token.clone()) {
                return Err(Error::Listing("it repeats a page".into()));
            }
            action.with_continuation_token(token);
        }
    }

    /// Makes all changes depend on a lease, for as long as it exists.
    pub(crate) fn guard_changes(&self, lease: Weak<Lease>) {
        *self.lease.lock().unwrap_or_else(PoisonError::into_inner) = lease;
    }

    /// Retries a change. An outage can outlast the lock, so each attempt confirms the lock first.
    fn change(&self, attempt: impl Fn() -> Result<(), Error>) -> Result<(), Error> {
        let lease = self.lease.lock().unwrap_or_else(PoisonError::into_inner).upgrade();

        self.retries.patiently(|| {
            lease.as_deref().map_or(Ok(()), Lease::confirm)?;
            attempt()
        })
    }

    fn full_key(&self, key: &str) -> String {
        format!("{}{key}", self.prefix)
    }
}

fn if_present<T>(result: Result<T, Error>) -> Result<Option<T>, Error> {
    match result {
        Err(error) if error.is_missing_object() => Ok(None),
        result => result.map(Some),
    }
}
