/** Refuses an option that the adapter would ignore, such as one of another store. */
export function checkKnownOptions(options: object, names: readonly string[]): void {
  const known = ['kv', 'prefix', ...names, 'timeoutMs', 'failFast'];
  for (const [name, value] of Object.entries(options)) {
    if (value !== undefined && !known.includes(name))
      throw new TypeError(`there is no option ${name}; the options are ${known.join(', ')}`);
  }
}
