//! Round-trip assertions: formatting a value and parsing the result must give the same value.

use std::fmt::{Debug, Display};
use std::str::FromStr;

pub(crate) fn assert_round_trip<T: Debug + PartialEq>(
    value: &T,
    read: impl Fn(&str) -> Option<T>,
    write: impl Fn(&T) -> String,
) {
    let written = write(value);
    assert_eq!(read(&written).as_ref(), Some(value), "written as\n{written}");
}

pub(crate) fn assert_round_trip_if_valid<T: Debug + PartialEq>(
    text: &str,
    read: impl Fn(&str) -> Option<T>,
    write: impl Fn(&T) -> String,
) {
    if let Some(value) = read(text) {
        assert_round_trip(&value, read, write);
    }
}

pub(crate) fn assert_display_round_trip<T: Debug + Display + FromStr + PartialEq>(text: &str) {
    assert_round_trip_if_valid(text, |text| text.parse::<T>().ok(), T::to_string);
}
