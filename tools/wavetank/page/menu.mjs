// menu.mjs - a menu of actions in a modal dialog, for pointer and keyboard.

/**
 * @typedef {{label: string, hint?: string, act?: () => void, submenu?: () => Menu}} Item
 * @typedef {{title: string, note?: string, items: Item[]}} Menu
 */

/** @param {string} tag @param {string} [textContent] */
const element = (tag, textContent = '') => Object.assign(document.createElement(tag), { textContent });

/**
 * Arrows, Home, End and initial letters move; Enter chooses; Escape or a click outside closes.
 * @param {HTMLDialogElement} dialog @param {DOMRect} anchor @param {Menu} menu
 */
export function openMenu(dialog, anchor, { title, note, items }) {
    const buttons = items.map(({ label, hint, act, submenu }) => {
        const button = element('button');
        button.dataset.label = label;
        button.append(element('b', label), element('span', hint));
        button.onclick = () => {
            if (submenu) return openMenu(dialog, anchor, submenu());
            dialog.close();
            act?.();
        };
        return button;
    });
    dialog.ariaLabel = title;
    dialog.replaceChildren(element('h2', title), element('p', note), ...buttons);
    dialog.onclick = event => {
        if (event.target === dialog) dialog.close();
    };
    dialog.onkeydown = event => {
        if (event.ctrlKey || event.metaKey || event.altKey) return;
        const here = buttons.findIndex(button => button === document.activeElement);
        const following = [...buttons.slice(here + 1), ...buttons.slice(0, here + 1)];
        const next =
            { ArrowDown: following[0], ArrowUp: following.at(-2), Home: buttons[0], End: buttons.at(-1) }[event.key] ??
            following.find(button => button.dataset.label?.[0].toLowerCase() === event.key);
        if (next) event.preventDefault();
        next?.focus();
    };
    if (!dialog.open) dialog.showModal();
    dialog.style.left = `${Math.max(4, Math.min(anchor.x + anchor.width / 2, innerWidth - dialog.offsetWidth - 4))}px`;
    dialog.style.top = `${Math.max(4, Math.min(anchor.y + anchor.height / 2, innerHeight - dialog.offsetHeight - 4))}px`;
    buttons[0]?.focus();
}
