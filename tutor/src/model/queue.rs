//! The queue of students waiting for the model.
//!
//! The model answers a fixed number of requests at once (Ollama's parallelism). Other requests wait in the order in
//! which they became ready for the model, and are notified of their position. Each student may have one request in the
//! queue. Dropping a [`Ticket`], at any time and for any reason, frees its slot.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use tokio::sync::watch;

use super::lock;

/// A queue for one model.
#[derive(Debug)]
pub struct Queue {
    parallelism: usize,
    max_waiting: usize,
    state: Mutex<QueueState>,
}

#[derive(Debug, Default)]
struct QueueState {
    last_ticket: u64,
    /// The entries in order: first those being served, then those that are waiting, then those that don't currently
    /// need the model.
    entries: VecDeque<Entry>,
}

#[derive(Debug)]
struct Entry {
    ticket: u64,
    student: String,
    needs_model: bool,
    position: watch::Sender<usize>,
}

/// The reason a student can't enter the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// The student already has a question waiting or being answered.
    #[error("the tutor is still answering your last question; wait for it, or cancel it")]
    AlreadyQueued,
    /// The queue is full.
    #[error("{waiting} questions are waiting for the tutor; ask again in a few minutes")]
    Full {
        /// The number of waiting students.
        waiting: usize,
    },
}

/// A slot in the queue. The holder may use the model once the ticket reaches position 0. Dropping the ticket frees the
/// slot.
#[derive(Debug)]
pub struct Ticket {
    number: u64,
    queue: Arc<Queue>,
    position: watch::Receiver<usize>,
}

impl Queue {
    /// Creates a queue that serves `parallelism` requests at once and lets up to `max_waiting` more wait.
    pub fn new(parallelism: usize, max_waiting: usize) -> Arc<Queue> {
        Arc::new(Queue { parallelism: parallelism.max(1), max_waiting, state: Mutex::default() })
    }

    /// Adds a student to the queue and returns their ticket.
    pub fn enter(self: &Arc<Queue>, student: &str) -> Result<Ticket, Refused> {
        let mut state = lock(&self.state);
        if state.entries.iter().any(|entry| entry.student == student) {
            return Err(Refused::AlreadyQueued);
        }
        if state.entries.len() >= self.parallelism + self.max_waiting {
            return Err(Refused::Full { waiting: self.waiting(&state) });
        }
        state.last_ticket += 1;
        let number = state.last_ticket;
        let (sender, position) = watch::channel(self.position_at(state.entries.len()));
        state.entries.push_back(Entry {
            ticket: number,
            student: student.into(),
            needs_model: false,
            position: sender,
        });
        self.update_gauge(&state);
        Ok(Ticket { number, queue: Arc::clone(self), position })
    }

    /// Converts an index in `entries` to a queue position. Position 0 means being served, and 1 means next in line.
    fn position_at(&self, index: usize) -> usize {
        (index + 1).saturating_sub(self.parallelism)
    }

    /// Sends each ticket its position, if that position has changed.
    fn notify_positions(&self, state: &QueueState) {
        for (index, entry) in state.entries.iter().enumerate() {
            let position = self.position_at(index);
            entry.position.send_if_modified(|current| std::mem::replace(current, position) != position);
        }
        self.update_gauge(state);
    }

    /// Returns the number of tickets that aren't being served.
    fn waiting(&self, state: &QueueState) -> usize {
        state.entries.len().saturating_sub(self.parallelism)
    }

    fn update_gauge(&self, state: &QueueState) {
        #[allow(clippy::cast_precision_loss)] // The count is a few dozen at most.
        metrics::gauge!("lectern_tutor_questions_waiting").set(self.waiting(state) as f64);
    }
}

impl Ticket {
    /// Returns the current position. Position 0 means being served, and 1 means next in line.
    pub fn position(&self) -> usize {
        *self.position.borrow()
    }

    /// Returns how many rounds of answers come before this ticket's turn. In a round, the model gives as many answers
    /// as it can at once.
    pub fn rounds_ahead(&self) -> usize {
        let state = lock(&self.queue.state);
        let ahead = state.entries.iter().take_while(|entry| entry.needs_model && entry.ticket != self.number);
        ahead.count() / self.queue.parallelism
    }

    /// Starts waiting for the model, and returns this ticket's position among the tickets that need the model. Until
    /// this method is called, later tickets may overtake this ticket.
    pub fn request_model(&mut self) -> usize {
        let mut state = lock(&self.queue.state);
        let others = state.entries.iter().take_while(|entry| entry.needs_model).count();
        let at = state.entries.iter().position(|entry| entry.ticket == self.number && !entry.needs_model);
        if let Some(entry) = at.and_then(|at| state.entries.remove(at)) {
            state.entries.insert(others, Entry { needs_model: true, ..entry });
            self.queue.notify_positions(&state);
        }

        *self.position.borrow_and_update()
    }

