// selection.mjs - the outage, interval or request that the reader has selected.
//
// A selection is named by a text such as "outage=0", which is also its part of a link. Its pictures,
// its reason and its marks come from traces/export/page_selection.c: those of the longest outages
// with the run, and the others from the worker.

/**
 * @typedef {object} Part
 * @property {string} what
 * @property {number} seq the event to go to
 * @property {string} [problem] why there is no such part
 * @property {string[]} [pictures]
 * @property {number[]} [marks] of a request: the events of its path
 *
 * @typedef {{what: string, stays?: boolean}} Wish with `stays`, the current event does not change
 *
 * @typedef {object} Run
 * @property {string[]} pictures
 * @property {import('./course.mjs').CourseData & {requests: number[], selections: Record<string, Part>}} [course]
 *
 * @typedef {object} Page
 * @property {() => boolean} canAsk whether a worker can draw parts of this run
 * @property {() => void} ask lets the worker answer the first wish, by a call of take()
 * @property {(seq: number | undefined, isNewExcerpt: boolean) => void} show
 * @property {(seq: number) => void} go
 * @property {(us: number) => number} eventAt
 * @property {(text: string) => void} notify
 */

const KINDS = ['outage', 'events', 'request'];

/** @param {URLSearchParams} link @returns {Wish[]} */
export function wishesOfLink(link) {
    return [...link].filter(([key]) => KINDS.includes(key)).map(pair => ({ what: pair.join('=') }));
}

export class Selector {
    /** @param {Page} page */
    constructor(page) {
        this.page = page;
        /** @type {Run | null} */
        this.run = null;
        /** @type {Part | null} an outage or an interval */
        this.part = null;
        /** @type {Part | null} within that part, or within the whole run */
        this.request = null;
        /** @type {Part | null} the one of them whose diagram replaces that of the whole run */
        this.excerpt = null;
        /** @type {Wish[]} those that wait for the worker, in order */
        this.wishes = [];
        this.intervalStart = 0;
    }

    /** @param {Run | null} run */
    reset(run) {
        this.run = run;
        this.part = this.request = this.excerpt = null;
        this.wishes = [];
        this.intervalStart = 0;
    }

    clear() {
        this.reset(this.run);
        this.page.show(undefined, false);
    }

    /** What restores this selection. */
    names() {
        return [this.part, this.request].flatMap(part => part?.what ?? []);
    }

    /** These replace the wishes that still wait. @param {Wish[]} wishes */
    want(...wishes) {
        this.wishes = wishes;
        if (!wishes.length) return;
        const stored = this.run?.course?.selections[wishes[0].what];
        if (stored && (stored.pictures || !this.page.canAsk())) this.take(stored);
        else if (this.page.canAsk()) this.page.ask();
        else this.refuse(wishes[0].what);
    }

    /** A read-only page still goes there. @param {string} what */
    refuse(what) {
        const [kind, number] = what.split(/[=-]/);
        const outage = this.outages().find(bar => bar[4] === what);
        this.wishes = [];
        if (outage) this.page.go(this.page.eventAt(outage[0]));
        else if (kind !== 'outage' && Number(number)) this.page.go(Number(number));
        this.page.notify('This page is read-only. For this selection, make one with wavetank page.');
    }

    /** @param {Part} answer */
    take(answer) {
        if (answer.what !== this.wishes[0]?.what) return; // the reader has chosen another one since
        const [{ stays }, ...rest] = this.wishes;
        const before = this.excerpt;
        if (answer.problem) {
            this.page.notify(answer.problem);
        } else {
            [this.part, this.request] = answer.marks ? [this.part, answer] : [answer, null];
            this.excerpt = this.part?.pictures ? this.part : null;
            if (answer.marks && !this.isDrawn(answer.seq)) this.excerpt = answer;
            this.page.show(stays ? undefined : answer.seq, !!this.excerpt && this.excerpt !== before);
        }
        this.want(...rest);
    }

    /** Whether the event has an arrow or a row of its own, in the part or else in the whole run.
     * @param {number} seq */
    isDrawn(seq) {
        const pictures = this.part?.pictures ?? this.run?.pictures ?? [];
        return pictures.some(svg => svg.includes(` data-from="${seq}"`) || svg.includes(`<g data-seq="${seq}" data-`));
    }

    /** For a click on an event, which need not be about a request. @param {number} seq */
    offerRequest(seq) {
        if (this.page.canAsk() && this.run?.course?.requests.includes(seq)) this.want({ what: `request=${seq}`, stays: true });
    }

    /** @param {number} one @param {number} other */
    wantEvents(one, other) {
        this.want({ what: `events=${Math.min(one, other)}-${Math.max(one, other)}` });
    }

    /** @param {number} at */
    markInterval(at) {
        const start = this.intervalStart;
        this.intervalStart = start ? 0 : at;
        if (start) this.wantEvents(start, at);
        else this.page.notify('Move to the other end of the interval, and press m again.');
    }

    /** Of all loads, in the order of their beginnings. */
    outages() {
        const bars = this.run?.course?.lanes.flatMap(lane => lane.bars) ?? [];
        return bars.filter(bar => bar[4]).sort((a, b) => a[0] - b[0]);
    }

    /** From the selected outage, or else from this time; it wraps around.
     * @param {number} by @param {number} us */
    stepOutage(by, us) {
        const bars = this.outages();
        const here = bars.findIndex(bar => bar[4] === (this.wishes[0] ?? this.part)?.what);
        const earlier = bars.filter(([from]) => from < us).length;
        const next = bars.at((here >= 0 ? here + by : earlier - Number(by < 0)) % bars.length);
        if (next) this.want({ what: next[4] });
        else this.page.notify('This run has no outage.');
    }

    /** Within a part, it passes by the requests that a band only counts.
     * @param {number} by @param {number} at */
    stepRequest(by, at) {
        const marks = this.request?.marks;
        const isOther = (/** @type {number} */ seq) => !marks || (seq !== at && !marks.includes(seq));
        const ahead = this.run?.course?.requests.filter(seq => (seq - at) * by >= 0 && isOther(seq)) ?? [];
        if (by < 0) ahead.reverse();
        const seq = (this.part && ahead.find(other => this.isDrawn(other))) || ahead[0];
        if (seq) this.want({ what: `request=${seq}` });
        else this.page.notify('There is no further request.');
    }
}
