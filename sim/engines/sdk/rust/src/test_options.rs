//! The options of Rust's test harness, which Cargo, editors and nextest pass to every test target.

pub const USAGE: &str = "\
Usage: cargo test [FILTER] -- [OPTIONS] [FILTER...]

    --exact            a filter must equal the test's name
    --skip FILTER      leave out these tests
    --ignored          only the scenarios that are not applicable to the engine
    --list             list the tests instead of running them
    --test-threads N   tests at a time
    --show-output      also print Wavetank's output for tests that pass
    -q, --format terse one character for each test";

#[derive(Default)]
pub struct Options {
    pub help: bool,
    pub list: bool,
    pub only_ignored: bool,
    pub terse: bool,
    pub show_output: bool,
    pub threads: usize,
    filters: Vec<String>,
    skipped: Vec<String>,
    exact: bool,
    /// Only benchmarks are wanted, and there are none.
    selects_nothing: bool,
}

fn threads(value: &str) -> Result<usize, String> {
    let number = value.parse().ok().filter(|&number| number > 0);
    number.ok_or(format!("the number of test threads must be above 0, but is '{value}'"))
}

impl Options {
    pub fn read(mut arguments: impl Iterator<Item = String>) -> Result<Options, String> {
        let threads_by_default = match std::env::var("RUST_TEST_THREADS") {
            Ok(value) => threads(&value)?,
            Err(_) => std::thread::available_parallelism().map_or(1, usize::from),
        };
        let mut options = Options { threads: threads_by_default, ..Options::default() };
        while let Some(argument) = arguments.next() {
            let (name, attached) = match argument.split_once('=') {
                Some((name, value)) if name.starts_with("--") => (name, Some(value.to_string())),
                _ => (argument.as_str(), None),
            };
            let value =
                || attached.or_else(|| arguments.next()).ok_or(format!("{name} needs a value"));
            match name {
                "-h" | "--help" => options.help = true,
                "--list" => options.list = true,
                "--exact" => options.exact = true,
                "--skip" => options.skipped.push(value()?),
                "--ignored" => options.only_ignored = true,
                "--bench" => options.selects_nothing = true,
                "--show-output" | "--nocapture" | "--no-capture" => options.show_output = true,
                "--test-threads" => options.threads = threads(&value()?)?,
                "-q" | "--quiet" => options.terse = true,
                "--format" => match value()?.as_str() {
                    format @ ("pretty" | "terse") => options.terse = format == "terse",
                    other => return Err(format!("the format is pretty or terse, not '{other}'")),
                },
                "--color" | "-Z" => drop(value()?),
                "--include-ignored" | "--test" | "-Zunstable-options" => {}
                _ if name.starts_with('-') => {
                    return Err(format!("unknown option {name}\n{USAGE}"));
                }
                _ => options.filters.push(argument),
            }
        }
        Ok(options)
    }

    pub fn selects(&self, name: &str) -> bool {
        let matches =
            |filter: &String| if self.exact { name == filter } else { name.contains(filter) };
        let wanted = self.filters.is_empty() || self.filters.iter().any(matches);
        wanted && !self.selects_nothing && !self.skipped.iter().any(matches)
    }
}
