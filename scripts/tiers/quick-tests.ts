/** The test files of `npm test`. They are quick, and need nothing but Node, on Linux, macOS or Windows. */
import { named, testsIn } from "./patterns.ts";

/** Most tests of these packages stay in one process, so a file counts as quick unless `NOT_QUICK` names it. */
const IN_PROCESS_PACKAGES = [
  "packages/{api,handle,kernel,keyring,kvstore,logstore,model,node,proto,store,sync,systemstore}/test",
  "packages/consensus/{bbolt,etcd-proto,mvcc,raft,raft-node}/test",
  "packages/proof/{check,testkit}/test",
  "packages/sdk/{app,browser,react}/test",
  "packages/types/*/test",
  "packages/wire/{http-client,rpc,system}/test",
  "apps/web/test",
];

export const QUICK: readonly string[] = [
  ...testsIn(...IN_PROCESS_PACKAGES, "test/repo", "test/vectors"),
  ...testsIn(
    "packages/consensus/cluster/test/{auth,lease,lock-election,machine,services,sessions,store,wire}",
  ),
  ...named(
    "test/docs",
    "readme console-blocks documents example-modules installs/versions map paths tutorial",
  ),
  // The following packages have many tests that start processes or need Linux, so their quick ones are named.
  ...named("apps/cli/test", "keys method-roles one-shot search transcripts version-line window/erase"),
  ...named("apps/cli/test/terminal", "colours json print"),
  ...named("packages/files/test", "*"),
  ...named("packages/keeper/test", "rules/* promises"),
  ...named("packages/net/test", "address certificates frames heartbeat peer-dialler staggered-race"),
  ...named("packages/runtime/test", "keeper-load rebuild store-service"),
  ...named("packages/runtime/test/network", "network-report"),
  ...named("packages/storage/test", "flush journal journal-frame lmdb-table memtable sorted-* faults/crash"),
  ...named("packages/wire/http/test", "conditions-and-ranges connect download json-writer metrics outcomes"),
];

/** Tests among those above that only CI runs. */
export const NOT_QUICK: readonly string[] = [
  // Real sockets and disks.
  "packages/consensus/raft-node/test/tcp.test.ts",
  ...named("packages/proof/testkit/test", "grpc-channel libp2p lmdb-storage"),
  ...named("packages/sdk/app/test", "folder keeper team opening/folder-preview"),
  "packages/types/rows/test/columns/saved-columns.test.ts",
  ...named("packages/wire", "rpc/test/client rpc/test/grpc-server system/test/semaphores"),
  // Long stories and searches, of about two seconds or more.
  ...testsIn("packages/node/test/scenes", "packages/sdk/app/test/{members,news,notices}"),
  ...named("packages/sdk/app/test/queries", "feeds growing"),
  ...named("packages/api/test", "attention circles/calls circles/keys"),
  ...named("packages/consensus/raft/test", "determinism"),
  ...named("packages/kernel/test", "convergence.property ingest past/query repair/damage revocation"),
  ...named("packages/node/test/features", "copy-store lost-log members people returns"),
  ...named("packages/proof", "check/test/large testkit/test/describe-store testkit/test/readme"),
  ...named("packages/sdk/app/test", "account activity/activity coming-back cuts docs/people"),
  ...named("packages/sdk/app/test", "live-queries lockout opening/reload"),
  ...named("packages/handle/test", "edges people pruning"),
  ...named("packages/sdk/react/test", "invites sessions unread use-field"),
  ...named("packages/sync/test", "session-convergence session-hostile"),
  ...named("packages/types", "list/test/list rows/test/history.property {rows,yjs}/test/contract"),
  ...named("packages/wire/rpc/test", "descriptors"),
  ...named("test/repo", "searches"),
];
