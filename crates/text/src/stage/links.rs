//! The labels of a picture's links, which say what each one carries.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts.
    LinkTexts;

    reads_and_writes: "writes and reads", "读写";
    writes: "writes", "写";
    reads: "reads", "读";
    requests: "requests", "请求";
    keep_alives: "keep-alives", "续约";
    monitoring: "monitoring", "监控";
    watch: "watch", "监听";
    cache_lookups: "cache lookups", "查缓存";
    name_lookups: "DNS lookups", "域名解析";
    heartbeats: "heartbeats", "心跳";
    synchronous: "sync replication", "同步复制";
    semi_synchronous: "semi-sync replication", "半同步复制";
    asynchronous: "async replication", "异步复制";
    log: "log replication", "日志复制";
}

/// Returns the fixed texts.
pub fn texts(lang: Lang) -> &'static LinkTexts {
    if lang == Lang::En { &LinkTexts::EN } else { &LinkTexts::ZH }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fixed_text_is_translated() {
        assert!(LinkTexts::ALL.iter().all(|(_, [en, zh])| en.is_ascii() && !zh.is_ascii()));
    }
}
