// catalogue.mjs WAVETANK.wasm SCENARIOS OUT - runs every scenario as a page would, all in one
// instance, and writes their traces where `wavetank run --out OUT` puts them.
import fs from 'fs';
import path from 'path';
import { fileURLToPath } from 'url';

const [wasm, scenarios, out] = process.argv.slice(2);
const here = path.dirname(fileURLToPath(import.meta.url));
const open = new Function(fs.readFileSync(path.join(here, 'wasm.js'), 'utf8') + 'return openWavetank;')();
const wavetank = await open(new WebAssembly.Module(fs.readFileSync(wasm)));
let failed = 0;
function* runs() {
    for (const file of fs.readdirSync(scenarios, { recursive: true }).sort()) {
        if (!file.endsWith('.scenario')) continue;
        const text = fs.readFileSync(path.join(scenarios, file), 'utf8');
        const { combinations } = wavetank.run({ text, eventsMax: 1, width: 0 });
        if (!combinations) yield [file, text];
        for (const name of combinations ?? []) yield [file.replace(/\.scenario$/, `@${name}$&`), text, name];
    }
}
for (const [file, text, combination] of runs()) {
    const trace = wavetank.trace(file, text, combination);
    if (trace === null) {
        console.log(`${file} does not pass`);
        failed++;
        continue;
    }
    const to = path.join(out, 'json', file.replace(/scenario$/, 'trace.jsonl'));
    fs.mkdirSync(path.dirname(to), { recursive: true });
    fs.writeFileSync(to, trace);
}
process.exit(failed ? 1 : 0);
