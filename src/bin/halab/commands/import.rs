//! `halab import`: turns configuration files into a scenario.

mod review;

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;

use ha_lab_engine::scenario::{to_value, to_yaml};
use ha_lab_import::limits::MAX_FILES;
use ha_lab_import::{Connection, CountSource, Import, NodeCount, Options, Place, Status};
use ha_lab_text::Lang;
use ha_lab_view::results::import::{all_lists, choices, confirmed_connections, notes, open_connections};
use ha_lab_view::text::import as i18n;
use ha_lab_view::text::import::ImportTexts;
use serde_json::{Value, json};

use crate::configuration;
use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::output::{left, widest, write_json};

/// Turn the configuration files of a real system into a scenario
///
/// Reads the files of Patroni, Redis Sentinel, ZooKeeper, etcd, keepalived, HAProxy and nginx, also in Docker Compose and
/// Kubernetes, or an app's Deployment, and prints one scenario in YAML. Its problems, its connections and the settings that
/// were used, assumed and not modelled are listed on standard error. Passwords and addresses are left out. See docs/importing.md.
#[derive(clap::Args)]
#[command(after_help = "Exit status: 1 if the configuration has a problem that prevents recovery.")]
pub struct Args {
    /// The configuration files of one system, their folder, or - for standard input
    #[arg(value_name = "FILE", required = true, num_args = 1..=MAX_FILES)]
    files: Vec<String>,
    /// Number of data nodes or Kubernetes nodes. If the system has neither, the number of backends [default: the number
    /// in the files]
    #[arg(long, value_name = "N")]
    nodes: Option<usize>,
    /// Time that a Deployment's app takes to start, such as 20s [default: 5s]
    #[arg(long, value_name = "TIME", value_parser = startup_us)]
    startup: Option<u64>,
    /// Number of Redis Sentinels [default: the number in the files]
    #[arg(long, value_name = "N")]
    sentinels: Option<usize>,
    /// Number of servers in Patroni's distributed configuration store (DCS), such as etcd [default: the number in the files]
    #[arg(long, value_name = "N")]
    dcs_members: Option<usize>,
    /// Machines that share one host, such as pg1,etcd1. Repeat it for each such host
    #[arg(long, value_name = "NAMES")]
    same_host: Vec<String>,
    /// Whether keepalived's check script stops keepalived [default: read from the script, if it is among the files]
    #[arg(long, value_name = "ANSWER", value_parser = ["yes", "no"])]
    script_stops_keepalived: Option<String>,
    /// What to import if the files describe several systems: the name of a product, Compose file, Deployment, upstream,
    /// backend, VRRP instance or master that Sentinel monitors
    #[arg(long, value_name = "NAME")]
    pick: Vec<String>,
    /// Print JSON with the scenario, and the lists of settings that were used, assumed and not modelled
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    report: review::Args,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let imported = read(args)?;
    if !args.json {
        configuration::suggest_app(&imported);
    }
    let status = ExitCode::from(u8::from(imported.is_broken()));
    if args.report.review {
        let (review, code) = review::run(&imported);
        if args.json {
            let mut json = to_json(&imported);
            json["review"] = args.report.to_json(&imported, &review);
            write_json(out, &json)?;
        } else {
            args.report.print(&imported, &review, out)?;
            print_questions(&imported, &mut crate::terminal::stderr())?;
        }
        return Ok(if code == ExitCode::SUCCESS { status } else { code });
    }
    if args.json {
        write_json(out, &to_json(&imported))?;
    } else {
        print_report(&imported, &mut crate::terminal::stderr())?;
        write!(out, "{}{}", warning(&imported), to_yaml(&imported.scenario))?;
    }
    Ok(status)
}

fn read(args: &Args) -> Result<Import, Error> {
    let (files, skipped) = configuration::files::read(&args.files)?;
    let mut options = Options::default();
    (options.nodes, options.sentinels, options.pick) = (args.nodes, args.sentinels, args.pick.clone());
    options.startup_us = args.startup;
    options.dcs_members = args.dcs_members;
    options.script_stops_keepalived = args.script_stops_keepalived.as_ref().map(|answer| answer == "yes");
    let names =
        |list: &String| list.split([',', '，', ' ']).filter(|name| !name.is_empty()).map(str::to_owned).collect();
    options.same_host = args.same_host.iter().map(names).collect();
    let mut imported = configuration::read(&files, &options)?;
    let can_ask = io::stdin().is_terminal() && io::stderr().is_terminal() && !args.files.iter().any(|path| path == "-");
    if can_ask && imported.nodes.source == CountSource::Assumed {
        options.nodes = ask_for_nodes(&imported)?;
        imported = configuration::read(&files, &options)?;
    }
    if let Some(startup) = imported.startup().filter(|startup| can_ask && startup.is_assumed) {
        options.startup_us = ask_for_startup(startup.us)?;
        imported = configuration::read(&files, &options)?;
    }
    imported.files.extend(skipped.into_iter().map(|name| (name, None)));
    Ok(imported)
}

