"""Hooks for MkDocs that add the navigation, the man pages and the linked files outside docs/.

The pages are written to be read in a checkout, so their links lead to SECURITY.md, examples and manifests.
On the site, those files are under repository/. The text `man muster-COMMAND` becomes a link to that man page.
mandoc renders the man pages: its HTML fits into the theme, and it takes 1.4 MB in Debian, where pandoc takes 170 MB.
"""
import os
import re
import subprocess
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
LINK = re.compile(r"(?<=\]\()[^():#\s]+(?=[#)])")
MAN_COMMAND = re.compile(r"(?<!\[)`man (muster[\w-]*)`")
sources: dict[str, Path] = {}  # The key is the path of a page within the site.


def target_of(page: Path, link: str) -> Path:
    path = (page.parent / link).resolve()
    return path / "README.md" if path.is_dir() else path


def site_path(path: Path) -> str:
    if path == ROOT / "README.md":
        return "index.md"
    if path.suffix == ".1":
        return f"man/{path.stem}.md"
    if path.is_relative_to(DOCS):
        return str(path.relative_to(DOCS))
    return f"repository/{path.relative_to(ROOT)}" + ("" if path.suffix == ".md" else ".md")


def as_page(path: Path) -> str:
    if path.suffix == ".md":
        return path.read_text()
    return f"# {path.relative_to(ROOT)}\n\n````{path.suffix[1:]}\n{path.read_text()}````\n"


def man_page(path: Path) -> str:
    """mandoc's HTML under headings in Markdown, from which MkDocs makes the contents and the search index."""
    def heading(match: re.Match[str]) -> str:
        title = " ".join(match["title"].split())
        return f"\n\n{'#' * (int(match['level']) + 1)} {title}\n\n"

    html = subprocess.check_output(["mandoc", "-T", "html", "-O", "fragment", path], text=True)
    body = html[html.index("<section"):html.rindex("</section>")]
    body = re.sub(r"</?section[^>]*>", "", body)
    body = re.sub(r'<a class="permalink"[^>]*>(.*?)</a>', r"\1", body, flags=re.S)
    body = re.sub(r"<h(?P<level>\d)[^>]*>(?P<title>[^<]*)</h\d>", heading, body)
    body = re.sub(r"<b>(muster[\w-]*)</b>\(1\)", r'<a href="\1.html">\1(1)</a>', body)
    body = body.replace("<pre>", "<pre><code>").replace("</pre>", "</code></pre>")  # The theme lets code scroll.
    return f"# {path.stem}(1)\n{body}"


def on_config(config: Any) -> None:
    contents = DOCS / "getting-started.md"
    rows = re.findall(r"^\| (.+?) \| (\[.*)", contents.read_text().partition("## The manual")[2], re.M)
    config.nav = [{part: [site_path(target_of(contents, link)) for link in LINK.findall(pages)]}
                  for part, pages in rows]
    config.nav.append({"Man pages": [site_path(path) for path in sorted(DOCS.glob("man/*.1"), key=lambda p: p.stem)]})


def on_files(files: Any, config: Any) -> None:
    sources.clear()
    sources.update({file.src_uri: DOCS / file.src_uri for file in files.documentation_pages()})
    generated = files.documentation_pages()[0].generated
    unread = list(sources.values())
    while unread:
        page = unread.pop()
        for path in (target_of(page, link) for link in LINK.findall(as_page(page))):
            if path.is_file() and not path.is_relative_to(DOCS) and site_path(path) not in sources:
                sources[site_path(path)] = path
                files.append(generated(config, site_path(path), content=as_page(path)))
                unread.append(path)
    for path in sorted(DOCS.glob("man/*.1")):
        sources[site_path(path)] = path
        files.append(generated(config, site_path(path), content=man_page(path)))


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    def relink(match: re.Match[str]) -> str:
        path = target_of(sources[page.file.src_uri], match[0])
        return os.path.relpath(site_path(path), Path(page.file.src_uri).parent) if path.is_file() else match[0]

    man = os.path.relpath("man", Path(page.file.src_uri).parent)
    return MAN_COMMAND.sub(rf"[\g<0>]({man}/\1.md)", LINK.sub(relink, markdown))
