/** The module that `loadLevel` imports. A bundler's chunk of a CommonJS package would have no named exports. */
export { ClassicLevel } from 'classic-level';
