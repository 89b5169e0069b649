//! Finds the formulas and pictures of a PDF page.

mod ink;

use std::io::Write;
use std::path::Path;

use hayro::hayro_interpret::InterpreterCache;
use hayro::hayro_syntax::Pdf;
use hayro::vello_cpu::kurbo::Rect;
use serde_json::json;

/// Prints the glyphs and shapes of each page as a line of JSON.
pub fn print_ink(file: &Path) -> std::io::Result<()> {
    let pdf = Pdf::new(std::fs::read(file)?).map_err(|_| std::io::Error::other("not a valid PDF"))?;
    let cache = InterpreterCache::new();
    let corners = |rect: Rect| [rect.x0, rect.y0, rect.x1, rect.y1];
    for page in pdf.pages().iter() {
        let ink = ink::record(page, &cache);
        let glyph = |it: &ink::Glyph| {
            json!([it.text, it.origin.x, it.origin.y, it.advance, it.size, corners(it.bounds), it.upright])
        };
        let glyphs: Vec<_> = ink.glyphs.iter().map(glyph).collect();
        let shapes: Vec<_> =
            ink.shapes.iter().map(|it| json!([format!("{:?}", it.kind), corners(it.bounds)])).collect();
        writeln!(std::io::stdout(), "{}", json!({"page": corners(ink.page), "glyphs": glyphs, "shapes": shapes}))?;
    }
    Ok(())
}
