/** Exercises the installed packages as a user would. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { root } from "../../run.ts";
import { commandsOfStep, editedApp } from "../first-steps.ts";
import { secondIndex, tutorialFiles } from "../tutorial.ts";

export interface Use {
  readonly files?: (folder: string) => Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly input?: string;
  readonly expected?: RegExp;
  /** Checks the command's output, or the files that it wrote. Returns a figure to print. */
  readonly inspect?: (folder: string, output: string) => string;
}

export const LIBRARIES: readonly string[] = [
  "store",
  "kvstore",
  "logstore",
  "http-client",
  "kernel",
  "stream",
  "api",
  "runtime",
  "testkit",
  "browser",
  "set",
  "counter",
  "list",
];

export const APP_LIBRARIES: readonly string[] = ["rows", "app", "react", "bindings"];

/** Runs a node, which must have both transports. */
export function runNode(lattice: string): Use {
  return {
    command: [lattice, "--embedded", "--data", "of-command"],
    input: "store create --root\nput hello world\nget hello\nnode status\n",
    expected: /^world\n[^]*udp.*quic-v1.*tcp/m,
  };
}

/** Prints the libraries that export nothing. */
export const EVERY_IMPORT: Use = {
  files: () => ({
    "imports.js": `
        for (const name of ${JSON.stringify([...LIBRARIES, ...APP_LIBRARIES, "yjs"])})
          if (Object.keys(await import("@lattice/" + name)).length === 0) console.log(name);
      `,
  }),
  command: ["node", "imports.js"],
  expected: /^$/,
};

export const KERNEL_README: Use = {
  files: (folder) => {
    const readme = readFileSync(join(folder, "node_modules/@lattice/kernel/README.md"), "utf8");
    // The later examples need further packages.
    const [open, copy] = Array.from(readme.matchAll(/```ts\n([^]*?)```/g), ([, code]) => code!);
    return { "main.ts": open! + copy! };
  },
  command: ["node", "main.ts"],
  expected: /^hi = from the phone$/m,
};

export const STREAM_README: Use = {
  files: (folder) => {
    const readme = readFileSync(join(folder, "node_modules/@lattice/stream/README.md"), "utf8");
    return { "main.ts": /```ts\n([^]*?)```/.exec(readme)![1]! };
  },
  command: ["node", "main.ts"],
  expected: /^hi = from the laptop$/m,
  inspect: (folder) => {
    const lineCount = readFileSync(join(folder, "main.ts"), "utf8").match(/^.+$/gm)!.length;
    if (lineCount > 15) throw new Error(`the example has ${lineCount} lines: shorten it to 15`);
    return `${lineCount} lines`;
  },
};

/** Prints the lines of this repository that two stack traces name. */
export const STACK_TRACES: Use = {
  files: () => ({
    "traces.js": String.raw`
      import { readFileSync } from "node:fs";
      import { openStore } from "@lattice/kernel";
      import { mapOf } from "@lattice/kvstore";
      for (const call of [openStore, mapOf]) {
        const { stack } = await Promise.try(call, {}).catch((error) => error);
        const [, file, line] = /\/dist(\/packages\/.+\.ts):(\d+)/.exec(stack);
        console.log(readFileSync(process.argv[2] + file, "utf8").split("\n")[line - 1]);
      }
    `,
  }),
  command: ["node", "--enable-source-maps", "traces.js", root],
  expected: /^(.*new LatticeError\(.*\n){2}$/,
};

export const SCORE_TUTORIAL: readonly Use[] = [
  {
    files: () => inFolder("score", tutorialFiles("score")),
    // The testkit records a history only outside CI.
    command: [
      "sh",
      "-c",
      "cd score && npm install && CI= BUILD_NUMBER= TF_BUILD= npm test && node src/main.ts && npm run build && npm start -- --data ann",
    ],
    input: "store create score --root --type example:score\nsubmit add=50\nread\n",
    expected: /^3$[^]*^50$/m,
  },
  {
    files: () => ({ "score/src/index.ts": secondIndex() }),
    command: ["sh", "-c", "cd score && npm run build && npm start -- --data ann"],
    input: "store upgrade\nsubmit add=1\nread\n",
    expected: /^51$/m,
  },
  {
    files: () => ({ "member/package.json": "{}" }),
    command: [
      "sh",
      "-c",
      "cd member && npm pack ../score && npm install ./score-1.0.0.tgz && ../score/node_modules/.bin/lattice --embedded --data ben --types score",
    ],
    input: "store create score --root --type example:score\nsubmit add=7\nread\n",
    expected: /^7$/m,
  },
];

export const TUTORIAL: Use = {
  files: () => inFolder("counter", tutorialFiles("counter")),
  command: [
    "sh",
    "-c",
    "cd counter && npm install && npm run generate && npm test -- --test-timeout 300000 && npm run build && npm start",
  ],
  input: "store create score --root --type example:counter\nincrement 5\nincrement -2\nget\n",
  expected: /^3$/m,
};

export function inFolder(folder: string, files: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([file, text]) => [`${folder}/${file}`, text]));
}

