/** The notes and examples in each command's help. */

export const firstSteps = `Examples:
  kvorum up                                 # leave it running
  kvorum kv set users/ada "{'name':'Ada'}"  # in another terminal
  kvorum kv list users/
  kvorum help kv set                        # a command's options and examples`;

export const globalFlagsHelp =
  'Global flags (see kvorum --help): --endpoint, --token-file, --db, --json, …';

export const manualHelp = `Manual:
  kvorum help no-leader    # a section of the runbook; see kvorum help topics
  kvorum help NOT_FOUND    # an error code
  kvorum help keys         # how to write keys; likewise values`;

export const exitCodeHelp = `Exit codes: 0 success, 1 other error, 2 invalid usage or configuration, 3 not found, 4 check failed,
5 not authorized, 6 unavailable (nothing was written), 7 outcome unknown (the write may have happened),
8 limit exceeded, 9 corruption, 10 violation found by sim, chaos or index verify,
11 warning and 12 critical finding of doctor, 130 interrupted`;

export const upHelp = `
In a terminal, you can press keys to inject and heal faults. Press l to start or stop a sample load; a status line
then shows the longest time that a client waited. The web console, whose link is printed, has buttons for the same.

With --regions, the leader is preferred in the order given, every region gets read leases and an endpoint, and the keys
1, 2, … cut a region off. The links between regions are delayed like real ones for us, us-west, eu, asia, au, sa and
names such as eu-north-1; any other region is 100 ms away. Clients, and nodes that you start yourself, have no delay.

With --groups, the databases are spread over g1, g2, …, and a larger number at a later start adds groups. With --regions
too, g1 spans all regions, g2 lies in the second, g3 in the third, and so on in a circle, each with at most three nodes.

If the cluster requires an admin token, pass it with --token-file.

Examples:
  kvorum up
  kvorum up --groups 3
  kvorum up --regions us,eu,asia --dir world
  kvorum up --nodes 5 --dir five --base-port 14512
  kvorum up --no-console

To add a read replica to a running cluster:
  kvorum start --replica --join 127.0.0.1:4514 --region asia --http 127.0.0.1:4612 --grpc 127.0.0.1:4613 --peer 127.0.0.1:4614`;

export const databaseHelp = `
Databases are isolated from each other. The database "default" always exists.

Examples:
  kvorum db create shop
  kvorum db create shop-eu --region eu
  kvorum kv set users/ada Ada --type text --db shop
  kvorum db drop shop --dry-run`;

export const quotaHelp = `
A limit that you omit stays as it is. At the limit on size, reads and deletes still work. A read is a key that is looked up
or an entry that is listed; a write is a mutation or a message.

Examples:
  kvorum db quota shop --size 10GiB --writes 500
  kvorum db quota shop --writes none
  kvorum db quota shop --output json`;

export const databaseReplaceHelp = `
The change is atomic. The database keeps its name and tokens, and its clients go on. The copy is dropped.

Examples:
  kvorum db replace shop --with rescue
  kvorum db replace shop --with shop-old`;

export const dropHelp = `
The name can be reused immediately. The tokens stop working, and the data is deleted in the background.

Examples:
  kvorum db drop shop
  kvorum db drop shop --yes`;

export const tokenHelp = `
A token grants read-write or read-only access to one database; an admin token grants access to everything. A node
requires a token if it listens beyond loopback or has a token file, and once an admin token has been created. Without
an admin token, run kvorum token reset-admin on a node's host. The cluster stores only each token's SHA-256.

Examples:
  kvorum token create --db shop --label ci
  kvorum token list
  kvorum token revoke 0123456789abcdef`;

export const tokenCreateHelp = `
The token is random, unless --from-file holds it (at least 12 characters). --token-file holds your own token, as in every command.
--output raw prints only the generated token.

Examples:
  kvorum token create --admin --output raw > admin-token
  kvorum token create --db shop --read-only
  kvorum token create --read-only --prefix users/ada --expire-in 1h
  kvorum token create --from-file /run/secrets/kvorum-token --token-file admin-token`;

