"""Opens a deck, a chart and a diagram with python-pptx, edits a slide, and renders all of them with LibreOffice.

python3 .ci/slides.py HADR

It needs the package python-pptx, and installs Debian's LibreOffice Impress and Poppler if they are missing.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from pptx import Presentation
from pptx.enum.shapes import MSO_SHAPE_TYPE
from pptx.opc.constants import RELATIONSHIP_TYPE
from pptx.shapes.autoshape import Shape
from pptx.slide import Slide

_SCENARIO = Path(__file__).resolve().parent.parent / "scenarios/lync-two-pools.yaml"
_LIST = "Application,RTO,Recovery time\nR&D <b>,4 h,1 h\nMail,2 h,3 h\n"
_TITLE = '<a:t> & "Q1" _x0041_'
# The theme's first accent, and a color that hadr does not use.
_BLUE = bytes.fromhex("0072B2")
_LIME = bytes.fromhex("7FD000")


def _run(*command: str | Path) -> bytes:
    return subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout


def _install() -> None:
    if not (shutil.which("soffice") and shutil.which("pdftoppm")):
        packages = ["libreoffice-impress", "poppler-utils", "fonts-liberation"]
        _run("apt-get", "update", "-q")
        _run("apt-get", "install", "-y", "-q", "--no-install-recommends", *packages)


def _write(hadr: Path) -> None:
    Path("list.csv").write_text(_LIST, encoding="utf-8")
    _run(hadr, "report", _SCENARIO, "-o", "deck.pptx", "-o", "result.json")
    _run(hadr, "report", "list.csv", "-o", "list.pptx")
    _run(hadr, "show", "result.json", "-o", "diagram.pptx")
    _run(hadr, "chart", "result.json", "causes", "--title", _TITLE, "-o", "chart.pptx")


def _text_shapes(slide: Slide) -> list[Shape]:
    return [shape for shape in slide.shapes if isinstance(shape, Shape) and shape.has_text_frame]


def _edit() -> None:
    """Replaces the words and a color of the theme, as a planner would, and saves the chart as another file."""
    presentation = Presentation("chart.pptx")
    title, *labels = _text_shapes(presentation.slides[0])
    assert title.text == _TITLE, title.text
    for number, shape in enumerate([title, *labels]):
        shape.text_frame.paragraphs[0].runs[0].text = f"Größe {number}"
    theme = presentation.part.part_related_by(RELATIONSHIP_TYPE.THEME)
    theme.blob = theme.blob.replace(_BLUE.hex().upper().encode(), _LIME.hex().encode())
    presentation.save("edited.pptx")


def _check_slides(file: Path) -> None:
    """Checks the structure of each slide, and that LibreOffice has rendered each of its words."""
    slides = list(Presentation(str(file)).slides)
    pages = _run("pdftotext", "-raw", file.with_suffix(".pdf"), "-").decode().split("\f")[:-1]
    assert len(pages) == len(slides) > 0, file
    for slide, page in zip(slides, pages, strict=True):
        assert slide.shapes.title is not None and slide.shapes.title.text, file
        assert any(slide.element.xpath(".//p:cNvPr/@descr")), f"{file} has no alternative text"
        kinds = {shape.shape_type for shape in slide.shapes}
        assert kinds <= {MSO_SHAPE_TYPE.PLACEHOLDER, MSO_SHAPE_TYPE.GROUP, MSO_SHAPE_TYPE.TEXT_BOX}, (file, kinds)
        rendered = re.sub(r"\s", "", page)
        for shape in _text_shapes(slide):
            for paragraph in shape.text.splitlines():
                assert re.sub(r"\s", "", paragraph) in rendered, f"{file} does not show `{paragraph}`"


def _has_area(pdf: str, color: bytes) -> bool:
    return color * 8 in _run("pdftoppm", "-r", "96", pdf)


def main() -> None:
    hadr = Path(sys.argv[1]).resolve()
    _install()
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        _write(hadr)
        _edit()
        files = sorted(Path().glob("*.pptx"))
        profile = f"-env:UserInstallation={Path('profile').resolve().as_uri()}"
        _run("soffice", profile, "--headless", "--convert-to", "pdf", *files)
        for file in files:
            _check_slides(file)
        assert _has_area("chart.pdf", _BLUE) and not _has_area("chart.pdf", _LIME)
        assert _has_area("edited.pdf", _LIME) and not _has_area("edited.pdf", _BLUE)

        edited = Path("edited.pptx").read_bytes()
        command = [str(hadr), "report", "list.csv", "-o", "edited.pptx"]
        refusal = subprocess.run(command, capture_output=True, encoding="utf-8", check=False)
        assert refusal.returncode == 1 and "--force" in refusal.stderr, refusal
        assert Path("edited.pptx").read_bytes() == edited
    print(f"{len(files)} presentations open and render")


if __name__ == "__main__":
    main()
