//! HA Lab's build tasks, following the [xtask pattern](https://github.com/matklad/cargo-xtask).
//!
//! Run them with `cargo xtask COMMAND` or `./dev COMMAND`. Each task installs the tools that it needs ([`system`],
//! [`tools`]) and runs in the root of the repository.
//!
//! `serve`, `build`, `single-file` and `fmt` must work on Linux, macOS and Windows, so they can't rely on Unix
//! programs. The other tasks may.

mod adapters;
mod bench;
mod checks;
mod cmd;
mod commit;
mod docs;
mod e2e;
mod fidelity;
mod files;
mod fonts;
mod fuzz;
mod hosts;
mod mermaid;
mod notices;
mod package;
mod page;
mod paths;
mod preview;
mod prove;
mod scorm;
mod serve;
mod site;
mod size;
mod steps;
mod system;
mod test_times;
mod tools;
mod trunk;
mod wasm_runner;

use std::process::ExitCode;
use std::{env, fmt};

use anyhow::{Result, bail};

use crate::cmd::{Failed, Run as _, cmd};

const USAGE: &str = "\
./dev serve [--port N]   print a local address, then build the page and serve it there
./dev serve --watch      the same, and rebuild and reload the page on every change
./dev check              the quick checks: formatting, clippy, unit tests, code style, golden traces
./dev test [STEP...]     the native tests, as 'cargo test' runs them, or the named steps ('./dev test --list' lists them)
./dev ci                 what CI runs: './dev test', the slow tests, the lints, the page's size and the browser tests
./dev build [--address URL]
                         build the page into dist/; link previews need the address that it will have
./dev build --quick      build a development page into dist/, which compiles faster
./dev docs [--address URL]
                         build the site to publish, which is the page and the manual, into target/site/
./dev pictures           redraw the pictures of the manual and the READMEs
./dev notices            regenerate the licence notices of the dependencies
./dev single-file        build the page as one HTML file that runs from disk, into target/single/
./dev package            build a release: an archive, the branch 'release', an npm package, a wheel and a SCORM package
./dev lint               formatting, clippy, type checks for Windows and macOS, JavaScript, Python, licences, code style
./dev fmt                format the code
./dev bench [engine|core|years|size|page [QUERY]]
                         measure what docs/contributing/performance.md reports
./dev prove [PART...]    the other checks: packages, sites, browsers, large samples ('./dev prove --list' lists them)
./dev prove --long       soak tests and the largest searches, which take hours
./dev prove FILTER       the native tests whose names contain FILTER, with 40 times as many seeds
./dev fidelity record|values|lag|masters|compare|defects [NAME...]
                         run generated experiments on the real programs, or the recorded ones in the lab
./dev fidelity kubernetes [--seed N] [--count N] [--jobs N]
                         compare the lab with a real control plane; a new seed records more experiments (Debian, as root)
./dev fidelity [--runs N] [--record] [PRODUCT...]
                         time failovers of the real programs, and compare them with the predictions (Debian, as root)
./dev e2e [--firefox|--webkit] [FILTER]
                         run the end-to-end tests on the page in dist/
./dev shots              save screenshots of the page in dist/ to target/shots/

'cargo xtask' is the same as './dev', and also works on Windows.";

/// An error in the command line, for which the exit code is 2.
#[derive(Debug)]
struct UsageError(String);

impl fmt::Display for UsageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for UsageError {}

fn main() -> ExitCode {
    let args: Vec<String> = env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let Err(error) = run(&args) else { return ExitCode::SUCCESS };
    eprintln!("\ndev: {error:#}");
    ExitCode::from(if error.is::<UsageError>() { 2 } else { error.downcast_ref().map_or(1, Failed::exit_code) })
}

fn run(args: &[&str]) -> Result<()> {
    if let [test_times::SUBCOMMAND, program, args @ ..] = args {
        return test_times::run(program, args);
    }
    env::set_current_dir(paths::root())?;
    match args {
        ["serve", args @ ..] => serve::run(args),
        ["check", ..] => checks::check(),
        ["test", names @ ..] => checks::test(names),
        ["ci", ..] => checks::ci(),
        ["build", "--quick"] => page::Variant::QUICK.build("tool"),
        ["build", args @ ..] => {
            let address = preview::address(args)?;
            page::build()?;
            address.map_or(Ok(()), |address| preview::set_address(paths::DIST.as_ref(), &address))?;
            size::report()
        }
        ["docs", args @ ..] => docs::run(args),
        ["pictures", ..] => docs::pictures(),
        ["notices", ..] => notices::write(),
        ["single-file", ..] => {
            page::build()?;
            let file = page::single_file()?;
            eprintln!("dev: {} bytes: open the file in a browser, or copy it anywhere", file.metadata()?.len());
            println!("{}", file.display());
            Ok(())
        }
        ["package", ..] => package::release(),
        ["lint", ..] => checks::lint(),
        ["fmt", ..] => {
            system::require_rust()?;
            cmd("cargo fmt --all").run()?;
            cmd("cargo fmt").args(bench::SIMCORE).run()
        }
        ["bench", args @ ..] => bench::run(args),
        ["prove", args @ ..] => prove::run(args),
        ["fidelity", args @ ..] => fidelity::run(args),
        ["e2e", args @ ..] => e2e::run(args),
        ["shots", args @ ..] => e2e::screenshots(args),
        [steps::SUBCOMMAND, name] => checks::run_step(name),
        [] | ["help" | "--help" | "-h", ..] => {
            println!("{USAGE}");
            Ok(())
        }
        [other, ..] => bail!(UsageError(format!("unknown command '{other}'. The commands are:\n{USAGE}"))),
    }
}