/** Edits, tests, builds and starts the app that the starter has created, as docs/start/app.md says. */
export const STARTER: readonly Use[] = [
  {
    files: (folder) => inFolder("my-app", editedApp(join(folder, "my-app"))),
    // A busy machine exceeds the default timeout of five seconds.
    command: [
      "sh",
      "-c",
      ["cd my-app", ...commandsOfStep("app.md", 6)]
        .join(" && ")
        .replace("npm test", "$& -- --test-timeout 300000"),
    ],
    expected: /1 passed[^]*built in/,
  },
  {
    command: [
      "sh",
      "-c",
      `cd lattice && ${commandsOfStep("app.md", 1)[0]!.replace("my-app", "copied --copy-screens")} && cd ../copied && npm run build`,
    ],
    expected: /built in/,
  },
  { command: ["sh", "-c", "cd my-app && npm run --silent keeper -- --help"], expected: /lattice keeper/ },
  {
    files: () => ({
      "my-app/until-keeper.js": `
        import { spawn } from "node:child_process";
        const dev = spawn(process.argv[2], { shell: true, detached: true, stdio: ["pipe", "pipe", "inherit"] });
        const stop = () => process.kill(-dev.pid, "SIGTERM");
        const timeout = setTimeout(stop, 300_000).unref();
        dev.stdout.on("data", (text) => {
          process.stdout.write(text);
          if (!String(text).includes("Keeper:")) return;
          clearTimeout(timeout);
          stop();
        });
      `,
    }),
    command: [
      "sh",
      "-c",
      `cd my-app && node until-keeper.js '${commandsOfStep("app.md", 1).at(-1)}' && ls .lattice/keeper`,
    ],
    expected: /Keeper: +runs; the page has its token[^]*keeper\.json/,
    inspect: (folder) => {
      const copies = globSync("my-app/node_modules/**/yjs/package.json", { cwd: folder }).filter(
        (path) => !path.includes("/types/"),
      );
      if (copies.length !== 1) throw new Error(`the app has ${copies.length} copies of Yjs`);
      const kept = readFileSync(join(folder, "my-app/dist/service-worker.js"), "utf8");
      if (!kept.includes("page-worker")) throw new Error("the service worker does not keep the app's worker");
      return "an app that passes its test, builds and runs its node";
    },
  },
];

/** Builds the example with each bundler of Next.js, whose server renders the fallback. */
export const NEXT_BUILDS: readonly Use[] = ["--turbopack", "--webpack"].map((bundler) => ({
  files: () =>
    Object.fromEntries(
      ["app/layout.jsx", "app/page.jsx"].map((file) => [
        file,
        readFileSync(join(root, "examples/next-app", file), "utf8"),
      ]),
    ),
  command: [
    "sh",
    "-c",
    `! ls node_modules/@lattice/runtime && NEXT_TELEMETRY_DISABLED=1 next build ${bundler} && cat .next/server/app/index.html`,
  ],
  expected: /<p>Opening your team<\/p>/,
}));

