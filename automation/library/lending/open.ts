/** A resource that stays open until `close`, which may be called more than once. */
export interface Opened<T> {
  readonly value: T;
  readonly close: () => Promise<void>;
}

/** Keeps a resource open that is normally lent only for the duration of a callback. */
export function keepOpen<T>(lend: (use: (value: T) => Promise<void>) => Promise<void>): Promise<Opened<T>> {
  return new Promise((resolve, reject) => {
    const ended: Promise<void> = lend(
      (value) =>
        new Promise((release) => {
          const close = (): Promise<void> => {
            release();
            return ended;
          };
          resolve({ value, close });
        }),
    );
    ended.catch(reject);
  });
}
