import { PassThrough } from "node:stream";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { equalBytes, LatticeError, signConnection, signerFromSeed } from "../../packages/model/src/index.ts";
import { fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/mutate-bytes.ts";
import {
  encodeProof,
  encodeRefusal,
  encodeWelcome,
  verifyAnswer,
  verifyProof,
} from "../../packages/stream/src/handshake.ts";
import { copyStore, serveStore } from "../../packages/stream/src/index.ts";
import { Link } from "../../packages/stream/src/link.ts";
import { newDirectory, original, pipePair } from "../../packages/stream/test/copies.ts";
import { outcomeOf } from "./outcome.ts";

const signer = signerFromSeed(new Uint8Array(32).fill(1));
const prover = { author: signer.publicKey, prove: (bytes: Uint8Array) => signConnection(signer, bytes) };
const binding = new Uint8Array(32).fill(2);
const proof = encodeProof(prover, "client", binding);
const welcome = encodeWelcome(prover, binding, { signature: new Uint8Array(64), body: new Uint8Array(90) });
const messages = mutateBytes([proof, welcome, encodeRefusal("removed")]);

describe("the handshake of a stream", () => {
  it("takes only the client's own proof", () => {
    fc.assert(
      fc.property(messages, (bytes) => {
        const verdict = outcomeOf([], () => verifyProof(bytes, "client", binding));
        expect(typeof verdict !== "string").toBe(equalBytes(bytes, proof));
      }),
      { ...fuzzRuns(1000), examples: [[proof]] },
    );
  });

  it("takes only an answer with the server's own proof", () => {
    const proofIn = (bytes: Uint8Array) => bytes.subarray(0, proof.length);
    fc.assert(
      fc.property(messages, (bytes) => {
        const verdict = outcomeOf([], () => verifyAnswer(bytes, binding));
        expect(typeof verdict !== "string").toBe(equalBytes(proofIn(bytes), proofIn(welcome)));
      }),
      { ...fuzzRuns(1000), examples: [[welcome], [proof]] },
    );
  });

  it("takes no proof of another connection", () => {
    fc.assert(
      fc.property(mutateBytes([binding]), (other) => {
        fc.pre(!equalBytes(other, binding));
        expect([verifyProof(proof, "client", other), verifyAnswer(welcome, other)]).toEqual([
          "proof",
          "proof",
        ]);
      }),
      fuzzRuns(200),
    );
  });

  it("ends with an error at a server, whatever comes in place of TLS", async () => {
    const store = await original();
    const [near, far] = pipePair();
    const link = new Link(near, "client");
    const hello = await new Promise<Buffer>((resolve) => far.once("data", resolve));
    await link.close();
    await fc.assert(
      fc.asyncProperty(mutateBytes([new Uint8Array(hello)]), async (bytes) => {
        const stream = { readable: new PassThrough().end(bytes), writable: new PassThrough().resume() };
        const { peer, error } = await serveStore(store, stream);
        expect(peer).toBeUndefined();
        expect(["unavailable", "invalid-argument"]).toContain(error?.code);
      }),
      fuzzRuns(200),
    );
  });

  it("gives a client without a valid proof two bytes at most", async () => {
    const store = await original();
    await fc.assert(
      fc.asyncProperty(messages, async (bytes) => {
        fc.pre(bytes.length > 0);
        const [near, far] = pipePair();
        const link = new Link(near, "client");
        const serving = serveStore(store, far);
        await link.binding();
        await link.send(bytes);
        const answer: Uint8Array[] = [];
        for await (const frame of link.frames) answer.push(frame);
        expect(Buffer.concat(answer).length).toBeLessThanOrEqual(2);
        expect((await serving).error?.code).toMatch(
          /unauthenticated|failed-precondition|invalid-argument|resource/,
        );
      }),
      fuzzRuns(100),
    );
  });

  it("makes no copy from a changed genesis", async () => {
    const store = await original();
    const { intention, signature } = store.history.genesis;
    const genesis = new Uint8Array([...signature, ...intention.body]);
    const options = { directory: newDirectory(), type: store.type, id: store.id };
    await fc.assert(
      fc.asyncProperty(mutateBytes([genesis]), async (bytes) => {
        fc.pre(!equalBytes(bytes, genesis));
        const [near, far] = pipePair();
        const link = new Link(far, "server");
        const copying = copyStore(near, options).catch((error: unknown) => error);
        const changed = { signature: bytes.subarray(0, 64), body: bytes.subarray(64) };
        await link.send(encodeWelcome(store, await link.binding(), changed));
        const error = await copying;
        expect(error instanceof LatticeError && error.code).toBe("failed-precondition");
      }),
      fuzzRuns(100),
    );
  });
});
