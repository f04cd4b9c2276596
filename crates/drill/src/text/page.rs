//! The fixed texts of the On call page.

use ha_lab_text::Lang;

macro_rules! texts {
    ($($field:ident: $en:literal, $zh:literal;)*) => {
        pub struct PageTexts {
            $(pub $field: &'static str,)*
        }

        pub fn page(lang: Lang) -> &'static PageTexts {
            match lang {
                Lang::En => &PageTexts { $($field: $en,)* },
                Lang::Zh => &PageTexts { $($field: $zh,)* },
            }
        }
    };
}

texts! {
    on_call: "On call", "值班";
    page_title: "On call: outage drills · HA Lab", "值班：故障演练 · HA Lab";

    // Choosing a drill.
    headline: "An alert fires. Can you find the cause?", "告警响了，你能找到原因吗？";
    intro: "You see only what monitoring sees. Stop the errors, name the cause, and prevent it. The drill's number decides the outage.",
        "你只能看到监控数据。先止损，再定位原因，最后防止复发。演练编号决定了故障的内容。";
    guided: "Start the guided drill", "开始引导演练";
    guided_title: "Guided drill", "引导演练";
    by_number: "Play a drill by its number", "按编号开始演练";
    number: "Drill number", "演练编号";
    level: "Level", "难度";
    start: "Start", "开始";
    for_teachers: "Drills by number, and for classes", "按编号演练与课堂使用";
    class_link: "Link for your class", "发给全班的链接";
    class_explain: "Each student number gets its own drill from this link. Grade the hand-ins with:",
        "通过这个链接，每个学号会得到各自的演练。用下面的命令批改作业：";
    class_cause: "Cause", "故障原因";
    any_cause: "Varies between students", "每个学生各不相同";
    unmet_cause: "A cause that you haven't met", "还没遇到过的原因";
    assignment: "Your teacher has set a drill", "老师布置了一次演练";
    assignment_explain: "Your student number selects your drill.", "学号决定你做哪一次演练。";
    cannot_open: "This drill can't be opened.", "无法打开这次演练。";

    // Playing.
    steps: "Steps", "步骤";
    stop_errors: "Stop the errors", "止损";
    name_cause: "Name the cause", "定位原因";
    prevent: "Prevent it", "防止复发";
    stop_explain: "Look around first: pausing costs no points. Actions run one after another, and can make things worse.",
        "先观察再动手，暂停不扣分。操作依次执行，也可能让情况更糟。";
    explain: "What do these mean?", "这些是什么意思？";
    resolved: "The alert is resolved. Now name the cause.", "告警已恢复，接下来定位原因。";
    time_is_up: "The time is up.", "时间到了。";
    all_requests: "Requests + retries", "请求与重试";
    dashboard: "Dashboard of the service", "服务监控面板";
    select_machine: "What monitoring reports. Select a machine to look inside.", "以下是监控上报的状态。选择一台机器查看详情。";
    log: "Log, newest first", "日志（最新的在前）";
    no_log: "No log lines.", "没有日志。";
    changes: "Recent changes", "最近变更";
    no_changes: "No recent changes.", "最近没有变更。";
    all_logs: "All logs", "全部日志";
    filter: "Filter by machine or text", "按机器或内容筛选";
    machine: "Machine", "机器";
    status: "Status", "状态";
    restarts: "Restarts", "重启次数";
    cancel: "Cancel", "取消";
    no_actions_left: "You have used all actions of this drill.", "本次演练的操作次数已用完。";
    node: "Node", "节点";
    version: "Version", "版本";
    tier: "Machine and tier", "机器对比";
    service_actions: "Actions on the whole service", "对整个服务的操作";
    actions: "Actions", "更多操作";
    your_actions: "Your actions", "你的操作";
    no_actions: "None yet. Each machine has its own actions, above its metrics.", "还没有操作。针对某台机器的操作按钮在它的指标上方。";
    hint: "Hint (−5 points)", "提示（扣 5 分）";
    pause: "Pause", "暂停";
    resume: "Run", "继续";
    skip: "Wait 10 s", "快进 10 秒";
    projector: "Projector", "投影模式";
    projector_explain: "Larger text, and a pause after each action so that the class can discuss it", "放大文字，每个操作完成后自动暂停，方便全班讨论";
    leave: "Other drills", "其他演练";
    what_failed: "What failed?", "出了什么故障？";
    where_failed: "Where?", "在哪里？";
    still_failing: "The alert is still firing. After your diagnosis, the remaining time passes without further actions.",
        "告警还没有恢复。提交诊断后，剩余时间内将不能再操作。";
    back: "Back", "返回";
    confirm: "Confirm the diagnosis", "提交诊断";
    choose_change: "Choose one change to the design. The same fault is then run again, with nobody on call.",
        "选择一项设计改动。随后会在无人值班的情况下，重演同一个故障。";
    run_again: "Run the fault again", "重演故障";

    // The guided drill.
    guide_look: "The dashboard shows that some requests fail, but not where. Select the app servers, and compare their errors in the table.",
        "监控面板显示有一部分请求失败，但看不出在哪里。选择应用服务器，在表格中比较它们的错误率。";
    guide_act: "This server fails its requests, although its health check passes. You don't need to know why yet. Drain it, so that it gets no more traffic.",
        "这台服务器的健康检查能通过，请求却都失败了。现在不必弄清原因，先排空它，让它不再接收流量。";
    guide_wait: "An action takes a few seconds. Watch the errors on the dashboard.", "操作需要几秒钟才生效。留意监控面板上的错误率。";
    guide_cause: "Use the evidence. Did one server fail, or all? Was it busy? Was anything deployed just before?",
        "根据证据判断：出错的是一台服务器还是全部？它忙吗？出错前有没有发布？";
    guide_prevent: "The health check didn't notice the failure. Which change would make it notice?", "健康检查没有发现这次故障。哪项改动能让它发现？";

    // The debrief.
    debrief: "Debrief", "复盘";
    score: "Score", "得分";
    response: "Response", "处置";
    cause: "Cause", "原因";
    place: "Place", "位置";
    prevention: "Prevention", "预防";
    hints: "Hints", "提示";
    safety: "Safety", "安全";
    not_scored: "This drill's score doesn't include safety.", "这次演练的得分不含安全项。";
    each_action: "What each action did", "每个操作的效果";
    each_action_explain: "The outage was replayed without each action, so those that waited for it start sooner. The times are when they were complete.", "我们逐个去掉你的操作，重演了这次故障，排在它后面的操作会提前开始。时间为操作完成的时刻。";
    took_no_action: "You took no action.", "你没有执行任何操作。";
    still_broken: "Still broken or out of service", "仍有故障或未恢复的部分";
    harmless: "Changes that weren't the cause", "不是故障原因的变更";
    lost_writes: "Lost writes so far", "累计丢失写入";
    what_happened: "What happened", "故障经过";
    defect: "Latent defect", "潜在缺陷";
    your_answer: "Your answer", "你的回答";
    evidence: "Evidence", "证据";
    evidence_explain: "These charts are from the run without a response.", "图表来自不做处置的那次运行。";
    runs: "The same outage, three times", "同一次故障的三种结果";
    you: "With your response", "你的处置";
    nothing: "Without a response", "不处置";
    reference: "With the reference response", "参考处置";
    replay: "Replay with everything visible", "回放全过程";
    replay_beside: "Replay beside yours", "与你的处置对比回放";
    your_change: "Your change", "你选的改动";
    what_works: "What prevents it", "有效的改动";
    prevented: "This change prevents most of the harm.", "这项改动避免了大部分损失。";
    final_errors: "Error rate", "错误率";
    read_draft: "Read the draft", "查看草稿";
    chapter: "Read the chapter", "阅读相关章节";
    postmortem: "Postmortem", "故障复盘报告";
    save_postmortem: "Save as Markdown", "保存为 Markdown";
    next: "Next drill", "下一次演练";
    play_again: "Play it again", "重新演练";
    your_drills: "Your drills", "你的演练";
    unfinished: "not finished", "未完成";
    homework: "Homework", "作业";
    hand_in_of: "Hand-in", "作业";
}
