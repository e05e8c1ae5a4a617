import {
  encodeIntention,
  hlcFromMs,
  signerFromSeed,
  signIntention,
  ZERO_ID,
  ZERO_STORE_ID,
} from "@lattice/model";
import { expect, it } from "vitest";
import { decodeStoreLink, encodeStoreLink } from "../src/index.ts";

const signer = signerFromSeed(new Uint8Array(32).fill(1));
const { body, hash } = encodeIntention({
  storeId: ZERO_STORE_ID,
  author: signer.publicKey,
  seq: 0,
  timestamp: hlcFromMs(1),
  storePrev: ZERO_ID,
  condition: [],
  ops: Uint8Array.of(1),
});
const genesis = { body, signature: signIntention(signer, hash) };
const member = { peer: signer.publicKey, addresses: ["/ip4/192.0.2.1/tcp/4001"] };
const link = encodeStoreLink({ genesis, members: [member] });

it("a link survives line breaks, capitals and a byte order mark", () => {
  const mailed = `\ufeff${link.toUpperCase().replace(/.{70}/g, "$&\r\n")}`;
  expect(decodeStoreLink(mailed)).toMatchObject({ genesisHash: hash, members: [member] });
});

it("a link that is cut off anywhere is damaged", () => {
  for (let end = "latticelink1".length; end < link.length; end++)
    expect(() => decodeStoreLink(link.slice(0, end))).toThrow("incomplete or damaged");
});

it("a link keeps the best members and addresses that fit", () => {
  const addresses = Array.from({ length: 20 }, (_, port) => `/dns4/${"a".repeat(100)}/tcp/${port}`);
  const members = Array.from({ length: 20 }, () => ({ ...member, addresses }));
  const kept = decodeStoreLink(encodeStoreLink({ genesis, members }))!.members;
  expect(kept).toHaveLength(2);
  expect(kept[0]!.addresses).toEqual(addresses.slice(0, 16));
});
