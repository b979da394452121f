// read.mjs MERMAID.mjs FILE… - reads sequence diagrams with Mermaid's own parser and prints one
// line of JSON for each: its texts in their order, as a browser would show them, or its error.
import { readFileSync } from "node:fs";

// Mermaid cleans texts by DOMPurify, which has no functions where there is no browser.  Only how
// a text is read is tried here.
Function.prototype.addHook = () => {};
Function.prototype.sanitize = (text) => text;

const [library, ...files] = process.argv.slice(2);
const mermaid = (await import(library)).default;

// For a `box`, Mermaid asks the browser whether its first word is a color.
const isColor = (word) => /^(transparent|red|green|blue|rgba?\(.*\))$/.test(word);
globalThis.window = { CSS: { supports: (_, word) => isColor(word) } };

// What stands for a character by its number, "#59;", as Mermaid itself takes it out of the way of
// its parser, and puts it back when it draws.
const hide = (text) => text.replace(/#(\d+);/g, "\u{E000}$1\u{E001}");
const show = (text) =>
    text.replaceAll("<br/>", "\n").replace(/\u{E000}(\d+)\u{E001}/gu, (_, number) => String.fromCodePoint(number));

// For each text, Mermaid copies its whole configuration to learn that lines are not wrapped.  That
// would take most of the time.
await mermaid.parse("sequenceDiagram");
const empty = await mermaid.mermaidAPI.getDiagramFromText("sequenceDiagram");
Object.getPrototypeOf(empty.db).autoWrap = () => false;

for (const file of files) {
    const text = readFileSync(file, "utf8");
    try {
        await mermaid.parse(text);
        const { db } = await mermaid.mermaidAPI.getDiagramFromText(hide(text));
        const nodes = [...db.getActors().values()].map((actor) => actor.description);
        const sites = db.getBoxes().map((box) => box.name);
        // `autonumber` is a message too, but has settings in the place of a text.
        const lines = db.getMessages().map((message) => message.message).filter((x) => typeof x === "string");
        console.log(JSON.stringify({ texts: [db.getDiagramTitle(), ...sites, ...nodes, ...lines].map(show) }));
    } catch (error) {
        console.log(JSON.stringify({ error: error.message }));
    }
}
