import { isError } from '../../base/realms.ts';
import { IoError } from '../errors.ts';

/** As Node.js and LevelDB word it. */
const noSpaceText = /\b(?:ENOSPC|EDQUOT)\b|no space left on device|quota exceeded/i;

/** Returns true if a file operation failed because the disk, or the user's quota, is full. */
export function isNoSpace(error: unknown): boolean {
  if (!(error instanceof IoError)) return false;
  for (let each: unknown = error; isError(each); each = each.cause) {
    if (each instanceof IoError ? each.lacksSpace : noSpaceText.test(each.message)) return true;
  }
  return false;
}