fn ask_for_nodes(imported: &Import) -> Result<Option<usize>, Error> {
    let (count, min, max) = (imported.nodes.count, *imported.nodes.range.start(), *imported.nodes.range.end());
    loop {
        eprint!(
            "{}",
            tr!(
                "The files don't say how many nodes there are. How many ({min} to {max})? [{count}] ",
                "文件中没有写明节点数量。有几个节点（{min} 到 {max}）？[{count}] "
            )
        );
        let mut answer = String::new();
        io::stdin().read_line(&mut answer)?;
        if answer.trim().is_empty() {
            return Ok(None);
        }
        if let Some(changed) = answer.trim().parse().ok().and_then(|nodes| imported.with_nodes(nodes)) {
            return Ok(Some(changed.nodes.count));
        }
    }
}

fn startup_us(text: &str) -> Result<u64, String> {
    crate::values::duration_us(text, ("0s", 0), 1)
}

fn ask_for_startup(default_us: u64) -> Result<Option<u64>, Error> {
    loop {
        eprint!("{} [{}] ", lang().import_dialog().ask_startup, ha_lab_text::length(lang(), default_us));
        let mut answer = String::new();
        io::stdin().read_line(&mut answer)?;
        if answer.trim().is_empty() {
            return Ok(None);
        }
        match startup_us(answer.trim()) {
            Ok(us) => return Ok(Some(us)),
            Err(expected) => eprintln!("{expected}"),
        }
    }
}

/// Returns a YAML comment with the problems that the scenario doesn't have. It takes only their titles, which are fixed
/// texts, because a file's name may contain an address or a line break.
fn warning(imported: &Import) -> String {
    let fixed = imported.defects.iter().filter(|defect| defect.is_assumed_fixed());
    let mut lines: Vec<String> =
        fixed.map(|defect| format!("# - {}\n", i18n::defects::title(lang(), defect))).collect();
    lines.dedup();
    let [en, zh] = configuration::PROBLEMS_HEADINGS;
    if lines.is_empty() { String::new() } else { format!("{}\n{}", pick(en, zh), lines.concat()) }
}

fn print_report(imported: &Import, out: &mut impl Write) -> io::Result<()> {
    for problem in configuration::marked_problems(imported) {
        writeln!(out, "{problem}\n")?;
    }
    let t = i18n::evidence::fixed(lang());
    let connections =
        [(t.open, open_connections(lang(), imported)), (t.confirmed, confirmed_connections(lang(), imported))];
    for (title, lines) in connections.iter().filter(|(_, lines)| !lines.is_empty()) {
        writeln!(out, "{title}\n  {}\n", lines.join("\n  "))?;
    }
    for list in all_lists(lang(), imported) {
        writeln!(out, "{}", list.title)?;
        let widths: Vec<usize> =
            (0..list.headings.len()).map(|column| widest(list.rows.iter().map(|row| &row[column]))).collect();
        for row in &list.rows {
            let cells: Vec<String> = row.iter().zip(&widths).map(|(cell, width)| left(cell, *width)).collect();
            writeln!(out, "  {}", cells.join("  ").trim_end())?;
        }
        if list.rows.is_empty() {
            writeln!(out, "  {}", ImportTexts::of(lang()).none)?;
        }
        writeln!(out)?;
    }
    for line in configuration::remarks(imported) {
        writeln!(out, "{line}")?;
    }
    print_questions(imported, out)?;
    writeln!(out)
}

