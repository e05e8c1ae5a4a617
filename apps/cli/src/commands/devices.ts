/** Commands for the devices that may open the node's web page. */
import { alignRows } from "../print/table.ts";
import { oneLine } from "../print/text.ts";
import type { Command } from "./command.ts";

export const deviceCommands: readonly Command[] = [
  {
    path: ["node", "pair"],
    json: "PairDeviceReply",
    group: "node",
    summary: "Print a one-time code with which another device opens the web page",
    async run({ client, output, session, signal }) {
      const reply = await (await client()).node.pairDevice({}, { signal });
      const { addresses, code, fingerprint, link, expiresMs } = reply;
      output.show("PairDeviceReply", reply, () =>
        alignRows([
          ...addresses.map((address, at) => [at === 0 ? "open" : "or", address]),
          ["code", `${code.slice(0, 4)} ${code.slice(4)}`],
          ["SHA-256", fingerprint],
        ]),
      );
      const { qrLines } = await import("../print/qr-code.ts");
      for (const line of qrLines(link, session.options.console.paintError)) output.aside(line);
      output.note("if the browser warns, continue only if its certificate has this SHA-256 fingerprint");
      output.note(
        `the code works once, until ${timeText(expiresMs)}; the device can then use all your stores`,
      );
    },
  },
  {
    path: ["node", "devices"],
    json: "ListDevicesReply",
    group: "node",
    summary: "List the devices that are paired with the web page",
    async run({ client, output, signal }) {
      const reply = await (await client()).node.listDevices({}, { signal });
      const rows = reply.devices.map(({ id, name, pairedMs, seenMs }) => [
        id,
        oneLine(name),
        timeText(pairedMs),
        timeText(seenMs),
      ]);
      output.show("ListDevicesReply", reply, () =>
        rows.length === 0 ? [] : alignRows([["id", "name", "paired", "last seen"], ...rows]),
      );
      if (reply.addresses.length === 0)
        output.note("other devices cannot open the page; to allow it, start the node with --web-remote 8443");
      else
        output.note(
          `paired devices open ${reply.addresses[0]}, with the SHA-256 fingerprint ${reply.fingerprint}`,
        );
    },
  },
  {
    path: ["node", "unpair"],
    json: "RemoveDeviceReply",
    group: "node",
    summary: "Remove a paired device, by its id or name",
    positionals: [{ name: "device" }],
    async run({ client, output, signal }, args) {
      const request = { device: args.text("device") };
      const reply = await (await client()).node.removeDevice(request, { signal });
      output.show("RemoveDeviceReply", reply);
    },
  },
];

function timeText(ms: bigint): string {
  return new Date(Number(ms)).toISOString().replace(/\.\d+/, "");
}
