import { expect, test } from "vitest";
import { parseEndpoint } from "../../src/client/endpoint.ts";
import { mayShareToken } from "../../src/client/share-token.ts";

const mayLend = (from: string, to: string): boolean =>
  mayShareToken(parseEndpoint(from), parseEndpoint(to), undefined);

test.each([
  ...["localhost", "LocalHost.", "a.localhost", "127.0.0.1", "127.9.9.9", "127.1", "2130706433", "0.0.0.0"],
  ...["[::1]", "[0:0:0:0:0:0:0:1]", "[::]", "[::ffff:127.0.0.1]", "unix:///run/a", "unix:a"],
])("only a local member's token goes to %s", (local) => {
  expect(mayLend("a.example", local)).toBe(false);
  expect(mayLend("127.0.0.1:1", local)).toBe(true);
});

test("a token goes to remote members, but never from TLS to a plain connection", () => {
  for (const to of ["b.example", "192.0.2.1", "[2001:db8::1]", "https://b.example"])
    expect(mayLend("a.example", to)).toBe(true);
  expect(mayLend("https://a.example", "https://b.example")).toBe(true);
  expect(mayLend("https://a.example", "http://b.example")).toBe(false);
});