/// Names the flags that answer what the files leave open.
fn print_questions(imported: &Import, out: &mut impl Write) -> io::Result<()> {
    let is_open = |count: &NodeCount| count.source == CountSource::Assumed;
    let questions = [
        (is_open(&imported.nodes), pick("Set the number of nodes with --nodes N.", "可用 --nodes N 指定节点数量。")),
        (
            imported.startup().is_some_and(|startup| startup.is_assumed),
            pick("Set the app's start-up time with --startup TIME.", "可用 --startup TIME 指定应用的启动时间。"),
        ),
        (
            imported.sentinels.as_ref().is_some_and(is_open),
            pick("Set the number of Sentinels with --sentinels N.", "可用 --sentinels N 指定哨兵数量。"),
        ),
        (
            imported.dcs_members.as_ref().is_some_and(is_open),
            pick("Set the number of DCS members with --dcs-members N.", "可用 --dcs-members N 指定 DCS 成员数量。"),
        ),
        (
            imported.asks_about_script(),
            pick(
                "Add the check script to the files, or use --script-stops-keepalived yes|no.",
                "请一并导入检测脚本，或使用 --script-stops-keepalived yes|no。",
            ),
        ),
        (
            imported.scenario.network.zones.is_empty() && imported.scenario.kubernetes().is_none(),
            pick(
                "If machines share a host, name them with --same-host NAME,NAME.",
                "如果有机器共用主机，可用 --same-host NAME,NAME 指明。",
            ),
        ),
        (
            !imported.choices.is_empty(),
            pick("Import one of the others with --pick NAME.", "可用 --pick NAME 导入其他选项。"),
        ),
    ];
    questions.iter().filter(|(is_open, _)| *is_open).try_for_each(|(_, question)| writeln!(out, "{question}"))
}

fn to_json(imported: &Import) -> Value {
    let row = |product: &str, setting: &str, place: Option<&Place>| {
        let (file, line) = place.map(|place| (&place.file, place.line)).unzip();
        json!({ "product": product, "setting": setting, "file": file, "line": line })
    };
    let used = imported.used.iter().map(|used| {
        let mut row = row(&used.product.name, &used.setting, Some(&used.place));
        row["value"] = used.value.as_str().into();
        row
    });
    let assumed = imported.assumed.iter().map(|assumed| {
        let mut row = row(&assumed.product.name, &assumed.setting, assumed.reason.place());
        row["value"] = assumed.value.as_str().into();
        row["reason"] = i18n::reason(Lang::En, &assumed.reason).into();
        row
    });
    let unmodelled = imported.unmodelled.iter().map(|each| row(&each.product.name, &each.setting, Some(&each.place)));
    let broken = imported.defects.iter().map(|defect| {
        json!({
            "title": i18n::defects::title(Lang::En, defect),
            "description": i18n::defects::explanation(Lang::En, defect),
            "product": defect.product.name,
            "file": defect.place.file,
            "line": defect.place.line,
            "other": defect.other.as_ref().map(|other| json!({ "file": other.file, "line": other.line })),
            "diff": defect.diff,
            "prevents_recovery": imported.prevents_recovery(defect),
        })
    });
    let unconfirmed = imported.unconfirmed.iter().map(|each| {
        let mut row = row(&each.product.name, &each.setting, Some(&each.place));
        row["value"] = each.value.as_deref().into();
        row["simulated"] = each.is_simulated.into();
        row["reason"] = i18n::evidence::reason(Lang::En, each).into();
        row
    });
    let open = imported.connections.iter().filter(|each| matches!(each.status, Status::Open(_)));
    json!({
        "scenario": to_value(&imported.scenario),
        "nodes": imported.nodes.count,
        "nodes_assumed": imported.nodes.source == CountSource::Assumed,
        "startup_us": imported.startup().map(|startup| startup.us),
        "startup_assumed": imported.startup().map(|startup| startup.is_assumed),
        "sentinels": imported.sentinels.as_ref().map(|sentinels| sentinels.count),
        "dcs_members": imported.dcs_members.as_ref().map(|members| members.count),
        "suggested_pick": imported.reached_app,
        "broken": broken.collect::<Vec<_>>(),
        "connections": imported.connections.iter().map(connection_json).collect::<Vec<_>>(),
        "not_seen": open.map(connection_json).collect::<Vec<_>>(),
        "used": used.collect::<Vec<_>>(),
        "unconfirmed": unconfirmed.collect::<Vec<_>>(),
        "assumed": assumed.collect::<Vec<_>>(),
        "not_modelled": unmodelled.collect::<Vec<_>>(),
        "notes": ([choices(Lang::En, imported), notes(Lang::En, imported)].concat()),
    })
}

fn connection_json(connection: &Connection) -> Value {
    let status = match connection.status {
        Status::Confirmed => "confirmed",
        Status::Open(_) => "open",
        Status::Contradicted(_) => "contradicted",
    };
    json!({
        "status": status,
        "description": i18n::connections::describe(Lang::En, connection, &[&connection.place]),
        "product": connection.product.name,
        "file": connection.place.file,
        "line": Some(connection.place.line).filter(|line| *line > 0),
    })
}
