"""The MkDocs plugin."""

from mkdocs.config.base import LegacyConfig
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.plugins import BasePlugin
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

from .block import STATIC, Block, parse_options
from .fences import Fence, FenceExtension

# The lab's folder in a site. It isn't `ha-lab`, because the site may have a page of that name.
FOLDER = "ha-lab-app"


class HaLabPlugin(BasePlugin[LegacyConfig]):  # type: ignore[no-untyped-call]
    """Turns `ha-lab` blocks into labs, and adds the lab's files and its script to the site."""

    # The page that is being rendered.
    file: File | None = None

    def on_config(self, config: MkDocsConfig) -> None:
        config.extra_javascript.append(f"{FOLDER}/ha-lab.js")
        # MkDocs passes this list to Python-Markdown, which accepts instances as well as names.
        config.markdown_extensions.append(FenceExtension(self.render))  # type: ignore[arg-type]

    def on_files(self, files: Files, /, *, config: MkDocsConfig) -> None:
        for path in (STATIC / "ha-lab").iterdir():
            files.append(File.generated(config, f"{FOLDER}/{path.name}", abs_src_path=str(path)))

    def on_page_markdown(self, markdown: str, /, *, page: Page, config: MkDocsConfig, files: Files) -> None:
        self.file = page.file

    def render(self, fence: Fence) -> str:
        name = (self.file.abs_src_path or self.file.src_uri) if self.file else "Markdown"
        line = locate(fence, self.file.content_string if self.file else "")
        yaml = "".join(f"{text}\n" for text in fence.lines[1:-1])
        block = Block(parse_options(fence.options), yaml, name, line, line + 1)
        if mistake := block.mistake():
            raise PluginError(mistake)
        return block.html()


def locate(fence: Fence, source: str) -> int:
    """Returns the line of a block in a page's source. The parser's line is wrong after front matter or a snippet."""
    lines = source.split("\n")
    matches = [
        start
        for start in range(len(lines) - len(fence.lines) + 1)
        if all(lines[start + n].rstrip().endswith(text.strip()) for n, text in enumerate(fence.lines))
    ]
    return 1 + next((start for start in matches if start >= fence.start), matches[-1] if matches else fence.start)
