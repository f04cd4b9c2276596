"""Finds `ha-lab` blocks for Python-Markdown, whose own fences can't be indented or have options."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from xml.etree.ElementTree import Element

from markdown import Extension, Markdown
from markdown.preprocessors import Preprocessor
from markdown.treeprocessors import Treeprocessor
from markdown.util import AtomicString, code_escape

from .block import LANGUAGE

OPENING = re.compile(r"(?P<prefix>[ >]*(?:(?:[-*+]|\d+\.) +)?)(?P<fence>`{3,}(?!.*`)|~{3,}) *(?P<info>.*)")


@dataclass
class Fence:
    """An `ha-lab` block in a list of lines."""

    start: int
    # The indentation, quote marks and list marker before the opening fence.
    prefix: str
    options: str
    # The block's lines, including both fences, without the prefix.
    lines: list[str]


def find_fences(lines: list[str]) -> Iterator[Fence]:
    """Yields the `ha-lab` blocks that are not inside another fenced block or an HTML comment."""
    end = -1
    for start, line in enumerate(lines):
        if start <= end:
            continue
        if line.lstrip().startswith("<!--"):
            end = find_line(lines, start, ".*-->.*") or start
        elif opening := OPENING.fullmatch(line):
            prefix, fence = opening["prefix"], opening["fence"]
            end = find_line(lines, start + 1, f"[ >]{{0,{len(prefix) + 3}}}{fence}+ *") or start
            language, _, options = opening["info"].partition(" ")
            if language == LANGUAGE and end > start:
                rest = [re.sub(f"^[ >]{{0,{len(prefix)}}}", "", text) for text in lines[start + 1 : end + 1]]
                yield Fence(start, prefix, options, [line[len(prefix) :], *rest])


def find_line(lines: list[str], start: int, pattern: str) -> int | None:
    return next((index for index in range(start, len(lines)) if re.fullmatch(pattern, lines[index])), None)


class FenceExtension(Extension):
    """Replaces each `ha-lab` block with the HTML that `render` returns."""

    def __init__(self, render: Callable[[Fence], str]) -> None:
        super().__init__()
        self.render = render

    def extendMarkdown(self, md: Markdown) -> None:
        stash = StashFences(md)
        # After snippets are included (32) and whitespace is normalized (30), and before other fences (25).
        md.preprocessors.register(stash, LANGUAGE, 27)
        # Before indented code is highlighted (30).
        md.treeprocessors.register(RenderFences(md, stash.fences, self.render), LANGUAGE, 35)


class StashFences(Preprocessor):
    """Replaces each block with a placeholder for raw HTML."""

    def __init__(self, md: Markdown) -> None:
        super().__init__(md)
        # By their index in the HTML stash.
        self.fences: dict[int, Fence] = {}

    def run(self, lines: list[str]) -> list[str]:
        self.fences.clear()
        result = list(lines)
        for fence in reversed(list(find_fences(lines))):
            self.fences[self.md.htmlStash.html_counter] = fence
            result[fence.start : fence.start + len(fence.lines)] = [fence.prefix + self.md.htmlStash.store("")]
        return result


class RenderFences(Treeprocessor):
    """Fills in the placeholders. Only the parsed tree shows whether a block was part of an indented code example."""

    def __init__(self, md: Markdown, fences: dict[int, Fence], render: Callable[[Fence], str]) -> None:
        super().__init__(md)
        self.fences = fences
        self.render = render

    def run(self, root: Element) -> None:
        for index, fence in reversed(self.fences.items()):
            placeholder = self.md.htmlStash.get_placeholder(index)
            code = next((code for code in root.iter("code") if placeholder in (code.text or "")), None)
            if code is None:
                self.md.htmlStash.rawHtmlBlocks[index] = self.render(fence)
            else:
                before, _, after = (code.text or "").partition(placeholder)
                indented_line_break = "\n" + before.rpartition("\n")[2]
                code.text = AtomicString(before + code_escape(indented_line_break.join(fence.lines)) + after)
