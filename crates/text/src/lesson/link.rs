//! Messages about a lesson's link or file: that it is long, or why it can't be opened.

use ha_lab_engine::lesson::{LinkError, limits};

use crate::{Lang, count};

/// Warns that a link is too long for some apps.
pub fn too_long(lang: Lang, length: usize) -> String {
    let length = count(length as u64);
    say!(
        lang,
        "This link has {length} characters, and chat apps may cut it off. Send the file instead: students drop it on the lab's page, or select Open file in the scenario list.",
        "此链接有 {length} 个字符，可能会被聊天软件截断。建议改发文件，学生把它拖到实验室页面上，或在场景列表中点击“打开文件”即可。"
    )
}

/// Says that a link has no QR code, and how to get one.
pub fn no_code(lang: Lang) -> &'static str {
    words!(
        lang,
        "The link is too long for a QR code. For a short link, put the file next to the lab and add ?lesson=FILE to the lab's address.",
        "链接太长，无法生成二维码。如需短链接，可把文件放到实验室所在的网站上，并在网址后加上 ?lesson=文件名。"
    )
}

/// Explains why a link can't be opened.
pub fn link_error(lang: Lang, error: &LinkError) -> String {
    match error {
        LinkError::TooLarge => too_large(lang),
        LinkError::Newer(_) => {
            words!(lang, "The link was made by a newer version of the lab.", "此链接由更新版本的实验室生成。").into()
        }
        LinkError::Invalid(_) => words!(lang, "The lesson in this link is not valid:", "链接中的课程无效：").into(),
        LinkError::Incomplete => words!(
            lang,
            "The link is incomplete. Chat apps cut off long links: copy all of it, or ask for the lesson as a file.",
            "链接不完整。聊天软件可能会截断长链接，请复制完整的链接，或向老师索取课程文件。"
        )
        .into(),
    }
}

/// Reports a lesson that exceeds the size limit.
pub fn too_large(lang: Lang) -> String {
    let mib = limits::DOCUMENT_BYTES >> 20;
    say!(lang, "The lesson is larger than {mib} MiB.", "课程超过了 {mib} MiB。")
}

/// Reports an address that leads to another host.
pub fn other_host(lang: Lang) -> &'static str {
    words!(lang, "The lesson's file must be on the same host as the lab.", "课程文件必须与实验室位于同一个网站。")
}

/// Reports an address with a backslash or a control character.
pub fn backslash(lang: Lang) -> &'static str {
    words!(
        lang,
        "The address has a backslash or a control character. Separate folders with a slash.",
        "地址中含有反斜杠或控制字符，请用正斜杠分隔目录。"
    )
}

/// Reports an address such as `data:…`.
pub fn not_a_file(lang: Lang) -> &'static str {
    words!(
        lang,
        "The address must be that of a file on this host, such as lessons/week1.json.",
        "地址必须指向本站的文件，例如 lessons/week1.json。"
    )
}

/// Reports that the page has no host to fetch from.
pub fn no_host(lang: Lang) -> &'static str {
    words!(
        lang,
        "This page was opened from a disk or in a sandbox, so it can't fetch files. Open the file from the scenario list.",
        "本页面是从本地磁盘或沙箱中打开的，无法下载文件。请在场景列表中打开该文件。"
    )
}

/// Reports a redirect that wasn't followed.
pub fn redirected(lang: Lang) -> &'static str {
    words!(
        lang,
        "The server redirects to another host, perhaps to a login page. The file must be on the same host as the lab.",
        "服务器重定向到了其他网站（可能是登录页面）。课程文件必须与实验室位于同一个网站。"
    )
}

/// Reports a request without a response.
pub fn unreachable(lang: Lang) -> &'static str {
    words!(lang, "The file couldn't be fetched. Are you offline?", "文件下载失败，请检查网络连接。")
}

/// Reports an HTTP error.
pub fn status(lang: Lang, status: u16) -> String {
    match status {
        404 | 410 => {
            say!(lang, "The server has no such file (HTTP {status}).", "服务器上没有这个文件（HTTP {status}）。")
        }
        401 | 403 => say!(
            lang,
            "The server refuses access to the file (HTTP {status}).",
            "服务器拒绝访问该文件（HTTP {status}）。"
        ),
        _ => say!(lang, "The server answered with an error (HTTP {status}).", "服务器返回了错误（HTTP {status}）。"),
    }
}

/// Reports a web page in place of the file.
pub fn web_page(lang: Lang) -> &'static str {
    words!(
        lang,
        "The server sent a web page instead of a lesson. The file may be missing, or need a login.",
        "服务器返回的是网页，而不是课程文件。文件可能不存在，或者需要先登录。"
    )
}
