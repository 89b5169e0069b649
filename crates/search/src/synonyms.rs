//! Synonyms for words that students use but course material may not: abbreviations, everyday words and operator names.

/// Maps each word to its synonyms, sorted by word. A match on a synonym scores lower than an exact match.
const SYNONYMS: &[(&str, &[&str])] = &[
    ("0", &["zero"]),
    ("arg", &["argument"]),
    ("args", &["argument"]),
    ("array", &["list"]),
    ("assignment", &["homework"]),
    ("begin", &["start"]),
    ("bool", &["boolean"]),
    ("bug", &["mistake", "error"]),
    ("bugs", &["mistake", "error"]),
    ("calculate", &["compute"]),
    ("calculated", &["computed"]),
    ("cast", &["convert"]),
    ("char", &["character"]),
    ("cheat", &["integrity"]),
    ("cheating", &["integrity"]),
    ("class", &["lecture"]),
    ("clone", &["copy"]),
    ("combine", &["join"]),
    ("concat", &["join"]),
    ("concatenate", &["join"]),
    ("crash", &["error", "fail"]),
    ("crashes", &["error", "fail"]),
    ("debug", &["mistake"]),
    ("delete", &["remove"]),
    ("dict", &["dictionary"]),
    ("download", &["install"]),
    ("duplicate", &["copy"]),
    ("email", &["contact", "mail"]),
    ("endless", &["infinite"]),
    ("eq", &["=="]),
    ("equals", &["=="]),
    ("error", &["mistake"]),
    ("errors", &["mistake"]),
    ("exception", &["error"]),
    ("exponent", &["**"]),
    ("fn", &["function"]),
    ("forever", &["ever", "end"]),
    ("friend", &["partner", "together"]),
    ("friends", &["partner", "together"]),
    ("func", &["function"]),
    ("funcs", &["function"]),
    ("grade", &["points", "score"]),
    ("graded", &["points"]),
    ("grades", &["points", "score"]),
    ("grading", &["points"]),
    ("hashmap", &["dictionary"]),
    ("homework", &["assignment"]),
    ("hw", &["homework", "assignment"]),
    ("infinite", &["endless", "ever"]),
    ("int", &["integer"]),
    ("letter", &["character"]),
    ("letters", &["character"]),
    ("marks", &["points"]),
    ("math", &["mathematics"]),
    ("maths", &["mathematics"]),
    ("method", &["function"]),
    ("mod", &["remainder", "%"]),
    ("modulo", &["remainder", "%"]),
    ("modulus", &["remainder", "%"]),
    ("num", &["number"]),
    ("param", &["parameter"]),
    ("params", &["parameter"]),
    ("percent", &["%"]),
    ("plagiarism", &["integrity"]),
    ("power", &["**"]),
    ("prof", &["instructor", "lecturer"]),
    ("professor", &["instructor", "lecturer"]),
    ("programme", &["program"]),
    ("setup", &["install"]),
    ("sick", &["ill"]),
    ("slides", &["notes"]),
    ("start", &["begin"]),
    ("str", &["string"]),
    ("submission", &["hand"]),
    ("submit", &["hand"]),
    ("teacher", &["instructor", "lecturer"]),
    ("teammate", &["partner"]),
    ("turn", &["hand"]),
    ("unequal", &["!="]),
    ("var", &["variable"]),
    ("variable", &["name"]),
    ("vars", &["variable"]),
    ("zero", &["0"]),
];

/// Returns the synonyms of a word. The word must be normalized but not stemmed.
pub(crate) fn synonyms(word: &str) -> &'static [&'static str] {
    SYNONYMS.binary_search_by_key(&word, |(word, _)| word).map_or(&[], |at| SYNONYMS[at].1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn looks_up_synonyms_in_sorted_table() {
        assert!(SYNONYMS.is_sorted_by_key(|(word, _)| word));
        assert_eq!((synonyms("dict"), synonyms("recursion")), (["dictionary"].as_slice(), [].as_slice()));
    }
}
