export const indexPosts = (kv) =>
  kv.createIndex('posts_by_tag', { on: ['posts'], depth: 1, fields: ['tags[]', 'publishedAt'] });

/** Returns a page of posts, newest first, and the cursor of the next unless it is the last. */
export async function tagged(kv, tag, { limit = 20, cursor } = {}) {
  const options = { reverse: true, limit: limit + 1, cursor };
  const entries = kv.list({ prefix: ['posts_by_tag', tag] }, options);
  const posts = [];
  let next;
  for await (const { value } of entries) {
    if (posts.length >= limit) return { posts, cursor: next };
    posts.push(value);
    next = entries.cursor;
  }
  return { posts, cursor: undefined };
}
