/** Port mapping against miniupnpd, which many home routers run. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { until } from "../harness/until.ts";
import { test, type Home } from "./internet.ts";
import { works } from "./namespace.ts";

/** miniupnpd refuses addresses that are reserved for documentation. No packet leaves the namespaces. */
const OUTSIDE = "100.128.0.1";

test.concurrent.for([
  ["PCP", "enable_natpmp=yes enable_upnp=no"],
  ["UPnP", "enable_natpmp=no enable_upnp=yes"],
])(
  "a router with %s forwards only the sync port, from the first invite until the node stops",
  async ([protocol, settings], { internet, skip }) => {
    skip(!works("miniupnpd --version | grep -q nftables"), "needs miniupnpd for nftables");
    const home = await internet.home();
    await internet.core.sh(`ip route add ${OUTSIDE} via ${home.outside}`);
    // One setting turns on PCP and NAT-PMP. The router drops the latter, whose requests begin with 0.
    await home.router
      .sh(`ip address add ${OUTSIDE} dev eth0; nft 'table inet mapped { chain through {}; chain before {}; chain after {};
      chain arriving { type nat hook prerouting priority -101; jump before; };
      chain own { type filter hook input priority 0; udp dport 5351 @th,64,8 0 drop; }; }'`);
    const config = { settings: settings!, file: join(internet.directory, "router.conf") };
    const daemon = await startRouter(home, config);
    const [ann, ben] = await Promise.all([
      internet.member("ann", home, "--web", "0"),
      internet.member("ben", await internet.home()),
    ]);
    const forwarded = async () =>
      (await home.router.sh("nft list table inet mapped")).match(/(?<=dnat ip to )\S+/g) ?? [];
    await ann.share();
    expect(await forwarded()).toEqual([]);

    await ben.answer("team", "join", await ann.answer("peer", "invite"));
    expect(await ben.answer("peer", "why", "ann")).toContain(`direct, at /ip4/${OUTSIDE}/`);
    const inside = `${ann.host}:${await ann.port()}`;
    expect(await forwarded()).toEqual([inside, inside]);
    const report = `the router 192.168.5.1 forwards UDP ${OUTSIDE}:${await ann.port()} and TCP ${OUTSIDE}:${await ann.port()} by ${protocol}`;
    expect(await ann.answer("node", "status")).toMatch(new RegExp(`^port mapping +${report}$`, "m"));

    if (protocol === "PCP") {
      daemon.kill("SIGKILL");
      await once(daemon, "exit");
      await home.router.sh("nft 'flush chain inet mapped before; flush chain inet mapped through'");
      await startRouter(home, config);
      await until(async () => expect(await forwarded()).toEqual([inside, inside]));
    }
    await ann.stop();
    expect(await forwarded()).toEqual([]);

    // Ben's router forwards nothing, whatever the protocol of Ann's is.
    if (protocol !== "PCP") return;
    const text = "the router 192.168.5.1 does not answer requests to forward a port";
    const remedy = "turn on UPnP";
    await until(async () =>
      expect(await ben.answer("node", "doctor")).toMatch(
        new RegExp(`warning +port mapping +${text}\n +→ ${remedy}`),
      ),
    );
    await ben.stop();
    expect((await ben.errors).split(`${text}; ${remedy}`)).toHaveLength(2);
  },
);

async function startRouter(
  { router }: Home,
  { settings, file }: { settings: string; file: string },
): Promise<ChildProcess> {
  const lines = `${settings} ext_ifname=eth0 ext_ip=${OUTSIDE} listening_ip=lan secure_mode=yes uuid=00000000-0000-4000-8000-000000000001
    upnp_table_name=mapped upnp_nat_table_name=mapped upnp_forward_chain=through upnp_nat_chain=before upnp_nat_postrouting_chain=after`;
  writeFileSync(file, `${lines.split(/\s+/).join("\n")}\n`);
  const daemon = router.spawn(["miniupnpd", "-d", "-4", "-f", file, "-P", `${file}.pid`]);
  daemon.stderr.resume();
  await until(async () => expect(await router.sh("ss -lun")).toMatch(/:(1900|5351) /));
  return daemon;
}
