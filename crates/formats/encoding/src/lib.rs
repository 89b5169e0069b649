//! Detects the encoding of a text file and decodes it.
//!
//! Most text is UTF-8, but Windows programs also write UTF-16, regional code pages and, in Japan, Shift-JIS. If a file
//! has no byte order mark and does not declare an encoding, the encoding is guessed from its content.
//!
//! Start with `decode`, or with `decode_names` for tables of people's names. Both return a `Decoded`, which can warn
//! about characters that may be wrong. The `declared` module reads encoding declarations, and `western` distinguishes
//! the Windows, Mac and DOS code pages.

mod declared;
mod western;

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use declared::declared_encoding;
pub use western::code_page_850;
use western::{decode_mac_or_dos, repair_double_encoding};

/// How many bytes to examine when detecting UTF-16 without a byte order mark.
const UTF16_SNIFF_BYTES: usize = 4096;
/// The character that programs substitute for bytes they cannot decode.
const REPLACEMENT: char = '\u{fffd}';
/// DOS editors end a file with this byte (Ctrl-Z).
const DOS_EOF: u8 = 0x1a;

/// Decoded text, with its encoding and any problems found while decoding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded<'a> {
    /// The text, without a byte order mark.
    pub text: Cow<'a, str>,
    /// The name of the encoding, such as `UTF-8` or `windows-1252`.
    pub encoding: &'static str,
    /// True if the file does not declare an encoding, so the encoding was guessed from the content.
    pub is_guess: bool,
    /// The byte offset in `text` of the first character that was invalid in the file's encoding.
    pub first_invalid: Option<usize>,
    /// The byte offset in `text` of the first double-encoded character that was repaired, such as `Ã©` for `é`.
    pub first_repaired: Option<usize>,
}

impl Decoded<'_> {
    /// Returns true if the bytes were text rather than binary data, such as an image, a program or an archive.
    pub fn is_text(&self) -> bool {
        let is_utf_8 = self.encoding == UTF_8.name();
        // Logs in valid UTF-8 often contain terminal control codes. In any other file, control codes indicate binary
        // data.
        let is_binary = |c: char| c == '\0' || ((!is_utf_8 || self.first_invalid.is_some()) && is_control(c));
        (is_utf_8 || self.first_invalid.is_none()) && !self.text.contains(is_binary)
    }

    /// Returns a warning if some characters may have been decoded incorrectly.
    pub fn warning(&self) -> Option<EncodingWarning> {
        let encoding = self.encoding;
        let (offset, message) = if let Some(lost) = self.text.find(REPLACEMENT) {
            (lost, format!("has {REPLACEMENT} instead of a letter, which another program lost; write the letter there"))
        } else if let Some(stray) = self.first_invalid {
            let message = format!(
                "is {encoding}, except on this line, whose letters were read as {}; check them",
                WINDOWS_1252.name()
            );
            (stray, message)
        } else if self.is_guess {
            let message = format!("is not UTF-8 and was read as {encoding}; check letters such as é");
            (self.text.find(|c: char| !c.is_ascii())?, message)
        } else {
            let repaired = self.first_repaired?;
            (repaired, "had letters such as Ã© for é, which were corrected; check them".into())
        };
        Some(EncodingWarning { line: line_of(&self.text, offset), message })
    }
}

/// A warning that some characters may have been decoded incorrectly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EncodingWarning {
    /// The first affected line, counted from 1.
    pub line: usize,
    /// The warning's text, such as "is not UTF-8 and …". It is meant to be printed after the file's name.
    pub message: String,
}

/// Returns the 1-based line number of a byte offset. CR, LF and CRLF each end a line.
fn line_of(text: &str, offset: usize) -> usize {
    let before = &text[..offset];
    before.matches(['\r', '\n']).count() + 1 - before.matches("\r\n").count()
}

