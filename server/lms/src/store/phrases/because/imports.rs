//! Refusals about imported files.

refusals! {
    not_csv(file, problem) BadRows: "{file} can't be read as comma-separated values: {problem}";
    empty_file(file) BadRows: "{file} is empty", "its first line must name the columns";
    not_separated_by_commas(file) BadRows: "the columns of {file} must be separated by commas";
    file_too_large(file, limit, unit) TooLarge: "{file} has more than {limit} {unit}", "split it";
    bad_utf16(file) BadUtf8: "{file} is damaged UTF-16", "save it as \"CSV UTF-8\"";
    bad_utf8(file, line) BadUtf8: "{file} is not UTF-8 on line {line}", "save it as \"CSV UTF-8\"";
    column_twice(file, name) BadRows: "{file} has the column `{name}` twice", "remove one";
    bad_rows(rows, line, problem) BadRows: "{rows bad row}, nothing was imported (line {line}: {problem})",
        "correct the file and import it again";
}
