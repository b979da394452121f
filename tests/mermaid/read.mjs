// read.mjs MERMAID.mjs FILE… - reads sequence diagrams with Mermaid's own parser and prints one
// line of JSON for each: its texts in their order, as a browser would show them, or its error.
import { readFileSync } from "node:fs";

const [library, ...files] = process.argv.slice(2);
const mermaid = (await import(library)).default;

const show = (text) =>
    text.replaceAll("<br/>", "\n").replace(/&#(\d+);/g, (_, number) => String.fromCodePoint(number));

// A frame such as `rect` has statements of its own, and `autonumber` has no text.
const textsOf = (statements) =>
    statements.flatMap((statement) => statement.text ?? textsOf(statement.statements ?? []));

for (const file of files) {
    try {
        const { model } = (await mermaid.prepare(readFileSync(file, "utf8"))).parse;
        const labels = [...model.boxes, ...model.participants].map((part) => part.label);
        const texts = [model.title ?? "", ...labels, ...textsOf(model.statements)];
        console.log(JSON.stringify({ texts: texts.map(show) }));
    } catch (error) {
        console.log(JSON.stringify({ error: error.message }));
    }
}
