/**
 * Options of Node.js for processes that simulate seed after seed.
 *
 * Most of what a simulation allocates dies at once; a larger nursery saves a tenth of the time. Clients are refused all the
 * time, and where in the code an error was made costs up to another tenth: `kvorum sim` repeats a seed with it. Messages and commands
 * have more than the four shapes for which V8 makes fast code by itself, and what only some seeds run is not to be compiled anew each time.
 */
export const execArgv = [
  '--min-semi-space-size=64',
  '--no-flush-bytecode',
  '--max-semi-space-size=64',
  '--stack-trace-limit=0',
  '--max-valid-polymorphic-map-count=16',
];
