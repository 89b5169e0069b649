//! Tells a file's language from its extension. To support another language, add a row.

/// What a language is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Programs, queries and descriptions of hardware.
    Code,
    /// Web pages.
    Page,
    /// The styles of web pages.
    Style,
    /// Data, settings and the sources of documents.
    Data,
}

/// A language whose files are plain text.
#[derive(Debug)]
pub struct Language {
    extensions: &'static [&'static str],
    /// What it is for.
    pub kind: Kind,
    /// JPlag's name for it, if JPlag reads files with these extensions.
    pub jplag: Option<&'static str>,
}

const fn row(kind: Kind, extensions: &'static [&'static str]) -> Language {
    Language { extensions, kind, jplag: None }
}

const fn code(extensions: &'static [&'static str]) -> Language {
    row(Kind::Code, extensions)
}

const fn jplag(name: &'static str, extensions: &'static [&'static str]) -> Language {
    Language { extensions, kind: Kind::Code, jplag: Some(name) }
}

static LANGUAGES: &[Language] = &[
    jplag("c", &["c", "h"]),
    jplag("cpp", &["cpp", "cc", "cxx", "hpp"]),
    jplag("csharp", &["cs"]),
    jplag("go", &["go"]),
    jplag("java", &["java"]),
    jplag("javascript", &["js", "mjs"]),
    jplag("kotlin", &["kt"]),
    jplag("python3", &["py"]),
    jplag("rlang", &["r"]),
    jplag("rust", &["rs"]),
    jplag("scala", &["scala"]),
    jplag("swift", &["swift"]),
    jplag("typescript", &["ts"]),
    code(&["asm", "s"]),
    code(&["cjs", "cts", "jsx", "mts", "svelte", "tsx", "vue"]),
    code(&["clj", "lisp", "rkt", "scm"]),
    code(&["cu", "hh", "hxx", "ino", "tpp"]),
    code(&["dart"]),
    code(&["elm", "hs", "lhs"]),
    code(&["erl", "ex", "exs"]),
    code(&["f90"]),
    code(&["fs", "ml", "mli", "sml"]),
    code(&["jl"]),
    code(&["lua"]),
    code(&["m"]),
    code(&["php"]),
    code(&["pl", "pm"]),
    code(&["rb"]),
    code(&["sh", "bash"]),
    code(&["sql"]),
    code(&["sv", "v", "vhd", "vhdl"]),
    code(&["zig"]),
    row(Kind::Page, &["html"]),
    row(Kind::Style, &["css", "scss"]),
    row(Kind::Data, &["csv", "json", "toml", "tsv", "yaml", "yml"]),
    row(Kind::Data, &["qmd", "rmd", "rst", "tex"]),
];

/// Returns a file's language. The case of its extension doesn't matter.
pub fn of(path: &str) -> Option<&'static Language> {
    let (_, extension) = path.rsplit_once('.')?;
    LANGUAGES.iter().find(|language| language.extensions.iter().any(|known| known.eq_ignore_ascii_case(extension)))
}

/// Returns true if a file is in a programming language.
pub fn is_code(path: &str) -> bool {
    of(path).is_some_and(|language| language.kind == Kind::Code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extension_has_one_row() {
        let mut seen = std::collections::BTreeSet::new();
        for extension in LANGUAGES.iter().flat_map(|language| language.extensions) {
            assert!(seen.insert(extension), "{extension}");
        }
    }

    #[test]
    fn data_is_no_code() {
        assert!(["src/App.jsx", "a.test.mjs", "fit.R"].into_iter().all(is_code));
        assert!(!["a.csv", "c", "a.c/notes", "essay.txt"].into_iter().any(is_code));
    }
}
