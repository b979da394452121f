//! The library's timeouts.
//!
//! By default Wavetank's timers decide: when one expires, the adapter sets the library's counter so
//! that one tick times out. In the mode `ticks` the library counts real ticks. Wavetank's timers then
//! run a little longer than the library's, so that only a scenario's command fires them.
use crate::Server;
use crate::disk::Disk;
use crate::modes::Random;
use raft::eraftpb::{Message, MessageType};
use raft::{Config, RawNode, StateRole};
use std::ops::Range;
use wavetank::{Answer, Done, Node, Timer, now};

const HEARTBEAT_TICKS: u64 = 2;

#[derive(Default)]
pub struct Clock {
    /// When the library last reset its election counter.
    heard: u64,
    restart_election: bool,
    restart_heartbeat: bool,
    /// As the last answer said; None before the first.
    leads: Option<bool>,
    /// What Wavetank was asked for.
    wake: Option<u64>,
    ticks: Option<Ticks>,
}

pub struct Ticks {
    length_us: u64,
    next_at: u64,
    timeouts: Range<u64>,
    /// The library draws its timeout from an unseeded generator, so the adapter replaces it.
    timeout: u64,
    drawn_for: Option<(u64, StateRole)>,
}

impl Ticks {
    fn new(node: &Node) -> Ticks {
        let length_us = (node.heartbeat / HEARTBEAT_TICKS).max(1);
        let min = node.election.0.div_ceil(length_us).max(HEARTBEAT_TICKS + 1);
        // Rounding must leave a choice, or split votes would repeat forever.
        let max = node.election.1.div_ceil(length_us).max(min + 2);
        let next_at = now() + 1 + Random::new(node).below(length_us); // each has its own phase
        Ticks { length_us, next_at, timeouts: min..max, timeout: min, drawn_for: None }
    }

    pub fn configure(node: &Node, config: &mut Config) {
        let timeouts = Ticks::new(node).timeouts;
        config.heartbeat_tick = HEARTBEAT_TICKS as usize;
        config.election_tick = timeouts.start as usize;
        config.max_election_tick = timeouts.end as usize;
    }

    fn tick(&mut self, raft: &mut RawNode<Disk>, random: &mut Random) {
        let state = Some((raft.raft.term, raft.raft.state));
        if self.drawn_for != state {
            self.drawn_for = state;
            self.timeout =
                self.timeouts.start + random.below(self.timeouts.end - self.timeouts.start);
        }
        raft.raft.set_randomized_election_timeout(self.timeout as usize);
        raft.tick();
        self.next_at = now() + self.length_us;
    }

    /// The ticks that a scenario has skipped by moving the clock.
    fn take_skipped(&mut self) -> u64 {
        let skipped = now().saturating_sub(self.next_at) / self.length_us;
        self.next_at += skipped * self.length_us;
        skipped.min(self.timeouts.end)
    }
}

impl Clock {
    pub fn new(node: &Node, ticks: bool) -> Clock {
        Clock { heard: now(), ticks: ticks.then(|| Ticks::new(node)), ..Clock::default() }
    }
}

impl Server {
    /// Gives the library the time since it last heard a leader, and notes whether `call` restarts
    /// the election timeout.  A leader's timeout limits quorum checks and transfers.
    pub fn timed<T>(&mut self, call: impl FnOnce(&mut RawNode<Disk>) -> T) -> T {
        let (raft, clock) = (&mut self.raft.raft, &mut self.clock);
        let role = raft.state;
        match (&mut clock.ticks, role) {
            (None, StateRole::Leader) => raft.election_elapsed = 1,
            (None, _) => raft.election_elapsed = now().saturating_sub(clock.heard).max(1) as usize,
            (Some(_), StateRole::Leader) => {}
            (Some(ticks), _) => raft.election_elapsed += ticks.take_skipped() as usize,
        }
        let result = call(&mut self.raft);
        // With ticks, the counter may have been 0 before. The timer is then less than a tick old.
        if self.raft.raft.state != role || self.raft.raft.election_elapsed == 0 {
            (clock.heard, clock.restart_election) = (now(), true);
        }
        result
    }

