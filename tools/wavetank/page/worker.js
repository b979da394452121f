// worker.js - runs one scenario at a time, so that the page never waits; the page ends it when a
// run takes too long.  Stands behind wasm.js.
let opened;
let session; // of the last command

// An exercise that misses its goal has not failed: it is shown up to the first unmet line.
function runToGoal(wavetank, job) {
    const answer = wavetank.run(job);
    const [, line, why] = /^line (\d+): ([^]*)/.exec(answer.run?.why ?? '') ?? [];
    if (!(line >= job.goalLine) || answer.run.result === 'violation') return answer;
    // Without its last lines, the run would end at an expected violation.
    if (answer.run.traffic.some(row => row[1] === 'violation')) return { ...answer, unmet: { line: +line, why } };
    const text = job.text.split('\n', line - 1).join('\n');
    const shorter = wavetank.run({ ...job, text, combination: answer.combination, isPart: true });
    const { run, report, effects, idle } = shorter;
    return { ...answer, ...(run && { run, report, effects, idle }), unmet: { line: +line, why } };
}
// The lines before the first mistake keep their effects. A mistake inside a block leaves that
// block open, which is the next mistake to cut at.
function runBeginning(wavetank, job, answer) {
    while (!answer.run) {
        const line = answer.mistakes.find(m => !m.warning)?.line ?? 0;
        const text = job.text.split('\n', Math.max(0, line - 1)).join('\n');
        if (!text || text === job.text) return undefined;
        answer = wavetank.run((job = { ...job, text }));
    }
    const { line, weight } = answer.run.events;
    return { effects: answer.effects, events: { line, weight } };
}
function runScenario(wavetank, job) {
    const played = { ...job, text: job.played };
    const answer = runToGoal(wavetank, played);
    return { ...answer, isLate: answer.isLate || job.isLate, text: job.text, beginning: answer.run ? undefined : runBeginning(wavetank, played, answer) };
}
function redraw(wavetank, { stored, combination, width }) {
    const { run } = wavetank.open(stored, combination, width);
    return { run };
}
function findReruns(wavetank, { stored, combination }) {
    return stored && wavetank.open(stored, combination, 0).problem ? { isUnread: true } : wavetank.reruns();
}
function runCommand(wavetank, job) {
    const { problem } = job.stored ? wavetank.open(job.stored, job.combination, 0) : {};
    const text = `the page cannot read this trace: ${problem}\n  = use wavetank replay --step`;
    if (problem) return { text, seq: job.seq, isUnread: true };
    if (session !== job.session) for (const reset of ['delete', 'undisplay']) wavetank.command(reset, job.seq);
    session = job.session;
    return wavetank.command(job.command, job.seq);
}
// The worker may have to get the run first: by its stored trace, or by running it `again`.
function hasRun(wavetank, { stored, again, combination }) {
    if (again) runScenario(wavetank, again);
    return !stored || !wavetank.open(stored, combination, 0).problem;
}
function findSelection(wavetank, job) {
    if (hasRun(wavetank, job)) return wavetank.select(job.select, job.width);
    return { what: job.select, problem: 'The page cannot read this trace.', isUnread: true };
}
function findCause(wavetank, job) {
    return hasRun(wavetank, job) ? { seq: wavetank.cause(job.causeOf) } : { isUnread: true };
}
// This takes a worker of its own, which shows what it has twice a second.
function measure(wavetank, job) {
    for (let seed = 1, shownAt = -Infinity; seed <= job.seeds; seed++) {
        if (!wavetank.measureSeed(job)) return postMessage({ problem: 'The scenario has mistakes, or needs two builds.' });
        if (seed < job.seeds && performance.now() < shownAt + 500) continue;
        postMessage({ seed, table: wavetank.measured(false), plot: wavetank.measured(true) });
        shownAt = performance.now();
    }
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
        // A half-typed word may be a synonym of another command, as `lead` is of `elect`.
        const texts = data.help.map(word => wavetank.help(word));
        const exact = texts.find((text, i) => text.startsWith(data.help[i] + ' '));
        postMessage({ help: exact ?? texts.find(text => text) ?? '' });
    } else {
        try {
            if (data.seeds) measure(wavetank, data);
            else if (data.settings) postMessage({ whole: wavetank.withSettings(data.settings) });
            else if (data.command) postMessage({ id: data.id, reply: runCommand(wavetank, data) });
            else if (data.select) postMessage({ id: data.id, selected: findSelection(wavetank, data) });
            else if (data.causeOf) postMessage({ id: data.id, cause: findCause(wavetank, data) });
            else if (data.reruns) postMessage({ id: data.id, reruns: findReruns(wavetank, data) });
            else if (data.stored) postMessage({ id: data.id, drawn: redraw(wavetank, data) });
            else postMessage({ id: data.id, answer: runScenario(wavetank, data) });
        } catch (problem) {
            // a trap: the page starts another
            postMessage({ id: data.id, trap: problem instanceof RangeError ? problem.message : String(problem) });
        }
    }
};
