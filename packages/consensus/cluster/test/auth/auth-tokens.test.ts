import { expect, test } from "vitest";
import { AuthTokens } from "../../src/auth/auth-tokens.ts";
import { TOKEN_TTL_MS, TOKENS_MAX } from "../../src/auth/limits.ts";

test("a token expires some time after its last use", () => {
  let now = 0;
  const tokens = new AuthTokens(() => now);
  tokens.assign("t", "ann");
  for (let uses = 0; uses < 5; uses++) {
    now += TOKEN_TTL_MS - 1;
    expect(tokens.use("t")).toBe("ann");
  }
  now += TOKEN_TTL_MS;
  expect(tokens.use("t")).toBeUndefined();
});

test("the tokens of one user, or of all, can be revoked", () => {
  const tokens = new AuthTokens(() => 0);
  for (const token of ["a1", "a2"]) tokens.assign(token, "ann");
  for (const token of ["b1", "b2"]) tokens.assign(token, "bob");
  tokens.takeFrom("ann");
  expect(["a1", "a2", "b1"].map((token) => tokens.use(token))).toEqual([undefined, undefined, "bob"]);
  tokens.clear();
  expect(tokens.use("b2")).toBeUndefined();
});

test("the most recently used tokens are kept", () => {
  const tokens = new AuthTokens(() => 0);
  let fullCount = 0;
  tokens.onFull = () => fullCount++;
  for (let number = 0; number < TOKENS_MAX; number++) tokens.assign(`${number}`, "ann");
  expect(tokens.use("0")).toBe("ann");
  tokens.assign("one more", "ann");
  expect(tokens.use("0")).toBe("ann");
  expect(tokens.use("1")).toBeUndefined();
  expect(fullCount).toBe(1);
});
