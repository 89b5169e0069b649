//! Corrects the characters of mathematical fonts. PDFs often map these fonts' glyphs to the wrong Unicode characters.

use std::collections::{HashMap, HashSet};

use hayro::hayro_interpret::CacheKey as _;
use hayro::hayro_interpret::hayro_cmap::{BfString, CMap};
use hayro::hayro_syntax::object::{Array, Dict, Name, Stream};
use hayro::hayro_syntax::page::Page;
use lectern_documents::math::styled;

/// The placeholder for a glyph that the PDF definitely maps to the wrong character.
pub const MISNAMED: char = '\u{fffd}';
/// The maximum nesting depth of PDF form objects that are searched for fonts.
const MAX_DEPTH: usize = 8;

/// TeX's fonts store mathematical symbols at ASCII codes. Each of these tables maps the ASCII characters in its first
/// string to the symbols in its second.
const TEX_SYMBOLS: (&str, &str) = ("0123689bcdefghijknpr!)(,;:>?[^_", "′∞∈∋\u{338}∀∃⌊⌋⌈⌉{}⟨⟩|‖∖√∇→⇒⇐⇔∅¬⊤⊥∪∧∨");
const TEX_EXTENSION: (&str, &str) = ("PXQYRZSTpqrs", "∑∑∏∏∫∫⋃⋂√√√√");
const TEX_ITALIC: (&str, &str) = ("`@~", "ℓ∂\u{20d7}");
/// Office on Windows exports Cambria Math's large operators and accents as unrelated characters. This table maps them
/// back.
const OFFICE: (&str, &str) =
    ("\u{dcd}\u{dd1}\u{db1}\u{5ec}\u{ddc}\u{de0}\u{dad}\u{d24}", "∑∏∫∫\u{302}\u{302}\u{304}\u{304}");

/// A font that needs corrections.
#[derive(Debug)]
pub enum MathFont {
    TexSymbols,
    TexExtension,
    TexItalic,
    Blackboard,
    /// A font with Unicode's mathematical characters.
    ///
    /// In PDFs from macOS, subscript and superscript glyphs have no Unicode mapping, so parsers misread their codes as
    /// ASCII. For such a font, the list holds the character and width of each glyph that does have a mapping.
    Unicode(Option<Vec<(String, f32)>>),
}

impl MathFont {
    fn of(font: &Dict<'_>) -> Option<Self> {
        let name = font.get::<Name<'_>>(b"BaseFont")?;
        let name = name.as_str().rsplit('+').next()?.to_uppercase();
        let is = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
        if is(&["CMSY", "CMBSY", "LMMATHSYMBOLS"]) {
            Some(Self::TexSymbols)
        } else if is(&["CMEX", "LMMATHEXTENSION"]) {
            Some(Self::TexExtension)
        } else if is(&["CMMI", "LMMATHITALIC"]) {
            Some(Self::TexItalic)
        } else if is(&["MSBM"]) {
            Some(Self::Blackboard)
        } else {
            is(&["MATH"]).then(|| Self::Unicode(named_glyphs(font)))
        }
    }

    /// Returns the text that a glyph really shows. `text` is the text that the PDF maps it to. The glyph's `width` and
    /// `height` are in thousandths of an em.
    pub fn correct(&self, text: String, width: f32, height: f64) -> String {
        let mut chars = text.chars();
        let Some(c) = chars.next() else { return text };
        let second = chars.next();
        let corrected = match self {
            Self::Unicode(Some(named)) if !named.iter().any(|it| it.0 == text && (it.1 - width).abs() < 0.5) => {
                MISNAMED
            }
            // Office maps each mathematical letter to two copies of its character.
            Self::Unicode(_) if second == Some(c) && c > '\u{ffff}' => c,
            _ if second.is_some() || c.is_whitespace() => return text,
            Self::Unicode(_) => match c {
                'σ' if height > 800.0 => '∑',
                'ς' if height > 800.0 => '∏',
                '\u{530}'..='\u{1cff}' => replace(c, OFFICE).unwrap_or(MISNAMED),
                _ => c,
            },
            // Ghostscript maps TeX's epsilon to this unrelated character.
            Self::TexItalic if c == 'ǫ' => 'ϵ',
            _ if !c.is_ascii() => c,
            Self::TexSymbols if c.is_ascii_uppercase() => styled("mathcal", c).unwrap_or(c),
            Self::TexSymbols if "{}|\\*-".contains(c) => c,
            Self::TexSymbols => replace(c, TEX_SYMBOLS).unwrap_or(MISNAMED),
            Self::TexExtension if "()[]{}|/\\^~".contains(c) => c,
            Self::TexExtension => replace(c, TEX_EXTENSION).unwrap_or(MISNAMED),
            Self::TexItalic => replace(c, TEX_ITALIC).unwrap_or(c),
            Self::Blackboard if c.is_ascii_uppercase() || c == 'k' => styled("mathbb", c).unwrap_or(c),
            Self::Blackboard => MISNAMED,
        };
        corrected.to_string()
    }
}

