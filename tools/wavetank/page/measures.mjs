// measures.mjs - the dialog that measures a scenario with many seeds, as `run --measure` does.
import { download, stackPictures } from './downloads.mjs';

const SEEDS = 1000;

/**
 * The worker is a new one, so the page goes on answering. Closing the dialog ends it.
 * @param {HTMLDialogElement} dialog @param {Worker} worker
 * @param {{text: string, hiddenBugs: string}} job @param {string} style
 * @param {string} remark stands before the number of seeds
 */
export function showMeasures(dialog, worker, job, style, remark) {
    const [status, save, plot, table] = ['[role=status]', '[type=button]', 'div', 'pre'].map(
        selector => /** @type {HTMLElement} */ (dialog.querySelector(selector)),
    );
    status.textContent = 'running…';
    plot.textContent = table.textContent = '';
    save.hidden = true;
    worker.onmessage = ({ data }) => {
        if (data.problem || data.trap) status.textContent = data.problem ?? data.trap;
        if (!data.seed) return;
        status.textContent = `${remark}${data.seed} of ${SEEDS} seeds`;
        table.textContent = data.table;
        plot.innerHTML = data.plot; // Wavetank has escaped the scenario's texts
        if (!data.plot) plot.textContent = 'For a plot, add a line with load or await.';
        save.hidden = !data.plot;
        save.onclick = () => download('measures.svg', stackPictures([data.plot], style));
    };
    worker.postMessage({ ...job, seeds: SEEDS });
    dialog.onclose = () => worker.terminate();
    dialog.showModal();
}
