/** The ways to install the packages, in jobs of a few minutes. */
import { pathToFileURL } from "node:url";
import { root } from "../../run.ts";
import { commandsOfStep, commandTo } from "../first-steps.ts";
import { readManifest } from "../pack.ts";
import { PACKAGES } from "../packages.ts";
import { askGit } from "../repository.ts";
import { COMMONJS } from "./commonjs.ts";
import { CROSSINGS, NATIVE_IMPORTS } from "./crossings.ts";
import { EXAMPLE_TYPES, INSTALL_FOR_EXAMPLES, JSON_TYPE_TUTORIAL } from "./doc-examples.ts";
import type { Installed } from "./installed.ts";
import type { JobName } from "./jobs.ts";
import { NAMED_TYPES } from "./named-types.ts";
import {
  APP_LIBRARIES,
  APP_TYPE_CHECK,
  BUNDLED_MEMBERS,
  BUNDLED_PAGES,
  BUNDLED_PROGRAMS,
  EVERY_IMPORT,
  HTTP_CLIENT,
  KERNEL_BESIDE_RUNTIME,
  KERNEL_README,
  LIBRARIES,
  NEXT_BUILDS,
  OLDER_VITE,
  runNode,
  RUNTIME,
  SCORE_TUTORIAL,
  STACK_TRACES,
  STARTER,
  STREAM_README,
  TUTORIAL,
  TYPE_CHECK,
  type Use,
} from "./uses.ts";

export interface Trial {
  readonly name: string;
  /** Without `@lattice/`. Their tarballs are in `lattice/dist` of the trial's folder, as if that had a checkout. */
  readonly packages: readonly string[];
  /** Its major version. Default: 12. */
  readonly npm?: number;
  /** Commands for one shell. `$CHECKOUT` is this repository. */
  readonly install: readonly string[];
  /** Upper limits for the installation. */
  readonly limits?: Installed;
  readonly uses: readonly Use[];
}

const { version, config } = readManifest(root);
const PNPM = `npx -y ${(config as { pnpm: string }).pnpm}`;
/** The types of fast-check 5 need a later TypeScript, so only the starter tries that version. */
const TOOLS = ["esbuild@0.28.2", "fast-check@4.10.2", "vite@8.3.8", "vitest@5.1.1"];
/** The oldest supported version of TypeScript, which checks the declarations too, and what they import. */
const TYPES = ["typescript@5.4", "@types/node@22", "react@19.3.1", "@types/react@19.3.3", "yjs@13.6.33"];
const GLOBAL = runNode("global/bin/lattice");
const LOCAL = runNode("node_modules/.bin/lattice");

export const JOBS: Readonly<Record<JobName, readonly Trial[]>> = {
  starter: [starterAndDocs()],
  "npm-10": [starter(10), commandAndTutorial(10)],
  "npm-11": [starter(11), commandAndTutorial(11)],
  "npm-12": [commandAndTutorial(12)],
  "git-npm-10": fromGit(10),
  "git-npm-11": fromGit(11),
  "git-npm-12": fromGit(12),
  "git-pnpm": [
    {
      name: "git URL with pnpm",
      packages: [],
      npm: 11,
      install: [gitCommandTo("do that with pnpm 12").replace("pnpm", PNPM)],
      uses: [LOCAL],
    },
  ],
  libraries: [
    {
      ...withNpm(["yjs", ...LIBRARIES, ...APP_LIBRARIES], [...TYPES, ...TOOLS]),
      name: "TypeScript and bundlers",
      uses: [
        EVERY_IMPORT,
        KERNEL_BESIDE_RUNTIME,
        TYPE_CHECK,
        APP_TYPE_CHECK,
        ...BUNDLED_PAGES,
        ...BUNDLED_MEMBERS,
        ...BUNDLED_PROGRAMS,
      ],
    },
  ],
  // No package may rely on what another one installs, or on where npm puts it.
  alone: [
    {
      ...withNpm(["kernel", "kvstore"]),
      limits: { packages: 15, mebibytes: 20.2, isNative: true },
      uses: [KERNEL_README, STACK_TRACES],
    },
    {
      ...withNpm(["kernel", "stream", "kvstore"], ["ws@8.23.4"]),
      limits: { packages: 17, mebibytes: 25e6 / 2 ** 20, isNative: true },
      uses: [STREAM_README],
    },
    { ...withNpm(["runtime", "kvstore", "api"]), uses: [RUNTIME] },
    {
      ...withNpm(["http-client"]),
      limits: { packages: 5, mebibytes: Infinity, isNative: false },
      uses: [HTTP_CLIENT],
    },
    {
      name: "native code with pnpm",
      packages: ["cli", "kernel", "runtime", "kvstore"],
      install: [`${PNPM} add ./lattice/dist/* esbuild@0.28.2 vite@8.3.8 --ignore-scripts`],
      uses: [LOCAL, KERNEL_BESIDE_RUNTIME, ...BUNDLED_PROGRAMS],
    },
  ],
  frameworks: [
    {
      ...withNpm(["app", "react"], ["next@16.5.3", "react@19.3.1", "react-dom@19.3.1", "zod@4.6.7"]),
      name: "Next.js",
      uses: NEXT_BUILDS,
    },
    { ...withNpm(["app", "vite", "runtime"], ["vite@7.3.8"]), name: "Vite 7", uses: [OLDER_VITE] },
  ],
  linters: [linters()],
  // Each of these is bundled in its own way.
  "same-bytes": [sameBytes(["cli", "create", "kernel", "kvstore", "app", "bindings"])],
};

