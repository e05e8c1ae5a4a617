import { expect, it } from "vitest";
import { asOnSystem } from "../../../test/harness/as-on-system.ts";
import { partOf } from "../../../test/harness/part-of.ts";
import { dialAddress } from "../src/libp2p/dial-address.ts";
import type { DialOptions } from "../src/libp2p/dialling.ts";
import type { Libp2pNode } from "../src/libp2p/libp2p-node.ts";

it.each([
  [true, "192.168.1.2", "no-local-network"],
  [true, "203.0.113.2", "no-route"],
  [false, "192.168.1.2", "no-route"],
])(
  "if the system guards the local network (%s), no route to %s means %s",
  async (guardsLocalNetwork, host, failure) => {
    asOnSystem({ guardsLocalNetwork });
    const dial = () =>
      Promise.reject(Object.assign(new Error("refused by the system"), { code: "EHOSTUNREACH" }));
    const options = partOf<DialOptions>({ signal: new AbortController().signal });
    const dialling = dialAddress(partOf<Libp2pNode>({ transports: { dial } }), `/ip4/${host}/tcp/1`, options);
    await expect(dialling).rejects.toMatchObject({ attempts: [{ failure }] });
  },
);
