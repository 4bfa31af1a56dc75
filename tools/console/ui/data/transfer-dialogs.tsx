/** Export and import. The server runs them, and these dialogs poll their status. */
import { skipToken, useMutation } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import type { ReactNode } from 'react';
import type { IfExists, Part, TransferStatus, Versionstamps } from '../../server/data/types.ts';
import { api, ApiError, downloadUrl, hasData, useReading, withQuery } from '../api/index.ts';
import type { Reading } from '../api/index.ts';
import {
  Button,
  CloseButton,
  Dialog,
  Field,
  formatBytes,
  formatCount,
  Notice,
  plural,
  sentence,
  toast,
} from '../components/index.ts';
import { ImportFields, type TextFields } from './import-fields.tsx';
import { Scope } from './text.tsx';
import { pathOf } from './view.ts';
import type { Db } from './view.ts';

const pollMs = 250;
/** In base64, a chunk fits the body of a request. */
const chunkBytes = 2 * 1024 * 1024;

const afterStop = 'What it has written stays, and an import of the same file can resume it.';

const phases = { exporting: 'Exporting', checking: 'Checking', importing: 'Importing' };
const formats = {
  ndjson: ['NDJSON', 'One entry on each line. @deno/kv-utils and kv-toolbox read it.'],
  sqlite: ['SQLite', 'A file that Deno.openKv opens. The download starts once it is complete.'],
  csv: ['CSV', 'A table for spreadsheets, with a column for each field.'],
} as const;
const separators = {
  ',': ['Comma', 'For spreadsheets that write 1.5, and for most programs.'],
  ';': ['Semicolon', 'For spreadsheets that write 1,5.'],
} as const;
const choices = {
  fail: ['Import nothing', 'The first such key is reported.'],
  skip: ['Skip it', 'The stored entry stays.'],
  overwrite: ['Overwrite it', 'The entry in the file replaces the stored one.'],
} as const;
const stampChoices = {
  map: [
    'Change the keys',
    'A leading 0100 becomes 0001, so new keys sort last. Values stay as they are.',
  ],
  keep: ['Leave the keys as they are', 'New keys from commitVersionstamp() sort before them.'],
} as const;

export function ExportDialog(props: {
  db: Db;
  parts: readonly Part[];
  onClose: () => void;
}): ReactNode {
  const { db, parts, onClose } = props;
  const [format, setFormat] = useState<keyof typeof formats>('ndjson');
  const [separator, setSeparator] = useState<keyof typeof separators>(',');
  const start = useMutation({
    mutationFn: async () => {
      const path = await openTransfer();
      const href = downloadUrl(`${path}/export`, { db, prefix: pathOf(parts), format, separator });
      Object.assign(document.createElement('a'), { href, download: '' }).click();
      return path;
    },
  });
  const status = useStatus(start.data);
  const isBusy = start.isPending || (start.isSuccess && !hasEnded(status));
  return (
    <Dialog
      title="Export"
      db={db}
      loss={
        isBusy ? 'The download goes on, and you will not see whether it is complete.' : undefined
      }
      isBusy={isBusy}
      error={start.error}
      outcome={<TransferProgress status={status} verb="Exported" />}
      onEdit={() => !isBusy && start.reset()}
      onClose={onClose}
      onSubmit={async () => await start.mutateAsync()}
      footer={
        <>
          <CloseButton>Close</CloseButton>
          <Button type="submit" variant="primary" icon="download" busy={isBusy}>
            Download
          </Button>
        </>
      }
    >
      <p>
        Downloads the entries <Scope db={undefined} parts={parts} />
        {parts.length === 0 &&
          format !== 'csv' &&
          ', with the indexes, schedules and queued messages'}
        .
      </p>
      <Choice legend="Format" options={formats} value={format} onChange={setFormat} />
      {format === 'csv' && (
        <Choice legend="Separator" options={separators} value={separator} onChange={setSeparator} />
      )}
    </Dialog>
  );
}

