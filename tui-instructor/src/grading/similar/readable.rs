//! Makes copies of notebooks and SQL files that JPlag can read. It skips both kinds by their extensions.

use serde_json::Value;

/// The end of the name of an SQL file's copy, which JPlag compares as text.
pub const SQL_COPY: &str = ".sql.txt";
/// The cell magics whose cells still hold Python.
const PYTHON_MAGICS: [&str; 2] = ["%%time", "%%capture"];

pub fn is_notebook(path: &str) -> bool {
    has_extension(path, "ipynb")
}

pub fn is_sql(path: &str) -> bool {
    has_extension(path, "sql")
}

fn has_extension(path: &str, wanted: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| extension.eq_ignore_ascii_case(wanted))
}

/// Returns the extension to add to a file's name, and the copy's content. Returns `None` if the file needs no copy, or
/// is a notebook without code.
pub fn copy_of(path: &str, content: &[u8]) -> Option<(&'static str, Vec<u8>)> {
    if is_sql(path) {
        return Some((".txt", content.to_vec()));
    }
    if !is_notebook(path) {
        return None;
    }

    let notebook: Value = serde_json::from_str(&lectern_base::encoding::decode(content).text).ok()?;
    let metadata = &notebook["metadata"];
    let language = metadata["kernelspec"]["language"].as_str().or(metadata["language_info"]["name"].as_str());
    let extension = match language.unwrap_or("python").to_lowercase().as_str() {
        "python" | "python3" => ".py",
        "r" => ".r",
        _ => ".txt",
    };

    let cells = notebook["cells"].as_array()?.iter().filter(|cell| cell["cell_type"] == "code");
    let code: Vec<String> =
        cells.map(source).map(|cell| if extension == ".py" { without_magics(&cell) } else { cell }).collect();
    (!code.is_empty()).then(|| (extension, code.join("\n").into_bytes()))
}

/// A cell's source is a list of lines, or one text.
fn source(cell: &Value) -> String {
    match &cell["source"] {
        Value::Array(lines) => lines.iter().filter_map(Value::as_str).collect(),
        other => other.as_str().unwrap_or_default().to_owned(),
    }
}

/// Replaces Jupyter's own commands with valid Python, because JPlag drops a submission that has a syntax error.
fn without_magics(cell: &str) -> String {
    let is_foreign = cell.starts_with("%%") && !PYTHON_MAGICS.iter().any(|magic| cell.starts_with(magic));
    let mut code = String::new();
    for line in cell.lines() {
        // With a space after it, `%` is an operator that continues the previous line.
        let statement = line.trim_start();
        let command = statement.strip_prefix(['%', '!', '?']);
        let indent = &line[..line.len() - statement.len()];

        if is_foreign {
            code.extend(["# ", line]);
        } else if command.is_some_and(|rest| !rest.starts_with([' ', '=']) || line.starts_with('!')) {
            code.extend([indent, "pass  # ", statement]);
        } else if let Some((target, _)) = line.split_once(" = !").filter(|(target, _)| !target.contains(['"', '\''])) {
            code.extend([target, " = None"]);
        } else {
            code.push_str(line);
        }
        code.push('\n');
    }
    code
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn notebook_becomes_its_code() {
        let notebook = json!({"cells": [
            {"cell_type": "markdown", "source": ["# The mean"]},
            {"cell_type": "code", "source": ["if 1:\n", "  %pwd\n", "a = !ls\n", "x = (7\n", "  % 2)"], "outputs": ["1"]},
            {"cell_type": "code", "source": "%%bash\nls"},
        ]});
        let (extension, code) = copy_of("a.IPYNB", notebook.to_string().as_bytes()).unwrap();

        assert_eq!(extension, ".py");
        assert_eq!(
            String::from_utf8(code).unwrap(),
            "if 1:\n  pass  # %pwd\na = None\nx = (7\n  % 2)\n\n# %%bash\n# ls\n"
        );
    }

    #[test]
    fn copy_has_the_files_language() {
        let in_r = json!({"metadata": {"kernelspec": {"language": "R"}}, "cells": [{"cell_type": "code"}]}).to_string();
        let extension = |path, content: &str| copy_of(path, content.as_bytes()).map(|(extension, _)| extension);

        assert_eq!([extension("a.ipynb", &in_r), extension("a.sql", "SELECT 1")], [Some(".r"), Some(".txt")]);
        assert_eq!([extension("a.ipynb", "broken"), extension("a.py", &in_r)], [None, None]);
    }
}
