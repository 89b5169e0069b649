//! Runs effects as background tasks. When a screen closes, its read requests are cancelled, but its write requests keep
//! running.

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use lectern_frontend::session::guest;
use tokio::task::{AbortHandle, JoinSet};

use crate::editor::Editor;
use crate::program::{Feed, Incoming, KitAnswer, Program, Reply};
use crate::remote::{Failure, RequestId};
use crate::screen::{Issued, KitWork, ScreenId, Work};
use crate::{external_programs, files};

/// The program's running background tasks.
pub(crate) struct Tasks<P: Program> {
    env: P::Env,
    feed: Feed<P>,
    /// The directory for files that are open in the external editor.
    edit_dir: PathBuf,
    running: JoinSet<RequestId>,
    reads: HashMap<ScreenId, Vec<AbortHandle>>,
    /// One flag for each screen that has sent a write request. A screen's flag is set when that screen closes.
    closed_flags: HashMap<ScreenId, Arc<AtomicBool>>,
}

impl<P: Program> Tasks<P> {
    pub(crate) fn new(env: P::Env, feed: Feed<P>, edit_dir: PathBuf) -> Self {
        Self { env, feed, edit_dir, running: JoinSet::new(), reads: HashMap::new(), closed_flags: HashMap::new() }
    }

    /// Spawns a task for the issued work.
    pub(crate) fn start(&mut self, issued: Issued<P>) {
        let Issued { to, request, work } = issued;
        let is_change = work.is_change();
        let mut reply = Reply::new(to, request, self.feed.clone());
        if let Some(screen) = to.filter(|_| is_change) {
            reply = reply.with_closed_flag(Arc::clone(self.closed_flags.entry(screen).or_default()));
        }
        let env = self.env.clone();
        let handle = match work {
            Work::Program(effect) => {
                let keeps_order = P::keeps_order(&effect);
                let task = async move {
                    P::perform(env, effect, reply).await;
                    request
                };
                if keeps_order { self.running.spawn_local(task) } else { self.running.spawn(task) }
            }
            Work::Operation(operation) => self.running.spawn_local(async move {
                let answer = operation.run(&env, &reply).await;
                reply.feed().send(Incoming::Answer(request, answer)).await;
                request
            }),
            Work::Kit(work) => return self.start_kit(to, request, work),
        };
        if !is_change {
            self.abort_on_close(to, handle);
        }
    }

    fn start_kit(&mut self, to: Option<ScreenId>, request: RequestId, work: KitWork) {
        let (feed, dir) = (self.feed.clone(), self.edit_dir.clone());
        self.running.spawn(async move {
            let not_for_guests = || Failure::local("this can't be done over ssh");
            let answer = match work {
                KitWork::Edit { .. } | KitWork::EditFile(..) | KitWork::Run(..) if guest::is_on() => {
                    KitAnswer::Edited(Err(not_for_guests()))
                }
                KitWork::Open(_) if guest::is_on() => KitAnswer::Opened(Err(not_for_guests())),
                KitWork::List(_) if guest::is_on() => KitAnswer::Listed(Err(not_for_guests())),
                KitWork::Edit { text, about, extension } => {
                    external_programs::edit_for_screen(&dir, &text, &about, &extension).await
                }
                KitWork::EditFile(path, line) => {
                    let editor = Editor::current();
                    let result = editor.open(&path, line).await;
                    if editor.has_window() {
                        KitAnswer::Opened(result)
                    } else {
                        KitAnswer::Edited(result.map(|()| String::new()))
                    }
                }
                KitWork::Run(program, arguments) => {
                    KitAnswer::Edited(external_programs::run_sibling(program, &arguments).await.map(|()| String::new()))
                }
                KitWork::Open(path) => KitAnswer::Opened(external_programs::open(path).await),
                KitWork::List(dir) => {
                    let listed = tokio::task::spawn_blocking(move || files::list(&dir)).await;
                    KitAnswer::Listed(listed.unwrap_or_else(|error| Err(Failure::local(error.to_string()))))
                }
                // The runtime has already sent the copied text to the terminal.
                KitWork::Copy(_) => return request,
            };
            feed.send(Incoming::Kit { to, request, answer }).await;
            request
        });
    }

    fn abort_on_close(&mut self, screen: Option<ScreenId>, handle: AbortHandle) {
        let Some(screen) = screen else { return };
        let reads = self.reads.entry(screen).or_default();
        reads.retain(|read| !read.is_finished());
        reads.push(handle);
    }

    /// Aborts the reads of the closed screens. Their writes keep running.
    pub(crate) fn cancel(&mut self, closed: Vec<ScreenId>) {
        for screen in closed {
            if let Some(flag) = self.closed_flags.remove(&screen) {
                flag.store(true, Ordering::Relaxed);
            }
            for read in self.reads.remove(&screen).into_iter().flatten() {
                read.abort();
            }
        }
    }

    /// Waits for the next task to finish and returns its request id. Never returns if no task is running.
    ///
    /// # Panics
    /// Panics if a task panicked. That is a bug, so the program exits with the task's panic message.
    pub(crate) async fn next_done(&mut self) -> RequestId {
        loop {
            match self.running.join_next().await {
                Some(Ok(request)) => return request,
                Some(Err(error)) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
                Some(Err(_)) => {}
                None => std::future::pending().await,
            }
        }
    }
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::action::Scope;
    use crate::screen::Cx;

    /// A test program whose changes fail until the cluster is available again.
    #[derive(Clone, Debug)]
    struct TestProgram;

    impl Program for TestProgram {
        type Model = u32;
        type Effect = u32;
        type Message = Result<u32, Failure>;
        type Env = Arc<AtomicBool>;
        const NAME: &'static str = "writer";
        const SCOPES: &'static [Scope] = &[];

        async fn perform(is_available: Arc<AtomicBool>, value: u32, reply: Reply<Self>) {
            let unavailable = || Failure { transient: true, ..Failure::local("the cluster is away") };
            let attempt = || {
                std::future::ready(if is_available.load(Ordering::Relaxed) { Ok(value) } else { Err(unavailable()) })
            };
            reply.send(reply.retry_if_closed(attempt).await).await;
        }

        fn is_change(_value: &u32) -> bool {
            true
        }

        fn received(_request: RequestId, _answer: Result<u32, Failure>, _cx: &mut Cx<'_, Self>) {}

        fn headline(_model: &u32) -> String {
            String::new()
        }
    }

    #[tokio::test]
    async fn write_is_retried_after_its_screen_closes() {
        let (feed, mut incoming) = Feed::<TestProgram>::new();
        let is_available = Arc::new(AtomicBool::new(false));
        let mut tasks = Tasks::new(Arc::clone(&is_available), feed, PathBuf::new());
        let send = |value| Issued { to: Some(ScreenId(1)), request: RequestId(1), work: Work::Program(value) };
        tasks.start(send(1));
        let answer = incoming.recv().await;
        assert!(matches!(answer, Some(Incoming::Message { message: Err(_), .. })), "an open screen receives the error");
        tasks.start(send(2));
        tasks.cancel(vec![ScreenId(1)]);
        tokio::task::yield_now().await;
        assert!(incoming.try_recv().is_err(), "the error is not sent to a closed screen");
        is_available.store(true, Ordering::Relaxed);
        assert!(matches!(incoming.recv().await, Some(Incoming::Message { message: Ok(2), .. })));
    }
}