/// Detects the encoding of `bytes` and decodes them. In UTF-8 text, invalid bytes are read as Windows-1252. In other
/// encodings, invalid bytes are replaced with U+FFFD.
pub fn decode(bytes: &[u8]) -> Decoded<'_> {
    match Encoding::for_bom(bytes) {
        Some((encoding, bom_len)) if encoding == UTF_8 => return decode_utf8(&bytes[bom_len..]),
        Some((encoding, bom_len)) => return decode_as(encoding, &bytes[bom_len..]),
        None => {}
    }
    if let Some(encoding) = detect_utf16_without_bom(bytes) {
        return decode_as(encoding, bytes);
    }
    // Valid UTF-8 overrides a declaration, because many UTF-8 files declare another encoding. Real Latin-1 text is not
    // mistaken for UTF-8, because Latin-1's accented letters are invalid in UTF-8.
    if str::from_utf8(bytes).is_ok() {
        return decode_utf8(bytes);
    }
    let named =
        declared_encoding(bytes).map(|encoding| decode_as(encoding, bytes)).filter(|read| read.first_invalid.is_none());
    named.unwrap_or_else(|| if is_mostly_utf8(bytes) { decode_utf8(bytes) } else { guess(bytes) })
}

/// Decodes a table of people's names.
///
/// Unlike `decode`, this also detects the classic Mac and DOS code pages and repairs double-encoded characters. These
/// extra steps are only safe for names. In other text, characters that look garbled could be intentional.
pub fn decode_names(bytes: &[u8]) -> Decoded<'_> {
    let decoded = decode(bytes);
    let is_western = decoded.is_guess && decoded.encoding == WINDOWS_1252.name();
    if let Some((text, encoding)) = is_western.then(|| decode_mac_or_dos(bytes)).flatten() {
        return Decoded { text: text.into(), encoding, ..decoded };
    }
    let Some((text, first)) = repair_double_encoding(&decoded.text) else { return decoded };
    // Repairs shorten the text and merge non-ASCII characters, so move the offset to the start of such a run.
    let first_invalid = decoded.first_invalid.map(|offset| {
        let before = decoded.text[..offset].trim_end_matches(|c: char| !c.is_ascii());
        repair_double_encoding(before).map_or(before.len(), |(repaired, _)| repaired.len())
    });
    Decoded { text: text.into(), first_invalid, first_repaired: Some(first), ..decoded }
}

fn decode_as<'a>(encoding: &'static Encoding, bytes: &'a [u8]) -> Decoded<'a> {
    let (text, has_errors) = encoding.decode_without_bom_handling(bytes);
    let first_invalid = if has_errors { text.find(REPLACEMENT) } else { None };
    Decoded { text, encoding: encoding.name(), is_guess: false, first_invalid, first_repaired: None }
}

fn decode_utf8(bytes: &[u8]) -> Decoded<'_> {
    let decoded = |text, first_invalid| Decoded {
        text,
        encoding: UTF_8.name(),
        is_guess: false,
        first_invalid,
        first_repaired: None,
    };
    if let Ok(text) = str::from_utf8(bytes) {
        return decoded(Cow::Borrowed(text), None);
    }
    let (mut text, mut first_invalid) = (String::with_capacity(bytes.len()), None);
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        if !chunk.invalid().is_empty() {
            first_invalid.get_or_insert(text.len());
            text.push_str(&WINDOWS_1252.decode_without_bom_handling(chunk.invalid()).0);
        }
    }
    decoded(Cow::Owned(text), first_invalid)
}

/// Returns true if the bytes contain at least as many valid non-ASCII UTF-8 characters as invalid sequences. Such a
/// file is either UTF-8 with a few corrupt bytes, or two files joined together.
fn is_mostly_utf8(bytes: &[u8]) -> bool {
    let (mut valid, mut invalid) = (0, 0);
    for chunk in bytes.utf8_chunks() {
        valid += chunk.valid().chars().filter(|c| !c.is_ascii()).count();
        invalid += usize::from(!chunk.invalid().is_empty());
    }
    valid > 0 && valid >= invalid
}

