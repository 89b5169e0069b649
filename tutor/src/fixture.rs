//! Values that the unit tests share.

use lectern_search::{Part, Passage};
use lectern_test_kit::fake_ollama::{FakeOllama, Reply};

use crate::model::client::{Api, Client, Limits, Server};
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

/// Starts a fake server for models, and returns it with a client.
pub(crate) async fn server(api: Api, reply: Reply) -> (FakeOllama, Client) {
    let fake = FakeOllama::start(reply).await.unwrap();
    let client = Client::for_server(Server { address: &fake.url(), api, ..Server::default() }, Limits::WARM.connect);
    (fake, client.unwrap())
}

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
