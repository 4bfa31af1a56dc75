/** The kinds of tokens, and their numbers in protos/admin.proto. */
import { TokenKind } from '../protos/gen/admin.ts';

export const numberByTokenKind = {
  admin: TokenKind.TOKEN_KIND_ADMIN,
  full: TokenKind.TOKEN_KIND_FULL,
  readOnly: TokenKind.TOKEN_KIND_READ_ONLY,
} as const;

export const tokenKindByNumber: Readonly<Record<number, keyof typeof numberByTokenKind>> = {
  [numberByTokenKind.admin]: 'admin',
  [numberByTokenKind.full]: 'full',
  [numberByTokenKind.readOnly]: 'readOnly',
};
