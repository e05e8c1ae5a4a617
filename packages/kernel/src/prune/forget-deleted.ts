/** Lets a store type remove what its rows still hold of deleted data, so that an erasure takes that too. Driver. */
import { stateOf } from "../driver/state.ts";
import type { Store } from "../driver/store.ts";

export async function forgetDeleted(store: Store, signal?: AbortSignal): Promise<void> {
  const { commandContext, whenReadable } = stateOf(store).parts;
  const pacer = store.pacer(signal);
  const pause = async (): Promise<void> => {
    await pacer.pause();
    await whenReadable({ signal });
  };
  await whenReadable({ signal });
  await store.type.beforeErasure?.({ ...commandContext({ signal }), pause });
}
