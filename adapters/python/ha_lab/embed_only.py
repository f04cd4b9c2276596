"""The option `embed_only`, which adds only the files that embedded labs need to a site."""

import re

from .block import STATIC

# The built page.
PAGE = STATIC / "ha-lab"

ADDRESS = re.compile(r'https?://[^\s"<>&?#]+')


def read_files(embed_only: object) -> dict[str, bytes]:
    """Returns the files by name. Raises `ValueError` unless the option is `True` or the URL of a full lab."""
    address = "" if embed_only is True else str(embed_only)
    if embed_only is not True and not ADDRESS.fullmatch(address):
        raise ValueError(f'"{address}" is neither true nor the URL of a full lab, such as https://example.org/ha-lab/.')
    names = (PAGE / "embed-only.txt").read_text(encoding="utf-8").split()
    files = {name: (PAGE / name).read_bytes() for name in names}
    files["index.html"] = files["index.html"].replace(b"<html", f'<html data-embed-only="{address}"'.encode(), 1)
    return files
