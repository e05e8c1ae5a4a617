/**
 * The entry `@lattice/app/memory`, for the tests of an app. It runs all members of one team in this process.
 *
 * They are real nodes, but have no disk, no socket and no port. A test can cut them off from each other, let them
 * write, connect them again, and check what has merged.
 */
import { windowMsOf, type Device, type Role } from "@lattice/handle";
import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { checkOptions } from "@lattice/model";
import { rows } from "@lattice/rows";
import { withCalls } from "./account/device-calls.ts";
import type { App } from "./app.ts";
import { invalid } from "./schema/table-schema.ts";
import { TABLES_CHILD } from "./tables-store.ts";
import { settleReads } from "./open-teams.ts";
import type { AppSchema, Team } from "./team.ts";

/** As for a team on a keeper. */
const TABLES_WINDOW = "30d";

/** Describes a member for {@link inMemory}: by its name alone, or with more details. */
export type MemberInMemory =
  | string
  | {
      /** The name of the member's device. */
      readonly name: string;
      /** The member's role. Default: writer. The first member is always the owner. */
      readonly role?: Exclude<Role, "owner">;
      /** The name of an earlier member. This one is then another device of that person, and has their role and account. */
      readonly deviceOf?: string;
      /** Another version of the app, which this member runs instead. */
      readonly app?: { readonly schema: AppSchema };
    };

type MemberDetails = Exclude<MemberInMemory, string>;

/** The schema of a member's own version of the app, if it has one. */
type SchemaOf<Member, Default> = Member extends { readonly app: { readonly schema: infer Own } }
  ? Own
  : Default;

/** One of the `members`, whichever schema it has. */
type AnyTeam = Pick<Team, "store">;

/** The result of {@link inMemory}: the members, and the controls of their network. The functions need no `this`. */
export interface TeamInMemory<
  Schema extends AppSchema,
  Members extends readonly unknown[],
> extends AsyncDisposable {
  /** Each member's open {@link Team}, in the order in which the members were named. */
  readonly members: {
    readonly [At in keyof Members]: Team<Extract<SchemaOf<Members[At], Schema>, AppSchema>>;
  };
  /** Cuts a member off from another one, or from all. */
  readonly part: (member: AnyTeam, other?: AnyTeam) => void;
  /**
   * Connects a member again to another one, or to all. Without arguments, connects everybody. Then waits like
   * `settled`.
   */
  readonly join: (member?: AnyTeam, other?: AnyTeam) => Promise<void>;
  /** Resolves when all members that can reach each other have the same writes, and their live queries show them. */
  readonly settled: () => Promise<void>;
  /** Closes all members, and stops their nodes. `await using` does the same. */
  readonly close: () => Promise<void>;
}

/**
 * For tests: makes a team with these members in this process, without a disk or a network. The first member creates the
 * team, and the others join it. Resolves when all are connected and in sync.
 */
