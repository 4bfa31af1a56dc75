/** `npm run costs`: makes today's counts the ceilings, and prints what has risen. */
import { readFileSync, writeFileSync } from 'node:fs';
import { print } from '../../../scripts/lib/report.ts';
import { ceilingsPath, countOperations, findRises } from './ceilings-file.ts';
import { formatCeilings, parseCeilings } from './ceilings-file.ts';

const rows = await countOperations();
for (const line of findRises(rows, parseCeilings(readFileSync(ceilingsPath, 'utf8')))) print(line);
writeFileSync(ceilingsPath, formatCeilings(rows));
