SELECT * FROM ha.jobs ORDER BY name, member
