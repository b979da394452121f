"""A repository's own features: their Markdown, their mistakes, and the built-in ones."""

import re

import pytest
from sphinx_build import sphinx

BUILT_IN = "network_partition.leader_isolation"
MARKDOWN = """# A `cut` costs **more**

cite: Raft thesis 3.4

TCP retransmits **late**, *very* late, and un**believ**ably.
See [the *runbook*](https://example.org/a_(b)_) or <https://example.org/c>. Use `tcp_retries2`.

- the client waits
  1. first
  2. second
- no election is held

> quoted

## Details

```sh
.. image:: secret.svg
  :doc:`x <y>` *stars*
```

one\\
two

| a | b |
|---|---|

<script>alert(1)</script>

Inline <b>html</b>, [bad](javascript:alert(2)), javascript:alert(3) and `.. image:: x`.

.. raw:: html

   <i>raw</i>

.. include:: /nowhere
"""


def project(t, text, names="tcp.blip", path="tcp/blip.md"):
    t.write(f"features/{path}", text)
    tests = "".join(f"  tests {name}\n" for name in names.split())
    t.write("scenarios/a.scenario", f'cluster 3\nsection "One"\n{tests}  elect n1\n')


def call(t, command, *more):
    return t.wavetank(command, "--features", "features", *more)


def converted(t, *more):
    call(t, "docs", "scenarios", *more).expect(0)


@pytest.mark.parametrize(
    "head",
    [
        "# Cuts in C#\ncite: RFC 6298\n\n",
        "## Cuts in C# ##\n\ncite: RFC 6298\n",
        "Cuts in C#\n===\n\ncite: RFC 6298\n\n",
        "Cuts in C#\ncite: RFC 6298\n\n",
        "---\ntitle: Other\n---\n# Cuts in C#\ncite: RFC 6298\n\n",
        '+++\r\ntitle = "Other"\r\n+++\r\n\nCuts in C#\ncite: RFC 6298\n\n',
        "---\ntitle: >-\n  Cuts\n  in C#\ntags: x\n---\ncite: RFC 6298\n\n",
        "---\ntitle: |\n  Cuts in C#\n\n---\ncite: RFC 6298\n\n",
        "---\ntitle:\n  'Cuts in\n  C#'\n---\ncite: RFC 6298\n\n",
        '---\ntitle: "Cuts in C#"  # a comment\n---\ncite: RFC 6298\n\n',
        "---\ntitle: Cuts\n  in C#\n---\ncite: RFC 6298\n\n",
        "---\ntitle: not: YAML\n---\n# Cuts in C#\ncite: RFC 6298\n\n",
        "---\ntitle: ~\nnested:\n  title: Other\n...\nCuts in C#\ncite: RFC 6298\n\n",
        "---\n---\nCuts in C#\ncite: RFC 6298\n\n",
        "[![CI](b.svg)](ci) ![x](y.svg)\n\n# Cuts in C#\ncite: RFC 6298\n\n",
    ],
)
def test_a_heading_is_the_summary(t, head):
    project(t, head + "It is\nlate.\n\n- one\n- two\n")
    shown = call(t, "features", "tcp.blip").expect(0).out
    assert shown.startswith("tcp.blip\nCuts in C#\ncite: RFC 6298\n\nIt is late.\n\n- one\n- two\n")


@pytest.mark.parametrize(
    ("line", "title"),
    [
        ("title: 'A follower''s first day' # checked", "A follower's first day"),
        ("title: '''Tis the day'\ntags: x", "'Tis the day"),
        ("title: 'It says ''no''' # it's so", "It says 'no'"),
        (r'title: "A \"stale\" read, a \\ and a caf\u00e9"', 'A "stale" read, a \\ and a café'),
        (r"title: 'C:\new'", r"C:\new"),
        ("title: It''s plain", "It''s plain"),
        ("title: Leader steps down # checked in review", "Leader steps down"),
        ("title: &name Leader steps down", "Leader steps down"),
        ("name: &name Leader steps down\ntitle: *name", "Leader steps down"),
        ('"title": !!str 3.10', "3.10"),
        ("{tags: [a, b], title: In braces}", "In braces"),
        (r'title: "Two\nlines\0and\e"', "Two lines and"),
    ],
)
def test_a_title_means_what_yaml_says(t, line, title):
    project(t, f"---\n{line}\n---\n\nIt is late.\n")
    assert call(t, "features", "tcp.blip").expect(0).out.splitlines()[1] == title


def test_a_title_that_cannot_be_read_is_named_with_its_line(t):
    for lines, line, cause in (
        ("tags: x\ntitle: Votes: a tie", 4, "is not valid YAML"),
        ("title: *nowhere", 3, "undefined alias"),
        ("tags: x\ntitle: [a, b]", 4, "is a list or a map"),
        ("title: " + "[" * 20_000, 3, "longer than 16 KiB"),
    ):
        project(t, f"\n---\n{lines}\n---\n\nIt is late.\n")
        t.wavetank("check", "features/tcp/blip.md").expect(2, err=[f"blip.md:{line}:", cause])


