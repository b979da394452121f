'use strict';
// wasm.js - tools/wavetank/page/wasm.c for JavaScript: in a page's worker, and in node for the tests.
async function openWavetank(module) {
    let memory;
    const encoder = new TextEncoder();
    const decoder = new TextDecoder();
    const system = {
        // only a broken assertion comes here, to say what was broken before it traps
        fd_close: () => 0,
        fd_seek: () => 70,
        fd_write(fd, at, n, written) {
            const view = new DataView(memory.buffer);
            let all = 0;
            for (; n--; at += 8) {
                const bytes = view.getUint32(at + 4, true);
                console.error(decoder.decode(new Uint8Array(memory.buffer, view.getUint32(at, true), bytes)));
                all += bytes;
            }
            view.setUint32(written, all, true);
            return 0;
        },
    };
    let deadline = Infinity;
    let isLate = false;
    const page = {
        is_late: () => (isLate ||= performance.now() > deadline),
        lacks_memory() {
            throw new RangeError('it needs more than the 1 GiB of memory that a page has; shorten it, or use the command line');
        },
        attempt() {
            try {
                c.page_move();
                return true;
            } catch (trap) {
                if (!c.page_is_excused()) throw trap;
                return false;
            }
        },
    };
    const c = (await WebAssembly.instantiate(module, { wasi_snapshot_preview1: system, page })).exports;
    memory = c.memory;
    c._initialize();

    // Calls with texts that live as long as the call.
    const withTexts = (texts, call) => {
        const places = texts.map(text => {
            const bytes = encoder.encode(text);
            const at = c.page_room(bytes.length);
            new Uint8Array(memory.buffer, at, bytes.length).set(bytes);
            return [at, bytes.length];
        });
        const result = call(...places.flat());
        for (const [at] of places) c.page_free(at);
        return result;
    };
    const answer = () =>
        decoder.decode(new Uint8Array(memory.buffer, c.page_answer(), c.page_answer_bytes()));
    return {
        run({ text, hiddenBugs = '', combination = '', keepGoing = false, isPart = false, eventsMax, msMax = Infinity, width }) {
            [deadline, isLate] = [performance.now() + msMax, false];
            withTexts([text, hiddenBugs, combination], (at, len, bugs, _, chosen) =>
                c.page_run(at, len, bugs, chosen, keepGoing, isPart, eventsMax, width),
            );
            return { ...JSON.parse(answer()), isLate };
        },
        withSettings: ({ text, seed, bugs, options }) =>
            withTexts([text, seed, bugs, options], (at, len, ...rest) => c.page_with_settings(at, len, ...rest.filter((_, i) => i % 2 === 0)))
                ? answer()
                : null,
        select(what, width) {
            withTexts([what], at => c.page_select(at, width));
            return JSON.parse(answer());
        },
        reruns() {
            c.page_reruns();
            return JSON.parse(answer());
        },
        open(trace, combination, width) {
            withTexts([trace, combination], (at, len, chosen) => c.page_open(at, len, chosen, width));
            return JSON.parse(answer());
        },
        trace: (name, text, combination = '') =>
            withTexts([text, name, combination], (at, len, path, _, chosen) => c.page_trace(path, chosen, at, len))
                ? answer()
                : null,
        command(line, seq) {
            withTexts([line], at => c.page_command(at, seq));
            return JSON.parse(answer());
        },
        cause: seq => c.page_cause(seq),
        measureSeed: ({ text, hiddenBugs }) => withTexts([text, hiddenBugs], (at, len, bugs) => c.page_measure(at, len, bugs)),
        measured(asPlot) {
            c.page_measured(asPlot);
            return answer();
        },
        help: word => (withTexts([word], at => c.page_help(at)) ? answer() : ''),
        words() {
            c.page_words();
            const { names, commands } = JSON.parse(answer());
            return { names: names.slice(1), commands: commands.slice(1) };
        },
    };
}
