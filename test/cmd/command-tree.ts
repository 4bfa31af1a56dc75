/** The declared commands, for tests that read them and run none. */
import type { Command } from 'commander';
import { expect } from 'vitest';
import { declareProgram } from '../../cmd/program.ts';
import { immediateClock } from '../support/immediate-clock.ts';
import { FakeIo } from './fake-io.ts';

const unused = (): never => expect.unreachable('no command runs');

export const declareCommands = (): Command =>
  declareProgram({
    io: new FakeIo(),
    clock: immediateClock,
    version: '0',
    openClient: unused,
    randomBytes: unused,
    serve: unused,
    up: unused,
    bench: unused,
    sim: unused,
    chaos: unused,
  });

export const nameOf = (command: Command): string =>
  command.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();

export const descendantsOf = (command: Command): Command[] =>
  command.commands.flatMap((child) => [child].concat(descendantsOf(child)));
