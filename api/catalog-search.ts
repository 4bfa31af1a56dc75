/** What a search of the catalog finds. */

type Named = { readonly name: string; readonly id: string; readonly group?: string | undefined };
type Labelled = {
  readonly id: string;
  readonly label: string;
  readonly database: string | undefined;
};

export function matchesDatabase({ name, id, group }: Named, search: string): boolean {
  const text = search.toLowerCase();
  return name.includes(text) || id === text || group === text;
}

export function matchesToken({ id, label, database = '' }: Labelled, search: string): boolean {
  const text = search.toLowerCase();
  return id.startsWith(text) || database.includes(text) || label.toLowerCase().includes(text);
}
