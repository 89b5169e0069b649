//! Names the glyphs that a PDF leaves unnamed or maps to the wrong Unicode characters. Most are in mathematical fonts.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use hayro::hayro_interpret::hayro_cmap::{BfString, CMap};
use hayro::hayro_interpret::{CacheKey as _, InterpreterSettings};
use hayro::hayro_syntax::object::{Array, Dict, Name, Stream};
use hayro::hayro_syntax::page::Page;
use hayro_font::{CharCode, Font, FontCache, FontGlyph, FontResolverFn, OutlineGlyph, StandardFont};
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
/// The characters of TeX's extension font, by code. A space stands for a glyph that has no character of its own.
const TEX_EXTENSION_CODES: &str = concat!(
    "()[]⌊⌋⌈⌉{}⟨⟩|‖/\\()()[]⌊⌋⌈⌉{}⟨⟩/\\",
    "()[]⌊⌋⌈⌉{}⟨⟩/\\/\\                ",
    "    ⟨⟩  ∮∮  ⨁⨁⨂⨂∑∏∫⋃⋂ ⋀⋁∑∏∫⋃⋂ ⋀⋁",
    "∐∐ˆˆˆ˜˜˜[]⌊⌋⌈⌉{}√√√√",
);
/// Office on Windows exports Cambria Math's large operators and accents as unrelated characters. This table maps them
/// back.
const OFFICE: (&str, &str) =
    ("\u{dcd}\u{dd1}\u{db1}\u{5ec}\u{ddc}\u{de0}\u{dad}\u{d24}", "∑∏∫∫\u{302}\u{302}\u{304}\u{304}");

/// A font that needs corrections.
#[derive(Debug)]
pub enum FontKind {
    TexSymbols,
    TexExtension {
        /// False if the PDF has renumbered the glyphs.
        has_tex_codes: bool,
    },
    TexItalic,
    Blackboard,
    /// The Symbol font, which Office maps to Unicode's private use area. The list holds the character for each code.
    Symbol(Vec<String>),
    /// A text font without a Unicode map. If it numbers its glyphs instead of naming them, their codes are usually ASCII.
    Unmapped,
    /// A font with Unicode's mathematical characters.
    ///
    /// In PDFs from macOS, subscript and superscript glyphs have no Unicode mapping, so parsers misread their codes as
    /// ASCII. For such a font, the list holds the character and width of each glyph that does have a mapping.
    Unicode(Option<Vec<(String, f32)>>),
}

impl FontKind {
    fn of(font: &Dict<'_>, cache: &FontCache<'_>) -> Option<Self> {
        let name = font.get::<Name<'_>>(b"BaseFont")?;
        let name = name.as_str().rsplit('+').next()?.to_uppercase();
        let is = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
        if is(&["CMSY", "CMBSY", "LMMATHSYMBOLS"]) {
            Some(Self::TexSymbols)
        } else if is(&["CMEX", "LMMATHEXTENSION"]) {
            // macOS renumbers glyphs from 33, and a composite font has no `FirstChar`.
            let is_renumbered = font.get::<u32>(b"FirstChar").is_none_or(|first| first == 33);
            Some(Self::TexExtension { has_tex_codes: !is_renumbered })
        } else if is(&["CMMI", "LMMATHITALIC"]) {
            Some(Self::TexItalic)
        } else if is(&["MSBM"]) {
            Some(Self::Blackboard)
        } else if name.starts_with("SYMBOL") {
            let standard = cache.standard_font(StandardFont::Symbol, &InterpreterSettings::default().font_resolver)?;
            let texts = (0..256).map(|code| outline_glyph(&standard, code)?.as_unicode().map(to_string));
            Some(Self::Symbol(texts.map(Option::unwrap_or_default).collect()))
        } else if is(&["MATH"]) {
            Some(Self::Unicode(named_glyphs(font)))
        } else {
            let has_ascii_codes = font.contains_key(b"FirstChar") && !is(&["MSAM", "SYMBOL", "DING", "XSY"]);
            (has_ascii_codes && !font.contains_key(b"ToUnicode")).then_some(Self::Unmapped)
        }
    }

    pub fn is_math(&self) -> bool {
        !matches!(self, Self::Symbol(_) | Self::Unmapped)
    }

    /// Returns the character of an unnamed glyph, if its code tells.
    pub fn char_at(&self, code: u32) -> Option<char> {
        match self {
            Self::TexExtension { has_tex_codes: true } => {
                TEX_EXTENSION_CODES.chars().nth(code as usize).filter(|c| *c != ' ')
            }
            Self::Unmapped => char::from_u32(code).filter(char::is_ascii_graphic),
            _ => None,
        }
    }

