/** Everything that a log command must declare. docs/ARCHITECTURE.md shows how to add one. */
import type * as storageWire from '../../../protos/gen/storage.ts';
import type { CatalogReads } from '../catalog/catalog.ts';
import type { Effects, FindRecord } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { Admission, ClientCommand, Command } from '../model/command.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import type { Touches } from '../touches/touches.ts';

/** Each is also the name of a field in protos/storage.proto. An atomic operation is defined by its mutations. */
export type CommandKind = Exclude<Command['kind'], 'atomic'>;

/** Any applied state before the entry. */
export type EarlierState = {
  readonly find: FindRecord;
  readonly catalog: Pick<CatalogReads, 'findById' | 'slots'>;
};

/** `encode` and `decode` leave the origin to their caller. */
export type Behavior<Value, Input, Decoded> = {
  encode(command: Value): Input;
  /** Throws `UnknownFormatError` for unknown or malformed fields. */
  decode(wire: Decoded): Value;
  touches(command: Value, state: EarlierState): Touches;
  /** Must be deterministic (N-1). */
  apply(command: Value, at: ApplyPosition, state: Executor): Effects;
};

/** What a client's command takes of its database's rate limit, and of its turns on the leader. */
export type Cost =
  | {
      /** Counts toward `Quota.writesPerSecond`. */
      readonly writes: number;
      readonly checks: number;
      readonly bytes: number;
    }
  /** Passes every rate limit. Only for administration, sessions, and commands that end work which was paid for. */
  | 'exempt';

export type Costed<Value> = { cost(command: Value): Cost };

export type Definitions<Kinds extends CommandKind = CommandKind> = {
  readonly [Kind in Kinds]: Behavior<
    Extract<Command, { readonly kind: Kind }>,
    NonNullable<storageWire.ICommand[Kind]>,
    NonNullable<storageWire.Command[Kind]>
  > &
    (Kind extends ClientCommand['kind']
      ? Admission & Costed<Extract<Command, { readonly kind: Kind }>>
      : unknown);
};
