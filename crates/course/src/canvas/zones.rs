//! Translates the time zone names of Ruby on Rails, which Canvas exports, to IANA names.

use jiff::tz::{self, TimeZone};

/// The Rails zone names (`ActiveSupport::TimeZone::MAPPING`) that need a lookup table. Other names, such as `Berlin`,
/// equal the last part of their IANA name.
const ALIASES: [(&str, &str); 36] = [
    ("Eastern Time (US & Canada)", "America/New_York"),
    ("Central Time (US & Canada)", "America/Chicago"),
    ("Mountain Time (US & Canada)", "America/Denver"),
    ("Pacific Time (US & Canada)", "America/Los_Angeles"),
    ("Atlantic Time (Canada)", "America/Halifax"),
    ("Indiana (East)", "America/Indiana/Indianapolis"),
    ("Arizona", "America/Phoenix"),
    ("Alaska", "America/Juneau"),
    ("Hawaii", "Pacific/Honolulu"),
    ("American Samoa", "Pacific/Pago_Pago"),
    ("Saskatchewan", "America/Regina"),
    ("Newfoundland", "America/St_Johns"),
    ("Central America", "America/Guatemala"),
    ("Guadalajara", "America/Mexico_City"),
    ("Quito", "America/Lima"),
    ("Georgetown", "America/Guyana"),
    ("Brasilia", "America/Sao_Paulo"),
    ("Edinburgh", "Europe/London"),
    ("Bern", "Europe/Zurich"),
    ("St. Petersburg", "Europe/Moscow"),
    ("West Central Africa", "Africa/Algiers"),
    ("Pretoria", "Africa/Johannesburg"),
    ("Abu Dhabi", "Asia/Muscat"),
    ("Islamabad", "Asia/Karachi"),
    ("Chennai", "Asia/Kolkata"),
    ("Mumbai", "Asia/Kolkata"),
    ("New Delhi", "Asia/Kolkata"),
    ("Sri Jayawardenepura", "Asia/Colombo"),
    ("Astana", "Asia/Almaty"),
    ("Hanoi", "Asia/Bangkok"),
    ("Beijing", "Asia/Shanghai"),
    ("Osaka", "Asia/Tokyo"),
    ("Sapporo", "Asia/Tokyo"),
    ("Canberra", "Australia/Sydney"),
    ("Wellington", "Pacific/Auckland"),
    ("New Caledonia", "Pacific/Noumea"),
];

/// Returns the IANA name of a zone, or `None` if it is unknown.
pub(super) fn iana_name(name: &str) -> Option<String> {
    if let Some((_, iana)) = ALIASES.iter().find(|(alias, _)| *alias == name) {
        return Some((*iana).to_owned());
    }
    if name == "UTC" || name.contains('/') {
        return TimeZone::get(name).ok()?.iana_name().map(str::to_owned);
    }
    let city = format!("/{}", name.replace(' ', "_"));
    let zones = tz::db().available().map(|zone| zone.as_str().to_owned());
    zones.filter(|zone| zone.ends_with(&city)).min_by_key(String::len)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rails_time_zone_names_become_iana_names() {
        for (name, iana) in [
            ("Central Time (US & Canada)", Some("America/Chicago")),
            ("Mexico City", Some("America/Mexico_City")),
            ("Europe/Oslo", Some("Europe/Oslo")),
            ("Atlantis", None),
        ] {
            assert_eq!(iana_name(name).as_deref(), iana);
        }
    }
}
