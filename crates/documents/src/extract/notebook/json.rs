//! Reads JSON as a stream, keeping only the values that the caller asks for.
//!
//! A tree of `serde_json::Value` can use 80 times as much memory as the file's size. Derived deserialisers would reject
//! values of an unexpected type, and notebooks contain many such values.

use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

/// Receives one JSON value. By default, the whole value is skipped.
pub trait Sink {
    /// Receives the value if it is a string.
    fn string(&mut self, _text: &str) {}

    /// Reads the next array element, if the received value is an array. Returns false at the end of the array.
    fn element<'de, A: SeqAccess<'de>>(&mut self, array: &mut A) -> Result<bool, A::Error> {
        Ok(array.next_element::<IgnoredAny>()?.is_some())
    }

    /// If the received value is an object, reads the value of one of its fields.
    fn field<'de, A: MapAccess<'de>>(&mut self, _key: &str, object: &mut A) -> Result<(), A::Error> {
        skip(object)
    }
}

/// Reads a whole document into a sink.
pub fn read(bytes: &[u8], sink: &mut impl Sink) -> serde_json::Result<()> {
    let mut deserializer = serde_json::Deserializer::from_slice(bytes);
    Seed(sink).deserialize(&mut deserializer)?;
    deserializer.end()
}

/// Reads the next element of an array into a sink. Returns false at the end of the array.
pub fn element<'de, A: SeqAccess<'de>>(array: &mut A, sink: &mut impl Sink) -> Result<bool, A::Error> {
    Ok(array.next_element_seed(Seed(sink))?.is_some())
}

/// Reads the value of the current field into a sink.
pub fn value<'de, A: MapAccess<'de>>(object: &mut A, sink: &mut impl Sink) -> Result<(), A::Error> {
    object.next_value_seed(Seed(sink))
}

/// Skips the value of the current field.
pub fn skip<'de, A: MapAccess<'de>>(object: &mut A) -> Result<(), A::Error> {
    object.next_value::<IgnoredAny>().map(drop)
}

/// Collects a string, or the strings of an array.
impl Sink for String {
    fn string(&mut self, text: &str) {
        self.push_str(text);
    }

    fn element<'de, A: SeqAccess<'de>>(&mut self, array: &mut A) -> Result<bool, A::Error> {
        element(array, self)
    }
}

/// Wraps a `Sink` to implement serde's `DeserializeSeed` and `Visitor` for it.
struct Seed<'a, S>(&'a mut S);

impl<'de, S: Sink> DeserializeSeed<'de> for Seed<'_, S> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de, S: Sink> Visitor<'de> for Seed<'_, S> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any JSON value")
    }

    fn visit_str<E>(self, text: &str) -> Result<(), E> {
        self.0.string(text);
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut array: A) -> Result<(), A::Error> {
        while self.0.element(&mut array)? {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<(), A::Error> {
        while let Some(key) = object.next_key::<String>()? {
            self.0.field(&key, &mut object)?;
        }
        Ok(())
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_bool<E>(self, _: bool) -> Result<(), E> {
        Ok(())
    }

    fn visit_i64<E>(self, _: i64) -> Result<(), E> {
        Ok(())
    }

    fn visit_u64<E>(self, _: u64) -> Result<(), E> {
        Ok(())
    }

    fn visit_f64<E>(self, _: f64) -> Result<(), E> {
        Ok(())
    }
}
