//! Finds the tests of a folder, and runs each with the `wavetank` program.
use std::ffi::OsStr;
use std::fs;
use std::io::{self, Read};
use std::os::unix::io::OwnedFd;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

const SEEDS_BY_DEFAULT: u64 = 200;
const SEARCH: &str = "search";
const SUFFIX: &str = ".scenario";

pub struct Suite<'a> {
    pub engine: &'a Path,
    pub folder: &'a Path,
    pub out: &'a Path,
}

pub struct Test {
    pub name: String,
    /// Relative to the folder. The search has none.
    pub scenario: Option<PathBuf>,
}

pub enum Outcome {
    /// With Wavetank's output.
    Passed(String),
    /// With Wavetank's report.
    Failed(String),
    /// With the reason.
    NotApplicable(String),
}

fn at(path: &Path) -> impl Fn(io::Error) -> String + '_ {
    move |error| format!("{}: {error}", path.display())
}

/// Adds the scenarios in `folder`, and with `deep` those below it. It follows links, except those
/// to a folder that the walk is `inside` of. It leaves out hidden names, pipes and devices. A broken
/// link counts, so that its test reports it.
fn add_scenarios(
    folder: &Path,
    deep: bool,
    inside: &mut Vec<PathBuf>,
    found: &mut Vec<PathBuf>,
) -> Result<(), String> {
    match folder.canonicalize() {
        Ok(real) if real.is_dir() && !inside.contains(&real) => inside.push(real),
        _ => return Ok(()),
    }
    for entry in fs::read_dir(folder).map_err(at(folder))? {
        let entry = entry.map_err(at(folder))?;
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().to_ascii_lowercase());
        if name.starts_with('.') {
            continue;
        }
        if name.ends_with(SUFFIX) && (path.is_file() || !path.exists()) {
            found.push(path);
        } else if deep {
            add_scenarios(&path, true, inside, found)?;
        }
    }
    inside.pop();
    Ok(())
}

/// Returns how the command has ended, and its output. Both streams share one socket. A search ends
/// when that is closed, so it ends with this process.
fn execute(mut command: Command) -> io::Result<(ExitStatus, String)> {
    let (mut reader, writer) = UnixStream::pair()?;
    command.stdin(Stdio::null()).stdout(OwnedFd::from(writer.try_clone()?));
    let mut child = command.stderr(OwnedFd::from(writer)).spawn()?;
    drop(command); // it holds the writing end, so the output would never end
    let mut output = Vec::new();
    let read = reader.read_to_end(&mut output);
    drop(reader);
    let status = child.wait()?;
    read.map(|_| (status, String::from_utf8_lossy(&output).into_owned()))
}

/// The reason, if Wavetank has skipped each run in this JUnit file.
fn skipped_all(junit: &str) -> Option<String> {
    if junit.matches("<testcase ").count() != junit.matches("<skipped").count() {
        return None;
    }
    let message = junit.split_once("<skipped")?.1.split_once("message=\"")?.1.split('"').next()?;
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&amp;", "&")];
    Some(entities.iter().fold(message.into(), |text, (from, to)| text.replace(from, to)))
}

impl Suite<'_> {
    /// The scenarios at the top and those that `wavetank run` finds in the two folders, in the order
    /// of their paths. Then the search.
    pub fn tests(&self) -> Result<Vec<Test>, String> {
        let mut paths = Vec::new();
        for (below, deep) in [("", false), ("found", true), ("scenarios", true)] {
            add_scenarios(&self.folder.join(below), deep, &mut Vec::new(), &mut paths)?;
        }
        paths.sort_by(|a, b| a.as_os_str().cmp(b.as_os_str()));
        let mut tests: Vec<Test> = Vec::new();
        for path in &paths {
            let path = path.strip_prefix(self.folder).unwrap_or(path);
            let file = path.to_string_lossy();
            let name = &file[..file.len() - SUFFIX.len()];
            let is_taken = name == SEARCH || tests.iter().any(|test| test.name == name);
            let name = if is_taken { &file } else { name }.to_string();
            tests.push(Test { name, scenario: Some(path.into()) });
        }
        tests.push(Test { name: SEARCH.into(), scenario: None });
        Ok(tests)
    }

    pub fn run(&self, test: &Test) -> Outcome {
        let outcome = match &test.scenario {
            Some(path) => self.run_scenario(&test.name, path),
            None => self.search(),
        };
        outcome.unwrap_or_else(Outcome::Failed)
    }

    fn wavetank(&self, subcommand: &str, words: &[&OsStr]) -> Result<(ExitStatus, String), String> {
        let program = std::env::var_os("WAVETANK").filter(|name| !name.is_empty());
        let program = program.unwrap_or_else(|| "wavetank".into());
        let mut command = Command::new(&program);
        command.args([subcommand, "--engine"]).arg(self.engine).args(words);
        command.current_dir(self.folder);
        let (status, mut output) = execute(command).map_err(|error| {
            format!(
                "cannot start the program {program:?}: {error}\n\
                 Install Wavetank's package, or build it with ./tools/demo in its repository.\n\
                 Then put `wavetank` on the PATH, or set WAVETANK to its absolute path."
            )
        })?;
        if status.code().is_none() {
            output += &format!("wavetank ended with {status}\n");
        }
        Ok((status, output))
    }

    fn run_scenario(&self, name: &str, path: &Path) -> Result<Outcome, String> {
        // Its suffix keeps the folder of `a` apart from that of `a/b`.
        let out = self.out.join(format!("{name}.out"));
        let _ = fs::remove_dir_all(&out);
        fs::create_dir_all(&out).map_err(at(&out))?;
        let junit = out.join("junit.xml");
        // Without "./", a name that begins with a dash would be an option.
        let path =
            Path::new(if path.to_string_lossy().starts_with('-') { "." } else { "" }).join(path);
        let arguments =
            ["--out".as_ref(), out.as_ref(), "--junit".as_ref(), junit.as_ref(), path.as_ref()];
        let (status, output) = self.wavetank("run", &arguments)?;
        if !status.success() {
            return Ok(Outcome::Failed(output));
        }
        let junit = fs::read_to_string(&junit).map_err(at(&junit))?;
        Ok(skipped_all(&junit).map_or(Outcome::Passed(output), Outcome::NotApplicable))
    }

    fn search(&self) -> Result<Outcome, String> {
        let seeds = match std::env::var("WAVETANK_SEEDS").unwrap_or_default().as_str() {
            "" => SEEDS_BY_DEFAULT,
            text => text.parse().ok().filter(|&seeds| seeds > 0).ok_or(format!(
                "WAVETANK_SEEDS is '{text}', but must be a number of seeds, such as 10000"
            ))?,
        };
        let seeds = format!("1..{seeds}");
        let mut arguments = ["--seeds", &seeds, "--found", "found"].map(OsStr::new).to_vec();
        if self.folder.join("found").is_dir() {
            arguments.extend(["--known", "found"].map(OsStr::new));
        }
        let waived = std::env::var_os("WAVETANK_WAIVE").unwrap_or_default();
        if !waived.is_empty() {
            arguments.extend([OsStr::new("--waive"), &waived]);
        }
        let (status, output) = self.wavetank("fuzz", &arguments)?;
        Ok(match status.code() {
            Some(0) => Outcome::Passed(output),
            Some(1) => {
                Outcome::Failed(output + "Each new finding in found/ is a test from now on.")
            }
            _ => Outcome::Failed(output),
        })
    }
}
