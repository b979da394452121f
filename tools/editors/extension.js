// The VS Code extension: it connects scenarios to `wavetank lsp`. Highlighting is declared in
// package.json and needs none of this, so a missing part only gives a warning.
const { execFile } = require("node:child_process");
const { promisify } = require("node:util");
const vscode = require("vscode");

const LIBRARY = "vscode-languageclient/node";

/** @type {{start(): Promise<void>, stop(): Promise<void>, isRunning(): boolean} | undefined} */
let client;

/**
 * @param {string} problem
 * @param {unknown} error
 */
function warn(problem, error) {
  const cause = (error instanceof Error ? error.message : String(error)).split("\n")[0];
  vscode.window.showWarningMessage(`Scenarios get only highlighting. ${problem} (${cause})`);
}

/** @param {import("vscode").ExtensionContext} context */
async function activate(context) {
  let library;
  try {
    library = require(LIBRARY);
  } catch (error) {
    warn(`Run "npm install" in ${context.extensionPath} and reload the window.`, error);
    return;
  }
  const command = vscode.workspace.getConfiguration("wavetank").get("path") || "wavetank";
  try {
    // The library would start a program without `lsp` five times, and report each failure.
    await promisify(execFile)(command, ["lsp", "--help"]);
  } catch (error) {
    warn(`"${command} lsp" does not run. Set wavetank.path and reload the window.`, error);
    return;
  }
  const documentSelector = ["file", "untitled"].map((scheme) => ({ scheme, language: "wavetank" }));
  try {
    const server = { command, args: ["lsp"] };
    client = new library.LanguageClient("wavetank", "Wavetank", server, { documentSelector });
    await client?.start();
  } catch (error) {
    warn("The language client did not start.", error);
  }
}

async function deactivate() {
  if (client?.isRunning()) await client.stop();
}

module.exports = { activate, deactivate };
