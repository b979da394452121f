// page.js - one page for two uses: to write a scenario and see it run, and to step through a run.
//
// Everything that is known about a run comes from trace_export_page() in C, either stored in the
// page or made anew by the worker; here it is looked up and shown.  Texts of a scenario or a trace
// become textContent; only the pictures are markup, and their texts were escaped where they were
// drawn.  template.py puts the texts WORKER and WELCOME, editor.js and explorer.js before this.

const EVENTS_MAX = 50000; // a run that does not end by itself ends here; the catalogue's have 11,000
const PATIENCE_MS = 10000; // for one that makes no events either
const SLOW_MS = 100; // a run that takes longer waits until one stops typing,
const PAUSE_MS = 250; // for so long
const ROW = 20; // pixels, of the list of events

const $ = id => document.getElementById(id);
const make = (tag, css, text) => {
    const x = document.createElement(tag);
    if (css) x.className = css;
    if (text !== undefined) x.textContent = text;
    return x;
};
const plural = (n, noun) => `${n} ${noun}${n === 1 ? '' : 's'}`;

// ---- texts that are packed: in the page, and in a link ------------------------------------------

function bytesOf(text) {
    const letters = atob(text);
    const bytes = new Uint8Array(letters.length);
    for (let i = 0; i < letters.length; i++) bytes[i] = letters.charCodeAt(i);
    return bytes;
}
const pipe = (bytes, through) => new Response(new Blob([bytes]).stream().pipeThrough(through));
function unpack(id) {
    const bytes = bytesOf($(id).textContent);
    return bytes[0] === 0x1f ? pipe(bytes, new DecompressionStream('gzip')) : new Response(bytes);
}
async function linkOf(text) {
    const packed = await pipe(text, new CompressionStream('deflate-raw')).arrayBuffer();
    const letters = btoa(Array.from(new Uint8Array(packed), b => String.fromCharCode(b)).join(''));
    return '#s=' + letters.replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}
async function textOfLink(hash) {
    const packed = bytesOf(hash.slice(3).replaceAll('-', '+').replaceAll('_', '/'));
    return pipe(packed, new DecompressionStream('deflate-raw')).text();
}

// ---- the worker ---------------------------------------------------------------------------------

let module = null;
let worker;
let busy = true;
let waiting = null;
let id = 0;
let timer;
let pausing;
let started = 0; // when the run at hand began; 0: there is none
let lasted = 0; // the last one, in ms
let words = new Map();
let commands = []; // of the language

function startWorker() {
    worker = new Worker(URL.createObjectURL(new Blob([WORKER], { type: 'text/javascript' })));
    worker.onmessage = ({ data }) => {
        if (data.help !== undefined) return showHelp(data.help);
        clearTimeout(timer);
        busy = false;
        if (started) lasted = performance.now() - started;
        started = 0;
        if (data.words) learn(data.words);
        else if (data.trap) restart('crashed', data.trap);
        else if (data.id === id) show(data.answer);
        runNext();
    };
    busy = true;
    started = 0;
    worker.postMessage({ module });
}
function restartWorker() {
    clearTimeout(timer);
    worker.terminate();
    startWorker();
}
function restart(result, why) {
    say(result, why, 'bad');
    restartWorker();
}
// After a key: at once, or when runs take long after a pause; what runs now is out of date then.
function runSoon() {
    clearTimeout(pausing);
    if (started) lasted = Math.max(lasted, performance.now() - started);
    if (lasted < SLOW_MS) return run();
    if (started) restartWorker();
    waiting = null;
    pausing = setTimeout(run, PAUSE_MS);
}
function run() {
    if (!module) return;
    clearTimeout(pausing);
    const text = $('text').value;
    const seed = /^\s*(with\s+)?seed\s/m.test(text) ? '' : (subject.seed ?? '');
    const bugs = [...(subject.bugs ?? []), ...hiddenBug(text)].join(' ');
    const stored = subject.events?.words.length ?? 0; // a longer one may be changed, too
    const eventsMax = Math.max(EVENTS_MAX, 2 * stored);
    const settings = { combination, overrides: subject.overrides?.join(' '), keepGoing: subject.keep_going };
    waiting = { id: ++id, text, seed, bugs, ...settings, eventsMax, width: widthOfPictures() };
    runNext();
}
// On a phone they are drawn for its width; elsewhere they grow and shrink with the window.
const widthOfPictures = () =>
    matchMedia('(max-width: 860px)').matches ? Math.max(400, Math.min(900, innerWidth - 8)) : 900;
