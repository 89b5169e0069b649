//! Parses numbers with the decimal and thousands separators of different countries.
//!
//! `8,5` is unambiguous, but `1,234` could be 1.234 or 1234. The other numbers in the file determine what a separator
//! means. If those numbers don't settle the meaning, the ambiguous number is rejected.

use std::collections::BTreeSet;
use std::fmt;

use unicode_normalization::UnicodeNormalization as _;

/// The number of decimal places to keep.
const DECIMALS: i64 = 4;
/// The maximum number of digits before the decimal separator.
const MAX_INTEGER_DIGITS: i64 = 12;

/// A number with four decimal places. Negative ones are only written, never read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Number {
    /// The value in ten-thousandths, rounded half up.
    pub value: i64,
    /// True if rounding changed the value.
    pub rounded: bool,
}

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.value < 0 { "-" } else { "" };
        let size = self.value.unsigned_abs();
        let text = format!("{sign}{}.{:04}", size / 10_000, size % 10_000);
        f.write_str(text.trim_end_matches('0').trim_end_matches('.'))
    }
}

/// The reason why a cell can't be read as a number. The message continues a sentence that starts with the cell's text.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NumberError {
    /// The separator could be either a decimal or a thousands separator.
    #[error("can be {decimal} or {thousands}; write one of these")]
    Ambiguous {
        /// The number's value if the separator is a decimal separator. The value is written with four decimal places,
        /// so that it is unambiguous.
        decimal: String,
        /// The value if the separator is a thousands separator.
        thousands: String,
    },
    /// The cell is a spreadsheet formula.
    #[error("is a formula; save the file with its values")]
    Formula,
    /// The cell is a percentage.
    #[error("is a percentage; points are needed")]
    Percentage,
    /// The number is negative.
    #[error("is less than 0")]
    Negative,
    /// The cell is any other text.
    #[error("is not a number")]
    Text,
}

/// The number format of a file: which character is the decimal separator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NumberFormat {
    decimal: Option<char>,
    /// True if the file is comma-delimited and contains no decimal commas. Such a file probably uses decimal points,
    /// because spreadsheets that use decimal commas choose another delimiter.
    comma_delimited: bool,
    /// True for a workbook, whose numeric cells are always read with a decimal point.
    is_workbook: bool,
    has_decimal_commas: bool,
    /// A workbook's text cells in which a point may separate thousands.
    text_numbers: BTreeSet<String>,
}

impl NumberFormat {
    /// Infers the format from the unambiguous numbers among `cells`. `delimiter` is `None` for a workbook.
    pub fn detect<'a>(cells: impl IntoIterator<Item = &'a str>, delimiter: Option<u8>) -> Self {
        let (mut points, mut commas) = (false, false);
        for digits in cells.into_iter().filter_map(Digits::parse) {
            match (digits.read('.'), digits.read(',')) {
                (Some(_), None) => points = true,
                (None, Some(_)) => commas = true,
                _ => {}
            }
        }
        let decimal = match (points, commas) {
            (true, false) => Some('.'),
            (false, true) => Some(','),
            _ => None,
        };
        Self {
            decimal,
            comma_delimited: delimiter == Some(b',') && !commas,
            is_workbook: delimiter.is_none(),
            has_decimal_commas: commas,
            text_numbers: BTreeSet::new(),
        }
    }

    /// Names the [cells of a workbook that are text](crate::spreadsheet::Table::text_numbers). Beside decimal commas, they are read as
    /// in a CSV file.
    #[must_use]
    pub fn with_text_numbers(self, cells: &BTreeSet<String>) -> Self {
        if self.has_decimal_commas { Self { text_numbers: cells.clone(), ..self } } else { self }
    }

    /// Formats a number with this format's decimal separator.
    pub fn write(&self, number: Number) -> String {
        let text = number.to_string();
        if self.decimal == Some(',') && !self.is_workbook { text.replace('.', ",") } else { text }
    }

    /// Parses the number in a cell. `max` is the largest plausible value, in ten-thousandths, and is only used to
    /// resolve an ambiguous number.
    pub fn read(&self, cell: &str, max: Option<i64>) -> Result<Number, NumberError> {
        let cell = cell.trim();
        let Some(digits) = Digits::parse(cell) else {
            return Err(match cell {
                _ if cell.starts_with(['=', '@']) => NumberError::Formula,
                _ if cell.strip_suffix('%').is_some_and(|number| Digits::parse(number).is_some()) => {
                    NumberError::Percentage
                }
                _ if cell.strip_prefix(['-', '−']).is_some_and(|number| Digits::parse(number).is_some()) => {
                    NumberError::Negative
                }
                _ => NumberError::Text,
            });
        };
        let (point, comma) = match (digits.read('.'), digits.read(',')) {
            (Some(number), None) | (None, Some(number)) => return Ok(number),
            (None, None) => return Err(NumberError::Text),
            (Some(point), Some(comma)) if point.value == comma.value => return Ok(point),
            (Some(point), Some(comma)) => (point, comma),
        };
        let (decimal, thousands) = if point.value < comma.value { (point, comma) } else { (comma, point) };
        match self.decimal {
            _ if self.is_workbook && decimal == point && !self.text_numbers.contains(cell) => Ok(point),
            Some('.') => Ok(point),
            Some(_) => Ok(comma),
            None if max.is_some_and(|max| thousands.value > max) => Ok(decimal),
            None if self.comma_delimited && decimal == point => Ok(point),
            None => Err(NumberError::Ambiguous {
                decimal: format!("{}.{:04}", decimal.value / 10_000, decimal.value % 10_000),
                thousands: thousands.to_string(),
            }),
        }
    }
}

