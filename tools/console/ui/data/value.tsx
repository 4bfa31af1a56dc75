/** A value on one line, and as a tree that renders only what is open. */
import { Fragment, useMemo, useState } from 'react';
import type { ReactNode } from 'react';
import type { ValueChild, ValueNode } from '../../server/data/types.ts';
import { Badge, Button, formatCount, Icon } from '../components/index.ts';
import { jsonTree } from './json-tree.ts';
import { Quoted, Visible } from './text.tsx';

const inline = { characters: 80, children: 8, bytes: 12, depth: 2 };
/** How much of a node the tree shows at first, and adds with each "Show more". */
const step = { characters: 2000, children: 100, bytes: 256 };
/** A child of the root starts open if it is no larger. */
const openChildrenMax = 8;
const bytesPerLine = 8;

const colors: Readonly<Record<string, string>> = {
  number: 'number',
  bigint: 'number',
  KvU64: 'number',
  boolean: 'keyword',
  null: 'keyword',
  undefined: 'keyword',
  RegExp: 'string',
};

export function InlineValue({ node, depth = 0 }: { node: ValueNode; depth?: number }): ReactNode {
  const { type, text, hex, children, isCut = false } = node;
  if (type === 'string') {
    const isLong = isCut || text.length > inline.characters;
    return (
      <span className="value-string">
        <Quoted text={startOf(text, inline.characters)} isCut={isLong} />
      </span>
    );
  }
  if (hex !== undefined) {
    const isLong = isCut || hex.length > 2 * inline.bytes;
    return (
      <>
        <span className="muted">{text}</span> {spaced(hex.slice(0, 2 * inline.bytes))}
        {isLong && ' …'}
      </>
    );
  }
  if (children === undefined) return <Leaf node={node} />;
  const isList = type.endsWith('Array') || type === 'Set';
  const shown = depth < inline.depth ? children.slice(0, inline.children) : [];
  return (
    <>
      {!['Object', 'Array', 'pair'].includes(type) && <span className="muted">{text} </span>}
      <span className="punctuation">{isList ? '[' : '{'}</span>
      {shown.map((child, at) => (
        <Fragment key={at}>
          {at > 0 && <span className="punctuation">, </span>}
          {!(isList && /^\d+$/.test(child.name)) && <Label child={child} />}
          <InlineValue node={child.value} depth={depth + 1} />
        </Fragment>
      ))}
      <span className="punctuation">
        {(isCut || shown.length < children.length) && (shown.length > 0 ? ', …' : '…')}
        {isList ? ']' : '}'}
      </span>
    </>
  );
}

function Leaf({ node: { type, text, isCut } }: { node: ValueNode }): ReactNode {
  if (type === 'holes') return <i className="muted">{text}</i>;
  if (type === 'reference')
    return (
      <i className="muted">
        same object as {text === 'value' ? 'the whole value' : <Visible text={text} />}
      </i>
    );
  return (
    <span className={`value-${colors[type] ?? 'object'}`}>
      {type === 'Date' && <span className="muted">Date </span>}
      {type === 'RegExp' ? <Visible text={text} /> : text}
      {isCut && '…'}
    </span>
  );
}

function Label({ child: { name, key } }: { child: ValueChild }): ReactNode {
  if (key !== undefined) {
    return (
      <>
        <InlineValue node={key} />
        <span className="punctuation"> =&gt; </span>
      </>
    );
  }
  return (
    <span className={/^\d+$/.test(name) ? 'muted' : undefined}>
      {/^[\w$]+$/.test(name) ? name : <Quoted text={name} />}
      <span className="punctuation">: </span>
    </span>
  );
}

export function ValueTree({ root }: { root: ValueNode }): ReactNode {
  return (
    <div className="tree mono">
      <TreeNode node={root} depth={0} />
    </div>
  );
}

type TreeNodeProps = { node: ValueNode; label?: ReactNode; depth: number };

