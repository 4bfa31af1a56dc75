export type Format = 'sqlite' | 'ndjson';
