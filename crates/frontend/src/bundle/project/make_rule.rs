//! Finds the command behind a target of make that is only a shortcut, such as `test:` for `pytest -x`.

use super::command_line::split;
use super::recipes::has_target;

/// Signs that a makefile may run a command in another way than a shell would.
const SETTINGS: [&str; 9] = ["export", "EXPORT", "include", "PATH", "SHELL", "FLAGS", "%", "\nif", "define"];

/// Returns the words of the command that `make TARGET` runs, if its rule has one plain line and no prerequisites.
pub(super) fn only_command(words: &[String], makefile: &str) -> Option<Vec<String>> {
    let is_harmless = |word: &&str| matches!(*word, "-s" | "--silent" | "-k" | "--keep-going" | "-B");
    let words: Vec<&str> = words.iter().map(String::as_str).filter(|word| !is_harmless(word)).collect();
    let ["make", target] = words[..] else { return None };

    let makefile = format!("\n{makefile}");
    let rules = makefile.lines().filter(|line| has_target(line, target)).count();
    if rules != 1 || SETTINGS.iter().any(|sign| makefile.contains(sign)) {
        return None;
    }

    let lines = makefile.lines().filter(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
    let mut lines = lines.skip_while(|line| !has_target(line, target));
    let (_, prerequisites) = lines.next()?.split('#').next()?.split_once(':')?;
    let commands: Vec<&str> = lines.map_while(|line| line.strip_prefix('\t')).collect();
    match commands[..] {
        [command] if prerequisites.trim().is_empty() && !command.contains('$') => {
            split(command.trim_start_matches('@'))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_plain_rule_is_a_shortcut() {
        let command = |makefile| only_command(&split("make -s test").unwrap(), makefile).map(|words| words.join(" "));
        assert_eq!(command(".PHONY: test\ntest: # all\n\t@pytest -x\n\nclean:\n\trm a").unwrap(), "pytest -x");

        for makefile in [
            "test: data\n\tpytest",
            "test:\n\tpytest\ntest: data",
            "test:\n\tpytest a\n\n\tpytest b",
            "test:\n\tpytest $(FILES)",
            "export A=1\ntest:\n\tpytest",
            "ifdef A\ntest:\n\tpytest\nendif",
        ] {
            assert_eq!(command(makefile), None, "{makefile}");
        }
    }
}