export const issuerHelp = `
A user's token from the provider then opens the given prefixes. In a prefix, a part such as $sub stands for the claim of
that name; put the prefix in single quotes. The nodes fetch the keys, so set needs an admin token unless you give --keys.

Anonymous users and pending sessions are refused. --require and --refuse keep out other tokens, with values as in
"index create --where". set replaces all settings, but drops rules only if you give others, or --require '{}'.

Examples:
  kvorum issuer set https://id.example/ --db shop --audience shop --read 'users/$sub' --write 'users/$sub'
  kvorum issuer set https://id.example/ --db shop --audience shop --read products --require email_verified=true
  kvorum issuer list --db shop
  kvorum issuer remove https://id.example/ --db shop`;

export const signingKeyHelp = `
An application signs a token (a JWT) for each user with its private key. The cluster stores only the public key, and no
such token. These commands need an admin token, or the database's own full token without prefixes or an expiry.

Examples:
  kvorum signing-key create --db shop > key.json
  kvorum signing-key add public.pem --db shop --id 2027-01
  kvorum signing-key list --db shop
  kvorum signing-key remove 2027-01 --db shop`;

export const indexHelp = `
An index is a read-only key prefix that changes in the same commit as its entries. Any client can read it.

Examples:
  kvorum index create users_by_email --on users/ --field email --unique
  kvorum kv get users_by_email/ada@example.com --with-primary-key
  kvorum index verify users_by_email
  kvorum index drop users_by_email --dry-run`;

export const indexCreateHelp = `
A field is a path such as email or address.city, each element of an array as in 'tags[]', or . for the whole value.
An entry without the field is not in the index. A key of the index is its name, the values of the fields and, unless
it is unique, the rest of the entry's key.

With --depth 1, an index on users/ covers users/ada, but not users/ada/orders/1. A value in --where is text, unless
it is JSON such as 42, true or '"42"', or a bigint such as 42n. null also matches an absent field. --where also takes
a JSON object.

With --leading-parts 1, an index on tasks/ has tasks/board1/7 under NAME/board1/. A token that may read tasks/board1/
may then read that part of the index, and --unique applies within each board.

Writes go on during the build, and Ctrl-C does not stop it. If the index exists with this definition, it is kept.
If the build fails, the command names the entries at fault, and exits with 1.

Examples:
  kvorum index create users_by_email --on users/ --field email --unique
  kvorum index create live_users --on users/ --depth 1 --where deletedAt=null --field email --unique
  kvorum index create top --on scores/ --field game --field points
  kvorum index create posts_by_tag --on posts/ --field "tags[]" --no-wait`;

export const queueHelp = `
Delivery is at least once: a message is redelivered on its backoff schedule until a consumer acknowledges it or it
runs out of retries.

Examples:
  kvorum queue send "{'to':'ada'}" --topic mail
  kvorum queue listen --topic mail
  kvorum queue cancel 000000000000002a00000000 --topic mail
  kvorum queue stats`;

export const sendHelp = `
Examples:
  kvorum queue send "{'to':'ada'}" --topic mail --delay 10m
  date | kvorum queue send --type text -
  kvorum queue send 7 --dedup invoice-7`;

export const listenHelp = `
A message is acknowledged once it is printed. With --exec, it is acknowledged if the command exits with 0, and
redelivered otherwise. The command receives KVORUM_MESSAGE_ID and KVORUM_ATTEMPT in its environment,
KVORUM_TICK for a scheduled message, and KVORUM_ORDERING_KEY for an ordered one.

If a node fails, the listener fails over to another endpoint. Ctrl-C or SIGTERM waits for running commands to finish;
a second one terminates them, and their messages are redelivered.

Examples:
  kvorum queue listen --topic mail --output ndjson
  kvorum queue listen --topic mail --exec ./deliver.sh --max-in-flight 4`;

