/**
 * Pins the names of a module's classes that match `pattern`. A bundler renames classes, and programs and logs show their
 * names. esbuild's `keepNames` would slow down every closure.
 */
export function keepClassNames(source, pattern) {
  const lines = [...source.matchAll(/^(?:export )?class (\w+) /gm)]
    .filter(([, name]) => pattern.test(name))
    .map(([, name]) => `Object.defineProperty(${name}, 'name', { value: '${name}' });`);
  return [source, ...lines].join('\n');
}
