// links.mjs - a run as a link: `#s=TEXT&seed=&with=…&outage=0&at=69`.
//
// `s` is the packed scenario, which has its settings as lines. The selections and the event follow.
// `stored` names a run that a page holds. Links and drafts of 0.15.0 have `seed=4&bugs=…&options=…`.

/**
 * @typedef {object} Subject The scenario of a stored run, a link or a draft.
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

/** @param {Subject} subject */
export const isOfLibrary = subject => !/^(native|$)/.test(subject.engine ?? '');

/** No line means --keep-going, so it ends with the first edit.
 * @param {Subject} subject @param {string} text @param {string} combination */
export function settingsOf(subject, text, combination) {
    const eventsMax = subject.eventsMax ?? 2 * (subject.events?.at_us.length ?? 0); // a longer one may be changed, too
    return { keepGoing: !!subject.keep_going && text === subject.text, eventsMax: Math.max(EVENTS_MAX, eventsMax), combination };
}

/** It always has `seed`, unlike a link of 0.14.0, which may mean a stored run with any settings.
 * @param {Subject} subject @param {string} text @param {string} combination */
export function queryOf(subject, text, combination) {
    const { keepGoing, eventsMax } = settingsOf(subject, text, combination);
    const others = {
        keep_going: keepGoing,
        events_max: eventsMax > EVENTS_MAX && eventsMax,
        engine: isOfLibrary(subject) && subject.engine,
        with: combination,
    };
    const query = new URLSearchParams({ seed: '' });
    for (const [name, value] of Object.entries(others)) if (value) query.set(name, `${value}`);
    return `${query}`;
}

/** @param {string} text @param {URLSearchParams} query @returns {Subject} */
export const subjectOf = (text, query) => ({
    text,
    keep_going: query.has('keep_going'),
    eventsMax: Number(query.get('events_max')) || 0,
    engine: query.get('engine'),
});
