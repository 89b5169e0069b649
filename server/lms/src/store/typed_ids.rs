//! The types of course, user and assignment ids, which keep one kind of id from being passed as another.
//!
//! Each kind has a borrowed and an owned type, like `Path` and `PathBuf`. An id can be used wherever a `&str` is
//! expected, but a string becomes an id only through `new`. Records have [accessors](super::accessors) for their ids,
//! so `new` is for strings from elsewhere, such as a request.

use std::borrow::Borrow;
use std::fmt;
use std::ops::Deref;

use lectern_proto::internal::v1::Words;
use ref_cast::{RefCastCustom, ref_cast_custom};

use crate::store::keys::{KeyBuffer, NO_ID, Part};
use crate::store::phrases::Value;

/// Lets each pair of types be compared as text, in both directions.
macro_rules! compare_as_text {
    ($($left:ty, $right:ty;)*) => {$(
        impl PartialEq<$right> for $left {
            fn eq(&self, other: &$right) -> bool {
                self[..] == other[..]
            }
        }

        impl PartialEq<$left> for $right {
            fn eq(&self, other: &$left) -> bool {
                self[..] == other[..]
            }
        }
    )*};
}

macro_rules! typed_id {
    ($(#[$doc:meta])* $id:ident, $owned:ident) => {
        $(#[$doc])*
        #[derive(Debug, PartialEq, Eq, PartialOrd, Ord, RefCastCustom)]
        #[repr(transparent)]
        pub struct $id(str);

        #[doc = concat!("An owned [`", stringify!($id), "`].")]
        #[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
        pub struct $owned(String);

        impl $id {
            /// The placeholder for "no id" in a key.
            pub const NONE: &Self = Self::new(NO_ID);
            /// The value of an id field that is not set. It sorts before all ids.
            pub const EMPTY: &Self = Self::new("");

            /// Treats `text` as an id of this kind, without checking it.
            #[ref_cast_custom]
            pub const fn new(text: &str) -> &Self;

            /// Reads the id that an index stores as its value.
            pub fn decode(value: &[u8]) -> &Self {
                Self::new(str::from_utf8(value).unwrap_or_default())
            }

            /// Returns the id as text.
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl $owned {
            /// Treats `text` as an id of this kind, without checking it.
            pub fn new(text: String) -> Self {
                Self(text)
            }
        }

        impl Deref for $id {
            type Target = str;

            fn deref(&self) -> &str {
                &self.0
            }
        }

        impl Deref for $owned {
            type Target = $id;

            fn deref(&self) -> &$id {
                $id::new(&self.0)
            }
        }

        impl ToOwned for $id {
            type Owned = $owned;

            fn to_owned(&self) -> $owned {
                $owned(self.0.to_owned())
            }
        }

        impl Borrow<$id> for $owned {
            fn borrow(&self) -> &$id {
                self
            }
        }

        /// Lets an id be looked up in a map or set of strings.
        impl Borrow<$id> for String {
            fn borrow(&self) -> &$id {
                $id::new(self)
            }
        }

        impl From<&$id> for $owned {
            fn from(id: &$id) -> Self {
                id.to_owned()
            }
        }

        impl From<&$id> for String {
            fn from(id: &$id) -> Self {
                id.0.to_owned()
            }
        }

        impl From<$owned> for String {
            fn from(id: $owned) -> Self {
                id.0
            }
        }

        impl fmt::Display for $id {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(formatter)
            }
        }

        impl fmt::Display for $owned {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(formatter)
            }
        }

        impl Value for $id {
            fn to_words(&self) -> Words {
                self.0.to_words()
            }
        }

        impl<'a> Part<'a> for &'a $id {
            fn append(self, key: &mut KeyBuffer) {
                self.0.append(key);
            }

            fn decode(bytes: &'a [u8]) -> Self {
                $id::decode(bytes)
            }
        }

        compare_as_text! { $id, str; $id, String; &$id, String; $id, $owned; &$id, $owned; $owned, String; }
    };
}

typed_id! {
    /// The id of a course.
    CourseId, CourseIdBuf
}

typed_id! {
    /// The id of an account.
    UserId, UserIdBuf
}

typed_id! {
    /// The id of an assignment.
    AssignmentId, AssignmentIdBuf
}