export function ImportDialog({ db, onClose }: { db: Db; onClose: () => void }): ReactNode {
  const [file, setFile] = useState<File>();
  const [ifExists, setIfExists] = useState<IfExists>('fail');
  const [text, setText] = useState<TextFields>({});
  const [resumes, setResumes] = useState(false);
  const [versionstamps, setVersionstamps] = useState<Versionstamps>();
  const [sentBytes, setSentBytes] = useState(0);
  const transfer = useRef<Promise<string>>(undefined);
  const start = useMutation({
    mutationFn: async (chosen: File) => {
      void stop(transfer.current);
      transfer.current = openTransfer();
      const path = await transfer.current;
      for (let offset = 0; offset < chosen.size; offset += chunkBytes) {
        setSentBytes(offset);
        const base64 = await toBase64(chosen.slice(offset, offset + chunkBytes));
        await api.post(`${path}/upload`, { offset, base64 }).catch((error: unknown) => {
          throw isUnanswered(error)
            ? new Error('The upload broke off, so nothing was imported.')
            : error;
        });
      }
      await api
        .post(withQuery(`${path}/import`, { db }), {
          ifExists,
          resumes,
          versionstamps,
          fileName: chosen.name,
          ...text,
          // The status tells whether the import has started.
        })
        .catch((error: unknown) => {
          if (!isUnanswered(error)) throw error;
        });
      return path;
    },
  });
  useEffect(() => () => void stop(transfer.current), []);
  const status = useStatus(start.data);
  const { state, asksForVersionstamps = false } = hasData(status) ? status.data : {};
  const isBusy = start.isPending || (start.isSuccess && !hasEnded(status) && state !== 'waiting');
  const close = (): void => {
    if (isBusy)
      void stop(transfer.current).then((isStopped) =>
        toast(
          isStopped
            ? `Import stopped. ${afterStop}`
            : 'The console did not respond, so the import may go on.',
          'danger',
        ),
      );
    onClose();
  };
  const isFilled = (file !== undefined || Object.values(text).some(Boolean)) && state !== 'done';
  const outcome = (
    <>
      {start.isPending && (
        <Meter value={sentBytes} max={start.variables.size}>
          Uploading: {formatBytes(sentBytes)} of {formatBytes(start.variables.size)}
        </Meter>
      )}
      {state === 'waiting' ? (
        <Notice tone="warning">The import has not started, because its request was lost.</Notice>
      ) : (
        <TransferProgress status={status} verb="Imported" />
      )}
      {(versionstamps !== undefined || asksForVersionstamps) && (
        <Choice
          legend="Keys that hold versionstamps of Deno Deploy"
          options={stampChoices}
          value={versionstamps}
          onChange={setVersionstamps}
        />
      )}
    </>
  );
  return (
    <Dialog
      title="Import"
      db={db}
      loss={
        isBusy
          ? `The import stops. ${afterStop}`
          : isFilled
            ? 'Your choices are not saved.'
            : undefined
      }
      isBusy={isBusy}
      error={start.error}
      outcome={outcome}
      onClose={close}
      onSubmit={async () => file && (await start.mutateAsync(file))}
      footer={
        <>
          {isBusy ? <CloseButton>Stop</CloseButton> : <Button onClick={close}>Close</Button>}
          <Button type="submit" variant="primary" icon="upload" busy={isBusy}>
            Import
          </Button>
        </>
      }
    >
      <Field
        label="File"
        hint="JSON, NDJSON, CSV or Deno's SQLite file, gzipped or not. All of it is checked before anything is written."
      >
        {(control) => (
          <input
            {...control}
            type="file"
            required
            disabled={isBusy}
            onChange={(event) => {
              setFile(event.target.files?.[0]);
              setVersionstamps(undefined);
              start.reset();
            }}
          />
        )}
      </Field>
      <ImportFields fields={text} onChange={setText} />
      <Choice
        legend="If a key already exists"
        options={choices}
        value={ifExists}
        onChange={setIfExists}
      />
      <label className="row">
        <input
          type="checkbox"
          checked={resumes}
          onChange={(event) => setResumes(event.target.checked)}
        />
        Resume an unfinished import of this file, after what it has written
      </label>
    </Dialog>
  );
}

function isUnanswered(error: unknown): boolean {
  return error instanceof ApiError && error.code === 'OUTCOME_UNKNOWN';
}

function isForgotten(error: unknown): boolean {
  return error instanceof ApiError && error.code === 'NOT_FOUND';
}

