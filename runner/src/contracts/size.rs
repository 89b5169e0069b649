//! Limits on the contents of a checker's result. Once parsed, a small file can take a hundred times its size in memory.

use super::Parsed;

const MAX_TESTS: usize = 50_000;
/// The maximum number of values in a JSON result.
const MAX_JSON_VALUES: usize = 500_000;

/// Refuses a result with too many tests.
pub fn check_tests(count: usize) -> Parsed<()> {
    if count > MAX_TESTS { Err(format!("it has more than {MAX_TESTS} tests")) } else { Ok(()) }
}

/// Refuses JSON with too many values, without parsing it.
pub fn check_json(json: &[u8]) -> Parsed<()> {
    let (mut values, mut in_string, mut is_escaped) = (0, false, false);
    for byte in json {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => in_string = !in_string,
            b',' | b'[' | b'{' if !in_string => values += 1,
            _ => {}
        }
        if values > MAX_JSON_VALUES {
            return Err(format!("it has more than {MAX_JSON_VALUES} JSON values"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_string_is_counted_as_one_value() {
        let zeros = "0,".repeat(MAX_JSON_VALUES);
        assert_eq!(check_json(format!("[{zeros}0]").as_bytes()).unwrap_err(), "it has more than 500000 JSON values");
        assert_eq!(check_json(format!(r#"["\"{zeros}"]"#).as_bytes()), Ok(()));
    }
}