export const deadLetterHelp = `
Dead letters are kept for 14 days. While a queue has 1 GiB of them, it drops new ones. kvorum doctor reports drops.

Examples:
  kvorum queue dlq list --topic mail
  kvorum queue dlq retry --topic mail
  kvorum queue dlq purge 3 4 --topic mail --yes`;

export const startHelp = `
Every setting can also be an environment variable: --election-timeout is KVORUM_ELECTION_TIMEOUT.
Flags override environment variables, which override the configuration file.

Examples:
  kvorum start --name n1 --data /var/lib/kvorum
  kvorum start --name n4 --data /var/lib/kvorum --join node1.example:4514,node2.example:4514
  kvorum start --replica --join node1.example:4514 --region asia
  kvorum start --config /etc/kvorum.yaml --log-level debug
  kvorum start --config /etc/kvorum.yaml --print-config`;

export const statusHelp = `
Exits with 6 if the cluster, or one of its groups, has no leader.

Examples:
  kvorum status
  kvorum status --endpoint node1.example:4513,node2.example:4513 --output json`;

export const topHelp = `
Sums the reads and writes of all nodes by operation, and by the key part that follows the prefix. The row * has the parts
with little traffic, such as ids. In the prefix, * stands for any part. Watches, feeds and consumers are not shown.

A terminal shows one sample after another, until Ctrl-C. A pipe and --output json get one sample, and the command exits
with 6 if a node is missing from that sample. An admin token sees all databases, and a database's token only its own.

Examples:
  kvorum top
  kvorum top users/ --db shop --sort time
  kvorum top "users/*/" --interval 10s --output json`;

export const benchHelp = `
Each run writes under a new prefix, kvorum.bench/ID, and deletes that prefix at the end, also after Ctrl-C.
All workloads except put and atomic first write every key. On a cluster with regions, bench then measures the latency of
each kind of operation through a node of each region, under a light load.

Examples:
  kvorum bench
  kvorum bench --workload mixed --concurrency 256 --duration 30s --output json`;

export const simHelp = `
The same options always produce the same run. Exits with 10 if an invariant is violated.

Examples:
  kvorum sim --seed 7
  kvorum sim --seed 7 --trace
  kvorum sim --seed 7 --faults -bit-rot,-membership --shrink`;

export const chaosHelp = `
Needs no special privileges or other programs, and connects only to this machine. Writes report.html.
It does not run on Windows.
Exits with 10 if a check fails.

Examples:
  kvorum chaos
  kvorum chaos --minutes 0.5 --faults kill,partition
  kvorum chaos --faults network --nodes 5`;

export const keyHelp = `
A key is a path such as users/ada. Parts are strings, or #42 (number), 42n (bigint), :true, :false, 0xff (bytes)
or :empty (the empty string). Use %XX to escape a character: %2F is a slash, and %342n is the string "42n".
A key can also be a JSON array: '["users",42,{"$bigint":"42"},{"$bytes":"ff"}]'. Quote a key that starts with #.

What JSON can't express is printed with a tag, and read back as the same value: {"$bigint":"5"}, {"$u64":"5"},
{"$bytes":"ff"}, {"$date":…}, {"$map":…}, {"$set":…}, {"$undefined":true}, {"$number":"NaN"} and others.
An object or array may have single quotes in place of all double quotes, which works in every shell: "{'name':'Ada'}".
To store an object that looks like a tag, wrap it: {"$object":{"$bigint":"5"}}.`;

const aboutKeys = 'For the syntax, see kvorum help keys and kvorum help values.';

const aboutStaleness = `An eventual read returns what one node has applied so far. With --max-staleness, it includes every write that was
acknowledged at least that long ago; with --at-least, that commit and all earlier ones. If the bound cannot be met
within --timeout, the command exits with 6. --output json includes readVersionstamp and stalenessMs.`;

export const getHelp = `
${aboutStaleness}

${aboutKeys}

Examples:
  kvorum kv get users/ada
  kvorum kv get users/ada "users/#42" --output json
  kvorum kv get users/ada --max-staleness 500ms
  kvorum kv get photos/ada --output raw > ada.jpg`;

