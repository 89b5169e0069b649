//! Loads the user's settings. They come from the `--plain` and `--theme` flags, from `NO_COLOR`, and from the files
//! `tui.toml` and `keys.toml` in the configuration directory.

use std::fs;
use std::path::Path;

use lectern_client::Dirs;
use serde::Deserialize;

use crate::action::Scope;
use crate::graphics::Graphics;
use crate::host::Host;
use crate::keymap::Keymap;
use crate::render_context::RenderContext;
use crate::theme::ThemeName;

/// Options of the full-screen programs.
#[derive(clap::Args, Clone, Copy, Debug, Default)]
#[command(next_help_heading = "Full-screen options")]
pub struct TuiArgs {
    /// Draw for screen readers: no frames, ASCII only.
    #[arg(long, global = false)]
    pub plain: bool,
    /// Colour theme: dark, light, high-contrast, console or mono. By default, it matches your terminal.
    #[arg(long, value_name = "THEME", value_parser = parse_theme_name)]
    pub theme: Option<ThemeName>,
}

fn parse_theme_name(text: &str) -> Result<ThemeName, String> {
    match text {
        "dark" => Ok(ThemeName::Dark),
        "light" => Ok(ThemeName::Light),
        "high-contrast" => Ok(ThemeName::HighContrast),
        "console" => Ok(ThemeName::Console),
        "mono" => Ok(ThemeName::Mono),
        _ => Err("write dark, light, high-contrast, console or mono".into()),
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct SettingsFile {
    theme: Option<ThemeName>,
    plain: bool,
    mouse: Option<bool>,
}

/// The settings in effect.
#[derive(Debug)]
pub struct Settings {
    /// The initial render context, used until the terminal reports its colours.
    pub ctx: RenderContext,
    /// A fixed theme, or `None` to pick one from the terminal's colours.
    pub theme: Option<ThemeName>,
    /// The key bindings, including the overrides from `keys.toml`.
    pub keymap: Keymap,
    /// Whether to handle mouse clicks and scrolling. If false, the terminal's own text selection works.
    pub mouse: bool,
}

impl Settings {
    /// Loads the settings. An error message starts with the path of the offending file.
    pub fn load(dirs: &Dirs, args: TuiArgs, scopes: &'static [Scope]) -> Result<Self, String> {
        let path = dirs.config.join("tui.toml");
        let file: SettingsFile =
            toml::from_str(&read_or_empty(&path)?).map_err(|error| format!("{}: {error}", path.display()))?;
        let keys = dirs.config.join("keys.toml");
        let mut keymap =
            Keymap::new(scopes, &read_or_empty(&keys)?).map_err(|error| format!("{}: {error}", keys.display()))?;
        let plain = args.plain || file.plain;
        let no_colour = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let theme = if no_colour { Some(ThemeName::Mono) } else { args.theme.or(file.theme).or_else(theme_from_term) };
        let mut ctx = RenderContext::new(theme.unwrap_or_default(), plain);
        if !plain && !supports_unicode() {
            ctx.glyphs = crate::render_context::Glyphs::ASCII;
        }
        let variable = |name: &str| std::env::var(name).unwrap_or_default();
        let has_colours = !plain && theme != Some(ThemeName::Mono) && supports_unicode();
        ctx.graphics = Graphics::detect(variable, has_colours)?;
        // Disable hyperlinks on the Linux console, which prints parts of their escape sequence as text.
        ctx.hyperlinks = !plain && !variable("TERM").starts_with("linux");
        ctx.host = Host::current();
        keymap.avoid_keys_of(ctx.host);
        Ok(Self { ctx, theme, keymap, mouse: file.mouse.unwrap_or(true) })
    }
}

/// Returns the console theme if `TERM` names the Linux console, which can't be queried for its colours.
fn theme_from_term() -> Option<ThemeName> {
    std::env::var("TERM").is_ok_and(|term| term.starts_with("linux")).then_some(ThemeName::Console)
}

/// Reads a file, returning an empty string if it doesn't exist.
fn read_or_empty(path: &Path) -> Result<String, String> {
    match fs::read(path) {
        Ok(bytes) => Ok(lectern_base::encoding::decode(&bytes).text.into_owned()),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(String::new()),
        Err(error) => Err(format!("{}: {error}", path.display())),
    }
}

/// Returns true if the locale uses UTF-8. Assumes UTF-8 if no locale is set.
fn supports_unicode() -> bool {
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
        .into_iter()
        .find_map(|name| std::env::var(name).ok().filter(|value| !value.is_empty()));
    locale.is_none_or(|locale| {
        let locale = locale.to_ascii_lowercase();
        locale.contains("utf-8") || locale.contains("utf8")
    })
}
