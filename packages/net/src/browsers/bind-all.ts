/**
 * Binds the first host, on a free port if the wanted one is taken, and then as many others as possible on the same port.
 * `bind` returns the port.
 */
export async function bindAll(
  { hosts: [first, ...others], port: wanted }: { hosts: readonly string[]; port: number },
  bind: (host: string, port: number) => Promise<number>,
): Promise<{ hosts: string[]; port: number }> {
  const port = await bind(first!, wanted).catch(() => bind(first!, 0));
  const hosts = [first!];
  // The result leaves out a host on which the port is taken.
  for (const host of others) if ((await bind(host, port).catch(() => 0)) === port) hosts.push(host);
  return { hosts, port };
}
