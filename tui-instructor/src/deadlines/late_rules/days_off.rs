//! Weekends and holidays as text.

use std::collections::BTreeSet;

use jiff::Span;
use jiff::civil::Date;
use lectern_proto::v1;

const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

/// The longest range of holidays, in days.
const MAX_RANGE: usize = 366;

/// Parses dates and ranges such as `2026-12-21..2027-01-03`, separated by spaces or commas.
pub fn parse_holidays(text: &str) -> Result<BTreeSet<String>, String> {
    let date = |text: &str| text.parse::<Date>().map_err(|_| format!("`{text}` is not a date; write 2026-12-25"));
    let mut days = BTreeSet::new();
    for part in text.split([' ', ',']).filter(|part| !part.is_empty()) {
        let (first, last) = part.split_once("..").unwrap_or((part, part));
        let (first, last) = (date(first)?, date(last)?);
        let range: Vec<Date> =
            first.series(Span::new().days(1)).take_while(|day| *day <= last).take(MAX_RANGE + 1).collect();
        if !(1..=MAX_RANGE).contains(&range.len()) {
            return Err(format!("`{part}` must end after it begins, and within a year"));
        }
        days.extend(range.iter().map(Date::to_string));
    }
    Ok(days)
}

/// Parses weekdays such as `fri,sat` into numbers, where Monday is 1 and Sunday is 7.
pub fn parse_weekend(text: &str) -> Result<Vec<u32>, String> {
    let number = |typed: &str| {
        let found = WEEKDAYS.iter().zip(1..).find(|(name, _)| typed.len() >= 3 && name.starts_with(typed));
        found.map(|(_, number)| number).ok_or_else(|| format!("`{typed}` is not a day of the week, such as sat"))
    };
    text.to_lowercase().split([' ', ',']).filter(|day| !day.is_empty()).map(number).collect()
}

/// Formats weekday numbers as text that [`parse_weekend`] accepts. An empty list means the default, `sat,sun`.
pub fn format_weekend(weekend: &[u32]) -> String {
    let weekend = if weekend.is_empty() { &[6, 7][..] } else { weekend };
    let days = WEEKDAYS.iter().zip(1..).filter(|(_, number)| weekend.contains(number));
    days.map(|(name, _)| &name[..3]).collect::<Vec<_>>().join(",")
}

/// Adds and removes holidays, and replaces the weekend if one is given.
pub fn change(
    before: &v1::DaysOff,
    added: &[String],
    removed: &[String],
    weekend: Option<&str>,
) -> Result<v1::DaysOff, String> {
    let mut holidays: BTreeSet<String> = before.holidays.iter().cloned().collect();
    holidays.extend(parse_holidays(&added.join(" "))?);
    Ok(v1::DaysOff {
        weekend: weekend.map_or_else(|| Ok(before.weekend.clone()), parse_weekend)?,
        holidays: holidays.difference(&parse_holidays(&removed.join(" "))?).cloned().collect(),
    })
}

#[cfg(test)]
mod tests {
    use lectern_grading::late_text::format_holidays;

    use super::*;

    #[test]
    fn holidays_and_weekends_are_parsed_and_formatted_back() {
        let typed = "2026-11-26 2026-12-30..2027-01-02";
        let days = Vec::from_iter(parse_holidays(typed).unwrap());
        assert_eq!((days.len(), format_holidays(&days)), (5, typed.into()));
        for bad in ["christmas", "2026-02-30", "2026-12-30..2026-12-01", "2026-01-01..2036-01-01"] {
            assert!(parse_holidays(bad).is_err(), "{bad}");
        }
        assert_eq!(format_weekend(&parse_weekend("Friday, sat").unwrap()), "fri,sat");
    }
}
