// panels.mjs - a part of the page that the reader can resize and fold at its edge.
//
// The style sheet has the default size. This only sets `--ID` and the class `folded`, and a folded
// panel stays in the document, so it opens when it gets the focus.

const STEP = 40; // pixels, of an arrow key; a smaller panel is folded

export class Panel {
    /** @param {HTMLElement} element @param {HTMLElement} edge a separator, on its right or above it */
    constructor(element, edge) {
        this.element = element;
        this.edge = edge;
        this.isUpright = edge.ariaOrientation === 'vertical';
        this.isChosen = false; // by the reader, whom the page does not overrule
        edge.title = 'Drag, or use the arrow keys. A click or Enter folds and unfolds.';
        edge.onkeydown = event => this.press(event);
        edge.onpointerdown = event => this.drag(event);
        element.addEventListener('focusin', () => this.fold(false));
        new ResizeObserver(() => {
            edge.ariaValueNow = `${Math.round((100 * this.size()) / this.room())}`;
        }).observe(element);
    }

    size() {
        return this.isUpright ? this.element.offsetWidth : this.element.offsetHeight;
    }

    room() {
        return this.isUpright ? innerWidth : innerHeight;
    }

    /** @param {boolean} isFolded */
    fold(isFolded) {
        for (const part of [this.element, this.edge]) part.classList.toggle('folded', isFolded);
    }

    /** @param {boolean} isFolded */
    suggest(isFolded) {
        if (!this.isChosen && !this.element.contains(document.activeElement)) this.fold(isFolded);
    }

    toggle() {
        this.isChosen = true;
        this.fold(!this.element.classList.contains('folded'));
    }

    /** @param {number} pixels */
    resize(pixels) {
        this.isChosen = true;
        this.fold(pixels < STEP);
        const most = this.isUpright ? '70vw' : '50vh';
        if (pixels >= STEP) document.body.style.setProperty(`--${this.element.id}`, `min(${pixels}px, ${most})`);
    }

    /** @param {KeyboardEvent} event */
    press(event) {
        const arrow = (this.isUpright ? ['ArrowLeft', 'ArrowRight'] : ['ArrowDown', 'ArrowUp']).indexOf(event.key);
        if (arrow >= 0) this.resize(this.size() + (arrow ? STEP : -STEP));
        else if (event.key === 'Enter' || event.key === ' ') this.toggle();
        else return;
        event.preventDefault();
        event.stopPropagation();
    }

    /** @param {PointerEvent} start */
    drag(start) {
        const before = this.size();
        let hasMoved = false;
        this.edge.setPointerCapture(start.pointerId);
        this.edge.onpointermove = ({ clientX, clientY }) => {
            const by = this.isUpright ? clientX - start.clientX : start.clientY - clientY;
            hasMoved ||= Math.abs(by) > 3;
            if (hasMoved) this.resize(before + by);
        };
        this.edge.onlostpointercapture = () => {
            this.edge.onpointermove = null;
            if (!hasMoved) this.toggle();
        };
    }
}
