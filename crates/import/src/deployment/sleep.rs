//! Recognizes a command that starts by sleeping.

use ha_lab_sim::Micros;

use crate::paths::base_name;

/// Returns how long a command sleeps, and whether other commands follow.
pub(super) fn leading_sleep(command: &[&str]) -> Option<(Micros, bool)> {
    let (program, arguments) = command.split_first()?;
    match (base_name(program), arguments) {
        ("env" | "busybox", _) if arguments.len() <= 4 => leading_sleep(arguments),
        ("sleep", [time]) => Some((time_us(time)?, false)),
        ("sh" | "bash" | "ash" | "dash" | "zsh", [flags @ .., script])
            if flags.iter().all(|flag| flag.starts_with('-')) && flags.iter().any(|flag| flag.contains('c')) =>
        {
            in_script(script)
        }
        _ => None,
    }
}

fn in_script(script: &str) -> Option<(Micros, bool)> {
    let lines = script.lines().filter(|line| !line.trim().starts_with('#')).filter_map(|line| line.split(" #").next());
    let commands = lines.flat_map(|line| line.split(';')).flat_map(|list| list.split("&&")).map(str::trim);
    let mut commands = commands.filter(|command| !command.is_empty());
    let words: Vec<&str> = commands.next()?.split_whitespace().skip_while(|word| *word == "exec").collect();
    let [program, time] = words[..] else { return None };
    let time = time_us(time.trim_matches(['"', '\''])).filter(|_| base_name(program) == "sleep")?;
    Some((time, commands.next().is_some()))
}

/// Reads `5`, `0.5`, `5s` or `1m`.
fn time_us(text: &str) -> Option<Micros> {
    let (number, seconds) = [("s", 1), ("m", 60), ("h", 3_600), ("", 1)]
        .into_iter()
        .find_map(|(unit, seconds)| Some((text.strip_suffix(unit)?, seconds)))
        .filter(|(number, _)| !number.is_empty())?;
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let thousandths: u32 = format!("{whole}{fraction:0<3.3}").parse().ok()?;
    Some(Micros::from(thousandths) * 1_000 * seconds)
}