/** Builds a page with a worker and the plugin, with the oldest version of Vite that the plugin accepts. */
export const OLDER_VITE: Use = {
  files: () => ({
    "index.html": '<script type="module" src="/main.js"></script>',
    "main.js": 'import { defineApp } from "@lattice/app"; void defineApp({ tables: {} }).start();',
    "vite.config.mjs": 'import { lattice } from "@lattice/vite"; export default { plugins: [lattice()] };',
  }),
  command: ["sh", "-c", "vite build && cat dist/service-worker.js"],
  expected: /vite v7\.[^]*page-worker/,
};

export const RUNTIME: Use = {
  files: () => ({
    "main.ts": `
        import { openRuntime } from "@lattice/runtime";
        import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
        import { methodsOfStore } from "@lattice/api";
        import { KvStoreClient } from "@lattice/kvstore";
        await using lattice = await openRuntime({ dataDirectory: "of-node", listen: [{ host: "127.0.0.1" }] });
        const { id } = await lattice.client.store.create({ name: "notes" });
        const store = methodsOfStore(lattice.client, { store: id, service: KvStoreClient });
        await store.put({ key: Buffer.from("hello"), value: Buffer.from("world") });
        console.log(Buffer.from((await store.get({ key: Buffer.from("hello") })).value!).toString());

        await using keeper = await openKeeper({ dataDirectory: "keeper", backupDirectory: "keeper-backup", listen: [{ host: "127.0.0.1", port: 0 }], browsers: false });
        await lattice.client.store.create({ name: "team", encrypt: true });
        await lattice.client.store.addKeeper({ store: "team", token: keeperToken({ dataDirectory: "keeper", account: "acme" }) });
        console.log(keeper.figures().teamCount, "team");
      `,
  }),
  command: ["node", "main.ts"],
  expected: /^world\n1 team\n$/,
};

/** Both packages contain the JavaScript of LMDB, and share its native code. */
export const KERNEL_BESIDE_RUNTIME: Use = {
  files: () => ({
    "both.mjs": `
        import { openStore } from "@lattice/kernel";
        import { kvstore, mapOf } from "@lattice/kvstore";
        import { openMap } from "@lattice/runtime";
        for (const isWriting of [true, false]) {
          await using store = await openStore({ directory: "of-kernel", type: kvstore });
          await using shared = await openMap("of-runtime", { listen: [{ host: "127.0.0.1" }] });
          for (const size of [5, 400_000, 6])
            for (const [letter, map] of Object.entries({ k: mapOf(store.methods), r: shared })) {
              if (isWriting) await map.set(String(size), letter.repeat(size));
              else console.log((await map.get(String(size))) === letter.repeat(size));
            }
        }
      `,
  }),
  command: ["node", "both.mjs"],
  expected: /^(true\n){6}$/,
};

export const HTTP_CLIENT: Use = {
  files: () => ({
    "main.ts": `
        import { httpClient } from "@lattice/http-client";
        const fetch = async () => { throw new TypeError("offline"); };
        await using lattice = httpClient({ url: "http://node.invalid", token: "x", fetch });
        await lattice.node.getStatus({}).catch(({ code }) => console.log(code));
      `,
  }),
  command: ["node", "main.ts"],
  expected: /^unavailable\n$/,
};

export const TYPE_CHECK: Use = {
  files: () => ({
    "main.mts": `
        ${LIBRARIES.map((name, at) => `import * as library${at} from "@lattice/${name}";`).join("\n")}
        console.log(${LIBRARIES.map((_, at) => `library${at}`).join(", ")});
        import { openStore } from "@lattice/kernel";
        import { kvstore } from "@lattice/kvstore";
        import { logstore } from "@lattice/logstore";
        import { openRuntime } from "@lattice/runtime";
        void openStore({ directory: "data", type: kvstore });
        void openRuntime({ dataDirectory: "data", types: [kvstore, logstore] });
      `,
    "tsconfig.json": JSON.stringify({
      compilerOptions: {
        ...{ target: "es2022", module: "nodenext", strict: true, noEmit: true, types: ["node"] },
        lib: ["es2023", "dom", "esnext.disposable"],
      },
      files: ["main.mts"],
    }),
  }),
  command: ["tsc"],
  expected: /^$/,
};