export async function inMemory<Schema extends AppSchema, const Members extends readonly MemberInMemory[]>(
  app: App<Schema>,
  ...members: Members
): Promise<TeamInMemory<Schema, Members>> {
  const all = checkedMembers(members);
  const network = memoryDevices(
    all.map(({ name }) => name),
    // Stores of these types sync even before a member opens them. `rows` is the type of tables, and `kvstore` that of
    // an account's root.
    { types: [rows, kvstore] },
  );
  /** The members that have joined so far. Each has the same index in `all` and in `network.devices`. */
  const teams: Team[] = [];

  const flushAll = (): Promise<unknown> => Promise.all(teams.map((team) => team.flush()));

  const settled = async (): Promise<void> => {
    // The first flush gives the nodes all writes, and the second makes live queries show what the nodes have exchanged.
    await flushAll();
    await network.settled();
    await flushAll();
    // A flush does not wait for the live values that the node computes, such as totals and the trash.
    await Promise.all(teams.map(settleReads));
  };

  const close = async (): Promise<void> => {
    await Promise.all(teams.map((team) => team.close()));
    await network.close();
  };

  const deviceOf = (team: AnyTeam | undefined) => {
    if (team !== undefined && !teams.includes(team as Team))
      throw invalid("pass one of the members that inMemory has returned");
    return team && network.devices[teams.indexOf(team as Team)];
  };

  // In a test with a simulated DOM, an invite would be a link to that page by default. `page: undefined` prevents that.
  const inviteFor = ({ role, deviceOf: personName }: MemberDetails): Promise<string> => {
    if (personName === undefined) return teams[0]!.invite({ role, page: undefined });
    const firstDevice = teams[all.findIndex(({ name }) => name === personName)]!;
    return firstDevice.addDevice({ page: undefined });
  };

  const appAt = (at: number): App => ((all[at]!.app ?? app) as App).on({ device: network.devices[at]! });

  /** With accounts, a person's devices share one, as real ones do. So they agree on unread rows. */
  const linkDevice = async (at: number, firstAt: number): Promise<Team> => {
    const { account } = appAt(firstAt);
    const phrase = await account.showPhrase();
    if (phrase !== undefined) await account.confirmPhrase(phrase);
    const link = await account.link({ page: undefined });
    // This keeps the node running between the two calls.
    return await withCalls(network.devices[at]!, async () => {
      await appAt(at).joinAccount(link, { name: all[at]!.name });
      return (await appAt(at).resume())!;
    });
  };

  try {
    for (const [at, member] of all.entries()) {
      const device = network.devices[at]!;
      const ownApp = (member.app ?? app) as App;
      const isOwner = at === 0;
      const firstAt = all.findIndex(({ name }) => name === member.deviceOf);
      if (isOwner) {
        const team = ownApp.schema.circleTables
          ? await createEncrypted(ownApp, device)
          : await ownApp.create("team", { device });
        teams.push(team);
      } else if (firstAt >= 0 && [at, firstAt].every((each) => appAt(each).schema.account)) {
        teams.push(await linkDevice(at, firstAt));
      } else {
        const invite = await inviteFor(member);
        teams.push(await ownApp.join(invite, { device, name: member.name }));
      }
    }
    await settled();
  } catch (error) {
    await close();
    throw error;
  }

  return {
    members: teams as unknown as TeamInMemory<Schema, Members>["members"],
    part: (member, other) => network.part(deviceOf(member)!, deviceOf(other)),
    async join(member, other) {
      // Typing that is still held must be written while the members are apart, or it would not be concurrent.
      await flushAll();
      network.join(deviceOf(member), deviceOf(other));
      await settled();
    },
    settled,
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Circles need an encrypted team. `create` makes one without a keeper only for an app with accounts. */
async function createEncrypted(app: App, device: Device): Promise<Team> {
  const { account, window = TABLES_WINDOW } = app.schema;
  if (account) return await app.create("team", { device });
  return await withCalls(device, async (calls) => {
    const team = {
      name: "team",
      type: rows.type,
      child: TABLES_CHILD,
      windowMs: windowMsOf(window),
      isAlone: true,
    };
    const { id } = await calls.request(
      "createTeam",
      { ...team, phrase: undefined, token: undefined, address: undefined },
      { isWrite: true },
    );
    return (await app.resume({ device, store: id }))!;
  });
}

function checkedMembers(members: readonly MemberInMemory[]): MemberDetails[] {
  if (members.length === 0)
    throw invalid('inMemory needs the names of members, such as inMemory(app, "ann", "ben")');

  const all = members.map((member): MemberDetails =>
    typeof member === "string" ? { name: member } : member,
  );
  for (const [at, member] of all.entries()) {
    checkOptions("inMemory", member, {
      name: "string",
      role: '"reader"|"writer"|"admin"?',
      deviceOf: "string?",
      app: "object?",
    });
    const { deviceOf } = member;
    const earlier = all.slice(0, at);
    if (deviceOf !== undefined && !earlier.some(({ name }) => name === deviceOf))
      throw invalid(`deviceOf must be the name of an earlier member, not "${deviceOf}"`);
  }
  return all;
}
