/**
 * What the users of one database have used of a rate, and not paid for yet (U-4). Payments are divided equally among the
 * debtors, and each user waits only for that user's own debt. A user without debt takes no memory.
 */

/** One huge list must not lock its reader out for hours. */
export const debtSecondsMax = 60;
/** Beyond either bound all users wait. Otherwise an application could evade its limit with ever new users. */
const totalSecondsMax = 4 * debtSecondsMax;
const debtorsMax = 20_000;
/** The debtors together may owe this much without waiting, which bridges the time between payments. */
const overdraftSeconds = 0.1;

export class UserDebts {
  readonly #debts = new Map<string, { tokens: number }>();
  #total = 0;

  get size(): number {
    return this.#debts.size;
  }

  has(user: string): boolean {
    return this.#debts.has(user);
  }

  /** Returns 1 at the bound on all debts. */
  fullness(perSecond: number): number {
    return Math.max(this.#total / (totalSecondsMax * perSecond), this.size / debtorsMax);
  }

  /** Estimates the user's wait, if the user first takes `ahead`. */
  delayMs(user: string, ahead: number, perSecond: number): number {
    const owed = (this.#debts.get(user)?.tokens ?? 0) + ahead;
    const excess = owed * Math.max(1, this.size) - overdraftSeconds * perSecond;
    return excess <= 0 ? 0 : Math.ceil((1000 * Math.min(excess, this.#total + ahead)) / perSecond);
  }

  add(user: string, tokens: number, perSecond: number): void {
    const debt = this.#debts.get(user) ?? { tokens: 0 };
    const added = Math.min(tokens, debtSecondsMax * perSecond - debt.tokens);
    debt.tokens += added;
    this.#total += added;
    this.#debts.set(user, debt);
  }

  /** Returns the part of `tokens` that was used. */
  pay(tokens: number, perSecond: number): number {
    const isEnough = tokens >= this.#total;
    let [left, debtors] = [tokens, this.size];
    this.#total = 0;
    for (const [user, debt] of this.#debts) {
      const paid = isEnough ? debt.tokens : Math.min(debt.tokens, left / debtors);
      left -= paid;
      debtors -= 1;
      // The limit may have been lowered.
      debt.tokens = Math.min(debt.tokens - paid, debtSecondsMax * perSecond);
      this.#total += debt.tokens;
      if (debt.tokens === 0) this.#debts.delete(user);
    }
    return tokens - left;
  }
}
