/** What programs must do on every system and runtime, with Node on Linux as the other device. */
import { createHash } from "node:crypto";
import { cpSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { RunningProgram, type Command } from "../docs/running-program.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { runToEnd, type Place } from "./run-to-end.ts";

const root = join(import.meta.dirname, "../..");

export interface Runtime {
  /** Has the packed packages. */
  readonly project: string;
  readonly command: (...words: readonly string[]) => Command;
  readonly place: (cwd: string) => Place;
}

/** The packages that the programs import. */
export const LIBRARIES = ["runtime", "kernel", "kvstore"];

export function addPrograms(project: string): void {
  cpSync(join(import.meta.dirname, "programs"), project, { recursive: true });
  const [, program] = /```js\n([^]*?)```/.exec(readFileSync(join(root, "docs/start/app.md"), "utf8"))!;
  writeFileSync(join(project, "notes.mjs"), program!);
}

export function lineOf(program: RunningProgram, start: string): Promise<string> {
  const fits = (line: string): boolean => line.startsWith(start);
  return program.prints((output) => output.split("\n").slice(0, -1).findLast(fits) ?? false);
}

export function itRunsPrograms(tried: Runtime, linuxProject: string): void {
  const linux = nodeIn(linuxProject);

  it("shares the map of the first program", async () => {
    const folder = temporaryDirectory();
    const laptop = start(tried, folder, "notes.mjs", "laptop");
    const phone = start(linux, folder, "notes.mjs", "phone", await inviteOf(laptop));
    for (const name of ["laptop", "phone"])
      expect(await lineOf(laptop, `${name} started at `)).toBe(await lineOf(phone, `${name} started at `));
  });

  itSharesTeams(tried, linuxProject);

  it("refuses a second process, and after a kill has each acknowledged write and its state", async () => {
    const folder = temporaryDirectory();
    const stateMade = () => statSync(join(folder, "store/state/state.db"), { bigint: true }).birthtimeNs;
    let acknowledged = 0;
    let made = 0n;
    for (const wanted of [30, 150, 300]) {
      const writer = start(tried, folder, "count-up.mjs", "store");
      expect(Number((await lineOf(writer, "found ")).slice(6))).toBeGreaterThanOrEqual(acknowledged);
      expect(stateMade()).toBe((made ||= stateMade()));
      if (acknowledged === 0) {
        const second = await runToEnd(
          tried.command(join(tried.project, "count-up.mjs"), "store"),
          tried.place(folder),
        );
        expect(second).toMatchObject({
          code: 1,
          errors: expect.stringContaining("is in use by another process"),
        });
      }
      await writer.prints((output) => output.split("\n").length > wanted);
      await writer.end("SIGKILL");
      acknowledged = Number((await lineOf(writer, "has ")).slice(4));
    }
  });
}

export function itSharesTeams(tried: Runtime, linuxProject: string): void {
  const linux = nodeIn(linuxProject);

  it.each([
    ["creates", tried, linux],
    ["joins", linux, tried],
  ])("%s an encrypted team, and both read what the other has written", async (_, first, second) => {
    const folder = temporaryDirectory();
    const ann = start(first, folder, "encrypted-team.mjs", "ann");
    const ben = start(second, folder, "encrypted-team.mjs", "ben", await inviteOf(ann));
    const hashes = ["ann", "ben"].map(
      (name) => `${name}: ${createHash("sha256").update(name.repeat(5_000)).digest("hex")}`,
    );
    for (const device of [ann, ben]) {
      const lines = await Promise.all(["ann: ", "ben: "].map((each) => lineOf(device, each)));
      expect(lines).toEqual(hashes);
    }
  });
}

function nodeIn(project: string): Runtime {
  return { project, command: (...words) => [process.execPath, ...words], place: (cwd) => ({ cwd }) };
}

function start(
  { project, command, place }: Runtime,
  cwd: string,
  file: string,
  ...words: string[]
): RunningProgram {
  return new RunningProgram(command(join(project, file), ...words), place(cwd));
}

async function inviteOf(program: RunningProgram): Promise<string> {
  return (await lineOf(program, "invite: ")).split(" ")[1]!;
}
