"""`run --annotate` knows its own comment on a line that selects messages by their fields."""

import pytest
from short_scripts import run


@pytest.mark.parametrize(
    "line",
    [
        "hold n1 -> n2 AppendEntries commit 1",
        "hold AppendEntries entries at least 1 commit < 3 prev 1@1",
        "hold n2 -> n1 AppendEntriesReply ok yes match != 7",
        'hold AppendEntries entries "2@1 add 1"',
        "hold AppendEntries term 1; release AppendEntries term 1",
        "corrupt n1 -> n2 AppendEntries term 1",
    ],
)
def test_a_second_annotation_changes_nothing(t, line):
    script = f'cluster 3; tolerant; elect n1; propose n1 "add 1"; {line}'
    once = run(t, script, "--annotate").expect(0).out
    assert "#" in once.splitlines()[-1]
    assert t.wavetank("run", "--annotate", t.write("again.scenario", once)).expect(0).out == once


def test_an_authors_comment_about_a_field_stays(t):
    comment = "# holding AppendEntries commit back"
    run(t, f"cluster 3; tolerant; hold AppendEntries commit 1     {comment}", "--annotate").expect(
        0, out=comment
    )
