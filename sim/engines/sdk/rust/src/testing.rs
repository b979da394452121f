//! Runs scenarios and a short search as the tests of `cargo test`.
//!
//! Each `*.scenario` at the package's top, or in or below `scenarios/` and `found/`, is a test with
//! the name of its path. One that needs what the engine lacks is ignored. The test `search` makes
//! random runs, and saves each new finding in `found/`. It fails only for these: a stored finding is
//! a test of its own.
//!
//! | Variable | Meaning |
//! |---|---|
//! | `WAVETANK` | The `wavetank` program. Without it, that is searched on the `PATH`. |
//! | `WAVETANK_SEEDS` | The search runs the seeds from 1 to this number; 200 without it. |
//! | `WAVETANK_WAIVE` | The search waives the rules with these IDs. |
//!
//! Options and output follow Rust's own test harness.
use super::test_options::{Options, USAGE};
use super::test_suite::{Outcome, Suite, Test};

use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::time::Instant;

/// The exit code of Rust's own harness.
const FAILED: u8 = 101;

/// Tests the program `engine` with the scenarios of `folder`, as the process's arguments say.
/// Traces go below `out`. [`scenario_tests!`](super::scenario_tests) supplies Cargo's paths.
pub fn main(engine: &Path, folder: &Path, out: &Path) -> ExitCode {
    match run(&Suite { engine, folder, out }) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => FAILED.into(),
        Err(error) => {
            eprintln!("error: {error}");
            FAILED.into()
        }
    }
}

fn run(suite: &Suite) -> Result<bool, String> {
    let options = Options::read(std::env::args().skip(1))?;
    if options.help {
        println!("{USAGE}");
        return Ok(true);
    }
    let mut tests = suite.tests()?;
    let all = tests.len();
    tests.retain(|test| options.selects(&test.name));
    if options.only_ignored {
        retain_not_applicable(suite, &mut tests, options.threads);
    }
    let count = format!("{} test{}", tests.len(), if tests.len() == 1 { "" } else { "s" });
    if options.list {
        tests.iter().for_each(|test| println!("{}: test", test.name));
        if !options.terse {
            println!("\n{count}, 0 benchmarks");
        }
        return Ok(true);
    }
    println!("\nrunning {count}");
    let started = Instant::now();
    let (mut passed, mut failed, mut ignored) = (Vec::new(), Vec::new(), 0);
    run_in_threads(suite, &tests, options.threads, |test, outcome| {
        let (mark, words) = match &outcome {
            Outcome::Passed(_) => ('.', "ok".into()),
            Outcome::Failed(_) => ('F', "FAILED".into()),
            Outcome::NotApplicable(why) => ('i', format!("ignored, {why}")),
        };
        match options.terse {
            true => print!("{mark}"),
            false => println!("test {} ... {words}", test.name),
        }
        match outcome {
            Outcome::Passed(output) => passed.push((test.name.as_str(), output)),
            Outcome::Failed(output) => failed.push((test.name.as_str(), output)),
            Outcome::NotApplicable(_) => ignored += 1,
        }
    });
    if !options.show_output {
        print_remarks(&passed);
    } else {
        print_outputs("successes", &mut passed);
    }
    print_outputs("failures", &mut failed);
    println!(
        "\ntest result: {}. {} passed; {} failed; {ignored} ignored; 0 measured; {} filtered out; \
         finished in {:.2}s\n",
        if failed.is_empty() { "ok" } else { "FAILED" },
        passed.len(),
        failed.len(),
        all - tests.len(),
        started.elapsed().as_secs_f64(),
    );
    Ok(failed.is_empty())
}

/// nextest counts each test that exits with 0 as passed, whatever it prints. It skips only those
/// that `--list --ignored` names beforehand. Whether a scenario is applicable can show in the middle
/// of its run, so this runs them all.
fn retain_not_applicable(suite: &Suite, tests: &mut Vec<Test>, threads: usize) {
    tests.retain(|test| test.scenario.is_some());
    let mut names = Vec::new();
    run_in_threads(suite, tests, threads, |test, outcome| {
        if let Outcome::NotApplicable(_) = outcome {
            names.push(test.name.clone());
        }
    });
    tests.retain(|test| names.contains(&test.name));
}

fn run_in_threads<'a>(
    suite: &Suite,
    tests: &'a [Test],
    threads: usize,
    mut finished: impl FnMut(&'a Test, Outcome),
) {
    let (next, (sender, receiver)) = (&AtomicUsize::new(0), mpsc::channel());
    std::thread::scope(|scope| {
        for sender in vec![sender; threads.min(tests.len())] {
            scope.spawn(move || {
                while let Some(test) = tests.get(next.fetch_add(1, Ordering::Relaxed)) {
                    let _ = sender.send((test, suite.run(test)));
                }
            });
        }
        receiver.iter().for_each(|(test, outcome)| finished(test, outcome));
    });
}

/// A search that passes may still have seen a broken rule of Raft.
fn print_remarks(passed: &[(&str, String)]) {
    for (_, output) in passed {
        if output.lines().any(|line| line.starts_with("remark ") || line.contains("waived")) {
            println!("\n{output}");
        }
    }
}

fn print_outputs(title: &str, outputs: &mut [(&str, String)]) {
    if outputs.is_empty() {
        return;
    }
    outputs.sort();
    println!("\n{title}:\n");
    for (name, output) in outputs.iter() {
        println!("---- {name} stdout ----\n{}\n", output.trim_end());
    }
    println!("\n{title}:");
    outputs.iter().for_each(|(name, _)| println!("    {name}"));
}
