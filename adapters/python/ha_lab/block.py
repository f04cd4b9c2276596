"""An `ha-lab` block: its options, the check of its scenario, and its HTML."""

import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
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
        command = [halab, "show", "-", "--origin", origin, *flags]
        result = subprocess.run(command, input=self.yaml, capture_output=True, encoding="utf-8", check=False)
        if result.returncode == 0:
            sys.stderr.write(result.stderr)
            return None
        message = result.stderr.strip()
        return message if self.file in message else f"{origin}: halab could not check this block: {message}"

    def html(self) -> str:
        """Returns the block as one line of HTML.

        The element has no slot named `source`, so the YAML is visible only where the script doesn't run.
        """
        attributes = {**self.options, "yaml": self.yaml}
        text = "".join(f' {name}="{escape(value)}"' for name, value in attributes.items())
        return f'<div class="ha-lab"><ha-lab{text}><pre slot="source">{escape(self.yaml)}</pre></ha-lab></div>'


def escape(text: str) -> str:
    """Escapes text for HTML. Braces are included, in case the page goes through a template engine."""
    return re.sub(r"""[&<>"'{\n]""", lambda match: f"&#{ord(match[0])};", text)