function runNext() {
    if (busy || !waiting) return;
    busy = true;
    started = performance.now();
    worker.postMessage(waiting);
    waiting = null;
    timer = setTimeout(
        () => restart('stopped', `it takes more than ${PATIENCE_MS / 1000} seconds`),
        PATIENCE_MS,
    );
}
function learn({ names, commands: rows }) {
    if (commands.length) return; // a worker that took over
    const css = { command: 'command', bug: 'bug' };
    words = new Map(names.map(([kind, name]) => [name, css[kind] ?? 'word']));
    for (const [, name] of rows) words.set(name, 'command');
    bugNames = names.filter(([kind]) => kind === 'bug').map(([, name]) => name);
    const describes = ([group]) => group === rows[0][0]; // a beginner looks for the others
    commands = [...rows.filter(row => !describes(row)), ...rows.filter(describes)];
    helped = null;
    colour();
    help();
    if (waiting) run(); // now that it is known which bug is hidden
}

// ---- what is shown ------------------------------------------------------------------------------

let documents = []; // { path, title, text }, and all that is known of its run when that is stored
let subject = {}; // the one at hand
let shown = null; // the run that the pictures show
let marks = new Map(); // of lines: what stands behind them
let combination = ''; // of the `with` lines; '': all, up to the first that fails

function open(chosen) {
    subject = chosen;
    combination = /@([^@/]*?)(\.scenario)?$/.exec(subject.path ?? '')?.[1] ?? '';
    $('text').value = subject.text;
    $('text').readOnly = !module;
    marks = new Map();
    findGap();
    const start = gap ? gap.before.length : 0;
    $('text').setSelectionRange(start, start);
    lineAtHand = caret().line;
    nameShown();
    colour();
    chooseTab(subject.text ? 'scenario' : 'events');
    $('tab_scenario').hidden = !subject.text;
    $('main').scrollTop = $('edit').scrollTop = 0;
    if (subject.events) show({ mistakes: [], run: subject }, true);
    else run();
    help();
}
function say(result, why, css) {
    $('result').textContent = result;
    $('result').className = css;
    $('why').textContent = why;
    $('status').title = why;
}
// What the command line says by `wavetank help` stands below the scenario here.
const hintHere = hint => hint.replace(/'wavetank help \w+' lists/, 'the help below lists');
function show(answer, fromStart) {
    const { mistakes, run } = answer;
    const errors = mistakes.filter(m => !m.warning);
    marks = new Map();
    for (const m of mistakes)
        mark(m.line, {
            ...m,
            css: m.warning ? 'warn' : 'bad',
            text: m.text + (m.hint ? ' — ' + hintHere(m.hint) : ''),
        });
    $('pictures').classList.toggle('old', !run);
    if (run) {
        for (const line of heldLines(run)) if (!marks.has(line)) mark(line, { css: 'good', text: '✓' });
        const [, line, why] = /^line (\d+): ([^]*)/.exec(run.why) ?? [];
        if (line) marks.set(+line, [{ css: 'bad', text: why }]);
    }
    if (errors.length)
        say(
            'mistakes',
            `${plural(errors.length, 'mistake')}: line ${errors[0].line}: ${errors[0].text}`,
            'bad',
        );
    else sayResult(run);
    showCombinations(answer);
    $('report').textContent = answer.report ?? '';
    $('reported').hidden = !answer.report;
    if (answer.report && run?.result === 'passed') $('reported').open = true; // the output of `show`
    colour();
    if (run) showRun(run, fromStart);
    const start = typed;
    typed = 0;
    requestAnimationFrame(() =>
        setTimeout(() => {
            // when it is on the screen
            performance.mark('shown');
            if (start) performance.measure('from key to picture', { start });
        }),
    );
}
function showCombinations(answer) {
    const names = [...new Set(answer.combinations ?? [])];
    const select = $('combination');
    select.hidden = names.length < 2;
    select.replaceChildren(new Option(`all ${names.length} combinations`, ''), ...names.map(name => new Option(name)));
    select.value = names.includes(combination) ? combination : '';
    select.onchange = () => {
        combination = select.value;
        run();
    };
    if (!select.hidden && !select.value) $('why').prepend(`${answer.combination}: `);
}
// Lines of which an expectation held.
const heldLines = ({ events }) => new Set(events.line.filter((_, i) => events.weight[i] === HELD));
function sayResult(run) {
    const { result, why, events } = run;
    const held = heldLines(run).size;
    const counted =
        (held ? plural(held, 'expectation') + ' ✓, ' : '') + plural(events.words.length, 'event');
    if (result === 'passed') say(gap ? 'solved' : 'passed', counted, 'good');
    else if (result === 'cut short') say('stopped', `it did not end within ${events.words.length.toLocaleString('en')} events`, 'bad');
    else if (!result) say('recorded', counted, 'good');
    else if (gap && result === 'failed') say('not solved yet', why, 'warn');
    else say(result === 'error' ? 'no progress' : result, why, 'bad');
}
function mark(line, m) {
    marks.set(line, [...(marks.get(line) ?? []), m]);
}

