// editor.js - the scenario as one writes it: in colours, with what came of each line behind it, help
// below, and in an exercise a gap.

// ---- the editor: a text area over the same text in colours --------------------------------------

const TOKEN = /"""|"(?:[^"\\]|\\.)*"?|(?<=^\s*(?:deliver|drop|duplicate|delay|corrupt|hold|release)\s.*)#(?=\d+(?:\s|$))|#.*|[A-Za-z_][\w.]*|\d[\w.%@]*|\s+|./gu;
const GUTTER = 44; // pixels for the line numbers, as in page.css
let coloured = []; // the lines that are shown
let typed = 0; // when the key was pressed that waits for its picture

function colour() {
    const rows = document.createDocumentFragment();
    const lines = (coloured = $('text').value.split('\n'));
    let long = false; // inside of """
    const given = protectsGiven ? gap.before.split('\n').length - 1 : 0;
    const givenBehind = protectsGiven ? gap.behind.split('\n').length : 0;
    lines.forEach((text, i) => {
        const row = make('div', 'row');
        row.dataset.number = numberOf(i + 1) || '+';
        const wrong = (marks.get(i + 1) ?? []).filter(m => m.width);
        let first = true;
        let column = 1;
        let code = 0; // the columns before a comment
        for (const [token] of text.matchAll(TOKEN)) {
            const width = [...token].length;
            if (!token.trim()) {
                row.append(token);
            } else {
                const css = long || token[0] === '"' ? 'string' : kindOf(token, first);
                const hit = wrong.some(m => column < m.column + m.width && column + width > m.column);
                row.append(make('span', css + (hit ? ' wrong' : ''), token));
                first = false;
                if (css !== 'comment') code = column + width - 1;
            }
            if (token === '"""') long = !long;
            column += width;
        }
        row.style.setProperty('--code', code);
        if (!text) row.append('\u200b');
        if (i < given || i >= lines.length - givenBehind) row.classList.add('fixed');
        for (const m of marks.get(i + 1) ?? []) row.append(make('span', 'mark ' + m.css, m.text));
        rows.append(row);
    });
    $('colours').replaceChildren(rows);
    light(lineAtHand);
    showRemarks();
}
// A stored run keeps the line numbers of its report, although its settings have been added.
const isStoredText = () => shown === subject && $('text').value === subject.text;
const numberOf = line => (subject.whole && isStoredText() ? subject.whole.numbers[line - 1] : line);
const lineOf = (run, number) => (run.whole && number ? run.whole.numbers.indexOf(number) + 1 : number);

// A mark has only the rest of its line, so these stand below the text in full, the mistakes first.
function showRemarks() {
    const all = [...marks].flatMap(([line, ofLine]) => ofLine.map(m => ({ ...m, line })));
    const buttons = ['bad', 'goal', 'warn'].flatMap(css => all.filter(m => m.css === css)).map(({ line, css, text, hint }) => {
        const button = make('button', css, line ? `line ${numberOf(line)}: ${text}` : text);
        if (hint) button.append(make('span', '', hint));
        button.onclick = () => {
            putCaret(line || 1);
            $('text').focus({ preventScroll: true });
            revealLine(line);
        };
        return button;
    });
    $('remarks').replaceChildren(...buttons);
    $('remarks').hidden = !buttons.length;
    if (document.activeElement === $('text')) revealLine(lineAtHand); // it may have less room now
}
function kindOf(token, first) {
    if (token[0] === '#' && token !== '#') return 'comment';
    if (/^\d/.test(token)) return 'number';
    if (/^n\d+$/.test(token) || shown?.nodes.includes(token)) return 'name';
    const css = words.get(token) ?? '';
    return css === 'command' && !first ? 'word' : css;
}
function caret() {
    const { value, selectionStart } = $('text');
    const before = value.slice(0, selectionStart).split('\n');
    return { line: before.length, text: value.split('\n')[before.length - 1], column: before.at(-1).length };
}

