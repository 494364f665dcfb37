SELECT * FROM ha.members ORDER BY name
