//! Finds and masks passwords, tokens and private keys in the configuration of any product.
//!
//! The text needn't be valid in any format, because it is often half typed or quoted in an error. A secret is recognized
//! by the name of its setting or by its place in a URL or a command, so a value without either is not found.
//!
//! ```
//! use ha_lab_typed::secrets::{contains_secret, mask_secrets};
//!
//! assert_eq!(mask_secrets("- POSTGRES_PASSWORD=hunter2"), "- POSTGRES_PASSWORD=•••");
//! assert!(!contains_secret("proxy_pass http://app;"));
//! ```

mod names;
#[cfg(test)]
mod tests;

use std::ops::Range;

use names::{Certainty, certainty};

/// What replaces a secret. Unlike asterisks, it is a plain value in YAML.
pub const MASK: &str = "•••";

const QUOTES: [char; 2] = ['"', '\''];

/// Whether [`mask_secrets`] would change the text.
pub fn contains_secret(text: &str) -> bool {
    mask_secrets(text) != text
}

/// Returns the text with each secret replaced by [`MASK`]. Every line keeps its number.
pub fn mask_secrets(text: &str) -> String {
    let is_kubernetes_secret = text.lines().any(|line| line.trim() == "kind: Secret");
    let mut scanner = Scanner { is_kubernetes_secret, ..Scanner::default() };
    let mut masked = String::with_capacity(text.len());
    for whole in text.split_inclusive('\n') {
        let mut copied = 0;
        for secret in scanner.secrets_in(whole.trim_end()) {
            masked += &whole[copied..secret.start];
            masked += MASK;
            copied = secret.end;
        }
        masked += &whole[copied..];
    }
    masked
}

/// Whether a field with this name holds a secret.
pub fn is_secret_name(name: &str) -> bool {
    certainty(name).is_some()
}

/// Lines that continue a secret.
#[derive(Clone, Copy)]
enum Block {
    /// The lines that are indented by more than this.
    Lines(usize),
    /// The values of those lines, without their keys.
    Values(usize),
    /// Those of the lines that have no key.
    Items(usize),
    /// The lines up to `-----END`.
    PrivateKey,
}

/// What earlier lines say about the next one.
#[derive(Default)]
struct Scanner {
    is_kubernetes_secret: bool,
    block: Option<Block>,
    /// The last `name` was a secret's, as in a container's `env`, so the next `value` is the secret.
    is_value_secret: bool,
}

impl Scanner {
    /// Returns the secrets of a line, in order and without overlaps.
    fn secrets_in(&mut self, line: &str) -> Vec<Range<usize>> {
        let indent = line.len() - line.trim_start().len();
        let after_key = || line.find(": ").map(|colon| colon + 2);
        let start = match self.block {
            _ if line.is_empty() => return Vec::new(),
            Some(Block::PrivateKey) if !line.contains("-----END") => Some(indent),
            Some(Block::Lines(outer)) if indent > outer => Some(indent),
            Some(Block::Values(outer)) if indent > outer => after_key().or(Some(indent)),
            Some(Block::Items(outer)) if indent > outer && after_key().is_none() && !line.ends_with(':') => {
                Some(line.len() - line.trim_start_matches([' ', '\t', '-']).len())
            }
            _ => {
                self.block = None;
                None
            }
        };
        match start {
            Some(start) => Some(start..line.len()).filter(|rest| is_literal(&line[rest.clone()])).into_iter().collect(),
            None => self.scan(line, indent),
        }
    }

    fn scan(&mut self, line: &str, indent: usize) -> Vec<Range<usize>> {
        if let Some((before, key)) = line.split_once("PRIVATE KEY-----")
            && before.contains("-----BEGIN")
        {
            let mut secrets = self.scan(before, indent);
            secrets.extend((!key.is_empty()).then(|| line.len() - key.len()..line.len()));
            self.block = key.is_empty().then_some(Block::PrivateKey);
            return secrets;
        }
        let (mut secrets, mut at, mut context) = (Vec::new(), 0, Context::default());
        while let Some(offset) = line[at..].find(is_in_word) {
            let start = at + offset;
            let end = line[start..].find(|ch| !is_in_word(ch)).map_or(line.len(), |length| start + length);
            context.is_in_braces |= line[at..start].contains('{');
            let word = Word { before: &line[..start], text: &line[start..end], after: &line[end..] };
            let secret =
                word.credentials().or_else(|| word.argument(&context)).or_else(|| self.value(word, &context, indent));
            context.note(word.text);
            at = end;
            if let Some(secret) = secret.map(|secret| start + secret.start..start + secret.end)
                && is_literal(&line[secret.clone()])
            {
                at = secret.end.max(end);
                secrets.push(secret);
            }
        }
        secrets
    }

