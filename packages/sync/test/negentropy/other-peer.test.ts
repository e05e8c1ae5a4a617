/** Reconciles with peers that make other choices where the protocol allows it. */
import { assert, idHash, makeId, type IntentionId } from "@lattice/model";
import fc from "fast-check";
import { fuzzRuns } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { FRAME_BYTES_MIN, Initiator, respond } from "../../src/negentropy/index.ts";
import { SortedItems } from "./sorted-items.ts";
import { readRanges } from "../../src/negentropy/message-reader.ts";
import { differences, exchange, hashOf, sortedKeys } from "./exchange.ts";
import { encodeRanges, OtherPeer, type Choices, type Found } from "./other-peer.ts";
import { anySets } from "./sets.ts";

const ROUNDS_MAX = 10_000;

const frameBytes = fc.oneof(
  fc.constant(FRAME_BYTES_MIN),
  fc.integer({ min: FRAME_BYTES_MIN, max: 2 * FRAME_BYTES_MIN }),
  fc.integer({ min: FRAME_BYTES_MIN, max: 1 << 20 }),
);

const choices: fc.Arbitrary<Choices> = fc.record({
  frameBytesMax: frameBytes,
  bucketCount: fc.integer({ min: 2, max: 16 }),
  listCountBelow: fc.integer({ min: 16, max: 60 }),
  hasWholeBounds: fc.boolean(),
  alwaysEndsWithRest: fc.boolean(),
});

interface Asking {
  start(): Uint8Array;
  /** Returns the next question, or undefined at the end. Adds the differences to `found`. */
  receive(answer: Uint8Array, found: Found): Uint8Array | undefined;
}

function ourInitiator(ids: readonly IntentionId[], frameBytesMax: number): Asking {
  const initiator = new Initiator(new SortedItems(ids), { frameBytesMax });
  return {
    start: () => initiator.start(),
    receive: (answer, found) => {
      const { reply, have, need } = initiator.receive(answer);
      found.have.push(...have);
      found.need.push(...need);
      return reply;
    },
  };
}

function run(asking: Asking, respondTo: (question: Uint8Array) => Uint8Array): Found {
  const found: Found = { have: [], need: [] };
  let question: Uint8Array | undefined = asking.start();
  for (let rounds = 0; question !== undefined; rounds++) {
    assert(rounds < ROUNDS_MAX, "an exchange ends");
    question = asking.receive(respondTo(question), found);
  }
  return found;
}

function keysOnce({ have, need }: Found) {
  return { have: [...new Set(sortedKeys(have))], need: [...new Set(sortedKeys(need))] };
}

describe("an exchange with a peer that makes different choices", () => {
  it("finds every difference as initiator, for all sets, sizes and frames", () => {
    fc.assert(
      fc.property(anySets, frameBytes, choices, ({ mine, theirs }, frameBytesMax, other) => {
        const peer = new OtherPeer(theirs, other);
        const found = run(ourInitiator(mine, frameBytesMax), (question) => peer.respond(question));
        expect(keysOnce(found)).toEqual(differences(mine, theirs));
      }),
      fuzzRuns(100),
    );
  });

  it("finds every difference as responder, for all sets, sizes and frames", () => {
    fc.assert(
      fc.property(anySets, frameBytes, choices, ({ mine, theirs }, frameBytesMax, other) => {
        const ours = new SortedItems(theirs);
        const found = run(new OtherPeer(mine, other), (question) =>
          respond(ours, question, { frameBytesMax }),
        );
        expect(keysOnce(found)).toEqual(differences(mine, theirs));
      }),
      fuzzRuns(100),
    );
  });

  it("accepts an empty range at infinity after a list that fills its frame", () => {
    const ids = Array.from({ length: 122 }, (_, index) => makeId(BigInt(index), hashOf(index)));
    const other: Choices = {
      frameBytesMax: FRAME_BYTES_MIN + 500,
      bucketCount: 16,
      listCountBelow: 32,
      hasWholeBounds: false,
      alwaysEndsWithRest: true,
    };
    const found = run(ourInitiator([], FRAME_BYTES_MIN), (question) =>
      new OtherPeer(ids, other).respond(question),
    );
    expect(sortedKeys(found.need)).toEqual(sortedKeys(ids.map(idHash)));
  });
});

describe("a message of this implementation", () => {
  it("has the shortest bounds and nothing after infinity, which some peers reject", () => {
    fc.assert(
      fc.property(anySets, frameBytes, ({ mine, theirs }, frameBytesMax) => {
        const { messages } = exchange(new SortedItems(mine), new SortedItems(theirs), { frameBytesMax });
        for (const message of messages) {
          expect(encodeRanges([...readRanges(message)], { hasWholeBounds: false })).toEqual(message);
        }
      }),
      fuzzRuns(60),
    );
  });
});
