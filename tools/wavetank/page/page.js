// page.js - one page for two uses: to write a scenario and see it run, and to step through a run.
//
// Everything that is known about a run comes from trace_export_page() in C, either stored in the
// page or made anew by the worker; here it is looked up and shown.  Texts of a scenario or a trace
// become textContent; only the pictures are markup, and their texts were escaped where they were
// drawn.  template.py puts the texts WORKER and WELCOME, the modules, editor.js and explorer.js
// before this.

const PATIENCE_MS = 10000; // after which the worker is ended
const RUN_MS_MAX = 5000; // a run stops by itself before that, so that it can be shown
const SLOW_MS = 100; // a run that takes longer waits until one stops typing,
const PAUSE_MS = 250; // for so long
// The commands of docs/tutorial/first_scenario.md; those that only describe come last.
const TUTORIAL = 'cluster elect partition propose settle expect heal heartbeat converge scenario prepare section'.split(' ');
const ROW = 20; // pixels, of the list of events

const $ = id => document.getElementById(id);
const make = (tag, css, text) => {
    const x = document.createElement(tag);
    if (css) x.className = css;
    if (text !== undefined) x.textContent = text;
    return x;
};
const plural = (n, noun) => `${n} ${noun}${n === 1 ? '' : 's'}`;

// ---- texts that are packed in the page ----------------------------------------------------------

