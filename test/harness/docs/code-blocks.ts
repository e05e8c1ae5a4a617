/** Runs the code of a page in docs/build. A line `console.log(…); // text` must print that text. */
import { readFileSync } from "node:fs";
import { format } from "node:util";
import { compileFunction } from "node:vm";
import { expect } from "vitest";

/** The variables that a block can use. */
export type Scope = Record<string, unknown>;

export class CodeBlocks {
  readonly #blocks: string[];
  readonly #scope: Scope;

  /** The scope also replaces the imports. */
  constructor(page: string, scope: Scope) {
    const text = readFileSync(new URL(`../../../docs/build/${page}.md`, import.meta.url), "utf8");
    this.#blocks = Array.from(text.matchAll(/^```\w+\n([^]*?)^```/gm), ([, code]) =>
      code!.replaceAll(/^import .*/gm, ""),
    );
    this.#scope = { ...scope };
  }

  /** Runs a page that is one program. */
  async runAll(): Promise<void> {
    expect(this.#blocks).not.toEqual([]);
    for (const block of this.#blocks) await this.run(block);
  }

  /** Resolves with the constants of the block, which later blocks can use too. */
  async run<Constants = Scope>(part: string, scope: Scope = {}): Promise<Constants> {
    const code = this.find(part);
    const names = (code.match(/(?<=^const ).*?(?= =)/gm) ?? []).join().match(/\w+\b(?!:)/g) ?? [];
    const printed: string[] = [];
    const console = { log: (...values: unknown[]) => printed.push(format(...values)) };
    const constants = await this.evaluate<Promise<Constants>>(
      `(async () => {${code}; return {${names.join()}}})()`,
      { ...scope, console },
    );
    expect(printed, code).toEqual(code.match(/(?<=console\.log.*; \/\/ ).*/g) ?? []);
    Object.assign(this.#scope, constants);
    return constants;
  }

  /** For a block that has entries of `tables`. */
  tables<Tables>(part: string): Tables {
    return this.evaluate(`{${this.find(part)}}`);
  }

  evaluate<Value>(expression: string, scope: Scope = {}): Value {
    const all = { ...this.#scope, ...scope };
    return compileFunction(`return (${expression})`, Object.keys(all))(...Object.values(all)) as Value;
  }

  /** Returns the first block that contains the text. */
  find(part: string): string {
    const block = this.#blocks.find((code) => code.includes(part));
    if (block === undefined) throw new Error(`no block contains "${part}"`);
    return block;
  }
}
