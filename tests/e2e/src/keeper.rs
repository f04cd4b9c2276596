//! A program that listens on a port, in a folder of its own, for as long as the tests need it.

use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{fs, thread};

use crate::driver::PATIENCE;

/// Ends a program, what it has started and their files as soon as nobody holds the other end of its input any more, however the
/// tests end.
const SCRIPT: &str = r#"folder=$(mktemp -d); export TMPDIR="$folder"; echo "$folder"
{ "$0" "$@"; : >"$folder/ended"; } >"$folder/output" 2>&1 &
read -r _
trap '' TERM; kill 0; sleep 0.2; rm -rf "$folder""#;

/// chromedriver asks for a port of IPv6, and gives up if somebody has the same number in IPv4.
const STARTS: usize = 3;

/// The program ends when the value is dropped.
pub(crate) struct Keeper {
    shell: Child,
    folder: PathBuf,
}

impl Keeper {
    /// Starts a program that chooses its own port, and waits until `port` finds the number in what it has written.
    ///
    /// A port chosen here would not do: a process that another test is just starting holds a copy of the socket with which it was
    /// found, and so answers in the program's place.
    pub(crate) fn listening(
        program: &str,
        args: &[&str],
        port: fn(&Self) -> Option<u16>,
    ) -> Result<(Self, u16), String> {
        let start = Instant::now();
        let mut output = String::new();
        for _ in 0..STARTS {
            let keeper = Self::start(program, args);
            while keeper.file("ended").is_none() {
                if let Some(port) = port(&keeper) {
                    return Ok((keeper, port));
                }
                if start.elapsed() > PATIENCE {
                    return Err(format!("{program} does not listen: {}", keeper.output()));
                }
                thread::sleep(Duration::from_millis(20));
            }
            output = keeper.output();
        }
        Err(format!("{program} has ended: {output}"))
    }

    fn start(program: &str, args: &[&str]) -> Self {
        let mut shell = Command::new("sh")
            .args(["-c", SCRIPT, program])
            .args(args)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .process_group(0)
            .spawn()
            .expect("there is a shell");
        let mut folder = String::new();
        BufReader::new(shell.stdout.take().expect("it is piped")).read_line(&mut folder).expect("it names its folder");
        Self { shell, folder: folder.trim_end().into() }
    }

    /// What the program has printed so far.
    pub(crate) fn output(&self) -> String {
        self.file("output").unwrap_or_default()
    }

    /// A file in its folder, if there is one yet.
    pub(crate) fn file(&self, name: &str) -> Option<String> {
        fs::read(self.folder.join(name)).ok().map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        drop(self.shell.stdin.take());
        drop(self.shell.wait());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn last_word(keeper: &Keeper) -> Option<u16> {
        keeper.output().strip_prefix("port ")?.strip_suffix('\n')?.parse().ok()
    }

    #[test]
    fn the_port_is_the_one_that_the_program_names_and_its_folder_goes_with_it() {
        let (keeper, port) =
            Keeper::listening("sh", &["-c", "sleep 0.1; echo port 4711; sleep 600"], last_word).unwrap();
        let folder = keeper.folder.clone();
        assert_eq!((port, folder.is_dir()), (4711, true));
        drop(keeper);
        assert!(!folder.exists());
    }

    #[test]
    fn a_program_that_ends_is_not_waited_for_and_its_last_words_are_told() {
        let refusal = Keeper::listening("sh", &["-c", "echo no display >&2"], last_word).err();
        assert_eq!(refusal.as_deref(), Some("sh has ended: no display\n"));
    }
}
