// course.mjs - the low timeline above the pictures. traces/export/page_course.c has found what it
// shows; this file only turns times into places, and places into times.

/**
 * @typedef {[number, number, string, string, string]} Bar from, to, label, hint, selection
 * @typedef {{name: string, kind: string, bars: Bar[]}} Lane
 * @typedef {{from_us: number, to_us: number, ticks: [number, string][], lanes: Lane[]}} CourseData
 * @typedef {{from_us: number, to_us: number, what?: string}} Period
 * @typedef {object} Actions
 * @property {(us: number) => void} move
 * @property {(what: string) => void} select
 * @property {(from: number, to: number) => void} drag
 */

const DRAG_MIN = 5; // pixels; a shorter way is a click
const TAB_STOPS_MAX = 12; // with more outages, only the keys o and O reach them

/** @param {string} tag @param {string} className @param {string} [textContent] */
const element = (tag, className, textContent = '') =>
    Object.assign(document.createElement(tag), { className, textContent });

/**
 * A leader that would visibly cover an older one gets a lane below.
 * @param {Lane} lane @param {number} visible in microseconds @returns {Lane[]}
 */
function withoutOverlaps(lane, visible) {
    if (lane.kind !== 'leader') return [lane];
    /** @type {Lane[]} */
    const lanes = [{ ...lane, bars: [] }];
    for (const bar of lane.bars) {
        const free = lanes.find(({ bars }) => (bars.at(-1)?.[1] ?? 0) <= bar[0] + visible);
        if (free) free.bars.push(bar);
        else lanes.push({ name: '', kind: lane.kind, bars: [bar] });
    }
    return lanes;
}

export class Course {
    /** @param {HTMLElement} root @param {Actions} actions */
    constructor(root, actions) {
        this.root = root;
        this.actions = actions;
        this.names = element('div', 'lane_names');
        this.track = element('div', 'track');
        this.cursor = element('div', 'cursor');
        this.shade = element('div', 'shade');
        /** @type {Period} */
        this.axis = { from_us: 0, to_us: 1 };
        /** @type {Period | null} */
        this.selected = null;
        root.replaceChildren(this.names, this.track);
        this.track.onpointerdown = event => this.press(event);
    }

    /** @param {number} us */
    percent(us) {
        const { from_us: from, to_us: to } = this.axis;
        return Math.max(0, Math.min(100, (100 * (us - from)) / (to - from)));
    }

    /** @param {number} x */
    timeAt(x) {
        const { left, width } = this.track.getBoundingClientRect();
        const { from_us: from, to_us: to } = this.axis;
        return from + (to - from) * Math.max(0, Math.min(1, (x - left) / width));
    }

    /** @param {HTMLElement} part @param {number} from @param {number} to */
    place(part, from, to) {
        part.style.left = `${this.percent(from)}%`;
        part.style.width = `${this.percent(to) - this.percent(from)}%`;
        return part;
    }

    /** A label may be longer than its bar, up to the next one. @param {Lane} lane */
    drawLane({ kind, bars }) {
        const lane = element('div', `lane ${kind}`);
        bars.forEach(([from, to, label, hint, what], i) => {
            const bar = this.place(element(what ? 'button' : 'div', 'bar'), from, to);
            bar.title = hint;
            if (what) {
                bar.ariaLabel = hint;
                bar.dataset.what = what;
                bar.tabIndex = bars.length > TAB_STOPS_MAX ? -1 : 0;
                bar.onclick = event => event.detail || this.actions.select(what); // by a key
            }
            const next = bars[i + 1]?.[0] ?? this.axis.to_us;
            lane.append(bar);
            if (this.percent(next) - this.percent(from) > 2)
                lane.append(this.place(element('span', 'label', label), from, next));
        });
        return lane;
    }

    /** @param {CourseData | undefined} data @param {number} [failedAt] */
    draw(data, failedAt) {
        this.root.hidden = !data;
        if (!data) return;
        this.axis = data;
        const axis = element('div', 'lane axis');
        for (const [us, text] of data.ticks)
            if (this.percent(us) < 94) axis.append(this.place(element('span', 'tick', text), us, us));
        if (failedAt !== undefined) {
            const cross = this.place(element('span', 'cross', '✕'), failedAt, failedAt);
            axis.append(Object.assign(cross, { title: 'the failure' }));
        }
        const lanes = data.lanes.flatMap(lane => withoutOverlaps(lane, (data.to_us - data.from_us) / 200));
        this.names.replaceChildren(...lanes.map(({ name }) => element('div', '', name)));
        this.track.replaceChildren(...lanes.map(lane => this.drawLane(lane)), axis, this.shade, this.cursor);
        this.showSelection(null);
    }

    /** @param {number} us */
    showCursor(us) {
        this.cursor.style.left = `${this.percent(us)}%`;
    }

    /** @param {Period | null} period */
    showSelection(period) {
        this.selected = period;
        this.showShade(period);
        for (const bar of this.track.querySelectorAll('button')) bar.ariaPressed = `${bar.dataset.what === period?.what}`;
    }

    /** @param {Period | null} period */
    showShade(period) {
        this.shade.hidden = !period;
        if (period) this.place(this.shade, period.from_us, period.to_us);
    }

    /** @param {PointerEvent} down */
    press(down) {
        if (down.button) return;
        const { track, actions } = this;
        const { what } = /** @type {HTMLElement} */ (down.target).dataset;
        /** @param {PointerEvent} event */
        const periodTo = ({ clientX }) => {
            const times = [this.timeAt(down.clientX), this.timeAt(clientX)];
            const period = { from_us: Math.min(...times), to_us: Math.max(...times) };
            return Math.abs(clientX - down.clientX) < DRAG_MIN ? null : period;
        };
        const release = () => {
            track.onpointermove = track.onpointerup = track.onpointercancel = null;
            this.showShade(this.selected);
        };
        track.setPointerCapture(down.pointerId);
        track.onpointermove = event => this.showShade(periodTo(event) ?? this.selected);
        track.onpointercancel = release;
        track.onpointerup = event => {
            const period = periodTo(event);
            release();
            if (period) actions.drag(period.from_us, period.to_us);
            else if (what) actions.select(what);
            else actions.move(this.timeAt(event.clientX));
        };
    }
}