/// Returns true for a number such as `1.500`, whose point may separate either decimals or thousands.
pub(crate) fn has_ambiguous_point(cell: &str) -> bool {
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    cell.split_once('.').is_some_and(|(before, after)| {
        (1..=3).contains(&before.len()) && after.len() == 3 && is_digits(before) && is_digits(after)
    })
}

/// A number split into its digits, separators and exponent.
struct Digits {
    values: Vec<u8>,
    /// Each separator, with the number of digits before it.
    separators: Vec<(char, usize)>,
    exponent: Option<i64>,
}

impl Digits {
    fn parse(cell: &str) -> Option<Self> {
        let text: String = cell.trim().nfkc().collect();
        let text = text.strip_prefix('+').unwrap_or(&text);
        let (number, exponent) = match text.split_once(['e', 'E']) {
            Some((number, exponent)) => {
                (number, Some(exponent.parse().ok().filter(|it: &i64| it.unsigned_abs() < 100)?))
            }
            None => (text, None),
        };
        let (mut digits, mut separators) = (Vec::new(), Vec::new());
        for c in number.chars() {
            match c {
                '0'..='9' => digits.push(u8::try_from(c).ok()? - b'0'),
                '.' | ',' | ' ' | '\'' | '’' => separators.push((c, digits.len())),
                _ => return None,
            }
        }
        (!digits.is_empty()).then_some(Self { values: digits, separators, exponent })
    }

    /// Reads the number with `decimal` as the decimal separator. Returns `None` if that reading is invalid.
    fn read(&self, decimal: char) -> Option<Number> {
        let (whole, others) = match self.separators.split_last() {
            Some(((separator, position), others)) if *separator == decimal => (*position, others),
            _ => (self.values.len(), &self.separators[..]),
        };
        let Some((thousands, first)) = others.first() else { return self.value(whole) };
        let ends = others.iter().skip(1).map(|(_, position)| *position).chain([whole]);
        let are_thousands = *thousands != decimal
            && self.exponent.is_none()
            && (1..=3).contains(first)
            && self.values[0] != 0
            && others.iter().all(|(separator, _)| separator == thousands)
            && others.iter().map(|(_, position)| *position).zip(ends).all(|(begin, end)| end == begin + 3);
        if are_thousands { self.value(whole) } else { None }
    }