fn guess(bytes: &[u8]) -> Decoded<'_> {
    let bytes = bytes.strip_suffix(&[DOS_EOF]).unwrap_or(bytes);
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let likely = Decoded { is_guess: true, ..decode_as(detector.guess(None, Utf8Detection::Deny), bytes) };
    if likely.is_text() {
        return likely;
    }
    let western = Decoded { is_guess: true, ..decode_as(WINDOWS_1252, bytes) };
    if western.is_text() { western } else { likely }
}

fn is_control(c: char) -> bool {
    c.is_control() && !"\t\n\r\u{c}\u{1b}".contains(c)
}

/// Detects UTF-16 without a byte order mark, and returns its byte order.
///
/// In UTF-16, each ASCII character has a zero byte next to it, always on the same side. ASCII data with only occasional
/// zero bytes is not treated as UTF-16.
fn detect_utf16_without_bom(bytes: &[u8]) -> Option<&'static Encoding> {
    let (pairs, _) = bytes[..bytes.len().min(UTF16_SNIFF_BYTES)].as_chunks::<2>();
    let (mut zero_first, mut zero_second, mut ascii, total) = (0, 0, 0, pairs.len());
    for pair in pairs {
        ascii += usize::from(pair.iter().all(|byte| (b' '..=b'~').contains(byte)));
        zero_first += usize::from(pair[0] == 0 && pair[1] != 0);
        zero_second += usize::from(pair[1] == 0 && pair[0] != 0);
    }
    let is_utf16 = |zeros: usize, others: usize| zeros * 8 > total && others * 2 < zeros && ascii * 2 < total;
    match (is_utf16(zero_first, zero_second), is_utf16(zero_second, zero_first)) {
        (true, _) => Some(UTF_16BE),
        (_, true) => Some(UTF_16LE),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use encoding_rs::{SHIFT_JIS, WINDOWS_1251};
    use proptest::prelude::*;

    use super::*;

    fn utf16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(to_bytes).collect()
    }

    fn assert_round_trip(text: &str, encoding: &'static Encoding) {
        let (bytes, _, is_lossy) = encoding.encode(text);
        assert!(!is_lossy, "{text} can't be encoded in {}", encoding.name());
        let decoded = decode(&bytes);
        assert_eq!((&*decoded.text, decoded.encoding, decoded.is_text()), (text, encoding.name(), true));
        assert!(decoded.warning().is_some_and(|warning| warning.message.contains(encoding.name())));
    }

    #[test]
    fn decodes_source_code_in_regional_code_pages() {
        assert_round_trip("# Berechnet die Größe der Fläche\ndef flaeche(a, b):\n    return a * b\n", WINDOWS_1252);
        assert_round_trip("// Año de la función: ¿cuántos días?\nint dias = 365;\n", WINDOWS_1252);
        assert_round_trip("print(\"Café à la crème\")  # déjà vu\n", WINDOWS_1252);
        assert_round_trip("price = 5  # “about” 5 € – or less\n", WINDOWS_1252);
        assert_round_trip("# Программа считает сумму чисел\nprint(sum([1, 2]))\n", WINDOWS_1251);
        assert_round_trip("# 合計を計算するプログラム\nprint(sum([1, 2]))  # 結果を表示する\n", SHIFT_JIS);
    }

    #[test]
    fn decodes_unicode_with_and_without_bom() {
        for text in ["int größe = 3; // naïve\r\n", "Имя;Балл\nАнна Каренина;8,5\n", "名前,一\n山田一郎,1\n"]
        {
            let with_bom = format!("\u{feff}{text}");
            for (bytes, encoding) in [
                (text.as_bytes().to_vec(), "UTF-8"),
                (with_bom.as_bytes().to_vec(), "UTF-8"),
                (utf16(text, u16::to_le_bytes), "UTF-16LE"),
                (utf16(&with_bom, u16::to_le_bytes), "UTF-16LE"),
                (utf16(text, u16::to_be_bytes), "UTF-16BE"),
                (utf16(&with_bom, u16::to_be_bytes), "UTF-16BE"),
            ] {
                let decoded = decode(&bytes);
                assert_eq!((&*decoded.text, decoded.encoding, decoded.warning()), (text, encoding, None));
            }
        }
    }

    #[test]
    fn uses_declared_encoding_unless_valid_utf8() {
        let page = "<meta charset=iso-8859-2><p>Żółw</p>";
        let (bytes, ..) = encoding_rs::ISO_8859_2.encode(page);
        let decoded = decode(&bytes);
        assert_eq!((&*decoded.text, decoded.encoding, decoded.warning()), (page, "ISO-8859-2", None));
        assert_eq!((&*decode(page.as_bytes()).text, decode(page.as_bytes()).encoding), (page, "UTF-8"));
    }

    #[test]
    fn warning_includes_line_number_of_suspect_character() {
        for (bytes, text, expected_message) in [
            (&b"Zo\xc3\xab\r\nNo\xc3\xa9mie\r\nM\xfcller\r\n"[..], "Zoë\r\nNoémie\r\nMüller\r\n", "is UTF-8, except"),
            (b"one\rtwo\r\x93caf\xe9\x94", "one\rtwo\r“café”", "was read as windows-1252"),
            ("Zoë\n\nM\u{fffd}ller".as_bytes(), "Zoë\n\nM\u{fffd}ller", "another program lost"),
        ] {
            let (decoded, warning) = (decode(bytes), decode(bytes).warning().unwrap());
            assert_eq!((&*decoded.text, decoded.is_text(), warning.line), (text, true, 3), "{warning:?}");
            assert!(warning.message.contains(expected_message), "{warning:?}");
        }
    }

    #[test]
    fn decodes_mac_and_double_encoded_names() {
        for (bytes, expected_message) in [
            (&b"Name\rZo\x91 M\x9fller\r"[..], "was read as macintosh"),
            ("Name\rZoÃ« MÃ¼ller\r".as_bytes(), "corrected"),
        ] {
            let decoded = decode_names(bytes);
            let warning = decoded.warning().unwrap();
            assert_eq!((&*decoded.text, warning.line), ("Name\rZoë Müller\r", 2));
            assert!(warning.message.contains(expected_message), "{warning:?}");
        }
        assert_eq!(decode("print('Ã©')".as_bytes()).text, "print('Ã©')");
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
            assert!(!decode(bytes).is_text(), "{bytes:?}");
        }
    }

    #[test]
    fn strips_dos_eof_marker() {
        assert_eq!(decode(b"10 PRINT \"\xc4pfel\"\r\n\x1a").text, "10 PRINT \"Äpfel\"\r\n");
    }

    #[test]
    fn warning_keeps_its_line_after_repairs() {
        for rest in ["", "\nAl\nBo\n"] {
            let bytes = ["ZoÃ« MÃ¼ller\nJos".as_bytes(), b"\xe9", rest.as_bytes()].concat();
            assert_eq!(decode_names(&bytes).warning().map(|warning| warning.line), Some(2));
        }
    }

    proptest! {
        #[test]
        fn valid_utf8_is_unchanged(text in "[^\u{0}\u{feff}]{0,200}") {
            let decoded = decode(text.as_bytes());
            prop_assert_eq!((&*decoded.text, decoded.encoding, decoded.is_text()), (&*text, "UTF-8", true));
        }

        #[test]
        fn decodes_arbitrary_bytes(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
            let decoded = decode(&bytes);
            prop_assert!(decoded.warning().is_none_or(|warning| warning.line <= bytes.len()));
            prop_assert!(!decoded.is_text() || !decoded.text.contains('\0'));
        }
    }
}
