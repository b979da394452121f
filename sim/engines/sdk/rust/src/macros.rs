//! Code that must be compiled in the adapter's own crate.
//!
//! The macros name the binding as `wavetank`, not `$crate`, because it may be a module.

/// Exports the function by which Wavetank loads a `cdylib` as an engine. The argument is the
/// program's `main`: `wavetank::shared_library!(main);`
///
/// `main` runs at the first call, and [`run()`](crate::run()) returns at once. So it must leave
/// nothing in a local variable that the servers need, and its arguments are Wavetank's.
#[doc(hidden)]
#[macro_export]
macro_rules! __wavetank_shared_library {
    ($main:path) => {
        /// Answers one call of Wavetank's engine protocol. The answer is valid until the next call.
        ///
        /// # Safety
        /// `call` has `length` bytes, and `answer_length` is writable. One thread makes all calls.
        #[unsafe(no_mangle)]
        pub unsafe extern "C" fn wavetank_line(
            call: *const u8,
            length: usize,
            answer_length: *mut usize,
        ) -> *const u8 {
            unsafe {
                wavetank::answer_in_process(
                    || {
                        let _ = $main();
                    },
                    call,
                    length,
                    answer_length,
                )
            }
        }
    };
}

/// Sends the records of the crate `log` to Wavetank's reports, and skips them in runs that keep no
/// output. Call it before `run`: `wavetank::connect_log!(log::LevelFilter::Info);`
///
/// The adapter must depend on `log`. With its feature `log`, `tracing` takes the same way.
#[doc(hidden)]
#[macro_export]
macro_rules! __wavetank_connect_log {
    ($level:expr) => {{
        struct Logger;
        impl ::log::Log for Logger {
            fn enabled(&self, _: &::log::Metadata) -> bool {
                wavetank::logs()
            }
            fn log(&self, record: &::log::Record) {
                if wavetank::logs() {
                    let (level, target) = (record.level(), record.target());
                    eprint!("{}", format!("{level} {target}: {}\n", record.args()));
                }
            }
            fn flush(&self) {}
        }
        ::log::set_logger(&Logger).expect("no other logger");
        ::log::set_max_level($level);
    }};
}

/// Defines the `main` of a test target with `harness = false`; see [`testing`](crate::testing).
/// The argument is the name of the package's program: `wavetank::scenario_tests!("my_raft");`
#[doc(hidden)]
#[macro_export]
macro_rules! __wavetank_scenario_tests {
    ($program:literal) => {
        fn main() -> ::std::process::ExitCode {
            wavetank::testing::main(
                env!(concat!("CARGO_BIN_EXE_", $program)).as_ref(),
                env!("CARGO_MANIFEST_DIR").as_ref(),
                concat!(env!("CARGO_TARGET_TMPDIR"), "/wavetank/", $program).as_ref(),
            )
        }
    };
}

pub use __wavetank_connect_log as connect_log;
pub use __wavetank_scenario_tests as scenario_tests;
pub use __wavetank_shared_library as shared_library;
