//! Makes shortcuts work on keyboard layouts without Latin letters.
//!
//! A terminal reports the letter and not the key, so each script is assumed to be typed on its most common layout.

use crossterm::event::{KeyCode, KeyEvent};

/// The letters of a layout, and what the same keys type on a US keyboard. See `symbols/` in xkeyboard-config.
const LAYOUTS: [(&str, &str); 6] = [
    // Russian
    ("йцукенгшщзхъфывапролджэячсмитьбю", "qwertyuiop[]asdfghjkl;'zxcvbnm,."),
    ("ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮ", "QWERTYUIOP{}ASDFGHJKL:\"ZXCVBNM<>"),
    // Ukrainian, where it differs
    ("іїєІЇЄ", "s]'S}\""),
    // Greek
    ("ςερτυθιοπασδφγηξκλζχψωβνμΕΡΤΥΘΙΟΠΑΣΔΦΓΗΞΚΛΖΧΨΩΒΝΜ", "wertyuiopasdfghjklzxcvbnmERTYUIOPASDFGHJKLZXCVBNM"),
    // Hebrew
    ("קראטוןםפשדגכעיחלךזסבהנמצ", "ertyuiopasdfghjklzxcvbnm"),
    // Arabic
    ("ضصثقفغعهخحشسيبلاتنمئءؤرىة", "qwertyuiopasdfghjklzxcvnm"),
];

/// Returns the key in the same place on a US keyboard. Keys that no known layout explains are returned as they are.
pub(crate) fn to_latin(key: KeyEvent) -> KeyEvent {
    let mut pairs = LAYOUTS.iter().flat_map(|(letters, latin)| letters.chars().zip(latin.chars()));
    match pairs.find(|(letter, _)| key.code == KeyCode::Char(*letter)) {
        Some((_, latin)) => KeyEvent { code: KeyCode::Char(latin), ..key },
        None => key,
    }
}

/// Returns true if the key is a letter of another script that [`to_latin`] can't place.
pub(crate) fn is_unknown_letter(key: KeyEvent) -> bool {
    // Greek is the first Unicode block after the Latin ones.
    to_latin(key).code.as_char().is_some_and(|letter| letter >= '\u{370}' && letter.is_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_letter_has_one_key() {
        for (letters, latin) in LAYOUTS {
            let keys = letters.chars().map(|letter| to_latin(KeyCode::Char(letter).into()));
            assert_eq!(keys.filter_map(|key| key.code.as_char()).collect::<String>(), latin);
        }
    }

    #[test]
    fn finds_j_in_each_script() {
        for letter in ['j', 'о', 'ξ', 'ח', 'ت'] {
            assert_eq!(to_latin(KeyCode::Char(letter).into()).code, KeyCode::Char('j'));
        }
    }
}
