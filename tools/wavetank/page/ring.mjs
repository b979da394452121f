// ring.mjs - one moment of a run as SVG: a ring of servers, or their logs aligned by index.
// Each part that offers actions has a data-part: "server 0", "link 0 2" or "message 12".
import { isHeld } from './traffic.mjs';

/**
 * @typedef {import('./traffic.mjs').Traffic} Traffic
 * @typedef {import('./traffic.mjs').Message} Message
 * @typedef {[index: number, term: number, text: string]} Entry
 * @typedef {{name: string, site: string, role: string, term: number, commit: number, log: Entry[]}} Server
 * @typedef {{x: number, y: number}} Point
 */

const SERVER_RADIUS = 36;
const MESSAGE_RADIUS = 11;
const SITE_DISTANCE = 84; // from the ring to the arc of a site, which runs outside the logs
const RING_ENTRIES = 4; // of each log
const ALL_LINKS_MAX = 9; // with more servers, only cut links are drawn

/** @param {Element} parent @param {string} tag @param {object} attributes @param {string | number} [text] */
function add(parent, tag, attributes, text = '') {
    const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    element.textContent = String(text);
    return parent.appendChild(element);
}

/** @param {Element} svg @param {string} part @param {string} css @param {string} label */
function addButton(svg, part, css, label) {
    const group = add(svg, 'g', { 'data-part': part, class: css, role: 'button', tabindex: 0, 'aria-label': label });
    add(group, 'title', {}, label);
    return group;
}

/** @param {string} text @param {number} length */
const shorten = (text, length) => ([...text].length > length ? [...text].slice(0, length - 1).join('') + '…' : text);
/** @param {Point} a @param {Point} b */
const distance = (a, b) => Math.hypot(b.x - a.x, b.y - a.y);

/** @param {Point} a @param {Point} b @param {number} ahead pixels from a @param {number} aside pixels to the right */
function along(a, b, ahead, aside = 0) {
    const [dx, dy] = [b.x - a.x, b.y - a.y].map(d => d / (distance(a, b) || 1));
    return { x: a.x + dx * ahead - dy * aside, y: a.y + dy * ahead + dx * aside };
}

/** @param {number} radius @param {number} angle clockwise from the top */
const onRing = (radius, angle) => ({ x: radius * Math.sin(angle), y: -radius * Math.cos(angle) });

/** @param {Point[]} points */
const pathOf = (...points) => 'M' + points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L');

/**
 * @param {Element} svg @param {Server} server @param {Entry} entry
 * @param {Point & {width: number, height: number}} box
 */
function drawEntry(svg, server, [index, term, text], box) {
    const committed = index <= server.commit;
    const group = add(svg, 'g', { class: committed ? 'slot committed' : 'slot' });
    add(group, 'title', {}, `entry ${index} of term ${term}: ${text}${committed ? ', committed' : ''}`);
    add(group, 'rect', { ...box, class: `t${term % 8}` });
    add(group, 'text', { x: box.x + box.width / 2, y: box.y + 14 }, term > 99 && box.width < 40 ? term : `T${term}`);
    if (committed) add(group, 'path', { d: `M${box.x} ${box.y + box.height + 2}h${box.width}` });
    return group;
}

/** @param {Element} svg @param {Server} server @param {number} position @param {Point} center */
function drawServer(svg, server, position, { x, y }) {
    const { name, role, term, commit, log } = server;
    const group = addButton(svg, `server ${position}`, `server ${role}`, `${name}, ${role}, term ${term}, commit ${commit}`);
    add(group, 'circle', { cx: x, cy: y, r: SERVER_RADIUS });
    add(group, 'text', { x, y: y - 9, class: name.length > 4 ? '' : 'large' }, shorten(name, 8));
    add(group, 'text', { x, y: y + 7 }, role.replace('pre_candidate', 'pre-vote'));
    add(group, 'text', { x, y: y + 23 }, `T${term}`);
    const entries = log.slice(-RING_ENTRIES);
    const left = x - entries.length * 13;
    const top = y < 0 ? y - SERVER_RADIUS - 28 : y + SERVER_RADIUS + 6;
    if (entries[0]?.[0] > 1) add(svg, 'text', { x: left - 8, y: top + 14 }, '…');
    entries.forEach((entry, i) => drawEntry(svg, server, entry, { x: left + i * 26, y: top, width: 25, height: 19 }));
}

/**
 * A link that is cut one way has an arrowhead in the direction that still works.
 * @param {Element} svg @param {Server[]} servers @param {Point[]} centers
 * @param {(from: number, to: number) => boolean} isCut
 */
