/** Our own lint rules. .oxlintrc.json loads this plugin, and turns them on. */
import { noUnrelatedTuple } from "./no-unrelated-tuple.ts";

export default { meta: { name: "lattice" }, rules: { "no-unrelated-tuple": noUnrelatedTuple } };
