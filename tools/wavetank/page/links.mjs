// links.mjs - a run as a link: `#s=TEXT&seed=4&bugs=…&options=…&with=…&outage=0&at=69`.
//
// `s` is the packed scenario. The settings of its run follow, and then the selections and the event.
// `stored` names a run that a page holds.
import { bugLine } from './actions.mjs';

/**
 * @typedef {object} Subject A scenario, with the settings of a stored run, a link or a draft.
 * @property {string} text
 * @property {string | null} [seed]
 * @property {string[] | null} [bugs]
 * @property {string[]} [overrides]
 * @property {boolean} [keep_going]
 * @property {number} [eventsMax]
 * @property {string | null} [engine]
 * @property {string} [result]
 * @property {{at_us: number[], node: number[], cause: number[]}} [events]
 */

export const EVENTS_MAX = 50000; // a run that does not end by itself ends here; the catalogue's have 11,000

/** @param {string} text */
export function bytesOf(text) {
    const letters = atob(text);
    const bytes = new Uint8Array(letters.length);
    for (let i = 0; i < letters.length; i++) bytes[i] = letters.charCodeAt(i);
    return bytes;
}

/** @param {BlobPart} bytes @param {GenericTransformStream} through */
export const pipe = (bytes, through) => new Response(new Blob([bytes]).stream().pipeThrough(through));

/** @param {string} text */
export async function linkOf(text) {
    const packed = await pipe(text, new CompressionStream('deflate-raw')).arrayBuffer();
    const letters = btoa(Array.from(new Uint8Array(packed), b => String.fromCharCode(b)).join(''));
    return 's=' + letters.replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}

/** @param {string} letters */
export async function textOfLink(letters) {
    const packed = bytesOf(letters.replaceAll('-', '+').replaceAll('_', '/'));
    return pipe(packed, new DecompressionStream('deflate-raw')).text();
}

/** The same in each page that holds this run. @param {Subject} run */
export function fingerprintOf({ text, engine, seed, bugs, overrides, result, events }) {
    const all = JSON.stringify([text, engine, seed, bugs, overrides, result, events?.at_us, events?.node, events?.cause]);
    let hash = 0;
    for (let i = 0; i < all.length; i++) hash = (Math.imul(hash, 31) + all.charCodeAt(i)) >>> 0;
    return hash.toString(36);
}

/** @param {string} text */
const seedLines = text => `${text.match(/^[ \t]*(with\s+)?seed\s.*/gm)}`;

/** @param {Subject} subject */
export const isOfLibrary = subject => !/^(native|$)/.test(subject.engine ?? '');

/** What a run of this text takes over from the subject. A line that the user changes wins.
 * @param {Subject} subject @param {string} text @param {string} combination */
export function settingsOf(subject, text, combination) {
    const keepsSeed = seedLines(text) === seedLines(subject.text) && !/\bseed=/.test(combination);
    const isWritten = (/** @type {string} */ bug) => bugLine(bug).test(subject.text) || combination.split(/\W/).includes(bug);
    const eventsMax = subject.eventsMax ?? 2 * (subject.events?.at_us.length ?? 0); // a longer one may be changed, too
    return {
        seed: (keepsSeed && subject.seed) || '',
        bugs: (subject.bugs ?? []).filter(bug => !isWritten(bug)).join(' '),
        overrides: subject.overrides?.join(' ') ?? '',
        keepGoing: !!subject.keep_going,
        eventsMax: Math.max(EVENTS_MAX, eventsMax),
        combination,
    };
}

/** It always has `seed`, unlike a link that says nothing about settings.
 * @param {Subject} subject @param {string} text @param {string} combination */
export function queryOf(subject, text, combination) {
    const { seed, bugs, overrides, keepGoing, eventsMax } = settingsOf(subject, text, combination);
    const others = {
        bugs,
        options: overrides,
        keep_going: keepGoing,
        events_max: eventsMax > EVENTS_MAX && eventsMax,
        engine: isOfLibrary(subject) && subject.engine,
        with: combination,
    };
    const query = new URLSearchParams({ seed });
    for (const [name, value] of Object.entries(others)) if (value) query.set(name, `${value}`);
    return `${query}`;
}

/** @param {string} text @param {URLSearchParams} query @returns {Subject} */
export const subjectOf = (text, query) => ({
    text,
    seed: query.get('seed'),
    bugs: query.get('bugs')?.match(/\w+/g),
    overrides: query.get('options')?.split(' '),
    keep_going: query.has('keep_going'),
    eventsMax: Number(query.get('events_max')) || 0,
    engine: query.get('engine'),
});
