/** The honest commands that change roles. Each checks that it has done what its user was promised (rule 9). */
import { bytesKey } from "@lattice/model";
import type { RoleRequest } from "@lattice/node/internal/people";
import { KeyKind, Role, roleName } from "@lattice/systemstore";
import type { NaiveRoles } from "../../checks/naive-roles.ts";
import { Violation } from "../../violation.ts";
import { anyOf, type Cast, type Turn } from "../cast.ts";
import { WINDOW_MS } from "../kernel-plan.ts";
import { isDevice, namesOf, type Key } from "../key.ts";
import { refusal } from "../refusal.ts";
import { withServices, type Services } from "../services.ts";
import type { Site } from "../site.ts";
import { adminsOf } from "./joining.ts";

const REFUSALS = ["permission-denied", "failed-precondition", "invalid-argument"] as const;

interface Command {
  readonly user: Key;
  readonly target: Key;
  /** The recovery key whose phrase is given. */
  readonly recovery?: Key | undefined;
  readonly sinceMs?: number | undefined;
  readonly holdsChild?: boolean;
}

/** What the user's site knew before a command, and knows after it. */
interface Done {
  readonly site: Site;
  readonly actor: Key;
  readonly before: NaiveRoles;
  readonly after: NaiveRoles;
  /** The target's person, as the user saw it. */
  readonly person: string;
  /** Its keys with a role in it, without invites. */
  readonly present: readonly Key[];
  readonly promise: (what: string, broken: readonly Key[]) => void;
}

export const CHANGES = {
  promote,
  lower,
  revoke,
  removePerson,
  removeDevice,
  promoteBesideRemoval,
  readmit,
  handOver,
};

async function promote(turn: Turn, given?: Command): Promise<boolean> {
  const { cast, random } = turn;
  const command =
    given ??
    draw(turn, adminsOf(cast), (user, target) => roleAt(cast, user, target) < roleAt(cast, user, user));
  if (command === undefined) return false;
  const { user, target } = command;
  const { system } = cast.siteOf(user).root;
  const from = Math.max(...system.keysOf(target.publicKey).map((key) => system.roleNow(key)));
  const role = Math.min(from + random.pick([1, 1, 2]), roleAt(cast, user, user));
  if (role <= from) return false;
  const done = await change(turn, { user, target, holdsChild: false }, { what: "promotions", role });
  if (done === undefined) return false;
  const { before, after, present, person, promise } = done;
  // Below level 3, a reader's step down floats until it is promoted.
  const held = cast.chronicle.heldBy(done.site.root);
  const hasDeclined = ({ id, isHostile }: Key): boolean =>
    isHostile && held.some(({ author, op }) => author === id && op?.oneofKind === "stepDown");
  promise(
    "is left behind",
    present.filter((key) => after.roleOf(key.id) < role && !hasDeclined(key)),
  );
  // Keys whose grants attackers have changed have no plain order.
  if (present.some(({ id, isHostile }) => isHostile || before.grantsOf(id).length > 1)) return true;
  const added = present.map(({ id }) => after.grantsOf(id).at(-1)!);
  const ageOf = (at: number): string => before.grantsOf(present[at]!.id)[0]!.id;
  promise(
    "has left its person",
    present.filter((_, at) => added[at]!.person !== person),
  );
  promise(
    "has lost rank",
    present.filter((_, at) => added.some((other, to) => ageOf(to) > ageOf(at) && other.id < added[at]!.id)),
  );
  return true;
}

async function lower(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const command = draw(turn, adminsOf(cast), (user, target) => roleAt(cast, user, target) > Role.READER);
  if (command === undefined) return;
  const highest = Math.max(Role.READER, roleAt(cast, command.user, command.target) - 1);
  await lowerTo(turn, command, random.between(Role.READER, highest));
}

