/**
 * For the command of release 0.1, which names no snapshot format and could not restore etcd's. It differs from
 * etcd's clients in that it uses grpc-js and requires a leader.
 */
export function isClientOfRelease01(headers: { get(name: string): string | undefined }): boolean {
  return (
    headers.get("hasleader") === "true" && headers.get("user-agent")?.startsWith("grpc-node-js/") === true
  );
}
