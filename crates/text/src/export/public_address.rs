//! Texts about who can open a link, and about the public address.

use crate::Lang;
use crate::texts::texts;

/// Who can open a URL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// It names a file on this computer.
    File,
    /// It names the loopback interface.
    ThisComputer,
    /// It has a private address or a local name.
    LocalNetwork,
    /// It has a public address.
    Everyone,
}

/// Why a public address was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AddressError {
    /// It is not an `http` or `https` URL.
    NotAnAddress,
    /// It names the loopback interface.
    ThisComputer,
    /// It has more than this number of bytes.
    TooLong(usize),
}

texts! {
    /// The fixed texts of the form for the public address.
    AddressTexts;

    set: "Set the public address", "设置公开地址";
    change: "Change the public address", "修改公开地址";
    label: "Address at which others open the lab", "其他人访问实验室的地址";
    help: "Links and QR codes will use it. Publish the lab on a web server, or run halab serve --host 0.0.0.0 for a classroom network.",
        "链接和二维码将使用此地址。请先把实验室发布到网站，或运行 halab serve --host 0.0.0.0 供教室局域网访问。";
    save: "Save", "保存";

}

/// Returns the fixed texts of the form for the public address.
pub fn texts(lang: Lang) -> &'static AddressTexts {
    match lang {
        Lang::En => &AddressTexts::EN,
        Lang::Zh => &AddressTexts::ZH,
    }
}

/// Says who can open links that start with `address`.
pub fn reach(lang: Lang, reach: Reach, address: &str) -> String {
    match reach {
        Reach::File => say!(
            lang,
            "Other people can't open these links, because they point to a file on this computer.",
            "链接指向本机上的文件，其他人打不开。"
        ),
        Reach::ThisComputer => say!(
            lang,
            "Other people can't open these links, because {address} works only on this computer.",
            "{address} 只能在本机访问，其他人打不开这些链接。"
        ),
        Reach::LocalNetwork => say!(
            lang,
            "Links point to {address}, which works only on the same network.",
            "链接指向 {address}，只能在同一局域网内打开。"
        ),
        Reach::Everyone => say!(lang, "Links point to {address}", "链接指向 {address}"),
    }
}

/// Says why a public address was refused.
pub fn error(lang: Lang, error: AddressError) -> String {
    match error {
        AddressError::NotAnAddress => say!(
            lang,
            "Enter a web address, such as https://example.org/ha-lab/ or 192.168.1.7:8080.",
            "请输入网址，例如 https://example.org/ha-lab/ 或 192.168.1.7:8080。"
        ),
        AddressError::ThisComputer => {
            say!(lang, "This address works only on this computer.", "此地址只能在本机访问。")
        }
        AddressError::TooLong(most) => {
            say!(lang, "The address is too long: the limit is {most} bytes.", "地址太长，最多 {most} 字节。")
        }
    }
}
