import { createHmac, generateKeyPairSync, type KeyPairKeyObjectResult } from "node:crypto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { JWT_METHODS, JwtTokens, type JwtMethod, type JwtOptions } from "../../src/auth/jwt-tokens.ts";

const ANN = { name: "ann", authRevision: 3 };
const SECRET = { method: "HS256", privateKey: utf8("secret") } as const;
const RSA = pem(generateKeyPairSync("rsa", { modulusLength: 2048 }));

function pem({ privateKey, publicKey }: KeyPairKeyObjectResult) {
  return {
    privateKey: Buffer.from(privateKey.export({ type: "pkcs8", format: "pem" })),
    publicKey: Buffer.from(publicKey.export({ type: "spki", format: "pem" })),
  };
}

function optionsFor(method: JwtMethod): JwtOptions {
  if (method.startsWith("HS")) return { ...SECRET, method };
  if (method === "EdDSA") return { method, ...pem(generateKeyPairSync("ed25519")) };
  if (!method.startsWith("ES")) return { method, ...RSA };
  const namedCurve = `P-${method.slice(2).replace("512", "521")}`;
  return { method, ...pem(generateKeyPairSync("ec", { namedCurve })) };
}

const part = (content: unknown): string => Buffer.from(JSON.stringify(content)).toString("base64url");

function signedWithSecret(claims: unknown, alg = "HS256"): string {
  const text = `${part({ alg })}.${part(claims)}`;
  return `${text}.${createHmac("sha256", "secret").update(text).digest("base64url")}`;
}

test.each(JWT_METHODS)("%s: another member accepts a token, unless it was changed", (method) => {
  const options = optionsFor(method);
  const token = new JwtTokens(options).sign(ANN);
  const other = new JwtTokens(options);
  expect(other.verify(token)).toEqual(ANN);
  const [header, , signature] = token.split(".");
  expect(other.verify(`${header}.${part({ username: "root", revision: 3 })}.${signature}`)).toBeUndefined();
  expect(other.verify(token.slice(0, -8))).toBeUndefined();
});

test("a token expires although it was used", () => {
  let now = 1_000_000;
  const tokens = new JwtTokens({ ...SECRET, ttlMs: 60_000 }, () => now);
  const token = tokens.sign(ANN);
  now += 59_999;
  expect(tokens.verify(token)).toEqual(ANN);
  now += 1;
  expect(tokens.verify(token)).toBeUndefined();
});

test("a member with only the public key accepts tokens and issues none", () => {
  const tokens = new JwtTokens({ method: "RS256", publicKey: RSA.publicKey });
  expect(tokens.verify(new JwtTokens(optionsFor("RS256")).sign(ANN))).toEqual(ANN);
  expect(() => tokens.sign(ANN)).toThrow("verify-only key");
});

test("a token from another issuer needs the member's method and etcd's claims", () => {
  const tokens = new JwtTokens(SECRET, () => 5_000);
  const claims = { username: "ann", revision: 3 };
  expect(tokens.verify(signedWithSecret(claims))).toEqual(ANN);
  const invalid = [
    ...["", "simple.12", `${part({ alg: "none" })}.${part(claims)}.`, signedWithSecret(claims, "HS512")],
    ...[null, { username: "ann" }, { revision: 3 }].map((each) => signedWithSecret(each)),
    ...[{ nbf: 6 }, { exp: "never" }, { revision: -1 }].map((each) =>
      signedWithSecret({ ...claims, ...each }),
    ),
  ];
  expect(invalid.filter((token) => tokens.verify(token) !== undefined)).toEqual([]);
});

test.each<[JwtOptions, string]>([
  [{ method: "RS256" }, "needs priv-key or pub-key"],
  [{ method: "HS256", publicKey: RSA.publicKey }, "needs a secret"],
  [{ method: "ES256", ...RSA }, "needs a key of type prime256v1"],
  [{ ...optionsFor("ES256"), method: "ES384" }, "needs a key of type secp384r1"],
  [{ ...optionsFor("ES256"), publicKey: optionsFor("ES256").publicKey }, "does not belong to priv-key"],
  [{ method: "RS256", privateKey: RSA.publicKey }, "priv-key must be"],
])("unusable keys are explained: %#", (options, text) => {
  expect(() => new JwtTokens(options)).toThrow(text);
});
