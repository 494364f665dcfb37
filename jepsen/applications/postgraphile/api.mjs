import assert from "node:assert/strict";
import { postgraphile } from "postgraphile";
import { makePgService } from "postgraphile/adaptors/pg";
import { grafast } from "postgraphile/grafast";
import { PostGraphileAmberPreset } from "postgraphile/presets/amber";

const service = makePgService({ connectionString: process.env.DATABASE_URL, schemas: ["public"] });
const server = postgraphile({
  extends: [PostGraphileAmberPreset],
  pgServices: [service],
  grafast: { context: () => ({ pgSettings: { role: `${process.env.PGUSER}_visitor`, "app.author": "1" } }) },
});
const { schema, resolvedPreset } = await server.getSchemaResult();

async function ask(source) {
  const { data, errors } = await grafast({ schema, resolvedPreset, source, requestContext: {} });
  return errors ? errors[0].message : JSON.parse(JSON.stringify(Object.values(data)[0]));
}

assert.equal(schema.getType("Post").description, "What authors write");
assert.deepEqual(
  await ask(`{ authorByName(name: "ann") { shout tags born { start { value } }
    postsByAuthorId(first: 1) { totalCount pageInfo { hasNextPage } nodes { mood extra took { minutes } } } } }`),
  {
    shout: "ANN",
    tags: ["sea"],
    born: { start: { value: "1990-01-01" } },
    postsByAuthorId: {
      totalCount: 2,
      pageInfo: { hasNextPage: true },
      nodes: [{ mood: "calm", extra: { a: 1 }, took: { minutes: 30 } }],
    },
  },
);
assert.deepEqual(await ask("{ allAuthors { nodes { postsByAuthorId { totalCount } } } }"), {
  nodes: [{ postsByAuthorId: { totalCount: 2 } }, { postsByAuthorId: { totalCount: 0 } }],
});
assert.deepEqual(await ask(`{ findPosts(word: "tides") { nodes { title } } }`), { nodes: [{ title: "Tides" }] });

const create = (author) =>
  ask(`mutation { createPost(input: {post: {authorId: ${author}, title: "Fog", isDraft: true}})
    { post { rowId authorByAuthorId { name } } } }`);
assert.deepEqual(await create(1), { post: { rowId: "4", authorByAuthorId: { name: "ann" } } });
assert.match(await create(2), /violates row-level security policy/);
assert.deepEqual(await ask(`mutation { publish(input: {post: "4"}) { result { isDraft } } }`), { result: { isDraft: false } });
assert.deepEqual(await ask(`mutation { deletePostByRowId(input: {rowId: "4"}) { post { title } } }`), { post: { title: "Fog" } });
await server.release();
await service.release();
