/**
 * Removes from the bundle of `@lattice/browser` what a page never runs, but no bundler can prove unused.
 *
 * The tables name files, exports and methods. If one of them moves or goes, the build fails and names it. Before you add an
 * entry, make sure that no call of a page leads to it: only the tests in real browsers run this bundle.
 */
import { readFileSync } from "node:fs";
import type { Plugin } from "esbuild";

const ALL = "\\w+";

/** Patterns of files, and of their exports. Such a function throws instead, and such a class is empty. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  // Members have only Ed25519 keys.
  "@libp2p/crypto/dist/src/keys/(secp256k1|ecdsa|rsa)/(utils|der).js": ALL,
  // Members are named by keys, never by CIDs.
  "@libp2p/peer-id/dist/src/index.js": "peerIdFromCID",
  // Noise and the keys decode whole messages.
  "protons-runtime/dist/src/stream.js": "streamMessage",
  // Those messages have no negative or wide numbers.
  "protons-runtime/dist/src/utils/longbits.js": "LongBits",
  // A page gives libp2p no metrics.
  "@libp2p/noise/dist/src/metrics.js": "registerMetrics",
  // The transport of a page can neither accept connections nor open holes.
  "packages/node/src/reach/relay.ts": "Relay",
  "packages/node/src/reach/hole-puncher.ts": "HolePuncher",
  // Only programs that embed the kernel use these.
  "packages/kernel/src/compat/(store|replica)-of-0-2.ts": "StoreOf02|ReplicaOf02",
  // Only the command line and the API of a node lead here.
  "packages/kernel/src/repair/verify.ts": "verifyStore",
  "packages/kernel/src/ingest/hold-reasons.ts": "holdReason",
  "packages/kvstore/src/explain.ts": "explain",
  "packages/kvstore/src/recreate.ts": "recreate",
  "packages/node/src/features/copy/copy-store.ts": "copyStore",
  "packages/node/src/features/backup/exporter.ts": "Exporter",
  "packages/node/src/features/diagnosis/figures.ts": "nodeFigures",
  "packages/node/src/features/backup/importer.ts": "Importer",
  "packages/node/src/features/recovery/restores.ts": "Restores",
  "packages/node/src/stores/name-clashes.ts": "NameClashes",
  "packages/node/src/features/diagnosis/diagnosis.ts": "Diagnosis",
};

/** The same for methods of classes that a page does use. They throw instead. */
const METHODS_LEFT_OUT: Readonly<Record<string, string>> = {
  "packages/kernel/src/history/local-history.ts":
    "inPastOf|list|search|inIdOrder|export|stepBack|hasPosition",
  "packages/kernel/src/driver/group-commit.ts": "gather",
  "packages/kernel/src/state/projection.ts": "indexSums",
  "packages/kernel/src/core/own-chain.ts": "giveUpParents",
  "packages/kernel/src/core/roster.ts": "lastRoleOf",
  "packages/kernel/src/log/log.ts": "findByPrefix|searchByPrefix",
  "packages/kernel/src/driver/state.ts": "pipeline|explain|readComplete",
  "packages/node/src/features/joining/admissions.ts": "findings",
  "packages/node/src/features/pruning/lazy-pruning.ts":
    "verify|whenIdle|switchTo|checkpoint|hasCheckpoint|isWanted",
  "packages/node/src/features/custody/custody.ts": "refresh|reportPart",
  "packages/node/src/features/lifecycle/lifecycle.ts": "setStatus|syncChildren|childrenOf|#addAgain",
  "packages/node/src/features/people/people.ts": "findings",
  "packages/node/src/features/members/cut-work.ts": "findings|#cutAdmissionsOf",
  "packages/node/src/features/diagnosis/peer-states.ts": "findings|check",
  "packages/node/src/node.ts":
    "sync|verify|rebuild|figures|copyStore|connect|warnings|softwareOf|isOutdated|receiptOf|addressesOf|relayUsage|planUpgrade|diskBytes|clockAheadMs",
  "packages/node/src/reach/reach.ts": "connect|#nearbySearch|#serve",
  "packages/node/src/features/recovery/rebuilds.ts": "run|#restore",
  "packages/node/src/features/recovery/restores.ts": "findings|noteBatch",
  "packages/node/src/features/receipts/holdings.ts": "ahead",
  "packages/node/src/features/recovery/returns.ts": "findings|resume|isWholeBy",
  "packages/node/src/stores/upkeep.ts": "tasks",
  "packages/node/src/stores/inventory.ts": "backupMs|putBackupMs",
  "packages/node/src/stores/listings.ts": "isUnlisted",
  "packages/node/src/reach/address-book.ts": "noteNearby|forgetNearby",
  "packages/node/src/reach/direct-paths.ts": "obstacleTo",
  "packages/node/src/features/clocks/clock-warnings.ts": "ofNode",
  "packages/node/src/features/clocks/clock-check.ts": "aheadMsOf",
};

/** Lets the bundler drop the call that follows. */
const UNNEEDED = "$1/* @__PURE__ */ ";
/** A page gives libp2p a silent logger. */
const LOG_CALL = /^( +)(?=(?:this\.)?log(?:\??\.(?:trace|error)|(?:Local|Remote|Cipher)\w+)?(?:\?\.)?\()/gm;
/** A page passes yamux the same constants as a node, which does check them. */
const CONFIG_CHECK = /^( +)(?=verifyConfig\()/gm;
/** Only the command line and the page of a node show these texts. */
const HELP_OPTION = /"lattice\.options\.v1\.(?:summary|help|values)": "(?:[^"\\]|\\.)*",? ?/g;

