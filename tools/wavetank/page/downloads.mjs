// downloads.mjs - the page's pictures as files that need nothing else.

/** @param {string} name @param {string} text */
export function download(name, text) {
    const type = name.endsWith('.svg') ? 'image/svg+xml' : 'application/octet-stream';
    const href = URL.createObjectURL(new Blob([text], { type }));
    Object.assign(document.createElement('a'), { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60000);
}

/** All sections in one SVG, from top to bottom. @param {string[]} pictures @param {string} style */
export function stackPictures(pictures, style) {
    let [width, height] = [0, 0];
    const parts = pictures.map(picture => {
        const [, wide, high] = (/viewBox="0 0 ([\d.]+) ([\d.]+)"/.exec(picture) ?? []).map(Number);
        const part = picture.replace(
            /^[^]*?<svg ([^>]*)/,
            (_, attributes) =>
                `<svg y="${height}" width="${wide}" height="${high}" ${attributes.replace(/\b(width|height)="[\d.]+\w*"/g, '')}`,
        );
        width = Math.max(width, wide);
        height += high;
        return part;
    });
    return (
        `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">` +
        `<style>${style}</style>\n${parts.join('')}</svg>\n`
    );
}

const PAINT = ['fill', 'stroke', 'stroke-width', 'stroke-dasharray'];
const FONT = ['fill', 'font-family', 'font-size', 'font-weight', 'text-anchor'];

/** A visible SVG element, with the page's styles as attributes. @param {SVGSVGElement} svg */
export function standalone(svg) {
    const copy = /** @type {Element} */ (svg.cloneNode(true));
    const [originals, copies] = [svg, copy].map(root => root.querySelectorAll('circle, rect, path, text'));
    originals.forEach((original, i) => {
        const style = getComputedStyle(original);
        for (const name of original.tagName === 'text' ? FONT : PAINT)
            copies[i].setAttribute(name, style.getPropertyValue(name).replace('rgba(0, 0, 0, 0)', 'none'));
    });
    const { x, y, width, height } = svg.viewBox.baseVal;
    const fill = getComputedStyle(document.body).backgroundColor;
    copy.removeAttribute('style');
    copy.insertAdjacentHTML('afterbegin', `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${fill}"/>`);
    return new XMLSerializer().serializeToString(copy);
}
