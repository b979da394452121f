# The documentation as a site: tools/docs builds it.  The pages are Markdown and read well
# without it.
import base64
import gc
import os
import re
import zlib
from pathlib import Path

from docutils import nodes
from pygments.lexer import RegexLexer, words
from pygments.token import Comment, Keyword, Number, String, Text

gc.set_threshold(100_000)  # all that Sphinx makes it keeps: to look for waste takes a tenth of the time
HERE = os.path.dirname(os.path.abspath(__file__))
TREE = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))

project = "Wavetank"
extensions = ["myst_parser"]
root_doc = "index"
exclude_patterns = ["examples", "README.md"]
myst_heading_anchors = 3
smartquotes = False
highlight_language = "scenario"
html_theme = "furo"
html_css_files = ["site.css"]
html_static_path = ["site.css"]
html_title = "Wavetank"
html_copy_source = False
html_show_sourcelink = False
html_show_copyright = False
html_use_index = False
suppress_warnings = ["myst.header", "misc.highlighting_failure"]  # "…" is no C


def commands():
    """The commands of the language: the page of the reference is made from their table."""
    with open(os.path.join(HERE, "reference", "language.md"), encoding="utf-8") as page:
        return re.findall(r"^### `(\w+)`", page.read(), re.M)


class ScenarioLexer(RegexLexer):
    """Colours of the scenario language: the command of each line, text, comments, numbers."""

    name = "scenario"
    aliases = ["scenario"]
    tokens = {
        "root": [
            (r"#.*$", Comment.Single),
            (r'"""', String, "long"),
            (r'"(\\.|[^"\\\n])*"', String),
            (words(commands(), prefix=r"^[ \t]*", suffix=r"\b"), Keyword),
            (r"\b\d[\w.%/@]*", Number.Integer),
            (r"\w+", Text),
            (r".|\n", Text),
        ],
        "long": [(r'"""', String, "#pop"), (r"[^\"]+|\"", String)],
    }


def include_readme(app, docname, source):
    """The first page is the README. Its table of pages is the way onward on a phone, which
    hides the sidebar."""
    if docname == "index":
        path = os.path.join(TREE, "README.md")
        app.env.note_dependency(path)
        app.env.note_dependency(os.path.join(TREE, "docs/README.md"))
        with open(path, encoding="utf-8") as readme:
            start = readme.read().replace("[Apache License 2.0](LICENSE)", "Apache License 2.0")
        start = start.replace("[the whole manual](docs/README.md)", "the whole manual")
        source[0] = start.replace("](docs/", "](") + "\n" + contents() + source[0]


def lead_to_pages(app, docname, source):
    """Links to files of the tree lead to the pages that the site has of them; folders and
    their READMEs have none."""
    up = "../" * docname.count("/")

    def page(link):
        path = os.path.normpath(os.path.join(os.path.dirname(docname), link[2]))
        if not path.startswith("../"):
            return link[0]
        path = path[3:]
        if os.path.isdir(os.path.join(TREE, path)) or path.endswith("/README.md"):
            return link[1]
        if re.match(r"scenarios/.*\.scenario$", path):
            name = path[:-len(".scenario")]
            combinations = [doc for doc in app.env.found_docs if doc.startswith(name + "@")]
            return f"[{link[1]}]({up}{min(combinations, default=name)}.rst)"
        return f"[{link[1]}]({up}code/{path}.rst)"

    source[0] = re.sub(r"\[([^][]+)\]\(((?:\.\./)+[\w./]+)\)", page, source[0])


def contents():
    """The sidebar has the parts of README.md."""
    rows = re.findall(r"(?m)^## (.+)\n([^#]+)", Path(TREE, "docs/README.md").read_text("utf-8"))
    return "".join(f"```{{toctree}}\n:hidden:\n:caption: {part}\n\n"
                   + "\n".join(re.findall(r"\(([\w/]+)\.md\)", links)) + "\n```\n\n"
                   for part, links in rows)


def lead_to_playground(app, docname, source):
    """tools/docs puts the page to play with beside these; on a code host there is none."""
    if docname in ("index", "teaching/playground"):
        target = "../" * docname.count("/") + "playground.html"
        link = f'<p><a class="play" href="{target}">Play with scenarios in the browser</a></p>'
        title, rest = source[0].split("\n", 1)
        source[0] = f"{title}\n\n{link}\n\n{rest.lstrip()}"


def open_exercises(app, docname, source):
    """A scenario that stands beside its page is one to be changed: it opens in the playground."""
    def link(m):
        with open(os.path.join(HERE, os.path.dirname(docname), m[2]), "rb") as scenario:
            packed = zlib.compress(scenario.read(), wbits=-15)
        text = base64.urlsafe_b64encode(packed).decode().rstrip("=")
        return f'<a href="{"../" * docname.count("/")}playground.html#s={text}">{m[1]}</a>'

    source[0] = re.sub(r"\[([^][]+)\]\((\w+\.scenario)\)", link, source[0])


def shape(app, doctree):
    """Scenarios have their colours where they are only indented, and a picture leads to itself."""
    for block in doctree.findall(nodes.literal_block):
        if block.get("language") == "none" and re.match(r"scenario \"|cluster \d", block.astext()):
            block["language"] = "scenario"
    for image in doctree.findall(nodes.image):
        image.setdefault("width", "100%")


NAVIGATION = {}


def share_navigation(app, pagename, template, context, doctree):
    """Pages that the sidebar does not list share one sidebar per folder. Resolving it for each
    scenario would take a quarter of the build."""
    resolve, folder = context["toctree"], os.path.dirname(pagename)

    def shared(**options):
        if folder not in NAVIGATION:
            NAVIGATION[folder] = resolve(**options)
        return NAVIGATION[folder]

    if not any(pagename in listed for listed in app.env.toctree_includes.values()):
        context["toctree"] = shared


def repair_debian_furo(app, error):
    """Debian 12 ships Furo with an unbundled script, an import that needs Debian's web server, and
    no automatic dark mode. Other builds of the theme stay as they are."""
    if error or app.builder.name != "html":
        return
    script, style = (Path(app.outdir, "_static", name) for name in ("scripts/furo.js", "styles/furo.css"))
    script.write_text(re.sub(r'^import Gumshoe from "(.*)";', lambda m: (script.parent / m[1]).read_text("utf-8"),
                             script.read_text("utf-8")), "utf-8")
    css = re.sub(r"@import url\(/javascript/.*?\);", "body { margin: 0; }", style.read_text("utf-8"))
    dark = re.search(r'body\[data-theme="dark"\] (\{.*?\})', css, re.S)
    if dark and "prefers-color-scheme" not in css:
        css += f'@media screen and (prefers-color-scheme: dark) {{ body:not([data-theme="light"]) {dark[1]} }}'
    style.write_text(css, "utf-8")


def setup(app):
    app.add_lexer("scenario", ScenarioLexer)
    app.connect("source-read", include_readme)
    app.connect("source-read", lead_to_pages)
    app.connect("source-read", lead_to_playground)
    app.connect("source-read", open_exercises)
    app.connect("doctree-read", shape)
    app.connect("html-page-context", share_navigation, priority=400)  # before Furo
    app.connect("build-finished", repair_debian_furo)
