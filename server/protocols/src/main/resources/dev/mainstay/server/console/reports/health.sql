SELECT * FROM ha.health
