/**
 * The system table of a store that Ann has created, from a script of ops. It needs no log and no store.
 *
 *   const { system } = new SystemScript().play(`
 *     ann admit bob admin
 *     r: ann revoke bob none
 *     bob admit eve writer before=r → cut`);
 *
 * A step is `[label:] author verb arguments [option=value] [→ why it has no effect]`; `#opOf` has the verbs. Each step is later than
 * the one before it, unless `before=` dates it back. A cut keeps the member's steps so far, or those up to `keeps=`.
 */
import {
  concatBytes,
  equalBytes,
  hlcFromMs,
  idHash,
  makeId,
  sha256,
  signerFromSeed,
  utf8,
  type IntentionId,
  type PubKey,
  type Signer,
} from "../../packages/model/src/index.ts";
import { weaver } from "../../packages/proto/src/index.ts";
import * as systemstore from "../../packages/systemstore/src/index.ts";
import { MemoryState } from "../../packages/proof/testkit/src/store/memory-state.ts";

const { KeyKind, Role } = systemstore;
const KINDS = { device: KeyKind.UNSPECIFIED, recovery: KeyKind.RECOVERY, invite: KeyKind.INVITE };
const { UNSPECIFIED: active, ARCHIVED: archived, DESTROYED: destroyed } = weaver.Status;
const NOTHING = new Uint8Array(0);

type Op = weaver.SystemOp["op"];
type Options = Readonly<Record<string, string | undefined>>;

export interface Step extends systemstore.SystemOpAt {
  readonly text: string;
  /** The name of the `VoidReason` that the script expects; empty for none. */
  readonly expected: string;
  /** A write of the store type is only a place in its author's chain. */
  readonly isWrite: boolean;
}

const signers = new Map<string, Signer>();

export const seedOf = (name: string): Uint8Array => sha256(utf8(name));
export const keyOf = (name: string): PubKey => signerOf(name).publicKey;
const roleOf = (name = ""): systemstore.Role => systemstore.roleFromName(name) ?? Role.UNSPECIFIED;

export function signerOf(name: string): Signer {
  if (!signers.has(name)) signers.set(name, signerFromSeed(seedOf(name)));
  return signers.get(name)!;
}

export function nameOf(key: Uint8Array): string {
  return signers.entries().find(([, { publicKey }]) => equalBytes(publicKey, key))![0];
}

export class SystemScript {
  readonly tables = new MemoryState(systemstore.SYSTEM_TABLES);
  readonly system = new systemstore.SystemState(this.tables, () => this.version);
  readonly steps: Step[] = [];
  readonly genesis: systemstore.GenesisAt;
  readonly context: systemstore.FoldContext;
  /** Rises with each change of the tables. */
  version = 0;
  readonly #root: SystemScript | undefined;
  readonly #labels = new Map<string, { step: Step; timeMs: number; revocation: Uint8Array }>();

  /** With `root`, it is a child store, whose steps follow those of the root. `kind` is that of Ann's key. */
  constructor({ root, kind }: { root?: SystemScript; kind?: keyof typeof KINDS } = {}) {
    this.#root = root;
    const id = makeId(hlcFromMs(1), sha256(utf8("genesis")));
    const author = keyOf("ann");
    this.genesis = { id, author, schema: 1, root: root === undefined, kind: kind && KINDS[kind] };
    const indexOf = (wanted: Uint8Array) => this.steps.findIndex((step) => equalBytes(step.id, wanted));
    this.context = {
      roles: root?.system,
      ancestry: {
        cites: (own, parents) => parents.map(indexOf).every((at) => at >= 0 && at < indexOf(own)),
        positionOf: (own) => ({
          id: own,
          isWithin: (tips) => tips.some((tip) => indexOf(own) <= indexOf(tip)),
        }),
      },
    };
    systemstore.foldGenesis(this.tables, this.genesis);
  }

  get genesisHash() {
    return idHash(this.genesis.id);
  }

  /** Steps are separated by lines or semicolons. */
  play(script: string): this {
    for (const text of script.split(/[;\n]/).map((line) => line.trim())) {
      if (text === "") continue;
      const [, label = text, rest = "", expected = ""] = /^(?:(\w+): )?(.*?)(?: → (\w+))?$/.exec(text)!;
      const [author = "", ...words] = rest.split(" ").filter((word) => !word.includes("="));
      const pairs = Array.from(rest.matchAll(/(\w+)=(\S*)/g), ([, name, value]) => [name, value]);
      const options = {
        nonce: `${label}${label === text ? this.steps.length : ""}`,
        ...Object.fromEntries(pairs),
      };
      const timeMs = options.before ? this.#find(options.before).timeMs - 1 : this.#nowMs;
      const op = this.#opOf(author, words, { dated: String(timeMs), ...options });
      const step = this.add(
        author,
        { schema: 1, op },
        { timeMs, text, expected, isWrite: words[0] === "write" },
      );
      const name = keyOf(words[0] === "notice" ? words[1]! : author);
      const revocation = systemstore.revocationName(name, nonceOf(options.nonce));
      this.#labels.set(label, { step, timeMs, revocation });
    }
    return this;
  }

