-- TPC-C's consistency conditions. Each statement prints a line if its condition is broken.
SELECT 'a warehouse''s payments differ from its districts''' FROM warehouse
WHERE w_ytd IS DISTINCT FROM (SELECT sum(d_ytd) FROM district WHERE d_w_id = w_id) LIMIT 1;

SELECT 'a district''s payments differ from its history' FROM district
LEFT JOIN (SELECT h_w_id, h_d_id, sum(h_amount) AS paid FROM history GROUP BY 1, 2) h
    ON h_w_id = d_w_id AND h_d_id = d_id
WHERE d_ytd IS DISTINCT FROM paid LIMIT 1;

SELECT 'a district''s orders do not run from 1 to its next number' FROM district
LEFT JOIN (SELECT o_w_id, o_d_id, max(o_id) AS newest, count(*) AS placed FROM purchase GROUP BY 1, 2) o
    ON o_w_id = d_w_id AND o_d_id = d_id
WHERE d_next_o_id - 1 IS DISTINCT FROM newest OR placed <> newest LIMIT 1;

SELECT 'a district''s new orders are not its last ones' FROM district
JOIN new_order ON no_w_id = d_w_id AND no_d_id = d_id GROUP BY d_w_id, d_id, d_next_o_id
HAVING max(no_o_id) <> d_next_o_id - 1 OR count(*) <> d_next_o_id - min(no_o_id) LIMIT 1;

SELECT 'an order is both new and delivered, or neither' FROM purchase
LEFT JOIN new_order ON no_w_id = o_w_id AND no_d_id = o_d_id AND no_o_id = o_id
WHERE (o_carrier_id IS NULL) = (no_o_id IS NULL) LIMIT 1;

SELECT 'an order differs from its lines' FROM purchase
FULL JOIN (SELECT ol_w_id, ol_d_id, ol_o_id, count(*) AS lines, count(ol_delivery_d) AS delivered
    FROM order_line GROUP BY 1, 2, 3) l ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
WHERE o_ol_cnt IS DISTINCT FROM lines
    OR delivered <> CASE WHEN o_carrier_id IS NULL THEN 0 ELSE lines END LIMIT 1;

SELECT 'a client''s balance differs from its deliveries and payments'
FROM (SELECT c_w_id AS w, c_d_id AS d, c_id AS c, c_balance AS owed, c_ytd_payment AS paid FROM client
    UNION ALL SELECT h_c_w_id, h_c_d_id, h_c_id, h_amount, -h_amount FROM history
    UNION ALL SELECT o_w_id, o_d_id, o_c_id, -ol_amount, 0 FROM purchase
        JOIN order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
        WHERE ol_delivery_d IS NOT NULL) entries
GROUP BY w, d, c HAVING sum(owed) <> 0 OR sum(paid) <> 0 LIMIT 1;
