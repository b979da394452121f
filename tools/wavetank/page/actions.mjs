// actions.mjs - what a click in the ring offers. Every action is a line of the scenario language.
import { isHeld } from './traffic.mjs';

/**
 * @typedef {import('./menu.mjs').Menu} Menu
 * @typedef {import('./traffic.mjs').Message} Message
 * @typedef {object} Stage The run at the point where new lines go.
 * @property {string} text The scenario.
 * @property {number} line New lines go before this one.
 * @property {number} at The last event before that line.
 * @property {number[]} lines The line of each event.
 * @property {import('./ring.mjs').Server[]} servers
 * @property {import('./traffic.mjs').Traffic} traffic
 * @property {(line: number) => boolean} isEditable
 * @property {(text: string, line: number) => void} write
 * @property {(seq: number) => void} go
 */

/** @type {Record<string, string>} A command that each application accepts. */
const WRITES = { counter: 'add 1', kv: 'append x a', bank: 'open alice', queue: 'put jobs a', lock: 'acquire door alice' };

/**
 * @param {Stage} stage
 * @param {(false | string[])[]} rows line, hint, and what is written if that is more; false if it does not apply
 */
const offer = (stage, rows) =>
    rows.flatMap(row => (row ? [{ label: row[0], hint: row[1], act: () => stage.write(row[2] ?? row[0], stage.line) }] : []));

/** Cuts add up, so a partition that moves needs `heal` first. @param {Stage} stage @param {string[][]} sides */
function partitionRow(stage, sides) {
    const line = `partition ${sides.map(side => side.join(' ')).join(' | ')}`;
    const isCut = stage.traffic.cutsAt(stage.at);
    const positions = sides.map(side => side.map(name => stage.servers.findIndex(server => server.name === name)));
    const moves = positions.some(side => side.some(a => side.some(b => a !== b && isCut(a, b))));
    return moves ? [line, 'heal, and cut the links between the sides', `heal\n${line}`] : [line, 'cut the links between the sides'];
}

/** Only a leader takes a command, and a scenario must ask for a refusal. @param {Stage} stage @param {string} line */
function refusedRow(stage, line) {
    let n = 1;
    while (new RegExp(`\\bw${n}\\b`).test(stage.text)) n++;
    return [line, 'it will refuse the command', `${line} as w${n}\nexpect w${n} refused`];
}

/** @param {Stage} stage @param {string[]} group @returns {Menu} */
function partitionMenu(stage, group) {
    const others = stage.servers.map(server => server.name).filter(name => !group.includes(name));
    const larger = others.map(name => ({
        label: `add ${name}`,
        hint: 'to this side',
        submenu: () => partitionMenu(stage, [...group, name]),
    }));
    const cut = offer(stage, [partitionRow(stage, [group, others])]);
    return { title: 'Partition', items: [...cut, ...(others.length > 1 ? larger : [])] };
}

/** @param {Stage} stage @param {number} position @returns {Menu} */
function serverMenu(stage, position) {
    const { name, role, term, commit } = stage.servers[position];
    const up = role !== 'crashed';
    const running = up && role !== 'paused';
    const isVoter = stage.traffic.factAt('voter', position, stage.at) ?? true;
    const takesCommands = role === 'leader' && !stage.traffic.factAt('transfers', position, stage.at);
    const command = WRITES[/^\s*app\s+(\w+)/m.exec(stage.text)?.[1] ?? 'counter'];
    const propose = `propose ${name} "${command}"`;
    const items = offer(stage, [
        running && role !== 'leader' && isVoter && [`timeout ${name}`, 'fire its election timer'],
        role === 'leader' && [`heartbeat ${name}`, 'contact the followers'],
        running && !!command && (takesCommands ? [propose, 'send it a command'] : refusedRow(stage, propose)),
        up ? [`crash ${name}`, 'stop it; only its disk survives'] : [`restart ${name}`, 'start it from its disk'],
        up && (running ? [`pause ${name}`, 'freeze it'] : [`resume ${name}`, 'let it continue']),
        stage.servers.length > 1 && [`isolate ${name}`, 'cut all its links'],
        [`expect ${name} ${role}${running ? ` term ${term} commit ${commit}` : ''}`, 'assert its state'],
    ]);
    const links = stage.servers
        .map((other, i) => ({ label: other.name, submenu: () => linkMenu(stage, position, i) }))
        .filter((_, i) => i !== position);
    const network = [
        { label: 'partition…', hint: 'choose the nodes on its side', submenu: () => partitionMenu(stage, [name]) },
        { label: 'link to…', submenu: () => ({ title: `Links of ${name}`, items: links }) },
    ];
    return { title: `${name}: ${role}, term ${term}`, items: [...items, ...(links.length ? network : [])] };
}

/** @param {Stage} stage @param {Message} message */
const routeOf = ({ servers }, { from, to }) => `${servers[from].name} -> ${servers[to].name}`;

/** @param {Stage} stage @param {number} one @param {number} other */
function holdRows({ servers, traffic, at }, one, other) {
    const [a, b] = [one, other].map(i => servers[i].name);
    const [forth, back] = [traffic.isLinkHeld(one, other, at), traffic.isLinkHeld(other, one, at)];
    const row = (/** @type {boolean} */ held, /** @type {string} */ link) =>
        held ? [`release ${link}`, 'let the held messages continue'] : [`hold ${link}`, 'make its messages wait'];
    return forth === back ? [row(forth, `${a} <-> ${b}`)] : [row(forth, `${a} -> ${b}`), row(back, `${b} -> ${a}`)];
}

