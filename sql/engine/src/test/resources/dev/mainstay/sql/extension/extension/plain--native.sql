create type thing;
create function native() returns int language c as 'MODULE_PATHNAME';