// As tools/wavetank/io/pack.c writes it.
function bytesOfBase85(text) {
    const view = new DataView(new ArrayBuffer(Math.ceil(text.length / 5) * 4));
    for (let i = 0; i < text.length; i += 5) {
        let bits = 0;
        for (let k = i; k < i + 5; k++)
            bits = bits * 85 + (k >= text.length ? 84 : text[k] === '~' ? 25 : text.charCodeAt(k) - 35);
        view.setUint32((i / 5) * 4, bits);
    }
    return new Uint8Array(view.buffer, 0, Math.floor((text.length * 4) / 5));
}
function unpack(id, decode) {
    return pipe(decode($(id).textContent), new DecompressionStream('gzip'));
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
let inWorker = null; // the stored run that the worker has read, if it has run nothing since
let ranJob = null; // or else the job whose run the worker has
let shownJob = null; // the job of the run that is shown
let wantsReruns = false; // of the failed run that is shown
let isRerunning = false;
let words = new Map();
let commands = []; // of the language

const newWorker = () => new Worker(URL.createObjectURL(new Blob([WORKER], { type: 'text/javascript' })));
function startWorker() {
    worker = newWorker();
    worker.onmessage = ({ data }) => {
        if (data.help !== undefined) return showHelp(data.help);
        clearTimeout(timer);
        busy = false;
        if (started && data.answer) lasted = performance.now() - started;
        started = 0;
        if (data.words) learn(data.words);
        else if (data.trap) restart('crashed', data.trap);
        else if (data.id === id && data.reply) showReply(data.reply);
        else if (data.id === id && data.selected) takeSelection(data.selected);
        else if (data.id === id && data.cause) showCause(data.cause);
        else if (data.id === id && data.reruns) showReruns(data.reruns);
        else if (data.id === id && data.drawn) showRedrawn(data.drawn.run);
        else if (data.id === id) show(data.answer);
        runNext();
    };
    busy = true;
    started = 0;
    inWorker = ranJob = null;
    isRerunning = false;
    worker.postMessage({ module });
}
function restartWorker() {
    clearTimeout(timer);
    worker.terminate();
    forgetCause();
    startWorker();
}
function restart(result, why) {
    if (selector.wishes.length && shownText === $('text').value) notify(`The selection cannot be drawn: ${why}`);
    else if (!isRerunning) say(result, why, 'bad'); // the result that is shown stays true
    selector.wishes = [];
    restartWorker();
}
// A run that could not stop by itself is lost with its worker, so a shorter part of it runs again.
function giveUp(job) {
    if (job.text && job.eventsMax >= 100) waiting ??= { ...job, eventsMax: Math.floor(job.eventsMax / 20), isLate: true };
    restart('stopped', `it takes more than ${PATIENCE_MS / 1000} seconds`);
}
const markOutdated = () => ($('outdated').hidden = !$('result').textContent);
// After a key: at once, or when runs take long after a pause; what runs now is out of date then.
function runSoon() {
    markOutdated();
    clearTimeout(pausing);
    if (started) lasted = Math.max(lasted, performance.now() - started);
    if (lasted < SLOW_MS) return run();
    if (started) restartWorker();
    waiting = null;
    pausing = setTimeout(run, PAUSE_MS);
}
const coreRemark = () => (isOfLibrary(subject) ? `on the built-in Raft, not ${subject.engine}: ` : '');
function ownWorker() {
    const own = newWorker();
    own.postMessage({ module });
    return own;
}
function measure() {
    const text = $('text').value;
    showMeasures($('measures'), ownWorker(), { text: asPlayed(text), hiddenBugs: hiddenBugsOf(text) }, pictureStyle, coreRemark());
}
function run() {
    if (!module) return;
    markOutdated();
    clearTimeout(pausing);
    wantsReruns = false;
    forgetCause();
    const text = $('text').value;
    if (isStored(text)) return showStored();
    waiting = { id: ++id, text, played: asPlayed(text), ...settingsOf(subject, text, combination), hiddenBugs: hiddenBugsOf(text), msMax: RUN_MS_MAX, goalLine: goalLine(), width: widthOfPictures() };
    runNext();
}
const isStored = text => !!subject.events && text === subject.text;
const combinationOfPath = () => /@([^@/]*?)(\.scenario)?$/.exec(subject.path ?? '')?.[1] ?? '';
function showStored() {
    id++; // an answer that is on its way belongs to another text
    waiting = null;
    combination = combinationOfPath();
    const { effects, report, idle, text } = subject;
    show({ mistakes: [], run: subject, effects, report, idle, text });
    runNext();
}
// A stored run comes with pictures, which stay if they fit or if the run is too long to draw again.
function drawForWidth() {
    const width = widthOfPictures();
    if (!module || !shown || !$('outdated').hidden || shownText !== $('text').value) return;
    if (width === (shown === subject ? subject.width : shownJob.width)) return;
    if (shown !== subject) {
        linkedSelections = [...linkedSelections, ...selector.names().map(what => ({ what, stays: true }))];
        if (!following) linkedEvent ||= at;
        return run();
    }
    const fits = !subject.width && neededWidth(subject) <= $('main').clientWidth;
    if (fits || !subject.trace || subject.events.words.length > EVENTS_MAX) return;
    subject.width = width;
    waiting = { id, stored: subject.trace, combination, width };
    runNext();
}
let resizing;
function drawSoon() {
    clearTimeout(resizing);
    resizing = setTimeout(drawForWidth, PAUSE_MS);
}
function showRedrawn(run) {
    if (!run || shown !== subject) return;
    redraw(run);
}
function redraw({ pictures, summary, plantuml, mermaid, reason, course, events: { moment } }) {
    const again = [...selector.names().map(what => ({ what, stays: true })), ...selector.wishes];
    const [before, wasFollowing, wasAtTop] = [at, following, !$('main').scrollTop];
    Object.assign(shown, { pictures, summary, plantuml, mermaid, reason, course, events: { ...shown.events, moment } });
    showReason(shown);
    // showRun() puts the caret on the failed line, but the author may be typing by now.
    const { selectionStart, selectionEnd, selectionDirection } = $('text');
    showRun(shown, true);
    if (document.activeElement === $('text')) $('text').setSelectionRange(selectionStart, selectionEnd, selectionDirection);
    if (!wasFollowing) go(before);
    if (wasAtTop && summary && (wasFollowing || before === failureBehind(0))) $('main').scrollTop = 0;
    selector.want(...again);
}
function runNext() {
    if (busy) return;
    waiting ??= nextSelection() ?? nextCause() ?? nextCommand() ?? nextReruns();
    if (!waiting) return;
    busy = true;
    started = performance.now();
    isRerunning = !!waiting.reruns;
    if (!waiting.command && !waiting.select && !waiting.causeOf && !isRerunning) inWorker = null;
    if (waiting.text !== undefined || waiting.stored) ranJob = waiting.stored ? null : waiting;
    worker.postMessage(waiting);
    timer = setTimeout(giveUp, PATIENCE_MS, waiting);
    waiting = null;
}
function learn({ names, bugs, commands: rows }) {
    if (commands.length) return; // a worker that took over
    const css = { command: 'command', bug: 'bug' };
    words = new Map(names.map(([kind, name]) => [name, css[kind] ?? 'word']));
    for (const [, name] of rows) words.set(name, 'command');
    knownBugs = bugs;
    const describes = ([group]) => group === rows[0][0]; // a beginner looks for the others
    const first = TUTORIAL.map(name => ['From the tutorial', ...rows.find(row => row[1] === name).slice(1)]);
    const others = rows.filter(([, name]) => !TUTORIAL.includes(name));
    commands = [...first, ...others.filter(row => !describes(row)), ...others.filter(describes)];
    helped = null;
    colour();
    help();
    if (waiting && !waiting.stored) run(); // now that it is known which bug is hidden
}

// ---- what is shown ------------------------------------------------------------------------------

let documents = []; // { path, title, text }, and all that is known of its run when that is stored
let subject = {}; // the one at hand
let shown = null; // the run that the pictures show
let shownText = ''; // the scenario of that run
let linkedSelections = []; // of the address; they wait for the run
let linkedEvent = 0; // the same
let marks = new Map(); // of lines: what stands behind them
let combination = ''; // of the `with` lines; '': the first that fails

// `linked` has what a link adds: the combination, the selections and the event.
// `own` is a draft, whose text replaces the subject's.
function open(chosen, linked = new URLSearchParams(), own = null) {
    clearTimeout(keeping);
    clearTimeout(pausing);
    subject = chosen;
    draft = own;
    hasWritten = false;
    linkedEvent = Math.trunc(linked.get('at')) || 0;
    linkedSelections = wishesOfLink(linked).map(wish => ({ ...wish, stays: linkedEvent > 0 }));
    combination = linked.get('with') ?? combinationOfPath();
    $('text').value = (draft ?? subject).text;
    $('text').readOnly = !module;
    marks = new Map();
    id++; // an answer that is on its way belongs to the previous scenario
    withheld = playFrom = null;
    forgetCause();
    wantsReruns = false;
    typingLine = 0;
    changes = new Changes($('text').value);
    waitingLines = [];
    typedCommands = [];
    session++;
    waiting = null;
    say('', 'running…', '');
    clearRun();
    findGap();
    fitLesson();
    protectsGiven = !!gap && (!draft || documents.includes(subject) || linked.has('exercise'));
    showGoal(false);
    for (const name of ['reported', 'combination', 'reason', 'harm', 'causes', 'changes', 'command', 'reply', 'fix']) $(name).hidden = true;
    const hasText = !!(subject.text || draft);
    $('moves').hidden = !module || !hasText;
    $('plant').hidden = $('measure').hidden = $('moves').hidden || !!gap;
    const start = gap ? gap.before.length : 0;
    $('text').setSelectionRange(start, start);
    lineAtHand = caret().line;
    nameShown();
    colour();
    $('tab_scenario').hidden = !hasText;
    chooseTab(hasText ? 'scenario' : 'events');
    $('main').scrollTop = $('edit').scrollTop = $('edit').scrollLeft = 0;
    if (subject.events && !draft) showStored();
    else if (hasText) run();
    drawForWidth();
    runNext();
    help();
}
function say(result, why, css) {
    $('outdated').hidden = true;
    $('result').textContent = result;
    $('result').className = css;
    $('why').textContent = why;
    $('status').title = why;
}
// What the command line says by `wavetank help` stands below the scenario here.
const hintHere = hint => hint.replace(/'wavetank help \w+' lists/, 'the help below lists');
function markEffects(run, effects) {
    for (const line of heldLines(run)) if (!marks.has(line)) mark(line, { css: 'good', text: '✓' });
    for (const [line, kind, text] of effects ?? []) mark(lineOf(run, line), { css: 'effect ' + kind, text });
    run.whole?.numbers.forEach((number, i) => number || mark(i + 1, { css: 'effect', text: 'a setting of this run' }));
}
const textToDownload = text => (text === subject.text && subject.download) || asPlayed(text);
function show(answer) {
    const { mistakes, run, unmet, beginning } = answer;
    const errors = mistakes.filter(m => !m.warning);
    withheld = typingLine === caret().line && errors.some(m => m.line === typingLine) ? answer : null;
    if (withheld) return say('', 'typing…', '');
    forgetCause();
    if (run) [shownText, shownJob, run.idle] = [answer.text, ranJob, answer.idle];
    if (run) $('command').hidden = run === subject && !(module && subject.trace);
    $('reply').hidden = true;
    showReason(run);
    $('harm').hidden = !run?.harm;
    $('harm_heading').textContent = run?.evidence === 'rule' ? 'The risk:' : 'The harm:';
    $('harm_text').textContent = run?.harm ?? '';
    $('causes').hidden = !run?.causes;
    $('causes').textContent = run?.causes ?? '';
    $('changes').hidden = true;
    const wantsChanges = run?.result === 'failed' && !failsAtIdleLine(run) && (run !== subject || !!subject.trace);
    const wantsShortestForm = run?.result === 'violation' && run !== subject;
    wantsReruns = (wantsChanges || wantsShortestForm) && !gap;
    marks = new Map();
    for (const m of mistakes) mark(m.line, { ...m, css: m.warning ? 'warn' : 'bad', hint: hintHere(m.hint) });
    $('pictures').classList.toggle('old', !run);
    if (run) {
        const [, line, why] = /^line (\d+): ([^]*)/.exec(run.why) ?? [];
        if (line) marks.set(lineOf(run, +line), [{ css: 'bad', text: why, hint: run.idle && hintHere(run.idle.hint) }]);
        if (unmet) marks.set(unmet.line, [{ css: 'goal', text: 'goal: ' + unmet.why }]);
    }
    for (const line of sectionsOfAnswer(answer.text)) mark(line, { css: 'effect', text: 'a comment, in an answer' });
    if (run ?? beginning) markEffects(run ?? beginning, (beginning ?? answer).effects);
    if (errors.length)
        say(
            'mistakes',
            `${plural(errors.length, 'mistake')}: line ${errors[0].line}: ${errors[0].text}`,
            'bad',
        );
    else if (unmet) say('not solved yet', unmet.why, 'goal');
    else sayResult(run, answer.isLate);
    $('fix').hidden = !answer.corrected;
    $('fix').onclick = () => $('text').value === answer.text && replaceText(answer.corrected);
    showGoal(run?.result === 'passed' && !unmet);
    showCombinations(answer);
    if (run && run !== subject) $('why').prepend(coreRemark());
    if (run?.keep_going) $('why').prepend('with --keep-going: ');
    $('report').textContent = answer.report ?? '';
    $('reported').hidden = !answer.report;
    if (answer.report && run?.result === 'passed') $('reported').open = true; // the output of `show`
    colour();
    if (run) showRun(run, !shown);
    if (run) goToLinkedPlace();
    if (run) drawSoon(); // the window may have changed during the run
    if (run && playFrom !== null) playAction();
    playFrom = null;
    if (waitingLines.length && answer.text === $('text').value) writeLine(waitingLines.shift());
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
function goToLinkedPlace() {
    if (linkedSelections.length) chooseTab('diagram');
    if (linkedEvent && linkedEvent !== at) go(linkedEvent);
    if (linkedEvent) following = false;
    linkedEvent = 0;
    selector.want(...linkedSelections.splice(0));
}
// The reason in a trace is about the end of its run, where an idle line is not.
function showReason(run) {
    const reason = run && failsAtIdleLine(run) ? ['Why it fails', run.why] : run?.reason;
    $('reason').hidden = !reason;
    [$('reason_heading').textContent, $('reason_text').textContent] = reason ?? ['', ''];
    $('reason').className = reason?.[2] ?? '';
}
// The stored run, if it is shown and the worker has to read it first.
function storedForWorker() {
    const stored = shown === subject && inWorker !== subject ? subject.trace : undefined;
    if (stored) inWorker = subject;
    return stored;
}
function askForSelection() {
    if (busy && isRerunning) {
        restartWorker(); // reruns take seconds, and can begin again afterwards
        wantsReruns = true;
    }
    runNext();
}
// For a job about the run that is shown.
function withShownRun(question) {
    const job = { id, ...question, stored: storedForWorker(), combination };
    if (shown === subject || ranJob === shownJob) return job;
    ranJob = shownJob; // the worker has lost this run, and repeats it up to the same event
    const eventsMax = shown.result === 'cut short' ? shown.events.words.length : shownJob.eventsMax;
    return { ...job, again: { ...shownJob, eventsMax, msMax: Infinity } };
}
function nextSelection() {
    return selector.wishes.length ? withShownRun({ select: selector.wishes[0].what, width: widthOfPictures() }) : null;
}
function takeSelection(answer) {
    if (answer.isUnread) inWorker = null;
    selector.take(answer);
}
function nextReruns() {
    if (!wantsReruns) return null;
    wantsReruns = false;
    return { id, reruns: true, stored: storedForWorker(), combination };
}
function showReruns({ changes = [], report, isUnread }) {
    if (isUnread) inWorker = null;
    $('changes_text').textContent = changes.join('\n');
    $('changes').hidden = !changes.length;
    if (report) $('report').textContent = report;
    const moment = moments[at - 1];
    const showsSummary = shown.summary && !selector.excerpt && !$('main').scrollTop;
    if (changes.length && moment && !showsSummary) reveal(moment); // the pictures have less room now
}
function showCombinations(answer) {
    const results = new Map((answer.combinations ?? []).map((name, i) => [name, answer.results[i] || 'unfinished']));
    const names = [...results.keys()];
    const count = (...wanted) => [...results.values()].filter(result => wanted.includes(result)).length;
    const others = ['unfinished', 'not applicable'];
    const failed = names.length - count('passed', ...others);
    const total = [failed ? `${failed} of ${names.length} failed` : `${count('passed')} of ${names.length} passed`,
        ...others.filter(result => count(result)).map(result => `${count(result)} ${result}`)].join(', ');
    const select = $('combination');
    select.hidden = names.length < 2;
    select.replaceChildren(new Option(total, ''), ...names.map(name => new Option(`${name}: ${results.get(name)}`, name)));
    select.value = names.includes(combination) ? combination : '';
    select.onchange = () => {
        combination = select.value;
        if (draft) saveDraft();
        keep();
        run();
    };
    if (!select.hidden && !select.value) $('why').prepend(`${answer.combination}: `);
}
// Lines of which an expectation held.
const heldLines = ({ events }) => new Set(events.line.filter((_, i) => events.weight[i] === HELD));
function sayResult(run, isLate) {
    const { result, why, events } = run;
    const held = run.expectations;
    const counted =
        (held ? plural(held, 'expectation') + ' ✓, ' : '') + plural(events.words.length, 'event');
    const all = `${events.words.length.toLocaleString('en')} events`;
    const [violation] = run.traffic.find(row => row[1] === 'violation') ?? [];
    const line = events.line[run.violated_at - 1];
    const goesOn = line && run.traffic.some(([seq, kind]) => kind === 'command' && seq > violation);
    const unchecked = goesOn ? `; invariants were not checked after the violation in line ${run.whole?.numbers[line - 1] ?? line}` : '';
    if (result === 'passed' && violation && !gap) say('violation reproduced', counted + unchecked, 'warn');
    else if (result === 'passed') say(gap ? 'solved' : 'passed', counted, 'good');
    else if (result === 'cut short' && isLate) say('stopped', `it takes too long for the page; its first ${all} are shown`, 'bad');
    else if (result === 'cut short') say('stopped', `it did not end within ${all}, which are shown`, 'bad');
    else if (!result) say('recorded', counted, 'good');
    else if (gap && result === 'failed') say('not solved yet', why, 'warn');
    else say(result === 'error' ? 'no progress' : result, why, 'bad');
}
function mark(line, m) {
    marks.set(line, [...(marks.get(line) ?? []), m]);
}

// ---- the debugger's commands --------------------------------------------------------------------

let typedCommands = []; // each waits for the one before it, which may move to another event
let session = 0; // counts the scenarios that were opened: each begins without breakpoints

function focusCommand() {
    if (!$('command').hidden) $('command').focus();
    else if (shown) notify('This page has no debugger for this run. Use wavetank replay --step.');
}
function runCommand(command) {
    if (shown !== subject && !canAct()) return;
    following = false;
    typedCommands.push(command);
    runNext();
}
function nextCommand() {
    if (shownText !== $('text').value) typedCommands = [];
    if (!typedCommands.length) return null;
    return { id, command: typedCommands.shift(), seq: at, session, stored: storedForWorker(), combination };
}
// A page cannot load a library.
function commandInTerminal(hint) {
    const engine = subject.is_bundled ? '' : ' --engine COMMAND';
    const builds = hint.includes('--against') ? ' --engine NEW --against OLD' : engine;
    const name = subject.path.replace(/^.*\//, '').replace(/\.scenario$/, '');
    return `in a terminal: wavetank replay --step${builds} ${name}.trace.jsonl`;
}
function showReply({ text, seq, focus, isUnread }) {
    const lines = text.trimEnd().replace(/^ {2}= 'wavetank (help \w+)'/gm, '  = :$1').split(/(?<=\n)/);
    const reply = $('reply');
    reply.replaceChildren(...lines.map(line => make('span', '', line.replace(/(?<=^ {2}= )give \w+ with --engine.*/, commandInTerminal))));
    reply.hidden = !text;
    const wanted = reply.children[focus - 1];
    reply.scrollTop = wanted ? wanted.offsetTop + wanted.offsetHeight - reply.clientHeight + 6 : 0;
    if (isUnread) inWorker = null;
    if (seq !== at) go(seq, true);
}

// `c` asks the debugger, so that it takes the same steps as in a terminal. Without one, it follows
// the causes in the trace.
let asksForCause = false;
let keysAfterCause = null; // they wait for the answer; null: none is awaited

function goToCause() {
    if ($('command').hidden) return shown.events.cause[at - 1] && go(shown.events.cause[at - 1], true);
    stopPlaying();
    [asksForCause, keysAfterCause] = [true, []];
    runNext();
}
function nextCause() {
    if (!asksForCause) return null;
    asksForCause = false;
    return withShownRun({ causeOf: at });
}
function forgetCause() {
    [asksForCause, keysAfterCause] = [false, null];
}
function showCause({ seq, isUnread }) {
    const later = keysAfterCause ?? [];
    forgetCause();
    if (isUnread) inWorker = null;
    const cause = isUnread ? shown.events.cause[at - 1] : seq;
    if (cause) go(cause, true);
    later.forEach(press);
}

// ---- actions: the ring and the menus ------------------------------------------------------------

let playFrom = null; // the last event before the action whose run is awaited
let waitingLines = []; // of buttons that were clicked during a run
let noticeTimer;
const showMenu = (anchor, menu) => openMenu($('menu'), anchor.getBoundingClientRect(), menu);

function notify(text) {
    $('notice').textContent = text;
    clearTimeout(noticeTimer);
    noticeTimer = setTimeout(() => ($('notice').textContent = ''), Math.max(2500, 60 * text.length));
}
// New lines go to the end of the scenario or of the gap, or before a line that stops the run. An
// idle line stops nothing, and the next one may let it act.
function stage() {
    const text = $('text').value;
    const lines = shown.events.line;
    const isEditable = line => !gap || (line >= gap.before.split('\n').length && line <= goalLine());
    const before = line => (traffic.commands.find(seq => lines[seq - 1] === line) ?? lines.length + 1) - 1;
    const end = (gap ? text.slice(0, -gap.behind.length) : text).trimEnd().split('\n').length + 1;
    const stopsAtViolation = traffic.violation && (!gap || shown.result === 'violation');
    const stop = stopsAtViolation ? lines[failureBehind(0) - 1] : failedLine(shown);
    const line = !failsAtIdleLine(shown) && stop < end && isEditable(stop) ? stop : end;
    const at = before(line === end ? lines.find(later => later >= end) : line);
    const write = (added, where) => {
        playFrom = where === line ? at : before(where);
        replaceText(insertLines(text, where, added));
        notify(`Line ${where}: ${added.replaceAll('\n', '; ')}`);
    };
    return { text, line, at, lines, servers: serversAt(at), traffic, isEditable, write, go };
}
const runsToItsEnd = () => (shown.result === 'passed' || failsAtIdleLine(shown)) && !traffic.violation;
function playAction() {
    const to = runsToItsEnd() ? stage().at : at;
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) go(to);
    else play(playFrom, to, 12);
}
// Says why if the answer is no.
function canAct() {
    if ($('moves').hidden) notify('This is a stored run. It cannot be changed here.');
    else if (!shown || shownText !== $('text').value) notify('The scenario has a mistake, or is still running.');
    else return true;
    return false;
}
function canWrite() {
    if (!canAct()) return false;
    if (shown.result === 'not applicable') notify(`No new line would run, because the scenario is not applicable: ${shown.why}`);
    return shown.result !== 'not applicable';
}
function writeLine(added) {
    if (!$('moves').hidden && !$('outdated').hidden) {
        waitingLines.push(added);
    } else if (canWrite()) {
        const { write, line } = stage();
        write(added, line);
    } else {
        waitingLines = [];
    }
}
function offerActions(element) {
    if (!element || !canWrite()) return;
    const { part } = element.dataset;
    const anchor = element.getBoundingClientRect();
    const now = stage();
    const menu = menuOf(now, part);
    stopPlaying();
    if (!part.startsWith('message')) go(now.at);
    if (!runsToItsEnd()) menu.note ||= `The action goes before line ${now.line}.`;
    focusPart($('ring'), part); // the dialog returns the focus there
    openMenu($('menu'), anchor, menu);
}
function offerBugs() {
    const text = $('text').value;
    const items = knownBugs.map(([label, summary]) => ({
        label,
        hint: bugLine(label).test(text) ? '✓ planted; choose it again to remove it' : summary,
        act: () => replaceText(toggleBug(text, label)),
    }));
    showMenu($('plant'), { title: 'Plant a bug', items });
}
function offerClusters() {
    const start = size => startDraft(`scenario "My scenario"\ncluster ${size}\n`);
    const items = [3, 4, 5, 7].map(size => ({ label: `${size} nodes`, act: () => start(size) }));
    showMenu($('new'), { title: 'New scenario', items });
}
const fileNameOf = title => title.toLowerCase().match(/[\p{L}\d]+/gu)?.slice(0, 8).join('_') ?? 'run';
const scenarioItem = (name, text) =>
    text && { label: 'Download the scenario', hint: 'for wavetank run', act: () => download(`${name}.scenario`, textToDownload(text)) };
function offerExports() {
    const text = $('text').value;
    if (!shown && !text) return notify('There is no run to export.');
    if (!shown || shownText !== text) {
        const note = 'There is no diagram to export, because the scenario has a mistake or is still running.';
        return showMenu($('export'), { title: 'Export', note, items: [scenarioItem(fileNameOf(titleOf(text)), text)].filter(Boolean) });
    }
    const name = fileNameOf(shown.title);
    const { excerpt } = selector;
    const drawn = excerpt ?? shown;
    const section = traffic.sectionAt(at) in drawn.mermaid ? traffic.sectionAt(at) : Object.keys(drawn.mermaid)[0];
    const pictures = { diagram: drawn.figures ?? drawn.pictures, timeline: shown.timeline }[view];
    const svg = () => (pictures ? stackPictures(pictures, pictureStyle + styleOfRequest()) : standalone($(view)));
    const copy = async (source, ending) => {
        try {
            await navigator.clipboard.writeText(source);
            notify('Copied');
        } catch {
            download(`${name}_${section}.${ending}`, source);
            notify('The clipboard is not available, so the diagram was downloaded.');
        }
    };
    const copying = (format, source, ending) =>
        source && { label: `Copy as ${format}`, hint: `section ${section}, ${excerpt?.name ?? 'at the slider'}`, act: () => copy(source, ending) };
    const items = [
        { label: 'Download as SVG', hint: (view === 'diagram' && excerpt?.name) || `the ${view}`, act: () => download(`${name}.svg`, svg()) },
        shown.summary && {
            label: 'Download the summary',
            hint: 'the whole run, as SVG',
            act: () => download(`${name}_summary.svg`, stackPictures(shown.summary, pictureStyle)),
        },
        copying('PlantUML', drawn.plantuml[section], 'puml'),
        copying('Mermaid', drawn.mermaid[section], 'mmd'),
        scenarioItem(name, text),
    ];
    showMenu($('export'), { title: 'Export', items: items.filter(Boolean) });
}

// ---- keys and clicks ----------------------------------------------------------------------------

function step(by, wanted = () => true) {
    const here = placeOf(listed, seq => seq, at);
    const isListed = listed[here] === at;
    for (let i = here + (by > 0 || isListed ? by : 0); i >= 0 && i < listed.length; i += by)
        if (wanted(shown.events.weight[listed[i] - 1])) return go(listed[i]);
}
function goToFault() {
    const seq = faultOrFailure(at);
    if (selector.excerpt && !moments[seq - 1]) selector.clear();
    go(seq, true);
}
const isChange = weight => weight === CHANGE || weight === FAILURE;
const keys = {
    ArrowRight: () => step(1),
    ArrowDown: () => step(1),
    ArrowLeft: () => step(-1),
    ArrowUp: () => step(-1),
    Home: () => go(1, true),
    End: () => go(shown.events.words.length, true),
    j: () => stepRow(1),
    k: () => stepRow(-1),
    ']': () => stepRow(1),
    '[': () => stepRow(-1),
    n: () => step(1, isChange),
    p: () => step(-1, isChange),
    c: goToCause,
    b: () => back.length && go(back.pop()),
    f: () => failureBehind(at) && goToFault(),
    F: () => failureBehind(at) && go(failureBehind(at), true),
    0: () => only !== null && filter(only),
    ' ': togglePlaying,
    o: () => selector.stepOutage(1, shown.events.at_us[at - 1]),
    O: () => selector.stepOutage(-1, shown.events.at_us[at - 1]),
    q: () => selector.stepRequest(1, at),
    Q: () => selector.stepRequest(-1, at),
    m: () => selector.markInterval(at),
    w: () => selector.clear(),
    ShiftArrowRight: () => stepTime(1),
    ShiftArrowLeft: () => stepTime(-1),
};
function enter(tab, name) {
    chooseTab(tab);
    if (name === 'ring') focusPart($('ring'), 'server 0');
    else $(name).focus();
}
// These work without events.
const pageKeys = {
    '?': () => $('keys').showModal(),
    d: () => enter('diagram', 'main'),
    r: () => enter('ring', 'ring'),
    l: () => enter('logs', 'main'),
    v: () => enter('events', 'list'),
    e: () => enter('scenario', 'text'),
    E: () => panels.left.toggle(),
    H: () => panels.help.toggle(),
    T: () => panels.nodes.toggle(),
    u: undo,
    ':': focusCommand,
};
function press(key) {
    if (pageKeys[key]) pageKeys[key]();
    else if (!shown?.events.words.length) return false;
    else if (keys[key] && keysAfterCause) keysAfterCause.push(key);
    else if (keys[key]) keys[key]();
    else if (/^[1-9]$/.test(key) && shown.nodes[key - 1]) filter(shown.nodes[key - 1]);
    else return false;
    return true;
}
let browsing = false; // arrows move through the closed list of scenarios, which keeps the focus
function keyDown(e) {
    const { target, key } = e;
    if (e.altKey || document.querySelector('dialog[open]')) return;
    if (e.ctrlKey || e.metaKey) {
        const move = { z: e.shiftKey ? redo : undo, y: e.ctrlKey && redo }[key.toLowerCase()];
        if (!move || target === $('command')) return;
        e.preventDefault();
        return move();
    }
    if (target === $('text') || target === $('command')) {
        if (key === 'Escape') $('main').focus();
        if (key === 'Escape' && target === $('command')) $('reply').hidden = true;
    } else if (target.tagName === 'SELECT' && key !== '?') {
        browsing = /^(Arrow|Page|Home|End)/.test(key);
        if (!/^\S$/.test(key)) return;
        // A letter would choose another scenario. In an exercise it begins the answer.
        if (module && gap) return enter('scenario', 'text');
        e.preventDefault();
        $('main').focus({ preventScroll: true });
        press(key);
    } else if (target.role === 'tab' && /^Arrow(Left|Right)$/.test(key)) {
        const tabs = [...target.parentNode.children].filter(tab => !tab.hidden);
        const other = tabs.at((tabs.indexOf(target) + (key === 'ArrowLeft' ? -1 : 1)) % tabs.length);
        other.click();
        other.focus();
    } else if (target.dataset.part && (key === 'Enter' || key === ' ')) {
        e.preventDefault();
        offerActions(target);
    } else {
        const isNative = key === ' ' ? target.matches('button, summary') : target === $('slider') && key.length > 1;
        const movesInTime = e.shiftKey && shown?.course && keys['Shift' + key];
        if (!isNative && press(movesInTime ? 'Shift' + key : key)) e.preventDefault();
    }
}
function listen() {
    $('text').addEventListener('beforeinput', beforeTyping);
    $('text').addEventListener('input', startTyping);
    $('text').addEventListener('blur', stopTyping);
    document.addEventListener('selectionchange', () => document.activeElement === $('text') && followCaret());
    document.addEventListener('keydown', keyDown);
    $('ring').onpointerdown = stopPlaying; // a redrawing before the release would lose the click
    $('ring').onclick = e => offerActions(e.target.closest('[data-part]'));
    // The first click of a double click may bring up the timeline, which moves the button away.
    let clickedLine;
    addEventListener('click', ({ detail, target }) => {
        if (detail < 2) clickedLine = target.dataset?.write;
        if (clickedLine) writeLine(clickedLine);
    });
    $('undo').onclick = undo;
    attachCommandLine($('command'), runCommand);
    $('new').onclick = offerClusters;
    $('measure').onclick = measure;
    $('plant').onclick = offerBugs;
    $('export').onclick = offerExports;
    $('show_keys').onclick = pageKeys['?'];
    $('keys').onclick = () => $('keys').close();
    for (const button of document.querySelectorAll('[data-key]'))
        button.onclick = () => press(button.dataset.key);
    for (const tab of document.querySelectorAll('[role=tab]')) tab.onclick = () => chooseTab(tab.id.slice(4));
    $('slider').oninput = () => go(+$('slider').value);
    $('list').addEventListener('scroll', () => showList());
    $('main').addEventListener('scroll', followView);
    $('pictures').addEventListener('scroll', () => shown && showNames());
    addEventListener('scroll', mountVisible);
    new ResizeObserver(() => {
        drawSoon();
        mountVisible();
        if (shown) showNames();
    }).observe($('main'));
    addEventListener('resize', () => {
        followView();
        showList();
    });
    $('view_diagram').onclick = e => {
        const line = shown && lineOf(shown, +e.target.closest('g[data-line]')?.dataset.line);
        const g = e.target.closest('g[data-seq]');
        if (g) go(+g.dataset.seq, true);
        if (g) selector.offerRequest(+(g.dataset.from ?? g.dataset.seq));
        const at = line || (g && shown.events.line[g.dataset.seq - 1]);
        if (at) putCaret(at);
    };
    $('documents').onpointerdown = () => (browsing = false);
    $('documents').onchange = () => choose($('documents').value, !browsing);
    $('share').onclick = share;
    $('delete').onclick = offerToDelete;
    addEventListener('storage', followOtherTab);
    addEventListener('popstate', openAddress);
}

// ---- the address: a scenario of the menu, a draft, or a link ------------------------------------

const BROKEN_LINK = 'this link is incomplete or damaged; ask for it again, or choose a scenario from the menu';
const OTHER_FILE = 'this link is incomplete, or for a run that another HTML file holds; ask its sender for that file';

// The address bar follows the text, so a reload keeps it even without storage.
let keeping;
function keepSoon() {
    clearTimeout(keeping);
    keeping = setTimeout(keep, 250);
}
// `keptAt` is when the text in the address was written, or 0 if its draft has been saved since.
// A stored run is only named if its scenario would give another run or none.
async function keep(isShared = false) {
    clearTimeout(keeping);
    const [written, text] = [session, $('text').value];
    const isShown = isShared && shown && shownText === text;
    const parts = [
        queryOf(subject, text, combination),
        isStored(text) && `stored=${subject.fingerprint}`,
        ...(isShown ? [...selector.names(), `at=${at}`] : []),
    ];
    if (!isStored(text) || (text && !coreRemark())) parts.unshift(await linkOf(text));
    const keptAt = text === $('text').value ? (draft?.savedAt ?? 0) : 0;
    if (written === session) history.replaceState({ ...history.state, keptAt }, '', '#' + parts.filter(Boolean).join('&'));
}
async function share() {
    await keep(true);
    try {
        await navigator.clipboard.writeText(location.href);
        $('share').textContent = 'Copied';
    } catch {
        // not allowed here
        $('share').textContent = 'See the address bar';
    }
    setTimeout(() => ($('share').textContent = 'Copy link'), 2500);
}
// Links and drafts of 0.15.0 have settings beside their text. Gives null if those are damaged.
async function withSettings(text, query) {
    const [seed, bugs, options] = ['seed', 'bugs', 'options'].map(name => query.get(name) ?? '');
    if (!module || !(seed || bugs || options)) return text;
    if (/\D/.test(seed)) return null;
    const own = ownWorker();
    own.postMessage({ settings: { text, seed, bugs, options } });
    const { whole } = await new Promise(resolve => (own.onmessage = ({ data }) => data.words || resolve(data)));
    own.terminate();
    return whole ?? null;
}
// Null if the link is incomplete.
const textOfAddress = linked => textOfLink(linked.get('s') ?? '').then(text => withSettings(asEdited(text), linked), () => null);

// The storage may have refused the last changes, or another tab may have made its own.
async function newerOfDraftAndAddress(own, linked) {
    const { keptAt = Date.now() } = history.state;
    const text = keptAt && linked.has('s') && (await textOfAddress(linked));
    if (!text || text === own.text) return own;
    const settings = queryOf(subjectOf(text, linked), text, linked.get('with') ?? '') + (isOfStudent(own) ? '&exercise' : '');
    const other = drafts.list().find(d => d.text === text) ?? drafts.save(null, { text, settings, savedAt: keptAt });
    const newer = keptAt >= own.savedAt ? other : own;
    history.replaceState({ ...history.state, key: newer.key, keptAt: newer === own ? 0 : keptAt }, '');
    notify('The address had another text than the saved draft. The menu has both.');
    return newer;
}
function refuseLink(why) {
    open({ text: '' });
    say('cannot open', why, 'bad');
}
// Without an event, the page is being loaded.
async function openAddress(event) {
    const linked = new URLSearchParams(location.hash.slice(1));
    const { place, key } = history.state ?? {};
    const own = module && key && drafts.get(key);
    if (own) return openDraft(event ? own : await newerOfDraftAndAddress(own, linked), linked);
    const stored = documents.filter(d => d.events);
    const named = linked.has('stored') ? stored.find(d => d.fingerprint === linked.get('stored')) : documents[linked.get('run')];
    if (named) return open(named, linked);
    if (!linked.has('s') && linked.has('stored')) return refuseLink(OTHER_FILE);
    if (!linked.has('s')) return /^#se/.test(location.hash) ? refuseLink(BROKEN_LINK) : openDocument(documents[place] ?? documents[0]);
    const text = await textOfAddress(linked);
    if (text === null) return refuseLink(BROKEN_LINK);
    const same = !linked.has('seed') && stored.find(d => d.original === text);
    if (same) return open(same, linked);
    if (!module) return refuseLink('this page is read-only; open the link in a playground');
    const isUnanswered = EMPTY_GAP.test(text) || documents.some(d => d.text === text);
    const answer = isUnanswered && answerTo({ text }, drafts.list().filter(isOfStudent));
    if (answer) openDraft(answer);
    else open(subjectOf(text, linked), linked);
}

// ---- drafts -------------------------------------------------------------------------------------

const drafts = new Drafts();
let draft = null; // the open one, as this tab has last read or written it
let hasWritten = false; // to that draft, in this tab

const asEdited = text => text.replace(/\r\n?/g, '\n'); // as a text area has it
const EMPTY_GAP = /^ *# your lines.*\n(?: *(?:#.*)?\n)* *# end of your lines/m;
const isOfStudent = own => new URLSearchParams(own.settings).has('exercise');
// The newest draft of an exercise.
function answerTo(exercise, all = drafts.list()) {
    const [, before, behind] = (module && exercise.text.includes('# your lines') && GAP.exec(exercise.text)) || [];
    return before ? all.find(({ text }) => text.startsWith(before) && text.endsWith(behind)) : undefined;
}
function openDocument(chosen) {
    open(chosen, undefined, answerTo(chosen));
}
function openDraft(own, linked) {
    const exercise = documents.find(d => answerTo(d, [own]));
    const query = new URLSearchParams([...new URLSearchParams(own.settings), ...(linked ?? [])]);
    open(exercise ?? subjectOf(own.text, query), query, own);
}
async function writeSettingsIntoDrafts() {
    for (const own of drafts.list()) {
        const query = new URLSearchParams(own.settings);
        const text = await withSettings(own.text, query);
        const settings = own.settings?.replace(/^seed=\d*/, 'seed=').replace(/&(bugs|options)=[^&]*/g, '');
        if (text !== null && settings !== own.settings) drafts.save(own, { ...own, text, settings });
    }
}
// At once, for the page may be closed after any key.
function saveDraft(savedAt = Date.now()) {
    const text = $('text').value;
    const isOriginal = documents.includes(subject) && text === subject.text;
    if (isOriginal && draft) drafts.remove(draft);
    const settings = queryOf(subject, text, combination) + (protectsGiven ? '&exercise' : '');
    draft = isOriginal ? null : drafts.save(draft, { text, settings, savedAt });
    hasWritten = true;
    if (draft?.key !== history.state?.key || history.state?.keptAt !== 0)
        history.replaceState({ ...history.state, key: draft?.key, keptAt: 0 }, '');
    if (drafts.unsaved.has(draft?.key)) keep(); // only the address has it
    nameShown();
}
// What was written here stays a draft of its own if another tab changes it.
function followOtherTab({ key, newValue }) {
    if (hasWritten && newValue && key === draft?.key && drafts.isOutdated(draft)) saveDraft(draft.savedAt);
    else nameShown();
}
function offerToDelete() {
    const act = () => {
        drafts.remove(draft);
        const chosen = documents.includes(subject) ? subject : documents[0];
        history.replaceState({ place: documents.indexOf(chosen) }, '', location.pathname + location.search);
        openDocument(chosen);
    };
    showMenu($('delete'), { title: titleOf(draft.text), items: [{ label: 'Delete this draft', hint: 'it cannot be undone', act }] });
}

// ---- the menu -----------------------------------------------------------------------------------

const titleOf = text => /^\s*scenario\s+"([^"\n]+)/m.exec(text)?.[1] ?? 'Your scenario';

