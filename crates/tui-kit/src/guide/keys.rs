//! Renders a program's key reference as Markdown.

use std::fmt::Write as _;

use super::Chapter;
use crate::action::Scope;

/// Renders the key reference. Each action group appears once, with its keys and the screens that use it.
pub fn keys(program: &str, scopes: &[Scope]) -> String {
    let mut text = format!(
        "# Keys of {program}\n\n`keys.toml` in the configuration directory changes them: the table is the name in \
         brackets, the entry the name of the action.\n"
    );
    for chapter in Chapter::all(scopes) {
        let _ = write!(
            text,
            "\n## {} (`[{}]`)\n\n{}\n\n",
            chapter.group.title,
            chapter.group.name,
            chapter.describe_screens()
        );
        text.push_str("| keys | action | what it does |\n|---|---|---|\n");
        for action in chapter.group.actions {
            let keys: Vec<String> = action.keys.iter().map(|key| format!("`{}`", key.replace('|', "\\|"))).collect();
            let _ = writeln!(text, "| {} | `{}` | {} |", keys.join(" "), action.name, action.help.replace('|', "\\|"));
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::LIST;

    #[test]
    fn guide_lists_each_action_once() {
        const SCOPES: &[Scope] = &[
            Scope { name: "home", title: "Home", groups: &[&LIST] },
            Scope { name: "grades", title: "Grades", groups: &[&LIST] },
        ];
        let text = keys("lectern-student", SCOPES);
        for action in SCOPES[0].actions() {
            assert!(text.contains(&format!("`{}` | {}", action.name, action.help)), "{action:?}");
        }
        assert_eq!(text.matches("| `j` `down` | `down` |").count(), 1);
        assert!(text.contains("On: Home, Grades."), "{text}");
        assert_eq!(text.matches("Go back, or leave a field").count(), 1);
    }
}