  /** For an op that a script cannot express. */
  add(
    author: string,
    op: weaver.SystemOp,
    { timeMs = this.#nowMs, ...rest }: Partial<Step> & { timeMs?: number } = {},
  ): Step {
    const id = makeId(hlcFromMs(timeMs), sha256(utf8(String(this.steps.length))));
    const step = { id, author: keyOf(author), op, text: "", expected: "", isWrite: false, ...rest };
    this.steps.push(step);
    if (!step.isWrite) systemstore.foldSystemOp(this.tables, step, this.context);
    this.version += 1;
    return step;
  }

  idOf(label: string): IntentionId {
    return this.#find(label).step.id;
  }

  revocationOf(label: string): Uint8Array {
    return this.#find(label).revocation;
  }

  get #nowMs(): number {
    return (this.#root === undefined ? 10 : 10_000) + 10 * this.steps.length;
  }

  #find(label: string): { step: Step; timeMs: number; revocation: Uint8Array } {
    return this.#labels.get(label) ?? this.#root!.#find(label);
  }

  /** `signer=` forges a consent, a proof or a notice, and `dated=` the date that a use has signed. */
  #opOf(author: string, [verb, name = "", roleName]: readonly string[], options: Options): Op {
    const { genesisHash } = this;
    const member = keyOf(name);
    const role = roleOf(roleName);
    const signer = signerOf(options["signer"] ?? name);
    const nonce = nonceOf(options["nonce"]!);
    const after = concatBytes(...(options["after"]?.split(",").map((each) => this.revocationOf(each)) ?? []));
    const secretHash = options["invite"] === undefined ? NOTHING : inviteIdOf(options["invite"]);
    switch (verb) {
      case "admit":
      case "use": {
        const { person, kind = "device", uses, expires = "7", device, dated } = options;
        const given = person && { person: keyOf(person), kind: KINDS[kind as keyof typeof KINDS] };
        const signature =
          device && options["standing"] !== "no" && systemstore.signStandingConsent(signer, keyOf(device));
        const standing = device && { device: keyOf(device), ...(signature && { signature }) };
        const consent = given && { ...systemstore.signConsent(signer, genesisHash, given), ...standing };
        const fields = {
          member,
          role,
          secretHash,
          name: options["name"] ?? name,
          after,
          expiresMs: BigInt(expires),
        };
        const admit = { ...fields, ...(consent && { consent }), ...(uses && { uses: Number(uses) }) };
        const place = { genesisHash, ticket: keyOf(author), timestamp: hlcFromMs(Number(dated)) };
        return {
          oneofKind: "admit",
          admit: verb === "use" ? systemstore.signUse(signer, admit, place) : admit,
        };
      }
      case "revoke":
      case "close": {
        const revoke = { member, role, nonce, after, tips: this.#tipsOf(member, options) };
        return {
          oneofKind: "revoke",
          revoke: weaver.Revoke.create({ ...revoke, ...(verb === "close" && { isClosing: true }) }),
        };
      }
      case "cut": {
        const cut = { revocation: this.revocationOf(roleName!), tips: this.#tipsOf(member, options) };
        return { oneofKind: "cut", cut };
      }
      case "step-down": {
        const stepDown = { member: keyOf(author), role: roleOf(name), nonce, signature: NOTHING };
        return { oneofKind: "stepDown", stepDown };
      }
      case "notice":
        return {
          oneofKind: "stepDown",
          stepDown: { ...systemstore.signNotice(signer, genesisHash, nonce), member },
        };
      case "invite": {
        const key = options["key"] === "no" ? {} : { key: systemstore.inviteKey(utf8(name)) };
        return { oneofKind: "invite", invite: { secretHash: inviteIdOf(name), role, expiresMs: 5n, ...key } };
      }
      case "uninvite":
        return { oneofKind: "uninvite", uninvite: { secretHash: inviteIdOf(name) } };
      case "redeem": {
        const proof = systemstore.proveInvite(utf8(options["invite"]!), {
          genesisHash,
          member: signer.publicKey,
        });
        return { oneofKind: "redeem", redeem: { member, secretHash, name: options["name"] ?? name, proof } };
      }
      case "raise":
        return { oneofKind: "setSchema", setSchema: { schema: systemstore.LEVEL_BASE + Number(name) } };
      case "mark":
        return {
          oneofKind: "setStatus",
          setStatus: { genesisHash, status: { active, archived, destroyed }[name]! },
        };
      case "name-store":
        return { oneofKind: "setName", setName: { name } };
      case "name-device":
      case "name-person":
        return { oneofKind: "setMemberName", setMemberName: { name, isOfPerson: verb === "name-person" } };
      case "write":
        return { oneofKind: undefined };
      default:
        throw new Error(`a script has no verb "${verb}"`);
    }
  }

  /** `keeps=unknown` names a write that is not a parent of the cut. */
  #tipsOf(member: PubKey, { keeps }: Options): Uint8Array[] {
    if (keeps === "nothing") return [];
    if (keeps === "unknown") return [makeId(hlcFromMs(1), sha256(NOTHING))];
    if (keeps !== undefined) return keeps.split(",").map((label) => this.idOf(label));
    return this.steps
      .filter(({ author }) => equalBytes(author, member))
      .map(({ id }) => id)
      .slice(-1);
  }
}

/** The secret of an invite is its name. An invite whose name begins with "token" is a key. */
export function inviteIdOf(name: string) {
  return name.startsWith("token") ? systemstore.keyInviteId(keyOf(name)) : sha256(utf8(name));
}

function nonceOf(name: string): Uint8Array {
  return sha256(utf8(name)).slice(0, name === "short" ? 3 : systemstore.NONCE_BYTES);
}