    pub fn expire(&mut self, timer: Timer) -> Done {
        let leads = self.raft.raft.state == StateRole::Leader;
        match timer {
            Timer::Heartbeat if leads => self.clock.restart_heartbeat = true,
            _ => self.clock.restart_election = true,
        }
        if self.clock.ticks.is_some() {
            self.tick_until(timer);
            return Ok(());
        }
        let raft = &mut self.raft.raft;
        if !leads {
            // The next tick is the last before its timeout.
            raft.election_elapsed = raft.randomized_election_timeout();
        } else if timer == Timer::Election {
            return self.look_for_a_quorum();
        } else {
            raft.election_elapsed = 0;
        }
        self.raft.tick();
        Ok(())
    }

    /// A leader does so once in an election timeout.  The library would count that in heartbeats.
    fn look_for_a_quorum(&mut self) -> Done {
        let raft = &mut self.raft.raft;
        if raft.check_quorum {
            let mut message = Message { from: raft.id, ..Default::default() };
            message.set_msg_type(MessageType::MsgCheckQuorum);
            raft.step(message).map_err(|error| error.to_string())?;
        }
        if raft.state == StateRole::Leader && raft.lead_transferee.is_some() {
            raft.abort_leader_transfer();
        }
        Ok(())
    }

    /// Returns whether the library has reset the counter of `timer`.
    fn tick(&mut self, timer: Timer) -> bool {
        let Some(ticks) = &mut self.clock.ticks else { return false };
        ticks.tick(&mut self.raft, &mut self.random);
        let raft = &self.raft.raft;
        let (election, heartbeat) = (raft.election_elapsed == 0, raft.heartbeat_elapsed() == 0);
        self.clock.restart_election |= election;
        self.clock.restart_heartbeat |= heartbeat;
        match timer {
            Timer::Election => election,
            Timer::Heartbeat => heartbeat,
        }
    }

    /// The limit matters for a node that may not campaign, whose counter only grows.
    fn tick_until(&mut self, timer: Timer) {
        let limit = self.clock.ticks.as_ref().map_or(0, |ticks| ticks.timeouts.end);
        (0..limit).any(|_| self.tick(timer));
    }

    pub fn woken(&mut self) {
        self.clock.wake = None;
        if self.clock.ticks.as_ref().is_some_and(|ticks| now() >= ticks.next_at) {
            self.tick(Timer::Election);
        }
    }

    pub fn tell_timers(&mut self, answer: &mut Answer) {
        let (clock, leads) = (&mut self.clock, self.raft.raft.state == StateRole::Leader);
        let begins = clock.leads.replace(leads) != Some(leads);
        let election = std::mem::take(&mut clock.restart_election) || begins;
        let heartbeat = std::mem::take(&mut clock.restart_heartbeat) || begins;
        let mut start = |timer, delay: Option<u64>| match delay {
            Some(delay) => answer.start_timer_between(timer, delay, delay),
            None => answer.start_timer(timer),
        };
        let ticks = clock.ticks.as_ref();
        if leads && heartbeat {
            start(Timer::Heartbeat, ticks.map(|t| HEARTBEAT_TICKS * t.length_us + 1));
        }
        if leads && election {
            let patience = ticks.map(|t| t.timeouts.start * t.length_us + 1);
            start(Timer::Election, patience.or(Some(self.node.election.0)));
        }
        if !leads && election {
            start(Timer::Election, ticks.map(|t| t.timeouts.end * t.length_us));
        }
        if !leads && begins {
            answer.stop_timer(Timer::Heartbeat);
        }
    }

    pub fn tell_wake(&mut self, answer: &mut Answer) {
        let jobs = self.has_background_jobs().then(|| now() + self.node.heartbeat / 8 + 1);
        let tick = self.clock.ticks.as_mut().map(|ticks| {
            ticks.next_at = ticks.next_at.min(now() + ticks.length_us); // the clock may go back
            ticks.next_at
        });
        if let Some(at) = tick.into_iter().chain(jobs).min()
            && self.clock.wake.replace(at) != Some(at)
        {
            answer.wake_at(at);
        }
    }
}
