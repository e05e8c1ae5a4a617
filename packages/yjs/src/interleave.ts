/** Yields the items of all sources as they come, and ends with the first source. The caller must end the others. */
export async function* interleave<T>(sources: readonly AsyncIterable<T>[]): AsyncIterable<T> {
  const ready: { iterator: AsyncIterator<T>; next: Promise<IteratorResult<T>> }[] = [];
  let wake = (): void => undefined;
  // `Promise.race` would leak a reaction for each item while another source is silent.
  const ask = (iterator: AsyncIterator<T>): void => {
    const next = iterator.next();
    const note = (): void => {
      ready.push({ iterator, next });
      wake();
    };
    next.then(note, note);
  };
  for (const source of sources) ask(source[Symbol.asyncIterator]());
  for (;;) {
    if (ready.length === 0) await new Promise<void>((resolve) => (wake = resolve));
    const { iterator, next } = ready.shift()!;
    const result = await next;
    if (result.done === true) return;
    yield result.value;
    ask(iterator);
  }
}
