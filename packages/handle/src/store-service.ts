import type { StoreType } from "@lattice/store";

/** All that a caller needs of a store type. The node must have the type itself, so a page need not load its code twice. */
export interface StoreService<Client = unknown> extends Pick<
  StoreType<Client>,
  "type" | "service" | "client"
> {
  /** The camelCase names of the methods that may write. */
  readonly commands: readonly string[];
  /** Whether its queries feed live values, and so do not wait for the node's first sync. Default: false. */
  readonly readsAtOnce?: boolean;
}

export type CalledType<Client = unknown> = StoreType<Client> | StoreService<Client>;

export function isStoreService(value: unknown): value is StoreService {
  const { type, service, commands } = (value ?? {}) as Partial<StoreService>;
  return typeof type === "string" && Array.isArray(service?.methods) && Array.isArray(commands);
}

/** Returns their names as in the .proto file. */
export function commandsOf(type: CalledType): string[] {
  const isCommand = (name: string): boolean =>
    isStoreService(type) ? type.commands.includes(name) : type.methods.get(name)?.kind === "command";
  return type.service.methods.filter(({ localName }) => isCommand(localName)).map(({ name }) => name);
}