export const watchHelp = `
With keys, prints their entries immediately and again whenever one changes; rapid changes may be merged into one
update. --output json and ndjson mark the entries that changed.

With a range, prints only changes, one per line in commit order; changes with the same versionstamp belong to one
commit. --since starts at a past time, or resumes an earlier watch on any node. If the changes since then are no longer
available, a "resync" line is printed: read the entries again. A range deletion is also a "resync" line, which names the
deleted range. Each line has the time of its commit in a terminal, in JSON, and if --since is a time.

If a node fails, the watch fails over to another endpoint. It ends on Ctrl-C, or if no node serves it for --timeout.

${aboutKeys}

Examples:
  kvorum kv watch users/ada
  kvorum kv watch --prefix users/ --output ndjson
  kvorum kv watch --prefix users/ --since 2h
  kvorum kv watch --prefix users/ --since 00000000000000070000
  kvorum kv watch users/ada visits --output ndjson --endpoint node1.example:4513,node2.example:4513`;

export const watchListHelp = `
Prints the current page, and a newer one whenever it differs; rapid changes may be merged. A page has at most 1000
entries. The command fails over and ends like "kv watch".

${aboutKeys}

Examples:
  kvorum kv watch-list inbox/ada/
  kvorum kv watch-list top/chess/ --reverse --limit 10 --output ndjson`;

export const listHelp = `
The key that equals the prefix is not listed.

${aboutStaleness}

${aboutKeys}

Examples:
  kvorum kv list users/
  kvorum kv list users/ --at-least 00000000000000070000
  kvorum kv list --limit 10 --reverse
  kvorum kv list users/ --start users/b --output ndjson`;

export const countHelp = `
Examples:
  kvorum kv count
  kvorum kv count users/`;

export const sizeHelp = `
Reads every entry under the prefix. A size counts keys, values and blobs, before compression, and without indexes or
queued messages. After Ctrl-C or a failure, the command prints what it has counted, and where it stopped.

Examples:
  kvorum kv size
  kvorum kv size photos/ --limit 100 --output json`;

export const historyHelp = `
With --prefix, a row counts the changes of one minute under one next key part. The row "*" has the parts that are too many
to name, such as ids. If deletions stand out, the command prints the "kvorum undo" that previews their undoing.

The history is the node's change log, so the result says where that begins, and where it has a gap. A time without a zone
is local. A delete is listed also if the key had no entry.

Examples:
  kvorum kv history users/ada
  kvorum kv history --prefix orders/ --since 2h
  kvorum kv history --prefix "" --since 14:00 --until 14:30 --output json`;

export const setHelp = `
An entry never expires early, and is removed within about a second of its expiry time. A time in the past is
refused. Standard input must be UTF-8 or UTF-16, except with --type file.

${aboutKeys}

Examples:
  kvorum kv set users/ada "{'name':'Ada'}"
  kvorum kv set users/bob '{"id":{"$bigint":"9007199254740993"}}'
  kvorum kv set greeting --type text "Hello, Ada"
  kvorum kv set visits --type u64 0
  kvorum kv set photos/ada --type file ada.jpg
  date | kvorum kv set today --type text -
  kvorum kv set sessions/7 "{'user':'ada'}" --expire-in 30m`;

export const deleteHelp = `
A range is deleted in one commit, whatever its size. It has the entries that kv list shows, so the key that equals the
prefix stays. It needs a confirmation or --yes. An empty prefix is refused: use --all for the whole database.

${aboutKeys}

Examples:
  kvorum kv delete users/ada users/bob
  kvorum kv delete --prefix sessions/ --dry-run
  kvorum kv delete --prefix log/ --end log/2030 --yes`;

export const expiryHelp = `
Without options, prints the time in UTC, or "never". A change keeps the value, and gives the entry a new versionstamp.

Examples:
  kvorum kv expiry sessions/7
  kvorum kv expiry sessions/7 --expire-in 1h30m
  kvorum kv expiry sessions/7 --clear`;

