// How high rows are: as measured, or else the extra height of their content plus what measured rows have beyond theirs.

const firstGuess = 32;
const leastGuess = 20;
const most = 4000; // keys; beyond it the oldest is forgotten, and measured again when it is shown

export class Heights {
  private readonly known = new Map<string, { height: number; base: number }>();
  private sum = 0;
  private guess = firstGuess;

  set(key: string, height: number, extra: number): boolean {
    if (height <= 0) return false; // not laid out
    const old = this.known.get(key);
    if (old?.height === height) return false;
    this.sum += height - extra - (old?.base ?? 0);
    this.known.set(key, { height, base: height - extra });
    if (this.known.size > most) this.forget(this.known.keys().next().value!);
    return true;
  }

  private forget(key: string): void {
    this.sum -= this.known.get(key)?.base ?? 0;
    this.known.delete(key);
  }

  /** Replaces a guess that is more than a tenth off, and reports that. Each new guess moves all rows. */
  revise(): boolean {
    const average = Math.max(leastGuess, this.sum / this.known.size);
    const isOff = Math.abs(average - this.guess) > average / 10;
    if (isOff) this.guess = average;
    return isOff;
  }

  /** Where each row begins, and after the last one the whole height. */
  tops(keys: readonly string[], extras: readonly number[]): number[] {
    const tops = [0];
    let at = 0;
    for (const [i, key] of keys.entries()) {
      at += this.known.get(key)?.height ?? this.guess + (extras[i] ?? 0);
      tops.push(at);
    }
    return tops;
  }
}
