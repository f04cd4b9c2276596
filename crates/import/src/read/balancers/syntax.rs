//! Splits a file into statements and blocks. Template tags and conditions are resolved on the way.

use std::collections::BTreeSet;
use std::mem::take;

use super::BalancerNote;
use crate::limits::MAX_DEPTH;
use crate::report::{Note, Place};
use crate::source::Source;
use crate::{ImportError, Problem, template};

/// The length at which the search for the end of a template tag gives up, so that reading takes linear time.
const MAX_TAG_BYTES: usize = 300;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Dialect {
    /// One statement per line, and no blocks.
    Haproxy,
    /// One statement per line, blocks in braces, and `!` comments.
    Keepalived,
    /// Statements that end with a semicolon, and blocks in braces.
    Nginx,
}

/// A directive with its arguments and its block.
#[derive(Clone)]
pub(super) struct Statement<'a> {
    pub source: &'a Source,
    pub line: usize,
    pub words: Vec<String>,
    /// Whether it is inside a template's loop.
    pub is_repeated: bool,
    pub block: Vec<Self>,
}

impl Statement<'_> {
    /// Returns a word, or an empty string if there are fewer.
    pub fn word(&self, index: usize) -> &str {
        self.words.get(index).map_or("", String::as_str)
    }

    pub fn name(&self) -> &str {
        self.word(0)
    }

    /// Returns the words from this index on.
    pub fn rest(&self, index: usize) -> &[String] {
        self.words.get(index..).unwrap_or_default()
    }

    pub fn place(&self) -> Place {
        self.source.place(self.line)
    }

    /// Returns the last statement with this name in the block.
    pub fn child(&self, name: &str) -> Option<&Self> {
        self.block.iter().rfind(|child| child.name() == name)
    }
}

/// Returns which of these keywords start a statement, without parsing the file. A scenario or a lesson has none.
pub(super) fn keywords(source: &Source, known: &[&'static str]) -> BTreeSet<&'static str> {
    let is_json = source.text.trim_start().strip_prefix('{').is_some_and(|rest| rest.trim_start().starts_with('"'));
    if is_json || source.lines().any(|(_, line)| line.starts_with("version:")) {
        return BTreeSet::new();
    }
    let code = source.lines().filter_map(|(_, line)| line.split(['#', '!']).next());
    let first_words = code.flat_map(|line| line.split(['{', ';'])).filter_map(|part| part.split_whitespace().next());
    first_words.filter_map(|word| known.iter().find(|known| **known == word).copied()).collect()
}

/// Returns the top-level statements of a file.
pub(super) fn parse<'a>(
    source: &'a Source,
    dialect: Dialect,
    notes: &mut Vec<Note>,
) -> Result<Vec<Statement<'a>>, ImportError> {
    let empty = Statement { source, line: 1, words: Vec::new(), is_repeated: false, block: Vec::new() };
    let mut parser = Parser {
        dialect,
        rest: &source.text,
        line: 1,
        is_line_start: true,
        last_comment_end: source.text.rfind("#}"),
        current: empty,
        done: Vec::new(),
        open: Vec::new(),
        sections: Vec::new(),
        first_condition: None,
    };
    parser.run()?;
    notes.extend(parser.first_condition.map(|line| Note::Balancer(BalancerNote::Condition(source.place(line)))));
    Ok(parser.done)
}

/// A loop or a condition of a template, or HAProxy's `.if`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    Loop,
    /// The branch that is read.
    Taken,
    BeforeTaken,
    AfterTaken,
}

struct Parser<'a> {
    dialect: Dialect,
    rest: &'a str,
    line: usize,
    is_line_start: bool,
    /// The position of the last `#}`. After it, `{#` can't start a Jinja comment.
    last_comment_end: Option<usize>,
    current: Statement<'a>,
    /// The statements of the innermost open block.
    done: Vec<Statement<'a>>,
    /// The head of each open block, with the statements before it.
    open: Vec<(Statement<'a>, Vec<Statement<'a>>)>,
    sections: Vec<Section>,
    first_condition: Option<usize>,
}