fn replace(c: char, (from, to): (&str, &str)) -> Option<char> {
    from.chars().zip(to.chars()).find(|(it, _)| *it == c).map(|(_, replacement)| replacement)
}

/// Returns the character and width of each glyph in the font's `ToUnicode` map. Returns `None` if the font also has an
/// `Encoding` entry.
fn named_glyphs(font: &Dict<'_>) -> Option<Vec<(String, f32)>> {
    if font.contains_key(b"Encoding") {
        return None;
    }
    let map = CMap::parse(&font.get::<Stream<'_>>(b"ToUnicode")?.decoded().ok()?, |_| None)?;
    let (first, widths) = (font.get::<u32>(b"FirstChar")?, font.get::<Array<'_>>(b"Widths")?);
    let named = |(code, width): (u32, f32)| Some((to_string(map.lookup_bf_string(code)?), width));
    Some((first..256).zip(widths.iter::<f32>()).filter_map(named).collect())
}

pub fn to_string(text: BfString) -> String {
    match text {
        BfString::Char(letter) => letter.to_string(),
        BfString::String(letters) => letters,
    }
}

/// Returns the mathematical fonts of a page, indexed by the PDF renderer's cache key for each font.
pub fn of_page(page: &Page<'_>) -> HashMap<u128, MathFont> {
    let (mut found, mut seen) = (HashMap::new(), HashSet::new());
    for resources in std::iter::successors(Some(page.resources()), |resources| resources.parent()) {
        collect(&resources.fonts, &resources.x_objects, 0, &mut found, &mut seen);
    }
    found
}

/// Adds the mathematical fonts in `fonts` to `found`, then recurses into the PDF form objects in `forms`. `seen`
/// prevents searching the same resource dictionary twice.
fn collect(
    fonts: &Dict<'_>,
    forms: &Dict<'_>,
    depth: usize,
    found: &mut HashMap<u128, MathFont>,
    seen: &mut HashSet<u128>,
) {
    for font in fonts.keys().filter_map(|name| fonts.get::<Dict<'_>>(name)) {
        found.extend(MathFont::of(&font).map(|math| (font.cache_key(), math)));
    }
    for form in forms.keys().filter_map(|name| forms.get::<Stream<'_>>(name)) {
        if let Some(resources) = form.dict().get::<Dict<'_>>(b"Resources")
            && depth < MAX_DEPTH
            && seen.insert(resources.cache_key())
        {
            let inner = |key: &[u8]| resources.get::<Dict<'_>>(key).unwrap_or_default();
            collect(&inner(b"Font"), &inner(b"XObject"), depth + 1, found, seen);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replacement_tables_have_matching_lengths() {
        for (from, to) in [TEX_SYMBOLS, TEX_EXTENSION, TEX_ITALIC, OFFICE] {
            assert_eq!(from.chars().count(), to.chars().count());
        }
    }

    #[test]
    fn tex_font_codes_are_mapped_to_unicode() {
        assert_eq!(MathFont::TexSymbols.correct("2".into(), 667.0, 500.0), "∈");
        assert_eq!(MathFont::Blackboard.correct("R".into(), 722.0, 700.0), "ℝ");
        assert_eq!(MathFont::TexExtension.correct("6".into(), 667.0, 600.0), MISNAMED.to_string());
    }

    #[test]
    fn unmapped_glyph_is_not_read_as_ascii() {
        let font = MathFont::Unicode(Some(vec![("2".into(), 554.0)]));
        assert_eq!(font.correct("2".into(), 554.0, 660.0), "2");
        assert_eq!(font.correct("2".into(), 673.0, 470.0), MISNAMED.to_string());
    }
}