/** Returns the path of the new transfer. */
async function openTransfer(): Promise<string> {
  const { id } = await api.post<{ id: string }>('/data/transfers');
  return `/data/transfers/${id}`;
}

/** Returns false if the transfer may go on. One that the server no longer knows has stopped already. */
async function stop(transfer: Promise<string> | undefined): Promise<boolean> {
  try {
    if (transfer !== undefined) await api.delete(await transfer);
    return true;
  } catch (error) {
    return isForgotten(error);
  }
}

async function toBase64(chunk: Blob): Promise<string> {
  return await new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('loadend', () => {
      const { result } = reader;
      if (typeof result === 'string') resolve(result.slice(result.lastIndexOf(',') + 1));
      else reject(new Error('The file cannot be read. If it has changed, choose it again.'));
    });
    reader.readAsDataURL(chunk);
  });
}

/** A failed request says nothing of the transfer, so the polling goes on. */
function useStatus(path: string | undefined): Reading<TransferStatus> {
  return useReading({
    queryKey: ['transfer', path],
    queryFn: path === undefined ? skipToken : async () => await api.get<TransferStatus>(path),
    refetchInterval: ({ state }) => !isFinal(state.data) && !isForgotten(state.error) && pollMs,
    refetchIntervalInBackground: true,
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
  });
}

function isFinal(status: TransferStatus | undefined): boolean {
  return status?.state === 'done' || status?.state === 'failed';
}

function hasEnded(status: Reading<TransferStatus>): boolean {
  return (
    (hasData(status) && isFinal(status.data)) || ('error' in status && isForgotten(status.error))
  );
}

function TransferProgress({
  status,
  verb,
}: {
  status: Reading<TransferStatus>;
  verb: string;
}): ReactNode {
  if ('error' in status && !(hasData(status) && isFinal(status.data))) {
    return (
      <Notice tone="warning" title={hasEnded(status) ? 'Outcome unknown' : 'Progress unknown'}>
        {status.error.message} {!hasEnded(status) && 'This page keeps asking.'}
      </Notice>
    );
  }
  if (!hasData(status)) return null;
  const { state, entries, messages, skipped, expired, total, notes, problem = '' } = status.data;
  const counts = [
    plural(entries, 'entry', 'entries'),
    ...(messages > 0 ? [plural(messages, 'message')] : []),
  ].join(' and ');
  if (state === 'failed') {
    return (
      <Notice tone="danger" title="Failed">
        {sentence(problem)}
      </Notice>
    );
  }
  if (state === 'waiting') return <Meter>Waiting for the browser to download</Meter>;
  if (state !== 'done') {
    const done = state === 'importing' ? entries + messages + skipped + expired : undefined;
    return (
      <Meter value={done} max={total}>
        {phases[state]}: {counts}
      </Meter>
    );
  }
  const remarks = [
    ...(skipped > 0 ? [`${formatCount(skipped)} skipped because the key exists`] : []),
    ...(expired > 0 ? [`${formatCount(expired)} already expired`] : []),
    ...notes,
  ];
  return (
    <Notice tone="ok" title={`${verb} ${counts}`}>
      {remarks.map((remark) => (
        <p key={remark}>{sentence(remark)}</p>
      ))}
    </Notice>
  );
}

function Meter(props: {
  value?: number | undefined;
  max?: number | undefined;
  children: ReactNode;
}): ReactNode {
  return (
    <label className="meter">
      {props.children}
      <progress value={props.value} max={props.max} />
    </label>
  );
}

type ChoiceProps<Value extends string> = {
  legend: string;
  options: Readonly<Record<Value, readonly [label: string, hint: string]>>;
  value: Value | undefined;
  onChange: (value: Value) => void;
};

function Choice<Value extends string>({
  legend,
  options,
  value,
  onChange,
}: ChoiceProps<Value>): ReactNode {
  const radios: ReactNode[] = [];
  for (const option in options) {
    const [label, hint] = options[option];
    radios.push(
      <label key={option}>
        <input
          type="radio"
          name={legend}
          checked={option === value}
          onChange={() => onChange(option)}
        />
        <span>{label}</span>
        <span className="muted">{hint}</span>
      </label>,
    );
  }
  return (
    <fieldset className="choice">
      <legend>{legend}</legend>
      {radios}
    </fieldset>
  );
}
