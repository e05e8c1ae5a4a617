import { UsageError } from "../errors.ts";
import { parseDurationMs } from "../line/duration.ts";
import { PAGE_FLAG, showInvite } from "../people/show-invite.ts";
import { storeKey } from "../session/store-key.ts";
import { rejectStraySecret } from "../line/pasted-secrets.ts";
import type { Command } from "./command.ts";
import { refreshReceipts } from "./receipts.ts";

const USES_MAX = 100;

export const peerCommands: readonly Command[] = [
  {
    path: ["peer", "list"],
    json: "ListPeersReply",
    group: "peer",
    summary: "List the present and former members of the store",
    async run(context) {
      const request = { store: storeKey(await context.store()) };
      await refreshReceipts(context, request.store);
      const reply = await (await context.client()).store.listPeers(request, { signal: context.signal });
      const { output } = context;
      if (output.json) return output.show("ListPeersReply", reply);
      const { byPerson, memberLines, phraseLines } = await import("../people/member-lines.ts");
      const rowsOf = (peers: typeof reply.peers) =>
        peers.map(({ problem: _, via: __, ...row }) => ({
          ...row,
          same: row.same && !row.self,
          forkCount: row.forkCount || undefined,
          addresses: output.verbose ? row.addresses : [],
        }));
      output.lines(memberLines("peers", byPerson(rowsOf(reply.peers), reply.people), output));
      if (reply.keepers.length > 0)
        output.lines([
          "",
          output.paint("title", "keepers:"),
          ...memberLines(
            "peers",
            rowsOf(reply.keepers).map((keeper) => [keeper]),
            output,
          ),
        ]);
      if (reply.phrases !== undefined)
        output.lines([
          "",
          output.paint("title", "recovery phrases:"),
          ...phraseLines(reply.phrases.phrases, output),
        ]);
      if (reply.former.length > 0)
        output.lines([
          "",
          output.paint("title", "former members:"),
          ...memberLines("former", byPerson(reply.former, reply.people), output),
        ]);
      const { about, labelOf } = await import("../doctor/steps.ts");
      for (const { check, text, remedy } of [...reply.peers, ...reply.keepers].flatMap((peer) =>
        peer.problem ? about(labelOf(peer), peer.problem) : [],
      ))
        output.note(`${check}: ${text}; ${remedy}`);
    },
  },
  {
    path: ["peer", "connect"],
    json: "ConnectPeerReply",
    group: "peer",
    summary: "Connect to the node at HOST:PORT, and remember the address",
    positionals: [{ name: "address" }],
    async run({ client, output, signal }, args) {
      rejectStraySecret("peer connect", args.text("address"));
      const reply = await (await client()).node.connectPeer({ address: args.text("address") }, { signal });
      const { labelOf } = await import("../doctor/steps.ts");
      output.show("ConnectPeerReply", reply, () => [`connected to ${labelOf(reply)}`]);
      if (!reply.member)
        output.note(
          "the nodes share no store yet; for ten minutes, either can join the other with an invite",
        );
    },
  },
  {
    path: ["peer", "invite"],
    json: "InviteReply",
    group: "peer",
    summary: "Invite a person or a group to the store, and print the invite",
    writes: true,
    flags: [
      {
        name: "role",
        value: "ROLE",
        help: "role of the new member: reader, writer, admin or owner (writer)",
        completes: "role",
      },
      { name: "expires", value: "SPAN", help: "lifetime, such as 12h or 7d (7d)" },
      {
        name: "uses",
        value: "N",
        help: "admit up to N readers or writers, as for a group chat; at most 100 (1)",
      },
      { name: "qr", help: "also show a QR code, on stderr" },
      PAGE_FLAG,
    ],
    async run(context, args) {
      const expires = args.value("expires");
      const expiresInMs = expires === undefined ? 0n : BigInt(parseDurationMs(expires));
      const role = args.value("role") ?? "";
      const uses = Number(args.value("uses") ?? 1);
      if (!Number.isInteger(uses) || uses < 1 || uses > USES_MAX)
        throw new UsageError(`--uses must be a number from 1 to ${USES_MAX}`);
      const { client, signal } = context;
      await showInvite(context, {
        args,
        hasQrCode: args.has("qr"),
        create: async (store) =>
          await (
            await client()
          ).store.invite({ store, role, expiresInMs, ...(uses > 1 && { uses }) }, { signal }),
      });
      await (await import("../teams/welcome.ts")).remindOfPhrase(context);
    },
  },
  {
    path: ["peer", "link"],
    json: "LinkReply",
    group: "peer",
    summary: "Print a link with which members return after a lost disk or device; it admits nobody",
    async run(context) {
      const request = { store: storeKey(await context.store()) };
      const client = await context.client();
      const reply = await client.store.link(request, { signal: context.signal });
      context.output.show("LinkReply", reply, () => [reply.link]);
    },
  },
  {
    path: ["peer", "invites"],
    json: "ListInvitesReply",
    group: "peer",
    summary: "List the invites of the store and their status",
    async run(context) {
      const request = { store: storeKey(await context.store()) };
      const reply = await (await context.client()).store.listInvites(request, { signal: context.signal });
      const invites = reply.invites.map(({ forDevice, uses, usedCount, ...row }) => {
        const remark = forDevice === true ? "for a device" : uses && `${usedCount!} of ${uses} have joined`;
        return remark ? { ...row, state: `${row.state} (${remark})` } : row;
      });
      context.output.show("ListInvitesReply", context.output.json ? reply : { ...reply, invites });
    },
  },
  {
    path: ["peer", "uninvite"],
    json: "UninviteReply",
    group: "peer",
    summary: "Withdraw an invite; give the invite or the start of its id",
    writes: true,
    positionals: [{ name: "invite" }],
    async run(context, args) {
      const request = { store: storeKey(await context.store()), invite: args.text("invite") };
      const reply = await (await context.client()).store.uninvite(request, { signal: context.signal });
      context.output.show("UninviteReply", reply, () => []);
      for (const line of reply.warnings) context.output.warn(line);
    },
  },
];
