/**
 * Reads the client's public API with TypeDoc. TypeDoc needs a TypeScript below 7, so this folder has a lock file of
 * its own, which is installed into .tmp/ at the first use.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { installTool } from '../lib/install-tool.mjs';

const root = join(import.meta.dirname, '../..');

const { resolve } = createRequire(join(installTool('typedoc'), 'package.json'));
export const typedoc = await import(pathToFileURL(resolve('typedoc')).href);

/** The compiler expands the names in a type such as `KvReadOptions & …`. The type as written is easier to read. */
function keepDeclaredTypes(context, signature, node) {
  for (const [at, parameter] of (signature.parameters ?? []).entries()) {
    const declared = node?.parameters[at]?.type;
    if (declared) parameter.type = context.converter.convertType(context, declared);
  }
}

/** Returns a module for each file, with its exports and the types that they mention. */
export async function readModules(files) {
  const options = {
    entryPoints: files.map((file) => join(root, file)),
    plugin: [resolve('typedoc-plugin-missing-exports')],
    placeInternalsInOwningModule: true,
    excludeExternals: true,
    // Only internal constructors mention these, and they lead to most of the code.
    exclude: ['**/client/{internal/calls,internal/reads,transaction/attempt}.ts'],
    disableSources: true,
    skipErrorChecking: true,
    readme: 'none',
    sort: ['source-order'],
    sortEntryPoints: false,
    logLevel: 'Error',
    tsconfig: join(root, 'tsconfig.json'),
  };
  const app = await typedoc.Application.bootstrapWithPlugins(options);
  app.options.setCompilerOptions(options.entryPoints, app.options.getCompilerOptions(app.logger));
  app.converter.on(typedoc.Converter.EVENT_CREATE_SIGNATURE, keepDeclaredTypes);
  const exported = new Set();
  // This runs before the plugin adds the types that are not exported.
  const beforePlugin = ({ project }) => {
    for (const item of Object.values(project.reflections)) {
      exported.add(item);
      if (item.comment?.hasModifier('@internal'))
        project.removeReflection(item.isSignature() ? item.parent : item);
    }
  };
  app.converter.on(typedoc.Converter.EVENT_RESOLVE_BEGIN, beforePlugin, Infinity);
  const project = await app.convert();
  if (app.logger.hasErrors()) throw new Error('TypeDoc could not read the client');
  return { modules: project.children, exported };
}