function TreeNode({ node, label, depth }: TreeNodeProps): ReactNode {
  const { type, text, hex = '', children = [], isCut = false } = node;
  const [choice, setChoice] = useState<boolean>();
  const isSmall = hex === '' && children.length <= openChildrenMax;
  const isOpen = choice ?? (depth === 0 || (depth === 1 && isSmall));
  if (type === 'string') return <StringNode node={node} label={label} />;
  if (hex === '' && children.length === 0) {
    return (
      <div className="tree-leaf">
        {label}
        <InlineValue node={node} />
      </div>
    );
  }
  return (
    <>
      <button type="button" aria-expanded={isOpen} onClick={() => setChoice(!isOpen)}>
        <Icon name="chevron-right" size={12} />
        <span className="truncate">
          {label}
          {isOpen ? <span className="muted">{text}</span> : <InlineValue node={node} />}
        </span>
      </button>
      {isOpen && (
        <div className="tree-children">
          {hex === '' ? <Children list={children} depth={depth + 1} /> : <HexDump hex={hex} />}
          {isCut && <i className="tree-leaf muted">The rest is too large to show.</i>}
        </div>
      )}
    </>
  );
}

function StringNode({ node, label }: Omit<TreeNodeProps, 'depth'>): ReactNode {
  const { text, isCut = false } = node;
  const json = useMemo(() => (isCut ? undefined : jsonTree(text)), [text, isCut]);
  const [isRaw, setIsRaw] = useState(false);
  const raw = <LongText text={text} isCut={isCut} />;
  if (json === undefined)
    return (
      <div className="tree-leaf">
        {label}
        {raw}
      </div>
    );
  return (
    <>
      <div className="tree-leaf">
        {label}
        <span className="json-switch">
          <Badge>JSON in a string</Badge>
          <Button small variant="ghost" onClick={() => setIsRaw(!isRaw)}>
            {isRaw ? 'Show formatted' : 'Show as stored'}
          </Button>
        </span>
      </div>
      <div className="tree-children">
        {isRaw ? <div className="tree-leaf">{raw}</div> : <TreeNode node={json} depth={0} />}
      </div>
    </>
  );
}

/** Returns how many of `total` units to show, and the button that shows more. */
function useMore(total: number, unit: keyof typeof step): readonly [number, ReactNode] {
  const [count, setCount] = useState(step[unit]);
  const button = total > count && (
    <div className="tree-more">
      <Button small onClick={() => setCount(4 * count)}>
        Show more ({formatCount(total - count)} left)
      </Button>
    </div>
  );
  return [count, button];
}

function Children({ list, depth }: { list: readonly ValueChild[]; depth: number }): ReactNode {
  const [count, more] = useMore(list.length, 'children');
  return (
    <>
      {list.slice(0, count).map((child, at) => (
        <TreeNode
          // JSON may repeat a name.
          key={`${at} ${child.name}`}
          node={child.value}
          label={<Label child={child} />}
          depth={depth}
        />
      ))}
      {more}
    </>
  );
}

function LongText({ text, isCut }: { text: string; isCut: boolean }): ReactNode {
  const [count, more] = useMore(text.length, 'characters');
  return (
    <>
      <span className="value-string">
        <Quoted text={startOf(text, count)} isCut={isCut || text.length > count} breaksLines />
      </span>
      {more}
    </>
  );
}

function HexDump({ hex }: { hex: string }): ReactNode {
  const [count, more] = useMore(hex.length / 2, 'bytes');
  const lines = hex.slice(0, 2 * count).match(new RegExp(`.{1,${2 * bytesPerLine}}`, 'g')) ?? [];
  return (
    <>
      {lines.map((line, at) => (
        <div key={at} className="hex-line">
          <span className="muted">{(at * bytesPerLine).toString(16).padStart(4, '0')}</span>
          <span>{spaced(line).padEnd(3 * bytesPerLine - 1)}</span>
          <span className="muted">{line.replaceAll(/../g, toAscii)}</span>
        </div>
      ))}
      {more}
    </>
  );
}

function toAscii(pair: string): string {
  const byte = Number.parseInt(pair, 16);
  return byte >= 0x20 && byte < 0x7f ? String.fromCodePoint(byte) : '.';
}

function spaced(hex: string): string {
  return hex.replaceAll(/..(?=.)/g, '$& ');
}

/** Never cuts a surrogate pair in two. */
function startOf(text: string, length: number): string {
  return text.length <= length ? text : text.slice(0, length).replace(/[\uD800-\uDBFF]$/, '');
}
