/** Members of one team in memory, for tests: real nodes, but no disk, no socket and no port. */
import type { Role } from "@lattice/handle";
import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import type { App } from "./define-app.ts";
import { invalid } from "./schema/table-schema.ts";
import { settleReads } from "./team-parts.ts";
import type { AppSchema, Team } from "./team.ts";

/** A name, or more about a member. */
export type MemberInMemory =
  | string
  | {
      readonly name: string;
      /** Default: writer. The first member is the owner. */
      readonly role?: Exclude<Role, "owner">;
      /** The name of an earlier member. This one is then another device of that person, and has their role. */
      readonly deviceOf?: string;
      /** Another version of the app. */
      readonly app?: { readonly schema: AppSchema };
    };

type Details = Exclude<MemberInMemory, string>;

type SchemaOf<Member, Default> = Member extends { readonly app: { readonly schema: infer Own } }
  ? Own
  : Default;

/** A team of any app. */
type AnyTeam = Pick<Team, "store">;

/** The functions need no `this`. */
export interface TeamInMemory<
  Schema extends AppSchema,
  Members extends readonly unknown[],
> extends AsyncDisposable {
  /** In the order in which they were named. */
  readonly members: {
    readonly [At in keyof Members]: Team<Extract<SchemaOf<Members[At], Schema>, AppSchema>>;
  };
  /** Cuts a member off from another one, or from all. */
  readonly part: (member: AnyTeam, other?: AnyTeam) => void;
  /** Connects a member again to another one, or to all. Without arguments, connects everybody. Then waits like `settled`. */
  readonly join: (member?: AnyTeam, other?: AnyTeam) => Promise<void>;
  /** Resolves when all members that can reach each other have the same writes, and their live queries show them. */
  readonly settled: () => Promise<void>;
  readonly close: () => Promise<void>;
}

/** For tests: makes a team with these members in this process, without a disk or a network. */
export async function inMemory<Schema extends AppSchema, const Members extends readonly MemberInMemory[]>(
  app: App<Schema>,
  ...members: Members
): Promise<TeamInMemory<Schema, Members>> {
  if (members.length === 0)
    throw invalid('inMemory needs the names of members, such as inMemory(app, "ann", "ben")');
  const all = members.map((member): Details => (typeof member === "string" ? { name: member } : member));
  for (const [at, { deviceOf: name }] of all.entries())
    if (name !== undefined && !all.slice(0, at).some((earlier) => earlier.name === name))
      throw invalid(`deviceOf must be the name of an earlier member, not "${name}"`);
  const network = memoryDevices(
    all.map(({ name }) => name),
    { types: [rows, kvstore] },
  );
  const teams: Team[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(teams.map((team) => team.close()));
    await network.close();
  };
  const deviceOf = (team: AnyTeam | undefined) => {
    if (team !== undefined && !teams.includes(team as Team))
      throw invalid("pass one of the members that inMemory has returned");
    return team && network.devices[teams.indexOf(team as Team)];
  };
  const settled = async (): Promise<void> => {
    await Promise.all(teams.map((team) => team.flush()));
    await network.settled();
    await Promise.all(teams.map((team) => team.flush()));
    await Promise.all(teams.map(settleReads));
  };
  const inviteFor = ({ role, deviceOf: name }: Details): Promise<string> => {
    if (name === undefined) return teams[0]!.invite({ role, page: undefined });
    return teams[all.findIndex((each) => each.name === name)]!.addDevice({ page: undefined });
  };
  try {
    for (const [at, member] of all.entries()) {
      const device = network.devices[at]!;
      const own = (member.app ?? app) as App;
      if (at > 0) teams.push(await own.join(await inviteFor(member), { device, name: member.name }));
      else {
        teams.push(await own.create("team", { device }));
        await teams[0]!.store.upgrade();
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
      await Promise.all(teams.map((team) => team.flush()));
      network.join(deviceOf(member), deviceOf(other));
      await settled();
    },
    settled,
    close,
    [Symbol.asyncDispose]: close,
  };
}
