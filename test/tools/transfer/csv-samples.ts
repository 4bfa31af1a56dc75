import { encodeKey } from '../../../api/model/index.ts';
import { deserialize, serialize } from '../../../api/values/index.ts';

export const entryOf = (
  parts: Parameters<typeof encodeKey>[0],
  value: unknown,
  expireAtMs?: number,
) => ({
  kind: 'entry',
  key: encodeKey(parts),
  value:
    value instanceof Uint8Array
      ? { encoding: 'bytes', bytes: value }
      : { encoding: 'v8', bytes: serialize(value) },
  expireAtMs,
});

/** Ignores how V8 has encoded the value. */
export const contentOf = (item: {
  key: Uint8Array;
  value: { encoding: string; bytes: Uint8Array };
  expireAtMs: unknown;
}) => [
  [...item.key],
  item.value.encoding,
  item.value.encoding === 'v8' ? deserialize(item.value.bytes) : [...item.value.bytes],
  item.expireAtMs,
];

const lookalike = 'note:null or';

/** What the golden tables hold. Some of the texts look like the forms that a later release gave a meaning. */
export const goldenEntries = [
  entryOf(
    ['u', 1],
    { name: 'Zoë "Z"', zip: '01067', kg: 1.234, at: new Date(0), ok: true, note: '', gone: null },
    Date.UTC(2200, 0),
  ),
  entryOf(['u', 2], {
    name: "=1+1\n'=a\n=b",
    zip: 'null',
    kg: 0.1 + 0.2,
    note: "a\r\n'=b;+c",
    gone: new Date(1),
    id: 1_234_567_890_123_456_789n,
  }),
  entryOf(['u', 3], {
    name: '"quoted"',
    zip: "'null",
    note: '\\N',
    gone: null,
    tags: ['a;=b', -1],
  }),
  entryOf(['u', 4], { name: '$key', zip: 'name', note: null, gone: null, [lookalike]: 1 }),
  entryOf(['v', 'a,+b'], '(2 rows)', Number.MAX_SAFE_INTEGER),
  entryOf(['w'], ''),
];
