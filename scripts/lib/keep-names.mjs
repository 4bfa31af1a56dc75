/**
 * Pins the names of a module's classes that match `classes`, and of the functions that the client's entry points export. A
 * bundler renames both, and programs and logs show the names. esbuild's `keepNames` would slow down every closure.
 */
export function keepNames(source, classes) {
  const namesOf = (pattern) => [...source.matchAll(pattern)].map(([, name]) => name);
  const lines = [
    ...namesOf(/^(?:export )?class (\w+) /gm).filter((name) => classes.test(name)),
    ...namesOf(/^export (?:async function|function|const) (openKv|asDenoKv|cron)\b/gm),
  ].map((name) => `Object.defineProperty(${name}, 'name', { value: '${name}' });`);
  return [source, ...lines].join('\n');
}
