/** Small clusters that are worth exploring completely. Each covers something that the others do not. */
import { smallBounds, type Bounds } from "./bounds.ts";

export interface NamedWorld {
  readonly name: string;
  readonly bounds: Bounds;
}

const instant: Bounds = { ...smallBounds, hasSlowDisks: false, faults: 0, entries: 0 };
const two: Bounds = { ...smallBounds, members: 2 };

export const worlds: readonly NamedWorld[] = [
  { name: "an election, an entry and a crash, with slow disks", bounds: smallBounds },
  { name: "leaders of two terms", bounds: { ...instant, terms: 2 } },
  { name: "two crashes", bounds: { ...instant, faults: 2 } },
  { name: "two members, two terms and two faults, with slow disks", bounds: { ...two, terms: 2, faults: 2 } },
  {
    name: "two members, three terms and a read",
    bounds: { ...instant, members: 2, terms: 3, reads: 1, faults: 1 },
  },
  { name: "a read, with slow disks", bounds: { ...smallBounds, entries: 0, faults: 0, reads: 1 } },
  { name: "a real pre-vote", bounds: { ...instant, faults: 1, preVotes: 1 } },
  { name: "a snapshot", bounds: { ...instant, entries: 1, snapshots: 1 } },
  {
    name: "two members, two terms and a snapshot",
    bounds: { ...two, terms: 2, snapshots: 1, hasSlowDisks: false },
  },
  {
    name: "a leadership transfer",
    bounds: { ...instant, members: 2, terms: 2, entries: 1, transfers: 1, stepDowns: 1 },
  },
  {
    name: "promoting a learner or removing a voter",
    bounds: { ...instant, members: 2, learners: 1, changes: 1 },
  },
  {
    name: "a new member that needs a snapshot",
    bounds: { ...instant, members: 2, outsiders: 1, snapshots: 1, changes: 1 },
  },
  {
    name: "a cluster of one grows",
    bounds: { ...instant, members: 1, outsiders: 1, terms: 2, entries: 1, faults: 1, changes: 1 },
  },
  { name: "removing one of three members", bounds: { ...instant, changes: 1 } },
  // The largest one comes last, because it takes about as long as all others.
  { name: "leaders of two terms and an entry", bounds: { ...instant, terms: 2, entries: 1 } },
];