    /// Returns the number's value. `whole` is the count of digits before the decimal separator.
    fn value(&self, whole: usize) -> Option<Number> {
        let zeros = self.values.iter().take_while(|digit| **digit == 0).count();
        let digits = &self.values[zeros..];
        let whole = i64::try_from(whole).ok()? - i64::try_from(zeros).ok()? + self.exponent.unwrap_or(0);
        if digits.is_empty() {
            return Some(Number { value: 0, rounded: false });
        }
        if whole > MAX_INTEGER_DIGITS {
            return None;
        }
        let significant_digits = whole + DECIMALS;
        let digit = |at: i64| usize::try_from(at).ok().and_then(|at| digits.get(at)).copied().unwrap_or(0);
        let value = (0..significant_digits).fold(0, |value, at| value * 10 + i64::from(digit(at)));
        let rest = usize::try_from(significant_digits).unwrap_or(0).min(digits.len());
        let rounded = digits[rest..].iter().any(|digit| *digit != 0);
        Some(Number { value: value + i64::from(digit(significant_digits) >= 5), rounded })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn read(cells: &[&str], delimiter: u8) -> Vec<String> {
        let numbers = NumberFormat::detect(cells.iter().copied(), Some(delimiter));
        let describe =
            |cell: &&str| numbers.read(cell, None).map_or_else(|why| why.to_string(), |number| number.to_string());
        cells.iter().map(describe).collect()
    }

    #[test]
    fn infers_decimal_separator_from_other_cells() {
        assert_eq!(read(&["1,234.50", "1,234", "1.234", "7"], b','), ["1234.5", "1234", "1.234", "7"]);
        assert_eq!(read(&["1.234,50", "1,234", "1.234", "7"], b';'), ["1234.5", "1.234", "1234", "7"]);
        assert_eq!(read(&["1 234,5", "1.234", "0,125"], b';'), ["1234.5", "1234", "0.125"]);
        assert_eq!(read(&["1'234.5", "1.234.567"], b';')[0], "1234.5");
    }

    #[test]
    fn rejects_ambiguous_numbers_without_context() {
        assert_eq!(read(&["1,234"], b';'), ["can be 1.2340 or 1234; write one of these"]);
        assert_eq!(read(&["1,234"], b','), ["can be 1.2340 or 1234; write one of these"]);
        assert_eq!(read(&["1.234"], b';'), ["can be 1.2340 or 1234; write one of these"]);
        assert_eq!(read(&["8.333"], b','), ["8.333"], "the dot is read as a decimal point");
        assert_eq!(read(&["8.5", "8,5", "1.234"], b';')[2], "can be 1.2340 or 1234; write one of these");
        let numbers = NumberFormat::default();
        assert_eq!(numbers.read("1,234", Some(200_000)).map(|it| it.to_string()), Ok("1.234".into()));
    }

    #[test]
    fn parses_number_notations_and_rejects_other_text() {
        for (cell, number) in [
            ("8.333333333333334", "8.3333"),
            ("6.66666", "6.6667"),
            ("1.25E+1", "12.5"),
            ("5e-1", "0.5"),
            ("１２", "12"),
            ("007.50", "7.5"),
            (".5", "0.5"),
            ("9.99999", "10"),
            ("1e-9", "0"),
            ("=1+1", "is a formula; save the file with its values"),
            ("85 %", "is a percentage; points are needed"),
            ("-1", "is less than 0"),
            ("12-10-2026", "is not a number"),
            ("1.2.3", "is not a number"),
            ("NaN", "is not a number"),
            ("1e99", "is not a number"),
            ("1e-9223372036854775808", "is not a number"),
            ("", "is not a number"),
        ] {
            assert_eq!(read(&[cell], b','), [number], "{cell}");
        }
    }

    #[test]
    fn writes_negative_numbers() {
        assert_eq!([-5_000, -100_000].map(|value| Number { value, rounded: false }.to_string()), ["-0.5", "-10"]);
    }

    proptest! {
        #[test]
        fn parses_common_locale_formats(value in 0i64..100_000_000_000) {
            let (whole, decimals) = (value / 10_000, value % 10_000);
            let digits = whole.to_string();
            let grouped = |mark: &str| {
                let groups: Vec<String> = digits.as_bytes().rchunks(3).rev()
                    .map(|group| String::from_utf8_lossy(group).into_owned()).collect();
                groups.join(mark)
            };
            for (thousands, decimal) in [(",", "."), (".", ","), (" ", ","), ("'", "."), ("", "."), ("", ",")] {
                let cell = format!("{}{decimal}{decimals:04}", grouped(thousands));
                prop_assert_eq!(NumberFormat::default().read(&cell, None).map(|it| it.value), Ok(value), "{}", cell);
            }
        }

        #[test]
        fn arbitrary_text_does_not_panic(text in "[0-9.,' eE+%=-]{0,40}") {
            let _ = NumberFormat::detect([&*text], Some(b';')).read(&text, Some(5));
        }
    }
}
