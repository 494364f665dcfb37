create function mine() returns name language sql as 'select ''@extschema@''::name';
