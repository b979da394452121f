//! Finds the tests of a folder, and runs each with the `wavetank` program.
use std::ffi::OsStr;
use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const SEEDS_BY_DEFAULT: u64 = 200;

pub struct Suite<'a> {
    pub engine: &'a Path,
    pub folder: &'a Path,
    pub out: &'a Path,
}

pub struct Test {
    pub name: String,
    /// Relative to the folder. The search has none.
    scenario: Option<PathBuf>,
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

/// The scenarios in `folder`, sorted, and with `deep` those below it. A missing folder has none.
fn scenarios(folder: &Path, deep: bool) -> Result<Vec<PathBuf>, String> {
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(at(folder))?,
    };
    let mut found = Vec::new();
    for entry in entries {
        let entry = entry.map_err(at(folder))?;
        let path = entry.path();
        if entry.file_name().to_string_lossy().starts_with('.') {
            continue; // such as an editor's lock file
        }
        // A link to a folder is not followed, because it could form a cycle.
        if entry.file_type().map_err(at(&path))?.is_dir() {
            found.extend(if deep { scenarios(&path, true)? } else { Vec::new() });
        } else if path.extension() == Some("scenario".as_ref()) {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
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
    pub fn tests(&self) -> Result<Vec<Test>, String> {
        let mut tests = Vec::new();
        for (below, deep) in [("", false), ("found", true), ("scenarios", true)] {
            for path in scenarios(&self.folder.join(below), deep)? {
                let path = self.relative(&path).to_path_buf();
                let name = match path.with_extension("").to_string_lossy() {
                    name if name == "search" => "search.scenario".into(),
                    name => name.into_owned(),
                };
                tests.push(Test { name, scenario: Some(path) });
            }
        }
        tests.push(Test { name: "search".into(), scenario: None });
        Ok(tests)
    }

    pub fn run(&self, test: &Test) -> Outcome {
        // Its suffix keeps the folder of `a` apart from that of `a/b`.
        let out = self.out.join(format!("{}.out", test.name));
        let _ = fs::remove_dir_all(&out);
        let made = fs::create_dir_all(&out).map_err(at(&out));
        let outcome = made.and_then(|()| match &test.scenario {
            Some(path) => self.run_scenario(path, &out),
            None => self.search(&out),
        });
        outcome.unwrap_or_else(Outcome::Failed)
    }

    fn relative<'p>(&self, path: &'p Path) -> &'p Path {
        path.strip_prefix(self.folder).unwrap_or(path)
    }

    /// Returns whether the program has succeeded, and its output.
    fn wavetank(&self, command: &str, arguments: &[&OsStr]) -> Result<(bool, String), String> {
        let program = std::env::var_os("WAVETANK").filter(|name| !name.is_empty());
        let program = program.unwrap_or_else(|| "wavetank".into());
        let done = Command::new(&program)
            .args([command, "--engine"])
            .arg(self.engine)
            .args(arguments)
            .current_dir(self.folder)
            .stdin(Stdio::null())
            .output()
            .map_err(|error| {
                format!(
                    "cannot start the program {program:?}: {error}\n\
                     Install Wavetank's package, or build it with ./tools/demo in its repository.\n\
                     Then put `wavetank` on the PATH, or set WAVETANK to its absolute path."
                )
            })?;
        let mut output = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
        if done.status.code().is_none() {
            output += &format!("wavetank ended with {}\n", done.status);
        }
        Ok((done.status.success(), output))
    }

    fn run_scenario(&self, path: &Path, out: &Path) -> Result<Outcome, String> {
        let junit = out.join("junit.xml");
        // Without "./", a name that begins with a dash would be an option.
        let path =
            Path::new(if path.to_string_lossy().starts_with('-') { "." } else { "" }).join(path);
        let arguments =
            ["--out".as_ref(), out.as_ref(), "--junit".as_ref(), junit.as_ref(), path.as_ref()];
        let (passed, output) = self.wavetank("run", &arguments)?;
        if !passed {
            return Ok(Outcome::Failed(output));
        }
        let junit = fs::read_to_string(&junit).map_err(at(&junit))?;
        Ok(skipped_all(&junit).map_or(Outcome::Passed(output), Outcome::NotApplicable))
    }

    fn search(&self, out: &Path) -> Result<Outcome, String> {
        let seeds = match std::env::var("WAVETANK_SEEDS").unwrap_or_default().as_str() {
            "" => SEEDS_BY_DEFAULT,
            text => text.parse().ok().filter(|&seeds| seeds > 0).ok_or(format!(
                "WAVETANK_SEEDS is '{text}', but must be a number above 0, such as 10000"
            ))?,
        };
        let seeds = format!("1..{seeds}");
        // Wavetank would replace an earlier finding of the same cause, so it writes elsewhere.
        let arguments = ["--seeds".as_ref(), seeds.as_ref(), "--found".as_ref(), out.as_ref()];
        let (passed, mut output) = self.wavetank("fuzz", &arguments)?;
        for finding in scenarios(out, true)? {
            match self.keep(&finding) {
                Ok(kept) => {
                    let kept = self.relative(&kept).to_string_lossy();
                    output = output.replace(&*finding.to_string_lossy(), &kept);
                    output += &format!("The finding {kept} is a test from now on.\n");
                }
                Err(error) => output += &format!("The finding is not saved: {error}\n"),
            }
        }
        Ok(if passed { Outcome::Passed(output) } else { Outcome::Failed(output) })
    }

    /// Copies a finding to `found/` under a free name, unless it is there already.
    fn keep(&self, finding: &Path) -> Result<PathBuf, String> {
        let (text, found) = (fs::read(finding).map_err(at(finding))?, self.folder.join("found"));
        let is_copy = |path: &PathBuf| fs::read(path).map_or(false, |other| other == text);
        if let Some(path) = scenarios(&found, true)?.into_iter().find(is_copy) {
            return Ok(path);
        }
        fs::create_dir_all(&found).map_err(at(&found))?;
        let stem = finding.file_stem().unwrap_or_default().to_string_lossy();
        let mut path = found.join(format!("{stem}.scenario"));
        for number in 2.. {
            match OpenOptions::new().write(true).create_new(true).open(&path) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                    path = found.join(format!("{stem}-{number}.scenario"));
                }
                opened => {
                    opened.and_then(|mut file| file.write_all(&text)).map_err(at(&path))?;
                    break;
                }
            }
        }
        Ok(path)
    }
}
