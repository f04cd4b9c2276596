//! Texts for playing, editing, presenting and printing lessons.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts about lessons.
    LessonTexts;

    // Choosing and playing.
    lessons: "Lectures and exercises", "讲座与练习";
    untitled: "Untitled lesson", "未命名的课程";
    back: "Previous step", "上一步";
    next: "Next", "下一步";
    play_on: "Continue", "继续播放";
    skip_question: "Skip question", "跳过此题";
    skip: "Skip ahead", "直接看结果";
    last: "Last step", "最后一步";
    fold: "Show the event log and the machines", "显示事件日志和机器详情";
    unfold: "Show the text", "显示讲解文字";
    leave: "Leave the lesson", "退出课程";
    edit: "Edit this lesson", "编辑此课程";
    edit_short: "Edit", "编辑";
    opened: "Lesson opened.", "课程已打开。";
    empty: "This lesson has no steps yet.", "这门课程还没有任何步骤。";
    file_bad: "This file is not a valid lesson:", "这个文件不是有效的课程：";
    right: "Correct", "正确";
    wrong: "Not quite", "不太对";

    answer_withheld: "Your teacher has the answer. Note your choice for the class.", "答案由老师公布，请记下你的选择。";

    skip_turn: "Skip", "跳过";
    your_turn: "Your turn", "轮到你了";
    goal_met: "Goal met.", "目标达成。";
    goal_missed: "Not yet.", "还没达成。";
    optional: "Optional", "选学";

    // The course.
    to_course: "Course", "课程";
    course_explain: "Read, predict, and watch what happens. Your progress is saved in this browser.", "先阅读，再预测，然后看实际结果。学习进度保存在当前浏览器中。";
    course: "Chapters", "章节";
    more_chapters: "More chapters", "进阶章节";
    core_done: "Your first on-call drill and a summary end the core path.", "核心路线还剩一次值班演练和总结。";
    go_on_call: "Go on call", "开始值班";
    famous: "Famous outages", "著名故障案例";
    challenges: "Challenges", "挑战";
    course_map: "Course map", "课程地图";
    start_here: "Start", "开始";
    continue_here: "Continue", "继续";
    try_challenge: "Try a challenge", "试试挑战";
    for_teachers: "For teachers", "教师工具";
    teaching_explain: "Each lesson has buttons to present, send, print and edit it, and to count votes.", "每门课程中都会显示演示、发送、打印、编辑和统计投票的按钮。";
    next_chapter: "Next chapter", "下一章";

    // Programs that act as the operator.
    program: "This program decides when to fail over. Edit it and run it.", "这段程序决定何时故障转移。你可以修改后再运行。";
    program_run: "Run", "运行";
    program_again: "Run again", "重新运行";
    program_reset: "Reset", "恢复原始代码";
    program_functions: "Functions", "可用函数";
    program_look: "You write this function. It is called every 0.1 s. silence.B is the number of seconds since B's last heartbeat from the master, and now is the time in seconds.", "由你编写，每 0.1 秒调用一次。silence.B 是 B 距上次收到主节点心跳的秒数，now 是当前时间（秒）。";
    program_promote: "Makes a standby the master.", "把备节点提升为主节点。";
    program_kill: "Kills a node's process.", "强制终止节点的进程。";
    program_stop: "Shuts a node down gracefully.", "优雅关闭节点。";
    program_print: "Writes a line to the output, like console.log.", "输出一行内容，与 console.log 相同。";
    program_output: "Output", "输出";
    program_silent: "The program did not respond for two seconds and was stopped. Is there an infinite loop?", "程序两秒没有回应，已被终止。是不是有死循环？";
    program_not_allowed: "Your program could not start: the browser blocked it. If this site has a content security policy, it needs worker-src 'self' data:", "程序被浏览器拦截，未能启动。如果本站设置了内容安全策略（CSP），需要加上 worker-src 'self' data:";

    // Audience polls.
    count_hands: "Count votes", "统计投票";
    hands: "Votes for answer", "票数：选项";
    hands_explain: "Enter the number of votes for each answer.", "输入每个选项的票数。";
    reveal: "Show the answer", "公布答案";
    vote_again: "Vote again", "再次投票";
    first_vote: "First vote", "第一次投票";
    second_vote: "Second vote", "第二次投票";
    advice_explain: "Few got it right. Explain it again, then repeat the vote.", "答对的人较少，建议再讲解一遍，然后重新投票。";
    advice_discuss: "The class is split. Have students discuss with their neighbours, then vote again.", "答案有分歧，建议让学生与邻座讨论后再投一次票。";
    advice_go_on: "Most got it right. Explain briefly and move on.", "大多数人答对了，简要解释后即可继续。";
    vote_here: "Answer by phone", "用手机作答";

    // Editing.
    make: "Lesson editor", "课程编辑器";
    add: "Add step", "添加步骤";
    full: "This lesson has the maximum number of steps.", "这门课程的步骤数已达上限。";
    nothing_yet: "A step is a point in the run, with your text. Play to that point, or kill a machine, and select Add step.", "每个步骤是运行中的一个时刻，配上你的讲解。播放到要讲的时刻，或让一台机器宕机，然后点击“添加步骤”。";
    title: "Title", "标题";
    about: "Lecturer's notes for the whole lesson", "课程说明（供讲师参考）";
    text: "Text for students", "给学生看的文字";
    notes: "Lecturer's notes", "讲师备注";
    panels: "Panels to show", "显示的面板";
    default_panels: "Use the default", "恢复默认";
    selected_machine: "Selected machine", "选中的机器";
    model: "Model for the calculator, as JSON", "计算器中的模型（JSON）";
    hint: "Hint", "提示";
    add_hint: "Add a hint", "添加提示";
    drop_hint: "Remove this hint", "删除此提示";
    solution: "Explanation of the solution", "解答说明";
    question: "Question", "问题";
    marked_events: "Marked events", "标出的事件";
    ask: "Add a question", "添加问题";
    no_question: "Remove the question", "删除问题";
    choice: "Answer", "选项";
    why: "Explanation", "解释";
    is_right: "correct", "正确答案";
    more_choices: "Add an answer", "添加选项";
    drop_choice: "Remove this answer", "删除此选项";
    up: "Move up", "上移";
    down: "Move down", "下移";
    drop: "Delete", "删除";
    put_back: "Restore the deleted step", "恢复已删除的步骤";
    pause_point: "continues the run", "接着上一步播放";
    try_it: "Preview", "预览";
    save: "Save as a file", "保存为文件";
    fresh: "New lesson", "新建课程";
    missing: "Fix these before you save or send the lesson:", "保存或发送前请先补全：";
    en: "English", "英文";
    zh: "Chinese", "中文";
    language: "Show texts in", "显示的语言";
    both_languages: "English and Chinese", "中英双语";
    step_time: "Time in the run", "运行时刻";
    replace_draft: "This replaces the lesson that you are writing. Save it as a file first if you still need it.", "此操作会覆盖你正在编写的课程。如果还需要它，请先保存为文件。";
    replace: "Replace it", "覆盖";
    keep_draft: "Keep it", "保留";
    draft_conflict: "This lesson was also changed in another tab. Your changes here aren't saved until you choose a version.", "另一个标签页也修改了这份课程。选定一个版本之前，这里的修改不会保存。";
    keep_this_draft: "Keep this version", "保留这个版本";
    take_other_draft: "Use the other tab's version", "改用另一个标签页的版本";

    // Editing a challenge.
    add_challenge: "Add a challenge", "添加挑战";
    drop_challenge: "Remove the challenge", "删除挑战";
    task: "Text for students (a first line with ## names the challenge)", "给学生看的文字（以 ## 开头的第一行是挑战名称）";
    goals: "Goals, which every run must meet", "目标（每次运行都须达到）";
    add_goal: "Add a goal…", "添加目标…";
    at_most: "at most", "不超过";
    at_least: "at least", "至少";
    machine_limit: "Machines", "机器数量";
    judged_until: "Measured until", "统计截止时刻";
    free_settings: "Settings that students may change", "允许学生修改的设置";
    add_setting: "Add a setting…", "添加设置…";
    testing_start: "Testing the starting point…", "正在测试初始设置…";
    start_solves: "The starting point already meets the goal in every run, so there is nothing to solve. Set a stricter goal, or add a step that has a fault.", "初始设置在每次运行中都已达标，学生无需修改就能通过。请提高目标，或改用含有故障的时刻。";

    // Sending.
    send: "Send", "发送";
    send_title: "Send this lesson", "发送课程";
    send_explain: "The link and the file each contain the whole lesson. Nothing is uploaded.", "链接和文件都包含整门课程，课程不会上传到任何服务器。";
    for_students: "For students", "学生版";
    for_students_explain: "No notes or solutions of challenges. Students see a question's explanation after they answer.", "不含讲师备注和挑战解答。学生作答后可以看到问题的答案和解释。";
    with_solutions: "For students, with solutions", "学生版（含挑战解答）";
    with_solutions_explain: "No notes. A solution is shown once its challenge is solved, but students can extract it sooner.", "不含讲师备注。挑战通过后显示解答，但学生也能提前从链接中提取。";
    without_answers: "For students, without answers", "学生版（不含答案）";
    without_answers_explain: "No notes, correct answers, explanations or solutions. The run still shows the outcome of a prediction.", "不含讲师备注、正确答案、解释和挑战解答。预测题的结果仍会在运行中显示。";
    complete: "Complete", "完整版";
    complete_explain: "With notes and answers, for you or a colleague.", "含备注和答案，供自己或同事使用。";
    lesson_link: "Link to the lesson", "课程链接";
    back_to_editor: "Back to the editor", "返回编辑";
    cannot_open: "This lesson can't be opened", "无法打开此课程";

    // Presenting.
    present: "Present", "演示";
    blocked: "The browser blocked the second window. Allow pop-ups for this page, and click Present again.", "浏览器拦截了第二个窗口。请允许此页面弹出窗口，然后再次点击“演示”。";
    no_channel: "This browser doesn't support communication between two windows.", "当前浏览器不支持窗口间通信。";
    end_present: "End the presentation", "结束演示";
    speaker_title: "Presenter view", "演讲者视图";
    now: "Time", "时间";
    since: "Elapsed", "已用时间";
    from_zero: "Reset the timer", "重新计时";
    up_next: "Next", "接下来";
    the_end: "This is the last step.", "这是最后一步。";
    no_notes: "No notes for this step.", "这一步没有备注。";
    audience_same: "The audience window is in sync", "投影窗口已同步";
    sync_explain: "Each window runs its own simulation, and they check that they have the same events.", "两个窗口各自运行模拟，并核对双方的事件是否一致。";
    audience_moves: "The audience window is playing", "投影窗口正在同步播放";
    on_projector: "On the projector:", "投影显示：";
    blank: "Blank", "黑屏";
    blank_explain: "Blank the projector (B or .)", "投影黑屏（按 B 或 .）";
    is_blank: "The projector is blank. Press B to resume.", "投影已黑屏，按 B 恢复。";
    two_windows: "Keep this window on your laptop, and move the other one to the projector. Page Down goes to the next step.", "本窗口留在你的电脑上，把另一个窗口移到投影仪。按 Page Down 进入下一步。";
    audience_gone: "The audience window is closed", "投影窗口已关闭";
    audience_open: "Open it", "打开";
    mended: "The audience window was out of sync, and has been updated.", "投影窗口刚才不同步，现已重新同步。";

    // Printing.
    print: "Print", "打印";
    hand_out: "For students", "学生版";
    with_answers: "With answers and notes", "教师版（含答案与备注）";
    back_to_lab: "Back to the lesson", "返回课程";
    scan: "Scan or type:", "扫码或输入网址：";
    answers_dropped: "This lesson has been revised. Questions whose choices have changed are asked again.",
        "课程已更新，选项有变动的题目需要重新作答。";
    open_lesson: "Open this lesson", "打开本课程";
    open_run: "Open this step's run", "打开这一步的场景";
    codes_open_runs: "This lesson is too long for a QR code, so each code opens only its step's run. For codes that open the lesson, put its file next to the lab, open it with ?lesson=FILE, and print from there.",
        "课程太长，放不进二维码，所以每个二维码只能打开对应步骤的场景。如需用二维码打开课程，请把课程文件放到实验室所在的网站上，用 ?lesson= 加文件名打开后再打印。";
    link: "Open this step", "打开这一步";
    answer: "Answer", "答案";
    your_notes: "Your notes", "笔记";
    student_name: "Name", "姓名";
    student_number: "Student number", "学号";
    preparing_pictures: "Preparing the pictures…", "正在生成插图…";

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
        1 => words!(lang, "1 step", "1 步").into(),
        steps => say!(lang, "{steps} steps", "{steps} 步"),
    }
}

