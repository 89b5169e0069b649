//! The client of the language model's server, which is Ollama or speaks the OpenAI-compatible API.
//!
//! Start with [`client`], which sends a [`request`] and reads its [`stream`]. [`choice`] picks a model from the
//! [`catalogue`], and [`prompt`] fits a conversation into its [`budget`]. The [`queue`] and the [`breaker`] protect the
//! server. Nothing here knows about courses or homework.

pub mod breaker;
pub mod budget;
pub mod catalogue;
pub mod choice;
pub mod client;
pub mod embedding;
pub mod fences;
pub mod form;
pub mod host;
mod openai;
pub mod pace;
pub mod profile;
pub mod prompt;
pub mod queue;
pub mod request;
mod retry;
pub mod stream;
pub(crate) mod trial;

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks a mutex, even if a thread has panicked while holding it.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
