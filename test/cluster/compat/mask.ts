/**
 * Replaces ids, ports, times and sizes, which differ between clusters, with names such as `<member n1>`.
 */
interface KnownMember {
  readonly name: string;
  readonly id: bigint;
}

export class Mask {
  readonly #names = new Map<string, string>();
  #pattern: RegExp | undefined;
  #leaseCount = 0;

  name(text: string, name: string): void {
    if (this.#names.has(text)) return;
    this.#names.set(text, `<${name}>`);
    this.#pattern = undefined;
  }

  /** In all formats. */
  nameId(id: bigint, name: string): void {
    this.name(id.toString(16), name);
    this.name(id.toString(16).padStart(16, "0"), name);
    this.name(id.toString(10), name);
    // Some tables print ids as signed numbers.
    this.name(BigInt.asIntN(64, id).toString(10), name);
  }

  nameCluster(id: bigint, members: readonly KnownMember[]): void {
    this.nameId(id, "cluster");
    for (const member of members) this.nameId(member.id, `member ${member.name}`);
  }

  apply(text: string): string {
    this.#nameLeases(text);
    const rows = text.split("\n").map(toPlainRow).join("\n");
    let masked = rows.replaceAll(this.#known(), (found) => this.#names.get(found)!);
    for (const [pattern, replacement] of MEANINGLESS) masked = masked.replaceAll(pattern, replacement);
    return withoutRepeats(masked.replace(MEMBER_LIST, inOrder));
  }

  /** In the order in which they were granted. */
  #nameLeases(text: string): void {
    for (const [, id] of text.matchAll(/\blease ([0-9a-f]{10,16}) granted/g))
      this.#nameLease(BigInt(`0x${id}`));
    for (const [, id] of text.matchAll(/"ID" : (\d{10,20})\n"TTL"/g)) this.#nameLease(BigInt(id!));
    for (const [, id] of text.matchAll(/"(?:id|ID)":"?(\d{10,20})"?,"(?:ttl|TTL)"/g))
      this.#nameLease(BigInt(id!));
    // Keys of locks and elections end with the lease of their owner.
    for (const [, id] of text.matchAll(/\/([0-9a-f]{12,16})\b/g)) this.#nameLease(BigInt(`0x${id}`));
  }

  #nameLease(id: bigint): void {
    if (this.#names.has(id.toString(16))) return;
    this.#leaseCount += 1;
    this.nameId(id, `lease ${this.#leaseCount}`);
  }

  #known(): RegExp {
    const words = [...this.#names.keys()]
      .toSorted((a, b) => b.length - a.length)
      .map((word) => word.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&"));
    this.#pattern ??=
      words.length === 0 ? /$^/g : new RegExp(`(?<![0-9a-f])(?:${words.join("|")})(?![0-9a-f])`, "g");
    return this.#pattern;
  }
}

const MEANINGLESS: readonly (readonly [RegExp, string])[] = [
  [/"ts":"[^"]*"/g, '"ts":"<time>"'],
  [/"ts":[\d.]+/g, '"ts":"<time>"'],
  [/endpoint:\/\/client-[0-9a-f-]+\//g, "endpoint://client/"],
  [/(?<=etcd-endpoints:\/\/)0x[0-9a-f]+/g, "client"],
  [/(?<=LocalAddr: '127\.0\.0\.1:)\d+/g, "<port>"],
  [/passthrough:\/\/\/?/g, ""],
  [/("?\b[tT]ook"? *[=:]* *"?)\d[\d.]*(?:[mµn]?s)?/g, "$1<time>"],
  [/(?<=\| (?:true|false) \| )\d[\d.]*[mµn]?s(?= \|)/g, "<time>"],
  // Short ids are padded.
  [/(?<=\b(?:Member|cluster) ) +(?=<)/g, ""],
  // The stack trace of a program that crashed.
  [/^goroutine [^]*/gm, "(a stack)"],
  [/("?(?:raft_term|raftTerm|RaftTerm)"? ?: ?"?)\d+/g, "$1<term>"],
  [/("?(?:raft(?:Applied)?Index|Raft(?:Applied)?Index)"? ?: ?"?)\d+/g, "$1<index>"],
  [/("?(?:dbSize(?:InUse)?|DBSize(?:InUse)?)"? ?: ?"?)\d+/g, "$1<size>"],
  [/("?[hH]ash"? ?: ?)\d+/g, "$1<hash>"],
  [/(?<="TTL":")\d+(?=","grantedTTL")/g, "<some>"],
  [/remaining\(\d+s\)/g, "remaining(<some>s)"],
  [/("?(?:ttl|TTL)"? ?: ?)\d+(,"granted-ttl")/g, "$1<some>$2"],
];

/** Members are ordered by their random ids. */
const MEMBER_LIST = /(?<="members":\[\{).*?(?=\}\])/g;

function inOrder(members: string): string {
  const byName = (text: string): string => /"name":"(\w+)"/.exec(text)?.[1] ?? "";
  return members
    .split("},{")
    .toSorted((a, b) => byName(a).localeCompare(byName(b)))
    .join("},{");
}

/** The number of retries depends on timing. */
function withoutRepeats(text: string): string {
  const lines = text.split("\n").map((line) => line.replace(/"attempt":[1-9]\d*/, '"attempt":<n>'));
  return lines.filter((line, at) => !line.includes('"attempt":<n>') || line !== lines[at - 1]).join("\n");
}

/** The padding of table cells depends on their content. */
function toPlainRow(drawn: string): string {
  // etcdctl 3.5 draws its tables with box characters.
  const line = drawn.replaceAll("│", "|");
  if (/^\+[-+]+\+$|^[┌├└][─┬┼┴]+[┐┤┘]$/.test(line)) return "+-+";
  if (!/^\|.*\|$/.test(line)) return line;
  return `| ${line
    .slice(1, -1)
    .split("|")
    .map((cell) => cell.trim())
    .join(" | ")} |`;
}