/** Lowers an author of the child, often as of a time whose writes a checkpoint has covered already. */
async function revoke(turn: Turn): Promise<void> {
  const { cast, site, other, random } = turn;
  const liars = cast.chronicle.inChild.flatMap(({ lie, author }) => (lie ? cast.key(author) : []));
  const target = liars.length > 0 && random.chance(0.5) ? liars.at(-1)! : other.device;
  const able = adminsOf(cast).filter((key) =>
    cast.siteOf(key).root.roster.mayRevoke(key.publicKey, target.publicKey),
  );
  const user = able.find((key) => cast.siteOf(key) === site) ?? able[0];
  if (user === undefined || roleAt(cast, user, target) <= Role.READER) return;
  const nowMs = cast.clock.now();
  const sinceMs = random.pick([undefined, 1, nowMs - WINDOW_MS / 2, nowMs - 2 * WINDOW_MS]);
  const role = roleAt(cast, user, target) > Role.WRITER && random.chance(0.5) ? Role.WRITER : Role.READER;
  await lowerTo(turn, { user, target, sinceMs, holdsChild: random.chance(0.6) }, role);
}

async function lowerTo(turn: Turn, command: Command, role: Role): Promise<void> {
  const done = await change(turn, command, { what: "lower roles", role });
  done?.promise(
    "keeps its role",
    done.present.filter(({ id }) => done.after.roleOf(id) > role),
  );
}

export async function removePerson(turn: Turn, given?: Command): Promise<boolean> {
  const { cast, random } = turn;
  const command = given ?? draw(turn, adminsOf(cast), (user, target) => user.person !== target.person);
  const request = { what: "people removed", role: Role.UNSPECIFIED, keepsAdmitted: random.chance(0.3) };
  const done = command && (await change(turn, command, request));
  if (done === undefined) return false;
  checkRemoved(cast, done, [...done.present, ...presentIn(cast, cast.siteOf(command!.user), done.person)]);
  return true;
}

export async function removeDevice(turn: Turn, given?: Command): Promise<boolean> {
  const { cast, random } = turn;
  const isOwn = random.chance(0.7);
  const command =
    given ??
    draw(
      turn,
      isOwn ? cast.users() : adminsOf(cast),
      (user, target) => isOwn === (user.person === target.person),
    );
  if (command === undefined) return false;
  const { user, target } = command;
  const kept = cast.keys.filter(
    (key) => isDevice(key) && !key.isHostile && key !== target && random.chance(0.3),
  );
  const device = { keep: kept.map(({ publicKey }) => publicKey) };
  const done = await change(turn, command, { what: "devices removed", role: Role.UNSPECIFIED, device });
  if (done === undefined) return false;
  const { before, after, present, person, promise } = done;
  const line = { target: target.id, person, spared: [user, ...kept].map(({ id }) => id) };
  const isGone = ({ id }: Key): boolean => [before, after].some((roles) => isOffspring(roles, id, line));
  checkRemoved(cast, done, [...present, ...presentIn(cast, cast.siteOf(user), person)].filter(isGone));
  // A cut can let a revocation count again that its author had hidden behind a step down.
  const hasStruck = cast.chronicle
    .heldBy(cast.siteOf(user).root)
    .some(({ op, author }) => op?.oneofKind === "revoke" && cast.key(author).isHostile);
  const staying = present.filter(
    (key) => !key.isHostile && !isGone(key) && before.grantsOf(key.id).length === 1,
  );
  if (!hasStruck)
    promise(
      "has gone too",
      staying.filter(({ id }) => after.roleOf(id) === Role.UNSPECIFIED),
    );
  return true;
}

/** One site removes a device, while another promotes its person. */
async function promoteBesideRemoval(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const isOlder = (user: Key, target: Key): boolean =>
    user.person === target.person && cast.keys.indexOf(user) < cast.keys.indexOf(target);
  const removal = draw(turn, cast.users(), isOlder);
  const user = anyOf(
    random,
    adminsOf(cast).filter((key) => removal && cast.siteOf(key) !== cast.siteOf(removal.user)),
  );
  if (removal === undefined || user === undefined || !(await removeDevice(turn, removal))) return;
  if (await promote(turn, { user, target: removal.target })) cast.count("promotions beside a removal");
}

