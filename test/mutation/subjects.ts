/** The rules that `pnpm mutate` changes, and the tests that must notice. A rule counts only the tests of its own package. */

export interface Part {
  /** The patterns below start in this package. */
  readonly folder: string;
  readonly sources: readonly string[];
  /** Long random searches and tests with real disks are left out, because each survivor would run them all. */
  readonly tests: readonly string[];
}

export const SUBJECTS: Readonly<Record<string, readonly Part[]>> = {
  membership: [
    {
      folder: "packages/systemstore",
      // The other files hold texts, limits, and the formats of tokens and links.
      sources: [
        "src/{agreed,ancestry,apply-op,fold,invite-proof,revocation,roles,standing,system-state}.ts",
        "src/settle-*.ts",
        "src/{people,compat,cache}/*.ts",
      ],
      tests: ["test/**/!(contract|contract.ci).test.ts"],
    },
    { folder: "packages/kernel", sources: ["src/core/roster.ts"], tests: ["test/roster.test.ts"] },
  ],
  removal: [
    {
      folder: "packages/node",
      sources: [
        "src/features/membership/members/rules/*.ts",
        "src/features/membership/account/removal/{device-history,removal-rules}.ts",
      ],
      tests: ["test/membership/{revocation-*,invite-endings,child-cut,device-removal}.test.ts"],
    },
  ],
  keys: [
    {
      folder: "packages/keyring",
      sources: ["src/!(hpke|index|limits).ts"],
      tests: ["test/**/*.test.ts"],
    },
  ],
  leaving: [
    {
      folder: "packages/node",
      sources: ["src/features/membership/account/leaving/*-rules.ts"],
      tests: ["test/membership/{deletion,leaving,sign-out}-rules.test.ts"],
    },
  ],
  pruning: [
    {
      folder: "packages/kernel",
      sources: ["src/prune/*.ts"],
      tests: ["test/prune/*.test.ts", "test/log/in-steps.test.ts"],
    },
  ],
  recovery: [
    {
      folder: "packages/node",
      sources: [
        "src/features/membership/account/recovery/*.ts",
        "src/features/membership/account/sources/{explain-for-recovery,order-sources}.ts",
        "src/features/membership/account/move/{move-checks,renewal-plan,switch-steps,team-steps}.ts",
        "src/features/membership/account/data-move/data-move-rules.ts",
        "src/features/membership/people/judge-copy.ts",
      ],
      tests: ["test/membership/{recovery,move}-*.test.ts"],
    },
  ],
  quotas: [
    {
      folder: "packages/keeper",
      sources: [
        "src/accounts/{grant,keep-request,registry}.ts",
        "src/team/{quota,deposits,deposit-table}.ts",
      ],
      tests: ["test/rules/*.test.ts"],
    },
  ],
  rows: [
    {
      folder: "packages/types/rows",
      sources: ["src/{state,write,select,follow}/*.ts"],
      tests: ["test/**/!(contract|contract.ci).test.ts"],
    },
  ],
  hooks: [{ folder: "packages/sdk/react", sources: ["src/*.ts"], tests: ["test/*.test.ts"] }],
};
