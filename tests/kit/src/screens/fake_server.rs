//! Answers a program's operations in tests.

use lectern_tui_kit::operation::{Answer, Change, Operation, Query};
use lectern_tui_kit::program::Program;
use lectern_tui_kit::remote::Failure;

/// Stands in for the cluster and the disk. See [`Harness::serve`](super::Harness::serve).
pub trait FakeServer<P: Program> {
    /// Answers an operation, or leaves it pending.
    fn operation(&mut self, call: &mut FakeCall<'_, P>);

    /// Returns an effect's messages, or `None` to leave it pending.
    fn effect(&mut self, effect: &P::Effect) -> Option<Vec<P::Message>>;
}

/// An operation that waits for an answer. Each method answers only an operation of its own type, and the first answer
/// counts.
pub struct FakeCall<'a, P: Program> {
    /// The operation.
    pub operation: &'a Operation<P>,
    pub(super) answer: Option<Answer>,
    pub(super) messages: Vec<P::Message>,
}

impl<P: Program> FakeCall<'_, P> {
    /// Answers a query of type `Q`.
    pub fn query<Q: Query>(&mut self, output: impl FnOnce(&Q) -> Q::Output) {
        self.answer_with(|query| Ok(Box::new(output(query))));
    }

    /// Answers a change of type `C`.
    pub fn change<C: Change>(&mut self, output: impl FnOnce(&C) -> C::Output) {
        self.answer_with(|change| Ok(Box::new(output(change))));
    }

    /// Answers a change of type `C` with an empty output.
    pub fn accept<C: Change<Output: Default>>(&mut self) {
        self.change(|_: &C| C::Output::default());
    }

    /// Fails an operation of type `T`.
    pub fn refuse<T: 'static>(&mut self, failure: Failure) {
        self.answer_with(|_: &T| Err(failure));
    }

    /// Fails any operation.
    pub fn fail(&mut self, failure: Failure) {
        self.answer.get_or_insert(Err(failure));
    }

    /// Sends a message after the answer, as an operation does through [`Reply::of`](lectern_tui_kit::program::Reply::of).
    pub fn send(&mut self, message: P::Message) {
        self.messages.push(message);
    }

    fn answer_with<T: 'static>(&mut self, answer: impl FnOnce(&T) -> Answer) {
        if self.answer.is_none() {
            self.answer = self.operation.get().map(answer);
        }
    }
}
