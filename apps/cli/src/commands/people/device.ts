/** Commands for the devices of a person. Each is a member of the store, unlike those that are paired with the web page. */
import { equalBytes } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { explainOldNode } from "../../compat/old-node.ts";
import type { Context } from "../../line/context.ts";
import { offerName } from "../../people/offer-name.ts";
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
      await offerName(context, { mayAsk: false });
      if ((await accountDevices(context)).length > 0)
        output.note('this invite is for one store; "account link" adds a device to all your teams');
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
    async run(context, args) {
      let removed: Uint8Array = new Uint8Array(0);
      await changeRole(context, args, {
        removes: "device",
        send: async ({ store }, cut) => {
          const request = { device: args.text("device"), keep: [...args.values("keep")] };
          const reply = await store.revokeDevice(
            { ...cut, ...request, force: args.has("force") },
            { signal: context.signal },
          );
          removed = reply.peer;
          return reply;
        },
      });
      if ((await accountDevices(context)).some(({ peer }) => equalBytes(peer, removed)))
        context.output.note(
          'the device stays in your account; "account remove-device" removes it from all your teams',
        );
    },
  },
];

async function accountDevices({ client, signal }: Context): Promise<daemon.AccountDevice[]> {
  // An older node has no accounts, and the command must not fail over a hint.
  const account = await (await client()).node.getAccount({}, { signal }).catch(() => undefined);
  return account?.state === "active" ? account.devices : [];
}
