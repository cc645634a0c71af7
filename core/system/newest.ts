/** A buffer that keeps only the most recent items. Its size is limited because a test may print millions of lines. */
export class Newest<T> {
  #items: T[] = [];
  #count = 0;

  constructor(readonly most: number) {}

  add(item: T): void {
    this.#count++;
    this.#items.push(item);
    // Trim in batches: shifting the array on every call would dominate the cost per line.
    if (this.#items.length >= 2 * this.most) this.#items = this.items();
  }

  items(): T[] {
    return this.#items.slice(-this.most);
  }

  /** The number of older items that were dropped. */
  get leftOut(): number {
    return Math.max(0, this.#count - this.most);
  }
}
