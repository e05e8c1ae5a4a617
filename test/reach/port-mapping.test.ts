/** Port mapping against miniupnpd, which many home routers run. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { test, type Home } from "./internet.ts";
import { eventually } from "./member.ts";
import { works } from "./namespace.ts";

/** miniupnpd refuses addresses that are reserved for documentation. No packet leaves the namespaces. */
const OUTSIDE = "100.128.0.1";

test.concurrent.for([
  ["NAT-PMP", "enable_natpmp=yes enable_upnp=no"],
  ["UPnP", "enable_natpmp=no enable_upnp=yes"],
])(
  "a router with %s forwards only the sync port, from the first invite until the node stops",
  async ([, settings], { internet, skip }) => {
    skip(!works("miniupnpd --version | grep -q nftables"), "needs miniupnpd for nftables");
    const home = await internet.home();
    await internet.core.sh(`ip route add ${OUTSIDE} via ${home.outside}`);
    await startRouter(home, { settings: settings!, file: join(internet.directory, "router.conf") });
    const [ann, ben] = await Promise.all([
      internet.member("ann", home, "--web", "0"),
      internet.member("ben", await internet.home()),
    ]);
    const forwarded = async () =>
      (await home.router.sh("nft list table inet mapped")).match(/(?<=dnat ip to )\S+/g) ?? [];
    await ann.share();
    expect(await forwarded()).toEqual([]);

    await ben.answer("join", await ann.answer("peer", "invite"));
    expect(await ben.answer("peer", "why", "ann")).toContain(`direct, at /ip4/${OUTSIDE}/`);
    const inside = `${ann.host}:${await ann.port()}`;
    expect(await forwarded()).toEqual([inside, inside]);
    await ann.stop();
    expect(await forwarded()).toEqual([]);
  },
);

async function startRouter(
  { router }: Home,
  { settings, file }: { settings: string; file: string },
): Promise<void> {
  const lines = `${settings} ext_ifname=eth0 ext_ip=${OUTSIDE} listening_ip=lan secure_mode=yes uuid=00000000-0000-4000-8000-000000000001
    upnp_table_name=mapped upnp_nat_table_name=mapped upnp_forward_chain=through upnp_nat_chain=before upnp_nat_postrouting_chain=after`;
  writeFileSync(file, `${lines.split(/\s+/).join("\n")}\n`);
  await router.sh(`ip address add ${OUTSIDE} dev eth0; nft 'table inet mapped { chain through {}; chain before {}; chain after {};
    chain arriving { type nat hook prerouting priority -101; jump before; }; }'`);
  router.spawn(["miniupnpd", "-d", "-4", "-f", file, "-P", `${file}.pid`]).stderr.resume();
  await eventually(async () => expect(await router.sh("ss -lun")).toMatch(/:(1900|5351) /));
}
