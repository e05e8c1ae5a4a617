/** Holds the hashes and signatures of pages to `vectors/`, in Chromium. */
import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { build } from "esbuild";
import type { Page } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { toHex } from "../../../packages/model/src/index.ts";
import type { InvalidIntention, ValidIntention } from "../../vectors/intentions.ts";
import { bytesOfRecipe } from "../../vectors/notation.ts";
import type { SumVectors } from "../../vectors/sums.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

function read<T>(name: string): T {
  return JSON.parse(readFileSync(join(import.meta.dirname, `../../../vectors/${name}.json`), "utf8")) as T;
}

describeInBrowser("the vectors in a page", () => {
  const site = new Site();
  const browser = new Profile();
  let page: Page;
  beforeAll(async () => void (page = await browser.open(site.url())));

  /** Maps the inputs in the page, where `hex` and `bytes` convert. */
  const inPage = (inputs: readonly unknown[], mapper: string): Promise<unknown[]> =>
    run(
      page,
      `const { toHex: hex, fromHex: bytes } = model; return ${JSON.stringify(inputs)}.map(${mapper})`,
    );

  it("gives each signature the verdict of ZIP215, and each key that on identities", async () => {
    const { cases, identities } = read<{
      cases: { zip215: boolean }[];
      identities: { isIdentity: boolean }[];
    }>("signatures");
    const verify =
      "(c) => ({ ...c, zip215: model.verifySignature(bytes(c.key), bytes(c.message), bytes(c.signature)) })";
    expect(await inPage(cases, verify)).toEqual(cases);
    expect(new Set(cases.map(({ zip215 }) => zip215)).size).toBe(2);
    const judge = "(c) => ({ ...c, isIdentity: model.isIdentityKey(bytes(c.key)) })";
    expect(await inPage(identities, judge)).toEqual(identities);
  });

  it("hashes and signs valid intentions, and rejects invalid ones", async () => {
    const { valid, invalid } = read<{ valid: ValidIntention[]; invalid: InvalidIntention[] }>("intentions");
    const sign = `([seed, body]) => {
      const { hash, id, author } = model.decodeIntention(bytes(body));
      const signer = model.signerFromSeed(bytes(seed));
      const signature = model.signIntention(signer, hash);
      return [...[hash, id, signature, signer.publicKey].map(hex), model.verifyIntention(author, hash, signature)];
    }`;
    expect(
      await inPage(
        valid.map(({ seed, body }) => [seed, toHex(bytesOfRecipe(body))]),
        sign,
      ),
    ).toEqual(valid.map(({ hash, id, signature, fields }) => [hash, id, signature, fields.author, true]));
    const bodies = invalid.map(({ body }) => toHex(bytesOfRecipe(body)));
    expect(await inPage(bodies, "(body) => model.decodeIntention(bytes(body))")).toEqual(
      invalid.map(({ reason }) => reason),
    );
  });

  it("derives, wraps and encrypts to the bytes of Node", async () => {
    const { outputFiles } = await build({
      entryPoints: [join(import.meta.dirname, "../../vectors/keys.ts")],
      conditions: ["@lattice/source"],
      platform: "browser",
      target: "es2022",
      globalName: "vectors",
      bundle: true,
      write: false,
    });
    expect(await run(page, `${outputFiles[0]!.text}; return vectors.keys()`)).toEqual(read("keys"));
  });

  it("chains the hashes of a log", async () => {
    const { chain } = read<SumVectors>("sums");
    const next = `(link, at, all) => ({ ...link, chainHash: hex(model.sha256All([
      bytes(all[at - 1]?.chainHash ?? "00".repeat(32)), bytes(link.hash), model.u64be(BigInt(link.wallMs))])) })`;
    expect(await inPage(chain, next)).toEqual(chain);
  });

  it("converts, compares and sums long byte strings like Node", async () => {
    const texts = [0, 1, 48, 49, 64, 65, 4097].map((length) =>
      toHex(Uint8Array.from({ length }, (_, at) => at * 7)),
    );
    const convert = `(text) => { const b = bytes(text); const key = model.bytesKey(b);
      return [key, hex(model.bytesFromKey(key)), Math.sign(model.compareBytes(bytes(text + "80"), bytes(text + "7f00"))),
        model.equalBytes(b, bytes(text)), model.crc32(b, 7), hex(model.hmacSha256(b, b))]; }`;
    expect(await inPage(texts, convert)).toEqual(
      texts.map((text) => {
        const b = Buffer.from(text, "hex");
        return [
          b.toString("latin1"),
          text,
          1,
          true,
          crc32(b, 7),
          createHmac("sha256", b).update(b).digest("hex"),
        ];
      }),
    );
  });
});
