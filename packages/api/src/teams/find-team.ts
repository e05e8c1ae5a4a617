/** Finds what a request about an account names. */
import type { Store } from "@lattice/kernel";
import {
  advice,
  didYouMean,
  LatticeError,
  reason,
  idText,
  storeIdOf,
  toHex,
  type PubKey,
  type Hash,
} from "@lattice/model";
import type { NodeCore, RemovalRequest } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { findDevice } from "../members/find-member.ts";

/**
 * Returns the genesis hash of a team, by its name or the start of its id. It is in the account, on this node, or both. Without a
 * word, it is the only one. A whole id also finds an unlisted team that has ended.
 */
export async function findTeam(node: NodeCore, word: string): Promise<Hash> {
  const entry = node.entries().find((each) => idText(each.row.id) === word && !node.isOfAccount(each));
  if (entry !== undefined && entry.row.parentHash === undefined) return entry.row.genesisHash;
  const status = await (await node.account()).status();
  const teams = [...status.teams, ...status.unlistedTeams];
  const digits = word.toLowerCase().replaceAll("-", "");
  const byName = teams.filter(({ name }) => word === "" || name === word);
  const byId = teams.filter(
    ({ genesisHash }) => digits.length >= 4 && toHex(storeIdOf(genesisHash)).startsWith(digits),
  );
  const [found, other] = byName.length > 0 ? byName : byId;
  const list = advice("list-teams", "the list of teams");
  if (other !== undefined)
    throw new LatticeError(
      "ambiguous",
      reason`several teams fit: choose one by a name or an id from ${list}`,
    );
  if (found !== undefined) return found.genesisHash;
  const hint =
    didYouMean(
      word,
      teams.map(({ name }) => name),
    ) || reason`; see ${list}`;
  throw new LatticeError("not-found", reason`the account has no team${word && ` "${word}"`}${hint}`);
}

export async function removalOf(
  node: NodeCore,
  { device, keep, sinceMs, dryRun, keepAdmitted, evictAdmitted, ...choices }: daemon.RemoveFromAccountRequest,
): Promise<Omit<RemovalRequest, "signal">> {
  const account = await node.account();
  const findIn = ({ system }: Store, word: string, purpose: string): PubKey =>
    findDevice(word, system, { self: node.self, purpose });
  // A device from before the account is only in its teams.
  const find = (
    word: string,
    purpose: string,
    [root, ...rest]: Store[] = [account.open(), ...account.teams()],
  ): PubKey => {
    try {
      return findIn(root!, word, purpose);
    } catch (error) {
      if (rest.length === 0 || LatticeError.from(error).code !== "not-found") throw error;
      try {
        return find(word, purpose, rest);
      } catch (later) {
        throw LatticeError.from(later).code === "not-found" ? error : later;
      }
    }
  };
  return {
    ...choices,
    device: find(device, "remove the device"),
    keep: keep.map((word) => find(word, "keep the device")),
    sinceMs: Number(sinceMs) || undefined,
    isDryRun: dryRun,
    keepsAdmitted: keepAdmitted,
    evictsAdmitted: evictAdmitted,
  };
}