/// Says how many of a lesson's steps are done.
pub fn read_of(lang: Lang, read: usize, all: usize) -> String {
    match read {
        0 => steps(lang, all),
        read => say!(lang, "{read} of {all} steps", "已学 {read} / {all} 步"),
    }
}

/// Says how many challenges are solved.
pub fn solved_of(lang: Lang, solved: usize, all: usize) -> String {
    say!(lang, "{solved} of {all} solved", "已解决 {solved} / {all}")
}

/// Names the chapter that comes next.
pub fn up_next(lang: Lang, title: &str) -> String {
    say!(lang, "Up next: {title}", "下一章：{title}")
}

/// Says in how many runs a challenge's starting point misses its goal.
pub fn start_misses(lang: Lang, failed: u64, runs: u64) -> String {
    say!(
        lang,
        "The starting point misses the goal in {failed} of {runs} runs.",
        "初始设置在 {runs} 次运行中有 {failed} 次未达标。"
    )
}

/// Reports that there is no built-in lesson with this name.
pub fn no_lesson(lang: Lang, name: &str) -> String {
    let name: String = name.chars().take(40).collect();
    say!(lang, "There is no lesson named “{name}”.", "没有名为“{name}”的课程。")
}

/// Reports that a program named a node that doesn't exist.
pub fn unknown_node(lang: Lang, name: &str, nodes: &[String]) -> String {
    let nodes = nodes.join(", ");
    say!(lang, "There is no node named '{name}'. The nodes are {nodes}.", "没有名为“{name}”的节点。现有节点：{nodes}。")
}

/// Prefixes a program's error with its line number.
pub fn error_at_line(lang: Lang, line: u32, error: &str) -> String {
    say!(lang, "Line {line}: {error}", "第 {line} 行：{error}")
}

/// Returns the heading of the course's core path, with its time.
pub fn core_path(lang: Lang, minutes: usize) -> String {
    say!(lang, "Core path, about {minutes} minutes", "核心路线，约 {minutes} 分钟")
}

/// Returns a chapter's time: "8 min".
pub fn chapter_time(lang: Lang, minutes: usize) -> String {
    say!(lang, "{minutes} min", "{minutes} 分钟")
}

/// Offers the optional steps that begin with this heading.
pub fn optional_steps(lang: Lang, heading: &str, count: usize) -> String {
    let count = steps(lang, count);
    say!(lang, "Optional: {heading} ({count})", "选学：{heading}（{count}）")
}

/// Says how much simulated time is left until a turn's goal is checked.
pub fn running_for(lang: Lang, left_us: u64) -> String {
    let seconds = left_us.div_ceil(1_000_000);
    say!(lang, "Watch the system. The goal is checked in {seconds} s.", "请观察系统，{seconds} 秒后检查目标。")
}
