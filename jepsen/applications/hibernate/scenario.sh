# Hibernate ORM: schema update and validation, large objects, locks, batches and queries.
"$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$installed/hibernate/*" "$here/Library.java"
