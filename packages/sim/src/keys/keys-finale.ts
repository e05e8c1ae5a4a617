/** The end of a plan: the removed attackers try again, the keys settle, and the keeper hands out everything. */
import { verifyStore } from "@lattice/kernel";
import { lockedWrites } from "@lattice/kernel/internal";
import { bytesKey, equalBytes, utf8 } from "@lattice/model";
import { Violation } from "../violation.ts";
import { payloadOf } from "./checks.ts";
import type { Circle } from "./circle.ts";
import { put, raiseQuota, settle, take, type KeyTurn } from "./deeds.ts";
import type { Holder } from "./holder.ts";
import { exactKey, privateKey, wrongKey } from "./key-attacks.ts";

const VERIFY_CHANCE = 0.1;

export async function endKeysPlan(turn: KeyTurn): Promise<void> {
  const { circle, random } = turn;
  const { cast } = circle;
  if (cast.keys.some(({ isHostile }) => isHostile)) {
    await random.pick([exactKey, exactKey, wrongKey, privateKey])(turn);
    cast.pause(1_000);
  }
  await put(turn);
  raiseQuota(turn);
  await settle(turn);
  checkSameKeys(circle);
  await checkVaults(turn);
  checkKeeper(circle);
}

/** Rule 4. */
function checkSameKeys(circle: Circle): void {
  const users = circle.users();
  const idsOf = ({ cipher }: Holder): Set<string> =>
    new Set(cipher.keyring.all().map(({ id }) => bytesKey(id)));
  const [first, ...others] = users;
  const apart = others.find((each) => idsOf(each).symmetricDifference(idsOf(first!)).size > 0);
  if (apart !== undefined)
    throw new Violation("keys", `${first!.key.name} and ${apart.key.name} hold different keys`);
}

/** Rules 5 and 6, for the devices with a vault and one that starts from nothing. */
async function checkVaults({ circle, random }: KeyTurn): Promise<void> {
  const users = random.shuffled(circle.users());
  const late = users.filter(({ hasVault }) => !hasVault).slice(0, 1);
  const own = circle.honestWrites.filter(({ write }) => users.some(({ key }) => key.id === write.author));
  let digest: Uint8Array | undefined;
  for (const holder of [...users.filter(({ hasVault }) => hasVault), ...late]) {
    await take(holder, random.shuffled([...circle.landlord.held]));
    const vault = await holder.vault();
    const { name } = holder.key;
    const state = vault.state!;
    digest ??= state.digest();
    if (!equalBytes(digest, state.digest())) throw new Violation("state", `${name} has another state`);
    for (const { write, value } of own) {
      const plain = holder.cipher.open(payloadOf(write), write.intention) ?? [];
      const counts = (state.poisonReason(write.intention.id) ?? "cut") === "cut";
      if (!counts || !Buffer.from(plain).includes(Buffer.from(value)))
        throw new Violation("locked", `${name} cannot read a write of a member`);
    }
    if ([...lockedWrites(vault)].length > 0) circle.cast.trace.count("vaults that end with locked writes");
    if (
      circle.forgeries.some(
        ({ intention: { id } }) => vault.log.has(id) && state.poisonReason(id) === undefined,
      )
    )
      throw new Violation("forgery", `a forged write has an effect at ${name}`);
    if (!random.chance(VERIFY_CHANCE)) continue;
    const { problems } = await verifyStore(vault);
    if (problems.length > 0) throw new Violation("verify", problems.join("; "));
  }
}

/** Rule 7. */
function checkKeeper(circle: Circle): void {
  const seen = Buffer.concat(
    [...circle.cast.chronicle.all(), ...circle.kept.all()].map(({ signed }) => signed.body),
  );
  const keys = circle.holders().flatMap(({ cipher }) => cipher.keyring.all().map(({ bytes }) => bytes));
  if ([utf8("<secret "), utf8("<name "), ...keys].some((bytes) => seen.includes(Buffer.from(bytes))))
    throw new Violation("plain", "the keeper sees a key, a name or a value");
}