/** Without these methods, protobuf-ts reads and writes a message by reflection, with the same bytes. */
const GENERATED_METHOD =
  /^ {4}(?:create\(value\?|internalBinaryRead\(|internalBinaryWrite\()[^]*?^ {4}\}\n/gm;
/** Such a message then needs no class of its own. */
const BARE_MESSAGE =
  /^class (\w+)\$Type .*\n {4}constructor\(\) \{\n {8}super(.*\n(?: {8}.*\n)*) {4}\}\n\}\n(?:[/ ]\*.*\n)*export const \1 = .*/gm;

/** A page reads only the description of a service from its client class. */
const CLIENT_METHOD = /^ {4}\w+\(input: [^\n]*\{$[^]*?^ {4}\}$/gm;

/** A peer id takes only the hash from the CID of its key. */
const CID = "export class CID { static createV1(_code, multihash) { return { multihash }; } }";
/** These files only label a connection with its address. So the parser loads on demand, with the carriers that need it. */
const LABELLING = "net/src/(libp2p/tunnel|page/page-dialling).ts";
const LABEL = "const multiaddr = (text: string) => ({ toString: () => text });";
/** The messages of libp2p's handshake have no such fields. */
const WIDE_NUMBERS = /^ {4}(?:\w*64\w*|s?fixed32|sint32|float|double|readLongVarint)\([^]*?^ {4}\}$/gm;
/** The decoder for streams in the code that protons generates. */
const STREAM_DECODER = /, function\* \(reader, length, prefix[^]*?^ {12}\}(?=\);)/gm;

export const slimPage: Plugin = {
  name: "slim-page",
  setup(bundler) {
    const unseen = new Set<string>();
    const change = (file: string, edit: (text: string) => string): void => {
      unseen.add(file);
      bundler.onLoad({ filter: new RegExp(`/${file}$`.replaceAll("/", "[/\\\\]")) }, ({ path }) => {
        unseen.delete(file);
        return { contents: edit(readFileSync(path, "utf8")), loader: path.endsWith(".ts") ? "ts" : "js" };
      });
    };
    bundler.onEnd(() => ({
      errors: [...unseen].map((file) => ({ text: `slim-page.ts: the bundle has no file ${file}` })),
    }));
    for (const [file, names] of Object.entries(LEFT_OUT)) change(file, (text) => withoutExports(text, names));
    for (const [file, names] of Object.entries(METHODS_LEFT_OUT))
      change(file, (text) => withoutMethods(text, names));
    change("multiformats/dist/src/bases/base256emoji.js", () => "export {};");
    change("multiformats/dist/src/basics.js", (text) =>
      text.replace(/^export const (hashes|codecs).*/gm, ""),
    );
    change("multiformats/dist/src/cid.js", () => CID);
    change("src/gen/.*.client.ts", (text) => text.replace(CLIENT_METHOD, lineBreaksOf));
    change("src/gen/.*.ts", (text) =>
      text
        .replace(GENERATED_METHOD, "")
        .replace(BARE_MESSAGE, "export const $1 = new MessageType$2")
        .replace(HELP_OPTION, ""),
    );
    change(LABELLING, (text) => text.replace(/^import \{ multiaddr \} .*/m, LABEL));
    change("@libp2p/(noise/dist/src/proto/payload|crypto/dist/src/keys/keys).js", (text) =>
      text.replace(STREAM_DECODER, lineBreaksOf),
    );
    change("protons-runtime/dist/src/utils/(reader|writer).js", (text) =>
      text.replace(WIDE_NUMBERS, lineBreaksOf),
    );
    change("@libp2p/(utils|yamux|noise|multistream-select)/dist/src/.*.js", (text) =>
      text.replace(LOG_CALL, UNNEEDED).replace(CONFIG_CHECK, UNNEEDED),
    );
  },
};

/** Renames the original, which the bundler then drops. Line numbers stay. */
function withoutExports(text: string, names: string): string {
  const declaration = new RegExp(`^export ((?:async )?function\\*?|(?:abstract )?class) (${names})\\b`, "gm");
  if (!declaration.test(text)) throw new Error(`slim-page.ts: there is no export ${names}`);
  return text.replace(declaration, (_all, kind: string, name: string) => {
    const standIn = kind.endsWith("class")
      ? `class ${name} {}`
      : `function ${name}() { throw new Error("not in pages"); }`;
    return `export ${standIn} ${kind} ${name}Unused`;
  });
}

/** Relies on the formatter's indentation. Line numbers stay. */
function withoutMethods(text: string, names: string): string {
  return names.split("|").reduce((rest, name) => {
    const method = new RegExp(`^  (?:async |\\*)?${name}[(<][^]*?^  \\}$`, "m");
    if (!method.test(rest)) throw new Error(`slim-page.ts: there is no method ${name}`);
    return rest.replace(
      method,
      (all) => `${name}() { throw new Error("not in pages"); }${lineBreaksOf(all)}`,
    );
  }, text);
}

function lineBreaksOf(text: string): string {
  return text.replace(/[^\n]/g, "");
}
