"""The parts of the protocol's schema and of the manual that follow the table of traits."""

import json
import re

from table import Trait


def schema(text: str, traits: list[Trait]) -> str:
    whole = json.loads(text)
    definitions = whole["$defs"]
    fields = definitions["greeting"]["properties"]
    fields["can"]["items"]["enum"] = [x.key for x in traits if not x.is_flag]
    for key in [key for key in fields if fields[key].get("type") == "boolean"]:
        del fields[key]
    for x in traits:
        if x.is_flag:
            fields[x.key] = {"type": "boolean", "description": f"{x.declared_by}: {x.meaning}"}
        if x.call == "plain":
            definitions[f"call_{x.key}"] = {
                "type": "object",
                "description": x.meaning,
                "properties": {
                    "call": {"const": x.key},
                    "node": {"$ref": "#/$defs/name"},
                    "now": {"$ref": "#/$defs/number"},
                },
                "required": ["call", "node", "now"],
            }
    calls = [name for name in definitions if name.startswith("call_")]
    definitions["call"]["oneOf"] = [{"$ref": f"#/$defs/{name}"} for name in calls]
    return json.dumps(whole, indent=2) + "\n"


def table_row(cells: list[str]) -> str:
    """A bar would end its cell, also between backticks."""
    return "|" + "".join(f" {cell} |" if cell else " |" for cell in map(escape_bars, cells))


def escape_bars(text: str) -> str:
    return text.replace("|", r"\|")


def with_table(page: str, marker: str, heading: list[str], rows: list[list[str]]) -> str:
    """Replaces the table that follows the marker."""
    head = f"<!-- generated: {marker} -->\n\n"
    before, found, rest = page.partition(head)
    if not found:
        raise SystemExit(f"a page lacks {head.strip()}")
    lines = [table_row(row) for row in (heading, *rows)]
    lines.insert(1, "|---" * len(heading) + "|")
    return before + head + "\n".join(lines) + rest[rest.index("\n\n") :]


def declaration(trait: Trait) -> str:
    text = f"`{trait.key}: false`" if trait.negated else f"`{trait.key}`"
    return text if trait.member == trait.key else f"{text} (in C, `{trait.member}`)"


def engines_page(page: str, traits: list[Trait]) -> str:
    rows = [[declaration(x), x.meaning] for x in traits if x.kind == "deviation"]
    return with_table(page, "deviations", ["Declaration", "Meaning"], rows)


def protocol_page(page: str, traits: list[Trait]) -> str:
    rows = [
        [title, " ".join(f"`{x.key}`" for x in traits if x.kind == kind)]
        for title, kind in (("capabilities", "capability"), ("options", "limit"))
    ]
    page = with_table(page, "can", ["Kind", "Words"], rows)
    # A comment would end the table of calls, so two of its rows enclose the generated ones.
    plain = [x for x in traits if x.call == "plain"]
    calls = "".join(table_row([f"`{x.key}`", x.meaning]) + "\n" for x in plain)
    found = re.search(r"^\| `propose` \|.*\n((?:.*\n)*?)\| `transfer` \|", page, re.M)
    if not found:
        raise SystemExit("the table of calls lacks the row of `propose` or `transfer`")
    return page[: found.start(1)] + calls + page[found.end(1) :]


FILES = {
    "sim/engines/protocol/protocol.schema.json": schema,
    "docs/library/engines.md": engines_page,
    "docs/reference/engine_protocol.md": protocol_page,
}
