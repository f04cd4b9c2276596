//! `halab diff`: finds the first difference between two traces.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use serde_json::Value;

use crate::error::Error;
use crate::language::{pick, tr};

/// Events shown before and after the first difference.
const CONTEXT_EVENTS: usize = 5;

/// The longest line that is read. Events are far shorter; the limit keeps other files from exhausting memory.
const MAX_LINE_BYTES: usize = 1 << 20;

/// Print the first event in which two traces differ, with the events around it
#[derive(clap::Args)]
#[command(after_help = "Exit status: 0 if the traces are equal, 1 if they differ.")]
pub struct Args {
    /// A trace that 'halab run --trace' has written
    a: PathBuf,
    /// The trace to compare it with
    b: PathBuf,
}

/// One trace file, read line by line.
struct Trace<'a> {
    path: &'a Path,
    file: BufReader<File>,
    line_number: usize,
}

impl<'a> Trace<'a> {
    fn open(path: &'a Path) -> Result<Self, Error> {
        let file = File::open(path).map_err(|error| Error::File(path.display().to_string(), error))?;
        Ok(Self { path, file: BufReader::new(file), line_number: 0 })
    }

    /// Returns the next event, or `None` at the end of the file.
    fn next(&mut self) -> Result<Option<String>, Error> {
        self.line_number += 1;
        let position = || tr!("{}, line {}", "{} 第 {} 行", self.path.display(), self.line_number);
        let mut line = String::new();
        let mut file = (&mut self.file).take(MAX_LINE_BYTES as u64 + 1);
        let bytes = file.read_line(&mut line).map_err(|error| Error::File(position(), error))?;
        if bytes == 0 {
            return Ok(None);
        }
        line.truncate(line.trim_end_matches(['\r', '\n']).len());
        let is_event = bytes <= MAX_LINE_BYTES
            && serde_json::from_str::<Value>(&line)
                .is_ok_and(|event| event["t_us"].is_u64() && event["seq"].is_u64() && event["kind"].is_string());
        if is_event {
            Ok(Some(line))
        } else {
            let found: String = line.chars().filter(|c| !c.is_control()).take(60).collect();
            Err(Error::Trace(tr!(
                "{}: found {found}; expected an event with t_us, seq and kind, as 'halab run --trace' writes it.",
                "{}：实际为 {found}；应为 halab run --trace 写出的事件，含有 t_us、seq 和 kind。",
                position()
            )))
        }
    }
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let (mut first, mut second) = (Trace::open(&args.a)?, Trace::open(&args.b)?);
    let mut before = VecDeque::new();
    loop {
        let (ours, theirs) = (first.next()?, second.next()?);
        match (&ours, &theirs) {
            (None, None) => {
                writeln!(
                    out,
                    "{}",
                    tr!("The traces are equal: {} events.", "两份轨迹相同，共 {} 个事件。", first.line_number - 1)
                )?;
                return Ok(ExitCode::SUCCESS);
            }
            (Some(ours), Some(theirs)) if ours == theirs => {
                if before.len() == CONTEXT_EVENTS {
                    before.pop_front();
                }
                before.push_back(ours.clone());
            }
            _ => {
                writeln!(
                    out,
                    "{}",
                    tr!("The traces differ from event {} on.", "两份轨迹从事件 {} 起不同。", first.line_number - 1)
                )?;
                for line in before {
                    writeln!(out, "  {line}")?;
                }
                print_from(&mut first, ours, '-', out)?;
                print_from(&mut second, theirs, '+', out)?;
                return Ok(ExitCode::FAILURE);
            }
        }
    }
}

/// Prints a trace's first differing event and the events that follow it.
fn print_from(trace: &mut Trace, mut line: Option<String>, mark: char, out: &mut impl Write) -> Result<(), Error> {
    writeln!(out, "{mark} {}", trace.path.display())?;
    for _ in 0..=CONTEXT_EVENTS {
        let Some(event) = line else {
            writeln!(out, "{mark} {}", pick("(the trace ends here)", "（轨迹到此结束）"))?;
            break;
        };
        writeln!(out, "{mark} {event}")?;
        line = trace.next()?;
    }
    Ok(())
}
