//! The texts around product tables: units, errors in settings, and the headings of a table.

use ha_lab_engine::scenario::products::{Product, Setting, SettingError, SettingProblem, Unit};
use ha_lab_engine::scenario::timings::Status;
use ha_lab_systems::ha::limits::SAVE_POINTS;

use crate::Lang;
use crate::calculator::not_read;
use crate::texts::texts;

texts! {
    /// The fixed texts of product tables.
    ProductTexts;

    product: "Product", "产品";
    product_explain: "Choosing a product replaces the system with a typical deployment, and shows its settings under its own names.",
        "选择产品后，系统会换成该产品的典型部署，并按它自己的参数名显示设置。";
    no_product: "None", "无";
    lab_settings: "The lab's own settings", "实验室的通用设置";
    source: "Source", "来源";
    aliases: "Also accepted", "也可写作";
    rules: "Rules", "约束";
    groups: "Groups of machines", "机器组";
    not_modelled: "Not modelled", "未模拟";
    other_settings: "Settings that are not modelled", "未模拟的参数";
}

impl Lang {
    /// Returns the texts of product tables.
    pub fn products(self) -> &'static ProductTexts {
        match self {
            Self::En => &ProductTexts::EN,
            Self::Zh => &ProductTexts::ZH,
        }
    }
}

/// Returns what a bare number means, or the valid words. It is empty for a plain number.
pub fn unit(lang: Lang, unit: &Unit) -> String {
    match unit {
        Unit::Milliseconds => words!(lang, "ms", "毫秒").into(),
        Unit::Seconds => words!(lang, "s", "秒").into(),
        Unit::Minutes => words!(lang, "min", "分钟").into(),
        Unit::Ticks => words!(lang, "ticks", "节拍").into(),
        Unit::Bytes => words!(lang, "bytes", "字节").into(),
        Unit::SavePoints => words!(lang, "seconds, writes", "秒数、写入次数").into(),
        Unit::PerNode => words!(lang, "per node", "每个节点").into(),
        Unit::Nodes => words!(lang, "nodes", "节点").into(),
        Unit::Flag => "true, false".into(),
        Unit::OneOf(choices) | Unit::SomeOf(choices) => choices.join(", "),
        _ => String::new(),
    }
}

/// Returns the sentences that state a setting's default, and its condition if it has one.
pub fn default(lang: Lang, setting: &Setting) -> String {
    let default = setting.default_text();
    match &setting.needs {
        Some(needs) => say!(lang, "Default: {default}. Needs {needs}.", "默认值：{default}。前提：{needs}。"),
        None => say!(lang, "Default: {default}.", "默认值：{default}。"),
    }
}

/// Returns the sentence that describes a product's typical deployment.
pub fn deployment(lang: Lang, product: &Product) -> String {
    let (nodes, (min, max)) = (product.typical_nodes(), product.node_range().into_inner());
    if min == max {
        return say!(lang, "A deployment has {nodes} nodes.", "部署固定为 {nodes} 个节点。");
    }
    say!(
        lang,
        "A deployment has {nodes} nodes by default, and can have {min} to {max}.",
        "默认部署 {nodes} 个节点，可选 {min} 到 {max} 个。"
    )
}

/// Returns a source, with a warning unless it is the product's own code or documentation.
pub fn source(lang: Lang, source: &str, status: Status) -> String {
    let t = lang.texts();
    match status {
        Status::Verified => source.to_owned(),
        Status::Secondary => format!("{source} · {}", t.timing_secondary),
        Status::Unverified => format!("{source} · {}", t.timing_unverified),
    }
}

/// Returns the lines below a product's table, each with its label. `code` formats a name or a rule.
pub fn remarks(lang: Lang, product: &Product, code: impl Fn(&str) -> String) -> Vec<(&'static str, String)> {
    let t = lang.products();
    let list = |names: Vec<&str>| names.into_iter().map(&code).collect::<Vec<_>>().join(words!(lang, ", ", "、"));
    let remarks = [
        (t.rules, list(product.rules.iter().map(String::as_str).collect())),
        (t.groups, list(product.groups().map(|(name, _)| name).collect())),
        (t.not_modelled, if lang == Lang::En { &product.leaves_out.en } else { &product.leaves_out.zh }.clone()),
        (t.other_settings, list(product.not_modelled.iter().map(String::as_str).collect())),
    ];
    remarks.into_iter().filter(|(_, content)| !content.is_empty()).collect()
}

/// Returns the note that a setting has another value than the one that was given or that it had before.
pub fn adjusted(lang: Lang, name: &str, value: &str) -> String {
    say!(lang, "{name} was adjusted to {value}.", "{name} 已调整为 {value}。")
}

/// Returns the message for a rejected setting. It names the setting, and says how to fix it.
pub fn setting_error(lang: Lang, error: &SettingError) -> String {
    let problem = setting_problem(lang, error);
    match &error.hint {
        Some(hint) if lang == Lang::En => format!("{problem} {}", hint.en),
        Some(hint) => problem + &hint.zh,
        None => problem,
    }
}

