"""Output of the command that a notebook can display."""

import html
from collections.abc import Callable, Sequence
from pathlib import Path

from ._files import FilePath, check_output, write


class Picture:
    """A chart or a diagram."""

    def __init__(self, draw: Callable[[str], bytes], inputs: Sequence[Path] = ()) -> None:
        """`draw` returns the content for a file name, whose suffix selects the format. `save` spares `inputs`."""
        self._inputs = inputs
        self._draw = draw
        self._svg = draw("picture.svg").decode()

    @property
    def svg(self) -> str:
        return self._svg

    def save(self, path: FilePath, *, force: bool = False) -> None:
        """Writes .svg, .png or .pptx, or for a diagram also .mmd or .txt. `force` is the command's `--force`."""
        check_output(path, self._inputs)
        write(path, self._draw("picture" + Path(path).suffix), force)

    def _repr_svg_(self) -> str:
        return self._svg


class Page(str):
    """The HTML report."""

    def _repr_html_(self) -> str:
        # The frame keeps the page's styles from the notebook. Without a base, its links would open the notebook.
        source = html.escape('<base href="about:srcdoc">' + self)
        return f'<iframe title="hadr report" width="100%" height="800" style="border: 0" srcdoc="{source}"></iframe>'

    def __repr__(self) -> str:
        # A notebook stores this beside the frame.
        return f"<hadr.Page of {len(self):,} characters>"


class Document(str):
    """A text in Markdown."""

    def _repr_markdown_(self) -> str:
        return str(self)
