//! Colour themes. A theme assigns a style to each purpose, such as headings or warnings.
//!
//! On a dark background, most styles use the terminal's 16 ANSI colours, to respect the user's colour scheme. Where an
//! ANSI colour varies too much between schemes, the themes use the fixed 256-colour palette instead. Text and hints
//! either have a contrast ratio of at least 4.5 or use the terminal's default text colour.
//!
//! Colour never carries meaning alone: anything coloured also has a word or a symbol, or is bold or reversed.

use ratatui::style::{Color, Modifier, Style};

use crate::contrast::{MIN_CONTRAST, Rgb, TerminalColours, greys};

/// The styles that screens draw with, named by purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Theme {
    /// Plain text.
    pub text: Style,
    /// Secondary text that must still be readable, such as units, hints and distant dates.
    pub dim: Style,
    /// Headings and column names.
    pub title: Style,
    /// Text that the user should notice first.
    pub accent: Style,
    /// The selected row or button in the focused pane.
    pub selected: Style,
    /// The selected row in an unfocused pane.
    pub selected_unfocused: Style,
    /// Pane borders, which need less contrast than text.
    pub border: Style,
    /// The border of the focused pane.
    pub focus: Style,
    /// Success: done, on time or healthy.
    pub good: Style,
    /// Warnings: due soon, late or slow.
    pub warn: Style,
    /// Errors: missing, failed or down.
    pub bad: Style,
    /// Information: new, unread or in progress.
    pub info: Style,
    /// The key bar at the bottom of the screen.
    pub bar: Style,
    /// A key's name in the key bar.
    pub key: Style,
    /// A search match.
    pub search_match: Style,
}

/// The themes that a user can choose, with `theme` in `tui.toml` or with `--theme`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ThemeName {
    /// Light text on a dark background.
    #[default]
    Dark,
    /// Dark text on a light background.
    Light,
    /// Bold and reversed text, with no dimming.
    HighContrast,
    /// Light text on a dark background, for 16-colour terminals such as the Linux console.
    Console,
    /// No colour. Used when `NO_COLOR` is set.
    Mono,
}

/// The text colours for one kind of background.
struct Palette {
    accent: Color,
    good: Color,
    warn: Color,
    bad: Color,
    info: Color,
}

/// Uses fixed colours for red and magenta, because ANSI red and magenta are hard to read on many dark backgrounds.
const ON_DARK: Palette = Palette {
    accent: Color::Cyan,
    good: Color::Green,
    warn: Color::Yellow,
    bad: Color::Indexed(210),
    info: Color::Indexed(141),
};
/// Uses only fixed colours, because in common colour schemes few ANSI colours are readable on white.
const ON_LIGHT: Palette = Palette {
    accent: Color::Indexed(25),
    good: Color::Indexed(22),
    warn: Color::Indexed(94),
    bad: Color::Indexed(124),
    info: Color::Indexed(127),
};
const ON_CONSOLE: Palette = Palette {
    accent: Color::LightCyan,
    good: Color::LightGreen,
    warn: Color::LightYellow,
    bad: Color::LightRed,
    info: Color::LightMagenta,
};

impl Theme {
    /// Returns the named theme, for use when the terminal's colours are unknown.
    pub fn named(name: ThemeName) -> Self {
        match name {
            ThemeName::Dark => Self::coloured(&ON_DARK),
            ThemeName::Light => Self::coloured(&ON_LIGHT),
            ThemeName::Console => Self::coloured(&ON_CONSOLE),
            ThemeName::HighContrast => Self::high_contrast(&ON_DARK),
            ThemeName::Mono => Self::mono(),
        }
    }

    /// Returns a theme adjusted to the colours that the terminal reported. If the user hasn't chosen a theme, picks
    /// light or dark to match the background.
    pub fn for_background(ground: TerminalColours, chosen: Option<ThemeName>) -> Self {
        let matching = if ground.is_light() { ThemeName::Light } else { ThemeName::Dark };
        let theme = match chosen {
            Some(ThemeName::HighContrast) if ground.is_light() => return Self::high_contrast(&ON_LIGHT),
            Some(name @ (ThemeName::HighContrast | ThemeName::Mono | ThemeName::Console)) => return Self::named(name),
            Some(name) => Self::named(name),
            None => Self::named(matching),
        };
        let dim = faintest_readable_grey(ground).map_or(theme.dim, |grey| Style::new().fg(grey));
        Self { dim, bar: dim, ..theme }
    }

