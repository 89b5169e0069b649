//! Keeps a local record of the courses that this account started to create, and of the input for each. With this
//! record, an interrupted run can resume without writing into an unrelated course that has the same name.

use std::path::PathBuf;

use lectern_client::{Reason, private_file};
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::live::find;

/// A local file that records the idempotency key and course id of an attempt to create a course.
pub struct Journal {
    path: PathBuf,
    /// The digest of the input that the course is created from.
    seed: String,
}

/// Whether a course with the requested slug already exists, and whether an earlier run created it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExistingCourse {
    /// The caller can't see any course with this slug.
    Nothing,
    /// According to the journal, an earlier run created the course. This hasn't yet been confirmed by retrying the
    /// create call.
    Ours,
    /// Either the course is unrelated, or an earlier run created it and it has since been published. Content is only
    /// added to such a course if the user asks.
    Other,
}

impl Journal {
    /// Returns the journal for the course `slug`. `seed` identifies the input that the course is created from.
    pub fn new(slug: &str, seed: &[u8], session: &Session) -> Self {
        let scope = blake3::hash(format!("{}\n{slug}", session.owner()).as_bytes()).to_hex();
        let dir = session.profiles().dirs().state.join("making");
        Self { path: dir.join(format!("{}.json", &scope[..16])), seed: blake3::hash(seed).to_hex().to_string() }
    }

    /// Checks whether a course named `slug` already exists, without creating anything.
    pub async fn check_existing(&self, slug: &str, session: &Session) -> Result<ExistingCourse> {
        let Some(existing) = find(slug, session).await? else { return Ok(ExistingCourse::Nothing) };
        if existing.state() != v1::CourseState::Unpublished && !self.has_published()? {
            return Ok(ExistingCourse::Other);
        }
        Ok(match self.read()? {
            (_, Some(course_id)) if course_id == existing.course_id => ExistingCourse::Ours,
            (Some(_), None) => ExistingCourse::Ours,
            _ => ExistingCourse::Other,
        })
    }

    /// Creates the course, or returns the one that an earlier run created. Returns `None` if another course has the
    /// slug.
    pub async fn create(&self, request: v1::CreateCourseRequest, session: &Session) -> Result<Option<v1::Course>> {
        let existing = find(&request.slug, session).await?;
        let (key, course_id) = self.read()?;
        if let Some(existing) = existing {
            if course_id.as_ref() == Some(&existing.course_id) {
                return Ok(Some(existing));
            }
            // The response to an earlier create call may have been lost. If the call is retried with the same
            // idempotency key, the server sends that response again.
            let Some(key) = key.filter(|_| course_id.is_none()) else { return Ok(None) };
            let result = session.client().call_with_key(&key, request).await;
            if !was_created_by_us(result, &existing)? {
                return Ok(None);
            }
            self.write(&key, &existing.course_id)?;
            return Ok(Some(existing));
        }
        let key = lectern_client::new_key();
        self.write(&key, "")?;
        let slug = request.slug.clone();
        match session.client().call_with_key(&key, request).await {
            Ok(made) => {
                let made = made.course.unwrap_or_default();
                self.write(&key, &made.course_id)?;
                Ok(Some(made))
            }
            Err(error) if error.is_refused_for(Reason::DuplicateName) => Err(hidden_course_error(&slug)),
            Err(error) => Err(error),
        }
    }

    /// Records that the run has published its course, but hasn't added the contents yet. This state is stored as a
    /// course id without an idempotency key.
    pub fn set_published(&self) -> Result<()> {
        self.write("", &self.read()?.1.unwrap_or_default())
    }

    /// Returns true if a run has published its course, and hasn't finished.
    pub fn has_published(&self) -> Result<bool> {
        Ok(matches!(self.read()?, (None, Some(_))))
    }

    /// Forgets the course, so that later runs treat it like any other.
    pub fn finish(&self) -> Result<()> {
        self.write("", "")
    }

    /// Returns the idempotency key and course id that the last run saved, if that run had the same seed.
    fn read(&self) -> Result<(Option<String>, Option<String>)> {
        let Some(text) = private_file::read(&self.path)? else { return Ok((None, None)) };
        // A journal that doesn't parse was truncated, so treat it as empty.
        let saved: Value = serde_json::from_str(&text).unwrap_or_default();
        let field = |name: &str| saved[name].as_str().filter(|text| !text.is_empty()).map(str::to_owned);
        if field("seed").as_ref() == Some(&self.seed) {
            Ok((field("key"), field("course_id")))
        } else {
            Ok((None, None))
        }
    }

    fn write(&self, key: &str, course_id: &str) -> Result<()> {
        private_file::replace(&self.path, &json!({"seed": self.seed, "key": key, "course_id": course_id}).to_string())
    }
}

/// Returns true if `result` shows that our create call made the `existing` course. Returns false if the call was
/// definitely refused. Any other error is inconclusive and is returned to the caller.
fn was_created_by_us(result: Result<v1::CreateCourseResponse>, existing: &v1::Course) -> Result<bool> {
    match result {
        Ok(created) => Ok(created.course.is_some_and(|created| created.course_id == existing.course_id)),
        Err(error) if error.is_permanent_refusal() => Ok(false),
        Err(error) => Err(error),
    }
}

/// Returns the error for a slug that belongs to a course that is hidden from the caller.
pub fn hidden_course_error(slug: &str) -> Error {
    Error::usage(format!("a course {slug} exists already, and you are not enrolled in it; choose another name"))
}

#[cfg(test)]
mod tests {
    use lectern_client::Code;

    use super::*;

    /// If the cluster is unavailable, the check must return an error. It must not conclude that the course belongs to
    /// someone else.
    #[test]
    fn ownership_check_propagates_transient_errors() {
        let existing = v1::Course { course_id: "c1".into(), ..Default::default() };
        let created = |course: &v1::Course| Ok(v1::CreateCourseResponse { course: Some(course.clone()) });
        assert!(was_created_by_us(created(&existing), &existing).unwrap());
        assert!(!was_created_by_us(created(&v1::Course::default()), &existing).unwrap());
        let refused = Error::refused(Code::AlreadyExists, Reason::DuplicateName, "it exists already");
        assert!(!was_created_by_us(Err(refused), &existing).unwrap());
        assert!(was_created_by_us(Err(Error::unavailable(Reason::NoLeader, "no node leads")), &existing).is_err());
    }
}
