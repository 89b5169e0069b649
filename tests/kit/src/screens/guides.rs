//! Checks that the generated guides and screenshots in `docs/` are up to date.

use std::path::Path;

use clap::CommandFactory;
use lectern_tui_kit::action::Scope;
use lectern_tui_kit::guide;
use lectern_tui_kit::program::Program;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::{Theme, ThemeName};

use super::{DARK, Harness, LIGHT, cluster_status};

/// Checks the key reference (`reference/keys/NAME.md`) and manual page (`man/lectern-NAME.1`) of `C` in the `docs`
/// directory.
///
/// Panics if either file is out of date. Set `LECTERN_WRITE_GUIDES=1` to regenerate the files.
pub fn check_guides<C: CommandFactory>(docs: &Path, scopes: &[Scope]) {
    let program = C::command();
    let name = program.get_name().to_owned();
    let short = name.trim_start_matches("lectern-");
    check(&docs.join(format!("reference/keys/{short}.md")), guide::keys(&name, scopes).as_bytes());
    check(&docs.join(format!("man/{name}.1")), &guide::page(program, scopes));
}

/// Checks the screenshots `pictures/NAME-dark.svg` and `pictures/NAME-light.svg` in the `docs` directory. `make` starts
/// the program with the given render context.
///
/// Panics if either screenshot is out of date. Set `LECTERN_WRITE_GUIDES=1` to regenerate the screenshots.
pub fn check_picture<P: Program>(docs: &Path, name: &str, make: impl Fn(RenderContext) -> Harness<P>) {
    for scheme in [&DARK, &LIGHT] {
        let theme = Theme::for_background(scheme.ground(), None);
        let mut harness = make(RenderContext { theme, ..RenderContext::new(ThemeName::Dark, false) });
        if P::REPORTS_CONNECTION && !harness.app().has_cluster_health() {
            harness.cluster(Some(cluster_status(3, 1, &[])));
        }
        check(&docs.join(format!("pictures/{name}-{}.svg", scheme.name)), harness.svg(scheme).as_bytes());
    }
}

fn check(path: &Path, expected: &[u8]) {
    if std::env::var_os("LECTERN_WRITE_GUIDES").is_some() {
        std::fs::create_dir_all(path.parent().expect("the path has a parent")).expect("the folder can be created");
        std::fs::write(path, expected).expect("the guide can be written");
    }
    let written = std::fs::read(path).unwrap_or_default();
    assert!(written == expected, "{} is out of date; LECTERN_WRITE_GUIDES=1 cargo test writes it", path.display());
}
