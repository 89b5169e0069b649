//! A repository in an S3 bucket. RocksDB's files are about 64 MiB at most, so each is held in memory and sent in one
//! request.

use std::io::{self, Cursor, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::s3::{Address, Bucket, Error, LockMode};

use super::{Access, LOCK, Lock, NewFile, Storage};
use crate::backup::{BackupError, EnvFile};
use crate::subcommand::print_warning;

pub(super) struct S3 {
    name: PathBuf,
    bucket: Arc<Bucket>,
}

impl S3 {
    pub(super) fn new(address: &Address, settings: &EnvFile) -> Result<Self, BackupError> {
        let name = PathBuf::from(address.to_string());
        let variables = settings.aws_variables()?;

        match Bucket::new(address, &|name| variables.get(name).cloned()) {
            Ok(bucket) => Ok(Self { name, bucket: Arc::new(bucket.on_outage(warn_of_outage)) }),
            Err(Error::NoCredentials) => Err(BackupError::NoCredentials(settings.path().into())),
            Err(source) => Err(BackupError::S3 { what: "use", path: name, source }),
        }
    }

    fn failed(&self, what: &'static str, key: &str) -> impl FnOnce(Error) -> BackupError {
        let path = self.name.join(key);
        move |source| BackupError::S3 { what, path, source }
    }
}

fn warn_of_outage(error: &Error) {
    print_warning(&format!("{error}. Retrying for up to {} minutes.", crate::s3::MAX_OUTAGE.as_secs() / 60));
}

impl Storage for S3 {
    fn name(&self) -> &Path {
        &self.name
    }

    fn folder(&self) -> Option<&Path> {
        None
    }

    fn create(&self) -> Result<Box<dyn Lock>, BackupError> {
        // Some servers create a mistyped bucket at the first upload. A listing reports it.
        self.bucket.list(crate::s3::Lock::PREFIX).map_err(self.failed("list", ""))?;
        let lock = self.lock(Access::Write)?;

        let objects = self.bucket.list("").map_err(self.failed("list", ""))?;
        if objects.iter().any(|object| object.key != LOCK && !object.key.starts_with(crate::s3::Lock::PREFIX)) {
            return Err(BackupError::NotEmpty(self.name.clone()));
        }

        // A copy of the repository in a folder needs this file.
        self.write(LOCK, b"")?;
        Ok(lock)
    }

    fn lock(&self, access: Access) -> Result<Box<dyn Lock>, BackupError> {
        let mode = if access == Access::Read { LockMode::Shared } else { LockMode::Exclusive };
        let lease = match crate::s3::Lock::acquire(&self.bucket, mode) {
            // A read-only key or a full bucket must not prevent a restore. At worst, a `prune` makes it fail.
            Err(Error::Refused { .. }) if access == Access::Read => None,
            result => Some(result.map_err(self.failed("lock", ""))?),
        };
        Ok(Box::new(BucketLock { name: self.name.clone(), lease }))
    }

    fn open(&self, key: &str) -> Result<Option<Box<dyn Read>>, BackupError> {
        let Some(content) = self.bucket.get(key).map_err(self.failed("read", key))? else { return Ok(None) };
        Ok(Some(Box::new(Cursor::new(content))))
    }

    fn contains(&self, key: &str) -> Result<bool, BackupError> {
        self.bucket.contains(key).map_err(self.failed("read", key))
    }

    fn list(&self, folder: &str) -> Result<Vec<(String, u64)>, BackupError> {
        let objects = self.bucket.list(&format!("{folder}/")).map_err(self.failed("list", folder))?;
        Ok(objects.into_iter().map(|object| (object.key, object.bytes)).collect())
    }

    fn new_file(&self) -> Result<Box<dyn NewFile + '_>, BackupError> {
        Ok(Box::new(Upload { storage: self, content: Vec::new() }))
    }

    fn delete(&self, key: &str) -> Result<(), BackupError> {
        self.bucket.delete(key).map_err(self.failed("delete", key))
    }

    fn keeps_deleted_files(&self) -> bool {
        self.bucket.keeps_deleted_objects()
    }
}

struct Upload<'a> {
    storage: &'a S3,
    content: Vec<u8>,
}

impl Write for Upload<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.content.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl NewFile for Upload<'_> {
    fn commit(self: Box<Self>, key: &str) -> Result<u64, BackupError> {
        let Self { storage, content } = *self;
        let bytes = content.len() as u64;

        storage.bucket.put(key, content).map_err(storage.failed("write", key))?;
        Ok(bytes)
    }
}

struct BucketLock {
    name: PathBuf,
    lease: Option<crate::s3::Lock>,
}

impl Lock for BucketLock {
    fn check(&self) -> Result<(), BackupError> {
        let Some(lease) = &self.lease else { return Ok(()) };
        lease.check().map_err(|source| BackupError::S3 { what: "write to", path: self.name.clone(), source })
    }
}
