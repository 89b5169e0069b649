//! Parses the date formats that registrars use.

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;

/// Parses a date and returns the earliest and latest day that it could mean. The two differ if the order of day and
/// month is ambiguous.
fn parse_date(text: &str) -> Option<(Date, Date)> {
    if let Ok(time) = text.parse::<Timestamp>() {
        let day = time.to_zoned_datetime(TimeZone::UTC).date();
        return Some((day, day));
    }
    for format in ["%d %b %Y", "%d %B %Y", "%d-%b-%Y", "%b %d, %Y", "%B %d, %Y"] {
        if let Ok(day) = Date::strptime(format, text) {
            return Some((day, day));
        }
    }
    let first = text.split([' ', 'T']).next().unwrap_or_default();
    let parts: Vec<i16> = first.split(['-', '/', '.']).map(|part| part.parse().ok()).collect::<Option<_>>()?;
    let [one, two, three] = parts[..] else { return None };
    let date = |year: i16, month: i16, day: i16| {
        Date::new(year, i8::try_from(month).ok()?, i8::try_from(day).ok()?).ok().filter(|_| year >= 1900)
    };
    if one > 31 {
        return date(one, two, three).map(|day| (day, day));
    }
    let readings = [date(three, two, one), date(three, one, two).filter(|_| !first.contains('.'))];
    let readings = readings.into_iter().flatten();
    Some((readings.clone().min()?, readings.max()?))
}

/// Returns true if the date in `text` is before the UTC date of `now`. Returns an error message if the date is invalid,
/// or if the result depends on how an ambiguous date is read.
pub(crate) fn has_passed(text: &str, now: Timestamp) -> Result<bool, String> {
    let today = now.to_zoned_datetime(TimeZone::UTC).date();
    match parse_date(text) {
        Some((_, latest)) if latest < today => Ok(true),
        Some((earliest, _)) if earliest >= today => Ok(false),
        Some((earliest, latest)) => Err(format!("the date `{text}` can be {earliest} or {latest}; write one of these")),
        None => Err(format!("`{text}` is not a date; write it as 2026-09-01")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognizes_past_dates_in_common_formats() {
        let now = "2026-04-05T12:00:00Z".parse().unwrap();
        for past in
            ["2026-04-04T23:00:00Z", "2026-4-04 00:00:00-06:00", "4.4.2026", "31/01/2026", "1/31/2026", "3 Apr 2026"]
        {
            assert_eq!(has_passed(past, now), Ok(true), "{past}");
        }
        for ahead in ["2026-04-05", "2026/12/01", "06.04.2026", "Apr 6, 2026"] {
            assert_eq!(has_passed(ahead, now), Ok(false), "{ahead}");
        }
        assert!(has_passed("03/05/2026", now).unwrap_err().contains("2026-03-05 or 2026-05-03"));
        assert!(has_passed("45678", now).unwrap_err().contains("not a date"));
    }
}
