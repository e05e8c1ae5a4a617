import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";
import { previousPackages } from "../../harness/releases/index.ts";
import { run } from "../../web/in-tab.ts";

/** The app of in-folders.ts. It evaluates the expressions that its parent sends. */
const PROGRAM = `
  import { defineApp, table } from "@lattice/app";
  import { folderDevice } from "@lattice/runtime";
  const text = { "~standard": { version: 1, vendor: "test", validate: (value) => ({ value }) } };
  const device = folderDevice(process.argv[1], { listen: [] });
  const schema = { tables: { events: table({ title: text }) }, circleTables: { notes: table({ text }) } };
  globalThis.app = defineApp({ ...schema, window: "30d", account: {} }).on({ device });
  process.on("message", async (expression) => process.send(await (0, eval)(expression)));`;

/** An app of the previous release in a process of its own, which a test controls like a tab. */
export class PreviousApp {
  readonly #process: ChildProcess;

  constructor(folder: string) {
    const cwd = previousPackages(["app", "runtime"]);
    const words = ["--input-type=module", "-e", PROGRAM, folder];
    this.#process = spawn(process.execPath, words, { cwd, stdio: ["ignore", "inherit", "inherit", "ipc"] });
    onTestFinished(() => void this.#process.kill("SIGKILL"));
  }

  /** Runs the body of an async function, which has `app`. One call must end before the next begins. */
  run<Result = unknown>(body: string): Promise<Result> {
    const evaluate = async (expression: string): Promise<string> => {
      this.#process.send(expression);
      return (await once(this.#process, "message"))[0] as string;
    };
    return run<Result>({ evaluate }, body);
  }

  /** Expects the open team in `team`. */
  async close(): Promise<void> {
    await this.run("await team.confirmed(); await team.close()");
    this.#process.kill();
    await once(this.#process, "exit");
  }
}
