/** Defines a JSON type whose operations apply in the order of their ids, so that any deterministic reducer converges. */
import { ORDERED_LAYOUT_BASE } from "../../ordering.ts";
import { jsonStoreOf } from "../define-json-store.ts";
import type { RefusalFilter, RefusedOp } from "../engine.ts";
import type {
  Inherited,
  JsonStoreDefinition,
  JsonStoreType,
  JsonVersion,
  WithInherited,
} from "../json-definition.ts";
import type { QueriesOf } from "../json-queries.ts";
import { orderedEngineOf, type Unsupported } from "./ordered-engine.ts";

/**
 * Like `defineJsonStore`, but `apply` may depend on the order. When a write arrives late or is cut, each node takes back
 * those that follow it and applies them again, so a `Refusal` can come and go. Throws `invalid-argument` if the definition
 * is invalid.
 *
 *     defineOrderedStore({
 *       type: "example:seats",
 *       op: z.object({ seat: z.string() }),
 *       apply(state, { seat }, { person }) {
 *         if (state.get(seat) !== undefined) throw new Refusal("the seat is taken");
 *         state.set(seat, person);
 *       },
 *       read: (state) => Object.fromEntries(state.entries()),
 *     });
 */
export function defineOrderedStore<
  Previous extends JsonStoreType = never,
  Input extends object = Inherited<Previous>["input"],
  Op = Inherited<Previous>["op"],
  Value = Inherited<Previous>["value"],
  Row = any,
  Schemas = {},
  Results = {},
>(
  definition: JsonVersion<
    Omit<JsonStoreDefinition<Input, Op, Value, Row, Schemas, Results>, Unsupported | "tracksPeople">,
    Previous
  >,
): JsonStoreType<
  Input,
  Value,
  WithInherited<
    Previous,
    QueriesOf<Schemas, Results> & {
      refusals: { args: RefusalFilter; result: RefusedOp<Op | Inherited<Previous>["refused"]>[] };
    }
  >,
  Op
> {
  const type = jsonStoreOf<Input, Value, never>(definition, orderedEngineOf);
  return Object.assign(type, { layout: ORDERED_LAYOUT_BASE + (type.layout ?? 1) });
}
