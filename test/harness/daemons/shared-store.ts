/** One node's copy of a store, by name. `create` gives a root store a child and a grandchild. */
import { expect } from "vitest";
import type { Answer } from "../../../apps/cli/demo/node-process.ts";
import { until } from "../until.ts";
import type { Daemon } from "./daemon.ts";

export class SharedStore {
  readonly node: Daemon;
  readonly name: string;

  constructor(node: Daemon, name: string) {
    this.node = node;
    this.name = name;
  }

  get child(): SharedStore {
    return new SharedStore(this.node, `${this.name}-child`);
  }

  get deep(): SharedStore {
    return new SharedStore(this.node, `${this.name}-deep`);
  }

  async create(): Promise<void> {
    await this.node.answer("store", "create", this.name, "--root");
    await this.answer(`store create ${this.child.name}`);
    await this.child.answer(`store create ${this.deep.name}`);
  }

  async admit(guest: SharedStore, role = "writer"): Promise<void> {
    await this.node.admit(guest.node, "--store", this.name, "--role", role);
  }

  run(line: string): Promise<Answer> {
    return this.node.run(["--store", this.name, ...line.split(" ")]);
  }

  answer(line: string): Promise<string> {
    return this.node.answer("--store", this.name, ...line.split(" "));
  }

  async digest(): Promise<string> {
    return (await this.node.json<{ digest: string }>("--store", this.name, "debug", "digest")).digest;
  }

  /** Repeats a command until its output matches. */
  shows(line: string, pattern: RegExp): Promise<void> {
    return until(async () => expect(await this.answer(line)).toMatch(pattern));
  }
}
