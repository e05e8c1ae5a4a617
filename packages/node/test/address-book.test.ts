import { signerFromSeed } from "@lattice/model";
import { parseAddresses } from "@lattice/net";
import { MemoryStorage } from "@lattice/storage";
import { FakeClock } from "@lattice/testkit";
import { expect, it } from "vitest";
import { Inventory, INVENTORY_TABLES } from "../src/index.ts";
import { AddressBook } from "../src/reach/address-book.ts";
import { signAddresses } from "../src/reach/address-record.ts";
import { decodeContact } from "../src/reach/contact.ts";
import { UNPROVEN_COUNT_MAX } from "../src/reach/limits.ts";

const signer = signerFromSeed(new Uint8Array(32).fill(1));
const ann = signer.publicKey;
const fromAnn = { reporter: ann, scope: "public" } as const;
const fromBen = { reporter: signerFromSeed(new Uint8Array(32).fill(2)).publicKey, scope: "public" } as const;
const at = (host: string, port = 1) => `/ip4/${host}/tcp/${port}`;
const HOME = at("203.0.113.1");
const CAFE = at("203.0.113.2");
const ALL = [HOME, at("10.0.0.1"), at("127.0.0.1")];
const clock = new FakeClock();

function newBook(
  inventory = new Inventory(new MemoryStorage({ tables: [...INVENTORY_TABLES] })),
): AddressBook {
  return new AddressBook({ inventory, clock, onNews: () => {} });
}

it.each([
  ["public", 1],
  ["private", 2],
  ["machine", 3],
] as const)("a %s source is believed for its scope only, also when it is passed on", (scope, count) => {
  const book = newBook();
  book.learnRecord(signAddresses(signer, ALL, 1), { ...fromAnn, scope });
  expect([book.candidates(ann).toSorted(), book.acceptedScope(ann)]).toEqual([
    ALL.slice(0, count).toSorted(),
    scope,
  ]);
});

it("a private address stays when its member is later met through a relay", () => {
  const book = newBook();
  book.learn(ann, ALL, { ...fromAnn, scope: "private" });
  book.learn(ann, [...ALL, at("10.0.0.2")], fromAnn);
  expect(book.addresses(ann)).toEqual(ALL.slice(0, 2));
});

it("neither a neighbour's plain list nor a shared router lets a member's names point inside", () => {
  const book = newBook();
  book.learn(ann, ["/dns/example.org/tcp/1"], { ...fromBen, scope: "private" });
  book.learnRecord(signAddresses(signer, ALL, 1), { ...fromBen, isSameRouter: true });
  expect([book.addresses(ann), book.contact(ann).isLocal]).toEqual([ALL.slice(0, 2), false]);
});

it("others can pass on newer addresses, but neither older nor forged ones", () => {
  const book = newBook();
  const older = signAddresses(signer, [HOME], 1);
  const newer = signAddresses(signer, [CAFE], 2);
  for (const record of [older, newer, older]) book.learnRecord(record, fromBen);
  book.learn(ann, [HOME], fromBen);
  expect(() =>
    book.learnRecord({ ...signAddresses(signer, [HOME], 3), signature: newer.signature }, fromBen),
  ).toThrow("invalid signature");
  expect(book.addresses(ann)).toEqual([CAFE]);
  book.learn(ann, [HOME], fromAnn);
  book.learnRecord(newer, fromBen);
  expect(book.addresses(ann)).toContain(HOME);
});

it("a record from a clock that was ahead does not block later ones", () => {
  const book = newBook();
  const ahead = signAddresses(signer, [HOME], clock.now() + 3_600_000);
  for (const record of [ahead, signAddresses(signer, [CAFE], clock.now()), ahead])
    book.learnRecord(record, fromBen);
  expect(book.addresses(ann)).toEqual([CAFE]);
});

it("a member that keeps changing its addresses gets a bounded number of dials, and keeps those that work", () => {
  const book = newBook();
  book.prove(ann, [HOME], "public");
  const dialled = new Set<string>();
  for (let port = 1; port < 200; port++) {
    book.learn(ann, [at("198.51.100.1", port)], fromAnn);
    for (const address of book.withinBudget(ann, book.candidates(ann))) dialled.add(address);
  }
  expect(dialled.size).toBe(UNPROVEN_COUNT_MAX + 1);
  book.noteNearby(ann, [at("10.0.0.9")]);
  expect(book.withinBudget(ann, book.candidates(ann))).toEqual([at("10.0.0.9"), HOME]);
});

it("a member with many interfaces is still dialled over TCP", () => {
  const book = newBook();
  const pairs = Array.from({ length: 20 }, (_, host) => parseAddresses(`203.0.113.${host}:1`));
  book.learn(ann, [...pairs.map(([quic]) => quic!), ...pairs.map(([, tcp]) => tcp!)], fromAnn);
  expect(book.candidates(ann)).toEqual(pairs.slice(0, 4).flat());
});

it("contacts survive a restart, and damaged ones count as empty", () => {
  const inventory = new Inventory(new MemoryStorage({ tables: [...INVENTORY_TABLES] }));
  const book = newBook(inventory);
  book.learnRecord(signAddresses(signer, [CAFE], 1), fromAnn);
  book.prove(ann, [HOME], "private");
  book.noteReached({ peer: ann, route: { kind: "relayed", relay: fromBen.reporter } }, []);
  expect(newBook(inventory).contact(ann)).toMatchObject({
    record: { addresses: [CAFE] },
    proven: [HOME],
    isLocal: true,
    relay: fromBen.reporter,
  });
  for (const text of ["", "null", '{"proven":[1],"relay":"zz","body":7}'])
    expect(decodeContact(text)).toEqual({ proven: [], isLocal: false });
});