/** Follows TYPE_CHECK. The declarations of lib0, which those of Yjs import, need TypeScript 5.7 or `skipLibCheck`. */
export const APP_TYPE_CHECK: Use = {
  files: () => ({
    "main.mts": `
        import { defineApp, richText, table } from "@lattice/app";
        import { inMemory } from "@lattice/app/memory";
        import { useRows } from "@lattice/react";
        export { rows } from "@lattice/rows";
        const app = defineApp({ tables: { notes: table({ text: richText() }) } });
        void inMemory(app, "ann").then(({ members: [ann] }) => useRows(ann.tables.notes)[0]?.text.open());
      `,
  }),
  command: ["sh", "-c", "tsc || true"],
  expected: /^(node_modules\/(\S+\/)?lib0\/.*\n)*$/,
};

/** It needs all native code, and writes enough for merges into LMDB. */
const PROGRAM = `
  import { openStore } from "@lattice/kernel";
  import { kvstore, mapOf } from "@lattice/kvstore";
  import { openRuntime } from "@lattice/runtime";
  const store = await openStore({ directory: import.meta.dirname + "/store", type: kvstore });
  for (let at = 0; at < 300; at++) await mapOf(store.methods).set(String(at), "x".repeat(10_000));
  console.log((await mapOf(store.methods).get("0")).length);
  await store.close();
  const node = await openRuntime({ dataDirectory: import.meta.dirname + "/node", listen: [{ host: "127.0.0.1" }] });
  console.log((await node.client.node.getStatus({})).addresses.join());
  await node.close();
`;

export const BUNDLED_PROGRAMS: readonly Use[] = [
  "esbuild program.js --bundle --platform=node --format=esm --outdir=by-esbuild && node by-esbuild/program.js",
  "vite build --logLevel error --ssr program.js --outDir by-vite && node by-vite/program.js",
].map((script) => ({
  files: () => ({ "program.js": PROGRAM, "vite.config.js": "export default { ssr: { noExternal: true } };" }),
  command: ["sh", "-c", script],
  expected: /^10000\n[^]*quic-v1/,
}));

export const BUNDLED_PAGES: readonly Use[] = [
  ["esbuild", "page.ts", "--bundle", "--minify", "--format=esm", "--outdir=page-esbuild"],
  ["vite", "build", "--outDir", "page-vite"],
].map((command) => ({
  files: () => ({
    "page.ts": readFileSync(join(root, "packages/wire/http-client/test/page.program.ts"), "utf8"),
    "index.html": '<script type="module" src="./page.ts"></script>',
  }),
  command,
  inspect: (folder) => {
    const files = globSync(`page-${command[0]}/**/*.js`, { cwd: folder });
    const bytes = files.reduce((sum, file) => sum + gzipSync(readFileSync(join(folder, file))).length, 0);
    const figure = `a page of ${(bytes / 1000).toFixed(1)} kB gzipped with ${command[0]}`;
    if (bytes === 0 || bytes > 41_000) throw new Error(`${figure}; expected up to 41 kB`);
    return figure;
  },
}));

/** A member with a store type from another package. Without splitting, esbuild includes all transports. */
export const BUNDLED_MEMBERS: readonly Use[] = [
  ["esbuild", "member.js", "--bundle", "--outdir=member-esbuild"],
  ["vite", "build", "--outDir", "member-vite"],
].map((command) => ({
  files: () => ({
    "member.js": `
        import { join } from "@lattice/browser";
        import { logstore } from "@lattice/logstore";
        import { kvstore } from "@lattice/kvstore";
        join(location.href, { type: logstore, types: [kvstore] }).then(({ client }) => client.count({}));
      `,
    "index.html": '<script type="module" src="./member.js"></script>',
  }),
  command,
  inspect: (folder) => {
    const files = globSync(`member-${command[0]}/**/*.js`, { cwd: folder });
    const code = files.map((file) => readFileSync(join(folder, file), "utf8")).join("");
    if (!code.includes("indexedDB") || /browser-external|node:(crypto|zlib|fs)/.test(code))
      throw new Error(`the member that ${command[0]} has bundled needs Node`);
    return `a member with ${command[0]}`;
  },
}));