async function readmit(turn: Turn): Promise<void> {
  const { cast, random } = turn;
  const user = anyOf(random, adminsOf(cast));
  if (user === undefined) return;
  const site = cast.siteOf(user);
  const target = anyOf(
    random,
    site.root.system.formerMembers().map(({ key }) => cast.key(key)),
  );
  if (target === undefined) return;
  const done = await run(turn, { user, target }, "readmissions", async ({ root, roles }) => {
    const { warnings } = await roles.readmit(root, target.publicKey, undefined);
    // It follows the advice for a device that its own person has removed meanwhile.
    if (warnings !== undefined && root.system.isFormerMember(target.publicKey))
      await roles.readmit(root, target.publicKey, undefined);
  });
  if (done === undefined) return;
  const { before, after, promise } = done;
  const isBack = ({ id }: Key): boolean =>
    before.roleOf(id) === Role.UNSPECIFIED && after.roleOf(id) !== Role.UNSPECIFIED;
  promise("is not back", isBack(target) ? [] : [target]);
  const revocations = cast.chronicle
    .heldBy(site.root)
    .flatMap(({ op }) => (op?.oneofKind === "revoke" ? op.revoke : []));
  const wentAlone = ({ id }: Key): boolean => {
    const [first] = revocations.filter(({ member }) => bytesKey(member) === id);
    return first?.isOfDevice === true && before.grantsOf(id).length === 1;
  };
  promise(
    "is back unasked",
    cast.keys.filter(
      (key) =>
        key !== target &&
        isBack(key) &&
        (wentAlone(key) ||
          (key.secret !== undefined &&
            !key.isHostile &&
            before.grantsOf(key.id).every(({ kind }) => kind === KeyKind.INVITE))),
    ),
  );
}

async function handOver(turn: Turn): Promise<void> {
  const { cast } = turn;
  const [first] = cast.keys as [Key];
  const drawn = draw(
    turn,
    cast.users().filter(({ person }) => person === first.id),
    (user, target) => user.person !== target.person,
  );
  if (drawn === undefined) return;
  const command = { ...drawn, recovery: first.phrase === undefined ? undefined : first };
  const request = { member: command.target.publicKey, phrase: first.phrase };
  const done = await run(turn, command, "hand-overs", ({ root, roles }) => roles.handOver(root, request));
  if (done === undefined) return;
  const { after, present, promise } = done;
  const isOwner = ({ id }: Key): boolean => after.roleOf(id) === Role.OWNER;
  // The former owners' invites are closed, which cuts a second use.
  const isCut = ({ id, isHostile }: Key): boolean => isHostile && after.grantsOf(id).length === 0;
  promise(
    "is not an owner",
    present.filter((key) => !isOwner(key) && !isCut(key)),
  );
  const isInviteOfHeir = ({ id }: Key): boolean =>
    after
      .presentOf(id)
      .every(
        ({ role, kind, by }) =>
          role < Role.OWNER || (kind === KeyKind.INVITE && present.some((key) => key.id === by)),
      );
  promise(
    "is still an owner",
    cast.keys.filter((key) => isOwner(key) && !present.includes(key) && !isInviteOfHeir(key)),
  );
}

export function recoveryKeyOf(cast: Cast, user: Key): Key | undefined {
  const key = cast.siteOf(user).root.system.recoveryKeyOf(user.publicKey);
  const recovery = key && cast.key(key);
  return recovery?.phrase === undefined || recovery.isHostile ? undefined : recovery;
}

/** The keys have no role left in the person, and nobody can use the invites that they know. */
function checkRemoved(
  cast: Cast,
  { site, actor, before, after, person, promise }: Done,
  gone: readonly Key[],
): void {
  promise(
    "keeps a role",
    gone.filter(({ id }) => after.presentOf(id).some((grant) => grant.person === person)),
  );
  const held = cast.chronicle.heldBy(site.root);
  // The site can tell which invite a key has used only if it has that use.
  const hasUsed = (key: Key, id: string): boolean =>
    key.by === id &&
    held.some(
      ({ author, op }) => author === id && op?.oneofKind === "admit" && bytesKey(op.admit.member) === key.id,
    );
  const isKnown = ({ id }: Key): boolean => {
    const grants = before.grantsOf(id);
    const isTheirs = gone.some((key) => hasUsed(key, id) || grants[0]?.by === key.id);
    return (
      isTheirs && grants.every((grant) => grant.kind === KeyKind.INVITE && before.isSenior(actor.id, grant))
    );
  };
  promise(
    "is not closed",
    cast.keys.filter((key) => isKnown(key) && after.canAct(key.id)),
  );
}

/** Whether the key's first grant in the person goes back to the target, through keys that are not spared. */
function isOffspring(
  roles: NaiveRoles,
  id: string,
  line: { target: string; person: string; spared: readonly string[]; before?: string },
): boolean {
  if (id === line.target) return true;
  const grant = roles.grantsOf(id, Role.READER, line.before).find(({ person }) => person === line.person);
  return (
    grant !== undefined &&
    grant.by !== id &&
    !line.spared.includes(id) &&
    isOffspring(roles, grant.by, { ...line, before: grant.id })
  );
}

