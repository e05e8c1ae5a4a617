/** For a running node of release 0.4. It ignores `keep_admitted` when it removes a device from an account, and evicts those people. */
import { LatticeError } from "@lattice/model";
import type { Context } from "../line/context.ts";
import { explainOldNode } from "./old-node.ts";

export async function assertKeepsAdmitted({ client, signal }: Context): Promise<void> {
  const { version } = await (await client()).node.getStatus({}, { signal });
  if (version === "0.4.0") explainOldNode(new LatticeError("unimplemented", version), "--keep-admitted");
}
