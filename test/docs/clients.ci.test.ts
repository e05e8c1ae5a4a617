/** Runs the programs of docs/build/http.md and the clients in examples/ against a node. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { freePort, sharedNode } from "../harness/daemons/index.ts";
import { isSoak } from "../harness/effort.ts";
import { RunningProgram, type Command } from "./running-program.ts";

const ROOT = join(import.meta.dirname, "../..");
const page = readFileSync(join(ROOT, "docs/build/http.md"), "utf8");
const directory = mkdtempSync(join(tmpdir(), "lattice-clients-"));
const node = sharedNode({ hasPage: true });
let port = "";
let env: NodeJS.ProcessEnv = {};

beforeAll(async () => {
  ({ port } = new URL(await node.answer("node", "link")));
  const TOKEN = readFileSync(join(node.dataDirectory, "lattice.token"), "utf8").trim();
  env = { ...process.env, LATTICE_DATA: node.dataDirectory, TOKEN, PYTHONUNBUFFERED: "1", LANG: "C.UTF-8" };
  await node.answer("team", "create", "notes");
  await node.answer("store", "create", "cases", "--root");
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Language {
  readonly name: string;
  /** The language tag of the page's code block. */
  readonly fence: string;
  /** The file with the program, if the page only links to it. */
  readonly linked?: string;
  /** The tests are skipped if it is not installed. */
  readonly tool: string;
  /** Its compiler is a heavy program, which only soak installs. */
  readonly isSlow?: boolean;
  /** Also contains the program of the page. */
  readonly example?: { readonly program: string; readonly client: string; readonly cases: string };
  /** Where to run the program. Default: the directory of its file. */
  readonly cwd?: string;
  /** Compiles all programs together if the language needs it. */
  readonly build?: (files: readonly string[]) => void;
  readonly run: (file: string) => Command;
}

/** The compiler ends too soon to gain from the JVM's slow optimizations. */
const SHORT_JVM_RUN = ["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"];

const LANGUAGES: readonly Language[] = [
  {
    name: "Python",
    fence: "python",
    tool: "python3",
    example: {
      program: "examples/python-client/hello.py",
      client: "examples/python-client/lattice_client.py",
      cases: "test/docs/clients/cases.py",
    },
    run: (file) => ["python3", file],
  },
  {
    name: "Kotlin",
    fence: "kotlin",
    tool: "kotlinc",
    isSlow: true,
    example: {
      program: "examples/kotlin-client/Hello.kt",
      client: "examples/kotlin-client/LatticeClient.kt",
      cases: "test/docs/clients/Cases.kt",
    },
    build: (files) =>
      must(
        "kotlinc",
        ...SHORT_JVM_RUN,
        ...files,
        "-include-runtime",
        "-d",
        join(dirname(files[0]!), "all.jar"),
      ),
    run: (file) => [
      ...(["java", "-Dfile.encoding=UTF-8", "-cp", join(dirname(file), "all.jar")] as const),
      `${basename(file, ".kt")}Kt`,
    ],
  },
  {
    name: "Go",
    fence: "go",
    linked: "examples/go-client/hello.go",
    tool: "go",
    isSlow: true,
    build: ([file]) => must("go", "build", "-o", `${file}.out`, file!),
    run: (file) => [`${file}.out`],
  },
  {
    name: "TypeScript",
    fence: "ts",
    tool: process.execPath,
    // Node finds the packages from here.
    cwd: join(ROOT, "examples/served-page"),
    run: (file) => [
      process.execPath,
      ...["--no-warnings", "--input-type=module-typescript", "--eval", readFileSync(file, "utf8")],
    ],
  },
];

const TRIED = LANGUAGES.filter(({ isSlow = false }) => isSoak || !isSlow);

describe.each(TRIED)("a program in $name", ({ name, fence, linked, tool, example, cwd, build, run }) => {
  const isMissing = !has(tool);
  const skipped = isMissing ? ` (skipped because ${tool} is not installed)` : "";

  const own = join(directory, name);
  const hello = join(own, basename(example?.program ?? `hello.${fence}`));

  beforeAll(() => {
    mkdirSync(own);
    const code = linked === undefined ? blockOf(fence) : readFileSync(join(ROOT, linked), "utf8");
    writeFileSync(hello, code.replaceAll("8123", port));
    const others = example === undefined ? [] : [example.client, example.cases];
    for (const file of others) copyFileSync(join(ROOT, file), join(own, basename(file)));
    build?.([hello, ...others.map((file) => join(own, basename(file)))]);
  });

  it.skipIf(isMissing)(`writes, reads and watches as the page shows${skipped}`, async () => {
    const program = start(run(hello), cwd);
    const [, output] = /^```text\n(.*?)^```$/ms.exec(page)!;
    await program.prints((printed) => printed.endsWith(output!));
    await node.answer("--store", "notes", "put", "color", "red");
    await program.prints((printed) => printed.endsWith(`${output}color is red\n`));
    await node.answer("--store", "notes", "delete", "color");
    await program.prints((printed) => printed.endsWith(`${output}color is red\ncolor is deleted\n`));
    if (example === undefined) return;
    expect(readFileSync(join(ROOT, example.program), "utf8")).toBe(blockOf(fence));
    await node.kill();
    await node.start();
    await node.answer("--store", "notes", "put", "color", "blue");
    await program.prints((printed) => printed.endsWith("color is deleted\ncolor is blue\n"));
    await node.answer("--store", "notes", "delete", "color");
  });

  if (example === undefined) return;

  it.skipIf(isMissing)(`gets every value back, a clear error, and all changes${skipped}`, async () => {
    const command = run(join(own, basename(example.cases)));
    const calls = start([...command, port, String(await freePort())]);
    expect((await outputOf(calls)).replaceAll(/port \d+/g, "port N").split("\n")).toEqual(CASES);
    const { promise: isRead, resolve: breakStream } = Promise.withResolvers<void>();
    const server = await brokenServer(isRead);
    const watching = start([...command, String(server.port)]);
    await watching.prints((printed) => printed.endsWith("p3 a\n"));
    breakStream();
    expect((await outputOf(watching)).split("\n")).toEqual(CHANGES);
    expect(server.resumed).toEqual(["", "Mg==", "Mg==", "NA=="]);
  });
});

