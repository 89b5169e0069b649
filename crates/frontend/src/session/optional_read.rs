//! Reads that an app can do without.
//!
//! A teaching assistant may not make every call, and then there is nothing to show. After a timeout, there may be
//! something, so a failed read must never look like an empty list.

use lectern_client::Code;

use crate::session::{Error, Result, output};

/// The result of a read that an app can do without.
pub trait OptionalRead<T> {
    /// Returns `None` if the server has nothing for this user. Any other failure is an error.
    fn if_available(self) -> Result<Option<T>>;

    /// Like [`Self::if_available`], but a failure only prints a warning that names `subject`, such as "the course's
    /// groups". Use this for remarks on a change that has been saved, whose command must not fail.
    fn or_warn(self, subject: &str) -> Option<T>;
}

impl<T> OptionalRead<T> for Result<T> {
    fn if_available(self) -> Result<Option<T>> {
        match self {
            Ok(value) => Ok(Some(value)),
            Err(error) if is_unavailable(&error) => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn or_warn(self, subject: &str) -> Option<T> {
        self.if_available().unwrap_or_else(|error| {
            output::note(&format!("warning: {}", could_not_read(subject, &error)));
            None
        })
    }
}

/// Says that an optional read has failed.
pub fn could_not_read(subject: &str, error: &Error) -> String {
    format!("Couldn't read {subject}: {error}")
}

fn is_unavailable(error: &Error) -> bool {
    let is_withheld = matches!(
        error,
        Error::Refused { code: Code::NotFound | Code::PermissionDenied | Code::FailedPrecondition, .. }
    );
    is_withheld && error.is_permanent_refusal()
}

#[cfg(test)]
mod tests {
    use lectern_client::Reason;

    use super::*;

    fn read(error: Error) -> Result<Option<u32>> {
        Err(error).if_available()
    }

    #[test]
    fn refusal_means_nothing_to_show() {
        assert!(matches!(read(Error::refused(Code::PermissionDenied, Reason::WrongRole, "not a TA")), Ok(None)));
    }

    #[test]
    fn failed_read_stays_an_error() {
        assert!(read(Error::unavailable(Reason::Busy, "the server is busy")).is_err());
        assert!(read(Error::unreachable("no response")).is_err());
        assert!(read(Error::refused(Code::ResourceExhausted, Reason::Busy, "too many calls")).is_err());
        assert!(read(Error::refused(Code::FailedPrecondition, Reason::OtherCluster, "another cluster")).is_err());
    }
}
