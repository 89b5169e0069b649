//! The catalog of phrases (message templates), and the code that fills in their placeholders.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use lectern_proto::internal::v1::Words;

use crate::store::phrases::{audit_messages, because, names, rows};

/// A named message template.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Phrase {
    /// The phrase's name, which is stored in the replicated state.
    pub name: &'static str,
    /// The names of the placeholders, in the order in which their values are stored.
    pub values: &'static [&'static str],
    /// The template that describes what happened.
    pub says: &'static str,
    /// The template that tells the user what to do. Empty if there is no advice.
    pub advice: &'static str,
}

/// A value that can fill a placeholder in a message template.
pub trait Value {
    /// Converts the value to the form that is stored in the replicated state.
    fn to_words(&self) -> Words;
}

impl Value for str {
    fn to_words(&self) -> Words {
        Words { text: self.to_owned(), ..Words::default() }
    }
}

impl Value for String {
    fn to_words(&self) -> Words {
        self.as_str().to_words()
    }
}

impl Value for Words {
    fn to_words(&self) -> Words {
        self.clone()
    }
}

impl<T: Value + ?Sized> Value for &T {
    fn to_words(&self) -> Words {
        (**self).to_words()
    }
}

macro_rules! numbers {
    ($($number:ty)*) => {
        $(impl Value for $number {
            fn to_words(&self) -> Words {
                self.to_string().to_words()
            }
        })*
    };
}

numbers! { i64 u32 u64 usize }

/// Builds the stored form of a message from the template's `name` and the placeholder values.
pub(crate) fn phrase(name: &str, values: &[&dyn Value]) -> Words {
    let values = values.iter().map(Value::to_words).collect();
    Words { phrase: name.to_owned(), text: String::new(), values }
}

/// Defines refusals. Each entry becomes a function that takes the placeholder values and returns a
/// [`Refusal`](crate::store::refusal::Refusal).
macro_rules! refusals {
    ($($name:ident($($value:ident),*) $reason:ident: $says:literal $(, $advice:literal)?;)*) => {
        $(pub(crate) fn $name($($value: &dyn $crate::store::phrases::Value),*) -> $crate::store::refusal::Refusal {
            let words = $crate::store::phrases::phrase(stringify!($name), &[$($value),*]);
            $crate::store::refusal::Refusal::because($crate::store::refusal::Reason::$reason, words)
        })*

        phrases_of! { $($name($($value),*) $says $($advice)?;)* }
    };
}

/// Defines message templates for use inside other messages or records. Each entry becomes a function that takes the
/// placeholder values and returns `Words`.
macro_rules! phrases {
    ($($(#[$attribute:meta])* $name:ident($($value:ident),*): $says:literal $(, $advice:literal)?;)*) => {
        $($(#[$attribute])* pub(crate) fn $name($($value: &dyn $crate::store::phrases::Value),*) -> lectern_proto::internal::v1::Words {
            $crate::store::phrases::phrase(stringify!($name), &[$($value),*])
        })*

        phrases_of! { $($name($($value),*) $says $($advice)?;)* }
    };
}

macro_rules! phrases_of {
    ($($name:ident($($value:ident),*) $says:literal $($advice:literal)?;)*) => {
        pub(in crate::store::phrases) const PHRASES: &[$crate::store::phrases::Phrase] = &[$($crate::store::phrases::Phrase {
            name: stringify!($name),
            values: &[$(stringify!($value)),*],
            says: $says,
            advice: concat!($($advice)?),
        }),*];
    };
}

/// Returns all message templates.
pub(super) fn all() -> impl Iterator<Item = &'static Phrase> {
    because::all().chain(names::PHRASES).chain(rows::PHRASES).chain(audit_messages::PHRASES)
}

pub(super) fn find(name: &str) -> Option<&'static Phrase> {
    static BY_NAME: LazyLock<BTreeMap<&str, &Phrase>> =
        LazyLock::new(|| all().map(|phrase| (phrase.name, phrase)).collect());
    BY_NAME.get(name).copied()
}

/// Formats a number with a singular or plural noun: `1 byte`, `2 bytes`.
pub fn count(number: impl ToString, noun: &str) -> String {
    let number = number.to_string();
    let suffix = if number == "1" { "" } else { "s" };
    format!("{number} {noun}{suffix}")
}

/// Fills in the placeholders of a template. `{name}` becomes the value called `name`. `{size byte}` becomes the value
/// called `size` followed by "byte" or "bytes".
pub(super) fn fill(template: &str, names: &[&str], values: &[Words], render: fn(&Words) -> String) -> String {
    let (mut output, mut rest) = (String::new(), template);
    while let Some((before, (placeholder, after))) =
        rest.split_once('{').and_then(|(before, rest)| Some((before, rest.split_once('}')?)))
    {
        let (name, noun) = placeholder.split_once(' ').unwrap_or((placeholder, ""));
        let value = names.iter().position(|known| *known == name).and_then(|at| values.get(at));
        let value = value.map_or_default(render);
        output += before;
        output += &if noun.is_empty() { value } else { count(value, noun) };
        rest = after;
    }
    output + rest
}
