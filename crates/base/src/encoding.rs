//! Turns the bytes of a file that somebody saved into text.
//!
//! Most text is UTF-8, but Windows programs also write UTF-16, regional code pages and, in Japan, Shift-JIS.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

/// The length of the word that a warning quotes.
const MAX_QUOTED_CHARS: usize = 40;

/// Decoded text, and how it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded<'a> {
    /// The text, without a byte order mark. Bytes that mean nothing in the encoding have become U+FFFD.
    pub text: Cow<'a, str>,
    encoding: &'static Encoding,
    has_errors: bool,
}

/// A warning that some characters may have been decoded incorrectly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EncodingWarning {
    /// The first affected line, counted from 1.
    pub line: usize,
    /// The warning's text, which follows the file's name.
    pub message: String,
}

/// Decodes `bytes` by their byte order mark, or else as UTF-8, or else in the likeliest older encoding.
pub fn decode(bytes: &[u8]) -> Decoded<'_> {
    let mut likely = UTF_8;
    // Detection is slow, and no older encoding has the zero bytes of a picture or a program.
    if str::from_utf8(bytes).is_err() && !bytes.contains(&0) {
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(bytes, true);
        likely = detector.guess(None, Utf8Detection::Deny);
    }

    let (text, encoding, has_errors) = likely.decode(bytes);
    Decoded { text, encoding, has_errors }
}

impl<'a> Decoded<'a> {
    /// Returns the text, unless the bytes were binary data, such as an image, a program or an archive.
    pub fn unless_binary(self) -> Option<Cow<'a, str>> {
        // Logs in valid UTF-8 often contain terminal control codes.
        let may_have_controls = self.encoding == UTF_8 && !self.has_errors;
        let is_control = |c: char| c.is_control() && !"\t\n\r\u{c}\u{1a}\u{1b}".contains(c);

        let is_binary = self.text.contains(|c| c == '\0' || (!may_have_controls && is_control(c)));
        (!is_binary).then_some(self.text)
    }

    /// Says how a file that isn't Unicode was read, or that it has lost a letter, and quotes a word as it was read.
    pub fn warning(&self) -> Option<EncodingWarning> {
        let is_unicode = [UTF_8, UTF_16LE, UTF_16BE].contains(&self.encoding);
        let is_doubtful = |c: char| if is_unicode { c == char::REPLACEMENT_CHARACTER } else { !c.is_ascii() };
        let before = &self.text[..self.text.find(is_doubtful)?];
        let line = before.matches(['\r', '\n']).count() + 1 - before.matches("\r\n").count();

        let mut words = self.text.split(|c: char| c.is_ascii() && !c.is_ascii_alphanumeric());
        let word = words.find(|word| word.contains(is_doubtful))?;
        let word: String = word.chars().filter(|c| !c.is_control()).take(MAX_QUOTED_CHARS).collect();

        let message = if is_unicode {
            format!("has lost a letter in `{word}`; write the letter there")
        } else {
            format!("was read as {}; if `{word}` is wrong, save it as UTF-8", self.encoding.name())
        };
        Some(EncodingWarning { line, message })
    }
}

#[cfg(test)]
mod tests {
    use encoding_rs::{SHIFT_JIS, WINDOWS_1251, WINDOWS_1252};
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn decodes_source_code_in_regional_code_pages() {
        for (text, encoding) in [
            ("# Berechnet die Größe der Fläche\ndef flaeche(a, b):\n    return a * b\n", WINDOWS_1252),
            ("// Año de la función: ¿cuántos días?\nint dias = 365;\n", WINDOWS_1252),
            ("print(\"Café à la crème\")  # déjà vu\n", WINDOWS_1252),
            ("price = 5  # “about” 5 € – or less\n", WINDOWS_1252),
            ("# Программа считает сумму чисел\nprint(sum([1, 2]))\n", WINDOWS_1251),
            ("# 合計を計算するプログラム\nprint(sum([1, 2]))  # 結果を表示する\n", SHIFT_JIS),
        ] {
            let (bytes, ..) = encoding.encode(text);

            assert!(decode(&bytes).warning().unwrap().message.contains(encoding.name()));
            assert_eq!(decode(&bytes).unless_binary().unwrap(), text);
        }
    }

    #[test]
    fn byte_order_mark_decides_and_goes() {
        let text = "Имя;Größe\r\n山田一郎;8,5\n";
        let marked = format!("\u{feff}{text}");
        let utf16 = |to_bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(to_bytes).collect();

        for bytes in [marked.as_bytes().to_vec(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
            assert_eq!(decode(&bytes).warning(), None);
            assert_eq!(decode(&bytes).unless_binary().unwrap(), text);
        }
    }

    #[test]
    fn warning_quotes_a_name_with_its_line() {
        for (bytes, expected) in [
            (&b"name\r\nAl\rAda M\xfcller,1"[..], "was read as windows-1252; if `Müller` is wrong"),
            ("Zoë\n\nM\u{fffd}ller".as_bytes(), "has lost a letter in `M\u{fffd}ller`"),
        ] {
            let warning = decode(bytes).warning().unwrap();
            assert!(warning.line == 3 && warning.message.starts_with(expected), "{warning:?}");
        }
    }

    #[test]
    fn binary_files_are_not_text() {
        for bytes in [
            &b"PK\x03\x04\x14\0\0\0\x08\0"[..],
            b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR",
            b"\x7fELF\x02\x01\x01\0",
            b"\xff\xd8\xff\xe0\x10\x01\x02",
            b"mostly text \0\xff",
        ] {
            assert_eq!(decode(bytes).unless_binary(), None, "{bytes:?}");
        }
    }

    proptest! {
        #[test]
        fn valid_utf8_is_unchanged(text in "[^\u{0}\u{feff}]{0,200}") {
            prop_assert_eq!(decode(text.as_bytes()).unless_binary(), Some(text.as_str().into()));
        }

        #[test]
        fn warning_names_a_line_of_any_file(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
            prop_assert!(decode(&bytes).warning().is_none_or(|warning| warning.line <= bytes.len()));
        }
    }
}