    /// Returns the text that a glyph really shows. `text` is the text that the PDF maps it to. The glyph's `width` and
    /// `height` are in thousandths of an em.
    pub fn correct(&self, text: String, width: f32, height: f64) -> String {
        let mut chars = text.chars();
        let Some(c) = chars.next() else { return text };
        let second = chars.next();
        let corrected = match self {
            Self::Symbol(texts) if ('\u{f020}'..='\u{f0ff}').contains(&c) => return texts[c as usize & 0xff].clone(),
            Self::Symbol(_) | Self::Unmapped => return text,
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
            Self::TexExtension { .. } if "()[]{}|/\\^~".contains(c) => c,
            Self::TexExtension { .. } => replace(c, TEX_EXTENSION).unwrap_or(MISNAMED),
            Self::TexItalic => replace(c, TEX_ITALIC).unwrap_or(c),
            Self::Blackboard if c.is_ascii_uppercase() || c == 'k' => styled("mathbb", c).unwrap_or(c),
            Self::Blackboard => MISNAMED,
        };
        corrected.to_string()
    }
}

/// Returns the character at `code` in TeX's text fonts. Its bitmap fonts number their glyphs instead of naming them.
pub fn tex_text(code: u32) -> Option<char> {
    Some(match u8::try_from(code).ok()? {
        // TeX's original encoding has its ligatures from 11, and T1 from 27.
        11 | 27 => 'ﬀ',
        12 | 28 => 'ﬁ',
        13 | 29 => 'ﬂ',
        14 | 30 => 'ﬃ',
        15 | 31 => 'ﬄ',
        16 => '“',
        17 => '”',
        21 => '–',
        22 => '—',
        136 => '•',
        255 => 'ß',
        code @ (32..=126 | 192..) => code.into(),
        _ => return None,
    })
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

/// Returns the embedded fonts of a page that need corrections, indexed by the key that a glyph has for its font program.
pub fn of_page<'a>(page: &Page<'a>, cache: &FontCache<'a>) -> HashMap<u128, FontKind> {
    let resources = page.resources();
    let mut fonts = Vec::new();
    collect(&resources.fonts, &resources.x_objects, 0, &mut fonts, &mut HashSet::new());

    // A substitute for a missing font also draws other fonts' glyphs, so its key wouldn't identify the font.
    let no_substitutes: FontResolverFn = Arc::new(|_| None);
    let cmaps = InterpreterSettings::default().cmap_resolver;
    let identified = fonts.iter().filter_map(|dict| {
        let kind = FontKind::of(dict, cache)?;
        let font = cache.font(dict, &no_substitutes, &cmaps)?;
        Some((outline_glyph(&font, 0)?.identifier().font_key(), kind))
    });
    identified.collect()
}

fn outline_glyph(font: &Font<'_>, code: u32) -> Option<OutlineGlyph> {
    let code = CharCode { value: code, len: 1 };
    match font.glyph(font.map_code(code), code) {
        FontGlyph::Outline(glyph) => Some(glyph),
        FontGlyph::Type3(_) => None,
    }
}

/// Adds the fonts in `fonts` to `found`, then recurses into the PDF form objects in `forms`. `seen`
/// prevents searching the same resource dictionary twice.
fn collect<'a>(fonts: &Dict<'a>, forms: &Dict<'a>, depth: usize, found: &mut Vec<Dict<'a>>, seen: &mut HashSet<u128>) {
    found.extend(fonts.keys().filter_map(|name| fonts.get::<Dict<'_>>(name)));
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
        assert_eq!(FontKind::TexSymbols.correct("2".into(), 667.0, 500.0), "∈");
        assert_eq!(FontKind::Blackboard.correct("R".into(), 722.0, 700.0), "ℝ");
        assert_eq!(
            FontKind::TexExtension { has_tex_codes: true }.correct("6".into(), 667.0, 600.0),
            MISNAMED.to_string()
        );
    }

    #[test]
    fn unnamed_glyph_is_read_by_its_code() {
        let font = FontKind::TexExtension { has_tex_codes: true };
        assert_eq!([18, 88, 112].map(|code| font.char_at(code)), ['(', '∑', '√'].map(Some));
        assert_eq!(FontKind::TexExtension { has_tex_codes: false }.char_at(88), None);
    }

    #[test]
    fn unmapped_glyph_is_not_read_as_ascii() {
        let font = FontKind::Unicode(Some(vec![("2".into(), 554.0)]));
        assert_eq!(font.correct("2".into(), 554.0, 660.0), "2");
        assert_eq!(font.correct("2".into(), 673.0, 470.0), MISNAMED.to_string());
    }
}
