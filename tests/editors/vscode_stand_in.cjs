// Loads the extension with as much of VS Code's API as the client library needs, edits one
// scenario, and prints what the editor would show.
//
//     node vscode_stand_in.cjs EXTENSION_FOLDER SCENARIO SETTINGS_AS_JSON
const fs = require("node:fs");
const Module = require("node:module");
const url = require("node:url");

const [folder, file, settings] = process.argv.slice(2);
const shown = { messages: [], diagnostics: [] };
const providers = {};
const disposable = { dispose() {} };
const token = { isCancellationRequested: false, onCancellationRequested: () => disposable };

class EventEmitter {
  listeners = new Set();
  event = (listener, self) => {
    const bound = listener.bind(self);
    this.listeners.add(bound);
    return { dispose: () => this.listeners.delete(bound) };
  };
  fire(value) {
    [...this.listeners].forEach((listener) => listener(value));
  }
  dispose() {}
}

/** A class whose constructor stores its arguments under these names. */
const record = (...names) =>
  class {
    constructor(...values) {
      names.forEach((name, i) => (this[name] = values[i]));
    }
  };

/** Events that it does not name never happen, and providers are kept by their kind. */
const namespace = (members) =>
  new Proxy(members, {
    get(target, name) {
      if (name in target) return target[name];
      if (name.startsWith("on")) return () => disposable;
      const kind = /^register(\w+)Provider$/.exec(name)?.[1];
      return kind && ((_, provider) => ((providers[kind] = provider), disposable));
    },
  });

const parseUri = (text) => ({ scheme: text.split(":")[0], toString: () => text });
let text = fs.readFileSync(file, "utf8");
const scenario = {
  uri: parseUri(url.pathToFileURL(file).href),
  languageId: "wavetank",
  version: 1,
  getText: () => text,
};
const edits = new EventEmitter();
let published;
const nextDiagnostics = () => new Promise((resolve) => (published = resolve));
const showMessage = async (message) => void shown.messages.push(message);
const log = { info: console.error, warn: console.error, error: console.error };

const vscode = {
  version: "1.91.0",
  env: { appName: "stand-in", language: "en" },
  EventEmitter,
  Uri: { parse: parseUri },
  Position: record("line", "character"),
  Range: record(),
  Diagnostic: record("range", "message"),
  InlayHint: record("position", "label"),
  Hover: record("contents"),
  CompletionItem: record("label"),
  DocumentSymbol: record("name"),
  MarkdownString: class {
    appendText(value) {
      this.value = value;
    }
  },
  CancellationTokenSource: class {
    token = token;
    cancel() {}
    dispose() {}
  },
  CodeActionKind: {},
  CompletionTriggerKind: { Invoke: 0 },
  DiagnosticSeverity: {},
  LogLevel: { Trace: 1, Info: 3 },
  window: namespace({
    createOutputChannel: () => namespace({ ...disposable, ...log, logLevel: vscode.LogLevel.Info }),
    showErrorMessage: showMessage,
    showWarningMessage: showMessage,
    tabGroups: namespace({ all: [] }),
    visibleTextEditors: [{ document: scenario }],
  }),
  workspace: namespace({
    textDocuments: [scenario],
    onDidChangeTextDocument: edits.event,
    getConfiguration: () => ({ get: (name, standard) => JSON.parse(settings)[name] ?? standard }),
  }),
  languages: namespace({
    match: (selector, { languageId, uri }) =>
      Number(selector.some((s) => s.language === languageId && s.scheme === uri.scheme)),
    createDiagnosticCollection: () => ({
      set: (_, diagnostics) => published(diagnostics.map((d) => d.message)),
      dispose() {},
    }),
  }),
};
// The library derives classes from these when it loads.
const bases = "CallHierarchyItem CancellationError CodeAction CodeLens DocumentLink";
for (const name of `${bases} SymbolInformation TypeHierarchyItem`.split(" ")) vscode[name] = record();

const load = Module._load;
Module._load = (name, ...rest) => (name === "vscode" ? vscode : load(name, ...rest));

async function edit() {
  const diagnostics = nextDiagnostics();
  text = text.replace("term 2", "term 1");
  scenario.version++;
  edits.fire({ document: scenario, contentChanges: [{ text }] });
  shown.diagnostics.push(await diagnostics);
}

async function ask() {
  const at = { line: 4, character: 10 };
  const all = { start: { line: 0, character: 0 }, end: { line: 9, character: 0 } };
  const { InlayHints, Hover, CompletionItem, DocumentSymbol } = providers;
  const hints = await InlayHints.provideInlayHints(scenario, all, token);
  const items = await CompletionItem.provideCompletionItems(scenario, at, token, { triggerKind: 0 });
  const symbols = await DocumentSymbol.provideDocumentSymbols(scenario, token);
  shown.hover = (await Hover.provideHover(scenario, at, token)).contents.value;
  shown.hints = hints.map((hint) => hint.label);
  shown.completions = items.map((item) => item.label);
  shown.symbols = symbols.map((symbol) => symbol.name);
}

async function main() {
  const extension = require(folder);
  const diagnostics = nextDiagnostics();
  await extension.activate({ extensionPath: folder });
  if (!shown.messages.length) {
    shown.diagnostics.push(await diagnostics);
    await edit();
    await ask();
  }
  await extension.deactivate();
  console.log(JSON.stringify(shown));
}

main();
