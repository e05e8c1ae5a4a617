/** What the holder of an invite does with modified software, alone or with a member that takes whatever it sends. */
import type { Offered, Store } from "@lattice/kernel";
import { decodeOps } from "@lattice/kernel";
import {
  equalBytes,
  idTimestamp,
  LatticeError,
  signerFromSeed,
  toHex,
  type PubKey,
  type Signer,
} from "@lattice/model";
import {
  admission,
  chainEndOf,
  enrolByTicket,
  grantJoin,
  InviteRateLimiter,
  ownActor,
  signChain,
  systemStep,
  type Offer,
} from "@lattice/node/internal/people";
import { sync } from "@lattice/proto";
import {
  EXPIRES_MS_MAX,
  inviteId,
  KeyKind,
  NONCE_BYTES,
  proveInvite,
  Role,
  STORE_LEVEL,
} from "@lattice/systemstore";
import type { Prng } from "../../prng.ts";
import { Violation } from "../../violation.ts";
import { withPhrase } from "../commands/devices.ts";
import { about, rootOf, rootOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";
import { assertOpensNothingNew } from "./checks.ts";
import { inviteOf } from "./honest.ts";
import { conditionIn, type KnownInvite } from "./known-invite.ts";

const NOTHING = new Uint8Array(0);
/** More than one closing can name. */
const FLOOD_COUNT = 40;

interface Abuse {
  readonly team: Team;
  readonly root: Store;
  readonly known: KnownInvite;
  readonly offer: Offer;
  readonly random: Prng;
}

const ABUSES: Readonly<Record<string, (abuse: Abuse) => Offered[] | Promise<Offered[]>>> = {
  enrols: (abuse) => enrolment(abuse),
  "enrols without a step down": async (abuse) => (await enrolment(abuse)).slice(0, 1),
  forks: async (abuse) => {
    const count = abuse.random.chance(0.1) ? FLOOD_COUNT : 3;
    return (await Promise.all(Array.from({ length: count }, () => enrolment(abuse)))).flat();
  },
  "plants a recovery key": (abuse) => {
    const { root, known, offer } = abuse;
    const victim = known.users[0]?.machine.key;
    const seat = {
      ...offer,
      genesisHash: root.genesisHash,
      ...(victim && { person: root.system.personOf(victim) }),
    };
    const box = { tag: abuse.random.bytes(32), sealed: abuse.random.bytes(80) };
    return chainOf(abuse, [admission(newKey(abuse), seat, { kind: KeyKind.RECOVERY, box })]);
  },
  "steps down": (abuse) => {
    const stepDown = { member: abuse.known.signer.publicKey, role: Role.UNSPECIFIED, signature: NOTHING };
    return chainOf(abuse, [
      systemStep({
        oneofKind: "stepDown",
        stepDown: { ...stepDown, nonce: abuse.random.bytes(NONCE_BYTES) },
      }),
    ]);
  },
  "replays a use": (abuse) => {
    const { system, history } = abuse.root;
    const uses = abuse.known.users.flatMap(({ machine }) => system.admissionOf(machine.key) ?? []);
    return chainOf(
      abuse,
      uses.map((id) => ({ op: decodeOps(history.local.get(id)!.intention)!.op })),
    );
  },
};

export async function abuseInvite(step: Step): Promise<void> {
  const { team, person, pick } = step;
  const known = inviteOf(step);
  const root = rootOn(team, person);
  const admitted = known && root?.system.admissionOf(known.signer.publicKey);
  if (known === undefined || root === undefined || admitted === undefined) return;
  const nowMs = person.machine.clock!.now();
  const random = team.random.fork(`abuse ${team.queue.stepCount}`);
  const { id: genesisId } = root.history.genesis.intention;
  const early = { prev: genesisId, prevSeq: 0, grants: [admitted], timestamp: idTimestamp(admitted) + 1n };
  const end = random.chance(0.5) ? early : chainEndOf(root, known.signer.publicKey, nowMs);
  const seat = { person: root.system.personOf(known.signer.publicKey), role: known.token.role };
  const abuse = {
    team,
    root,
    known,
    random,
    offer: { ...seat, end, genesisId, sealed: NOTHING, after: NOTHING },
  };
  const condition = conditionIn(root, known, nowMs) ?? "cut";
  const name = random.pick(Object.keys(ABUSES));
  team.tell(
    person,
    `meets a holder of the ${condition} ${known.name}, which ${name}${end === early ? ", dated back" : ""}`,
  );
  team.trace.count("abused invites");
  team.trace.count(`abused ${condition} tickets`);
  await assertOpensNothingNew(step, known);
  await askWithPart(abuse, person.machine.clock!);
  const chain = await ABUSES[name]!(abuse);
  await team.ask(person, "takes that", () => root.ingest(chain));
  if (random.chance(0.2)) await team.ask(person, "makes it a ticket of its own", () => makeOwnTicket(abuse));
  if (pick % 3 === 0) await expel(step, known);
}

async function makeOwnTicket({ root, known }: Abuse): Promise<void> {
  const seat = {
    genesisHash: root.genesisHash,
    person: root.system.personOf(root.author),
    role: Role.READER,
  };
  await ownActor(root).write([
    admission(known.signer, seat, { kind: KeyKind.INVITE, uses: 100, expiresMs: BigInt(EXPIRES_MS_MAX) }),
  ]);
}

/** An honest member takes no part of an enrolment. */
async function askWithPart(abuse: Abuse, clock: Parameters<typeof grantJoin>[2]["clock"]): Promise<void> {
  const { root, known, random, offer } = abuse;
  const peer = signerFromSeed(random.bytes(32));
  const planted = signerFromSeed(random.bytes(32));
  const { genesisHash } = root;
  const proof = {
    secretHash: inviteId(known.token),
    proof: proveInvite(known.token.secret, { genesisHash, member: peer.publicKey }),
  };
  const box = { tag: random.bytes(32), sealed: random.bytes(80) };
  const part = chainOf(abuse, [
    admission(planted, { ...offer, genesisHash }, { kind: KeyKind.RECOVERY, box }),
  ]);
  const intentions = part.map(({ body, signature }) => ({ body, signature: signature! }));
  const request = { ...sync.JoinRequest.create(), proof, level: STORE_LEVEL, enrolment: { intentions } };
  const ports = { peer: peer.publicKey, clock, limiter: new InviteRateLimiter(clock), peers: () => [] };
  const outcome = await grantJoin(root, request, ports).catch((error: unknown) => LatticeError.from(error));
  if (!(outcome instanceof LatticeError) || root.system.admissionOf(planted.publicKey) !== undefined)
    throw new Violation("planted key", `a member has taken a part of an enrolment with ${known.name}`);
}

/** The owner removes the first keys that its lists show. */
async function expel({ team }: Step, known: KnownInvite): Promise<void> {
  await team.pause(1_500);
  const { owner } = team;
  const isIn = (key: PubKey): boolean =>
    (rootOn(team, owner)?.system.roleNow(key) ?? Role.UNSPECIFIED) !== Role.UNSPECIFIED;
  for (const { name, key } of known.forged.filter((each) => isIn(each.key)).slice(0, 3)) {
    const request = { ...about(rootOf(team)), device: toHex(key), force: true };
    const reply = await team.ask(owner, `expel ${name}`, (client) =>
      withPhrase({ team, person: owner }, (phrase) => client.store.revokeDevice({ ...request, ...phrase })),
    );
    if (isDone(reply) && isIn(key)) throw new Violation("removal", `${name} stays after its removal`);
  }
}

function enrolment(abuse: Abuse): Promise<Offered[]> {
  const { known, offer, random } = abuse;
  const newcomer = { signer: newKey(abuse), random, name: "", personName: "", phraseKey: undefined };
  return Promise.resolve(enrolByTicket(known.signer, offer, newcomer));
}

function chainOf({ root, known, offer }: Abuse, steps: Parameters<typeof signChain>[1]): Offered[] {
  return signChain(known.signer, steps, { storeId: root.id, end: offer.end! });
}

function newKey({ team, root: taker, known, random, offer }: Abuse): Signer {
  const signer = signerFromSeed(random.bytes(32));
  const isLate = team.people.every((person) => {
    // A member can give the key another grant, and close only that.
    const [first] = rootOn(team, person)?.system.standingOf(known.signer.publicKey)?.terms ?? [];
    return (
      first?.revocations.some(({ cut, role }) => cut !== undefined && role === Role.UNSPECIFIED) === true
    );
  });
  const isAdopted = taker.system
    .standingOf(known.signer.publicKey)!
    .terms.slice(1)
    .some(({ isTicket, person }) => isTicket && person !== undefined && equalBytes(person, offer.person));
  known.forged.push({
    name: `fake${known.forged.length + 1} of ${known.name}`,
    key: signer.publicKey,
    isLate: isLate && !isAdopted,
    isAdopted,
  });
  return signer;
}