const NO_STORE = 'not-found: no store named "nots"; did you mean "notes"?';
const WRONG_TOKEN =
  'unauthenticated: wrong token: open the link from "lattice node link", or send "Authorization: Bearer" with the content of lattice.token';
const NO_NODE = 'unavailable: no node answers on port N: start it with "lattice --daemon", or check the port';

/** The expected output of test/docs/clients/cases.py and Cases.kt. */
const CASES = [
  ...["two words", "a/b//c", "Käse", "100%?#&+", "..", 'say "hi"\\'],
  "a/b//c",
  "missing",
  String(7 * (512 << 10)),
  String((512 << 10) + 1),
  NO_STORE,
  "invalid-argument: the key is empty",
  ...[NO_STORE, WRONG_TOKEN, NO_NODE].flatMap((line) => [line, line, line, line]),
  "",
];

/** Their expected output for the streams of `brokenServer`. */
const CHANGES = [
  "p1 a",
  "p2 a",
  "p3 a",
  "p1 b",
  "p2 deleted",
  "p3 deleted",
  "closed: the store is closed",
  "",
];

/**
 * Ends streams in every way; the first one within an event, when `isRead` resolves. `resumed` has the position
 * that each request resumes from.
 */
async function brokenServer(
  isRead: Promise<void>,
): Promise<{ readonly port: number; readonly resumed: readonly string[] }> {
  const resumed: string[] = [];
  const answers: readonly ((response: ServerResponse) => void)[] = [
    (response) => {
      response.write(
        `retry: 1000\n\n${put("p1", "a")}${put("p2", "a")}${event("READY", { resume: "MQ==" })}`,
      );
      response.write(`: \n\n${put("p3", "a", "Mg==")}`);
      void isRead.then(() => response.write(put("p4", "cut").slice(0, -20), () => response.destroy()));
    },
    (response) => response.writeHead(503).end(problem("unavailable", "the node is starting", true)),
    (response) => {
      response.write(`${event("GAP", {})}${put("p1", "b")}${event("READY", { resume: "Mw==" })}`);
      response.end(`${event("READY", { resume: "NA==" })}event: end\ndata: {}\n\n`);
    },
    (response) =>
      response.end(`event: problem\ndata: ${problem("closed", "the store is closed", false)}\n\n`),
  ];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const { prefix, resume } = JSON.parse(body) as { prefix: string; resume: string };
      expect(prefix).toBe(base64("p"));
      answers[resumed.push(resume) - 1]!(response);
    });
  }).listen(0, "localhost");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { port: (server.address() as AddressInfo).port, resumed };
}

const base64 = (plain: string): string => Buffer.from(plain).toString("base64");

function put(key: string, value: string, resume = ""): string {
  return event("PUT", { key: base64(key), value: base64(value), resume });
}

function event(kind: string, fields: object): string {
  const data = { kind: `KIND_${kind}`, key: "", value: "", conflicted: false, resume: "", ...fields };
  return `data: ${JSON.stringify(data)}\n\n`;
}

function problem(code: string, detail: string, retry: boolean): string {
  return JSON.stringify({ title: "", status: 503, code, detail, retry });
}

/** The only block of a language. */
function blockOf(fence: string): string {
  const blocks = [...page.matchAll(new RegExp(`^\`\`\`${fence}\\n(.*?)^\`\`\`$`, "gms"))];
  expect(blocks).toHaveLength(1);
  return blocks[0]![1]!;
}

function has(tool: string): boolean {
  return spawnSync("sh", ["-c", 'command -v "$0"', tool]).status === 0;
}

function must(program: string, ...words: readonly string[]): void {
  const { status, stderr } = spawnSync(program, words, { encoding: "utf8" });
  expect(status, stderr).toBe(0);
}

function start(command: Command, cwd = directory): RunningProgram {
  return new RunningProgram(command, { cwd, env });
}

async function outputOf(program: RunningProgram): Promise<string> {
  await program.ended;
  expect(program.errors).toBe("");
  return program.output;
}
