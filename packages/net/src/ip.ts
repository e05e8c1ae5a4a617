/** Classifies IP addresses, also in a browser. Pure. */

const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
/** May end with a zone. */
const IPV6_CHARS = /^([\da-f:.]+)(?:%[\w.:-]+)?$/i;

/** 0 unless `host` is an IP address. */
export function ipVersion(host: string): 0 | 4 | 6 {
  if (IPV4.test(host)) return 4;
  return urlOf(host) === undefined ? 0 : 6;
}

/** Returns a test for IP addresses. An IPv4 subnet also matches its addresses in IPv6 notation. */
export function subnets(...cidrs: string[]): (host: string) => boolean {
  const ranges = cidrs.map((cidr) => {
    const [host = "", prefix] = cidr.split("/");
    return { first: numberOf(host)!, freeBits: BigInt((host.includes(":") ? 128 : 32) - Number(prefix)) };
  });
  return (host) => {
    const number = numberOf(host);
    return number !== undefined && ranges.some(({ first, freeBits }) => (number ^ first) >> freeBits === 0n);
  };
}

export function numberOf(host: string): bigint | undefined {
  const url = urlOf(IPV4.test(host) ? `::ffff:${host}` : host);
  if (url === undefined) return undefined;
  const [head = [], tail = []] = url.hostname
    .slice(1, -1)
    .split("::")
    .map((part) => part.match(/\w+/g) ?? []);
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill("0"), ...tail];
  return BigInt(`0x${groups.map((group) => group.padStart(4, "0")).join("")}`);
}

/** The parser of URLs knows all notations of IPv6. */
function urlOf(ipv6: string): URL | undefined {
  const address = IPV6_CHARS.exec(ipv6)?.[1];
  try {
    return address === undefined ? undefined : new URL(`http://[${address}]`);
  } catch {
    // It is not an address. This runs while modules load, when an old browser still lacks `URL.canParse`.
    return undefined;
  }
}
