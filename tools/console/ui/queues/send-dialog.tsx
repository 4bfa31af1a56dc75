import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import { navigate } from 'wouter/use-browser-location';
import type { SendRequest } from '../../server/queues/types.ts';
import { api, withQuery } from '../api/index.ts';
import { FormDialog, TextField, toast } from '../components/index.ts';
import { positionOf, ValueField } from '../data/value-field.tsx';
import type { Db } from '../data/view.ts';

type Props = { db: Db; topic: string; onClose: () => void };

export function SendDialog({ db, topic: first, onClose }: Props): ReactNode {
  const client = useQueryClient();
  const [topic, setTopic] = useState(first);
  const [text, setText] = useState('');
  const [seconds, setSeconds] = useState('0');
  const [orderingKey, setOrderingKey] = useState('');
  const send = useMutation({
    mutationFn: async () => {
      const body: SendRequest = {
        topic,
        text,
        delayMs: Math.round(1000 * Number(seconds)),
        ...(orderingKey !== '' && { orderingKey }),
      };
      await api.post(withQuery('/queues/messages', { db }), body);
    },
    onSuccess: () => {
      toast('Message sent');
      navigate(withQuery('/queues', { db, topic: topic.trim() }));
      onClose();
    },
    onSettled: () => void client.invalidateQueries({ queryKey: ['queues', db] }),
  });
  return (
    <FormDialog
      title="Send a message"
      db={db}
      action="Send"
      submit={send}
      hidesError={positionOf(send.error) !== undefined}
      onClose={onClose}
    >
      <TextField
        label="Queue"
        hint="Leave it empty for Deno's own queue, which has no name."
        value={topic}
        onChange={setTopic}
      />
      <ValueField label="Value" text={text} error={send.error} onChange={setText} />
      <TextField
        label="Delay in seconds"
        type="number"
        min={0}
        step="any"
        value={seconds}
        onChange={setSeconds}
      />
      <TextField
        label="Ordering key"
        hint="Optional. Messages with the same key are delivered one at a time, in order."
        value={orderingKey}
        onChange={setOrderingKey}
      />
    </FormDialog>
  );
}
