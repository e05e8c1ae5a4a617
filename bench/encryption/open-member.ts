import { openRuntime, type Runtime } from "@lattice/runtime";

export const LOOPBACK: { host: string; port: number }[] = [{ host: "127.0.0.1", port: 0 }];

export function openMember(dataDirectory: string): Promise<Runtime> {
  return openRuntime({ dataDirectory, listen: LOOPBACK, serve: false, discovery: false, portMapping: false });
}
