// worker.js - runs one scenario at a time, so that the page never waits; the page ends it when a
// run takes too long.  Stands behind wasm.js.
let opened;
let session; // of the last command

// An exercise that misses its goal has not failed: it is shown up to the first unmet line.
function runToGoal(wavetank, job) {
    const answer = wavetank.run(job);
    const [, line, why] = /^line (\d+): ([^]*)/.exec(answer.run?.why ?? '') ?? [];
    if (!(line >= job.goalLine) || answer.run.result === 'violation') return answer;
    const text = job.text.split('\n', line - 1).join('\n');
    const shorter = wavetank.run({ ...job, text, combination: answer.combination });
    const { run, report, effects } = shorter;
    return { ...answer, ...(run && { run, report, effects }), unmet: { line: +line, why } };
}
function runCommand(wavetank, job) {
    if (session !== job.session) wavetank.command('delete', job.seq);
    session = job.session;
    return wavetank.command(job.command, job.seq);
}
onmessage = async ({ data }) => {
    if (data.module) opened = openWavetank(data.module);
    const wavetank = await opened;
    if (data.module) {
        const words = wavetank.words();
        const summary = name => / - ([^]*?)\n\n/.exec(wavetank.help(name))?.[1];
        words.bugs = words.names.filter(([kind]) => kind === 'bug').map(([, name]) => [name, summary(name)]);
        postMessage({ words });
    } else if (data.help) {
        postMessage({ help: data.help.map(word => wavetank.help(word)).find(text => text) ?? '' });
    } else {
        try {
            if (data.command) postMessage({ id: data.id, reply: runCommand(wavetank, data) });
            else postMessage({ id: data.id, answer: { ...runToGoal(wavetank, data), text: data.text } });
        } catch (problem) {
            // a trap: the page starts another
            postMessage({ id: data.id, trap: String(problem) });
        }
    }
};
