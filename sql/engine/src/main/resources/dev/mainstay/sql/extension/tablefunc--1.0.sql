-- The class TablefuncBody implements these functions.

CREATE FUNCTION normal_rand(int4, float8, float8) RETURNS SETOF float8
    LANGUAGE c VOLATILE STRICT AS '$libdir/tablefunc', 'normal_rand';

CREATE FUNCTION crosstab(text) RETURNS SETOF record
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'crosstab';
CREATE FUNCTION crosstab(text, int4) RETURNS SETOF record
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'crosstab';
CREATE FUNCTION crosstab(text, text) RETURNS SETOF record
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'crosstab_hash';

CREATE TYPE tablefunc_crosstab_2 AS
    (row_name text, category_1 text, category_2 text);
CREATE FUNCTION crosstab2(text) RETURNS SETOF tablefunc_crosstab_2
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'crosstab';

CREATE TYPE tablefunc_crosstab_3 AS
    (row_name text, category_1 text, category_2 text, category_3 text);
CREATE FUNCTION crosstab3(text) RETURNS SETOF tablefunc_crosstab_3
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'crosstab';

CREATE TYPE tablefunc_crosstab_4 AS
    (row_name text, category_1 text, category_2 text, category_3 text, category_4 text);
CREATE FUNCTION crosstab4(text) RETURNS SETOF tablefunc_crosstab_4
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'crosstab';

CREATE FUNCTION connectby(text, text, text, text, int4) RETURNS SETOF record
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'connectby_text';
CREATE FUNCTION connectby(text, text, text, text, int4, text) RETURNS SETOF record
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'connectby_text';
CREATE FUNCTION connectby(text, text, text, text, text, int4) RETURNS SETOF record
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'connectby_text_serial';
CREATE FUNCTION connectby(text, text, text, text, text, int4, text) RETURNS SETOF record
    LANGUAGE c STABLE STRICT AS '$libdir/tablefunc', 'connectby_text_serial';
