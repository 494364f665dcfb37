-- A member that does not answer has no `since`.
SELECT name AS member, since
FROM ha.members LEFT JOIN ha.index_scans ON member = name AND indexrelid IS NULL
WHERE role <> 'announced'
ORDER BY name
