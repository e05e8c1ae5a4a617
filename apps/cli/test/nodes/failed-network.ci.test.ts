/** A single command on a shared store, whose network cannot start. */
import { expect, it, onTestFinished, vi } from "vitest";
import { breakNetwork } from "../../../../test/harness/nodes/break-network.ts";
import { systemNodeAccess } from "../../src/node-access.ts";
import { run } from "../harness.ts";
import { RealNode } from "../real-node.ts";

it("warns once, and keeps the command's own result", async () => {
  const ann = await RealNode.serving("ann");
  const ben = await RealNode.serving("ben");
  await ann.client.store.create({ name: "notes" });
  const { token } = await ann.client.store.invite({ store: "notes" });
  await ben.answer(`team join ${token}`);
  await ben.runtime.close();
  const flags = ["--embedded", "--listen", "127.0.0.1", "--store", "notes"];
  const env = { LATTICE_DATA: ben.runtime.dataDirectory };
  const embedded = (...words: string[]) => run([...flags, ...words], { env, access: systemNodeAccess });
  const mistake = await embedded("get");

  onTestFinished(() => void vi.restoreAllMocks());
  const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
  breakNetwork();
  const warning =
    "warning: writes are saved here, not synced: the network did not start, so nothing syncs: too many open files\n";
  expect(await embedded("put", "city", "Bern")).toMatchObject({ code: 0, err: warning });
  expect(await embedded("get", "city")).toMatchObject({ code: 0, out: expect.stringContaining("Bern") });
  const { code, err } = await embedded("get");
  expect([code, err.replace(warning, "")]).toEqual([mistake.code, mistake.err]);
  expect(emitWarning).not.toHaveBeenCalled();
});
