//! Values that the unit tests share.

use lectern_search::{Part, Passage};

use crate::model::form::Form;
use crate::model::request::{Model, Thinking};

pub(crate) const MODEL: Model = Model {
    name: String::new(),
    context: 2_048,
    answer: 256,
    temperature: 0.2,
    threads: None,
    cloud: false,
    thinking: Thinking::Unable,
    form: Form::USUAL,
};

pub(crate) fn passage(page: u32, text: &str) -> Passage {
    Passage {
        material: "book".into(),
        material_title: "Book".into(),
        title: "Loops".into(),
        section: 0,
        ordinal: page,
        hash: String::new(),
        parts: vec![Part { page, text: text.into() }],
        score: 1.0,
    }
}
