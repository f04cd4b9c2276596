//! The names of settings that hold secrets.

/// How clearly a name stands for a secret.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Certainty {
    /// The name has no other meaning, such as `password`.
    Sure,
    /// The name is also an ordinary word, such as `token`, so it counts only where it is assigned a value.
    Likely,
}

const SURE: [&str; 16] = [
    "password",
    "passwords",
    "passwd",
    "passphrase",
    "requirepass",
    "masterauth",
    "authpass",
    "sentinelpass",
    "rootpw",
    "bindpw",
    "apikey",
    "secretkey",
    "accesskey",
    "privatekey",
    "密码",
    "口令",
];

const LIKELY: [&str; 11] = [
    "pass",
    "pwd",
    "secret",
    "token",
    "auth",
    "authorization",
    "credentials",
    "erlangcookie",
    "encryptionkey",
    "secretkeybase",
    "密钥",
];

/// Names that only end like a secret's. Most are the directives with which nginx forwards a request.
const HARMLESS: [&str; 9] = [
    "proxypass",
    "cgipass",
    "uwsgipass",
    "grpcpass",
    "memcachedpass",
    "bypass",
    "fencingtoken",
    "existingsecret",
    "oauth",
];

/// Returns how clearly a name ends in a word for a secret, whatever its case and separators.
pub(super) fn certainty(name: &str) -> Option<Certainty> {
    let letters: String = name.chars().filter(|ch| ch.is_alphabetic()).map(|ch| ch.to_ascii_lowercase()).collect();
    let ends_in = |endings: &[&str]| endings.iter().any(|ending| letters.ends_with(ending));
    // As in `password_admin`, but not in `password_file` or `password_encryption`.
    let is_for_user = ["admin", "root", "superuser", "replication", "standby", "hash"]
        .iter()
        .any(|user| letters.strip_suffix(user).is_some_and(|rest| rest.ends_with("password")));
    if ends_in(&SURE) || is_for_user {
        Some(Certainty::Sure)
    } else {
        (ends_in(&LIKELY) && !ends_in(&HARMLESS)).then_some(Certainty::Likely)
    }
}