    /// Returns the value of the setting that `word` names, if that is secret. The range counts from the word's start.
    fn value(&mut self, word: Word<'_>, context: &Context<'_>, indent: usize) -> Option<Range<usize>> {
        let closed = word.after.strip_prefix("\\\"").or(word.after.strip_prefix(QUOTES));
        let rest = closed.unwrap_or(word.after).trim_start();
        let assigned =
            ["=>", ":=", ":", "：", "="].iter().find_map(|sign| rest.strip_prefix(sign)).map(str::trim_start);
        let mut certainty = certainty(word.text);
        match (word.text, assigned) {
            ("name" | "key", Some(name)) => {
                let name = name.trim_start_matches(QUOTES).split(|ch| !is_in_word(ch)).next();
                self.is_value_secret = name.is_some_and(is_secret_name);
            }
            ("value", Some(_)) if std::mem::take(&mut self.is_value_secret) => certainty = Some(Certainty::Sure),
            ("data" | "stringData", Some("")) if self.is_kubernetes_secret => self.block = Some(Block::Values(indent)),
            _ => {}
        }
        let is_sure = certainty? == Certainty::Sure;
        let is_compound = word.text.trim_matches(['-', '.']).contains(['_', '-', '.']) || word.text.starts_with("--");
        let starts_setting = context.words == 0 || !word.before.trim_end().ends_with(char::is_alphanumeric);
        let value = if let Some(value) = assigned {
            // In a sentence, as in "Fencing token: why", a colon assigns nothing.
            (is_sure || is_compound || starts_setting || rest.starts_with('=')).then_some(value)?
        } else if let Some(element) = rest.strip_prefix('>').filter(|_| word.before.ends_with('<')) {
            return Some(word.range(element, element.find("</").unwrap_or(element.len())));
        } else {
            if let Some(listed) = rest.strip_prefix(',').filter(|_| closed.is_some() && word.text.starts_with("--")) {
                return word.quoted(listed.trim_start());
            }
            let next = rest.split(' ').next().unwrap_or_default();
            let is_prose = word.text.eq_ignore_ascii_case("password") && next.chars().all(char::is_alphabetic);
            let is_directive = if is_sure { context.words == 0 || !is_prose } else { word.text.starts_with("--") };
            let is_apart = closed.is_none() && word.after.starts_with([' ', '\t']) && !rest.starts_with("--");
            (is_directive && is_apart).then_some(rest)?
        };
        if value.is_empty() || (value.starts_with(['|', '>']) && value.len() <= 2) {
            self.block = Some(if value.is_empty() { Block::Items(indent) } else { Block::Lines(indent) });
            return None;
        }
        if let Some(quoted) = word.quoted(value) {
            return Some(quoted);
        }
        let end = match word.before.chars().next_back() {
            _ if value.starts_with('{') && !is_sure => return None,
            _ if value.starts_with(['{', '[', '$']) => None,
            _ if word.text.starts_with("--") => value.find(' '),
            Some(quote) if QUOTES.contains(&quote) && closed.is_none() => closing(value, quote),
            _ if context.is_in_braces && rest.starts_with(':') => value.find([',', '}']),
            _ => None,
        };
        Some(word.range(value, end.unwrap_or(value.len())))
    }
}

/// What the earlier words of a line say about the next one.
#[derive(Default)]
struct Context<'a> {
    /// The number of words so far.
    words: usize,
    previous: &'a str,
    /// The last program or directive that takes a password without naming it.
    command: &'a str,
    is_in_braces: bool,
}

impl<'a> Context<'a> {
    fn note(&mut self, word: &'a str) {
        const COMMANDS: [&str; 8] =
            ["mysql", "mariadb", "mongo", "sshpass", "redis-cli", "valkey-cli", "curl", "etcdctl"];
        if let Some(command) = COMMANDS.into_iter().find(|command| word.starts_with(command)) {
            self.command = command;
        } else if word == "user" && self.words == 0 {
            self.command = word;
        }
        self.words += usize::from(word != "-");
        self.previous = word;
    }
}

