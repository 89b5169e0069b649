//! Lossless serde formats for archive values: RFC 3339 in UTC for times, and decimal strings for points and
//! percentages.

// serde always passes fields by reference, even options and small `Copy` types.
#![allow(clippy::ref_option, clippy::trivially_copy_pass_by_ref)]

/// Serialises an optional time in Unix milliseconds as an RFC 3339 string.
pub mod time {
    use jiff::Timestamp;
    use serde::{Deserialize, Deserializer, Serializer, de::Error as _};

    pub fn serialize<S: Serializer>(ms: &Option<i64>, serializer: S) -> Result<S::Ok, S::Error> {
        let Some(ms) = ms else { return serializer.serialize_none() };
        serializer.collect_str(&Timestamp::from_millisecond(*ms).map_err(serde::ser::Error::custom)?)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<i64>, D::Error> {
        let text: Option<String> = Option::deserialize(deserializer)?;
        let read = |text: String| {
            let time: Result<Timestamp, _> = text.parse();
            time.map(Timestamp::as_millisecond)
                .map_err(|_| D::Error::custom(format!("`{text}` is not a time; write it as 2026-10-12T21:59:59Z")))
        };
        text.map(read).transpose()
    }
}

/// Serialises a score in ten-thousandths of a point as a decimal string.
pub mod points {
    use lectern_grading::points;
    use serde::{Deserialize, Deserializer, Serializer, de::Error as _};

    pub fn serialize<S: Serializer>(value: &i64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&points::format(*value))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<i64, D::Error> {
        let text = String::deserialize(deserializer)?;
        points::parse(&text).map_err(|error| D::Error::custom(format!("`{text}` is not a number of points: {error}")))
    }
}

/// Serialises a value in hundredths of a percent as a decimal string.
pub mod percent {
    use lectern_grading::Percent;
    use serde::{Deserialize, Deserializer, Serializer, de::Error as _};

    pub fn serialize<S: Serializer>(value: &u32, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&Percent(i64::from(*value)).to_string())
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u32, D::Error> {
        let text = String::deserialize(deserializer)?;
        let percent = Percent::parse(&text).ok().and_then(|percent| u32::try_from(percent.0).ok());
        percent.ok_or_else(|| D::Error::custom(format!("`{text}` is not a percentage; write it as 66.67")))
    }

    /// Serialises an optional percentage.
    pub mod optional {
        use super::{Deserialize, Deserializer, Serializer};

        #[derive(Deserialize)]
        #[serde(transparent)]
        struct One(#[serde(with = "super")] u32);

        pub fn serialize<S: Serializer>(value: &Option<u32>, serializer: S) -> Result<S::Ok, S::Error> {
            match value {
                None => serializer.serialize_none(),
                Some(value) => super::serialize(value, serializer),
            }
        }

        pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u32>, D::Error> {
            Ok(Option::<One>::deserialize(deserializer)?.map(|One(value)| value))
        }
    }
}
