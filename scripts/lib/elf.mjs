// Reads a Linux program's header, because the builder may have no `ldd`, and may be unable to run the program.
import { readFileSync } from 'node:fs';

/** The magic number, and the marks of 64 bits and little-endian order. */
const signature = '\x7fELF\x02\x01';
const architectures = new Map([
  [62, 'x64'],
  [183, 'arm64'],
]);
const segmentTypes = { load: 1, dynamic: 2 };
const tags = { needed: 1, strings: 5 };

/** Returns the architecture, and the names of the shared libraries that the file needs. */
export function inspectElf(path) {
  const bytes = readFileSync(path);
  const isElf = bytes.length >= 64 && bytes.toString('latin1', 0, signature.length) === signature;
  const arch = isElf ? architectures.get(bytes.readUInt16LE(18)) : undefined;
  if (arch === undefined) throw new Error(`${path} is no program for Linux on x64 or arm64`);

  const word = (at) => Number(bytes.readBigUInt64LE(at));
  const segments = Array.from({ length: bytes.readUInt16LE(56) }, (_, index) => {
    const at = word(32) + index * bytes.readUInt16LE(54);
    const [offset, address, size] = [8, 16, 32].map((field) => word(at + field));
    return { type: bytes.readUInt32LE(at), offset, address, size };
  });
  const dynamic = segments.find(({ type }) => type === segmentTypes.dynamic);
  if (dynamic === undefined) return { arch, libraries: [] };
  const valuesOf = (tag) =>
    Array.from({ length: dynamic.size / 16 }, (_, index) => dynamic.offset + 16 * index)
      .filter((at) => word(at) === tag)
      .map((at) => word(at + 8));
  const [strings] = valuesOf(tags.strings);
  const { offset, address } = segments.findLast(
    (each) => each.type === segmentTypes.load && each.address <= strings,
  );
  const libraries = valuesOf(tags.needed).map((name) => {
    const at = strings - address + offset + name;
    return bytes.toString('utf8', at, bytes.indexOf(0, at));
  });
  return { arch, libraries };
}
