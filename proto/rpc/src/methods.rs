//! Implements [`Call`] for the request of every unary method, from the options in the contract. Clients use it to send
//! a request, and followers to forward one.

use lectern_proto::v1;

/// The way in which a call may be repeated after its reply was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Changes nothing.
    Read,
    /// A change that carries an idempotency key: the same key gives the same answer.
    Keyed,
    /// A change that comes to the same when done twice; takes no key.
    Repeatable,
    /// A change that makes or checks a secret, of which nothing is recorded; takes no key. Doing it twice is harmless, and
    /// the second answer is the one that counts.
    Secret,
    /// A change that takes a code, of which guesses are counted, and that comes to the same when done twice; takes no key.
    Code,
}

/// A request of a unary method.
pub trait Call: prost::Message + Default + Clone + 'static {
    /// Its response.
    type Response: prost::Message + Default + Clone + 'static;
    /// `/lectern.v1.Service/Method`.
    const PATH: &'static str;
    /// The way in which it may be repeated.
    const KIND: Kind;
}

macro_rules! methods {
    ($($service:ident, $method:ident, $request:ident, $response:ident, $kind:ident;)*) => {
        $(impl Call for v1::$request {
            type Response = v1::$response;
            const PATH: &'static str =
                concat!("/lectern.v1.", stringify!($service), "/", stringify!($method));
            const KIND: Kind = Kind::$kind;
        })*

        /// The path and kind of every unary method.
        pub const PATHS: &[(&str, Kind)] = &[$((<v1::$request as Call>::PATH, Kind::$kind)),*];
    };
}

lectern_proto::unary_methods!(methods, {});
