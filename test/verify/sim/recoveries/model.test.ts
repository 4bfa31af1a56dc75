import { expect, test } from 'vitest';
import { LossModel } from '../../../../verify/sim/recoveries/model.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';

const ignore = () => undefined;

function setUp() {
  const findings = new Findings(() => 0);
  const model = new LossModel({ findings, count: ignore, cluster: { trace: ignore } });
  const shop = model.addDatabase();
  const [early, late] = ['entry', 'blob'].map((kind) =>
    Object.assign(model.addWrite(shop, kind), { isAcknowledged: true }),
  );
  return { findings, model, shop, early, late };
}

/** A site, or a copy of one, that holds database 1. */
function ownership(state, writes) {
  const catalog = {
    findById: () => ({ number: 1 }),
    slots: { of: (number) => number },
    directory: { ownershipOf: (number) => ({ state: number === 1 ? state : 'absent' }) },
  };
  const findStored = (stored) => writes.find(({ key }) => stored.endsWith(key))?.id;
  return { at: 1, latest: { state: { catalog, findStored } } };
}

test.each([
  ['the owner loses the writes since', 'owned', 1, undefined],
  ['the owner loses no earlier write', 'owned', 0, 'lost write'],
  ['a former owner loses nothing', 'departed', 1, 'lost write'],
])('with a copy that is put back, %s', (_, state, foundCount, rule) => {
  const { findings, model, early, late } = setUp();
  model.announceLoss(ownership(state, [early, late]), ownership('owned', [early]), []);
  model.audit(new Set([early.key].slice(0, foundCount)));
  expect(findings.first?.rule).toBe(rule);
});

test('a write that has survived its announced loss must last', () => {
  const { findings, model, early, late } = setUp();
  model.announceLoss(ownership('owned', [early, late]), undefined, []);
  model.audit(new Set([early.key]));
  expect(findings.first).toBeUndefined();
  model.audit(new Set());
  expect(findings.first?.message).toContain(early.id);
});

test('only a replacement lets a database show the data of another', () => {
  const { findings, model, shop, early } = setUp();
  const [kept, other] = [model.addDatabase(), model.addDatabase()];
  shop.heirs.push(kept);
  model.onSeen(kept, early.key, early.id);
  expect(findings.first).toBeUndefined();
  model.onSeen(other, early.key, early.id);
  expect(findings.first?.rule).toBe('isolation');
});

test('a blob must have its own content', () => {
  const { findings, model, shop, early, late } = setUp();
  model.onSeen(shop, late.key, early.id);
  expect(findings.first?.rule).toBe('isolation');
});

test('a forced move must take the newest copy', () => {
  const { findings, model, shop, early, late } = setUp();
  const copies = [[early], [early, late]];
  model.onForced(shop, copies[1], copies);
  expect(findings.first).toBeUndefined();
  model.onForced(shop, copies[0], copies);
  expect(findings.first?.rule).toBe('lost write');
});

test.each(['versionstamp', 'session id', 'upload id', 'message id'])(
  'a database may give a %s to only one holder',
  (kind) => {
    const { findings, model } = setUp();
    model.repeats.onGiven('shop', kind, 7, 'w1');
    model.repeats.onGiven('shop', kind, 7, 'w1');
    model.repeats.onGiven('blog', kind, 7, 'w2');
    expect(findings.first).toBeUndefined();
    model.repeats.onGiven('shop', kind, 7, 'w2');
    expect(findings.first?.rule).toBe(`repeated ${kind}`);
  },
);