// A line and what came of it light each other up.
let lineAtHand = 1;
function light(line) {
    lineAtHand = line;
    for (const row of $('colours').querySelectorAll('.here')) row.classList.remove('here');
    $('colours').children[line - 1]?.classList.add('here');
}
function revealLine(line) {
    const row = $('colours').children[line - 1];
    const edit = $('edit');
    const isAbove = row?.offsetTop < edit.scrollTop;
    if (isAbove || row?.offsetTop + row?.offsetHeight > edit.scrollTop + edit.clientHeight)
        edit.scrollTop = row.offsetTop - edit.clientHeight * 0.4;
}
// After a long line, a browser scrolls back only as far as the caret.
function showLineStart() {
    const letter = parseFloat(getComputedStyle($('edit')).getPropertyValue('--letter'));
    const { selectionStart, selectionEnd } = $('text');
    if (selectionStart === selectionEnd && GUTTER + (caret().column + 2) * letter < $('edit').clientWidth) $('edit').scrollLeft = 0;
}
function followCaret() {
    if (withheld && caret().line !== typingLine) stopTyping();
    light(caret().line);
    showLineStart();
    help();
    if (!shown) return;
    paintAll();
    const [first] = ofLine;
    if (first) reveal(first);
}
function putCaret(line) {
    const at =
        $('text')
            .value.split('\n')
            .slice(0, line - 1)
            .join('\n').length +
        (line > 1);
    $('text').setSelectionRange(at, at);
    light(line);
    help();
}

// ---- exercises: lines that are given, and a gap to be filled ------------------------------------

