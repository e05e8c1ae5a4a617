/** A reader that reads only changed rows again answers like a fresh one, and does no work for each key. */
import { toHex, type PubKey } from "@lattice/model";
import type { StateReader, StateTx } from "@lattice/store";
import { fuzzRuns, MemoryState } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { keyOf, SystemScript, type Step } from "../../../test/harness/system-script.ts";
import { foldAgain, foldGenesis, foldSystemOp, refold, SYSTEM_TABLES, SystemState } from "../src/index.ts";
import { DEVICES_MAX } from "../src/limits.ts";
import { anyStep, TEAM } from "./any-step.ts";

const anyAction = fc.record({
  text: anyStep,
  way: fc.constantFrom("tracked", "tracked", "tracked", "tracked", "untracked", "aborted"),
  isRead: fc.constantFrom(true, true, false),
});

it("any ops and rollbacks leave the answers of a fresh reader of the full fold", () => {
  const actions = fc.array(anyAction, { minLength: 6, maxLength: 12 });
  fc.assert(
    fc.property(
      fc.constantFrom(3, 4),
      fc.constantFrom(0, 0, 0, DEVICES_MAX - 2),
      actions,
      (level, count, all) => {
        const team = new Team();
        team.play(`ann raise ${level}`);
        team.expectFreshAnswers();
        team.play([TEAM, ...devices(count)].join(";"));
        for (const { text, way, isRead } of all) {
          if (text === "rollback") team.deleteLast();
          else if (way === "aborted") team.abort(text);
          else team.play(text, { isTracked: way === "tracked" });
          if (isRead) team.expectFreshAnswers();
        }
        team.expectFreshAnswers();
      },
    ),
    fuzzRuns(60),
  );
});

it("one more device reads as many rows in a large team as in a small one", () => {
  const readCounts = [5, 50].map((count) => {
    const team = new Team();
    team.play([`ann raise 4; ${TEAM}`, ...devices(count)].join(";"));
    const ask = (): unknown => [team.system.members(), [...team.system.opsOf("unknown")]];
    ask();
    team.readCount = 0;
    team.play("key admit new reader person=ben");
    ask();
    expect(team.system.personOf(keyOf("new"))).toEqual(keyOf("ben"));
    return team.readCount;
  });
  expect(readCounts[1]).toBe(readCounts[0]);
});

function devices(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${at % 2 ? "key" : "ben"} admit d${at} reader person=ben`);
}

/** Folds the steps of a script as a store does: in transactions, beside one reader that stays. */
class Team {
  readonly #script = new SystemScript();
  readonly #state = new MemoryState(SYSTEM_TABLES);
  readonly #folded: Step[] = [];
  readonly system = new SystemState(this.#counted(this.#state.reader), () =>
    versionOf(this.#state.reader, "system"),
  );
  readonly #context = { ...this.#script.context, system: this.system };
  readCount = 0;

  constructor() {
    foldGenesis(this.#state, this.#script.genesis);
  }

  play(text: string, { isTracked = true } = {}): void {
    const { length } = this.#script.steps;
    for (const step of this.#script.play(text).steps.slice(length)) {
      this.#write((tx) => foldSystemOp(tx, step, this.#context), isTracked);
      this.#folded.push(step);
    }
  }

  /** The reader sees the step before its transaction fails. */
  abort(text: string): void {
    const step = this.#script.play(text).steps.at(-1)!;
    const foldAndFail = (tx: StateTx): void => {
      foldSystemOp(tx, step, this.#context);
      answersOf(this.system);
      throw new Error("the disk is full");
    };
    expect(() => this.#write(foldAndFail)).toThrow("the disk is full");
  }

  deleteLast(): void {
    this.#write((tx) => {
      for (const { id } of this.#folded.splice(-1)) tx.table("system-ops").delete(id);
      refold(tx, this.#context);
    });
  }

  expectFreshAnswers(): void {
    const full = new MemoryState(SYSTEM_TABLES, this.#state.rows());
    foldAgain(full, this.#script.genesis, this.#script.context);
    expect(this.#state.dump()).toBe(full.dump());
    expect(answersOf(this.system)).toBe(answersOf(new SystemState(full.reader, () => 0)));
    expect(textOf(this.system.memberKeys())).toBe(
      textOf(this.system.allKeys().filter((key) => this.system.isMember(key))),
    );
    const revocations = [...this.system.ops()].filter(({ op }) => op.op.oneofKind === "revoke");
    expect(textOf([...this.system.opsOf("revoke")])).toBe(textOf(revocations));
  }

  #write(body: (tx: StateTx) => unknown, isTracked = true): void {
    this.#state.transaction((tx) => body(isTracked ? this.system.track(this.#counted(tx)) : tx));
  }

  #counted(tables: StateReader): StateTx {
    const count = <T>(row: T): T => {
      this.readCount += 1;
      return row;
    };
    return {
      table: (name) => {
        const table = (tables as StateTx).table(name);
        return {
          get version() {
            return versionOf(tables, name);
          },
          get: (key) => count(table.get(key)),
          has: (key) => count(table.has(key)),
          range: (range) => Iterator.from(table.range(range)).map(count),
          count: () => table.count(),
          put: (key, value) => table.put(key, value),
          delete: (key) => table.delete(key),
        };
      },
    };
  }
}

function versionOf(tables: StateReader, name: string): number | undefined {
  return (tables.table(name) as { version?: number }).version;
}

function answersOf(system: SystemState): string {
  const about = (key: PubKey): unknown => [
    [system.standingOf(key), system.roleNow(key), system.isMember(key), system.kindOf(key)],
    [system.personOf(key), system.memberName(key), system.recoveryKeysOf(key)],
    [system.keysOf(key).map((each) => each[0]), system.devicesOf(key).map((each) => each[0])],
  ];
  return textOf([
    [system.allKeys(), system.members(), system.formerMembers(), system.invites(), system.opIndex.all()],
    [system.recoveryKeys(), system.servedRecoveryKeys(), system.hasLevelOps(), system.hasTickets()],
    [...system.allKeys(), keyOf("a")].map(about),
  ]);
}

function textOf(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) =>
    each instanceof Uint8Array ? toHex(each) : typeof each === "bigint" ? String(each) : each,
  );
}
