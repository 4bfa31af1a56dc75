import type { ReactNode } from 'react';
import { focusableWhileScrolling } from './scrolling.ts';

export type Column<Row> = {
  header: string;
  render: (row: Row) => ReactNode;
  /** Aligns to the right. */
  numeric?: boolean;
  /** For a column of buttons: only screen readers get the header. */
  hideHeader?: boolean;
};

type TableProps<Row> = {
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  rowKey: (row: Row) => string;
  isCurrent?: (row: Row) => boolean;
};

export function Table<Row>(props: TableProps<Row>): ReactNode {
  const { label, columns, rows, rowKey, isCurrent } = props;
  const align = ({ numeric }: Column<Row>) => (numeric === true ? 'numeric' : undefined);
  return (
    <div ref={focusableWhileScrolling} className="table-scroll">
      <table className="table" aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.header} scope="col" className={align(column)}>
                <span className={column.hideHeader === true ? 'visually-hidden' : undefined}>
                  {column.header}
                </span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)} aria-current={isCurrent?.(row)}>
              {columns.map((column) => (
                <td key={column.header} className={align(column)}>
                  {column.render(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
