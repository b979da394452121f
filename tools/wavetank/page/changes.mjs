// changes.mjs - the one history of a scenario's text, for keys, the ring and the menus.

export class Changes {
    /** @param {string} text */
    constructor(text) {
        this.texts = [text];
        this.place = 0;
        this.typedUpTo = -1; // the next letter there belongs to the last change
    }

    text() {
        return this.texts[this.place];
    }

    /** Letters that are typed in a row are one change, and a new line begins another.
     * @param {string} text @param {number} [caret] behind the letter, if one was typed */
    add(text, caret = -1) {
        if (text === this.text()) return;
        const goesOn = caret === this.typedUpTo + 1 && caret > 0 && text.length === this.text().length + 1;
        if (!goesOn) this.place++;
        this.texts.splice(this.place, Infinity, text);
        this.typedUpTo = caret;
    }

    /** @param {number} by -1 to undo, 1 to redo @returns {boolean} whether there was such a change */
    move(by) {
        if (this.texts[this.place + by] === undefined) return false;
        this.place += by;
        this.typedUpTo = -1;
        return true;
    }
}

/** The place in `after` behind what differs from `before`. @param {string} before @param {string} after */
export function endOfChange(before, after) {
    const shorter = Math.min(before.length, after.length);
    let head = 0;
    while (head < shorter && before[head] === after[head]) head++;
    let tail = 0;
    while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
    return after.length - tail;
}
