-- The statements of the training run's application. A blank line ends a statement, and each question
-- mark stands for the number of the round.
BEGIN

SELECT set_config('app.customer', ?::text, true), set_config('ha.idempotency_key', 'round ' || ?, true)

INSERT INTO invoice (year, customer, token, total, lines)
VALUES (1, ?, gen_random_uuid(), 9.95, '{"item": 1, "tags": ["new"]}'::jsonb) RETURNING id, token, made

INSERT INTO counter VALUES (?, 'views', 1), (0, 'views', 1)
ON CONFLICT (customer, name) DO UPDATE SET n = counter.n + 1

WITH paid AS (UPDATE invoice SET state = 'paid' WHERE customer = ? AND year = 1 RETURNING id, year, total)
INSERT INTO payment SELECT * FROM paid ON CONFLICT DO NOTHING

WITH next AS (SELECT id FROM task ORDER BY id LIMIT 3 FOR UPDATE SKIP LOCKED)
DELETE FROM task USING next WHERE task.id = next.id RETURNING what

SAVEPOINT step

DELETE FROM invoice WHERE customer = ?

ROLLBACK TO step

COMMIT

BEGIN ISOLATION LEVEL SERIALIZABLE

SET LOCAL app.customer = '1'

SELECT spent FROM customer WHERE id IN (?, ? + 1) ORDER BY id

UPDATE customer SET spent = spent + 1 WHERE lower(name) = 'customer ' || ?

SELECT coalesce(sum(total), 0), count(*), max(made) FROM invoice WHERE lines @> '{"item": 1}'

SELECT c.name, i.* FROM (SELECT * FROM customer ORDER BY id DESC LIMIT 5) c,
  LATERAL (SELECT token, lines->>'item' FROM invoice WHERE customer = c.id AND id >= ? LIMIT 5) i

SELECT DISTINCT c.id, CASE WHEN p.amount > 0 THEN 'paid' END, row_number() OVER (ORDER BY c.id)
FROM customer c LEFT JOIN payment p ON p.invoice = c.id
WHERE c.id = ANY (ARRAY[?, 2]) AND NOT EXISTS (SELECT FROM open_invoice WHERE customer = c.id)

COMMIT