/// A word, and the rest of its line. The ranges that its methods return count from the word's start.
#[derive(Clone, Copy)]
struct Word<'a> {
    before: &'a str,
    text: &'a str,
    after: &'a str,
}

impl Word<'_> {
    /// Returns the first `length` bytes of `rest`, which is an end of the line.
    fn range(self, rest: &str, length: usize) -> Range<usize> {
        let start = self.text.len() + self.after.len() - rest.len();
        start..start + length
    }

    /// Returns what is inside the quotes that `rest` starts with.
    fn quoted(self, rest: &str) -> Option<Range<usize>> {
        let quote = rest.chars().next().filter(|first| QUOTES.contains(first))?;
        let inner = &rest[1..];
        Some(self.range(inner, closing(inner, quote).unwrap_or(inner.len())))
    }

    /// Returns the password of `scheme://user:password@host`, or of Go's `user:password@tcp(host)`.
    fn credentials(self) -> Option<Range<usize>> {
        /// The longest URL that is searched, which keeps the time for a line linear.
        const LONGEST: usize = 512;
        let rest = self.after.strip_prefix(':')?;
        let url = &rest[..rest.floor_char_boundary(LONGEST)];
        let url = url.split([' ', '\t', '"', '\'']).next()?;
        let Some(authority) = url.strip_prefix("//") else {
            return url.find("@tcp(").map(|length| self.range(rest, length));
        };
        let authority = authority.split("://").next()?;
        let (colon, at) = (authority.find(':')?, authority.rfind('@')?);
        let password = authority.get(colon + 1..at)?;
        let is_port = password.split_once('/').is_some_and(|(port, _)| port.parse::<u16>().is_ok());
        (!is_port).then(|| self.range(&rest[colon + 3..], password.len()))
    }

    /// Returns the password that a command takes at this word, such as `mysql -pPASSWORD`.
    fn argument(self, context: &Context<'_>) -> Option<Range<usize>> {
        let until_space = |rest: &str| rest.find(' ').unwrap_or(rest.len());
        let follows = match (context.command, self.text) {
            ("mysql" | "mariadb", flag) if flag.starts_with("-p") && !self.after.starts_with(QUOTES) => {
                return Some(2..self.text.len() + until_space(self.after));
            }
            // An ACL rule of Redis.
            ("user", _) if self.before.ends_with(" >") => return Some(0..self.text.len() + until_space(self.after)),
            ("mysql" | "mariadb" | "mongo" | "sshpass", "-p")
            | ("redis-cli" | "valkey-cli", "-a")
            | ("curl" | "etcdctl", "-u" | "--user") => true,
            (_, "auth") => context.previous == "stats",
            (_, "AUTH") => context.previous == "send",
            (_, word) => word.eq_ignore_ascii_case("by") && context.previous.eq_ignore_ascii_case("identified"),
        };
        // In a list of arguments, the next one follows a quote and a comma.
        let listed = self.after.strip_prefix("\",").or(self.after.strip_prefix("',"));
        let rest = follows.then(|| listed.unwrap_or(self.after).trim_start_matches([' ', '\t', '=']))?;
        let length = if self.text == "AUTH" { rest.len() } else { until_space(rest) };
        self.quoted(rest).or(Some(self.range(rest, length)))
    }
}

fn is_in_word(ch: char) -> bool {
    ch.is_alphanumeric() || matches!(ch, '_' | '-' | '.')
}

/// Returns the position of the first `quote` that is neither escaped with a backslash nor doubled.
fn closing(text: &str, quote: char) -> Option<usize> {
    let mut chars = text.char_indices().peekable();
    while let Some((at, ch)) = chars.next() {
        if ch == '\\' {
            chars.next();
        } else if ch == quote && chars.next_if(|(_, next)| *next == quote).is_none() {
            return Some(at);
        }
    }
    None
}

/// Whether a value is the secret itself, rather than a switch or a reference to a variable.
fn is_literal(value: &str) -> bool {
    let variable = value.strip_prefix("${").and_then(|rest| rest.strip_suffix('}'));
    let is_reference = variable.is_some_and(|name| name.chars().all(is_in_word))
        || (value.starts_with("{{") && value.ends_with("}}") && !value.contains(QUOTES));
    let switches = ["", "true", "false", "yes", "no", "on", "off", "null", "~"];
    !is_reference && !switches.iter().any(|switch| value.eq_ignore_ascii_case(switch))
}