impl<'a> Parser<'a> {
    fn run(&mut self) -> Result<(), ImportError> {
        let (is_nginx, has_blocks) = (self.dialect == Dialect::Nginx, self.dialect != Dialect::Haproxy);
        while let Some(ch) = self.rest.chars().next() {
            if ch.is_whitespace() {
                // In nginx, a variable on a line of its own stands for whole directives.
                if ch == '\n'
                    && (!is_nginx || self.current.words.len() == 1 && self.current.name().starts_with(['{', '<']))
                {
                    self.end_statement();
                }
                self.is_line_start |= ch == '\n';
                self.advance(ch.len_utf8());
                continue;
            }
            if let Some(len) = self.comment_len() {
                self.advance(len);
            } else if let Some(len) = self.tag_len() {
                self.control(len)?;
            } else if self.sections.iter().any(|section| matches!(section, Section::BeforeTaken | Section::AfterTaken))
            {
                self.advance(ch.len_utf8());
            } else if ch == ';' && is_nginx {
                self.advance(1);
                self.end_statement();
            } else if ch == '{' && has_blocks && template::expression_len(self.rest).is_none() {
                self.open_block()?;
            } else if ch == '}' && has_blocks {
                self.close_block()?;
            } else {
                self.word()?;
            }
            self.is_line_start = false;
        }
        if let Some((head, _)) = self.open.last() {
            return Err(Problem::UnclosedBlock.at(head.place()));
        }
        self.end_block()
    }

