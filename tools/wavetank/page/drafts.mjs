// drafts.mjs - what the user has written, in the browser's storage.
//
// Each draft has a key of its own, and a tab replaces only the value that it has read or written
// itself. If another tab has changed it, the draft gets a new key, so both texts stay.

/**
 * @typedef {object} Draft
 * @property {string} key
 * @property {string} text
 * @property {string} settings those of its run, as in a link
 * @property {number} savedAt in ms since 1970
 */

const PREFIX = 'wavetank.draft.';

/** Storage may be forbidden or full. @template T @param {(storage: Storage) => T} use @returns {T | null} */
export function withStorage(use) {
    try {
        return use(localStorage);
    } catch {
        return null;
    }
}

/** @param {string} key @returns {Draft | null} */
function read(key) {
    const draft = withStorage(storage => JSON.parse(storage.getItem(key) ?? 'null'));
    return typeof draft?.text === 'string' ? { ...draft, key } : null;
}

export class Drafts {
    constructor() {
        /** @type {Map<string, Draft>} those that the storage has refused; they last as long as the page */
        this.unsaved = new Map();
    }

    /** @param {string} key */
    get(key) {
        return this.unsaved.get(key) ?? read(key);
    }

    /** The newest comes first. */
    list() {
        const stored = withStorage(Object.keys)?.filter(key => key.startsWith(PREFIX)) ?? [];
        const keys = new Set([...stored, ...this.unsaved.keys()]);
        return [...keys].flatMap(key => this.get(key) ?? []).sort((a, b) => b.savedAt - a.savedAt);
    }

    /** Whether another tab has changed or deleted it. @param {Draft} draft */
    isOutdated(draft) {
        return this.get(draft.key)?.text !== draft.text;
    }

    /** @param {Draft | null} previous @param {Omit<Draft, 'key'>} content @returns {Draft} */
    save(previous, { text, settings, savedAt }) {
        const key = previous && !this.isOutdated(previous) ? previous.key : PREFIX + crypto.getRandomValues(new Uint32Array(2)).join('');
        const draft = { key, text, settings, savedAt };
        this.unsaved.set(key, draft);
        withStorage(storage => {
            storage.setItem(key, JSON.stringify({ text, settings, savedAt }));
            this.unsaved.delete(key);
        });
        return draft;
    }

    /** @param {Draft} draft */
    remove(draft) {
        if (this.isOutdated(draft)) return;
        this.unsaved.delete(draft.key);
        withStorage(storage => storage.removeItem(draft.key));
    }
}
