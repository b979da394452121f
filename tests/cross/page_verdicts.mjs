// page_verdicts.mjs WAVETANK.wasm FILE… - prints what a page says about each scenario, as JSON.
// With RERUNS in the environment, that includes the report after the reruns.
import fs from 'fs';

const [wasm, ...files] = process.argv.slice(2);
const glue = fs.readFileSync(new URL('../../tools/wavetank/page/wasm.js', import.meta.url), 'utf8');
const wavetank = await new Function(glue + 'return openWavetank;')()(new WebAssembly.Module(fs.readFileSync(wasm)));
for (const file of files) {
    const job = { text: fs.readFileSync(file, 'utf8'), eventsMax: 50000, width: 0 };
    const first = wavetank.run(job);
    for (const combination of first.combinations ?? ['']) {
        const { run, report, idle } = combination === (first.combination ?? '') ? first : wavetank.run({ ...job, combination });
        const rerun = process.env.RERUNS && wavetank.reruns().report;
        console.log(JSON.stringify({ file, combination, result: run?.result ?? 'mistakes', why: run?.why, report, idle, causes: run?.causes, rerun }));
    }
}
