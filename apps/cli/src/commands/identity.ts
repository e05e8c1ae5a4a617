/** Commands that export a node's identity, and import it into another data directory. */
import type { Flag } from "../line/flags.ts";
import type { Command } from "./command.ts";

const PASSPHRASE_FILE: Flag = {
  name: "passphrase-file",
  value: "FILE",
  help: "the passphrase is the first line of FILE",
};

export const identityCommands: readonly Command[] = [
  {
    path: ["node", "identity", "export"],
    json: { text: '{"public_key", "file", "sealed"}' },
    group: "node",
    needsNoNode: true,
    summary: "Save this node's identity to a new file, as a backup or to move the node; - prints it",
    positionals: [{ name: "file" }],
    flags: [
      {
        name: "passphrase",
        help: "encrypt it; asks for a passphrase unless LATTICE_PASSPHRASE is set",
      },
      PASSPHRASE_FILE,
    ],
    run: async (context, args) => (await import("../identity/export.ts")).exportIdentity(context, args),
  },
  {
    path: ["node", "identity", "import"],
    json: { text: '{"public_key", "data"}' },
    group: "node",
    needsNoNode: true,
    summary: "Import an exported identity into a new data directory",
    positionals: [{ name: "file" }],
    flags: [
      {
        name: "passphrase",
        help: "accept only an encrypted file; asks for the passphrase unless LATTICE_PASSPHRASE is set",
      },
      PASSPHRASE_FILE,
    ],
    run: async (context, args) => (await import("../identity/import.ts")).importIdentity(context, args),
  },
];
