// commands.mjs - the input field for the debugger's commands, with their history.

/**
 * Enter runs the line, or the previous one if it is empty. The arrows recall earlier lines.
 * @param {HTMLInputElement} input
 * @param {(line: string) => void} run
 */
export function attachCommandLine(input, run) {
    /** @type {string[]} */
    const lines = [];
    let place = 0;
    input.addEventListener('keydown', event => {
        if (event.key === 'Enter') {
            if (input.value.trim()) lines.push(input.value);
            place = lines.length;
            input.value = '';
            if (lines.length) run(lines[place - 1]);
        } else if (event.key === 'ArrowUp' || event.key === 'ArrowDown') {
            event.preventDefault();
            place = Math.max(0, Math.min(lines.length, place + (event.key === 'ArrowUp' ? -1 : 1)));
            input.value = lines[place] ?? '';
        }
    });
}