    fn coloured(palette: &Palette) -> Self {
        let plain = Style::new();
        let bold = plain.add_modifier(Modifier::BOLD);
        Self {
            text: plain,
            dim: plain,
            // Titles are also drawn on borders, and must not inherit a border's dimming.
            title: bold.remove_modifier(Modifier::DIM),
            accent: bold.fg(palette.accent),
            selected: UNIFORM.add_modifier(Modifier::REVERSED),
            selected_unfocused: UNIFORM.add_modifier(Modifier::UNDERLINED),
            border: plain.add_modifier(Modifier::DIM),
            focus: plain.fg(palette.accent),
            good: plain.fg(palette.good),
            warn: plain.fg(palette.warn),
            bad: bold.fg(palette.bad),
            info: plain.fg(palette.info),
            bar: plain,
            key: plain.fg(palette.accent),
            search_match: SEARCH_MATCH,
        }
    }

    fn high_contrast(palette: &Palette) -> Self {
        let bold = Style::new().add_modifier(Modifier::BOLD);
        Self {
            text: bold,
            dim: Style::new(),
            title: bold.add_modifier(Modifier::UNDERLINED),
            accent: bold.fg(palette.accent),
            selected: UNIFORM.add_modifier(Modifier::BOLD.union(Modifier::REVERSED)),
            selected_unfocused: UNIFORM.add_modifier(Modifier::BOLD.union(Modifier::UNDERLINED)),
            border: Style::new(),
            focus: bold.fg(palette.warn),
            good: bold.fg(palette.good),
            warn: bold.fg(palette.warn),
            bad: bold.fg(palette.bad).add_modifier(Modifier::REVERSED),
            info: bold.fg(palette.info),
            bar: bold,
            key: bold.add_modifier(Modifier::REVERSED),
            search_match: bold.add_modifier(Modifier::REVERSED),
        }
    }

    fn mono() -> Self {
        let plain = Style::new();
        let bold = plain.add_modifier(Modifier::BOLD);
        Self {
            text: plain,
            dim: plain,
            title: bold,
            accent: bold,
            selected: UNIFORM.add_modifier(Modifier::REVERSED),
            selected_unfocused: UNIFORM.add_modifier(Modifier::UNDERLINED),
            border: plain,
            focus: bold,
            good: plain,
            warn: bold,
            bad: bold.add_modifier(Modifier::UNDERLINED),
            info: bold,
            bar: plain,
            key: bold,
            search_match: plain.add_modifier(Modifier::REVERSED),
        }
    }
}

/// Resets a cell's colours and dimming, so that a selected row looks uniform.
const UNIFORM: Style = Style::new().fg(Color::Reset).bg(Color::Reset).remove_modifier(Modifier::DIM);

/// Black on amber, regardless of the terminal's background.
const SEARCH_MATCH: Style = Style::new().fg(Color::Indexed(16)).bg(Color::Indexed(220));

