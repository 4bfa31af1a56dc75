/**
 * The directory that `kvorum init` writes on the operator's machine. Only its owner can read it. Only `replace`
 * overwrites files, and it does so atomically.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { reasonOf } from '../../base/errors.ts';
import { UsageError } from '../common/errors.ts';
import { readTextFile } from '../input/text.ts';
import type { FileInput } from '../input/text.ts';
import type { KeyPair } from './certificates.ts';
import { inGroup, parseExtraNames, parseNodeHosts, withLogins } from './hosts.ts';
import type { NodeHost } from './hosts.ts';

/** The content of hosts.json, which `init --add` and `cert` read. */
export type Inventory = {
  readonly nodes: readonly NodeHost[];
  /** Included in every node's certificate. */
  readonly extraNames: readonly string[];
};

/** File contents by relative path. */
export type Files = Readonly<Record<string, string>>;

const inventoryFile = 'hosts.json';

export class SetupDirectory {
  readonly path: string;
  readonly #input: FileInput;

  constructor(path: string, input: FileInput) {
    this.path = path;
    this.#input = input;
  }

  has(name: string): boolean {
    return existsSync(join(this.path, name));
  }

  /** Writes `files` into the subdirectory `name` (`.` for the directory itself), which must be empty or absent. */
  create(name: string, files: Files): void {
    const directory = join(this.path, name);
    writing(directory, () => {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      if (readdirSync(directory).length > 0) {
        const advice = this.has(inventoryFile)
          ? 'run kvorum init --add to add a host, or kvorum cert renew to renew certificates'
          : 'choose another directory with --dir';
        throw new UsageError(
          `${directory} is not empty, and init does not overwrite files; ${advice}`,
        );
      }
      chmodSync(directory, 0o700);
      for (const [file, text] of Object.entries(files)) writeNew(join(directory, file), text);
    });
  }

  /** Replaces the files one by one, in the order given. */
  replace(files: Files): void {
    for (const [name, text] of Object.entries(files)) {
      const path = join(this.path, name);
      writing(path, () => {
        rmSync(`${path}.tmp`, { force: true });
        writeNew(`${path}.tmp`, text);
        renameSync(`${path}.tmp`, path);
      });
    }
  }

  remove(name: string): void {
    const path = join(this.path, name);
    writing(path, () => rmSync(path, { force: true }));
  }

  async read(name: string): Promise<string> {
    return await readTextFile(join(this.path, name), this.#input);
  }

  /** An operator retires a node by deleting its directory. Such nodes are returned in `retired`, not in `nodes`. */
  async readInventory(): Promise<Inventory & { readonly retired: readonly NodeHost[] }> {
    if (!this.has(inventoryFile)) {
      throw new UsageError(
        `${this.path} was not written by kvorum init (it has no ${inventoryFile}); specify the right directory with --dir`,
      );
    }
    const text = await this.read(inventoryFile);
    const { nodes, extraNames } = this.#parse(inventoryFile, () => parseInventory(text));
    const isKept = ({ name }: NodeHost): boolean => this.has(join('nodes', name));
    return {
      nodes: nodes.filter(isKept),
      retired: nodes.filter((node) => !isKept(node)),
      extraNames,
    };
  }

  /** Returns all certificates in the file. Throws if there is none. */
  async readCertificates(name: string): Promise<readonly X509Certificate[]> {
    const text = await this.read(name);
    const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g);
    if (blocks === null)
      throw new UsageError(`${join(this.path, name)} contains no PEM certificate`);
    return this.#parse(name, () => blocks.map((block) => new X509Certificate(block)));
  }

  /** Returns the signing CA: the certificate in ca.pem that matches ca-key.pem. */
  async readCa(nowMs: number): Promise<KeyPair> {
    const trusted = await this.readCertificates('ca.pem');
    const key = await this.read('ca-key.pem');
    const parsedKey = this.#parse('ca-key.pem', () => createPrivateKey(key));
    const cert = trusted.find((candidate) => candidate.checkPrivateKey(parsedKey));
    if (cert === undefined) {
      throw new UsageError(`in ${this.path}, ca-key.pem does not match any certificate in ca.pem`);
    }
    if (parsedKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1') {
      throw new UsageError(
        `the CA in ${this.path} does not use a P-256 key; issue certificates with the tool that created it`,
      );
    }
    if (Date.parse(cert.validTo) <= nowMs) {
      throw new UsageError(`the CA expired on ${cert.validTo}; run kvorum cert new-ca`);
    }
    return { cert: cert.toString(), key };
  }

  #parse<T>(name: string, parse: () => T): T {
    try {
      return parse();
    } catch (error) {
      throw new UsageError(`${join(this.path, name)} is damaged: ${reasonOf(error)}`, {
        cause: error,
      });
    }
  }
}

export function inventoryFiles({ nodes, extraNames }: Inventory): Files {
  const further = nodes.flatMap(({ name, group }) =>
    group === undefined ? [] : `${name}=${group}`,
  );
  const logins = nodes.flatMap(({ host, user }) => (user === undefined ? [] : `${user}@${host}`));
  const content = {
    nodes: nodes.map(({ name, host }) => `${name}=${host}`),
    extraNames,
    ...(further.length > 0 && { groups: further }),
    ...(logins.length > 0 && { logins }),
  };
  return { [inventoryFile]: `${JSON.stringify(content, undefined, 2)}\n` };
}

/** Validates the file like command-line input, because names become paths and hosts go into shell commands. */
function parseInventory(text: string): Inventory {
  const content: unknown = JSON.parse(text);
  const list = (field: string): readonly string[] => {
    const items: unknown = content instanceof Object ? Reflect.get(content, field) : undefined;
    if (Array.isArray(items) && items.every((item) => typeof item === 'string')) return items;
    throw new Error(`"${field}" is not a list of strings`);
  };
  const optional = (field: string): readonly string[] =>
    content instanceof Object && field in content ? list(field) : [];
  const groups = optional('groups');
  const nodes = withLogins(parseNodeHosts(list('nodes')), optional('logins')).map((node) => {
    const prefix = `${node.name}=`;
    return inGroup(
      node,
      groups.find((item) => item.startsWith(prefix))?.slice(prefix.length) ?? 'g1',
    );
  });
  return { nodes, extraNames: parseExtraNames(list('extraNames')) };
}

function writeNew(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(path, text, { flag: 'wx', mode: 0o600, flush: true });
}

function writing(path: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${path} can't be written: ${reasonOf(error)}`, { cause: error });
  }
}
