//! Parses dates as people say them, such as `fri`, `tomorrow 9am` or `Jan 19`.

use jiff::Span;
use jiff::civil::{Date, DateTime, Time};

const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
/// A date without a year usually means its next occurrence, but may lie up to this many days in the past. This lets
/// people enter work that was due last week.
const RECENT_DAYS: i64 = 30;

/// Whether to interpret a weekday, or a date without a year, as being in the future or in the past.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    Future,
    Past,
}

/// Returns the day that `text` names, and its time if it has one.
pub(super) fn parse(text: &str, now: DateTime, direction: Direction) -> Option<(Date, Option<Time>)> {
    let text = text.to_lowercase().replace(',', " ").replace(" am", "am").replace(" pm", "pm");
    let mut words: Vec<&str> = text.split_whitespace().filter(|word| *word != "at").collect();
    let time = words.last().and_then(|word| parse_time(word));
    if time.is_some() {
        words.pop();
    }
    let today = now.date();
    let day = match words[..] {
        ["today"] => today,
        ["tomorrow"] => today.tomorrow().ok()?,
        ["yesterday"] => today.yesterday().ok()?,
        // Weeks begin on Monday.
        ["next", word] | [word, "next", "week"] | ["next", "week", word] => {
            let days = 7 - today.weekday().to_monday_zero_offset() + find_name(&WEEKDAYS, word)?;
            today.checked_add(Span::new().days(days)).ok()?
        }
        [word] | ["this", word] => {
            let ahead = days_until(word, today)?;
            let days = match direction {
                Direction::Future if ahead == 0 && time.is_some_and(|time| time < now.time()) => 7,
                Direction::Past if ahead > 0 => ahead - 7,
                _ => ahead,
            };
            today.checked_add(Span::new().days(days)).ok()?
        }
        // In input such as `Tue Jan 19`, the date must really fall on that weekday.
        [first, ref rest @ ..] if days_until(first, today).is_some() => {
            parse_date(rest, today, direction).filter(|day| days_until(first, *day) == Some(0))?
        }
        _ => parse_date(&words, today, direction)?,
    };
    Some((day, time))
}

/// Returns the index of the month or weekday in `names` that starts with `word`, which needs at least three letters.
fn find_name(names: &[&str], word: &str) -> Option<i8> {
    let word = word.trim_end_matches('.');
    i8::try_from(names.iter().position(|name| word.len() >= 3 && name.starts_with(word))?).ok()
}

/// Returns the number of days from `day` until the named weekday, from 0 to 6.
fn days_until(weekday: &str, day: Date) -> Option<i64> {
    Some(i64::from(find_name(&WEEKDAYS, weekday)? - day.weekday().to_monday_zero_offset()).rem_euclid(7))
}

/// Parses a month's name and a day in either order, followed by an optional year.
fn parse_date(words: &[&str], today: Date, direction: Direction) -> Option<Date> {
    let [first, second, rest @ ..] = words else { return None };
    let (month, day) = match find_name(&MONTHS, first) {
        Some(month) => (month, *second),
        None => (find_name(&MONTHS, second)?, *first),
    };
    let digits = ["st", "nd", "rd", "th", "."].into_iter().find_map(|ending| day.strip_suffix(ending)).unwrap_or(day);
    let day: i8 = digits.parse().ok()?;
    let in_year = |year: i16| Date::new(year, month + 1, day).ok();
    let mut nearby = (today.year() - 1..=today.year() + 1).filter_map(in_year);
    match (rest, direction) {
        ([year], _) if year.len() == 4 => in_year(year.parse().ok()?),
        ([], Direction::Future) => {
            let earliest = today.checked_sub(Span::new().days(RECENT_DAYS)).ok()?;
            nearby.find(|date| *date >= earliest)
        }
        ([], Direction::Past) => nearby.rfind(|date| *date <= today),
        _ => None,
    }
}

/// Parses `17:00`, `5pm`, `5:30pm` or `noon`. 23:59 is treated as 23:59:59.
fn parse_time(word: &str) -> Option<Time> {
    let word = if word == "noon" { "12:00" } else { word };
    let (clock, offset) = match (word.strip_suffix("am"), word.strip_suffix("pm")) {
        (Some(clock), _) => (clock, Some(0)),
        (_, Some(clock)) => (clock, Some(12)),
        _ => (word, None),
    };
    let (hour, minute) = clock.split_once(':').or_else(|| offset.map(|_| (clock, "00")))?;
    let hour: i8 = hour.parse().ok()?;
    let minute: i8 = minute.parse().ok().filter(|_| minute.len() == 2)?;
    let hour = match offset {
        Some(offset) if (1..=12).contains(&hour) => hour % 12 + offset,
        Some(_) => return None,
        None => hour,
    };
    Time::new(hour, minute, if (hour, minute) == (23, 59) { 59 } else { 0 }, 0).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses `text` at noon on Saturday, 26 December 2026.
    fn read(text: &str, direction: Direction) -> Option<String> {
        let (day, time) = parse(text, DateTime::constant(2026, 12, 26, 12, 0, 0, 0), direction)?;
        Some(time.map_or_else(|| day.to_string(), |time| format!("{day} {time}")))
    }

    #[test]
    fn informal_future_dates_are_parsed() {
        for (text, expected) in [
            ("fri", "2027-01-01"),
            ("Friday at 5 pm", "2027-01-01 17:00:00"),
            ("sat", "2026-12-26"),
            ("sat 9:00", "2027-01-02 09:00:00"),
            ("tomorrow noon", "2026-12-27 12:00:00"),
            ("today 11:59pm", "2026-12-26 23:59:59"),
            ("this fri", "2027-01-01"),
            ("next sunday 18:00", "2027-01-03 18:00:00"),
            ("Monday next week", "2026-12-28"),
            ("Jan 19", "2027-01-19"),
            ("19th January 12am", "2027-01-19 00:00:00"),
            ("Tue, Jan 19, 2027", "2027-01-19"),
            ("dec 20", "2026-12-20"),
            ("Sept 1", "2027-09-01"),
        ] {
            assert_eq!(read(text, Direction::Future).as_deref(), Some(expected), "{text}");
        }
    }

    #[test]
    fn informal_past_dates_are_parsed() {
        for (text, expected) in [("fri", "2026-12-25"), ("sat", "2026-12-26"), ("Jan 19", "2026-01-19")] {
            assert_eq!(read(text, Direction::Past).as_deref(), Some(expected), "{text}");
        }
    }

    #[test]
    fn impossible_or_incomplete_dates_are_rejected() {
        for text in ["", "fr", "17:00", "Feb 30", "Mon Jan 19", "fri 13pm", "fri 25:00", "fri 5", "1 2", "Jan 19 27"] {
            assert_eq!(read(text, Direction::Future), None, "{text}");
        }
    }
}
