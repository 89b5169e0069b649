//! Lets forms show lists of pairs in words, such as `A 90, B 80`. Flags and files write them as `A=90 B=80`, and forms
//! take that too.

/// Ends a grading scheme whose boundaries are points.
const IN_POINTS: &str = "points";

/// A name has no number after it.
#[derive(Debug, PartialEq, Eq)]
pub struct Unpaired(String);

impl From<Unpaired> for String {
    fn from(Unpaired(word): Unpaired) -> Self {
        format!("`{word}` must be a name with a number after it. Separate the pairs with a comma and a space.")
    }
}

/// Turns `A=90 B=80` into `A 90, B 80`.
pub fn to_words(pairs: &str) -> String {
    let mut words = String::new();
    for pair in pairs.split_whitespace() {
        match pair.rsplit_once('=') {
            Some((name, number)) if words.is_empty() => words = format!("{name} {number}"),
            Some((name, number)) => words = format!("{words}, {name} {number}"),
            None => words = format!("{words} {pair}"),
        }
    }
    words
}

/// Turns `A 90, B 80` into `A=90 B=80`. A name may contain a comma, as the German grade `1,3` does.
pub fn from_words(typed: &str) -> Result<String, Unpaired> {
    if typed.contains('=') {
        return Ok(typed.to_owned());
    }

    let words: Vec<&str> = typed.split_whitespace().collect();
    let pair = |words: &[&str]| match *words {
        [IN_POINTS] => Ok(IN_POINTS.to_owned()),
        [name, number] if number.starts_with(|c: char| c.is_ascii_digit()) => {
            Ok(format!("{}={}", name.trim_end_matches(':'), number.trim_end_matches([',', ';', '%'])))
        }
        _ => Err(Unpaired(words.join(" "))),
    };
    Ok(words.chunks(2).map(pair).collect::<Result<Vec<_>, _>>()?.join(" "))
}

/// Turns `style=pep8,names` into `style: pep8, names`.
pub fn list_to_words(pair: &str) -> String {
    pair.replacen('=', ": ", 1).replace(',', ", ")
}

/// Turns `style: pep8, names` into `style= pep8, names`. The names in the list may contain either sign.
pub fn list_from_words(typed: &str) -> String {
    match typed.find([':', '=']) {
        Some(at) => format!("{}={}", &typed[..at], &typed[at + 1..]),
        None => typed.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_round_trip() {
        for (pairs, words) in [
            ("A=90 B+=87.5 F=0", "A 90, B+ 87.5, F 0"),
            ("A=900 F=0 points", "A 900, F 0 points"),
            ("1,0=95 1,3=90", "1,0 95, 1,3 90"),
            ("", ""),
        ] {
            assert_eq!(to_words(pairs), words);
            assert_eq!(from_words(words).unwrap(), pairs);
            assert_eq!(from_words(pairs).unwrap(), pairs);
        }
        assert_eq!(from_words("A: 90%, F: 0%").unwrap(), "A=90 F=0");
        assert_eq!(from_words("A 90, B"), Err(Unpaired("B".into())));
    }

    #[test]
    fn test_names_keep_their_colons() {
        assert_eq!(list_to_words("style=a::b,c"), "style: a::b, c");
        assert_eq!(list_from_words("style: a::b, c"), "style= a::b, c");
        assert_eq!(list_from_words("style=a::b"), "style=a::b");
    }
}
