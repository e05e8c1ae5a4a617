/** Matches the host name of a page at an IPv6 address, which is in brackets, or at an IPv4 address. */
const IP_ADDRESS = /^\[|^[\d.]+$/;

/** Whether this page can ask for passkeys. A passkey belongs to a domain, so a page at an IP address cannot. */
export function hasWebAuthn(): boolean {
  return "PublicKeyCredential" in globalThis && !IP_ADDRESS.test(location.hostname);
}
