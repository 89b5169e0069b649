//! Decides from a page's settings whether it is hidden.
//!
//! The rules follow <https://jekyllrb.com/docs/front-matter/>, <https://gohugo.io/configuration/front-matter/> and
//! <https://quarto.org/docs/websites/website-drafts.html>.

use jiff::Timestamp;
use serde_json::Value;

use super::Hold;
use crate::folder::Today;
use crate::folder::schema::{Edge, plain, read_moment};
use crate::{Problem, Result};

/// A page's settings, including those that it inherits from its site.
pub(super) struct Page<'a> {
    pub path: &'a str,
    pub settings: &'a Value,
    /// True if the site holds back a page until its `date`. Elsewhere, that is only the day of a lecture.
    pub waits_for_date: bool,
    /// The current time, and the course's time zone.
    pub today: &'a Today,
}

/// Reads a truth value as YAML 1.1 spells it, which is Jekyll's version.
pub(super) fn truth(value: &Value) -> Option<bool> {
    match plain(value).to_lowercase().as_str() {
        "true" | "yes" | "on" | "1" => Some(true),
        "false" | "no" | "off" | "0" => Some(false),
        _ => None,
    }
}

impl Page<'_> {
    /// Returns what holds the page back. Fails if a setting about its visibility can't be read.
    pub(super) fn hold(&self) -> Result<Option<Hold>> {
        if self.settings.get("release_in_days").is_some() {
            return Err(self.unreadable("release_in_days", "it between +++ lines at the very top of a UTF-8 .md file"));
        }
        if let Some(reason) = self.reason_to_hide()? {
            return Ok(Some(Hold::forever(reason)));
        }

        let until = |name: &str, until_ms| Hold { until_ms, reason: format!("`{name}`") };
        for name in ["release", "publishdate", "pubdate"] {
            if let Some(at_ms) = self.required_time(name)? {
                return Ok(Some(until(name, at_ms)));
            }
        }
        if let Some(at_ms) = self.time("published") {
            return Ok(Some(until("published", at_ms)));
        }
        Ok(if self.waits_for_date { self.time("date").map(|at_ms| until("date", at_ms)) } else { None })
    }

    fn reason_to_hide(&self) -> Result<Option<String>> {
        for (name, hiding) in [("draft", true), ("headless", true), ("published", false)] {
            let Some(value) = self.settings.get(name) else { continue };
            // For Hugo, `published` is a date.
            let is_harmless = if name == "published" { self.time(name).is_some() } else { value.is_null() };
            match truth(value) {
                Some(flag) if flag == hiding => return Ok(Some(format!("`{name}: {flag}`"))),
                None if !is_harmless => return Err(self.unreadable(name, "true or false")),
                _ => {}
            }
        }

        for name in ["build", "_build"] {
            let render = &self.settings[name]["render"];
            if matches!(render.as_str(), Some("never" | "link")) || truth(render) == Some(false) {
                return Ok(Some(format!("`{name}.render`")));
            }
        }

        for name in ["expirydate", "unpublishdate"] {
            if self.required_time(name)?.is_some_and(|at_ms| at_ms <= self.today.now_ms) {
                return Ok(Some(format!("`{name}`")));
            }
        }
        Ok(None)
    }

    fn time(&self, name: &str) -> Option<i64> {
        // Jekyll has a space before the offset, as in `2027-01-26 18:00:00 +0100`.
        let text = plain(self.settings.get(name)?).replace(" +", "+").replace(" -", "-");
        let time = read_moment(&Value::String(text), Edge::Start, &self.today.zone).ok()?;
        Some(time.as_str()?.parse::<Timestamp>().ok()?.as_millisecond())
    }

    fn required_time(&self, name: &str) -> Result<Option<i64>> {
        let value = &self.settings[name];
        if value.is_null() || value.as_str() == Some("") {
            return Ok(None);
        }
        self.time(name).map(Some).ok_or_else(|| self.unreadable(name, "a date such as 2027-01-26"))
    }

    fn unreadable(&self, name: &str, wanted: &str) -> Problem {
        let value = &self.settings[name];
        Problem::new(
            self.path,
            format!("can't tell if students may see this page: `{name}` is {value}; write {wanted}"),
        )
    }
}
