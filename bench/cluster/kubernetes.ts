/** Measures the memory of members under Kubernetes' API server. */
import { setTimeout as delay } from "node:timers/promises";
import { ControlPlane } from "@lattice/testkit/clusters";
import { commandLikeEtcd } from "./contestant.ts";
import { residentBytes } from "./processor-time.ts";

const MAPS = "/api/v1/namespaces/default/configmaps";
const VALUE = "v".repeat(1000);
const IN_FLIGHT = 16;
const REST_MS = 30_000;

/** The mean resident bytes of the members. */
export interface Memory {
  readonly afterWrites: number;
  readonly atRest: number;
}

export async function measureUnderKubernetes(
  name: string,
  { directory, maps }: { directory: string; maps: number },
): Promise<Memory> {
  await using plane = await ControlPlane.start({
    directory,
    command: (flags) => commandLikeEtcd(name, flags),
  });
  let created = 0;
  const create = async (): Promise<void> => {
    while (created < maps) {
      const map = { metadata: { name: `map-${created++}` }, data: { value: VALUE } };
      const { status, body } = await plane.server.send("POST", MAPS, map);
      if (status !== 201) throw new Error(`${name}: ${body}`);
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, create));
  const mean = (): number =>
    plane.members.reduce((sum, { pid }) => sum + residentBytes(pid), 0) / plane.members.length;
  const afterWrites = mean();
  await delay(REST_MS);
  return { afterWrites, atRest: mean() };
}
