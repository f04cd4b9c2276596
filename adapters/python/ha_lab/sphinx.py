"""The Sphinx extension."""

from collections.abc import Iterable
from importlib.metadata import version
from typing import ClassVar

from docutils import nodes
from docutils.parsers.rst import directives
from docutils.parsers.rst.states import RSTState
from sphinx.application import Sphinx
from sphinx.config import Config
from sphinx.environment import BuildEnvironment
from sphinx.errors import ConfigError
from sphinx.util import logging
from sphinx.util.docutils import SphinxDirective
from sphinx.util.typing import ExtensionMetadata, OptionSpec

from .block import LANGUAGE, OPTIONS, STATIC, Block, parse_options
from .embed_only import PAGE, read_files

logger = logging.getLogger(__name__)

NO_SCENARIO = "the block has no scenario. In reST, put a blank line before it. In MyST, don't start it with ---."


class LabDirective(SphinxDirective):
    """The `ha-lab` directive. Options follow its name, as in a fenced block, or are written as `:start: 10s`.

    It produces a block of YAML code, which `show_labs` replaces in web pages.
    """

    has_content = True
    optional_arguments = 1
    final_argument_whitespace = True
    option_spec: ClassVar[OptionSpec] = dict.fromkeys(OPTIONS, directives.unchanged)

    def run(self) -> list[nodes.Node]:
        options = parse_options(" ".join(self.arguments)) | self.options
        yaml = "".join(f"{line}\n" for line in self.content)
        file, line = self.get_source_info()
        block = Block(options, yaml, str(file), line or self.lineno, self.first_content_line())
        if mistake := block.mistake() if self.content else f"{block.file}:{block.line}: {NO_SCENARIO}":
            mistakes(self.env).setdefault(self.env.docname, []).append(mistake)
        code = nodes.literal_block(yaml, yaml.rstrip(), language="yaml", force=True, ha_lab=block.html())
        self.set_source_info(code)
        return [code]

    def first_content_line(self) -> int:
        if isinstance(self.state, RSTState) and self.content:
            return int(self.content.items[0][1]) + 1
        # MyST counts the offset from the line after the fence.
        return self.lineno + 1 + self.content_offset


def builds_web_pages(app: Sphinx) -> bool:
    """Whether the output is HTML for a browser, unlike an e-book or a help file."""
    return app.builder.format == "html" and not getattr(app.builder, "embedded", False)


def enable_myst_fence(app: Sphinx, config: Config) -> None:
    if "myst_fence_as_directive" in config:
        config.myst_fence_as_directive = {*config.myst_fence_as_directive, LANGUAGE}


def add_lab_files(app: Sphinx) -> None:
    if not builds_web_pages(app):
        return
    app.add_js_file("ha-lab/ha-lab.js")
    if app.config.ha_lab_embed_only is False:
        app.config.html_static_path = [*app.config.html_static_path, str(STATIC)]
        return
    try:
        contents = read_files(app.config.ha_lab_embed_only)
    except ValueError as error:
        raise ConfigError(f"ha_lab_embed_only: {error}") from error
    folder = app.outdir / "_static" / PAGE.name
    folder.mkdir(parents=True, exist_ok=True)
    # Sphinx keeps the output of earlier builds, which may have had the full lab.
    for path in PAGE.iterdir():
        (folder / path.name).unlink(missing_ok=True)
    for name, content in contents.items():
        (folder / name).write_bytes(content)


def show_labs(app: Sphinx, doctree: nodes.document, docname: str) -> None:
    if builds_web_pages(app):
        for code in list(doctree.findall(nodes.literal_block)):
            if "ha_lab" in code:
                # Raw nodes drop their ids, which a label before the directive needs.
                code.replace_self(nodes.compound("", nodes.raw("", code["ha_lab"], format="html")))


def mistakes(env: BuildEnvironment) -> dict[str, list[str]]:
    """Returns the mistakes by document. They are saved with the environment, so an incremental build fails as well."""
    found: dict[str, list[str]] = vars(env).setdefault("ha_lab_mistakes", {})
    return found


def forget_mistakes(app: Sphinx, env: BuildEnvironment, docname: str) -> None:
    mistakes(env).pop(docname, None)


def merge_mistakes(app: Sphinx, env: BuildEnvironment, docnames: Iterable[str], other: BuildEnvironment) -> None:
    mistakes(env).update({name: mistakes(other)[name] for name in docnames if name in mistakes(other)})


def report_mistakes(app: Sphinx, error: Exception | None) -> None:
    # Sphinx would present an exception as a crash, and stop at the first mistake.
    for _, messages in sorted(mistakes(app.env).items()):
        for message in messages:
            logger.error("%s", message)
            app.statuscode = 1


def setup(app: Sphinx) -> ExtensionMetadata:
    app.add_config_value("ha_lab_embed_only", False, "html", types=(bool, str))
    app.add_directive(LANGUAGE, LabDirective)
    app.connect("config-inited", enable_myst_fence)
    app.connect("builder-inited", add_lab_files)
    app.connect("env-purge-doc", forget_mistakes)
    app.connect("env-merge-info", merge_mistakes)
    app.connect("doctree-resolved", show_labs)
    app.connect("build-finished", report_mistakes)
    return {"version": version("ha-lab"), "env_version": 1, "parallel_read_safe": True, "parallel_write_safe": True}
