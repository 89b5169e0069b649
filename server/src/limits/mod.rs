//! Limits on the number of connections and concurrent requests, and on the memory that they use.

mod admission;
mod autosave_rate;
mod concurrency_limit;
mod connection_limit;
mod keyed_quota;
mod preauth_limit;
mod request_limit;
mod response_body;
mod sign_in_queue;

pub(crate) use admission::{Admission, Priority, Ticket};
pub(crate) use autosave_rate::AutosaveRate;
pub(crate) use concurrency_limit::ConcurrencyLimit;
pub use connection_limit::ConnectionCapacity;
pub(crate) use connection_limit::{Admitted, CallTracker, ConnectionLimit, Full, OpenCall, Slot, network};
pub(crate) use keyed_quota::{KeyedQuota, QuotaExceeded, QuotaSlots};
pub(crate) use preauth_limit::{PreauthBody, UnknownCaller};
pub(crate) use request_limit::RequestLoad;
pub(crate) use response_body::{HeldSlots, ResponseBody};
pub(crate) use sign_in_queue::{SignInQueue, Turn};
