"""A picture that the user has edited is neither replaced nor removed."""

import pytest

ONE = 'cluster 3\nsection "One"\n  elect n1\n'
EDITS = {
    "a word": lambda text: text.replace("n1", "Berlin"),
    "a shape at the end": lambda text: text.replace("</svg>\n", '<rect width="9"/></svg>\n'),
    "a line after the end": lambda text: text + "<!-- mine -->\n",
}


def run(t, text, *options):
    return t.wavetank("run", t.write("x.scenario", text), *options)


@pytest.mark.parametrize(
    ("option", "path", "edit"),
    [
        ("--svg", "out/svg/x_1.svg", "a word"),
        ("--logs", "out/logs/x.svg", "a shape at the end"),
        ("--summary", "out/summary/x.svg", "a line after the end"),
        ("--timeline", "out/timeline/x.svg", "a word"),
    ],
)
def test_an_edited_picture_stays(t, option, path, edit):
    run(t, ONE, option).expect(0)
    run(t, ONE, option, "--theme", "dark").expect(0)
    edited = EDITS[edit](t.read(path))
    assert edited != t.read(path)
    t.write(path, edited)
    run(t, ONE + "  crash n2\n").expect(0)
    run(t, ONE, option).expect(2, err=f"would overwrite {path}, which was edited")
    assert t.read(path) == edited


def test_a_copy_in_another_manual_is_renewed_until_it_is_edited(t):
    t.write("site/wavetank.map", "x .\n")
    command = ["docs", t.write("x.scenario", ONE), "--into", "site"]
    for _ in range(2):
        t.wavetank(*command).expect(0)
    assert t.read("site/x_1.svg") == t.read("out/svg/x_1.svg")
    t.write("site/x_1.svg", EDITS["a word"](t.read("site/x_1.svg")))
    t.wavetank(*command).expect(2, err="which was edited")
