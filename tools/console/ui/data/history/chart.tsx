/** The changes of a prefix as bars. It is a list box, so that the keyboard and screen readers can select a span too. */
/* oxlint-disable jsx-a11y/prefer-tag-over-role -- a select cannot draw bars. */
import { useId, useState } from 'react';
import type { KeyboardEvent, PointerEvent, ReactNode } from 'react';
import type { Span } from '../../../server/history/types.ts';
import { formatCount, formatDateTime, formatDuration, plural } from '../../components/index.ts';
import { overlaps } from './bars.ts';
import type { Bar } from './bars.ts';

const series = ['deletes', 'expiries', 'sets'] as const;

type Props = { bars: readonly Bar[]; span: Span | undefined; onSelect: (span: Span) => void };

export function Chart({ bars, span, onSelect }: Props): ReactNode {
  const id = useId();
  const last = bars.length - 1;
  /** The bars at which the selection was begun and ended. */
  const [ends, setEnds] = useState<{ anchor: number; active: number }>();
  const active = Math.min(ends?.active ?? last, last);
  const select = (to: number, extend: boolean): void => {
    const at = Math.max(0, Math.min(to, last));
    const anchor = extend ? Math.min(ends?.anchor ?? last, last) : at;
    const [from, until] = [bars[Math.min(anchor, at)], bars[Math.max(anchor, at)]];
    setEnds({ anchor, active: at });
    if (from && until) onSelect({ fromMs: from.fromMs, toMs: until.toMs });
  };
  const barAt = ({ currentTarget, clientX }: PointerEvent): number => {
    const { left, width } = currentTarget.getBoundingClientRect();
    return Math.floor(((clientX - left) / width) * bars.length);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const targets: Readonly<Record<string, number>> = {
      ArrowLeft: active - 1,
      ArrowRight: active + 1,
      Home: 0,
      End: last,
      ' ': active,
    };
    const target = targets[event.key];
    if (target === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    select(target, event.shiftKey);
  };
  const most = Math.max(1, ...bars.map(({ sets, deletes, expiries }) => sets + deletes + expiries));
  const { fromMs = 0, toMs = 0 } = bars[0] ?? {};
  return (
    <figure className="changes-chart">
      <figcaption className="muted">
        <span>
          Up to {plural(most, 'change')} in {formatDuration(toMs - fromMs).replace('60 s', '1 min')}
        </span>
        <span className="row">
          <span className="swatch swatch-sets">Sets</span>
          <span className="swatch swatch-deletes">Deletes</span>
          <span className="swatch swatch-expiries">Expiries</span>
          {bars.some(({ rangeDeletes }) => rangeDeletes > 0) && <span>▼ Range deletion</span>}
        </span>
      </figcaption>
      <div
        role="listbox"
        tabIndex={0}
        aria-label="Changes over time"
        aria-orientation="horizontal"
        aria-multiselectable
        aria-activedescendant={`${id}-${active}`}
        aria-describedby={`${id}-help`}
        onKeyDown={onKeyDown}
        onPointerDown={(event) => {
          if (event.button !== 0) return;
          event.currentTarget.setPointerCapture(event.pointerId);
          select(barAt(event), event.shiftKey);
        }}
        onPointerMove={(event) => {
          if (event.currentTarget.hasPointerCapture(event.pointerId)) select(barAt(event), true);
        }}
      >
        {bars.map((bar, at) => (
          <div
            key={bar.fromMs}
            id={`${id}-${at}`}
            role="option"
            aria-selected={span !== undefined && overlaps(span, bar)}
            title={describeBar(bar)}
            data-active={at === active || undefined}
            data-gap={bar.isUncertain || undefined}
            data-range={bar.rangeDeletes > 0 || undefined}
          >
            {series.map(
              (kind) =>
                bar[kind] > 0 && (
                  <span
                    key={kind}
                    className={`swatch-${kind}`}
                    style={{ height: `${(100 * bar[kind]) / most}%` }}
                  />
                ),
            )}
          </div>
        ))}
      </div>
      <div className="chart-axis muted">
        <span>{formatMinute(fromMs)}</span>
        <span id={`${id}-help`}>To select a span, drag, or use Shift and the arrow keys.</span>
        <span>{formatMinute(bars.at(-1)?.toMs ?? toMs)}</span>
      </div>
    </figure>
  );
}

function formatMinute(atMs: number): string {
  return formatDateTime(atMs).slice(0, -3);
}

function describeBar({ fromMs, sets, deletes, expiries, rangeDeletes, isUncertain }: Bar): string {
  const counts = [
    plural(sets, 'set'),
    plural(deletes, 'delete'),
    expiries > 0 && `${formatCount(expiries)} expired`,
    rangeDeletes > 0 && plural(rangeDeletes, 'range deletion'),
    isUncertain && 'and changes may be missing',
  ];
  return `${formatMinute(fromMs)}: ${counts.filter((text) => text !== false).join(', ')}`;
}
