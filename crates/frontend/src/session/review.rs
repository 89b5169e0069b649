//! Lets a program look at each request before its session sends it.

use std::any::Any;
use std::pin::Pin;

use lectern_client::AnyResponse;

use crate::session::{Result, Session};

/// A call that a [`Reviewer`] has taken over. It ends with the response to the request.
pub type Review<'a> = Pin<Box<dyn Future<Output = Result<AnyResponse>> + Send + 'a>>;

/// Takes over the calls that need more than sending, such as a question to the user. Returns `None` for other requests.
pub type Reviewer = for<'a> fn(&dyn Any, &'a Session) -> Option<Review<'a>>;
