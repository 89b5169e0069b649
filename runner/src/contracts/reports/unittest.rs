//! Gives the tests of Python's unittest the same names in every version, since the instructor's may not be the runner's.

/// Shortens `test_a (module.Class.test_a)`, which Python prints since 3.11, to `test_a (module.Class)`.
pub(crate) fn with_short_names(output: &str) -> String {
    output.split_inclusive('\n').map(|line| shorten(line).unwrap_or_else(|| line.to_owned())).collect()
}

fn shorten(line: &str) -> Option<String> {
    let (before, rest) = line.split_once(" (")?;
    let (path, after) = rest.split_once(')')?;
    let (class, name) = path.rsplit_once('.')?;
    (name.starts_with("test") && before.ends_with(name)).then(|| format!("{before} ({class}){after}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_the_same_in_every_version() {
        let old = "test_a (m.T) ... ok\nFAIL: test_b (m.T)\ntest_c (0.1s)";

        assert_eq!(with_short_names("test_a (m.T.test_a) ... ok\nFAIL: test_b (m.T.test_b)\ntest_c (0.1s)"), old);
        assert_eq!(with_short_names(old), old);
    }
}
