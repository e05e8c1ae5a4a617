/** Runs the program of README.md as two devices, which are not always online at the same time. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

const root = join(import.meta.dirname, "../..");
const [, program = ""] = /```js\n([^]*?)```/.exec(readFileSync(join(root, "README.md"), "utf8")) ?? [];

it("the README's program has at most 8 lines", () => {
  expect(program.trimEnd().split("\n").length).toBeLessThanOrEqual(8);
});

it("the README's program shares a map between two devices, also after one was offline", async () => {
  const start = programIn(mkdtempSync(join(tmpdir(), "lattice-first-")));
  const laptop = start("laptop");
  const [, invite] = await laptop.until(/^invite: (\S+)$/m);
  const [started] = await laptop.until(/^laptop started at .*$/m);
  const phone = start("phone", invite!);
  await phone.until(started);
  const [joined] = await phone.until(/^phone started at .*$/m);
  await laptop.until(joined);
  await laptop.end();
  await phone.end();

  const offline = start("phone", invite!);
  await offline.until(started);
  const [written] = await offline.until(otherThan(joined));
  const back = start("laptop");
  await back.until(written);
  const [restarted] = await back.until(/^laptop started at .*$/m);
  expect(await offline.until(restarted)).toEqual([restarted]);
});

/** The line of the phone, except the earlier one. */
function otherThan(line: string): RegExp {
  return new RegExp(`^(?!${line}$)phone started at .*$`, "m");
}

/** Returns a function that starts the program in a folder. */
function programIn(folder: string) {
  // In the package, so that its import resolves.
  const file = join(root, "packages/runtime", `notes-${process.pid}.mjs`);
  writeFileSync(file, program);
  onTestFinished(() => {
    rmSync(file);
    rmSync(folder, { recursive: true, force: true });
  });
  return (...words: string[]) => {
    const child = spawn(process.execPath, [file, ...words], { cwd: folder });
    let [printed, errors] = ["", ""];
    let look = (): void => undefined;
    child.stdout.on("data", (piece: Buffer) => {
      printed += String(piece);
      look();
    });
    child.stderr.on("data", (piece: Buffer) => (errors += String(piece)));
    const end = async (): Promise<void> => {
      if (child.exitCode !== null || child.signalCode !== null) return;
      const exited = once(child, "exit");
      child.kill();
      await exited;
    };
    onTestFinished(end);
    return {
      end,
      until: (wanted: string | RegExp): Promise<[string, ...string[]]> =>
        new Promise((resolve, reject) => {
          look = () => {
            const found =
              typeof wanted === "string" && printed.includes(`${wanted}\n`) ? [wanted] : undefined;
            const match = found ?? (typeof wanted === "string" ? null : wanted.exec(printed));
            if (match !== null) resolve([...match] as [string, ...string[]]);
          };
          child.once("exit", () => reject(new Error(`it ended after printing: ${printed}${errors}`)));
          look();
        }),
    };
  };
}