function change(
  turn: Turn,
  command: Command,
  { what, ...request }: Omit<RoleRequest, "member"> & { what: string },
): Promise<Done | undefined> {
  const { target, recovery, sinceMs } = command;
  turn.cast.tell(command.user, `wants ${target.name} as ${roleName(request.role) || "nobody"}`);
  return run(turn, command, what, ({ root, roles }) =>
    roles.change(root, {
      ...request,
      member: target.publicKey,
      phrase: recovery?.phrase,
      sinceMs,
      evictsAdmitted: true,
    }),
  );
}

/** Undefined if the command is refused. */
async function run(
  turn: Turn,
  command: Command,
  what: string,
  call: (services: Services) => Promise<unknown>,
): Promise<Done | undefined> {
  const { cast } = turn;
  const { user, target, recovery, sinceMs } = command;
  const site = cast.siteOf(user);
  const before = cast.rolesAt(site);
  const personOf = ({ publicKey }: Key): string => bytesKey(site.root.system.personOf(publicKey));
  // A person takes a device only out of itself. A role that an attacker has given the device elsewhere stays, and is listed.
  const outranks = before
    .presentOf(target.id)
    .every((grant) => before.isSenior((recovery ?? user).id, grant));
  const grants = outranks ? before.presentOf(target.id) : before.grantsOf(target.id);
  const isOwn = what === "devices removed" && grants.some((grant) => grant.person === personOf(user));
  const person = personOf(isOwn ? user : target);
  const present = presentIn(cast, site, person);
  const refused = await refusal(withServices(turn, command, call), REFUSALS);
  const since = sinceMs === undefined ? "" : `, since ${cast.clock.now() - sinceMs} ms ago`;
  cast.tell(
    user,
    `at ${site.name}, ${what}: ${target.name}${recovery ? ", with the phrase" : ""}${since}${refused ? `; ${refused.message}` : ""}`,
  );
  cast.count(refused ? "commands refused" : what);
  if (refused !== undefined) return undefined;
  if (recovery !== undefined) cast.count("commands with a phrase");
  if (sinceMs !== undefined) cast.count("commands with a time");
  const promise = (text: string, broken: readonly Key[]): void => {
    if (broken.length > 0)
      throw new Violation(`${what}: ${text}`, `${namesOf(broken)}, after a command of ${user.name}`);
  };
  return { site, actor: recovery ?? user, before, after: cast.rolesAt(site), person, present, promise };
}

function presentIn(cast: Cast, site: Site, person: string): Key[] {
  const roles = cast.rolesAt(site);
  const isIn = ({ id }: Key): boolean => roles.presentOf(id).some((grant) => grant.person === person);
  return cast.keys.filter((key) => isIn(key) && site.root.system.kindOf(key.publicKey) !== KeyKind.INVITE);
}

/** Prefers a target that attackers hold, and gives the phrase mostly if the user needs it. */
function draw(
  { cast, random }: Turn,
  users: readonly Key[],
  fits: (user: Key, target: Key) => boolean,
): Command | undefined {
  const pairs = users.flatMap((user) =>
    cast
      .siteOf(user)
      .root.system.memberKeys()
      .map((key) => ({ user, target: cast.key(key) }))
      .filter(({ target }) => target !== user && fits(user, target)),
  );
  const pair = anyOf(
    random,
    pairs.filter(({ target }) => target.isHostile && random.chance(0.7)),
    pairs,
  );
  if (pair === undefined) return undefined;
  const { user, target } = pair;
  const isEnough = cast.siteOf(user).root.roster.mayRevoke(user.publicKey, target.publicKey);
  const recovery = random.chance(isEnough ? 0.05 : 0.7) ? recoveryKeyOf(cast, user) : undefined;
  const sinceMs = random.chance(0.35) ? cast.clock.now() - random.between(1, 12) * 1_000 + 500 : undefined;
  return { ...pair, recovery, sinceMs, holdsChild: random.fork("child").chance(0.8) };
}

function roleAt(cast: Cast, user: Key, key: Key): Role {
  return cast.siteOf(user).root.system.roleNow(key.publicKey);
}
