/**
 * Runs a transcript: a text with explanations, commands and their output.
 *
 *   # An explanation takes whole lines.
 *   > command with arguments
 *     output, indented by two spaces
 *
 * A transcript is correct if running its commands reproduces the text. The commands are documented below.
 */
import { memberId, type MembershipChange, type Message, type Refusal } from "@lattice/raft";
import { type Proposed } from "../../src/leader/leader.ts";
import { describeMember, describeMessage, describePeers } from "./format.ts";
import { World, type MessageFilter } from "./world.ts";

/** Returns the transcript with its current output. */
export function renderTranscript(transcript: string): string {
  const runner = new Runner();
  const lines: string[] = [];
  for (const line of transcript.split("\n")) {
    if (line.startsWith("  ")) continue;
    lines.push(line);
    if (line.startsWith("> ")) lines.push(...runner.run(line.slice(2)).map((each) => `  ${each}`));
  }
  return lines.join("\n");
}

type Command = (runner: Runner, words: string[]) => string[] | void;

class Runner {
  #world: World | undefined;
  #late: Message[] = [];

  get world(): World {
    if (this.#world === undefined) throw new Error("a transcript begins with `cluster`");
    return this.#world;
  }

  begin(world: World): void {
    this.#world = world;
    this.#late = [];
  }

  delay(messages: readonly Message[]): string[] {
    this.#late.push(...messages);
    return messages.map((each) => `${describeMessage(each)} (late)`);
  }

  deliverLate(): void {
    for (const message of this.#late.splice(0)) this.world.deliverOne(message);
  }

  run(line: string): string[] {
    const [name, ...words] = line.split(" ");
    const command = COMMANDS[name!];
    if (command === undefined) throw new Error(`no such command: ${line}`);
    const manner = MANNERS[words.at(-1) ?? ""];
    const answer = command(this, manner === undefined ? words : words.slice(0, -1)) ?? [];
    return [...this.world.takeNotes(), ...answer].filter(manner ?? (() => true));
  }
}

/** Filters for the output, given as the last word of a command. */
const MANNERS: Readonly<Record<string, (line: string) => boolean>> = {
  /** Omits messages, which contain an arrow. */
  quietly: (line) => !/^ *\d+→/.test(line),
  silently: () => false,
};

const COMMANDS: Readonly<Record<string, Command>> = {
  /**
   * `cluster 1 2 3 learner=4 leader=1 lease=0.1 chunkBytesMax=6` starts a new cluster. If `leader` is given,
   * it is already elected. All other names are options of `RaftOptions`.
   */
  cluster(runner, words) {
    const voters = words.filter((word) => !word.includes("=")).map(Number);
    const learners: number[] = [];
    const options: Record<string, unknown> = {};
    let leader: number | undefined;
    for (const [name, value] of words.filter((word) => word.includes("=")).map((word) => word.split("="))) {
      if (name === "learner") learners.push(Number(value));
      else if (name === "leader") leader = Number(value);
      else options[name!] = name === "lease" ? { driftMax: Number(value) } : Number(value);
    }
    const world = new World({ voters, learners, options });
    runner.begin(world);
    if (leader === undefined) return;
    world.elect(leader);
    world.settle();
    world.takeNotes();
  },
  campaign({ world }, [id]) {
    world.campaign(Number(id));
  },
  /**
   * `elect 1` runs an election until 1 is the leader. The first messages of the new leader are not delivered
   * yet.
   */
  elect({ world }, [id]) {
    world.elect(Number(id));
  },
  /** `propose 1 x y` proposes two entries. */
  propose: ({ world }, [id, ...words]) => refusal(world.propose(Number(id), ...words)),
  /** `change 1 add-voter=4 add-learner=5 remove=1` */
  change: ({ world }, [id, ...words]) => refusal(world.change(Number(id), ...words.map(parseChange))),
  transfer: ({ world }, [id, to]) => refusal(world.transfer(Number(id), Number(to))),
  /** `read 1 3` starts three reads at once. */
  read({ world }, [id, count]) {
    world.read(Number(id), Number(count ?? 1));
  },
  /**
   * `deliver 1→2 append` delivers the matching messages in flight; `*` is any member. New messages are not
   * delivered.
   */
  deliver({ world }, words) {
    world.deliver(parseFilter(words));
  },
  /** Loses the matching messages. */
  drop: ({ world }, words) => world.drop(parseFilter(words)).map((each) => `${describeMessage(each)} (lost)`),
  /** Holds the matching messages back until `late`. */
  delay: (runner, words) => runner.delay(runner.world.drop(parseFilter(words))),
  /** Duplicates the matching messages, and holds the copies back until `late`. */
  duplicate(runner, words) {
    const fitting = runner.world.drop(parseFilter(words));
    runner.world.inFlight.push(...fitting);
    return runner.delay(fitting);
  },
  late: (runner) => runner.deliverLate(),
  /** Delivers all messages until none are in flight. */
  settle({ world }) {
    world.settle();
  },
  "in-flight": ({ world }) => world.inFlight.map(describeMessage),
  /** `cut 3` disconnects 3 from all others. `cut 1→2` cuts one direction. */
  cut({ world }, [what]) {
    const { from, to } = parseFilter([what!]);
    if (from !== undefined && to !== undefined) world.cut(from, to);
    else world.isolate(Number(what));
  },
  heal({ world }) {
    world.heal();
  },
  crash({ world }, [id]) {
    world.crash(Number(id));
  },
  restart({ world }, [id]) {
    world.restart(Number(id));
  },
  /**
   * `disk 2 hold` holds back all writes of 2. `disk 2 write` finishes the oldest one. `disk 2 release`
   * finishes all of them and stops holding them back.
   */
  disk({ world }, [id, what]) {
    const member = world.member(Number(id));
    if (what === "hold") member.holdDisk();
    else if (what === "write") member.finishWrite();
    else member.releaseDisk();
  },
  /** Lets time pass without delivering messages. */
  wait({ world }, [ms]) {
    world.pass(Number(ms));
  },
  /** Lets time pass and delivers messages immediately. */
  run({ world }, [ms]) {
    world.run(Number(ms));
  },
  /** `snapshot 1 6 keep 2` takes a snapshot of the state at 6, and keeps two entries before it. */
  snapshot({ world }, [id, index, , tail]) {
    world.member(Number(id)).takeSnapshot(Number(index), Number(tail ?? 0));
  },
  /** Shows role, term, vote, commit index and log of the given members, or of all. */
  show: ({ world }, words) =>
    (words.length > 0 ? words.map(Number) : [...world.members.keys()]).map((id) =>
      world.member(id).isRunning ? describeMember(world.raft(id)) : `${id} is down`,
    ),
  /** Shows what the leader knows about the others. */
  peers: ({ world }, [id]) => describePeers(world.raft(Number(id))),
};

function refusal(answer: Proposed | Refusal | undefined): string[] {
  if (answer === undefined || !("reason" in answer)) return [];
  return [`refused: ${answer.reason === "invalid" ? answer.message : answer.reason}`];
}

function parseChange(word: string): MembershipChange {
  const [kind, id] = word.split("=");
  if (kind !== "add-voter" && kind !== "add-learner" && kind !== "remove")
    throw new Error(`no change: ${word}`);
  return { kind, member: memberId(Number(id)) };
}

function parseFilter(words: readonly string[]): MessageFilter {
  const filter: { -readonly [K in keyof MessageFilter]: MessageFilter[K] } = {};
  for (const word of words) {
    const [, from, to] = /^(\d+|\*)→(\d+|\*)$/.exec(word) ?? [];
    if (from !== undefined && from !== "*") filter.from = Number(from);
    if (to !== undefined && to !== "*") filter.to = Number(to);
    if (from === undefined) filter.type = word as Message["type"];
  }
  return filter;
}
