//! Texts for playing, editing, presenting and printing lessons.

use super::Lang;
use super::texts::texts;

texts! {
    /// The fixed texts about lessons.
    LessonTexts;

    // Choosing and playing.
    lessons: "Lessons for lectures, and your own", "现成的讲座与自制课程";
    untitled: "A lesson without a title", "未命名的课程";
    back: "Previous step", "上一步";
    next: "Next", "下一步";
    play_on: "Play on", "继续播放";
    skip: "Skip ahead", "直接看结果";
    last: "Last step", "最后一步";
    fold: "Show the log and the machines", "显示日志与机器详情";
    unfold: "Show the text", "显示讲解文字";
    leave: "End the lesson", "结束课程";
    edit: "Edit this lesson", "编辑此课程";
    edit_short: "Edit", "编辑";
    opened: "Lesson opened.", "课程已打开。";
    empty: "This lesson has no steps yet.", "这个课程还没有任何步骤。";
    file_bad: "This file is not a lesson that the lab can play:", "这个文件不是可以播放的课程：";
    right: "Right", "正确";
    wrong: "Not quite", "不对";
    choose_first: "Choose first; then you see why.", "先作出选择，再看原因。";

    // The course.
    to_course: "Course", "课程";
    course_explain: "Read a few sentences, guess, and watch. How far you are is kept in this browser.", "读几句，猜一猜，再看结果。进度保存在这个浏览器里。";
    course: "Chapters", "系统课程";
    famous: "Famous outages, replayed", "重演著名故障";
    next_chapter: "Next chapter", "下一章";
    not_fetched: "This chapter could not be loaded. Are you offline?", "这一章无法加载。是不是断网了？";

    // Programs that act as the operator.
    program: "The program that decides. Change it, and let it run.", "由这段程序来决定。改一改，再运行。";
    program_run: "Run it", "运行";
    program_again: "Run it again", "重新运行";
    program_reset: "Back to the original", "恢复原样";
    program_silent: "The program did not respond for two seconds and was stopped. Is there an infinite loop?", "程序两秒没有回应，已被终止。是不是有死循环？";
    program_not_allowed: "Your program could not start: the browser blocked it. If this site has a content security policy, it needs worker-src 'self' data:", "程序被浏览器拦截，未能启动。如果本站设置了内容安全策略（CSP），需要加上 worker-src 'self' data:";

    // Audience polls.
    count_hands: "Count hands", "统计举手";
    hands: "Hands", "人数";
    hands_explain: "Type how many hands each answer gets.", "输入每个选项的举手人数。";
    reveal: "Show the answer", "公布答案";
    vote_again: "Vote again", "再次投票";
    first_vote: "First vote", "第一次投票";
    second_vote: "Second vote", "第二次投票";
    advice_explain: "Few know it: explain once more, then ask again.", "答对的人较少：建议先讲解，再次提问。";
    advice_discuss: "A good moment to discuss: ask your neighbours, then vote again.", "适合讨论：请学生与邻座交流，再投一次票。";
    advice_go_on: "Most know it: a word on why, and go on.", "大多数人答对了：简要说明原因即可继续。";
    vote_here: "Answer by phone", "用手机作答";

    // Editing.
    make: "Make a lesson", "制作课程";
    make_explain: "Collect moments, write what is to be said, and save it all as one file.", "收集关键时刻，写下要讲的内容，并保存为一个文件。";
    add: "Add this moment", "添加此刻";
    add_to_lesson: "Add to a lesson", "添加到课程";
    full: "This lesson is full: it cannot have more steps.", "课程已满，无法再添加步骤。";
    nothing_yet: "No moments yet. Go to a moment worth showing and add it.", "还没有内容。请先播放到值得讲解的时刻，再把它添加进来。";
    title: "Title", "标题";
    about: "About the lesson, for the lecturer", "课程说明（供讲师参考）";
    text: "Text for the audience", "给观众的文字";
    notes: "Notes for the lecturer", "讲师备注";
    panels: "Panels to show", "显示的面板";
    default_panels: "Use the default", "恢复默认";
    selected_machine: "Selected machine", "选中的机器";
    model: "Model for the calculator, as JSON", "计算器中的模型（JSON）";
    hint: "Hint", "提示";
    add_hint: "Add a hint", "添加提示";
    drop_hint: "Remove this hint", "删除此提示";
    solution: "Solution", "解答";
    question: "Question", "问题";
    ask: "Ask a question here", "在此提问";
    no_question: "Remove the question", "删除问题";
    choice: "Answer", "选项";
    why: "Why", "原因";
    is_right: "right", "正确";
    more_choices: "One more answer", "添加选项";
    drop_choice: "Remove this answer", "删除此选项";
    up: "Move up", "上移";
    down: "Move down", "下移";
    drop: "Delete", "删除";
    put_back: "Put the deleted step back", "恢复已删除的步骤";
    pause_point: "plays on to here", "从上一步播放到此处";
    try_it: "Try it", "试播";
    save: "Save as a file", "保存为文件";
    fresh: "Start another one", "新建课程";
    missing: "Before it can be saved:", "保存之前还需补充：";
    en: "English", "英文";
    zh: "Chinese", "中文";

    // Presenting.
    present: "Present", "演示";
    present_explain: "This window is for the hall. A second one has your notes and all controls.", "此窗口投影给观众；另一个窗口显示备注和全部控制。";
    blocked: "The browser has blocked the second window. Allow pop-up windows for this page and press Present again.", "浏览器拦截了第二个窗口。请允许此页面弹出窗口，然后再次点击“演示”。";
    no_channel: "This browser lets no two windows of the page talk to each other.", "此浏览器不支持页面的两个窗口相互通信。";
    end_present: "End the presentation", "结束演示";
    speaker_title: "Lecturer's window", "讲师窗口";
    now: "Time", "时间";
    since: "Elapsed", "已用时间";
    from_zero: "Count from zero", "重新计时";
    up_next: "Next", "接下来";
    the_end: "This is the last step.", "这是最后一步。";
    no_notes: "No notes for this step.", "这一步没有备注。";
    hall_same: "The hall shows the same", "大屏画面一致";
    hall_moves: "The hall plays along", "大屏同步播放中";
    hall_gone: "No window in the hall", "没有打开的大屏窗口";
    hall_open: "Open it", "打开";
    mended: "The hall showed something else. It has been sent the whole moment.", "大屏画面曾出现差异，已重新发送完整状态。";

    // Printing.
    print: "Print", "打印";
    hand_out: "For students", "学生版";
    with_answers: "With answers and notes", "教师版（含答案与备注）";
    back_to_lab: "Back to the lab", "返回实验室";
    scan: "Scan or type:", "扫码或输入网址：";
    link: "Open this moment", "打开此刻";
    answer: "Answer", "答案";
    your_notes: "Your notes", "笔记";
}

