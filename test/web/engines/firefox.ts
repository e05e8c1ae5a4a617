/** Controls Debian's Firefox, or the one at `LATTICE_FIREFOX`, over WebDriver BiDi. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Tab } from "../in-tab.ts";
import { awaitLine, endGroup, type Engine } from "./engine.ts";

const FIREFOX = process.env["LATTICE_FIREFOX"] ?? "/usr/bin/firefox-esr";

type Send = <Result>(method: string, params: object) => Promise<Result>;

export const firefox: Engine = {
  name: "Firefox",
  isInstalled: existsSync(FIREFOX),
  async start(home) {
    const flags = ["--headless", "--no-remote", "--remote-debugging-port=0", "--profile", newProfile(home)];
    const child = spawn(FIREFOX, flags, {
      env: { ...process.env, HOME: home },
      stdio: ["ignore", "ignore", "pipe"],
      detached: true,
    });
    const send = await connect(await awaitLine(child.stderr, /listening on (ws:\S+)/));
    await send("session.new", { capabilities: {} });
    return { newTab: () => newTab(send), close: () => endGroup(child) };
  },
};

function newProfile(home: string): string {
  const preferences = {
    // Firefox would call its maker.
    "network.dns.forceResolve": "127.0.0.1",
    "network.proxy.type": 0,
    "browser.download.folderList": 2,
    "browser.download.dir": home,
    "browser.download.alwaysOpenPanel": false,
    // The nodes of the tests listen on the loopback.
    "media.peerconnection.ice.loopback": true,
  };
  const lines = Object.entries(preferences).map((pair) => `user_pref(${JSON.stringify(pair).slice(1, -1)});`);
  const profile = join(home, "profile");
  mkdirSync(profile);
  writeFileSync(join(profile, "user.js"), lines.join("\n"));
  return profile;
}

async function connect(url: string): Promise<Send> {
  const socket = new WebSocket(`${url}/session`);
  const waiting = new Map<number, PromiseWithResolvers<unknown>>();
  socket.onmessage = ({ data }) => {
    const { id, result, message } = JSON.parse(data as string) as {
      id: number;
      result?: object;
      message: string;
    };
    if (result === undefined) waiting.get(id)?.reject(new Error(message));
    else waiting.get(id)!.resolve(result);
  };
  await once(socket, "open");
  return <Result>(method: string, params: object) => {
    const id = waiting.size;
    const answer = Promise.withResolvers<unknown>();
    waiting.set(id, answer);
    socket.send(JSON.stringify({ id, method, params }));
    return answer.promise as Promise<Result>;
  };
}

async function newTab(send: Send): Promise<Tab> {
  const { context } = await send<{ context: string }>("browsingContext.create", { type: "tab" });
  return {
    goto: (url) => send("browsingContext.navigate", { context, url, wait: "complete" }),
    async evaluate(expression) {
      const params = { expression, target: { context }, awaitPromise: true, userActivation: true };
      const answer = await send<{ result?: { value: string } }>("script.evaluate", params);
      if (answer.result === undefined) throw new Error(JSON.stringify(answer));
      return answer.result.value;
    },
    close: () => send("browsingContext.close", { context }),
  };
}