/** @param {Stage} stage @param {number} one @param {number} other @returns {Menu} */
function linkMenu(stage, one, other) {
    const [a, b] = [one, other].map(i => stage.servers[i].name);
    const isCut = stage.traffic.cutsAt(stage.at);
    const [forth, back] = [isCut(one, other), isCut(other, one)];
    const items = offer(stage, [
        forth === back && [`${forth ? 'heal' : 'cut'} ${a} <-> ${b}`, 'both directions'],
        [`${forth ? 'heal' : 'cut'} ${a} -> ${b}`, 'one direction'],
        [`${back ? 'heal' : 'cut'} ${b} -> ${a}`, 'one direction'],
        ...holdRows(stage, one, other),
    ]);
    const messages = stage.traffic
        .messagesAt(stage.at)
        .filter(({ from, to, end }) => end > stage.at && [from, to].every(i => i === one || i === other))
        .map(m => ({ label: `#${m.id} ${m.type}…`, hint: routeOf(stage, m), submenu: () => messageMenu(stage, m) }));
    return { title: `Link between ${a} and ${b}`, items: [...items, ...messages] };
}

/**
 * The stage before the line that delivered a message; null if no line can intercept the message there.
 * If a `settle` also caused the message, the deliveries up to that cause are written out first.
 * @param {Stage} stage @param {Message} message @returns {Stage | null}
 */
function stageBeforeArrival(stage, { sent, end, lost }) {
    const line = stage.lines[end - 1];
    const starts = stage.traffic.commands.filter(seq => stage.lines[seq - 1] === line);
    if (lost || starts.length !== 1 || !stage.isEditable(line)) return null;
    if (sent > starts[0] && !/^\s*settle\s*(#.*)?$/.test(stage.text.split('\n')[line - 1])) return null;
    const deliveries = stage.traffic.messages
        .filter(other => !other.lost && other.end > starts[0] && other.end < sent)
        .sort((a, b) => a.end - b.end)
        .map(other => `deliver #${other.id}\n`);
    return { ...stage, line, at: Math.max(sent, starts[0]), write: text => stage.write(deliveries.join('') + text, line) };
}

/** @param {Stage} stage @param {Message} message @returns {Menu} */
function messageMenu(stage, message) {
    const { id, type, sent, end } = message;
    const title = `#${id} ${type} ${routeOf(stage, message)}`;
    const place = sent <= stage.at && stage.at < end ? stage : stageBeforeArrival(stage, message);
    const origin = { label: 'Go to where it was sent', act: () => stage.go(sent) };
    if (!place) return { title, note: 'No new line can intercept this message.', items: [origin] };
    const held = isHeld(message, place.at);
    const { traffic, at } = place;
    const { from, to } = message;
    const isBehind = traffic.isTcp && traffic.messagesAt(at).some(m => m.from === from && m.to === to && m.id < id);
    const waits = held || isBehind || traffic.stallsAt(at)(message);
    const items = offer(place, [
        !waits && place.servers[to].role !== 'paused' && [`deliver #${id}`, 'let it arrive'],
        [`drop #${id}`, 'lose it'],
        !traffic.isTcp && [`duplicate #${id}`, 'send a copy'],
        !traffic.isTcp && (held ? [`release #${id}`, 'stop holding it'] : [`hold #${id}`, 'make it wait']),
    ]);
    return { title, note: place === stage ? '' : `The action goes before line ${place.line}.`, items: [...items, origin] };
}

/** @param {Stage} stage @param {string} part as ring.mjs names it @returns {Menu} */
export function menuOf(stage, part) {
    const [one, other] = part.split(' ').slice(1).map(Number);
    const message = part.startsWith('message') && stage.traffic.messages.find(({ id }) => id === one);
    if (message) return messageMenu(stage, message);
    return part.startsWith('link') ? linkMenu(stage, one, other) : serverMenu(stage, one);
}

/** Inserts lines, indented like the command above them. @param {string} text @param {number} line @param {string} added */
export function insertLines(text, line, added) {
    const lines = text.split('\n');
    const above = lines.slice(0, line - 1);
    const indent = /^\s*/.exec(above.filter(row => row.trim()).at(-1) ?? '')?.[0] ?? '';
    return [...above, added.replace(/^/gm, indent), lines.slice(line - 1).join('\n')].join('\n');
}

/** @param {string} name */
export const bugLine = name => new RegExp(`^[ \\t]*bug[ \\t]+${name}\\b.*\\n?`, 'm');

/** Removes the bug's line, or adds one after the description and the cluster. @param {string} text @param {string} name */
export function toggleBug(text, name) {
    if (bugLine(name).test(text)) return text.replace(bugLine(name), '');
    const opening = /^(?:\s*(?:#.*|(?:scenario|about|cite|cluster|with)\b(?:"""[^]*?"""|.)*)\n)*/;
    const head = opening.exec(text + '\n')?.[0] ?? '';
    return `${head}bug ${name}\n${text.slice(head.length)}`;
}
