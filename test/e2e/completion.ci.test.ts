/** Completion in real shells, with the built command and a running node. */
import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LATTICE, sharedNode } from "../harness/daemons/index.ts";
import { hasTmux, Screen } from "./tmux.ts";

const node = sharedNode();
const bin = mkdtempSync(join(tmpdir(), "lattice-shells-"));
const GIVEN = join(bin, "given");
let env: NodeJS.ProcessEnv = {};

/** Keys that a shell would run, expand or split. Each has its own first letter. */
const ODD_KEYS = [
  `j!! \`touch ran\`;* ?[a] {b,c} ~ # "x" \\' $HOME\u00a0é & >ran\\ !`,
  `q'$(touch ran) \\\\ "`,
  "l;touch ran;a=",
  "m@x:y '' ",
];

beforeAll(async () => {
  // The shell finds `lattice` here. For `get`, it only records the words that the shell has passed.
  const script = `#!/bin/sh
if [ "$1" = get ]; then printf '%s\\0' "$@" > "${GIVEN}"; exit; fi
exec "${process.execPath}" "${LATTICE}" "$@"
`;
  writeFileSync(join(bin, "lattice"), script);
  chmodSync(join(bin, "lattice"), 0o755);
  mkdirSync(join(bin, "home"));
  env = {
    PATH: `${bin}${delimiter}${process.env["PATH"]}`,
    HOME: join(bin, "home"),
    TERM: "xterm",
    LATTICE_DATA: node.dataDirectory,
    LANG: "C.UTF-8",
  };
  for (const shell of ["bash", "zsh", "fish"])
    writeFileSync(scriptFor(shell), await node.answer("completion", shell));
  await node.answer("store", "create", "notes", "--root");
  await node.answer("put", "fruit/apple", "green");
  await node.answer("put", "fruit/pear", "yellow");
  await node.answer("put", "host:8123", "x");
  for (const key of ODD_KEYS) await node.answer("put", key, "x");
});

const scriptFor = (shell: string): string => join(bin, `completion.${shell}`);

afterAll(() => rmSync(bin, { recursive: true }));

const CASES: readonly (readonly [line: string, offered: readonly string[]])[] = [
  ["lattice store create --ro", ["--root"]],
  ["lattice store use no", ["notes"]],
  ["lattice completion ", ["bash", "fish", "zsh"]],
  ["lattice cluster member pro", ["promote"]],
  ["lattice get fruit/", ["fruit/apple", "fruit/pear"]],
  ["lattice --store notes get fruit/a", ["fruit/apple"]],
  ["lattice store call get fruit/p", ["fruit/pear"]],
  ["lattice list lim", ["limit="]],
];

function has(shell: string): boolean {
  return spawnSync(shell, ["-c", "exit 0"]).status === 0;
}

