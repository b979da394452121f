// traffic.mjs - the messages and links of a run, from the rows that traces/export/page.c writes.
// Servers are positions in the run's list of nodes. Moments are event numbers.

/**
 * @typedef {object} Message
 * @property {number} id
 * @property {number} from
 * @property {number} to
 * @property {string} type
 * @property {boolean} reply
 * @property {number} sent
 * @property {number} end Its delivery or loss; Infinity if it stays in flight.
 * @property {boolean} lost
 * @property {[number, boolean][]} holds When it was held (true) or released (false).
 */

export class Traffic {
    /** @param {[number, string, ...any[]][]} rows */
    constructor(rows) {
        /** @type {Message[]} */
        this.messages = [];
        /** @type {{seq: number, links: string[]}[]} */
        this.cuts = [];
        /** @type {{seq: number, first: number, from: number, to: number, end: number, ofCall: boolean}[]} */
        this.stalls = [];
        /** @type {{seq: number, from: number, to: number, end: number}[]} */
        this.heldLinks = [];
        /** @type {{seq: number, kind: string, server: number, holds: boolean}[]} */
        this.facts = [];
        this.isTcp = false;
        /** @type {number[]} */
        this.commands = [];
        /** @type {{seq: number, number: number}[]} */
        this.sections = [];
        /** The invariant that the run violates, if any. */
        this.violation = '';
        /** @type {Map<number, Message>} */
        const byId = new Map();
        for (const [seq, kind, value, from, to, ...rest] of rows) {
            const message = byId.get(value);
            if (kind === 'send') {
                const [type, reply] = rest;
                const added = { id: value, from, to, type, reply, sent: seq, end: Infinity, lost: false, holds: [] };
                byId.set(value, added);
                this.messages.push(added);
            } else if (kind === 'stall') {
                const [end, ofCall] = rest;
                this.stalls.push({ seq, first: value, from, to, end: end || Infinity, ofCall });
            } else if (kind === 'links') this.cuts.push({ seq, links: value });
            else if (kind === 'held link') this.heldLinks.push({ seq, from, to, end: value || Infinity });
            else if (kind === 'voter' || kind === 'transfers') this.facts.push({ seq, kind, server: from, holds: value });
            else if (kind === 'tcp') this.isTcp = true;
            else if (kind === 'command') this.commands.push(seq);
            else if (kind === 'section') this.sections.push({ seq, number: value });
            else if (kind === 'violation') this.violation ||= value;
            else if (kind === 'hold' || kind === 'release') message?.holds.push([seq, kind === 'hold']);
            else if (message) Object.assign(message, { end: seq, lost: kind === 'drop' });
        }
    }

    /** The messages in flight, oldest first, including one that ends now. @param {number} at */
    messagesAt(at) {
        return this.messages.filter(message => message.sent <= at && at <= message.end);
    }

    /** @param {number} at @returns {(from: number, to: number) => boolean} whether a link is cut */
    cutsAt(at) {
        const links = this.cuts.filter(cut => cut.seq <= at).at(-1)?.links;
        return (from, to) => links?.[from][to] === '1';
    }

    /** @param {number} from @param {number} to @param {number} at */
    isLinkHeld(from, to, at) {
        return this.heldLinks.some(held => held.from === from && held.to === to && held.seq <= at && at < held.end);
    }

    /** Undefined before its first row. @param {'voter' | 'transfers'} kind @param {number} server @param {number} at */
    factAt(kind, server, at) {
        return this.facts.filter(row => row.kind === kind && row.server === server && row.seq <= Math.max(at, 1)).at(-1)?.holds;
    }

    /** @param {number} at @returns {(message: Message) => boolean} whether TCP keeps a message back */
    stallsAt(at) {
        const open = this.stalls.filter(stall => stall.seq <= at && at < stall.end);
        return ({ id, from, to }) =>
            open.some(s => s.from === from && s.to === to && (s.ofCall ? s.first === id : s.first <= id));
    }

    /** The section's number; a preset counts as part of the first. @param {number} at */
    sectionAt(at) {
        return this.sections.filter(section => section.seq <= at).at(-1)?.number || 1;
    }
}

/** @param {Message} message @param {number} at */
export function isHeld(message, at) {
    return message.holds.filter(([seq]) => seq <= at).at(-1)?.[1] ?? false;
}
