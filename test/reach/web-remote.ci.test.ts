import { join } from "node:path";
import { expect } from "vitest";
import { test } from "./internet.ts";

const QUIET = ["--no-port-mapping", "--no-discovery", "--web", "8123"];

test("another machine reaches the page only with --web-remote, and uses it only while it is paired", async ({
  internet,
}) => {
  const home = await internet.home();
  const ann = await internet.member("ann", home, ...QUIET);
  const phone = await internet.machine();
  await home.plug(phone);
  const run = async (script: string): Promise<string> => {
    const trust = `NODE_EXTRA_CA_CERTS=${join(ann.dataDirectory, "web-tls.pem")}`;
    const printed = `${script}.then(console.log, (error) => console.log(error.cause.code))`;
    return (await phone.sh(`${trust} ${process.execPath} -e '${printed}'`)).trim();
  };
  const status = (url: string, headers = {}): Promise<string> =>
    run(`fetch("${url}", ${JSON.stringify({ headers })}).then((answer) => answer.status)`);
  const origin = `https://${ann.host}:8443`;
  expect(await status(`http://${ann.host}:8123/`)).toBe("ECONNREFUSED");
  expect(await status(origin)).toBe("ECONNREFUSED");
  expect((await ann.run(["node", "pair"])).err).toContain("--web-remote 8443");

  await ann.stop();
  await ann.start(...QUIET, "--web-remote", "8443");
  expect(await status(`http://${ann.host}:8123/`)).toBe("ECONNREFUSED");
  expect(await status(`http://${ann.host}:8443/`)).toMatch(/SOCKET|ECONNRESET/);
  expect(await status(origin)).toBe("200");
  const { addresses, code } = await ann.json<{ addresses: string[]; code: string }>("node", "pair");
  expect(addresses).toEqual([origin]);
  const form = JSON.stringify({ method: "POST", headers: { origin }, body: `code=${code}&name=phone` });
  const cookie = await run(
    `fetch("${origin}/api/session", ${form}).then(({ headers }) => headers.get("set-cookie").split(";")[0])`,
  );
  const call = `${origin}/api/NodeService/GetStatus`;
  expect(await status(call, { origin })).toBe("401");
  expect(await status(call, { origin, cookie })).toBe("200");
  expect(await ann.answer("node", "devices")).toMatch(/^[\da-f]{8} +phone +\d{4}-/m);
  await ann.answer("node", "unpair", "phone");
  expect(await status(call, { origin, cookie })).toBe("401");
});
