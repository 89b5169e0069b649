//! Decides how to show an untrusted file without running it.
//!
//! Opening a file runs it if its extension is registered to an interpreter, and any installed program can register an
//! extension. Only known document types are therefore opened directly. The rule is the same on every operating system,
//! because Linux can start Windows programs through WSL or Wine.

use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

/// The file extensions of documents, pictures, recordings and archives. Macro-enabled Office formats are not listed.
const DOCUMENTS: &str = "pdf epub txt md csv tsv json ipynb rtf doc docx odt pages xls xlsx ods numbers ppt pptx odp key \
    png jpg jpeg gif webp bmp tif tiff heic avif mp3 m4a wav ogg opus flac mp4 m4v mov webm mkv avi zip tar gz tgz bz2 xz 7z";
/// The extensions of files that open in a browser and can contain scripts.
const WEB_PAGES: [&str; 4] = ["html", "htm", "xhtml", "svg"];
/// The magic bytes of Windows and Linux executables. Some desktops detect a file's type from its content, whatever its
/// name.
const PROGRAM_SIGNATURES: [&[u8]; 2] = [b"MZ", b"\x7fELF"];
/// How much of a file is read to tell text from other data.
const SAMPLE_BYTES: u64 = 8 << 10;

/// A safe way to show a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum View {
    /// Open the file itself.
    Document,
    /// Open a copy whose name ends in `.txt`.
    Text,
    /// Open a generated HTML page that embeds the file in an `iframe` with scripts disabled.
    WebPage,
}

fn choose(path: &Path, sample: &[u8]) -> Option<View> {
    let extension = path.extension().unwrap_or_default().to_string_lossy().to_ascii_lowercase();
    let is_text = !sample.contains(&0);
    // Windows may open a `.key` file in the registry editor, which would import its text. Only treat the file as a
    // document if it is a zip file, as Keynote presentations are.
    let may_edit_registry = extension == "key" && !sample.starts_with(b"PK");
    if !is_text && PROGRAM_SIGNATURES.iter().any(|signature| sample.starts_with(signature)) {
        None
    } else if !may_edit_registry && DOCUMENTS.split_whitespace().any(|known| known == extension) {
        Some(View::Document)
    } else if WEB_PAGES.contains(&&*extension) {
        Some(View::WebPage)
    } else {
        is_text.then_some(View::Text)
    }
}

/// Returns a file that is safe to open in its default application: either `path` itself, or a harmless copy that this
/// function writes beside it. Returns `None` if there is no safe way to show the file.
pub fn prepare(path: &Path) -> io::Result<Option<PathBuf>> {
    let mut sample = Vec::new();
    File::open(path)?.take(SAMPLE_BYTES).read_to_end(&mut sample)?;
    let (extension, content) = match choose(path, &sample) {
        None => return Ok(None),
        Some(View::Document) => return std::path::absolute(path).map(Some),
        Some(View::Text) => ("txt", fs::read(path)?),
        Some(View::WebPage) => ("html", without_scripts(&String::from_utf8_lossy(&fs::read(path)?)).into_bytes()),
    };
    let copy = std::path::absolute(path.with_added_extension(extension))?;
    crate::platform::fs::private_options().write(true).create(true).truncate(true).open(&copy)?.write_all(&content)?;
    Ok(Some(copy))
}

/// Wraps a page in a frame with the `sandbox` attribute, which disables scripts, forms and plugins (HTML Standard).
fn without_scripts(page: &str) -> String {
    let page = page.replace('&', "&amp;").replace('"', "&quot;");
    format!(
        "<!DOCTYPE html><meta charset=\"utf-8\"><title>Scripts are turned off</title>\
         <iframe sandbox style=\"position:fixed;inset:0;width:100%;height:100%;border:0\" srcdoc=\"{page}\"></iframe>"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_are_never_opened() {
        for name in ["a.bat", "a.JS", "a.py", "a.command", "a.desktop", "a.pdf.vbs", "a.bat.", "a.hta", "run", ".pdf"] {
            assert_eq!(choose(Path::new(name), b"echo"), Some(View::Text), "{name}");
        }
        for name in ["a.exe", "a.lnk", "a.jar", "a.docm", "a.out"] {
            assert_eq!(choose(Path::new(name), b"PK\0"), None, "{name}");
        }
        assert_eq!(choose(Path::new("a.pdf"), b"MZ\x90\0"), None);
        assert_eq!(choose(Path::new("a.PDF"), b"%PDF\0"), Some(View::Document));
    }

    #[test]
    fn keynote_extension_is_trusted_only_for_zip_files() {
        assert_eq!(choose(Path::new("a.key"), b"PK\0"), Some(View::Document));
        assert_eq!(choose(Path::new("a.key"), b"REGEDIT4"), Some(View::Text));
    }

    #[test]
    fn source_code_is_copied_as_text() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("a.py"), "print(1)").unwrap();
        let copy = prepare(&dir.path().join("a.py")).unwrap().unwrap();
        assert_eq!(copy, dir.path().join("a.py.txt"));
        assert_eq!(fs::read_to_string(copy).unwrap(), "print(1)");
    }

    #[test]
    fn html_file_cannot_escape_its_sandboxed_iframe() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("a.html"), "\"></iframe><script>&").unwrap();
        let page = fs::read_to_string(prepare(&dir.path().join("a.html")).unwrap().unwrap()).unwrap();
        assert!(page.ends_with("srcdoc=\"&quot;></iframe><script>&amp;\"></iframe>"), "{page}");
    }
}