const GAP = /^([^]*^ *# your lines.*\n)[^]*?(^ *# end of your lines[^]*)$/m;
let gap = null; // { before, behind }: the texts around it
let protectsGiven = false; // in an exercise of the page or of a link, but not in the user's own copy
let knownBugs = []; // [name, summary]

function findGap() {
    const text = $('text').value;
    const [, before, behind] = (text.includes('# your lines') && GAP.exec(text)) || [];
    gap = before ? { before, behind } : null;
}
const keepsGiven = text => !protectsGiven || (text.startsWith(gap.before) && text.endsWith('\n' + gap.behind));
function restoreGiven() {
    const last = changes.text().length - gap.behind.length - 1;
    const at = Math.max(gap.before.length, Math.min($('text').selectionStart, last));
    $('text').value = changes.text();
    $('text').setSelectionRange(at, at);
    notify('In an exercise, only the lines below “# your lines” can be changed.');
}
// The line that ends the gap.
const goalLine = () => (gap ? $('text').value.slice(0, -gap.behind.length).split('\n').length : Infinity);

// `sent` and `event` count anew in each section. So one in an answer would hide from the goal what
// the answer has done, and is played as a comment.
function sectionsOfAnswer(text) {
    const [, before, behind] = (text.includes('# your lines') && GAP.exec(text)) || [];
    if (!before) return [];
    const first = before.split('\n').length;
    const lines = text.slice(before.length, -behind.length).split('\n');
    return lines.flatMap((line, i) => (/^\s*(section|prepare|figure)\b/.test(line) ? [first + i] : []));
}
function asPlayed(text) {
    const sections = sectionsOfAnswer(text);
    return text.split('\n').map((line, i) => (sections.includes(i + 1) ? '# ' + line : line)).join('\n');
}
// The editor wraps no line, so it is as wide as the lesson above the gap.
function fitLesson() {
    const comments = gap?.before.match(/^ *#.*/gm) ?? [];
    $('left').style.setProperty('--lesson', Math.max(0, ...comments.map(line => line.length)));
}

// The goal is the last paragraph of the first comment, or else the expectations behind the gap.
function showGoal(solved) {
    $('goal').hidden = !gap;
    if (!gap) return;
    const comment = /(^ *#(?! your lines).*\n)+/m.exec(gap.before)?.[0] ?? '';
    const paragraphs = comment.replace(/^ *#( hidden bug.*| )?/gm, '').trim().split(/\n\n+/);
    const here = documents.findIndex(d => d.text.startsWith(gap.before));
    const next = here < 0 ? -1 : documents.findIndex((d, i) => i > here && d.text.includes('# your lines'));
    $('goal_state').textContent = solved ? '✓ Solved:' : 'Goal:';
    $('goal_state').className = solved ? 'good' : 'goal';
    $('goal_text').textContent = paragraphs.at(-1) || gap.behind.match(/expect .*/g)?.join('; ');
    $('next').hidden = !solved || next < 0;
    $('next').textContent = `Next: ${documents[next]?.title}`;
    $('next').onclick = () => choose(next, true);
}
// "hidden bug 17" plants one without saying which.
const hiddenBugsOf = text => [...text.matchAll(/^\s*# hidden bug (\d+)/gm)].map(m => knownBugs[m[1] - 1]?.[0] ?? '').join(' ');

// ---- help ---------------------------------------------------------------------------------------

const ONLY_SHOWS =
    'This page is read-only. To edit and debug the run, give its trace or its scenario to `wavetank page`.';
let helped = null;
function help() {
    if (!module) {
        $('help').replaceChildren(make('p', '', ONLY_SHOWS));
        return revealLine(lineAtHand);
    }
    const { text, column } = caret();
    const wanted = [...text.matchAll(/[A-Za-z_]\w*/g)]
        .filter(m => m.index <= column && column <= m.index + m[0].length)
        .map(m => m[0]);
    const command = /^\s*(\w+)/.exec(text)?.[1];
    if (command) wanted.push(command);
    const key = wanted.join(' ');
    if (key === helped) return;
    helped = key;
    if (wanted.length) worker.postMessage({ help: wanted });
    else showCommands();
}
// Help arrives wrapped for a terminal. Forms and examples, indented by four, keep their lines.
const unwrap = text => text.replace(/(?<=^( {8}|)\S.{45,})\n(?: {8})?(?=\S)/gm, ' ');
function showHelp(text) {
    if (text) $('help').replaceChildren(make('pre', '', unwrap(text)));
    else showCommands();
    $('help').scrollTop = 0;
    revealLine(lineAtHand); // it has less room now
}
function showCommands() {
    const all = document.createDocumentFragment();
    let list, last;
    for (const [group, name, forms, summary] of commands) {
        if (group !== last) all.append(make('h2', '', (last = group)), (list = make('dl')));
        const button = make('button', '', name);
        const dt = make('dt');
        button.title = forms;
        button.onclick = () => insert(name + ' ');
        dt.append(button);
        list.append(dt, make('dd', '', summary.replaceAll('`', '')));
    }
    $('help').replaceChildren(all);
}
function insert(text) {
    $('text').focus();
    document.execCommand('insertText', false, text); // old, but it counts as typing
}

// ---- changes, by keys and by actions ------------------------------------------------------------

const TYPING_MS = 1500; // a mistake in the line being typed is shown after this pause
let typingLine = 0;
let typingTimer;
let withheld = null; // the answer that has such a mistake
let changes = new Changes('');
let replacesAll = false; // the input that is under way

// The browser's menu has Undo and Redo, too.
function beforeTyping(event) {
    const { selectionStart, selectionEnd, value } = $('text');
    replacesAll = selectionEnd - selectionStart >= value.trim().length;
    const move = { historyUndo: undo, historyRedo: redo }[event.inputType];
    if (!move) return;
    event.preventDefault();
    move();
}
function startTyping({ inputType, data }) {
    const { value, selectionEnd } = $('text');
    if (!keepsGiven(value)) {
        if (!replacesAll || value.trim().length < 2) return restoreGiven();
        startDraft(value);
        return notify('This is a new draft. The exercise keeps its answer.');
    }
    clearTimeout(typingTimer);
    typingTimer = setTimeout(stopTyping, TYPING_MS);
    typingLine = caret().line;
    marks.delete(typingLine);
    changes.add(value, inputType === 'insertText' && /^.$/.test(data) ? selectionEnd : undefined);
    edited();
}
function stopTyping() {
    typingLine = 0;
    if (withheld) show(withheld);
}
function replaceText(text) {
    if (!keepsGiven(text)) return restoreGiven();
    changes.add(text);
    showChange();
}
function showChange() {
    const end = endOfChange($('text').value, changes.text());
    $('text').value = changes.text();
    $('text').setSelectionRange(end, end);
    typingLine = 0;
    edited(run);
}
function undo() {
    waitingLines = [];
    if (changes.move(-1)) showChange();
    else notify('There is nothing to undo.');
}
function redo() {
    if (changes.move(1)) showChange();
    else notify('There is nothing to redo.');
}
function edited(rerun = runSoon) {
    withheld = null;
    typed ||= performance.now();
    if (!protectsGiven) findGap();
    saveDraft();
    const lines = $('text').value.split('\n');
    const same = lines.findIndex((line, i) => line !== coloured[i]); // later marks would be misplaced
    if (lines.length !== coloured.length)
        marks = new Map([...marks].filter(([line]) => line <= (same < 0 ? lines.length : same)));
    light(caret().line);
    colour();
    showLineStart();
    rerun();
    keepSoon();
}
