/** A SELECT changes data if it calls a function that does, and the server doesn't tell. So find such calls. */
import type { Dialect } from './mask.ts';
import type { Token } from './tokens.ts';

const wordsIn = (text: string): ReadonlySet<string> => new Set(text.trim().toUpperCase().split(/\s+/));

/** Keywords that may stand before a bracket, and built-in functions that change no data. Any other may. */
const inBoth = wordsIn(`
  all and any as between by case cast distinct else except exists explain from group grouping having in intersect
  interval is join lateral like limit not on or over partition recursive returning row select set some then union
  using values when where with char character decimal numeric time timestamp varchar avg bit_and bit_or count
  cume_dist dense_rank first_value lag last_value lead max min nth_value ntile percent_rank rank row_number stddev sum
  variance abs ceil ceiling coalesce convert div exp floor greatest least ln log mod nullif pow power round sign sqrt
  ascii char_length concat concat_ws format left length lower lpad ltrim md5 octet_length position repeat replace
  reverse right rpad rtrim substr substring trim upper current_timestamp current_date current_user date extract now
  version regexp_instr regexp_like regexp_replace regexp_substr json_array json_arrayagg json_exists json_object
  json_objectagg json_query json_table json_value
`);
/** What is built into one dialect is a free name in the other: a user of PostgreSQL may well define `sleep`. */
const onlyIn: Readonly<Record<Dialect['name'], ReadonlySet<string>>> = {
  postgres: wordsIn(`
    array conflict cube filter ilike materialized offset only rollup sets zone copy bit timestamptz varying array_agg
    bool_and bool_or every mode percentile_cont percentile_disc string_agg random trunc btrim chr decode encode
    hashtext initcap quote_ident sha256 split_part starts_with strpos translate gen_random_uuid age clock_timestamp
    date_part date_trunc make_interval statement_timestamp timezone to_char to_date to_timestamp transaction_timestamp
    array_append array_cat array_length array_position array_remove array_to_json array_to_string cardinality
    generate_series row_to_json string_to_array to_json to_jsonb unnest plainto_tsquery to_tsquery to_tsvector ts_rank
    websearch_to_tsquery current_database current_schema current_schemas current_setting currval format_type lastval
    pg_backend_pid pg_is_in_recovery pg_sleep pg_table_is_visible pg_typeof set_config to_regclass to_regtype
    regexp_count regexp_match regexp_matches regexp_split_to_array regexp_split_to_table pg_get_constraintdef
    pg_get_expr pg_get_functiondef pg_get_indexdef pg_get_keywords pg_get_serial_sequence pg_get_triggerdef
    pg_get_userbyid pg_get_viewdef jsonb_contains jsonb_exists jsonb_insert jsonb_path_exists jsonb_path_match
    jsonb_path_query jsonb_path_query_array jsonb_path_query_first jsonb_pretty jsonb_set
  `),
  mysql: wordsIn(`
    against index key match value binary datetime group_concat if ifnull isnull rand truncate bin_to_uuid field
    find_in_set hex instr lcase locate sha1 sha2 substring_index ucase unhex uuid uuid_to_bin convert_tz curdate
    date_add date_format date_sub datediff day from_unixtime hour month sysdate timestampadd timestampdiff
    unix_timestamp utc_timestamp year connection_id database found_rows last_insert_id row_count schema sleep user
    json_array_append json_array_insert json_contains json_contains_path json_depth json_extract json_insert json_keys
    json_length json_merge_patch json_merge_preserve json_overlaps json_pretty json_quote json_remove json_replace
    json_search json_set json_type json_unquote json_valid
  `),
};
/** What follows both `json_` and `jsonb_` in PostgreSQL. Applications give their own functions that prefix too. */
const ofJson = wordsIn(`
  agg array_elements array_elements_text array_length build_array build_object each each_text extract_path
  extract_path_text object object_agg object_keys populate_record populate_recordset strip_nulls to_record
  to_recordset typeof
`);

/** A function in a schema of the user's is the user's, whatever its name is. */
function isBuiltIn(tokens: readonly Token[], at: number, { name: dialect }: Dialect): boolean {
  const isPostgres = dialect === 'postgres';
  if (tokens[at - 1]?.word === '.' && !(isPostgres && tokens[at - 2]?.word === 'PG_CATALOG')) return false;
  const word = tokens[at]?.word ?? '';
  return (
    inBoth.has(word) || onlyIn[dialect].has(word) || (isPostgres && ofJson.has(/^JSONB?_(.+)/.exec(word)?.[1] ?? ''))
  );
}

/** After these a name with a bracket is an alias, a table or a type, with its columns or its size. */
const beforeOthers = wordsIn('as ) : with recursive');

/** The name of the first function that may change data. `tables` are the places of names that are no functions. */
export function firstUnknownCall(
  tokens: readonly Token[],
  dialect: Dialect,
  tables: ReadonlySet<number> = new Set(),
): string | undefined {
  return tokens.find(
    ({ name }, at) =>
      name !== undefined &&
      tokens[at + 1]?.word === '(' &&
      !isBuiltIn(tokens, at, dialect) &&
      !beforeOthers.has(tokens[at - 1]?.word ?? '') &&
      !tables.has(at),
  )?.name;
}