export const blobHelp = `
A blob appears only once all of it is stored. A get into a file replaces the file only once all of it is read; on
standard output, check the exit code. --timeout applies to each chunk.

Examples:
  kvorum kv blob put videos/intro intro.mp4
  tar cz site | kvorum kv blob put archives/site - --expire-in 30d
  kvorum kv blob get videos/intro intro.mp4
  kvorum kv blob delete videos/intro`;

export const sumHelp = `
A u64 wraps around at 2^64; number and bigint may be negative.

Examples:
  kvorum kv sum visits 1
  kvorum kv sum balance --type bigint -5`;

export const incrementHelp = `
An existing counter keeps its type and its expiry. One that would overflow is left unchanged, and the command fails.
If the result would be below --min or above --max, nothing is changed and the command exits with 4.

Examples:
  kvorum kv incr requests/ada --expire-in 1m
  kvorum kv incr stock/tea -5 --output json
  kvorum kv incr seats/taken --max 40`;

export const atomicHelp = `
A check gives the versionstamp that an entry must have, or "absent". If a check fails, nothing is changed and the
command exits with 4.

Values are JSON, or start with a type: text:hello, u64:5, bigint:5, bytes:ff, file:photo.jpg.
--expire-in and --expire-at apply to every --set. In a JSON document, each set can have its own "expireIn" or
"expireAt".

A document's mutation types are set, setVersionstampedKey, delete, sum, min, max and these two:
  {"type":"setExpiry","key":"a","expireIn":"1h"}   "expireAt":null clears it; exits with 3 if the key does not exist
  {"type":"deleteRange","prefix":"a"}              or "start" and "end", or "all":true; there is no confirmation

Examples:
  kvorum kv atomic --check users/ada=absent --set users/ada="{'name':'Ada'}" --sum visits=1
  kvorum kv atomic --check jobs/#7=00000000000000070000 --delete jobs/#7 --set done/#7=true
  kvorum kv atomic --sum balance=bigint:-5 --min lowest=3 --max highest=9
  echo '{"checks":[{"key":"a","versionstamp":null}],
         "mutations":[{"type":"set","key":["a"],"value":1},
                      {"type":"sum","key":"n","value":"-5","valueType":"bigint","min":"0","clamp":true}]}' |
    kvorum kv atomic --from -`;

export const membersHelp = `
LAG is the number of log entries that a member is behind. SILENT is the time since the leader last heard from it.
During a joint configuration, voters being added or removed are shown as incoming or outgoing.
Exits with 6 if there is no leader.

Examples:
  kvorum members
  kvorum members --output json`;

export const clusterHelp = `
Specify members by name or id. Only one change runs at a time; another waits for up to --timeout.
An interrupted command is safe to run again: it resumes where it stopped.`;

export const addHelp = `
Start the node with --join first. It joins as a learner and is promoted once it has caught up.
This command also updates the addresses of a member that was restarted at a new address.

Examples:
  kvorum cluster add node4.example:4514
  kvorum cluster add node4.example:4514 --replaces n3
  kvorum cluster add node9.example:4514 --learner --no-wait`;

export const removeHelp = `
The leader can be removed too; another voter takes over.

Examples:
  kvorum cluster remove n3 --dry-run
  kvorum cluster remove n3 --yes`;

export const replaceHelp = `
The two voters are swapped in a single change, so fault tolerance never drops.

Examples:
  kvorum cluster replace n3 n4
  kvorum cluster replace n3 node4.example:4514 --yes`;

export const promoteHelp = `
Learners are promoted automatically, unless they were added with --learner or demoted.

Example:
  kvorum cluster promote n4`;

export const demoteHelp = `
Example:
  kvorum cluster demote n3 --yes`;

export const transferHelp = `
Writes pause for about one round trip, until the new leader takes over.

Examples:
  kvorum cluster transfer-leader
  kvorum cluster transfer-leader n2`;
