-- Creates the empty database :new with the owner, locale and privileges of :live, unless that was dropped.
-- The row is read as JSON, because its columns differ between versions.
SELECT concat_ws(' ',
    format('CREATE DATABASE %I TEMPLATE template0 OWNER %s', :'new', datdba::regrole),
    format('ENCODING %L LC_COLLATE %L LC_CTYPE %L', pg_encoding_to_char(encoding), datcollate, datctype),
    CASE fields->>'datlocprovider'
        WHEN 'c' THEN 'LOCALE_PROVIDER libc'
        WHEN 'b' THEN format('LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', fields->>'datlocale')
        WHEN 'i' THEN format('LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(fields->>'datlocale', fields->>'daticulocale'))
    END,
    'ICU_RULES ' || quote_literal(fields->>'daticurules'))
FROM pg_database, to_jsonb(pg_database) AS fields WHERE datname = :'live' \gexec

SELECT format('CREATE DATABASE %I TEMPLATE template0', :'new')
WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'live') \gexec

SELECT format('REVOKE ALL ON DATABASE %I FROM PUBLIC', :'new')
FROM pg_database WHERE datname = :'live' AND datacl IS NOT NULL \gexec

SELECT format('GRANT %s ON DATABASE %I TO %s %s', privilege_type, :'new',
    CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
    CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
FROM pg_database, aclexplode(datacl) WHERE datname = :'live' \gexec
