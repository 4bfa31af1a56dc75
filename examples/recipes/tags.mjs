export const indexPosts = (kv) =>
  kv.createIndex('posts_by_tag', { on: ['posts'], fields: ['tags[]', 'publishedAt'] });

/** Returns a page of posts, newest first, and the cursor of the next unless it is the last. */
export async function tagged(kv, tag, { limit = 20, cursor } = {}) {
  const entries = kv.list({ prefix: ['posts_by_tag', tag] }, { reverse: true, limit, cursor });
  const posts = [];
  for await (const { value } of entries) posts.push(value);
  return { posts, cursor: posts.length === limit ? entries.cursor : undefined };
}
