/** `kvorum token reset-admin`: asks a node, through its peer port, for a new admin token. Only the hash is sent. */
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import { reasonOf } from '../../base/errors.ts';
import { silentLogger } from '../../base/logger.ts';
import { networkDialer, PeerKeyring, RecoveryCalls } from '../../rpc/index.ts';
import type { AdminReset, AdminResetResult, PeerSecurity } from '../../rpc/index.ts';
import { generateToken, hashToken } from '../access-token.ts';
import { requireConfirmation } from '../common/confirm.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { SettingReader } from '../config/config-sources.ts';
import { readListener, readPeerSecurity } from '../config/config.ts';
import { loadCredential } from '../config/credential-files.ts';
import { peerCredentialFiles } from '../config/peer-credential-files.ts';
import { nodeSettings } from '../config/settings.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatAddress, isWildcardHost } from '../input/address.ts';
import { findConfigFile } from '../serve/start.ts';
import type { OfflineContext } from './context.ts';
import { writeResetProof } from './reset-proof.ts';

export type ResetAdminOptions = {
  /** Node settings by name, as for `kvorum start`. */
  readonly flags: ReadonlyMap<string, string>;
  readonly configPath: string | undefined;
  readonly revokeOthers: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
};

type Target = {
  readonly address: string;
  readonly security: PeerSecurity;
  /** Set if the caller must prove its access to the node's data directory. */
  readonly directory: string | undefined;
};

export async function runResetAdmin(
  given: ResetAdminOptions,
  context: OfflineContext,
): Promise<void> {
  const { io, output, options, randomBytes } = context;
  const { revokeOthers, dryRun, yes } = given;
  if (options.tokenFile !== undefined) {
    throw new UsageError(
      '--token-file: this command needs no token, and always generates the new one',
    );
  }
  const target = await findTarget(given, context);
  const preview = `create an admin token through ${target.address}${revokeOthers ? ', and revoke every other admin token' : ''}`;
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun, preview });
    return;
  }
  if (revokeOthers && !yes)
    await requireConfirmation(io, { preview, effect: 'revokes the other admin tokens' });
  const token = generateToken(randomBytes);
  const request = {
    hash: hashToken(token),
    revokesOthers: revokeOthers,
    timeoutMs: options.timeoutMs,
  };
  const { id, otherIds } = await send(request, target, context);
  if (otherIds.length > 0) {
    output.note(
      revokeOthers
        ? `revoked ${otherIds.join(', ')}; put the new token into every admin-token-file`
        : `these admin tokens stay valid until you revoke them (kvorum token revoke): ${otherIds.join(', ')}`,
    );
  }
  if (options.format === 'table')
    output.note(`token ${id} grants admin access; save it now, it will not be shown again:`);
  await output.printResult(token, {
    id,
    kind: 'admin',
    database: null,
    token,
    revoked: revokeOthers ? otherIds : [],
  });
}

async function findTarget(
  { flags, configPath }: ResetAdminOptions,
  { io, clock }: OfflineContext,
): Promise<Target> {
  const sources = {
    flags,
    environment: io.environment,
    file: await findConfigFile(configPath, io),
  };
  const reader = new SettingReader(
    sources,
    nodeSettings.map(({ name }) => name),
  );
  const data = reader.readPath('data');
  const peer = readListener(reader, 'peer');
  const { peerCredentialPaths: paths, peerAcceptsClearText } = readPeerSecurity(reader);
  if (peerAcceptsClearText && data === undefined) {
    reader.report(
      "pass the node's --config; or its --peer address, with --cluster-secret-file, a peer certificate or its --data",
    );
  }
  const loaded =
    paths &&
    (await loadCredential(
      peerCredentialFiles(paths, () => clock.wall()),
      io,
    ));
  const problems = [
    ...reader.problems,
    ...(loaded !== undefined && 'problems' in loaded ? loaded.problems : []),
  ];
  if (peer === undefined || problems.length > 0) throw new UsageError(problems.join('\n  '));
  const loopback = peer.host.includes(':') ? '::1' : '127.0.0.1';
  return {
    address: formatAddress(isWildcardHost(peer.host) ? { ...peer, host: loopback } : peer),
    security:
      loaded !== undefined && 'value' in loaded
        ? { kind: 'tls', keyring: new PeerKeyring(loaded.value, clock), allowsClearText: false }
        : { kind: 'clear-text' },
    directory: peerAcceptsClearText ? data : undefined,
  };
}

async function send(
  request: AdminReset,
  target: Target,
  { clock }: OfflineContext,
): Promise<AdminResetResult> {
  const { address, security, directory } = target;
  const removeProof =
    directory === undefined
      ? undefined
      : await writeResetProof(directory, request).catch((error: unknown) => {
          throw new UsageError(
            `data: ${reasonOf(error)}; name the node's data directory, and run as its user or root`,
          );
        });
  try {
    const { callPeer } = networkDialer(security, { clock, logger: silentLogger });
    return await new RecoveryCalls(callPeer, clock).resetAdmin(address, request);
  } catch (error) {
    if (error instanceof PeerRefusedError) {
      throw new CommandError(error.message, { exitCode: exitCodes.notAllowed, code: error.code });
    }
    if (!(error instanceof PeerUnreachableError)) throw error;
    // Without a cause the node was reached, so it may have done part of the work.
    const mayHaveRun = error.cause === undefined;
    const advice = mayHaveRun
      ? 'the reset may be incomplete, and is safe to repeat. It needs a leader'
      : "check that the node runs, and that --peer and the credentials are the node's";
    throw new CommandError(`${error.message}; ${advice}`, {
      exitCode: mayHaveRun ? exitCodes.outcomeUnknown : exitCodes.unavailable,
      code: error.code,
    });
  } finally {
    await removeProof?.();
  }
}
