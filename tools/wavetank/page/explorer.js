// explorer.js - a run as one looks at it: its pictures, and every node at any moment.

// ---- pictures: only those near what is in view are there ----------------------------------------

const NAMES_HEIGHT = 24; // pixels, of the heading with the servers' names
let boxes = [];
// One that is as it was stays where it is.
function layPictures(svgs) {
    const old = new Map(boxes.map(box => [box.svg, box]));
    boxes = svgs.map(svg => old.get(svg) ?? makeBox(svg));
    const kept = new Set(boxes);
    for (const box of old.values()) if (!kept.has(box)) box.at.remove();
    boxes.forEach(({ at }, i) => {
        if ($('pictures').children[i] !== at)
            $('pictures').insertBefore(at, $('pictures').children[i] ?? null);
    });
    for (const box of boxes) if (box.parts) paint(box);
    mountVisible();
}
// No text is shown below 11 pixels. The smallest of a picture has 10, or 8 in the class u.
const enlargement = hasTinyText => 11 / (hasTinyText ? 8 : 10);
const legibleWidth = svg => Math.ceil(/viewBox="0 0 ([\d.]+)/.exec(svg)[1] * enlargement(/class="u[ "]/.test(svg)));
function keepLegible(element, svg) {
    element.style.setProperty('--legible', legibleWidth(svg) + 'px');
}
const MAIN_PADDING = 16; // pixels, of both sides
const neededWidth = run => Math.max(0, ...[...run.pictures, ...(run.summary ?? [])].map(legibleWidth)) + MAIN_PADDING;
// The room that pictures are drawn for; see page_picture_options() in C.
function widthOfPictures() {
    const room = $('main').clientWidth - (innerWidth > 860 ? MAIN_PADDING : 0);
    return Math.max(320, Math.min(1600, room - 2)); // sizes are rounded up
}
function showSvgs(element, svgs = []) {
    element.innerHTML = svgs.join('');
    svgs.forEach((svg, i) => keepLegible(element.children[i], svg));
}
function makeBox(svg) {
    const [, width, height] = /viewBox="0 0 ([\d.]+) ([\d.]+)"/.exec(svg);
    const at = make('div', 'picture');
    at.style.aspectRatio = `${width} / ${height}`;
    keepLegible(at, svg);
    return { at, svg, height, first: +(/<g data-seq="(\d+)"/.exec(svg)?.[1] ?? 0), parts: null };
}
function mount(box) {
    box.at.innerHTML = box.svg;
    for (const line of box.at.querySelectorAll('[data-from][data-load] > path:first-of-type')) {
        const reach = line.cloneNode(); // a thin arrow is hard to click
        reach.setAttribute('class', 'reach');
        line.before(reach);
    }
    box.parts = Array.from(box.at.querySelectorAll('[data-seq]'), g => {
        const seq = +g.dataset.seq;
        const from = +(g.dataset.from ?? seq);
        const isArrow = 'from' in g.dataset;
        const who = isArrow ? [from, seq].map(nodeOf) : g.dataset.node?.split(' ');
        return { box, g, seq, from, isArrow, isMoment: g.tagName === 'g' && !isArrow, who, css: '' };
    });
    paint(box);
}
function mountVisible() {
    if (view !== 'diagram') return;
    const places = boxes.map(box => box.at.getBoundingClientRect()); // first, for each change costs a layout
    boxes.forEach((box, i) => {
        const near = places[i].bottom > -innerHeight / 2 && places[i].top < 1.5 * innerHeight;
        if (near && !box.parts) mount(box);
        else if (!near && box.parts) {
            box.at.replaceChildren();
            box.parts = null;
        }
    });
}
// The servers' names stay at the top when those of the picture have scrolled away.
function showNames() {
    const { top, left } = $('main').getBoundingClientRect();
    const box = boxes.find(b => b.parts && b.at.getBoundingClientRect().bottom > top + NAMES_HEIGHT);
    const lifelines = [...shown.nodes, ...(shown.course?.lanes.filter(lane => lane.kind === 'outage').map(lane => lane.name) ?? [])];
    const isName = text => lifelines.some(name => name.startsWith(text.textContent.split(/[… ]/)[0]));
    const texts = view === 'diagram' && box ? [...box.at.querySelectorAll('text.n, text.b, text.c')].filter(isName) : [];
    const names = texts.filter(text => text.getAttribute('y') === texts[0].getAttribute('y'));
    const places = names.map(text => text.getBoundingClientRect());
    $('names').hidden = !(places[0]?.top < top);
    $('names').replaceChildren(
        ...names.map((text, i) => {
            const name = make('b', '', text.textContent);
            name.style.left = places[i].left + places[i].width / 2 - left + 'px';
            return name;
        }),
    );
}
// The last event of the last moment that is in view; the run's last event if its end is in view,
// or the summary of all of it.
function lastInView() {
    const { moment } = shown.events;
    const edge = $('main').getBoundingClientRect().bottom;
    if (shown.summary && !$('main').scrollTop) return moment.length;
    if (!(boxes.at(-1)?.at.getBoundingClientRect().bottom > edge + 12)) return moment.length;
    const inView = part => part.isMoment && placeOnScreen(part).bottom < edge;
    const last = boxes.flatMap(box => box.parts ?? []).sort((a, b) => b.seq - a.seq).find(inView)?.seq;
    if (!last) return at;
    return last >= moment.findLast(seq => seq) ? moment.length : Math.max(last, moment.lastIndexOf(last) + 1);
}
// Until the reader chooses an event, the slider, the table and the editor follow the diagram.
let following = false;
function followView() {
    mountVisible();
    if (shown && following && view === 'diagram' && shown.events.words.length) {
        const seq = lastInView();
        if (seq !== at) moveTo(seq, document.activeElement !== $('text'));
    }
    if (shown) showNames();
}
// Touches only what is different now.
function paint(box) {
    const now = at < shown.events.words.length ? moments[at - 1] : 0;
    for (const part of box.parts) {
        const { g, seq, from, isArrow, isMoment, who } = part;
        const css = [
            from > at && 'later',
            isArrow && from <= at && seq > at && 'flying',
            only !== null && who && !who.includes(only) && 'off',
            isMoment && seq === now && 'now',
            isMoment && ofLine.has(seq) && 'mine',
            isArrow && ofRequest.has(from) && 'path',
        ]
            .filter(Boolean)
            .join(' ');
        if (css === part.css) continue;
        if (part.css) g.classList.remove(...part.css.split(' '));
        if (css) g.classList.add(...css.split(' '));
        part.css = css;
    }
}
let ofLine = new Set(); // the moments that the line at hand led to
function paintAll() {
    const isChosen = (!following && !selector.excerpt) || document.activeElement === $('text');
    ofLine = (isChosen && momentsOf.get(lineAtHand)) || new Set();
    for (const box of boxes) if (box.parts) paint(box);
}
function reveal(moment) {
    if (view !== 'diagram') return;
    const place = placeOf(boxes, box => box.first, moment);
    const has = b => b && ['>', ' data-node', ' data-load'].some(end => b.svg.includes(`<g data-seq="${moment}"${end}`));
    const box = [0, -1, 1, -2].map(d => boxes[place + d]).find(has);
    if (!box) return;
    if (!box.parts) mount(box);
    const { top, bottom, left, right } = placeOnScreen(box.parts.find(p => p.isMoment && p.seq === moment));
    const { top: from, bottom: to } = $('main').getBoundingClientRect();
    const above = Math.max(NAMES_HEIGHT + 8, Math.min((to - from) * 0.35, to - from - (bottom - top) - 20));
    if (top < from + NAMES_HEIGHT || bottom > to - 20) $('main').scrollTop += top - from - above;
    const side = $('pictures').getBoundingClientRect();
    const isNarrow = right - left < side.width; // a band spans the whole picture
    if (isNarrow && (left < side.left || right > side.right)) $('pictures').scrollLeft += (left + right - side.left - side.right) / 2;
}
function placeOnScreen(part) {
    const { x, y, width, height } = (part.place ??= part.g.getBBox()); // once: a browser measures texts for it
    const picture = part.box.at.getBoundingClientRect();
    const scale = picture.height / part.box.height;
    const [top, left] = [picture.top + y * scale, picture.left + x * scale];
    return { top, left, bottom: top + height * scale, right: left + width * scale };
}

// ---- any moment of the run ----------------------------------------------------------------------

// Of events there are columns: at_us, line, cause, weight, node, moment and words; the number of an
// event is its place in them, from 1, and its weight one of these, or 0.
const CHANGE = 1;
const HELD = 2;
const FAILURE = 3;
let at = 0;
let only = null;
let back = [];
let states = [];
let listed = [];
let moments = []; // by event: the moment that shows it in the present diagram, or 0
let momentsOf = new Map();
const ENTRIES_SHOWN = 12; // of a log, as traces/export/page.c has it
const nodeOf = seq => shown.nodes[shown.events.node[seq - 1] - 1] ?? '';
const failedLine = run => lineOf(run, +/^line (\d+)/.exec(run.why)?.[1]);
// Such a line had no effect, which is judged at the end. A trace alone shows that by later lines.
const failsAtIdleLine = run =>
    run.result === 'failed' && (!!run.idle || (failedLine(run) < run.events.line.at(-1) && !run.events.weight.includes(FAILURE)));
// The next that failed, also from the beginning on; 0: none did. A command that fails, such as
// `elect`, has no event for that, and ends the run.
const failureBehind = seq =>
    (failsAtIdleLine(shown) && Math.max(1, shown.events.line.lastIndexOf(failedLine(shown)) + 1)) ||
    shown.events.weight.indexOf(FAILURE, seq) + 1 ||
    shown.events.weight.indexOf(FAILURE) + 1 ||
    (shown.result === 'failed' ? shown.events.weight.length : 0);
// The guilty step or the outage that the report names. An author wants the failed line instead.
const faultOrFailure = seq => (shown === subject && !failsAtIdleLine(shown) && shown.fault) || failureBehind(seq);

function clearRun() {
    stopPlaying();
    shown = null;
    showCourse();
    layPictures([]);
    $('names').hidden = true;
    $('tab_timeline').hidden = view !== 'timeline';
    for (const name of ['overview', 'ring', 'logs', 'nodes', 'now', 'row', 'position', 'list', 'library']) $(name).replaceChildren();
}
const panels = Object.fromEntries(
    ['left', 'help', 'nodes'].map(name => [name, new Panel(document.getElementById(name), document.getElementById(name + '_edge'))]),
);
// A stored run is opened for its diagram, so the editor is folded if many nodes do not fit beside it.
// On a low screen, the table of nodes gives way to the timeline.
function makeRoom(run) {
    const EDITOR_WIDTH_MIN = 430;
    const isDesk = innerWidth > 860;
    const isWide = neededWidth(run) + EDITOR_WIDTH_MIN > innerWidth;
    const isCrowded = run === subject && isDesk && run.nodes.length > 3 && (!!run.course || isWide);
    panels.left.suggest(isCrowded && (innerHeight < 860 || isWide));
    panels.nodes.suggest((isCrowded && innerHeight < 1100) || (isDesk && !!run.course && innerHeight < 860));
}
// Of the whole run, or of a part that begins with the event `first`.
function showDiagram(pictures, itsMoments, first = 1) {
    const { line } = shown.events;
    moments = line.map((_, i) => itsMoments[i + 1 - first] ?? 0);
    momentsOf = new Map();
    moments.forEach((seq, i) => {
        if (!seq) return;
        if (!momentsOf.has(line[i])) momentsOf.set(line[i], new Set());
        momentsOf.get(line[i]).add(seq);
    });
    ofLine = momentsOf.get(lineAtHand) ?? new Set();
    layPictures(pictures);
}
function showRun(run, fromStart) {
    const hadMore = $('main').scrollTop;
    shown = run;
    traffic = new Traffic(run.traffic);
    stopPlaying();
    only = null;
    back = [];
    const { line, moment, words } = run.events;
    listed = words.map((_, i) => i + 1);
    emptyList();
    states = run.nodes.map(() => []);
    for (const [seq, node, is, role, term, vote, commit, entries, added] of run.states) {
        const history = states[node];
        const before = history.at(-1)?.log;
        const log = added ? [...before, ...entries].slice(-ENTRIES_SHOWN) : (entries ?? before);
        history.push({ seq, role: is || role, term, vote, commit, log });
    }
    document.title = (run.title || 'run') + ' · Wavetank';
    $('slider').max = at = words.length;
    const failure = failureBehind(0);
    $('to_failure').disabled = !failure;
    showCourse();
    makeRoom(run);
    showSvgs($('overview'), run.summary);
    showDiagram(run.pictures, moment);
    showSvgs($('view_timeline'), run.timeline);
    $('tab_timeline').hidden = !run.timeline;
    if (run.opens_on_timeline && fromStart) chooseTab('timeline');
    else if (!run.timeline && view === 'timeline') chooseTab('diagram');
    $('main').scrollTop = fromStart ? 0 : hadMore;
    showMoment();
    following = true;
    if (fromStart && failure) go(faultOrFailure(0));
    if (fromStart && run.summary && (!failure || at === failure)) $('main').scrollTop = 0; // it shows the failure too
    const lineOfFailure = failsAtIdleLine(run) ? failedLine(run) : line[failure - 1];
    if (fromStart && !gap && lineOfFailure) putCaret(lineOfFailure);
    else if (following && document.activeElement === $('text')) followCaret();
    followView();
}
// The place of the last that is not past a number, or 0: all lists here are in the order of events.
function placeOf(list, numberOf, number) {
    let low = 0;
    let high = list.length - 1;
    while (low < high) {
        const middle = (low + high + 1) >> 1;
        if (numberOf(list[middle]) <= number) low = middle;
        else high = middle - 1;
    }
    return low;
}
const stateOf = (node, seq) => states[node][placeOf(states[node], state => state.seq, seq)];
function moveTo(seq, withLine) {
    at = Math.max(1, Math.min(shown.events.words.length, seq));
    const line = withLine && shown.events.line[at - 1];
    if (line) light(line);
    paintAll();
    showMoment();
    revealLine(line);
}
function go(seq, remember) {
    if (!shown?.events.words.length) return;
    stopPlaying();
    following = false;
    if (remember) back.push(at);
    moveTo(seq, true);
    reveal(moments.find((moment, i) => moment && i >= at - 1)); // a stall of TCP has no row
}
// The rows of the summary are [event, text]. Several may begin at one event; then the current one
// is the one that a key has chosen, or else the first. Before the first row, it is -1.
let chosenRow = null;
function currentRow() {
    if (chosenRow?.[0] !== at || !shown.rows.includes(chosenRow)) chosenRow = shown.rows.find(([seq]) => seq === at);
    return chosenRow ? shown.rows.indexOf(chosenRow) : shown.rows.findLastIndex(([seq]) => seq < at);
}
function stepRow(by) {
    const here = currentRow();
    const row = shown.rows[here + (by > 0 || chosenRow ? by : 0)];
    if (!row) return;
    chosenRow = row;
    go(row[0], true);
}
function showRow() {
    const here = currentRow();
    const text = shown.rows[here]?.[1] ?? '';
    $('row').replaceChildren(make('i', '', text && `row ${here + 1} of ${shown.rows.length}: `), text);
    $('row').title = text;
}
const ms = us => (us / 1000).toFixed(us % 1000 ? 1 : 0) + ' ms';
function showMoment() {
    const { at_us, cause, weight, words, origins } = shown.events;
    const text = words[at - 1] ?? '';
    $('slider').value = at;
    document.body.classList.toggle('at_fault', at === shown.fault); // what follows it stays readable
    if (shown.course) timeline.showCursor(at_us[at - 1]);
    $('position').textContent = `event ${at} of ${words.length}`;
    $('now').replaceChildren(make('b', '', text && `${ms(at_us[at - 1])}  ${nodeOf(at)}`), ' ' + text);
    $('now').title = text;
    $('origin').hidden = !origins;
    $('origin').textContent = origins?.[at - 1] ?? '';
    $('library').hidden = !shown.library;
    $('library').textContent = shown.library?.[at] ?? '';
    $('now').className = weight[at - 1] === FAILURE ? 'failed' : '';
    $('to_cause').setAttribute('aria-disabled', !cause[at - 1]); // a line of the scenario has none
    showRow();
    showNodes();
    drawView();
    showList(true);
}
function showNodes() {
    const table = make('table');
    const head = make('tr');
    for (const name of ['node', 'role', 'term', 'vote', 'commit', 'log']) head.append(make('th', '', name));
    table.append(head);
    shown.nodes.forEach((name, i) => {
        const now = stateOf(i, at);
        const before = stateOf(i, at - 1);
        const row = make('tr');
        const button = make('button', '', name);
        const first = make('td');
        button.title = `only ${name}` + (i < 9 ? ` (${i + 1})` : '');
        button.setAttribute('aria-pressed', only === name);
        button.onclick = () => filter(name);
        first.append(button);
        if (shown.sites?.[i]) first.append(make('span', 'legend', shown.sites[i]));
        row.append(first);
        for (const key of ['role', 'term', 'vote', 'commit']) {
            const cell = make('td', now[key] !== before[key] ? 'new' : '');
            if (key === 'role') cell.append(make('span', 'role ' + now.role, now.role.replace('_', '-')));
            else cell.textContent = now[key] === '' ? '–' : now[key];
            row.append(cell);
        }
        row.append(logOf(now, now.log !== before.log));
        table.append(row);
    });
    const focused = Array.from($('nodes').querySelectorAll('button')).indexOf(document.activeElement);
    $('nodes').replaceChildren(table);
    if (focused >= 0) table.querySelectorAll('button')[focused]?.focus();
}
function logOf({ log, commit }, isNew) {
    const cell = make('td', isNew ? 'new' : '');
    if (log[0]?.[0] > 1) cell.append('… ');
    for (const [index, term, what] of log) {
        const entry = make('span', `entry t${term % 8} ${index <= commit ? 'committed' : ''}`, term);
        entry.title = `entry ${index} of term ${term}: ${what}${index <= commit ? ', committed' : ''}`;
        cell.append(entry);
    }
    return cell;
}
function filter(name) {
    only = only === name ? null : name;
    const { words } = shown.events;
    listed = words
        .map((_, i) => i + 1)
        .filter(seq => {
            const node = nodeOf(seq);
            return only === null || !node || node === only || words[seq - 1].split(/[^\w-]+/).includes(only);
        });
    emptyList();
    paintAll();
    showMoment();
}

// Only the rows that can be seen exist, and they stay while they can.
let rows = new Map();
function showList(follow) {
    const list = $('list');
    if (!list.clientHeight || !shown) return;
    const place = placeOf(listed, seq => seq, at);
    const height = list.clientHeight;
    if (follow && (place * ROW < list.scrollTop + ROW || place * ROW > list.scrollTop + height - 3 * ROW))
        list.scrollTop = place * ROW - height * 0.4;
    const from = Math.max(0, Math.floor(list.scrollTop / ROW) - 5);
    const why = new Set(shown.events.weight[at - 1] === FAILURE ? shown.dependencies : []);
    for (let seq = at; seq && why.size < 200; seq = shown.events.cause[seq - 1]) why.add(seq);
    const seen = listed.slice(from, from + Math.ceil(height / ROW) + 10);
    const kept = new Set(seen);
    for (const [seq, row] of rows) if (!kept.has(seq) && rows.delete(seq)) row.remove();
    let last = list.firstChild;
    for (const seq of seen) {
        const row = rows.get(seq) ?? makeRow(seq);
        const weight = shown.events.weight[seq - 1];
        if (last.nextSibling !== row) last.after(row);
        last = row;
        row.className =
            'event' +
            (seq > at ? ' later' : seq === at ? ' on' : '') +
            (why.has(seq) ? ' why' : '') +
            (weight === FAILURE ? ' failed' : weight === CHANGE ? ' change' : '');
        row.setAttribute('aria-selected', seq === at);
    }
}
function makeRow(seq) {
    const row = make('div');
    row.style.top = placeOf(listed, x => x, seq) * ROW + 'px';
    row.setAttribute('role', 'option');
    row.append(make('i', '', seq), make('b', '', nodeOf(seq)), make('span', '', shown.events.words[seq - 1]));
    const printed = shown.library?.[seq];
    if (printed?.startsWith('|')) row.lastChild.append(make('small', '', printed.split('\n', 1)[0]));
    row.onclick = () => {
        go(seq, true);
        selector.offerRequest(seq);
    };
    rows.set(seq, row);
    return row;
}
function emptyList() {
    const room = make('div');
    room.style.height = listed.length * ROW + 'px';
    rows = new Map();
    $('list').replaceChildren(room);
}

// ---- the timeline, and what is selected ---------------------------------------------------------

const TIME_STEPS = 50; // of a key, along the whole timeline
const eventAt = us => placeOf(shown.events.at_us, time => time, us) + 1; // the last one up to then
let ofRequest = new Set(); // the events on the path of the selected request

const selector = new Selector({
    canAsk: () => !!module && (shown !== subject || !!subject.trace),
    ask: () => askForSelection(),
    show: showSelection,
    go: seq => go(seq, true),
    eventAt,
    notify: text => notify(text),
});
const timeline = new Course(document.getElementById('course'), {
    move: us => go(eventAt(us), true),
    select: what => selector.want({ what }),
    drag(from, to) {
        const first = from > shown.course.from_us ? eventAt(from) + 1 : 1;
        selector.wantEvents(Math.min(first, eventAt(to)), eventAt(to));
    },
});

// For a new run, or for none.
function showCourse() {
    selector.reset(shown);
    timeline.draw(shown?.course, shown?.events.at_us[failureBehind(0) - 1]);
    nameSelection();
}
function nameSelection() {
    const { part, request, excerpt } = selector;
    const named = excerpt ?? request ?? part;
    ofRequest = new Set(request?.marks);
    timeline.showSelection(named);
    document.body.classList.toggle('selected', !!named);
    document.body.classList.toggle('excerpt', !!excerpt);
    $('whole').hidden = !named;
    $('whole').textContent = `✕ ${named?.name}`;
    $('whole').ariaLabel = `Back to the whole run, from: ${named?.name}`;
}
// Without `seq`, the current event and the view stay.
function showSelection(seq, isNewExcerpt) {
    const { part, request, excerpt } = selector;
    following = false;
    nameSelection();
    showReason(request ?? part ?? shown);
    if (excerpt) showDiagram(excerpt.pictures, excerpt.moments, excerpt.first);
    else showDiagram(shown.pictures, shown.events.moment);
    if (seq) chooseTab('diagram');
    go(seq ?? at, !!seq);
    if (isNewExcerpt && (seq || at === excerpt.seq)) $('main').scrollTop = $('pictures').scrollLeft = 0; // its first event may be in a band
    followView();
    const leftmost = $('pictures').querySelector('g[data-load]') ?? $('pictures').querySelector('path[data-seq]');
    const lifeline = isNewExcerpt && leftmost?.getBoundingClientRect();
    const { left, width } = $('pictures').getBoundingClientRect();
    if (lifeline && lifeline.left > left + width / 2) $('pictures').scrollLeft = lifeline.left - left - width / 2;
}
function stepTime(by) {
    const { from_us: from, to_us: to } = shown.course;
    const seq = eventAt(shown.events.at_us[at - 1] + (by * (to - from)) / TIME_STEPS);
    go(seq === at ? at + by : seq);
}
// For a picture that is saved, which has no classes of the page.
function styleOfRequest() {
    const arrows = [...ofRequest].map(seq => `g[data-from="${seq}"]>path`);
    const colour = getComputedStyle(document.body).getPropertyValue('--play');
    return arrows.length ? `${arrows.join()}{stroke:${colour};stroke-width:3.5}` : '';
}

// ---- views of the moment, and playing -----------------------------------------------------------

let view = 'diagram';
let traffic = null;
let playing = 0; // the timer
const serversAt = seq => shown.nodes.map((name, i) => ({ name, site: shown.sites?.[i] ?? '', ...stateOf(i, seq) }));

function chooseTab(name) {
    const chosen = $('tab_' + name);
    if (chosen.hidden) return;
    if (!$('view_' + name)) panels.left.fold(false);
    for (const tab of chosen.parentNode.children) {
        $(tab.getAttribute('aria-controls')).hidden = tab !== chosen;
        tab.setAttribute('aria-selected', tab === chosen);
        tab.tabIndex = tab === chosen ? 0 : -1;
    }
    if (!$('view_' + name)) return showList(true);
    view = name;
    if (!shown) return;
    drawView();
    mountVisible();
    if (!following) reveal(moments[at - 1]);
    followView();
}
function drawView() {
    if (view === 'ring') drawRing($('ring'), serversAt(at), traffic, at, shown.latencies ?? '');
    if (view === 'logs') drawLogs($('logs'), serversAt(at));
}
// Steps through the messages and changes after `from`, and skips some if `stepsMax` requires it.
function play(from, to, stepsMax = Infinity) {
    const moves = new Set(traffic.messages.flatMap(message => [message.sent, message.end]));
    const stops = listed.filter(seq => seq > from && seq < to && (moves.has(seq) || shown.events.weight[seq - 1]));
    const stride = Math.max(1, Math.ceil(stops.length / stepsMax));
    const advance = i => {
        go(stops[i] ?? to);
        if (i >= stops.length) return;
        playing = setTimeout(advance, 220, i + stride);
        $('play').textContent = 'pause';
    };
    advance(0);
}
function stopPlaying() {
    clearTimeout(playing);
    if (playing) $('play').textContent = 'play';
    playing = 0;
}
function togglePlaying() {
    const last = shown.events.words.length;
    if (playing) stopPlaying();
    else play(at < last ? at : 0, last);
}
