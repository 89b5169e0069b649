//! Colour contrast, as defined by the Web Content Accessibility Guidelines (WCAG).

/// The minimum contrast ratio for readable text.
pub const MIN_CONTRAST: f64 = 4.5;

/// A colour with red, green and blue components.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rgb(pub u8, pub u8, pub u8);

impl Rgb {
    /// Looks up a colour in the 256-colour palette. Returns `None` for the first 16, which depend on the terminal's
    /// colour scheme.
    pub fn indexed(index: u8) -> Option<Self> {
        let step = |level: u8| if level == 0 { 0 } else { 55 + 40 * level };
        match index {
            0..16 => None,
            16..232 => {
                let at = index - 16;
                Some(Self(step(at / 36), step(at / 6 % 6), step(at % 6)))
            }
            232.. => {
                let level = 8 + 10 * (index - 232);
                Some(Self(level, level, level))
            }
        }
    }

    /// Formats the colour as in CSS, such as `#1f2328`.
    pub fn hex(self) -> String {
        format!("#{:02x}{:02x}{:02x}", self.0, self.1, self.2)
    }

    /// Blends 60% of this colour with 40% of `other`.
    #[must_use]
    pub fn towards(self, other: Self) -> Self {
        let between = |own: u8, other: u8| u8::try_from((u16::from(own) * 3 + u16::from(other) * 2) / 5).unwrap_or(own);
        Self(between(self.0, other.0), between(self.1, other.1), between(self.2, other.2))
    }

    /// Returns the relative luminance, from 0 (black) to 1 (white).
    fn luminance(self) -> f64 {
        let linear = |level: u8| {
            let level = f64::from(level) / 255.0;
            if level <= 0.040_45 { level / 12.92 } else { ((level + 0.055) / 1.055).powf(2.4) }
        };
        0.2126 * linear(self.0) + 0.7152 * linear(self.1) + 0.0722 * linear(self.2)
    }

    /// Returns the contrast ratio, from 1 (identical colours) to 21 (black on white).
    pub fn contrast(self, other: Self) -> f64 {
        let (one, two) = (self.luminance(), other.luminance());
        (one.max(two) + 0.05) / (one.min(two) + 0.05)
    }
}

/// Returns the greyscale ramp of the 256-colour palette, with each colour's index.
pub fn greys() -> impl Iterator<Item = (u8, Rgb)> {
    (232..=u8::MAX).filter_map(|index| Some((index, Rgb::indexed(index)?)))
}

/// The default colours that a terminal reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TerminalColours {
    /// The background colour.
    pub background: Rgb,
    /// The text colour, if the terminal reports it.
    pub text: Option<Rgb>,
}

impl TerminalColours {
    /// Returns whether dark text is more readable than light text on this background.
    pub fn is_light(self) -> bool {
        self.background.contrast(Rgb(0, 0, 0)) > self.background.contrast(Rgb(255, 255, 255))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn contrast_matches_wcag_values() {
        let (black, white) = (Rgb(0, 0, 0), Rgb(255, 255, 255));
        assert!((black.contrast(white) - 21.0).abs() < 0.001);
        assert!((white.contrast(white) - 1.0).abs() < 0.001);
        // This is the lightest grey that has enough contrast against white.
        assert!(
            Rgb(118, 118, 118).contrast(white) >= MIN_CONTRAST && Rgb(119, 119, 119).contrast(white) < MIN_CONTRAST
        );
    }

    #[test]
    fn indexed_colours_match_standard_palette() {
        assert_eq!(Rgb::indexed(15), None);
        assert_eq!(Rgb::indexed(16), Some(Rgb(0, 0, 0)));
        assert_eq!(Rgb::indexed(210), Some(Rgb(255, 135, 135)));
        assert_eq!(Rgb::indexed(255), Some(Rgb(238, 238, 238)));
    }

    #[test]
    fn detects_light_and_dark_backgrounds() {
        let is_light = |background| TerminalColours { background, text: None }.is_light();
        assert!(is_light(Rgb(253, 246, 227)) && !is_light(Rgb(46, 52, 64)));
    }
}
