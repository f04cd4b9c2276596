//! The texts on what an import's files don't prove.

use ha_lab_import::{Doubt, Import, Status, Unconfirmed};

use ha_lab_text::{Lang, say, texts, words};

texts! {
    /// The fixed texts on missing evidence.
    EvidenceTexts;

    unconfirmed: "Unconfirmed settings", "未确认生效的参数";
    simulated: "simulated", "已模拟";
    left_out: "left out", "已略去";
    open: "Unconfirmed connections", "无法确认的连接";
    open_method: "The files neither confirm nor contradict these. The scenario assumes that they work, so check them yourself.",
        "文件既不能证实也不能否定以下连接。导入的场景假定它们正常，请自行核对。";
    confirmed: "Confirmed connections", "已确认的连接";
    confirmed_method: "The addresses, ports, passwords and names in the files match. The files don't show firewalls or DNS.",
        "文件中两端的地址、端口、密码和名称一致。防火墙和 DNS 不在核对范围内。";
    conditional: "This result is conditional, because it relies on something that the files don't confirm.",
        "这一结论依赖文件无法确认的内容，因此是有条件的。";
    no_recovery: "No failures were simulated, because a problem above prevents this system from serving or from failing over. \
        Fix it, and import the files again.",
        "按当前配置，系统无法处理请求或无法故障转移，因此没有进行故障模拟。请先修复上述问题，再重新导入。";
}

/// Returns the fixed texts on missing evidence.
pub fn fixed(lang: Lang) -> &'static EvidenceTexts {
    match lang {
        Lang::En => &EvidenceTexts::EN,
        Lang::Zh => &EvidenceTexts::ZH,
    }
}

/// Says that a result is conditional, and which sections list what it relies on.
pub fn conditional(lang: Lang, import: &Import) -> String {
    let t = fixed(lang);
    let open = import.connections.iter().filter(|each| matches!(each.status, Status::Open(_))).count();
    let sections = [(t.open, open), (t.unconfirmed, import.unconfirmed.len())];
    let titles: Vec<String> = sections
        .iter()
        .filter(|(_, rows)| *rows > 0)
        .map(|(title, _)| say!(lang, "\"{title}\"", "“{title}”"))
        .collect();
    let (sentence, titles) = (t.conditional, titles.join(words!(lang, " and ", "和")));
    say!(lang, "{sentence} See {titles}.", "{sentence}详见{titles}。")
}

/// Says where a setting is, and why it is unconfirmed.
pub fn reason(lang: Lang, row: &Unconfirmed) -> String {
    let place = &row.place;
    let why = match row.doubt {
        Doubt::NotLoaded => {
            words!(lang, "neither the command nor the image loads this file", "启动命令和镜像都不会加载这个文件")
        }
        Doubt::NotRun => words!(lang, "nothing runs this script", "这个脚本不会被执行"),
        Doubt::NotRead => words!(lang, "this image doesn't read the variable", "该镜像不读取这个变量"),
        Doubt::OwnCommand => words!(
            lang,
            "the command or entrypoint replaces the image's script that reads the variable",
            "自定义的 command 或 entrypoint 取代了镜像中读取这个变量的脚本"
        ),
        Doubt::FileWins => words!(
            lang,
            "the variable is ignored, because the container has a configuration file",
            "容器已有配置文件，因此这个变量会被忽略"
        ),
        Doubt::UnknownImage => {
            words!(lang, "the lab doesn't know this image's entrypoint", "无法确定该镜像的入口脚本会做什么")
        }
        Doubt::UnknownCommand => words!(
            lang,
            "the command uses a variable or an operator without a shell, or the script after sh -c isn't one quoted argument",
            "启动命令在没有 shell 的情况下使用了变量或操作符，或者 sh -c 后面的脚本没有用引号括成一个参数"
        ),
        Doubt::MissingScript => {
            words!(lang, "a start script or the Dockerfile is not among the files", "文件中缺少启动脚本或 Dockerfile")
        }
        Doubt::Untraced => words!(
            lang,
            "the lab can't tell from the start command whether the program gets this setting",
            "从启动命令看不出程序是否会读到这个参数"
        ),
        Doubt::Conditional => words!(lang, "this part of the script may not run", "脚本的这一部分不一定会执行"),
        Doubt::NotSubstituted => {
            words!(lang, "nothing seems to replace the variable in this file", "没有发现替换文件中这个变量的步骤")
        }
        Doubt::Edited => words!(lang, "a script edits this setting with sed", "有脚本用 sed 修改这个参数"),
        Doubt::Adopted => words!(lang, "no mount leads to this file", "没有哪个挂载指向这个文件"),
        Doubt::Rival => words!(
            lang,
            "the server may load another of your files instead; import only the one that it loads",
            "服务器加载的也可能是另一个文件，请只导入实际加载的那个"
        ),
        Doubt::MissingInclude => words!(
            lang,
            "an included file that you didn't import may change this setting",
            "include 引用的文件没有导入，其中的配置可能改变这个参数"
        ),
        Doubt::RunTime => words!(
            lang,
            "a command sets it at run time, and may not reach every server",
            "由命令在运行时设置，不一定作用于所有节点"
        ),
    };
    say!(lang, "{place}: {why}", "{place}：{why}")
}

/// Names the unconfirmed settings, each with its first line. Another line may state the same setting, and be in effect.
pub fn note(lang: Lang, rows: &[Unconfirmed]) -> String {
    let is_first = |(at, row): &(usize, &Unconfirmed)| rows[..*at].iter().all(|other| other.setting != row.setting);
    let named = |(_, Unconfirmed { setting, place, .. }): (usize, &Unconfirmed)| {
        say!(lang, "{setting} ({place})", "{setting}（{place}）")
    };
    let lines = rows.iter().enumerate().filter(is_first).map(named).collect::<Vec<_>>().join(words!(lang, ", ", "、"));
    say!(lang, "The lab can't confirm that these lines take effect: {lines}.", "无法确认以下各行已经生效：{lines}。")
}
