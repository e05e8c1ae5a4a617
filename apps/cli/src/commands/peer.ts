import { parseDurationMs } from "../line/duration.ts";
import { UsageError } from "../errors.ts";
import { storeKey } from "../session/store-key.ts";
import { explainOldNode } from "../compat/old-node.ts";
import type { Command } from "./command.ts";
import { refreshReceipts } from "./receipts.ts";
import { warnIfRemoved } from "./root-write.ts";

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
      output.show("ListPeersReply", {
        ...reply,
        former: [],
        peers: reply.peers.map(({ problem: _, ...row }) =>
          output.verbose ? row : { ...row, addresses: [] },
        ),
      });
      if (reply.former.length > 0) {
        output.lines(["", output.paint("title", "former members:")]);
        output.show("ListPeersReply", { peers: [], next: new Uint8Array(0), former: reply.former });
      }
      const { about, labelOf } = await import("../doctor/steps.ts");
      for (const { check, text, remedy } of reply.peers.flatMap((peer) =>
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
      const reply = await (
        await client()
      ).node
        .connectPeer({ address: args.text("address") }, { signal })
        .catch(explainOldNode);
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
    summary: "Invite one node to the store, and print the invite",
    writes: true,
    flags: [
      {
        name: "role",
        value: "ROLE",
        help: "role of the new member: reader, writer, admin or owner (writer)",
        completes: "role",
      },
      { name: "expires", value: "SPAN", help: "lifetime, such as 12h or 7d (7d)" },
      { name: "qr", help: "also show a QR code, on stderr" },
      { name: "page", value: "URL", help: "print a link with which this web page joins" },
    ],
    async run(context, args) {
      const { output, session, signal } = context;
      const expires = args.value("expires");
      const expiresInMs = expires === undefined ? 0n : BigInt(parseDurationMs(expires));
      const role = args.value("role") ?? "";
      const page = args.value("page");
      const before = page === undefined ? "" : `${pageUrl(page)}#`;
      const request = { store: storeKey(await context.store()), role, expiresInMs };
      const reply = await (await context.client()).store.invite(request, { signal });
      warnIfRemoved(
        context,
        await (await context.client()).store.resolve({ store: request.store }, { signal }),
      );
      output.show("InviteReply", reply, () => [before + reply.token]);
      if (args.has("qr")) {
        const { qrLines } = await import("../print/qr-code.ts");
        for (const line of qrLines(before + reply.token, session.options.console.paintError))
          output.aside(line);
      }
      const invite = Buffer.from(reply.invite).toString("hex").slice(0, 8);
      const limit = reply.local
        ? "; it works only within this network, unless you forward a port and use --announce"
        : "";
      output.note(`invite ${invite}, valid until ${new Date(Number(reply.expiresMs)).toISOString()}${limit}`);
      if (reply.reach === "machine")
        output.warn(
          "only this machine can reach this node; connect it to a network, restart the node with --listen 0.0.0.0, and invite again",
        );
    },
  },
  {
    path: ["peer", "link"],
    json: "LinkReply",
    group: "peer",
    summary: "Print a link with which members return after a lost disk; it admits nobody",
    async run(context) {
      const request = { store: storeKey(await context.store()) };
      const reply = await (
        await context.client()
      ).store
        .link(request, { signal: context.signal })
        .catch(explainOldNode);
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
      context.output.show("ListInvitesReply", reply);
    },
  },
  {
    path: ["peer", "uninvite"],
    json: "UninviteReply",
    group: "peer",
    summary: "Withdraw an invite; the start of its id is enough",
    writes: true,
    positionals: [{ name: "invite" }],
    async run(context, args) {
      const request = { store: storeKey(await context.store()), invite: args.text("invite") };
      const reply = await (await context.client()).store.uninvite(request, { signal: context.signal });
      context.output.show("UninviteReply", reply);
    },
  },
];

function pageUrl(text: string): string {
  if (/^https?:\/\/[^#]+$/i.test(text) && URL.canParse(text)) return new URL(text).href;
  throw new UsageError(`--page: "${text}" must be an address such as https://example.org/notes, without "#"`);
}
