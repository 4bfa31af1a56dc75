/** A database's URL, and how to open it from a program. */
import './connect.css';
import { useState } from 'react';
import type { ReactNode } from 'react';
import { downloadUrl, useSession } from '../api/index.ts';
import { Button, CopyButton, Dialog, Icon, Notice, Show } from '../components/index.ts';
import { isNamedInUrl, urlsOf, useAddresses } from './addresses.ts';
import type { Destination } from './addresses.ts';
import { snippetsOf } from './snippets.ts';
import type { Access, Snippet } from './snippets.ts';

const placeholder = 'YOUR_TOKEN';

type DialogProps = {
  database: Destination;
  isReadOnly?: boolean;
  onNewToken?: () => void;
  onClose: () => void;
};

export function ConnectDialog({
  database,
  isReadOnly = false,
  onNewToken,
  onClose,
}: DialogProps): ReactNode {
  const footer = (
    <>
      {onNewToken && (
        <Button icon="plus" onClick={onNewToken}>
          New token
        </Button>
      )}
      <Button onClick={onClose}>Done</Button>
    </>
  );
  return (
    <Dialog
      title={database.name === undefined ? 'Connect' : `Connect to ${database.name}`}
      wide
      onClose={onClose}
      footer={footer}
    >
      <p>
        Replace <code>{placeholder}</code> with a token of this database. A page sends its user’s
        token instead.
        {!isNamedInUrl(database) &&
          ' This URL opens the token’s own database, or the default one for an admin token.'}
      </p>
      <Instructions
        database={database}
        access={{ token: placeholder, isReadOnly, prefix: [] }}
        withPages
      />
    </Dialog>
  );
}

export function Instructions({
  database,
  access,
  withPages = false,
}: {
  database: Destination;
  access: Access;
  /** A page must not have a stored token, so these programs do not belong beside one. */
  withPages?: boolean;
}): ReactNode {
  const { version } = useSession();
  return (
    <Show reading={useAddresses()}>
      {(addresses) => {
        const { caFile, fragment, isCaMissing } = addresses;
        const urls = urlsOf(database, addresses);
        return (
          <>
            <Block title="URL" text={urls[0] ?? ''} />
            <p className="muted">
              If your program reaches the nodes through a proxy or a mapped port, use that host and
              port.
            </p>
            {caFile !== null && (
              <Notice title="Private CA.">
                A program on another machine needs a copy of {caFile}
                {isCaMissing ? '.' : ', unless it imports kvorum.js.'}
              </Notice>
            )}
            <Snippets
              snippets={snippetsOf(
                { ...access, urls, caFile, fragment, isCaMissing, version },
                withPages,
              )}
            />
          </>
        );
      }}
    </Show>
  );
}

function Snippets({ snippets }: { snippets: readonly Snippet[] }): ReactNode {
  const [chosen, setChosen] = useState(0);
  const { blocks = {}, note, needsFile } = snippets[chosen] ?? {};
  return (
    <>
      <fieldset className="runtimes" aria-label="Runtime">
        {snippets.map(({ runtime }, at) => (
          <Button
            key={runtime}
            variant="ghost"
            aria-pressed={at === chosen}
            onClick={() => setChosen(at)}
          >
            {runtime}
          </Button>
        ))}
      </fieldset>
      {Object.entries(blocks).map(([title, lines]) => (
        <Block key={title} title={title} text={lines.join('\n')} />
      ))}
      {needsFile === true && (
        <p>
          <a className="button" href={downloadUrl('/connect/kvorum.js', {})} download>
            <Icon name="download" size={14} />
            Download kvorum.js
          </a>
        </p>
      )}
      <p className="muted">{note}</p>
    </>
  );
}

function Block({ title, text }: { title: string; text: string }): ReactNode {
  return (
    <figure className="snippet" aria-label={title}>
      <figcaption>
        {title}
        <CopyButton text={text} label={`Copy ${title}`} />
      </figcaption>
      <pre className="mono">{text}</pre>
    </figure>
  );
}