// The browser's way back leads to the scenario that was open.
function leave(state) {
    history.pushState(state, '', location.pathname + location.search);
}
// `value` is a place in `documents`, or the key of a draft.
async function choose(value, focus) {
    const own = drafts.get(value);
    if (!own && !documents[value]) return nameShown(); // another tab has just deleted it
    leave(own ? { key: value } : { place: +value });
    if (own) openDraft(own);
    else openDocument(documents[value]);
    // On a touch screen the focus would bring up a keyboard that hides the goal.
    if (gap && focus && !matchMedia('(pointer: coarse)').matches) $('text').focus({ preventScroll: true });
    else if (focus) $('main').focus({ preventScroll: true }); // in the menu, an arrow key would open another scenario
}
function startDraft(text) {
    leave({});
    open({ text }, undefined, drafts.save(null, { text, settings: '', savedAt: Date.now() }));
    saveDraft();
    keepSoon();
}
// The list on top has the drafts, and shows what is open.
function nameShown() {
    const text = $('text').value;
    const all = module ? drafts.list() : [];
    const answers = documents.map(d => answerTo(d, all));
    const listed = all.filter(own => !answers.includes(own));
    const when = ms => new Date(ms).toLocaleString([], { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit' });
    $('drafts').replaceChildren(...listed.map(own => new Option(`${titleOf(own.text)} (edited ${when(own.savedAt)})`, own.key)));
    $('drafts').hidden = !listed.length;
    $('own').textContent = titleOf(text);
    // An exercise stands for its newest answer, which is not listed again.
    const place = draft ? answers.findIndex(own => own?.key === draft.key) : documents.indexOf(subject);
    $('documents').value = place >= 0 ? place : (all.find(own => own.key === draft?.key)?.key ?? '');
    $('delete').hidden = !draft;
    $('unsaved').hidden = !drafts.unsaved.size;
}
// From here on, a stored run's text has its settings, and its events refer to the lines of that text.
function prepareDocument(d) {
    if (d.events) d.fingerprint = fingerprintOf(d);
    d.original = asEdited(d.text);
    d.text = asEdited((d.whole ?? d).text);
    if (d.whole) d.events.line = d.events.line.map(number => lineOf(d, number));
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

// ---- light and dark -----------------------------------------------------------------------------

const THEME_KEY = 'wavetank.theme';
const sheet = new CSSStyleSheet();
let pictureStyle = '';
const darkWanted = matchMedia('(prefers-color-scheme: dark)');
function theme(styles, name) {
    document.documentElement.dataset.theme = name;
    pictureStyle = styles[name];
    sheet.replaceSync(pictureStyle);
}

(async () => {
    const compiled = $('wasm').textContent && unpack('wasm', bytesOfBase85).arrayBuffer().then(WebAssembly.compile);
    const data = await unpack('data', bytesOf).json();
    document.adoptedStyleSheets = [sheet];
    const isDark = () => (withStorage(storage => storage.getItem(THEME_KEY)) ?? (darkWanted.matches ? 'dark' : '')) === 'dark';
    darkWanted.onchange = () => theme(data.styles, isDark() ? 'dark' : 'light');
    darkWanted.onchange();
    $('theme').onclick = () => {
        const name = document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark';
        const isOfSystem = (name === 'dark') === darkWanted.matches; // then it follows the system again
        withStorage(storage => (isOfSystem ? storage.removeItem(THEME_KEY) : storage.setItem(THEME_KEY, name)));
        theme(data.styles, name);
    };
    documents = data.documents;
    documents.forEach(prepareDocument);
    if (compiled) {
        if (data.catalogue) documents.unshift({ path: '', title: 'A first look', text: WELCOME });
        module = await compiled;
        startWorker();
        await writeSettingsIntoDrafts();
    }
    fillDocuments();
    listen();
    chooseTab(view);
    await openAddress();
})().catch(problem => say('cannot start', `this browser lacks a feature that the playground needs: ${problem}`, 'bad'));
