/** Commands for the devices of a person. Each is a member of the store, unlike those that are paired with the web page. */
import { explainOldNode } from "../../compat/old-node.ts";
import { PAGE_FLAG, showInvite } from "../../people/show-invite.ts";
import { storeKey } from "../../session/store-key.ts";
import type { Command } from "../command.ts";
import { changeRole, CUT_FLAGS, FORCE_FLAG, KEEP_FLAG } from "../roles.ts";

export const ownDeviceCommands: readonly Command[] = [
  {
    path: ["device", "add"],
    json: "InviteReply",
    group: "person",
    summary: "Print an invite with which another device of yours joins the store",
    writes: true,
    flags: [{ name: "qr", help: "show the QR code even without a terminal, on stderr" }, PAGE_FLAG],
    async run(context, args) {
      const { output, session, signal } = context;
      const client = await context.client();
      await showInvite(context, {
        args,
        hasQrCode: args.has("qr") || session.options.console.isTerminal,
        create: (store) => client.store.addDevice({ store }, { signal }).catch(explainOldNode),
      });
      output.note("the device that joins with it acts as you, so give it to nobody else");
    },
  },
  {
    path: ["device", "list"],
    json: "ListPeersReply",
    group: "person",
    summary: "List your present and former devices in the store",
    async run(context) {
      const { output, signal } = context;
      const request = { store: storeKey(await context.store()) };
      const all = await (await context.client()).store.listPeers(request, { signal });
      const own = all.phrases?.phrases.filter((each) => each.own) ?? [];
      const reply = {
        ...all,
        ...(all.phrases && { phrases: { phrases: own } }),
        peers: all.peers.filter(({ self, person }) => self || person?.own === true),
        former: all.former.filter(({ person }) => person?.own === true),
      };
      const { deviceLines } = await import("../../people/member-lines.ts");
      output.show("ListPeersReply", reply, () => deviceLines(reply, output));
      if (reply.peers.length === 0) output.note("this node is not a member of the store");
      else if (reply.peers.some(({ person }) => person?.hasPhrase !== true))
        output.note("you have no recovery phrase for this store");
    },
  },
  {
    path: ["device", "remove"],
    json: "RoleReply",
    group: "person",
    summary: "Remove a device, and the devices that it has added; an older one needs --phrase",
    positionals: [{ name: "device", completes: "device" }],
    flags: [KEEP_FLAG, ...CUT_FLAGS, FORCE_FLAG],
    run: (context, args) =>
      changeRole(context, args, {
        removes: "device",
        send: ({ store }, cut) => {
          const request = { device: args.text("device"), keep: [...args.values("keep")] };
          return store.revokeDevice(
            { ...cut, ...request, force: args.has("force") },
            { signal: context.signal },
          );
        },
      }),
  },
];
