"""An `ha-lab` block: its options, the check of its scenario, and its HTML."""

import json
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

LANGUAGE = "ha-lab"

# Contains the built page, as `ha-lab/`.
STATIC = Path(__file__).with_name("static")

# The attributes of `<ha-lab>` that a block can set.
OPTIONS = Path(__file__).with_name("options.txt").read_text(encoding="utf-8").split()

# Matches `name`, `name=value`, `name="some value"` and `name='some value'`.
OPTION = re.compile(r"""(\S[^\s=]*)(?:=(?:"([^"]*)"|'([^']*)'|(\S*)))?""")


def parse_options(text: str) -> dict[str, str]:
    """Returns the options in the part of an info string that follows the language."""
    return {name: "".join(values) for name, *values in OPTION.findall(text)}


@dataclass
class Block:
    options: dict[str, str]
    yaml: str
    file: str
    # The lines of the opening fence or directive, and of the first line of YAML. Both count from 1.
    line: int
    yaml_line: int
    # The children of the poster's `<picture>`, as HTML. `mistake` sets it, because one run of `halab` does both.
    poster: str = field(default="", init=False)

    def mistake(self) -> str | None:
        """Returns the block's mistake, with file and line. Without `halab`, only the options' names are checked.

        Warnings go to standard error. In the generator's log, they would fail a strict build.
        """
        for name in self.options:
            if name not in OPTIONS:
                return f'{self.file}:{self.line}: unknown option "{name}". The options are: {", ".join(OPTIONS)}.'
        halab = shutil.which("halab")
        if halab is None:
            return None
        origin = f"{self.file}:{self.yaml_line}"
        flags = [f"--option={name}={value}" for name, value in self.options.items()]
        command = [halab, "show", "-", "--origin", origin, *flags, "--poster"]
        result = subprocess.run(command, input=self.yaml, capture_output=True, encoding="utf-8", check=False)
        if result.returncode == 0:
            self.poster = "".join(start_tag(tag, attributes) for tag, attributes in json.loads(result.stdout))
            sys.stderr.write(result.stderr)
            return None
        message = result.stderr.strip()
        return message if self.file in message else f"{origin}: halab could not check this block: {message}"

    def html(self) -> str:
        """Returns the block as one line of HTML.

        The element has no slot named `source`, so the YAML is visible only where the script doesn't run.
        """
        lab = start_tag("ha-lab", {**self.options, "yaml": self.yaml}.items())
        source = f'<pre slot="source">{escape(self.yaml)}</pre>'
        content = f'<picture slot="poster">{self.poster}</picture>' if self.poster else source
        return f'<div class="ha-lab">{lab}{content}</ha-lab></div>'


def start_tag(tag: str, attributes: Iterable[tuple[str, str]]) -> str:
    text = "".join(f' {name}="{escape(value)}"' for name, value in attributes)
    return f"<{tag}{text}>"


def escape(text: str) -> str:
    """Escapes text for HTML. Braces are included, in case the page goes through a template engine."""
    return re.sub(r"""[&<>"'{\n]""", lambda match: f"&#{ord(match[0])};", text)
