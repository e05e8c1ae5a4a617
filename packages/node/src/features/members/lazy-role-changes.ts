/** `#role-changes` in browsers. It stands in for the service, and loads its code with the first change. */
import { retryableImport } from "@lattice/net";
import type { RoleChanges as Loaded, RoleChangesOptions } from "./role-changes.ts";

const load = retryableImport(() => import("./role-changes.ts"));

export class RoleChanges implements Pick<Loaded, keyof Loaded> {
  readonly #options: RoleChangesOptions;
  #loaded: Loaded | undefined;

  constructor(options: RoleChangesOptions) {
    this.#options = options;
  }

  async change(...given: Parameters<Loaded["change"]>): ReturnType<Loaded["change"]> {
    return await (await this.#load()).change(...given);
  }

  async remove(...given: Parameters<Loaded["remove"]>): ReturnType<Loaded["remove"]> {
    return await (await this.#load()).remove(...given);
  }

  async readmit(...given: Parameters<Loaded["readmit"]>): ReturnType<Loaded["readmit"]> {
    return await (await this.#load()).readmit(...given);
  }

  async handOver(...given: Parameters<Loaded["handOver"]>): ReturnType<Loaded["handOver"]> {
    return await (await this.#load()).handOver(...given);
  }

  async #load(): Promise<Loaded> {
    const code = await load();
    return (this.#loaded ??= new code.RoleChanges(this.#options));
  }
}
