// Injected into the CommonJS bundles. Jest's jsdom environment hides these globals of Node.js.
const host = () =>
  Reflect.get(
    Object(globalThis.process),
    'getBuiltinModule',
  )?.('node:vm').runInThisContext('globalThis') ?? globalThis;
const find = (name) => globalThis[name] ?? host()[name];

export const TextDecoder = /* @__PURE__ */ find('TextDecoder');
export const TextEncoder = /* @__PURE__ */ find('TextEncoder');
export const ReadableStream = /* @__PURE__ */ find('ReadableStream');
export const structuredClone = /* @__PURE__ */ find('structuredClone');
export const crypto = 'subtle' in Object(globalThis.crypto) ? globalThis.crypto : host().crypto;