function starter(npm: number): Trial {
  return {
    name: `the starter with npm ${npm}`,
    packages: ["create", "app", "react", "screens", "vite", "runtime", "cli"],
    npm,
    // The last command starts the app, which is one of the uses.
    install: ["cd lattice", ...commandsOfStep("app.md", 1).slice(0, -1)],
    uses: STARTER,
  };
}

/** The examples share the starter's installation, which has most of what they import. */
function starterAndDocs(): Trial {
  return {
    ...starter(12),
    name: "the starter and the docs' examples",
    packages: PACKAGES,
    uses: [
      ...STARTER,
      JSON_TYPE_TUTORIAL,
      INSTALL_FOR_EXAMPLES,
      EXAMPLE_TYPES,
      NAMED_TYPES,
      CROSSINGS,
      NATIVE_IMPORTS,
      ...COMMONJS,
    ],
  };
}

function commandAndTutorial(npm: number): Trial {
  return {
    name: `the command and a store type with npm ${npm}`,
    packages: ["cli", "kernel", "store", "testkit"],
    npm,
    install: [
      "cd lattice",
      ...new Set(["machines.md", "etcd.md"].flatMap((page) => commandsOfStep(page, 1))),
    ],
    uses: [GLOBAL, ...SCORE_TUTORIAL, TUTORIAL],
  };
}

function fromGit(npm: number): Trial[] {
  const npx = `${gitCommandTo("run it without installing")} --data data`;
  return [
    { name: "--global", install: [gitCommandTo("install it globally")], uses: [GLOBAL] },
    { name: "a project", install: [gitCommandTo("add it to a project")], uses: [LOCAL] },
    { name: "npx", install: [], uses: [{ ...LOCAL, command: ["sh", "-c", npx] }] },
  ].map((trial) => ({ ...trial, name: `git URL with npm ${npm} and ${trial.name}`, packages: [], npm }));
}

/** It installs the last commit of this checkout, as users would install a public repository. */
function gitCommandTo(purpose: string): string {
  return commandTo(purpose)
    .replace(" git+URL", `$&#${askGit("rev-parse", "HEAD")}`)
    .replaceAll("URL", `"${pathToFileURL(root).href}"`);
}

/** `also` comes from the registry. */
function withNpm(packages: readonly string[], also: readonly string[] = []): Omit<Trial, "uses"> {
  return {
    name: packages.join(" + "),
    packages,
    install: [`npm install ./lattice/dist/* ${also.join(" ")}`],
  };
}

function linters(): Trial {
  return {
    name: "manifests and types",
    packages: PACKAGES,
    install: ["npm install publint@0.3.25 @arethetypeswrong/cli@0.18.5"],
    uses: PACKAGES.flatMap((name) => [
      { command: ["publint", "--strict", `lattice/${tarballOf(name)}`] },
      // The starter exports nothing. The checker would take the sources of its template for declarations.
      ...(name === "create"
        ? []
        : [
            {
              command: [
                "attw",
                "--profile",
                "esm-only",
                `lattice/${tarballOf(name)}`,
                "--exclude-entrypoints",
                "style.css",
              ],
            },
          ]),
    ]),
  };
}

/** Builds the last commit again, with another folder, umask, time zone and language. */
function sameBytes(packages: readonly string[]): Trial {
  return {
    name: "same bytes from a clone of the last commit",
    packages,
    install: [
      "umask 077 && export TZ=Pacific/Auckland LC_ALL=tr_TR.UTF-8",
      'git clone --quiet "$CHECKOUT" clone && cd clone',
      'git remote set-url origin "$(git -C "$CHECKOUT" remote get-url origin || echo none)"',
      `npm run package ${packages.join(" ")}`,
    ],
    uses: packages.map(tarballOf).map((file) => ({ command: ["cmp", `lattice/${file}`, `clone/${file}`] })),
  };
}

function tarballOf(name: string): string {
  return `dist/lattice-${name}-${version}.tgz`;
}