// ---- keys and clicks ----------------------------------------------------------------------------

function step(by, wanted = () => true) {
    const here = placeOf(listed, seq => seq, at);
    const isListed = listed[here] === at;
    for (let i = here + (by > 0 || isListed ? by : 0); i >= 0 && i < listed.length; i += by)
        if (wanted(shown.events.weight[listed[i] - 1])) return go(listed[i]);
}
const isChange = weight => weight === CHANGE || weight === FAILURE;
const keys = {
    ArrowRight: () => step(1),
    ArrowDown: () => step(1),
    ArrowLeft: () => step(-1),
    ArrowUp: () => step(-1),
    Home: () => go(1, true),
    End: () => go(shown.events.words.length, true),
    n: () => step(1, isChange),
    p: () => step(-1, isChange),
    c: () => shown.events.cause[at - 1] && go(shown.events.cause[at - 1], true),
    b: () => back.length && go(back.pop()),
    f: () => failureBehind(at) && go(failureBehind(at), true),
    0: () => only !== null && filter(only),
};
function press(key) {
    if (!shown?.events.words.length) return false;
    if (keys[key]) keys[key]();
    else if (/^[1-9]$/.test(key) && shown.nodes[key - 1]) filter(shown.nodes[key - 1]);
    else return false;
    return true;
}
function listen() {
    $('text').addEventListener('input', edited);
    document.addEventListener('selectionchange', () => document.activeElement === $('text') && followCaret());
    document.addEventListener('keydown', e => {
        if (e.target === $('text')) {
            if (e.key === 'Escape') $('main').focus();
        } else if (e.target.role === 'tab' && /^Arrow(Left|Right)$/.test(e.key)) {
            const other = e.target === $('tab_events') ? 'scenario' : 'events';
            if (!$('tab_' + other).hidden) {
                chooseTab(other);
                $('tab_' + other).focus();
            }
        } else if (
            !['SELECT', 'INPUT'].includes(e.target.tagName) &&
            !e.ctrlKey &&
            !e.metaKey &&
            !e.altKey &&
            press(e.key)
        ) {
            e.preventDefault();
        }
    });
    for (const button of document.querySelectorAll('[data-key]'))
        button.onclick = () => press(button.dataset.key);
    for (const tab of ['scenario', 'events']) $('tab_' + tab).onclick = () => chooseTab(tab);
    $('slider').oninput = () => go(+$('slider').value);
    $('list').addEventListener('scroll', () => showList());
    $('main').addEventListener('scroll', mountVisible);
    addEventListener('scroll', mountVisible);
    let width = widthOfPictures();
    addEventListener('resize', () => {
        if (width !== (width = widthOfPictures()) && !subject.events) run();
        mountVisible();
        showList();
    });
    $('pictures').onclick = e => {
        const line = +e.target.closest('g[data-line]')?.dataset.line;
        const g = e.target.closest('g[data-seq]');
        if (g) go(+g.dataset.seq, true);
        const at = line || (g && shown.events.line[g.dataset.seq - 1]);
        if (at) putCaret(at);
    };
    $('documents').onchange = async () => {
        const chosen = +$('documents').value;
        if ($('text').value !== subject.text) await keep();
        history.pushState(chosen, '', location.pathname + location.search);
        open(documents[chosen]);
    };
    $('share').onclick = async () => {
        await keep();
        try {
            await navigator.clipboard.writeText(location.href);
            $('share').textContent = 'Copied';
        } catch {
            // not allowed here
            $('share').textContent = 'See the address bar';
        }
        setTimeout(() => ($('share').textContent = 'Copy link'), 2500);
    };
    addEventListener('popstate', openAddress);
}

