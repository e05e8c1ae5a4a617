import { describe, expect, test } from "vitest";
import { PASSWORDS_AT_ONCE, PASSWORDS_WAITING_MAX } from "../../src/auth/limits.ts";
import { bcryptHashIn, Passwords } from "../../src/auth/passwords.ts";

let fullCount = 0;
const passwords = new Passwords({ cost: 4, onFull: () => fullCount++ });

describe("a password hash", () => {
  test("matches only its password", async () => {
    const kept = await passwords.hash("secret");
    expect(kept).toMatch(/^\$scrypt\$ln=4,r=8,p=1\$[A-Za-z0-9+/]{80}\$[A-Za-z0-9+/]{43}$/);
    expect(await passwords.matches("secret", kept)).toBe(true);
    expect(await passwords.matches("secret ", kept)).toBe(false);
    expect(await passwords.matches("", kept)).toBe(false);
  });

  test("is different each time", async () => {
    expect(await passwords.hash("secret")).not.toBe(await passwords.hash("secret"));
  });

  test("contains its cost, so that it stays valid when the default changes", async () => {
    const kept = await new Passwords({ cost: 5 }).hash("secret");
    expect(await passwords.matches("secret", kept)).toBe(true);
  });

  test("contains a bcrypt hash for etcd", async () => {
    const kept = String(bcryptHashIn(Buffer.from(await passwords.hash("secret"))));
    expect(kept).toMatch(/^\$2b\$04\$/);
    expect(await passwords.matches("secret", kept)).toBe(true);
    expect(await passwords.matches("secret ", kept)).toBe(false);
    expect(
      bcryptHashIn(Buffer.from(`$scrypt$ln=4,r=8,p=1$${"A".repeat(22)}$${"A".repeat(43)}`)),
    ).toBeUndefined();
  });

  test("depends on more than the 72 bytes that bcrypt uses", async () => {
    const start = "x".repeat(72);
    expect(await passwords.matches(`${start}b`, await passwords.hash(`${start}a`))).toBe(false);
  });

  test("works for empty and for long passwords", async () => {
    for (const password of ["", "x".repeat(100_000)]) {
      expect(await passwords.matches(password, await passwords.hash(password))).toBe(true);
    }
  });
});

test.each([
  undefined,
  "",
  "secret",
  "$2a$99$" + "A".repeat(53),
  "$scrypt$ln=4,r=8,p=1$AAAA$AAAA",
  "$scrypt$ln=99,r=8,p=1$AAAA$" + "A".repeat(43),
])("nothing matches %j", async (kept) => {
  expect(await passwords.matches("secret", kept)).toBe(false);
});

test("if too many passwords wait, further ones are refused and the others are hashed", async () => {
  fullCount = 0;
  const all = Array.from({ length: PASSWORDS_AT_ONCE + PASSWORDS_WAITING_MAX + 3 }, () =>
    passwords.hash("x").then(
      () => "hashed",
      (error: Error) => error.message,
    ),
  );
  const results = await Promise.all(all);
  const refused = results.filter((result) => result === "etcdserver: too many requests");
  expect(refused).toHaveLength(3);
  expect(fullCount).toBe(3);
  expect(results.filter((result) => result === "hashed")).toHaveLength(all.length - 3);
  expect(await passwords.matches("x", await passwords.hash("x"))).toBe(true);
});
