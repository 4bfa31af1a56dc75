import { expect, test, vi } from 'vitest';
import type { Gateway } from '../../../../service/index.ts';
import { asMonotonicMs } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/backup.ts';
import { BackupService } from '../../../../rpc/grpc/admin/backup-service.ts';
import { fullHeader } from '../../../storage/backup/samples.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { recordingCall } from '../../../support/rpc/recording-call.ts';
import { decodeRequest } from '../../../../rpc/codec/messages.ts';
import { backupMethods } from '../../../../api/index.ts';
import { defaultAccess } from '../../../../service/index.ts';
import { writeStream } from '../../../../rpc/grpc/stream-writer.ts';

/** A node that is behind until `catchUp`, and whose backups have one byte, which arrives after 15 s. */
function setUp() {
  const clock = new ManualClock();
  const events: string[] = [];
  const waiting: (() => void)[] = [];
  const catchUp = () => waiting.pop()?.();
  const barrier = new Promise((resolve) => {
    waiting.push(() => resolve({ confirm: () => true }));
  });
  const gateway = {
    state: { attempt: (read: () => unknown) => read() },
    tryLeaseRead: () => undefined,
    readBarrier: async () => await barrier,
  } as unknown as Gateway;
  const bytes = async function* () {
    await new Promise<void>((resolve) => {
      clock.after(15_000, resolve);
    });
    yield Buffer.of(7);
  };
  const service = new BackupService({
    gateway,
    clock,
    openBackup: () => {
      events.push('opened');
      return { header: fullHeader(), bytes: bytes(), close: () => void events.push('closed') };
    },
  });
  const save = (request: Uint8Array = Buffer.of(), checkAccess = (): void => undefined) => {
    const { call } = recordingCall();
    const sent: number[][] = [];
    vi.spyOn(call, 'tryWrite').mockImplementation((message, onSent) => {
      sent.push([...wire.SaveResponse.decode(message).data]);
      onSent();
      return true;
    });
    const stream = async () => {
      const action = service.save(decodeRequest(backupMethods.Save, request));
      const messages = action.run(asMonotonicMs(1e9), defaultAccess);
      const onGone = () => action.cancel?.();
      await writeStream(call, messages, { clock, method: backupMethods.Save, checkAccess, onGone });
    };
    const done = stream().catch((error: unknown) => error);
    return { call, sent, done };
  };
  return { clock, events, catchUp, save };
}

test('a backup begins after the read barrier, and a silent one sends keep-alives', async () => {
  const { clock, events, catchUp, save } = setUp();
  const { sent, done } = save();
  await clock.run();
  expect(events).toEqual([]);
  catchUp();
  await clock.advance(15_000);
  expect(await done).toBeUndefined();
  expect(sent).toEqual([[], [7]]);
  expect(events).toEqual(['opened', 'closed']);
});

test('a third backup is refused until one has ended', async () => {
  const { clock, catchUp, save } = setUp();
  catchUp();
  const running = [save(), save()];
  expect(await save().done).toMatchObject({ code: 'OVERLOADED' });
  await clock.advance(15_000);
  running.push(save());
  await clock.advance(15_000);
  for (const { done } of running) expect(await done).toBeUndefined();
});

test('a client that leaves releases the view at once', async () => {
  const { clock, events, catchUp, save } = setUp();
  catchUp();
  const { call } = save();
  await clock.run();
  call.onCancelled?.();
  expect(events).toEqual(['opened', 'closed']);
});

test('a revoked token and a malformed request get nothing', async () => {
  const { clock, events, catchUp, save } = setUp();
  catchUp();
  expect(await save(Buffer.of(0x0f)).done).toMatchObject({ code: 'INVALID_REQUEST' });
  const { sent, done } = save(Buffer.of(), () => {
    throw new Error('revoked');
  });
  await clock.advance(15_000);
  expect(await done).toMatchObject({ message: 'revoked' });
  expect([sent, events]).toEqual([[], ['opened', 'closed']]);
});
