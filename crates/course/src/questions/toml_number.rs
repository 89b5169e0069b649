//! Reads numbers in TOML files, with or without quotes.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use toml::Value;

/// Returns a number as text, so that it is parsed exactly. A float gets the shortest digits that identify it, which
/// are the written ones up to 15 digits.
fn to_text(value: Value) -> Result<String, &'static str> {
    match value {
        Value::String(text) => Ok(text),
        Value::Integer(number) => Ok(number.to_string()),
        Value::Float(number) if number.is_finite() => {
            let digits =
                format!("{number:e}").bytes().take_while(|byte| *byte != b'e').filter(u8::is_ascii_digit).count();
            if digits > 15 { Err("put a number with more than 15 digits in quotes") } else { Ok(format!("{number:?}")) }
        }
        _ => Err("expected a number, such as 4 or 2.5"),
    }
}

pub(crate) fn required<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    to_text(Value::deserialize(deserializer)?).map_err(D::Error::custom)
}

pub(crate) fn optional<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    required(deserializer).map(Some)
}

#[cfg(test)]
mod tests {
    use crate::questions::{read_items, read_quiz, read_rubric};

    proptest::proptest! {
        #[test]
        fn quotes_make_no_difference(number in "(0|[1-9][0-9]{0,3})([.][0-9]{0,3}[1-9])?") {
            let read = |n: &str| {
                let rubric = format!("[[criterion]]\ntitle='a'\npoints={n}\nlevel=[{{title='b',points={n}}}]");
                let answers = format!("number=[{{value={n},tolerance={n}}}]\noption=[{{text='b',weight={n}}}]");
                let items = format!("[[item]]\nkind='numeric'\nprompt='a'\npoints={n}\n{answers}");
                let quiz = format!("[[entry]]\nitem=1\npoints={n}");
                (read_rubric(&rubric).unwrap(), read_items(&items).unwrap(), read_quiz(&quiz).unwrap())
            };
            assert_eq!(read(&number), read(&format!("'{number}'")));
        }
    }

    #[test]
    fn refuses_what_a_float_cannot_hold() {
        for (value, expected) in [("3.14159265358979323846", "in quotes"), ("nan", "a number"), ("true", "a number")] {
            let problem =
                read_items(&format!("[[item]]\nkind='numeric'\nprompt='a'\nnumber=[{{value={value}}}]")).unwrap_err();
            assert!(problem.line == 4 && problem.message.contains(expected), "{problem}");
        }
    }
}