    fn advance(&mut self, len: usize) -> &'a str {
        let (passed, rest) = self.rest.split_at(len);
        self.line += passed.matches('\n').count();
        self.rest = rest;
        passed
    }

    fn error(&self, problem: Problem) -> ImportError {
        problem.at(self.current.source.place(self.line))
    }

    fn line_len(&self) -> usize {
        self.rest.find('\n').unwrap_or(self.rest.len())
    }

    fn comment_len(&self) -> Option<usize> {
        let position = self.current.source.text.len() - self.rest.len();
        if self.is_line_start && self.rest.starts_with("{#") && self.last_comment_end.is_some_and(|end| end > position)
        {
            return self.rest.find("#}").map(|at| at + 2);
        }
        // The output of `nginx -T` starts with messages.
        let is_comment = self.rest.starts_with('#')
            || self.dialect == Dialect::Keepalived && self.rest.starts_with('!')
            || self.is_line_start && self.rest.starts_with("nginx: ");
        is_comment.then(|| self.line_len())
    }

    /// Returns the length of the tag that starts here, if it controls a template.
    fn tag_len(&self) -> Option<usize> {
        if self.dialect == Dialect::Haproxy && self.is_line_start && self.rest.starts_with('.') {
            return Some(self.line_len());
        }
        let len = if self.rest.starts_with("{%") {
            self.rest.as_bytes().windows(2).take(MAX_TAG_BYTES).position(|pair| pair == b"%}")? + 2
        } else {
            template::expression_len(self.rest)?
        };
        template::is_control_line(&self.rest[..len]).then_some(len)
    }

    fn control(&mut self, len: usize) -> Result<(), ImportError> {
        let tag = self.advance(len);
        let mut words = tag.split(|ch: char| !ch.is_alphanumeric()).filter(|word| !word.is_empty());
        let (keyword, condition) = (words.next().unwrap_or("end"), (words.next(), words.next()));
        let branch = if condition == (Some("0"), None) { Section::BeforeTaken } else { Section::Taken };
        match keyword {
            "end" | "endif" | "endfor" => drop(self.sections.pop()),
            "else" | "elif" | "elsif" => {
                if let Some(last) = self.sections.last_mut() {
                    *last = if *last == Section::BeforeTaken { branch } else { Section::AfterTaken };
                }
            }
            "if" | "unless" | "with" | "define" => self.sections.push(branch),
            _ if template::is_loop_start(tag) => self.sections.push(Section::Loop),
            _ => {}
        }
        if matches!(keyword, "if" | "unless" | "elif" | "elsif") && !matches!(condition, (Some("0" | "1"), None)) {
            self.first_condition.get_or_insert(self.line);
        }
        if self.sections.len() > MAX_DEPTH { Err(self.error(Problem::TooDeep)) } else { Ok(()) }
    }

    fn word(&mut self) -> Result<(), ImportError> {
        let line = self.line;
        let (mut word, mut quote) = (String::new(), None);
        while let Some(ch) = self.rest.chars().next() {
            if quote.is_none() && !word.is_empty() && self.tag_len().is_some() {
                break;
            }
            // Inside quotation marks, an expression could swallow the closing one.
            if let Some(len) = template::expression_len(self.rest).filter(|_| quote.is_none()) {
                word.push_str(self.advance(len));
                continue;
            }
            let ends_word = match self.dialect {
                Dialect::Haproxy => ch == '#',
                Dialect::Keepalived => "#!{}".contains(ch),
                Dialect::Nginx => ";{".contains(ch),
            };
            let ends_line = ch == '\n' && self.dialect != Dialect::Nginx;
            if ends_line || quote.is_none() && (ch.is_whitespace() || ends_word) {
                break;
            }
            self.advance(ch.len_utf8());
            if ch == '\\' {
                let escaped = self.rest.chars().next().filter(|next| *next != '\n');
                word.push_str(self.advance(escaped.map_or(0, char::len_utf8)));
            } else if quote == Some(ch) {
                quote = None;
            } else if quote.is_none() && "\"'".contains(ch) && (word.is_empty() || self.dialect != Dialect::Nginx) {
                quote = Some(ch);
            } else {
                word.push(ch);
            }
        }
        if quote.is_some() && self.dialect != Dialect::Keepalived {
            return Err(Problem::UnclosedQuote.at(self.current.source.place(line)));
        }
        if self.current.words.is_empty() {
            self.current.line = line;
            self.current.is_repeated = self.sections.contains(&Section::Loop);
        } else if self.is_line_start
            && super::nginx::is_directive(&word)
            && super::nginx::is_directive(self.current.name())
        {
            return Err(Problem::MissingSemicolon.at(self.current.place()));
        }
        self.current.words.push(word);
        Ok(())
    }

    fn take_statement(&mut self) -> Statement<'a> {
        Statement { words: take(&mut self.current.words), block: Vec::new(), ..self.current }
    }

    fn end_statement(&mut self) {
        if !self.current.words.is_empty() {
            let statement = self.take_statement();
            self.done.push(statement);
        }
    }

    fn end_block(&mut self) -> Result<(), ImportError> {
        if self.dialect == Dialect::Nginx
            && !self.current.words.is_empty()
            && !template::has_variable(self.current.name())
        {
            return Err(Problem::MissingSemicolon.at(self.current.place()));
        }
        self.end_statement();
        Ok(())
    }

    fn open_block(&mut self) -> Result<(), ImportError> {
        if self.open.len() >= MAX_DEPTH {
            return Err(self.error(Problem::TooDeep));
        }
        self.advance(1);
        if self.current.name().ends_with("_by_lua_block") {
            let len = lua_len(self.rest).ok_or_else(|| Problem::UnclosedBlock.at(self.current.place()))?;
            self.advance(len);
            self.end_statement();
            return Ok(());
        }
        // A brace on a line of its own belongs to the line before, unless that has a block.
        let has_head = !self.current.words.is_empty();
        let previous = self.done.pop_if(|previous| !has_head && previous.block.is_empty());
        let head = previous.unwrap_or_else(|| self.take_statement());
        self.open.push((head, take(&mut self.done)));
        Ok(())
    }

    fn close_block(&mut self) -> Result<(), ImportError> {
        self.end_block()?;
        let (mut head, before) = self.open.pop().ok_or_else(|| self.error(Problem::UnopenedBlock))?;
        head.block = std::mem::replace(&mut self.done, before);
        self.done.push(head);
        self.advance(1);
        Ok(())
    }
}

/// Returns the length of Lua code, including the brace that closes its block.
fn lua_len(text: &str) -> Option<usize> {
    let (bytes, mut at, mut depth) = (text.as_bytes(), 0, 1_usize);
    while depth > 0 {
        match &bytes[at..] {
            [] => return None,
            [b'-', b'-', b'[', b'[', ..] | [b'[', b'[', ..] => at += text[at..].find("]]")?,
            [b'-', b'-', ..] => at += text[at..].find('\n')?,
            [quote @ (b'"' | b'\''), ..] => {
                at += 1;
                while bytes.get(at)? != quote {
                    at += if bytes[at] == b'\\' { 2 } else { 1 };
                }
            }
            [b'{', ..] => depth += 1,
            [b'}', ..] => depth -= 1,
            _ => {}
        }
        at += 1;
    }
    Some(at)
}
