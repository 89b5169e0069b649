//! Parses and formats time limits such as `90s`, `45m`, `2h` and `none`.

/// Parses a time limit such as `45m` into seconds. Returns 0 for `none`.
pub fn parse(text: &str) -> Result<u32, String> {
    let problem = || format!("`{text}` is not a time; write it as 45m, 90s or 2h, or none for no limit");
    if text == "none" {
        return Ok(0);
    }
    let unit = text.chars().last().ok_or_else(problem)?;
    let number: u32 = text.strip_suffix(unit).and_then(|number| number.parse().ok()).ok_or_else(problem)?;
    let factor = match unit {
        's' => 1,
        'm' => 60,
        'h' => 3_600,
        _ => return Err(problem()),
    };
    number.checked_mul(factor).filter(|seconds| *seconds > 0).ok_or_else(problem)
}

/// Formats seconds as a time limit, in the shortest form that [`parse`] accepts.
pub fn format(seconds: u32) -> String {
    match seconds {
        0 => "none".into(),
        _ if seconds.is_multiple_of(3_600) => format!("{}h", seconds / 3_600),
        _ if seconds.is_multiple_of(60) => format!("{}m", seconds / 60),
        _ => format!("{seconds}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_limits_round_trip() {
        for (text, seconds) in [("none", 0), ("90s", 90), ("45m", 2_700), ("2h", 7_200)] {
            assert_eq!(parse(text), Ok(seconds));
            assert_eq!(format(seconds), text);
        }
        for wrong in ["", "0m", "5", "m", "-1m", "1d", "9999999999h", "1é"] {
            assert!(parse(wrong).is_err(), "{wrong}");
        }
    }
}
