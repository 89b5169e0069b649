//! Draws a PDF page or a picture as a PNG image. This module runs only in the child process.

use std::io::Cursor;
use std::path::Path;

use hayro::hayro_interpret::InterpreterSettings;
use hayro::vello_cpu::color::palette::css::WHITE;
use hayro::{PixmapSettings, RenderCache, RenderSettings};
use image::metadata::Orientation;
use image::{DynamicImage, ImageDecoder as _, ImageFormat, ImageReader, Rgb, RgbImage, RgbaImage};
use lectern_documents::extract::{Failure, FailureKind, MAX_IMAGE_BYTES, PageImage};

use crate::parse::{failure, open};

/// Returns the requested page of `file` as a PNG image. A PNG or JPEG file has one page.
pub fn render(file: &Path, wanted: PageImage) -> Result<Vec<u8>, Failure> {
    let bytes = std::fs::read(file).map_err(|error| failure(FailureKind::Unreadable, &error))?;
    let drawn = match image::guess_format(&bytes) {
        Ok(format @ (ImageFormat::Png | ImageFormat::Jpeg)) if wanted.page == 1 => picture(&bytes, format, wanted)?,
        Ok(ImageFormat::Png | ImageFormat::Jpeg) => return Err(failure(FailureKind::NoSuchPage, &1)),
        _ => pdf_page(bytes, wanted)?,
    };
    let mut image = DynamicImage::ImageRgb8(on_white(&drawn));
    loop {
        let mut png = Cursor::new(Vec::new());
        image.write_to(&mut png, ImageFormat::Png).map_err(|error| failure(FailureKind::Damaged, &error))?;
        if png.get_ref().len() <= MAX_IMAGE_BYTES {
            return Ok(png.into_inner());
        }
        // The PNG is too large, which happens with photographs because they compress badly. Scale down and try again.
        image = image.thumbnail(image.width() * 3 / 4 + 1, image.height() * 3 / 4 + 1);
    }
}

fn picture(bytes: &[u8], format: ImageFormat, wanted: PageImage) -> Result<RgbaImage, Failure> {
    let damaged = |error: image::ImageError| failure(FailureKind::Damaged, &error);
    let mut decoder = ImageReader::with_format(Cursor::new(bytes), format).into_decoder().map_err(damaged)?;
    // Cameras store a photograph's rotation as metadata, so it has to be applied here.
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    let mut image = DynamicImage::from_decoder(decoder).map_err(damaged)?;
    image.apply_orientation(orientation);
    let (width, height) = (u32::from(wanted.max_width), u32::from(wanted.max_height));
    if image.width() > width || image.height() > height {
        image = image.thumbnail(width, height);
    }
    Ok(image.into_rgba8())
}

fn pdf_page(bytes: Vec<u8>, wanted: PageImage) -> Result<RgbaImage, Failure> {
    let pdf = open(bytes, "it is not a valid PDF, PNG or JPEG file")?;
    let pages = pdf.pages();
    let page = (wanted.page as usize).checked_sub(1).and_then(|index| pages.get(index));
    let page = page.ok_or_else(|| failure(FailureKind::NoSuchPage, &pages.len()))?;
    let (width, height) = page.render_dimensions();
    let scale = (f32::from(wanted.max_width) / width).min(f32::from(wanted.max_height) / height);
    if !(width * scale >= 1.0 && height * scale >= 1.0) {
        return Err(failure(FailureKind::Damaged, &"the page has no area"));
    }
    let settings = PixmapSettings { x_scale: scale, y_scale: scale, bg_color: WHITE };
    let pixmap = hayro::render(
        page,
        &RenderCache::new(),
        &InterpreterSettings::default(),
        &RenderSettings::default(),
        &settings,
    );
    RgbaImage::from_raw(pixmap.width().into(), pixmap.height().into(), pixmap.data_as_u8_slice().to_vec())
        .ok_or_else(|| failure(FailureKind::Damaged, &"the page was not drawn completely"))
}

/// Blends an image onto white. Diagrams often have dark lines on a transparent background, which would be invisible in
/// a dark terminal.
fn on_white(image: &RgbaImage) -> RgbImage {
    RgbImage::from_fn(image.width(), image.height(), |x, y| {
        let [red, green, blue, alpha] = image.get_pixel(x, y).0;
        let darkness = |level: u8| u16::from(255 - level) * u16::from(alpha) / 255;
        Rgb([red, green, blue].map(|level| 255 - u8::try_from(darkness(level)).unwrap_or(255)))
    })
}
