/** A fleet whose PostgreSQL fails over to a real standby. */
import { describe, expect, it, onTestFinished } from "vitest";
import { toHex, utf8 } from "../../../packages/model/src/index.ts";
import * as accounts from "../../../packages/keeper/test/accounts/account-scene.ts";
import { createTeam, kept, TICK_WAIT_MS } from "../../../packages/keeper/test/kept-team.ts";
import { started } from "../../../packages/keeper/test/scene.ts";
import { readOverview } from "../../../packages/keeper-fleet/src/engines/pulse.ts";
import { allTerms } from "../../../packages/keeper-fleet/src/engines/terms.ts";
import { LEASE_MS, TICK_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import type { HeldEngines } from "../../harness/keepers/held-engines.ts";
import { useFailovers } from "../../harness/keepers/use-failovers.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";
import { createChild, get, getFile, put, putFile, share } from "../../harness/nodes/steps.ts";
import { lacked, ownedBy, startFleet, teamOnA } from "./two-processes.ts";

const CONTENT = utf8("content ".repeat(1_000));
const WARNING = "a failover may have lost confirmed writes";

const servers = useFailovers();

/** The loss begins right after a pulse, and ends before the next, so that the pulse cannot show it. */
async function beginLoss(mesh: Mesh, { database }: HeldEngines): Promise<void> {
  const { pulseMs } = await readOverview(database);
  while ((await readOverview(database)).pulseMs === pulseMs) await mesh.pass(TICK_MS / 5);
  await servers.addLaggingStandby();
}

function warningCount(mesh: Mesh): number {
  return mesh.warnings.filter((line) => line.includes(WARNING)).length;
}

describe("a short failover to a standby that is behind", () => {
  it("is told once, and devices that stay online send their writes, files and teams again", async () => {
    await using mesh = new Mesh();
    const { host, site, engines, a, b, ann, root, loadCold } = await teamOnA(mesh);
    const child = await createChild(ann, root, "notes");
    const ben = await mesh.node("ben");
    await kept(mesh, ann, root);
    await beginLoss(mesh, engines);
    const lossMs = mesh.clock.now();
    await put(child, "key", "value");
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    const bens = await createTeam(ben, host.token());
    await servers.failOver();
    expect([await site.teams(), await site.fileBytes(toHex(root.genesisHash))]).toEqual([
      [toHex(root.genesisHash)],
      0,
    ]);

    await mesh.pass(TICK_WAIT_MS);
    expect(warningCount(mesh)).toBe(1);
    expect(a.restored).toEqual(b.restored);
    expect(a.restored!.fromMs).toBeLessThanOrEqual(lossMs);
    expect(await site.teams()).toContain(toHex(bens.genesisHash));
    const cold = await loadCold();
    expect(await getFile(cold.node, cold.root, "file")).toEqual(CONTENT);
    await mesh.until(async () => expect(await get(cold.node.open("notes"), "key")).toBe("value"));
  });

  it("after the crash of all processes is told to a recovery, and a device that comes later sends its file", async () => {
    await using mesh = new Mesh();
    const { host, site, engines } = startFleet(mesh);
    const ann = await started(mesh, "ann");
    await accounts.createTeam(mesh, ann, "flat");
    const phrase = await accounts.savePhrase(ann);
    const flat = ann.node.open("flat");
    await beginLoss(mesh, engines);
    await putFile(ann.node, accounts.dataOf(ann, "flat"), "file", CONTENT);
    await kept(mesh, ann.node, flat);
    await ann.stop();
    await site.crash();
    await servers.failOver();

    startFleet(mesh);
    await mesh.pass(LEASE_MS);
    const tablet = await started(mesh, "tablet");
    const { account } = await tablet.client.node.recoverAccount({ phrase, keeper: host.address() });
    expect(account!.warnings).toContainEqual(expect.stringContaining("later writes may be missing"));
    expect(await site.fileBytes(toHex(flat.genesisHash))).toBe(0);
    await mesh.node("ann");
    await mesh.until(async () => (await site.fileBytes(toHex(flat.genesisHash))) > 0, TICK_WAIT_MS);
  });

  it("undoes no removal and no decision, not even if the operator decides again at once", async () => {
    await using mesh = new Mesh();
    const { host, site, engines, a, b, ann, root } = await teamOnA(mesh);
    const ben = await mesh.node("ben");
    const cara = await mesh.node("cara");
    await kept(mesh, ben, await share(ann, root, ben));
    await createTeam(cara, host.token({ account: "deleted" }));
    await Promise.all([ben.close(), cara.close()]);
    await beginLoss(mesh, engines);
    await ann.roles.remove(root, { member: ben.self, force: true, signal: new AbortController().signal });
    await kept(mesh, ann, root);
    await a.keeper.operator.setLimits("a", { teamCountMax: 3 });
    await a.keeper.operator.delete("deleted");
    await ann.close();
    await servers.failOver();

    await b.keeper.operator.revoke({ account: "a" });
    const outsiders = [await mesh.node("ben"), await mesh.node("cara")];
    await mesh.pass(2 * LEASE_MS);
    expect(outsiders.flatMap((node) => node.livePeers())).toEqual([]);
    expect(await site.teams()).toEqual([toHex(root.genesisHash)]);
    expect(await b.keeper.operator.accounts()).toMatchObject([{ account: "a", teamCountMax: 3 }]);
    await expect(createTeam(outsiders[0]!, host.token({ issuedMs: 1 }), "new")).rejects.toThrow("revoked");
  });

  it("loses no decision that is under way", async () => {
    await using mesh = new Mesh();
    const { engines, a } = await teamOnA(mesh);
    await beginLoss(mesh, engines);
    a.gates.bucket = (text, run) => {
      if (!text.startsWith("put terms/")) return run();
      a.heal("bucket");
      return servers.failOver().then(run);
    };
    await a.keeper.operator.setSuspended("a", true);
    expect(await allTerms(engines.database)).toMatchObject([{ isSuspended: true }]);
  });

  it("is told on a server that hides its timeline, where a restart is not", async () => {
    await servers.administer("revoke execute on function pg_current_wal_lsn from public");
    onTestFinished(() => servers.administer("grant execute on function pg_current_wal_lsn to public"));
    await using mesh = new Mesh();
    const { engines, a, b, ann, root, loadCold } = await teamOnA(mesh);
    await servers.restart();
    await mesh.pass(2 * TICK_MS);
    expect(a.restored).toBeUndefined();

    await beginLoss(mesh, engines);
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    await servers.failOver();
    await mesh.pass(TICK_WAIT_MS);
    expect([warningCount(mesh), b.restored !== undefined]).toEqual([1, true]);
    const cold = await loadCold();
    expect(await getFile(cold.node, cold.root, "file")).toEqual(CONTENT);
  });
});

it("a restart and a failover to a synchronous standby tell no loss", async () => {
  await using mesh = new Mesh();
  const { engines, ann, root, loadCold } = await teamOnA(mesh);
  await servers.restart();
  await servers.addSynchronousStandby();
  await mesh.pass(2 * TICK_MS);
  await putFile(ann, root, "file", CONTENT);
  await kept(mesh, ann, root);
  await servers.failOver();
  await mesh.pass(2 * TICK_MS);

  const cold = await loadCold();
  expect(await getFile(cold.node, cold.root, "file")).toEqual(CONTENT);
  expect((await readOverview(engines.database)).restored).toBeNull();
});

it("an address that leads to a standby, or to the former primary, is an outage until it is corrected", async () => {
  await using mesh = new Mesh();
  const { engines, a, b, ann, root } = await teamOnA(mesh);
  const child = await createChild(ann, root);
  await kept(mesh, ann, root);
  const expectRefusal = async (text: string): Promise<void> => {
    await servers.leadTo(servers.standby);
    await put(child, "key", text);
    await mesh.pass(3 * TICK_MS);
    for (const each of [a, b]) expect(each.fleetFigures().outage).toContain(text);
    expect([ownedBy(a, b), (await lacked(ann, root)).writes]).toEqual([[0, 0], 1]);

    servers.moveAddress(servers.primary);
    await mesh.until(async () => (await lacked(ann, root)).writes === 0, 2 * TICK_WAIT_MS);
    await mesh.until(() => [a, b].every((each) => each.fleetFigures().outage === undefined), TICK_WAIT_MS);
  };

  await servers.addLaggingStandby();
  await expectRefusal("standby");
  expect(a.restored).toBeUndefined();

  await beginLoss(mesh, engines);
  await servers.failOver();
  await mesh.pass(2 * TICK_MS);
  const { restored } = a;
  await expectRefusal("the server from before a failover");
  expect(a.restored).toEqual(restored);
});
