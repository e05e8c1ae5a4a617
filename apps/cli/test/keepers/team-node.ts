/** Real nodes in this process, which are used through the command. */
import { openRuntime, type Runtime } from "@lattice/runtime";
import { putIdentity } from "@lattice/runtime/identity";
import { expect, onTestFinished } from "vitest";
import { systemNodeAccess } from "../../src/node-access.ts";
import { COMMAND_WORDING } from "../../src/print/wording.ts";
import { run, temporaryDirectory, type Result } from "../harness.ts";

/** A test vector of BIP 39. */
const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";

export class TeamNode {
  readonly runtime: Runtime;

  private constructor(runtime: Runtime) {
    this.runtime = runtime;
  }

  static async open(name: string, seed?: Uint8Array): Promise<TeamNode> {
    const [dataDirectory, listen] = [temporaryDirectory(), [{ host: "127.0.0.1" }]];
    if (seed !== undefined) putIdentity(dataDirectory, seed);
    const runtime = await openRuntime({ dataDirectory, listen, wording: COMMAND_WORDING });
    onTestFinished(() => runtime.close());
    await runtime.client.node.setName({ name });
    return new TeamNode(runtime);
  }

  run(line: string, input = ""): Promise<Result> {
    const env = { LATTICE_DATA: this.runtime.dataDirectory, LATTICE_PHRASE: PHRASE };
    return run(line.split(" "), { access: systemNodeAccess, env, input });
  }

  async answer(line: string, input = ""): Promise<string> {
    const { code, out, err } = await this.run(line, input);
    expect(code, `${line}: ${out}${err}`).toBe(0);
    return out.trimEnd();
  }
}