@pytest.mark.slow
def test_markdown_reaches_the_site_and_other_markup_stays_text(t):
    project(t, MARKDOWN)
    t.write("site/wavetank.map", "* .\n")
    converted(t, "--into", "site")
    sphinx(t, "site", "html")
    for name in ("features/tcp.blip", "a"):
        html = t.read(f"html/{name}.html")
        for wanted in (
            "A cut costs more",
            "<strong>late</strong>, <em>very</em> late",
            "un<strong>believ</strong>ably",
            'href="https://example.org/a_(b)%5F">the runbook</a>',
            'href="https://example.org/c"',
            '<span class="pre">tcp_retries2</span>',
            "<li><p>second</p></li>",
            "<blockquote>",
            '<p class="rubric">Details</p>',
            ".. image:: secret.svg\n  :doc:`x &lt;y&gt;` *stars*",
            '<div class="line">two</div>',
            "<td><p>b</p></td>",
            "&lt;script&gt;",
            "&lt;b&gt;html",
            ".. raw:: html",
            "&lt;i&gt;raw",
            ".. include:: /nowhere",
        ):
            assert wanted in html, (name, wanted)
        assert 'href="javascript' not in html
    assert "Source: Raft thesis 3.4." in t.read("out/rst/features/tcp.blip.rst")


EVERYDAY = """# Use `--mixed`

The defaults: <!-- secret -->
| Option | Default |
|:--|--:|
| `a\\|b` | [design][d] |
| short |

- Key | Value
  --- | ---
  [`--rollback`](https://example.org/r) | one | too many

<!--
secret
-->

• See [near](near.md#top), [far](../ops/far.md), [unused](unused.md) and [below](#details).
No list.

[d]: https://example.org/d
"""


@pytest.mark.slow
def test_everyday_markdown_gives_a_site_without_dead_links(t):
    project(t, EVERYDAY, "tcp.blip tcp.near ops.far")
    for path in "tcp/near", "ops/far", "tcp/unused":
        t.write(f"features/{path}.md", "# Other\n\nText.\n")
    converted(t)
    sphinx(t, "out/rst", "html")
    html = t.read("html/features/tcp.blip.html")
    cells = [re.sub("<.*?>", "", it) for it in re.findall(r"<t[dh]\b.*?</t[dh]>", html)]
    assert cells[:6] == ["Option", "Default", "a|b", "design", "short", ""]
    assert cells[6:] == ["Key", "Value", "--rollback", "one | too many"]
    for target in "https://example.org/d", "tcp.near.html", "ops.far.html", "../matrix.html":
        assert f'href="{target}"' in html
    assert "<p>The defaults:</p>" in html and "unused and below" in html
    for name in "features/tcp.blip", "features/index", "a":
        html = t.read(f"html/{name}.html")
        assert "Use --mixed" in re.sub("<.*?>", "", html)
        assert not re.search(r"secret|\.md|\u2013mixed", html)
    assert re.search(r'href="_images/a_1.svg"><img', html)


def test_deep_nesting_becomes_text(t):
    project(t, "# Deep\n\n" + ">" * 50000 + " word\n")
    converted(t)
    page = t.read("out/rst/features/tcp.blip.rst")
    assert "word" in page and len(page) < 2000


@pytest.mark.parametrize(
    ("path", "text", "mistake"),
    [
        ("tcp/blip.md", "One\ncite:\n\nTwo.\n", "tcp/blip.md:2: the citation is empty"),
        ("tcp/Blip.md", "One\n\nTwo.\n", "tcp/Blip.md: the name of the file"),
    ],
)
def test_every_command_names_the_file_that_it_cannot_use(t, path, text, mistake):
    project(t, text, path=path)
    for command in ("run", "check", "docs", "replay"):
        call(t, command, "scenarios/a.scenario").expect(2, err="features/" + mistake)
    call(t, "features", "tcp.blip").expect(2, err=mistake)
    call(t, "features", "--csv").expect(0, err=mistake)
    call(t, "features", "--check").expect(2, out=mistake, not_out="there is no feature")


def test_a_built_in_feature_appears_only_if_it_is_named(t):
    project(t, "# Ours\n\nText.\n", f"tcp.blip {BUILT_IN}")
    call(t, "run", "scenarios").expect(0)
    rows = call(t, "features", "--csv").expect(0).out.split()[1:]
    assert rows == [f"{BUILT_IN},a,tests", "tcp.blip,a,tests"]
    call(t, "features", "--check").expect(0, out="2 features, 1 scenario: 0 errors, 0 holes")
    for out, source in (("o", ["scenarios"]), ("p", ["--from", "out/json"])):
        call(t, "docs", "--out", out, *source).expect(0)
        matrix = t.read(f"{out}/rst/matrix.rst")
        assert re.findall(r"^   \* - :doc:`(\w+)", matrix, re.M) == ["leader_isolation", "blip"]
        assert matrix.count("list-table") == 2
    project(t, "# Ours\n\nText.\n", BUILT_IN[:-1])
    call(t, "run", "scenarios").expect(2, err=f"did you mean '{BUILT_IN}'")


def test_the_own_file_wins_even_with_a_mistake(t):
    path = BUILT_IN.replace(".", "/") + ".md"
    project(t, "# Ours\n\nText.\n", BUILT_IN, path)
    call(t, "features", BUILT_IN).expect(0, out="\nOurs\n")
    project(t, "# Ours\n", BUILT_IN, path)
    call(t, "run", "scenarios").expect(2, err="the narrative is missing")