impl Lang {
    /// Returns the fixed texts about lessons.
    pub fn lesson(self) -> &'static LessonTexts {
        match self {
            Self::En => &LessonTexts::EN,
            Self::Zh => &LessonTexts::ZH,
        }
    }
}

/// Formats the position in a lesson: "Step 3 of 12".
pub fn step_of(lang: Lang, step: usize, all: usize) -> String {
    say!(lang, "Step {step} of {all}", "第 {step} 步，共 {all} 步")
}

/// Formats the length of a lesson: "12 steps".
pub fn steps(lang: Lang, steps: usize) -> String {
    match steps {
        1 => words!(lang, "1 step", "1 个步骤").into(),
        steps => say!(lang, "{steps} steps", "{steps} 个步骤"),
    }
}

/// Says how many sections of a chapter have been read.
pub fn read_of(lang: Lang, read: usize, all: usize) -> String {
    match read {
        0 => say!(lang, "{all} sections", "{all} 节"),
        read => say!(lang, "{read} of {all} sections", "已读 {read} / {all} 节"),
    }
}

/// Reports that there is no built-in lesson with this name.
pub fn no_lesson(lang: Lang, name: &str) -> String {
    let name: String = name.chars().take(40).collect();
    say!(lang, "There is no lesson “{name}” here.", "这里没有名为“{name}”的课程。")
}
