import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SettingReader } from '../../../cmd/config/config-sources.ts';
import type { ConfigSources } from '../../../cmd/config/config-sources.ts';
import type { Parsed } from '../../../cmd/input/parsed.ts';

const asIs = (text: string): Parsed<string> => ({ value: text });
const noneOf = (text: string): Parsed<string> => ({ problem: `"${text}" is wrong` });

function reader(sources: {
  readonly flags?: Readonly<Record<string, string>>;
  readonly environment?: ConfigSources['environment'];
  readonly yaml?: string;
}): SettingReader {
  const { flags = {}, environment = {}, yaml } = sources;
  const file = yaml === undefined ? undefined : { path: 'c.yaml', text: yaml };
  const all = { flags: new Map(Object.entries(flags)), environment, file };
  return new SettingReader(all, ['name', 'data', 'log-level', 'initial-cluster']);
}

test('precedence is flag, environment, file, default', () => {
  const fallback = { text: 'default', source: 'default' };
  const flags = { 'log-level': 'flag' };
  const environment = { KVORUM_LOG_LEVEL: 'environment' };
  const yaml = 'log-level: file';
  const read = (sources: Parameters<typeof reader>[0]): string | undefined =>
    reader(sources).read('log-level', asIs, fallback);
  expect(read({ flags, environment, yaml })).toBe('flag');
  expect(read({ environment, yaml })).toBe('environment');
  expect(read({ yaml })).toBe('file');
  expect(read({})).toBe('default');
});

test('origins are kept in the order in which settings were read', () => {
  const settings = reader({ flags: { name: 'n1' }, yaml: 'log-level: debug' });
  settings.read('log-level', asIs);
  settings.read('name', asIs);
  settings.read('initial-cluster', asIs);
  expect(settings.origins).toEqual([
    { name: 'log-level', value: 'debug', source: 'file c.yaml' },
    { name: 'name', value: 'n1', source: '--name' },
    { name: 'initial-cluster', value: '', source: 'not set' },
  ]);
});

test('an invalid value yields undefined and a problem with its name and source', () => {
  const settings = reader({ environment: { KVORUM_NAME: 'x' } });
  expect(settings.read('name', noneOf)).toBeUndefined();
  expect(settings.has('name')).toBe(true);
  expect(settings.problems).toEqual(['name (KVORUM_NAME): "x" is wrong']);
});

test('unknown KVORUM variables are ignored, but unknown names in the file are errors', () => {
  const settings = reader({ environment: { KVORUM_PORT: '1' }, yaml: 'nam: n1\nport: 2' });
  expect(settings.problems).toEqual([
    'file c.yaml, line 1: unknown setting "nam"; did you mean name?',
    'file c.yaml, line 2: unknown setting "port"',
  ]);
});

test.each([
  ['initial-cluster: {n1: "a:1", n2: "b:2"}', 'n1=a:1,n2=b:2'],
  ['initial-cluster: ["n1=a:1", "n2=b:2"]', 'n1=a:1,n2=b:2'],
  ['initial-cluster: 5', '5'],
  ['initial-cluster: true', 'true'],
  ['initial-cluster: 01', '01'],
  ['initial-cluster: 1.10', '1.10'],
  ['initial-cluster: 1e3', '1e3'],
  ['initial-cluster: {01: "a:1"}', '01=a:1'],
  ['initial_cluster: a', 'a'],
  ['initialCluster: a', 'a'],
  ['name: &n a\ninitial-cluster: [*n]', 'a'],
])('in YAML %s is the text %s', (yaml, text) => {
  expect(reader({ yaml }).read('initial-cluster', asIs)).toBe(text);
});

test.each([
  ['name: {a: {b: c}}', 'name (file c.yaml, line 1): must be a single value'],
  ['name: [[1]]', 'name (file c.yaml, line 1): must be a single value'],
  ['just text', 'line 1: must be a mapping of settings'],
  ['- a list', 'line 1: must be a mapping of settings'],
  ['name: [\n', 'line 1: not valid YAML'],
  ['name: *missing', 'line 1): *missing refers to no anchor'],
  ['name: a\n\nname: b', 'line 3: name is already set in line 1'],
  ['log-level: a\nlog_level: b', 'line 2: log-level is already set in line 1'],
  ['name: a\ndata: b\n  log-level: c', 'line 3: not valid YAML: this line is indented more'],
  ['initial-cluster:\n\tn1: a', 'line 2: not valid YAML: indent with spaces, not tabs'],
  ['name: a\ndata: [::1]:4512', 'line 2: not valid YAML: put an IPv6 address in quotes'],
  ['name: a\ndata:b\nlog-level: c', 'line 2: not valid YAML: write a setting as "name: value"'],
  ['name: a\n---\nname: b', 'line 2: not valid YAML: a second document'],
  ['name: a\ndata:\u00A0b', 'line 2: not valid YAML: the colon is followed by a no-break space'],
  ['data: 01', 'is ambiguous; quote it as "01" or "1"'],
  ['data-dir: d', 'did you mean data?'],
  ['log-levle: d', 'did you mean log-level?'],
])('the file %j is invalid', (yaml, problem) => {
  const settings = reader({ yaml });
  for (const name of ['name', 'data']) settings.read(name, asIs);
  expect(settings.problems).toEqual([expect.stringContaining(problem)]);
});

test('an empty variable or key counts as unset, but an empty flag does not', () => {
  const environment = { KVORUM_NAME: '' };
  expect(reader({ environment, yaml: 'name: a' }).read('name', asIs)).toBe('a');
  for (const yaml of ['name:', 'name: ~', 'name: ""', 'name: []']) {
    expect(reader({ environment, yaml }).has('name')).toBe(false);
  }
  expect(reader({ flags: { name: '' } }).has('name')).toBe(true);
});

test('the origin of a path shows the home directory in place of ~', () => {
  const settings = reader({ yaml: 'data: ~/no-such-kvorum-data' });
  const value = join(homedir(), 'no-such-kvorum-data');
  expect(settings.readPath('data')).toBe(value);
  expect(settings.origins).toEqual([{ name: 'data', value, source: 'file c.yaml' }]);
});

test.each(['', '# only a comment\n', '---\n'])('the file %j sets nothing', (yaml) => {
  const settings = reader({ yaml });
  expect(settings.has('name')).toBe(false);
  expect(settings.problems).toEqual([]);
});
