/** Classifies IP addresses, also in a browser. Pure. */
import { parseIPv4, parseIPv6 } from "@chainsafe/is-ip/parse";

const IPV4_IN_IPV6 = 0xffffn << 32n;

/** 0 unless `host` is an IP address. */
export function ipVersion(host: string): 0 | 4 | 6 {
  if (/(?:^|\.|:(?=\d+\.))0\d/.test(host) && host.includes(".")) return 0;
  if (host.includes(":")) return parseIPv6(host) === undefined ? 0 : 6;
  return parseIPv4(host) === undefined ? 0 : 4;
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

function numberOf(host: string): bigint | undefined {
  const bytes = host.includes(":") ? parseIPv6(host) : parseIPv4(host);
  const number = bytes?.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  return bytes?.length === 4 ? IPV4_IN_IPV6 | number! : number;
}
