import { once } from "node:events";
import { expect } from "vitest";
import { until } from "../harness/until.ts";
import { test } from "./internet.ts";
import type { Namespace } from "./namespace.ts";

test.concurrent("multicast DNS has a TTL of 255, and leaves unicast to the system's responder", async ({
  internet,
}) => {
  const home = await internet.home();
  const ann = await internet.member("ann", home, "--no-port-mapping");
  const ben = internet.memberOn(await internet.machine(), "ben");
  await ben.moveTo(home);
  await ben.start("--no-port-mapping");
  // Linux prefers the socket that was bound last.
  await startResponder(ann.machine, { isShared: true });
  await startResponder(ben.machine, { isShared: false });
  await home.router
    .sh(`nft 'table ip record { set seen { typeof ip saddr . udp sport . ip ttl; flags dynamic; };
    chain arriving { type filter hook prerouting priority 0; ip daddr 224.0.0.251 add @seen { ip saddr . udp sport . ip ttl }; }; }'`);
  await ann.share(ben);
  await until(async () =>
    expect(await home.router.sh("nft -n list set ip record seen")).toContain(`{ ${ann.host} . 5353 . 255 }`),
  );

  const ask = `const s = dgram.createSocket("udp4").on("message", (m) => { console.log(String(m)); process.exit(); });
    s.send("who", 5353, "${ann.host}"); setTimeout(process.exit, 30000);`;
  expect(await home.router.sh(`${process.execPath} -e '${ask}'`)).toBe("the system\n");
  expect(await ben.answer("node", "doctor")).toMatch(
    new RegExp(
      `warning +discovery +cannot search for members at ${ben.host} \\(EADDRINUSE\\)\n +→ let the program`,
    ),
  );
});

test.concurrent("a node announces stable IPv6 addresses before temporary ones, and none that is deprecated or tentative", async ({
  internet,
}) => {
  const home = await internet.home();
  const ann = await internet.member("ann", home, "--no-port-mapping", "--no-discovery");
  const hosts = async (): Promise<string[]> =>
    (await ann.addresses()).flatMap((address) => /^\/ip6\/(2001:.*)\/tcp/.exec(address)?.[1] ?? []);
  await home.router.sh("ip address add 2001:db8:1::bad/64 dev lan nodad");
  // Linux lists the newest address first.
  await ann.machine.sh(`
    echo 2 > /proc/sys/net/ipv6/conf/eth0/use_tempaddr
    ip address add 2001:db8:1::5/64 dev eth0 nodad mngtmpaddr
    ip address add 2001:db8:2::5/64 dev eth0 nodad preferred_lft 0
    ip address add 2001:db8:1::bad/64 dev eth0`);
  const temporary = expect.stringMatching(/^2001:db8:1:0:\w+:\w+:\w+:\w+$|^2001:db8:1::\w+:/);
  await until(async () => expect(await hosts()).toEqual(["2001:db8:1::5", temporary]));

  // The provider takes the prefix away. Only the states of the addresses change.
  await ann.machine.sh(`
    ip address change 2001:db8:2::5/64 dev eth0 nodad preferred_lft forever
    ip address change 2001:db8:1::5/64 dev eth0 nodad mngtmpaddr preferred_lft 0`);
  await until(async () => expect(await hosts()).toEqual(["2001:db8:2::5"]));
});

/** Takes the port of multicast DNS as Avahi does, and answers the question "who". */
async function startResponder(machine: Namespace, { isShared }: { isShared: boolean }): Promise<void> {
  const program = `const s = dgram.createSocket({ type: "udp4", reuseAddr: ${isShared} }).bind(5353, () => console.log("ready"));
    s.on("message", (m, { port, address }) => String(m) === "who" && s.send("the system", port, address));`;
  await once(machine.spawn([process.execPath, "-e", program]).stdout, "data");
}
