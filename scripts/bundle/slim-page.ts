/**
 * Removes from the bundle of `@lattice/browser` the parts of libraries and of generated code that a page never runs, but no bundler
 * can prove unused. Lattice's own code stays out by not being imported; see `NodeCore`. Long lists are packed.
 *
 * If one of these files or exports moves or goes, the build fails and names it. Before you add an entry, make sure that no call of
 * a page leads to it: only the tests in real browsers run this bundle.
 */
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Plugin } from "esbuild";
import { toSlashes } from "../run.ts";
import { packFields } from "./packed/pack-fields.ts";
import { packWords } from "./packed/pack-words.ts";
import { withoutErrorTexts } from "./without-error-texts.ts";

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
};

/** Lets the bundler drop the call that follows. */
const UNNEEDED = "$1/* @__PURE__ */ ";
/** A page gives libp2p a silent logger. */
const LOG_CALL = /^( +)(?=(?:this\.)?log(?:\??\.(?:trace|error)|(?:Local|Remote|Cipher)\w+)?(?:\?\.)?\()/gm;
/** A page passes yamux the same constants as a node, which does check them. */
const CONFIG_CHECK = /^( +)(?=verifyConfig\()/gm;
/** Only the command line and a node's HTTP server and page read these options. */
const NODE_OPTION =
  /"lattice\.options\.v1\.(?:summary|help|values|named|brief|paired_device)": (?:true|"(?:[^"\\]|\\.)*"),? ?/g;
/** What is left of a field's or a method's options without those. */
const EMPTY_OPTIONS = /, options: \{ *\}/g;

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
/** Tokens and addresses use only the plain alphabet. */
const BASE32_VARIANT = /^export const base32\w+ = [^]*?^\}\);$/gm;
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
    const change = (file: string, edit: (text: string, path: string) => string): void => {
      unseen.add(file);
      bundler.onLoad({ filter: new RegExp(`/${file}$`.replaceAll("/", "[/\\\\]")) }, ({ path }) => {
        unseen.delete(file);
        return {
          contents: edit(readFileSync(path, "utf8"), path),
          loader: path.endsWith(".ts") ? "ts" : "js",
        };
      });
    };
    bundler.onEnd(() => ({
      errors: [...unseen].map((file) => ({ text: `slim-page.ts: the bundle has no file ${file}` })),
    }));
    for (const [file, names] of Object.entries(LEFT_OUT)) change(file, (text) => withoutExports(text, names));
    change("multiformats/dist/src/bases/base256emoji.js", () => "export {};");
    change("multiformats/dist/src/bases/base32.js", (text) => text.replace(BASE32_VARIANT, lineBreaksOf));
    change("multiformats/dist/src/basics.js", (text) =>
      text.replace(/^export const (hashes|codecs).*/gm, ""),
    );
    change("multiformats/dist/src/cid.js", () => CID);
    change("src/gen/.*.client.ts", (text) => text.replace(CLIENT_METHOD, lineBreaksOf));
    change("src/gen/.*.ts", slimMessages);
    change("@scure/bip39/wordlists/english.js", packedWordList);
    // Ed25519 has its own square root, and X25519 needs none.
    change("@noble/curves/abstract/modular.js", (text) => withoutErrorTexts(withoutExports(text, "FpSqrt")));
    change("@noble/(curves|hashes|ciphers)/.*.js", withoutErrorTexts);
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

function slimMessages(text: string, path: string): string {
  const bare = text
    .replace(GENERATED_METHOD, "")
    .replace(BARE_MESSAGE, "export const $1 = new MessageType$2")
    .replace(NODE_OPTION, "")
    .replace(EMPTY_OPTIONS, "");
  return `import { unpackFields } from ${unpacker("unpack-fields.ts", path)}; ${packFields(bare)}`;
}

function packedWordList(text: string, path: string): string {
  const words = /`(abandon\n[a-z\n]+\nzoo)`/.exec(text)?.[1]?.split("\n");
  if (words === undefined) throw new Error(`slim-page.ts: there is no list of words in ${path}`);
  return `import { unpackWords } from ${unpacker("unpack-words.ts", path)};
    export const wordlist = /* @__PURE__ */ unpackWords("${packWords(words)}");`;
}

/** Returns the quoted path for an import. It is relative, because source maps publish it. */
function unpacker(file: string, importer: string): string {
  return JSON.stringify(toSlashes(relative(dirname(importer), join(import.meta.dirname, "packed", file))));
}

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

function lineBreaksOf(text: string): string {
  return text.replace(/[^\n]/g, "");
}
