-- Returns a row for each breach of the shop's rules. They hold in every snapshot.
SELECT 'the balances, orders and revenue of tenant ' || t.id || ' do not add up'
FROM tenant t
  LEFT JOIN (SELECT tenant, sum(balance) AS total FROM account GROUP BY tenant) a ON a.tenant = t.id
  LEFT JOIN (SELECT tenant, sum(amount) AS total FROM orders GROUP BY tenant) o ON o.tenant = t.id
WHERE t.revenue <> coalesce(o.total, 0) OR coalesce(a.total, 0) + t.revenue <> 100000000
UNION ALL
SELECT 'order ' || token || ' is there ' || count(*) || ' times' FROM orders GROUP BY token HAVING count(*) > 1
UNION ALL
SELECT 'order ' || coalesce(o.id, s.order_id, j.order_id) || ' disagrees with its job or its shipment'
FROM orders o
  FULL JOIN shipment s ON s.order_id = o.id
  FULL JOIN (SELECT order_id, count(*) AS jobs FROM job GROUP BY order_id) j ON j.order_id = o.id
WHERE (o.state = 'placed' AND j.jobs = 1 AND s.order_id IS NULL
  OR o.state = 'shipped' AND j.jobs IS NULL AND s.value = o.amount) IS NOT TRUE
UNION ALL
SELECT 'edition ' || id || ' lacks products' FROM edition e
WHERE id = (SELECT max(id) FROM edition) AND products <> (SELECT count(*) FROM product WHERE edition = e.id)
LIMIT 10
