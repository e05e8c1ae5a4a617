/** Web Crypto must never confirm a signature that a node rejects, in any engine. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { toHex, verifySignature, type PubKey } from "../../../packages/model/src/index.ts";
import {
  edgeCases,
  honestCases,
  misreadCases,
  shortKeyCases,
  type EdgeCase,
} from "../../../packages/model/test/edge-signatures.ts";
import { describeInEngines } from "../engines/describe-in-engines.ts";
import { run } from "../in-tab.ts";
import { bundled } from "../page-files.ts";
import { Site } from "../site.ts";

describeInEngines("signatures", ({ open }) => {
  const site = new Site(() => {
    const source = join(import.meta.dirname, "../../../packages/model/src");
    return bundled({
      entryPoints: { main: join(source, "index.ts"), web: join(source, "platform/web-crypto.ts") },
    });
  });

  /** `verdict` is an expression over `given`, which has the key, the message and the signature. */
  async function accepted(cases: EdgeCase[], verdict: string): Promise<unknown> {
    const texts = cases.map(({ name, key, message, signature }) => [
      name,
      ...[key, message, signature].map(toHex),
    ]);
    return await run(
      await open(site.url()),
      `const { fromHex, verifySignature } = await import("${new URL("/main.js", site.url()).href}");
      const { confirmSignature } = await import("${new URL("/web.js", site.url()).href}");
      const names = [];
      for (const [name, ...texts] of ${JSON.stringify(texts)}) {
        const given = texts.map((text) => fromHex(text));
        if (${verdict}) names.push(name);
      }
      return names`,
    );
  }

  it("get the verdicts of a node", async () => {
    const cases = [...edgeCases(), ...misreadCases(), ...shortKeyCases()];
    const valid = cases.filter(({ key, message, signature }) =>
      verifySignature(key as PubKey, message, signature),
    );
    expect(await accepted(cases, "await confirmSignature(...given) || verifySignature(...given)")).toEqual(
      valid.map(({ name }) => name),
    );
  });

  it("of honest authors need no second check", async () => {
    const cases = honestCases();
    expect(await accepted(cases, "await confirmSignature(...given)")).toEqual(cases.map(({ name }) => name));
  });
});
