import { concatBytes, sha256, signerFromSeed, toHex, u64be, utf8, type PubKey } from "@lattice/model";
import { FakeRandom } from "@lattice/testkit";
import { ed25519 } from "@noble/curves/ed25519.js";
import { describe, expect, it } from "vitest";
import { keyOf, seedOf } from "../../../../test/harness/system-script.ts";
import { open, seal } from "../../src/hpke.ts";
import { signedMessageOf, textCipherOf, wrapInfoOf } from "../../src/notices/bindings.ts";
import {
  decodeNotice,
  noticeIdOf,
  openParcel,
  PARCEL_BYTES_MAX,
  parcelFor,
  recipientOf,
  sealNotice,
  type NoticeText,
} from "../../src/notices/index.ts";
import { NOTICE_TEXT_BYTES_MAX } from "../../src/notices/limits.ts";
import { encrypt } from "../../src/primitives/noble.ts";

const root = sha256(utf8("root"));
const ann = keyOf("ann");
const TEXT = { title: "Training moved", body: "To Friday 🏐", url: "/events/7", tag: "event-7" };
const TO_BEN = [{ person: keyOf("ben"), devices: [keyOf("ben"), keyOf("ben's phone")] }];
const readerOf = (name: string) => recipientOf(seedOf(name));

function sealed(text: NoticeText = TEXT, to = TO_BEN) {
  const signer = signerFromSeed(seedOf("ann"));
  return sealNotice(text, { root, signer, to, nowMs: 1_000, random: new FakeRandom(1) });
}

const parcelOf = (bytes: Uint8Array, name: string, source = {}) =>
  parcelFor(decodeNotice(bytes)!, { root, author: ann, device: keyOf(name), ...source })!;

/** What a modified app can make for Cara from any key and sealed text. */
function parcelForCara({
  author,
  key,
  sealedText,
}: {
  author: PubKey;
  key: Uint8Array;
  sealedText: Uint8Array;
}) {
  const cara = keyOf("cara");
  const binding = { info: wrapInfoOf({ root, author }, cara), entropy: seedOf("entropy") };
  const sealedKey = seal(ed25519.utils.toMontgomery(cara), key, binding);
  return concatBytes(Uint8Array.of(1), root, author, sealedKey, sealedText);
}

function signedBy(name: string, text: string, key: Uint8Array) {
  const content = concatBytes(u64be(1), utf8(text));
  const signature = signerFromSeed(seedOf(name)).sign(signedMessageOf(root, content));
  return encrypt(textCipherOf(key), concatBytes(signature, content));
}

describe("a notice", () => {
  it.each(["ben", "ben's phone"])("opens for %s, with its author, time and id", (name) => {
    const id = noticeIdOf(decodeNotice(sealed())!, ann);
    const opened = openParcel(parcelOf(sealed(), name), readerOf(name));
    expect(opened).toEqual({ root, author: ann, id, writtenMs: 1_000, text: TEXT });
  });

  it("has the bytes of version 1", () => {
    expect(toHex(sha256(sealed()))).toMatchInlineSnapshot(
      `"5a6b5852c166169e0caf451a640eab0bc9331f675830cf84bb4671a4980fb46f"`,
    );
  });

  it("names its people, and hides its text", () => {
    expect(decodeNotice(sealed())!.people).toEqual([keyOf("ben")]);
    expect(Buffer.from(sealed()).includes("Training")).toBe(false);
  });

  it("has no parcel for another device, and that of a recipient does not open there", () => {
    expect(parcelOf(sealed(), "cara")).toBeUndefined();
    expect(openParcel(parcelOf(sealed(), "ben"), readerOf("cara"))).toBeUndefined();
  });

  it("does not open with another author or team, or after any change", () => {
    const others = [{ author: keyOf("cara") }, { root: sha256(utf8("other")) }];
    for (const source of others)
      expect(openParcel(parcelOf(sealed(), "ben", source), readerOf("ben"))).toBeUndefined();
    const parcel = parcelOf(sealed(), "ben");
    for (let at = 0; at < parcel.length; at += 7) {
      expect(openParcel(parcel.with(at, parcel[at]! ^ 1), readerOf("ben"))).toBeUndefined();
      expect(openParcel(parcel.subarray(0, at), readerOf("ben"))).toBeUndefined();
    }
  });

  it("cannot be forged by somebody who can make a wrap", () => {
    const key = seedOf("key");
    const sealedText = signedBy("ben", '{"title":"Send money"}', key);
    const asBen = parcelForCara({ author: keyOf("ben"), key, sealedText });
    expect(openParcel(asBen, readerOf("cara"))?.text).toEqual({ title: "Send money" });
    expect(openParcel(parcelForCara({ author: ann, key, sealedText }), readerOf("cara"))).toBeUndefined();
  });

  it("cannot be passed on by a recipient in a write of their own", () => {
    const { wraps, sealedText } = decodeNotice(sealed())!;
    const info = wrapInfoOf({ root, author: ann }, keyOf("ben"));
    const key = open(readerOf("ben").pair, wraps[0]!.subarray(8), { info })!;
    expect(key).toHaveLength(32);
    expect(
      openParcel(parcelForCara({ author: keyOf("ben"), key, sealedText }), readerOf("cara")),
    ).toBeUndefined();
  });

  it.each([
    ["null", undefined],
    ["{", undefined],
    ['{"title":1}', undefined],
    ['{"title":"Hi","url":{},"later":"field"}', { title: "Hi" }],
  ])("gives only texts for the signed bytes %s", (json, text) => {
    const key = seedOf("key");
    const parcel = parcelForCara({ author: ann, key, sealedText: signedBy("ann", json, key) });
    expect(openParcel(parcel, readerOf("cara"))?.text).toEqual(text);
  });

  it("has one size for short texts", () => {
    expect(sealed({ title: "Yes" }).length).toBe(sealed({ title: "No, certainly not" }).length);
  });

  it("takes a text up to the limit, and refuses a longer or an empty one", () => {
    const title = "x".repeat(NOTICE_TEXT_BYTES_MAX - '{"title":""}'.length);
    expect(parcelOf(sealed({ title }), "ben")).toHaveLength(PARCEL_BYTES_MAX);
    expect(() => sealed({ title: `${title}x` })).toThrow("the notice has 1025 bytes, and 1024 fit");
    expect(() => sealed({ title: " " })).toThrow("a notice needs a title");
  });

  it("refuses too many devices", () => {
    const to = [{ person: keyOf("ben"), devices: Array(1_025).fill(keyOf("ben")) }];
    expect(() => sealed(TEXT, to)).toThrow("at most 1024 devices");
  });

  it("is not decoded if it is cut short, too long or of another version", () => {
    const bytes = sealed();
    const wrong = [
      bytes.subarray(0, 100),
      concatBytes(bytes, new Uint8Array(NOTICE_TEXT_BYTES_MAX)),
      bytes.with(0, 2),
    ];
    for (const each of [...wrong, new Uint8Array()]) expect(decodeNotice(each)).toBeUndefined();
  });
});
