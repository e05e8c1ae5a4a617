/** Everything that Lattice needs from an operating system, and that differs between them. test/contract.test.ts checks it. */

export interface System extends Machine, Privacy, Disks, Locks, Sockets, Signals, Memory {}

interface Machine {
  /** The directory in which the user's programs keep their data. */
  readonly dataHome: (env: NodeJS.ProcessEnv) => string;
  /** Changes when the machine starts, and so may have lost writes that were not synced. Undefined if it is unknown. */
  readonly bootId: () => string | undefined;
  /** Tells a process from a later one with the same id. Undefined if it is unknown. */
  readonly processStart: (pid: number) => string | undefined;
  /** How many files this process may have open. Undefined if it is unknown. */
  readonly descriptorLimit: () => number | undefined;
  /** Node's name, such as "ENOSPC", for the number that a native library reports. */
  readonly errorName: (number: number) => string | undefined;
  /** Quotes a word for the user's shell, if necessary. */
  readonly quote: (word: string) => string;
}

interface Privacy {
  /** Like `mkdirSync`. Only this user can open the directory, from the first moment. */
  readonly makePrivateDirectory: (path: string) => void;
  /** Like `openSync`. If it creates the file, only this user can open that, from the first moment. */
  readonly openPrivate: (path: string, flags: "w" | "wx" | "a" | "a+" | "update") => number;
  readonly exposureOf: (path: string) => Exposure;
}

/** What other users can do with a file or a directory. Administrators do not count. */
export interface Exposure {
  readonly isPrivate: boolean;
  readonly isWritable: boolean;
  /** In the system's terms, such as "mode 644". */
  readonly rights: string;
  /** The command that makes it private. */
  readonly remedy: string;
}

interface Disks {
  /** Makes earlier writes to a file, or to the entries of a directory, durable, whichever process made them. */
  readonly sync: (path: string) => void;
  readonly syncInBackground: (path: string) => Promise<void>;
  /** Whether a write that asks to be durable passes the disk's own cache. If not, it needs a `sync`. */
  readonly writesThrough: boolean;
  /** Like `renameSync`. It waits a moment for other programs that are in the way. */
  readonly rename: (from: string, to: string) => void;
  readonly renameInBackground: (from: string, to: string) => Promise<void>;
  /** Whether a rename can replace a file that is open. */
  readonly replacesOpenFiles: boolean;
  /** The name of the network file system that holds an existing path; undefined for a local one. */
  readonly networkDiskOf: (path: string) => string | undefined;
}

interface Locks {
  /**
   * Locks an open file until the descriptor is closed or the process ends. Works across containers, in which
   * process ids mean nothing, and hinders no read or write. Returns false if another descriptor has the lock.
   */
  readonly lockFile: (fd: number) => boolean;
  /**
   * Locks LMDB's lock file against other processes. It must be repeated after this process has closed any descriptor
   * of that file. Returns false if another process has the lock, or on POSIX systems has the database open.
   */
  readonly lockLmdb: (fd: number) => boolean;
  /** Must precede each opening of a database. It may replace LMDB's lock file, which must exist. */
  readonly prepareLmdbLock: (path: string) => void;
}

/** A socket has a path in a directory. sockets.ts builds on these. */
interface Sockets {
  readonly socketPathBytesMax: number;
  /** Returns a path to the same place that is short enough for a socket's address. One that fits stays as it is. */
  readonly shortPath: (path: string) => ShortPath;
  /** Creates a socket at a free path. `listen` gets the address for Node. Afterwards, only this user can connect. */
  readonly createSocket: (path: string, listen: (address: string) => Promise<void>) => Promise<void>;
  readonly isSocket: (path: string) => boolean;
  /** The address that Node connects to. It may change when the server restarts. May throw `unavailable` if that is too busy to tell. */
  readonly socketAddress: (path: string) => string;
  /** Whether the user must let each program reach the local network. Without that, its connections find no route. */
  readonly guardsLocalNetwork: boolean;
}

/** It is valid only in this process, until it is disposed of. `path` changes if its directory is replaced. */
export interface ShortPath extends Disposable {
  readonly path: string;
}

export type SignalName = "SIGINT" | "SIGTERM" | "SIGHUP";

interface Signals {
  /** Returns a function that removes the handler. */
  readonly onSignal: (name: SignalName, handler: () => void) => () => void;
  /** Interrupts the whole foreground job, as Ctrl-C does. */
  readonly interrupt: () => void;
  /** Ends this process by a signal, if the system tells that from an exit code. */
  readonly endBySignal: (name: SignalName) => void;
}

/** Only Linux needs these, which runs on small machines and on disks with copy-on-write. Elsewhere they do nothing. */
interface Memory {
  /** Whether the process has the address space to map this much more. */
  readonly canMap: (bytes: number) => boolean;
  /** Makes the existing memory map of a file private if a write to it could fail on a full disk. */
  readonly unshareMap: (path: string) => void;
  /** From now on, blocks of this size take memory only for their used pages. */
  readonly mapLargeBlocks: (bytes: number) => void;
  readonly returnFreeMemory: () => void;
}

/** What a command needs to find a running node, and to end. */
export type Basics = Pick<
  System,
  "dataHome" | "shortPath" | "socketAddress" | "onSignal" | "interrupt" | "endBySignal"
>;
