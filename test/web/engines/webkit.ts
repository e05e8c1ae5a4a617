/** Controls WebKitGTK, the engine of Safari, over WebDriver. It has no headless mode, so it gets a display of its own. */
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { DEADLINE_MS, until } from "../../harness/until.ts";
import { freePort } from "../../harness/daemons/index.ts";
import type { Tab } from "../in-tab.ts";
import { awaitLine, endGroup, type Engine } from "./engine.ts";

const DRIVER = "/usr/bin/WebKitWebDriver";
const XVFB = "/usr/bin/Xvfb";

type Send = <Result>(method: string, path: string, body?: object) => Promise<Result>;

export const webkit: Engine = {
  name: "WebKit",
  isInstalled: existsSync(DRIVER) && existsSync(XVFB),
  async start(home) {
    const screen = spawn(XVFB, ["-displayfd", "1", "-nolisten", "tcp"], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    const display = await awaitLine(screen.stdout, /^(\d+)$/);
    const port = await freePort();
    const env = { PATH: process.env["PATH"], HOME: home, DISPLAY: `:${display}`, NO_AT_BRIDGE: "1" };
    const driver = spawn(DRIVER, [`--port=${port}`], {
      env: { ...env, WEBKIT_DISABLE_COMPOSITING_MODE: "1" },
      stdio: "ignore",
      detached: true,
    });
    const server = sender(`http://127.0.0.1:${port}`);
    await until(() => server("GET", "/status"));
    const capabilities = { alwaysMatch: { timeouts: { script: DEADLINE_MS } } };
    const { sessionId } = await server<{ sessionId: string }>("POST", "/session", { capabilities });
    const send = sender(`http://127.0.0.1:${port}/session/${sessionId}`);
    const first = await send<string>("GET", "/window");
    return {
      newTab: () => newTab(send, first),
      close: () => endGroup(driver).finally(() => screen.kill()),
    };
  },
};

function sender(base: string): Send {
  return async <Result>(method: string, path: string, body?: object) => {
    const response = await fetch(base + path, {
      method,
      body: body === undefined ? null : JSON.stringify(body),
    });
    const { value } = (await response.json()) as { value: Result };
    if (!response.ok) throw new Error(JSON.stringify(value));
    return value;
  };
}

/** Commands go to the current window, so tabs must take turns. `opener` is a window that stays. */
async function newTab(send: Send, opener: string): Promise<Tab> {
  await send("POST", "/window", { handle: opener });
  const { handle } = await send<{ handle: string }>("POST", "/window/new", { type: "tab" });
  const sendHere: Send = async (...command) => {
    await send("POST", "/window", { handle });
    return await send(...command);
  };
  const evaluate = (expression: string): Promise<string> =>
    sendHere("POST", "/execute/async", { script: `(${expression}).then(arguments[0])`, args: [] });
  return {
    evaluate,
    async goto(url) {
      await sendHere("POST", "/url", { url });
      // The driver does not wait for modules.
      await evaluate(
        `new Promise((done) => document.readyState === "complete" ? done() : addEventListener("load", () => done()))`,
      );
    },
    close: () => sendHere("DELETE", "/window"),
  };
}