    /// Frees the model for the next ticket. The student can't enter the queue again until this ticket is dropped.
    pub fn release_model(&self) {
        let mut state = lock(&self.queue.state);
        let at = state.entries.iter().position(|entry| entry.ticket == self.number);
        if let Some(entry) = at.and_then(|at| state.entries.remove(at)) {
            state.entries.push_back(Entry { needs_model: false, ..entry });
            self.queue.notify_positions(&state);
        }
    }

    /// Waits until the position changes, and returns the new position.
    ///
    /// If the ticket is already being served, this method never returns. Check the result of [`Ticket::request_model`]
    /// before calling it.
    pub async fn next_position(&mut self) -> usize {
        // The queue keeps the sender alive for as long as this ticket exists.
        match self.position.changed().await {
            Ok(()) => *self.position.borrow_and_update(),
            Err(_) => std::future::pending().await,
        }
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let mut state = lock(&self.queue.state);
        state.entries.retain(|entry| entry.ticket != self.number);
        self.queue.notify_positions(&state);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn serves_in_arrival_order() {
        let queue = Queue::new(1, 32);
        let [first, mut second, mut third] = ["a", "b", "c"].map(|student| queue.enter(student).expect("room"));
        assert_eq!([first.position(), second.position(), third.position()], [0, 1, 2]);
        drop(first);
        assert_eq!([second.request_model(), third.position()], [0, 1]);
        drop(second);
        assert_eq!(third.request_model(), 0);
        drop(third);
        assert!(lock(&queue.state).entries.is_empty());
    }

    #[tokio::test]
    async fn queue_advances_when_a_ticket_is_dropped() {
        let queue = Queue::new(1, 32);
        let _served = queue.enter("a").expect("room");
        let leaves = queue.enter("b").expect("room");
        let mut waits = queue.enter("c").expect("room");
        drop(leaves);
        assert_eq!(waits.next_position().await, 1);
        assert!(queue.enter("b").is_ok());
    }

    #[test]
    fn ticket_not_needing_model_is_overtaken() {
        let queue = Queue::new(1, 32);
        let [mut reads, mut asks, mut waits] = ["a", "b", "c"].map(|student| queue.enter(student).expect("room"));
        assert_eq!([asks.request_model(), waits.request_model(), reads.request_model()], [0, 1, 2]);
        drop(asks);
        assert_eq!([waits.position(), reads.position()], [0, 1]);
    }

    #[test]
    fn counts_rounds_of_parallel_answers() {
        let queue = Queue::new(2, 32);
        let mut tickets = ["a", "b", "c", "d", "e"].map(|student| queue.enter(student).expect("room"));
        assert_eq!(tickets[4].rounds_ahead(), 0);
        for ticket in &mut tickets[..4] {
            ticket.request_model();
        }
        assert_eq!(tickets.each_ref().map(Ticket::rounds_ahead), [0, 0, 1, 1, 2]);
    }

    /// The student can't enter the queue again until the ticket is dropped.
    #[test]
    fn student_stays_queued_after_releasing_the_model() {
        let queue = Queue::new(1, 32);
        let [mut writes, mut asks] = ["a", "b"].map(|student| queue.enter(student).expect("room"));
        assert_eq!([writes.request_model(), asks.request_model()], [0, 1]);
        writes.release_model();
        assert_eq!(asks.position(), 0);
        assert_eq!(queue.enter("a").expect_err("one each"), Refused::AlreadyQueued);
        drop(writes);
        assert!(queue.enter("a").is_ok());
    }

    #[test]
    fn rejects_student_if_already_queued_or_queue_is_full() {
        let queue = Queue::new(2, 1);
        let tickets: Vec<Ticket> = ["a", "b", "c"].map(|student| queue.enter(student).expect("room")).into();
        assert_eq!(queue.enter("a").expect_err("one each"), Refused::AlreadyQueued);
        assert_eq!(queue.enter("d").expect_err("full"), Refused::Full { waiting: 1 });
        drop(tickets);
        assert!(queue.enter("a").is_ok());
    }

    proptest! {
        #[test]
        fn positions_respect_parallelism_and_order(
            served in 1usize..4, steps in prop::collection::vec((any::<bool>(), 0usize..8), 0..60),
        ) {
            let queue = Queue::new(served, 5);
            let mut tickets: Vec<Ticket> = Vec::new();
            for (enters, which) in steps {
                if enters {
                    tickets.extend(queue.enter(&which.to_string()).ok());
                } else if which < tickets.len() {
                    tickets.remove(which);
                }
                let places: Vec<usize> = tickets.iter().map(Ticket::position).collect();
                let expected: Vec<usize> = (0..tickets.len()).map(|n| (n + 1).saturating_sub(served)).collect();
                prop_assert_eq!(places, expected);
            }
        }
    }
}
