// textmate_scopes.cjs GRAMMAR FILE - prints the innermost scope of each character, line by line.
const fs = require('fs');
const oniguruma = require('vscode-oniguruma');
const textmate = require('vscode-textmate');

async function main(grammarPath, path) {
    await oniguruma.loadWASM(fs.readFileSync(require.resolve('vscode-oniguruma/release/onig.wasm')));
    const grammar = await new textmate.Registry({
        onigLib: Promise.resolve(oniguruma),
        loadGrammar: async () => JSON.parse(fs.readFileSync(grammarPath, 'utf8')),
    }).loadGrammar('source.wavetank');
    let state = textmate.INITIAL;
    for (const line of fs.readFileSync(path, 'utf8').split('\n')) {
        const { tokens, ruleStack } = grammar.tokenizeLine(line, state);
        state = ruleStack;
        console.log(JSON.stringify(tokens.flatMap(t => Array(t.endIndex - t.startIndex).fill(t.scopes.at(-1)))));
    }
}
main(...process.argv.slice(2));
