"""The MkDocs plugin."""

from mkdocs.config import config_options
from mkdocs.config.base import Config
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.plugins import BasePlugin
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

from .block import Block, parse_options
from .embed_only import PAGE, read_files
from .fences import Fence, FenceExtension

# The lab's folder in a site. It isn't `ha-lab`, because the site may have a page of that name.
FOLDER = "ha-lab-app"


class Options(Config):  # type: ignore[no-untyped-call]
    embed_only: config_options.Type[bool | str] = config_options.Type((bool, str), default=False)


class HaLabPlugin(BasePlugin[Options]):  # type: ignore[no-untyped-call]
    """Turns `ha-lab` blocks into labs, and adds the lab's files and its script to the site."""

    # The page that is being rendered.
    file: File | None = None

    def on_config(self, config: MkDocsConfig) -> None:
        config.extra_javascript.append(f"{FOLDER}/ha-lab.js")
        # MkDocs passes this list to Python-Markdown, which accepts instances as well as names.
        config.markdown_extensions.append(FenceExtension(self.render))  # type: ignore[arg-type]

    def on_files(self, files: Files, /, *, config: MkDocsConfig) -> None:
        if self.config.embed_only is False:
            for path in PAGE.iterdir():
                files.append(File.generated(config, f"{FOLDER}/{path.name}", abs_src_path=str(path)))
            return
        try:
            contents = read_files(self.config.embed_only)
        except ValueError as error:
            raise PluginError(f"embed_only: {error}") from error
        for name, content in contents.items():
            files.append(File.generated(config, f"{FOLDER}/{name}", content=content))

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
