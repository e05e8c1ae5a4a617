/**
 * Stands in for a device whose code is loaded at its first call. So a program can show its *preview*, the last rows that
 * it has saved, before it loads the node.
 */
import { Share, type CalledType, type Calls, type Device } from "@lattice/handle";
import { shareOf } from "../account/device-calls.ts";

/** Runs `use` with the device once that is loaded. The uses run in the order of their calls. */
type WhenLoaded = <T>(use: (device: Device) => T | Promise<T>) => Promise<T>;

/** If `load` fails, each call gets its error. */
export function lateDevice(load: () => Promise<Device>): Device {
  let loading: Promise<Device> | undefined;
  let loaded: Device | undefined;
  const whenLoaded: WhenLoaded = (use) => (loading ??= load()).then((device) => use((loaded = device)));

  const late = <Name extends Exclude<keyof Device, "share">>(method: Name) =>
    ((...args: unknown[]) =>
      whenLoaded((device) => Reflect.apply(device[method], device, args) as unknown)) as Device[Name];

  return {
    open: late("open"),
    join: late("join"),
    create: late("create"),
    newPhrase: late("newPhrase"),
    signOut: late("signOut"),
    share: (type) => loaded?.share(type) ?? new LateShare(whenLoaded, type),
  };
}

class LateShare extends Share {
  readonly #whenLoaded: WhenLoaded;
  readonly #share: Promise<Share>;
  readonly calls: Calls;

  constructor(whenLoaded: WhenLoaded, type: CalledType) {
    super();
    const share = whenLoaded((device) => shareOf(device, type));
    // Each call reports the error.
    share.catch(() => undefined);
    this.#whenLoaded = whenLoaded;
    this.#share = share;
    this.calls = {
      request: (name, argument, options) => share.then(({ calls }) => calls.request(name, argument, options)),
      async *stream(name, first, options) {
        yield* (await share).calls.stream(name, first, options);
      },
    };
  }

  another(type: CalledType): Share {
    this.assertOpen();
    return new LateShare(this.#whenLoaded, type);
  }

  override async firstSync(store: string): Promise<void> {
    await (await this.#share).firstSync(store);
  }

  protected async release(store: string | undefined): Promise<void> {
    // A device that has failed to load has nothing to close.
    await (await this.#share.catch(() => undefined))?.close(store);
  }
}
