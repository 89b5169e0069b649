//! Chooses and checks the name of a file that the student's editor is to create in the working folder.

use lectern_diagnosis::SourceFile;

use crate::workbench::WorkFile;

/// Returns the file that a test's output reports as missing, if it can be created.
pub fn missing(output: &str, files: &[WorkFile]) -> Option<String> {
    let names: Vec<_> = files.iter().map(|file| SourceFile { name: file.name.clone(), text: String::new() }).collect();
    lectern_diagnosis::missing_file(output, &names).filter(|name| problem(name, files).is_none())
}

/// Says why `name` can't be a new file. A name can come from a test's output, so it must not leave the folder.
pub fn problem(name: &str, files: &[WorkFile]) -> Option<&'static str> {
    let is_folder = |path: &str| files.iter().any(|file| file.name.starts_with(&format!("{path}/")));
    let (folder, base) = name.rsplit_once('/').map_or((None, name), |(folder, base)| (Some(folder), base));
    if matches!(base, "" | "." | "..")
        || base.contains(['\\', ':'])
        || base.contains(char::is_control)
        || is_folder(name)
    {
        Some("Type a file name, such as main.py.")
    } else if folder.is_some_and(|folder| !is_folder(folder)) {
        Some("Your work has no such folder.")
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_file_stays_in_folder() {
        let files = [WorkFile { name: "src/a.py".into(), size: 1, modified: std::time::UNIX_EPOCH }];
        let missing = |name| missing(&format!("python3: can't open file '{name}': [Errno 2]"), &files);
        for name in ["b.py", "src/b.py"] {
            assert_eq!(missing(name).as_deref(), Some(name));
        }
        for name in ["src/a.py", "src", "../b.py", "/b.py", "src/../../b.py", "..", "lib/b.py", "C:b.py", "..\\b.py"] {
            assert_eq!(missing(name), None, "{name}");
        }
    }
}