function drawLinks(svg, servers, centers, isCut) {
    for (let i = 0; i < servers.length; i++) {
        for (let k = i + 1; k < servers.length; k++) {
            const [from, to] = isCut(k, i) && !isCut(i, k) ? [k, i] : [i, k];
            const cut = isCut(from, to);
            const oneWay = cut && !isCut(to, from);
            if (!cut && servers.length > ALL_LINKS_MAX) continue;
            const label = `link ${servers[from].name} ${oneWay ? '->' : '<->'} ${servers[to].name}${cut ? ', cut' : ''}`;
            const group = addButton(svg, `link ${i} ${k}`, cut ? 'link severed' : 'link', label);
            const [a, b] = [centers[from], centers[to]];
            const d = pathOf(along(a, b, SERVER_RADIUS), along(b, a, SERVER_RADIUS));
            add(group, 'path', { d, class: 'reach' });
            add(group, 'path', { d, class: 'wire' });
            if (oneWay) add(group, 'path', { d: pathOf(along(a, b, 52, 7), along(a, b, 39), along(a, b, 52, -7)), class: 'open_end' });
        }
    }
}

/** @type {Map<number, Point>} Where each message was drawn last; it moves on from there. */
let lastPlaces = new Map();

/**
 * Messages keep to the right and queue behind older ones. The link's menu lists those that do not fit.
 * @param {Element} svg @param {Server[]} servers @param {Point[]} centers @param {Traffic} traffic
 * @param {number} at
 */
function drawMessages(svg, servers, centers, traffic, at) {
    const isStalled = traffic.stallsAt(at);
    const margin = SERVER_RADIUS + MESSAGE_RADIUS;
    const duration = matchMedia('(prefers-reduced-motion: reduce)').matches ? 0 : 200;
    /** @type {Map<number, Point>} */
    const places = new Map();
    for (const message of traffic.messagesAt(at)) {
        const { id, from, to, type, sent, end } = message;
        const [a, b] = [centers[from], centers[to]];
        const progress = end === Infinity ? 0.7 : ((at - sent + 1) / (end - sent + 1)) * (message.lost ? 0.5 : 1);
        const stalls = isStalled(message);
        const wanted = margin + (stalls ? 0 : progress) * (distance(a, b) - 2 * margin);
        const taken = [...places.values()];
        const place = [0, -12, -24, -36, -48, -72, -96, 12, 24, 48]
            .map(shift => wanted + shift)
            .filter(ahead => ahead >= margin && ahead <= distance(a, b) - margin + 1)
            .map(ahead => along(a, b, ahead, MESSAGE_RADIUS + 2))
            .find(point => taken.every(other => distance(point, other) > 2 * MESSAGE_RADIUS));
        if (!place) continue;
        places.set(id, place);
        const state = message.lost && at === end ? 'lost' : isHeld(message, at) ? 'held' : stalls ? 'stalled' : '';
        const letter = /Vote/.test(type) ? 'V' : /Snap/.test(type) ? 'S' : /App/.test(type) ? 'A' : type[0];
        const label = `#${id} ${type} ${servers[from].name} -> ${servers[to].name} ${state}`.trim();
        const css = `message ${letter === 'V' ? 'vote' : ''} ${message.reply ? 'reply' : ''} ${state}`;
        const group = addButton(svg, `message ${id}`, css, label);
        const heading = { x: place.x + b.x - a.x, y: place.y + b.y - a.y };
        add(group, 'path', { d: pathOf(along(place, heading, 8, 7), along(place, heading, 18), along(place, heading, 8, -7)) });
        add(group, 'circle', { cx: place.x, cy: place.y, r: MESSAGE_RADIUS });
        add(group, 'text', { x: place.x, y: place.y + 4 }, state === 'lost' ? '✕' : state ? '‖' : letter);
        const last = lastPlaces.get(id) ?? along(a, b, SERVER_RADIUS);
        group.animate({ translate: [`${last.x - place.x}px ${last.y - place.y}px`, '0 0'] }, duration);
    }
    lastPlaces = places;
}

/** The positions of the servers, with those of a site together. @param {Server[]} servers */
function orderBySite(servers) {
    const firsts = servers.map(({ site }, i) => (site ? servers.findIndex(other => other.site === site) : i));
    return [...servers.keys()].sort((a, b) => firsts[a] - firsts[b]);
}

