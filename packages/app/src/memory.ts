/** Members of one team in memory, for tests: real nodes, but no disk, no socket and no port. */
import type { Role } from "@lattice/handle";
import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import type { App } from "./define-app.ts";
import { invalid } from "./schema/table-schema.ts";
import type { AppSchema, Team } from "./team.ts";

/** A name, or more about a member. */
export type MemberInMemory =
  | string
  | {
      readonly name: string;
      /** Default: writer. The first member is the owner. */
      readonly role?: Exclude<Role, "owner">;
      /** Another version of the app. */
      readonly app?: { readonly schema: AppSchema };
    };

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

export async function inMemory<Schema extends AppSchema, const Members extends readonly MemberInMemory[]>(
  app: App<Schema>,
  ...members: Members
): Promise<TeamInMemory<Schema, Members>> {
  if (members.length === 0)
    throw invalid('inMemory needs the names of members, such as inMemory(app, "ann", "ben")');
  const all = members.map((member) => (typeof member === "string" ? { name: member } : member));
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
  };
  try {
    for (const [at, { name, role, app: own = app }] of all.entries()) {
      const [device, [owner]] = [network.devices[at]!, teams];
      const team = await (owner === undefined
        ? (own as App).create("team", { device })
        : (own as App).join(await owner.invite({ role, page: undefined }), { device, name }));
      teams.push(team);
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