// ---- the address: which scenario, or as a link what one has written -----------------------------

// A reload keeps what was written, and from another scenario the browser's way back leads to it.
let keeping;
function keepSoon() {
    clearTimeout(keeping);
    keeping = setTimeout(keep, 250);
}
async function keep() {
    clearTimeout(keeping);
    nameShown();
    const written = subject;
    const link = await linkOf($('text').value);
    if (written === subject) history.replaceState(history.state ?? 0, '', link);
}
async function openAddress() {
    const stored = documents[history.state] ?? documents[0];
    if (!location.hash.startsWith('#s=') || !module) return open(stored);
    const text = await textOfLink(location.hash).catch(() => BROKEN_LINK);
    open({ text, seed: stored.seed, bugs: stored.bugs, overrides: stored.overrides, keep_going: stored.keep_going });
}
const BROKEN_LINK = '# A part of this link is missing. Ask for it again, or choose a scenario above.\n';

// ---- light and dark -----------------------------------------------------------------------------

const sheet = new CSSStyleSheet();
const darkWanted = matchMedia('(prefers-color-scheme: dark)');
function theme(styles, name) {
    document.documentElement.dataset.theme = name;
    sheet.replaceSync(styles[name]);
}

// The list on top shows what is open: one of its own, or what was made of it.
function nameShown() {
    const text = $('text').value;
    let at = text === subject.text ? documents.indexOf(subject) : -1;
    if (at < 0 && text) at = documents.findIndex(d => d.text === text);
    const [, title] = /^\s*scenario\s+"([^"\n]+)/m.exec(text) ?? [];
    $('own').textContent = (title ?? 'Your scenario') + ' (edited)';
    $('documents').value = at < 0 ? '' : at;
}
function fillDocuments() {
    const groups = new Map();
    documents.forEach(({ path, title }, i) => {
        const [group] = path.includes('/') ? path.split('/') : [''];
        const option = make('option', '', title || path);
        option.value = i;
        if (!groups.has(group)) {
            const to = group ? make('optgroup') : $('documents');
            if (group) to.label = group.replaceAll('_', ' ');
            groups.set(group, to);
            if (group) $('documents').append(to);
        }
        groups.get(group).append(option);
    });
}

(async () => {
    const compiled = $('wasm').textContent && unpack('wasm').arrayBuffer().then(WebAssembly.compile);
    const data = await unpack('data').json();
    document.adoptedStyleSheets = [sheet];
    theme(data.styles, darkWanted.matches ? 'dark' : 'light');
    darkWanted.onchange = () => theme(data.styles, darkWanted.matches ? 'dark' : 'light');
    $('theme').onclick = () =>
        theme(data.styles, document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
    documents = data.documents;
    if (compiled) {
        if (data.catalogue) documents.unshift({ path: '', title: 'A first look', text: WELCOME });
        module = await compiled;
        startWorker();
    }
    $('share').hidden = !module;
    fillDocuments();
    listen();
    await openAddress();
})().catch(problem => say('cannot start', `this browser lacks something: ${problem}`, 'bad'));
