//! A tokio runtime for one node, which runs only inside Wavetank's calls.
use super::tokio_port::{Port, Request};
use super::{Answer, Done, Message, Node, now};

use ::tokio::runtime::{Builder, Runtime};
use ::tokio::sync::{Notify, oneshot};
use ::tokio::time;
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

#[cfg(not(tokio_unstable))]
compile_error!(
    "tokio's `select!` and `watch` choose at random, and only an unstable interface seeds them. \
     Put this into .cargo/config.toml:\n[build]\nrustflags = [\"--cfg\", \"tokio_unstable\"]"
);

/// The tasks of one node. Keep it in the [`Server`](super::Server), so that a crash drops them.
///
/// Each method that runs tasks first moves tokio's clock to [`now`], lets the expired timers act,
/// and returns when all tasks are blocked. Tokio's random choices follow the node's seed. A panic
/// in a task ends the engine with that task's stack, also if its `JoinHandle` is never awaited.
///
/// The library must not use `spawn_blocking`, threads, sockets, files or `std::time`.
///
/// ```no_run
/// use wavetank::{Answer, Done, EntryId, Message, Node, Tasks, Timer};
///
/// struct Server(Tasks);
///
/// impl wavetank::Server for Server {
///     fn new(node: Node) -> Self {
///         Server(Tasks::new(&node).with_wake_ups(std::time::Duration::from_millis(10)))
///     }
///     fn receive(&mut self, message: Message) -> Done {
///         let port = self.0.port().clone();
///         self.0.receive(message, |request| async move {
///             port.write(|answer| answer.save(1, "n2")).await;
///             port.reply(&request, Message { kind: "Saved".into(), ..Message::default() });
///         })
///     }
///     fn written(&mut self, _: EntryId) -> Done { self.0.written() }
///     fn wake(&mut self) -> Done { self.0.wake() }
///     fn answer(&mut self, answer: &mut Answer) { self.0.answer(answer) }
///     fn timer(&mut self, _: Timer) -> Done { Ok(()) }
///     fn propose(&mut self, _: Vec<u8>) -> Done { Err("no_leader_yet".into()) }
/// }
/// ```
pub struct Tasks {
    runtime: Runtime,
    idle: Arc<Notify>,
    port: Port,
    /// The node's clock at the previous call.
    node_time: u64,
    /// How far tokio's clock is ahead of that, in microseconds.
    lead: u64,
    wake_period: Option<u64>,
    wake_at: u64,
}

impl Tasks {
    /// A runtime without tasks.
    pub fn new(node: &Node) -> Tasks {
        let idle = Arc::new(Notify::new());
        let signal = idle.clone();
        let mut builder = Builder::new_current_thread();
        // A paused clock would jump to the next timer when the runtime parks. The signal ends
        // `block_on` before that.
        builder.enable_time().start_paused(true).on_thread_park(move || signal.notify_waiters());
        #[cfg(tokio_unstable)]
        builder.rng_seed(::tokio::runtime::RngSeed::from_bytes(&node.seed.to_le_bytes()));
        let runtime = builder.build().expect("a tokio runtime");
        let port = Port::new(node.seed);
        Tasks { runtime, idle, port, node_time: now(), lead: 0, wake_period: None, wake_at: 0 }
    }

    /// Asks to be woken this often while time flows, because tokio does not tell when its next
    /// timer expires. Without this, a timer acts at the node's first call after it has expired.
    /// tokio rounds its timers up to a millisecond.
    pub fn with_wake_ups(self, period: Duration) -> Tasks {
        Tasks { wake_period: Some(period.as_micros() as u64), ..self }
    }

    /// The node's disk and network.
    pub fn port(&self) -> &Port {
        &self.port
    }

    /// How far tokio's clock moves for this call. It cannot go back, so it goes on from where it
    /// is after a negative skew. A call takes at least a microsecond: `settle` does not move the
    /// node's clock, and a library may sleep until that has changed since its previous step.
    fn step(&mut self) -> Duration {
        let passed = now().saturating_sub(std::mem::replace(&mut self.node_time, now()));
        let step = passed.saturating_sub(self.lead).max(1);
        self.lead = self.lead + step - passed;
        Duration::from_micros(step)
    }

    /// Calls `input` inside the runtime, after the timers that have expired.
    fn enter<T>(&mut self, input: impl FnOnce(&Port) -> T) -> T {
        let step = self.step();
        self.runtime.block_on(async {
            // One jump, because a clock can be skewed by 49 days of retries.
            time::advance(step).await;
            self.idle.notified().await;
            let result = input(&self.port);
            self.idle.notified().await;
            result
        })
    }

    /// Starts a task. Returns its result if it has ended in this call; otherwise it goes on.
    pub fn run<T: Send + 'static>(
        &mut self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> Option<T> {
        let (result, mut ended) = oneshot::channel();
        self.enter(|_| ::tokio::spawn(async { drop(result.send(task.await)) }));
        ended.try_recv().ok()
    }

    /// Starts the task for a client's request. If it fails within this call, that is the call's
    /// refusal, which can redirect the client. A later failure becomes `Answer::refuse`. A read or
    /// a change that succeeds must report `Answer::ready` or `Answer::done` itself.
    pub fn request(
        &mut self,
        ticket: u64,
        task: impl Future<Output = Done> + Send + 'static,
    ) -> Done {
        let (port, (result, mut ended)) = (self.port.clone(), oneshot::channel());
        self.run(async move {
            if let Err(Err(why)) = result.send(task.await) {
                port.act(move |answer| answer.refuse(ticket, &why));
            }
        });
        ended.try_recv().unwrap_or(Ok(()))
    }

    /// For `Server::receive`. A reply completes its [`Port::call`]. For any other message, `serve`
    /// gives the task that handles it.
    pub fn receive<F>(&mut self, message: Message, serve: impl FnOnce(Request) -> F) -> Done
    where
        F: Future<Output = ()> + Send + 'static,
    {
        self.enter(|port| {
            if let Some(request) = port.receive(message)? {
                ::tokio::spawn(serve(request));
            }
            Ok(())
        })
    }

    /// For `Server::written`: completes the writes of the oldest answer that has open ones.
    pub fn written(&mut self) -> Done {
        self.enter(Port::confirm_write);
        Ok(())
    }

    /// For `Server::wake`: lets the expired timers act.
    pub fn wake(&mut self) -> Done {
        self.wake_at = 0;
        self.enter(|_| Ok(()))
    }

    /// For `Server::answer`: adds the port's actions in their order, and then its messages in the
    /// order of their receivers' names.
    pub fn answer(&mut self, answer: &mut Answer) {
        self.port.drain(answer);
        let Some(next) = self.wake_period.map(|period| now() + period) else { return };
        if self.wake_at == 0 || self.wake_at > next {
            self.wake_at = next;
            answer.wake_at(next);
        }
    }
}
