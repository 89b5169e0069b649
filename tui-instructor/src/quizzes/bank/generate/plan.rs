//! Reads the materials as students see them, and lists the steps that make questions from them.

use std::collections::BTreeSet;

use lectern_client::{Code, Reason};
use lectern_documents::markdown::{Section, sections};
use lectern_documents::material_text::Format;
use lectern_frontend::features::courses::material::{Library, Materials, is_page};
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_proto::v1::{self, EventKind, MaterialKind};

use super::examples::Example;
use super::languages::{LANGUAGES, Language};
use super::progress::Progress;
use super::{Input, Origin, Step, prose, read_bank};

const PAGES_PER_CALL: u32 = 100;
const MAX_HEADING_CHARS: usize = 120;

/// Finds out what there is to generate.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Plan {
    pub course: String,
    /// The materials' slugs, or none for all that students can read.
    pub materials: Vec<String>,
    /// How many questions a model drafts for each material and difficulty.
    pub per_difficulty: u8,
}

impl Query for Plan {
    type Output = Progress;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Progress> {
        let bank = read_bank(&self.course, session).await?;
        let known: BTreeSet<String> = bank.into_iter().filter_map(|item| Some(item.content?.source?.key)).collect();

        let mut steps = Vec::new();
        let mut notes = Vec::new();
        for material in self.materials(&mut notes, session).await? {
            let sections = match read_pages(&self.course, &material, session).await {
                Err(error) if error.has_reason(Reason::UnreadableFile) => {
                    notes.push(format!("Left out {}: {error}.", material.slug));
                    continue;
                }
                pages => split(&material, &pages?),
            };
            let step = |input| Step {
                course: self.course.clone(),
                title: material.title.clone(),
                input,
                known: BTreeSet::new(),
            };

            for language in LANGUAGES {
                let examples = examples(&sections, language);
                if !examples.is_empty() {
                    steps.push(step(Input::Examples(language, examples)));
                }
            }
            let passages = prose::choose(&sections, self.per_difficulty.into(), &known);
            steps.extend(passages.into_iter().map(Input::Prose).map(step));
        }

        if !steps.iter().any(|step| matches!(step.input, Input::Examples(..))) {
            let languages = LANGUAGES.map(|language| language.title).join(" or ");
            notes.push(format!("Found no {languages} examples. Code in PDFs isn't read."));
        }

        // The examples take seconds, and a model may take an hour.
        steps.sort_by_key(|step| matches!(step.input, Input::Prose(_)));
        Ok(Progress::new(steps, known, notes))
    }
}

impl Plan {
    /// Returns the chosen materials that have text and are released.
    async fn materials(&self, notes: &mut Vec<String>, session: &Session) -> Result<Vec<v1::Material>> {
        let Library { modules, mut materials } = Materials::of(&self.course).run(session).await?;
        let now_ms = session.status().await?.now_ms;

        materials.retain(|it| is_page(it) || matches!(it.kind(), MaterialKind::Pdf | MaterialKind::Text));
        materials.retain(|it| self.materials.is_empty() || self.materials.contains(&it.slug));
        let (released, hidden): (Vec<_>, Vec<_>) = materials.into_iter().partition(|material| {
            let module = modules.iter().find(|it| it.module_id == material.module_id);
            material.release_at_ms.max(module.and_then(|it| it.release_at_ms)).is_none_or(|at| at <= now_ms)
        });

        let missing = self.materials.iter().find(|slug| released.iter().all(|it| it.slug != **slug));
        if missing.is_some() || released.is_empty() {
            let name = missing.map_or_default(|slug| format!(" `{slug}`"));
            let message = format!("{} has no material{name} with text that students can read", self.course);
            return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
        }
        if !hidden.is_empty() {
            let count = lectern_frontend::text::count(hidden.len(), "material", "materials");
            notes.push(format!("Left out {count} that students can't read yet."));
        }
        Ok(released)
    }
}

async fn read_pages(course: &str, material: &v1::Material, session: &Session) -> Result<Vec<v1::Page>> {
    let mut request = v1::ReadPagesRequest {
        course: course.into(),
        material: material.slug.clone(),
        first_page: 1,
        page_count: PAGES_PER_CALL,
    };
    let mut pages = Vec::new();
    loop {
        let read = session.call(request.clone()).await?;
        let last = read.pages.last().map_or(read.total_pages, |page| page.number);
        pages.extend(read.pages);
        if last >= read.total_pages {
            return Ok(pages);
        }
        request.first_page = last + 1;
    }
}

/// Splits a material into sections, without the comments that only the staff may read.
pub(super) fn split(material: &v1::Material, pages: &[v1::Page]) -> Vec<(Origin, Section)> {
    let locate = |page: u32, section: Section| {
        let heading = section.heading.trim().chars().take(MAX_HEADING_CHARS).collect();
        let source = v1::ItemSource { material: material.slug.clone(), page, section: heading, key: String::new() };
        (Origin { title: material.title.clone(), source }, section)
    };
    if material.kind() == MaterialKind::Pdf {
        let whole = |page: &v1::Page| {
            let prose_words = page.text.split_whitespace().count();
            locate(page.number, Section { text: page.text.clone(), prose_words, ..Section::default() })
        };
        return pages.iter().map(whole).collect();
    }

    let pages = lectern_documents::material_text::text(Format::of(material).unwrap_or(Format::Plain), pages.to_vec());
    let text: String = pages.iter().map(|page| page.text.as_str()).collect();
    sections(&text).into_iter().map(|section| locate(page_at(&pages, section.offset), section)).collect()
}

/// Returns the number of the page that has the byte `offset` of the whole text.
fn page_at(pages: &[v1::Page], offset: usize) -> u32 {
    let mut end = 0;
    for page in pages {
        end += page.text.len();
        if offset < end {
            return page.number;
        }
    }
    1
}

pub(super) fn examples(sections: &[(Origin, Section)], language: &Language) -> Vec<Example> {
    let mut examples = Vec::new();
    for (origin, section) in sections {
        let blocks = section.code.iter().filter(|block| language.is_used_in(block));
        examples.extend(blocks.map(|block| Example { origin: origin.clone(), code: block.text.clone() }));
    }
    examples
}