fn setting_problem(lang: Lang, error: &SettingError) -> String {
    let SettingError { product, name, found, .. } = error;
    match &error.problem {
        SettingProblem::Unknown { .. } if error.hint.is_some() => {
            say!(lang, "“{name}” is not a setting of {product}'s servers.", "“{name}”不是 {product} 服务端的参数。")
        }
        SettingProblem::Unknown { closest: Some(closest), .. } => say!(
            lang,
            "{product} has no setting “{name}” in the lab. Did you mean “{closest}”?",
            "本实验室的 {product} 没有“{name}”这个参数。是不是“{closest}”？"
        ),
        SettingProblem::Unknown { known, .. } => {
            let known = known.join(words!(lang, ", ", "、"));
            say!(
                lang,
                "{product} has no setting “{name}” in the lab. You can set: {known}.",
                "本实验室的 {product} 没有“{name}”这个参数。可用的参数有：{known}。"
            )
        }
        SettingProblem::NotModelled => say!(
            lang,
            "{name} is a setting of {product}, but the lab doesn't model it. Remove it.",
            "{name} 是 {product} 的参数，但本实验室没有模拟它，请删除。"
        ),
        SettingProblem::NotApplicable => say!(
            lang,
            "{name} controls a part of {product} that this scenario doesn't have. Remove it.",
            "当前场景没有 {name} 所控制的那部分 {product} 功能，请删除该参数。"
        ),
        SettingProblem::Invalid(unit) => {
            let expected = expected(lang, unit);
            say!(lang, "{name} can't be “{found}”. Use {expected}.", "{name} 不能是“{found}”，请填写{expected}。")
        }
        SettingProblem::Ambiguous(error) => {
            let reason = not_read(lang, error);
            say!(lang, "{name}: {reason}", "{name}：{reason}")
        }
        SettingProblem::OutOfRange { min, max } => {
            say!(
                lang,
                "{name} must be from {min} to {max}, not {found}.",
                "{name} 必须在 {min} 到 {max} 之间，不能是 {found}。"
            )
        }
        SettingProblem::Needs(condition) => say!(
            lang,
            "{name} has an effect in the lab only with {condition}. Change that too, or leave {name} at its default.",
            "在本实验室中，{name} 只在 {condition} 时生效。请一并修改，或让 {name} 保持默认值。"
        ),
        SettingProblem::Rule { rule, values } => {
            let values: Vec<String> = values.iter().map(|(name, value)| format!("{name} = {value}")).collect();
            let values = values.join(words!(lang, ", ", "，"));
            say!(
                lang,
                "The rule {rule} doesn't hold for {values}. Change one of these values.",
                "不满足约束 {rule}：{values}。请修改其中一个值。"
            )
        }
    }
}

fn expected(lang: Lang, unit: &Unit) -> String {
    match unit {
        Unit::Milliseconds => words!(lang, "milliseconds, or a time such as 2s", "毫秒数，或 2s 这样的时间").into(),
        Unit::Seconds => words!(lang, "seconds, or a time such as 30s or 2min", "秒数，或 30s、2min 这样的时间").into(),
        Unit::Minutes => words!(lang, "minutes, or a time such as 90s or 8h", "分钟数，或 90s、8h 这样的时间").into(),
        Unit::Ticks => words!(lang, "a whole number of ticks", "节拍数（整数）").into(),
        Unit::Bytes => words!(lang, "bytes, or a size such as 16MB", "字节数，或 16MB 这样的大小").into(),
        Unit::Megabytes => words!(lang, "megabytes, or a size such as 1GB", "MB 数，或 1GB 这样的大小").into(),
        Unit::BufferLimit => words!(
            lang,
            "a hard limit, a soft limit and its seconds, such as replica 256mb 64mb 60",
            "硬限制、软限制及其秒数，例如 replica 256mb 64mb 60"
        )
        .into(),
        Unit::Fraction => words!(lang, "a fraction such as 0.15", "小数，例如 0.15").into(),
        Unit::Flag => words!(lang, "true or false", " true 或 false").into(),
        Unit::Nodes => words!(
            lang,
            "nodes such as B C, or a number for the last ones",
            "节点（例如 B C），或表示最后几个节点的数字"
        )
        .into(),
        Unit::Signed => words!(lang, "a whole number such as -20", "整数，例如 -20").into(),
        Unit::SomeOf(choices) => {
            let choices = choices.join(words!(lang, ", ", "、"));
            say!(lang, "one or more of: {choices}", "其中一项或多项：{choices}")
        }
        Unit::SavePoints => say!(
            lang,
            "up to {SAVE_POINTS} pairs of seconds and writes, such as 300 100 60 10000, or \"\" for no snapshots",
            "最多 {SAVE_POINTS} 对秒数和写入次数，例如 300 100 60 10000；不保存快照请写 \"\""
        ),
        Unit::PerNode => {
            words!(lang, "a whole number for each node, such as 3 1 1", "每个节点的整数值，例如 3 1 1").into()
        }
        Unit::OneOf(choices) => {
            let choices = choices.join(words!(lang, ", ", "、"));
            say!(lang, "one of: {choices}", "其中之一：{choices}")
        }
        Unit::Count => words!(lang, "a whole number", "整数").into(),
    }
}
