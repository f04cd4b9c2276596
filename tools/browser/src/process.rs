//! A child process that listens on a port and has a temporary directory of its own.

use std::path::PathBuf;
use std::process::Child;
use std::time::{Duration, Instant};
use std::{fs, thread};

use crate::driver::TIMEOUT;

/// Whether a [`Process`] ends with this program even if it is never dropped.
pub(crate) const ENDS_WITH_PARENT: bool = cfg!(unix);

/// How often a program is started. chromedriver picks a free IPv6 port, and exits if the same IPv4 port is in use.
const ATTEMPTS: usize = 3;

/// A running program. Dropping it ends the program and its children, and removes the directory.
pub(crate) struct Process {
    child: Child,
    directory: PathBuf,
}

impl Process {
    /// Starts a program that chooses its own port, and waits until `port` finds the number in its output or files.
    ///
    /// Choosing the port here would be a race: a process that another thread is just spawning inherits the socket that
    /// reserved the port, and would accept the connection instead.
    pub(crate) fn listening(
        program: &str,
        args: &[&str],
        port: fn(&Self) -> Option<u16>,
    ) -> Result<(Self, u16), String> {
        let start = Instant::now();
        let mut output = String::new();
        for _ in 0..ATTEMPTS {
            let mut process = os::spawn(program, args).map_err(|error| format!("cannot start {program}: {error}"))?;
            while !os::has_exited(&mut process) {
                if let Some(port) = port(&process) {
                    return Ok((process, port));
                }
                if start.elapsed() > TIMEOUT {
                    return Err(format!("{program} is not listening: {}", process.output()));
                }
                thread::sleep(Duration::from_millis(20));
            }
            output = process.output();
        }
        Err(format!("{program} has exited: {output}"))
    }

    /// Returns what the program has printed so far.
    pub(crate) fn output(&self) -> String {
        self.file("output").unwrap_or_default()
    }

    /// Returns the content of a file in the program's directory, if the file exists.
    pub(crate) fn file(&self, name: &str) -> Option<String> {
        fs::read(self.directory.join(name)).ok().map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        os::stop(self);
    }
}

#[cfg(unix)]
mod os {
    use std::io::{self, BufRead as _, BufReader};
    use std::os::unix::process::CommandExt as _;
    use std::process::{Command, Stdio};

    use super::Process;

    /// Runs the program. When standard input closes, which also happens if the parent is killed, it ends the process
    /// group and removes the directory.
    const SUPERVISOR: &str = r#"directory=$(mktemp -d); export TMPDIR="$directory"; echo "$directory"
{ "$0" "$@"; : >"$directory/exited"; } >"$directory/output" 2>&1 &
read -r _
trap '' TERM; kill 0; sleep 0.2; rm -rf "$directory""#;

    pub(super) fn spawn(program: &str, args: &[&str]) -> io::Result<Process> {
        let mut child = Command::new("sh")
            .args(["-c", SUPERVISOR, program])
            .args(args)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .process_group(0)
            .spawn()?;
        let mut directory = String::new();
        BufReader::new(child.stdout.take().expect("stdout is piped")).read_line(&mut directory)?;
        Ok(Process { child, directory: directory.trim_end().into() })
    }

    pub(super) fn has_exited(process: &mut Process) -> bool {
        process.file("exited").is_some()
    }

    pub(super) fn stop(process: &mut Process) {
        drop(process.child.stdin.take());
        drop(process.child.wait());
    }
}

#[cfg(windows)]
mod os {
    use std::fs::{self, File};
    use std::process::{self, Command, Stdio};
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::{env, io};

    use super::Process;

    pub(super) fn spawn(program: &str, args: &[&str]) -> io::Result<Process> {
        static COUNT: AtomicUsize = AtomicUsize::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let directory = env::temp_dir().join(format!("ha-lab-browser-{}-{number}", process::id()));
        fs::create_dir_all(&directory)?;
        let output = File::create(directory.join("output"))?;
        let child = Command::new(program)
            .args(args)
            .envs([("TMP", &directory), ("TEMP", &directory)])
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output)
            .spawn()?;
        Ok(Process { child, directory })
    }

    pub(super) fn has_exited(process: &mut Process) -> bool {
        !matches!(process.child.try_wait(), Ok(None))
    }

    pub(super) fn stop(process: &mut Process) {
        // `Child::kill` alone would leave the browser running.
        drop(Command::new("taskkill").args(["/T", "/F", "/PID", &process.child.id().to_string()]).output());
        drop(process.child.kill());
        drop(process.child.wait());
        drop(fs::remove_dir_all(&process.directory));
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    fn printed_port(process: &Process) -> Option<u16> {
        process.output().strip_prefix("port ")?.strip_suffix('\n')?.parse().ok()
    }

    #[test]
    fn the_port_is_read_from_the_output_and_the_directory_is_removed_on_drop() {
        let (process, port) =
            Process::listening("sh", &["-c", "sleep 0.1; echo port 4711; sleep 600"], printed_port).unwrap();
        let directory = process.directory.clone();
        assert_eq!((port, directory.is_dir()), (4711, true));
        drop(process);
        assert!(!directory.exists());
    }

    #[test]
    fn a_program_that_exits_is_reported_with_its_output() {
        let error = Process::listening("sh", &["-c", "echo no display >&2"], printed_port).err();
        assert_eq!(error.as_deref(), Some("sh has exited: no display\n"));
    }
}
