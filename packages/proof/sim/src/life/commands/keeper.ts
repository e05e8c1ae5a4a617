/** What happens to the keeper of an encrypted team. Rule 6: it gets nothing that it can read. */
import { decodeOps, WitnessLog } from "@lattice/kernel";
import { equalBytes, formatStoreId, LatticeError, type PubKey } from "@lattice/model";
import { Violation } from "../../violation.ts";
import { labelOf } from "../data-model.ts";
import { picked, rootOf, rootOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";

const LARGE_QUOTA_BYTES = 2 ** 40;
const SMALL_QUOTA_BYTES = 1;
/** Shorter content could occur by chance, and so could the zeros with which a large file begins. */
const TELLING_BYTES = 8;
/** What a keeper logs about a rotten chunk. */
const FILE_DAMAGE = /^a team is damaged.*"a part of a file of store|^no member has sent the files/;

/** Adds the keeper, or gives it a new token. */
function addKeeper(team: Team, token = team.keeper!.token(LARGE_QUOTA_BYTES)): Promise<unknown> {
  const { owner } = team;
  return team.ask(owner, "addKeeper", async () => {
    const root = rootOn(team, owner);
    if (root === undefined) throw new LatticeError("not-found", "the owner lacks the root");
    return await (await owner.machine.node!.keepers()).add(root, { token });
  });
}

export async function changeToken({ team, pick }: Step): Promise<void> {
  const keeper = team.keeper!;
  const flaw = picked([{ isForged: true }, { isExpired: true }, {}], pick)!;
  const reply = await addKeeper(team, keeper.token(LARGE_QUOTA_BYTES, flaw));
  if (isDone(reply) && Object.keys(flaw).length > 0)
    throw new Violation("token", "the keeper has taken a bad token");
}

/** It stays full until the next token or calm time. */
export async function fillQuota({ team }: Step): Promise<void> {
  team.tell(undefined, "get a token with a tiny quota");
  if (isDone(await addKeeper(team, team.keeper!.token(SMALL_QUOTA_BYTES)))) team.trace.count("full quotas");
}

export async function restartKeeper({ team, pick }: Step): Promise<void> {
  const keeper = team.keeper!;
  team.tell(undefined, pick % 3 === 0 ? "the keeper is backed up" : "the keeper loses power");
  if (pick % 3 === 0) await keeper.stop().then(() => keeper.backUp());
  else keeper.losePower();
  if (pick % 4 !== 0) keeper.start();
}

export async function rollBackKeeper({ team, pick }: Step): Promise<void> {
  team.tell(undefined, "the keeper goes back to its backup");
  team.trace.count("restored keepers");
  team.keeper!.rollBack();
  team.excuseLoss();
  team.keeper!.start();
  if (pick % 2 === 0) await addKeeper(team);
}

/** It goes on until the next calm time. */
export function corruptKeeper({ team }: Step): void {
  team.tell(undefined, "the keeper turns dishonest");
  team.trace.count("dishonest keepers");
  team.keeper!.wiretap.isDishonest = true;
}

/** From now on, members meet only through the keeper. */
export function separate({ team }: Step): void {
  team.tell(undefined, "reach only the keeper");
  for (const { name } of team.people) for (const other of team.people) team.network.cut(name, other.name);
}

/** The part of a calm time that concerns the keeper. A restart ends the sessions that it has spoilt. */
export async function mendKeeper(team: Team): Promise<void> {
  const keeper = team.keeper!;
  if (keeper.wiretap.isDishonest) await keeper.stop();
  keeper.wiretap.isDishonest = false;
  keeper.start();
  await addKeeper(team);
}

export function assertNothingLeaked(team: Team): void {
  const { wiretap, disk, warnings } = team.keeper!;
  const received = Buffer.concat(wiretap.received);
  const leaked = team.dataModel.everWritten.find(
    ({ content }) => content.length >= TELLING_BYTES && received.includes(Buffer.from(content.subarray(-64))),
  );
  if (leaked !== undefined) throw new Violation("leak", `the keeper has received ${labelOf(leaked)}`);
  const name = disk.peek(`${formatStoreId(rootOf(team).id)}/log`, (log) =>
    plainNameIn(new WitnessLog(log), team.liar?.machine.key),
  );
  if (name !== undefined) throw new Violation("leak", `the keeper has the name "${name}"`);
  const isDamaged = team.trace.counts.has("damaged keepers");
  const wrong = warnings.find((text) => !(isDamaged && FILE_DAMAGE.test(text)));
  if (wrong !== undefined) throw new Violation("error", `the keeper warns: ${wrong}`);
}

/** A liar can tell the keeper whatever it likes. */
function plainNameIn(log: WitnessLog, liar: PubKey | undefined): string | undefined {
  for (const { intention } of log.records({ from: 1 })) {
    if (liar !== undefined && equalBytes(intention.author, liar)) continue;
    const ops = decodeOps(intention)?.op;
    const fields = ops?.oneofKind === "system" ? Object.values(ops.system.op).at(-1) : undefined;
    const { name = "", alias = "" } = (fields ?? {}) as { name?: string; alias?: string };
    if (name + alias !== "" && !(name + alias).startsWith("\0")) return name + alias;
  }
  return undefined;
}
