//! Decides how the terminal can show pictures and links.
//!
//! The decision uses only environment variables. Querying the terminal would delay the first screen, and many terminals
//! don't answer such queries.

use std::sync::OnceLock;

static CURRENT: OnceLock<Graphics> = OnceLock::new();

/// A way to show pictures in a terminal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Graphics {
    /// kitty's graphics protocol, with Unicode placeholders.
    Kitty,
    /// DEC sixel graphics.
    Sixel,
    /// The inline images of `iTerm2`.
    Iterm2,
    /// Coloured half-block characters (`▀`), which show two pixels in each terminal cell.
    #[default]
    Blocks,
    /// No pictures.
    Off,
}

impl Graphics {
    /// Returns the graphics mode that was chosen at startup.
    pub fn current() -> Self {
        CURRENT.get().copied().unwrap_or_default()
    }

    /// Sets the graphics mode that [`Graphics::current`] returns. Only the first call has an effect.
    pub(crate) fn install(self) {
        CURRENT.get_or_init(|| self);
    }

    /// Detects the graphics mode from the environment. `variable` returns a variable's value, or an empty string.
    ///
    /// `LECTERN_PICTURES` overrides the detection. Otherwise, pictures are turned off unless `has_colours` is true.
    pub(crate) fn detect(variable: impl Fn(&str) -> String, has_colours: bool) -> Result<Self, String> {
        let (term, program) = (variable("TERM"), variable("TERM_PROGRAM"));
        let is_set = |name: &str| !variable(name).is_empty();
        let term_is = |names: &[&str]| names.iter().any(|name| term.starts_with(name));
        Ok(match variable("LECTERN_PICTURES").as_str() {
            "kitty" => Self::Kitty,
            "sixel" => Self::Sixel,
            "iterm2" => Self::Iterm2,
            "off" => Self::Off,
            "" if !has_colours || term_is(&["linux", "vt"]) => Self::Off,
            // A multiplexer such as tmux inherits the outer terminal's environment variables, but not its graphics
            // support.
            "" if term_is(&["tmux", "screen"]) || is_set("TMUX") || is_set("ZELLIJ") => Self::Blocks,
            "" if term_is(&["xterm-kitty", "xterm-ghostty"]) => Self::Kitty,
            "" if ["iTerm.app", "WezTerm", "mintty"].contains(&program.as_str()) => Self::Iterm2,
            "" if variable("LC_TERMINAL") == "iTerm2" || is_set("KONSOLE_VERSION") => Self::Iterm2,
            "" if term_is(&["foot", "mlterm", "contour"]) => Self::Sixel,
            // Pictures made of half-block characters need 24-bit colour. Without `COLORTERM`, assume that Apple's
            // Terminal lacks it.
            "" if program == "Apple_Terminal" && !is_set("COLORTERM") => Self::Off,
            "" | "blocks" => Self::Blocks,
            other => return Err(format!("LECTERN_PICTURES is `{other}`; write kitty, sixel, iterm2, blocks or off")),
        })
    }

    /// Returns the graphics mode to use while a dialog is open. Falls back to half-block characters, because a terminal
    /// doesn't restore the pixels that a dialog covered.
    #[must_use]
    pub(crate) fn under_dialog(self) -> Self {
        if self == Self::Off { Self::Off } else { Self::Blocks }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn detect(variables: &[(&str, &str)], has_colours: bool) -> Result<Graphics, String> {
        let value = |name: &str| variables.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).to_owned());
        Graphics::detect(|name| value(name).unwrap_or_default(), has_colours)
    }

    #[test]
    fn graphics_mode_is_detected_from_environment() {
        assert_eq!(detect(&[("TERM", "xterm-kitty")], true), Ok(Graphics::Kitty));
        assert_eq!(detect(&[("TERM", "xterm-kitty")], false), Ok(Graphics::Off));
        assert_eq!(detect(&[("TERM", "foot")], true), Ok(Graphics::Sixel));
        assert_eq!(detect(&[("TERM_PROGRAM", "WezTerm")], true), Ok(Graphics::Iterm2));
        assert_eq!(detect(&[("TERM", "tmux-256color"), ("LC_TERMINAL", "iTerm2")], true), Ok(Graphics::Blocks));
    }

    #[test]
    fn lectern_pictures_variable_overrides_detected_mode() {
        assert_eq!(detect(&[("TERM", "xterm"), ("LECTERN_PICTURES", "sixel")], true), Ok(Graphics::Sixel));
        assert!(detect(&[("LECTERN_PICTURES", "yes")], true).unwrap_err().contains("`yes`"));
    }
}
