// Minifies a bundle as a whole program: it also drops unused members, and renames the properties that stay inside it.
//
// A property keeps its name if users see it, if the platform has one of that name, or if the bundle has it as a string.
// So code must not compute a property's name, or send the keys of an object literal elsewhere.
import { transformSync } from 'esbuild';
import { minify } from 'terser';
import { withClosures } from './closures.mjs';
import { thrower, withAliases, withArrows, withThrower, withTypeTests } from './short-forms.mjs';
import { parse } from './syntax.mjs';
import { usesOf, withConstants, withEnumsInlined, withoutUnused } from './unused.mjs';

const words = (text) => text.split(/\s+/);

/** The names of the platform, which terser does not export. */
const { domprops } = await import(new URL('tools/domprops.js', import.meta.resolve('terser')).href);
/** What that list lacks. */
const runtimeNames = words(
  'BadResource KvU64 errors getBuiltinModule pull return setMaxListeners throw',
);
/** The platform or a string has these names too, but only by coincidence. */
const ownNames =
  words(`access after changed channel compare connect data delivery details encoding ended entry event finish
  first head hints index int32 isConnected layout messages options padding pages path PERMISSION_DENIED position readValue
  release request response run send sender session setEnd share stats subscribe take uint32 upload version view writeValue
  commits committed conflict failed keepAlive progress range resync retry drop verify`);

/** `kept` are the names that users see. `constants` has the properties whose values are known. */
export async function shrink(bundle, { kept, constants }) {
  const reserved = new Set([
    ...kept,
    ...runtimeNames,
    ...domprops.filter((name) => !ownNames.includes(name)),
  ]);
  let code = withEnumsInlined(withConstants(bundle, constants));
  for (let before; code !== before;) {
    before = code;
    const simplified = transformSync(code, {
      format: 'esm',
      treeShaking: true,
      minifySyntax: true,
    });
    code = withoutUnused(simplified.code, reserved);
  }
  const program = parse(code);
  const exported = program.body.at(-1).specifiers.map(({ local }) => local.name);
  const { strings } = usesOf(program);
  const internal = [...new Set(code.match(/\w+/g))].filter(
    (name) => !reserved.has(name) && (!strings.has(name) || ownNames.includes(name)),
  );
  const renamed = transformSync(withThrower(withClosures(code)), {
    minifySyntax: true,
    mangleProps: new RegExp(`^(?:${internal.join('|')})$`),
  });
  const minified = await minify(renamed.code, {
    module: true,
    ecma: 2022,
    compress: {
      passes: 2,
      reduce_funcs: false,
      pure_getters: true,
      keep_fargs: false,
      unsafe_arrows: true,
    },
    mangle: { reserved: exported },
  });
  const shortened = await minify(withAliases(thrower + withTypeTests(withArrows(minified.code))), {
    module: true,
    compress: false,
    mangle: { reserved: exported },
    // Node.js prints the whole line of an uncaught error.
    format: { max_line_len: 500 },
  });
  return shortened.code;
}
