-- A place is a point in space, in metres from the centre of a spherical Earth. The formulas keep
-- PostgreSQL's order of operations, so that they round alike. All arguments have their exact
-- types, so that no overload in the extension's schema is chosen instead.

CREATE FUNCTION earth() RETURNS float8 IMMUTABLE PARALLEL SAFE RETURN 6378168::float8;

CREATE DOMAIN earth AS @extschema:cube@.cube
    CONSTRAINT not_point CHECK (@extschema:cube@.cube_is_point(VALUE))
    CONSTRAINT not_3d CHECK (@extschema:cube@.cube_dim(VALUE) <= 3)
    CONSTRAINT on_surface CHECK (
        abs(@extschema:cube@.cube_distance(VALUE, '(0)'::@extschema:cube@.cube) / earth() - 1::float8) < 1e-6::float8);

CREATE FUNCTION sec_to_gc(float8) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
    RETURN CASE WHEN $1 < '0' THEN '0' WHEN $1 / ('2' * earth()) > '1' THEN pi() * earth()
        ELSE '2' * earth() * asin($1 / ('2' * earth())) END;

CREATE FUNCTION gc_to_sec(float8) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
    RETURN CASE WHEN $1 < '0' THEN '0' WHEN $1 / earth() > pi() THEN '2' * earth()
        ELSE '2' * earth() * sin($1 / ('2' * earth())) END;

CREATE FUNCTION ll_to_earth(float8, float8) RETURNS earth IMMUTABLE STRICT PARALLEL SAFE
    RETURN @extschema:cube@.cube(ARRAY[
        earth() * cos(radians($1)) * cos(radians($2)),
        earth() * cos(radians($1)) * sin(radians($2)),
        earth() * sin(radians($1))])::earth;

CREATE FUNCTION latitude(earth) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
    RETURN degrees(asin(greatest('-1', least('1',
        @extschema:cube@.cube_ll_coord($1::@extschema:cube@.cube, 3) / earth()))));

CREATE FUNCTION longitude(earth) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
    RETURN degrees(atan2(
        @extschema:cube@.cube_ll_coord($1::@extschema:cube@.cube, 2),
        @extschema:cube@.cube_ll_coord($1::@extschema:cube@.cube, 1)));

CREATE FUNCTION earth_distance(earth, earth) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
    RETURN sec_to_gc(
        @extschema:cube@.cube_distance($1::@extschema:cube@.cube, $2::@extschema:cube@.cube));

CREATE FUNCTION earth_box(earth, float8) RETURNS @extschema:cube@.cube IMMUTABLE STRICT PARALLEL SAFE
    RETURN @extschema:cube@.cube_enlarge($1::@extschema:cube@.cube, gc_to_sec($2), 3);

-- The type point has no values here. The operator exists so that a dump which names it loads.
CREATE FUNCTION geo_distance(point, point) RETURNS float8 IMMUTABLE STRICT PARALLEL SAFE
    LANGUAGE plpgsql AS 'BEGIN RAISE feature_not_supported; END';

CREATE OPERATOR <@> (LEFTARG = point, RIGHTARG = point, FUNCTION = geo_distance, COMMUTATOR = <@>);