/**
 * An arc around the servers of each site, with its name on it.
 * @param {Element} svg @param {string[]} sites of each place on the ring @param {number} radius
 */
function drawSites(svg, sites, radius) {
    const step = (2 * Math.PI) / sites.length;
    const reach = Math.min(0.4 * step, 0.3);
    for (const site of new Set(sites.filter(Boolean))) {
        const [from, to] = [sites.indexOf(site) * step - reach, sites.lastIndexOf(site) * step + reach];
        const [a, b, middle] = [from, to, (from + to) / 2].map(angle => onRing(radius, angle));
        const group = add(svg, 'g', { class: 'site_arc' });
        add(group, 'path', { d: `${pathOf(a)}A${radius} ${radius} 0 ${+(to - from > Math.PI)} 1 ${b.x} ${b.y}` });
        add(group, 'text', { x: middle.x, y: middle.y + 4 }, shorten(site, 10));
    }
}

/**
 * @param {SVGElement} svg @param {Server[]} servers @param {Traffic} traffic @param {number} at
 * @param {string} latencies
 */
export function drawRing(svg, servers, traffic, at, latencies) {
    const focused = svg.querySelector(':focus')?.getAttribute('data-part');
    const radius = Math.max(140, servers.length * 24);
    const order = orderBySite(servers);
    const centers = servers.map((_, i) => onRing(radius, (2 * Math.PI * order.indexOf(i)) / servers.length));
    const hasSites = servers.some(server => server.site);
    const half = radius + (hasSites ? SITE_DISTANCE + 36 : 68);
    const bottom = hasSites ? radius + SITE_DISTANCE + 10 : Math.max(...centers.map(center => center.y)) + 68;
    const lines = latencies ? latencies.split(' · ') : [];
    const height = half + bottom + 15 * lines.length;
    svg.setAttribute('viewBox', `${-half} ${-half} ${2 * half} ${height}`);
    svg.style.minWidth = `${2 * half * 0.92}px`; // its text of 12 pixels keeps 11
    svg.style.minHeight = `${height * 0.92}px`;
    svg.style.maxHeight = `${height * 1.6}px`;
    svg.replaceChildren();
    drawSites(svg, order.map(i => servers[i].site), radius + SITE_DISTANCE);
    lines.forEach((line, i) => add(svg, 'text', { x: 0, y: bottom + 15 * i + 11, class: 'aside' }, line));
    servers.forEach((server, i) => drawServer(svg, server, i, centers[i]));
    drawLinks(svg, servers, centers, traffic.cutsAt(at));
    drawMessages(svg, servers, centers, traffic, at);
    if (focused) focusPart(svg, focused);
}

/** If the part is gone, a message or else a server takes the focus. @param {Element} svg @param {string} part */
export function focusPart(svg, part) {
    const found = [`[data-part="${part}"]`, '.message', '.server'].map(query => svg.querySelector(query)).find(Boolean);
    if (found instanceof SVGElement) found.focus({ preventScroll: true });
}

/** @param {SVGElement} svg @param {Server[]} servers */
export function drawLogs(svg, servers) {
    const [left, column, row] = [130, 72, 52];
    const indexes = [...new Set(servers.flatMap(({ log }) => log.map(([index]) => index)))].sort((a, b) => a - b);
    const width = left + column * Math.max(1, indexes.length);
    svg.setAttribute('viewBox', `0 0 ${width} ${28 + row * servers.length}`);
    svg.style.width = `${width}px`;
    svg.replaceChildren();
    add(svg, 'text', { x: left / 2, y: 16 }, indexes.length ? 'index' : 'no entries');
    indexes.forEach((index, i) => add(svg, 'text', { x: left + column * (i + 0.5), y: 16 }, index));
    orderBySite(servers).forEach((position, i) => {
        const server = servers[position];
        const y = 28 + row * i;
        add(svg, 'text', { x: left / 2, y: y + 15, class: 'large' }, shorten(server.name, 12));
        add(svg, 'text', { x: left / 2, y: y + 31 }, `${server.role} T${server.term}`);
        if (server.site) add(svg, 'text', { x: left / 2, y: y + 44, class: 'aside' }, shorten(server.site, 16));
        for (const entry of server.log) {
            const x = left + column * indexes.indexOf(entry[0]);
            const group = drawEntry(svg, server, entry, { x, y, width: column - 2, height: 36 });
            add(group, 'text', { x: x + column / 2, y: y + 30 }, shorten(entry[2].replace(/^command "(.*)"$/, '$1'), 9));
        }
    });
}