/// Returns the faintest grey that is readable on this background. Returns `None` if the normal text colour is unknown.
/// Also returns `None` if normal text has barely more contrast than that grey.
fn faintest_readable_grey(ground: TerminalColours) -> Option<Color> {
    let contrast_of = |(_, grey): &(u8, Rgb)| grey.contrast(ground.background);
    let readable = greys().filter(|grey| contrast_of(grey) >= MIN_CONTRAST);
    let faintest = readable.min_by(|a, b| contrast_of(a).total_cmp(&contrast_of(b)))?;
    let text = ground.text?.contrast(ground.background);
    (text > contrast_of(&faintest) * 1.4).then_some(Color::Indexed(faintest.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: [ThemeName; 5] =
        [ThemeName::Dark, ThemeName::Light, ThemeName::Console, ThemeName::HighContrast, ThemeName::Mono];

    /// A terminal colour scheme, as hex RGB values.
    struct Scheme {
        name: &'static str,
        text: &'static str,
        background: &'static str,
        ansi_colours: &'static str,
    }

    const XTERM: &str = "000000 cd0000 00cd00 cdcd00 0000ee cd00cd 00cdcd e5e5e5 7f7f7f ff0000 00ff00 ffff00 5c5cff \
                         ff00ff 00ffff ffffff";
    const SOLARIZED: &str = "073642 dc322f 859900 b58900 268bd2 d33682 2aa198 eee8d5 002b36 cb4b16 586e75 657b83 839496 \
                             6c71c4 93a1a1 fdf6e3";
    const SCHEMES: [Scheme; 8] = [
        Scheme { name: "xterm, dark", text: "e5e5e5", background: "000000", ansi_colours: XTERM },
        Scheme { name: "xterm, light", text: "000000", background: "ffffff", ansi_colours: XTERM },
        Scheme { name: "Solarized Dark", text: "839496", background: "002b36", ansi_colours: SOLARIZED },
        Scheme { name: "Solarized Light", text: "657b83", background: "fdf6e3", ansi_colours: SOLARIZED },
        Scheme {
            name: "One Light",
            text: "383a42",
            background: "fafafa",
            ansi_colours: "383a42 e45649 50a14f c18401 4078f2 a626a4 0184bc fafafa 4f525e e06c75 98c379 e5c07b 61afef c678dd \
                      56b6c2 ffffff",
        },
        Scheme {
            name: "Nord",
            text: "d8dee9",
            background: "2e3440",
            ansi_colours: "3b4252 bf616a a3be8c ebcb8b 81a1c1 b48ead 88c0d0 e5e9f0 4c566a bf616a a3be8c ebcb8b 81a1c1 b48ead \
                      8fbcbb eceff4",
        },
        Scheme {
            name: "Catppuccin Mocha",
            text: "cdd6f4",
            background: "1e1e2e",
            ansi_colours: "45475a f38ba8 a6e3a1 f9e2af 89b4fa f5c2e7 94e2d5 bac2de 585b70 f38ba8 a6e3a1 f9e2af 89b4fa f5c2e7 \
                      94e2d5 a6adc8",
        },
        Scheme {
            name: "Catppuccin Latte",
            text: "4c4f69",
            background: "eff1f5",
            ansi_colours: "5c5f77 d20f39 40a02b df8e1d 1e66f5 ea76cb 179299 acb0be 6c6f85 d20f39 40a02b df8e1d 1e66f5 ea76cb \
                      179299 bcc0cc",
        },
    ];
    const CONSOLE: Scheme = Scheme {
        name: "Linux console",
        text: "aaaaaa",
        background: "000000",
        ansi_colours: "000000 aa0000 00aa00 aa5500 0000aa aa00aa 00aaaa aaaaaa 555555 ff5555 55ff55 ffff55 5555ff ff55ff \
                  55ffff ffffff",
    };

    impl Scheme {
        fn ground(&self) -> TerminalColours {
            TerminalColours { background: rgb(self.background), text: Some(rgb(self.text)) }
        }

        /// Converts a colour to RGB in this scheme. Returns `None` for the default text or background colour.
        fn shown(&self, colour: Option<Color>) -> Option<Rgb> {
            const ANSI_COLOURS: [Color; 16] = [
                Color::Black,
                Color::Red,
                Color::Green,
                Color::Yellow,
                Color::Blue,
                Color::Magenta,
                Color::Cyan,
                Color::Gray,
                Color::DarkGray,
                Color::LightRed,
                Color::LightGreen,
                Color::LightYellow,
                Color::LightBlue,
                Color::LightMagenta,
                Color::LightCyan,
                Color::White,
            ];
            match colour? {
                Color::Reset => None,
                Color::Indexed(index) => Some(Rgb::indexed(index).expect("indexed colours are outside the ANSI range")),
                named => {
                    let at = ANSI_COLOURS.iter().position(|it| *it == named).expect("a named colour is an ANSI colour");
                    self.ansi_colours.split_whitespace().nth(at).map(rgb)
                }
            }
        }

        /// Asserts that every style either uses the scheme's default colours or has enough contrast. Only borders may
        /// be dimmed.
        #[track_caller]
        fn assert_readable(&self, theme: &Theme) {
            for (meaning, style) in styles(theme) {
                let is_dim = style.add_modifier.contains(Modifier::DIM);
                assert!(!is_dim || meaning == "border", "{}: {meaning} is dimmed", self.name);
                let (text, ground) = (self.shown(style.fg), self.shown(style.bg));
                if text.is_some() || ground.is_some() {
                    let (default_text, default_background) = (rgb(self.text), rgb(self.background));
                    let contrast = text.unwrap_or(default_text).contrast(ground.unwrap_or(default_background));
                    assert!(contrast >= MIN_CONTRAST, "{}: {meaning} has a contrast of {contrast:.1}", self.name);
                }
            }
        }
    }

    fn rgb(hex: &str) -> Rgb {
        let part = |at: usize| u8::from_str_radix(&hex[at..at + 2], 16).expect("two hexadecimal digits");
        Rgb(part(0), part(2), part(4))
    }

    fn styles(theme: &Theme) -> [(&'static str, Style); 15] {
        let Theme {
            text,
            dim,
            title,
            accent,
            selected,
            selected_unfocused,
            border,
            focus,
            good,
            warn,
            bad,
            info,
            bar,
            key,
            search_match,
        } = *theme;
        [
            ("text", text),
            ("dim", dim),
            ("title", title),
            ("accent", accent),
            ("selected", selected),
            ("selected away", selected_unfocused),
            ("border", border),
            ("focus", focus),
            ("good", good),
            ("warn", warn),
            ("bad", bad),
            ("info", info),
            ("bar", bar),
            ("key", key),
            ("found", search_match),
        ]
    }

    #[test]
    fn themes_are_readable_in_common_schemes() {
        for scheme in &SCHEMES {
            let ground = scheme.ground();
            for chosen in [None, Some(ThemeName::HighContrast), Some(ThemeName::Mono)] {
                scheme.assert_readable(&Theme::for_background(ground, chosen));
            }
            // This theme applies until the terminal reports its colours. Some terminals never report them.
            scheme.assert_readable(&Theme::named(if ground.is_light() { ThemeName::Light } else { ThemeName::Dark }));
        }
        CONSOLE.assert_readable(&Theme::named(ThemeName::Console));
    }

    #[test]
    fn hints_are_grey_only_when_readable() {
        let dim = |at: usize| Theme::for_background(SCHEMES[at].ground(), None).dim.fg;
        assert!(matches!((dim(0), dim(1)), (Some(Color::Indexed(232..)), Some(Color::Indexed(232..)))));
        assert_eq!(
            (SCHEMES[2].name, dim(2)),
            ("Solarized Dark", None),
            "the scheme has too little contrast for dimming"
        );
    }

    #[test]
    fn chosen_theme_is_used_regardless_of_background() {
        let light = SCHEMES[1].ground();
        let accent = |chosen| Theme::for_background(light, chosen).accent;
        assert_eq!(accent(Some(ThemeName::Dark)), Theme::named(ThemeName::Dark).accent);
        assert_eq!(accent(None), Theme::named(ThemeName::Light).accent);
    }

    #[test]
    fn mono_has_no_colour() {
        for (_, style) in styles(&Theme::named(ThemeName::Mono)) {
            let defaults = [None, Some(Color::Reset)];
            assert!(defaults.contains(&style.fg) && defaults.contains(&style.bg));
        }
    }

    #[test]
    fn cell_colours_are_overridden_by_selection() {
        for name in NAMES {
            let theme = Theme::named(name);
            assert!(theme.selected.add_modifier.contains(Modifier::REVERSED));
            for (_, cell) in styles(&theme) {
                let row = cell.patch(theme.selected);
                assert_eq!((row.fg, row.bg), (Some(Color::Reset), Some(Color::Reset)), "{name:?}");
                assert!(!row.add_modifier.contains(Modifier::DIM), "{name:?}");
            }
        }
    }
}