function shellSays(shell: string, script: string): string[] {
  const flags = shell === "bash" ? ["--norc", "--noprofile"] : shell === "zsh" ? ["-f"] : ["--no-config"];
  const { status, stdout, stderr } = spawnSync(shell, [...flags, "-c", script], { env, encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return stdout.split("\n").filter((line) => line !== "");
}

describe.skipIf(!has("bash"))("completion in bash (skipped if bash is not installed)", () => {
  /** Calls the function as bash does. */
  const offeredFor = (line: string): string[] =>
    shellSays(
      "bash",
      `source ${scriptFor("bash")}
      COMP_LINE=${quoted(line)} COMP_POINT=${line.length}
      COMP_WORDS=(lattice) COMP_CWORD=1
      _lattice && printf '%s\\n' "\${COMPREPLY[@]}"`,
    );

  it.each(CASES)("completes %s", (line, offered) => {
    expect(offeredFor(line)).toEqual(offered);
  });
});

describe.skipIf(!has("zsh"))("completion in zsh (skipped if zsh is not installed)", () => {
  /** Runs the function as zsh does, but prints what it passes to `compadd`. */
  const offeredFor = (line: string, lineStart = ""): string[] =>
    shellSays(
      "zsh",
      `compdef() { : }
      source ${scriptFor("zsh")}
      compadd() { print -rl -- "\${(@P)argv[-1]}" }
      _files() { print files }
      words=("\${(@z)$(<<<${quoted(line)})}"); [[ ${quoted(line)} == *' ' ]] && words+=('')
      CURRENT=\${#words} LBUFFER=${quoted(lineStart + line)}
      _lattice`,
    );

  it("offers nothing inside backticks, which would undo its escapes", () => {
    expect(offeredFor("lattice get fruit/a", "echo `")).toEqual([]);
    expect(offeredFor("lattice get fruit/a", "echo \\`; ")).toEqual(["fruit/apple"]);
  });

  it("offers files if nothing else is known", () => {
    expect(offeredFor("lattice cluster snapshot save ")).toEqual(["files"]);
  });
});

describe.skipIf(!has("fish"))("completion in fish (skipped if fish is not installed)", () => {
  it("describes the commands", () => {
    expect(shellSays("fish", `source ${scriptFor("fish")}\ncomplete -C 'lattice store li'`)).toEqual([
      "list\tList the stores of this node; * marks the selected one",
    ]);
  });
});

describe.skipIf(!hasTmux)("the Tab key in a shell (skipped if tmux is not installed)", () => {
  const PROMPT = "ready>";
  const SHELLS = [
    ["bash", ["--norc", "--noprofile", "-i"], `PS1='${PROMPT} '; source <(lattice completion bash)`],
    [
      "zsh",
      ["-f", "-i"],
      `PS1='${PROMPT} '; autoload -Uz compinit; compinit -u; source <(lattice completion zsh)`,
    ],
    [
      "fish",
      ["--no-config", "-i"],
      `function fish_prompt; echo -n '${PROMPT} '; end; lattice completion fish | source`,
    ],
  ] as const;

  it.each(SHELLS.filter(([shell]) => has(shell)))("works in %s", async (shell, flags, setUp) => {
    const screen = new Screen({ command: [shell, ...flags], env, columns: 120 });
    const lastLine = (text: string): string => text.slice(text.lastIndexOf("\n") + 1);
    const completes = async (typed: string, completed: string): Promise<void> => {
      screen.type(typed);
      screen.press("Tab");
      await screen.until((text) => lastLine(text) === `${PROMPT} ${completed}`);
      screen.press("C-u");
      await screen.until((text) => lastLine(text) === PROMPT);
    };
    screen.enter(setUp);
    await screen.until((text) => lastLine(text) === PROMPT);
    await completes("lattice sto", "lattice store");
    await completes("lattice --store=no", "lattice --store=notes");
    await completes("lattice get host:8", "lattice get host:8123");
    expect(screen.text()).not.toContain("error");
  });

  it.each(SHELLS.filter(([shell]) => has(shell)))(
    "gives %s exactly the key, inside and outside of quotes",
    async (shell, flags, setUp) => {
      const folder = mkdtempSync(join(bin, "work-"));
      const screen = new Screen({ command: [shell, ...flags], env, columns: 200, rows: 100 });
      screen.enter(`cd ${folder}; ${setUp}`);
      await screen.until((text) => text.endsWith(`\n${PROMPT}`));
      for (const key of ODD_KEYS) {
        const first = key[0]!;
        // bash treats a replacement differently if it starts with the open quote.
        const lateQuotes = shell === "bash" && /^.['!]/.test(key) ? [`${first}"`, `${first}'`] : [];
        for (const typed of [first, `"${first}`, `'${first}`, ...lateQuotes]) {
          screen.press("C-l");
          await screen.until((text) => text === PROMPT);
          screen.type(`lattice get ${typed}\t`);
          await screen.until((text) => text.length > `${PROMPT} lattice get ${typed}`.length + 3);
          // fish closes no quote after "=".
          if (shell === "fish" && key.endsWith("=")) screen.type(typed.slice(0, -1));
          screen.press("Enter");
          const shown = await screen.until((text) => text.endsWith(`\n${PROMPT}`));
          expect([shown.split("\n").slice(1, -1), readdirSync(folder)], shown).toEqual([[], []]);
          expect(readFileSync(GIVEN, "utf8"), shown).toBe(`get\0${key}\0`);
          rmSync(GIVEN);
        }
      }
    },
  );
});

it("completion without a running node offers commands but no keys", () => {
  const alone = { ...env, LATTICE_DATA: join(bin, "home", "none") };
  const ask = (...words: string[]) =>
    spawnSync("lattice", ["__complete", "fish", ...words], { env: alone, encoding: "utf8" });
  expect(ask("get", "")).toMatchObject({ status: 0, stdout: "", stderr: "" });
  expect(ask("debug", "ti").stdout).toBe("tips\tList the latest write of each author\n");
});

function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
